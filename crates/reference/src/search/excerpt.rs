//! Picks the sentence of a guide's section that has the most in common with a query.

use std::collections::BTreeSet;

use super::{
    Match,
    index::{INDEX, Word},
    query::Query,
    words,
};
use crate::{Body, guides::GuideSection};

/// Returns one item for each of `matches`: the closest sentence to `text` if the entry is a guide's
/// section and any sentence shares a word with it. Code is in backticks.
///
/// This reads the guides' full text, so the web app may call it only from code that loads on demand.
pub fn matching_sentences(text: &str, matches: &[Match]) -> Vec<Option<String>> {
    let mut query = None;
    let sentence = |found: &Match| match found.article.body {
        // A link asks for the whole section.
        Body::Guide(section) if !text.contains(&found.article.path()) => {
            closest_sentence(section, query.get_or_insert_with(|| Query::parse(text)))
        }
        _ => None,
    };
    matches.iter().map(sentence).collect()
}

fn closest_sentence(section: &GuideSection, query: &Query) -> Option<String> {
    let heading = words_of(section.heading());
    let scored = section.sentences().into_iter().map(|sentence| {
        let shared = &words_of(&sentence) & &query.words;
        // The result already shows its heading, so the query's other words come first.
        let points = (
            INDEX.weight(shared.difference(&heading)),
            INDEX.weight(&shared),
        );
        (points, sentence)
    });
    // Reversing makes the earliest sentence win a tie.
    let ((_, points), sentence) = scored
        .rev()
        .max_by(|(a, _), (b, _)| a.0.total_cmp(&b.0).then(a.1.total_cmp(&b.1)))?;
    (points > 0.0).then_some(sentence)
}

fn words_of(text: &str) -> BTreeSet<Word> {
    let terms = words::terms(text).into_iter();
    terms
        .filter_map(|term| INDEX.vocabulary.get(&words::normalize(term)?).copied())
        .collect()
}
