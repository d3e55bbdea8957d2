//! The keys of a terminal, decoded from the bytes that it sends.

use super::keyboard::{Keyboard, KeyboardInput};

/// Where the bytes of keys come from.
pub(crate) trait Bytes {
    /// Returns the next byte, or why there is none.
    fn next(&mut self) -> Result<u8, KeyboardInput>;
    /// Takes a byte back. It belongs to the next key.
    fn put_back(&mut self, byte: u8);
}

impl Bytes for Keyboard {
    fn next(&mut self) -> Result<u8, KeyboardInput> {
        self.key_byte()
    }

    fn put_back(&mut self, byte: u8) {
        self.put_back(byte);
    }
}

/// The largest paste that's accepted, in bytes.
pub(crate) const PASTE_BYTES_MAX: usize = 4 << 20;
/// End of a paste that the terminal marks.
const PASTE_END: &[u8] = b"\x1b[201~";

/// A key, named by what the line editor does with it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Key {
    Character(char),
    /// Pasted text, which may hold several lines.
    Paste(String),
    /// A paste over [`PASTE_BYTES_MAX`], which is discarded as a whole.
    OversizedPaste,
    Enter,
    Complete,
    Backspace,
    Delete,
    Left,
    Right,
    WordLeft,
    WordRight,
    Home,
    End,
    PageUp,
    PageDown,
    Older,
    Newer,
    CutToStart,
    CutToEnd,
    CutWordBefore,
    CutWordAfter,
    InsertCut,
    Clear,
    Search,
    Cancel,
    Suspend,
    Interrupt,
    /// Ctrl-D: the end of input on an empty line.
    EndOfInput,
    Unknown,
}

/// Reads a key, or returns why there is none.
pub(crate) fn read(bytes: &mut impl Bytes) -> Result<Key, KeyboardInput> {
    Ok(match bytes.next()? {
        b'\n' | b'\r' => Key::Enter,
        b'\t' => Key::Complete,
        0x08 | 0x7f => Key::Backspace,
        0x1b => return escape(bytes),
        byte @ 0x01..=0x1f => match byte + b'@' {
            b'A' => Key::Home,
            b'B' => Key::Left,
            b'C' => Key::Interrupt,
            b'D' => Key::EndOfInput,
            b'E' => Key::End,
            b'F' => Key::Right,
            b'G' => Key::Cancel,
            b'K' => Key::CutToEnd,
            b'L' => Key::Clear,
            b'N' => Key::Newer,
            b'P' => Key::Older,
            b'R' => Key::Search,
            b'U' => Key::CutToStart,
            b'W' => Key::CutWordBefore,
            b'Y' => Key::InsertCut,
            b'Z' => Key::Suspend,
            _ => Key::Unknown,
        },
        first => Key::Character(character(first, bytes)?),
    })
}

/// Reads the rest of a key that begins with escape.
fn escape(bytes: &mut impl Bytes) -> Result<Key, KeyboardInput> {
    Ok(match bytes.next()? {
        b'[' => return control_sequence(bytes),
        b'O' => arrow(bytes.next()?, false),
        b'b' => Key::WordLeft,
        b'd' => Key::CutWordAfter,
        b'f' => Key::WordRight,
        0x08 | 0x7f => Key::CutWordBefore,
        byte => {
            if byte.is_ascii_control() {
                // The escape key alone, and then another key, such as Enter.
                bytes.put_back(byte);
            }
            Key::Unknown
        }
    })
}

fn control_sequence(bytes: &mut impl Bytes) -> Result<Key, KeyboardInput> {
    let mut parameters = Vec::new();
    let last = loop {
        match bytes.next()? {
            byte @ 0x40..=0x7e => break byte,
            byte @ 0x20..=0x3f => parameters.push(byte),
            byte => {
                bytes.put_back(byte);
                return Ok(Key::Unknown);
            }
        }
    };
    Ok(match (parameters.as_slice(), last) {
        (b"200", b'~') => paste(bytes)?,
        (b"1" | b"7", b'~') => Key::Home,
        (b"4" | b"8", b'~') => Key::End,
        (b"3", b'~') => Key::Delete,
        (b"5", b'~') => Key::PageUp,
        (b"6", b'~') => Key::PageDown,
        (_, b'~') => Key::Unknown,
        // A modifier, such as Ctrl or Alt, is the second parameter.
        (parameters, last) => arrow(last, parameters.contains(&b';')),
    })
}

fn arrow(last: u8, modified: bool) -> Key {
    match last {
        b'A' => Key::Older,
        b'B' => Key::Newer,
        b'C' if modified => Key::WordRight,
        b'C' => Key::Right,
        b'D' if modified => Key::WordLeft,
        b'D' => Key::Left,
        b'F' => Key::End,
        b'H' => Key::Home,
        _ => Key::Unknown,
    }
}

/// Reads pasted text up to its end mark. Line breaks become `\n`.
fn paste(bytes: &mut impl Bytes) -> Result<Key, KeyboardInput> {
    let mut text = Vec::new();
    let mut is_oversized = false;
    while !text.ends_with(PASTE_END) {
        if text.len() == PASTE_BYTES_MAX + PASTE_END.len() {
            // Read on to the end mark, so that the rest isn't taken for typed keys.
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

/// Reads the rest of a character. Bytes that are no UTF-8 become U+FFFD, and what follows them is another key.
fn character(first: u8, bytes: &mut impl Bytes) -> Result<char, KeyboardInput> {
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

    impl Bytes for VecDeque<u8> {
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
    fn keys_are_decoded_from_their_bytes() {
        assert_eq!(
            keys(b"a\r\x7f\x12"),
            [Key::Character('a'), Key::Enter, Key::Backspace, Key::Search]
        );
        assert_eq!(
            keys("é漢\u{1f600}".as_bytes()),
            ['é', '漢', '\u{1f600}'].map(Key::Character)
        );
        assert_eq!(
            keys(b"\x1b[A\x1bOB\x1b[3~\x1b[1;5D"),
            [Key::Older, Key::Newer, Key::Delete, Key::WordLeft]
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
    fn a_paste_is_taken_whole_or_not_at_all() {
        let paste_of_length =
            |length| keys(&[b"\x1b[200~", &*vec![b'x'; length], PASTE_END, b"\r"].concat());
        assert!(
            paste_of_length(PASTE_BYTES_MAX)
                == [Key::Paste("x".repeat(PASTE_BYTES_MAX)), Key::Enter]
        );
        assert!(paste_of_length(PASTE_BYTES_MAX + 1) == [Key::OversizedPaste, Key::Enter]);
    }

    #[test]
    fn what_is_cut_off_takes_no_other_key_with_it() {
        let broken = Key::Character(char::REPLACEMENT_CHARACTER);
        assert_eq!(
            keys(b"\xff\xc3("),
            [broken.clone(), broken.clone(), Key::Character('(')]
        );
        for start in [&b"\xc3"[..], b"\xe2\x82", b"\xf0"] {
            assert_eq!(keys(&[start, b"\r"].concat()), [broken.clone(), Key::Enter]);
            assert_eq!(
                keys(&[start, b"\x03"].concat()),
                [broken.clone(), Key::Interrupt]
            );
        }
        for start in [&b"\x1b"[..], b"\x1b[", b"\x1b[1;"] {
            assert_eq!(
                keys(&[start, b"\x03\r"].concat()),
                [Key::Unknown, Key::Interrupt, Key::Enter]
            );
        }
        assert_eq!(keys(b"\x1b\x1b[A"), [Key::Unknown, Key::Older]);
    }
}
