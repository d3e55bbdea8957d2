//! Defines the valid events, and the patterns that a goal uses to check whether one has happened.
//!
//! # Adding an event
//!
//! 1. Add a `ToolEvent` variant in `crates/base/src/event.rs`, or an `HsmChange` variant if it
//!    changes an HSM.
//! 2. Add an `EVENTS` row with its fields and its message. A test compares the two.
//! 3. Call `console.report` where it occurs.
//! 4. Describe it and regenerate the schema and reference, as `facts.rs` describes for a fact.

use serde::{Deserialize, Serialize};
use strum::VariantNames;

use crate::{FACTS, ReviewCheck};
use crate::{did_you_mean, spelling::closest};

/// Where an event comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Stream {
    /// Events that programs report in response to the learner's input.
    Keyboard,
    /// Records in an HSM's audit log.
    AuditLog,
}

/// Matches events by their source, name, and field values.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EventPattern {
    /// Whether to match program events or audit log records.
    pub stream: Stream,
    /// An event name such as `user-created`, or an audit log opcode such as `CN_LOGIN`.
    pub name: String,
    /// The ID of a prerequisite step, if any. Events don't count until that step is complete.
    pub after: Option<String>,
    /// The `(field, value)` pairs that the event must have. Its other fields are ignored.
    pub fields: Vec<(String, String)>,
}

/// The definition of one kind of program event: its name and the fields that a pattern can match.
pub struct EventKind {
    /// The value of the `event` key in a lesson file, such as `user-created`.
    pub name: &'static str,
    /// The names of this event's own fields, excluding origin fields such as `by` and `address`.
    pub fields: &'static [&'static str],
    /// Whether the event describes a change to an HSM. Such events have additional origin fields,
    /// such as `by` and `address`, that identify who made the change and on which HSM.
    pub has_origin: bool,
    /// Completes "You haven't ... yet." `{program}`, `{user}`, and `{by}` stand for those fields of
    /// the pattern, and `{on}`, `{for}`, and `{to}` for its `address` after that preposition.
    pub(crate) action: &'static str,
}

impl EventKind {
    const fn missing(self, action: &'static str) -> Self {
        Self { action, ..self }
    }

    /// Returns every field that a pattern can match, with the origin fields last.
    pub fn all_fields(&self) -> impl Iterator<Item = &'static str> {
        let origin = if self.has_origin { ORIGIN_FIELDS } else { &[] };
        self.fields.iter().chain(origin).copied()
    }
}

/// The extra fields on every event that changes an HSM. They say who made the change and where.
pub(crate) const ORIGIN_FIELDS: &[&str] = &["program", "by", "address", "alone", "single"];

pub(crate) const ANY_ACTION: &str = "performed the required action";

const KEY_FIELDS: &[&str] = &["label", "class", "check-value"];

pub(crate) const AUDIT_FIELDS: &[&str] = &["response", "address", "user", "type"];

