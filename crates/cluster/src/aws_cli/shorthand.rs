//! The shorthand syntax for structures, such as `Name=vpc-id,Values=a,b` or
//! `IpRanges=[{CidrIp=10.0.0.0/16}]` (`docs/reference/cluster-setup.md` §11.3).
//!
//! The parser has no type information from the API, so it returns every scalar as a string.

use serde_json::{Map, Value};

use super::Version;

/// The maximum bracket nesting depth. No simulated operation needs more than three levels.
const DEPTH_MAX: usize = 32;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Error<E> {
    /// The text is malformed. The string is the error message to print.
    Syntax(String),
    TooDeep,
    /// The file in a `Key@=file://path` pair couldn't be loaded. Holds the loader's error.
    Load(E),
}

/// Parses shorthand into a JSON object. For a pair such as `Key@=file://path`, the value is passed
/// to `load`, which returns the text to use instead.
pub(super) fn parse<E>(
    text: &str,
    version: Version,
    load: &mut dyn FnMut(String) -> Result<String, E>,
) -> Result<Value, Error<E>> {
    let mut parser = Parser {
        text,
        position: 0,
        depth: 0,
        loads_files: false,
        version,
        load,
    };
    parser.top_level().map_err(|problem| match problem {
        Problem::Expected {
            expected,
            received,
            position,
        } => {
            let indent = if version == Version::V2_11 { "" } else { " " };
            let location = with_caret(text, position);
            Error::Syntax(format!(
                "Expected: '{expected}', received: '{received}' for input:\n{indent}{location}"
            ))
        }
        Problem::DuplicateKey { key, position } => Error::Syntax(format!(
            "Second instance of key \"{key}\" encountered for input:\n{}\n\
             This is often because there is a preceding \",\" instead of a space.",
            with_caret(text, position)
        )),
        Problem::TooDeep => Error::TooDeep,
        Problem::Load(error) => Error::Load(error),
    })
}

/// Returns `text` with an extra line whose caret (`^`) points to the byte offset `position`.
fn with_caret(text: &str, position: usize) -> String {
    let (before, after) = text.split_at(position);
    let column = before
        .chars()
        .rev()
        .take_while(|character| *character != '\n')
        .count();
    let (rest_of_line, later_lines) = after.split_at(after.find('\n').unwrap_or(after.len()));
    format!(
        "{before}{rest_of_line}\n{}^{later_lines}",
        " ".repeat(column)
    )
}

/// A lightweight form of [`Error`] with no formatted message. Messages are costly to build and
/// would be discarded whenever the parser backtracks.
enum Problem<E> {
    Expected {
        expected: String,
        received: String,
        position: usize,
    },
    DuplicateKey {
        key: String,
        position: usize,
    },
    TooDeep,
    Load(E),
}

/// Where an unquoted value appears, which determines the characters that can end it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Place {
    /// The value follows `=` or is inside brackets. It may be empty and may contain `=`.
    First,
    /// The value follows a comma in a list without brackets, like `b` in `Values=a,b`. If an `=`
    /// comes next, the text is the next key rather than a value.
    Later,
}

struct Parser<'a, E> {
    text: &'a str,
    /// A byte offset into `text`.
    position: usize,
    depth: usize,
    /// Whether the current key was followed by `@=`, in which case its values go through `load`.
    loads_files: bool,
    version: Version,
    load: &'a mut dyn FnMut(String) -> Result<String, E>,
}

impl<'a, E> Parser<'a, E> {
    fn top_level(&mut self) -> Result<Value, Problem<E>> {
        let mut object = Map::new();
        let mut pair_start = 0;
        loop {
            let key = self.key()?;
            let value = match self.peek() {
                Some('[' | '{') => self.nested_value()?,
                _ => self.comma_separated()?,
            };
            if object.insert(key.to_owned(), value).is_some() {
                return Err(Problem::DuplicateKey {
                    key: key.to_owned(),
                    position: pair_start,
                });
            }
            let Some(next) = self.peek() else {
                return Ok(object.into());
            };
            pair_start = self.position + next.len_utf8();
            self.expect_padded(',')?;
        }
    }

