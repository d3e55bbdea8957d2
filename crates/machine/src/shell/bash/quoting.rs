//! Quotes text so that Bash would read it back unchanged.

use std::fmt::Write;

use super::Version;

pub fn single(text: &str) -> String {
    format!("'{}'", text.replace('\'', "'\\''"))
}

/// Quotes text as `${name@Q}` does.
pub fn for_input(text: &str) -> String {
    if text.contains(char::is_control) {
        ansi_c(text)
    } else {
        single(text)
    }
}

/// Quotes a word for `set -x`, if it needs quotes.
pub fn for_trace(word: &str) -> String {
    if word.is_empty() || has_special_characters(word) {
        single(word)
    } else {
        word.to_owned()
    }
}

/// Quotes a value for `declare -p`.
pub fn for_listing(text: &str, version: Version) -> String {
    if version == Version::V5_2 && text.contains(char::is_control) {
        return ansi_c(text);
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
pub fn subscript(key: &str, version: Version) -> String {
    if key == "@" || has_special_characters(key) {
        for_listing(key, version)
    } else {
        key.to_owned()
    }
}

fn has_special_characters(text: &str) -> bool {
    text.starts_with(['~', '#']) || text.contains(|c| " \t\n'\"\\|&;()<>!{}*[?]^$`".contains(c))
}

fn ansi_c(text: &str) -> String {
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
            _ if character.is_ascii_control() => {
                _ = write!(quoted, "\\{:03o}", u32::from(character));
            }
            _ => quoted.push(character),
        }
    }
    quoted + "'"
}
