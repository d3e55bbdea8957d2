//! Keeps the current step's instruction and first command in view, without moving focus.

use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use super::after_render;
use crate::web::{browser, state::LabHandle};

/// The room to leave for the "More below" bar, in CSS pixels.
const BAR_HEIGHT: f64 = 28.0;

/// What has to fit in the pane. The first selector that matches is used.
const ESSENTIALS: [&str; 4] = [
    ".current-step .code-block",
    ".current-step .prose > :first-child",
    ".question",
    ".lesson-summary",
];

/// In a zoomed window, the whole page scrolls, and the terminal has priority while it has focus.
const FOCUSED_TERMINAL: &str = ".scroller:focus-within";

/// The values that [`use_reveal`] watches. A change to any of them scrolls the lesson pane.
#[derive(PartialEq)]
struct ScrollTrigger {
    step_id: Option<String>,
    is_complete: bool,
    shows_overview: bool,
    /// On a phone, a coach note takes some of the lesson's space.
    is_squeezed: bool,
    /// The `view` setting and the selected pane. Changing either one rearranges the page.
    layout: [&'static str; 2],
}

/// Scrolls to the current step, or to the ending of a completed lesson, whenever the step or the
/// pane layout changes. `pane` identifies the selected pane.
///
/// The overview stays in view until the learner enters a command or completes a step. The first
/// `automatic_steps` are completed for the learner, so they don't count.
#[hook]
pub(crate) fn use_reveal(handle: &LabHandle, pane: &'static str, automatic_steps: usize) {
    let lab = handle.model().lab();
    let done = lab.progress().map_or(0, |progress| progress.done().len());
    let shows_overview = done <= automatic_steps && lab.tally().has_no_activity();
    // In a lesson about diagnosis, the last explanation is the conclusion, so it isn't collapsed.
    let shows_conclusion = lab.current_step().is_none()
        && lab
            .lesson()
            .is_some_and(|it| it.steps.iter().any(|step| step.question.is_some()));
    // A runbook's step has many commands, so the pane keeps its place while the learner runs them.
    let keeps_place = lab.is_runbook_practice();
    let trigger = ScrollTrigger {
        step_id: lab.current_step().map(|step| step.id.clone()),
        is_complete: lab.is_complete(),
        shows_overview,
        is_squeezed: !keeps_place && handle.model().has_callouts() && !browser::is_wide(),
        layout: [
            handle.settings().value("view"),
            if keeps_place { "" } else { pane },
        ],
    };
    use_effect_with(trigger, move |_| {
        after_render(move || {
            let overview = browser::element_as::<HtmlElement>("overview");
            let is_shown = overview.is_some_and(|overview| overview.offset_parent().is_some());
            match browser::element("lesson-body") {
                Some(body) if shows_overview && is_shown => body.set_scroll_top(0),
                Some(body) => reveal_step(&body, !shows_conclusion),
                None => {}
            }
        });
    });
}

/// Scrolls to the current step, question, or summary after the next render.
pub(crate) fn reveal_current_step() {
    after_render(|| {
        if let Some(body) = browser::element("lesson-body") {
            reveal_step(&body, true);
        }
    });
}

/// Shows as much as fits above the step. The previous step's explanation is collapsed first. If that
/// isn't enough, it scrolls out of view.
fn reveal_step(body: &Element, may_collapse: bool) {
    let find = |selector: &str| body.query_selector(selector).ok().flatten();
    let fits = |is_explained| {
        if let Some(details) = find(".step-result details") {
            _ = details.toggle_attribute_with_force("open", is_explained);
        }
        browser::scroll_into_view("current-step");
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
    if !fits(true) && may_collapse && !fits(false) {
        browser::scroll_into_view("step-start");
    }
    browser::reveal(".lesson-now :focus:is(h2, h3)");
    browser::reveal(FOCUSED_TERMINAL);
}
