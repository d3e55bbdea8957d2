//! The splitters that resize the panes on either side of the terminal. The cluster panel is next
//! to the terminal only while the lesson pane is hidden, so one splitter is visible at a time.
//!
//! The learner can drag a splitter, move it with the arrow keys, or press Enter to restore the
//! default width. Widths are percentages of the page's width.

use dojo_view::{WIDTHS, percentage};
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent, PointerEvent};
use yew::prelude::*;

use super::panes::Pane;
use crate::web::{browser, state::LabHandle};

const MIN_PERCENT: u8 = 10;
const MAX_PERCENT: u8 = 60;

/// A sentinel width that lets the style sheet choose the pane's size.
const DEFAULT_WIDTH: u8 = 0;

const STEP_PERCENT: u8 = 2;

/// A splitter's width in CSS pixels. The splitter is centered on the edge of its pane.
const SPLITTER_WIDTH: f64 = 9.0;

/// Which side of the terminal a splitter is on. The discriminant is an index into [`WIDTHS`].
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Side {
    Left,
    Right,
}

impl Side {
    /// Returns the splitter's element ID. The setting and CSS custom property for the pane's width
    /// have the same name.
    fn id(self) -> &'static str {
        WIDTHS[self as usize]
    }
}

pub(super) fn splitter(handle: &LabHandle, side: Side) -> Html {
    let (pane, label) = match side {
        Side::Left => (Pane::Lesson, "Lesson panel width"),
        Side::Right => (Pane::Cluster, "Cluster panel width"),
    };
    let width = rendered_width(side).unwrap_or(handle.settings().widths()[side as usize]);

    let on_pointer = {
        let handle = handle.clone();
        Callback::from(move |event: PointerEvent| {
            if let Some(percent) = track_drag(&event, side) {
                browser::set_root_style(side.id(), &percentage(percent));
                if event.type_() == "pointerup" {
                    handle.change_setting(side.id(), &percent.to_string());
                }
            }
        })
    };
    let onkeydown = {
        let handle = handle.clone();
        Callback::from(move |event: KeyboardEvent| {
            if let Some(percent) = width_after_key(&event.key(), side) {
                event.prevent_default();
                handle.change_setting(side.id(), &percent.to_string());
            }
        })
    };
    html! {
        <div
            class="splitter"
            role="separator"
            tabindex="0"
            id={side.id()}
            aria-label={label}
            aria-orientation="vertical"
            aria-controls={pane.id()}
            aria-valuemin="10"
            aria-valuemax="60"
            aria-valuenow={width.to_string()}
            onpointerdown={&on_pointer}
            onpointermove={&on_pointer}
            onpointerup={&on_pointer}
            {onkeydown}
        />
    }
}

/// Measures a pane's actual width as a percentage of the page width. The result can differ from the
/// width in the settings.
///
/// Returns `None` before the first render.
fn rendered_width(side: Side) -> Option<u8> {
    let splitter = browser::element(side.id())?;
    let center = splitter.get_bounding_client_rect().left() + SPLITTER_WIDTH / 2.0;
    width_at(&splitter, center, side)
}

/// Returns the percentage width that a pane would have with its splitter at viewport position `x`.
fn width_at(splitter: &Element, x: f64, side: Side) -> Option<u8> {
    let page = splitter.parent_element()?.get_bounding_client_rect();
    let from_left = (x - page.left()) / page.width();
    let fraction = match side {
        Side::Left => from_left,
        Side::Right => 1.0 - from_left,
    };
    // Round to the nearest percent. The cast saturates and converts NaN to 0, so it's safe even if
    // the page has no width.
    let percent = (fraction * 100.0 + 0.5) as u8;
    Some(percent.clamp(MIN_PERCENT, MAX_PERCENT))
}

/// Returns a pane's new width after `key` is pressed, or `None` if the splitter ignores that key.
fn width_after_key(key: &str, side: Side) -> Option<u8> {
    let percent = match (key, side) {
        ("Enter", _) => return Some(DEFAULT_WIDTH),
        ("Home", _) => MIN_PERCENT,
        ("End", _) => MAX_PERCENT,
        ("ArrowRight", Side::Left) | ("ArrowLeft", Side::Right) => {
            rendered_width(side)? + STEP_PERCENT
        }
        ("ArrowLeft", Side::Left) | ("ArrowRight", Side::Right) => {
            rendered_width(side)? - STEP_PERCENT
        }
        _ => return None,
    };
    Some(percent.clamp(MIN_PERCENT, MAX_PERCENT))
}

/// Captures the pointer on `pointerdown`. For each later event in the drag, returns the pane's new
/// width. Returns `None` for `pointerdown` itself and for events outside a drag.
fn track_drag(event: &PointerEvent, side: Side) -> Option<u8> {
    let splitter = event.target()?.dyn_into::<Element>().ok()?;
    if event.type_() == "pointerdown" {
        // This fails if the pointer is no longer active, in which case there's nothing to drag.
        _ = splitter.set_pointer_capture(event.pointer_id());
        return None;
    }
    if !splitter.has_pointer_capture(event.pointer_id()) {
        return None;
    }
    width_at(&splitter, event.client_x().into(), side)
}
