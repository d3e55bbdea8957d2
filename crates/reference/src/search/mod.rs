//! One search over the whole reference.
//!
//! A query can match in two ways. For everyday words, an entry has to contain most of the query.
//! For pasted output, the query has to contain most of a clause from one of the entry's messages,
//! or its error code. Either way, rare words count more than common ones.
//!
//! A match is certain if the query and one of the entry's headings or messages say the same thing,
//! unless that message is generic, or if the query has the entry's exact error code. Any other is
//! only similar. A person's own words can have typos and extra words, so their matches are followed
//! by the closest entries by BM25. A program's output is held to a stricter standard, so that
//! another product's error matches nothing.
//!
//! A course lesson is also found by its recap, questions, and step titles. A troubleshooting
//! scenario isn't, because they could give away its cause.
//!
//! # Fixing a search that misses
//!
//! Add a wording or a keyword to the entry in `static/errors/`, `static/commands/`, or
//! `static/answers/`. The first file in each directory describes the fields. Then add the query to
//! `tests/searches/lookups.tsv`, and run `cargo test -p dojo-reference lookup::`.
//!
//! Never tune the search or an entry on `tests/searches/held-out-questions.tsv`, which measures how
//! well the search answers new questions.

mod excerpt;
mod index;
mod keywords;
mod origin;
mod phrasing;
mod query;
mod relevance;
mod score;
mod spelling;
mod words;

use std::ptr;

pub use self::excerpt::matching_sentences;
use self::{index::INDEX, phrasing::Phrasing, query::Query};
use super::{Article, Body, ErrorEntry, articles};

/// The size of the longest query. Front ends should say so when they get a longer one.
pub const QUERY_BYTES_MAX: usize = 1024 * 1024;

/// Results that score less than this share of the best one are dropped.
const CUTOFF: f32 = 0.2;

/// Results that score less than this share of the best one are only similar.
const RUNNER_UP: f32 = 0.85;

/// An entry that a search found.
#[derive(Clone, Copy, Debug)]
pub struct Match {
    article: &'static Article,
    is_similar: bool,
}

impl Match {
    const fn similar(article: &'static Article) -> Self {
        Self {
            article,
            is_similar: true,
        }
    }

    /// Returns the entry.
    pub const fn article(&self) -> &'static Article {
        self.article
    }

    /// Returns `true` if the entry matches only in part, so it might be about something else.
    /// Front ends should say so.
    pub const fn is_similar(&self) -> bool {
        self.is_similar
    }
}

/// Returns the entries that `is_wanted` accepts and that match `text`, best first. An entry's ID or
/// link puts it at the top. Text that's longer than [`QUERY_BYTES_MAX`] matches nothing.
pub fn search(text: &str, is_wanted: &dyn Fn(&Article) -> bool) -> Vec<&'static Article> {
    let matches = matches_among(text, is_wanted);
    matches.iter().map(Match::article).collect()
}

/// [Searches](search) every entry, and also says which results are only similar to `text`.
pub fn find_matches(text: &str) -> Vec<Match> {
    matches_among(text, &|_| true)
}

fn matches_among(text: &str, is_wanted: &dyn Fn(&Article) -> bool) -> Vec<Match> {
    if text.len() > QUERY_BYTES_MAX {
        return Vec::new();
    }
    let text = text.trim();
    let commands = articles().iter().filter(|it| has_syntax(it, text));
    let exact = named(text).into_iter().chain(commands);
    let mut found = Vec::from_iter(exact.map(|article| Match {
        article,
        is_similar: false,
    }));
    let query = Query::parse(text);
    found.extend(ranked(&query, is_wanted));
    let closest = relevance::closest(&query, is_wanted);
    // An error's lessons come first only if it's certainly the right error.
    match found.first().map(|it| (it.article.body, it.is_similar)) {
        Some((Body::Error(error), false)) => {
            found.extend(related(error, text).chain(closest).map(Match::similar));
        }
        Some((Body::Error(error), true)) => {
            let others = closest.into_iter().chain(related(error, text));
            found.extend(others.map(Match::similar));
        }
        _ => found.extend(closest.into_iter().map(Match::similar)),
    }

    let mut results: Vec<Match> = Vec::new();
    for next in found {
        if is_wanted(next.article) && !results.iter().any(|it| ptr::eq(it.article, next.article)) {
            results.push(next);
        }
    }
    results
}

