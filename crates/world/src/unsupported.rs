//! Records unsupported calls, meaning commands that triggered a "not simulated" notice.
//!
//! Scripts often discard stderr and exit statuses, so the world keeps the notices for
//! `hsm-dojo check`. A notice can quote what the user typed, so only a [summary](summarize) is
//! saved.

use dojo_cluster::aws_cli::NetworkChange;
use serde::{Deserialize, Serialize};

use crate::{World, migrate};

/// The maximum number of distinct summaries to keep. Further calls are counted but not listed.
const SUMMARIES_MAX: usize = 20;

/// The maximum length of a summary in bytes, not counting a trailing `...`.
const SUMMARY_BYTES_MAX: usize = 160;

/// The minimum password length that an HSM accepts.
const PASSWORD_LENGTH_MIN: usize = 7;

/// If an option's name contains one of these strings, the next word is treated as a secret.
const SECRET_OPTIONS: [&str; 5] = ["pass", "pwd", "pin", "secret", "token"];

/// Command names that would otherwise be mistaken for passwords, because they're long and contain a
/// digit.
const KNOWN_NAMES: [&str; 5] = [
    "pkcs11_info",
    "cloudhsmv2",
    "asn1parse",
    "configure-pkcs11",
    "pkcs11-tool",
];

/// A size-limited log of the commands that triggered a "not simulated" notice.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnsupportedCalls {
    /// The first [`SUMMARIES_MAX`] distinct calls, oldest first.
    listed: Vec<UnsupportedCall>,
    /// How many calls were left out because `listed` was full.
    unlisted: u32,
    /// What the calls would have changed on AWS. It's `None` if the log is empty or was saved by a
    /// release that didn't classify calls.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    changes: Option<Vec<NetworkChange>>,
}

/// An entry in the log of unsupported calls. Calls with the same summary share an entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnsupportedCall {
    /// The first sentence of the notice, truncated before any word that could be a password.
    pub summary: String,
    /// How many times the call was made.
    pub count: u32,
}

impl UnsupportedCalls {
    /// Returns `true` if no unsupported calls have been recorded.
    pub fn is_empty(&self) -> bool {
        self.listed.is_empty() && self.unlisted == 0
    }

    /// Returns the first few distinct calls, oldest first.
    pub fn listed(&self) -> &[UnsupportedCall] {
        &self.listed
    }

    /// Returns how many calls were left out of the list because it was full.
    pub fn unlisted(&self) -> u32 {
        self.unlisted
    }

    /// Returns the total number of unsupported calls, including those that didn't fit in the list.
    pub fn total(&self) -> u64 {
        self.listed
            .iter()
            .map(|call| u64::from(call.count))
            .sum::<u64>()
            + u64::from(self.unlisted)
    }

    /// Returns `true` if one of the calls might have made this kind of change on AWS.
    pub(crate) fn includes(&self, change: NetworkChange) -> bool {
        self.changes().contains(&change)
    }

    /// Records what a call would have changed. Its notice is logged separately.
    pub(crate) fn add_change(&mut self, change: NetworkChange) {
        let mut changes = self.changes();
        if !changes.contains(&change) {
            changes.push(change);
        }
        self.changes = Some(changes);
    }

    fn changes(&self) -> Vec<NetworkChange> {
        self.changes
            .clone()
            .unwrap_or_else(|| migrate::network_changes(&self.listed, self.unlisted))
    }

    /// Returns the calls that have been added since the log was `earlier`.
    #[must_use]
    pub fn since(&self, earlier: &Self) -> Self {
        let listed = self.listed.iter().filter_map(|call| {
            let before = earlier.listed.iter().find(|it| it.summary == call.summary);
            let count = call.count.saturating_sub(before.map_or(0, |it| it.count));
            (count > 0).then(|| UnsupportedCall {
                summary: call.summary.clone(),
                count,
            })
        });
        Self {
            listed: listed.collect(),
            unlisted: self.unlisted.saturating_sub(earlier.unlisted),
            changes: None,
        }
    }

    /// Adds the calls in `other` to this log's.
    pub fn merge(&mut self, other: Self) {
        for call in other.listed {
            self.add(call.summary, call.count);
        }
        self.unlisted = self.unlisted.saturating_add(other.unlisted);
    }

