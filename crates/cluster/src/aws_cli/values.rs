//! Builds a request from a command's option values, which can be plain text, JSON, shorthand, or
//! `file://` paths.

use dojo_base::{
    diagnosis::{self, Expected},
    saved,
};
use serde_json::{Value, json};

use super::{
    Replay, Stop, Version,
    failure::Failure,
    ingress,
    options::{Meaning, Options, last_value},
    scan::{Parsed, parse_integer},
    shorthand, validation,
};
use crate::service::{
    Request,
    table::{Member, Shape},
};

/// Builds an unvalidated API request from `options`. If an option is repeated, the last value wins.
///
/// If an input file has the wrong encoding or format, an explanation is added to `file_notices`.
pub(super) fn request(
    options: &Options,
    version: Version,
    replay: &mut Replay,
    file_notices: &mut Vec<String>,
) -> Result<Request, Stop> {
    let mut request = Request::new();
    // Read files in command-line order, even for options that are overridden later. A command
    // restored from a save replays its recorded file reads by position, so the order can't change.
    for (index, option) in options.iter().enumerate() {
        let Some(member) = option.meaning.member() else {
            continue;
        };
        let is_overridden = options[index + 1..]
            .iter()
            .any(|later| later.meaning.member() == Some(member));
        let mut reader = Reader {
            option,
            member,
            version,
            replay,
            file_notices,
        };
        match reader.value() {
            Ok(value) => {
                request.insert(member.name.to_owned(), value);
            }
            Err(Stop::Ended(_)) if is_overridden => {}
            Err(stop) => return Err(stop),
        }
    }

    ingress::apply(options, &mut request)?;
    if let Some(input) = last_value(options, Meaning::InputJson) {
        for (name, value) in input_json(input, replay, file_notices)? {
            request.entry(name).or_insert(value);
        }
    }
    Ok(request)
}

/// Replaces the `~` in arguments such as `file://~/ca.crt` with `home`. The AWS CLI has to do this
/// itself, because a shell expands `~` only at the start of a word.
pub fn expand_home(arguments: Vec<String>, home: &str) -> Vec<String> {
    let expand = |word: String| {
        let Some((before, path)) = word.split_once("file://~") else {
            return word;
        };
        let is_option_name = before.starts_with("--") && before.find('=') == Some(before.len() - 1);
        let starts_a_value = before.is_empty() || is_option_name || before.ends_with("@=");
        if starts_a_value && path.starts_with(['/', '\\']) {
            format!("{before}file://{home}{path}")
        } else {
            word
        }
    };
    arguments.into_iter().map(expand).collect()
}

fn unparsable(option: &str, reason: &str) -> Failure {
    Failure::Value(format!("Error parsing parameter '{option}': {reason}"))
}

/// The result of loading a command-line value that may be a `file://` or `fileb://` path.
enum Loaded<'a> {
    /// The value isn't a path, so it's used as is.
    Literal,
    Text(String),
    Binary(&'a [u8]),
    /// The file is missing or isn't valid text. The string is the error message to print.
    Unreadable(String),
}

fn load<'a>(
    word: &str,
    expected: Expected,
    replay: &mut Replay<'a>,
    file_notices: &mut Vec<String>,
) -> Result<Loaded<'a>, Stop> {
    let Some(path) = word
        .strip_prefix("file://")
        .or(word.strip_prefix("fileb://"))
    else {
        return Ok(Loaded::Literal);
    };
    let Some(bytes) = replay.read(path)? else {
        let reason = format!(
            "Unable to load paramfile {word}: [Errno 2] No such file or directory: '{path}'"
        );
        return Ok(Loaded::Unreadable(reason));
    };
    file_notices.extend(
        diagnosis::explain(path, bytes, expected)
            .or_else(|| explain_extra_text(path, bytes, expected)),
    );

    if word.starts_with("fileb") {
        return Ok(Loaded::Binary(bytes));
    }
    Ok(match std::str::from_utf8(bytes) {
        // In text mode, Python converts CRLF and CR line endings to LF.
        Ok(text) => Loaded::Text(text.replace("\r\n", "\n").replace('\r', "\n")),
        Err(_) => Loaded::Unreadable(format!(
            "Unable to load paramfile ({path}), text contents could not be decoded.  If this is a \
             binary file, please use the fileb:// prefix instead of the file:// prefix."
        )),
    })
}

