//! Corrects a mistyped word.

use std::cmp::Reverse;

use super::index::{INDEX, Word};

/// Shorter words are a letter away from too many others.
const LETTERS_MIN: usize = 4;
/// A word of this length can have two mistakes.
const LONG_WORD: usize = 9;

/// Returns the word that `term` most likely stands for. Its first letter has to be right.
pub(super) fn correct(term: &str) -> Option<Word> {
    if term.len() < LETTERS_MIN || !term.bytes().all(|it| it.is_ascii_alphabetic()) {
        return None;
    }
    let term = term.to_ascii_lowercase();
    let mistakes_max = if term.len() < LONG_WORD { 1 } else { 2 };
    let initial = &term[..1];
    INDEX
        .spellings
        .range(initial.to_owned()..)
        .take_while(|(spelling, _)| spelling.starts_with(initial))
        .filter(|(spelling, _)| spelling.len().abs_diff(term.len()) <= mistakes_max)
        // Changing a letter of a short word usually makes another real word, as in "cake".
        .filter(|(spelling, _)| {
            term.len() > LETTERS_MIN || term.chars().all(|it| spelling.contains(it))
        })
        .map(|(spelling, word)| (strsim::osa_distance(&term, spelling), *word))
        .filter(|(mistakes, _)| *mistakes <= mistakes_max)
        .min_by_key(|(mistakes, word)| (*mistakes, Reverse(INDEX.count(*word))))
        .map(|(_, word)| word)
}
