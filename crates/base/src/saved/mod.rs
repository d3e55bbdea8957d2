//! Writes saved state as JSON and reads it back from untrusted text.
//!
//! A record (one saved JSON document) can come from browser storage or a file, and it might have
//! been edited by hand. Reading therefore checks its size first, then its depth and syntax, and
//! only then its types. Reading never modifies the record, and an error gives the path to the
//! invalid value. If a field appears twice, the last value wins.
//!
//! # When to change a format version
//!
//! A reader supports every format version up to its own and rejects newer ones, so saved work opens
//! in every later release. **Increase a record's version if an older release would misread the new
//! form, or would drop a new field the next time it saves.** Always write the newest version, even
//! if a record doesn't use the new field. If a record can be saved either as a single document or
//! in chunks, use a single document whenever possible.
//!
//! `docs/saving.md` lists the current versions.
//!
//! # Adding a field
//!
//! 1. Mark the field `#[serde(default)]`, and add `skip_serializing_if` if it's rarely set. Always
//!    store a tool password as a `Secret`. A new field of `Lesson` or `Step` must be omitted when
//!    it's unset, because a lab saves its custom lesson, whose ID is a digest of its JSON.
//! 2. `World`, sessions, file contents, user keys, audit logs, and CMU each have a separate type
//!    for saving, next to the main one. If you change either type, update the other to match.
//! 3. Make sure `tests/samples/saved.txt` has a record of the state you're changing, saved with the
//!    old code. Then add a record that includes the new field, as shown below. Never edit an
//!    existing record.
//! 4. If you added a `lab` record, add an entry to `CONTINUED` in `tests/suite/saving/samples.rs`
//!    with the commands to run after the lab is loaded and the output to expect. Skip this step if
//!    the record's name starts with `lesson-` or `drill-`.
//! 5. Add the field's name to `fuzz/lab.dict` and `fuzz/world.dict`. If the field is rarely set,
//!    add a lab that uses it to `tests/suite/saving/damaged.rs`.
//!
//! ```sh
//! printf 'pwd\n' | HSM_DOJO_SEED=1 cargo run -q -- --lesson users --state ../lab.json
//! printf 'name my-record\nlab %s\n' "$(cat ../lab.json)" >> tests/samples/saved.txt
//! ```
//!
//! For a state file without a lesson, start the record's second line with `world` instead of `lab`.
//! To get any other kind of record, copy it from the web app's `localStorage`.

pub(crate) mod embedded;
mod lazy;

use std::fmt;

use serde::{Serialize, de::DeserializeOwned};
pub use serde_json::Value;
use serde_path_to_error::Segment;

pub use self::lazy::Lazy;

/// The value of the `program` field that identifies a JSON file as an HSM Dojo file.
pub const PROGRAM: &str = "hsm-dojo";

/// The maximum size of a JSON document, in bytes. It's large enough for a saved lab whose audit
/// logs have recorded many thousands of operations.
pub const BYTES_MAX: usize = 32 << 20;

/// The maximum nesting depth of arrays and objects. It matches `serde_json`'s recursion limit.
const DEPTH_MAX: u32 = 127;

/// Why a JSON document couldn't be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Error {
    /// The document is larger than [`BYTES_MAX`].
    TooLarge,
    /// The document is nested more than 127 levels deep.
    TooDeep,
    /// The text isn't valid JSON. Holds a message with the syntax error's line and column.
    NotJson(String),
    /// The JSON doesn't match the requested type. Holds a message with the path to the bad value.
    Unexpected(String),
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::TooLarge => write!(
                f,
                "the data is larger than the {} MB limit",
                BYTES_MAX >> 20
            ),
            Self::TooDeep => f.write_str("the JSON is nested deeper than HSM Dojo allows"),
            Self::NotJson(message) | Self::Unexpected(message) => f.write_str(message),
        }
    }
}

impl std::error::Error for Error {}

/// Returns `true` if `value` is its type's default. Use this with serde's `skip_serializing_if`.
pub fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// Serializes `value` as compact JSON.
///
/// # Panics
/// Panics if serialization fails, such as for a map whose keys aren't strings or numbers. That
/// can't happen with any of the saved types.
pub fn write<T: Serialize + ?Sized>(value: &T) -> String {
    serde_json::to_string(value).expect("the value should be representable as JSON")
}

/// Serializes `value` as human-readable JSON, indented by two spaces per level.
///
/// # Panics
/// Panics in the same cases as [`write()`].
pub fn write_pretty<T: Serialize + ?Sized>(value: &T) -> String {
    serde_json::to_string_pretty(value).expect("the value should be representable as JSON")
}

/// Converts `value` to an untyped JSON [`Value`].
///
/// # Panics
/// Panics in the same cases as [`write()`].
pub fn to_value<T: Serialize + ?Sized>(value: &T) -> Value {
    serde_json::to_value(value).expect("the value should be representable as JSON")
}

