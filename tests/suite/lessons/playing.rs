//! Runs through every built-in lesson to check its solutions, its test scripts, and the feedback on
//! incomplete steps.

use hsm_dojo::{
    assets::Certificates,
    authoring::{self, LessonTests},
    course::Exercise,
    course::StepState,
    lab::{FIRST_TERMINAL, Input},
};

use super::common::{
    Failures, authored_lessons, current_situation, sampled_ids, sampled_lessons, selected_ids,
    selected_lessons, step_state, step_tests, terminal_before,
};
use crate::support::{self, Terminal};

#[test]
fn no_step_is_complete_at_the_start() {
    for lesson in selected_lessons() {
        let mut terminal = Terminal::lesson(&lesson.id);
        terminal.play(&["", "  "]);
        assert!(
            terminal.completed_steps().is_empty(),
            "{}: {:?}",
            lesson.id,
            terminal.completed_steps()
        );
        assert!(terminal.notes.is_empty());
    }
}

/// Returns the state in which a lesson must leave the cluster. A lesson that starts before
/// activation can end at any stage of setup, so it's checked only if it's listed here.
fn final_cluster_state(id: &str) -> Option<&'static str> {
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
        _ if Terminal::lesson(id).cluster_state() == "ACTIVE" => "ACTIVE",
        _ => return None,
    })
}

#[test]
fn solutions_complete_every_step_in_order() {
    for lesson in selected_lessons() {
        let mut terminal = Terminal::lesson(&lesson.id);
        let mut expected = Vec::new();
        for step in &lesson.steps {
            let current = terminal.lab.progress().unwrap().current(&lesson).unwrap();
            assert_eq!(current.id, step.id);

            terminal.attempt(&step.solution);
            expected.push(step.id.clone());
            let mut completed = terminal.completed_steps();
            completed.sort_by_key(|id| lesson.steps.iter().position(|step| step.id == *id));
            assert_eq!(completed, expected, "{}\n{}", lesson.id, terminal.screen);
        }

        let mistake = terminal
            .notes
            .iter()
            .find(|id| lesson.note(id).unwrap().takeaway.is_some());
        assert_eq!(mistake, None, "the solution shouldn't count as a mistake");
        if let Some(expected) = final_cluster_state(&lesson.id) {
            assert_eq!(terminal.cluster_state(), expected, "{}", lesson.id);
        }
        assert!(terminal.lab.progress().unwrap().is_complete(&lesson));
    }
}

#[test]
fn solutions_never_trigger_a_situation() {
    for lesson in selected_lessons() {
        let mut terminal = Terminal::lesson(&lesson.id);
        for step in &lesson.steps {
            assert_eq!(
                current_situation(&terminal),
                None,
                "{}: before {}",
                lesson.id,
                step.id
            );
            terminal.attempt(&step.solution);
        }
    }
}

/// Asserts that one group of `hsm-dojo lesson check` tests passes for every lesson. `run_group`
/// runs the group. Shared notes and situations are tested in a sample of the lessons.
fn assert_lesson_tests_pass(run_group: fn(&mut LessonTests)) {
    let mut failures = Failures::default();
    let sampled = sampled_ids();
    for id in selected_ids() {
        let text = support::course_file(&id).unwrap();
        let loaded = authoring::load_all(&id, &text)
            .unwrap()
            .into_iter()
            .find(|version| version.authored.lesson.id == id)
            .unwrap();

        let mut tests = LessonTests::new(
            &loaded,
            Some(Certificates::built_in().into()),
            Some(support::run_job),
        );
        tests.include_shared = sampled.contains(&id);
        run_group(&mut tests);
        for failure in &tests.failures {
            failures.add_test(&id, failure);
        }
    }
    failures.assert_none();
}

#[test]
fn alternatives_pass() {
    assert_lesson_tests_pass(|tests| tests.run_alternatives());
}

#[test]
fn near_misses_fail() {
    for authored in &authored_lessons() {
        for (step, tests) in step_tests(authored) {
            assert!(!tests.near_misses.is_empty(), "{step} has no near miss");
        }
    }
    assert_lesson_tests_pass(|tests| tests.run_near_misses());
}

#[test]
fn coach_notes_appear_for_their_examples_but_not_their_counterexamples() {
    assert_lesson_tests_pass(|tests| tests.run_notes());
}

#[test]
fn routes_complete_the_expected_steps() {
    assert_lesson_tests_pass(|tests| tests.run_routes());
}

#[test]
fn situations_are_detected_and_their_recovery_steps_work() {
    assert_lesson_tests_pass(|tests| tests.run_situations());
}

#[test]
fn near_misses_get_feedback_on_what_is_missing() {
    let mut failures = Failures::default();
    for authored in &sampled_lessons() {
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
