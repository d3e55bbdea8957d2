//! Keeps half-typed commands while the learner visits another page, such as the Reference.
//!
//! They're only ever in memory, because a command can contain a password.

use std::cell::RefCell;

use dojo_lab::TerminalId;

use crate::web::addresses::LabAddress;

type Owner = (LabAddress, TerminalId);

thread_local! {
    static LINES: RefCell<Vec<(Owner, String)>> = const { RefCell::new(Vec::new()) };
}

/// Remembers the text in a terminal's input field.
pub(crate) fn keep(owner: Owner, text: String) {
    retain(|other| other != owner);
    if !text.is_empty() {
        LINES.with_borrow_mut(|lines| lines.push((owner, text)));
    }
}

pub(crate) fn get(owner: Owner) -> Option<String> {
    LINES.with_borrow(|lines| {
        let (_, text) = lines.iter().find(|(other, _)| *other == owner)?;
        Some(text.clone())
    })
}

pub(crate) fn retain(keep: impl Fn(Owner) -> bool) {
    LINES.with_borrow_mut(|lines| lines.retain(|(owner, _)| keep(*owner)));
}
