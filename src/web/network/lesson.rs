//! Fetches the lesson for the current route, and renders a loading or error page until it arrives.
//!
//! A lab can't be opened without its lesson, so saved state isn't read until the lesson has loaded.

use std::{cell::RefCell, rc::Rc, sync::OnceLock};

use dojo_lab::course::{Entry, Exercise};
use dojo_lesson::Lesson;
use gloo::timers::callback::Timeout;
use yew::prelude::*;

use crate::web::{
    addresses::{self, LabAddress, Route},
    browser, deferred,
    elements::{button, link_button, page, text_node},
    ui::{EmptyState, Icon, Variant},
};

/// How long to wait for a lesson to download before showing an error. The request isn't canceled,
/// so it can still succeed.
const SLOW_RESPONSE_MS: u32 = 4_000;

const HTTP_OK: u16 = 200;

const WORK_IS_SAVED: &str = "Any work you've done in this lesson is still saved in this browser. \
    Once Settings says \"Ready to work offline,\" you can open any lesson without an internet \
    connection.";

/// The file name and contents of each lesson that's compiled into this build.
static INCLUDED: OnceLock<&[(&str, &str)]> = OnceLock::new();

/// Registers lessons that are compiled into this build and don't need to be fetched. Each entry is
/// a file name and its contents.
pub(crate) fn include_lessons(files: &'static [(&'static str, &'static str)]) {
    _ = INCLUDED.set(files);
}

fn included_text(file: &str) -> Option<&'static str> {
    let (_, text) = INCLUDED.get()?.iter().find(|(name, _)| *name == file)?;
    Some(text)
}

/// Returns the contents of an exercise's lesson file, or `None` if the download fails.
pub(crate) async fn fetch_lesson_text(exercise: Exercise) -> Option<String> {
    let file = exercise.entry.file;
    if let Some(text) = included_text(file) {
        return Some(text.to_owned());
    }
    browser::await_callback(|resolve| {
        browser::fetch_text(file, move |response| resolve(response.ok()));
    })
    .await
}

/// A lesson download that failed or is taking too long.
#[derive(Clone, Copy)]
struct Failure {
    /// The value of [`Loader::visit`] when the download started, used to detect a stale failure.
    visit: u32,
    /// The HTTP status code, or `None` if the server didn't respond.
    status: Option<u16>,
    retrying: bool,
}

/// Tracks the current route's lesson and caches every lesson file fetched so far.
#[derive(Default)]
struct Loader {
    exercise: Option<Exercise>,
    /// Incremented whenever `exercise` changes, so that stale responses can be recognized.
    visit: u32,
    /// The lesson for `exercise`, once it has loaded.
    lesson: Option<Rc<Lesson>>,
    is_fetching: bool,
    /// The name and contents of each fetched file.
    fetched: Vec<(&'static str, String)>,
}

impl Loader {
    fn set_exercise(&mut self, exercise: Option<Exercise>) {
        if self.exercise == exercise {
            return;
        }
        self.exercise = exercise;
        self.visit += 1;
        self.lesson = exercise.and_then(|exercise| self.cached_lesson(exercise));
    }

    /// Returns the lesson for `exercise` if it's available without a download.
    fn cached_lesson(&self, exercise: Exercise) -> Option<Rc<Lesson>> {
        let file = exercise.entry.file;
        let lesson = match self.fetched.iter().find(|(name, _)| *name == file) {
            Some((_, text)) => exercise.entry.read(text),
            None => Entry::read_trusted(included_text(file)?),
        };
        deferred::instantiate(exercise, lesson.ok()?).map(Rc::new)
    }

