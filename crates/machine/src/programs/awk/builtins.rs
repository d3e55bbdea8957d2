//! `awk`'s built-in functions, including the formatting that `printf` shares with `sprintf`.

use std::{borrow::Cow, ops::Range};

use super::{
    Awk, MAX_STRING_LEN,
    ast::{Expression, LValue},
    interpreter::{
        BYTES_PER_STEP, EvalResult, Location, OUT_OF_MEMORY, Unwind, element_entry, split_fields,
    },
    value::{DEFAULT_PRECISION, Notation, Value, format_float},
};
use crate::support::{conversion::Conversion, decimal};

impl Awk {
    /// Calls a built-in function. The parser has already checked the number of arguments.
    pub(super) fn call(&mut self, name: &str, arguments: &[Expression]) -> EvalResult<Value> {
        if matches!(name, "sub" | "gsub") {
            return self.substitute(arguments, name == "gsub");
        }
        if name == "sprintf" {
            return Ok(Value::String(self.sprintf(arguments)?));
        }

        let first = match arguments.first() {
            Some(Expression::LValue(LValue::Variable(array)))
                if name == "length" && !self.array_keys(array).is_empty() =>
            {
                return Ok(Value::Number(self.array_keys(array).len() as f64));
            }
            Some(first) => self.eval(first)?,
            None => Value::StrNum(self.record.clone()),
        };

        if let ("split", Some(Expression::LValue(LValue::Variable(array)))) =
            (name, arguments.get(1))
        {
            let text = first.to_text();
            let parts = match arguments.get(2) {
                Some(Expression::Regex(_)) if text.is_empty() => Vec::new(),
                Some(Expression::Regex(regex)) => regex.split(&text).map(str::to_owned).collect(),
                Some(separator) => {
                    let separator = self.eval(separator)?.to_text();
                    split_fields(&text, &separator)
                }
                None => split_fields(&text, &self.variable("FS").to_text()),
            };
            return self.fill_array(array, parts, text.len());
        }

        if let ("match", Some(pattern)) = (name, arguments.get(1)) {
            let text = first.to_text();
            let regex = self.eval_regex(pattern)?;
            let range = regex.and_then(|regex| regex.find(&text).map(|found| found.range()));
            return Ok(self.record_match(&text, range));
        }

        let second = arguments
            .get(1)
            .map_or(Ok(Value::Uninitialized), |second| self.eval(second))?;
        let text = first.to_text();
        Ok(match name {
            "length" => Value::Number(text.chars().count() as f64),
            "index" => {
                let found = text.find(&second.to_text());
                Value::Number(
                    found.map_or(0.0, |offset| text[..offset].chars().count() as f64 + 1.0),
                )
            }
            "int" => Value::Number(first.to_number().trunc()),
            "sqrt" => Value::Number(first.to_number().max(0.0).sqrt()),
            "substr" => {
                let start = second.to_number().round();
                let length = match arguments.get(2) {
                    Some(length) => self.eval(length)?.to_number().round(),
                    None => f64::INFINITY,
                };
                Value::String(substring(&text, start, length))
            }
            "fflush" if arguments.is_empty() || matches!(&*text, "" | "/dev/stdout") => {
                self.flushed_len = Some(self.output.len());
                Value::Number(0.0)
            }
            "fflush" => Value::Number(if text == "/dev/stderr" { 0.0 } else { -1.0 }),
            "tolower" => Value::String(text.to_lowercase()),
            "toupper" => Value::String(text.to_uppercase()),
            _ => Value::Uninitialized,
        })
    }

    /// Replaces the contents of `array` with the `parts` from a `split` call and returns their
    /// count. `text_len` is the original string's size in bytes, which determines how much the call
    /// counts toward the interpreter's step limit.
    fn fill_array(
        &mut self,
        array: &str,
        parts: Vec<String>,
        text_len: usize,
    ) -> EvalResult<Value> {
        self.clear_array(array);
        let count = parts.len();
        self.charge(count + text_len / BYTES_PER_STEP)?;

        let elements = parts
            .into_iter()
            .enumerate()
            .map(|(index, part)| element_entry(array, &(index + 1).to_string(), part));
        self.variables.extend(elements);
        Ok(Value::Number(count as f64))
    }

    /// Sets `RSTART` and `RLENGTH` from the byte range that `match` found in `text`, if any.
    /// Returns `RSTART`.
    fn record_match(&mut self, text: &str, range: Option<Range<usize>>) -> Value {
        let char_count = |text: &str| text.chars().count() as f64;
        let (start, length) = match range {
            Some(range) => (
                char_count(&text[..range.start]) + 1.0,
                char_count(&text[range]),
            ),
            None => (0.0, -1.0),
        };
        self.variables.insert("RSTART".into(), Value::Number(start));
        self.variables
            .insert("RLENGTH".into(), Value::Number(length));
        Value::Number(start)
    }

