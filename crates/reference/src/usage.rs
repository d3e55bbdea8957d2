//! Finds the command reference's entries for the lines in a lesson's solution.

use dojo_base::clock::Era;
use dojo_cluster::{cloudhsm_cli, cmu, kmu};
use dojo_lesson::Lesson;

use crate::{Command, commands};

/// The tools that have their own prompt.
const INTERACTIVE: [&str; 3] = [cloudhsm_cli::PROGRAM, cmu::PROGRAM, kmu::PROGRAM];

/// Splits a line into words, and reduces each path to its file name.
pub fn words(line: &str) -> Vec<&str> {
    line.split([' ', '"', '\'', '[', ']', '`'])
        .filter_map(|word| word.trim_end_matches(".exe").rsplit(['/', '\\']).next())
        .filter(|word| !word.is_empty())
        .collect()
}

/// Returns the words of each tool command in a line, starting with the program's name.
pub fn invocations(line: &str) -> impl Iterator<Item = Vec<&str>> {
    line.split(['|', ';', '&', '(', ')', '\n'])
        .filter_map(|part| {
            let mut words = words(part);
            let is_program =
                |word: &&str| commands(Era::Y2026).iter().any(|it| it.program() == *word);
            let start = words.iter().position(is_program)?;
            let is_package = words[..start]
                .iter()
                .any(|it| ["rpm", "dnf", "yum"].contains(it));
            (!is_package).then(|| words.split_off(start))
        })
}

/// Finds the most specific entry for an invocation.
pub fn entry(words: &[&str]) -> Option<&'static Command> {
    let is_bare = words
        .get(1)
        .is_none_or(|it| *it == "interactive" || it.starts_with('-') || it.contains('.'));
    commands(Era::Y2026)
        .iter()
        .rev()
        .filter(|it| it.program() == words[0] && (is_bare || it.row.name != words[0]))
        .filter(|it| it.row.name.split(' ').all(|word| words.contains(&word)))
        .max_by_key(|it| {
            // In `info server 0`, the command is `info`, although `server` is one too.
            let is_first = words.get(1).copied() == it.row.name.split(' ').next();
            (!it.is_setup, is_first, it.row.name.len())
        })
}

/// Returns the commands in `lesson`'s solution that aren't in `known`, in order of first use.
pub fn taught(lesson: &Lesson, known: &[&'static Command]) -> Vec<&'static Command> {
    let mut found = Vec::new();
    let mut tool = "";
    for line in lesson.steps.iter().flat_map(|step| &step.solution) {
        // A line that names no program goes to the tool that was started last.
        let is_for_tool = !line.starts_with(['$', '>', '^']) && invocations(line).next().is_none();
        let line = format!("{} {line}", if is_for_tool { tool } else { "" });
        for command in invocations(&line).filter_map(|words| entry(&words)) {
            if command.is_setup && INTERACTIVE.contains(&command.program()) {
                tool = command.tool;
            }
            if !known.contains(&command) && !found.contains(&command) {
                found.push(command);
            }
        }
    }
    found
}
