//! Reduces a query to the index's words, so that scoring doesn't depend on the query's length.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::Ipv4Addr,
};

use super::{
    index::{INDEX, Word},
    origin::Origin,
    phrasing::{Phrasing, is_request, is_statement, is_worded_as_question},
    spelling, words,
};

/// How far apart two words can be and still follow each other, which leaves room for a name.
const REACH: usize = 3;

/// The most words in a query whose last word might be unfinished.
const TYPED_WORDS_MAX: usize = 4;

/// Text that the loader or the Java runtime prints for any program, and the field that holds every
/// CloudHSM CLI message.
const BOILERPLATE: [&str; 4] = [
    "error while loading shared libraries",
    "cannot open shared object file: No such file or directory",
    "java.lang.",
    "\"data\": ",
];

pub(super) struct Query {
    pub origin: Origin,
    pub phrasing: Phrasing,
    /// Whether the text is worded like a program's message.
    pub is_statement: bool,
    /// Whether the text starts with a verb, as in "rotate a key."
    pub is_request: bool,
    /// Whether a word was taken for a typo.
    pub is_corrected: bool,
    /// The words that some entry has.
    pub words: BTreeSet<Word>,
    /// The words with underscores, such as error codes, that needed no correction.
    pub identifiers: BTreeSet<Word>,
    /// How many words no entry has.
    pub unknown_count: usize,
    /// The words that follow each other.
    pub pairs: BTreeSet<(Word, Word)>,
    /// The clauses that have no unknown words.
    pub clauses: BTreeSet<Vec<Word>>,
    /// The words that an unfinished last word could become.
    pub completions: Vec<Word>,
    /// The combined rarity of the words, including those that no entry has.
    pub weight: f32,
}

impl Query {
    pub(super) fn parse(text: &str) -> Self {
        // Logs often hold a message as an escaped string.
        let text = without_addresses(&without_colors(text)).replace("\\n", " ");
        let mut seen = BTreeSet::new();
        let lines: Vec<_> = text.lines().filter(|line| seen.insert(*line)).collect();
        let mut text = lines.join("\n");
        let phrasing = Phrasing::of(&text);
        let is_asked = phrasing == Phrasing::Question && is_worded_as_question(&text);
        let origin = match Origin::of(&text) {
            // "Can I run this in Docker" names other software, but it isn't that software's error.
            Origin::Elsewhere if is_asked => Origin::Unknown,
            Origin::Elsewhere if phrasing == Phrasing::Phrase && is_heading(&text) => {
                Origin::Unknown
            }
            origin => origin,
        };
        if origin != Origin::CloudHsm {
            text = BOILERPLATE
                .iter()
                .fold(text, |text, phrase| text.replace(phrase, " "));
        }
        let terms: Vec<_> = text
            .lines()
            .filter(|line| origin != Origin::Elsewhere || Origin::of(line) != Origin::Elsewhere)
            .filter(|line| !is_stack_frame(line))
            .flat_map(words::terms)
            .collect();
        let is_typed = terms.len() <= TYPED_WORDS_MAX;
        let has_number = |term: &str| term.contains(|c: char| c.is_ascii_digit());
        let may_be_unfinished = is_typed || phrasing == Phrasing::Question;
        let completions = match terms.last() {
            Some(last)
                if may_be_unfinished
                    && is_unknown(last)
                    && (terms.len() == 1 || !has_number(last)) =>
            {
                completions(last)
            }
            _ => Vec::new(),
        };
        let mut is_corrected = false;
        let mut unknown = BTreeSet::new();
        let mut cache = BTreeMap::new();
        let mut sequence = Vec::new();
        for &term in &terms {
            sequence.extend(*cache.entry(term).or_insert_with(|| {
                let word = INDEX.vocabulary.get(&words::normalize(term)?).copied();
                let mut word = word.or_else(|| return_code(term));
                let is_unfinished = !completions.is_empty() && Some(&term) == terms.last();
                if word.is_none() && phrasing != Phrasing::Output && !is_unfinished {
                    word = spelling::correct(term);
                    is_corrected |= word.is_some();
                }
                // IDs, addresses, and timestamps don't count against a match, but the status
                // code in "404 Not Found" does.
                if word.is_none() && (!has_number(term) || (is_typed && term == terms[0])) {
                    unknown.insert(term);
                }
                word
            }));
        }

        let mut pairs = BTreeSet::new();
        for (position, &first) in sequence.iter().enumerate() {
            let following = sequence[position + 1..].iter().take(REACH);
            pairs.extend(following.map(|&second| (first, second)));
        }
        let clauses = BTreeSet::from_iter(words::clauses(&text))
            .into_iter()
            .map(words::terms)
            .filter(|terms| !terms.iter().any(|term| unknown.contains(term)))
            .map(|terms| terms.iter().filter_map(|term| *cache.get(term)?).collect())
            .collect();
        let words = BTreeSet::from_iter(sequence);
        let identifiers = cache
            .keys()
            .filter(|term| term.contains('_'))
            .filter_map(|term| INDEX.vocabulary.get(&words::normalize(term)?).copied())
            .collect();
        Self {
            origin,
            phrasing,
            is_statement: is_statement(&text),
            is_request: is_request(&text),
            is_corrected,
            weight: INDEX.weight(&words) + unknown.len() as f32,
            words,
            identifiers,
            unknown_count: unknown.len(),
            pairs,
            clauses,
            completions,
        }
    }
}

