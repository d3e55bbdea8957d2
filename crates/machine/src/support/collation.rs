//! The order of texts in an English locale, as the C library of Amazon Linux 2 has it: letters and digits decide, then
//! capitals, and only then everything else.

use crate::kernel::context::ProgramContext;

/// The place of a text in that order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct CollationKey {
    letters: String,
    capitals: Vec<bool>,
    text: String,
}

/// Returns the place of a text.
pub fn place(text: &str) -> CollationKey {
    let letters = || {
        text.chars()
            .filter(|letter| letter.is_ascii_alphanumeric() || !letter.is_ascii())
    };
    CollationKey {
        letters: letters()
            .map(|letter| letter.to_ascii_lowercase())
            .collect(),
        capitals: letters()
            .map(|letter| letter.is_ascii_uppercase())
            .collect(),
        text: text.to_owned(),
    }
}

/// Returns true if a program orders texts by their bytes, because its variables say so.
pub fn is_by_bytes(context: &ProgramContext) -> bool {
    let locale = ["LC_ALL", "LC_COLLATE", "LANG"]
        .iter()
        .filter_map(|name| context.variable(name));
    let locale = locale.into_iter().find(|locale| !locale.is_empty());
    locale.is_some_and(|locale| locale == "POSIX" || locale.split('.').next() == Some("C"))
}

#[cfg(test)]
mod tests {
    use super::place;

    #[test]
    fn letters_come_before_capitals_and_these_before_the_rest() {
        let mut texts = ["b", "A", "a-c", "a", "ab", "Ab", "a b", "_a", "1", "é"];
        texts.sort_by_key(|text| place(text));
        assert_eq!(
            texts,
            ["1", "_a", "a", "A", "a b", "ab", "Ab", "a-c", "b", "é"]
        );
    }
}
