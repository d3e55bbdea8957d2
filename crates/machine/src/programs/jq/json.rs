//! JSON as `jq` reads and writes it: one value after the other, with its messages about mistakes.

use serde_json::{Map, Number, Value};

/// Values that can be within each other.
pub const DEPTH_MAX: usize = 256;

/// How a value is written.
#[derive(Clone, Copy)]
pub struct Style {
    /// Each element has a line of its own.
    pub is_pretty: bool,
    /// The keys of an object are in alphabetical order.
    pub is_sorted: bool,
}

/// Everything on one line.
pub const COMPACT: Style = Style {
    is_pretty: false,
    is_sorted: false,
};

/// Returns a number as a value. There is no infinity in JSON.
pub fn number(number: f64) -> Value {
    Number::from_f64(number.clamp(f64::MIN, f64::MAX)).map_or(Value::Null, Value::Number)
}

/// Returns a value as text.
pub fn write(value: &Value, style: Style) -> String {
    let mut text = String::new();
    write_to(&mut text, value, style, 0);
    text
}

fn write_to(text: &mut String, value: &Value, style: Style, depth: usize) {
    match value {
        Value::Null | Value::Bool(_) => *text += &value.to_string(),
        Value::Number(number) => *text += &digits(number.as_f64().unwrap_or_default()),
        Value::String(string) => *text += &quoted(string),
        Value::Array(array) => {
            let mut elements = array.iter();
            write_all(text, ('[', ']'), style, depth, array.len(), &mut |text| {
                write_to(
                    text,
                    elements.next().unwrap_or(&Value::Null),
                    style,
                    depth + 1,
                );
            });
        }
        Value::Object(object) => {
            let mut entries: Vec<_> = object.iter().collect();
            if style.is_sorted {
                entries.sort_unstable_by_key(|(key, _)| *key);
            }
            let mut entries = entries.into_iter();
            write_all(text, ('{', '}'), style, depth, object.len(), &mut |text| {
                let Some((key, value)) = entries.next() else {
                    return;
                };
                *text += &quoted(key);
                *text += if style.is_pretty { ": " } else { ":" };
                write_to(text, value, style, depth + 1);
            });
        }
    }
}

/// Writes the elements of an array or object between its brackets.
fn write_all(
    text: &mut String,
    brackets: (char, char),
    style: Style,
    depth: usize,
    count: usize,
    write_next: &mut dyn FnMut(&mut String),
) {
    let break_line = |text: &mut String, depth| {
        if style.is_pretty && count > 0 {
            text.push('\n');
            text.extend(std::iter::repeat_n("  ", depth));
        }
    };
    text.push(brackets.0);
    for index in 0..count {
        if index > 0 {
            text.push(',');
        }
        break_line(text, depth + 1);
        write_next(text);
    }
    break_line(text, depth);
    text.push(brackets.1);
}

fn quoted(string: &str) -> String {
    Value::from(string).to_string().replace('\u{7f}', "\\u007f")
}

/// Returns the shortest digits of a number, with an exponent where `jq` writes one.
fn digits(number: f64) -> String {
    let written = Number::from_f64(number).map_or_else(String::new, |number| number.to_string());
    let (sign, written) = written
        .strip_prefix('-')
        .map_or(("", &*written), |rest| ("-", rest));
    let (mantissa, exponent) = written.split_once('e').unwrap_or((written, "0"));
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let all = format!("{whole}{fraction}");
    let significant = all.trim_start_matches('0');
    // Where the point is, counted from the first digit that is not 0.
    let point =
        whole.len() as i32 + exponent.parse().unwrap_or(0) - (all.len() - significant.len()) as i32;
    let digits = significant.trim_end_matches('0');
    let count = digits.len() as i32;
    let zeros = |count: i32| "0".repeat(usize::try_from(count).unwrap_or(0));
    match point {
        _ if digits.is_empty() => format!("{sign}0"),
        _ if point <= -4 || point > count + 15 => {
            let (first, rest) = digits.split_at(1);
            let dot = if rest.is_empty() { "" } else { "." };
            let direction = if point > 0 { '+' } else { '-' };
            format!(
                "{sign}{first}{dot}{rest}e{direction}{:02}",
                (point - 1).abs()
            )
        }
        _ if point <= 0 => format!("{sign}0.{}{digits}", zeros(-point)),
        _ if point >= count => format!("{sign}{digits}{}", zeros(point - count)),
        _ => format!(
            "{sign}{}.{}",
            &digits[..point as usize],
            &digits[point as usize..]
        ),
    }
}

