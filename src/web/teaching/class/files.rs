//! Holds the result files that an instructor has opened, and verifies new ones.
//!
//! The results stay in memory when the instructor goes to another page of the app. They're never
//! written to storage, so the browser asks for confirmation before it closes the tab.

use std::{cell::RefCell, cmp::Ordering, collections::BTreeMap, rc::Rc};

use dojo_classroom::results::{
    self, ClassReport, CourseReport, ExerciseSummary, GradeOverride, LessonVersion, ResultFile,
    Submissions,
};
use dojo_lab::course::Exercise;
use dojo_lesson::Lesson;
use gloo::events::{EventListener, EventListenerOptions};
use js_sys::{Array, JsString, Object};
use wasm_bindgen::JsCast;
use web_sys::StorageEvent;
use yew::{platform::spawn_local, prelude::*};

use super::assigned_exams;
use crate::web::{
    browser, network,
    storage::{self, SavedOverrides},
    teaching::runner::BrowserRunner,
};

/// The verified results and the grades that were computed from them.
#[derive(Default)]
pub(super) struct Class {
    pub files: Submissions,
    pub courses: Vec<CourseReport>,
    pub exercises: Vec<ExerciseSummary>,
    /// One message for each file that couldn't be opened.
    pub errors: Vec<String>,
    /// One message for each file that duplicates another.
    pub skipped: Vec<String>,
    /// The overrides of attempts that are no longer graded, each with its result's index.
    pub replaced_overrides: Vec<(usize, GradeOverride)>,
    pub is_sample: bool,
}

/// Compares by address. A class never changes, and comparing its contents would be slow.
impl PartialEq for Class {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
    }
}

impl Class {
    fn new(files: Submissions, errors: Vec<String>, is_sample: bool) -> Self {
        let results = &files.results;
        let mut exercises = ExerciseSummary::all(results);
        for exercise in &mut exercises {
            exercise.grades.sort_by(|a, b| {
                compare_names(&results[a.index].result.name, &results[b.index].result.name)
            });
        }
        let grades = exercises.iter().flat_map(|exercise| &exercise.grades);
        let replaced_overrides = grades
            .clone()
            .filter(|_| !is_sample)
            .filter_map(|grade| {
                let replaced = files.replaced_override(grade, &SavedOverrides)?;
                Some((grade.index, replaced))
            })
            .collect();
        let mut courses = CourseReport::all(&files, grades);
        for course in &mut courses {
            course.rows.sort_by(|a, b| compare_names(&a.name, &b.name));
        }
        Self {
            replaced_overrides,
            courses,
            exercises,
            skipped: files.skipped(&ClassReport::new(results)),
            files,
            errors,
            is_sample,
        }
    }
}

/// Compares names in the alphabetical order of the instructor's language.
fn compare_names(a: &str, b: &str) -> Ordering {
    JsString::from(a)
        .locale_compare(b, &Array::new(), &Object::new())
        .cmp(&0)
}

/// How many of the files that are being opened have been verified.
#[derive(Clone, Copy, Default)]
pub(super) struct Progress {
    pub done: usize,
    pub total: usize,
}

#[derive(Default)]
struct Store {
    class: Rc<Class>,
    /// The number of batches of files that are being verified.
    batches: usize,
    progress: Progress,
    /// The lessons that have been downloaded, by exercise ID.
    lessons: BTreeMap<String, Rc<Lesson>>,
    page: Option<UseForceUpdateHandle>,
    unload_guard: Option<EventListener>,
    storage_listener: Option<EventListener>,
}

thread_local! {
    static STORE: RefCell<Store> = RefCell::default();
}

/// Returns the class, along with the progress of any verification that's under way. The component
/// re-renders when either one changes.
#[hook]
pub(crate) fn use_class() -> (Rc<Class>, Option<Progress>) {
    let page = use_force_update();
    STORE.with_borrow_mut(|store| {
        store.page = Some(page);
        let progress = (store.batches > 0).then_some(store.progress);
        (Rc::clone(&store.class), progress)
    })
}

