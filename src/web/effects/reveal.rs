//! Keeps the current step's instruction and first command in view, without moving focus.

use web_sys::Element;
use yew::prelude::*;

use super::after_render;
use crate::web::{browser, state::LabHandle};

/// The room to leave for the "More below" bar, in CSS pixels.
const BAR_HEIGHT: f64 = 28.0;

/// What has to fit in the pane. The first selector that matches is used.
const ESSENTIALS: [&str; 3] = [
    ".current-step .code-block",
    ".current-step .prose",
    ".lesson-summary .button",
];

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
/// The overview stays in view until the learner has entered a command and completed a step.
#[hook]
pub fn use_reveal(handle: &LabHandle, pane: &'static str) {
    let lab = handle.model().lab();
    let step_id = lab.current_step().map(|step| step.id.clone());
    let is_complete = lab.is_complete();
    let has_progress = lab
        .progress()
        .is_some_and(|progress| !progress.done().is_empty());
    let shows_overview = !has_progress || lab.tally().has_no_activity();
    let layout = [handle.settings().value("view"), pane];
    use_effect_with(
        ScrollTrigger {
            step_id,
            is_complete,
            has_started: has_progress,
            layout,
        },
        move |_| {
            after_render(move || {
                if let Some(body) = browser::element("lesson-body") {
                    reveal_step(&body, shows_overview);
                }
            });
        },
    );
}

/// Shows as much as fits above the step. The overview is collapsed first, and then the previous
/// step's explanation. If that isn't enough, they scroll out of view.
fn reveal_step(body: &Element, shows_overview: bool) {
    let find = |selector: &str| body.query_selector(selector).ok().flatten();
    let set_open = |selector, is_open| {
        if let Some(details) = find(selector) {
            _ = details.toggle_attribute_with_force("open", is_open);
        }
    };
    let fits = || {
        browser::scroll_into_view(if shows_overview {
            "lesson-start"
        } else {
            "current-step"
        });
        let bar = if browser::element("more-below").is_some() {
            0.0
        } else {
            BAR_HEIGHT
        };
        let limit = body.get_bounding_client_rect().bottom() - bar;
        ESSENTIALS
            .into_iter()
            .find_map(find)
            .is_none_or(|element| element.get_bounding_client_rect().bottom() <= limit)
    };

    set_open(".overview", true);
    set_open(".step-result details", true);
    if shows_overview && !fits() {
        set_open(".overview", false);
    }
    if !fits() {
        set_open(".step-result details", false);
    }
    if !fits() {
        browser::scroll_into_view("step-start");
    }
}
