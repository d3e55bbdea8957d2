//! Quotes text so that Bash would read it back unchanged.

use std::fmt::Write;

use super::Version;

/// The characters that need quoting anywhere in a word.
const SPECIAL: &str = " \t\n'\"\\|&;()<>!{}*[?]^$`";

pub(crate) fn single(text: &str) -> String {
    format!("'{}'", text.replace('\'', "'\\''"))
}

/// Quotes text as `${name@Q}` does.
pub(crate) fn for_input(text: &str) -> String {
    if text.contains(char::is_control) {
        ansi_c(text, Version::V5_2)
    } else {
        single(text)
    }
}

/// Quotes text as `printf %q` does.
pub(crate) fn for_printf(text: &str, version: Version) -> String {
    if text.is_empty() {
        return single(text);
    }
    if text.contains(|character| is_unprintable(character, version)) {
        return ansi_c(text, version);
    }
    let mut quoted = String::new();
    for character in text.chars() {
        let needs_backslash = match character {
            '#' => quoted.is_empty(),
            '~' => version == Version::V5_2 && (quoted.is_empty() || quoted.ends_with([':', '='])),
            _ => character == ',' || SPECIAL.contains(character),
        };
        if needs_backslash {
            quoted.push('\\');
        }
        quoted.push(character);
    }
    quoted
}

/// Quotes a word for `set -x`, if it needs quotes.
pub(crate) fn for_trace(word: &str) -> String {
    if word.is_empty() || has_special_characters(word) {
        single(word)
    } else {
        word.to_owned()
    }
}

/// Quotes a value for `declare -p`.
pub(crate) fn for_listing(text: &str, version: Version) -> String {
    if version == Version::V5_2 && text.contains(char::is_control) {
        return ansi_c(text, version);
    }
    let mut quoted = String::from('"');
    for character in text.chars() {
        if "\"\\$`".contains(character) {
            quoted.push('\\');
        }
        quoted.push(character);
    }
    quoted + "\""
}

/// Quotes an array's key for `declare -p`, if it needs quotes.
pub(crate) fn subscript(key: &str, version: Version) -> String {
    if key == "@" || has_special_characters(key) {
        for_listing(key, version)
    } else {
        key.to_owned()
    }
}

fn has_special_characters(text: &str) -> bool {
    text.starts_with(['~', '#']) || text.contains(|c| SPECIAL.contains(c))
}

/// Bash 4.2 looks at one byte at a time, so it treats all non-ASCII text as unprintable.
fn is_unprintable(character: char, version: Version) -> bool {
    character.is_control() || (version == Version::V4_2 && !character.is_ascii())
}

fn ansi_c(text: &str, version: Version) -> String {
    let mut quoted = String::from("$'");
    for character in text.chars() {
        match character {
            '\x07' => quoted += "\\a",
            '\x08' => quoted += "\\b",
            '\t' => quoted += "\\t",
            '\n' => quoted += "\\n",
            '\x0b' => quoted += "\\v",
            '\x0c' => quoted += "\\f",
            '\r' => quoted += "\\r",
            '\x1b' => quoted += "\\E",
            '\\' | '\'' => quoted.extend(['\\', character]),
            _ if is_unprintable(character, version) => {
                for byte in character.encode_utf8(&mut [0; 4]).bytes() {
                    _ = write!(quoted, "\\{byte:03o}");
                }
            }
            _ => quoted.push(character),
        }
    }
    quoted + "'"
}

/// Returns `true` if `text` ends with a backslash that escapes whatever comes next.
pub(crate) fn ends_with_escape(text: &[u8]) -> bool {
    text.iter().rev().take_while(|byte| **byte == b'\\').count() % 2 == 1
}
