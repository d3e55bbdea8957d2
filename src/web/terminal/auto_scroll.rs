//! Keeps a terminal scrolled to its latest line.
//!
//! Auto-scrolling pauses when the learner scrolls up and resumes when they enter another line. CSS
//! could do this with `flex-direction: column-reverse`, but that layout takes most of a frame once
//! the terminal has 10,000 lines.

use std::{cell::Cell, rc::Rc};

use gloo::events::EventListener;
use web_sys::Element;
use yew::prelude::*;

use crate::web::browser;

/// How far from the bottom, in CSS pixels, the learner can scroll before auto-scrolling pauses.
const PAUSE_DISTANCE: i32 = 120;

/// The event that tells a terminal that it was scrolled on the learner's behalf.
const MOVED_EVENT: &str = "terminalmoved";

const VISIBLE_SCROLLER: &str = ".terminal:not([hidden]) .scroller";

/// The state and callbacks that `use_auto_scroll` returns for a terminal to use in its markup.
pub(crate) struct AutoScroll {
    /// A node ref to attach to the scrolling element.
    pub scroller: NodeRef,
    /// Whether the learner has scrolled away from the latest line.
    pub is_scrolled_up: bool,
    /// The handler to attach to the scrolling element's `scroll` event.
    pub on_scroll: Callback<Event>,
    /// The callback to emit when the content is resized without a render.
    pub on_resize: Callback<()>,
    /// Scrolls to the latest line and resumes auto-scrolling.
    pub jump_to_latest: Callback<()>,
}

struct ScrollState {
    is_following: Cell<bool>,
    /// The last recorded content and viewport heights. Browsers also fire `scroll` on a resize, so
    /// comparing heights shows whether the learner actually scrolled.
    heights: Cell<Heights>,
}

impl ScrollState {
    fn new() -> Self {
        Self {
            is_following: Cell::new(true),
            heights: Cell::default(),
        }
    }

    /// Records the content and viewport heights, then scrolls to the bottom unless auto-scrolling
    /// is paused.
    fn sync(&self, scroller: &Element) {
        self.heights.set(Heights::of(scroller));
        if self.is_following.get() {
            // The browser clamps this to the maximum scroll position.
            scroller.set_scroll_top(i32::MAX);
        }
    }

    /// Follows the output only if the terminal is near its latest line. Returns `true` if it isn't.
    fn note_position(&self, scroller: &Element) -> bool {
        let heights = Heights::of(scroller);
        let is_scrolled_up =
            heights.content - heights.viewport - scroller.scroll_top() > PAUSE_DISTANCE;
        self.heights.set(heights);
        self.is_following.set(!is_scrolled_up);
        is_scrolled_up
    }

    fn sync_if_mounted(&self, scroller: &NodeRef) {
        if let Some(scroller) = scroller.cast::<Element>() {
            self.sync(&scroller);
        }
    }
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Heights {
    content: i32,
    viewport: i32,
}

impl Heights {
    fn of(scroller: &Element) -> Self {
        Self {
            content: scroller.scroll_height(),
            viewport: scroller.client_height(),
        }
    }
}

/// Scrolls to the latest line after each render and window resize, unless the learner scrolled up.
///
/// Auto-scrolling resumes whenever `lines_entered` changes.
#[hook]
pub(crate) fn use_auto_scroll(lines_entered: u64) -> AutoScroll {
    let scroller = use_node_ref();
    let is_scrolled_up = use_state_eq(|| false);
    let state = use_mut_ref(|| Rc::new(ScrollState::new())).borrow().clone();
    let previous_lines_entered = use_mut_ref(|| lines_entered);
    if previous_lines_entered.replace(lines_entered) != lines_entered {
        state.is_following.set(true);
    }

    // Any render can add lines or resize the elements around the terminal.
    use_effect({
        let scroller = scroller.clone();
        let state = state.clone();
        move || state.sync_if_mounted(&scroller)
    });
    let on_resize = {
        let scroller = scroller.clone();
        let state = state.clone();
        Callback::from(move |()| state.sync_if_mounted(&scroller))
    };
    use_effect_with((), {
        let on_resize = on_resize.clone();
        move |()| {
            let listener = web_sys::window()
                .map(|window| EventListener::new(&window, "resize", move |_| on_resize.emit(())));
            move || drop(listener)
        }
    });

    use_effect_with((), {
        let scroller = scroller.clone();
        let state = state.clone();
        move |()| {
            let listener = scroller.cast::<Element>().map(|scroller| {
                EventListener::new(&scroller.clone(), MOVED_EVENT, move |_| {
                    state.note_position(&scroller);
                })
            });
            move || drop(listener)
        }
    });
    // A learner who scrolled along a table shouldn't miss the start of the next command's output.
    use_effect_with(lines_entered, {
        let scroller = scroller.clone();
        move |_| {
            if let Some(scroller) = scroller.cast::<Element>() {
                scroller.set_scroll_left(0);
            }
        }
    });

    let on_scroll = {
        let is_scrolled_up = is_scrolled_up.setter();
        let state = state.clone();
        Callback::from(move |event: Event| {
            let Some(scroller) = event.target_dyn_into::<Element>() else {
                return;
            };
            if state.heights.get() != Heights::of(&scroller) {
                state.sync(&scroller);
            }
            is_scrolled_up.set(state.note_position(&scroller));
        })
    };
    let jump_to_latest = {
        let scroller = scroller.clone();
        Callback::from(move |()| {
            state.is_following.set(true);
            state.sync_if_mounted(&scroller);
        })
    };
    AutoScroll {
        scroller,
        is_scrolled_up: *is_scrolled_up,
        on_scroll,
        on_resize,
        jump_to_latest,
    }
}

/// Keeps `scroller` where the app has just scrolled it. Scrolling to old output also resizes it, which
/// would otherwise send the terminal back to its latest line.
pub(super) fn stay_in_place(scroller: &Element) {
    if let Ok(event) = Event::new(MOVED_EVENT) {
        _ = scroller.dispatch_event(&event);
    }
}

/// Scrolls the visible terminal back to its latest command if that command's output doesn't fit.
pub(crate) fn show_latest_output() {
    let scroller = browser::select_all(VISIBLE_SCROLLER).pop();
    let block = browser::select_all(&format!("{VISIBLE_SCROLLER} .block")).pop();
    if let Some((scroller, block)) = scroller.zip(block) {
        let top = |element: &Element| element.get_bounding_client_rect().top();
        scroller.scroll_by_with_x_and_y(0.0, top(&block) - top(&scroller));
    }
}

/// Scrolls the visible terminal to its prompt, which resumes auto-scrolling.
pub(crate) fn show_prompt() {
    if let Some(scroller) = browser::select_all(VISIBLE_SCROLLER).pop() {
        scroller.set_scroll_top(i32::MAX);
    }
}
