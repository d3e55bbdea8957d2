//! Judges a typed answer. It's wrong only if it's plainly a different value of the right kind.

use std::net::Ipv4Addr;

/// The fewest characters after the hyphen in an AWS resource ID.
const ID_LENGTH_MIN: usize = 8;

/// The kind of value that an answer is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Form<'a> {
    Number,
    IpAddress,
    /// An AWS resource ID. Holds its prefix, such as `backup`.
    Id(&'a str),
    Text,
}

impl<'a> Form<'a> {
    pub(super) fn of(value: &'a str) -> Self {
        let is_id_suffix = |suffix: &str| {
            suffix.len() >= ID_LENGTH_MIN && suffix.bytes().all(|it| it.is_ascii_alphanumeric())
        };
        match value.split_once('-') {
            _ if value.parse::<u64>().is_ok() => Self::Number,
            _ if value.parse::<Ipv4Addr>().is_ok() => Self::IpAddress,
            Some((prefix @ ("backup" | "cluster" | "hsm" | "sg" | "subnet" | "vpc"), suffix))
                if is_id_suffix(suffix) =>
            {
                Self::Id(prefix)
            }
            _ => Self::Text,
        }
    }

    pub(super) const fn description(self) -> &'static str {
        match self {
            Self::Number => "a number, in digits",
            Self::IpAddress => "just the IP address",
            Self::Id(_) => "just the ID",
            Self::Text => "only the name or value, as the output spells it",
        }
    }
}

/// Returns whether `typed` is one of `answers`, or `None` if that can't be told from its form.
pub(super) fn judge(answers: &[String], typed: &str) -> Option<bool> {
    let typed = normalize(typed);
    let answers: Vec<_> = answers.iter().map(|it| normalize(it)).collect();
    let is_answer = |reading: &str| answers.iter().any(|it| is_same(it, reading));
    if readings(&typed).any(|reading| is_answer(&reading)) {
        return Some(true);
    }

    let form = Form::of(&typed);
    let is_comparable = |answer: &String| {
        Form::of(answer) == form && typed.split(' ').count() <= answer.split(' ').count()
    };
    let is_near = form == Form::Text && answers.iter().any(|it| overlaps(it, &typed));
    (answers.iter().any(is_comparable) && !is_near).then_some(false)
}

/// Iterates over the ways to read a normalized answer: whole, as either side of a pasted field, or
/// as a yes or no with a reason.
fn readings(typed: &str) -> impl Iterator<Item = String> {
    let field = typed.split_once(": ").or_else(|| typed.split_once('='));
    let verdict = typed.split_once(", ").map(|(verdict, _)| verdict);
    [typed]
        .into_iter()
        .chain(field.into_iter().flat_map(<[&str; 2]>::from))
        .chain(verdict.filter(|it| ["yes", "no"].contains(it)))
        .map(normalize)
}

/// Compares two values, ignoring which punctuation separates their words.
fn is_same(answer: &str, typed: &str) -> bool {
    match (answer.parse::<u64>(), Form::of(answer)) {
        (Ok(number), _) => typed.parse() == Ok(number),
        (_, Form::Text) if !words(answer).is_empty() => words(answer) == words(typed),
        _ => answer == typed,
    }
}

/// Returns `true` if one value is part of the other, or they differ only in how they're spaced.
fn overlaps(answer: &str, typed: &str) -> bool {
    let (answer, typed) = (words(answer), words(typed));
    let is_within = |part: &[&str], whole: &[&str]| part.iter().all(|word| whole.contains(word));
    is_within(&answer, &typed) || is_within(&typed, &answer) || answer.concat() == typed.concat()
}

fn words(value: &str) -> Vec<&str> {
    let words = value.split(|it: char| !it.is_alphanumeric());
    words.filter(|word| !word.is_empty()).collect()
}

/// Removes the punctuation and spacing that come with a value copied from JSON or a table.
fn normalize(answer: &str) -> String {
    let value = answer.trim_matches(|it: char| it.is_whitespace() || ",.:\"'`".contains(it));
    let words: Vec<_> = value.split_whitespace().collect();
    words.join(" ").to_lowercase()
}
