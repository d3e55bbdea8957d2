//! Offline mode: registers the service worker and notifies the learner of updates.
//!
//! The service worker (`static/sw.js`) caches the app's files. If the browser doesn't support or
//! allow service workers, the app still works online. The single-file build doesn't have one.

use gloo::{
    events::EventListener,
    timers::callback::{Interval, Timeout},
};
use js_sys::Reflect;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{MessageEvent, ServiceWorkerContainer, ServiceWorkerRegistration};
use yew::prelude::*;

use crate::web::{
    browser,
    elements::button,
    ui::{Feedback, Toast, Tone},
};

/// How long to wait before registering the service worker, to avoid delaying the first prompt.
const START_DELAY_MS: u32 = 1_000;

/// How often to resend the message that tells a new service worker to take over.
const UPDATE_RETRY_MS: u32 = 1_000;

/// The last line of `static/sw.js`. It's used to detect a wrong or truncated service worker script.
const SIGNATURE: &str = "// hsm-dojo";

/// The service worker's status, for the toast and the Settings dialog.
#[derive(Clone, PartialEq)]
pub(crate) enum OfflineStatus {
    /// The app isn't cached yet, or the message that it can't be was dismissed.
    Idle,
    /// The app is cached and works offline.
    Ready,
    /// Offline mode failed. The string is the message for the learner.
    Unavailable(String),
    /// A new version of the app has finished downloading. Holds its service worker registration.
    UpdateAvailable(ServiceWorkerRegistration),
}

impl OfflineStatus {
    /// Returns whether the app would open without a connection, or `None` if this build has no
    /// offline mode.
    pub(crate) fn is_ready(&self) -> Option<bool> {
        (cfg!(in_parts) && browser::script_url("offline").is_some())
            .then_some(matches!(self, Self::Ready | Self::UpdateAvailable(_)))
    }
}

/// Starts the service worker shortly after `is_app_loaded` becomes `true`, and returns its status.
#[hook]
pub(crate) fn use_offline(is_app_loaded: bool) -> UseStateHandle<OfflineStatus> {
    let status = use_state(|| OfflineStatus::Idle);

    let set_status = status.setter();
    use_effect_with(is_app_loaded, move |_| {
        // Only release builds use the service worker. In development, it would serve stale files.
        let timer = (cfg!(in_parts) && is_app_loaded)
            .then(|| Timeout::new(START_DELAY_MS, move || start_service_worker(set_status)));
        move || drop(timer)
    });

    status
}

/// Renders the app's toast.
///
/// `feedback` is a message about something the learner just did, and it takes priority over
/// `status` until it's dismissed. An update isn't offered while the learner is in a lesson.
pub(crate) fn notification_area(
    status: &UseStateHandle<OfflineStatus>,
    feedback: &UseStateHandle<Option<Feedback>>,
    in_lesson: bool,
) -> Html {
    if feedback.is_some() {
        let set_feedback = feedback.setter();
        let actions = button("Dismiss", Callback::from(move |_| set_feedback.set(None)));
        return html! { <Toast feedback={(**feedback).clone()} {actions} /> };
    }

    let set_status = status.setter();
    let dismiss = |next: OfflineStatus| {
        let set_status = set_status.clone();
        Callback::from(move |_| set_status.set(next.clone()))
    };
    let (feedback, actions) = match &**status {
        OfflineStatus::Idle | OfflineStatus::Ready => (None, Html::default()),
        OfflineStatus::Unavailable(message) => (
            Some(Feedback::new(Tone::Warning, message)),
            button("Dismiss", dismiss(OfflineStatus::Idle)),
        ),
        // Don't interrupt a lesson with an update that's still waiting to be applied. If no worker
        // is waiting, another tab has already applied the update and this version's cached files
        // are gone, so the learner needs to know now.
        OfflineStatus::UpdateAvailable(registration)
            if in_lesson && registration.waiting().is_some() =>
        {
            (None, Html::default())
        }
        OfflineStatus::UpdateAvailable(registration) => {
            let registration = registration.clone();
            let update = Callback::from(move |_| apply_update(&registration));
            let message = "An update is available. Your work will be kept.";
            (
                Some(Feedback::new(Tone::Info, message)),
                Html::from_iter([
                    button("Update now", update),
                    button("Later", dismiss(OfflineStatus::Ready)),
                ]),
            )
        }
    };
    html! { <Toast {feedback} {actions} /> }
}

/// Returns `navigator.serviceWorker`, if it's available. Even reading the property can throw.
fn service_worker_container() -> Option<ServiceWorkerContainer> {
    let navigator = web_sys::window()?.navigator();
    let container = Reflect::get(&navigator, &JsValue::from_str("serviceWorker")).ok()?;
    (!container.is_undefined()).then(|| container.unchecked_into())
}

