//! A dialog that shows terminal output in a text area, where the learner can read, search, and copy
//! it with the browser's own tools.

use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

use crate::web::{browser, elements::primary_button, state::LabHandle, ui::Dialog};

const DIALOG_ID: &str = "plain-text";
const TEXT_AREA_ID: &str = "plain-text-field";
const TITLE: &str = "Output as plain text";

/// Renders the dialog that shows terminal output as plain text. The dialog stays closed and empty
/// until [`open`] is called.
pub(super) fn dialog() -> Html {
    let actions = primary_button(
        "Close",
        Callback::from(|_| browser::close_dialog(DIALOG_ID)),
    );
    let on_close = |_| with_text_area(|text_area| text_area.set_value(""));
    html! {
        <Dialog id={DIALOG_ID} class="plain-text" title={TITLE} {actions} {on_close}>
            <textarea
                id={TEXT_AREA_ID}
                aria-label={TITLE}
                readonly=true
                spellcheck="false"
                wrap="off"
            />
        </Dialog>
    }
}

/// Opens the plain text dialog with one command and its output, or with the whole scrollback if
/// `block_id` is `None`.
pub(super) fn open(handle: &LabHandle, block_id: Option<u64>) {
    let blocks = handle.terminal().screen.blocks();
    let text: String = blocks
        .filter(|block| block_id.is_none_or(|id| block.id == id))
        .flat_map(|block| block.visible_lines().iter().map(|line| line.plain() + "\n"))
        .collect();

    with_text_area(|text_area| text_area.set_value(&text));
    browser::open_dialog(DIALOG_ID);
    with_text_area(|text_area| text_area.set_scroll_top(0));
}

fn with_text_area(action: impl FnOnce(&HtmlTextAreaElement)) {
    if let Some(text_area) = browser::element_as(TEXT_AREA_ID) {
        action(&text_area);
    }
}
