//! Detects text that a character class might match in a real UTF-8 locale but not in `regex-lite`,
//! whose classes are ASCII-only.

/// Returns `true` if the named POSIX `class` might include a non-ASCII character in `text`.
pub(crate) fn might_match(class: &str, text: &str) -> bool {
    text.chars()
        .filter(|it| !it.is_ascii())
        .any(|it| match class {
            "ascii" => false,
            "space" | "blank" => it.is_whitespace(),
            "digit" | "xdigit" => it.is_numeric(),
            "alnum" | "alpha" | "lower" | "upper" => it.is_alphanumeric() || !is_common_symbol(it),
            _ => true,
        })
}

/// Returns the class that contains whatever a locale might sort between `first` and `last`.
pub(crate) fn range_class((first, last): (char, char)) -> &'static str {
    if first.is_ascii_digit() && last.is_ascii_digit() {
        "digit"
    } else {
        "alnum"
    }
}

/// Returns `true` for dashes, curly quotes, arrows, check marks, emoji, and similar characters.
fn is_common_symbol(character: char) -> bool {
    matches!(character, '\u{2010}'..='\u{2027}' | '\u{2190}'..='\u{21ff}' | '\u{2500}'..='\u{27bf}' | '\u{1f300}'..='\u{1faff}')
}
