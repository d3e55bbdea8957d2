//! Keeps passwords out of transcripts and reports.

use std::{cmp::Reverse, collections::BTreeMap};

use dojo_base::text::MASK;

use crate::{
    placeholders::{Placeholders, names_secret},
    syntax::{self, Invocation},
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

/// Hides the passwords that are written in `command` itself. Placeholders and variables stay.
pub(crate) fn redact(command: &str) -> String {
    let mut text = command.to_owned();
    for call in syntax::invocations(command) {
        for password in
            passwords(&call).filter(|it| !it.is_empty() && !it.starts_with(['<', '$', '-']))
        {
            // The last match, because `password` is also part of the option's name.
            if let Some(start) = text.rfind(password) {
                text.replace_range(start..start + password.len(), MASK);
            }
        }
    }
    text
}

fn passwords(call: &Invocation) -> impl Iterator<Item = &str> {
    let is_user_command = |word: &String| {
        ["loginHSM", "createUser", "changePswd"]
            .iter()
            .any(|name| name.eq_ignore_ascii_case(word))
    };
    let positional = call
        .words
        .iter()
        .position(is_user_command)
        .and_then(|index| {
            call.option("-p")
                .or(call.words.get(index + 3).map(String::as_str))
        });
    let assigned = call
        .assignments
        .iter()
        .filter(|(name, _)| names_secret(name));
    PASSWORD_OPTIONS
        .into_iter()
        .filter_map(|name| call.option(name))
        .chain(positional)
        .chain(assigned.map(|(_, value)| value.as_str()))
}
