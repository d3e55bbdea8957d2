//! Tells a person's own words from a program's output. Only a person's words can have typos and
//! small talk, so only they are matched loosely.

use super::{index::INDEX, words};

/// The most words that someone is likely to type.
const WORDS_MAX: usize = 40;

/// Punctuation and words that programs print but people rarely type.
const OUTPUT_MARKS: [&str; 9] = [": ", ":\n", "::", "[", "{", "=", "://", "Exception", "ERR"];

/// Words that make text a question wherever they are.
const PERSONAL: &[&str] = &[
    "how", "what", "whats", "why", "i", "im", "my", "me", "we", "our", "vs",
];

/// Words that make text a question if they come first.
const OPENERS: &[&str] = &[
    "are", "can", "do", "does", "is", "should", "when", "where", "which", "who", "will",
];

const AUXILIARIES: &[&str] = &[
    "are", "cannot", "could", "does", "has", "is", "must", "not", "was", "were",
];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Phrasing {
    /// A question, or a problem described in the first person.
    Question,
    /// A few words, which could be a topic or a short message.
    Phrase,
    Output,
}

impl Phrasing {
    pub(super) fn of(text: &str) -> Self {
        if words::split(text).nth(WORDS_MAX).is_some()
            || OUTPUT_MARKS.iter().any(|mark| text.contains(mark))
        {
            return Self::Output;
        }
        if is_worded_as_question(text) || text.ends_with('?') {
            Self::Question
        } else {
            Self::Phrase
        }
    }
}

/// Returns `true` if `text` has words that a person asks with. A question mark isn't enough,
/// because programs print those too.
pub(super) fn is_worded_as_question(text: &str) -> bool {
    let text = text.to_lowercase();
    words::split(&text).enumerate().any(|(position, word)| {
        let word = word.split(['\'', '’']).next().unwrap_or(word);
        PERSONAL.contains(&word) || (position == 0 && OPENERS.contains(&word))
    })
}

/// Returns `true` for a formal statement, which is how programs word their errors. People search
/// with commands and topics instead.
pub(super) fn is_statement(text: &str) -> bool {
    text.starts_with(char::is_uppercase)
        && words::split(text).any(|word| AUXILIARIES.contains(&word))
}

/// Returns `true` for a command such as "rotate a key": a verb that starts one of the reference's
/// titles, with an article somewhere after it, and no failure.
pub(super) fn is_request(text: &str) -> bool {
    let mut words = text.split(' ');
    let verb = words.next().unwrap_or_default().to_lowercase();
    INDEX.verbs.contains(&verb)
        && words.any(words::is_determiner)
        && !is_statement(text)
        && !text.contains("fail")
}