/// Verifies `files` and adds them to the class.
pub(super) fn open(files: Vec<web_sys::File>) {
    begin_batch(files.len());
    spawn_local(async move {
        let mut runner = runner().await;
        let mut outcomes = Vec::new();
        for file in files {
            let text = browser::read_exchange_file(&file).await;
            outcomes.push(verify(file.name(), text, &mut runner).await);
        }
        finish_batch(outcomes, false);
    });
}

/// Generates and verifies the sample class.
pub(crate) fn open_sample() {
    begin_batch(0);
    spawn_local(async {
        let mut runner = runner().await;
        let now = browser::now();
        let today = now.split('T').next().unwrap_or_default();
        let Some(files) = results::sample_class(today, &mut runner).await else {
            let error = "Couldn't create the sample class because the cryptography module isn't \
                available. Check your connection and try again.";
            return finish_batch(vec![Err(error.to_owned())], false);
        };

        update(|store| store.progress.total += files.len());
        let mut outcomes = Vec::new();
        for (name, text) in files {
            outcomes.push(verify(name, Ok(text), &mut runner).await);
        }
        finish_batch(outcomes, true);
    });
}

/// Removes the file that contains the result at `index` in [`Submissions::results`].
pub(super) fn remove(index: usize) {
    update(|store| {
        let class = &store.class;
        let mut files = class.files.clone();
        files.remove_file_of(index);
        let is_sample = class.is_sample && !files.is_empty();
        store.class = Rc::new(Class::new(files, class.errors.clone(), is_sample));
    });
}

/// Applies a choice of the instructor's, and grades the class again. `choose` also learns whether to
/// save the choice, which it doesn't for the sample class.
fn regrade(choose: impl FnOnce(&mut Submissions, bool)) {
    let class = STORE.with_borrow(|store| Rc::clone(&store.class));
    let mut files = class.files.clone();
    choose(&mut files, !class.is_sample);
    if !class.is_sample {
        // Other files can have the same attempt.
        load_choices(&mut files);
    }
    update(|store| {
        store.class = Rc::new(Class::new(files, class.errors.clone(), class.is_sample));
    });
}

/// Sets or removes the instructor's own grade for the result at `index`.
pub(crate) fn set_override(index: usize, grade: Option<GradeOverride>) {
    regrade(|files, saves| files.set_override(index, grade, saves.then_some(&mut SavedOverrides)));
}

/// Like [`set_override`], for a lesson that no result decides.
pub(super) fn set_lesson_override(id: &str, grade: Option<GradeOverride>) {
    regrade(|files, saves| {
        files.set_lesson_override(id, grade, saves.then_some(&mut SavedOverrides));
    });
}

/// Leaves a lesson out of one learner's course score, or with `None`, counts it again.
pub(super) fn set_excuse(id: &str, reason: Option<String>) {
    regrade(|files, saves| {
        if saves {
            storage::save_excuse(id, reason.clone());
        }
        match reason {
            Some(reason) => files.excuses.insert(id.to_owned(), reason),
            None => files.excuses.remove(id),
        };
    });
}

/// Applies the instructor's saved overrides, excuses, and assigned exams.
fn load_choices(files: &mut Submissions) {
    assigned_exams::load(files);
    files.excuses = storage::excuses();
    files.load_overrides(&mut SavedOverrides);
}

/// Records whether the instructor assigned each of `versions` as an exam.
pub(super) fn set_assigned_exams(versions: &[LessonVersion], is_assigned: bool) {
    regrade(|files, saves| {
        for &version in versions {
            if saves {
                assigned_exams::save(version, is_assigned);
            }
            files.set_assigned_exam(version, is_assigned);
        }
    });
}

/// Picks up an override or an assigned exam that the instructor changed in another tab.
fn reload_overrides(event: &Event) {
    let key = event.dyn_ref::<StorageEvent>().and_then(StorageEvent::key);
    if key.is_some_and(|key| key.starts_with(storage::OVERRIDE_PREFIX)) {
        update(|store| {
            let mut files = store.class.files.clone();
            load_choices(&mut files);
            store.class = Rc::new(Class::new(files, store.class.errors.clone(), false));
        });
    }
}

