//! Tests that guided lessons ask the learner to decide something, not only to paste commands.

use std::collections::BTreeSet;

use dojo_base::clock::Era;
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
fn about_half_of_the_steps_about_users_and_keys_only_paste() {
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
        let limit = match course.id {
            "manage-users" | "work-with-keys" => 50,
            "operate-with-cmu" => 55,
            _ => continue,
        };
        assert!(pasted * 100 <= steps.len() * limit, "{}", course.id);
    }
}

/// Returns the HSM tools' and AWS's subcommands in a step's code blocks, apart from quitting.
/// What an `aws` command with `--query` teaches is the query, so that's part of its name.
fn printed_subcommands(step: &Step) -> BTreeSet<String> {
    let lines = step.text.0.iter().flat_map(|block| match block {
        Block::Code(code) => code.lines().collect(),
        _ => Vec::new(),
    });
    let known = dojo_reference::commands(Era::Y2026).iter();
    let known = known.filter(|it| !it.is_setup || it.program().starts_with("configure"));
    let names: Vec<_> = known
        .filter(|it| it.tool != "openssl")
        .map(|it| it.row.name.as_str())
        .filter(|name| !["quit", "exit"].contains(name))
        .collect();
    lines
        .filter_map(|line| {
            let line = format!(" {} ", line.replace('/', " "));
            let in_line = names
                .iter()
                .filter(|name| line.contains(&format!(" {name} ")));
            let name = in_line.max_by_key(|name| name.len())?;
            let query = line
                .split("--query ")
                .nth(1)
                .and_then(|it| it.split(" --").next());
            Some(format!("{name} {}", query.unwrap_or_default().trim()))
        })
        .collect()
}

/// Run with `--nocapture` to see the steps.
#[test]
fn at_most_one_step_in_ten_prints_only_what_an_earlier_lesson_printed() {
    for course in &COURSES {
        let mut taught = BTreeSet::new();
        let mut repeats = Vec::new();
        let mut total = 0;
        for lesson in course.lessons() {
            let steps = course::built_in(lesson.linux.id).unwrap().steps;
            for step in &steps {
                let printed = printed_subcommands(step);
                if !printed.is_empty() && printed.is_subset(&taught) {
                    repeats.push(format!("{} {}", lesson.linux.id, step.id));
                }
            }
            total += steps.len();
            taught.extend(steps.iter().flat_map(printed_subcommands));
        }
        let summary = format!("{}: {} of {total}: {repeats:?}", course.id, repeats.len());
        println!("{summary}");
        assert!(!taught.is_empty(), "{summary}");
        assert!(repeats.len() * 10 <= total, "{summary}");
    }
}
