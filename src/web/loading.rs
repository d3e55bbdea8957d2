//! Downloads the app's [code chunks](deferred) one at a time. Failures are reported and retried.

use std::sync::OnceLock;

use dojo_lab::needs_first_stages;
use dojo_lesson::Lesson;
use dojo_machine::Flavour;
use gloo::{events::EventListener, timers::callback::Timeout};
use yew::prelude::*;

use super::{
    addresses::{LabAddress, Route},
    browser,
    deferred::{self, Chunk},
    storage,
    ui::Button,
};

/// How long to postpone a chunk's download while the first screen is still loading.
const POSTPONE_MILLIS: u32 = 500;

/// How long to wait for the learner to do something before loading the remaining chunks anyway, so
/// that the app can work offline.
const INACTIVE_MILLIS: u32 = 3_000;

/// The events that show that someone is using the page.
const ACTIVITY_EVENTS: [&str; 4] = ["pointermove", "pointerdown", "keydown", "scroll"];

/// How long to wait before automatically retrying a failed download.
const RETRY_DELAY_MILLIS: u32 = 60_000;

const LOAD_FAILED: &str = "Couldn't load this part of HSM Dojo. Either you're offline or the \
    server isn't responding. Your saved work is safe. Try again, and if that doesn't help, reload \
    the page.";

#[derive(Clone, Copy, PartialEq)]
enum Status {
    Loading,
    Failed,
    /// Another attempt is in progress after a failure.
    Retrying,
}

/// When to start downloading a chunk.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Urgency {
    /// Start right away.
    Now,
    /// Give the first screen's own requests a head start.
    Soon,
    /// Don't start yet.
    Later,
}

/// A function that downloads and registers a code chunk. It calls `on_done` even if it fails.
pub type Fetch = fn(Chunk, on_done: Box<dyn FnOnce()>);

/// The function that downloads chunks. `src/main.rs` sets it only in builds that are split into
/// chunks.
static FETCHER: OnceLock<Fetch> = OnceLock::new();

/// Installs the function that downloads chunks. Only the first call has any effect.
pub fn set_fetcher(fetcher: Fetch) {
    _ = FETCHER.set(fetcher);
}

/// Downloads `chunk`, then calls `on_done` whether or not the download succeeded.
///
/// In a build that isn't split into chunks, this calls `on_done` immediately.
pub fn fetch(chunk: Chunk, on_done: Box<dyn FnOnce()>) {
    match FETCHER.get() {
        Some(fetcher) => fetcher(chunk, on_done),
        None => on_done(),
    }
}

/// Returns `true` if the page for `route` can't open until [`Chunk::Rest`] has loaded.
///
/// That chunk contains the less common pages and programs. A lab that starts from saved state also
/// needs it, because the lab could have been saved while any program was running.
pub(crate) fn needs_rest_chunk(route: &Route) -> bool {
    match route {
        Route::Lab(LabAddress::Custom { .. } | LabAddress::ClusterCopy { .. }) => true,
        Route::Lab(address) => address.exam().is_some() || storage::has_saved_state(*address),
        Route::Home | Route::Course(_) | Route::Practice | Route::Unknown(_) => false,
        _ => true,
    }
}

/// Returns the chunk that has to load before the page for `route` can open, if any. Pass the result
/// of `needs_rest_chunk(route)` as `needs_rest`.
pub(crate) fn blocking_chunk(
    route: &Route,
    needs_rest: bool,
    lesson: Option<&Lesson>,
) -> Option<Chunk> {
    let chunk = match (route, lesson) {
        (
            Route::TaskEditor(_)
            | Route::Instructors(_)
            | Route::Rehearse
            | Route::Check
            | Route::Guide(_),
            _,
        ) => Chunk::Teaching,
        (Route::Lab(address), _) if address.practiced_runbook().is_some() => Chunk::Teaching,
        _ if needs_rest => Chunk::Rest,
        (_, Some(lesson)) if lesson.has_typed_lines() || lesson.uses_review() => Chunk::Rest,
        (_, Some(lesson)) if lesson.jobs().next().is_some() => Chunk::Rest,
        (_, Some(lesson)) if lesson.stages_setup() => Chunk::Setup,
        (_, Some(lesson)) if needs_first_stages(lesson) => Chunk::Cluster,
        (Route::Lab(LabAddress::Lesson { exercise, .. }), _) if exercise.is_drill() => Chunk::Setup,
        _ => return None,
    };
    (!deferred::is_loaded(chunk)).then_some(chunk)
}

