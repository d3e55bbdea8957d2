//! Defines the parts of the app that download after the first screen, and their entry points.
//!
//! Each part is called a chunk. It holds pages, or programs that the lab looks up in the
//! [`registry`].
//!
//! `cargo xtask seal` finds the code that's reachable only from the `register_` functions and
//! moves it into separate files. Calling an entry point directly from elsewhere still works, but
//! it pulls that page's code into the first download.

use std::{cell::Cell, rc::Rc};

use dojo_base::console::EditRequest;
use dojo_cluster::assets::Certificates;
use dojo_lab::{
    CustomLesson, Lab,
    course::{Exercise, ExerciseKind},
};
use dojo_lesson::{Inline, Lesson};
use dojo_machine::{Flavour, LINUX_CODE, OTHER_CODE, WINDOWS_CODE};
use dojo_reference::Match;
use dojo_runbook::practice;
use dojo_view::{Pulses, Term};
use dojo_world::{CLI_CODE, CMU_CODE, DEFERRED_TOOL_CODE, TOOL_CODE, registry};
use yew::prelude::*;

use super::{
    addresses::{InstructorPage, LabAddress, Route},
    check, effects, guides, lesson, pages, panel, platform, rehearse, runbook_practice,
    settings::{self, SettingsDialog},
    state::{self, LabHandle, panel::PanelTab},
    storage::{self, BrowserStorage, OpenedLab, OpenedRecord},
    teaching, terminal,
};

/// A separately downloaded part of the web app. Chunks load in the order of these variants.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Chunk {
    /// The start of [`Chunk::Setup`], which is enough to build a cluster up to its activation.
    Cluster,
    /// The drill generator, and the AWS API that builds a lesson's starting cluster. This loads
    /// first if the lab needs it, and otherwise as part of [`Chunk::Rest`].
    Setup,
    /// The shell and the most common programs for the given operating system, and the code that
    /// applies inputs to a lab and saves it.
    Shell(Flavour),
    /// CMU and the code that all HSM tools share.
    Tools,
    /// CloudHSM CLI, its configuration tool, and the scanner for passwords in shell commands.
    Cli,
    /// All remaining programs and learner pages, and the code that reads saved labs.
    Rest,
    /// The instructor pages, the user guides, the Check page, and runbook rehearsal and practice.
    /// This chunk loads only on demand, and loading it also loads all the others.
    Teaching,
}

