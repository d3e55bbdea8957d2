//! Tells a person's own words from a program's output. Only a person's words can have typos and
//! small talk, so only they are matched loosely.

use super::words;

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

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Phrasing {
    /// A question, or a problem described in the first person.
    Question,
    /// A few words, which could be a topic or a short message.
    Phrase,
    Output,
}

impl Phrasing {
    pub fn of(text: &str) -> Self {
        if words::split(text).nth(WORDS_MAX).is_some()
            || OUTPUT_MARKS.iter().any(|mark| text.contains(mark))
        {
            return Self::Output;
        }
        let text = text.to_lowercase();
        let is_question = words::split(&text).enumerate().any(|(position, word)| {
            let word = word.split(['\'', '’']).next().unwrap_or(word);
            PERSONAL.contains(&word) || (position == 0 && OPENERS.contains(&word))
        });
        if is_question || text.ends_with('?') {
            Self::Question
        } else {
            Self::Phrase
        }
    }
}
