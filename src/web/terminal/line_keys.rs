//! What keys do in a prompt line.

use web_sys::{HtmlInputElement, KeyboardEvent};
use yew::prelude::*;

use super::{
    editing::{self, Edit},
    history_search::{Search, search_key},
};
use crate::{
    lab::{Input, PromptKind},
    web::{
        browser,
        state::{Action, LabHandle},
    },
};

/// What a key does, where it is not left to the browser.
enum Key {
    Submit,
    Interrupt,
    EndOfInput,
    Clear,
    Older,
    Newer,
    Complete,
    Edit(Edit),
}

/// Returns the handler of the keys in a prompt line.
pub fn on_key(
    handle: &LabHandle,
    choices: UseStateSetter<Vec<String>>,
    search: &UseStateHandle<Option<Search>>,
) -> Callback<KeyboardEvent> {
    let (handle, search) = (handle.clone(), search.clone());
    Callback::from(move |event: KeyboardEvent| {
        let Some(input) = event.target_dyn_into::<HtmlInputElement>() else {
            return;
        };
        if search_key(&handle, &input, &event, &search) {
            return event.prevent_default();
        }
        if let Some(key) =
            page_key(&event.key()).filter(|_| asks_for_key(&handle) && input.value().is_empty())
        {
            handle.act(Action::Submit(vec![key.to_owned()]));
            return event.prevent_default();
        }
        let Some(key) = key(&event, &input) else {
            return;
        };
        if let Key::Complete = key {
            let Some(completion) = completion(&handle, &input) else {
                return;
            };
            editing::fill(&input, &completion.line);
            choices.set(completion.choices);
        } else {
            choices.set(Vec::new());
            act(&handle, &input, key);
        }
        event.prevent_default();
    })
}

/// Returns true where the program takes single keys.
fn asks_for_key(handle: &LabHandle) -> bool {
    handle
        .terminal()
        .screen
        .prompt()
        .is_some_and(|prompt| prompt.kind == PromptKind::Key)
}

/// Returns the letter that does the same as a key without a character, where text is shown page by page.
fn page_key(name: &str) -> Option<&'static str> {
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

/// Submits a character at once where the program takes single keys. It is taken from the input, because on-screen
/// keyboards do not name their keys.
pub fn submit_character(handle: &LabHandle, input: &HtmlInputElement) {
    let typed = input.value();
    let is_key = typed.chars().count() == 1 && !matches!(&*typed, "/" | ":");
    // What a demonstration types is entered by itself.
    if is_key && asks_for_key(handle) && handle.model().demonstration().is_none() {
        handle.act(Action::Submit(vec![take_line(input)]));
    }
}

/// Returns what a key does on this line. An input method handles keys itself while it is composing.
fn key(event: &KeyboardEvent, input: &HtmlInputElement) -> Option<Key> {
    if event.is_composing() || event.alt_key() || event.meta_key() {
        return None;
    }
    let name = event.key();
    match (event.ctrl_key(), event.shift_key(), name.as_str()) {
        (false, _, "Enter") => Some(Key::Submit),
        (false, false, "ArrowUp") => Some(Key::Older),
        (false, false, "ArrowDown") => Some(Key::Newer),
        (false, false, "Tab") => Some(Key::Complete),
        (true, false, name) => control_key(name, input),
        _ => None,
    }
}

fn control_key(name: &str, input: &HtmlInputElement) -> Option<Key> {
    Some(match name {
        // With a selection, the browser copies it.
        "c" if browser::has_selection() || editing::has_selection(input) => return None,
        "c" => Key::Interrupt,
        "d" => Key::EndOfInput,
        "l" => Key::Clear,
        "a" => Key::Edit(Edit::Start),
        "e" => Key::Edit(Edit::End),
        "u" => Key::Edit(Edit::CutToStart),
        "k" => Key::Edit(Edit::CutToEnd),
        "w" => Key::Edit(Edit::CutWord),
        _ => return None,
    })
}

fn act(handle: &LabHandle, input: &HtmlInputElement, key: Key) {
    let masked = input.type_() == "password";
    match key {
        // The line in the input is not the learner's.
        Key::Submit if handle.model().demonstration().is_some() => {
            handle.act(Action::StopDemonstration)
        }
        Key::Submit => handle.act(Action::Submit(vec![take_line(input)])),
        Key::Interrupt => {
            browser::write(input, "");
            handle.input(Input::Interrupt);
        }
        // The key does nothing on a line with text.
        Key::EndOfInput if input.value().is_empty() => handle.input(Input::EndOfInput),
        Key::Clear => handle.act(Action::ClearScreen),
        // A hidden entry must not get into the history, and the history must not show at a hidden prompt.
        Key::Older if !masked => handle.act(Action::Older(input.value())),
        Key::Newer if !masked => handle.act(Action::Newer),
        Key::Edit(edit) => editing::edit(input, edit),
        Key::Older | Key::Newer | Key::EndOfInput | Key::Complete => {}
    }
}

/// Removes the line from the input, so that the page no longer has it, and returns it.
fn take_line(input: &HtmlInputElement) -> String {
    let line = input.value();
    browser::write(input, "");
    line
}

/// Returns what Tab makes of the line. With `None` the browser handles the key and moves the focus.
fn completion(handle: &LabHandle, input: &HtmlInputElement) -> Option<editing::Completion> {
    let line = input.value();
    if line.trim().is_empty() || handle.settings().is("assist", "off") {
        return None;
    }
    editing::complete(
        &line,
        handle.model().lab().complete(handle.terminal_id(), &line),
    )
}
