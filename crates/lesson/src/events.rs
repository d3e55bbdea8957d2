//! Events: what a goal can ask about the past, and the table of those that programs report.

use serde::{Deserialize, Serialize};

use crate::FACTS;

/// The source of an event. These names, and those in [`EventPattern`], are part of the digest in saved progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Stream {
    /// The tools.
    Keyboard,
    /// The audit log of a device.
    AuditLog,
}

/// A pattern for events: the fields that must agree.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct EventPattern {
    /// The source.
    pub stream: Stream,
    /// The name of the event.
    pub name: String,
    /// Id of a step. The event counts only after the step was reached.
    pub after: Option<String>,
    /// Names and values of the fields, as text.
    pub fields: Vec<(String, String)>,
}

/// An event that programs report.
pub struct EventKind {
    /// Its name.
    pub name: &'static str,
    /// Its own fields.
    pub fields: &'static [&'static str],
    /// It is a change on a server, and also has the fields that say who made it and where.
    pub has_origin: bool,
}

impl EventKind {
    /// Lists its own fields, followed by those of its origin.
    pub fn all_fields(&self) -> impl Iterator<Item = &'static str> {
        let origin = if self.has_origin { ORIGIN_FIELDS } else { &[] };
        self.fields.iter().chain(origin).copied()
    }
}

pub(crate) const ORIGIN_FIELDS: &[&str] = &["program", "by", "address", "alone", "single"];

/// The fields of an event about a key. Its class is `secret`, `public` or `private`.
const KEY_FIELDS: &[&str] = &["label", "class"];

/// The fields of a record of the audit log. Its name is that of its operation, such as `CN_LOGIN`.
pub(crate) const AUDIT_FIELDS: &[&str] = &["response", "address", "user", "type"];

