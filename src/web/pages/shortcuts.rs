//! Keyboard shortcuts that work anywhere on the lab page.

use dojo_lab::{FIRST_TERMINAL, TerminalId};
use gloo::events::{EventListener, EventListenerOptions};
use wasm_bindgen::JsCast;
use web_sys::KeyboardEvent;
use yew::prelude::*;

use super::panes::Pane;
use crate::web::{
    browser,
    effects::after_render,
    state::{Action, LabHandle},
};

/// Where F6 lands in the lesson pane, in order of preference.
const LESSON_TARGETS: [&str; 3] = [
    "#current-step-title",
    "#quiz-heading",
    "#lesson-result-title",
];

/// Listens for the lab page's keyboard shortcuts, unless they're turned off in Settings.
///
/// F6 moves to the next pane, and Alt-N to the next terminal. Typing a character outside a text
/// field focuses the terminal, so the keystroke isn't lost. Space and Enter still go to the
/// focused element.
#[hook]
pub(crate) fn use_shortcuts(handle: &LabHandle, pane: Pane, show_pane: &Callback<Pane>) {
    let terminal = handle.terminal_id();
    let is_enabled = handle.settings().is("keys", "on");
    let show_pane = show_pane.clone();
    let next = handle.model().lab().terminals().find(|id| *id > terminal);
    let next = handle.for_terminal(next.unwrap_or(FIRST_TERMINAL));
    use_effect_with(
        (terminal, next.terminal_id(), is_enabled, pane),
        move |_| {
            let listener = if is_enabled {
                listen(pane, terminal, next, show_pane)
            } else {
                None
            };
            move || drop(listener)
        },
    );
}

fn listen(
    pane: Pane,
    terminal: TerminalId,
    next: LabHandle,
    show_pane: Callback<Pane>,
) -> Option<EventListener> {
    let document = web_sys::window()?.document()?;
    let options = EventListenerOptions::enable_prevent_default();
    let listener = EventListener::new_with_options(&document, "keydown", options, move |event| {
        if let Some(event) = event.dyn_ref::<KeyboardEvent>() {
            if event.alt_key() && !event.ctrl_key() && event.key() == "n" {
                event.prevent_default();
                next.dispatch(Action::ShowTerminal);
                let id = next.terminal_id();
                after_render(move || browser::focus_terminal(id));
            }
            handle_key(event, pane, terminal, &show_pane);
        }
    });
    Some(listener)
}

fn handle_key(
    event: &KeyboardEvent,
    selected_pane: Pane,
    terminal: TerminalId,
    show_pane: &Callback<Pane>,
) {
    if event.ctrl_key() || event.alt_key() || event.meta_key() || event.is_composing() {
        return;
    }

    let key = event.key();
    let is_character = key != " " && key.chars().count() == 1;
    if key == "F6" {
        event.prevent_default();
        let current = Pane::ALL
            .into_iter()
            .find(|pane| browser::focus_is_within(pane.id()))
            .unwrap_or(selected_pane);
        focus_next_pane(current, event.shift_key(), terminal, show_pane);
    } else if is_character && !browser::is_field_focused() && !browser::is_dialog_open() {
        browser::focus_terminal(terminal);
    }
}

/// Focuses the pane after `current`, or the one before it if `backward` is set. Skips hidden panes.
fn focus_next_pane(
    current: Pane,
    backward: bool,
    terminal: TerminalId,
    show_pane: &Callback<Pane>,
) {
    let index = Pane::ALL
        .into_iter()
        .position(|pane| pane == current)
        .unwrap_or_default();
    let offset = if backward { Pane::ALL.len() - 1 } else { 1 };
    let next = Pane::ALL[(index + offset) % Pane::ALL.len()];
    show_pane.emit(next);

    // A narrow layout shows one pane at a time, so the pane can't take focus until it's rendered.
    let show_pane = show_pane.clone();
    after_render(move || {
        // The terminal can always take focus, which guarantees that the recursion ends.
        if next == Pane::Terminal {
            browser::focus_terminal(terminal);
            return;
        }
        if next == Pane::Lesson && LESSON_TARGETS.into_iter().any(browser::focus_first) {
            return;
        }
        browser::focus(next.id());
        if !browser::focus_is_within(next.id()) {
            focus_next_pane(next, backward, terminal, &show_pane);
        }
    });
}
