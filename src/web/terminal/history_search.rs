//! Reverse search through the command history (Ctrl-R).
//!
//! Unlike in Bash, Enter accepts a match without running it, because the command might be
//! irreversible.

use web_sys::{HtmlInputElement, KeyboardEvent};
use yew::prelude::*;

use super::editing;
use crate::web::state::LabHandle;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HistorySearch {
    pub query: String,
    /// How many matches to skip, counting back from the most recent command.
    pub skip: usize,
    /// The line to restore if the search is canceled.
    pub original_line: String,
}

/// Handles the keys that control a history search. Returns `true` if the key was consumed.
///
/// - Ctrl-R starts a search or moves to an older match.
/// - Enter and Tab put the matching command in the input.
/// - Escape and Ctrl-G cancel the search and restore the original line.
/// - The up and down arrows cancel the search and then browse the history as usual.
/// - Ctrl-C and Ctrl-D end the search and then have their usual effect.
pub fn handle_search_key(
    handle: &LabHandle,
    input: &HtmlInputElement,
    event: &KeyboardEvent,
    state: &UseStateHandle<Option<HistorySearch>>,
) -> bool {
    if event.is_composing() || input.type_() == "password" {
        return false;
    }

    let key = event.key();
    let is_ctrl = event.ctrl_key();
    let Some(search) = &**state else {
        let starts_search = is_ctrl && key == "r";
        if starts_search {
            state.set(Some(HistorySearch {
                query: input.value(),
                skip: 0,
                original_line: input.value(),
            }));
        }
        return starts_search;
    };

    let find_match = |skip| {
        let history = handle.terminal().history();
        history.find(&search.query, skip).map(str::to_owned)
    };
    match (is_ctrl, key.as_str()) {
        (true, "r") => {
            let mut next = search.clone();
            if find_match(search.skip + 1).is_some() {
                next.skip += 1;
            }
            state.set(Some(next));
            true
        }
        (_, "Enter" | "Tab") => {
            if let Some(line) = find_match(search.skip) {
                editing::set_line(input, &line);
            }
            state.set(None);
            true
        }
        (_, "Escape" | "ArrowUp" | "ArrowDown") | (true, "g") => {
            editing::set_line(input, &search.original_line);
            state.set(None);
            !key.starts_with("Arrow")
        }
        (true, "c" | "d") => {
            state.set(None);
            false
        }
        _ => false,
    }
}

/// Returns the search status to show below the prompt, or an empty string if `search` is `None`.
pub fn search_status(handle: &LabHandle, search: Option<&HistorySearch>) -> String {
    let Some(search) = search else {
        return String::new();
    };
    if search.query.is_empty() {
        let help = "Type part of a previous command. Press Ctrl-R for an older match, Enter to use \
            the current match, or Esc to cancel.";
        return help.into();
    }
    match handle.terminal().history().find(&search.query, search.skip) {
        Some(line) => format!("History match: {line}"),
        None => "No matches in your command history.".into(),
    }
}
