//! Fetches the lesson that is opened. Until it is there, a message is shown instead; after a failure, the reason and a
//! way to try again.
//!
//! Saved state is read only after that, because a lab cannot be opened without its lesson.

use std::{cell::RefCell, rc::Rc, sync::OnceLock};

use gloo::timers::callback::Timeout;
use yew::prelude::*;

use crate::{
    course::{Exercise, Lesson},
    web::{
        addresses,
        addresses::{LabAddress, Route},
        browser,
        elements::{button, group, link, page, text_element, text_node},
    },
};

/// Milliseconds after which the page says that a lesson has not arrived. It may still come.
const PATIENCE: u32 = 4_000;

/// The status of an answer that is a file, though not the lesson.
const OK: u16 = 200;

/// Names and texts of the files that the program has already.
static INCLUDED: OnceLock<&[(&str, &str)]> = OnceLock::new();

/// Sets which files need not be fetched.
pub fn include(files: &'static [(&'static str, &'static str)]) {
    _ = INCLUDED.set(files);
}

/// Returns the text of the file of a lesson; `None` where it has not arrived.
pub async fn lesson_text(exercise: Exercise) -> Option<String> {
    let file = exercise.entry.file;
    match INCLUDED
        .get()
        .and_then(|files| files.iter().find(|(name, _)| *name == file))
    {
        Some((_, text)) => Some((*text).to_owned()),
        None => {
            browser::called_back(|then| browser::fetch_text(file, move |answer| then(answer.ok())))
                .await
        }
    }
}

/// A failed try.
#[derive(Clone, Copy)]
struct Failure {
    /// The visit in which it failed.
    visit: u32,
    /// The status of the host's answer; `None` where no answer came.
    status: Option<u16>,
    /// Another try is running.
    retrying: bool,
}

/// The lesson of the page, and the texts that were fetched since the app was opened.
#[derive(Default)]
struct Lessons {
    exercise: Option<Exercise>,
    /// Rises when the page gets another lesson. The answer to an earlier visit comes too late.
    visit: u32,
    lesson: Option<Rc<Lesson>>,
    /// The host has not answered yet.
    waits: bool,
    /// File names with their texts.
    texts: Vec<(&'static str, String)>,
}

impl Lessons {
    fn go_to(&mut self, exercise: Option<Exercise>) {
        if self.exercise == exercise {
            return;
        }
        self.exercise = exercise;
        self.visit += 1;
        self.lesson = exercise.and_then(|exercise| {
            let file = exercise.entry.file;
            let fetched = self.texts.iter().map(|(name, text)| (*name, text.as_str()));
            let included = INCLUDED
                .get()
                .into_iter()
                .flat_map(|files| files.iter().copied());
            let (_, text) = fetched.chain(included).find(|(name, _)| *name == file)?;
            exercise.read(text).ok().map(Rc::new)
        });
    }

    /// Keeps the lesson that the host has sent. Returns the status of the answer where it is not the lesson.
    fn receive(
        &mut self,
        exercise: Exercise,
        answer: Result<String, Option<u16>>,
    ) -> Option<Option<u16>> {
        self.waits = false;
        let text = match answer {
            Ok(text) => text,
            Err(status) => return Some(status),
        };
        let Ok(lesson) = exercise.read(&text) else {
            return Some(Some(OK));
        };
        self.texts.push((exercise.entry.file, text));
        if self.exercise == Some(exercise) {
            self.lesson = Some(Rc::new(lesson));
        }
        None
    }
}

/// Returns the lesson of the page, if it has one.
///
/// # Errors
/// What is shown instead of the page while its lesson is missing.
#[hook]
pub fn use_lesson(route: &Route) -> Result<Option<Rc<Lesson>>, Html> {
    let wanted = match route {
        Route::Lab(LabAddress::Lesson { exercise, .. })
        | Route::Result(LabAddress::Lesson { exercise, .. }) => Some(*exercise),
        _ => None,
    };
    let lessons = use_mut_ref(Lessons::default);
    lessons.borrow_mut().go_to(wanted);
    let (visit, lesson) = (lessons.borrow().visit, lessons.borrow().lesson.clone());
    let failure = use_state(|| None);
    let setter = failure.setter();
    let fetch = move |exercise: Exercise| {
        let (lessons, setter) = (lessons.clone(), setter.clone());
        lessons.borrow_mut().waits = true;
        say_when_late(visit, &lessons, &setter);
        browser::fetch_text(exercise.entry.file, move |answer| {
            let failed = lessons.borrow_mut().receive(exercise, answer);
            if lessons.borrow().visit == visit {
                setter.set(failed.map(|status| Failure {
                    visit,
                    status,
                    retrying: false,
                }));
            }
        });
    };
    let first = fetch.clone();
    let missing = wanted.filter(|_| lesson.is_none());
    use_effect_with(visit, move |_| missing.into_iter().for_each(first));
    let Some(exercise) = missing else {
        return Ok(lesson);
    };
    let Some(known) = failure.filter(|known| known.visit == visit) else {
        return Err(loading());
    };
    let retry = Callback::from(move |_| match known.status {
        _ if known.retrying => {}
        None => {
            failure.set(Some(Failure {
                retrying: true,
                ..known
            }));
            fetch(exercise);
        }
        // The host has another version of the app than this page.
        Some(_) => browser::reload(),
    });
    Err(failed(exercise, known, retry))
}

/// Says that there is no answer, where none has come after a time.
fn say_when_late(
    visit: u32,
    lessons: &Rc<RefCell<Lessons>>,
    setter: &UseStateSetter<Option<Failure>>,
) {
    let (lessons, setter) = (lessons.clone(), setter.clone());
    let say = move || {
        if lessons.borrow().visit == visit && lessons.borrow().waits {
            setter.set(Some(Failure {
                visit,
                status: None,
                retrying: false,
            }));
        }
    };
    Timeout::new(PATIENCE, say).forget();
}

fn loading() -> Html {
    page(
        "",
        vec![html! { <p class="loading late" role="status">{ "Loading lesson…" }</p> }],
    )
}

/// The page keeps its elements during another try, so that the button keeps the focus.
fn failed(exercise: Exercise, failure: Failure, retry: Callback<MouseEvent>) -> Html {
    let why = match failure.status {
        _ if failure.retrying => "Retrying…".to_owned(),
        None => {
            format!(
                "Couldn't load \"{}\". Either you're offline or the server isn't responding.",
                exercise.title()
            )
        }
        Some(status) => format!(
            "Couldn't load \"{}\". The server responded (HTTP {status}) but didn't send the lesson. A newer version \
             of HSM Dojo may be available.",
            exercise.title()
        ),
    };
    let label = if failure.status.is_none() {
        "Try again"
    } else {
        "Reload page"
    };
    page(
        "",
        vec![
            text_element("h1", "", "This lesson hasn't loaded"),
            html! { <p role="alert">{ text_node(&why) }</p> },
            text_element("p", "", NOTHING_LOST),
            group(
                "p",
                "row",
                vec![
                    button(label, retry),
                    link("button", addresses::HOME, "All lessons"),
                ],
            ),
        ],
    )
}

const NOTHING_LOST: &str = "Any work you've done in this lesson is still saved in this browser. After HSM Dojo \
    finishes downloading and displays \"Ready to work offline,\" you can open any lesson without an internet \
    connection.";
