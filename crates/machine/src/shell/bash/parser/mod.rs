//! Parses Bash source text into a [`Script`].
//!
//! The `brush-parser` crate parses commands. This module screens out input that would make it
//! hang, panic, or overflow the stack, and translates its errors. Each word is parsed later, by
//! [`words`], when it's expanded.

mod conditions;
mod masks;
pub(super) mod parameters;
mod reserved_words;
pub(super) mod scanner;
mod source;
mod tokens;
pub(super) mod words;

use brush_parser::{ParserOptions, Token, TokenizerError, parse_tokens, tokenize_str};

pub(super) use self::masks::unmask;
use super::{Version, compiler, script::Script};

/// The maximum nesting depth of brackets or compound commands. The parser recurses for each level,
/// so this limit prevents a stack overflow.
const NESTING_MAX: usize = 40;

/// Like [`NESTING_MAX`], but allowing for a pair of quotes at each level.
const SCOPES_MAX: usize = 2 * NESTING_MAX;

/// The maximum number of consecutive opening parentheses. `((` can start either an arithmetic
/// command or two subshells, and the parser tries both, so each extra `(` doubles the parsing time.
const CONSECUTIVE_PARENTHESES_MAX: usize = 8;

const TOO_DEEP: ParseError = ParseError::Unsupported("commands nested this deeply");

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ParseError {
    /// The input ends inside a quote, group, or command list. An interactive shell prompts for
    /// another line.
    Incomplete,
    /// The here-document that starts on `line` is missing its closing delimiter.
    UnterminatedHereDocument {
        delimiter: String,
        line: usize,
    },
    Unexpected {
        token: String,
        line: usize,
    },
    /// The text uses a feature that isn't simulated. Contains the feature's user-facing name.
    Unsupported(&'static str),
}

impl ParseError {
    fn unexpected(token: &Token) -> Self {
        Self::Unexpected {
            token: token.to_str().to_owned(),
            line: token.location().start.line,
        }
    }
}

/// Parses and compiles `text`. Input that would hang or crash `brush-parser` is rejected as
/// `ParseError::Unsupported`.
pub fn parse(text: &str, version: Version) -> Result<Script, ParseError> {
    parse_text(text, version).map_err(|error| {
        // The tokenizer takes the `)` after a `case` pattern for the end of the substitution.
        let has_case = ["$(", "<("]
            .into_iter()
            .any(|opening| text.split(opening).skip(1).any(|it| it.contains("case ")));
        let is_closed = text
            .split("esac")
            .skip(1)
            .any(|rest| rest.trim_start().starts_with(')'));
        match error {
            ParseError::Unexpected { .. } if has_case => {
                ParseError::Unsupported("case inside a command substitution")
            }
            ParseError::Incomplete if has_case && is_closed => {
                ParseError::Unsupported("case inside a command substitution")
            }
            error => error,
        }
    })
}

fn parse_text(text: &str, version: Version) -> Result<Script, ParseError> {
    if text.contains(masks::is_mask) {
        return Err(ParseError::Unsupported(
            "the characters U+FDD0 through U+FDDA",
        ));
    }
    if has_too_many_parentheses(text) {
        return Err(ParseError::Unsupported("this many nested parentheses"));
    }
    if bracket_depth(text, "({", ")}") > NESTING_MAX {
        return Err(TOO_DEEP);
    }

    let masked = source::prepare(text)?;
    let mut tokens =
        tokenize_str(&masked).map_err(|error| convert_tokenizer_error(&masked, &error))?;
    for token in &mut tokens {
        if let Token::Word(word, _) = token {
            *word = unmask(word);
        }
    }
    let text = unmask(&masked);
    reserved_words::check(&mut tokens, version)?;
    check_nesting(&tokens)?;
    tokens::correct(&mut tokens, &text, version)?;

    match parse_tokens(&tokens, &ParserOptions::default()) {
        Ok(program) => compiler::compile(&program, &text),
        Err(_) if conditions::has_syntax_error(&tokens) => Err(ParseError::Unsupported(
            "the error message for an invalid [[ … ]] expression",
        )),
        Err(brush_parser::ParseError::ParsingNear(position)) => {
            let token = tokens
                .iter()
                .find(|token| token.location().start.index >= position.index);
            let name = match token.map(Token::to_str) {
                None | Some("\n") => "newline",
                Some(name) => name,
            };
            Err(ParseError::Unexpected {
                token: unmask(name),
                line: position.line,
            })
        }
        // The text ends with a redirection operator. Its target must be on the same line, so this
        // is a syntax error rather than incomplete input.
        Err(_)
            if tokens
                .last()
                .is_some_and(|last| is_redirection(last.to_str())) =>
        {
            Err(ParseError::Unexpected {
                token: "newline".to_owned(),
                line: text.lines().count(),
            })
        }
        Err(_) => Err(ParseError::Incomplete),
    }
}

fn is_redirection(operator: &str) -> bool {
    matches!(
        operator,
        "<" | ">" | ">>" | "<<" | "<<-" | "<<<" | "<&" | ">&" | "&>" | "&>>" | "<>" | ">|"
    )
}

/// Returns the maximum nesting depth of the given brackets in `text`, counting quoted ones too.
pub fn bracket_depth(text: &str, opening: &str, closing: &str) -> usize {
    let mut depth = 0_usize;
    let mut deepest = 0;
    for character in text.chars() {
        if opening.contains(character) {
            depth += 1;
        } else if closing.contains(character) {
            depth = depth.saturating_sub(1);
        }
        deepest = deepest.max(depth);
    }
    deepest
}

/// Checks the nesting that [`bracket_depth`] can't see until the text is tokenized.
fn check_nesting(tokens: &[Token]) -> Result<(), ParseError> {
    if parenthesis_depth(tokens) > NESTING_MAX {
        return Err(TOO_DEEP);
    }
    conditions::check_size(tokens)
}

fn parenthesis_depth(tokens: &[Token]) -> usize {
    let parentheses: String = tokens
        .iter()
        .map(Token::to_str)
        .filter(|token| matches!(*token, "(" | ")"))
        .collect();
    bracket_depth(&parentheses, "(", ")")
}

fn has_too_many_parentheses(text: &str) -> bool {
    text.split(|c: char| c != '(' && c != ' ')
        .any(|run| run.matches('(').count() > CONSECUTIVE_PARENTHESES_MAX)
}

/// Returns `true` for a line such as `EOF)`, which ends both a here-document and a `$(...)`.
pub fn closes_substitution(line: &str, delimiter: &str) -> bool {
    let rest = line.trim_start_matches('\t').strip_prefix(delimiter);
    !delimiter.is_empty() && rest.is_some_and(|rest| rest.trim_start().starts_with(')'))
}

fn convert_tokenizer_error(text: &str, error: &TokenizerError) -> ParseError {
    let TokenizerError::UnterminatedHereDocuments(delimiter, _) = error else {
        return ParseError::Incomplete;
    };
    let delimiter = unmask(delimiter.trim()).replace(['\'', '"', '\\'], "");
    let is_in_substitution = text.split("$(").skip(1).any(|rest| {
        rest.split_once("<<")
            .is_some_and(|(command, _)| !command.contains(')'))
    });
    if is_in_substitution
        && text
            .lines()
            .any(|line| closes_substitution(line, &delimiter))
    {
        return ParseError::Unsupported("closing $(…) on the line that ends a here-document");
    }
    let line = text
        .lines()
        .position(|line| line.contains("<<"))
        .map_or(1, |index| index + 1);
    ParseError::UnterminatedHereDocument { delimiter, line }
}