/// Returns the next chunk to download once the page for `route` is open, if any are left.
pub(crate) fn background_chunk(route: &Route) -> Option<Chunk> {
    let flavour = if let Route::Lab(address) = route {
        address.start(0).flavour
    } else {
        Flavour::default()
    };
    [Chunk::Shell(flavour), Chunk::Tools, Chunk::Cli, Chunk::Rest]
        .into_iter()
        .find(|chunk| !deferred::is_loaded(*chunk))
}

/// Decides when to download the next chunk. `has_lesson` is `false` while a lesson is loading.
///
/// A page that needs no chunk waits until someone uses it, so that starting the chunks doesn't keep
/// the browser busy while the page first appears. On a phone, a lesson opens with its terminal
/// hidden, so it waits the same way once it has the shell.
#[hook]
pub(crate) fn use_urgency(route: &Route, is_waiting: bool, has_lesson: bool) -> Urgency {
    let is_active = use_is_active();
    let is_idle_on_phone =
        !is_active && background_chunk(route) == Some(Chunk::Tools) && !browser::is_wide();
    match route {
        _ if is_waiting => Urgency::Now,
        Route::Lab(LabAddress::Lesson { .. }) if is_idle_on_phone => Urgency::Later,
        Route::Lab(_) if has_lesson => Urgency::Now,
        Route::Lab(_) => Urgency::Soon,
        // The reminder that an exam is in progress is in a later chunk.
        _ if is_active || !storage::ExamSession::in_progress().is_empty() => Urgency::Now,
        _ => Urgency::Later,
    }
}

/// Returns `true` once the learner has interacted with the page, or after [`INACTIVE_MILLIS`].
#[hook]
fn use_is_active() -> bool {
    let is_active = use_state_eq(|| false);
    let setter = is_active.setter();
    use_effect_with(*is_active, move |is_active| {
        let watchers = web_sys::window().filter(|_| !is_active).map(|window| {
            let listeners = ACTIVITY_EVENTS.map(|event| {
                let setter = setter.clone();
                EventListener::new(&window, event, move |_| setter.set(true))
            });
            let timer = Timeout::new(INACTIVE_MILLIS, move || setter.set(true));
            (listeners, timer)
        });
        move || drop(watchers)
    });
    *is_active
}

/// Downloads `chunk` and returns a placeholder to show in the meantime. Returns `None` if `chunk`
/// is `None`.
///
/// A failed download is retried.
#[hook]
pub(crate) fn use_chunk(chunk: Option<Chunk>, urgency: Urgency) -> Option<Html> {
    // Setting this state re-renders the calling component, which then requests the next chunk.
    let last_attempt = use_state(|| None);
    let status = match *last_attempt {
        Some((attempted, status)) if Some(attempted) == chunk => status,
        _ => Status::Loading,
    };

    let start_download = Callback::from(move |()| {
        let Some(chunk) = chunk else {
            return;
        };
        let setter = last_attempt.setter();
        if status == Status::Failed {
            setter.set(Some((chunk, Status::Retrying)));
        }
        let on_done = move || {
            let has_failed = !deferred::is_loaded(chunk);
            setter.set(has_failed.then_some((chunk, Status::Failed)));
        };
        fetch(chunk, Box::new(on_done));
    });

    let start = start_download.clone();
    use_effect_with((chunk, status, urgency), move |_| {
        let delay = match (status, urgency) {
            // Even a zero-length timer would wait for the page to be laid out and painted.
            (Status::Loading, Urgency::Now) => {
                start.emit(());
                None
            }
            (Status::Loading, Urgency::Soon) => Some(POSTPONE_MILLIS),
            (Status::Failed, _) => Some(RETRY_DELAY_MILLIS),
            (Status::Loading, Urgency::Later) | (Status::Retrying, _) => None,
        };
        let timer = chunk
            .and(delay)
            .map(|delay| Timeout::new(delay, move || start.emit(())));
        move || drop(timer)
    });

    chunk.map(|_| placeholder(status, &start_download))
}

fn placeholder(status: Status, retry: &Callback<()>) -> Html {
    // `Failed` and `Retrying` render the same elements so that the button doesn't lose focus.
    let text = match status {
        Status::Loading => {
            return html! { <p class="loading delayed" role="status">{ "Loading…" }</p> };
        }
        Status::Failed => LOAD_FAILED,
        Status::Retrying => "Retrying…",
    };
    html! {
        <div class="form">
            <p role="alert">{ text }</p>
            <p class="row"><Button label="Try again" onclick={retry.reform(|_| ())} /></p>
        </div>
    }
}
