//! The pages for instructors and lesson authors.
//!
//! The overview page creates exam links. From there, an instructor can go on to verify a class's
//! results, look up the answers to drills, or test a custom lesson.
//! The task editor is part of the lab page instead, because it needs a terminal.
//!
//! These pages and the lesson loader (`load_lesson`) form a chunk, a part of the app that's
//! downloaded on demand. The rest of the web app must reach them through `deferred`, because a
//! direct call would pull their code into the caller's chunk.

mod answers;
mod author;
mod class;
mod overview;
mod plans;
mod runner;
mod task_editor;
mod task_list;
mod watch;

use std::rc::Rc;

use dojo_cluster::assets::Certificates;
use yew::prelude::*;

pub(super) use self::{
    runner::{BrowserRunner, set_certificates},
    task_editor::task_editor,
};
use dojo_classroom::authoring;
use dojo_lab::CustomLesson;

use super::{
    addresses::{self, InstructorPage},
    elements::{self, back_link},
    guides,
    pages::not_found,
    storage::ExamSession,
};

/// Renders an instructor page. The pages that replay or test a lesson use `certificates`.
pub fn page(page: InstructorPage, certificates: Option<Rc<Certificates>>) -> Html {
    set_certificates(certificates);
    match page {
        InstructorPage::Overview => html! { <overview::Overview /> },
        InstructorPage::Results(query) => html! { <class::ClassResults {query} /> },
        InstructorPage::Answers(_) if !ExamSession::in_progress().is_empty() => {
            answers::closed_during_exam()
        }
        InstructorPage::Answers(drill) => {
            html! { <answers::AnswerKey key={&*drill} drill={drill.clone()} /> }
        }
        InstructorPage::NewTask => html! { <task_list::NewTask /> },
        InstructorPage::CustomLesson => html! { <author::AuthorPage /> },
        InstructorPage::LessonFormat(anchor) => guides::lesson_format(&anchor),
        InstructorPage::Unknown(name) => not_found(&page_hash(&name)),
    }
}

/// Parses a lesson file. If the lesson has both Linux and Windows versions, returns the version
/// named by the file's `host` field.
///
/// # Errors
///
/// Returns a message that describes the first error in the file, including its line number.
pub(crate) fn load_lesson(file_name: &str, text: &str) -> Result<Rc<CustomLesson>, String> {
    authoring::load(file_name, text)
        .map(|version| version.custom_lesson)
        .map_err(|error| format!("line {}: {}", error.line, error.message))
}

fn page_hash(page: &str) -> String {
    format!("{}/{page}", addresses::INSTRUCTORS)
}

/// Renders an instructor subpage: a link back to the overview, then `title`, `lead`, and `content`.
fn subpage(class: &str, title: &str, lead: &str, content: Vec<Html>) -> Html {
    let mut children = vec![html! {
        <header class="page-header">
            { back_link(addresses::INSTRUCTORS, "Teach") }
            <h1>{ title }</h1>
            <p class="lead no-print">{ lead }</p>
        </header>
    }];
    children.extend(content);
    elements::page(class, children)
}
