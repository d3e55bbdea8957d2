//! Scores an entry against a query. Zero means no match, and the unit is one very rare word.

use super::{
    index::{Clause, Document, INDEX, MESSAGE, Word},
    origin::Origin,
    query::Query,
};
use crate::reference::Body;

/// A complete match, allowing for rounding.
const ALL: f32 = 0.99;
/// The share of a query, or of a clause, that has to match.
const MOST: f32 = 0.75;
/// The share that's enough when the query is known to be about CloudHSM.
const MUCH: f32 = 0.55;
/// The share at which an error is worth suggesting for a CloudHSM message that isn't listed.
const SOME: f32 = 0.3;
/// The weight at which a clause identifies a message about CloudHSM.
const TELLING: f32 = 1.0;
/// The weight at which a clause identifies a message, whatever surrounds it.
const UNMISTAKABLE: f32 = 1.9;
/// A message of common words counts if it has this many, and is a whole field of a log record.
const VERBATIM_WORDS_MIN: usize = 3;
/// An explanation ranks above the exercise that has the same words.
const EXERCISE: f32 = 0.75;
/// A command or term ranks above the errors that mention it.
const DEFINITION: f32 = 1.2;

pub(super) fn score(document: &Document, query: &Query) -> f32 {
    let messages = document.messages.iter().map(|it| message(it, query));
    let score = keywords(document, query) + best(messages) + code(document, query);
    match document.article.body {
        Body::Lesson(_) | Body::Runbook => score * EXERCISE,
        Body::Command(_) | Body::Term => score * DEFINITION,
        _ => score,
    }
}

fn best(scores: impl Iterator<Item = f32>) -> f32 {
    scores.fold(0.0, f32::max)
}

fn required_share(query: &Query) -> f32 {
    if query.origin == Origin::CloudHsm {
        MUCH
    } else {
        MOST
    }
}

/// Scores an entry that has most of the query's words, in any order.
fn keywords(document: &Document, query: &Query) -> f32 {
    if query.origin == Origin::Elsewhere {
        return 0.0;
    }
    let completions = query.completions.iter();
    let mut score = best(completions.filter_map(|word| document.words.get(word).copied()));
    let mut found = score.ceil();
    for (word, prominence) in &document.words {
        if query.words.contains(word) {
            found += INDEX.rarity(*word);
            score += INDEX.rarity(*word) * prominence;
        }
    }
    let heading = best(document.headings.iter().map(|it| heading(it, query)));
    let share = found / query.weight;
    // A long entry has many common words somewhere, so a partial match has to be prominent.
    let is_match = if heading > query.weight * MUCH {
        true
    } else if score >= found * MESSAGE * MOST {
        share >= required_share(query)
    } else {
        share > ALL
    };
    let is_similar_error = query.origin == Origin::CloudHsm
        && matches!(document.article.body, Body::Error(_))
        && score + heading >= UNMISTAKABLE
        && share >= SOME;
    if is_match || is_similar_error {
        (score + heading) * share
    } else {
        0.0
    }
}

/// Returns the weight that a title or keyword shares with the query, less if it has other words.
fn heading(words: &[Word], query: &Query) -> f32 {
    let found = INDEX.weight(words.iter().filter(|word| query.words.contains(word)));
    found.min(query.weight) * found / INDEX.weight(words).max(f32::EPSILON)
}

/// Scores a message that the query quotes, whatever else the query has.
fn message(clauses: &[Clause], query: &Query) -> f32 {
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
        Origin::Elsewhere => longest >= UNMISTAKABLE,
        Origin::Unknown => {
            longest >= UNMISTAKABLE
                || (longest >= TELLING && (is_whole || quoted >= query.weight * MUCH))
        }
    };
    let is_verbatim = query.origin != Origin::Elsewhere
        && length >= VERBATIM_WORDS_MIN
        && clauses.iter().all(|it| query.clauses.contains(it));
    if is_match || is_verbatim {
        quoted * (0.5 + share)
    } else {
        0.0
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
