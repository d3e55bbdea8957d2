//! Keeps half-typed commands while the learner visits another page, such as the Reference.
//!
//! They're only ever in memory, because a command can contain a password.

use std::cell::RefCell;

use dojo_lab::TerminalId;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::editing;
use crate::web::{addresses::LabAddress, state::LabHandle};

type Owner = (LabAddress, TerminalId);

thread_local! {
    static LINES: RefCell<Vec<(Owner, String)>> = const { RefCell::new(Vec::new()) };
}

/// Restores the text that was in `input` when the learner last left the lab, unless that text was a
/// hidden password.
#[hook]
pub(super) fn use_unsent_line(handle: &LabHandle, input: &NodeRef) {
    let owner = (handle.address(), handle.terminal_id());
    let input = input.clone();
    use_effect_with((), move |()| {
        let input = input.cast::<HtmlInputElement>();
        if let Some((input, line)) = input.as_ref().zip(take(owner)) {
            editing::set_line(input, &line);
        }
        move || {
            if let Some(input) = input.filter(|input| input.type_() != "password") {
                LINES.with_borrow_mut(|lines| lines.push((owner, input.value())));
            }
        }
    });
}

fn take(owner: Owner) -> Option<String> {
    LINES.with_borrow_mut(|lines| {
        let index = lines.iter().position(|(other, _)| *other == owner)?;
        Some(lines.remove(index).1)
    })
}

/// Discards the lines of other labs and of closed terminals, whose IDs can be reused.
#[hook]
pub(super) fn use_discard_stale_lines(terminal_count: usize) {
    use_effect_with(terminal_count, |_| LINES.with_borrow_mut(Vec::clear));
}