/// Entry points into `Chunk::Rest`. They cover the Settings dialog, some of the cluster panel's
/// tabs, the glossary, the learning platform connection, and the less common learner pages.
pub(super) struct LearnerPages {
    pub page: fn(&Route, Option<Rc<Lesson>>) -> Html,
    /// Wraps a lab in the exam page if its address has a time limit.
    pub wrap_lab: fn(LabAddress, Option<Rc<Lesson>>, Html) -> Html,
    pub exam_banners: fn(&Route) -> Html,
    pub settings: fn(&SettingsDialog<'_>) -> Vec<Html>,
    pub deferred_tab: fn(&LabHandle, PanelTab) -> Vec<Html>,
    pub program_editor: fn(&LabHandle, &EditRequest) -> Vec<Html>,
    pub review_summary: fn(&LabHandle) -> Html,
    pub account_diagram: fn(&Lab, &Pulses) -> Html,
    pub ask_before: fn(&LabHandle, Html) -> Html,
    pub ending: fn(&LabHandle) -> Html,
    pub preset_picker: fn(&LabHandle, bool) -> Html,
    pub copy_section: fn(&LabHandle) -> Html,
    pub search_bar: fn(&LabHandle, Callback<()>) -> Html,
    pub why: fn(&LabHandle) -> Html,
    pub with_terms: fn(&[Inline], &mut Vec<&'static Term>) -> Html,
    pub search_scenarios: fn(&str) -> pages::ScenarioSearch,
    pub connect_platform: fn(&str, fn()),
}

static LEARNER_PAGES: LearnerPages = LearnerPages {
    page: pages::deferred_page,
    wrap_lab: pages::wrap_lab,
    exam_banners: pages::exam_banners,
    settings: settings::dialog_contents,
    deferred_tab: panel::deferred_tab,
    program_editor: panel::program_editor,
    review_summary: panel::review_summary,
    account_diagram: panel::account_diagram,
    ask_before: lesson::ask_before,
    ending: lesson::ending,
    preset_picker: lesson::preset_picker,
    copy_section: lesson::copy_section,
    search_bar: terminal::search_bar,
    why: lesson::why,
    with_terms: lesson::with_terms,
    search_scenarios: pages::search_scenarios,
    connect_platform: platform::connect,
};

/// The entry points for reading a saved lab. They need all programs to be loaded, because a saved
/// lab could be running any of them.
pub(super) struct SavedLabs {
    pub restore: fn(LabAddress, Option<Rc<Lesson>>) -> OpenedLab,
    pub assemble_lab_file: fn(&BrowserStorage, &str, &str, Option<&str>) -> Option<String>,
    pub input: storage::InputCode,
}

static SAVED_LABS: SavedLabs = SavedLabs {
    restore: OpenedLab::restore,
    assemble_lab_file: storage::assemble_lab_file,
    input: storage::INPUT_CODE,
};

/// The entry points into `Chunk::Teaching`: the instructor pages, the lesson loader, the user
/// guides, the Check page, and runbook rehearsal and practice. The learner's tasks page also uses
/// the loader.
pub(super) struct InstructorPages {
    pub page: fn(InstructorPage, Option<Rc<Certificates>>) -> Html,
    pub rehearse: fn(Option<Rc<Certificates>>) -> Html,
    pub check: fn() -> Html,
    pub guide: fn(&str) -> Html,
    pub matching_sentences: fn(&str, &[Match]) -> Vec<Option<String>>,
    pub task_editor: fn(&LabHandle) -> Html,
    pub load_lesson: fn(&str, &str) -> Result<Rc<CustomLesson>, String>,
    pub practice_lesson: fn(Exercise, Lesson) -> Option<Lesson>,
    pub practice_pane: fn(&LabHandle) -> Html,
    pub practice_terminals: fn(&LabHandle) -> Html,
}

static INSTRUCTOR_PAGES: InstructorPages = InstructorPages {
    page: teaching::page,
    rehearse: rehearse::page,
    check: check::page,
    guide: guides::page,
    matching_sentences: dojo_reference::matching_sentences,
    task_editor: teaching::task_editor,
    load_lesson: teaching::load_lesson,
    practice_lesson: practice::lesson,
    practice_pane: runbook_practice::pane,
    practice_terminals: runbook_practice::open_buttons,
};

type RenderSaving = fn(&LabHandle, &OpenedRecord) -> Html;
type RenderJobRunner = fn(&LabHandle) -> Html;
type GenerateDrill = fn(Exercise, Lesson) -> Lesson;

thread_local! {
    static HAS_LINUX: Cell<bool> = const { Cell::new(false) };
    static HAS_WINDOWS: Cell<bool> = const { Cell::new(false) };
    static SAVING: Cell<Option<RenderSaving>> = const { Cell::new(None) };
    static HAS_CLUSTER: Cell<bool> = const { Cell::new(false) };
    static JOB_RUNNER: Cell<Option<RenderJobRunner>> = const { Cell::new(None) };
    static HAS_CLI: Cell<bool> = const { Cell::new(false) };
    static GENERATE_DRILL: Cell<Option<GenerateDrill>> = const { Cell::new(None) };
    static LEARNER: Cell<Option<&'static LearnerPages>> = const { Cell::new(None) };
    static SAVED: Cell<Option<&'static SavedLabs>> = const { Cell::new(None) };
    static INSTRUCTOR: Cell<Option<&'static InstructorPages>> = const { Cell::new(None) };
}

/// Returns `true` if `chunk` has loaded.
pub(crate) fn is_loaded(chunk: Chunk) -> bool {
    match chunk {
        Chunk::Shell(Flavour::Linux) => HAS_LINUX.get(),
        Chunk::Shell(Flavour::Windows) => HAS_WINDOWS.get(),
        Chunk::Tools => JOB_RUNNER.get().is_some(),
        Chunk::Cli => HAS_CLI.get(),
        Chunk::Cluster => HAS_CLUSTER.get(),
        Chunk::Setup => GENERATE_DRILL.get().is_some(),
        Chunk::Rest => learner_pages().is_some(),
        Chunk::Teaching => instructor_pages().is_some(),
    }
}

/// Renders the component that saves the lab once it has loaded. Until then, the lab can't change.
pub(super) fn saving(handle: &LabHandle, record: &OpenedRecord) -> Html {
    if cfg!(not(in_parts)) {
        return storage::saving(handle, record);
    }
    SAVING
        .get()
        .map(|render| render(handle, record))
        .unwrap_or_default()
}

/// Renders the cryptographic job runner once it has loaded. Until then, a job just waits.
pub(super) fn job_runner(handle: &LabHandle) -> Html {
    JOB_RUNNER
        .get()
        .map(|render| render(handle))
        .unwrap_or_default()
}

pub(super) fn learner_pages() -> Option<&'static LearnerPages> {
    LEARNER.get()
}

pub(super) fn saved_labs() -> Option<&'static SavedLabs> {
    SAVED.get()
}

