//! Finds the tokens in a filter. The parser reads the contents of strings itself.

use super::Version;

const KEYWORDS: [&str; 18] = [
    "and", "as", "break", "catch", "def", "elif", "else", "end", "foreach", "if", "import",
    "include", "label", "module", "or", "reduce", "then", "try",
];

const LONG_SYMBOLS: [&str; 13] = [
    "//=", "//", "..", "==", "!=", "<=", ">=", "|=", "+=", "-=", "*=", "/=", "%=",
];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Identifier,
    Keyword,
    /// A name after a period, such as `.id`.
    Field,
    Variable,
    /// A name such as `@csv`.
    Format,
    Number,
    /// An operator, a bracket, a quote, or any other character.
    Symbol,
    End,
}

#[derive(Clone, Copy)]
pub(super) struct Token<'t> {
    pub kind: Kind,
    pub text: &'t str,
}

impl Token<'_> {
    pub(crate) fn starts_string(self) -> bool {
        self.kind == Kind::Format || self.text == "\""
    }

    /// Returns the name that jq's syntax errors use, such as `IDENT`.
    pub(super) fn name(self) -> String {
        match self.kind {
            Kind::Identifier => "IDENT",
            Kind::Field => "FIELD",
            Kind::Variable => "'$'",
            Kind::Format => "FORMAT",
            Kind::Number => "LITERAL",
            Kind::End => "$end",
            Kind::Keyword => self.text,
            Kind::Symbol => match self.text {
                "\"" => "QQSTRING_START",
                text if LONG_SYMBOLS.contains(&text) || text == "?//" => text,
                text if ".?=;,:|+-*/%$<>()[]{}".contains(text) => return format!("'{text}'"),
                _ => "INVALID_CHARACTER",
            },
        }
        .to_owned()
    }
}

pub(crate) fn is_keyword(word: &str) -> bool {
    KEYWORDS.contains(&word)
}

/// Returns the first token in `text`, along with the text after it.
pub(crate) fn split_token(text: &str, version: Version) -> (Token<'_>, &str) {
    let text = skip_whitespace_and_comments(text, version);
    let (mut kind, mut length) = word_or_symbol(text, version);
    let digits = number_length(text, version);
    // A number wins a tie with a field, so `.e2` is a bad number in jq 1.5.
    if digits > length || (digits == length && !matches!(&text[..length], "" | "." | "..")) {
        (kind, length) = (Kind::Number, digits);
    }
    let (text, rest) = text.split_at(length);
    (Token { kind, text }, rest)
}

fn skip_whitespace_and_comments(mut text: &str, version: Version) -> &str {
    let ends_comment = |it| it == '\n' || (it == '\r' && version == Version::V1_5);
    loop {
        text = text.trim_start_matches([' ', '\t', '\n']);
        match text.strip_prefix('#') {
            Some(comment) => text = comment.trim_start_matches(|it| !ends_comment(it)),
            None => return text,
        }
    }
}

fn word_or_symbol(text: &str, version: Version) -> (Kind, usize) {
    for (prefix, kind) in [
        ("", Kind::Identifier),
        (".", Kind::Field),
        ("$", Kind::Variable),
        ("@", Kind::Format),
    ] {
        if let Some(name) = text.strip_prefix(prefix)
            && let Some(after) = skip_name(name, kind)
        {
            let word = &text[..text.len() - after.len()];
            let kind = if is_keyword(word) {
                Kind::Keyword
            } else {
                kind
            };
            return (kind, word.len());
        }
    }

    let mut symbols = LONG_SYMBOLS
        .into_iter()
        .chain((version == Version::V1_7).then_some("?//"));
    if let Some(symbol) = symbols.find(|symbol| text.starts_with(symbol)) {
        return (Kind::Symbol, symbol.len());
    }
    text.chars()
        .next()
        .map_or((Kind::End, 0), |first| (Kind::Symbol, first.len_utf8()))
}

/// Returns the text after the name at the start of `text`, or `None` if there's no name.
fn skip_name(text: &str, kind: Kind) -> Option<&str> {
    let rest = text.trim_start_matches(|it: char| it.is_ascii_alphanumeric() || it == '_');
    let starts_with_digit = text.starts_with(|it: char| it.is_ascii_digit());
    if rest.len() == text.len() || (starts_with_digit && kind != Kind::Format) {
        return None;
    }
    // A function or variable can have a module prefix.
    let member = rest
        .strip_prefix("::")
        .filter(|_| matches!(kind, Kind::Identifier | Kind::Variable));
    Some(member.and_then(|it| skip_name(it, kind)).unwrap_or(rest))
}

/// Returns 0 if `text` doesn't start with a number. In jq 1.5, any run of digits and periods counts.
fn number_length(text: &str, version: Version) -> usize {
    let mut rest = skip_digits(text);
    while let Some(fraction) = rest.strip_prefix('.') {
        rest = skip_digits(fraction);
        if version == Version::V1_7 {
            break;
        }
    }
    let mantissa = &text[..text.len() - rest.len()];
    if mantissa.is_empty() || (mantissa == "." && version == Version::V1_7) {
        return 0;
    }
    if let Some(exponent) = rest.strip_prefix(['e', 'E']) {
        let digits = exponent.strip_prefix(['+', '-']).unwrap_or(exponent);
        if digits.starts_with(|it: char| it.is_ascii_digit()) {
            rest = skip_digits(digits);
        }
    }
    text.len() - rest.len()
}

fn skip_digits(text: &str) -> &str {
    text.trim_start_matches(|it: char| it.is_ascii_digit())
}
