//! The `vi` commands that move the cursor. An operator such as `d` uses them to select text.

use super::super::TextBuffer;

/// Where a motion ends, and how much text it selects for an operator.
#[derive(Clone, Copy)]
pub(super) struct Target {
    pub offset: usize,
    pub extent: Extent,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Extent {
    /// Up to the target, but not including it.
    Exclusive,
    /// Up to and including the character at the target.
    Inclusive,
    /// Every line from the cursor's to the target's.
    Lines,
}

/// Returns the target of the motion `key`, or `None` if that key isn't a motion. The key `g` stands
/// for `gg`.
pub(super) fn target(buffer: &TextBuffer, key: char, count: Option<usize>) -> Option<Target> {
    let cursor = buffer.cursor();
    let line = buffer.line_at(cursor);
    let repeat = |step: &dyn Fn(usize) -> usize| {
        let mut offset = cursor;
        for _ in 0..count.unwrap_or(1) {
            match step(offset) {
                next if next == offset => break,
                next => offset = next,
            }
        }
        offset
    };
    let (offset, extent) = match key {
        'h' => (
            repeat(&|at| buffer.previous(at).max(line.start)),
            Extent::Exclusive,
        ),
        'l' | ' ' => (
            repeat(&|at| buffer.next(at).min(line.end)),
            Extent::Exclusive,
        ),
        '0' => (line.start, Extent::Exclusive),
        '^' => (first_nonblank(buffer, cursor), Extent::Exclusive),
        '$' => (line.end, Extent::Exclusive),
        'w' => (repeat(&|at| next_word(buffer, at)), Extent::Exclusive),
        'b' => (repeat(&|at| previous_word(buffer, at)), Extent::Exclusive),
        'e' => (
            repeat(&|at| word_end(buffer, buffer.next(at))),
            Extent::Inclusive,
        ),
        'j' => (repeat(&|at| line_below(buffer, at)), Extent::Lines),
        'k' => (repeat(&|at| line_above(buffer, at)), Extent::Lines),
        'g' => (line_number(buffer, count.unwrap_or(1)), Extent::Lines),
        'G' => (
            line_number(buffer, count.unwrap_or(usize::MAX)),
            Extent::Lines,
        ),
        _ => return None,
    };
    Some(Target { offset, extent })
}

/// Returns the first character of line `number`, counting from 1, or of the last line.
pub(super) fn line_number(buffer: &TextBuffer, number: usize) -> usize {
    let newlines = buffer.text().match_indices('\n');
    let last = newlines.take(number.saturating_sub(1)).last();
    first_nonblank(buffer, last.map_or(0, |(offset, _)| offset + 1))
}

/// Returns the first character after the indentation on the line that contains `offset`.
pub(super) fn first_nonblank(buffer: &TextBuffer, offset: usize) -> usize {
    buffer.skip_forward(buffer.line_at(offset).start, |c| c == ' ' || c == '\t')
}

/// Returns the last character of the word at or after `offset`.
fn word_end(buffer: &TextBuffer, offset: usize) -> usize {
    let start = buffer.skip_forward(offset, char::is_whitespace);
    buffer.previous(skip_word(buffer, start))
}

fn line_below(buffer: &TextBuffer, offset: usize) -> usize {
    let end = buffer.line_at(offset).end;
    if end == buffer.text().len() {
        offset
    } else {
        end + 1
    }
}

fn line_above(buffer: &TextBuffer, offset: usize) -> usize {
    let start = buffer.line_at(offset).start;
    start.checked_sub(1).unwrap_or(offset)
}

/// A word is a run of letters, digits, and underscores, or a run of punctuation.
fn is_same_word(first: char, other: char) -> bool {
    let is_name = |c: char| c.is_alphanumeric() || c == '_';
    !first.is_whitespace() && !other.is_whitespace() && is_name(first) == is_name(other)
}

fn skip_word(buffer: &TextBuffer, offset: usize) -> usize {
    match buffer.text()[offset..].chars().next() {
        Some(first) => buffer.skip_forward(offset, |c| is_same_word(first, c)),
        None => offset,
    }
}

fn next_word(buffer: &TextBuffer, offset: usize) -> usize {
    buffer.skip_forward(skip_word(buffer, offset), char::is_whitespace)
}

fn previous_word(buffer: &TextBuffer, offset: usize) -> usize {
    let end = buffer.skip_back(offset, char::is_whitespace);
    match buffer.text()[..end].chars().next_back() {
        Some(last) => buffer.skip_back(end, |c| is_same_word(last, c)),
        None => end,
    }
}
