//! Unix-style line editing for a native `<input>`.
//!
//! Browsers measure caret positions in UTF-16 code units, so this module does too.

use dojo_base::text::find_placeholder;
use web_sys::HtmlInputElement;

use crate::web::browser;

/// A line-editing command, such as deleting to the start of the line (Ctrl-U).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Edit {
    DeleteToStart,
    DeleteToEnd,
    DeletePreviousWord,
    MoveToStart,
    MoveToEnd,
}

pub fn apply(input: &HtmlInputElement, edit: Edit) {
    let units: Vec<u16> = input.value().encode_utf16().collect();
    let caret = clamp_offset(input.selection_end().ok().flatten(), units.len());
    let (before, after) = units.split_at(caret);

    let (new_units, new_caret) = match edit {
        Edit::DeleteToStart => (after.to_vec(), 0),
        Edit::DeleteToEnd => (before.to_vec(), caret),
        Edit::DeletePreviousWord => {
            let start = last_word_start(before);
            ([&before[..start], after].concat(), start)
        }
        Edit::MoveToStart => (units.clone(), 0),
        Edit::MoveToEnd => (units.clone(), units.len()),
    };

    let text = String::from_utf16_lossy(&new_units);
    if text != input.value() {
        browser::set_input_value(input, &text);
    }
    place_caret(input, new_caret);
}

/// Replaces the input's text and moves the caret to the end.
pub fn set_line(input: &HtmlInputElement, text: &str) {
    browser::set_input_value(input, text);
    place_caret(input, text.encode_utf16().count());
}

/// Selects the line's first placeholder, such as `<YourPassword>`, so that typing replaces it.
pub fn select_placeholder(input: &HtmlInputElement) {
    let line = input.value();
    if let Some(range) = find_placeholder(&line) {
        let to_utf16 =
            |end: usize| u32::try_from(line[..end].encode_utf16().count()).unwrap_or(u32::MAX);
        // This fails only for input types that don't support selection.
        _ = input.set_selection_range(to_utf16(range.start), to_utf16(range.end));
    }
}

/// Returns the text before, inside, and after the selection. If nothing is selected, the line is
/// split at the caret.
pub fn split_at_selection(input: &HtmlInputElement) -> [String; 3] {
    let units: Vec<u16> = input.value().encode_utf16().collect();
    let start = clamp_offset(input.selection_start().ok().flatten(), units.len());
    let end = clamp_offset(input.selection_end().ok().flatten(), units.len()).max(start);
    [&units[..start], &units[start..end], &units[end..]].map(String::from_utf16_lossy)
}

/// Returns the line as it would read after inserting `text`. Doesn't change the input.
pub fn line_with_insertion(input: &HtmlInputElement, text: &str) -> String {
    let [before, _, after] = split_at_selection(input);
    before + text + &after
}

/// Inserts an ASCII character as if it had been typed, replacing any selection.
pub fn type_character(input: &HtmlInputElement, character: &str) {
    let start = input.selection_start().ok().flatten();
    let line = line_with_insertion(input, character);
    browser::set_input_value(input, &line);

    let end = line.encode_utf16().count();
    let caret = start.map_or(end, |start| {
        (start as usize).saturating_add(character.len()).min(end)
    });
    place_caret(input, caret);
}

pub fn has_selection(input: &HtmlInputElement) -> bool {
    input.selection_start().ok().flatten() != input.selection_end().ok().flatten()
}

/// Clamps a selection offset to `len`, the line's length. Returns `len` if `offset` is `None`.
fn clamp_offset(offset: Option<u32>, len: usize) -> usize {
    offset.map_or(len, |offset| (offset as usize).min(len))
}

fn place_caret(input: &HtmlInputElement, index: usize) {
    let index = u32::try_from(index).unwrap_or(u32::MAX);
    // This fails only for input types that don't support selection.
    _ = input.set_selection_range(index, index);
}

/// Returns the UTF-16 offset where the last word in `text` starts, ignoring trailing spaces.
fn last_word_start(text: &[u16]) -> usize {
    let is_space = |unit: &u16| *unit == u16::from(b' ');
    let word_end = text
        .iter()
        .rposition(|unit| !is_space(unit))
        .map_or(0, |last| last + 1);
    text[..word_end]
        .iter()
        .rposition(is_space)
        .map_or(0, |space| space + 1)
}
