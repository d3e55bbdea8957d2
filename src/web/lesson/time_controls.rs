//! The controls that go back and forth in time: undo, redo, go back to any command, start over.

use yew::prelude::*;

use crate::{
    lab::Input,
    web::{
        elements::{group, list, quiet_button, safe_text, text_element},
        state::{Action, LabHandle},
    },
};

/// Commands that are listed in each direction.
const LISTED_MAX: usize = 30;

/// Returns these controls.
pub fn time_controls(handle: &LabHandle) -> Html {
    let lab = handle.model().lab();
    let undo = lab
        .undo_labels()
        .next()
        .map(|label| format!("Undo: {label}"));
    let redo = lab
        .redo_labels()
        .next()
        .map(|label| format!("Redo: {label}"));
    let start_over = Some("Reset the lab to its starting state. You can undo this.".to_owned());
    let mut parts = vec![
        html! { <h2 id="time-controls-title" class="eyebrow">{ "Undo" }</h2> },
        text_element(
            "p",
            "",
            "You can undo commands in the simulator, but not on a real HSM.",
        ),
    ];
    if lab.undo_labels().chain(lab.redo_labels()).next().is_some() {
        parts.push(command_history(handle));
    }
    // The last row of the pane stays in view while the pane is scrolled.
    let buttons = vec![
        control_button(handle, "Undo", Input::Undo, undo),
        control_button(handle, "Redo", Input::Redo, redo),
        control_button(handle, "Start over", Input::Reset, start_over),
    ];
    parts.push(group("div", "row", buttons));
    html! { <section class="time-controls" aria-labelledby="time-controls-title">{ for parts }</section> }
}

/// Returns the commands in their order, with the undone ones after the present position.
fn command_history(handle: &LabHandle) -> Html {
    let lab = handle.model().lab();
    let stop = |(steps, label): (i32, &str)| {
        let side = if steps < 0 { "Before" } else { "After" };
        group(
            "li",
            "",
            vec![quiet_button(
                &format!("{side} {label}"),
                None,
                handle.on_click(Action::UndoRedo(steps)),
            )],
        )
    };
    let back = (1..)
        .zip(lab.undo_labels().take(LISTED_MAX))
        .map(|(steps, label)| (-steps, label));
    let mut stops: Vec<Html> = back.map(stop).collect();
    stops.reverse();
    stops.push(html! { <li aria-current="location">{ "You are here" }</li> });
    stops.extend((1..).zip(lab.redo_labels().take(LISTED_MAX)).map(stop));
    let stops = list("ol", "journey", "Undo history", stops);
    group(
        "details",
        "",
        vec![text_element("summary", "", "Go back to…"), stops],
    )
}

/// Returns a button whose tooltip says what it would do. Without anything to do it is disabled.
fn control_button(
    handle: &LabHandle,
    label: &'static str,
    input: Input,
    what: Option<String>,
) -> Html {
    let (disabled, title) = (what.is_none(), what.as_deref().map(safe_text));
    html! { <button type="button" {title} {disabled} onclick={handle.on_click_input(input)}>{ label }</button> }
}
