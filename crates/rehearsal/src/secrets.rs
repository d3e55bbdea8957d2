//! Keeps passwords out of transcripts and reports.

use std::{cmp::Reverse, collections::BTreeMap};

use dojo_base::text::MASK;
use dojo_runbook::Values;
use dojo_world::{option_values, password_arguments};

use crate::{
    invocation::Invocation,
    placeholders::{Placeholders, names_secret},
    syntax,
};

/// The options of OpenSSL and `keytool`. The lab's CloudHSM tools report their own.
const OTHER_OPTIONS: [&str; 5] = ["-passin", "-passout", "-pass", "-storepass", "-keypass"];

/// An HSM's shortest password. Anything shorter is masked only where it's a whole word.
pub(crate) const DISTINCT_BYTES_MIN: usize = 7;

/// Longer text is masked a word at a time, which limits how many lengths there are to look for.
const BYTES_MAX: usize = 128;

const QUOTES: [char; 2] = ['\'', '"'];

impl Placeholders {
    /// Hides the passwords among `values`. A tool's error may quote just one word of a password.
    pub(crate) fn mask(&self, text: &str, values: &Values) -> String {
        let mut secrets: Vec<_> = values
            .iter()
            .filter(|(key, _)| self.is_secret(key))
            .flat_map(|(_, value)| value.rsplit(':').take(1).chain([value.as_str()]))
            .flat_map(str::split_whitespace)
            .filter(|word| !MASK.contains(word))
            .collect();
        secrets.sort_by_key(|secret| Reverse(secret.len()));
        secrets
            .iter()
            .fold(text.to_owned(), |text, secret| text.replace(secret, MASK))
    }
}

/// Hides the passwords in a command that never runs.
pub(crate) fn mask_written(text: &str) -> String {
    let mut secrets = Secrets::default();
    secrets.add_written(text);
    secrets.mask(text)
}

/// What a runbook has used some text for. The last of these that applies wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Role {
    /// The value of a variable whose name suggests a password.
    Suspect,
    /// A username, key label, or profile name.
    Name,
    Password,
    /// A password that a command was given when it ran.
    Used,
}

/// The passwords that a runbook has used so far, and the names that resemble them, by length.
#[derive(Clone, Debug, Default)]
pub(crate) struct Secrets(BTreeMap<usize, BTreeMap<String, Role>>);

impl Secrets {
    pub(crate) fn add(&mut self, secret: &str) {
        self.insert(secret, Role::Used);
    }

    fn insert(&mut self, text: &str, role: Role) {
        let text = text.trim_matches(QUOTES);
        for text in text.split_whitespace().chain([text]) {
            let text = &text[..text.floor_char_boundary(BYTES_MAX)];
            // Every new cluster has this password, and it's in many messages.
            if text != "password" && !MASK.contains(text) {
                let roles = self.0.entry(text.len()).or_default();
                let known = roles.entry(text.to_owned()).or_insert(role);
                *known = role.max(*known);
            }
        }
    }

    /// Adds the passwords among the arguments and variables of a command that ran.
    pub(crate) fn add_used(&mut self, call: &Invocation) {
        for (text, role) in roles(call) {
            match role {
                Role::Password => self.add(text),
                _ => self.insert(text, role),
            }
        }
    }

    /// Iterates over the passwords that commands were given when they ran.
    pub(crate) fn used(&self) -> impl Iterator<Item = &str> {
        let all = self.0.values().flatten();
        all.filter_map(|(text, role)| (*role == Role::Used).then_some(text.as_str()))
    }

    /// Adds the passwords that are written in `text`. That covers commands that never run, and
    /// passwords whose spelling the shell changes, such as by removing backslashes.
    pub(crate) fn add_written(&mut self, text: &str) {
        for call in syntax::invocations(text).into_iter().chain(unparsed(text)) {
            for (text, role) in roles(&call) {
                let text = text.trim_matches(QUOTES);
                if !text.starts_with(['<', '$', '%']) && !text.ends_with('>') {
                    self.insert(text, role);
                }
            }
        }
    }

    pub(crate) fn mask(&self, text: &str) -> String {
        let mut masked = String::with_capacity(text.len());
        let mut rest = text;
        while let Some(first) = rest.chars().next() {
            let found = self.0.iter().rev().find_map(|(&length, roles)| {
                let is_secret = *roles.get(rest.get(..length)?)? != Role::Name;
                let is_word =
                    !masked.ends_with(is_in_word) && !rest[length..].starts_with(is_in_word);
                (is_word || is_secret && length >= DISTINCT_BYTES_MIN)
                    .then_some((length, is_secret))
            });
            let (length, is_secret) = found.unwrap_or((first.len_utf8(), false));
            masked += if is_secret { MASK } else { &rest[..length] };
            rest = &rest[length..];
        }
        masked
    }
}

/// Splits each line into words, for the commands in strings and here-documents.
pub(crate) fn unparsed(text: &str) -> Vec<Invocation> {
    let flat = text.replace("\\\n", " ").replace(r"\n", "\n");
    let calls = flat.lines().map(|line| {
        let words = line.split_whitespace();
        let words = words.map(|word| word.trim_matches(['\'', '"', ';', '(', ')']));
        Invocation {
            assignments: words.clone().filter_map(syntax::assignment).collect(),
            words: words.map(str::to_owned).collect(),
            ..Invocation::default()
        }
    });
    calls.collect()
}

/// Iterates over the passwords among a command's arguments and variables.
pub(crate) fn passwords_in(call: &Invocation) -> impl Iterator<Item = &str> {
    let found = roles(call).into_iter();
    let found = found.filter(|(_, role)| *role != Role::Name);
    found.map(|(text, _)| text.trim_matches(QUOTES))
}

/// Returns `true` if a variable or option called `name` has a password, not its location.
pub(crate) fn holds_password(name: &str) -> bool {
    names_secret(name) && !regex!(r"(?i)(file|path|dir|[_-](id|url|length))$").is_match(name)
}

fn is_in_word(c: char) -> bool {
    c.is_alphanumeric() || "_-".contains(c)
}

fn roles(call: &Invocation) -> Vec<(&str, Role)> {
    let others = option_values(&call.words, |name| OTHER_OPTIONS.contains(&name))
        .filter(|value| !regex!(r"^(file:|env:|fd:|stdin$)").is_match(value))
        .map(|value| value.strip_prefix("pass:").unwrap_or(value));
    let passwords = password_arguments(&call.words).into_iter().chain(others);
    let names = option_values(&call.words, |it| {
        it.ends_with("-label") || it == "--profile"
    })
    .chain(call.selected_labels().map(|(_, label)| label))
    .chain(call.username());
    let mut roles: Vec<_> = passwords.map(|it| (it, Role::Password)).collect();
    roles.extend(names.map(|it| (it, Role::Name)));
    for (name, value) in &call.assignments {
        // A name such as `PASSED` can also be for a count or a path.
        let is_likely = value.len() >= DISTINCT_BYTES_MIN && !value.starts_with('/');
        if name == "CLOUDHSM_PIN" || name == "n3fips_password" {
            let (user, password) = value.split_once(':').unwrap_or(("", value));
            roles.extend([(user, Role::Name), (password, Role::Password)]);
        } else if is_likely && holds_password(name) {
            roles.push((value, Role::Suspect));
        }
    }
    // A malformed name could contain a password, as `alice:PASSWORD` does.
    roles.retain(|(text, role)| *role != Role::Name || text.chars().all(is_in_word));
    roles
}
