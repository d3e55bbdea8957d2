//! Lets the instructor say which of a course's exercises were exams, and remembers the choices.

use dojo_base::saved;
use dojo_classroom::results::{CourseReport, LessonVersion, Submissions};
use dojo_lab::course::{COURSES, Course};
use serde::{Deserialize, Serialize};
use yew::prelude::*;

use super::files;
use crate::web::{
    browser,
    effects::after_render,
    elements::{group, text_element},
    storage::{self, BrowserStorage, OVERRIDE_PREFIX},
    ui::{Button, Callout, Tone},
};

const HELP: &str = "Select the exercises that you assigned as exams. A learner who didn't submit \
    a selected version gets 0% for that lesson unless you excuse them. Your browser remembers \
    these choices, so review them when you grade a new class.";

const FORMAT: u32 = 1;

/// The saved state of one checkbox. A cleared one is saved too, so that an import can clear it.
#[derive(Serialize, Deserialize)]
struct Choice {
    format: u32,
    is_assigned: bool,
}

/// Shares the overrides' prefix, so that imports, recovery copies, and other tabs treat both alike.
fn key(version: LessonVersion) -> String {
    format!("{OVERRIDE_PREFIX}exam.{}", version.id())
}

pub(super) fn save(version: LessonVersion, is_assigned: bool) {
    let choice = Choice {
        format: FORMAT,
        is_assigned,
    };
    storage::write_text(&key(version), saved::write(&choice));
}

/// Applies the saved choices to the class.
pub(super) fn load(class: &mut Submissions) {
    let lessons = COURSES.iter().flat_map(Course::lessons);
    for version in lessons.flat_map(LessonVersion::all) {
        if let Some(choice) = read(&key(version)) {
            class.set_assigned_exam(version, choice.is_assigned);
        }
    }
}

fn read(key: &str) -> Option<Choice> {
    let unsaved = storage::in_memory().into_iter().find(|(it, _)| it == key);
    let text = match unsaved {
        Some((_, text)) => text,
        None => BrowserStorage::open().ok()?.read(key).ok()??,
    };
    let choice: Choice = saved::try_read(&text)?;
    (choice.format == FORMAT).then_some(choice)
}

/// Asks about each lesson that only some of the class took as an exam.
pub(super) fn questions(class: &Submissions, report: &CourseReport) -> Html {
    let question = |(title, lesson)| {
        let answer = |label: &'static str, is_assigned| {
            let taken: Vec<_> = LessonVersion::all(lesson)
                .filter(|it| class.has_exam(*it))
                .collect();
            let onclick = move |_| {
                files::set_assigned_exams(&taken, is_assigned);
                after_render(|| browser::focus("main"));
            };
            html! { <Button {label} name={format!("{label}: {title}")} {onclick} /> }
        };
        html! {
            <Callout tone={Tone::Warning} title={format!("Did you assign \"{title}\" as an exam?")}>
                <p>{ "Only some learners took it as one. If you assigned it, the others get 0%. If not, they keep their practice scores." }</p>
                <p class="row no-print">{ answer("It was assigned", true) }{ answer("It was optional", false) }</p>
            </Callout>
        }
    };
    report.undecided_exams().map(question).collect()
}

pub(crate) fn chooser(class: &Submissions, report: &CourseReport) -> Html {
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
    let onchange = move |_| files::set_assigned_exams(&[version], !checked);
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
