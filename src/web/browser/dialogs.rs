//! The browser's print dialog and the app's `<dialog>` elements.

use web_sys::HtmlDialogElement;

use super::element_as;

/// Opens the browser's print dialog.
pub fn print() {
    if let Some(window) = web_sys::window() {
        // Ignore any error, because the browser reports printing problems itself.
        _ = window.print();
    }
}

/// Opens the `<dialog>` with this ID as a modal. Does nothing if it's already open.
pub(crate) fn open_dialog(id: &str) {
    if let Some(dialog) = element_as::<HtmlDialogElement>(id) {
        _ = dialog.show_modal();
    }
}

/// Returns `true` if the `<dialog>` with this ID is open.
pub(crate) fn is_showing_dialog(id: &str) -> bool {
    element_as::<HtmlDialogElement>(id).is_some_and(|dialog| dialog.open())
}

/// Closes the `<dialog>` with this ID, if it exists.
pub fn close_dialog(id: &str) {
    if let Some(dialog) = element_as::<HtmlDialogElement>(id) {
        dialog.close();
    }
}
