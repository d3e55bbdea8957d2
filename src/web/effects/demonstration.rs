//! Types the lines of a **Show me** demonstration into the terminal at a human pace.
//!
//! The model stores only complete lines. Individual characters are written directly to the input
//! field, because rendering the page for each one would be far too slow.

use std::rc::Rc;

use dojo_lab::TerminalId;
use dojo_view::Settings;
use gloo::{
    events::{EventListener, EventListenerOptions},
    timers::callback::Interval,
};
use wasm_bindgen::JsCast;
use web_sys::{HtmlInputElement, KeyboardEvent};
use yew::prelude::*;

use crate::web::{
    browser,
    state::{Action, END_OF_INPUT, LabHandle},
};

#[derive(Clone, Copy)]
struct Pace {
    chars_per_tick: usize,
    tick_millis: u32,
    /// How many ticks the finished line stays on screen before it's submitted.
    pause_ticks: usize,
}

impl Pace {
    fn from_settings(settings: Settings) -> Self {
        match settings.value("waiting") {
            "none" => Self {
                chars_per_tick: usize::MAX,
                tick_millis: 0,
                pause_ticks: 0,
            },
            _ if browser::prefers_reduced_motion(settings) => Self {
                chars_per_tick: usize::MAX,
                tick_millis: 350,
                pause_ticks: 1,
            },
            "short" => Self {
                chars_per_tick: 4,
                tick_millis: 15,
                pause_ticks: 10,
            },
            _ => Self {
                chars_per_tick: 1,
                tick_millis: 35,
                pause_ticks: 12,
            },
        }
    }
}

/// Types and submits each line of a "Show me" demonstration, stopping if the learner takes over.
#[hook]
pub(crate) fn use_demonstration(handle: &LabHandle) {
    let current_line = handle.model().demonstration().and_then(|demonstration| {
        let line = demonstration.line.clone()?;
        Some((demonstration.terminal, demonstration.number, line))
    });
    let handle = handle.clone();
    use_effect_with(current_line, move |current_line| {
        let current_line = current_line.clone();
        let typing = current_line.clone().map(|(terminal, number, line)| {
            let listeners = stop_on_learner_input(&handle, terminal, &line);
            let timer = type_line(handle, terminal, number, line);
            (listeners, timer)
        });
        move || {
            drop(typing);
            if let Some((terminal, _, line)) = current_line {
                remove_typed(terminal, &line);
            }
        }
    });
}

/// Starts a timer that types `line` and then submits it. `number` identifies the line, so that the
/// model can ignore a late submission after the demonstration has moved on.
fn type_line(handle: LabHandle, terminal: TerminalId, number: u64, line: Rc<str>) -> Interval {
    let pace = Pace::from_settings(handle.settings());
    // Ctrl-D has no characters to type.
    let length = if &*line == END_OF_INPUT {
        0
    } else {
        line.chars().count()
    };

    let mut typed = 0;
    let mut pause_ticks = pace.pause_ticks;
    let mut is_submitted = false;
    Interval::new(pace.tick_millis, move || {
        if typed < length {
            typed = typed.saturating_add(pace.chars_per_tick);
            if let Some(input) = input_field(terminal) {
                browser::set_input_value(&input, &line.chars().take(typed).collect::<String>());
            }
        } else if pause_ticks > 0 {
            pause_ticks -= 1;
        } else if !is_submitted {
            // This timer keeps firing while the submitted line waits for part of the app to
            // download. The flag prevents a duplicate submission.
            is_submitted = true;
            remove_typed(terminal, &line);
            handle.dispatch(Action::SubmitDemonstratedLine(number));
        }
    })
}

/// Removes the demonstration's partly typed `line` from the input field. If the field holds
/// anything else, the learner typed it, so it's left alone.
fn remove_typed(terminal: TerminalId, line: &str) {
    if let Some(input) = input_field(terminal)
        && line.starts_with(&input.value())
    {
        browser::set_input_value(&input, "");
    }
}

fn input_field(terminal: TerminalId) -> Option<HtmlInputElement> {
    browser::element_as(&browser::terminal_input_id(terminal))
}

/// Returns listeners that stop the demonstration when the learner types or pastes.
///
/// They run in the capture phase, before the terminal sees the event, so the learner's text isn't
/// appended to a half-typed line.
fn stop_on_learner_input(
    handle: &LabHandle,
    terminal: TerminalId,
    line: &Rc<str>,
) -> Option<[EventListener; 2]> {
    let document = web_sys::window()?.document()?;
    let listen = |event_type: &'static str| {
        let handle = handle.clone();
        let line = line.clone();
        let capture = EventListenerOptions::run_in_capture_phase();
        EventListener::new_with_options(&document, event_type, capture, move |event| {
            if event.dyn_ref::<KeyboardEvent>().is_none_or(is_stop_key) {
                remove_typed(terminal, &line);
                handle.dispatch(Action::StopDemonstration);
            }
        })
    };
    Some([listen("keydown"), listen("paste")])
}

/// Returns `true` if `event` is a key press that should stop the demonstration.
fn is_stop_key(event: &KeyboardEvent) -> bool {
    let key = event.key();
    let is_unmodified = !(event.ctrl_key() || event.alt_key() || event.meta_key());
    let is_character = key.chars().count() == 1;

    if browser::is_field_focused() {
        // On-screen keyboards don't report which key was pressed, so stop on any key except these.
        // Enter is excluded because the terminal handles it.
        is_character
            || !matches!(
                key.as_str(),
                "Enter" | "Tab" | "Shift" | "Control" | "Alt" | "Meta" | "F6"
            )
    } else {
        // Space doesn't count here, because outside a text field it presses the focused button.
        is_unmodified && (key == "Escape" || (is_character && key != " "))
    }
}
