//! Skips a lesson's connection step for a learner who has already done it in the same course.

use dojo_lab::{
    Input,
    course::{Course, CourseLesson},
};
use yew::prelude::*;

use crate::web::{
    addresses::LabAddress,
    state::{Action, LabHandle},
    storage,
};

const CONNECT_STEP: &str = "connect";

const NOTICE: &str = "You're connected to the client instance, as you were earlier in this course. \
    To connect by hand, choose \"Undo.\"";

/// Connects when the lab opens. This is an ordinary input, so it's recorded and can be undone.
///
/// Returns whether it connects.
#[hook]
pub(super) fn use_auto_connect(handle: &LabHandle) -> bool {
    let connects = *use_memo((), |()| {
        is_new_practice(handle) && has_connected_earlier(handle.address())
    });
    let handle = handle.clone();
    use_effect_with((), move |()| {
        if connects {
            handle.input(Input::Connect);
            handle.dispatch(Action::Notify(NOTICE));
        }
    });
    connects
}

fn is_new_practice(handle: &LabHandle) -> bool {
    // Undoing the connection would cost the learner their Unaided result.
    let lab = handle.model().lab();
    !lab.is_exam()
        && !lab.is_unaided()
        && !lab.is_runbook_practice()
        && !storage::has_saved_state(handle.address())
}

/// Checks the course's earlier lessons for the same operating system.
fn has_connected_earlier(address: LabAddress) -> bool {
    let LabAddress::Lesson { exercise, .. } = address else {
        return false;
    };
    let Some(course) = Course::of(exercise.entry) else {
        return false;
    };
    let (progress, _) = storage::read_progress();
    course
        .lessons()
        .into_iter()
        .flat_map(CourseLesson::versions)
        .filter(|entry| entry.host == exercise.entry.host)
        .take_while(|entry| entry.id != exercise.entry.id)
        .any(|entry| progress.lesson(entry.id).done.contains(CONNECT_STEP))
}
