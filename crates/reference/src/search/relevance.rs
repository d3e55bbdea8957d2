//! Ranks entries with BM25, which no single word can veto. It finds the answer to a whole sentence,
//! but it finds something for almost any text, so its results are only ever similar.

use dojo_lab::course::Course;

use super::{
    index::{Document, INDEX},
    keywords::NAMED,
    origin::Origin,
    phrasing::Phrasing,
    query::Query,
    score::MUCH,
};
use crate::{Article, Body};

/// BM25's `k1`: how long a word keeps counting as an entry repeats it.
const SATURATION: f32 = 2.0;
/// BM25's `b`: how much a long entry is discounted.
const LENGTH_DISCOUNT: f32 = 0.4;

/// The weight of the entries that were written to answer a question.
const ANSWER: f32 = 1.25;
/// The weight of the entries that have many words but rarely answer a question.
const SPECIALIZED: f32 = 0.6;
const SPECIALIZED_GUIDES: [&str; 4] = [
    "lesson-format",
    "lesson-reference",
    "stable-names",
    "hosting",
];

const RESULTS_MAX: usize = 5;
/// Results that score less than this share of the best one are dropped.
const CUTOFF: f32 = 0.3;

/// Returns the entries that have the most in common with a person's own words, best first.
pub(super) fn closest(
    query: &Query,
    is_wanted: &dyn Fn(&Article) -> bool,
) -> Vec<&'static Article> {
    if !could_be_ours(query) {
        return Vec::new();
    }
    let mut scored: Vec<_> = INDEX
        .documents
        .iter()
        .filter(|document| is_wanted(document.article))
        .filter(|document| !could_be_a_message(query) || names_subject(document, query))
        .map(|it| (bm25(it, query) * weight(it.article), it.article))
        .filter(|(points, _)| *points > 0.0)
        .collect();
    scored.sort_by(|a, b| b.0.total_cmp(&a.0));
    let best = scored.first().map_or(0.0, |(points, _)| *points);
    scored.retain(|(points, _)| *points >= best * CUTOFF);
    scored.truncate(RESULTS_MAX);
    scored.into_iter().map(|(_, article)| article).collect()
}

/// Returns `false` for a program's output, and for text with too many words that no entry has.
fn could_be_ours(query: &Query) -> bool {
    match query.origin {
        _ if query.phrasing == Phrasing::Output => false,
        Origin::CloudHsm => true,
        // Fewer than a third of the words are unknown.
        Origin::Unknown => query.unknown_count * 2 < query.words.len(),
        Origin::Elsewhere => false,
    }
}

/// Returns `true` for a few words that don't mention CloudHSM, such as "No space left on device."
fn could_be_a_message(query: &Query) -> bool {
    query.origin == Origin::Unknown && query.phrasing == Phrasing::Phrase && !query.is_request
}

/// Returns `true` if the query has several words of a title or keyword, and either has all of it or
/// shares much with the entry. A formal statement has to be mostly an error's title or keyword.
fn names_subject(document: &Document, query: &Query) -> bool {
    if query.is_statement && !matches!(document.article.body, Body::Error(_)) {
        return false;
    }
    let shared = query
        .words
        .iter()
        .filter(|it| document.words.contains_key(it));
    let has_much = INDEX.weight(shared) >= query.weight * MUCH;
    let length = query.words.len() + query.unknown_count;
    document.headings.iter().any(|heading| {
        let count = query.words.iter().filter(|it| heading.contains(it)).count();
        let is_whole = count > 1 && count == heading.len();
        if query.is_statement {
            is_whole && count * 2 > length
        } else {
            is_whole || (count > 1 && has_much)
        }
    })
}

fn bm25(document: &Document, query: &Query) -> f32 {
    let relative_length = document.length / INDEX.average_length();
    let damping = SATURATION * (1.0 - LENGTH_DISCOUNT + LENGTH_DISCOUNT * relative_length);
    let scores = query.words.iter().filter_map(|word| {
        let frequency = document.frequencies.get(word)?;
        let saturated = frequency * (SATURATION + 1.0) / (frequency + damping);
        Some(INDEX.inverse_frequency(*word) * saturated)
    });
    let boost = if document.is_named_by(&query.words) {
        NAMED
    } else {
        1.0
    };
    scores.sum::<f32>() * boost
}

fn weight(article: &Article) -> f32 {
    match article.body {
        Body::Answer(_) | Body::Manual => ANSWER,
        Body::Error(_) => SPECIALIZED,
        Body::Lesson(lesson) if Course::of(lesson).is_none() => SPECIALIZED,
        Body::Guide(section) if SPECIALIZED_GUIDES.contains(&section.guide().id()) => SPECIALIZED,
        _ => 1.0,
    }
}
