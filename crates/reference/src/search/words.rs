//! Reduces text to comparable words, so that "Can't log in" matches "unable to login".

const FILLER: &[&str] = &[
    "a",
    "am",
    "an",
    "and",
    "are",
    "as",
    "at",
    "be",
    "been",
    "but",
    "by",
    "can",
    "could",
    "did",
    "do",
    "does",
    "for",
    "from",
    "had",
    "has",
    "have",
    "how",
    "i",
    "if",
    "in",
    "is",
    "it",
    "its",
    "me",
    "mean",
    "my",
    "of",
    "on",
    "or",
    "our",
    "per",
    "please",
    "should",
    "so",
    "take",
    "taken",
    "that",
    "the",
    "there",
    "this",
    "to",
    "up",
    "want",
    "was",
    "we",
    "were",
    "what",
    "when",
    "where",
    "which",
    "why",
    "will",
    "with",
    "you",
    "your",
    "com",
    "amazonaws",
];

/// Words that pad a question without changing what it asks.
const SMALL_TALK: &[&str] = &[
    "about",
    "actually",
    "again",
    "anyone",
    "between",
    "exactly",
    "explain",
    "getting",
    "got",
    "hello",
    "hey",
    "hi",
    "im",
    "just",
    "know",
    "like",
    "now",
    "ok",
    "okay",
    "really",
    "tell",
    "thanks",
    "trying",
    "us",
    "way",
    "whats",
    "wondering",
    "would",
];

/// Splits `text` at spaces and punctuation, keeping identifiers and contractions whole.
pub(super) fn split(text: &str) -> impl Iterator<Item = &str> {
    const JOINERS: [char; 3] = ['_', '\'', '’'];
    text.split(|c: char| !c.is_alphanumeric() && !matches!(c, '_' | '\'' | '’'))
        .map(|word| word.trim_matches(JOINERS))
        .filter(|word| !word.is_empty())
}

/// Like [`split`], but joins the terms that people write as either one word or two.
pub(super) fn terms(text: &str) -> Vec<&str> {
    const COMPOUNDS: [(&str, &str, &str); 9] = [
        ("log", "in", "login"),
        ("logged", "in", "login"),
        ("logging", "in", "login"),
        ("sign", "in", "login"),
        ("log", "out", "logout"),
        ("sign", "out", "logout"),
        ("back", "up", "backup"),
        ("pkcs", "11", "pkcs11"),
        ("mutual", "tls", "mtls"),
    ];
    let mut terms: Vec<&str> = Vec::new();
    for word in split(text) {
        if let Some(last) = terms.last_mut()
            && let Some((.., joined)) = COMPOUNDS.iter().find(|(first, second, _)| {
                last.eq_ignore_ascii_case(first) && word.eq_ignore_ascii_case(second)
            })
        {
            *last = joined;
        } else {
            terms.push(word);
        }
    }
    terms
}

pub(super) fn is_determiner(word: &str) -> bool {
    matches!(word, "a" | "an" | "the" | "your")
}

/// Splits text into lines, sentences, and the fields of a log record.
pub(super) fn clauses(text: &str) -> impl Iterator<Item = &str> {
    text.split(['\n', ']'])
        .flat_map(|line| line.split(": "))
        .flat_map(|part| part.split(". "))
        .flat_map(|part| part.split(" - "))
}

/// Returns the form that a word is indexed under, or `None` if the word says nothing.
pub(super) fn normalize(word: &str) -> Option<String> {
    let word = word.to_lowercase().replace('’', "'");
    if word.ends_with("n't") {
        return Some("not".to_owned());
    }
    let word = word.split('\'').next()?;
    if FILLER.contains(&word) || SMALL_TALK.contains(&word) {
        return None;
    }
    if let Some(digits) = word.strip_prefix("0x") {
        return Some(format!("0x{}", digits.trim_start_matches('0')));
    }
    Some(stem(match word {
        "cannot" | "cant" | "unable" | "doesnt" | "wont" => "not",
        "add" | "make" => "create",
        "bring" => "import",
        "begin" => "start",
        "finish" | "finished" => "complete",
        "remove" => "delete",
        "show" | "view" => "list",
        "forgotten" | "forget" => "forgot",
        "wrong" => "incorrect",
        "failure" => "fail",
        "found" => "find",
        "cert" | "certs" => "certificate",
        "config" => "configure",
        "lose" | "losing" | "misplaced" => "lost",
        "vs" | "versus" | "difference" | "differences" | "compare" | "compared" => "different",
        "app" | "apps" => "application",
        "amazon" => "aws",
        "often" => "frequency",
        "max" => "maximum",
        "student" | "students" => "learner",
        "teacher" | "teachers" => "instructor",
        "expiry" => "expire",
        "pswd" | "passwd" | "pw" => "password",
        "2fa" => "mfa",
        "administrator" => "admin",
        "synchronize" | "resynchronize" | "resync" => "sync",
        word => word,
    }))
}

fn stem(mut word: &str) -> String {
    const STEM_MIN: usize = 3;
    if !word.contains('_') && !word.ends_with("ss") {
        for suffixes in [&["s"][..], &["ing", "ion", "ed", "e"], &["at"]] {
            word = suffixes
                .iter()
                .filter_map(|suffix| word.strip_suffix(suffix))
                .find(|stem| stem.len() >= STEM_MIN)
                .unwrap_or(word);
        }
    }
    word.to_owned()
}

/// Splits an identifier, such as `listUsers` or `CKR_PIN_LOCKED`. A plain word has no parts.
pub(super) fn parts(word: &str) -> Vec<&str> {
    let mut parts = Vec::new();
    for piece in word.split('_') {
        let mut start = 0;
        for (index, pair) in piece.as_bytes().windows(2).enumerate() {
            if pair[0].is_ascii_lowercase() && pair[1].is_ascii_uppercase() {
                parts.push(&piece[start..=index]);
                start = index + 1;
            }
        }
        parts.push(&piece[start..]);
    }
    if parts.len() == 1 || word.eq_ignore_ascii_case("cloudhsm") {
        parts.clear();
    }
    parts
}

/// Returns how well a word identifies an error, if it's a code such as `CKR_PIN_LOCKED` or the name
/// of an exception, which many errors can share.
pub(super) fn code_weight(word: &str) -> Option<f32> {
    const CODE: f32 = 3.0;
    const EXCEPTION: f32 = 0.7;
    if word.contains('_') && !word.contains(char::is_lowercase) {
        return Some(CODE);
    }
    (!word.strip_suffix("Exception")?.is_empty()).then_some(EXCEPTION)
}
