//! Works around the ways that `brush-parser`'s tokenizer mishandles here-documents.
//!
//! Whitespace after `<<` can make it loop forever, and `${NAME}` later on the line makes it panic,
//! so both are rewritten. Any `<<` that isn't an operator is masked until the text is tokenized.
//! That way, the tokenizer can't find a here-document that this module missed.

use super::{
    super::variables::is_identifier_char, NESTING_MAX, ParseError, SCOPES_MAX, TOO_DEEP,
    length_through_quote,
};

/// Stands in for a literal `<<`. Unicode reserves this code point for a program's internal use.
const MASK: &str = "\u{fdd0}\u{fdd0}";

const WORD_SEPARATORS: [char; 10] = [' ', '\t', '\n', ';', '&', '|', '(', ')', '<', '>'];

const HERE_DOCUMENT_EXPANSION: ParseError =
    ParseError::Unsupported("combining this kind of expansion with a here-document");

/// Returns text that's safe to tokenize. Pass the resulting words to [`unmask`].
///
/// # Errors
///
/// Fails if a here-document's first line is malformed or has syntax that can't be rewritten, or
/// if expansions are nested deeply enough to overflow the tokenizer's stack.
pub(super) fn prepare(text: &str) -> Result<String, ParseError> {
    if text.contains(|character| MASK.starts_with(character)) {
        return Err(ParseError::Unsupported("the character U+FDD0"));
    }
    if !text.contains("<<") && text.matches('$').count() <= NESTING_MAX {
        return Ok(text.to_owned());
    }

    let mut scanner = Scanner {
        rest: text,
        ..Scanner::default()
    };
    while let Some(character) = scanner.rest.chars().next() {
        scanner.advance(character)?;
        if scanner.scopes.len() > SCOPES_MAX {
            return Err(TOO_DEEP);
        }
    }
    let masked = scanner.output;

    if has_open_expansion_on_here_document_line(&masked) {
        return Err(ParseError::Unsupported(
            "a multiline ${…} expansion on the same line as a here-document",
        ));
    }
    for after_brace in masked.split("${").skip(1) {
        let expansion = after_brace.split('}').next().unwrap_or_default();
        if expansion.contains("<<") {
            return Err(HERE_DOCUMENT_EXPANSION);
        }
    }
    Ok(keep_continued_tabs(&masked))
}

pub(super) fn unmask(text: &str) -> String {
    text.replace(MASK, "<<")
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Scope {
    Command,
    /// The command inside `$(...)`.
    Substitution,
    Arithmetic,
    DoubleQuotes,
    /// `${...}` or `$[...]`, with its closing bracket.
    Expansion(char),
}

struct Document {
    delimiter: String,
    strips_tabs: bool,
}

#[derive(Default)]
struct Scanner<'a> {
    rest: &'a str,
    output: String,
    /// The open quotes and brackets, innermost last.
    scopes: Vec<Scope>,
    /// The here-documents whose bodies follow the current line.
    pending: Vec<Document>,
}

