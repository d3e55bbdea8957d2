//! Splits a JMESPath expression into tokens.

use serde::de::IgnoredAny;
use serde_json::Value;

use super::{Error, python};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Identifier,
    QuotedIdentifier,
    Literal,
    Number,
    Dot,
    Star,
    Comma,
    Colon,
    Current,
    Reference,
    Pipe,
    Or,
    And,
    Not,
    Compare(Comparison),
    Flatten,
    Filter,
    OpenBracket,
    CloseBracket,
    OpenBrace,
    CloseBrace,
    OpenParen,
    CloseParen,
    End,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Comparison {
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
}

/// Operators and punctuation, as `(text, token type, name in error messages)`. Longer symbols come
/// first so that they're matched first.
const SYMBOLS: [(&str, Kind, &str); 24] = [
    ("[]", Kind::Flatten, "flatten"),
    ("[?", Kind::Filter, "filter"),
    ("||", Kind::Or, "or"),
    ("&&", Kind::And, "and"),
    ("==", Kind::Compare(Comparison::Equal), "eq"),
    ("!=", Kind::Compare(Comparison::NotEqual), "ne"),
    ("<=", Kind::Compare(Comparison::LessOrEqual), "lte"),
    (">=", Kind::Compare(Comparison::GreaterOrEqual), "gte"),
    ("<", Kind::Compare(Comparison::Less), "lt"),
    (">", Kind::Compare(Comparison::Greater), "gt"),
    (".", Kind::Dot, "dot"),
    ("*", Kind::Star, "star"),
    (",", Kind::Comma, "comma"),
    (":", Kind::Colon, "colon"),
    ("@", Kind::Current, "current"),
    ("&", Kind::Reference, "expref"),
    ("|", Kind::Pipe, "pipe"),
    ("!", Kind::Not, "not"),
    ("[", Kind::OpenBracket, "lbracket"),
    ("]", Kind::CloseBracket, "rbracket"),
    ("{", Kind::OpenBrace, "lbrace"),
    ("}", Kind::CloseBrace, "rbrace"),
    ("(", Kind::OpenParen, "lparen"),
    (")", Kind::CloseParen, "rparen"),
];

impl Kind {
    /// Returns the name that error messages use for this token type.
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Identifier => "unquoted_identifier",
            Self::QuotedIdentifier => "quoted_identifier",
            Self::Literal => "literal",
            Self::Number => "number",
            _ => SYMBOLS
                .iter()
                .find(|(_, kind, _)| *kind == self)
                .map_or("eof", |(.., name)| name),
        }
    }

    /// Returns an operator's or bracket's source text, or an empty string for any other token.
    pub(super) fn symbol(self) -> &'static str {
        SYMBOLS
            .iter()
            .find(|(_, kind, _)| *kind == self)
            .map_or("", |(symbol, ..)| symbol)
    }
}

#[derive(Clone, Debug)]
pub(super) struct Token {
    pub kind: Kind,
    /// The parsed value for a literal or number, or the unquoted text for any other token.
    pub value: Value,
    /// The token's byte offset in the expression.
    pub start: usize,
}

/// Returns the tokens of an expression. The last one is always [`Kind::End`].
pub(super) fn tokenize(text: &str) -> Result<Vec<Token>, Error> {
    let mut tokens = Vec::new();
    let mut start = 0;
    loop {
        let rest = text[start..].trim_start_matches([' ', '\t', '\n', '\r']);
        start = text.len() - rest.len();
        let Some(first) = rest.chars().next() else {
            break;
        };
        let (kind, value, length) = read_token(first, rest).map_err(|error| match error {
            Error::Raised(reason) => {
                let indent = " ".repeat(text[..start].chars().count());
                Error::Raised(format!(
                    "Bad jmespath expression: {reason}:\n{text}\n{indent}^"
                ))
            }
            unsupported => unsupported,
        })?;
        tokens.push(Token { kind, value, start });
        start += length;
    }
    tokens.push(Token {
        kind: Kind::End,
        value: "".into(),
        start,
    });
    Ok(tokens)
}

