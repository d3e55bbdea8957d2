//! The Practice page's card that links to a random surprise in each runbook that has them.

use dojo_lab::course::{
    COURSES, catalog,
    practice::{has_surprises, surprise_id},
};
use yew::prelude::*;

use crate::web::{addresses::lesson_hash, browser, ui::Card};

const DESCRIPTION: &str = "Follow a runbook in a lab where something may be wrong. Notice it, and \
    then recover or stop before a step that you can't undo.";

#[function_component]
pub(super) fn Surprises() -> Html {
    // The number stays the same between renders, so that a link can be copied.
    let seed = use_memo((), |()| browser::seed());
    let courses = COURSES.iter().map(|course| (course.id, course.title));
    let lessons = catalog().iter().map(|lesson| (lesson.id, lesson.title));
    let links = (courses.chain(lessons))
        .filter(|(id, _)| has_surprises(id))
        .map(|(id, title)| {
            html! { <li><a href={lesson_hash(&surprise_id(id, *seed))}>{ title }</a></li> }
        });
    html! {
        <Card tag="section" class="surprises" heading="h2" title="Surprises">
            <p class="help">{ DESCRIPTION }</p>
            <ul class="card-grid" role="list">{ for links }</ul>
        </Card>
    }
}
