//! One search over the whole reference.
//!
//! A query can match in two ways. For everyday words, an entry has to contain most of the query.
//! For pasted output, the query has to contain most of a clause from one of the entry's messages,
//! or its error code. Either way, rare words count more than common ones.

mod index;
mod origin;
mod query;
mod score;
mod words;

use std::ptr;

use self::{index::INDEX, query::Query};
use super::{Article, Body, ErrorEntry, articles};

/// The size of the longest query. Front ends should say so when they get a longer one.
pub const QUERY_BYTES_MAX: usize = 1024 * 1024;

/// Results that score less than this share of the best one are dropped.
const CUTOFF: f32 = 0.3;

/// An entry that a search found.
#[derive(Clone, Copy, Debug)]
pub struct Match {
    article: &'static Article,
    is_similar: bool,
}

impl Match {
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

/// Like [`search`], but also says which entries are only similar to `text`.
pub fn find_matches(text: &str) -> Vec<Match> {
    let to_match = |article| Match {
        article,
        is_similar: false,
    };
    search(text).into_iter().map(to_match).collect()
}

/// Returns the entries that match `text`, best first. An entry's ID or link puts it at the top.
/// Text that's longer than [`QUERY_BYTES_MAX`] matches nothing.
pub fn search(text: &str) -> Vec<&'static Article> {
    search_among(text, &|_| true)
}

/// Like [`search`], but considers only the entries that `is_wanted` accepts.
pub fn search_among(text: &str, is_wanted: &dyn Fn(&Article) -> bool) -> Vec<&'static Article> {
    if text.len() > QUERY_BYTES_MAX {
        return Vec::new();
    }
    let text = text.trim();
    let mut found = Vec::from_iter(named(text));
    found.extend(articles().iter().filter(|it| has_syntax(it, text)));
    found.extend(ranked(&Query::parse(text), is_wanted));
    if let Some(Body::Error(error)) = found.first().map(|it| it.body) {
        found.extend(mentioned_command(text));
        found.extend(articles().iter().filter(|it| starts_with_error(it, error)));
        let lesson = error.practice.as_ref();
        found.extend(lesson.and_then(|id| Article::find(&format!("lesson/{id}"))));
    }

    let mut results: Vec<&Article> = Vec::new();
    for article in found {
        if is_wanted(article) && !results.iter().any(|other| ptr::eq(*other, article)) {
            results.push(article);
        }
    }
    results
}

fn named(text: &str) -> Option<&'static Article> {
    let path = text.split_once("#/reference/").map_or(text, |it| it.1);
    // A lesson's ID can be an everyday word or a command, such as `create-cluster`.
    Article::find(path).or_else(|| {
        articles()
            .iter()
            .find(|it| it.id == text && !matches!(it.body, Body::Lesson(_) | Body::Runbook))
    })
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

fn ranked(query: &Query, is_wanted: &dyn Fn(&Article) -> bool) -> Vec<&'static Article> {
    if query.weight <= 0.0 {
        return Vec::new();
    }
    let mut scored: Vec<_> = INDEX
        .documents
        .iter()
        .filter(|document| is_wanted(document.article))
        .map(|document| (score::score(document, query), document.article))
        .collect();
    scored.sort_by(|a, b| b.0.total_cmp(&a.0));
    let minimum = scored.first().map_or(0.0, |(best, _)| best * CUTOFF);
    scored.retain(|(score, _)| *score > minimum);
    scored.into_iter().map(|(_, article)| article).collect()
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