/// Returns `true` for a meaningful word that no entry has.
fn is_unknown(term: &str) -> bool {
    words::normalize(term).is_some_and(|word| !INDEX.vocabulary.contains_key(&word))
}

/// Returns `true` if `text` is exactly an entry's title or keyword, such as "Docker container."
fn is_heading(text: &str) -> bool {
    let terms = words::terms(text).into_iter().filter_map(words::normalize);
    let words: Option<Vec<_>> = terms.map(|it| INDEX.vocabulary.get(&it).copied()).collect();
    words.is_some_and(|words| {
        let mut documents = INDEX.documents.iter();
        documents.any(|it| it.headings.contains(&words))
    })
}

fn is_stack_frame(line: &str) -> bool {
    let line = line.trim();
    line.starts_with("at ") && line.ends_with(')')
}

/// Recognizes a PKCS #11 code by the name that a language binding gives it, such as `PinIncorrect`.
fn return_code(term: &str) -> Option<Word> {
    let code = format!("ckr_{}", words::parts(term).join("_").to_lowercase());
    INDEX.vocabulary.get(&code).copied()
}

fn completions(start: &str) -> Vec<Word> {
    const STEM_MIN: usize = 5;
    const SUFFIX_MAX: usize = 4;
    let start = start.to_lowercase();
    // "activati" has already gone past its stem.
    let is_stem = |word: &str| {
        word.len() >= STEM_MIN
            && start
                .strip_prefix(word)
                .is_some_and(|it| it.len() <= SUFFIX_MAX)
    };
    INDEX
        .vocabulary
        .iter()
        .filter(|(word, _)| word.starts_with(&start) || is_stem(word))
        .map(|(_, word)| *word)
        .collect()
}

/// Removes a terminal's color codes, which would otherwise stick to the next word.
fn without_colors(text: &str) -> String {
    let mut parts = text.split("\x1b[");
    let first = parts.next();
    let rest = parts.map(|part| {
        let after_numbers = part.trim_start_matches(|c: char| c.is_ascii_digit() || c == ';');
        after_numbers.strip_prefix('m').unwrap_or(part)
    });
    first.into_iter().chain(rest).collect()
}

/// Removes IP addresses, whose numbers would otherwise count as words.
fn without_addresses(text: &str) -> String {
    let is_separator = |c: char| !c.is_ascii_digit() && c != '.';
    let pieces = text.split_inclusive(is_separator).map(|piece| {
        let number = piece.trim_end_matches(is_separator);
        match number.parse::<Ipv4Addr>() {
            Ok(_) => &piece[number.len()..],
            Err(_) => piece,
        }
    });
    pieces.collect()
}