    /// Parses and caches the lesson file in the server's response.
    ///
    /// On failure, the error holds the HTTP status code, or `None` if the server didn't respond. A
    /// successful response that isn't a valid lesson is an error with status 200.
    fn receive(
        &mut self,
        exercise: Exercise,
        response: Result<String, Option<u16>>,
    ) -> Result<(), Option<u16>> {
        self.is_fetching = false;
        let text = response?;
        let Ok(lesson) = exercise.entry.read(&text) else {
            return Err(Some(HTTP_OK));
        };

        self.fetched.push((exercise.entry.file, text));
        if self.exercise == Some(exercise) {
            self.lesson = deferred::instantiate(exercise, lesson).map(Rc::new);
        }
        Ok(())
    }
}

/// Returns the lesson for `route`, fetching it if necessary. Returns `Ok(None)` if the route
/// doesn't refer to a lesson in the catalog, or if the exercise's generator hasn't loaded yet.
///
/// # Errors
///
/// Until the lesson has loaded, returns the loading or error page to render instead.
#[hook]
pub(crate) fn use_lesson(route: &Route) -> Result<Option<Rc<Lesson>>, Html> {
    let exercise = match route {
        Route::Lab(LabAddress::Lesson { exercise, .. })
        | Route::Result(LabAddress::Lesson { exercise, .. }) => Some(*exercise),
        _ => None,
    };
    let exercise =
        exercise.filter(|it| deferred::generator_chunk(*it).is_none_or(deferred::is_loaded));
    let loader = use_mut_ref(Loader::default);
    loader.borrow_mut().set_exercise(exercise);
    let visit = loader.borrow().visit;
    let lesson = loader.borrow().lesson.clone();
    let missing = if lesson.is_none() { exercise } else { None };

    let last_failure = use_state(|| None);
    let set_failure = last_failure.setter();
    let fetch = move |exercise: Exercise| start_fetch(exercise, visit, &loader, &set_failure);
    let initial_fetch = fetch.clone();
    // This is a memo instead of an effect so that the download overlaps with rendering.
    use_memo(visit, move |_| {
        if let Some(exercise) = missing {
            initial_fetch(exercise);
        }
    });

    let Some(exercise) = missing else {
        return Ok(lesson);
    };
    let Some(failure) = last_failure.filter(|failure| failure.visit == visit) else {
        return Err(loading_page());
    };

    let retry = Callback::from(move |_| {
        if failure.retrying {
            return;
        }
        if failure.status.is_some() {
            // The server responded but didn't send the lesson, so it's probably hosting a different
            // version of the app. Reload to get that version.
            browser::reload();
        } else {
            last_failure.set(Some(Failure {
                retrying: true,
                ..failure
            }));
            fetch(exercise);
        }
    });
    Err(error_page(exercise, failure, retry))
}

/// Starts downloading a lesson. When the download ends, calls `set_failure` (with `None` on
/// success) to trigger a render. The call is skipped if `visit` no longer matches `loader.visit`,
/// which means that the learner has navigated away.
fn start_fetch(
    exercise: Exercise,
    visit: u32,
    loader: &Rc<RefCell<Loader>>,
    set_failure: &UseStateSetter<Option<Failure>>,
) {
    loader.borrow_mut().is_fetching = true;
    report_if_slow(visit, Rc::clone(loader), set_failure.clone());

    let loader = Rc::clone(loader);
    let set_failure = set_failure.clone();
    browser::fetch_text(exercise.entry.file, move |response| {
        let result = loader.borrow_mut().receive(exercise, response);
        // Parsing the lesson and rendering it are both slow the first time, so yield in between.
        Timeout::new(0, move || {
            if loader.borrow().visit == visit {
                set_failure.set(result.err().map(|status| Failure {
                    visit,
                    status,
                    retrying: false,
                }));
            }
        })
        .forget();
    });
}

fn report_if_slow(
    visit: u32,
    loader: Rc<RefCell<Loader>>,
    set_failure: UseStateSetter<Option<Failure>>,
) {
    Timeout::new(SLOW_RESPONSE_MS, move || {
        if loader.borrow().visit == visit && loader.borrow().is_fetching {
            set_failure.set(Some(Failure {
                visit,
                status: None,
                retrying: false,
            }));
        }
    })
    .forget();
}

fn loading_page() -> Html {
    page(
        "",
        vec![html! { <p class="loading delayed" role="status">{ "Loading lesson…" }</p> }],
    )
}

/// Renders the error page for a failed download. The page keeps the same elements during a retry,
/// so the retry button doesn't lose focus.
fn error_page(exercise: Exercise, failure: Failure, retry: Callback<MouseEvent>) -> Html {
    let message = if failure.retrying {
        "Retrying…".to_owned()
    } else if let Some(status) = failure.status {
        format!(
            "Couldn't load \"{}\". The server responded (HTTP {status}) but didn't send the \
             lesson. A newer version of HSM Dojo may be available.",
            exercise.title()
        )
    } else {
        format!(
            "Couldn't load \"{}\". Either you're offline or the server isn't responding.",
            exercise.title()
        )
    };
    let label = if failure.status.is_none() {
        "Try again"
    } else {
        "Reload page"
    };

    let contents = html! {
        <EmptyState icon={Icon::Warning} heading="h1" title="This lesson hasn't loaded">
            <p role="alert">{ text_node(&message) }</p>
            <p>{ WORK_IS_SAVED }</p>
            <p class="row">
                { button(label, retry) }
                { link_button(Variant::Secondary, addresses::HOME, "All lessons") }
            </p>
        </EmptyState>
    };
    page("", vec![contents])
}
