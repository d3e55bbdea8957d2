//! Tests that guided lessons ask the learner to decide something, not only to paste commands.

use dojo_lab::course::{self, COURSES};
use dojo_lesson::{Block, Step};

/// Lessons that need fewer than two decisions, and why.
const EXCEPTIONS: [(&str, &str); 1] = [(
    "the-whole-road",
    "its one step after connecting is the whole job, with no commands",
)];

/// Returns `true` if the step asks a question, or leaves a command for the learner to compose.
/// Connecting and leaving a tool are too routine to count.
fn is_decision(step: &Step) -> bool {
    let shows_command =
        (step.text.0.iter()).any(|block| matches!(block, Block::Code(code) if !has_blank(code)));
    let needs_command = step.solution.iter().any(|line| {
        !line.starts_with(['>', '^']) && !line.starts_with("ssh ") && line.contains(' ')
    });
    step.question.is_some() || (needs_command && !shows_command)
}

/// Returns `true` if the learner has to fill in a part of `code`, such as `<number>`.
fn has_blank(code: &str) -> bool {
    let mut names = code
        .split('<')
        .skip(1)
        .filter_map(|rest| rest.split_once('>'));
    names.any(|(name, _)| !name.is_empty() && name.chars().all(char::is_alphabetic))
}

#[test]
fn every_guided_lesson_has_two_decisions() {
    let mut lacking = Vec::new();
    for lesson in COURSES.iter().flat_map(|course| course.lessons()) {
        let steps = course::built_in(lesson.linux.id).unwrap().steps;
        if steps.iter().filter(|step| is_decision(step)).count() < 2 {
            lacking.push(lesson.linux.id);
        }
    }
    assert_eq!(lacking, EXCEPTIONS.map(|(id, _)| id));
}

/// Run with `--nocapture` to see every course's share.
#[test]
fn at_most_half_of_the_steps_about_users_and_keys_only_paste() {
    for course in &COURSES {
        let steps: Vec<_> = (course.lessons().iter())
            .flat_map(|lesson| course::built_in(lesson.linux.id).unwrap().steps)
            .collect();
        let pasted = steps.iter().filter(|step| !is_decision(step)).count();
        println!(
            "{}: {pasted} of {} steps only paste",
            course.id,
            steps.len()
        );
        if ["manage-users", "work-with-keys"].contains(&course.id) {
            assert!(pasted * 2 <= steps.len(), "{}", course.id);
        }
    }
}
