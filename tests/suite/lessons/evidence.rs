//! Tests that built-in goals depend on what happened, and not on text that `echo` could print.

use std::collections::{BTreeMap, BTreeSet};

use dojo_classroom::authoring;
use dojo_lab::course;
use dojo_lesson::{Goal, Step};

use super::common::{is_completed, load_lessons};
use crate::support::{self, Terminal, lessons};

/// The guided steps that ask the learner to look something up. Only these can read the screen, and
/// any work that they also ask for needs a fact or a typed event.
const LOOKUPS: &[(&str, &str)] = &[
    ("automation", "script"),
    ("back-up-and-restore", "list copy check-target"),
    ("connect-an-application", "configure read-log in-the-cli"),
    ("first-key", "look"),
    ("hsm-failure", "compare verify"),
    ("import-key", "look"),
    ("key-on-one-hsm", "again"),
    ("key-quorum", "again"),
    ("key-store", "connect-store take-over"),
    ("pause-cluster", "check-backup final-backup"),
    ("plan-cluster", "cost"),
    ("read-logs", "deletion session client-log"),
    ("review-cluster", "zones rules private-keys retention"),
    ("shell-basics", "move owner read save"),
    ("tear-down", "inventory check-backup find-backup confirm"),
    ("two-factor", "lose"),
    ("upgrade-client", "baseline"),
];

/// The lookups that involve no work, so printing the right text can be enough.
const READING_ONLY: &[&str] = &[
    "back-up-and-restore check-target",
    "connect-an-application read-log",
    "hsm-failure verify",
    "pause-cluster final-backup",
    "plan-cluster cost",
    "read-logs session",
    "read-logs client-log",
    "review-cluster private-keys",
    "review-cluster retention",
    "shell-basics owner",
];

/// Returns the text that a step's goal and checkpoints look for on the screen.
fn expected_text(step: &Step) -> Vec<&str> {
    let goals = step
        .checkpoints
        .iter()
        .map(|it| &it.goal)
        .chain([&step.goal]);
    goals
        .flat_map(Goal::event_patterns)
        .filter(|pattern| pattern.name == "printed")
        .flat_map(|pattern| &pattern.fields)
        .map(|(_, text)| text.as_str())
        .collect()
}

#[test]
fn only_lookups_read_the_screen() {
    let allowed = BTreeMap::from_iter(LOOKUPS.iter().copied());
    let entries = course::catalog()
        .iter()
        .flat_map(|entry| [Some(entry), entry.unaided]);
    for entry in entries.flatten() {
        let steps = course::built_in(entry.id).unwrap().steps;
        let readers = steps.iter().filter(|step| !expected_text(step).is_empty());
        let ids: Vec<_> = readers.map(|step| step.id.as_str()).collect();
        assert_eq!(
            ids.join(" "),
            *allowed.get(entry.id).unwrap_or(&""),
            "{}: use a fact or a typed event instead of `printed`, or add the step to LOOKUPS",
            entry.id
        );
    }
}

#[test]
fn echo_completes_no_step_that_involves_work() {
    let mut fooled = BTreeSet::new();
    for lesson in load_lessons(lessons::selected()) {
        for step in &lesson.steps {
            let name = format!("{} {}", lesson.id, step.id);
            let texts = expected_text(step);
            if texts.is_empty() || READING_ONLY.contains(&name.as_str()) {
                continue;
            }
            let mut terminal = Terminal::before(&lesson.id, &step.id);
            let lines: Vec<_> = texts
                .iter()
                .map(|text| format!("$ echo '{text}'"))
                .collect();
            terminal.attempt(&lines);
            if is_completed(&terminal, &step.id) {
                fooled.insert(name);
            }
        }
    }
    assert!(fooled.is_empty(), "{fooled:#?}");
}

/// Returns a goal's requirements, which are the parts that have their own message.
fn requirements(goal: &Goal) -> Vec<String> {
    match goal {
        Goal::AllOf(goals) => goals.iter().flat_map(requirements).collect(),
        goal => Vec::from_iter(goal.first_message().map(dojo_lesson::plain_sentence)),
    }
}

/// Other tests play each shortcut and check that it gets its `feedback`.
#[test]
fn every_ticket_requirement_has_a_shortcut_that_fails_it() {
    let mut untested = BTreeSet::new();
    for entry in lessons::selected_unaided() {
        let checked = authoring::check(entry.id, &support::course_file(entry.guided_id()).unwrap());
        let mut versions = checked.all_versions().map(|version| &version.authored);
        let authored = versions.find(|it| it.lesson.id == entry.id).unwrap();
        let ticket = &authored.lesson.steps[0];
        let Goal::AllOf(conditions) = &ticket.goal else {
            panic!("{} has only one condition", entry.id);
        };
        let checkpoints = ticket.required_checkpoints(authored.lesson.revision);
        let checkpoints = checkpoints.map(|it| &it.goal);
        for message in conditions.iter().chain(checkpoints).flat_map(requirements) {
            // One host is enough, since the Linux and Windows versions share their conditions.
            let unaided = checked
                .all_versions()
                .filter(|it| it.authored.lesson.unaided);
            let mut tests = unaided
                .flat_map(|it| &it.authored.routes)
                .filter_map(|it| it.feedback.as_ref());
            if !tests.any(|feedback| message.contains(feedback)) {
                untested.insert(format!("{}: {message}", entry.id));
            }
        }
    }
    assert!(untested.is_empty(), "{untested:#?}");
}
