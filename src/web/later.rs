//! What the first screen does not need, and what comes later for that reason. The build that ships has it in a file of
//! its own (`scripts/seal`), which is fetched a moment after the start.
//!
//! A room has each function of that kind in a static, which is empty until [`provide`] has filled it. Nothing else may
//! name such a function, or it is in the first file again.

use std::sync::OnceLock;

use gloo::timers::callback::Timeout;
use yew::prelude::*;

use super::{
    addresses::{LabAddress, Route},
    dock, effects,
    elements::{button, element, group, text_node},
    lesson, network, pages, platform, settings, state, storage,
};

/// Milliseconds until it is fetched even though the first screen is not there.
const PATIENCE: u32 = 500;

/// Milliseconds after which it is fetched again by itself.
const DELAY_AGAIN: u32 = 60_000;

const FAILED: &str = "This part of HSM Dojo has not arrived: there is no network, or the host does not answer. Your work is not lost. If trying again does not help, load the page again.";

/// Whether everything is there.
#[derive(Clone, Copy, PartialEq)]
pub enum Arrival {
    /// It has not come yet.
    Coming,
    /// It could not be fetched.
    Failed,
    /// The learner has asked for another try.
    Retrying,
    /// It is there.
    Here,
}

/// Fills the statics of all rooms. The app does so by itself.
pub fn provide() {
    for code in [dojo_machine::BASIC_CODE, crate::host::TOOL_CODE, dojo_machine::OTHER_CODE] {
        crate::host::extension::register_deferred(code);
    }
    dock::provide();
    effects::provide();
    lesson::provide();
    network::provide();
    pages::provide();
    platform::provide();
    settings::provide();
    state::provide();
    storage::provide();
}

/// Fetches everything and provides it, then says whether it is there.
pub type Fetch = fn(then: Box<dyn FnOnce(bool)>);

/// The program of the page has this function (`src/main.rs`).
static FETCH: OnceLock<Fetch> = OnceLock::new();

/// Sets how everything is fetched.
pub fn fetch_with(fetch: Fetch) {
    _ = FETCH.set(fetch);
}

/// Returns true for a page that cannot be shown without what comes later: a drill, a lab of which something is stored,
/// or the worksheet.
pub fn is_needed(route: &Route) -> bool {
    match route {
        Route::Lab(address) => {
            matches!(address, LabAddress::Lesson { exercise, .. } if exercise.is_drill())
                || storage::is_stored(*address)
        }
        Route::Worksheet(_) => true,
        Route::Home | Route::Unknown(_) => false,
    }
}

/// Returns whether everything is there. A program that is not in parts has it from now on, so this is the first thing
/// that a page asks.
#[hook]
pub fn use_arrival() -> UseStateHandle<Arrival> {
    use_state_eq(|| match cfg!(in_parts) {
        true => Arrival::Coming,
        false => {
            provide();
            Arrival::Here
        }
    })
}

/// Fetches what comes later: at once where the page waits for nothing else. Returns what is shown in its place; `None`
/// when it is there.
#[hook]
pub fn use_later(arrival: &UseStateHandle<Arrival>, at_once: bool) -> Option<Html> {
    let try_now = {
        let arrival = arrival.clone();
        Callback::from(move |()| {
            if *arrival == Arrival::Failed {
                arrival.set(Arrival::Retrying);
            }
            let setter = arrival.setter();
            if let Some(fetch) = FETCH.get() {
                fetch(Box::new(move |is_here| setter.set(if is_here { Arrival::Here } else { Arrival::Failed })));
            }
        })
    };
    let first = try_now.clone();
    use_effect_with((**arrival, at_once), move |(arrival, at_once)| {
        let delay = match arrival {
            Arrival::Coming if *at_once => Some(0),
            Arrival::Coming => Some(PATIENCE),
            Arrival::Failed => Some(DELAY_AGAIN),
            Arrival::Retrying | Arrival::Here => None,
        };
        let timer = delay.map(|delay| Timeout::new(delay, move || first.emit(())));
        move || drop(timer)
    });
    instead(**arrival, &try_now)
}

/// The elements stay during another try, so that the button keeps the focus.
fn instead(arrival: Arrival, try_now: &Callback<()>) -> Option<Html> {
    let text = match arrival {
        Arrival::Here => return None,
        Arrival::Coming => {
            return Some(element("p", &["class", "role"], &["loading late", "status"], vec![text_node("Loading …")]));
        }
        Arrival::Failed => FAILED,
        Arrival::Retrying => "Trying again …",
    };
    let text = element("p", &["role"], &["alert"], vec![text_node(text)]);
    Some(group("div", "", vec![text, group("p", "row", vec![button("Try again", try_now.reform(|_| ()))])]))
}
