//! Detects text that a character class might match in a real UTF-8 locale but not in `regex-lite`,
//! whose classes are ASCII-only.

use super::{expression::CLASSES, regex_tokens::Token};

/// Returns `true` if the named POSIX `class` might include a non-ASCII character in `text`.
pub fn might_match(class: &str, text: &str) -> bool {
    text.chars()
        .filter(|it| !it.is_ascii())
        .any(|it| match class {
            "space" | "blank" => it.is_whitespace(),
            "digit" | "xdigit" => it.is_numeric(),
            "alnum" | "alpha" | "lower" | "upper" => it.is_alphanumeric() || !is_common_symbol(it),
            _ => true,
        })
}

/// Returns the class that contains whatever a locale might sort between `first` and `last`.
pub fn range_class((first, last): (char, char)) -> &'static str {
    if first.is_ascii_digit() && last.is_ascii_digit() {
        "digit"
    } else {
        "alnum"
    }
}

/// Returns the classes that a set or an escape sequence such as `\w` depends on.
pub fn token_classes(token: &Token) -> Vec<&'static str> {
    let mut classes = CLASSES.to_vec();
    classes.retain(|name| token.symbol.contains(&format!("[:{name}:]")));
    classes.extend(token.symbol.contains("[:word:]").then_some("alnum"));
    classes.extend(token.symbol.contains("[:^").then_some("print"));

    let mut rest = token.symbol.chars();
    while rest.any(|it| it == '\\') {
        match rest.next() {
            Some('s' | 'S') => classes.push("space"),
            Some('d' | 'D') => classes.push("digit"),
            Some('w' | 'W' | 'b' | 'B' | '<' | '>') => classes.push("alnum"),
            _ => {}
        }
    }
    classes
}

/// Returns `true` for dashes, curly quotes, arrows, check marks, emoji, and similar characters.
fn is_common_symbol(character: char) -> bool {
    matches!(character, '\u{2010}'..='\u{2027}' | '\u{2190}'..='\u{21ff}' | '\u{2500}'..='\u{27bf}' | '\u{1f300}'..='\u{1faff}')
}
