//! The hints of the current step, with the button for the next one. "Show me" types the solution for the learner.

use yew::prelude::*;

use super::{prose::lesson_prose, steps::CURRENT_STEP};
use crate::{
    course::{Hint, Hints, Step},
    view,
    web::{
        effects::then_focus,
        elements::{button, group, primary_button, text_element},
        state::{Action, LabHandle},
    },
};

/// Element id of the list of hints.
const LIST: &str = "hints";

/// Returns the shown hints of a step, the button for the next hint, and the button that shows or stops the solution.
pub fn hints(handle: &LabHandle, step: &Step) -> Html {
    let model = handle.model();
    let (ladder, holding) = (model.hints(), model.holding_hints());
    let explained = ladder.explained(&holding).map(|here| {
        group(
            "li",
            "",
            vec![
                text_element("p", "eyebrow", view::SITUATION),
                lesson_prose(handle, &here.text),
            ],
        )
    });
    let shown = ladder
        .shown(&holding)
        .into_iter()
        .map(|hint| group("li", "", vec![lesson_prose(handle, hint)]));
    let list = html! {
        <ol role="list" aria-label="Hints" aria-live="polite" id={LIST} tabindex="-1">
            { for explained.into_iter().chain(shown) }
        </ol>
    };
    let (action, words) = match model.demonstration() {
        None => (Action::StartDemonstration, "Show me"),
        Some(_) => (Action::StopDemonstration, "Stop demo"),
    };
    let mut buttons: Vec<_> = next_hint(handle, &holding).into_iter().collect();
    if step.by_word {
        buttons.push(primary_button("I'm done", check(handle)));
    }
    if !model.lab().is_exam() && !step.solution.is_empty() {
        buttons.push(button(words, handle.on_click(action)));
    }
    group("div", "hints", vec![list, group("p", "row", buttons)])
}

/// Returns what says that a step is done. Where that ends the step, its button goes, and the focus moves on.
fn check(handle: &LabHandle) -> Callback<MouseEvent> {
    let say = handle.on_click(Action::Check);
    if handle.model().lab().waits_for_word(handle.terminal_id()) {
        then_focus(say, CURRENT_STEP)
    } else {
        say
    }
}

/// Returns the button for the next hint, or `None` if all hints are shown.
fn next_hint(handle: &LabHandle, holding: &Hints) -> Option<Html> {
    let ladder = handle.model().hints();
    let (total, shown) = (holding.total(), ladder.shown(holding).len());
    let next = ladder.next(holding)?;
    let (label, shown_then) = match next {
        Hint::Situation(_) => ("Where am I?".to_owned(), shown),
        Hint::Step { .. } => (format!("Hint {} of {total}", shown + 1), shown + 1),
    };
    let label = if shown == 0 { "Hint" } else { &label };
    let give = handle.on_click(Action::Hint);
    // After the last hint this button disappears and "Show me" takes its position, so the focus moves to the list of
    // hints.
    Some(button(
        label,
        if shown_then == total {
            then_focus(give, [LIST, LIST])
        } else {
            give
        },
    ))
}