/// Parses `text` as an untyped JSON [`Value`]. If a field appears twice, the last value wins.
///
/// # Errors
/// Fails if the text is too large, is nested too deeply, or isn't valid JSON.
pub fn parse(text: &str) -> Result<Value, Error> {
    if text.len() > BYTES_MAX {
        return Err(Error::TooLarge);
    }
    parse_any_size(text)
}

/// Like [`parse`], but without the size limit. The caller must enforce its own limit.
///
/// # Errors
/// Fails if the text is nested too deeply or isn't valid JSON.
pub fn parse_any_size(text: &str) -> Result<Value, Error> {
    if text.trim_ascii_start().starts_with(['{', '[']) && is_too_deep(text) {
        return Err(Error::TooDeep);
    }
    serde_json::from_str(text).map_err(|error| Error::NotJson(error.to_string()))
}

/// Returns `true` if the JSON in `text` is nested more deeply than [`parse`] allows.
pub fn is_too_deep(text: &str) -> bool {
    let mut depth = 0_u32;
    let mut in_string = false;
    let mut escaped = false;
    for byte in text.bytes() {
        if escaped {
            escaped = false;
            continue;
        }
        match byte {
            b'\\' if in_string => escaped = true,
            b'"' => in_string = !in_string,
            b'[' | b'{' if !in_string => depth += 1,
            b']' | b'}' if !in_string => depth = depth.saturating_sub(1),
            _ => {}
        }
        if depth > DEPTH_MAX {
            return true;
        }
    }
    false
}

/// Deserializes a `T` from untrusted JSON text.
///
/// # Errors
/// Fails if [`parse`] rejects the text or if the JSON doesn't match `T`.
pub fn read<T: DeserializeOwned>(text: &str) -> Result<T, Error> {
    from_value(&parse(text)?)
}

/// Deserializes a `T` from JSON that has already been parsed.
///
/// # Errors
/// Returns [`Error::Unexpected`] if the JSON doesn't match `T`.
pub fn from_value<T: DeserializeOwned>(value: &Value) -> Result<T, Error> {
    serde_path_to_error::deserialize(value).map_err(|error| {
        let path: Vec<_> = error.path().iter().filter_map(segment_name).collect();
        let message = error.into_inner().to_string();
        Error::Unexpected(if path.is_empty() {
            message
        } else {
            format!("{}: {message}", path.join("."))
        })
    })
}

/// Like [`read`], for a caller that doesn't report errors. See [`try_from_value`].
pub fn try_read<T: DeserializeOwned>(text: &str) -> Option<T> {
    try_from_value(&parse(text).ok()?)
}

/// Like [`from_value`], for a caller that doesn't report errors. The code that locates an error is
/// compiled again for each `T`, so leaving it out makes the web app's download smaller.
pub fn try_from_value<T: DeserializeOwned>(value: &Value) -> Option<T> {
    T::deserialize(value).ok()
}

