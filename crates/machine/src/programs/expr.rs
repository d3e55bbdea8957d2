//! `expr`: calculations and comparisons of words.

use std::cmp::Ordering;

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::expression::{Syntax, compile, translate},
};

/// Exit status of an expression that makes no sense.
const TROUBLE: i32 = 2;

/// Expressions within expressions. Each needs stack.
const DEPTH_MAX: usize = 100;

/// Operators from the weakest to the strongest.
const OPERATORS: [&[&str]; 6] = [
    &["|"],
    &["&"],
    &["<", "<=", "=", "==", "!=", ">=", ">"],
    &["+", "-"],
    &["*", "/", "%"],
    &[":"],
];

/// `expr`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Expr;

impl SimpleProgram for Expr {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        if arguments.is_empty() {
            context.error_line("expr: missing operand\nTry 'expr --help' for more information.");
            return TROUBLE;
        }
        let mut rest = Rest {
            words: arguments,
            depth: 0,
        };
        let result = rest.value(0).and_then(|value| {
            if rest.words.is_empty() {
                Ok(value)
            } else {
                Err(SYNTAX)
            }
        });
        match result {
            Ok(value) => {
                context.line(&value);
                i32::from(is_nothing(&value))
            }
            Err(wrong) => {
                context.error_line(&format!("expr: {wrong}"));
                TROUBLE
            }
        }
    }
}

const SYNTAX: &str = "syntax error";

fn is_nothing(value: &str) -> bool {
    value.is_empty() || value.parse() == Ok(0)
}

/// The words that were not read yet.
struct Rest<'a> {
    words: &'a [String],
    depth: usize,
}

impl<'a> Rest<'a> {
    fn next(&mut self) -> Result<&'a str, &'static str> {
        let (next, rest) = self.words.split_first().ok_or(SYNTAX)?;
        self.words = rest;
        Ok(next)
    }

    /// Reads operands with operators that are as strong as this level, or stronger.
    fn value(&mut self, level: usize) -> Result<String, &'static str> {
        let Some(operators) = OPERATORS.get(level) else {
            return self.operand();
        };
        let mut left = self.value(level + 1)?;
        while let Some(operator) = self
            .words
            .first()
            .filter(|word| operators.contains(&word.as_str()))
        {
            self.next()?;
            let right = self.value(level + 1)?;
            left = apply(operator, left, &right)?;
        }
        Ok(left)
    }

    fn operand(&mut self) -> Result<String, &'static str> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err(SYNTAX);
        }
        let operand = self.function();
        self.depth -= 1;
        operand
    }

    /// Reads a word, an expression in brackets, or a function with its operands.
    fn function(&mut self) -> Result<String, &'static str> {
        match self.next()? {
            "(" => {
                let value = self.value(0)?;
                if self.next()? == ")" {
                    Ok(value)
                } else {
                    Err(SYNTAX)
                }
            }
            ")" => Err(SYNTAX),
            "+" => self.next().map(str::to_owned),
            "length" if !self.words.is_empty() => Ok(self.operand()?.chars().count().to_string()),
            "match" if !self.words.is_empty() => {
                let text = self.operand()?;
                matched(&text, &self.operand()?)
            }
            "index" if !self.words.is_empty() => {
                let (text, letters) = (self.operand()?, self.operand()?);
                Ok(text
                    .chars()
                    .position(|letter| letters.contains(letter))
                    .map_or(0, |at| at + 1)
                    .to_string())
            }
            "substr" if !self.words.is_empty() => {
                let (text, start, length) = (self.operand()?, self.operand()?, self.operand()?);
                Ok(match (start.parse::<usize>(), length.parse::<usize>()) {
                    (Ok(start @ 1..), Ok(length)) => {
                        text.chars().skip(start - 1).take(length).collect()
                    }
                    _ => String::new(),
                })
            }
            word => Ok(word.to_owned()),
        }
    }
}

fn apply(operator: &str, left: String, right: &str) -> Result<String, &'static str> {
    let numbers = || Some((left.parse::<i64>().ok()?, right.parse::<i64>().ok()?));
    let truth = |holds: bool| Ok(i32::from(holds).to_string());
    let order = || {
        numbers().map_or_else(
            || left.as_str().cmp(right),
            |(left, right)| left.cmp(&right),
        )
    };
    match operator {
        "|" if !is_nothing(&left) => return Ok(left),
        "|" => {
            return Ok(if is_nothing(right) {
                "0".to_owned()
            } else {
                right.to_owned()
            });
        }
        "&" => {
            return Ok(if is_nothing(&left) || is_nothing(right) {
                "0".to_owned()
            } else {
                left
            });
        }
        "<" => return truth(order() == Ordering::Less),
        "<=" => return truth(order() != Ordering::Greater),
        "=" | "==" => return truth(order() == Ordering::Equal),
        "!=" => return truth(order() != Ordering::Equal),
        ">=" => return truth(order() != Ordering::Less),
        ">" => return truth(order() == Ordering::Greater),
        ":" => return matched(&left, right),
        _ => {}
    }
    let (left, right) = numbers().ok_or("non-integer argument")?;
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

/// Returns the first group of an expression at the beginning of a text, or else how many characters match.
fn matched(text: &str, expression: &str) -> Result<String, &'static str> {
    let written = format!("^{}", expression.strip_prefix('^').unwrap_or(expression));
    let regex =
        translate(&written, Syntax::Basic).and_then(|expression| compile(&expression, false));
    let regex = regex.map_err(|_| "Invalid regular expression")?;
    let found = regex.captures(text);
    Ok(match (regex.captures_len(), found) {
        (1, found) => found
            .map_or(0, |found| found[0].chars().count())
            .to_string(),
        (_, found) => found
            .and_then(|found| found.get(1))
            .map_or_else(String::new, |group| group.as_str().to_owned()),
    })
}
