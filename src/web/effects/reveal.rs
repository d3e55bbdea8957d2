//! Scrolls the lesson pane to follow the learner's progress, without moving focus.

use yew::prelude::*;

use crate::web::{browser, state::LabHandle};

/// The values that [`use_reveal`] watches. A change to any of them scrolls the lesson pane.
#[derive(Clone, PartialEq)]
struct ScrollTrigger {
    step_id: Option<String>,
    is_complete: bool,
    /// The setting that selects the visible panes. Changing it rearranges the page.
    layout: &'static str,
}

/// Scrolls to the current step whenever the step or the pane layout changes. Once the lesson is
/// complete, scrolls to the result instead.
///
/// Set `is_visible` if the lesson pane is selected. If the pane is hidden, scrolling is retried
/// when `is_visible` changes.
#[hook]
pub fn use_reveal(handle: &LabHandle, is_visible: bool) {
    let model = handle.model();
    let trigger = ScrollTrigger {
        step_id: model.current_step().map(|step| step.id.clone()),
        is_complete: model.lab().is_complete(),
        layout: handle.settings().value("view"),
    };
    let revealed = use_mut_ref(|| trigger.clone());
    use_effect_with((trigger, is_visible), move |(trigger, _)| {
        let id = if trigger.is_complete {
            "lesson-result"
        } else {
            "current-step"
        };
        if *revealed.borrow() != *trigger && browser::scroll_into_view(id) {
            revealed.replace(trigger.clone());
        }
    });
}
