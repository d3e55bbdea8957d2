//! Runs through every built-in lesson to check its solutions, its test scripts, and the feedback on
//! incomplete steps.

use dojo_classroom::authoring::{self, LessonTests};
use dojo_cluster::assets::Certificates;
use dojo_lab::{
    FIRST_TERMINAL, Input,
    course::{Exercise, StepState},
};
use dojo_lesson::Lesson;
use dojo_lesson::loader::LoadedLesson;

use super::common::{
    Failures, authored, current_situation, is_completed, load_lessons, step_state, step_tests,
    terminal_before,
};
use crate::support::{self, Terminal, lessons};

/// Returns the state in which a lesson must leave the cluster. A lesson that starts before
/// activation can end at any stage of setup, so it's checked only if it's listed here.
fn final_cluster_state(id: &str, initial_state: &str) -> Option<&'static str> {
    let entry = Exercise::find(id).unwrap().entry;
    Some(match entry.name() {
        "repair-old-type" | "repair-no-mode" => "CREATE_IN_PROGRESS",
        "plan-cluster" | "tear-down" => "NO CLUSTER",
        "create-cluster" | "verify-identity" | "repair-zone" | "repair-degraded" => "UNINITIALIZED",
        "repair-empty-csr" | "repair-stale-csr" | "repair-same-file" => "INITIALIZE_IN_PROGRESS",
        "create-and-initialize"
        | "install-and-configure"
        | "repair-closed-port"
        | "repair-trust-anchor"
        | "repair-no-address" => "INITIALIZED",
        "activate"
        | "activate-cloudhsm-cli"
        | "the-whole-road"
        | "repair-second-hsm"
        | "repair-not-activated"
        | "drill-activation"
        | "drill-cli-activation" => "ACTIVE",
        _ if initial_state == "ACTIVE" => "ACTIVE",
        _ => return None,
    })
}

fn assert_nothing_is_complete_at_the_start(mut terminal: Terminal, id: &str) {
    terminal.play(&["", "  "]);
    assert_eq!(terminal.completed_steps(), [""; 0], "{id}");
    assert_eq!(terminal.notes, [""; 0], "{id}");
}

/// Plays each step's solution, which must complete that step with its last line, and no other step.
fn assert_steps_complete_in_order(terminal: &mut Terminal, lesson: &Lesson) {
    let mut expected = Vec::new();
    for step in &lesson.steps {
        let name = format!("{}: {}", lesson.id, step.id);
        let current = terminal.lab.progress().unwrap().current(lesson).unwrap();
        assert_eq!(current.id, step.id, "{name}");
        assert_eq!(current_situation(terminal), None, "{name}");

        for line in &step.solution {
            let is_early = is_completed(terminal, &step.id);
            assert!(!is_early, "{name} was completed before {line}");
            terminal.play(&[line]);
        }
        terminal.attempt(&[""; 0]);

        expected.push(step.id.clone());
        expected.sort();
        assert_eq!(
            terminal.completed_steps(),
            expected,
            "{name}\n{}",
            terminal.screen
        );
    }
}

/// This should stay the only test that plays every guided lesson in a quick run.
#[test]
fn solutions_complete_every_step_in_order() {
    for lesson in load_lessons(lessons::all()) {
        let mut terminal = Terminal::lesson(&lesson.id);
        let final_state = final_cluster_state(&lesson.id, terminal.cluster_state());
        assert_nothing_is_complete_at_the_start(terminal.clone(), &lesson.id);
        assert_steps_complete_in_order(&mut terminal, &lesson);

        let mistake = terminal
            .notes
            .iter()
            .find(|id| lesson.note(id).unwrap().takeaway.is_some());
        assert_eq!(mistake, None, "the solution shouldn't count as a mistake");
        if let Some(expected) = final_state {
            assert_eq!(terminal.cluster_state(), expected, "{}", lesson.id);
        }
        assert!(terminal.lab.progress().unwrap().is_complete(&lesson));
    }
}

/// Runs the tests that `hsm-dojo lesson check` runs: alternatives, near misses, coach notes,
/// situations, routes, and answers. Shared notes and situations are tested in a sample of the lessons.
///
/// Two tests share the work, so this takes every other lesson, starting at `first`.
fn assert_lesson_tests_pass(first: usize) {
    let mut failures = Failures::default();
    let sampled = lessons::sampled();
    for entry in lessons::selected().into_iter().skip(first).step_by(2) {
        let text = support::course_file(entry.id).unwrap();
        let mut loaded = authoring::load_all(entry.id, &text)
            .unwrap()
            .into_iter()
            .find(|version| version.authored.lesson.id == entry.id)
            .unwrap();
        if entry.id == "set-up-cmu" {
            start_shared_examples_before(&mut loaded.authored, "prove");
        }

        let mut tests = LessonTests::new(
            &loaded,
            Some(Certificates::built_in().into()),
            Some(support::run_job),
        );
        tests.include_shared = sampled.contains(&entry);
        for failure in &tests.run_all().failures {
            failures.add_test(entry.id, failure);
        }
    }
    failures.assert_none();
}

