//! Decodes the bytes that a terminal sends into key presses.

use dojo_view::editing::Edit;

use super::keyboard::{Keyboard, KeyboardInput};

/// A stream of terminal input. Tests implement this to decode keys without a terminal.
pub(crate) trait ByteSource {
    /// Waits for the next byte. Returns `Err` if a signal arrives or the input ends first.
    fn next(&mut self) -> Result<u8, KeyboardInput>;
    /// Unreads a byte that turned out to belong to the next key.
    fn put_back(&mut self, byte: u8);
}

impl ByteSource for Keyboard {
    fn next(&mut self) -> Result<u8, KeyboardInput> {
        self.key_byte()
    }

    fn put_back(&mut self, byte: u8) {
        self.put_back(byte);
    }
}

/// The maximum size of a paste, in bytes.
pub(crate) const PASTE_BYTES_MAX: usize = 4 << 20;
/// The escape sequence that the terminal sends after pasted text in bracketed paste mode.
const PASTE_END: &[u8] = b"\x1b[201~";

/// A key press, named after its function in the line editor. The bindings follow Readline's.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Key {
    Character(char),
    /// Pasted text, which can contain several lines.
    Paste(String),
    /// A paste larger than [`PASTE_BYTES_MAX`]. None of its text is kept.
    OversizedPaste,
    Enter,
    Complete,
    Edit(Edit),
    PageUp,
    PageDown,
    /// The Up arrow or Ctrl-P, which recalls the previous history entry.
    HistoryPrevious,
    /// The Down arrow or Ctrl-N, which recalls the next history entry.
    HistoryNext,
    Clear,
    Search,
    /// Ctrl-G, which abandons a history search.
    Cancel,
    Suspend,
    Interrupt,
    /// Ctrl-D, which ends input on an empty line and otherwise deletes a character.
    EndOfInput,
    Unknown,
}

/// Waits for a complete key press. Returns `Err` if a signal arrives or the input ends first.
pub(crate) fn read(bytes: &mut impl ByteSource) -> Result<Key, KeyboardInput> {
    Ok(match bytes.next()? {
        b'\n' | b'\r' => Key::Enter,
        b'\t' => Key::Complete,
        0x08 | 0x7f => Key::Edit(Edit::Backspace),
        0x1b => return read_escape_sequence(bytes),
        // Adding 0x40 (`@`) converts a control character to its letter: 0x01 (Ctrl-A) becomes `A`.
        byte @ 0x00..=0x1f => match byte + b'@' {
            b'A' => Key::Edit(Edit::Home),
            b'B' => Key::Edit(Edit::Left),
            b'C' => Key::Interrupt,
            b'D' => Key::EndOfInput,
            b'E' => Key::Edit(Edit::End),
            b'F' => Key::Edit(Edit::Right),
            b'G' => Key::Cancel,
            b'K' => Key::Edit(Edit::CutToEnd),
            b'L' => Key::Clear,
            b'N' => Key::HistoryNext,
            b'P' => Key::HistoryPrevious,
            b'R' => Key::Search,
            b'U' => Key::Edit(Edit::CutToStart),
            b'W' => Key::Edit(Edit::CutToSpace),
            b'Y' => Key::Edit(Edit::Yank),
            b'Z' => Key::Suspend,
            _ => Key::Unknown,
        },
        first => Key::Character(read_character(first, bytes)?),
    })
}

/// Reads the rest of an escape sequence after its leading `ESC` byte.
fn read_escape_sequence(bytes: &mut impl ByteSource) -> Result<Key, KeyboardInput> {
    Ok(match bytes.next()? {
        b'[' => return read_control_sequence(bytes),
        b'O' => cursor_key(bytes.next()?, false),
        b'.' | b'_' => Key::Edit(Edit::LastArgument),
        b'b' => Key::Edit(Edit::WordLeft),
        b'd' => Key::Edit(Edit::CutWordAfter),
        b'f' => Key::Edit(Edit::WordRight),
        0x08 | 0x7f => Key::Edit(Edit::CutWordBefore),
        byte => {
            if byte.is_ascii_control() {
                // The user pressed Esc on its own, followed by another key such as Enter.
                bytes.put_back(byte);
            }
            Key::Unknown
        }
    })
}

/// Reads the rest of a control sequence after its leading `ESC [`.
fn read_control_sequence(bytes: &mut impl ByteSource) -> Result<Key, KeyboardInput> {
    let mut parameters = Vec::new();
    let final_byte = loop {
        match bytes.next()? {
            byte @ 0x40..=0x7e => break byte,
            byte @ 0x20..=0x3f => parameters.push(byte),
            byte => {
                bytes.put_back(byte);
                return Ok(Key::Unknown);
            }
        }
    };

    Ok(match (parameters.as_slice(), final_byte) {
        (b"200", b'~') => read_paste(bytes)?,
        (b"1" | b"7", b'~') => Key::Edit(Edit::Home),
        (b"4" | b"8", b'~') => Key::Edit(Edit::End),
        (b"3", b'~') => Key::Edit(Edit::Delete),
        (b"5", b'~') => Key::PageUp,
        (b"6", b'~') => Key::PageDown,
        (_, b'~') => Key::Unknown,
        // With a modifier such as Ctrl or Alt, there's a second parameter, as in `ESC [1;5D`.
        (parameters, final_byte) => cursor_key(final_byte, parameters.contains(&b';')),
    })
}

