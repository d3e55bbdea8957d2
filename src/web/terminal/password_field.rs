//! Switches the prompt line between its text field and its password field.
//!
//! They're separate elements, because a screen reader can go on speaking keys in a field whose type
//! changes while it has the focus.

use web_sys::HtmlInputElement;
use yew::{platform::spawn_local, prelude::*};

use crate::web::{browser, state::LabHandle};

/// Moves the focus and any type-ahead to the element that replaces `input`. A password that was
/// never entered is discarded instead, because it would be readable in a text field.
#[hook]
pub(super) fn use_field_switch(handle: &LabHandle, input: &NodeRef, is_masked: bool) {
    let lines = handle.terminal().submitted_lines();
    let was_answered = use_mut_ref(|| lines).replace(lines) != lines;
    // The old field is still in the page during this render.
    let Some(old) = input.cast::<HtmlInputElement>() else {
        return;
    };
    if (old.type_() == "password") == is_masked {
        return;
    }

    let had_focus = browser::focus_is_within(&old.id());
    let terminal = handle.terminal_id();
    let input = input.clone();
    // An effect would be too late, because Yew can let the browser handle keys before it runs one.
    spawn_local(async move {
        if had_focus {
            browser::focus_terminal_without_scrolling(terminal);
        }
        if let Some(new) = input.cast::<HtmlInputElement>()
            && (is_masked || was_answered)
            && !old.value().is_empty()
        {
            browser::set_input_value(&new, &(old.value() + &new.value()));
        }
        old.set_value("");
    });
}