/// A place in a text: how many line breaks are before it, and how many bytes after the last of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LineColumn {
    pub line: usize,
    pub column: usize,
}

impl LineColumn {
    fn pass(&mut self, character: char) {
        match character {
            '\n' => {
                *self = Self {
                    line: self.line + 1,
                    column: 0,
                }
            }
            other => self.column += other.len_utf8(),
        }
    }
}

/// Why there is no value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NoValue {
    /// The text ends, at best in the middle of a value.
    End,
    /// There is a mistake.
    Mistake(String),
}

/// Reads one value after the other.
pub struct Reader<'t> {
    pub rest: &'t str,
    pub place: LineColumn,
    /// No more text comes after this one.
    pub is_end: bool,
}

/// An array or object that is being read.
enum Open {
    Array(Vec<Value>),
    Object(Map<String, Value>, Option<String>),
}

impl Reader<'_> {
    /// Reads the next value.
    ///
    /// # Errors
    /// [`NoValue`].
    pub fn next(&mut self) -> Result<Value, NoValue> {
        let (text, mut place) = (self.rest, self.place);
        let mistake = |place: LineColumn, words: &str| {
            NoValue::Mistake(format!(
                "{words} at line {}, column {}",
                place.line + 1,
                place.column
            ))
        };
        let mut reading = Reading::default();
        for (index, character) in text.char_indices() {
            let before = place;
            place.pass(character);
            if reading.is_in_string() {
                reading
                    .take_string(text, index, character)
                    .map_err(|words| mistake(place, words))?;
                if reading.is_done() {
                    (self.rest, self.place) = (&text[index + 1..], place);
                    return Ok(reading.value.unwrap_or_default());
                }
                continue;
            }
            if !"[]{},:\" \t\r\n".contains(character) {
                reading.literal.get_or_insert(index);
                continue;
            }
            reading
                .end_literal(text, index)
                .map_err(|words| mistake(place, words))?;
            if reading.is_done() {
                (self.rest, self.place) = (&text[index..], before);
                return Ok(reading.value.unwrap_or_default());
            }
            reading
                .take_mark(index, character)
                .map_err(|words| mistake(place, &words))?;
            if reading.is_done() {
                (self.rest, self.place) = (&text[index + 1..], place);
                return Ok(reading.value.unwrap_or_default());
            }
        }
        if !self.is_end {
            return Err(NoValue::End);
        }
        let is_in_string = reading.is_in_string();
        (self.rest, self.place) = ("", place);
        let end = |words: &str| mistake(place, &format!("{words} at EOF"));
        if is_in_string {
            return Err(end("Unfinished string"));
        }
        reading.end_literal(text, text.len()).map_err(end)?;
        match reading.value {
            Some(value) if reading.open.is_empty() => Ok(value),
            _ if reading.open.is_empty() => Err(NoValue::End),
            _ => Err(end("Unfinished JSON term")),
        }
    }
}

/// A value that is being read.
#[derive(Default)]
struct Reading {
    open: Vec<Open>,
    /// A value that belongs to nothing yet.
    value: Option<Value>,
    /// Where a number or a word begins.
    literal: Option<usize>,
    /// Where a string begins.
    string: Option<usize>,
    /// The last character was a backslash in a string.
    is_escaped: bool,
}

impl Reading {
    fn is_in_string(&self) -> bool {
        self.string.is_some()
    }

    fn is_done(&self) -> bool {
        self.open.is_empty() && self.value.is_some()
    }

