//! Controls and helpers shared by the cluster panel's tabs.

use yew::prelude::*;

use crate::web::{
    browser,
    effects::{CLIPBOARD_BLOCKED, copy_then, then_focus},
    elements::text_element,
    state::{Action, LabHandle, panel::PanelChange},
    ui::{Button, Feedback},
};

/// Returns a click handler that applies `change` to the cluster panel's state.
pub(crate) fn change_on_click(handle: &LabHandle, change: PanelChange) -> Callback<MouseEvent> {
    handle.on_click(Action::Panel(change))
}

/// Returns the search text for the selected tab.
pub(crate) fn search_text(handle: &LabHandle) -> &str {
    let state = handle.model().panel();
    state.search(state.tab)
}

/// Renders a search field that filters the selected tab.
pub(crate) fn search_field(handle: &LabHandle, label: &'static str) -> Html {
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
pub(crate) fn row_count(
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
            html! { <Button id="more" label={button_label} {onclick} /> },
        ]
    } else {
        let suffix = if total == 1 { "" } else { "s" };
        vec![text_element("span", "", &format!("{total} {noun}{suffix}"))]
    };
    html! { <p class="row count" id="count" tabindex="-1">{ for children }</p> }
}

/// Copies `text`, then shows either `success_message` or an error in the cluster panel.
pub(crate) fn copy_to_clipboard(handle: &LabHandle, text: &str, success_message: String) {
    let on_success = Action::Panel(PanelChange::Status(Feedback::success(success_message)));
    let on_failure = Action::Panel(PanelChange::Status(Feedback::error(CLIPBOARD_BLOCKED)));
    copy_then(handle, text, on_success, on_failure);
}

/// Shows an error message in the cluster panel.
pub(crate) fn show_error(handle: &LabHandle, message: String) {
    handle.dispatch(Action::Panel(PanelChange::Status(Feedback::error(message))));
}
