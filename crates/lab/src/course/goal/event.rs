//! Matches tool events and audit log events against the event patterns in a goal.

use dojo_base::event::ToolEvent;
use dojo_cluster::{hsm::AuditEvent, hsm_text::user_type_name};
use dojo_lesson::{EventPattern, Stream};

use super::Scene;
use crate::course::expand_placeholders;

/// A tool event or audit log event, reduced to the name and string fields that an [`EventPattern`]
/// can test.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MatchableEvent {
    stream: Stream,
    name: &'static str,
    fields: Vec<(String, String)>,
}

impl From<&ToolEvent> for MatchableEvent {
    fn from(event: &ToolEvent) -> Self {
        let fields = event
            .fields()
            .into_iter()
            .filter_map(|(name, value)| Some((name, value?)))
            .collect();
        Self {
            stream: Stream::Keyboard,
            name: event.name(),
            fields,
        }
    }
}

impl MatchableEvent {
    /// Converts an audit log event so that goals can match it. `address` is the IP address of the
    /// HSM that logged the event.
    pub(crate) fn from_audit_event(event: &AuditEvent, address: &str) -> Self {
        let mut fields = vec![
            ("response".to_owned(), event.response.code.to_string()),
            ("address".to_owned(), address.to_owned()),
        ];
        if let Some((name, user_type)) = &event.user {
            fields.push(("user".to_owned(), name.clone()));
            fields.push(("type".to_owned(), user_type_name(*user_type).to_owned()));
        }
        Self {
            stream: Stream::AuditLog,
            name: event.opcode.name(),
            fields,
        }
    }

    /// Returns `true` if this event matches `pattern`'s stream, name, and all of its fields.
    pub fn matches(&self, pattern: &EventPattern, scene: &Scene) -> bool {
        let has_field = |(field, expected): &(String, String)| {
            let expected = if [
                "{restored address}",
                "{original address}",
                "{backup}",
                "{backup-time}",
            ]
            .iter()
            .any(|it| expected.contains(it))
            {
                expand_placeholders(expected, scene)
            } else {
                scene.resolve_username(expected).into()
            };
            self.fields
                .iter()
                .any(|(name, actual)| name == field && field_matches(field, actual, &expected))
        };
        pattern.stream == self.stream
            && pattern.name == self.name
            && pattern.fields.iter().all(has_field)
    }
}

/// Compares an event's field with the value in a pattern.
///
/// The comparison depends on the field:
///
/// - `user` and `by`: case-insensitive, like usernames on an HSM
/// - `common-name`: the name contains all of the expected words
/// - `line`: at least one line of output contains all of the expected words
/// - `lines`: every line of output contains all of the expected words
/// - `result`: the last word of the output equals the expected value
/// - any other field: an exact match
fn field_matches(field: &str, actual: &str, expected: &str) -> bool {
    let has_all_words = |line: &str| expected.split(' ').all(|word| contains_word(line, word));
    match field {
        "user" | "by" => actual.eq_ignore_ascii_case(expected),
        "common-name" => has_all_words(actual),
        "line" => actual.lines().any(has_all_words),
        "lines" => actual.lines().all(has_all_words),
        "result" => actual.split_whitespace().next_back() == Some(expected),
        _ => actual == expected,
    }
}

/// Returns `true` if `word` occurs in `line` with no letter or digit directly on either side.
fn contains_word(line: &str, word: &str) -> bool {
    line.match_indices(word).any(|(start, _)| {
        let before = &line[..start];
        let after = &line[start + word.len()..];
        !before.ends_with(char::is_alphanumeric) && !after.starts_with(char::is_alphanumeric)
    })
}
