//! The pages: one for each kind of address.

mod exam;
mod home;
mod keys;
mod not_found;
mod panes;
mod paths;
mod result;
mod sheet;
mod splitters;
mod tasks;
mod worksheet;
mod workspace;

use std::rc::Rc;

pub use home::Home;
pub use not_found::not_found;
pub use sheet::sheet;
pub use workspace::Workspace;
use yew::prelude::*;

use super::{
    addresses::{LabAddress, Route},
    storage,
};
use crate::course::Lesson;

/// Returns a page that is no lab, and comes after the first screen. `lesson` is the one that its address names.
pub fn later(route: &Route, lesson: Option<Rc<Lesson>>) -> Html {
    match route {
        Route::Worksheet(cluster) => worksheet::worksheet(cluster),
        Route::Result(address) => with_lesson(
            *address,
            lesson,
            |lesson| html! { <result::YourResult key={&*lesson.id} lesson={Rc::clone(&lesson)} /> },
        ),
        Route::Tasks(None) => html! { <tasks::Tasks /> },
        Route::Tasks(Some(link)) => html! { <tasks::Link key={&**link} link={link.clone()} /> },
        _ => Html::default(),
    }
}

/// Returns the page of a lab with what an examination has around it, or what is shown in place of a missing task.
pub fn around_lab(address: LabAddress, lesson: Option<Rc<Lesson>>, workspace: Html) -> Html {
    match (address, address.exam()) {
        (LabAddress::Sandbox { .. }, _) => workspace,
        (_, None) => with_lesson(address, lesson, |_| workspace),
        (_, Some(minutes)) => with_lesson(
            address,
            lesson,
            |lesson| html! { <exam::Exam key={address.name()} {address} {minutes} {lesson} {workspace} /> },
        ),
    }
}

fn with_lesson(
    address: LabAddress,
    lesson: Option<Rc<Lesson>>,
    page: impl FnOnce(Rc<Lesson>) -> Html,
) -> Html {
    let lesson = lesson.or_else(|| Some(Rc::clone(storage::own(address)?.lesson())));
    lesson.map_or_else(tasks::missing, |lesson| {
        exam::unless_examined(address, page(lesson))
    })
}
