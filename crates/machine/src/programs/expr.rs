//! `expr`, which evaluates its arguments as an arithmetic, comparison, or string expression.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::expression::{Syntax, compile, translate},
};

const EXIT_INVALID: i32 = 2;

/// The maximum nesting depth of subexpressions. This limit bounds the evaluator's stack use.
const MAX_DEPTH: usize = 100;

/// Binary operators, from lowest to highest precedence.
const OPERATORS: [&[&str]; 6] = [
    &["|"],
    &["&"],
    &["<", "<=", "=", "==", "!=", ">=", ">"],
    &["+", "-"],
    &["*", "/", "%"],
    &[":"],
];

const SYNTAX_ERROR: &str = "syntax error";

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Expr;

impl SimpleProgram for Expr {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        if arguments.is_empty() {
            context
                .print_error_line("expr: missing operand\nTry 'expr --help' for more information.");
            return EXIT_INVALID;
        }

        match evaluate(arguments) {
            Ok(value) => {
                context.print_line(&value);
                i32::from(is_null_or_zero(&value))
            }
            Err(message) => {
                context.print_error_line(&format!("expr: {message}"));
                EXIT_INVALID
            }
        }
    }
}

fn evaluate(tokens: &[String]) -> Result<String, &'static str> {
    let mut evaluator = Evaluator { tokens, depth: 0 };
    let value = evaluator.binary(0)?;
    if !evaluator.tokens.is_empty() {
        return Err(SYNTAX_ERROR);
    }
    Ok(value)
}

/// Returns `true` if `expr` treats `value` as false. In `expr`, "null" means the empty string.
fn is_null_or_zero(value: &str) -> bool {
    value.is_empty() || value.parse() == Ok(0)
}

/// A recursive descent parser that computes the result as it goes.
struct Evaluator<'a> {
    /// The arguments that haven't been consumed yet.
    tokens: &'a [String],
    depth: usize,
}

impl<'a> Evaluator<'a> {
    fn next(&mut self) -> Result<&'a str, &'static str> {
        let (next, rest) = self.tokens.split_first().ok_or(SYNTAX_ERROR)?;
        self.tokens = rest;
        Ok(next)
    }

    /// Evaluates a binary expression whose operators have precedence `level` or higher. `level` is
    /// an index into [`OPERATORS`].
    fn binary(&mut self, level: usize) -> Result<String, &'static str> {
        let Some(operators) = OPERATORS.get(level) else {
            return self.operand();
        };
        let mut left = self.binary(level + 1)?;
        while let Some(operator) = self
            .tokens
            .first()
            .filter(|token| operators.contains(&token.as_str()))
        {
            self.next()?;
            let right = self.binary(level + 1)?;
            left = apply(operator, left, &right)?;
        }
        Ok(left)
    }

    fn operand(&mut self) -> Result<String, &'static str> {
        self.depth += 1;
        if self.depth > MAX_DEPTH {
            return Err(SYNTAX_ERROR);
        }
        let operand = self.primary();
        self.depth -= 1;
        operand
    }

    /// Evaluates a literal, a parenthesized expression, or a function such as `length`.
    fn primary(&mut self) -> Result<String, &'static str> {
        match self.next()? {
            "(" => {
                let value = self.binary(0)?;
                if self.next()? == ")" {
                    Ok(value)
                } else {
                    Err(SYNTAX_ERROR)
                }
            }
            ")" => Err(SYNTAX_ERROR),
            // `+` makes the next token a literal, even if it's a keyword or an operator.
            "+" => self.next().map(str::to_owned),
            "length" if !self.tokens.is_empty() => Ok(self.operand()?.chars().count().to_string()),
            "match" if !self.tokens.is_empty() => {
                let text = self.operand()?;
                match_pattern(&text, &self.operand()?)
            }
            "index" if !self.tokens.is_empty() => {
                let text = self.operand()?;
                let characters = self.operand()?;
                Ok(index(&text, &characters).to_string())
            }
            "substr" if !self.tokens.is_empty() => {
                let text = self.operand()?;
                let start = self.operand()?;
                let length = self.operand()?;
                Ok(substring(&text, &start, &length))
            }
            literal => Ok(literal.to_owned()),
        }
    }
}

/// Returns the 1-based position of the first character in `text` that's also in `characters`, or 0
/// if there's none.
fn index(text: &str, characters: &str) -> usize {
    text.chars()
        .position(|character| characters.contains(character))
        .map_or(0, |position| position + 1)
}

/// Implements `substr`, where `start` is 1-based. Invalid numbers produce an empty string.
fn substring(text: &str, start: &str, length: &str) -> String {
    match (start.parse::<usize>(), length.parse::<usize>()) {
        (Ok(start @ 1..), Ok(length)) => text.chars().skip(start - 1).take(length).collect(),
        _ => String::new(),
    }
}

fn apply(operator: &str, left: String, right: &str) -> Result<String, &'static str> {
    let integers = parse_integers(&left, right);
    let order = match integers {
        Some((left, right)) => left.cmp(&right),
        None => left.as_str().cmp(right),
    };
    let boolean = |is_true: bool| Ok(i32::from(is_true).to_string());

    match operator {
        "|" if !is_null_or_zero(&left) => Ok(left),
        "|" if !is_null_or_zero(right) => Ok(right.to_owned()),
        "&" if !is_null_or_zero(&left) && !is_null_or_zero(right) => Ok(left),
        "|" | "&" => Ok("0".to_owned()),
        "<" => boolean(order.is_lt()),
        "<=" => boolean(order.is_le()),
        "=" | "==" => boolean(order.is_eq()),
        "!=" => boolean(order.is_ne()),
        ">=" => boolean(order.is_ge()),
        ">" => boolean(order.is_gt()),
        ":" => match_pattern(&left, right),
        _ => {
            let (left, right) = integers.ok_or("non-integer argument")?;
            calculate(left, operator, right)
        }
    }
}

fn parse_integers(left: &str, right: &str) -> Option<(i64, i64)> {
    Some((left.parse().ok()?, right.parse().ok()?))
}

fn calculate(left: i64, operator: &str, right: i64) -> Result<String, &'static str> {
    let result = match operator {
        "+" => left.checked_add(right),
        "-" => left.checked_sub(right),
        "*" => left.checked_mul(right),
        _ if right == 0 => return Err("division by zero"),
        "/" => left.checked_div(right),
        _ => left.checked_rem(right),
    };
    result
        .map(|number| number.to_string())
        .ok_or("Numerical result out of range")
}

/// Matches `pattern` at the start of `text`. Returns the text of the first capture group. If the
/// pattern has no groups, returns the number of characters matched instead.
fn match_pattern(text: &str, pattern: &str) -> Result<String, &'static str> {
    let anchored = format!("^{}", pattern.strip_prefix('^').unwrap_or(pattern));
    let regex = translate(&anchored, Syntax::Basic)
        .and_then(|translated| compile(&translated, false))
        .map_err(|_| "Invalid regular expression")?;

    let captures = regex.captures(text);
    let has_groups = regex.captures_len() > 1;
    if has_groups {
        let group = captures.and_then(|captures| captures.get(1));
        Ok(group.map_or_else(String::new, |group| group.as_str().to_owned()))
    } else {
        let length = captures.map_or(0, |captures| captures[0].chars().count());
        Ok(length.to_string())
    }
}