fn segment_name(segment: &Segment) -> Option<String> {
    match segment {
        Segment::Seq { index } => Some(index.to_string()),
        Segment::Map { key: name } | Segment::Enum { variant: name } => Some(name.clone()),
        Segment::Unknown => None,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use serde::Deserialize;

    use super::*;

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Record {
        forms: Vec<Form>,
        #[serde(default)]
        late: bool,
    }

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    enum Form {
        Plain,
        With(u8),
    }

    #[test]
    fn values_round_trip() {
        let record = Record {
            forms: vec![Form::Plain, Form::With(7)],
            late: true,
        };
        let text = write(&record);
        assert_eq!(text, r#"{"forms":["plain",{"with":7}],"late":true}"#);
        assert_eq!(read(&text), Ok(record));
    }

    #[test]
    fn last_duplicate_field_wins_and_unknown_fields_are_ignored() {
        let text = r#"{"future":{"a":[1]},"forms":1,"forms":["plain"]}"#;
        assert_eq!(
            read(text),
            Ok(Record {
                forms: vec![Form::Plain],
                late: false
            })
        );
    }

    #[derive(Debug, PartialEq, Deserialize)]
    struct Fields {
        first: Option<u8>,
        #[serde(skip)]
        unsaved: u8,
        #[serde(rename = "given name")]
        renamed: u8,
        #[serde(default = "seven")]
        defaulted: u8,
        last: Option<u8>,
    }

    fn seven() -> u8 {
        7
    }

    #[test]
    fn matches_fields_by_name_and_fills_in_defaults() {
        let fields = |first, renamed, defaulted, last| Fields {
            first,
            unsaved: 0,
            renamed,
            defaulted,
            last,
        };
        assert_eq!(
            read(r#"{"last":3,"given name":2,"unsaved":9,"first":1}"#),
            Ok(fields(Some(1), 2, 7, Some(3)))
        );
        assert_eq!(
            read(r#"{"defaulted":4,"given name":2,"first":null}"#),
            Ok(fields(None, 2, 4, None))
        );
        let error = read::<Fields>(r#"{"first":1,"defaulted":2}"#).unwrap_err();
        assert_eq!(error.to_string(), "missing field `given name`");
    }

    #[test]
    fn errors_include_path_to_invalid_value() {
        for (text, error) in [
            ("{}", "missing field `forms`"),
            (
                r#"{"forms":["plain",{"with":256}]}"#,
                "forms.1.with: invalid value: integer `256`, expected u8",
            ),
            (
                r#"{"forms":["other"]}"#,
                "forms.0: unknown variant `other`, expected `plain` or `with`",
            ),
            (
                r#"{"forms":[{"plain":1}]}"#,
                "forms.0.plain: invalid type: integer `1`, expected unit",
            ),
            (
                r#"{"forms":["with"]}"#,
                "forms.0.with: invalid type: unit variant, expected newtype variant",
            ),
            (
                r#"{"forms":{}}"#,
                "forms: invalid type: map, expected a sequence",
            ),
            (
                r#"{"forms":[[]]}"#,
                "forms.0: invalid type: sequence, expected string or map",
            ),
            (
                r#"{"forms":[{"plain":null,"with":1}]}"#,
                "forms.0: invalid value: map, expected map with a single key",
            ),
            (
                r#"{"forms":[],"late":1.5}"#,
                "late: invalid type: floating point `1.5`, expected a boolean",
            ),
            ("7", "invalid type: integer `7`, expected struct Record"),
            ("{\n 1}", "key must be a string at line 2 column 2"),
            ("", "EOF while parsing a value at line 1 column 0"),
        ] {
            assert_eq!(
                read::<Record>(text).unwrap_err().to_string(),
                error,
                "{text}"
            );
        }
    }

    #[test]
    fn checks_numeric_map_keys_and_tuple_lengths() {
        let map = BTreeMap::from([(7_u32, Some("x".to_owned())), (10, None)]);
        let text = write(&map);
        assert_eq!(text, r#"{"7":"x","10":null}"#);
        assert_eq!(read(&text), Ok(map));
        for (text, error) in [
            (
                r#"{"x":null}"#,
                "invalid value: expected key to be a number in quotes",
            ),
            (
                r#"{"7":1}"#,
                "7: invalid type: integer `1`, expected a string",
            ),
        ] {
            assert_eq!(
                read::<BTreeMap<u32, Option<String>>>(text)
                    .unwrap_err()
                    .to_string(),
                error
            );
        }
        assert_eq!(read(r#"[-1,"x"]"#), Ok((-1, "x".to_owned())));
        for text in ["[1]", r#"[1,"x",2]"#] {
            assert!(
                read::<(i32, String)>(text)
                    .unwrap_err()
                    .to_string()
                    .contains("invalid length"),
                "{text}"
            );
        }
    }

    #[test]
    fn rejects_deep_nesting() {
        let nested = |depth: usize| "[".repeat(depth) + &"]".repeat(depth);
        assert!(parse(&nested(127)).is_ok());
        assert_eq!(parse(&nested(128)), Err(Error::TooDeep));
        assert_eq!(parse(&"[".repeat(1_000_000)), Err(Error::TooDeep));
        assert_eq!(parse(&"{\"a\":".repeat(1_000)), Err(Error::TooDeep));
        assert_eq!(
            parse(&format!(r#"["\"]",{}"#, nested(127))),
            Err(Error::TooDeep),
            "a closing bracket in a string shouldn't reduce the depth"
        );
        assert!(
            parse(&format!(r#"["{}\"{0}"]"#, "[".repeat(200))).is_ok(),
            "opening brackets in a string shouldn't increase the depth"
        );
        assert!(
            parse(&format!("[{}[]]", "[],".repeat(1_000))).is_ok(),
            "sibling arrays shouldn't increase the depth"
        );
    }

    #[test]
    fn invalid_json_is_not_reported_as_too_deep() {
        for text in [
            "?".to_owned() + &"[".repeat(200),
            "\"".to_owned() + &"[".repeat(200),
            "recursion limit".to_owned(),
        ] {
            assert!(matches!(parse(&text), Err(Error::NotJson(_))), "{text}");
        }
    }

    #[test]
    fn depth_limit_matches_serde_json() {
        let nested = |depth: usize| "[".repeat(depth) + &"]".repeat(depth);
        assert!(serde_json::from_str::<Value>(&nested(127)).is_ok());
        assert!(serde_json::from_str::<Value>(&nested(128)).is_err());
    }

    #[test]
    fn rejects_oversized_text() {
        let text = " ".repeat(BYTES_MAX - 2) + "[]";
        assert!(parse(&text).is_ok());
        assert_eq!(parse(&(text + " ")), Err(Error::TooLarge));
    }
}
