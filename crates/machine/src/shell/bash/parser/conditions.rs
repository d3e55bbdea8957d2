//! Checks the tokens in `[[ ... ]]` for problems that `brush-parser` doesn't report.

use brush_parser::{ParserOptions, Token, parse_tokens};

use super::{ParseError, parenthesis_depth, tokens::is_descriptor};

/// Each unclosed parenthesis in a regular expression doubles the parsing time.
const PARENTHESIS_DEPTH_MAX: usize = 12;

/// Each logical operator adds a level to the syntax tree, which is processed recursively.
const OPERATORS_MAX: usize = 150;

/// Rejects a `[[ ... ]]` that's too complex to parse, even if it's missing its `]]`.
pub(super) fn check_size(tokens: &[Token]) -> Result<(), ParseError> {
    for part in tokens.split(|token| token.to_str() == "]]") {
        let Some(start) = part.iter().position(|token| token.to_str() == "[[") else {
            continue;
        };
        let condition = &part[start..];
        let operators = condition
            .iter()
            .filter(|token| matches!(token.to_str(), "!" | "&&" | "||"));
        if operators.count() > OPERATORS_MAX || parenthesis_depth(condition) > PARENTHESIS_DEPTH_MAX
        {
            return Err(ParseError::Unsupported(
                "a [[ … ]] expression with this many operators or parentheses",
            ));
        }
    }
    Ok(())
}

/// Returns `true` if a `[[ ... ]]` in `tokens` has a syntax error.
pub(super) fn has_syntax_error(tokens: &[Token]) -> bool {
    conditions(tokens).any(|condition| parse_tokens(condition, &ParserOptions::default()).is_err())
}

/// Rejects a missing or extra space that the parser would read differently from Bash.
pub(super) fn check_spacing(tokens: &[Token]) -> Result<(), ParseError> {
    for condition in conditions(tokens) {
        for (index, pair) in condition.windows(2).enumerate() {
            let feature = match pair[0].to_str() {
                "[[" | "&&" | "||" | "(" | "!" if pair[1].to_str().starts_with("!(") => {
                    "!( without a space inside [[ … ]]"
                }
                "=~" if has_unquoted_space(&condition[index + 1..]) => {
                    "unquoted spaces in a regular expression"
                }
                _ if is_descriptor(&pair[0], &pair[1]) => {
                    "a number directly before < or > inside [[ … ]]"
                }
                _ => continue,
            };
            return Err(ParseError::Unsupported(feature));
        }
    }
    Ok(())
}

/// Returns the tokens of each `[[ ... ]]`, including the brackets.
fn conditions(tokens: &[Token]) -> impl Iterator<Item = &[Token]> {
    tokens
        .split_inclusive(|token| token.to_str() == "]]")
        .filter(|part| part.last().is_some_and(|last| last.to_str() == "]]"))
        .filter_map(|part| Some(&part[part.iter().rposition(|token| token.to_str() == "[[")?..]))
}

/// Checks the regular expression at the start of `tokens`. Bash allows spaces only inside its
/// parentheses, and the parser keeps only single ones.
fn has_unquoted_space(tokens: &[Token]) -> bool {
    let mut depth = 0_usize;
    for pair in tokens.windows(2) {
        match pair[0].to_str() {
            "(" => depth += 1,
            ")" => depth = depth.saturating_sub(1),
            _ => {}
        }
        if depth == 0 && matches!(pair[1].to_str(), "]]" | "&&" | "||" | ")" | "\n") {
            break;
        }
        let spaces_allowed = usize::from(depth > 0);
        if pair[1].location().start.index > pair[0].location().end.index + spaces_allowed {
            return true;
        }
    }
    false
}