/// Iterates over the command that reported `error` in `text`, and the lessons about it.
fn related(error: &ErrorEntry, text: &str) -> impl Iterator<Item = &'static Article> {
    let scenarios = articles().iter().filter(|it| starts_with_error(it, error));
    let lesson = error.practice.as_ref();
    let lesson = lesson.and_then(|id| Article::find(&format!("lesson/{id}")));
    mentioned_command(text)
        .into_iter()
        .chain(scenarios)
        .chain(lesson)
}

fn named(text: &str) -> Option<&'static Article> {
    let path = text.split_once("#/reference/").map_or(text, |it| it.1);
    Article::find(path).or_else(|| {
        articles()
            .iter()
            .find(|it| it.id == text && !has_everyday_id(it))
    })
}

/// Returns `true` if the ID can be an everyday word or a command, such as `create-cluster`.
fn has_everyday_id(article: &Article) -> bool {
    matches!(
        article.body,
        Body::Lesson(_) | Body::Runbook | Body::Answer(_) | Body::Guide(_)
    )
}

/// Returns `true` if `text` is one of a command's options or hyphenated words.
fn has_syntax(article: &Article, text: &str) -> bool {
    let Body::Command(command) = article.body else {
        return false;
    };
    text.contains('-')
        && command
            .row
            .syntax
            .split([' ', '[', ']'])
            .any(|word| word == text)
}

fn ranked(query: &Query, is_wanted: &dyn Fn(&Article) -> bool) -> Vec<Match> {
    if query.weight <= 0.0 {
        return Vec::new();
    }
    let mut scored: Vec<_> = INDEX
        .documents
        .iter()
        .filter(|document| is_wanted(document.article))
        .map(|document| (score::score(document, query), document))
        .collect();
    scored.sort_by(|a, b| b.0.points.total_cmp(&a.0.points));
    let best = scored.first().map_or(0.0, |(score, _)| score.points);
    scored.retain(|(score, _)| score.points > best * CUTOFF);
    // Words that describe several errors equally well don't say which one someone has.
    let is_error = |article: &Article| matches!(article.body, Body::Error(_));
    let leaders = scored
        .iter()
        .filter(|(score, it)| score.points >= best * RUNNER_UP && is_error(it.article));
    let is_ambiguous = query.phrasing != Phrasing::Output && leaders.count() > 1;
    let matches = scored.into_iter().map(|(score, document)| {
        let article = document.article;
        let is_leader = score.points >= best * RUNNER_UP;
        let is_certain = score.is_certain && is_leader && !(is_ambiguous && is_error(article));
        // In a log, another line can say more than the code does.
        let is_named = score::has_exact_code(document, query)
            && (is_leader || query.phrasing != Phrasing::Output);
        Match {
            article,
            is_similar: !is_certain && !is_named,
        }
    });
    matches.collect()
}

fn starts_with_error(article: &Article, error: &ErrorEntry) -> bool {
    let Body::Lesson(lesson) = article.body else {
        return false;
    };
    lesson
        .symptom
        .is_some_and(|symptom| error.wordings.iter().any(|it| it.text.contains(symptom)))
}

/// Finds a command whose name is in `text` and can't be an ordinary word, such as `loginHSM`.
fn mentioned_command(text: &str) -> Option<&'static Article> {
    articles().iter().find(|article| {
        matches!(article.body, Body::Command(_))
            && article.title.contains(char::is_uppercase)
            && text.contains(&article.title)
    })
}
