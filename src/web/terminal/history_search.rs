//! Reverse search through the command history (Ctrl-R).

use web_sys::{HtmlInputElement, KeyboardEvent};
use yew::prelude::*;

use super::editing;
use crate::web::state::LabHandle;

/// The text that replaces the prompt during a search.
pub(crate) const SEARCH_PROMPT: &str = "(reverse-i-search): ";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct HistorySearch {
    pub query: String,
    /// How many matches to skip, counting back from the most recent command.
    pub skip: usize,
    /// The line to restore if the search is canceled.
    pub original_line: String,
}

impl HistorySearch {
    /// Returns the matching command after skipping `skip` newer ones. An empty query has no
    /// matches, so that Enter can't run a command that isn't showing.
    fn find<'a>(&self, handle: &'a LabHandle, skip: usize) -> Option<&'a str> {
        let found = handle.terminal().history().find(&self.query, skip);
        found.filter(|_| !self.query.is_empty())
    }
}

/// Handles the keys that control a history search. Returns `true` if the key was consumed.
///
/// - Ctrl-R starts a search or moves to an older match.
/// - Enter runs the matching command.
/// - Tab and Escape put the match in the input for editing. So do the keys that move the caret,
///   which then have their usual effect.
/// - Ctrl-G cancels the search and restores the original line.
/// - The up and down arrows cancel the search and then browse the history as usual.
/// - Ctrl-C and Ctrl-D end the search and then have their usual effect.
pub(crate) fn handle_search_key(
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

    // Ends the search. Returns `true` if there was a match to put in the input.
    let accept = || {
        let found = search.find(handle, search.skip);
        editing::set_line(input, found.unwrap_or(&search.original_line));
        state.set(None);
        found.is_some()
    };
    match (is_ctrl, key.as_str()) {
        (true, "r") => {
            let mut next = search.clone();
            if search.find(handle, search.skip + 1).is_some() {
                next.skip += 1;
            }
            state.set(Some(next));
            true
        }
        (_, "Enter") => !accept(),
        (_, "Tab" | "Escape") => {
            accept();
            true
        }
        (_, "ArrowLeft" | "ArrowRight" | "Home" | "End") | (true, "a" | "e") => {
            accept();
            false
        }
        (_, "ArrowUp" | "ArrowDown") | (true, "g") => {
            editing::set_line(input, &search.original_line);
            state.set(None);
            is_ctrl
        }
        (true, "c" | "d") => {
            state.set(None);
            false
        }
        _ => false,
    }
}

/// Returns the search status to show below the prompt, or an empty string if `search` is `None`.
pub(super) fn search_status(handle: &LabHandle, search: Option<&HistorySearch>) -> String {
    let Some(search) = search else {
        return String::new();
    };
    if search.query.is_empty() {
        let help = "Type part of a previous command. Press Ctrl-R for an older match, Enter to run \
            the match, Esc to edit it, or Ctrl-G to cancel.";
        return help.into();
    }
    match search.find(handle, search.skip) {
        Some(line) => format!("History match: {line}"),
        None => "No matches in your command history.".into(),
    }
}
