//! Parses Bash source text into a [`Script`].
//!
//! The `brush-parser` crate does the actual parsing. Most of this module screens out input that
//! would make it hang, panic, or overflow the stack, and translates its errors.

mod conditions;
mod tokens;

use std::borrow::Cow;

use brush_parser::{ParserOptions, Token, TokenizerError, parse_tokens, tokenize_str};

use super::{compiler, script::Script, variables::is_identifier_char};

/// The maximum nesting depth of brackets or compound commands. The parser recurses for each level,
/// so this limit prevents a stack overflow.
const NESTING_MAX: usize = 40;

/// The maximum number of consecutive opening parentheses. `((` can start either an arithmetic
/// command or two subshells, and the parser tries both, so each extra `(` doubles the parsing time.
const CONSECUTIVE_PARENTHESES_MAX: usize = 8;

const TOO_DEEP: ParseError = ParseError::Unsupported("commands nested this deeply");

const HERE_DOCUMENT_EXPANSION: ParseError =
    ParseError::Unsupported("combining this kind of expansion with a here-document");

/// The reserved words after which Bash expects a command name.
const COMMAND_PREFIXES: [&str; 10] = [
    "if", "then", "elif", "else", "while", "until", "do", "{", "!", "time",
];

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

/// Parses and compiles `text`. Input that would hang or crash `brush-parser` is rejected as
/// `ParseError::Unsupported`.
pub fn parse(text: &str) -> Result<Script, ParseError> {
    parse_text(text).map_err(|error| {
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

fn parse_text(text: &str) -> Result<Script, ParseError> {
    if has_too_many_parentheses(text) {
        return Err(ParseError::Unsupported("this many nested parentheses"));
    }
    if bracket_depth(text) > NESTING_MAX {
        return Err(TOO_DEEP);
    }
    if has_open_expansion_on_here_document_line(text) {
        return Err(ParseError::Unsupported(
            "a multiline ${…} expansion on the same line as a here-document",
        ));
    }

    let text = normalize_here_documents(text)?;
    let text = keep_continued_tabs(&text);
    let mut tokens = tokenize_str(&text).map_err(|error| convert_tokenizer_error(&text, &error))?;
    check_reserved_words(&tokens)?;
    tokens::correct(&mut tokens, &text)?;

    match parse_tokens(&tokens, &ParserOptions::default()) {
        Ok(program) => compiler::compile(&program),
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
                token: name.to_owned(),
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

/// Returns the maximum nesting depth of parentheses and braces in `text`, counting quoted ones too.
fn bracket_depth(text: &str) -> usize {
    let mut depth = 0_usize;
    let mut deepest = 0;
    for character in text.chars() {
        match character {
            '(' | '{' => depth += 1,
            ')' | '}' => depth = depth.saturating_sub(1),
            _ => {}
        }
        deepest = deepest.max(depth);
    }
    deepest
}

fn has_too_many_parentheses(text: &str) -> bool {
    text.split(|c: char| c != '(' && c != ' ')
        .any(|run| run.matches('(').count() > CONSECUTIVE_PARENTHESES_MAX)
}

/// Returns `true` if a line has both `<<` and an unclosed `${`, which the tokenizer can't handle.
fn has_open_expansion_on_here_document_line(text: &str) -> bool {
    let is_unclosed = |rest: &str| rest.matches("${").count() > rest.matches('}').count();
    text.replace("\\\n", "")
        .lines()
        .filter(|line| line.contains("<<"))
        .any(|line| {
            line.match_indices("${")
                .any(|(index, _)| is_unclosed(&line[index..]))
        })
}

/// Works around two `brush-parser` bugs by rewriting the lines that start a here-document.
///
/// Removes whitespace after `<<`, which can make the parser loop forever. Also changes any
/// `${NAME}` later on the line to `$NAME`, because the braces make the parser panic.
///
/// # Errors
///
/// Fails if the rest of the line has an expansion that can't be rewritten, or if `<<` appears
/// inside `${...}`.
fn normalize_here_documents(text: &str) -> Result<Cow<'_, str>, ParseError> {
    if !text.contains("<<") {
        return Ok(text.into());
    }
    for after_brace in text.split("${").skip(1) {
        let expansion = after_brace.split('}').next().unwrap_or_default();
        if expansion.contains("<<") {
            return Err(HERE_DOCUMENT_EXPANSION);
        }
    }

    // A command substitution can start a here-document even inside double quotes.
    let has_substitution = text.contains("$(") || text.contains('`');
    let mut normalized = String::with_capacity(text.len());
    let mut rest = text;
    let mut quote = None;
    let mut line_has_document = false;
    let mut text_has_document = false;
    while let Some(index) = rest.find(['<', '\'', '"', '\\', '\n', '$']) {
        normalized += &rest[..index];
        rest = &rest[index..];

        // The number of bytes to copy unchanged.
        let length = match char::from(rest.as_bytes()[0]) {
            '\\' if quote != Some('\'') => 1 + rest[1..].chars().next().map_or(0, char::len_utf8),
            '<' if rest.starts_with("<<<") => 3,
            '<' if rest.starts_with("<<")
                && (quote.is_none() || (quote == Some('"') && has_substitution)) =>
            {
                line_has_document = true;
                text_has_document = true;
                let operator = if rest.starts_with("<<-") { "<<-" } else { "<<" };
                normalized += operator;
                rest = rest[operator.len()..].trim_start_matches([' ', '\t']);
                continue;
            }
            '\n' => {
                line_has_document = false;
                // Quotes in the body of a here-document are ordinary characters.
                if text_has_document {
                    quote = None;
                }
                1
            }
            '$' if line_has_document
                && quote != Some('\'')
                && rest[1..].starts_with(['{', '(']) =>
            {
                let (name, after) = split_braced_variable(rest).ok_or(HERE_DOCUMENT_EXPANSION)?;
                normalized += "$";
                normalized += name;
                rest = after;
                continue;
            }
            mark @ ('\'' | '"') => {
                if quote == Some(mark) {
                    quote = None;
                } else if quote.is_none() {
                    quote = Some(mark);
                }
                1
            }
            _ => 1,
        };
        normalized += &rest[..length];
        rest = &rest[length..];
    }
    Ok(Cow::Owned(normalized + rest))
}

/// Moves the tabs that start a continuation line in a `<<-` here-document to the end of the previous
/// line. Bash joins lines before it strips their tabs, but `brush-parser` strips them first.
fn keep_continued_tabs(text: &str) -> String {
    let mut result = String::with_capacity(text.len());
    let mut delimiter = None;
    let mut is_continuation = false;
    for line in text.split_inclusive('\n') {
        let unindented = line.trim_start_matches('\t');
        if is_continuation {
            let tabs = &line[..line.len() - unindented.len()];
            result.insert_str(result.len() - "\\\n".len(), tabs);
        }
        result += line;

        let content = unindented.trim_end_matches('\n');
        let backslashes = content.len() - content.trim_end_matches('\\').len();
        is_continuation = delimiter.is_some() && backslashes % 2 == 1;
        delimiter = match delimiter {
            Some(word) => (word != content).then_some(word),
            // A quoted delimiter turns off line continuation.
            None => content
                .split_once("<<-")
                .filter(|(before, _)| !before.ends_with('<'))
                .and_then(|(_, rest)| rest.split([' ', '\t', ';', '|', '&', '>', ')']).next())
                .filter(|word| !word.contains(['\'', '"', '\\'])),
        };
    }
    result
}

/// Splits a leading `${NAME}` into the name and the remaining text. Returns `None` for any other
/// expansion, or if the braces are needed to separate the name from what follows.
fn split_braced_variable(text: &str) -> Option<(&str, &str)> {
    let (name, rest) = text.strip_prefix("${")?.split_once('}')?;
    let is_plain_name = !name.is_empty() && name.chars().all(is_identifier_char);
    (is_plain_name && !rest.starts_with(is_identifier_char)).then_some((name, rest))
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
    let delimiter = delimiter.trim().replace(['\'', '"', '\\'], "");
    if delimiter.contains('$') {
        return ParseError::Unsupported("a $ in a here-document's delimiter");
    }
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

/// Checks that each reserved word, such as `then` or `done`, is valid in the enclosing compound
/// command. Without this check, the parser would treat a misplaced word as incomplete input.
///
/// # Errors
///
/// Fails at the first misplaced word, or if commands are nested too deeply.
fn check_reserved_words(tokens: &[Token]) -> Result<(), ParseError> {
    // The closing keyword (such as `fi`) of each unfinished compound command, innermost last.
    let mut closers = Vec::new();
    let mut at_command_start = true;
    let mut tokens = tokens.iter();
    while let Some(token) = tokens.next() {
        let word = token.to_str();
        let is_operator = matches!(token, Token::Operator(..));

        // The words in an array literal aren't commands.
        if word.ends_with('=')
            && tokens
                .as_slice()
                .first()
                .is_some_and(|it| it.to_str() == "(")
        {
            tokens.find(|token| matches!(token, Token::Operator(operator, _) if operator == ")"));
            at_command_start = false;
            continue;
        }

        if at_command_start {
            let is_expected = is_operator
                || match word {
                    "then" | "elif" | "else" => closers.last() == Some(&"fi"),
                    "do" => closers.last() == Some(&"done"),
                    "fi" | "done" | "esac" | "}" => closers.pop() == Some(word),
                    _ => true,
                };
            if !is_expected {
                return Err(ParseError::Unexpected {
                    token: word.to_owned(),
                    line: token.location().start.line,
                });
            }

            match word {
                "if" => closers.push("fi"),
                "for" | "while" | "until" => closers.push("done"),
                "select" => return Err(ParseError::Unsupported("select")),
                "case" => closers.push("esac"),
                "{" => closers.push("}"),
                "function" => {
                    // Skip the function's name, so that the `{` after it is treated as the start of
                    // a command.
                    tokens.next();
                    continue;
                }
                _ => {}
            }
            if closers.len() > NESTING_MAX {
                return Err(TOO_DEEP);
            }
        }

        at_command_start = if is_operator {
            !is_redirection(word)
        } else {
            at_command_start && COMMAND_PREFIXES.contains(&word)
        };
        // The words after `in` in a `for` loop aren't commands.
        if word == "in" && closers.last() == Some(&"done") {
            at_command_start = false;
        }
    }
    Ok(())
}
