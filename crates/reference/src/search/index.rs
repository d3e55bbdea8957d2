//! Records which words each entry has, and how rare each word is.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::LazyLock,
};

use super::words;
use crate::{Article, Body, articles, lessons::teachings};

/// How much a word counts, by where an entry has it.
const HEADING: f32 = 1.0;
pub(super) const MESSAGE: f32 = 0.7;
const SUMMARY: f32 = 0.5;
const FACT: f32 = 0.4;
pub(super) const DETAIL: f32 = 0.3;

/// How many times a word in a title or keyword counts toward its frequency.
const HEADING_REPEATS: f32 = 8.0;

/// A word's number in the vocabulary.
pub(super) type Word = usize;

#[derive(Default)]
pub(super) struct Index {
    pub vocabulary: BTreeMap<String, Word>,
    /// The prominent words as they're written, in lowercase, for correcting typos.
    pub spellings: BTreeMap<String, Word>,
    /// The words that start a title such as "Rotate the key," in lowercase.
    pub verbs: BTreeSet<String>,
    pub documents: Vec<Document>,
    /// How many entries have each word.
    counts: Vec<usize>,
    total_length: f32,
}

pub(super) struct Document {
    pub article: &'static Article,
    /// Each word, with the weight of the most prominent place that has it.
    pub words: BTreeMap<Word, f32>,
    /// How often the entry has each word.
    pub frequencies: BTreeMap<Word, f32>,
    /// The sum of the frequencies.
    pub length: f32,
    /// The title, followed by the keywords.
    pub headings: Vec<Vec<Word>>,
    /// The sentences that state a fact in an answer or a lesson's recap.
    pub facts: Vec<Vec<Word>>,
    pub messages: Vec<Message>,
    /// The error codes in the messages, with their weights.
    pub codes: Vec<(Word, f32)>,
    /// The error code that this entry is named after.
    pub own_code: Option<Word>,
}

impl Document {
    /// Returns `true` if `words` has all of the title or of a keyword.
    pub(crate) fn is_named_by(&self, words: &BTreeSet<Word>) -> bool {
        let has_all = |heading: &Vec<Word>| heading.iter().all(|word| words.contains(word));
        self.headings.iter().any(|it| !it.is_empty() && has_all(it))
    }
}

pub(super) struct Message {
    /// The message's sentences and clauses.
    pub clauses: Vec<Clause>,
    /// Whether other problems print the same line.
    pub is_generic: bool,
}

/// The fixed words in part of a message.
pub(super) type Clause = Vec<Word>;

pub(super) static INDEX: LazyLock<Index> = LazyLock::new(|| {
    let mut index = Index::default();
    for article in articles() {
        index.add(article);
    }
    index
});

impl Index {
    /// Returns a weight from 1, for a word that only one entry has, down to 0.
    pub(crate) fn rarity(&self, word: Word) -> f32 {
        1.0 - (self.counts[word].max(1) as f32).ln() / (self.documents.len() as f32).ln()
    }

    /// Returns BM25's measure of how rare `word` is.
    pub(crate) fn inverse_frequency(&self, word: Word) -> f32 {
        let with_word = self.counts[word] as f32;
        let without_word = self.documents.len() as f32 - with_word;
        ((without_word + 0.5) / (with_word + 0.5)).ln_1p()
    }

    pub(crate) fn average_length(&self) -> f32 {
        self.total_length / self.documents.len() as f32
    }

    /// Returns the word that stands for "not", "can't", and the like.
    pub(crate) fn negation(&self) -> Option<Word> {
        self.vocabulary.get("not").copied()
    }

    /// Returns how many entries have `word`.
    pub(super) fn count(&self, word: Word) -> usize {
        self.counts[word]
    }