    /// Implements `sub`, or `gsub` if `is_global` is set. Returns the number of replacements.
    fn substitute(&mut self, arguments: &[Expression], is_global: bool) -> EvalResult<Value> {
        let Some(regex) = self.eval_regex(&arguments[0])? else {
            return Ok(Value::Number(0.0));
        };
        let replacement = self.eval(&arguments[1])?.to_text();
        let location = match arguments.get(2) {
            Some(Expression::LValue(target)) => self.locate(target)?,
            _ => Location::Field(0),
        };
        let text = self.get(&location).to_text();

        let max_matches = if is_global { usize::MAX } else { 1 };
        let mut result = String::new();
        let mut last_end = 0;
        let mut count = 0.0;
        for found in regex.find_iter(&text).take(max_matches) {
            result += &text[last_end..found.start()];
            // `&` inserts the matched text, and `\&` is a literal ampersand.
            result += &replacement
                .replace(r"\&", "\0")
                .replace('&', found.as_str())
                .replace('\0', "&");
            last_end = found.end();
            count += 1.0;
            if result.len() > MAX_STRING_LEN {
                return Err(OUT_OF_MEMORY);
            }
        }

        if count > 0.0 {
            self.set(location, Value::String(result + &text[last_end..]))?;
        }
        Ok(Value::Number(count))
    }

    /// Evaluates `arguments`, then uses the first as a format string for the rest.
    pub(super) fn sprintf(&mut self, arguments: &[Expression]) -> EvalResult<String> {
        let values = arguments
            .iter()
            .map(|argument| self.eval(argument))
            .collect::<EvalResult<Vec<_>>>()?;
        match values.split_first() {
            Some((format, values)) => format_values(&format.to_text(), values),
            None => Ok(String::new()),
        }
    }
}

/// Implements `substr`, where `start` is 1-based. Positions before 1 still count toward `length`,
/// so `substr("hello", 0, 3)` is `"he"`.
fn substring(text: &str, start: f64, length: f64) -> String {
    let first = start.max(1.0);
    let end = start + length;
    let count = (end - first).max(0.0) as usize;
    text.chars().skip(first as usize - 1).take(count).collect()
}

/// Expands a `printf` format string. Unknown conversions are copied to the output unchanged.
fn format_values(format: &str, values: &[Value]) -> EvalResult<String> {
    let mut values = values.iter();
    let mut output = String::new();
    let mut rest = format;
    while let Some((literal, spec)) = rest.split_once('%') {
        output += literal;
        if let Some(after_percent) = spec.strip_prefix('%') {
            output.push('%');
            rest = after_percent;
            continue;
        }

        let (conversion, after_spec) = Conversion::parse(spec, || {
            values.next().map_or(0, |value| value.to_number() as i64)
        });
        if conversion.is_too_wide() {
            return Err(OUT_OF_MEMORY);
        }
        rest = after_spec;
        if !"cdeEfFgGiosuxX".contains(conversion.specifier) {
            output += &format!("%{}", &spec[..spec.len() - rest.len()]);
            continue;
        }

        let Some(value) = values.next() else {
            let padding = " ".repeat(format.len() - rest.len() - 1);
            return Err(Unwind::Fatal(Cow::Owned(format!(
                "not enough arguments to satisfy format string\n\
                 \t`{format}'\n\
                 \t{padding}^ ran out for this one"
            ))));
        };
        output += &format_value(conversion, value);
        if output.len() > MAX_STRING_LEN {
            return Err(OUT_OF_MEMORY);
        }
    }
    Ok(output + rest)
}

fn format_value(mut conversion: Conversion, value: &Value) -> String {
    match (conversion.specifier, value) {
        ('d' | 'i' | 'u' | 'x' | 'X' | 'o', value) => {
            conversion.format_integer(value.to_number() as i64)
        }
        ('f' | 'F', value) => {
            conversion.format_decimal((value.to_number() * decimal::ONE as f64) as i128)
        }
        ('c', Value::Number(code)) => conversion
            .format_str(&char::from_u32(*code as u32).map_or_else(String::new, String::from)),
        ('c', value) => conversion.format_str(&value.to_text().chars().take(1).collect::<String>()),
        (letter @ ('e' | 'E' | 'g' | 'G'), value) => {
            // Take the precision out of `conversion` so it doesn't also truncate the result below.
            let precision = conversion.precision.take().unwrap_or(DEFAULT_PRECISION);
            let notation = match letter {
                'g' | 'G' => Notation::General,
                _ => Notation::Scientific,
            };
            let mut formatted = format_float(value.to_number(), precision, notation);
            if letter.is_ascii_uppercase() {
                formatted = formatted.to_uppercase();
            }
            conversion.format_str(&formatted)
        }
        (_, value) => conversion.format_str(&value.to_text()),
    }
}
