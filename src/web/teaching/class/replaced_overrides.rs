//! Tells the instructor when a learner's new attempt takes the place of one that they graded.

use dojo_base::text::{escape_control, pluralize};
use dojo_classroom::results::{GradeOverride, ResultFile};
use yew::prelude::*;

use super::files::{self, Class};
use crate::web::{
    browser,
    effects::after_render,
    elements::safe_text,
    ui::{Button, Callout, Tone, Variant},
};

pub(super) fn notice(class: &Class) -> Html {
    let replaced = class.replaced_overrides.iter().map(|(index, grade)| {
        let cause = "no longer applies, because a new attempt is now graded";
        item(class, *index, grade, cause)
    });
    let rows = class.courses.iter().flat_map(|course| &course.rows);
    let lessons = rows.flat_map(|row| &row.lessons);
    let outranked = lessons.flat_map(|lesson| &lesson.unused_overrides);
    let outranked = outranked.map(|(index, grade)| {
        let cause = "doesn't apply to the course, because an exam decides the lesson";
        item(class, *index, grade, cause)
    });
    let items: Vec<_> = replaced.chain(outranked).collect();
    html! {
        if !items.is_empty() {
            <Callout tone={Tone::Warning} title="Check these overrides">
                <ul>{ for items }</ul>
            </Callout>
        }
    }
}

fn item(class: &Class, index: usize, grade: &GradeOverride, cause: &str) -> Html {
    let ResultFile { name, title, .. } = &class.files.results[index].result;
    let text = format!(
        "Your override for {name} in \"{title}\" ({}: {}) {cause}. ",
        pluralize(grade.points, "point"),
        grade.reason
    );
    let onclick = move |_| {
        files::set_override(index, None);
        after_render(|| browser::focus("main"));
    };
    html! {
        <li>
            { safe_text(&escape_control(&text)) }
            <Button
                label="Remove override"
                name={format!("Remove override: {}", escape_control(name))}
                class="no-print"
                variant={Variant::Quiet}
                {onclick}
            />
        </li>
    }
}
