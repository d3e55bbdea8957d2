//! Switches the prompt line between its text field and its password field.
//!
//! They're separate elements, because a screen reader can go on speaking keys in a field whose type
//! changes while it has the focus.

use dojo_lab::TerminalId;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::web::browser;

/// Moves the focus to the element that replaces `input`. Type-ahead moves to a password field too,
/// but a partially typed password never moves to a text field, where it would be readable.
#[hook]
pub(super) fn use_field_switch(terminal: TerminalId, input: &NodeRef, is_masked: bool) {
    let is_password = |field: &HtmlInputElement| field.type_() == "password";
    let replaced = use_mut_ref(|| None);
    // The old field is still in the page during this render.
    if let Some(old) = input.cast::<HtmlInputElement>()
        && is_password(&old) != is_masked
    {
        let had_focus = browser::focus_is_within(&old.id());
        replaced.borrow_mut().get_or_insert((old, had_focus));
    }

    let input = input.clone();
    use_effect(move || {
        let Some(((old, had_focus), new)) = replaced.take().zip(input.cast()) else {
            return;
        };
        if had_focus {
            browser::focus_terminal_without_scrolling(terminal);
        }
        if !is_password(&old) {
            browser::set_input_value(&new, &old.value());
        }
        old.set_value("");
    });
}
