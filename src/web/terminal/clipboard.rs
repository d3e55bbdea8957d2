//! Pastes several lines into the prompt line, and copies them from it.

use dojo_view::paste::reads_whole_paste;
use wasm_bindgen::JsCast;
use web_sys::{ClipboardEvent, DataTransfer, HtmlInputElement};
use yew::prelude::*;

use super::editing;
use crate::web::{
    browser,
    state::{Action, LabHandle},
};

/// Returns the handler for a paste that has line breaks.
///
/// A shell that reads a paste as a whole gets all of it when the learner presses Enter. Anywhere
/// else, each complete line is typed ahead, and the remainder stays in the input.
pub(crate) fn on_paste(handle: &LabHandle) -> Callback<Event> {
    let handle = handle.clone();
    Callback::from(move |event: Event| {
        let Some((input, clipboard)) = input_and_clipboard(&event) else {
            return;
        };
        let text = browser::normalize_newlines(&clipboard.get_data("text").unwrap_or_default());
        if !text.contains('\n') {
            return;
        }

        event.prevent_default();
        if reads_whole_paste(handle.model().lab(), handle.terminal_id()) {
            return editing::replace_selection(&input, &text);
        }
        let combined = editing::line_with_insertion(&input, &text);
        let (complete, remainder) = combined.rsplit_once('\n').unwrap_or_default();
        let lines = complete.split('\n').map(str::to_owned).collect();
        editing::set_line(&input, remainder);
        handle.dispatch(Action::Submit(lines));
    })
}

/// Handles a `copy` or `cut` event, so that a selection's line breaks reach the clipboard.
pub(crate) fn copy_lines(event: Event) {
    let Some((input, clipboard)) = input_and_clipboard(&event) else {
        return;
    };
    let [_, selected, _] = editing::split_at_selection(&input);
    if selected.contains('\n') && clipboard.set_data("text/plain", &selected).is_ok() {
        event.prevent_default();
        if event.type_() == "cut" {
            editing::replace_selection(&input, "");
        }
    }
}

fn input_and_clipboard(event: &Event) -> Option<(HtmlInputElement, DataTransfer)> {
    let clipboard = event.dyn_ref::<ClipboardEvent>()?.clipboard_data()?;
    Some((event.target_dyn_into()?, clipboard))
}