    pub(crate) fn weight<'a>(&self, words: impl IntoIterator<Item = &'a Word>) -> f32 {
        words.into_iter().map(|word| self.rarity(*word)).sum()
    }

    fn add(&mut self, article: &'static Article) {
        let mut document = Document {
            article,
            words: BTreeMap::new(),
            frequencies: BTreeMap::new(),
            length: 0.0,
            headings: Vec::new(),
            facts: Vec::new(),
            messages: Vec::new(),
            codes: Vec::new(),
            own_code: None,
        };
        for heading in [&*article.title].iter().chain(&article.keywords) {
            let heading = self.read(&mut document, heading, HEADING);
            document.headings.push(heading);
        }
        self.verbs.extend(verb(article));
        self.read(&mut document, &article.summary, SUMMARY);

        let mut details = vec![article.kind(), &article.caption];
        match article.body {
            Body::Error(entry) => {
                self.add_message(&mut document, &entry.title, false);
                for wording in &entry.wordings {
                    self.add_message(&mut document, &wording.text, wording.is_generic);
                }
                document.own_code = own_code(&entry.title).and_then(|it| self.intern(it));
                for cause in &entry.causes {
                    details.extend([&*cause.sign, &cause.cause, &cause.fix]);
                }
            }
            Body::Command(command) => {
                details.push(&command.row.syntax);
                details.extend(command.note);
                details.extend(command.row.params.iter().map(|(_, help)| &**help));
                for other in command.equivalents() {
                    details.extend([other.tool_name(), "equivalent"]);
                    if !other.row.name.contains(' ') {
                        self.read(&mut document, &other.row.name.to_lowercase(), HEADING);
                    }
                    details.push(&other.row.name);
                }
            }
            Body::Lesson(entry) => {
                if let Some(symptom) = entry.symptom {
                    self.add_message(&mut document, symptom, false);
                }
                for point in article.recap() {
                    self.add_facts(&mut document, point);
                }
                let topics = teachings(entry.id).into_iter().flat_map(|it| &it.topics);
                details.extend(topics.map(String::as_str));
            }
            Body::Answer(answer) => {
                for paragraph in [&answer.summary].into_iter().chain(&answer.details) {
                    self.add_facts(&mut document, paragraph);
                }
                details.extend(answer.caution.as_deref());
            }
            Body::Guide(section) => details.extend(section.words()),
            Body::Term | Body::Runbook | Body::Manual => {}
        }
        for text in details {
            self.read(&mut document, text, DETAIL);
        }

        for word in document.words.keys() {
            self.counts[*word] += 1;
        }
        self.total_length += document.length;
        self.documents.push(document);
    }

    fn add_facts(&mut self, document: &mut Document, text: &str) {
        for sentence in text.split(". ") {
            let fact = self.read(document, sentence, FACT);
            document.facts.push(fact);
        }
    }

    fn add_message(&mut self, document: &mut Document, text: &str, is_generic: bool) {
        let text = without_placeholders(text);
        for word in words::split(&text) {
            if let Some(weight) = words::code_weight(word) {
                document
                    .codes
                    .extend(self.intern(word).map(|code| (code, weight)));
            }
        }
        // Every AWS CLI error starts the same way.
        let detail = match text.split_once(" operation: ") {
            Some((start, detail)) if start.contains("when calling") => {
                self.read(document, start, DETAIL);
                detail
            }
            _ => &text,
        };
        let clauses = words::clauses(detail)
            .map(|clause| self.read(document, clause, MESSAGE))
            .filter(|clause| !clause.is_empty())
            .collect();
        document.messages.push(Message {
            clauses,
            is_generic,
        });
    }

    /// Adds the words of `text` and their parts to `document`, and returns the whole words.
    fn read(&mut self, document: &mut Document, text: &str, weight: f32) -> Vec<Word> {
        let repeats = if weight >= HEADING {
            HEADING_REPEATS
        } else {
            1.0
        };
        let mut sequence = Vec::new();
        for term in words::terms(text) {
            let whole = self.intern(term);
            sequence.extend(whole);
            if let Some(word) = whole.filter(|_| weight >= SUMMARY) {
                self.spellings.insert(term.to_lowercase(), word);
            }
            let parts = words::parts(term).into_iter();
            for word in parts.filter_map(|part| self.intern(part)).chain(whole) {
                let best = document.words.entry(word).or_default();
                *best = best.max(weight);
                *document.frequencies.entry(word).or_default() += repeats;
                document.length += repeats;
            }
        }
        sequence
    }

    fn intern(&mut self, term: &str) -> Option<Word> {
        let entry = self.vocabulary.entry(words::normalize(term)?);
        Some(*entry.or_insert_with(|| {
            self.counts.push(0);
            self.counts.len() - 1
        }))
    }
}

/// Returns the error code in a title. A setting such as `CLOUDHSM_PIN` only looks like one.
fn own_code(title: &str) -> Option<&str> {
    let is_return_code = |word: &&str| word.starts_with("CKR_") || word.starts_with("RET_");
    title
        .strip_prefix("Custom key store error ")
        .or_else(|| words::split(title).find(is_return_code))
}

/// Removes names in braces, but not the contents of a JSON object.
fn without_placeholders(text: &str) -> String {
    let pieces = text.split('{').map(|piece| match piece.split_once('}') {
        Some((name, rest)) if !name.contains([':', '"']) => rest,
        _ => piece,
    });
    pieces.collect::<Vec<_>>().join(" ")
}

/// Returns the verb of a title or a command's summary that starts like "Rotate the key."
fn verb(article: &Article) -> Option<String> {
    let text = match article.body {
        Body::Lesson(_) | Body::Guide(_) | Body::Manual => &article.title,
        Body::Command(_) => &article.summary,
        _ => return None,
    };
    let mut words = text.split(' ').skip_while(|word| word.ends_with('.'));
    let first = words.next()?;
    words::is_determiner(words.next()?).then(|| first.to_lowercase())
}
