//! Resolves one history reference. It names an earlier command, as in `!!` or `!ls`, and can then
//! select some of its words, as in `!!:2`.

use super::words;
use crate::shell::bash::{Bash, Halt, Version};

/// The characters that can select words without a colon.
const SELECTORS: [char; 5] = ['^', '$', '*', '%', '-'];

impl Bash {
    /// Resolves the reference at the start of `text`, which follows a `!`. Returns its replacement
    /// and the rest of the text. `closing` is a quote that ends the reference.
    pub(super) fn resolve_reference<'a>(
        &self,
        text: &'a str,
        closing: Option<char>,
        version: Version,
    ) -> Result<(String, &'a str), Halt> {
        if text.starts_with(['?', '#']) {
            return Err(unsupported_syntax());
        }
        let (event, selector) = if text.starts_with([':', '^', '$', '*', '%']) {
            ("!", text)
        } else {
            text.split_at(event_length(text, closing, version))
        };
        let command = self
            .find_event(event)
            .ok_or_else(|| Halt::Error(format!("!{event}: event not found")))?;

        let (replacement, rest) = if let Some(selector) = selector.strip_prefix(':') {
            select_words(command, selector, version)?
        } else if selector.starts_with(SELECTORS) {
            select_words(command, selector, version)?
        } else {
            (command.clone(), selector)
        };
        if rest.starts_with([':', '!']) || rest.starts_with("{!") {
            return Err(unsupported_syntax());
        }
        Ok((replacement, rest))
    }

    fn find_event(&self, event: &str) -> Option<&String> {
        if event == "!" {
            return self.history.back();
        }
        let index = match event.strip_prefix('-') {
            Some(digits) if count_digits(digits) > 0 => {
                self.history.len().checked_sub(digits.parse().ok()?)?
            }
            None if count_digits(event) > 0 => {
                let number: usize = event.parse().ok()?;
                number.checked_sub(self.history_offset)?.checked_sub(1)?
            }
            _ if event.is_empty() => return None,
            _ => self.history.iter().rposition(|it| it.starts_with(event))?,
        };
        self.history.get(index)
    }
}

/// Returns the length of the part of `text` that names a command.
fn event_length(text: &str, closing: Option<char>, version: Version) -> usize {
    if text.starts_with('!') {
        return 1;
    }
    let sign = usize::from(text.starts_with('-'));
    let rest = &text[sign..];
    let ends_prefix = |character| {
        " \t:;&()|<>".contains(character)
            || closing == Some(character)
            || (version == Version::V5_2 && SELECTORS.contains(&character))
    };
    match count_digits(rest) {
        0 => sign + rest.find(ends_prefix).unwrap_or(rest.len()),
        digits => sign + digits,
    }
}

/// Applies the selector at the start of `text`. Returns the selected words and the rest of the text.
fn select_words<'a>(
    command: &str,
    text: &'a str,
    version: Version,
) -> Result<(String, &'a str), Halt> {
    let (selector, rest) = text
        .split_at_checked(count_digits(text).max(1))
        .ok_or_else(unsupported_syntax)?;
    let words = words::split(command, version);
    // Real Bash rewrites the unquoted line breaks in a command before storing it.
    if words.contains(&"\n")
        || command.contains("\\\n")
        || (command.contains('\n') && command.contains('#'))
    {
        return Err(Halt::unsupported("selecting words from this history entry"));
    }
    let word = match selector {
        "*" => return Ok((words.get(1..).unwrap_or_default().join(" "), rest)),
        "$" => Some(words.last().unwrap_or(&command)),
        _ if rest.starts_with(['-', '*', '^']) => return Err(unsupported_syntax()),
        "^" => words.get(1),
        _ => words.get(
            selector
                .parse::<usize>()
                .map_err(|_| unsupported_syntax())?,
        ),
    };
    let colon = if selector == "^" { "" } else { ":" };
    let word = word.ok_or_else(|| Halt::Error(format!("{colon}{selector}: bad word specifier")))?;
    Ok(((*word).to_owned(), rest))
}

fn count_digits(text: &str) -> usize {
    text.bytes().take_while(u8::is_ascii_digit).count()
}

pub(crate) fn unsupported_syntax() -> Halt {
    Halt::unsupported("this form of history expansion")
}
