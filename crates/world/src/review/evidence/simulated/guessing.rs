//! Finds predictable passwords the way an attacker would, by guessing from patterns.
//!
//! Only a password's digest and length are stored. Guessing needs nothing more, so it gives the same
//! result in a live lab, a saved one, and a replay.

use std::collections::BTreeSet;

use dojo_cluster::{
    cloud::Node,
    secret::{Salt, Secret},
};

const COMMON_WORDS: &str = "abc admin administrator amazon aws changeme cloudhsm crypto default \
    example hsm iloveyou letmein mypassword newpassword officer pass passwd password qwerty root \
    secret temp test user welcome";

/// What people append to a word to satisfy a password policy.
const ENDINGS: [&str; 14] = [
    "", "!", "1", "1!", "2", "01", "12", "123", "123!", "@123", "1234", "1234!", "12345", "123456",
];

/// Letters and the characters that commonly replace them.
const LOOKALIKES: [(char, &str); 5] = [('a', "@"), ('e', "3"), ('i', "1"), ('o', "0"), ('s', "$")];

const SEQUENCES: [&str; 6] = [
    "0123456789",
    "abcdefghijklmnopqrstuvwxyz",
    "qwertyuiopasdfghjklzxcvbnm",
    "1q2w3e4r5t6y",
    "1qaz2wsx3edc",
    "abcd1234",
];

/// The longest part of a sequence that's tried as a repeating unit, as in `12341234`.
const REPEATED_LENGTH_MAX: usize = 4;

/// The longest password that's guessed, which is also the longest that an HSM accepts.
const LENGTH_MAX: usize = 32;

/// Names the users whose passwords could be guessed.
pub(super) fn guessable<'a>(salt: &Salt, nodes: &'a [Node]) -> BTreeSet<&'a str> {
    let passwords: BTreeSet<_> = nodes
        .iter()
        .flat_map(|node| node.hsm().users())
        .filter_map(|user| {
            Some((
                user.name(),
                user.password_length()?,
                user.password_digest()?,
            ))
        })
        .collect();

    let hash = |guess: String| Secret::new(salt, &guess).digest_hex();
    let lengths: BTreeSet<_> = passwords
        .iter()
        .map(|(_, length, _)| LENGTH_MAX.min(*length))
        .collect();
    let guessed: BTreeSet<_> = lengths.into_iter().flat_map(guesses).map(hash).collect();
    let names = passwords
        .iter()
        .filter(|(name, length, digest)| {
            guessed.contains(digest)
                || variations(name, *length)
                    .into_iter()
                    .any(|guess| hash(guess) == *digest)
        })
        .map(|(name, ..)| *name);
    names.collect()
}

/// Returns the guesses of `length` characters that apply to every user.
fn guesses(length: usize) -> Vec<String> {
    let mut guesses: Vec<_> = ('!'..='~').map(|c| c.to_string().repeat(length)).collect();
    for sequence in SEQUENCES {
        for start in 0..sequence.len() {
            let run = sequence.chars().cycle().skip(start);
            let forward: String = run.clone().take(length).collect();
            guesses.push(forward.chars().rev().collect());
            guesses.extend(capitalizations(&forward));
            for unit in 2..=REPEATED_LENGTH_MAX {
                guesses.push(run.clone().take(unit).cycle().take(length).collect());
            }
        }
    }
    guesses.extend(
        COMMON_WORDS
            .split(' ')
            .flat_map(|word| variations(word, length)),
    );
    guesses
}

/// Returns the passwords of `length` characters that are based on `word`, such as `P@ssw0rd1`.
fn variations(word: &str, length: usize) -> Vec<String> {
    let endings: Vec<_> = ENDINGS
        .into_iter()
        .chain([word])
        .filter(|ending| word.len() + ending.len() == length)
        .collect();
    if endings.is_empty() {
        return Vec::new();
    }

    let mut stems = BTreeSet::from(capitalizations(&word.to_ascii_lowercase()));
    stems.insert(word.to_owned());
    for (letter, lookalike) in LOOKALIKES {
        let replaced: Vec<_> = stems
            .iter()
            .flat_map(|stem| {
                [
                    stem.replacen(letter, lookalike, 1),
                    stem.replace(letter, lookalike),
                ]
            })
            .collect();
        stems.extend(replaced);
    }
    stems
        .iter()
        .flat_map(|stem| endings.iter().map(move |ending| format!("{stem}{ending}")))
        .collect()
}

fn capitalizations(word: &str) -> [String; 3] {
    let mut capitalized = word.to_owned();
    if let Some(first) = capitalized.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    [word.to_owned(), capitalized, word.to_ascii_uppercase()]
}