fn cursor_key(final_byte: u8, has_modifier: bool) -> Key {
    match final_byte {
        b'A' => Key::HistoryPrevious,
        b'B' => Key::HistoryNext,
        b'C' if has_modifier => Key::Edit(Edit::WordRight),
        b'C' => Key::Edit(Edit::Right),
        b'D' if has_modifier => Key::Edit(Edit::WordLeft),
        b'D' => Key::Edit(Edit::Left),
        b'F' => Key::Edit(Edit::End),
        b'H' => Key::Edit(Edit::Home),
        _ => Key::Unknown,
    }
}

/// Reads the rest of a bracketed paste, normalizing line endings to `\n`.
fn read_paste(bytes: &mut impl ByteSource) -> Result<Key, KeyboardInput> {
    let mut text = Vec::new();
    let mut is_oversized = false;
    while !text.ends_with(PASTE_END) {
        if text.len() == PASTE_BYTES_MAX + PASTE_END.len() {
            // Keep reading to the end marker so that the rest of the paste isn't treated as typing.
            is_oversized = true;
            text.drain(..PASTE_BYTES_MAX);
        }
        text.push(bytes.next()?);
    }
    if is_oversized {
        return Ok(Key::OversizedPaste);
    }

    text.truncate(text.len() - PASTE_END.len());
    Ok(Key::Paste(
        String::from_utf8_lossy(&text)
            .replace("\r\n", "\n")
            .replace('\r', "\n"),
    ))
}

/// Reads the rest of a UTF-8 character. An invalid sequence becomes U+FFFD, and the unexpected byte
/// is put back to be read as the next key.
fn read_character(first: u8, bytes: &mut impl ByteSource) -> Result<char, KeyboardInput> {
    let length = match first {
        0xc2..=0xdf => 2,
        0xe0..=0xef => 3,
        0xf0..=0xf4 => 4,
        _ => 1,
    };

    let mut text = vec![first];
    while text.len() < length {
        match bytes.next()? {
            byte @ 0x80..=0xbf => text.push(byte),
            byte => {
                bytes.put_back(byte);
                break;
            }
        }
    }

    Ok(str::from_utf8(&text)
        .ok()
        .and_then(|text| text.chars().next())
        .unwrap_or(char::REPLACEMENT_CHARACTER))
}

#[cfg(test)]
mod tests {
    use std::collections::VecDeque;

    use super::*;

    impl ByteSource for VecDeque<u8> {
        fn next(&mut self) -> Result<u8, KeyboardInput> {
            self.pop_front().ok_or(KeyboardInput::EndOfInput)
        }

        fn put_back(&mut self, byte: u8) {
            self.push_front(byte);
        }
    }

    fn keys(bytes: &[u8]) -> Vec<Key> {
        let mut bytes: VecDeque<u8> = bytes.iter().copied().collect();
        std::iter::from_fn(|| read(&mut bytes).ok()).collect()
    }

    #[test]
    fn decodes_characters_and_escape_sequences() {
        assert_eq!(
            keys(b"a\r\x7f\x12"),
            [
                Key::Character('a'),
                Key::Enter,
                Key::Edit(Edit::Backspace),
                Key::Search
            ]
        );
        assert_eq!(
            keys("é漢\u{1f600}".as_bytes()),
            ['é', '漢', '\u{1f600}'].map(Key::Character)
        );
        assert_eq!(
            keys(b"\x1b[A\x1bOB\x1b[3~\x1b[1;5D"),
            [
                Key::HistoryPrevious,
                Key::HistoryNext,
                Key::Edit(Edit::Delete),
                Key::Edit(Edit::WordLeft)
            ]
        );
        assert_eq!(
            keys(b"\x1b[99~\x1b[I\x1bz\x1d"),
            [const { Key::Unknown }; 4]
        );
        assert_eq!(
            keys(b"\x1b[200~a\r\nb\rc\x1b[201~\x04"),
            [Key::Paste("a\nb\nc".to_owned()), Key::EndOfInput]
        );
        assert_eq!(keys(b"\x1b[200~never ends"), []);
    }

    #[test]
    fn discards_an_oversized_paste_entirely() {
        let paste_of_length =
            |length| keys(&[b"\x1b[200~", &*vec![b'x'; length], PASTE_END, b"\r"].concat());
        assert!(
            paste_of_length(PASTE_BYTES_MAX)
                == [Key::Paste("x".repeat(PASTE_BYTES_MAX)), Key::Enter]
        );
        assert!(paste_of_length(PASTE_BYTES_MAX + 1) == [Key::OversizedPaste, Key::Enter]);
    }

    #[test]
    fn incomplete_sequence_does_not_swallow_the_next_key() {
        let replacement = Key::Character(char::REPLACEMENT_CHARACTER);
        assert_eq!(
            keys(b"\xff\xc3("),
            [
                replacement.clone(),
                replacement.clone(),
                Key::Character('(')
            ]
        );
        for start in [&b"\xc3"[..], b"\xe2\x82", b"\xf0"] {
            assert_eq!(
                keys(&[start, b"\r"].concat()),
                [replacement.clone(), Key::Enter]
            );
            assert_eq!(
                keys(&[start, b"\x03"].concat()),
                [replacement.clone(), Key::Interrupt]
            );
        }
        for start in [&b"\x1b"[..], b"\x1b[", b"\x1b[1;"] {
            assert_eq!(
                keys(&[start, b"\x03\r"].concat()),
                [Key::Unknown, Key::Interrupt, Key::Enter]
            );
        }
        assert_eq!(keys(b"\x1b\x1b[A"), [Key::Unknown, Key::HistoryPrevious]);
    }
}
