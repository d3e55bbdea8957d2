//! The "Undo," "Redo," and "Start over" buttons, and a history list for jumping to any command.

use yew::prelude::*;

use crate::{
    lab::Input,
    web::{
        elements::{group, list, quiet_button, safe_text, text_element},
        state::{Action, LabHandle},
    },
};

/// The maximum number of commands that the history lists in each direction (undo and redo).
const MAX_HISTORY_ITEMS: usize = 30;

pub fn undo_controls(handle: &LabHandle) -> Html {
    let lab = handle.model().lab();
    let undo_tooltip = lab
        .undo_labels()
        .next()
        .map(|label| format!("Undo: {label}"));
    let redo_tooltip = lab
        .redo_labels()
        .next()
        .map(|label| format!("Redo: {label}"));
    let reset_tooltip = "Reset the lab to its starting state. You can undo this.".to_owned();

    let mut children = vec![
        html! { <h2 id="time-controls-title" class="eyebrow">{ "Undo" }</h2> },
        text_element(
            "p",
            "",
            "You can undo commands in the simulator, but not on a real HSM.",
        ),
    ];
    if undo_tooltip.is_some() || redo_tooltip.is_some() {
        children.push(undo_history(handle));
    }

    // Put the buttons last, because the style sheet can pin this row to the bottom of the pane
    // while the rest of the pane scrolls.
    let buttons = vec![
        input_button(handle, "Undo", Input::Undo, undo_tooltip),
        input_button(handle, "Redo", Input::Redo, redo_tooltip),
        input_button(handle, "Start over", Input::Reset, Some(reset_tooltip)),
    ];
    children.push(group("div", "row", buttons));
    html! {
        <section class="undo-controls" aria-labelledby="time-controls-title">
            { for children }
        </section>
    }
}

/// Renders the command history, oldest first. Undone commands follow the "You are here" marker.
fn undo_history(handle: &LabHandle) -> Html {
    let lab = handle.model().lab();
    let mut items = Vec::new();
    for (steps, command) in (1..).zip(lab.undo_labels().take(MAX_HISTORY_ITEMS)) {
        items.push(history_item(handle, -steps, command));
    }
    items.reverse();
    items.push(html! { <li aria-current="location">{ "You are here" }</li> });
    for (steps, command) in (1..).zip(lab.redo_labels().take(MAX_HISTORY_ITEMS)) {
        items.push(history_item(handle, steps, command));
    }

    let children = vec![
        text_element("summary", "", "Go back to…"),
        list("ol", "undo-history", "Undo history", items),
    ];
    group("details", "", children)
}

/// Renders a button that redoes `steps` commands, or undoes them if `steps` is negative.
fn history_item(handle: &LabHandle, steps: i32, command: &str) -> Html {
    let side = if steps < 0 { "Before" } else { "After" };
    let onclick = handle.on_click(Action::UndoRedo(steps));
    let button = quiet_button(&format!("{side} {command}"), None, onclick);
    group("li", "", vec![button])
}

/// Renders a button that sends `input` to the lab. The button is disabled if `tooltip` is `None`.
fn input_button(
    handle: &LabHandle,
    label: &'static str,
    input: Input,
    tooltip: Option<String>,
) -> Html {
    let disabled = tooltip.is_none();
    let title = tooltip.as_deref().map(safe_text);
    let onclick = handle.on_click_input(input);
    html! { <button type="button" {title} {disabled} {onclick}>{ label }</button> }
}
