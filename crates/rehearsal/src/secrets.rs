//! Keeps passwords out of transcripts and reports.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use dojo_base::text::MASK;

use crate::{
    invocation::{Invocation, USER_COMMANDS},
    placeholders::{Placeholders, names_secret},
    syntax,
};

const PASSWORD_OPTIONS: [&str; 8] = [
    "--password",
    "--key-store-password",
    "--pin",
    "-passin",
    "-passout",
    "-pass",
    "-storepass",
    "-keypass",
];

/// An HSM's shortest password. Anything shorter is masked only where it's a whole word.
const DISTINCT_BYTES_MIN: usize = 7;

/// Longer text is masked a word at a time, which limits how many lengths there are to look for.
const BYTES_MAX: usize = 128;

const QUOTES: [char; 2] = ['\'', '"'];

/// Hides the passwords among `values`. A tool may quote just one word of a password in an error.
pub(crate) fn mask(
    text: &str,
    values: &BTreeMap<String, String>,
    placeholders: &Placeholders,
) -> String {
    let mut secrets: Vec<_> = values
        .iter()
        .filter(|(key, _)| placeholders.by_key.get(*key).is_some_and(|it| it.is_secret))
        .flat_map(|(_, value)| value.rsplit(':').take(1).chain([value.as_str()]))
        .flat_map(str::split_whitespace)
        .filter(|word| !MASK.contains(word))
        .collect();
    secrets.sort_by_key(|secret| Reverse(secret.len()));
    secrets
        .iter()
        .fold(text.to_owned(), |text, secret| text.replace(secret, MASK))
}

/// The passwords that a runbook has used so far, by length.
#[derive(Clone, Debug, Default)]
pub(crate) struct Secrets(BTreeMap<usize, BTreeSet<String>>);

impl Secrets {
    pub fn add(&mut self, secret: &str) {
        let secret = secret.trim_matches(QUOTES);
        for text in secret.split_whitespace().chain([secret]) {
            let text = &text[..text.floor_char_boundary(BYTES_MAX)];
            // Every new cluster has this password, and it's in many messages.
            if text != "password" && !MASK.contains(text) {
                self.0
                    .entry(text.len())
                    .or_default()
                    .insert(text.to_owned());
            }
        }
    }

    /// Adds the passwords among the arguments and variables of a command that ran.
    pub fn add_used(&mut self, call: &Invocation) {
        for password in passwords(call) {
            self.add(password);
        }
    }

    /// Adds the passwords that are written in `text`. That covers commands that never run, and
    /// passwords whose spelling the shell changes, such as by removing backslashes.
    pub fn add_written(&mut self, text: &str) {
        let flat = text.replace("\\\n", " ").replace(r"\n", "\n");
        let unparsed = flat.lines().map(|line| {
            let words = line.split_whitespace();
            let words = words.map(|word| word.trim_matches(['\'', '"', ';', '(', ')']));
            Invocation {
                assignments: words.clone().filter_map(syntax::assignment).collect(),
                words: words.map(str::to_owned).collect(),
                ..Invocation::default()
            }
        });
        for call in syntax::invocations(text).into_iter().chain(unparsed) {
            for password in passwords(&call).map(|it| it.trim_matches(QUOTES)) {
                if !password.starts_with(['<', '$', '%']) && !password.ends_with('>') {
                    self.add(password);
                }
            }
        }
    }

    pub fn mask(&self, text: &str) -> String {
        let is_in_word = |c: char| c.is_alphanumeric() || "_-".contains(c);
        let mut masked = String::with_capacity(text.len());
        let mut rest = text;
        while let Some(first) = rest.chars().next() {
            let found = self.0.iter().rev().find(|(length, secrets)| {
                rest.get(..**length).is_some_and(|it| secrets.contains(it))
                    && (**length >= DISTINCT_BYTES_MIN
                        || !masked.ends_with(is_in_word)
                            && !rest[**length..].starts_with(is_in_word))
            });
            let length = found.map_or(first.len_utf8(), |(length, _)| *length);
            masked += found.map_or(&rest[..length], |_| MASK);
            rest = &rest[length..];
        }
        masked
    }
}

fn passwords(call: &Invocation) -> impl Iterator<Item = &str> {
    let word = |index: usize| call.words.get(index).map(String::as_str);
    let takes_short_option = call.program() == "pkcs11-tool" || call.has("loginHSM");
    let in_words = call
        .words
        .iter()
        .enumerate()
        .filter_map(move |(index, text)| {
            let (name, attached) = text.split_once('=').unzip();
            let name = name.unwrap_or(text);
            let is_named = |it: &&str| it.eq_ignore_ascii_case(name) && *it != "deleteUser";
            if PASSWORD_OPTIONS.contains(&name) || (name == "-p" && takes_short_option) {
                let value = attached.or(word(index + 1))?;
                let is_indirect = value.starts_with("file:") || value.starts_with("env:");
                let has_prefix = !name.ends_with("password");
                (!is_indirect).then(|| {
                    if has_prefix {
                        without_user(value)
                    } else {
                        value
                    }
                })
            } else if USER_COMMANDS.iter().any(is_named) && !word(index + 1)?.starts_with('-') {
                word(index + 3)
            } else {
                None
            }
        });
    let assigned = call.assignments.iter().filter_map(|(name, value)| {
        let is_login = name == "CLOUDHSM_PIN" || name == "n3fips_password";
        // A name such as `PASSED` can also be for a count or a path.
        let is_likely =
            names_secret(name) && value.len() >= DISTINCT_BYTES_MIN && !value.starts_with('/');
        is_login
            .then(|| without_user(value))
            .or(is_likely.then_some(value))
    });
    in_words
        .filter(|it| !it.starts_with("--") && *it != "-hpswd")
        .chain(assigned)
}

/// Removes a prefix such as `alice:` or OpenSSL's `pass:`.
fn without_user(pin: &str) -> &str {
    pin.split_once(':').map_or(pin, |(_, password)| password)
}
