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

const FAILED: &str = "Couldn't load this part of HSM Dojo. Either you're offline or the server isn't responding. Your \
    saved work is safe. Try again, and if that doesn't help, reload the page.";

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

/// Returns `true` for a page that can't open until [`Part::Rest`] has loaded. Besides the pages in that chunk, this is
/// any lab that starts from saved state, which can include any program.
pub fn needs_all(route: &Route) -> bool {
    match route {
        Route::Lab(LabAddress::Own { .. }) => true,
        Route::Lab(address) => address.exam().is_some() || storage::was_used(*address),
        Route::Home | Route::Unknown(_) => false,
        _ => true,
    }
}

/// Returns the part that a page needs next; `None` when all are there.
pub fn next_part(route: &Route, needs_all: bool) -> Option<Part> {
    let flavour = if let Route::Lab(address) = route {
        address.start(0).flavour
    } else {
        Flavour::default()
    };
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
    let status = last
        .filter(|(of, _)| Some(*of) == part)
        .map_or(Status::Coming, |(_, status)| status);
    let try_now = Callback::from(move |()| {
        let (Some(part), last) = (part, last.setter()) else {
            return;
        };
        if status == Status::Failed {
            last.set(Some((part, Status::Retrying)));
        }
        fetch(
            part,
            Box::new(move || last.set((!deferred::has(part)).then_some((part, Status::Failed)))),
        );
    });
    let by_itself = try_now.clone();
    use_effect_with((part, status, at_once), move |_| {
        let delay = match status {
            Status::Coming if at_once => Some(0),
            Status::Coming => Some(PATIENCE),
            Status::Failed => Some(DELAY_AGAIN),
            Status::Retrying => None,
        };
        let timer = part
            .and(delay)
            .map(|delay| Timeout::new(delay, move || by_itself.emit(())));
        move || drop(timer)
    });
    part.map(|_| placeholder(status, &try_now))
}

/// The elements stay during another try, so that the button keeps the focus.
fn placeholder(status: Status, try_now: &Callback<()>) -> Html {
    let text = match status {
        Status::Coming => return html! { <p class="loading late" role="status">{ "Loading…" }</p> },
        Status::Failed => FAILED,
        Status::Retrying => "Retrying…",
    };
    html! {
        <div>
            <p role="alert">{ text }</p>
            <p class="row"><button type="button" onclick={try_now.reform(|_| ())}>{ "Try again" }</button></p>
        </div>
    }
}
