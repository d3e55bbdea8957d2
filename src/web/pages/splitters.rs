//! The bars between the panes: dragging one, or the arrow keys on it, changes the width of the pane beside it. Enter
//! restores the width of the layout.

use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent, PointerEvent};
use yew::{html, prelude::*};

use super::panes::Pane;
use crate::{
    view::{WIDTHS, percentage},
    web::{browser, state::LabHandle},
};

/// The panes that have a width, in the order of [`WIDTHS`].
const PANES: [Pane; WIDTHS.len()] = [Pane::Lesson, Pane::Cluster];

/// Narrowest and widest pane, in percent of the page.
const RANGE: (u8, u8) = (10, 60);

/// Width of a bar in CSS pixels. Its middle is on the edge of the pane.
const BAR: f64 = 9.0;

/// Percent by which an arrow key moves a bar.
const STEP: u8 = 2;

/// Returns the bar of the lesson pane (0) or of the cluster pane (1).
pub fn splitter(handle: &LabHandle, index: usize) -> Html {
    // Where the cluster pane is the only one beside the terminal, it may be at the left.
    let pane = if handle.settings().is("view", "cluster") {
        1
    } else {
        index
    };
    let name = ["Lesson panel width", "Cluster panel width"][pane];
    let now = width(index).unwrap_or(handle.settings().widths()[index]);
    let choose = {
        let handle = handle.clone();
        move |percent: u8| handle.choose(WIDTHS[index], &percent.to_string())
    };
    let drop = choose.clone();
    let pointer = Callback::from(move |event: PointerEvent| {
        if let Some(percent) = dragged_to(&event, index) {
            browser::set_root_style(WIDTHS[index], &percentage(percent));
            if event.type_() == "pointerup" {
                drop(percent);
            }
        }
    });
    let key = Callback::from(move |event: KeyboardEvent| {
        if let Some(percent) = after_key(&event.key(), index) {
            event.prevent_default();
            choose(percent);
        }
    });
    html! {
        <div class="splitter" role="separator" tabindex="0" id={WIDTHS[index]} aria-label={name}
            aria-orientation="vertical" aria-controls={PANES[pane].id()} aria-valuemin="10" aria-valuemax="60"
            aria-valuenow={now.to_string()} onpointerdown={&pointer} onpointermove={&pointer} onpointerup={&pointer}
            onkeydown={key} />
    }
}

/// Returns how wide the pane beside a bar is drawn, in percent of the page; `None` before the first drawing. The layout
/// may give it less than was chosen, or more.
fn width(index: usize) -> Option<u8> {
    let bar = browser::element(WIDTHS[index])?;
    share(
        &bar,
        bar.get_bounding_client_rect().left() + BAR / 2.0,
        index,
    )
}

/// Returns the width that a pane has with its bar at this position, in percent of the page.
fn share(bar: &Element, x: f64, index: usize) -> Option<u8> {
    let whole = bar.parent_element()?.get_bounding_client_rect();
    let from_left = (x - whole.left()) / whole.width();
    let share = if index == 0 {
        from_left
    } else {
        1.0 - from_left
    };
    // The cast saturates: NaN becomes 0.
    Some(((share * 100.0 + 0.5) as u8).clamp(RANGE.0, RANGE.1))
}

/// Returns the width that a key leads to.
fn after_key(key: &str, index: usize) -> Option<u8> {
    let grows = ["ArrowRight", "ArrowLeft"][index];
    let percent = match key {
        "Enter" => return Some(0),
        "Home" => RANGE.0,
        "End" => RANGE.1,
        key if key == grows => width(index)? + STEP,
        "ArrowLeft" | "ArrowRight" => width(index)? - STEP,
        _ => return None,
    };
    Some(percent.clamp(RANGE.0, RANGE.1))
}

/// Returns the width that a pane has with its bar at the pointer; `None` where the bar is not being dragged.
fn dragged_to(event: &PointerEvent, index: usize) -> Option<u8> {
    let bar = event.target()?.dyn_into::<Element>().ok()?;
    if event.type_() == "pointerdown" {
        // A pointer that is gone already drags nothing.
        _ = bar.set_pointer_capture(event.pointer_id());
        return None;
    }
    if !bar.has_pointer_capture(event.pointer_id()) {
        return None;
    }
    share(&bar, event.client_x().into(), index)
}
