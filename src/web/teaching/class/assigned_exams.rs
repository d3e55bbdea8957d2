//! Lets the instructor say which of a course's exercises were exams.

use yew::prelude::*;

use super::files;
use crate::{
    results::{CourseReport, LessonVersion, Submissions},
    web::elements::{group, text_element},
};

const HELP: &str = "Select the exercises that you assigned as exams. A learner who didn't submit \
    a selected version gets 0% for that lesson. Your choices last until you clear the results or \
    reload the page.";

pub fn chooser(class: &Submissions, report: &CourseReport) -> Html {
    let lessons = report.course.lessons();
    let versions = lessons.iter().copied().flat_map(LessonVersion::all);
    let summary = match versions.filter(|it| class.is_assigned_exam(*it)).count() {
        0 => "Choose assigned exams".to_owned(),
        count => format!("Choose assigned exams ({count} selected)"),
    };
    let items = lessons
        .into_iter()
        .zip(&report.lessons)
        .map(|(lesson, &title)| {
            let checkboxes = LessonVersion::all(lesson).map(|version| checkbox(class, version));
            html! {
                <li>
                    { text_element("p", "", title) }
                    <div class="row" role="group" aria-label={title}>{ for checkboxes }</div>
                </li>
            }
        });
    html! {
        <div class="card no-print">
            <details>
                <summary>{ summary }</summary>
                <p class="muted">{ HELP }</p>
                { group("ul", "divided-list", items.collect()) }
            </details>
        </div>
    }
}

fn checkbox(class: &Submissions, version: LessonVersion) -> Html {
    let checked = class.is_assigned_exam(version);
    let onchange = move |_| files::set_assigned_exam(version, !checked);
    html! {
        <label class="choice">
            <input type="checkbox" value={version.id()} {checked} {onchange} />
            <span>
                { version.label() }
                if class.has_exam(version) {
                    <span class="muted">{ " (taken as an exam)" }</span>
                }
            </span>
        </label>
    }
}
