//! Connects the prompt line to the [`half_typed`] commands that outlast a visit to another page.

use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::editing;
use crate::web::{state::LabHandle, storage::half_typed};

/// Remembers the text in `input`, unless it's a hidden password.
pub(super) fn remember(handle: &LabHandle, input: &HtmlInputElement) {
    let text = if input.type_() == "password" {
        String::new()
    } else {
        editing::text(input)
    };
    half_typed::keep((handle.address(), handle.terminal_id()), text);
}

/// Restores the text that was in `input` when the learner last left the lab, and forgets it when
/// the terminal is closed, because terminal IDs are reused.
#[hook]
pub(super) fn use_unsent_line(handle: &LabHandle, input: &NodeRef) {
    let owner = (handle.address(), handle.terminal_id());
    // Read this before another effect fills the input.
    let line = use_mut_ref(|| half_typed::get(owner));
    let handle = handle.clone();
    let input = input.clone();
    use_effect_with((), move |()| {
        if let Some((input, line)) = input.cast::<HtmlInputElement>().zip(line.take()) {
            editing::set_line(&input, &line);
        }
        move || {
            if handle.model().lab().session(owner.1).is_none() {
                half_typed::keep(owner, String::new());
            }
        }
    });
}