fn start_service_worker(set_status: UseStateSetter<OfflineStatus>) {
    let Some((container, script)) = service_worker_container().zip(browser::script_url("offline"))
    else {
        return;
    };
    if let Some(worker) = container.controller() {
        // Have the current worker check that its cache is still complete.
        _ = worker.post_message(&JsValue::from_str("repair"));
    }

    watch_errors(&container, set_status.clone());
    browser::when_settled(container.register(&script), move |result| match result {
        Ok(registration) => watch_updates(&container, &registration.unchecked_into(), &set_status),
        Err(error) => set_status.set(unavailable(&error)),
    });
}

/// Shows the error message that the service worker posts if it can't cache the app.
fn watch_errors(container: &ServiceWorkerContainer, set_status: UseStateSetter<OfflineStatus>) {
    EventListener::new(container, "message", move |event| {
        set_status.set(unavailable(&event.unchecked_ref::<MessageEvent>().data()));
    })
    .forget();
}

/// Converts a JavaScript string or `Error` to [`OfflineStatus::Unavailable`].
fn unavailable(error: &JsValue) -> OfflineStatus {
    let reason = error
        .as_string()
        .or_else(|| js_sys::Error::from(error.clone()).message().as_string())
        .unwrap_or_default();
    OfflineStatus::Unavailable(format!(
        "Offline mode isn't available: {}.",
        reason.trim_end_matches('.')
    ))
}

/// Sets the status to `UpdateAvailable` whenever a new version of the app finishes downloading. The
/// listeners stay active until the page closes.
fn watch_updates(
    container: &ServiceWorkerContainer,
    registration: &ServiceWorkerRegistration,
    set_status: &UseStateSetter<OfflineStatus>,
) {
    let report_waiting_worker = {
        let container = container.clone();
        let registration = registration.clone();
        let set_status = set_status.clone();
        move || {
            if let Some((waiting, controller)) = registration.waiting().zip(container.controller())
                && waiting != controller
            {
                let status = OfflineStatus::UpdateAvailable(registration.clone());
                verify_and_report(&registration, &set_status, status);
            }
        }
    };
    // A worker from an earlier visit takes control without an event.
    if registration.active().is_some() && registration.active() == container.controller() {
        set_status.set(OfflineStatus::Ready);
    }
    report_waiting_worker();

    let watch_installing_worker = {
        let registration = registration.clone();
        move || {
            if let Some(worker) = registration.installing() {
                let report = report_waiting_worker.clone();
                EventListener::new(&worker, "statechange", move |_| report()).forget();
            }
        }
    };
    watch_installing_worker();
    EventListener::new(registration, "updatefound", move |_| {
        watch_installing_worker();
    })
    .forget();

    watch_controller(container, registration.clone(), set_status.clone());
}

/// Reports that the app works offline when its first service worker takes control of the page. If a
/// different worker takes control later, another tab has accepted an update.
fn watch_controller(
    container: &ServiceWorkerContainer,
    registration: ServiceWorkerRegistration,
    set_status: UseStateSetter<OfflineStatus>,
) {
    let mut first = container.controller();
    let source = container.clone();
    EventListener::new(container, "controllerchange", move |_| {
        // The event doesn't prove that there's a new worker, because `controller` may have been set
        // before this listener was added.
        let current = source.controller();
        if first.is_none() {
            first.clone_from(&current);
        }
        let status = if current != first {
            OfflineStatus::UpdateAvailable(registration.clone())
        } else {
            OfflineStatus::Ready
        };
        verify_and_report(&registration, &set_status, status);
    })
    .forget();
}

/// Checks that a newly installed service worker belongs to this app, then reports `status`.
///
/// A server might send another app's worker, a truncated file, or an empty one. In that case, the
/// worker is unregistered before it can handle the app's requests.
fn verify_and_report(
    registration: &ServiceWorkerRegistration,
    set_status: &UseStateSetter<OfflineStatus>,
    status: OfflineStatus,
) {
    let registration = registration.clone();
    let set_status = set_status.clone();

    // The random query string bypasses caches.
    let url = format!("sw.js?{}", browser::seed());
    browser::fetch_text(&url, move |response| match response {
        Ok(text) if text.trim_end().ends_with(SIGNATURE) => set_status.set(status),
        // An HTML response, such as a sign-in page, can't be the script that the browser installed,
        // so it doesn't prove that the worker is bad. Leave the worker registered.
        Ok(text) if text.trim_start().starts_with('<') => {}
        Ok(_) => {
            _ = registration.unregister();
            set_status.set(unavailable(&JsValue::from_str(
                "the server returned the wrong content for sw.js",
            )));
        }
        Err(_) => {}
    });
}

/// Activates the new version and reloads the page. Unsaved work is saved as the page unloads.
fn apply_update(registration: &ServiceWorkerRegistration) {
    let Some((worker, container)) = registration.waiting().zip(service_worker_container()) else {
        browser::reload();
        return;
    };
    EventListener::new(&container, "controllerchange", |_| browser::reload()).forget();

    // If the worker is unreachable, the page just keeps running the current version.
    let request_takeover = move || _ = worker.post_message(&JsValue::from_str("update"));
    request_takeover();
    // Keep repeating the request, because Chromium can drop it if the old worker receives an event
    // at the same time.
    Interval::new(UPDATE_RETRY_MS, request_takeover).forget();
}
