//! A parser for a stream of JSON values, with the same error messages and positions as `jq`.
//!
//! It keeps open arrays and objects on an explicit stack, so deep input doesn't cause recursion.

use serde_json::{Map, Value};

use super::{MAX_DEPTH, number};

/// A position in the input, for error messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Position {
    /// The number of newlines before this position.
    pub line: usize,
    /// The number of bytes since the last newline.
    pub column: usize,
}

impl Position {
    /// Saturates, because the position can come from a saved lab.
    fn advance(&mut self, character: char) {
        if character == '\n' {
            self.line = self.line.saturating_add(1);
            self.column = 0;
        } else {
            self.column = self.column.saturating_add(character.len_utf8());
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ReadError {
    /// The remaining text has no complete value. One may still arrive if the input hasn't ended.
    Incomplete,
    /// The input isn't valid JSON. The string is jq's message, including the position.
    Syntax(String),
}

impl ReadError {
    fn syntax(message: &str, position: Position) -> Self {
        Self::Syntax(format!(
            "{message} at line {}, column {}",
            position.line.saturating_add(1),
            position.column
        ))
    }
}

/// Parses `text`, which must have exactly one value.
pub(crate) fn parse_one(text: &str) -> Result<Value, ReadError> {
    let mut reader = Reader {
        rest: text,
        position: Position::default(),
        is_eof: true,
    };
    let value = reader.next()?;
    match reader.next() {
        Ok(_) => Err(ReadError::Syntax("Unexpected extra JSON values".to_owned())),
        Err(ReadError::Incomplete) => Ok(value),
        error => error,
    }
}

/// Reads consecutive JSON values from input that may still be arriving.
pub(crate) struct Reader<'t> {
    pub rest: &'t str,
    /// Where `rest` starts, relative to the beginning of the input.
    pub position: Position,
    /// Whether the input ends after `rest`. If so, an unfinished value is a syntax error.
    pub is_eof: bool,
}

impl Reader<'_> {
    /// Parses the next value and advances past it. If the value is incomplete, nothing is consumed,
    /// so the caller can retry when more input arrives.
    pub(crate) fn next(&mut self) -> Result<Value, ReadError> {
        let text = self.rest;
        let mut position = self.position;
        let mut partial = PartialValue::default();
        for (index, character) in text.char_indices() {
            let previous_position = position;
            position.advance(character);

            if partial.is_in_string() {
                partial
                    .push_string_char(text, index, character)
                    .map_err(|message| ReadError::syntax(message, position))?;
            } else if "[]{},:\" \t\r\n".contains(character) {
                partial
                    .end_literal(text, index)
                    .map_err(|message| ReadError::syntax(message, position))?;
                // A stray separator is an error, and jq discards the literal before it.
                if partial.is_complete() && !",:]}".contains(character) {
                    // Leave the character that ended the literal for the next call to read.
                    self.rest = &text[index..];
                    self.position = previous_position;
                    return Ok(partial.value.unwrap_or_default());
                }
                partial
                    .push_punctuation(index, character)
                    .map_err(|message| ReadError::syntax(&message, position))?;
            } else {
                partial.literal_start.get_or_insert(index);
                continue;
            }

            if partial.is_complete() {
                self.rest = &text[index + 1..];
                self.position = position;
                return Ok(partial.value.unwrap_or_default());
            }
        }

        if !self.is_eof {
            return Err(ReadError::Incomplete);
        }
        self.rest = "";
        self.position = position;

        let eof_error = |message: &str| ReadError::syntax(&format!("{message} at EOF"), position);
        if partial.is_in_string() {
            return Err(eof_error("Unfinished string"));
        }
        partial.end_literal(text, text.len()).map_err(eof_error)?;
        if !partial.open.is_empty() {
            return Err(eof_error("Unfinished JSON term"));
        }
        partial.value.ok_or(ReadError::Incomplete)
    }
}

/// An array or object whose closing bracket hasn't been read yet.
enum Container {
    Array(Vec<Value>),
    /// An unfinished object. Holds `(entries so far, key that's waiting for its value)`.
    Object(Map<String, Value>, Option<String>),
}

/// The parser's state partway through one top-level value.
#[derive(Default)]
struct PartialValue {
    /// The enclosing containers, from outermost to innermost.
    open: Vec<Container>,
    /// The most recently parsed value, if it hasn't been added to a container yet.
    value: Option<Value>,
    /// The starting byte offset of the number or keyword being read, if any.
    literal_start: Option<usize>,
    /// The byte offset of the opening quote, if a string is being read.
    string_start: Option<usize>,
    /// Whether the previous character was a backslash that starts an escape sequence.
    is_escaped: bool,
}

impl PartialValue {
    fn is_in_string(&self) -> bool {
        self.string_start.is_some()
    }

