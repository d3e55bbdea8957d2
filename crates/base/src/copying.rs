//! The mistakes that come from copying a command out of a web page or a document.

use serde::{Deserialize, Serialize};

/// Something in a line that the learner probably didn't mean to enter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CopyMistake {
    /// The line starts with a prompt, such as `$` or `aws-cloudhsm>`.
    #[default]
    Prompt,
    /// A line at Command Prompt starts with PowerShell's `&` operator.
    CallOperator,
    /// Quotation marks around a password became part of it.
    QuotedPassword,
    /// A typographic quotation mark or apostrophe replaced a straight one.
    CurlyQuote,
    /// A typographic dash replaced one or two hyphens.
    LongDash,
    /// A nonbreaking or invisible space looks like an ordinary space, or like nothing.
    NonbreakingSpace,
}

impl CopyMistake {
    /// Classifies a character that word processors substitute for an ASCII one.
    pub const fn of_character(character: char) -> Option<Self> {
        match character {
            '\u{2018}'..='\u{201f}' => Some(Self::CurlyQuote),
            '\u{2010}'..='\u{2015}' | '\u{2212}' => Some(Self::LongDash),
            '\u{a0}' | '\u{2007}' | '\u{200b}' | '\u{202f}' | '\u{feff}' => {
                Some(Self::NonbreakingSpace)
            }
            _ => None,
        }
    }

    /// Checks a password as the HSM receives it, after the tool has removed any quoting.
    pub fn in_password(password: &str) -> Option<Self> {
        let is_quote = |character| {
            matches!(character, '"' | '\'')
                || Self::of_character(character) == Some(Self::CurlyQuote)
        };
        if password
            .strip_prefix(is_quote)
            .is_some_and(|rest| rest.ends_with(is_quote))
        {
            return Some(Self::QuotedPassword);
        }
        password.chars().find_map(Self::of_character)
    }
}
