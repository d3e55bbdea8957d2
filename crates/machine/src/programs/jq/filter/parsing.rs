//! Parses a `jq` filter with `jaq-core` and translates its syntax errors into jq's wording.

use jaq_core::load::{
    Lexer, Parser,
    lex::{Tok, Token},
    parse::Expect,
};

use super::{Filter, PRELUDE, Term, Unwind, Version};

/// The maximum length of a filter, in bytes.
const MAX_FILTER_LEN: usize = 1000;

/// The maximum nesting depth of a filter, as measured by [`estimate_nesting`]. This limit keeps the
/// recursive parser from overflowing the stack.
pub(super) const MAX_NESTING: usize = 60;

/// Parses `source` and calls `use_filter` with the result. A blank filter is the same as `.`.
///
/// This takes a callback because the parsed filter borrows from local variables.
///
/// # Errors
/// Returns [`Unwind::Error`] with the start of jq's message if there's a syntax error, or
/// [`Unwind::Unsupported`] if the filter is too long or too deeply nested.
pub fn with_parsed<T>(
    source: &str,
    version: Version,
    use_filter: impl FnOnce(&Filter) -> T,
) -> Result<T, Unwind> {
    if source.len() > MAX_FILTER_LEN || estimate_nesting(source) > MAX_NESTING {
        return Err(Unwind::Unsupported(
            "jq filters this long or complex".to_owned(),
        ));
    }

    let prelude: Vec<_> = [PRELUDE, version.prelude()]
        .into_iter()
        .flat_map(|text| jaq_core::load::parse(text, |parser| parser.defs()).unwrap_or_default())
        .collect();
    if source.trim().is_empty() {
        return Ok(use_filter(&Filter {
            term: &Term::Id,
            prelude: &prelude,
            version,
        }));
    }

    let tokens = Lexer::new(source).lex().map_err(|errors| {
        let rest = errors.first().map_or("", |(_, rest)| rest);
        unexpected(if rest.is_empty() {
            "$end"
        } else {
            "INVALID_CHARACTER"
        })
    })?;
    let term = Parser::new(&tokens)
        .parse(|parser| parser.term())
        .map_err(|errors| match errors.first() {
            _ if matches!(
                tokens.first(),
                Some(Token("import" | "include" | "module", _))
            ) =>
            {
                Unwind::Unsupported("modules in jq".to_owned())
            }
            _ if version == Version::V1_7 && source.contains("?//") => {
                Unwind::Unsupported("the ?// operator in jq".to_owned())
            }
            Some((_, Some(Token(":", _))))
                if version == Version::V1_7 && has_variable_before_colon(source) =>
            {
                Unwind::Unsupported("patterns such as {$name: PATTERN} in jq".to_owned())
            }
            Some((_, Some(Token(_, Tok::Num)))) if has_bare_fraction(source) => {
                Unwind::Unsupported("numbers that start with a period in jq".to_owned())
            }
            Some((Expect::Nothing, token)) => {
                unexpected(&format!("{}, expecting $end", token_name(*token)))
            }
            Some((_, token)) => unexpected(&token_name(*token)),
            None => unexpected("$end"),
        })?;

    Ok(use_filter(&Filter {
        term: &term,
        prelude: &prelude,
        version,
    }))
}

/// Estimates how deeply the parser will recurse: the deepest nesting of brackets, plus one for each
/// occurrence of a keyword or operator that can nest without brackets.
fn estimate_nesting(source: &str) -> usize {
    const NESTING_TOKENS: [&str; 7] = ["-", "as", "def", "if", "label", "reduce", "try"];

    let mut depth = 0usize;
    let mut max_depth = 0;
    for character in source.chars() {
        match character {
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => depth = depth.saturating_sub(1),
            _ => {}
        }
        max_depth = max_depth.max(depth);
    }

    let token_count: usize = NESTING_TOKENS
        .iter()
        .map(|token| source.matches(token).count())
        .sum();
    max_depth + token_count
}

/// Returns `true` if `source` has a number like `.5`, which jq accepts but `jaq-core` doesn't.
fn has_bare_fraction(source: &str) -> bool {
    source.match_indices('.').any(|(offset, _)| {
        source[offset + 1..].starts_with(|next: char| next.is_ascii_digit())
            && !source[..offset].ends_with(|previous: char| previous.is_ascii_digit())
    })
}

fn has_variable_before_colon(source: &str) -> bool {
    source.split('$').skip(1).any(|rest| {
        let after_name = rest.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || c == '_');
        after_name.trim_start().starts_with(':')
    })
}

pub(super) fn unexpected(token: &str) -> Unwind {
    Unwind::Error(format!("syntax error, unexpected {token}").into())
}

/// Returns the name that jq's syntax errors use for a token, such as `IDENT`.
fn token_name(token: Option<&Token<&str>>) -> String {
    let Some(Token(text, kind)) = token else {
        return "$end".to_owned();
    };
    match (*text, kind) {
        (
            "and" | "or" | "if" | "then" | "else" | "elif" | "end" | "as" | "def" | "reduce"
            | "try",
            Tok::Word,
        ) => (*text).to_owned(),
        (_, Tok::Word) => "IDENT".to_owned(),
        (_, Tok::Num) => "LITERAL".to_owned(),
        (_, Tok::Str(_)) => "QQSTRING_START".to_owned(),
        (_, Tok::Fmt) => "FORMAT".to_owned(),
        (_, Tok::Sym) if text.len() > 1 && text.starts_with('.') => "FIELD".to_owned(),
        _ => format!("'{}'", text.chars().next().unwrap_or(' ')),
    }
}