/// Returns a notice if a certificate file also contains a human-readable dump, as written by
/// `openssl ca` or `openssl x509 -text`. Other tools skip that text, but the CloudHSM API rejects
/// it. Any colon is taken to mean there's a dump, because a PEM certificate never contains one.
fn explain_extra_text(path: &str, bytes: &[u8], expected: Expected) -> Option<String> {
    (expected == Expected::Certificate && bytes.contains(&b':')).then(|| {
        format!(
            "{path} contains text outside the certificate, which the AWS CloudHSM API doesn't \
             accept. Extract the certificate with: openssl x509 -in {path}"
        )
    })
}

fn input_json(
    word: &str,
    replay: &mut Replay,
    file_notices: &mut Vec<String>,
) -> Result<Request, Stop> {
    let text = match load(word, Expected::Json, replay, file_notices)? {
        Loaded::Literal => word.to_owned(),
        Loaded::Text(text) => text,
        Loaded::Binary(bytes) => String::from_utf8(bytes.to_vec()).unwrap_or_default(),
        Loaded::Unreadable(reason) => return Err(Failure::Other(reason).into()),
    };
    match saved::parse(&text) {
        Ok(Value::Object(members)) => Ok(members),
        Ok(other) => {
            let reason = format!(
                "Invalid type: expecting map, received {}",
                validation::python_type(&other)
            );
            Err(unparsable("--cli-input-json", &reason).into())
        }
        Err(_) => Err(unparsable("cli-input-json", "Invalid JSON received.").into()),
    }
}

/// Converts an option's command-line values to the JSON type that its request member expects.
struct Reader<'a, 'r> {
    option: &'a Parsed<Meaning>,
    member: &'a Member,
    version: Version,
    replay: &'a mut Replay<'r>,
    file_notices: &'a mut Vec<String>,
}

impl Reader<'_, '_> {
    fn value(&mut self) -> Result<Value, Stop> {
        let shape = self.member.shape;
        let words = &self.option.values;
        let is_set = matches!(self.option.meaning, Meaning::Member(_));
        let file = self.file_contents()?;
        let text = file.as_deref().unwrap_or(self.option.value());

        match shape {
            Shape::Boolean => Ok(is_set.into()),
            Shape::Structure(_) if words.is_empty() => Ok(json!({ "Value": is_set })),
            Shape::String { .. } | Shape::Enum(_) | Shape::Blob => Ok(text.into()),
            Shape::Integer(_) => Ok(integer(text)?),
            Shape::Structure(_) | Shape::Map { .. } if looks_like_json(text) => {
                self.json_object(text)
            }
            Shape::Structure(
                [
                    Member {
                        name: "Value",
                        shape: Shape::String { .. },
                        ..
                    },
                ],
            ) if !text.contains('=') => Ok(json!({ "Value": text })),
            Shape::Structure(_) | Shape::Map { .. } => self.shorthand(text, &shape),
            Shape::List { .. } if words.len() == 1 && text.trim_start().starts_with('[') => {
                self.json(text)
            }
            // A file must contain the whole list as JSON. Pass any other contents on as a string,
            // which validation then rejects.
            Shape::List { .. } if file.is_some() => Ok(text.into()),
            Shape::List {
                item: Shape::Structure(_),
                ..
            } if looks_like_json(text) => words.iter().map(|word| self.json_object(word)).collect(),
            Shape::List {
                item: item @ Shape::Structure(_),
                ..
            } => words
                .iter()
                .map(|word| self.shorthand(word, item))
                .collect(),
            Shape::List { .. } => Ok(words.iter().map(String::as_str).collect()),
        }
    }

