//! Tells screen readers what changed in a lab: the output, the prompt, the coach, and then the
//! lesson, as one message.
//!
//! Notes and lesson text are read from the page, so what's spoken can't differ from what's shown or
//! give away something that's hidden.
//!
//! To announce something new in a lab, add a selector here instead of a live region.

use std::{cell::RefCell, mem, rc::Rc};

use dojo_lab::TerminalId;
use dojo_view::Screen;
use gloo::{events::EventListener, timers::callback::Timeout};
use web_sys::Element;
use yew::prelude::*;

use crate::web::{browser, effects::after_render, state::LabHandle};

/// How long the lab has to be unchanged before it's announced, at a prompt and during a command.
const IDLE_DELAY_MS: u32 = 200;
const BUSY_DELAY_MS: u32 = 1_000;

const INTRODUCTION: &str = ".lesson-title h1, .overview[data-unread=true], .logins";
const NOTES: &str =
    ".note:not(.delayed), .why-offer .button, .demo-status, .skipped-time, .pending-message";
const STEP: &str = ".step-result, .completed-early .callout-title, #current-step-title, \
    .current-step > .prose > *, .current-step > :is(p, .callout), #hints > li";
/// These wait until no step is showing, because an optional step can outlast the required ones.
const QUESTIONS_AND_ENDING: &str = ".step-result, .lesson-summary .damage, .spoken";

/// Announces changes to the lab, no matter which pane is visible. It adds nothing to the page.
pub(crate) fn step_status(handle: &LabHandle) -> Html {
    html! { <span hidden=true><Announcer handle={handle.clone()} /></span> }
}

#[derive(PartialEq, Properties)]
struct AnnouncerProps {
    handle: LabHandle,
}

#[function_component]
fn Announcer(AnnouncerProps { handle }: &AnnouncerProps) -> Html {
    let heard = use_mut_ref(|| Heard::new(handle));
    // These don't change the lab, but they can reveal the next question or return to the prompt.
    let rerender = use_force_update();
    use_effect_with((), move |()| {
        let listeners = ["click", "focusin"].map(|event| {
            let rerender = rerender.clone();
            let main = browser::element("main")?;
            Some(EventListener::new(&main, event, move |_| {
                rerender.force_update();
            }))
        });
        move || drop(listeners)
    });

    let handle = handle.clone();
    use_effect(move || {
        let timer = schedule(handle, heard);
        move || drop(timer)
    });
    Html::default()
}

fn schedule(handle: LabHandle, heard: Rc<RefCell<Heard>>) -> Timeout {
    let delay = match handle.terminal().screen.prompt() {
        Some(_) => IDLE_DELAY_MS,
        None => BUSY_DELAY_MS,
    };
    Timeout::new(delay, move || {
        after_render(move || {
            let lines = heard.borrow_mut().catch_up(&handle);
            if !lines.is_empty() {
                browser::announce(&lines.join("\n"));
            }
        });
    })
}

/// The lab as of the last announcement.
#[derive(Default)]
struct Heard {
    is_introduced: bool,
    terminal: TerminalId,
    screen: Screen,
    is_at_prompt: bool,
    cluster_state: &'static str,
    /// A repeated mistake gets a new element with the same text, and is announced again.
    notes: Vec<(Element, String)>,
    step: Option<String>,
    lesson: Vec<String>,
}

impl Heard {
    /// A restored lab's earlier output counts as heard.
    fn new(handle: &LabHandle) -> Self {
        Self {
            terminal: handle.terminal_id(),
            screen: handle.terminal().screen.clone(),
            cluster_state: cluster_state(handle),
            ..Self::default()
        }
    }

    fn catch_up(&mut self, handle: &LabHandle) -> Vec<String> {
        let mut lines = Vec::new();
        if !mem::replace(&mut self.is_introduced, true) {
            lines.extend(read(INTRODUCTION).into_iter().map(|(_, text)| text));
        }
        lines.extend(self.terminal_changes(handle));

        let earlier = mem::replace(&mut self.notes, read(NOTES));
        let notes = self.notes.iter().filter(|note| !earlier.contains(note));
        lines.extend(notes.map(|(_, text)| text.clone()));

        // A step can be completed before its command has finished printing.
        if handle.terminal().due().is_none() && handle.terminal().job().is_none() {
            let state = cluster_state(handle);
            if mem::replace(&mut self.cluster_state, state) != state
                && !handle.model().lab().conceals("state")
            {
                lines.push(format!("Cluster state: {state}."));
            }
            lines.extend(self.lesson_changes(handle));
        }
        lines
    }

    fn terminal_changes(&mut self, handle: &LabHandle) -> Vec<String> {
        let id = handle.terminal_id();
        let screen = &handle.terminal().screen;
        let earlier = mem::replace(&mut self.screen, screen.clone());
        let mut lines = if mem::replace(&mut self.terminal, id) == id {
            dojo_view::spoken_output(&earlier, screen)
        } else {
            vec![format!("Switched to terminal {id}.")]
        };
        let has_moved = earlier.end() != screen.end() || earlier.prompt() != screen.prompt();
        let is_at_prompt = browser::focus_is_within(&browser::terminal_input_id(id));
        let has_arrived = !mem::replace(&mut self.is_at_prompt, is_at_prompt) && is_at_prompt;
        if has_moved || has_arrived || !lines.is_empty() {
            lines.extend(dojo_view::spoken_prompt(screen));
        }
        lines
    }

    fn lesson_changes(&mut self, handle: &LabHandle) -> Vec<String> {
        let position = dojo_view::step_position(handle.model().lab());
        let selector = match browser::element("current-step-title") {
            Some(_) => STEP,
            None => QUESTIONS_AND_ENDING,
        };
        let texts = read(selector)
            .into_iter()
            .map(|(element, text)| match &position {
                Some(position) if element.id() == "current-step-title" => {
                    format!("{position}: {text}.")
                }
                _ => text,
            });
        let mut earlier = mem::replace(&mut self.lesson, texts.collect());
        // A new step is read in full, even if it has the same command as the last one.
        if self.step != position {
            let instructions = read(".current-step > .prose > *");
            earlier.retain(|text| instructions.iter().all(|(_, other)| other != text));
            self.step = position;
        }
        let changes = self.lesson.iter().filter(|text| !earlier.contains(text));
        changes.cloned().collect()
    }
}

fn cluster_state(handle: &LabHandle) -> &'static str {
    let world = handle.model().lab().world();
    world.cluster.current().state().word()
}

/// Returns each element that matches `selector` and has something to say, in document order.
fn read(selector: &str) -> Vec<(Element, String)> {
    browser::select_all(selector)
        .into_iter()
        .map(|element| (element.clone(), browser::spoken_text(&element)))
        .filter(|(_, text)| !text.is_empty())
        .collect()
}