pub(super) fn instructor_pages() -> Option<&'static InstructorPages> {
    INSTRUCTOR.get()
}

/// Returns the pages that a runbook's practice lab uses, or `None` in any other lab.
pub(super) fn practice_pages(lab: &Lab) -> Option<&'static InstructorPages> {
    instructor_pages().filter(|_| lab.is_runbook_practice())
}

/// Returns the chunk that generates `exercise`, unless it's an ordinary lesson.
pub(super) fn generator_chunk(exercise: Exercise) -> Option<Chunk> {
    match exercise.kind {
        ExerciseKind::Lesson => None,
        ExerciseKind::Drill(_) => Some(Chunk::Setup),
        ExerciseKind::Practice { .. } => Some(Chunk::Teaching),
    }
}

/// Generates `exercise` from its template. Returns `None` until its [`generator_chunk`] has loaded.
pub(super) fn instantiate(exercise: Exercise, lesson: Lesson) -> Option<Lesson> {
    match exercise.kind {
        ExerciseKind::Lesson => Some(lesson),
        ExerciseKind::Drill(_) => Some(GENERATE_DRILL.get()?(exercise, lesson)),
        ExerciseKind::Practice { .. } => (instructor_pages()?.practice_lesson)(exercise, lesson),
    }
}

/// Makes the code in [`Chunk::Cluster`] available.
pub fn register_cluster() {
    registry::register_first_stages();
    HAS_CLUSTER.set(true);
}

/// Makes the code in [`Chunk::Setup`] and [`Chunk::Cluster`] available.
pub fn register_setup() {
    register_cluster();
    registry::register_staging();
    GENERATE_DRILL.set(Some(Exercise::instantiate));
}

/// Makes the code that both shells share available.
fn register_lab() {
    registry::register_comparison();
    state::register_actions();
    SAVING.set(Some(storage::saving));
}

/// Makes the Linux programs in [`Chunk::Shell`] available and marks that chunk as loaded.
pub fn register_linux() {
    registry::register(LINUX_CODE);
    register_lab();
    HAS_LINUX.set(true);
}

/// Makes the Windows programs in [`Chunk::Shell`] available and marks that chunk as loaded.
pub fn register_windows() {
    registry::register(WINDOWS_CODE);
    register_lab();
    HAS_WINDOWS.set(true);
}

/// Makes the programs in [`Chunk::Tools`] available and marks that chunk as loaded.
pub fn register_tools() {
    // A download that finishes after `Chunk::Rest` must not replace the code that restores tools.
    if is_loaded(Chunk::Tools) {
        return;
    }
    registry::register(CMU_CODE);
    JOB_RUNNER.set(Some(effects::jobs));
}

/// Makes the programs in [`Chunk::Cli`] and [`Chunk::Tools`] available.
pub fn register_cli() {
    if is_loaded(Chunk::Cli) {
        return;
    }
    register_tools();
    registry::register(CLI_CODE);
    registry::register_password_scanner();
    HAS_CLI.set(true);
}

/// Makes the programs and pages in [`Chunk::Rest`] and all earlier chunks available.
pub fn register_rest() {
    if is_loaded(Chunk::Rest) {
        return;
    }
    register_setup();
    register_linux();
    register_windows();
    register_cli();
    registry::register(TOOL_CODE);
    registry::register(DEFERRED_TOOL_CODE);
    registry::register(OTHER_CODE);
    registry::register_review();
    SAVED.set(Some(&SAVED_LABS));
    LEARNER.set(Some(&LEARNER_PAGES));
}

/// Makes the programs and pages in every chunk available, including the instructor pages.
pub fn register_all() {
    register_rest();
    INSTRUCTOR.set(Some(&INSTRUCTOR_PAGES));
}