    fn set(&mut self, value: Value) -> Result<(), &'static str> {
        match self.value.replace(value) {
            None => Ok(()),
            Some(_) => Err("Expected separator between values"),
        }
    }

    fn take_string(
        &mut self,
        text: &str,
        index: usize,
        character: char,
    ) -> Result<(), &'static str> {
        if self.is_escaped || character != '"' {
            self.is_escaped = !self.is_escaped && character == '\\';
            return Ok(());
        }
        let start = self.string.take().unwrap_or(index);
        // JSON has no line breaks and the like in a string, and `jq` takes them.
        let escape = |character: char| match character {
            '\0'..='\x1f' => format!("\\u{:04x}", u32::from(character)),
            other => other.to_string(),
        };
        let written = &text[start..=index];
        let string = match written.bytes().any(|byte| byte < b' ') {
            true => serde_json::from_str(&written.chars().map(escape).collect::<String>()),
            false => serde_json::from_str(written),
        };
        self.set(Value::String(string.map_err(|_| "Invalid escape")?))
    }

    fn end_literal(&mut self, text: &str, end: usize) -> Result<(), &'static str> {
        let Some(start) = self.literal.take() else {
            return Ok(());
        };
        let written = &text[start..end];
        let value = match written {
            "true" | "false" => Value::Bool(written == "true"),
            "null" | "nan" => Value::Null,
            _ if written.starts_with(['t', 'f', 'n']) => return Err("Invalid literal"),
            _ => {
                let is_number = written
                    .bytes()
                    .all(|byte| byte.is_ascii_digit() || b"+-.eE".contains(&byte));
                let parsed = written.parse().ok().filter(|_| is_number);
                number(parsed.ok_or("Invalid numeric literal")?)
            }
        };
        self.set(value)
    }

    fn take_mark(&mut self, index: usize, mark: char) -> Result<(), String> {
        match mark {
            '"' => self.string = Some(index),
            '[' | '{' if self.value.is_some() => {
                return Err("Expected separator between values".to_owned());
            }
            '[' | '{' if self.open.len() >= DEPTH_MAX => {
                return Err("Exceeds depth limit for parsing".to_owned());
            }
            '[' => self.open.push(Open::Array(Vec::new())),
            '{' => self.open.push(Open::Object(Map::new(), None)),
            ':' => match (self.open.last_mut(), self.value.take()) {
                (Some(Open::Object(_, key @ None)), Some(Value::String(string))) => {
                    *key = Some(string)
                }
                (Some(Open::Object(_, None)), Some(_)) => {
                    return Err("Object keys must be strings".to_owned());
                }
                (Some(Open::Object(..)), None) => {
                    return Err("Expected string key before ':'".to_owned());
                }
                _ => return Err("':' not as part of an object".to_owned()),
            },
            ',' => match self.value.is_some() {
                true => self.add()?,
                false => return Err("Expected value before ','".to_owned()),
            },
            ']' | '}' => {
                let is_array = mark == ']';
                if !matches!(self.open.last(), Some(Open::Array(_)) if is_array)
                    && !matches!(self.open.last(), Some(Open::Object(..)) if !is_array)
                {
                    return Err(format!("Unmatched '{mark}'"));
                }
                self.close()?;
            }
            _ => {}
        }
        Ok(())
    }

    /// Adds the value to what is open.
    fn add(&mut self) -> Result<(), &'static str> {
        let Some(value) = self.value.take() else {
            return Ok(());
        };
        match self.open.last_mut() {
            Some(Open::Array(array)) => array.push(value),
            Some(Open::Object(object, key)) => {
                let key = key
                    .take()
                    .ok_or("Objects must consist of key:value pairs")?;
                object.insert(key, value);
            }
            None => return Err("',' not as part of an object or array"),
        }
        Ok(())
    }

    fn close(&mut self) -> Result<(), &'static str> {
        let is_after_comma = self.value.is_none();
        self.add()?;
        self.value = match self.open.pop() {
            Some(Open::Array(array)) if is_after_comma && !array.is_empty() => {
                return Err("Expected another array element");
            }
            Some(Open::Object(object, key))
                if is_after_comma && (!object.is_empty() || key.is_some()) =>
            {
                return Err("Expected another key-value pair");
            }
            Some(Open::Array(array)) => Some(Value::Array(array)),
            Some(Open::Object(object, _)) => Some(Value::Object(object)),
            None => None,
        };
        Ok(())
    }
}
