//! Scores an entry against a query. Zero means no match, and the unit is one very rare word.

use std::ops::Add;

use super::{
    index::{Document, INDEX, Message, Word},
    keywords,
    origin::Origin,
    phrasing::Phrasing,
    query::Query,
};
use crate::Body;

/// A complete match, allowing for rounding.
pub(super) const ALL: f32 = 0.99;
/// The share of a message or a query that makes a match certain.
pub(super) const NEARLY_ALL: f32 = 0.9;
/// The share of a query, or of a clause, that has to match.
pub(super) const MOST: f32 = 0.75;
/// The share that's enough when the query is known to be about CloudHSM.
pub(super) const MUCH: f32 = 0.55;
/// The weight at which a clause identifies a message about CloudHSM.
const TELLING: f32 = 1.0;
/// The weight at which a clause identifies a message, whatever surrounds it.
pub(super) const UNMISTAKABLE: f32 = 1.9;
/// A message of common words counts if it has this many, and is a whole field of a log record.
const VERBATIM_WORDS_MIN: usize = 3;
/// A line that other problems print too ranks below one that identifies the error.
const GENERIC: f32 = 0.5;
/// An explanation ranks above the exercise that has the same words.
const EXERCISE: f32 = 0.75;
/// A command or term ranks above the errors that mention it.
const DEFINITION: f32 = 1.2;
/// An answer ranks above the errors and commands that share words with a person's question.
const ANSWER: f32 = 1.3;
/// A certain match ranks above a similar one that has as many words in common.
const CERTAIN: f32 = 1.5;

#[derive(Clone, Copy, Default)]
pub(super) struct Score {
    pub points: f32,
    /// Whether the query and one of the entry's headings or messages say the same thing.
    pub is_certain: bool,
}

impl Score {
    fn max(self, other: Self) -> Self {
        Self {
            points: self.points.max(other.points),
            is_certain: self.is_certain || other.is_certain,
        }
    }
}

impl Add for Score {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self {
            points: self.points + other.points,
            is_certain: self.is_certain || other.is_certain,
        }
    }
}

pub(super) fn score(document: &Document, query: &Query) -> Score {
    let messages = document.messages.iter().map(|it| message(it, query));
    let mut score = keywords::score(document, query) + messages.fold(Score::default(), Score::max);
    score.points += code(document, query);
    score.points *= match document.article.body {
        Body::Lesson(_) | Body::Runbook => EXERCISE,
        Body::Command(_) | Body::Term => DEFINITION,
        Body::Answer(_) if query.phrasing == Phrasing::Question => ANSWER,
        _ => 1.0,
    };
    if score.is_certain {
        score.points *= CERTAIN;
    }
    score
}

pub(super) fn best(scores: impl Iterator<Item = f32>) -> f32 {
    scores.fold(0.0, f32::max)
}

pub(super) fn required_share(query: &Query) -> f32 {
    if query.origin == Origin::CloudHsm {
        MUCH
    } else {
        MOST
    }
}

/// Scores a message that the query quotes, whatever else the query has.
fn message(message: &Message, query: &Query) -> Score {
    let clauses = &message.clauses;
    let mut quoted = 0.0;
    let mut longest = 0.0_f32;
    for clause in clauses {
        let found = quoted_weight(clause, query);
        let share = found / INDEX.weight(clause);
        if share >= required_share(query) {
            quoted += found * share;
            longest = longest.max(found * share);
        }
    }
    let share = quoted / INDEX.weight(clauses.iter().flatten()).max(f32::EPSILON);
    let length = clauses.iter().flatten().count();
    let is_whole = share > ALL && length > VERBATIM_WORDS_MIN;
    let is_match = match query.origin {
        Origin::CloudHsm => longest >= TELLING || (share >= MOST && quoted >= TELLING * MOST),
        // Other programs' errors often have part of a generic line.
        _ if message.is_generic && share < NEARLY_ALL => false,
        Origin::Elsewhere => longest >= UNMISTAKABLE,
        Origin::Unknown => {
            longest >= UNMISTAKABLE
                || (longest >= TELLING && quoted >= query.weight * MUCH)
                || (is_whole && longest >= TELLING * NEARLY_ALL)
        }
    };
    let is_whole_query = query.unknown_count == 0 && query.words.len() == length;
    let is_verbatim = query.origin != Origin::Elsewhere
        && (length >= VERBATIM_WORDS_MIN || is_whole_query)
        && clauses.iter().all(|it| query.clauses.contains(it));
    if !(is_match || is_verbatim) {
        return Score::default();
    }
    // A question can use a message's words by chance, and any program can print a few of them.
    let is_quotation = query.phrasing != Phrasing::Question || longest >= UNMISTAKABLE;
    let is_specific = query.origin == Origin::CloudHsm || quoted >= UNMISTAKABLE;
    let has_message = share >= NEARLY_ALL;
    let is_excerpt = quoted >= query.weight * NEARLY_ALL;
    let weight = if message.is_generic { GENERIC } else { 1.0 };
    Score {
        points: quoted * (0.5 + share) * weight,
        is_certain: is_quotation
            && is_specific
            && !message.is_generic
            && (has_message || is_excerpt),
    }
}

/// Returns the weight of the words that have the same neighbor in the query as in `clause`.
fn quoted_weight(clause: &[Word], query: &Query) -> f32 {
    let is_pair = |start: usize| matches!(clause[start..], [first, second, ..] if query.pairs.contains(&(first, second)));
    let is_quoted = |&index: &usize| match clause {
        [only] => query.words.contains(only),
        _ => is_pair(index) || is_pair(index.saturating_sub(1)),
    };
    INDEX.weight(
        (0..clause.len())
            .filter(is_quoted)
            .map(|index| &clause[index]),
    )
}

/// Returns `true` if the query is on topic and spells out the entry's own error code.
pub(super) fn has_exact_code(document: &Document, query: &Query) -> bool {
    let is_spelled_out = |code| query.identifiers.contains(&code);
    // Other products have a `USER_NOT_FOUND`, but not in a key store.
    let title = &document.headings[0];
    let shared = title.iter().filter(|word| query.words.contains(word));
    let is_on_topic = query.origin == Origin::CloudHsm || shared.count() * 2 > title.len();
    document.own_code.is_some_and(is_spelled_out) && is_on_topic
}

/// Scores an error code in the query. It counts double for the entry that's named after it.
fn code(document: &Document, query: &Query) -> f32 {
    if query.origin != Origin::CloudHsm {
        return 0.0;
    }
    let codes = document
        .codes
        .iter()
        .filter(|(code, _)| query.words.contains(code));
    best(codes.map(|(code, weight)| {
        let score = INDEX.rarity(*code).powi(2) * weight;
        if document.headings[0].contains(code) {
            score * 2.0
        } else {
            score
        }
    }))
}
