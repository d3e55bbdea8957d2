//! The `vi` commands that delete, change, copy, and paste text.

use std::ops::Range;

use super::{
    super::TextBuffer,
    motion::{self, Extent, Target},
};

/// The text that was most recently deleted or copied.
#[derive(Clone, Debug, Default)]
pub(super) struct Register {
    text: String,
    /// Whether `text` is whole lines. If so, it doesn't include the last newline.
    is_lines: bool,
}

/// Returns the text that `operator` (`d`, `c`, or `y`) selects with the motion `key`, or `None` if
/// that key isn't a motion. Repeating the operator, as in `dd`, selects whole lines.
pub(super) fn selection(
    buffer: &TextBuffer,
    operator: char,
    key: char,
    count: Option<usize>,
) -> Option<Target> {
    let cursor = buffer.cursor();
    if key == operator {
        return motion::target(buffer, 'j', Some(count.unwrap_or(1) - 1));
    }

    let mut target = motion::target(buffer, key, count)?;
    if key == 'w' {
        // A word motion doesn't take an operator onto the next line, and `cw` keeps the space
        // after the word.
        let word_end = buffer.skip_back(target.offset, char::is_whitespace);
        target.offset = if operator == 'c' && word_end > cursor {
            word_end
        } else {
            target.offset.min(buffer.line_at(word_end.max(cursor)).end)
        };
    }
    Some(target)
}

impl Register {
    /// Applies `operator` to the text between the cursor and `target`.
    pub(super) fn operate(&mut self, operator: char, target: Target, buffer: &mut TextBuffer) {
        let range = range_to(target, buffer);
        let is_lines = target.extent == Extent::Lines;
        if range.is_empty() && !is_lines {
            return;
        }
        let text = buffer.text()[range.clone()].to_owned();
        *self = Self { text, is_lines };

        match operator {
            'y' => buffer.move_to(buffer.cursor().min(target.offset)),
            'd' if is_lines => {
                // The last line has no newline of its own, so it takes the one before it.
                if range.end < buffer.text().len() {
                    buffer.cut(range.start..range.end + 1);
                } else {
                    buffer.cut(range.start.saturating_sub(1)..range.end);
                }
                buffer.move_to(motion::first_nonblank(buffer, buffer.cursor()));
            }
            _ => _ = buffer.cut(range),
        }
    }

    /// Pastes after the cursor or its line (`p`), or before it (`P`).
    pub(super) fn paste(&self, is_after: bool, buffer: &mut TextBuffer) {
        let line = buffer.line_at(buffer.cursor());
        if self.is_lines {
            let start = open_line(is_after, buffer);
            buffer.insert(&self.text);
            buffer.move_to(motion::first_nonblank(buffer, start));
        } else if !self.text.is_empty() {
            if is_after {
                buffer.move_to(buffer.next(buffer.cursor()).min(line.end));
            }
            buffer.insert(&self.text);
            buffer.move_to(buffer.previous(buffer.cursor()));
        }
    }
}

/// Adds an empty line below or above the cursor's line. Moves the cursor there and returns it.
pub(super) fn open_line(is_below: bool, buffer: &mut TextBuffer) -> usize {
    let line = buffer.line_at(buffer.cursor());
    buffer.move_to(if is_below { line.end } else { line.start });
    buffer.insert("\n");
    if !is_below {
        buffer.move_to(line.start);
    }
    buffer.cursor()
}

fn range_to(target: Target, buffer: &TextBuffer) -> Range<usize> {
    let start = buffer.cursor().min(target.offset);
    let end = buffer.cursor().max(target.offset);
    match target.extent {
        Extent::Exclusive => start..end,
        Extent::Inclusive => start..buffer.next(end),
        Extent::Lines => buffer.line_at(start).start..buffer.line_at(end).end,
    }
}