const fn event(name: &'static str, fields: &'static [&'static str]) -> EventKind {
    EventKind {
        name,
        fields,
        has_origin: false,
    }
}

const fn change(name: &'static str, fields: &'static [&'static str]) -> EventKind {
    EventKind {
        name,
        fields,
        has_origin: true,
    }
}

/// Every event that programs report. `dojo_base::event` explains each one, and a test checks that the two agree.
pub static EVENTS: &[EventKind] = &[
    event("connected", &[]),
    event("disconnected", &[]),
    event("program-started", &["program"]),
    event("program-ended", &["program", "status"]),
    event("script-ended", &["program"]),
    event("printed", &["line", "lines", "result"]),
    event("status-read", &["failed"]),
    event("here-document", &[]),
    event("document-end-missed", &[]),
    event("key-written", &[]),
    event("public-key-shown", &["of"]),
    event("public-keys-equal", &[]),
    event("chain-verified", &["root", "length"]),
    event("service-answered", &["operation"]),
    event("placeholder-typed", &[]),
    event("password-shown", &["alone"]),
    event("shell-command-typed", &[]),
    event("prompt-answered", &["prompt", "answer"]),
    event(
        "command-refused",
        &[
            "program",
            "command",
            "reason",
            "user-type",
            "user",
            "placeholder",
            "right-password",
        ],
    ),
    event("locked-out", &["user-type", "user", "new"]),
    event("mode-entered", &["mode", "address"]),
    event("e2e-enabled", &[]),
    event("users-listed", &["program", "address"]),
    event("server-info-shown", &["address"]),
    event("hsm-info-shown", &[]),
    event("certificate-saved", &["kind"]),
    event("m-value-shown", &["service", "address"]),
    event("tokens-listed", &["program", "address"]),
    event("token-gone", &[]),
    change("user-created", &["user-type", "user", "placeholder"]),
    change("user-deleted", &["user-type", "user"]),
    change("user-restored", &["user"]),
    change("user-synced", &["id", "user"]),
    change(
        "password-set",
        &["user-type", "user", "unchanged", "placeholder"],
    ),
    change("quorum-key-registered", &["user"]),
    change("m-value-set", &["service", "value"]),
    change("token-issued", &["service"]),
    change("token-approved", &["approvals"]),
    change("token-deleted", &[]),
    event("keys-listed", &["program", "verbose"]),
    change("key-generated", KEY_FIELDS),
    change("key-imported", KEY_FIELDS),
    change("key-unwrapped", KEY_FIELDS),
    change("key-deleted", KEY_FIELDS),
    change("key-shared", KEY_FIELDS),
    change("key-unshared", KEY_FIELDS),
    change("key-changed", KEY_FIELDS),
    change("key-synced", KEY_FIELDS),
    change("key-signed", KEY_FIELDS),
    change("key-verified", KEY_FIELDS),
    change("key-wrapped", KEY_FIELDS),
    change("key-saved", KEY_FIELDS),
];

/// Checks that there is an event of this name, with these fields.
///
/// # Errors
/// What is unknown.
pub fn check_event<'a>(
    stream: Stream,
    name: &str,
    mut fields: impl Iterator<Item = &'a str>,
) -> Result<(), String> {
    let known = match (stream, EVENTS.iter().find(|kind| kind.name == name)) {
        (Stream::AuditLog, _) => AUDIT_FIELDS.to_vec(),
        (Stream::Keyboard, Some(kind)) => kind.all_fields().collect(),
        (Stream::Keyboard, None) => {
            return Err(format!("there's no event named \"{name}\"{}", meant(name)));
        }
    };
    fields
        .find(|field| !known.contains(field))
        .map_or(Ok(()), |field| Err(unknown_field(name, field, &known)))
}

/// Returns the fact or the event that an unknown name is most like, for the end of an error.
pub(crate) fn meant(name: &str) -> String {
    let all = FACTS
        .iter()
        .map(|kind| ("fact", kind.name))
        .chain(EVENTS.iter().map(|kind| ("event", kind.name)));
    let near = all
        .map(|(key, known)| (strsim::levenshtein(name, known), key, known))
        .filter(|(distance, ..)| *distance <= 2)
        .min();
    near.map_or_else(String::new, |(_, key, known)| {
        format!(" (did you mean {key} = \"{known}\"?)")
    })
}

/// Checks the value of a field of an event, where only a few are possible.
pub(crate) fn check_value(field: &str, value: &str) -> Result<(), String> {
    let possible: &[&str] = match field {
        "type" => &["PRECO", "CO", "PCO", "CU", "AU"],
        "user-type" => &[
            "PRECO",
            "CO",
            "PCO",
            "CU",
            "AU",
            "unactivated-admin",
            "admin",
            "crypto-user",
        ],
        "class" => &["secret", "public", "private"],
        "mode" => &["global", "server", "limited"],
        "alone" | "single" | "placeholder" | "right-password" | "unchanged" | "new" | "failed"
        | "verbose" => &["true", "false"],
        _ => return Ok(()),
    };
    if possible.contains(&value) {
        Ok(())
    } else {
        Err(invalid_choice(field, value, possible))
    }
}

/// Formats the error for a `field` that the fact or event `name` doesn't have.
pub(crate) fn unknown_field(name: &str, field: &str, valid: &[&str]) -> String {
    match valid {
        [] => format!("\"{name}\" doesn't take any fields, so remove \"{field}\""),
        _ => format!(
            "\"{name}\" has no field named \"{field}\" (use {})",
            choices(valid)
        ),
    }
}

/// Formats the error for a `field` whose `value` isn't among the `valid` ones.
pub(crate) fn invalid_choice(field: &str, value: &str, valid: &[&str]) -> String {
    format!(
        "{field}: the value must be {}, not \"{value}\"",
        choices(valid)
    )
}

/// Formats `values` as quoted alternatives for an error message: `"a", "b", or "c"`.
pub(crate) fn choices(values: &[&str]) -> String {
    let quoted: Vec<_> = values.iter().map(|value| format!("\"{value}\"")).collect();
    match quoted.as_slice() {
        [rest @ .., last] if rest.len() > 1 => format!("{}, or {last}", rest.join(", ")),
        _ => quoted.join(" or "),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_misspelt_event_or_field_is_named() {
        for (stream, name, field, error) in [
            (Stream::Keyboard, "user-created", "by", None),
            (
                Stream::Keyboard,
                "user-made",
                "by",
                Some("there's no event named \"user-made\""),
            ),
            (
                Stream::Keyboard,
                "users-listed",
                "by",
                Some(r#""users-listed" has no field named "by" (use "program" or "address")"#),
            ),
            (Stream::AuditLog, "CN_LOGIN", "type", None),
            (
                Stream::AuditLog,
                "CN_LOGIN",
                "user-type",
                Some(
                    r#""CN_LOGIN" has no field named "user-type" (use "response", "address", "user", or "type")"#,
                ),
            ),
        ] {
            assert_eq!(
                check_event(stream, name, [field].into_iter())
                    .err()
                    .as_deref(),
                error
            );
        }
    }
}
