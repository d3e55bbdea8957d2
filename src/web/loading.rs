//! Fetches the [parts](deferred) of the program one after the other, and says so where one does not arrive.

use std::sync::OnceLock;

use gloo::timers::callback::Timeout;
use yew::prelude::*;

use super::{
    addresses::{LabAddress, Route},
    deferred::{self, Part},
    storage,
};
use crate::host::Flavour;

/// Milliseconds until a part is fetched even though the first screen is not there.
const PATIENCE: u32 = 500;

/// Milliseconds after which it is fetched again by itself.
const DELAY_AGAIN: u32 = 60_000;

const FAILED: &str = "Couldn't load this part of HSM Dojo. Either you're offline or the server isn't responding.";

/// What follows it: usually, and where commands are carried out and not saved.
const NOT_LOST: &str = "Your saved work is safe. Try again, and if that doesn't help, reload the page.";
const NOT_SAVED: &str = "Keep this page open. Your work can't be saved until loading finishes.";

/// How the fetch of a part goes.
#[derive(Clone, Copy, PartialEq)]
enum Status {
    Coming,
    Failed,
    /// The learner has asked for another try.
    Retrying,
}

/// Fetches a part and registers it. Then it calls a function, also after a failure.
pub type Fetch = fn(Part, then: Box<dyn FnOnce()>);

/// Only a page in parts has this function (`src/main.rs`).
static FETCH: OnceLock<Fetch> = OnceLock::new();

/// Sets how parts are fetched.
pub fn fetch_with(fetch: Fetch) {
    _ = FETCH.set(fetch);
}

/// Calls a function when a part has come, or has failed to.
pub fn fetch(part: Part, then: Box<dyn FnOnce()>) {
    match FETCH.get() {
        Some(fetch) => fetch(part, then),
        None => then(),
    }
}

/// Returns true for a page that cannot be shown without all parts: a drill, a task, an examination, a lab
/// that was worked in, or a page that is no lab.
pub fn needs_all(route: &Route) -> bool {
    match route {
        Route::Lab(address) => {
            let is_plain = match address {
                LabAddress::Lesson { exercise, exam, .. } => !exercise.is_drill() && exam.is_none(),
                LabAddress::Own { .. } => false,
                LabAddress::Sandbox { .. } => true,
            };
            !is_plain || storage::was_used(*address)
        }
        Route::Home | Route::Unknown(_) => false,
        _ => true,
    }
}

/// Returns the part that a page needs next; `None` when all are there.
pub fn next_part(route: &Route, needs_all: bool) -> Option<Part> {
    let flavour = if let Route::Lab(address) = route { address.start(0).flavour } else { Flavour::default() };
    let order: &[Part] = match route {
        Route::Instructors(_) => &[Part::Teaching],
        _ if needs_all => &[Part::Rest],
        _ => &[Part::Shell(flavour), Part::Tools, Part::Rest],
    };
    order.iter().copied().find(|part| !deferred::has(*part))
}

/// Fetches a part: at once where the page waits for nothing else. Returns what is shown in its place.
#[hook]
pub fn use_part(part: Option<Part>, at_once: bool) -> Option<Html> {
    // Each change of it draws the page again, which then asks for the next part.
    let last = use_state(|| None);
    let status = last.filter(|(of, _)| Some(*of) == part).map_or(Status::Coming, |(_, status)| status);
    let try_now = Callback::from(move |()| {
        let (Some(part), last) = (part, last.setter()) else { return };
        if status == Status::Failed {
            last.set(Some((part, Status::Retrying)));
        }
        fetch(part, Box::new(move || last.set((!deferred::has(part)).then_some((part, Status::Failed)))));
    });
    let by_itself = try_now.clone();
    use_effect_with((part, status, at_once), move |_| {
        let delay = match status {
            Status::Coming if at_once => Some(0),
            Status::Coming => Some(PATIENCE),
            Status::Failed => Some(DELAY_AGAIN),
            Status::Retrying => None,
        };
        let timer = part.and(delay).map(|delay| Timeout::new(delay, move || by_itself.emit(())));
        move || drop(timer)
    });
    part.map(|_| placeholder(status, &try_now))
}

/// The elements stay during another try, so that the button keeps the focus.
fn placeholder(status: Status, try_now: &Callback<()>) -> Html {
    let is_unsaved = deferred::shell().is_some() && !deferred::has(Part::Tools);
    if status == Status::Coming {
        let text = if is_unsaved { format!("Loading… {NOT_SAVED}") } else { "Loading…".to_owned() };
        return html! { <p class="loading late" role="status">{ text }</p> };
    }
    let advice = if is_unsaved { NOT_SAVED } else { NOT_LOST };
    let text = if status == Status::Failed { format!("{FAILED} {advice}") } else { "Retrying…".to_owned() };
    html! {
        <div>
            <p role="alert">{ text }</p>
            <p class="row"><button type="button" onclick={try_now.reform(|_| ())}>{ "Try again" }</button></p>
        </div>
    }
}
