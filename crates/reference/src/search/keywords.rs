//! Scores an entry by the words that it shares with a query, in any order.

use super::{
    index::{DETAIL, Document, INDEX, MESSAGE, Word},
    origin::Origin,
    phrasing::Phrasing,
    query::Query,
    score::{ALL, MOST, MUCH, NEARLY_ALL, Score, UNMISTAKABLE, best, required_share},
};
use crate::Body;

/// The share of someone's own words that's enough for a similar entry.
const PART: f32 = 0.4;
/// The share at which an error is worth suggesting for a CloudHSM message that isn't listed.
const SOME: f32 = 0.3;
/// The average rarity at which words are unlikely to be in a long text by chance.
const RARE: f32 = 0.6;
/// An entry ranks higher if the query has all of one of its headings.
pub(super) const NAMED: f32 = 1.3;
/// How much a word counts again if a sentence has it along with the rest of the query.
const FACT: f32 = 0.6;

/// How many words a question can add to an answer's title and still be the same question.
const EXTRA_WORDS_MAX: usize = 2;

pub(super) fn score(document: &Document, query: &Query) -> Score {
    let is_stray_output = query.phrasing == Phrasing::Output && query.origin == Origin::Unknown;
    if query.origin == Origin::Elsewhere || (is_stray_output && is_prose(document)) {
        return Score::default();
    }
    let overlap = Overlap::new(document, query);
    if !overlap.is_match() && !overlap.is_similar() {
        return Score::default();
    }
    let boost = if overlap.is_named { NAMED } else { 1.0 };
    let points = overlap.prominence + overlap.heading + overlap.fact * FACT;
    Score {
        points: points * overlap.share * boost,
        is_certain: overlap.is_certain(),
    }
}

/// What an entry has in common with a query.
struct Overlap<'a> {
    document: &'a Document,
    query: &'a Query,
    /// The share of the query's weight that the entry has anywhere.
    share: f32,
    /// The weight of the shared words, reduced for those in less prominent places.
    prominence: f32,
    /// The weight that the best title or keyword shares with the query.
    heading: f32,
    /// The weight that the best sentence shares with the query, if that's much of the query.
    fact: f32,
    /// Whether the query has all of a title or keyword.
    is_named: bool,
}

impl<'a> Overlap<'a> {
    fn new(document: &'a Document, query: &'a Query) -> Self {
        // Almost any letters start some word in a long text.
        let completions = query
            .completions
            .iter()
            .filter_map(|word| document.words.get(word).copied());
        let mut prominence = best(completions.filter(|it| *it > DETAIL || !is_prose(document)));
        let mut found = prominence.ceil();
        for word in &query.words {
            if let Some(place) = document.words.get(word) {
                found += INDEX.rarity(*word);
                prominence += INDEX.rarity(*word) * place;
            }
        }
        let facts = document
            .facts
            .iter()
            .map(|fact| INDEX.weight(query.words.iter().filter(|word| fact.contains(word))));
        Self {
            document,
            query,
            share: found / query.weight,
            prominence,
            heading: best(document.headings.iter().map(|it| heading(it, query))),
            fact: best(facts.filter(|it| query.words.len() > 1 && *it >= query.weight * MUCH)),
            is_named: query.phrasing != Phrasing::Output && document.is_named_by(&query.words),
        }
    }

    fn is_match(&self) -> bool {
        let Self { query, share, .. } = *self;
        // A long entry has many common words somewhere, so a partial match has to be prominent.
        if self.heading > query.weight * MUCH {
            true
        } else if self.prominence >= share * query.weight * MESSAGE * MOST {
            let is_on_topic =
                query.origin == Origin::CloudHsm || self.heading >= query.weight * SOME;
            share > ALL || (share >= required_share(query) && is_on_topic)
        } else {
            let is_chance = is_prose(self.document)
                && query.phrasing != Phrasing::Question
                && query.origin != Origin::CloudHsm
                && query.weight < query.words.len() as f32 * RARE;
            share > ALL && !is_chance
        }
    }

    fn is_similar(&self) -> bool {
        let Self {
            query,
            share,
            heading,
            ..
        } = *self;
        let is_ours = query.origin == Origin::CloudHsm;
        let strength = self.prominence + heading;
        if is_ours && self.is_error() && strength >= UNMISTAKABLE && share >= SOME {
            return true;
        }
        match query.phrasing {
            Phrasing::Question => {
                let names_topic = self.is_named && !self.is_error() && heading >= RARE;
                names_topic || self.fact > 0.0 || (share >= PART && strength >= query.weight * PART)
            }
            Phrasing::Phrase => is_ours && share >= PART && heading >= query.weight * SOME,
            Phrasing::Output => false,
        }
    }

    fn is_certain(&self) -> bool {
        let Self {
            document, query, ..
        } = *self;
        let negation = INDEX.negation();
        let is_negative = negation.is_some_and(|word| query.words.contains(&word));
        let is_guess = query.is_corrected && query.words.len() == 1;
        // "How do I add an HSM" isn't about the error "can't add an HSM", and vice versa.
        let is_how_to = query.phrasing == Phrasing::Question && !is_negative;
        if is_guess || (self.is_error() && (is_how_to || !self.is_named)) {
            return false;
        }
        // In "the key store won't connect," the word that matters is too common to weigh much.
        if is_negative && is_prose(document) && self.share <= ALL {
            return false;
        }
        if self.is_nearly_the_title() {
            return true;
        }
        let is_scenario = matches!(document.article.body, Body::Lesson(it) if it.is_repair_drill());
        let could_be_any_program =
            (self.is_error() || is_scenario) && query.origin != Origin::CloudHsm;
        document.headings.iter().any(|words| {
            let needed = if self.share > ALL && words.len() > 1 && !could_be_any_program {
                MUCH
            } else {
                NEARLY_ALL
            };
            // A guide's heading often names several topics, but other headings name only one.
            let is_same_topic = matches!(document.article.body, Body::Guide(_))
                || heading(words, query) >= INDEX.weight(words) * MUCH;
            is_same_topic
                && heading(words, query) >= query.weight * needed
                && (!is_negative || negation.is_some_and(|word| words.contains(&word)))
        })
    }

    /// Returns `true` for an answer's own question, plus only words that the answer also has.
    fn is_nearly_the_title(&self) -> bool {
        let Self {
            document, query, ..
        } = *self;
        let title = &document.headings[0];
        let product = INDEX.vocabulary.get("cloudhsm");
        let is_covered = |word| document.words.contains_key(word) || Some(word) == product;
        matches!(document.article.body, Body::Answer(_))
            && title.len() > 1
            && query.unknown_count == 0
            && query.words.len() <= title.len() + EXTRA_WORDS_MAX
            && title.iter().all(|word| query.words.contains(word))
            && query.words.iter().all(is_covered)
    }

    fn is_error(&self) -> bool {
        matches!(self.document.article.body, Body::Error(_))
    }
}

fn is_prose(document: &Document) -> bool {
    matches!(
        document.article.body,
        Body::Answer(_) | Body::Guide(_) | Body::Lesson(_)
    )
}

/// Returns the weight that a title or keyword shares with the query, less if it has other words.
fn heading(words: &[Word], query: &Query) -> f32 {
    let found = INDEX.weight(words.iter().filter(|word| query.words.contains(word)));
    found.min(query.weight) * found / INDEX.weight(words).max(f32::EPSILON)
}