pub(super) fn clear() {
    update(|store| store.class = Rc::default());
}

/// Creates a runner that keeps going while the instructor visits other pages.
pub(super) async fn runner() -> BrowserRunner {
    let mut runner = BrowserRunner::new().await;
    runner.keep_running_on_other_pages();
    runner
}

/// Downloads the built-in lesson that `result` refers to. Returns `Ok(None)` if there isn't one.
pub(crate) async fn built_in_lesson(
    result: &ResultFile,
) -> Result<Option<Rc<Lesson>>, &'static str> {
    let Some(exercise) = Exercise::find(&result.exercise) else {
        return Ok(None);
    };
    load_lesson(exercise).await.map(Some)
}

async fn load_lesson(exercise: Exercise) -> Result<Rc<Lesson>, &'static str> {
    let id = exercise.id().into_owned();
    if let Some(lesson) = STORE.with_borrow(|store| store.lessons.get(&id).cloned()) {
        return Ok(lesson);
    }
    let lesson = network::fetch_lesson_text(exercise)
        .await
        .and_then(|text| exercise.read(&text).ok())
        .map(Rc::new)
        .ok_or("its lesson couldn't be downloaded")?;
    STORE.with_borrow_mut(|store| store.lessons.insert(id, Rc::clone(&lesson)));
    Ok(lesson)
}

async fn verify(
    name: String,
    text: Result<String, String>,
    runner: &mut BrowserRunner,
) -> Result<Submissions, String> {
    let outcome = async {
        let load = async |exercise: Exercise| load_lesson(exercise).await.map_err(str::to_owned);
        Submissions::check(&name, &text?, load, runner).await
    };
    let outcome = outcome
        .await
        .map_err(|reason: String| format!("Couldn't open {name}: {reason}."));
    update(|store| store.progress.done += 1);
    outcome
}

fn begin_batch(file_count: usize) {
    update(|store| {
        if store.batches == 0 {
            store.progress = Progress::default();
        }
        store.batches += 1;
        store.progress.total += file_count;
    });
}

/// Adds a whole batch at once, so that the table is built once instead of after every file.
fn finish_batch(outcomes: Vec<Result<Submissions, String>>, is_sample: bool) {
    update(|store| {
        store.batches -= 1;
        let (mut files, mut errors) = if store.class.is_sample {
            (Submissions::default(), Vec::new())
        } else {
            (store.class.files.clone(), store.class.errors.clone())
        };
        // Made-up learners must never be mixed in with real ones.
        if is_sample && !files.is_empty() {
            return;
        }

        for outcome in outcomes {
            match outcome {
                Ok(contents) => files.append(contents),
                Err(error) if !errors.contains(&error) => errors.push(error),
                Err(_) => {}
            }
        }
        files.remove_repeats();
        if !is_sample {
            load_choices(&mut files);
        }
        store.class = Rc::new(Class::new(files, errors, is_sample));
    });
}

fn update(change: impl FnOnce(&mut Store)) {
    let page = STORE.with_borrow_mut(|store| {
        change(store);
        if store.class.files.is_empty() || store.class.is_sample {
            store.unload_guard = None;
            store.storage_listener = None;
        } else if store.unload_guard.is_none() {
            store.unload_guard = confirm_before_unload();
            store.storage_listener = web_sys::window()
                .map(|window| EventListener::new(&window, "storage", reload_overrides));
        }
        store.page.clone()
    });
    // Rendering borrows the store, so this has to come afterward.
    if let Some(page) = page {
        page.force_update();
    }
}

fn confirm_before_unload() -> Option<EventListener> {
    let window = web_sys::window()?;
    Some(EventListener::new_with_options(
        &window,
        "beforeunload",
        EventListenerOptions::enable_prevent_default(),
        Event::prevent_default,
    ))
}