/// The shared examples expect a client that works as soon as they connect, so in a lesson that sets
/// one up, they have to start at a later step.
fn start_shared_examples_before(authored: &mut LoadedLesson, step: &str) {
    let is_shared = |(_, line): &(_, &Option<usize>)| line.is_none();
    let notes = (authored.note_examples.iter_mut()).zip(&authored.lines.notes);
    let situations = (authored.situation_examples.iter_mut()).zip(&authored.lines.situations);
    let counterexamples = (authored.note_counterexamples.iter_mut())
        .zip(&authored.lines.notes)
        .flat_map(|(examples, line)| examples.iter_mut().map(move |it| (it, line)));
    for (example, _) in notes
        .chain(situations)
        .chain(counterexamples)
        .filter(is_shared)
    {
        if let Some(first) = example.first_mut().filter(|it| *it == "^connect") {
            *first = format!("^before {step}");
        }
    }
}

#[test]
fn even_lessons_pass_the_tests_in_their_files() {
    assert_lesson_tests_pass(0);
}

#[test]
fn odd_lessons_pass_the_tests_in_their_files() {
    assert_lesson_tests_pass(1);
}

#[test]
fn every_step_has_a_near_miss() {
    for authored in &authored(lessons::all()) {
        for (step, tests) in step_tests(authored) {
            assert!(!tests.near_misses.is_empty(), "{step} has no near miss");
        }
    }
}

#[test]
fn near_misses_get_feedback_on_what_is_missing() {
    let mut failures = Failures::default();
    for authored in &authored(lessons::sampled()) {
        for (step, tests) in step_tests(authored) {
            for near_miss in &tests.near_misses {
                let mut terminal = terminal_before(authored, step);
                terminal.attempt(near_miss);

                // Steps with an **I'm done** button aren't required to give feedback here.
                let needs_feedback = terminal
                    .lab
                    .current_step()
                    .is_some_and(|current| current.id == step && !current.needs_confirmation);
                let feedback = terminal.lab.step_feedback(FIRST_TERMINAL, true);
                if needs_feedback && feedback.is_empty() {
                    failures.add(
                        &terminal,
                        &format!("{step} gives no feedback for {near_miss:?}"),
                    );
                }
            }
        }
    }
    failures.assert_none();
}

#[test]
fn step_gives_no_feedback_until_it_is_attempted() {
    let mut terminal = Terminal::lesson("several-hsms");
    terminal.play(&["^before log-in"]);
    assert!(
        terminal.lab.step_feedback(FIRST_TERMINAL, false).is_empty(),
        "CMU's startup shouldn't count as an attempt at the next step"
    );

    terminal.play(&["loginHSM CO admin wrong-one"]);
    assert!(!terminal.lab.step_feedback(FIRST_TERMINAL, false).is_empty());
}

#[test]
fn cmu_failing_to_connect_counts_as_an_attempt() {
    let mut terminal = Terminal::lesson("activate-linux");
    terminal.play(&["^connect", "sudo /opt/cloudhsm/bin/configure -a 10.9.9.9"]);
    assert_eq!(terminal.lab.current_step().unwrap().id, "start-cmu");

    terminal
        .play(&["/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg"]);
    let missing = format!("{:?}", terminal.lab.step_feedback(FIRST_TERMINAL, false));
    assert!(
        missing.contains("haven't started"),
        "{missing}\n{}",
        terminal.screen
    );
}

#[test]
fn only_optional_steps_can_be_skipped() {
    let mut terminal = Terminal::lesson("activate-linux");
    terminal.play(&["^connect", "^start"]);
    assert_eq!(step_state(&terminal, "list-users"), StepState::Current);

    terminal.apply(Input::Skip("list-users".into()));
    assert_eq!(step_state(&terminal, "list-users"), StepState::Skipped);
    assert_eq!(step_state(&terminal, "log-in"), StepState::Current);

    terminal.apply(Input::Skip("log-in".into()));
    assert_eq!(
        step_state(&terminal, "log-in"),
        StepState::Current,
        "a required step can't be skipped"
    );

    terminal.play(&["^activate", "quit"]);
    assert_eq!(
        step_state(&terminal, "list-again"),
        StepState::Skipped,
        "completing a later step should skip an optional one"
    );
    let lesson = terminal.lab.lesson().unwrap();
    assert!(terminal.lab.progress().unwrap().is_complete(lesson));
}
