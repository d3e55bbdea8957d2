//! Works around the ways that `brush-parser`'s tokenizer mishandles here-documents and comments.
//!
//! Whitespace after `<<` can make it loop forever, and `${NAME}` later on the line makes it panic,
//! so both are rewritten. Any `<<` that isn't an operator is masked until the text is tokenized.
//! That way, the tokenizer can't find a here-document that this module missed. A `#` in a regular
//! expression is masked too, so that it isn't taken for a comment.

use super::{
    super::variables::is_identifier_char,
    NESTING_MAX, ParseError, SCOPES_MAX, TOO_DEEP,
    masks::mask,
    scanner::{Scanner, Scope, WORD_SEPARATORS, read_delimiter},
};

const HERE_DOCUMENT_EXPANSION: ParseError =
    ParseError::Unsupported("combining this kind of expansion with a here-document");

/// Returns text that's safe to tokenize. The caller must unmask the resulting words.
///
/// # Errors
///
/// Fails if a here-document's first line is malformed or has syntax that can't be rewritten, or
/// if expansions are nested deeply enough to overflow the tokenizer's stack.
pub(super) fn prepare(text: &str) -> Result<String, ParseError> {
    if !text.contains("<<") && !text.contains("=~") && text.matches('$').count() <= NESTING_MAX {
        return Ok(text.to_owned());
    }

    let masked = rewrite(text)?;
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

fn rewrite(text: &str) -> Result<String, ParseError> {
    let mut scanner = Scanner::new(text, Scope::Command);
    let mut output = String::with_capacity(text.len());
    let masked_operator = mask("<<");
    loop {
        check_position(&scanner, &output)?;
        let (rest, scope) = (scanner.rest, scanner.scope());
        let Some(unit) = scanner.next() else {
            return Ok(output);
        };
        match unit {
            "${" | "$(" | "$((" | "$[" if scanner.awaits_body() => {
                let name = braced_variable(rest).ok_or(HERE_DOCUMENT_EXPANSION)?;
                output.extend(["$", name]);
                scanner.find(|unit| *unit == "}");
            }
            "#" if matches!(scope, Scope::Regex | Scope::RegexGroup) => output += &mask(unit),
            "<<<" => output += unit,
            _ if scope == Scope::Command && unit.starts_with("<<") => {
                output += unit.trim_end();
                check_delimiter(scanner.rest, &output)?;
            }
            _ => output += &unit.replace("<<", &masked_operator),
        }
    }
}

/// Fails if the tokenizer can't handle the syntax that `scanner` is about to read.
fn check_position(scanner: &Scanner, before: &str) -> Result<(), ParseError> {
    if scanner.scopes.len() > SCOPES_MAX {
        return Err(TOO_DEEP);
    }
    if scanner.awaits_body() && is_misread_before_body(scanner, before) {
        return Err(HERE_DOCUMENT_EXPANSION);
    }
    if scanner.scope() == Scope::Command && is_document_in_subshells(scanner.rest) {
        return Err(ParseError::Unsupported(
            "a here-document in subshells that open with ((",
        ));
    }
    Ok(())
}

/// Returns `true` at a newline in arithmetic, or at a parenthesis that opens an extended pattern
/// or looks like the end of a substitution.
fn is_misread_before_body(scanner: &Scanner, before: &str) -> bool {
    let rest = scanner.rest;
    match scanner.scope() {
        Scope::DoubleQuotes => false,
        Scope::Arithmetic if rest.starts_with('\n') => true,
        _ if rest.starts_with('(') => before.ends_with(['?', '*', '+', '@', '!']),
        _ => {
            let next = rest.strip_prefix('\n').unwrap_or(rest);
            next.starts_with(')') && scanner.scopes.contains(&Scope::Substitution)
        }
    }
}

fn check_delimiter(text: &str, before: &str) -> Result<(), ParseError> {
    let token = match text.chars().next() {
        None | Some('\n' | '#') => Some("newline".to_owned()),
        Some(next) => WORD_SEPARATORS.contains(&next).then(|| next.to_string()),
    };
    if let Some(token) = token {
        let line = before.lines().count();
        return Err(ParseError::Unexpected { token, line });
    }
    let delimiter = read_delimiter(text);
    // Without the space, a leading hyphen would become part of the operator.
    if delimiter.is_empty() || delimiter.contains(['$', '`', '\n']) || text.starts_with('-') {
        return Err(ParseError::Unsupported("this here-document delimiter"));
    }
    Ok(())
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
        result += if is_continuation { unindented } else { line };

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

/// Returns the name in a leading `${NAME}`. Returns `None` for any other expansion, or if the
/// braces are needed to separate the name from what follows.
fn braced_variable(text: &str) -> Option<&str> {
    let (name, rest) = text.strip_prefix("${")?.split_once('}')?;
    let is_plain_name = !name.is_empty() && name.chars().all(is_identifier_char);
    (is_plain_name && !rest.starts_with(is_identifier_char)).then_some(name)
}
