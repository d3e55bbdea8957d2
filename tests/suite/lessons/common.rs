//! Helpers for tests that run against every built-in lesson.

use dojo_classroom::authoring::TestFailure;
use dojo_lab::{
    FIRST_TERMINAL,
    course::{Counter, Entry, StepState},
};
use dojo_lesson::{
    Lesson, Step,
    loader::{LoadedLesson, StepTests},
};

use crate::support::{self, Terminal};

/// How many trailing screen lines to include in a failure report.
const SCREEN_TAIL_LINES: usize = 8;

/// Loads lessons along with their test scripts, which aren't compiled into the app.
pub(super) fn authored(entries: Vec<&Entry>) -> Vec<LoadedLesson> {
    let load = |entry: &Entry| support::load_authored(entry.id).unwrap();
    entries.into_iter().map(load).collect()
}

/// Loads lessons from their source files.
pub(super) fn load_lessons(entries: Vec<&Entry>) -> Vec<Lesson> {
    let lessons = authored(entries).into_iter();
    lessons.map(|authored| authored.lesson).collect()
}

pub(super) fn terminal_before(authored: &LoadedLesson, step: &str) -> Terminal {
    Terminal::before(&authored.lesson.id, step)
}

pub(super) fn terminal_at_start(authored: &LoadedLesson) -> Terminal {
    terminal_before(authored, &authored.lesson.steps[0].id)
}

pub(super) fn step_tests(authored: &LoadedLesson) -> impl Iterator<Item = (&str, &StepTests)> {
    authored
        .lesson
        .steps
        .iter()
        .map(|step| step.id.as_str())
        .zip(&authored.step_tests)
}

pub(super) fn is_completed(terminal: &Terminal, step: &str) -> bool {
    terminal.lab.progress().unwrap().done().contains(step)
}

pub(super) fn step_state(terminal: &Terminal, id: &str) -> StepState {
    let steps = terminal.lab.steps();
    let (_, state) = steps.into_iter().find(|(step, _)| step.id == id).unwrap();
    state
}

/// Returns the ID of the learner's current situation (a state in which the step's normal solution
/// won't work), or `None` if the learner is on track.
pub(super) fn current_situation(terminal: &Terminal) -> Option<String> {
    let situation = terminal.lab.situation(FIRST_TERMINAL)?;
    Some(situation.id.clone())
}

/// Returns `true` if the learner is stuck in a situation that has no recovery steps.
fn is_dead_end(terminal: &Terminal) -> bool {
    terminal
        .lab
        .situation(FIRST_TERMINAL)
        .is_some_and(|situation| situation.recovery.is_empty())
}

/// Names every dead end that the learner is in at `step`. The lab shows only the first situation
/// that applies, so a dead end can be hidden by an open prompt until **Show me** closes it.
fn dead_ends(terminal: &Terminal, step: &Step) -> Vec<String> {
    let situations = &terminal.lab.lesson().unwrap().situations;
    situations
        .iter()
        .filter(|it| it.recovery.is_empty() && (it.steps.is_empty() || it.steps.contains(&step.id)))
        .filter(|it| it.when.is_met(&terminal.scene(), &|_| false))
        .map(|it| it.id.clone())
        .collect()
}

/// Runs **Show me**, and counts how often there was a reason that it couldn't complete a step.
#[derive(Default)]
pub(super) struct Demonstrations {
    completed: usize,
    excused: usize,
    failures: Failures,
}

impl Demonstrations {
    /// Demonstrates `step`, and returns `true` if that completes it. `context` is what was typed
    /// before, for the failure report.
    pub(super) fn run(&mut self, terminal: &mut Terminal, step: &Step, context: &[String]) -> bool {
        if is_dead_end(terminal) {
            self.excused += 1;
            return false;
        }
        let earlier_dead_ends = dead_ends(terminal, step);
        let earlier_damage = terminal.lab.damage();
        terminal.follow_guide(step);
        if is_completed(terminal, &step.id) {
            self.completed += 1;
            return true;
        }

        let lab = &terminal.lab;
        let lesson = lab.lesson().unwrap();
        // **Show me** doesn't repair the learner's damage, but it must not add any.
        let is_held_back = lab.is_held_back()
            && lab.damage().iter().all(|damage| {
                !lab.is_blocked_by(damage) || earlier_damage.iter().any(|it| it.is_same_as(damage))
            });
        let situation = current_situation(terminal).unwrap_or_default();
        let is_expected = earlier_dead_ends.contains(&situation);
        // During cluster setup, a random line can become the CA key's passphrase. **Show me** can't
        // know that passphrase, so it stops and lets the learner type it.
        let needs_passphrase =
            lesson.client == "none" && lab.tally().get(Counter::CustomPassphrases) > 0;
        if is_held_back || is_expected || needs_passphrase {
            self.excused += 1;
        } else {
            let message = format!(
                "the guide didn't complete {} after {context:?}\n  situation: {situation:?}\n  \
                 damage before: {earlier_damage:?}\n  unmet: {:?}",
                step.id,
                lab.unmet_conditions(FIRST_TERMINAL, true)
            );
            self.failures.add(terminal, &message);
        }
        false
    }

    /// Asserts that nothing failed, and that most demonstrations needed no excuse.
    pub(super) fn assert_succeeded(&self) {
        self.failures.assert_none();
        let Self {
            completed, excused, ..
        } = *self;
        println!("{completed} completed, {excused} excused");
        assert!(
            completed >= excused,
            "{completed} completed, but {excused} excused"
        );
    }
}

/// Collects failures across lessons so that an author sees all of them in one run.
#[derive(Default)]
pub(super) struct Failures(pub Vec<String>);

impl Failures {
    /// Records a failure, along with the lesson's ID and the last few lines of the screen.
    pub(super) fn add(&mut self, terminal: &Terminal, message: &str) {
        let lesson = &terminal.lab.lesson().unwrap().id;
        let lines: Vec<_> = terminal.screen.lines().collect();
        let tail = lines[lines.len().saturating_sub(SCREEN_TAIL_LINES)..].join("\n  ");
        self.0.push(format!("{lesson}: {message}\n  {tail}"));
    }

    /// Records a failed test from lesson `id`, at the file and line that define it.
    pub(super) fn add_test(&mut self, id: &str, failure: &TestFailure) {
        let source = support::course_source(id).unwrap();
        let error = source.error(failure.line, &failure.message);
        let screen = failure.screen.join("\n  ");
        self.0.push(format!("{error} (in {id})\n  {screen}"));
    }

    pub(super) fn assert_none(&self) {
        assert!(
            self.0.is_empty(),
            "{} failures\n{}",
            self.0.len(),
            self.0.join("\n")
        );
    }
}
