//! Reads integer arguments the way Bash's built-ins do.

use std::str::FromStr;

/// Allows any ASCII whitespace before the number, but only spaces and tabs after it. A number from
/// a file with Windows line endings is therefore invalid.
pub(crate) fn parse_integer<T: FromStr>(text: &str) -> Result<T, T::Err> {
    text.trim_start_matches([' ', '\t', '\n', '\x0b', '\x0c', '\r'])
        .trim_end_matches([' ', '\t'])
        .parse()
}
