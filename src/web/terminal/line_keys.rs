//! Key bindings for the prompt line.

use std::{cell::RefCell, rc::Rc};

use dojo_base::console::PromptKind;
use dojo_lab::Input;
use dojo_view::editing::{Edit, Readline, complete};
use web_sys::{HtmlInputElement, KeyboardEvent};
use yew::prelude::*;

use super::{
    editing,
    history_search::{HistorySearch, handle_search_key},
};
use crate::web::{
    browser,
    state::{Action, LabHandle},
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
pub(crate) fn on_key_down(
    handle: &LabHandle,
    completions: UseStateSetter<Vec<String>>,
    search: &UseStateHandle<Option<HistorySearch>>,
    readline: Rc<RefCell<Readline>>,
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
        completions.set(match action {
            KeyAction::Complete => complete_line(&handle, &input),
            KeyAction::Edit(edit) => {
                edit_line(&handle, &input, edit, &mut readline.borrow_mut());
                Vec::new()
            }
            action => {
                perform(&handle, &input, &action);
                Vec::new()
            }
        });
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
pub(crate) fn submit_if_single_key(handle: &LabHandle, input: &HtmlInputElement) {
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
    if event.is_composing() || event.meta_key() {
        return None;
    }
    let name = event.key();
    if event.alt_key() {
        // Windows reports the AltGr key, which types characters, as Ctrl-Alt.
        return alt_edit(&name)
            .filter(|_| !event.ctrl_key())
            .map(KeyAction::Edit);
    }
    match (event.ctrl_key(), event.shift_key(), name.as_str()) {
        (false, _, "Enter") => Some(KeyAction::Submit),
        (false, false, "ArrowUp") => Some(KeyAction::PreviousCommand),
        (false, false, "ArrowDown") => Some(KeyAction::NextCommand),
        // On an empty line, Tab moves the focus as usual. Shift-Tab always does.
        (false, false, "Tab") if !input.value().is_empty() => Some(KeyAction::Complete),
        (true, false, name) => ctrl_action(name, input),
        _ => None,
    }
}

fn ctrl_action(name: &str, input: &HtmlInputElement) -> Option<KeyAction> {
    Some(match name {
        // The app selects a placeholder by itself, so that isn't a request to copy.
        "c" if editing::is_placeholder_selected(input) => KeyAction::Interrupt,
        // If text is selected, let the browser copy it.
        "c" if browser::has_selection() || editing::has_selection(input) => return None,
        "c" => KeyAction::Interrupt,
        "d" if input.value().is_empty() => KeyAction::EndOfInput,
        "d" => KeyAction::Edit(Edit::Delete),
        "l" => KeyAction::ClearScreen,
        "a" => KeyAction::Edit(Edit::Home),
        "e" => KeyAction::Edit(Edit::End),
        "u" => KeyAction::Edit(Edit::CutToStart),
        "k" => KeyAction::Edit(Edit::CutToEnd),
        "w" => KeyAction::Edit(Edit::CutToSpace),
        "y" => KeyAction::Edit(Edit::Yank),
        _ => return None,
    })
}

/// Returns the edit for a key that's pressed with Alt. The symbols are what the same keys type with
/// Option on a Mac.
fn alt_edit(name: &str) -> Option<Edit> {
    Some(match name {
        "b" | "∫" => Edit::WordLeft,
        "f" | "ƒ" => Edit::WordRight,
        "d" | "∂" => Edit::CutWordAfter,
        "." | "≥" => Edit::LastArgument,
        "Backspace" => Edit::CutWordBefore,
        _ => return None,
    })
}

fn edit_line(handle: &LabHandle, input: &HtmlInputElement, edit: Edit, readline: &mut Readline) {
    // Forget anything that's cut from a password, so that Ctrl-Y can't reveal it later.
    let readline = if input.type_() == "password" {
        &mut Readline::default()
    } else {
        readline
    };
    editing::modify(input, |line| {
        readline.apply(edit, line, handle.terminal().history());
    });
}

fn perform(handle: &LabHandle, input: &HtmlInputElement, action: &KeyAction) {
    let is_masked = input.type_() == "password";
    match action {
        // If a "Show me" demonstration is typing, stop it instead of submitting a partial line.
        KeyAction::Submit if handle.model().demonstration().is_some() => {
            handle.dispatch(Action::StopDemonstration);
        }
        KeyAction::Submit => handle.dispatch(Action::Submit(vec![take_line(input)])),
        KeyAction::Interrupt => handle.dispatch(Action::Interrupt(take_line(input))),
        KeyAction::EndOfInput => handle.input(Input::EndOfInput),
        KeyAction::ClearScreen => handle.dispatch(Action::ClearScreen),
        // Disable history at a password prompt. Browsing the history saves the current line as a
        // draft, which would expose a partially typed password.
        KeyAction::PreviousCommand if !is_masked => {
            handle.dispatch(Action::RecallOlder(input.value()));
        }
        KeyAction::NextCommand if !is_masked => handle.dispatch(Action::RecallNewer),
        KeyAction::PreviousCommand
        | KeyAction::NextCommand
        | KeyAction::Complete
        | KeyAction::Edit(_) => {}
    }
}

fn take_line(input: &HtmlInputElement) -> String {
    let mut line = editing::text(input);
    // A paste's final line break doesn't start another line.
    if line.ends_with('\n') {
        line.pop();
    }
    browser::set_input_value(input, "");
    line
}

/// Completes the word before the caret, unless tab completion is turned off in Settings. Returns
/// the candidates to list if there's more than one.
fn complete_line(handle: &LabHandle, input: &HtmlInputElement) -> Vec<String> {
    if handle.settings().is("assist", "off") {
        return Vec::new();
    }
    let lab = handle.model().lab();
    let mut candidates = Vec::new();
    editing::modify(input, |line| {
        if !line.before_cursor().trim().is_empty() {
            candidates = lab.complete(handle.terminal_id(), line.before_cursor());
            complete(line, &candidates);
        }
    });
    if candidates.len() == 1 {
        candidates.clear();
    }
    candidates
}