    /// Returns the file's contents if the option's only value is a `file://` path.
    fn file_contents(&mut self) -> Result<Option<String>, Stop> {
        let [word] = &self.option.values[..] else {
            return Ok(None);
        };
        let member = self.member;
        match load(
            word,
            expected_in_file(member),
            self.replay,
            self.file_notices,
        )? {
            Loaded::Literal => Ok(None),
            Loaded::Text(text) => Ok(Some(text)),
            Loaded::Binary(bytes) => {
                Err(validation::unexpected_bytes(member.name, member.shape, bytes).into())
            }
            Loaded::Unreadable(reason) => Err(self.unparsable(&reason)),
        }
    }

    fn json(&self, text: &str) -> Result<Value, Stop> {
        saved::parse(text).map_err(|error| {
            self.unparsable(&format!("Invalid JSON: {error}\nJSON received: {text}"))
        })
    }

    fn json_object(&self, text: &str) -> Result<Value, Stop> {
        if text.trim_start().starts_with('{') {
            self.json(text)
        } else {
            Err(self.unparsable(&format!("Invalid JSON:\n{text}")))
        }
    }

    fn shorthand(&mut self, text: &str, shape: &Shape) -> Result<Value, Stop> {
        let mut load_value =
            |word: String| match load(&word, Expected::Text, self.replay, self.file_notices)? {
                Loaded::Literal => Ok(word),
                Loaded::Text(text) => Ok(text),
                Loaded::Binary(_) => {
                    Err(Failure::NotSimulated("fileb:// inside shorthand syntax".to_owned()).into())
                }
                Loaded::Unreadable(reason) => Err(Failure::Other(reason).into()),
            };
        let parsed = shorthand::parse(text, self.version, &mut load_value);
        let mut value = parsed.map_err(|error| match error {
            shorthand::Error::Syntax(message) => self.unparsable(&message),
            shorthand::Error::TooDeep => self.unparsable("brackets are nested too deeply"),
            shorthand::Error::Load(stop) => stop,
        })?;
        coerce(&mut value, shape)?;
        Ok(value)
    }

    fn unparsable(&self, reason: &str) -> Stop {
        unparsable(&format!("--{}", self.option.name), reason).into()
    }
}

fn expected_in_file(member: &Member) -> Expected {
    match member.name {
        "SignedCert" | "TrustAnchor" | "TrustAnchorCertificate" => Expected::Certificate,
        "Policy" => Expected::Json,
        _ => Expected::Text,
    }
}

fn looks_like_json(text: &str) -> bool {
    text.trim_start().starts_with(['{', '['])
}

/// Parses an integer value. The real AWS CLI doesn't catch Python's error for a malformed integer,
/// so the failure is a general error (status 255) instead of a usage error.
fn integer(text: &str) -> Result<Value, Failure> {
    let malformed = || Failure::other(format!("invalid literal for int() with base 10: '{text}'"));
    parse_integer(text).map(Value::from).ok_or_else(malformed)
}

/// Converts the strings in parsed shorthand to the types in `shape`. Values that don't match the
/// shape are left unchanged, and validation reports them later.
fn coerce(value: &mut Value, shape: &Shape) -> Result<(), Failure> {
    match (shape, &mut *value) {
        (Shape::Structure(members), Value::Object(object)) => {
            for member in *members {
                if let Some(value) = object.get_mut(member.name) {
                    coerce(value, &member.shape)?;
                }
            }
        }
        (
            Shape::Map {
                value: entry_shape, ..
            },
            Value::Object(entries),
        ) => {
            for entry in entries.values_mut() {
                coerce(entry, entry_shape)?;
            }
        }
        (
            Shape::List {
                item: item_shape, ..
            },
            Value::Array(items),
        ) => {
            for item in items {
                coerce(item, item_shape)?;
            }
        }
        (Shape::List { .. }, single) => *single = Value::Array(vec![single.take()]),
        (Shape::Integer(_), Value::String(text)) => *value = integer(text)?,
        (Shape::Boolean, Value::String(text)) => {
            if let Ok(boolean) = text.to_lowercase().parse::<bool>() {
                *value = boolean.into();
            }
        }
        _ => {}
    }
    Ok(())
}
