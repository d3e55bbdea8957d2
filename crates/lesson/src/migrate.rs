//! What saved data from earlier releases depends on.

use siphasher::sip::SipHasher13;

use crate::{EventPattern, Step, Stream};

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
