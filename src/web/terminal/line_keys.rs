//! Key bindings for the prompt line.

use web_sys::{HtmlInputElement, KeyboardEvent};
use yew::prelude::*;

use super::{
    completion::{Completion, complete},
    editing::{self, Edit},
    history_search::{HistorySearch, handle_search_key},
};
use crate::{
    lab::{Input, PromptKind},
    web::{
        browser,
        state::{Action, LabHandle},
    },
};

/// An action that's bound to a key. The browser handles any key that isn't bound.
enum KeyAction {
    Submit,
    Interrupt,
    EndOfInput,
    ClearScreen,
    PreviousCommand,
    NextCommand,
    Complete,
    Edit(Edit),
}

/// Returns the prompt line's `keydown` handler. On Tab, the handler stores the candidates in
/// `completions` so that they can be listed below the prompt.
pub fn on_key_down(
    handle: &LabHandle,
    completions: UseStateSetter<Vec<String>>,
    search: &UseStateHandle<Option<HistorySearch>>,
) -> Callback<KeyboardEvent> {
    let handle = handle.clone();
    let search = search.clone();
    Callback::from(move |event: KeyboardEvent| {
        let Some(input) = event.target_dyn_into::<HtmlInputElement>() else {
            return;
        };
        if handle_search_key(&handle, &input, &event, &search) {
            event.prevent_default();
            return;
        }
        if let Some(key) = pager_key(&event.key())
            && expects_single_key(&handle)
            && input.value().is_empty()
        {
            handle.dispatch(Action::Submit(vec![key.to_owned()]));
            event.prevent_default();
            return;
        }

        let Some(action) = bound_action(&event, &input) else {
            return;
        };
        if let KeyAction::Complete = action {
            // If there's nothing to complete, let Tab move focus as usual.
            let Some(completion) = complete_line(&handle, &input) else {
                return;
            };
            editing::set_line(&input, &completion.line);
            completions.set(completion.choices);
        } else {
            completions.set(Vec::new());
            perform(&handle, &input, action);
        }
        event.prevent_default();
    })
}

/// Returns `true` if the running program reads single keys instead of lines, as a pager does.
fn expects_single_key(handle: &LabHandle) -> bool {
    handle
        .terminal()
        .screen
        .prompt()
        .is_some_and(|prompt| prompt.kind == PromptKind::Key)
}

/// Maps a `KeyboardEvent.key` value to the equivalent `less` command, such as `j` for `ArrowDown`.
fn pager_key(name: &str) -> Option<&'static str> {
    Some(match name {
        "ArrowDown" => "j",
        "ArrowUp" => "k",
        "PageDown" => " ",
        "PageUp" => "b",
        "Home" => "g",
        "End" => "G",
        _ => return None,
    })
}

/// Submits a typed character without waiting for Enter if the running program reads single keys.
///
/// The character comes from the input's value, because key events from on-screen keyboards don't
/// identify the key.
pub fn submit_if_single_key(handle: &LabHandle, input: &HtmlInputElement) {
    let typed = input.value();
    // A slash or colon starts a longer pager command, which ends with Enter.
    let is_single_key = typed.chars().count() == 1 && !matches!(typed.as_str(), "/" | ":");
    // A "Show me" demonstration submits its own input, so don't submit while one is running.
    if is_single_key && expects_single_key(handle) && handle.model().demonstration().is_none() {
        handle.dispatch(Action::Submit(vec![take_line(input)]));
    }
}

/// Returns the action bound to a key, or `None` if the browser should handle the key. All keys are
/// left to the browser during input method (IME) composition.
fn bound_action(event: &KeyboardEvent, input: &HtmlInputElement) -> Option<KeyAction> {
    if event.is_composing() || event.alt_key() || event.meta_key() {
        return None;
    }
    let name = event.key();
    match (event.ctrl_key(), event.shift_key(), name.as_str()) {
        (false, _, "Enter") => Some(KeyAction::Submit),
        (false, false, "ArrowUp") => Some(KeyAction::PreviousCommand),
        (false, false, "ArrowDown") => Some(KeyAction::NextCommand),
        (false, false, "Tab") => Some(KeyAction::Complete),
        (true, false, name) => ctrl_action(name, input),
        _ => None,
    }
}

fn ctrl_action(name: &str, input: &HtmlInputElement) -> Option<KeyAction> {
    Some(match name {
        // If text is selected, let the browser copy it.
        "c" if browser::has_selection() || editing::has_selection(input) => return None,
        "c" => KeyAction::Interrupt,
        "d" => KeyAction::EndOfInput,
        "l" => KeyAction::ClearScreen,
        "a" => KeyAction::Edit(Edit::MoveToStart),
        "e" => KeyAction::Edit(Edit::MoveToEnd),
        "u" => KeyAction::Edit(Edit::DeleteToStart),
        "k" => KeyAction::Edit(Edit::DeleteToEnd),
        "w" => KeyAction::Edit(Edit::DeletePreviousWord),
        _ => return None,
    })
}

fn perform(handle: &LabHandle, input: &HtmlInputElement, action: KeyAction) {
    let is_masked = input.type_() == "password";
    match action {
        // If a "Show me" demonstration is typing, stop it instead of submitting a partial line.
        KeyAction::Submit if handle.model().demonstration().is_some() => {
            handle.dispatch(Action::StopDemonstration);
        }
        KeyAction::Submit => handle.dispatch(Action::Submit(vec![take_line(input)])),
        KeyAction::Interrupt => {
            browser::set_input_value(input, "");
            handle.input(Input::Interrupt);
        }
        KeyAction::EndOfInput if input.value().is_empty() => handle.input(Input::EndOfInput),
        KeyAction::ClearScreen => handle.dispatch(Action::ClearScreen),
        // Disable history at a password prompt. Browsing the history saves the current line as a
        // draft, which would expose a partially typed password.
        KeyAction::PreviousCommand if !is_masked => {
            handle.dispatch(Action::RecallOlder(input.value()));
        }
        KeyAction::NextCommand if !is_masked => handle.dispatch(Action::RecallNewer),
        KeyAction::Edit(edit) => editing::apply(input, edit),
        KeyAction::PreviousCommand
        | KeyAction::NextCommand
        | KeyAction::EndOfInput
        | KeyAction::Complete => {}
    }
}

fn take_line(input: &HtmlInputElement) -> String {
    let line = input.value();
    browser::set_input_value(input, "");
    line
}

/// Completes the last word in the input. Returns `None` if the line is blank, tab completion is
/// turned off in Settings, or nothing matches.
fn complete_line(handle: &LabHandle, input: &HtmlInputElement) -> Option<Completion> {
    let line = input.value();
    if line.trim().is_empty() || handle.settings().is("assist", "off") {
        return None;
    }
    let candidates = handle.model().lab().complete(handle.terminal_id(), &line);
    complete(&line, candidates)
}
