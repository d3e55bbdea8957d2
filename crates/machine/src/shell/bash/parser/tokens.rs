//! Corrects the tokens that `brush-parser` would interpret differently from Bash.

use std::ops::Range;

use brush_parser::Token;

use super::{
    super::variables::is_identifier,
    ParseError, Version, conditions,
    masks::mask,
    scanner::split_at_close,
    words::{self, Context, Piece},
};

const COMPOUND_COMMAND_WORDS: [&str; 6] = ["[[", "case", "for", "if", "until", "while"];

/// Rewrites the tokens of `text` so that they parse as in Bash.
///
/// # Errors
///
/// Fails if the parser would accept something that Bash rejects.
pub(super) fn correct(
    tokens: &mut Vec<Token>,
    text: &str,
    version: Version,
) -> Result<(), ParseError> {
    let characters: Vec<char> = text.chars().collect();
    let arithmetic = arithmetic_commands(tokens);
    for range in &arithmetic {
        if has_comment(&tokens[range.clone()], &characters) {
            return Err(ParseError::Unsupported("a comment inside (( … ))"));
        }
    }
    check_assignments(tokens, &arithmetic)?;
    check_process_ids(tokens)?;
    conditions::check_spacing(tokens)?;
    check_descriptors(tokens, &arithmetic, version)?;

    // The tokenizer takes the `;;` in `for ((;;))` for the end of a `case` branch.
    for index in arithmetic.into_iter().flatten().rev() {
        if tokens[index].to_str() == ";;" {
            let semicolon = Token::Operator(";".to_owned(), tokens[index].location().clone());
            tokens.splice(index..=index, [semicolon.clone(), semicolon]);
        }
    }
    separate_subshells(tokens);
    restore_spaces(tokens, &characters);
    fill_empty_word_lists(tokens);
    mask_subscripts(tokens);
    Ok(())
}

fn are_adjacent(first: &Token, second: &Token) -> bool {
    first.location().end.index == second.location().start.index
}

/// Returns the token range of each `(( ... ))`. Nested subshells end differently, as in `((a); b)`.
pub(super) fn arithmetic_commands(tokens: &[Token]) -> Vec<Range<usize>> {
    let is_double = |index: usize, parenthesis| {
        tokens.get(index..index + 2).is_some_and(|pair| {
            pair.iter().all(|token| token.to_str() == parenthesis)
                && are_adjacent(&pair[0], &pair[1])
        })
    };
    let mut ranges: Vec<Range<usize>> = Vec::new();
    let mut open = Vec::new();
    for (index, token) in tokens.iter().enumerate() {
        if token.to_str() == "(" {
            open.push(index);
        } else if token.to_str() == ")"
            && let Some(start) = open.pop().and_then(|inner| inner.checked_sub(1))
            && is_double(start, "(")
            && is_double(index, ")")
        {
            // An outer expression replaces the ones inside it.
            ranges.truncate(ranges.partition_point(|range| range.start < start));
            ranges.push(start..index + 2);
        }
    }
    ranges
}

fn has_comment(tokens: &[Token], characters: &[char]) -> bool {
    tokens.windows(2).any(|pair| {
        // The newline that ends a comment is a token whose location includes the comment.
        let next = pair[1].location();
        let end = if pair[1].to_str() == "\n" {
            next.end.index
        } else {
            next.start.index
        };
        let gap = characters.get(pair[0].location().end.index..end);
        gap.is_some_and(|gap| gap.contains(&'#'))
    })
}

/// Checks the token that follows an assignment at the start of a command.
fn check_assignments(tokens: &[Token], arithmetic: &[Range<usize>]) -> Result<(), ParseError> {
    for (index, pair) in tokens.windows(2).enumerate() {
        let starts_command = index == 0 || matches!(tokens[index - 1].to_str(), "\n" | ";");
        let Some((name, value)) = pair[0].to_str().split_once('=') else {
            continue;
        };
        if !starts_command || !is_identifier(name) {
            continue;
        }

        let next = pair[1].to_str();
        let has_space_before_array =
            value.is_empty() && next == "(" && !are_adjacent(&pair[0], &pair[1]);
        if has_space_before_array && !arithmetic.iter().any(|range| range.contains(&index)) {
            return Err(ParseError::unexpected(&pair[1]));
        }
        let mut elements = tokens[index + 2..].iter().map(Token::to_str);
        if value.is_empty()
            && next == "("
            && elements.find(|word| matches!(*word, "(" | ")")) == Some("(")
            && !arithmetic.iter().any(|range| range.contains(&index))
        {
            return Err(ParseError::Unsupported(
                "parentheses inside an array literal",
            ));
        }
        if COMPOUND_COMMAND_WORDS.contains(&next) {
            return Err(ParseError::Unsupported(
                "a reserved word after a variable assignment",
            ));
        }
    }
    Ok(())
}

