//! The current step's hints, along with the "Hint," "I'm done," and "Show me" buttons.

use yew::prelude::*;

use super::{prose::lesson_prose, steps::STEP_FOCUS_TARGETS};
use crate::{
    course::{Hint, Hints, Step},
    view,
    web::{
        effects::then_focus,
        elements::{button, group, primary_button, text_element},
        state::{Action, LabHandle},
    },
};

const LIST_ID: &str = "hints";

/// Renders the hints that the learner has revealed so far, followed by the buttons that apply to
/// `step` ("Hint," "I'm done," or "Show me").
pub fn hints(handle: &LabHandle, step: &Step) -> Html {
    let model = handle.model();
    let ladder = model.hints();
    let available = model.applicable_hints();

    let mut items = Vec::new();
    if let Some(situation) = ladder.explained_situation(&available) {
        let children = vec![
            text_element("p", "eyebrow", view::SITUATION_HEADING),
            lesson_prose(handle, &situation.text),
        ];
        items.push(group("li", "", children));
    }
    for hint in ladder.revealed(&available) {
        items.push(group("li", "", vec![lesson_prose(handle, hint)]));
    }
    let list = html! {
        <ol role="list" aria-label="Hints" aria-live="polite" id={LIST_ID} tabindex="-1">
            { for items }
        </ol>
    };

    let mut buttons = Vec::new();
    buttons.extend(next_hint_button(handle, &available));
    if step.needs_confirmation {
        buttons.push(primary_button("I'm done", on_done(handle)));
    }
    if !model.lab().is_exam() && !step.solution.is_empty() {
        buttons.push(match model.demonstration() {
            None => button("Show me", handle.on_click(Action::StartDemonstration)),
            Some(_) => button("Stop demo", handle.on_click(Action::StopDemonstration)),
        });
    }
    group("div", "hints", vec![list, group("p", "row", buttons)])
}

/// Returns the click handler for "I'm done."
///
/// If the click completes the step, the button disappears, so focus moves to the next step.
fn on_done(handle: &LabHandle) -> Callback<MouseEvent> {
    let onclick = handle.on_click(Action::Check);
    if handle
        .model()
        .lab()
        .awaits_confirmation(handle.terminal_id())
    {
        then_focus(onclick, STEP_FOCUS_TARGETS)
    } else {
        onclick
    }
}

/// Renders the button that reveals the next hint, or returns `None` if there are no more.
fn next_hint_button(handle: &LabHandle, available: &Hints) -> Option<Html> {
    let ladder = handle.model().hints();
    let total = available.total();
    let revealed = ladder.revealed(available).len();
    let (label, revealed_after_click) = match ladder.peek(available)? {
        Hint::Situation(_) => ("Where am I?".to_owned(), revealed),
        Hint::Step { .. } => (format!("Hint {} of {total}", revealed + 1), revealed + 1),
    };
    let label = if revealed == 0 { "Hint" } else { &label };

    let mut onclick = handle.on_click(Action::Hint);
    if revealed_after_click == total {
        // "Show me" takes this button's place after the last hint. Move focus to the list so that
        // the learner doesn't start a demonstration by accident.
        onclick = then_focus(onclick, [LIST_ID, LIST_ID]);
    }
    Some(button(label, onclick))
}
