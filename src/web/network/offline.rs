//! Works without a network: starts the service worker, and says when there is a new version of the app.
//!
//! The service worker (`static/sw.js`) keeps the files. Where the browser has none, or does not allow one, the page
//! works as before, with a network. The app in one file names none.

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
    elements::{button, text_element},
};

/// Milliseconds until the worker starts. The first prompt is more important.
const DELAY: u32 = 1_000;

/// Milliseconds for which good news is shown.
const READING: u32 = 10_000;

/// Milliseconds until a new version is asked again to take over.
const REMINDER: u32 = 1_000;

/// The last words of a whole `static/sw.js`.
const SIGNATURE: &str = "// hsm-dojo";

/// A message of the app about itself.
#[derive(Clone, PartialEq)]
pub enum News {
    /// Nothing.
    Nothing,
    /// The page works offline.
    Ready,
    /// It does not, for this reason.
    NotReady(String),
    /// A new version is there, complete.
    Update(ServiceWorkerRegistration),
}

/// Starts the worker a moment after everything `is_here`, and returns its news.
#[hook]
pub fn use_offline(is_here: bool) -> UseStateHandle<News> {
    let news = use_state(|| News::Nothing);
    let setter = news.setter();
    use_effect_with(is_here, move |_| {
        // Only the build that ships has a worker. While the app is changed, it would serve old files.
        let timer = (cfg!(in_parts) && is_here)
            .then(|| Timeout::new(DELAY, move || start_service_worker(setter)));
        move || drop(timer)
    });
    let setter = news.setter();
    // The timer ends with the good news, so that it does not remove what is said next.
    use_effect_with(*news == News::Ready, move |is_ready| {
        let timer = is_ready.then(|| Timeout::new(READING, move || setter.set(News::Nothing)));
        move || drop(timer)
    });
    news
}

/// Draws what was `said` about the learner's own action until it is dismissed, or else the news, in the frame of the
/// page. The region is always there, so that what enters it is announced. A new version waits while the learner is
/// `in_lesson`.
pub fn notice(news: &UseStateHandle<News>, said: &UseStateHandle<String>, in_lesson: bool) -> Html {
    let (text, dismiss, registration) = match &**news {
        _ if !said.is_empty() => (said.as_str(), "Dismiss", None),
        News::Nothing => ("", "", None),
        News::Ready => ("Ready to work offline.", "Dismiss", None),
        News::NotReady(why) => (why.as_str(), "Dismiss", None),
        // One that another tab has accepted cannot wait: the files of this version are gone.
        News::Update(registration) if in_lesson && registration.waiting().is_some() => {
            ("", "", None)
        }
        News::Update(registration) => (
            "An update is available. Your work will be kept.",
            "Later",
            Some(registration.clone()),
        ),
    };
    let mut children = Vec::new();
    if !text.is_empty() {
        let (news, said) = (news.setter(), said.clone());
        let forget = move |_| match said.is_empty() {
            true => news.set(News::Nothing),
            false => said.set(String::new()),
        };
        children.push(text_element("p", "", text));
        children.extend(registration.map(|registration| {
            button("Update now", Callback::from(move |_| update(&registration)))
        }));
        children.push(button(dismiss, Callback::from(forget)));
    }
    html! { <div class="news" role="status" aria-label="App notifications">{ for children }</div> }
}

/// Returns the browser's service workers. Even asking for them may be forbidden.
fn container() -> Option<ServiceWorkerContainer> {
    let navigator = web_sys::window()?.navigator();
    let container = Reflect::get(&navigator, &JsValue::from_str("serviceWorker")).ok()?;
    (!container.is_undefined()).then(|| container.unchecked_into())
}

