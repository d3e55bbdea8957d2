//! Splits a word into text, quotes, and expansions.
//!
//! Like Bash, this parser finds where each expansion ends and leaves any nested words unparsed
//! until they're needed.

use super::{
    super::variables::is_identifier_char,
    ParseError,
    parameters::{self, Expression},
    scanner::{enclosed_length, split_at_close},
};

/// Part of a word, without its surrounding quotes or brackets.
pub(crate) enum Piece<'a> {
    Text(&'a str),
    /// The character after a backslash.
    Escaped(char),
    SingleQuoted(&'a str),
    /// `$'...'`.
    AnsiQuoted(&'a str),
    /// `"..."` or `$"..."`.
    DoubleQuoted(Vec<Piece<'a>>),
    /// The text after a tilde, such as a user name.
    Tilde(&'a str),
    Parameter(Expression<'a>),
    Command(String),
    /// `<(...)`.
    ProcessOutput(&'a str),
    /// `>(...)`.
    ProcessInput(&'a str),
    Arithmetic(&'a str),
}

/// Where text appears, which determines what's special in it and whether it's split into fields.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Context {
    Word,
    /// An assigned value, where a tilde can also follow a colon.
    Value,
    DoubleQuotes,
    HereDocument,
    /// The word in an unquoted `${name:-word}`. Even its plain text is split into fields.
    Operand,
    /// An [`Self::Operand`] whose tildes expand as in a [`Self::Value`].
    ValueOperand,
    /// The word in `"${name:-word}"`, where single quotes are kept.
    QuotedOperand,
    /// Double quotes inside a [`Self::QuotedOperand`], where a backslash escapes any character.
    NestedQuotes,
}

impl Context {
    pub(crate) fn is_quoted(self) -> bool {
        !matches!(
            self,
            Self::Word | Self::Value | Self::Operand | Self::ValueOperand
        )
    }

    fn recognizes_quotes(self) -> bool {
        !self.is_quoted() || self == Self::QuotedOperand
    }

    fn can_escape(self, character: char) -> bool {
        match self {
            Self::DoubleQuotes => "$`\\\"".contains(character),
            Self::HereDocument => "$`\\".contains(character),
            _ => true,
        }
    }
}

pub(crate) enum WordError<'a> {
    /// A quote or expansion can't be parsed.
    Syntax(ParseError),
    /// Holds the word or quoted string that contains an invalid `${...}`.
    BadSubstitution(&'a str),
}

pub(crate) fn parse(text: &str, context: Context) -> Result<Vec<Piece<'_>>, WordError<'_>> {
    let mut pieces = Vec::new();
    let mut text_start = 0;
    let mut position = 0;
    while let Some(character) = text[position..].chars().next() {
        let Some((piece, length)) = read_special(text, position, context)? else {
            position += character.len_utf8();
            continue;
        };
        if text_start < position {
            pieces.push(Piece::Text(&text[text_start..position]));
        }
        pieces.push(piece);
        position += length;
        text_start = position;
    }
    if text_start < text.len() {
        pieces.push(Piece::Text(&text[text_start..]));
    }
    Ok(pieces)
}

/// Returns the piece at `position` and its length, or `None` at an ordinary character.
fn read_special(
    text: &str,
    position: usize,
    context: Context,
) -> Result<Option<(Piece<'_>, usize)>, WordError<'_>> {
    let (before, rest) = text.split_at(position);
    let opening_length = match rest.as_bytes() {
        [b'$', b'{' | b'(' | b'[', ..] => 2,
        [b'<' | b'>', b'(', ..] if !context.is_quoted() => 2,
        [b'`', ..] => 1,
        [b'$', b'\'' | b'"', ..] if context.recognizes_quotes() => 2,
        [b'\'' | b'"', ..] if context.recognizes_quotes() => 1,
        [b'$', ..] => {
            let parsed = parameters::parse_unbraced(&rest[1..]);
            return Ok(parsed.map(|(it, length)| (Piece::Parameter(it), 1 + length)));
        }
        [b'\\', ..] => {
            let escaped = rest.chars().nth(1).filter(|it| context.can_escape(*it));
            return Ok(escaped.map(|it| (Piece::Escaped(it), 1 + it.len_utf8())));
        }
        [b'~', ..] => return Ok(read_tilde(before, &rest[1..], context)),
        _ => return Ok(None),
    };

    let opening = &rest[..opening_length];
    let start = usize::from(opening == "$\"");
    let length = start + enclosed_length(&rest[start..]).map_err(WordError::Syntax)?;
    let inner = &rest[opening_length..length - 1];
    let piece = match opening {
        "'" => Piece::SingleQuoted(inner),
        "$'" => Piece::AnsiQuoted(inner),
        "`" => Piece::Command(backquoted_command(inner, context)),
        "<(" => Piece::ProcessOutput(inner),
        ">(" => Piece::ProcessInput(inner),
        "$[" => Piece::Arithmetic(inner),
        "$(" => arithmetic_expression(inner)
            .map_or_else(|| Piece::Command(inner.to_owned()), Piece::Arithmetic),
        "${" => Piece::Parameter(parameters::parse(inner).ok_or(WordError::BadSubstitution(text))?),
        _ if context == Context::QuotedOperand => {
            Piece::DoubleQuoted(parse(inner, Context::NestedQuotes)?)
        }
        _ => Piece::DoubleQuoted(parse(inner, Context::DoubleQuotes)?),
    };
    Ok(Some((piece, length)))
}

/// Distinguishes the contents of `$((1 + 2))` from a command, as in `$((a) | (b))`.
fn arithmetic_expression(contents: &str) -> Option<&str> {
    let (expression, after) = split_at_close(contents.strip_prefix('(')?, "(", ")")?;
    after.is_empty().then_some(expression)
}

fn read_tilde<'a>(before: &str, after: &'a str, context: Context) -> Option<(Piece<'a>, usize)> {
    let follows_colon = before
        .strip_suffix(':')
        .is_some_and(|text| (text.len() - text.trim_end_matches('\\').len()) % 2 == 0);
    let is_special = match context {
        Context::Word | Context::Operand => before.is_empty(),
        Context::Value | Context::ValueOperand => before.is_empty() || follows_colon,
        _ => false,
    };
    let rest = after.trim_start_matches(|c| is_identifier_char(c) || ".+-".contains(c));
    let name = &after[..after.len() - rest.len()];
    let is_complete = rest.is_empty() || rest.starts_with(['/', ':']);
    (is_special && is_complete).then_some((Piece::Tilde(name), 1 + name.len()))
}

/// Removes one level of backslashes from the text between backquotes.
fn backquoted_command(text: &str, context: Context) -> String {
    let can_escape =
        |next: &char| "$`\\".contains(*next) || (context == Context::DoubleQuotes && *next == '"');
    let mut command = String::with_capacity(text.len());
    let mut characters = text.chars().peekable();
    while let Some(character) = characters.next() {
        let escaped = characters.next_if(|next| character == '\\' && can_escape(next));
        command.push(escaped.unwrap_or(character));
    }
    command
}
