//! Sets up labs for tests and stands in for the front end, which supplies lessons, files, and the
//! results of cryptographic jobs.

use std::{
    cell::RefCell,
    collections::BTreeMap,
    rc::Rc,
    sync::{LazyLock, Mutex, PoisonError},
};

use dojo_base::{
    crypto::{Job, JobOutput},
    program::FileFailure,
    saved,
};
use dojo_cluster::assets::Certificates;
use dojo_lab::{
    Lab, Start, course,
    save::{LoadError, SavedLab},
};
use dojo_lesson::{
    Lesson,
    loader::{
        LoadedLesson,
        library::{JoinedText, Library},
    },
};
use dojo_world::World;

use crate::root;

/// The built-in lessons' source files.
pub static LIBRARY: LazyLock<Library> =
    LazyLock::new(|| Library::read(root()).unwrap_or_else(|error| panic!("{error}")));

/// Returns the lesson specified in `start`, or `None` for a sandbox.
///
/// The lesson's source file takes precedence over the compiled-in copy, so that an author can edit
/// it and rerun the tests without recompiling.
fn lesson_for(start: &Start) -> Option<Rc<Lesson>> {
    thread_local! {
        static CACHE: RefCell<BTreeMap<String, Rc<Lesson>>> = RefCell::default();
    }

    let id = start.lesson.as_deref()?;
    CACHE.with_borrow_mut(|cache| {
        if !cache.contains_key(id) {
            let lesson = match load_authored(id) {
                Some(source) => saved::read(&saved::write(&source.lesson)).unwrap(),
                None => course::built_in(id)?,
            };
            cache.insert(id.to_owned(), Rc::new(lesson));
        }
        cache.get(id).cloned()
    })
}

/// Loads lesson `id` and its test scripts from `static/courses`. Returns `None` if the lesson has
/// no source file. Generated drills, for example, don't have one.
pub fn load_authored(id: &str) -> Option<LoadedLesson> {
    static CACHE: Mutex<BTreeMap<String, Option<LoadedLesson>>> = Mutex::new(BTreeMap::new());
    let mut cache = CACHE.lock().unwrap_or_else(PoisonError::into_inner);
    cache
        .entry(id.to_owned())
        .or_insert_with(|| compile_lesson(id))
        .clone()
}

fn compile_lesson(id: &str) -> Option<LoadedLesson> {
    let (section, listing) = LIBRARY.manifest.find(id)?;
    LIBRARY
        .load(section, listing)
        .unwrap_or_else(|error| panic!("{error}"))
        .into_iter()
        .find(|version| version.lesson.id == id)
}

/// Returns a built-in lesson's source, which its Linux and Windows versions share.
pub fn course_source(id: &str) -> Option<JoinedText> {
    let (section, listing) = LIBRARY.manifest.find(id)?;
    let source = LIBRARY.source(section, listing);
    Some(source.unwrap_or_else(|error| panic!("{error}")))
}

/// Returns a built-in lesson as the text of a single lesson file.
pub fn course_file(id: &str) -> Option<String> {
    course_source(id).map(|source| source.text)
}

/// Creates a lab with its lesson loaded and cryptographic jobs enabled.
pub(super) fn new_lab(start: Start) -> Lab {
    let lesson = lesson_for(&start);
    with_crypto(Lab::new(start, lesson))
}

/// Opens a saved lab with its lesson loaded and cryptographic jobs enabled.
pub fn load_lab(text: &str) -> Result<Lab, LoadError> {
    let saved = SavedLab::read(text)?;
    let lesson = lesson_for(saved.start());
    Ok(with_crypto(saved.open(lesson)))
}

/// Gives a lab the HSM certificates and a synchronous job runner, as the `hsm-dojo` command does.
fn with_crypto(mut lab: Lab) -> Lab {
    lab.set_certificates(Rc::new(Certificates::built_in()));
    lab.run_jobs_with(Some(run_job));
    lab
}

/// Runs a cryptographic job and caches its output for all tests.
///
/// Caching is safe because jobs are deterministic. Many tests generate the same keys, and each key
/// can take a second.
pub fn run_job(job: &Job) -> JobOutput {
    static CACHE: Mutex<BTreeMap<String, JobOutput>> = Mutex::new(BTreeMap::new());
    let cache = || CACHE.lock().unwrap_or_else(PoisonError::into_inner);

    let key = format!("{job:?}");
    if let Some(output) = cache().get(&key) {
        return output.clone();
    }
    let output = dojo_jobs::run(job);
    cache().insert(key, output.clone());
    output
}

/// Reads a file on the client instance as root.
pub fn read_instance_file(world: &World, path: &str) -> Result<Vec<u8>, FileFailure> {
    let files = &world.instance.files;
    files
        .read(&files.style().path(path), "root")
        .map(<[u8]>::to_vec)
        .map_err(|_| FileFailure)
}
