//! Keeps the current step's instruction and first command in view, without moving focus.

use dojo_lesson::Document;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use super::after_render;
use crate::web::{browser, state::LabHandle};

/// The room to leave for "More below," in CSS pixels.
const MORE_BELOW_HEIGHT: f64 = 20.0;

/// The attribute that limits the overview's height to its `--room` property.
const SHORTENED: &str = "data-shortened";

const COMMAND: &str = ".current-step > .prose .code-block";

const LAST_BLOCK: &str = ".current-step > .prose > :last-child";

/// What has to fit in the pane. The first selector that matches is used.
const ESSENTIALS: [&str; 4] = [
    COMMAND,
    ".current-step .prose > :first-child",
    ".question",
    ".lesson-summary",
];

/// In a zoomed window, the whole page scrolls, and the terminal has priority while it has focus.
const FOCUSED_TERMINAL: &str = ".scroller:focus-within";

/// The values that [`use_reveal`] watches. A change to any of them scrolls the lesson pane.
#[derive(PartialEq)]
struct ScrollTrigger {
    /// The step's ID, and its text with the asides that apply.
    step: Option<(String, Document)>,
    /// The ID of the latest coach note or notice.
    note: Option<u64>,
    /// Whether there's a damage report or a button for a second terminal above the command.
    extras: [bool; 2],
    is_asking: bool,
    is_complete: bool,
    shows_overview: bool,
    /// On a phone, a coach note takes some of the lesson's space.
    is_squeezed: bool,
    /// The `view` setting and the selected pane. Changing either one rearranges the page.
    layout: [&'static str; 2],
}

/// Scrolls to the current step, or to the ending of a completed lesson, whenever the pane's
/// content or layout changes. `pane` identifies the selected pane.
///
/// The overview stays in view until the learner enters a command or completes a step. The first
/// `automatic_steps` are completed for the learner, so they don't count.
#[hook]
pub(crate) fn use_reveal(handle: &LabHandle, pane: &'static str, automatic_steps: usize) {
    let lab = handle.model().lab();
    let done = lab.progress().map_or(0, |progress| progress.done().len());
    let has_overview = !lab.is_task() && !lab.is_unaided();
    let shows_overview = has_overview && done <= automatic_steps && lab.tally().has_no_activity();
    // In a lesson about diagnosis, the last explanation is the conclusion, so it isn't collapsed.
    let shows_conclusion = lab.current_step().is_none()
        && lab
            .lesson()
            .is_some_and(|it| it.steps.iter().any(|step| step.question.is_some()));
    // A question is above the next step, so scrolling to that step's command would pass it.
    let is_asking = handle.model().is_asking();
    // A runbook's step has many commands, so the pane keeps its place while the learner runs them.
    let keeps_place = lab.is_runbook_practice();
    let trigger = ScrollTrigger {
        step: handle.model().shown_step().map(|step| {
            let text = (!keeps_place).then(|| lab.step_text(step, handle.terminal_id()));
            (step.id.clone(), text.unwrap_or_default())
        }),
        note: (handle.model().notes().last())
            .filter(|_| !keeps_place)
            .map(|it| it.id),
        extras: [
            dojo_view::damage_report(lab).is_some(),
            lab.needs_second_terminal(),
        ]
        .map(|it| it && !keeps_place),
        is_asking,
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
            show_whole_overview();
            let overview = browser::element_as::<HtmlElement>("overview")
                .filter(|overview| shows_overview && overview.offset_parent().is_some());
            match (browser::element("lesson-body"), overview) {
                (Some(body), Some(overview)) => reveal_with_overview(&body, &overview),
                (Some(body), None) => reveal_step(&body, !shows_conclusion && !is_asking),
                (None, _) => {}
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

/// Undoes the shortening that made room for the first step's command.
pub(crate) fn show_whole_overview() {
    if let Some(overview) = browser::element("overview") {
        _ = overview.remove_attribute(SHORTENED);
    }
}

/// Shows the overview from its beginning, shortened if that brings the first command into view.
fn reveal_with_overview(body: &Element, overview: &HtmlElement) {
    body.set_scroll_top(0);
    let Some(command) = find(body, COMMAND).filter(|_| browser::is_wide()) else {
        return;
    };
    let overhang = overhang(body, &command);
    let height = overview.offset_height() - overhang.ceil() as i32;
    if overhang > 0.0 {
        let height = format!("{}px", height.max(0));
        _ = overview.style().set_property("--room", &height);
        _ = overview.set_attribute(SHORTENED, "");
    }
}

/// Shows as much as fits above the step. The previous step's explanation is collapsed first. If that
/// isn't enough, it scrolls out of view, and then so does any text above the first command.
fn reveal_step(body: &Element, may_collapse: bool) {
    let show = |is_explained, anchor| {
        if let Some(details) = find(body, ".step-result details") {
            _ = details.toggle_attribute_with_force("open", is_explained);
        }
        browser::scroll_into_view(anchor);
    };
    let fits = |element: &Element| {
        let arrangements = [
            (true, "current-step"),
            (false, "current-step"),
            (false, "step-start"),
        ];
        arrangements.into_iter().any(|(is_explained, anchor)| {
            show(is_explained, anchor);
            overhang(body, element) <= 0.0
        })
    };

    let essential = ESSENTIALS.into_iter().find_map(|it| find(body, it));
    // A step without a command ends with what it asks for.
    let last_command = (browser::select_all(COMMAND).pop()).or_else(|| find(body, LAST_BLOCK));
    let is_placed = if may_collapse && essential.is_some() {
        last_command.iter().chain(&essential).any(fits)
    } else {
        show(true, "current-step");
        true
    };
    if !is_placed && let Some(command) = find(body, COMMAND).filter(|_| may_pass_text()) {
        let top = |element: &Element| element.get_bounding_client_rect().top();
        let distance = overhang(body, &command).min(top(&command) - top(body));
        body.scroll_by_with_x_and_y(0.0, distance.max(0.0).ceil());
    } else {
        browser::reveal(".lesson-now :focus:is(h2, h3)");
    }
    browser::reveal(FOCUSED_TERMINAL);
}

/// On a phone, a step opens at its start. Its text gives way only after a mistake.
fn may_pass_text() -> bool {
    browser::is_wide() || !browser::select_all(".notes > .mistake").is_empty()
}

/// Returns how far `element` extends below the readable part of `body`, in CSS pixels.
fn overhang(body: &Element, element: &Element) -> f64 {
    let limit = body.get_bounding_client_rect().bottom() - MORE_BELOW_HEIGHT;
    element.get_bounding_client_rect().bottom() - limit
}

fn find(body: &Element, selector: &str) -> Option<Element> {
    body.query_selector(selector).ok()?
}