/// Rejects `$$(date)`, as written in a makefile. The tokenizer takes it for a substitution.
fn check_process_ids(tokens: &[Token]) -> Result<(), ParseError> {
    for (index, token) in tokens.iter().enumerate() {
        // A here-document's body is the second token after its operator.
        let is_body = index >= 2 && matches!(tokens[index - 2].to_str(), "<<" | "<<-");
        if is_body || !token.to_str().contains("$$(") {
            continue;
        }
        let pieces = words::parse(token.to_str(), Context::Word).unwrap_or_default();
        if pieces
            .iter()
            .any(|piece| matches!(piece, Piece::Text(text) if text.starts_with('(')))
        {
            return Err(ParseError::Unexpected {
                token: "(".to_owned(),
                line: token.location().start.line,
            });
        }
    }
    Ok(())
}

/// Puts a newline between the parentheses that open nested subshells, as in `( (a) )`. The parser
/// would take them for an arithmetic command.
fn separate_subshells(tokens: &mut Vec<Token>) {
    // An unfinished `((` could still turn out to be arithmetic.
    let count = |text| tokens.iter().filter(|token| token.to_str() == text).count();
    if count("(") > count(")") {
        return;
    }
    let arithmetic = arithmetic_commands(tokens);
    let is_arithmetic = |index| arithmetic.iter().any(|range| range.contains(&index));
    let mut is_in_condition = false;
    for index in (1..tokens.len()).rev() {
        match [index - 1, index].map(|index| tokens[index].to_str()) {
            [_, "]]"] => is_in_condition = true,
            ["[[", _] => is_in_condition = false,
            ["(", "("] if !is_in_condition && !is_arithmetic(index - 1) => {
                let newline = Token::Operator("\n".to_owned(), tokens[index].location().clone());
                tokens.insert(index, newline);
            }
            _ => {}
        }
    }
}

/// Undoes the tokenizer's collapsing of consecutive spaces in an expansion such as `${a//  /-}`.
fn restore_spaces(tokens: &mut [Token], characters: &[char]) {
    for token in tokens {
        if let Token::Word(word, span) = token
            && word.contains("${")
            && let Some(source) = characters.get(span.start.index..span.end.index)
        {
            let source: String = source.iter().collect();
            let is_same_word = source.split_whitespace().eq(word.split_whitespace());
            if is_same_word && source.trim() == source {
                *word = source;
            }
        }
    }
}

/// Gives `for name in ;` a word that expands to nothing. The parser would treat it as `for name;`,
/// which loops over the positional parameters.
fn fill_empty_word_lists(tokens: &mut Vec<Token>) {
    for index in (3..tokens.len()).rev() {
        let words = [3, 1, 0].map(|offset| tokens[index - offset].to_str());
        if matches!(words, ["for", "in", ";" | "\n"]) {
            let span = tokens[index].location().clone();
            tokens.insert(index, Token::Word("$()".to_owned(), span));
        }
    }
}

/// Returns `true` if Bash reads `number` as the file descriptor for the redirection `operator`.
pub(super) fn is_descriptor(number: &Token, operator: &Token) -> bool {
    matches!(operator, Token::Operator(text, _) if text.starts_with(['<', '>']))
        && are_adjacent(number, operator)
        && number.to_str().bytes().all(|byte| byte.is_ascii_digit())
}

/// Separates the number in `echo 123456789012>file` from the redirection, as Bash 5.2 does. The
/// parser would panic on it. Bash 4.2 takes it for a file descriptor, which isn't simulated.
fn check_descriptors(
    tokens: &mut [Token],
    arithmetic: &[Range<usize>],
    version: Version,
) -> Result<(), ParseError> {
    for index in 1..tokens.len() {
        if is_descriptor(&tokens[index - 1], &tokens[index])
            && let Token::Word(number, span) = &mut tokens[index - 1]
            && number.parse::<i32>().is_err()
        {
            if version == Version::V4_2 && !arithmetic.iter().any(|range| range.contains(&index)) {
                return Err(ParseError::Unsupported(
                    "a number this large directly before < or >",
                ));
            }
            span.end = span.start.clone();
        }
    }
    Ok(())
}

/// Masks the subscript in each word that starts with `name[`. The parser reads it to see if the
/// word is an assignment, which can take exponential time. The compiler unmasks it.
fn mask_subscripts(tokens: &mut [Token]) {
    for token in tokens {
        if let Token::Word(word, _) = token
            && let Some((name, rest)) = word.split_once('[')
            && is_identifier(name)
        {
            let subscript = split_at_close(rest, "[", "]").map_or(rest, |(inner, _)| inner);
            *word = format!("{name}[{}{}", mask(subscript), &rest[subscript.len()..]);
        }
    }
}