    /// Replaces the calls, but keeps the record of what the old ones might have changed on AWS.
    pub fn replace_calls(&mut self, calls: Self) {
        *self = Self {
            changes: Some(self.changes()),
            ..calls
        };
    }

    fn add(&mut self, summary: String, count: u32) {
        self.changes = Some(self.changes());
        if let Some(call) = self.listed.iter_mut().find(|call| call.summary == summary) {
            call.count = call.count.saturating_add(count);
        } else if self.listed.len() < SUMMARIES_MAX {
            self.listed.push(UnsupportedCall { summary, count });
        } else {
            self.unlisted = self.unlisted.saturating_add(count);
        }
    }
}

impl World {
    /// Logs a command that triggered a "not simulated" notice. Only a summary of `notice` is kept.
    pub fn record_unsupported(&mut self, notice: &str) {
        let summary = summarize(notice, |word| self.is_user_password(word));
        self.unsupported.add(summary, 1);
    }
}

/// Returns the first sentence of a notice, which names what isn't simulated.
///
/// The summary is truncated with `...` before the first word that could be a secret: a user's
/// password, the value of an option such as `--password`, or anything other than a plain word or
/// command name (a URL, for example).
fn summarize(notice: &str, is_password: impl Fn(&str) -> bool) -> String {
    let mut summary = String::new();
    let mut follows_secret_option = false;
    for word in notice.split_whitespace() {
        let bare = word.strip_suffix(['.', ',', ';']).unwrap_or(word);
        let is_safe =
            !follows_secret_option && is_name(bare) && !is_password(bare) && !is_password(word);
        if !is_safe || summary.len() + word.len() > SUMMARY_BYTES_MAX {
            return summary + "...";
        }

        summary.push_str(word);
        if word.ends_with('.') {
            return summary;
        }
        summary.push(' ');
        follows_secret_option =
            word.starts_with('-') && SECRET_OPTIONS.iter().any(|part| word.contains(part));
    }
    summary.trim_end().to_owned()
}

/// Returns `true` if `word` looks like a plain word, a command, or an option, and so is safe to
/// save. A word with a digit could be a password, so it's accepted only if it's too short to be one
/// (such as `ec2`), starts with `--`, or is in `KNOWN_NAMES`.
fn is_name(word: &str) -> bool {
    let has_digit = word.contains(|c: char| c.is_ascii_digit());
    let is_plain = word
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || "-_'".contains(c));
    let is_long_option = word.starts_with("--");
    is_plain
        && (!has_digit
            || word.len() < PASSWORD_LENGTH_MIN
            || is_long_option
            || KNOWN_NAMES.contains(&word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn summary_stops_at_the_first_sentence_or_secret() {
        for (notice, summary) in [
            ("No aws s3. It has sts. Nothing was sent.", "No aws s3."),
            (
                "No aws cloudhsmv2 --ipv6-only, or -x",
                "No aws cloudhsmv2 --ipv6-only, or -x",
            ),
            ("No https://ann:correct horse@example.com here.", "No ..."),
            ("No tool Kiyomizu7 here.", "No tool ..."),
            ("No tool pass:abcd here.", "No tool ..."),
            (
                "No tool --key-store-password letters here.",
                "No tool --key-store-password ...",
            ),
            ("No tool swordfish. Nothing was run.", "No tool ..."),
        ] {
            assert_eq!(summarize(notice, |word| word == "swordfish"), summary);
        }
    }

    #[test]
    fn long_summary_is_truncated_with_an_ellipsis() {
        assert_eq!(
            summarize(&"abc ".repeat(1_000), |_| false),
            "abc ".repeat(SUMMARY_BYTES_MAX / 4) + "..."
        );
    }

    #[test]
    fn calls_are_still_counted_when_the_list_is_full() {
        let mut calls = UnsupportedCalls::default();
        for number in (0..100).chain([0]) {
            calls.add(format!("call {number}"), 1);
        }
        assert_eq!(calls.listed().len(), SUMMARIES_MAX);
        assert_eq!(
            calls.listed()[0],
            UnsupportedCall {
                summary: "call 0".to_owned(),
                count: 2
            }
        );
        assert_eq!(calls.unlisted(), 80);
        assert_eq!(calls.total(), 101);
    }
}