    /// Reads a key and the `=` or `@=` after it.
    fn key(&mut self) -> Result<&'a str, Problem<E>> {
        let rest = self.rest();
        let is_key_character =
            |character: char| character.is_ascii_alphanumeric() || "-_.#/:".contains(character);
        let length = rest
            .find(|character| !is_key_character(character))
            .unwrap_or(rest.len());
        let key = &rest[..length];
        self.position += key.len();
        self.loads_files = self.version != Version::V2_11 && self.expect_padded('@').is_ok();
        self.expect_padded('=')?;
        Ok(key)
    }

    /// Reads a single scalar or a comma-separated list of them, such as `a,b` in
    /// `Values=a,b,Name=c`. Stops at the comma before the next key.
    fn comma_separated(&mut self) -> Result<Value, Problem<E>> {
        let mut values = vec![self.scalar(Place::First)?];
        self.skip_whitespace();
        if self.peek() == Some(',') {
            self.expect_padded(',')?;
            loop {
                match self.later_item() {
                    Ok((value, is_last)) => {
                        values.push(value);
                        if is_last {
                            break;
                        }
                    }
                    Err(Problem::Expected { .. }) if self.peek().is_some() => {
                        // The item turned out to be the next key, so back up to its leading comma.
                        if self.peek() != Some(',') {
                            self.position =
                                self.text[..self.position].rfind(',').unwrap_or_default();
                        }
                        break;
                    }
                    Err(problem) => return Err(problem),
                }
            }
        }
        Ok(if values.len() == 1 {
            values.remove(0)
        } else {
            values.into()
        })
    }

    /// Reads the second or a later item in an unbracketed list, along with any trailing comma.
    /// Returns the item and whether the parser has reached the end of the input.
    fn later_item(&mut self) -> Result<(Value, bool), Problem<E>> {
        let value = self.scalar(Place::Later)?;
        self.skip_whitespace();
        let is_last = self.peek().is_none();
        if !is_last {
            self.expect_padded(',')?;
        }
        Ok((value, is_last))
    }

    /// Reads a list in square brackets, a structure in braces, or a scalar.
    fn nested_value(&mut self) -> Result<Value, Problem<E>> {
        match self.peek() {
            Some('[') => {
                let mut list = Vec::new();
                self.bracketed('[', ']', |parser| {
                    parser.nested_value().map(|value| list.push(value))
                })?;
                Ok(list.into())
            }
            Some('{') => {
                let mut object = Map::new();
                self.bracketed('{', '}', |parser| {
                    let key = parser.key()?;
                    object.insert(key.to_owned(), parser.nested_value()?);
                    Ok(())
                })?;
                Ok(object.into())
            }
            _ => self.scalar(Place::First),
        }
    }

    fn bracketed(
        &mut self,
        open: char,
        close: char,
        mut read_item: impl FnMut(&mut Self) -> Result<(), Problem<E>>,
    ) -> Result<(), Problem<E>> {
        if self.depth == DEPTH_MAX {
            return Err(Problem::TooDeep);
        }
        self.depth += 1;
        self.expect_padded(open)?;
        while self.peek() != Some(close) {
            read_item(self)?;
            self.skip_whitespace();
            if self.peek() != Some(close) {
                self.expect_padded(',')?;
            }
        }
        self.position += close.len_utf8();
        self.depth -= 1;
        Ok(())
    }

    fn scalar(&mut self, place: Place) -> Result<Value, Problem<E>> {
        let text = match self.peek() {
            // The typo in this label is deliberate. It matches the real AWS CLI's error message.
            Some('\'') => self
                .quoted('\'')
                .ok_or_else(|| self.no_match("singled quoted"))?,
            Some('"') => self
                .quoted('"')
                .ok_or_else(|| self.no_match("double quoted"))?,
            _ => match self.unquoted(place) {
                "" if place == Place::Later => return Err(self.no_match("second")),
                text => text.replace("\\,", ",").trim_end().to_owned(),
            },
        };
        if self.loads_files {
            (self.load)(text).map(Value::from).map_err(Problem::Load)
        } else {
            Ok(text.into())
        }
    }

    /// Reads a quoted string up to the first unescaped `quote`. If every remaining quote is
    /// escaped, the last one closes the string.
    fn quoted(&mut self, quote: char) -> Option<String> {
        let inside = &self.rest()[1..];
        let unescaped = inside
            .match_indices(quote)
            .map(|(index, _)| index)
            .find(|index| !inside[..*index].ends_with('\\'));
        let end = unescaped.or_else(|| inside.rfind(quote))?;
        self.position += end + 2;
        Some(
            inside[..end]
                .replace(&format!("\\{quote}"), &quote.to_string())
                .replace("\\\\", "\\"),
        )
    }

    fn unquoted(&mut self, place: Place) -> &'a str {
        let start = self.position;
        while let Some(character) = self.peek() {
            let is_start = self.position == start;
            let is_allowed = match character {
                '"' | '\'' | ',' | '\u{10000}'.. => false,
                ..=' ' => !is_start && character.is_whitespace(),
                '[' | '{' => !is_start,
                '=' => !is_start && place == Place::First,
                ']' | '}' => is_start || place == Place::Later,
                _ => true,
            };
            if !is_allowed {
                break;
            }
            self.position += if self.rest().starts_with("\\,") {
                2
            } else {
                character.len_utf8()
            };
        }
        &self.text[start..self.position]
    }

    /// Consumes `wanted` and any surrounding whitespace. Fails if the next non-whitespace character
    /// isn't `wanted`.
    fn expect_padded(&mut self, wanted: char) -> Result<(), Problem<E>> {
        self.skip_whitespace();
        if self.peek() != Some(wanted) {
            let received = self.peek().map_or_else(|| "EOF".to_owned(), String::from);
            return Err(Problem::Expected {
                expected: wanted.into(),
                received,
                position: self.position,
            });
        }
        self.position += wanted.len_utf8();
        self.skip_whitespace();
        Ok(())
    }

    fn no_match(&self, kind: &str) -> Problem<E> {
        Problem::Expected {
            expected: format!("<{kind}>"),
            received: "<none>".to_owned(),
            position: self.position,
        }
    }

    fn skip_whitespace(&mut self) {
        let rest = self
            .rest()
            .trim_start_matches([' ', '\t', '\n', '\r', '\x0b', '\x0c']);
        self.position = self.text.len() - rest.len();
    }

    fn peek(&self) -> Option<char> {
        self.rest().chars().next()
    }

    fn rest(&self) -> &'a str {
        &self.text[self.position..]
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::{Error, Version};

    fn parse_as(version: Version, text: &str) -> Result<Value, Error<()>> {
        super::parse(text, version, &mut |name| Ok(format!("<{name}>")))
    }

    fn parse(text: &str) -> Result<Value, Error<()>> {
        parse_as(Version::V2_33, text)
    }

    #[test]
    fn parses_lists_structures_quotes_and_escapes() {
        for (text, value) in [
            ("a=b", json!({ "a": "b" })),
            ("a=", json!({ "a": "" })),
            ("a=b,c,d=e f", json!({ "a": ["b", "c"], "d": "e f" })),
            ("a=[b, c],d=[]", json!({ "a": ["b", "c"], "d": [] })),
            (
                "a=[{b=1/2,c='x,y'}],d=é",
                json!({ "a": [{ "b": "1/2", "c": "x,y" }], "d": "é" }),
            ),
            ("Key=k,Value = v ", json!({ "Key": "k", "Value": "v" })),
            (r"Value=a\,b", json!({ "Value": "a,b" })),
            (r"Value='a\'b'", json!({ "Value": "a'b" })),
            (r"Value='a\\b'", json!({ "Value": r"a\b" })),
            (r#"Value="a\"b ""#, json!({ "Value": "a\"b " })),
            ("token=YQ==,next={}", json!({ "token": "YQ==", "next": {} })),
        ] {
            assert_eq!(parse(text), Ok(value), "{text}");
        }
    }

    #[test]
    fn only_values_after_an_at_sign_are_loaded() {
        assert_eq!(
            parse("a@=x,b=y,c @= [z]"),
            Ok(json!({ "a": "<x>", "b": "y", "c": ["<z>"] }))
        );
        assert!(parse_as(Version::V2_11, "a@=x").is_err());
    }

    #[test]
    fn syntax_errors_point_at_the_cause() {
        let syntax = |text: &str| Err(Error::Syntax(text.to_owned()));
        assert_eq!(
            parse("ab"),
            syntax("Expected: '=', received: 'EOF' for input:\n ab\n  ^")
        );
        assert_eq!(
            parse("a=é'"),
            syntax("Expected: ',', received: ''' for input:\n a=é'\n   ^")
        );
        let duplicate = "Second instance of key \"a\" encountered for input:\na=1,a=2\n    ^\n\
            This is often because there is a preceding \",\" instead of a space.";
        assert_eq!(parse("a=1,a=2"), syntax(duplicate));
        for text in [
            "", "é", "a=[b", "a={b=c", "a=[b]c", "a=b,", "a='b", "a=b,,c",
        ] {
            assert!(matches!(parse(text), Err(Error::Syntax(_))), "{text}");
        }
        assert_eq!(
            parse(&format!("a={}", "[".repeat(100_000))),
            Err(Error::TooDeep)
        );
    }
}
