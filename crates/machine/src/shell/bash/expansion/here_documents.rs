//! Parses words such as `$(cat <<EOF ... EOF)`.
//!
//! `brush-parser` finds the end of a substitution by matching quotes and parentheses, even inside a
//! here-document, where they're ordinary text. This module hides the document while it does that.

use brush_parser::{
    ParserOptions,
    word::{self, WordPiece, WordPieceWithSource},
};

use crate::shell::bash::parser::words;

/// Parses `word`, or returns `None` unless it has here-documents and all of them are inside command
/// substitutions.
pub fn parse(word: &str) -> Option<Vec<WordPieceWithSource>> {
    if !word.contains("<<") {
        return None;
    }
    let mut masked = mask_bodies(word);
    words::check(&masked).ok()?;
    let mut pieces = word::parse(&masked, &ParserOptions::default()).ok()?;
    restore_commands(&mut pieces, &mut masked, word)?;
    (masked == word).then_some(pieces)
}

/// Replaces the punctuation in each here-document, keeping every byte at the same offset.
fn mask_bodies(word: &str) -> String {
    let mut masked = String::with_capacity(word.len());
    let mut delimiter = None;
    for line in word.split_inclusive('\n') {
        if delimiter.is_some() {
            delimiter.take_if(|delimiter| *delimiter == line.trim_matches(['\t', '\n']));
            masked += &line.replace(|character: char| character.is_ascii_punctuation(), "_");
        } else {
            delimiter = line.split_once("<<").and_then(|(_, rest)| {
                let mut words = rest.split([' ', '\n', '\'', '"', '\\', ';', '|', '>']);
                let first = words.find(|word| !matches!(*word, "" | "-"))?;
                (!first.starts_with('<')).then(|| first.trim_start_matches('-'))
            });
            masked += line;
        }
    }
    masked
}

/// Copies each command substitution from `word` back into both `pieces` and `masked`.
fn restore_commands(
    pieces: &mut [WordPieceWithSource],
    masked: &mut String,
    word: &str,
) -> Option<()> {
    for piece in pieces {
        match &mut piece.piece {
            WordPiece::DoubleQuotedSequence(inner) => restore_commands(inner, masked, word)?,
            WordPiece::CommandSubstitution(command) => {
                let range = piece.start_index..piece.end_index;
                let source = word.get(range.clone())?;
                source
                    .strip_prefix("$(")?
                    .strip_suffix(')')?
                    .clone_into(command);
                masked.replace_range(range, source);
            }
            _ => {}
        }
    }
    Some(())
}
