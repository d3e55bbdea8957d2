//! Copies text to the clipboard, then dispatches an action to report success or failure.

use crate::web::{
    browser,
    state::{Action, LabHandle},
};

/// The message to show when the browser blocks access to the clipboard.
pub(crate) const CLIPBOARD_BLOCKED: &str =
    "Your browser blocked access to the clipboard. Select the text and copy it manually.";

/// Copies `text` to the clipboard, then dispatches `on_success` or `on_failure`.
pub(crate) fn copy_then(handle: &LabHandle, text: &str, on_success: Action, on_failure: Action) {
    let handle = handle.clone();
    browser::copy(text, move |copied| {
        handle.dispatch(if copied { on_success } else { on_failure });
    });
}