/// Reads the token at the start of `rest`. Returns its type, its value, and its length in bytes.
fn read_token(first: char, rest: &str) -> Result<(Kind, Value, usize), Error> {
    if let Some((symbol, kind, _)) = SYMBOLS.iter().find(|(symbol, ..)| rest.starts_with(symbol)) {
        return Ok((*kind, (*symbol).into(), symbol.len()));
    }

    let length_while =
        |is_part: fn(&u8) -> bool| 1 + rest.bytes().skip(1).take_while(is_part).count();
    match first {
        'a'..='z' | 'A'..='Z' | '_' => {
            let length = length_while(|byte| byte.is_ascii_alphanumeric() || *byte == b'_');
            Ok((Kind::Identifier, rest[..length].into(), length))
        }
        '0'..='9' | '-' => match &rest[..length_while(u8::is_ascii_digit)] {
            "-" => Err(Error::Raised("Unknown token '-'".to_owned())),
            digits => {
                // Clamp a number that overflows. Numbers are used only as indexes and slice bounds,
                // and the clamped value is still out of range for any list.
                let limit = if first == '-' { -i64::MAX } else { i64::MAX };
                let number = digits.parse().unwrap_or(limit);
                Ok((Kind::Number, number.into(), digits.len()))
            }
        },
        '\'' => {
            let body = delimited(first, rest)?;
            let text = body.replace("\\'", "'");
            Ok((Kind::Literal, text.into(), body.len() + 2))
        }
        '`' => {
            let body = delimited(first, rest)?;
            let value = literal(&body.replace("\\`", "`"))?;
            Ok((Kind::Literal, value, body.len() + 2))
        }
        '"' => {
            let body = delimited(first, rest)?;
            let name = json(&format!("\"{body}\""))?
                .ok_or_else(|| Error::Raised(string_error(body).to_owned()))?;
            Ok((Kind::QuotedIdentifier, name, body.len() + 2))
        }
        '=' => Err(Error::Raised("Unknown token '='".to_owned())),
        other => Err(Error::Raised(format!("Unknown token {other}"))),
    }
}

/// Returns the text between the opening `delimiter` at the start of `rest` and the next unescaped
/// `delimiter`.
fn delimited(delimiter: char, rest: &str) -> Result<&str, Error> {
    let mut characters = rest.char_indices().skip(1);
    while let Some((offset, character)) = characters.next() {
        if character == delimiter {
            return Ok(&rest[1..offset]);
        }
        if character == '\\' {
            characters.next();
        }
    }
    Err(Error::Raised(format!("Unclosed {delimiter} delimiter")))
}

/// Parses the text between backticks. Anything that isn't JSON, such as `ACTIVE`, is treated as an
/// unquoted string.
fn literal(body: &str) -> Result<Value, Error> {
    if let Some(value) = json(body)? {
        return Ok(value);
    }
    json(&format!("\"{}\"", body.trim_start()))?
        .ok_or_else(|| Error::Raised(format!("Bad token {body}")))
}

/// Parses a JSON literal. Returns `Ok(None)` if Python would reject the text. Fails if Python would
/// accept it but `serde_json` can't represent it, as with `NaN`.
fn json(text: &str) -> Result<Option<Value>, Error> {
    /// An integer with at least this many digits might not fit in 64 bits.
    const LONG_INTEGER: usize = 19;

    match serde_json::from_str::<Value>(text) {
        Ok(Value::Number(_)) => python::parse_number(text).map(Some),
        Ok(value) => {
            // `serde_json` silently rounds an oversized integer. Detect that by printing the value
            // and checking that the original digits are still there.
            let printed = value.to_string();
            let mut numbers = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '.');
            let is_long = |number: &str| {
                number.len() >= LONG_INTEGER && number.bytes().all(|b| b.is_ascii_digit())
            };
            if numbers.any(|number| is_long(number) && !printed.contains(number)) {
                return Err(Error::number_out_of_range());
            }
            Ok(Some(value))
        }
        Err(_) => {
            // Find out whether Python would accept the text. Parsing as `IgnoredAny` checks the
            // syntax, but not depth, number ranges, or surrogate pairs.
            let finite = text
                .replace("NaN", "null")
                .replace("-Infinity", "null")
                .replace("Infinity", "null");
            // Replacing `NaN` with `null` turns the invalid escape in `\NaN` into a valid `\n`, so
            // check the original text for such escapes.
            let has_new_escape = text.contains("\\NaN")
                || text.contains("\\Infinity")
                || text.contains("\\-Infinity");
            if has_new_escape || serde_json::from_str::<IgnoredAny>(&finite).is_err() {
                return Ok(None);
            }
            let feature =
                "--query literals with NaN, infinity, an unpaired surrogate or very deep nesting";
            Err(Error::Unsupported(feature.to_owned()))
        }
    }
}

/// Returns Python's error message for an invalid JSON string. `body` is the text inside the quotes.
fn string_error(body: &str) -> &'static str {
    let mut characters = body.chars();
    while let Some(character) = characters.next() {
        if character < ' ' {
            break;
        }
        if character != '\\' {
            continue;
        }
        match characters.next() {
            Some('"' | '\\' | '/' | 'b' | 'f' | 'n' | 'r' | 't') => {}
            Some('u') => {
                let hex_digits = characters.by_ref().take(4).filter(char::is_ascii_hexdigit);
                if hex_digits.count() != 4 {
                    return r"Invalid \uXXXX escape";
                }
            }
            _ => return r"Invalid \escape",
        }
    }
    "Invalid control character at"
}
