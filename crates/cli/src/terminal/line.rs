//! Lays out the line editor's text on the screen.

use dojo_base::text::{escape_bidi, escape_control};
use unicode_width::UnicodeWidthChar;

/// A position on the screen, relative to the first column of the prompt.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Position {
    pub row: usize,
    pub column: usize,
}

impl Position {
    pub(crate) fn next_row(self) -> Self {
        Self {
            row: self.row + 1,
            column: 0,
        }
    }
}

/// Escapes control and bidirectional formatting characters for display, but keeps newlines.
pub(crate) fn escape(text: &str) -> String {
    escape_bidi(text)
        .split('\n')
        .map(escape_control)
        .collect::<Vec<_>>()
        .join("\n")
}

/// Returns where the cursor ends up after printing `text` on a screen that's `columns` wide,
/// starting from the first column.
pub(crate) fn position_after(text: &str, columns: usize) -> Position {
    let mut position = Position::default();
    for character in text.chars() {
        if character == '\n' {
            position = position.next_row();
            continue;
        }
        let width = character.width().unwrap_or(0);
        if position.column + width > columns {
            position = position.next_row();
        }
        position.column += width;
    }

    if position.column >= columns {
        position.next_row()
    } else {
        position
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn positions_wrap_at_the_screen_width() {
        for (text, row, column) in [
            ("", 0, 0),
            ("abc", 0, 3),
            ("abcd", 1, 0),
            ("abcde", 1, 1),
            ("abc漢", 1, 2),
            ("a\nb", 1, 1),
            ("e\u{301}", 0, 1),
        ] {
            assert_eq!(
                position_after(text, 4),
                Position { row, column },
                "{text:?}"
            );
        }
    }
}