const fn event(name: &'static str, fields: &'static [&'static str]) -> EventKind {
    EventKind {
        name,
        fields,
        has_origin: false,
        action: ANY_ACTION,
    }
}

const fn change(name: &'static str, fields: &'static [&'static str]) -> EventKind {
    EventKind {
        has_origin: true,
        ..event(name, fields)
    }
}

/// Every kind of event that a program can report. `dojo_base::event` documents each kind, and a
/// test checks that this list matches that module.
pub static EVENTS: &[EventKind] = &[
    event("connected", &[]).missing("connected to the client instance"),
    event("disconnected", &[]),
    event("program-started", &["program"]).missing("started {program}"),
    event("program-ended", &["program", "status"]).missing("exited {program} as instructed"),
    event("script-ended", &["program"])
        .missing("run {program} with input from a here-document, file, or pipe"),
    event("printed", &["line", "lines", "result"])
        .missing("run a command that prints the expected output"),
    event("status-read", &["failed"]).missing("checked a command's exit status"),
    event("here-document", &[]),
    event("document-end-missed", &[]),
    event("key-written", &[]),
    event("public-key-shown", &["of"]),
    event("public-keys-equal", &[]),
    event("chain-verified", &["root", "length"]),
    event("service-answered", &["operation"]),
    event("clusters-listed", &[]).missing("listed the account's clusters"),
    event("file-named", &["path"]).missing("run a command on the required file"),
    event("placeholder-typed", &[]),
    event("password-shown", &["alone"]),
    event("shell-command-typed", &[]),
    event("miscopied", &["mistake"]),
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
    event("users-listed", &["program", "address"]).missing("listed the users{on}"),
    event("server-info-shown", &["address"]).missing("run `info`{for}"),
    event("hsm-info-shown", &[]).missing("run `getHSMInfo`"),
    event("certificate-saved", &["kind"]).missing("saved the required certificate"),
    event("m-value-shown", &["service", "address"]).missing("checked the quorum minimum value{on}"),
    event("tokens-listed", &["program", "address"]).missing("listed the quorum tokens{on}"),
    event("token-gone", &[]),
    event("review-finding", &["check"]),
    event("review-warning", &["check"]),
    change("user-created", &["user-type", "user", "placeholder"]).missing("created {user}{on}{by}"),
    change("user-deleted", &["user-type", "user"]).missing("deleted {user}{on}{by}"),
    change("user-restored", &["user"]),
    change("user-synced", &["id", "user"]).missing("synchronized {user}{to}"),
    change(
        "password-set",
        &["user-type", "user", "unchanged", "placeholder"],
    )
    .missing("changed {user}'s password{on}{by}"),
    change("quorum-key-registered", &["user"]),
    change("m-value-set", &["service", "value"]),
    change("token-issued", &["service"]).missing("requested a quorum token{on}{by}"),
    change("token-approved", &["approvals"])
        .missing("submitted an approval for a quorum token{on}"),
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
    event("signature-verified", &["program", "place", "key", "digest"])
        .missing("verified the signature"),
    event("signature-rejected", &["program"]),
    event("checksum-computed", &["digest"]),
    event("checksum-matched", &["digest"]).missing("verified the checksum"),
    event("port-reached", &["address", "port"]).missing("connected to the required port{on}"),
    event(
        "certificate-shown",
        &["of", "part", "common-name", "fingerprint"],
    ),
    event("script-exited", &["script", "status"]),
    event("script-ran-tool", &["script", "program", "status"]),
];

/// Checks that an event exists and has all of the given fields. Audit log opcodes aren't checked.
///
/// # Errors
/// Returns a message for the author if the event or one of the fields is unknown.
pub fn check_event<'a>(
    stream: Stream,
    name: &str,
    mut fields: impl Iterator<Item = &'a str>,
) -> Result<(), String> {
    let valid_fields = match stream {
        Stream::AuditLog => AUDIT_FIELDS.to_vec(),
        Stream::Keyboard => EVENTS
            .iter()
            .find(|kind| kind.name == name)
            .ok_or_else(|| format!("there's no event named \"{name}\"{}", suggestion(name)))?
            .all_fields()
            .collect(),
    };
    match fields.find(|field| !valid_fields.contains(field)) {
        Some(field) => Err(unknown_field(name, field, &valid_fields)),
        None => Ok(()),
    }
}

/// Suggests a valid fact or event name similar to `name`, as a suffix for an error message. Returns
/// an empty string if no valid name is close.
pub(crate) fn suggestion(name: &str) -> String {
    let facts = FACTS.iter().map(|kind| kind.name);
    let events = EVENTS.iter().map(|kind| kind.name);
    let Some(intended) = closest(name, facts.clone().chain(events.clone())) else {
        return String::new();
    };
    // Some names, such as "connected", are both a fact and an event.
    let is_fact = facts.into_iter().any(|fact| fact == intended);
    let is_event = events.into_iter().any(|event| event == intended);
    match (is_fact, is_event) {
        (true, true) => format!(" (did you mean \"{intended}\"?)"),
        (true, false) => format!(" (did you mean fact = \"{intended}\"?)"),
        (false, _) => format!(" (did you mean event = \"{intended}\"?)"),
    }
}

/// Checks that `value` is allowed for the event field `field`. Fields that don't have a fixed set
/// of values accept anything.
pub(crate) fn check_value(field: &str, value: &str) -> Result<(), String> {
    let valid: &[&str] = match field {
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
        "check" => ReviewCheck::VARIANTS,
        "class" => &["secret", "public", "private"],
        "mistake" => &[
            "prompt",
            "call-operator",
            "quoted-password",
            "curly-quote",
            "long-dash",
            "nonbreaking-space",
        ],
        "place" => &["laptop", "instance"],
        "part" => &["subject", "expiration"],
        "mode" => &["global", "server", "limited"],
        "alone" | "single" | "placeholder" | "right-password" | "unchanged" | "new" | "failed"
        | "verbose" => &["true", "false"],
        _ => return Ok(()),
    };
    if valid.contains(&value) {
        Ok(())
    } else {
        Err(invalid_choice(field, value, valid))
    }
}

pub(crate) fn unknown_field(name: &str, field: &str, valid: &[&str]) -> String {
    if let Some(intended) = closest(field, valid.iter().copied()) {
        return format!("\"{name}\" has no field named \"{field}\" (did you mean \"{intended}\"?)");
    }
    match valid {
        [] => format!("\"{name}\" doesn't take any fields, so remove \"{field}\""),
        _ => format!(
            "\"{name}\" has no field named \"{field}\" (use {})",
            choices(valid)
        ),
    }
}

pub(crate) fn invalid_choice(field: &str, value: &str, valid: &[&str]) -> String {
    format!(
        "{field}: the value must be {}, not \"{value}\"{}",
        choices(valid),
        did_you_mean(value, valid.iter().copied())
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
    fn reports_unknown_events_and_fields() {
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
                Some(concat!(
                    r#""CN_LOGIN" has no field named "user-type" "#,
                    r#"(use "response", "address", "user", or "type")"#,
                )),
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
