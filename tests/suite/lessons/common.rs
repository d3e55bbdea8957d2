//! Helpers for tests that run against every built-in lesson.

use dojo_lesson::loader::{LoadedLesson, StepTests};
use hsm_dojo::{
    authoring::TestFailure,
    course::{self, Exercise, Lesson, StepState},
    lab::FIRST_TERMINAL,
};

use crate::support::{self, Terminal, effort};

/// How many trailing screen lines to include in a failure report.
const SCREEN_TAIL_LINES: usize = 8;

/// Returns the IDs of the lessons to test. Setting `HSM_DOJO_LESSON` narrows them to one lesson.
pub fn selected_ids() -> Vec<String> {
    let mut ids: Vec<_> = course::lessons()
        .into_iter()
        .map(|lesson| lesson.id)
        .collect();
    if let Ok(only) = std::env::var("HSM_DOJO_LESSON") {
        ids.retain(|id| *id == only);
        assert!(
            !ids.is_empty(),
            "the manifest has no lesson with the ID {only}"
        );
    }
    ids
}

/// Returns `true` for any version of the two activation lessons.
pub fn is_activation(id: &str) -> bool {
    let name = Exercise::find(id).unwrap().entry.name();
    ["activate", "activate-cloudhsm-cli"].contains(&name)
}

/// Returns the lessons for the slowest tests: the activation lessons and a sample of the others, or
/// every lesson in `make test-long`.
pub fn sampled_ids() -> Vec<String> {
    let (mut ids, others): (Vec<_>, Vec<_>) =
        selected_ids().into_iter().partition(|id| is_activation(id));
    ids.extend(others.into_iter().step_by(effort::stride(5, 5)));
    ids
}

/// Loads the lessons in [`sampled_ids`] along with their test scripts.
pub fn sampled_lessons() -> Vec<LoadedLesson> {
    sampled_ids()
        .iter()
        .map(|id| support::load_authored(id).unwrap())
        .collect()
}

/// Loads the selected lessons along with their test scripts, which aren't compiled into the app.
pub fn authored_lessons() -> Vec<LoadedLesson> {
    selected_ids()
        .iter()
        .map(|id| support::load_authored(id).unwrap())
        .collect()
}

/// Loads a lesson from its source file.
pub fn load_lesson(id: &str) -> Lesson {
    Terminal::lesson(id).lab.lesson().unwrap().clone()
}

pub fn selected_lessons() -> Vec<Lesson> {
    selected_ids().iter().map(|id| load_lesson(id)).collect()
}

pub fn terminal_before(authored: &LoadedLesson, step: &str) -> Terminal {
    Terminal::before(&authored.lesson.id, step)
}

pub fn terminal_at_start(authored: &LoadedLesson) -> Terminal {
    terminal_before(authored, &authored.lesson.steps[0].id)
}

pub fn step_tests(authored: &LoadedLesson) -> impl Iterator<Item = (&str, &StepTests)> {
    authored
        .lesson
        .steps
        .iter()
        .map(|step| step.id.as_str())
        .zip(&authored.step_tests)
}

pub fn is_completed(terminal: &Terminal, step: &str) -> bool {
    terminal.lab.progress().unwrap().done().contains(step)
}

pub fn step_state(terminal: &Terminal, id: &str) -> StepState {
    let steps = terminal.lab.steps();
    let (_, state) = steps.into_iter().find(|(step, _)| step.id == id).unwrap();
    state
}

/// Returns the ID of the learner's current situation (a state in which the step's normal solution
/// won't work), or `None` if the learner is on track.
pub fn current_situation(terminal: &Terminal) -> Option<String> {
    let situation = terminal.lab.situation(FIRST_TERMINAL)?;
    Some(situation.id.clone())
}

/// Returns `true` if the learner is stuck in a situation that has no recovery steps.
pub fn is_dead_end(terminal: &Terminal) -> bool {
    terminal
        .lab
        .situation(FIRST_TERMINAL)
        .is_some_and(|situation| situation.recovery.is_empty())
}

/// Collects failures across lessons so that an author sees all of them in one run.
#[derive(Default)]
pub struct Failures(pub Vec<String>);

impl Failures {
    /// Records a failure, along with the lesson's ID and the last few lines of the screen.
    pub fn add(&mut self, terminal: &Terminal, message: &str) {
        let lesson = &terminal.lab.lesson().unwrap().id;
        let lines: Vec<_> = terminal.screen.lines().collect();
        let tail = lines[lines.len().saturating_sub(SCREEN_TAIL_LINES)..].join("\n  ");
        self.0.push(format!("{lesson}: {message}\n  {tail}"));
    }

    /// Records a failed test from lesson `id`, at the file and line that define it.
    pub fn add_test(&mut self, id: &str, failure: &TestFailure) {
        let source = support::course_source(id).unwrap();
        let error = source.error(failure.line, &failure.message);
        let screen = failure.screen.join("\n  ");
        self.0.push(format!("{error} (in {id})\n  {screen}"));
    }

    pub fn assert_none(&self) {
        assert!(
            self.0.is_empty(),
            "{} failures\n{}",
            self.0.len(),
            self.0.join("\n")
        );
    }
}
