//! The current step: in full beside the terminal, and in one line above it where there is room for one pane only.

use yew::prelude::*;

use super::{
    hints::hints,
    prose::{item, prose},
};
use crate::{
    view,
    web::{
        addresses,
        elements::{group, text_element, text_node},
        state::LabHandle,
    },
};

/// Returns the text of the current step with its hints. `connect` is a button that is shown even when no step is left.
pub fn current_step(handle: &LabHandle, connect: Html) -> Html {
    let Some(step) = handle.model().current_step() else {
        return connect;
    };
    let place = match step.optional {
        true if handle.model().lab().is_complete() => "Optional extra step".to_owned(),
        true => position(handle) + " (optional)",
        false => position(handle),
    };
    let head = vec![
        text_element("p", "eyebrow", &place),
        html! { <h2 id="current-step-title" tabindex="-1">{ text_node(&step.title) }</h2> },
    ];
    let mut parts = Vec::new();
    if let Some(why) = &step.irreversible {
        parts.push(irreversible(why));
    }
    let text = handle.model().lab().step_text(step, handle.terminal_id());
    parts.extend([
        prose(handle, &text),
        missing(handle),
        hints(handle, step),
        connect,
    ]);
    // The head stays in view when the pane is scrolled, so an element of its own marks where it belongs.
    let place = html! { <span id="current-step" /> };
    let section = html! { <section class="current-step" aria-labelledby="current-step-title">{ for parts }</section> };
    [place, group("div", "step-head", head), section]
        .into_iter()
        .collect()
}

/// Returns what is missing of the current step, once the learner has tried it; for a step that ends by the learner's
/// word, once the learner has given it.
fn missing(handle: &LabHandle) -> Html {
    let model = handle.model();
    let sentences = model.lab().missing(handle.terminal_id(), model.asks());
    if sentences.is_empty() {
        return Html::default();
    }
    let items = sentences.iter().map(|said| item(said)).collect();
    group(
        "div",
        "missing",
        vec![
            text_element("p", "eyebrow", view::MISSING),
            group("ul", "", items),
        ],
    )
}

/// Returns the warning before something that cannot be undone, with what to do first.
fn irreversible(why: &str) -> Html {
    // A new tab leaves the terminal as it is.
    let sheet = html! { <a href={addresses::WORKSHEET} target="_blank">{ "Password worksheet (opens in a new tab)" }</a> };
    let warning = text_element("strong", "", "You can't undo this on a real cluster.");
    group(
        "p",
        "irreversible",
        vec![warning, text_node(&format!(" {why} ")), sheet],
    )
}

/// Returns the current step in one line, or that the lesson is complete. A press opens the lesson pane.
pub fn step_now(handle: &LabHandle, on_open: &Callback<()>) -> Html {
    if handle.model().lab().lesson().is_none() {
        return Html::default();
    }
    let (head, title) = match handle.model().current_step() {
        Some(step) => (complete(handle) + &position(handle), step.title.as_str()),
        None => (String::from("Lesson complete"), "View your result"),
    };
    html! {
        <button type="button" class="step-now" onclick={on_open.reform(|_| ())}>
            <span class="eyebrow">{ head }</span>
            { title }
        </button>
    }
}

/// Returns the status for screen readers: it announces the current step, and the end of the lesson, once when they
/// change, whichever pane is shown.
pub fn step_status(handle: &LabHandle) -> Html {
    let last = handle.model().lab().steps().pop();
    let words = match (handle.model().current_step(), last) {
        (Some(step), _) => format!("{}{}: {}", complete(handle), position(handle), step.title),
        // The lesson was complete before its optional last step, and that is announced once.
        (None, Some((last, _))) if last.optional => "No steps remaining.".to_owned(),
        (None, Some(_)) => "Lesson complete.".to_owned(),
        (None, None) => String::new(),
    };
    html! { <p class="visually-hidden" role="status" aria-label="Lesson progress">{ text_node(&words) }</p> }
}

/// Returns what precedes an optional step once the lesson is complete.
fn complete(handle: &LabHandle) -> String {
    let lab = handle.model().lab();
    if lab.is_complete() {
        "Lesson complete. ".to_owned()
    } else {
        String::new()
    }
}

/// Returns the position of the current step, such as "Step 2 of 6".
fn position(handle: &LabHandle) -> String {
    view::step_position(handle.model().lab()).unwrap_or_default()
}