impl Scanner<'_> {
    /// Consumes the piece of syntax that starts with `character`.
    fn advance(&mut self, character: char) -> Result<(), ParseError> {
        use Scope::{Arithmetic, Command, DoubleQuotes, Expansion, Substitution};

        let rest = self.rest;
        let after = &rest[character.len_utf8()..];
        let scope = match self.scopes.last() {
            None | Some(Substitution) => Command,
            Some(scope) => *scope,
        };
        if !self.pending.is_empty() && scope != DoubleQuotes && self.is_at_misread_parenthesis() {
            return Err(HERE_DOCUMENT_EXPANSION);
        }
        match (character, scope) {
            ('\\', _) => self.copy(1 + after.chars().next().map_or(0, char::len_utf8)),
            ('$', _) if !self.pending.is_empty() && after.starts_with(['{', '(', '[']) => {
                let (name, tail) = split_braced_variable(rest).ok_or(HERE_DOCUMENT_EXPANSION)?;
                self.output.extend(["$", name]);
                self.rest = tail;
            }
            ('$', _) if after.starts_with("((") => self.open(3, &[Arithmetic, Arithmetic]),
            ('$', _) if after.starts_with('(') => self.open(2, &[Substitution]),
            ('$', _) if after.starts_with('{') => self.open(2, &[Expansion('}')]),
            ('$', _) if after.starts_with('[') => self.open(2, &[Expansion(']')]),
            ('`', _) => self.copy(1 + quoted_length(after, '`', true)),
            ('"', DoubleQuotes)
            | ('}', Expansion('}'))
            | (']', Expansion(']'))
            | (')', Command | Arithmetic) => {
                // A substitution doesn't end its word, so a `#` after it isn't a comment.
                let is_mid_word = self.scopes.pop().is_some_and(|closed| closed != Command);
                self.copy(1 + usize::from(is_mid_word && after.starts_with('#')));
            }
            ('<', Command) if after.starts_with('<') => self.copy_operator()?,
            ('<', Arithmetic) if after.starts_with("<<") => self.copy_operator()?,
            ('<', _) if after.starts_with('<') => self.copy(2),
            (_, DoubleQuotes) => self.copy(character.len_utf8()),
            ('"', _) => self.open(1, &[DoubleQuotes]),
            ('\'', _) => self.copy(1 + quoted_length(after, '\'', false)),
            ('$', _) if after.starts_with('\'') => {
                self.copy(2 + quoted_length(&after[1..], '\'', true));
            }
            ('(', Command) if is_document_in_subshells(rest) => {
                return Err(ParseError::Unsupported(
                    "a here-document in subshells that open with ((",
                ));
            }
            ('(', Command) if after.starts_with('(') => self.open(2, &[Command, Arithmetic]),
            ('(', Command | Arithmetic) => self.open(1, &[scope]),
            ('#', Command) if self.is_between_words() => {
                self.copy(rest.find('\n').unwrap_or(rest.len()));
            }
            ('\n', Arithmetic) if !self.pending.is_empty() => return Err(HERE_DOCUMENT_EXPANSION),
            ('\n', Command) => {
                self.copy(1);
                self.copy_bodies();
            }
            _ => self.copy(character.len_utf8()),
        }
        Ok(())
    }

    /// Returns `true` at a parenthesis that the tokenizer can't handle before a here-document's
    /// body: one that opens an extended pattern, or that looks like the end of a substitution.
    fn is_at_misread_parenthesis(&self) -> bool {
        if self.rest.starts_with('(') {
            return self.output.ends_with(['?', '*', '+', '@', '!']);
        }
        let next = self.rest.strip_prefix('\n').unwrap_or(self.rest);
        next.starts_with(')') && self.scopes.contains(&Scope::Substitution)
    }

    fn is_between_words(&self) -> bool {
        let before = self.output.strip_suffix(WORD_SEPARATORS);
        self.output.is_empty() || before.is_some_and(|text| !text.ends_with('\\'))
    }

    /// Copies `length` bytes that contain no here-document operator.
    fn copy(&mut self, length: usize) {
        let (text, rest) = self.rest.split_at(length);
        self.output += &text.replace("<<", MASK);
        self.rest = rest;
    }

    fn open(&mut self, length: usize, scopes: &[Scope]) {
        self.scopes.extend(scopes);
        self.copy(length);
    }

    /// Copies `<<`, `<<-`, or `<<<`.
    fn copy_operator(&mut self) -> Result<(), ParseError> {
        let length = 2 + usize::from(self.rest[2..].starts_with(['<', '-']));
        let (operator, rest) = self.rest.split_at(length);
        self.output += operator;
        self.rest = rest;
        if operator == "<<<" {
            return Ok(());
        }

        self.rest = rest.trim_start_matches([' ', '\t']);
        let token = match self.rest.chars().next() {
            None | Some('\n' | '#') => Some("newline".to_owned()),
            Some(next) => WORD_SEPARATORS.contains(&next).then(|| next.to_string()),
        };
        if let Some(token) = token {
            let line = self.output.lines().count();
            return Err(ParseError::Unexpected { token, line });
        }
        let delimiter = read_delimiter(self.rest);
        // Without the space, a leading hyphen would become part of the operator.
        if delimiter.is_empty()
            || delimiter.contains(['$', '`', '\n'])
            || self.rest.starts_with('-')
        {
            return Err(ParseError::Unsupported("this here-document delimiter"));
        }
        self.pending.push(Document {
            delimiter,
            strips_tabs: operator == "<<-",
        });
        Ok(())
    }

    fn copy_bodies(&mut self) {
        for document in std::mem::take(&mut self.pending) {
            for line in self.rest.split_inclusive('\n') {
                self.copy(line.len());
                let content = line.trim_start_matches(|c| c == '\t' && document.strips_tabs);
                if content.trim_end_matches('\n') == document.delimiter {
                    break;
                }
            }
        }
    }
}

/// Returns `true` if `text` starts like `((cat <<EOF) | wc)`, which the tokenizer would take for an
/// arithmetic shift.
fn is_document_in_subshells(text: &str) -> bool {
    let Some(inner) = text.strip_prefix("((") else {
        return false;
    };
    let mut depth = 1;
    let parts = inner.split_once(|character| {
        depth += i32::from(character == '(') - i32::from(character == ')');
        depth == 0
    });
    parts.is_some_and(|(command, after)| {
        !after.starts_with(')') && command.replace("<<<", "").contains("<<")
    })
}

/// Returns the length of `text` through the closing `quote`, or all of it if there isn't one.
fn quoted_length(text: &str, quote: char, has_escapes: bool) -> usize {
    length_through_quote(text, quote, has_escapes).unwrap_or(text.len())
}

/// Returns the first word of `text`, without its quotes.
fn read_delimiter(text: &str) -> String {
    let mut delimiter = String::new();
    let mut characters = text.chars();
    while let Some(character) = characters.next() {
        match character {
            '\\' => delimiter.extend(characters.next()),
            '\'' | '"' => delimiter.extend(characters.by_ref().take_while(|c| *c != character)),
            _ if WORD_SEPARATORS.contains(&character) => break,
            _ => delimiter.push(character),
        }
    }
    delimiter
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
