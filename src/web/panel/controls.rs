//! Controls and helpers shared by the cluster panel's tabs.

use yew::prelude::*;

use crate::{
    view,
    web::{
        browser,
        effects::{CLIPBOARD_BLOCKED, copy_then, then_focus},
        elements::{text_element, text_node},
        state::{Action, LabHandle, panel::PanelChange},
    },
};

/// Returns a click handler that applies `change` to the cluster panel's state.
pub fn change_on_click(handle: &LabHandle, change: PanelChange) -> Callback<MouseEvent> {
    handle.on_click(Action::Panel(change))
}

/// Returns the search text for the selected tab.
pub fn search_text(handle: &LabHandle) -> &str {
    let state = handle.model().panel();
    state.search(state.tab)
}

/// Renders a search field that filters the selected tab.
pub fn search_field(handle: &LabHandle, label: &'static str) -> Html {
    let value = search_text(handle).to_owned();
    let handle = handle.clone();
    let oninput = Callback::from(move |event: InputEvent| {
        let text = browser::event_value(&event);
        handle.dispatch(Action::Panel(PanelChange::Search(text)));
    });
    html! {
        <input
            type="search"
            aria-label={label}
            placeholder={label}
            {value}
            autocapitalize="off"
            autocomplete="off"
            spellcheck="false"
            {oninput}
        />
    }
}

/// Renders a row count, such as "50 of 120 keys", and a button to show more if any rows are hidden.
///
/// `noun` is singular, such as "key".
pub fn row_count(
    handle: &LabHandle,
    visible: usize,
    total: usize,
    noun: &str,
    button_label: &'static str,
) -> Html {
    let children = if visible < total {
        // The button disappears once every row is visible, so focus falls back to the count.
        let onclick = then_focus(
            change_on_click(handle, PanelChange::More),
            ["more", "count"],
        );
        vec![
            text_element("span", "", &format!("{visible} of {total} {noun}s")),
            html! {
                <button type="button" id="more" {onclick}>{ text_node(button_label) }</button>
            },
        ]
    } else {
        let suffix = if total == 1 { "" } else { "s" };
        vec![text_element("span", "", &format!("{total} {noun}{suffix}"))]
    };
    html! { <p class="row count" id="count" tabindex="-1">{ for children }</p> }
}

/// Copies `text`, then shows either `success_message` or an error in the cluster panel.
pub fn copy_to_clipboard(handle: &LabHandle, text: &str, success_message: String) {
    let on_success = Action::Panel(PanelChange::Status(success_message));
    let on_failure = Action::Panel(PanelChange::Status(CLIPBOARD_BLOCKED.to_owned()));
    copy_then(handle, text, on_success, on_failure);
}

/// Shows `message` in the cluster panel's status line.
pub fn show_message(handle: &LabHandle, message: String) {
    handle.dispatch(Action::Panel(PanelChange::Status(message)));
}

/// Renders a placeholder for `section` if the current lesson step hides it because it would give
/// away the answer. Returns `None` if the section is visible.
///
/// The sections that a step can hide are `users`, `audit`, and `picture` (the cluster diagram).
pub fn concealed_placeholder(handle: &LabHandle, section: &str) -> Option<Html> {
    let is_concealed = handle.model().lab().conceals(section);
    is_concealed.then(|| text_element("p", "concealed", view::CONCEALED_MESSAGE))
}
