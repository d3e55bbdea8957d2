//! Scrolls what is new in the lesson into view, and leaves the focus where it is.

use yew::prelude::*;

use crate::web::{browser, state::LabHandle};

/// Scrolls to a step when it becomes the current one, and to the lesson's result when it is complete. Another choice
/// of panes moves everything, so it scrolls then, too. Where the lesson is not shown, it scrolls as soon as it is:
/// `is_shown` changes then.
#[hook]
pub fn use_reveal(handle: &LabHandle, is_shown: bool) {
    let model = handle.model();
    let view = handle.settings().word("view");
    let progress = (
        model.current_step().map(|step| step.id.clone()),
        model.lab().is_complete(),
        view,
    );
    let revealed = use_mut_ref(|| progress.clone());
    use_effect_with((progress, is_shown), move |(progress, _)| {
        let id = if progress.1 {
            "lesson-result"
        } else {
            "current-step"
        };
        if *revealed.borrow() != *progress && browser::show(id) {
            revealed.replace(progress.clone());
        }
    });
}
