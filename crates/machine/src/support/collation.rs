//! Sorts strings the way Amazon Linux 2's C library does in an English locale.
//!
//! Strings are compared by their letters and digits first, then by case, and only then by their
//! other characters.

use crate::kernel::context::ProgramContext;

/// A sort key that orders strings as an English locale does. The fields are compared in order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct CollationKey {
    /// The string in lowercase, keeping only its letters, digits, and non-ASCII characters.
    folded: String,
    /// Whether each character in `folded` was originally uppercase.
    is_uppercase: Vec<bool>,
    text: String,
}

impl CollationKey {
    /// Returns `false` if the order depends on punctuation or non-ASCII characters, which the key
    /// only approximates.
    pub(crate) fn compares_exactly_with(&self, other: &Self) -> bool {
        // Unlike other punctuation, `$` isn't ignored.
        if self.text.contains('$') || other.text.contains('$') {
            return self == other;
        }
        let mut pairs = self.folded.chars().zip(other.folded.chars());
        match pairs.find(|(left, right)| left != right) {
            Some((left, right)) => left.is_ascii() && right.is_ascii(),
            None => {
                self.folded != other.folded
                    || self.text.eq_ignore_ascii_case(&other.text)
                    || self.text.starts_with(&other.text)
                    || other.text.starts_with(&self.text)
            }
        }
    }
}

/// Returns the key for sorting `text` in an English locale.
pub(crate) fn collation_key(text: &str) -> CollationKey {
    let significant = text
        .chars()
        .filter(|c| c.is_ascii_alphanumeric() || !c.is_ascii());
    CollationKey {
        folded: significant
            .clone()
            .map(|c| c.to_ascii_lowercase())
            .collect(),
        is_uppercase: significant.map(|c| c.is_ascii_uppercase()).collect(),
        text: text.to_owned(),
    }
}

/// Returns `true` if the environment selects the C or POSIX locale, which sorts by byte value.
pub(crate) fn uses_byte_order(context: &ProgramContext) -> bool {
    is_byte_order_locale(&select_locale("LC_COLLATE", |name| context.variable(name)))
}

/// Returns the locale for a `category` such as `LC_COLLATE`, using `variable` to read the settings.
pub(crate) fn select_locale(category: &str, variable: impl Fn(&str) -> Option<String>) -> String {
    ["LC_ALL", category, "LANG"]
        .into_iter()
        .filter_map(variable)
        .find(|locale| !locale.is_empty())
        .unwrap_or_else(|| "C".to_owned())
}

/// Returns `true` for `C`, `POSIX`, and variants such as `C.UTF-8`.
pub(crate) fn is_byte_order_locale(locale: &str) -> bool {
    locale == "POSIX" || locale.split('.').next() == Some("C")
}

#[cfg(test)]
mod tests {
    use super::collation_key;

    #[test]
    fn sorts_by_letters_then_case_then_punctuation() {
        let mut texts = ["b", "A", "a-c", "a", "ab", "Ab", "a b", "_a", "1", "é"];
        texts.sort_by_key(|text| collation_key(text));
        assert_eq!(
            texts,
            ["1", "_a", "a", "A", "a b", "ab", "Ab", "a-c", "b", "é"]
        );
    }
}
