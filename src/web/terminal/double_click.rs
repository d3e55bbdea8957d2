//! Makes a double-click select a whole ID, path, or IP address. Browsers stop at punctuation.

use dojo_view::editing::word_at;
use web_sys::{HtmlInputElement, Node};
use yew::prelude::*;

use super::editing;
use crate::web::browser;

/// Extends the selection that the browser made for a double-click in the terminal.
pub(crate) fn extend_selection(event: &MouseEvent) {
    match event.target_dyn_into::<HtmlInputElement>() {
        Some(input) => extend_in_input(&input),
        None => _ = extend_in_output(),
    }
}

fn extend_in_input(input: &HtmlInputElement) {
    let [before, ..] = editing::split_at_selection(input);
    let word = word_at(&input.value(), before.len());
    if !word.is_empty() && input.type_() != "password" {
        editing::select(input, word);
    }
}

fn extend_in_output() -> Option<()> {
    let selection = web_sys::window()?.get_selection().ok()??;
    let range = selection.get_range_at(0).ok()?;
    // The selection can start at the very end of the text node before the one that was clicked.
    let node = range.end_container().ok()?;
    let start = if range.start_container().ok()? == node {
        range.start_offset().ok()?
    } else {
        0
    };
    if node.node_type() != Node::TEXT_NODE {
        return None;
    }

    let text = node.text_content()?;
    let word = word_at(&text, browser::byte_offset(&text, start));
    if word.is_empty() {
        return None;
    }
    let [start, end] = browser::utf16_range(&text, word);
    selection.set_base_and_extent(&node, start, &node, end).ok()
}