fn start_service_worker(news: UseStateSetter<News>) {
    let Some((container, script)) = container().zip(browser::script("offline")) else {
        return;
    };
    if let Some(worker) = container.controller() {
        // It looks whether its copy of the app is still whole.
        _ = worker.post_message(&JsValue::from_str("repair"));
    }
    follow_complaints(&container, news.clone());
    browser::when_settled(container.register(&script), move |answer| match answer {
        Ok(registration) => follow(&container, &registration.unchecked_into(), &news),
        Err(error) => news.set(not_ready(&error)),
    });
}

/// Says why the worker could not store the app.
fn follow_complaints(container: &ServiceWorkerContainer, news: UseStateSetter<News>) {
    EventListener::new(container, "message", move |event| {
        news.set(not_ready(&event.unchecked_ref::<MessageEvent>().data()));
    })
    .forget();
}

fn not_ready(why: &JsValue) -> News {
    let why = why
        .as_string()
        .or_else(|| js_sys::Error::from(why.clone()).message().as_string());
    let why = why.unwrap_or_default();
    News::NotReady(format!(
        "Offline mode isn't available: {}.",
        why.trim_end_matches('.')
    ))
}

/// Follows the registration for as long as the page is open.
fn follow(
    container: &ServiceWorkerContainer,
    registration: &ServiceWorkerRegistration,
    news: &UseStateSetter<News>,
) {
    let say_update = {
        let (container, registration, news) =
            (container.clone(), registration.clone(), news.clone());
        move || {
            if registration.waiting().is_some() && container.controller().is_some() {
                say_if_ours(&registration, &news, News::Update(registration.clone()));
            }
        }
    };
    say_update();
    let on_installing = {
        let registration = registration.clone();
        move || {
            if let Some(worker) = registration.installing() {
                let say_update = say_update.clone();
                EventListener::new(&worker, "statechange", move |_| say_update()).forget();
            }
        }
    };
    on_installing();
    EventListener::new(registration, "updatefound", move |_| on_installing()).forget();
    follow_controller(container, registration.clone(), news.clone());
}

/// Says that the page works offline when its first worker has taken control. A later change of control means that
/// another tab has accepted a new version.
fn follow_controller(
    container: &ServiceWorkerContainer,
    registration: ServiceWorkerRegistration,
    news: UseStateSetter<News>,
) {
    let mut first = container.controller().is_none();
    EventListener::new(container, "controllerchange", move |_| {
        let said = match std::mem::replace(&mut first, false) {
            true => News::Ready,
            false => News::Update(registration.clone()),
        };
        say_if_ours(&registration, &news, said);
    })
    .forget();
}

/// Says the news of a worker that has just come. A host may send something else in its place: the worker of another
/// app, a part of this one, or an empty file. Such a worker is removed before it can answer for the app.
fn say_if_ours(registration: &ServiceWorkerRegistration, news: &UseStateSetter<News>, said: News) {
    let (registration, news) = (registration.clone(), news.clone());
    // No cache knows an address with the present time.
    browser::fetch_text(
        &format!("sw.js?{}", browser::seed()),
        move |answer| match answer {
            Ok(text) if text.trim_end().ends_with(SIGNATURE) => news.set(said),
            // A page, such as one to sign in, is no worker. It says nothing about the one that has come.
            Ok(text) if text.trim_start().starts_with('<') => {}
            Ok(_) => {
                _ = registration.unregister();
                news.set(not_ready(&JsValue::from_str(
                    "the server returned the wrong content for sw.js",
                )));
            }
            Err(_) => {}
        },
    );
}

/// Switches to the new version. Unsaved state is saved when the page is left.
fn update(registration: &ServiceWorkerRegistration) {
    match (registration.waiting(), container()) {
        (Some(worker), Some(container)) => {
            EventListener::new(&container, "controllerchange", |_| browser::reload()).forget();
            // A worker that cannot be reached leaves the page as it is.
            let ask = move || _ = worker.post_message(&JsValue::from_str("update"));
            ask();
            // Chromium forgets the request if the earlier worker gets an event at the wrong moment.
            Interval::new(REMINDER, ask).forget();
        }
        _ => browser::reload(),
    }
}
