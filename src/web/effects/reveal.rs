//! Scrolls the lesson pane to follow the learner's progress, without moving focus.

use yew::prelude::*;

use super::after_render;
use crate::web::{browser, state::LabHandle};

/// The values that [`use_reveal`] watches. A change to any of them scrolls the lesson pane.
#[derive(PartialEq)]
struct ScrollTrigger {
    step_id: Option<String>,
    is_complete: bool,
    has_started: bool,
    /// The `view` setting and the selected pane. Changing either one rearranges the page.
    layout: [&'static str; 2],
}

/// Scrolls to the current step, or to the summary of a completed lesson, whenever the step or the
/// pane layout changes. `pane` identifies the selected pane.
///
/// Until the learner completes a step, the pane stays at the lesson's overview.
#[hook]
pub fn use_reveal(handle: &LabHandle, pane: &'static str) {
    let lab = handle.model().lab();
    let trigger = ScrollTrigger {
        step_id: lab.current_step().map(|step| step.id.clone()),
        is_complete: lab.is_complete(),
        has_started: lab
            .progress()
            .is_some_and(|progress| !progress.done().is_empty()),
        layout: [handle.settings().value("view"), pane],
    };
    use_effect_with(trigger, |trigger| {
        let id = if trigger.has_started {
            "current-step"
        } else {
            "lesson-start"
        };
        after_render(move || _ = browser::scroll_into_view(id));
    });
}
