//! Makes a request of the words behind its options: files after `file://`, JSON and shorthand.

use dojo_base::saved;
use serde_json::Value;

use super::{Replay, Stop, arguments::Given, failure::Failure, shorthand};
use crate::{
    inferred,
    inferred::fill,
    service::{
        Request,
        table::{Member, Shape, title},
    },
};

/// Returns the failure of a request that does not fit the model.
pub(super) fn invalid(why: &str) -> Failure {
    Failure::Value(format!("Parameter validation failed:\n{why}"))
}

fn unreadable(member: &Member, why: &str) -> Failure {
    Failure::Value(format!("Error parsing parameter '--{}': {why}", member.name))
}

/// Returns the request. Of an option that is given twice the last value counts.
pub(super) fn request(given: &Given, replay: &mut Replay) -> Result<Request, Stop> {
    let mut request = Request::new();
    for (member, words) in given {
        let words = match &words[..] {
            [word] => vec![loaded(member, word, replay)?],
            words => words.to_vec(),
        };
        request.insert(member.name.to_owned(), value(member, words)?);
    }
    Ok(request)
}

/// Puts the home folder in place of `~` in the names of files. A shell does not, behind `file://`.
pub fn with_home(arguments: Vec<String>, home: &str) -> Vec<String> {
    let expanded = |word: String| match word.strip_prefix("file://~") {
        Some(rest) if rest.starts_with(['/', '\\']) => format!("file://{home}{rest}"),
        _ => word,
    };
    arguments.into_iter().map(expanded).collect()
}

/// Returns a word, or the text of the file that it names.
fn loaded(member: &Member, word: &str, replay: &mut Replay) -> Result<String, Stop> {
    let Some(path) = word.strip_prefix("file://").or(word.strip_prefix("fileb://")) else { return Ok(word.to_owned()) };
    let failure = match replay.read(path)?.map(std::str::from_utf8) {
        None => unreadable(
            member,
            &format!("Unable to load paramfile {word}: [Errno 2] No such file or directory: '{path}'"),
        ),
        Some(_) if word.starts_with("fileb") => invalid(&fill(inferred::AWS_BYTES, &[("member", &title(member.name))])),
        // Python reads text with any end of line.
        Some(Ok(text)) => return Ok(text.replace("\r\n", "\n")),
        Some(Err(_)) => unreadable(
            member,
            &format!(
                "Unable to load paramfile ({path}), text contents could not be decoded.  If this is a binary file, please use the fileb:// prefix instead of the file:// prefix."
            ),
        ),
    };
    Err(failure.into())
}

fn value(member: &Member, words: Vec<String>) -> Result<Value, Failure> {
    let (name, first) = (title(member.name), words.first().map_or("", String::as_str));
    let is_json = first.trim_start().starts_with(['{', '[']);
    let json = |word: &str| {
        saved::parse(word).map_err(|error| unreadable(member, &format!("Invalid JSON: {error}\nJSON received: {word}")))
    };
    let object =
        |word: &str| if is_json { json(word) } else { shorthand::parse(word).map_err(|why| unreadable(member, &why)) };
    let value = match member.shape {
        Shape::Text => first.into(),
        Shape::Number => first.parse::<i64>().unwrap_or_default().into(),
        Shape::Switch => (first == "true").into(),
        Shape::List | Shape::Structures(_) if words.len() == 1 && first.trim_start().starts_with('[') => json(first)?,
        Shape::List => words.iter().map(String::as_str).collect(),
        Shape::Map | Shape::Structure(_) => object(first)?,
        Shape::Structures(_) => words.iter().map(|word| object(word)).collect::<Result<_, _>>()?,
    };
    let items = value.as_array().map_or(&[][..], Vec::as_slice);
    match member.shape {
        Shape::List | Shape::Structures(_) if items.is_empty() && member.is_required => {
            return Err(invalid(&format!("Invalid length for parameter {name}, value: 0, valid min length: 1")));
        }
        Shape::List if !items.iter().all(Value::is_string) => return Err(wrong_type(&name)),
        Shape::Map if !value.is_object() => return Err(wrong_type(&name)),
        Shape::Structure(known) => check(&value, &name, known)?,
        Shape::Structures(known) => {
            items.iter().enumerate().try_for_each(|(index, item)| check(item, &format!("{name}[{index}]"), known))?;
        }
        _ => {}
    }
    Ok(value)
}

fn wrong_type(name: &str) -> Failure {
    invalid(&fill(inferred::AWS_TYPE, &[("member", name)]))
}

/// Checks that a value is an object with known members. A tag needs both of its own.
fn check(value: &Value, name: &str, known: &[&str]) -> Result<(), Failure> {
    let object = value.as_object().ok_or_else(|| wrong_type(name))?;
    if let Some(key) = object.keys().find(|key| !known.contains(&key.as_str())) {
        return Err(invalid(&format!("Unknown parameter in {name}: \"{key}\", must be one of: {}", known.join(", "))));
    }
    for key in known.iter().filter(|_| known.contains(&"Key")) {
        match object.get(*key) {
            None => return Err(invalid(&format!("Missing required parameter in {name}: \"{key}\""))),
            Some(value) if !value.is_string() => return Err(wrong_type(&format!("{name}.{key}"))),
            Some(_) => {}
        }
    }
    Ok(())
}
