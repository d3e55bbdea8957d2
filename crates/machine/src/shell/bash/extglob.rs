//! Finds extended patterns such as `@(a|b)`. `brush-parser` always accepts them, but outside of
//! `[[ ... ]]`, Bash does only if `extglob` is already on when it reads the command.

use super::{
    parser::words::{self, Context, Piece},
    script::{Assignment, Step},
};
use crate::shell::{pattern::count_groups, redirection::Redirection};

pub const NOTICE: &str = "A pattern such as @(a|b) is a syntax error unless an earlier line has \
    run shopt -s extglob. To negate a subshell, put a space after the !.";

pub fn is_required(steps: &[Step]) -> bool {
    steps.iter().any(|step| match step {
        Step::Command(command) => {
            let assignments = command.assignments.iter().chain(&command.arrays);
            has_extended_pattern(&command.words)
                || has_extended_pattern(assignments.flat_map(assigned_words))
                || has_extended_pattern(command.redirections.iter().filter_map(target))
        }
        Step::For { words, .. } => words.as_deref().is_some_and(has_extended_pattern),
        Step::Case { patterns, .. } => has_extended_pattern(patterns.iter().map(|(word, _)| word)),
        Step::Pipeline(scripts) => scripts.iter().any(|script| is_required(script)),
        Step::Subshell(script, redirections) | Step::Group(script, redirections) => {
            is_required(script) || has_extended_pattern(redirections.iter().filter_map(target))
        }
        Step::DefineFunction(_, script) => is_required(script),
        _ => false,
    })
}

fn assigned_words(assignment: &Assignment) -> impl Iterator<Item = &String> {
    let elements = assignment.elements.iter().flatten();
    elements.map(|(_, word)| word).chain([&assignment.value])
}

fn target(redirection: &Redirection) -> Option<&String> {
    match redirection {
        Redirection::Read(word)
        | Redirection::Write { file: word, .. }
        | Redirection::HereString(word) => Some(word),
        Redirection::Duplicate { .. } | Redirection::HereDocument { .. } => None,
    }
}

fn has_extended_pattern<'a>(words: impl IntoIterator<Item = &'a String>) -> bool {
    let opens_group = |text: &str| count_groups(text) > 0;
    words
        .into_iter()
        // A process substitution is checked when its own command is parsed.
        .filter(|word| opens_group(word) && !word.starts_with(['<', '>']))
        .flat_map(|word| words::parse(word, Context::Word).unwrap_or_default())
        .any(|piece| matches!(piece, Piece::Text(text) if opens_group(text)))
}