    fn is_complete(&self) -> bool {
        self.open.is_empty() && self.value.is_some()
    }

    fn set(&mut self, value: Value) -> Result<(), &'static str> {
        match self.value.replace(value) {
            None => Ok(()),
            Some(_) => Err("Expected separator between values"),
        }
    }

    /// Handles one `character` of a JSON string. `index` is the character's byte offset in `text`.
    /// If it's the closing quote, the whole string is decoded.
    fn push_string_char(
        &mut self,
        text: &str,
        index: usize,
        character: char,
    ) -> Result<(), &'static str> {
        if self.is_escaped || character != '"' {
            self.is_escaped = !self.is_escaped && character == '\\';
            return Ok(());
        }

        let start = self.string_start.take().unwrap_or(index);
        let token = &text[start..=index];
        if token.bytes().any(|byte| byte < b' ') {
            return Err(
                "Invalid string: control characters from U+0000 through U+001F must be escaped",
            );
        }
        let string = serde_json::from_str(token).map_err(|_| "Invalid escape")?;
        self.set(Value::String(string))
    }

    /// Finishes parsing the current number or keyword, if any. `end` is the byte offset in `text`
    /// where it ends.
    fn end_literal(&mut self, text: &str, end: usize) -> Result<(), &'static str> {
        let Some(start) = self.literal_start.take() else {
            return Ok(());
        };
        let token = &text[start..end];
        let value = match token {
            "true" | "false" => Value::Bool(token == "true"),
            "null" => Value::Null,
            _ if let Ok(parsed) = token.parse() => number(parsed),
            _ if token.starts_with(['t', 'f', 'n']) => return Err("Invalid literal"),
            _ => return Err("Invalid numeric literal"),
        };
        self.set(value)
    }

    /// Handles a bracket, colon, comma, or opening quote. Whitespace is ignored.
    fn push_punctuation(&mut self, index: usize, punctuation: char) -> Result<(), String> {
        match punctuation {
            '"' => self.string_start = Some(index),
            '[' | '{' if self.value.is_some() => {
                return Err("Expected separator between values".to_owned());
            }
            '[' | '{' if self.open.len() >= MAX_DEPTH => {
                return Err("Exceeds depth limit for parsing".to_owned());
            }
            '[' => self.open.push(Container::Array(Vec::new())),
            '{' => self.open.push(Container::Object(Map::new(), None)),
            ':' => match (self.open.last_mut(), self.value.take()) {
                (Some(Container::Object(_, key @ None)), Some(Value::String(string))) => {
                    *key = Some(string);
                }
                (Some(Container::Object(_, None)), Some(_)) => {
                    return Err("Object keys must be strings".to_owned());
                }
                (Some(Container::Object(..)), None) => {
                    return Err("Expected string key before ':'".to_owned());
                }
                _ => return Err("':' not as part of an object".to_owned()),
            },
            ',' if self.value.is_none() => return Err("Expected value before ','".to_owned()),
            ',' => self.add_to_container()?,
            ']' | '}' => {
                let is_matched = matches!(
                    (self.open.last(), punctuation),
                    (Some(Container::Array(_)), ']') | (Some(Container::Object(..)), '}')
                );
                if !is_matched {
                    return Err(format!("Unmatched '{punctuation}'"));
                }
                self.close_container()?;
            }
            _ => {}
        }
        Ok(())
    }

    /// Moves the most recently parsed value, if any, into the innermost open container.
    fn add_to_container(&mut self) -> Result<(), &'static str> {
        let Some(value) = self.value.take() else {
            return Ok(());
        };
        match self.open.last_mut() {
            Some(Container::Array(array)) => array.push(value),
            Some(Container::Object(object, key)) => {
                let key = key
                    .take()
                    .ok_or("Objects must consist of key:value pairs")?;
                object.insert(key, value);
            }
            None => return Err("',' not as part of an object or array"),
        }
        Ok(())
    }

    fn close_container(&mut self) -> Result<(), &'static str> {
        let lacks_last_value = self.value.is_none();
        self.add_to_container()?;
        self.value = match self.open.pop() {
            Some(Container::Array(array)) if lacks_last_value && !array.is_empty() => {
                return Err("Expected another array element");
            }
            Some(Container::Object(object, key))
                if lacks_last_value && (!object.is_empty() || key.is_some()) =>
            {
                return Err("Expected another key-value pair");
            }
            Some(Container::Array(array)) => Some(Value::Array(array)),
            Some(Container::Object(object, _)) => Some(Value::Object(object)),
            None => None,
        };
        Ok(())
    }
}
