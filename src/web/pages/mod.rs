//! The pages that learners see, one for each kind of [`Route`].
//!
//! [`Home`], `CoursePage`, [`Practice`], `Workspace` (the lab page), and `not_found` are
//! part of the first download. The other pages load later, and
//! `deferred_page` and `wrap_lab` are their entry points. The app calls those two functions
//! only through [`deferred`], because a direct call would pull their pages into
//! the first download.

mod activation;
mod auto_connect;
mod course;
mod course_result;
mod course_summary;
mod drills;
mod exam;
mod exam_banner;
mod footer;
mod glossary;
mod hero;
mod home;
mod learning;
mod not_found;
mod panes;
mod practice;
mod reference;
mod result;
mod result_details;
pub(super) mod runbook;
mod runbooks;
mod shortcuts;
mod splitters;
mod surprises;
mod takeaways;
mod tasks;
mod worksheet;
mod workspace;

use std::rc::Rc;

pub(crate) use course::CoursePage;
use dojo_lab::course::Course;
use dojo_lesson::Lesson;
pub(crate) use exam_banner::exam_banners;
pub use home::Home;
pub(crate) use not_found::not_found;
pub use practice::Practice;
pub(crate) use reference::{
    guide_list::guide_list,
    scenarios::{ScenarioSearch, search_scenarios},
};
pub(crate) use result_details::{outcome_badge, result_details, verdict_badge};
pub(crate) use workspace::Workspace;
use yew::prelude::*;

use super::{
    addresses::{LabAddress, Route},
    deferred, storage,
};

/// Renders a learner page that isn't in the first download. Other routes render nothing.
///
/// `lesson` is the built-in lesson that the route refers to, if any.
pub(crate) fn deferred_page(route: &Route, lesson: Option<Rc<Lesson>>) -> Html {
    match route {
        Route::Worksheet(cluster) => worksheet::worksheet(cluster),
        Route::CourseSummary(course) => course_summary::course_summary(course),
        Route::Runbooks => runbooks::runbooks(),
        Route::Glossary => glossary::glossary(),
        Route::Reference(path) => html! { <reference::Reference path={path.clone()} /> },
        Route::Guide(section) => deferred::instructor_pages()
            .map(|pages| (pages.guide)(section))
            .unwrap_or_default(),
        Route::Check => deferred::instructor_pages()
            .map(|pages| (pages.check)())
            .unwrap_or_default(),
        Route::Runbook(exercise) => {
            hide_during_exam(&exercise.id(), runbook::runbook(&exercise.id()))
        }
        Route::CourseRunbook(course) => hide_during_exam(course.id, runbook::runbook(course.id)),
        Route::Result(address) => page_with_lesson(*address, lesson, |lesson| {
            html! { <result::ResultPage key={&*lesson.id} lesson={Rc::clone(&lesson)} /> }
        }),
        Route::Tasks(None) => html! { <tasks::TasksPage /> },
        Route::Tasks(Some(link)) => {
            html! { <tasks::TaskLinkPage key={&**link} link={link.clone()} /> }
        }
        _ => Html::default(),
    }
}

/// A runbook has every answer, so it's off limits during an exam on any lesson that it covers.
fn hide_during_exam(runbook: &str, page: Html) -> Html {
    let lessons = match Course::find(runbook) {
        Some(course) => course.runbook_lessons().iter().map(|it| it.id).collect(),
        None => vec![runbook],
    };
    lessons
        .into_iter()
        .filter_map(LabAddress::lesson)
        .fold(page, |page, address| {
            exam::redirect_during_exam(address, page)
        })
}

/// Wraps a lab's `workspace` in the exam page if `address` has a time limit.
///
/// If the address refers to a task that this browser doesn't have, an error page is shown instead.
pub(crate) fn wrap_lab(address: LabAddress, lesson: Option<Rc<Lesson>>, workspace: Html) -> Html {
    match address {
        LabAddress::ClusterCopy { .. } if !super::storage::has_saved_state(address) => {
            return super::lesson::missing_copy();
        }
        LabAddress::Sandbox { .. } | LabAddress::ClusterCopy { .. } => return workspace,
        LabAddress::Lesson { .. } | LabAddress::Custom { .. } => {}
    }
    if let Some(runbook) = address.practiced_runbook() {
        return hide_during_exam(runbook, workspace);
    }
    page_with_lesson(address, lesson, |lesson| {
        let page = match address.exam() {
            Some(minutes) => html! {
                <exam::ExamPage key={address.name()} {address} {minutes} {lesson} {workspace} />
            },
            None => workspace,
        };
        exam::redirect_to_pending_exam(address, page)
    })
}

/// Renders a page that needs a lesson. If `lesson` is `None`, this looks up the custom lesson saved
/// for `address` and shows an error page if there isn't one.
///
/// If an exam on the same lesson is in progress, this redirects to the exam instead.
fn page_with_lesson(
    address: LabAddress,
    lesson: Option<Rc<Lesson>>,
    render: impl FnOnce(Rc<Lesson>) -> Html,
) -> Html {
    let lesson = lesson.or_else(|| Some(Rc::clone(storage::custom_lesson(address)?.lesson())));
    match lesson {
        Some(lesson) => exam::redirect_during_exam(address, render(lesson)),
        None => tasks::task_not_found(),
    }
}
