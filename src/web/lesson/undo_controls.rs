//! The "Undo," "Redo," and "Start over" buttons, and a history list for jumping to any command.

use dojo_lab::Input;
use web_sys::Element;
use yew::prelude::*;

use crate::web::{
    browser,
    effects::after_render,
    elements::{list, safe_text},
    state::{Action, LabHandle},
    ui::{Button, Icon, Menu, Variant},
};

/// The maximum number of commands that the history lists in each direction (undo and redo).
const MAX_HISTORY_ITEMS: usize = 30;

/// Renders a bar with every control, for a pane that has no step buttons.
pub(crate) fn undo_controls(handle: &LabHandle) -> Html {
    html! { <div class="lesson-bar">{ history_controls(handle, start_over(handle)) }</div> }
}

pub(super) fn start_over(handle: &LabHandle) -> Option<Html> {
    let tooltip = "Reset the lab to its starting state. You can undo this.".to_owned();
    // A real cluster's copy can't be rebuilt without the user's files.
    (handle.model().lab().world().import.is_none())
        .then(|| input_button(handle, "Start over", None, Input::Reset, Some(tooltip)))
}

/// Renders "Undo," "Redo," and the history list, followed by `last`.
pub(crate) fn history_controls(handle: &LabHandle, last: Option<Html>) -> Html {
    let lab = handle.model().lab();
    let undo_tooltip = lab
        .undo_labels()
        .next()
        .map(|label| format!("Undo: {label}"));
    let redo_tooltip = lab
        .redo_labels()
        .next()
        .map(|label| format!("Redo: {label}"));

    let has_history = undo_tooltip.is_some() || redo_tooltip.is_some();

    html! {
        <div class="undo-controls" role="group" aria-label="Undo">
            { input_button(handle, "Undo", Some(Icon::Undo), Input::Undo, undo_tooltip) }
            { input_button(handle, "Redo", Some(Icon::Redo), Input::Redo, redo_tooltip) }
            if has_history {
                { undo_history(handle) }
            }
            { last }
        </div>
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

    html! {
        <Menu label="Go back to…" closes_on_choice=true>
            <p class="help">
                { "You can undo commands in the simulator, but not on a real HSM." }
            </p>
            <div class="undo-scroller">{ list("ol", "undo-history", "Undo history", items) }</div>
        </Menu>
    }
}

/// Renders a button that redoes `steps` commands, or undoes them if `steps` is negative.
fn history_item(handle: &LabHandle, steps: i32, command: &str) -> Html {
    let side = if steps < 0 { "Before" } else { "After" };
    let onclick = handle.on_click(Action::UndoRedo(steps));
    // A long path breaks after a separator.
    let parts = command.split_inclusive(['/', '\\']);
    let parts = parts.map(|part| html! { <>{ safe_text(part) }<wbr /></> });
    html! {
        <li>
            <button type="button" class="button quiet" {onclick}>
                <span>{ side }{ " " }<span translate="no">{ for parts }</span></span>
            </button>
        </li>
    }
}

/// Renders a button that sends `input` to the lab. The button is disabled if `tooltip` is `None`.
fn input_button(
    handle: &LabHandle,
    label: &'static str,
    icon: Option<Icon>,
    input: Input,
    tooltip: Option<String>,
) -> Html {
    let disabled = tooltip.is_none();
    let title = tooltip.map(AttrValue::from);
    let handle = handle.clone();
    let onclick = move |event: MouseEvent| {
        handle.input(input.clone());
        let button = event.target_dyn_into::<Element>();
        // A disabled button can't keep the focus.
        after_render(move || {
            if button.is_some_and(|it| matches!(it.closest(":disabled"), Ok(Some(_)))) {
                browser::focus_first(".undo-controls button:enabled");
            }
        });
    };
    html! { <Button {label} {icon} {title} {disabled} variant={Variant::Quiet} {onclick} /> }
}
