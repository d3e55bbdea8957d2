//! What saved data from earlier releases depends on.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use siphasher::sip::SipHasher13;

use crate::{EventPattern, Step, Stream};

/// A built-in lesson's event patterns as of version 0.1.2, the last release to save them by index.
/// `static/courses/indexed-events.json` has one for each lesson, and never changes.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct IndexedEvents {
    /// The goals digests for which these indexes are valid.
    pub digests: Vec<String>,
    /// The patterns in order, by the ID of their step or checkpoint.
    pub goals: BTreeMap<String, Vec<EventPattern>>,
}

/// Computes [`Lesson::goals_digest`](crate::Lesson::goals_digest). Saved labs and the IDs of custom
/// lessons contain the result, so neither the text that's hashed nor the hash can change.
pub(crate) fn goals_digest(steps: &[Step]) -> String {
    let goals = steps.iter().flat_map(|step| {
        step.conditions().map(|goal| {
            let patterns = goal.event_patterns().into_iter().map(describe);
            format!("({}, {})", quote(&step.id), list(patterns))
        })
    });
    let mut bytes = list(goals).into_bytes();
    bytes.push(0xff);
    format!("{:08x}", SipHasher13::new().hash(&bytes) >> 32)
}

fn describe(pattern: &EventPattern) -> String {
    let stream = match pattern.stream {
        Stream::Keyboard => "Keyboard",
        Stream::AuditLog => "AuditLog",
    };
    let name = quote(&pattern.name);
    let after = match &pattern.after {
        Some(step) => format!("Some({})", quote(step)),
        None => "None".to_owned(),
    };
    let field = |(name, value): &(String, String)| format!("({}, {})", quote(name), quote(value));
    let fields = list(pattern.fields.iter().map(field));
    format!("EventPattern {{ stream: {stream}, name: {name}, after: {after}, fields: {fields} }}")
}

fn list(items: impl Iterator<Item = String>) -> String {
    format!("[{}]", items.collect::<Vec<_>>().join(", "))
}

fn quote(text: &str) -> String {
    let mut quoted = String::from('"');
    for character in text.chars() {
        match character {
            '\'' => quoted.push(character),
            _ => quoted.extend(character.escape_debug()),
        }
    }
    quoted + "\""
}
