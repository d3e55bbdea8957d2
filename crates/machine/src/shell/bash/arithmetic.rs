//! Bash's side of `$((...))`, `((...))`, and `let`: variables, array elements, and error messages.

use brush_parser::ast::{ArithmeticExpr, ArithmeticTarget};

use super::{
    Expander, Halt, Key, Version, parser::scanner::split_at_close, variables::is_identifier_char,
};
use crate::shell::arithmetic::{self, Evaluator, MathError, PARENTHESES_MAX, ParseError};

/// Each level of subscripts is expanded and evaluated recursively.
const SUBSCRIPT_DEPTH_MAX: usize = 4;

const WHITESPACE: [char; 3] = [' ', '\t', '\n'];

const SKIPPED_ASSIGNMENTS_NOTICE: &str = "This lab doesn't evaluate any part of an invalid \
    expression. Real Bash performs the assignments that come before the error.";

/// Evaluates an expression with 64-bit wrapping arithmetic. An empty expression is 0.
///
/// # Errors
///
/// Returns [`Halt::Error`] with Bash's message for a syntax error, division by zero, or negative
/// exponent, and [`Halt::Unsupported`] if the expression is too complex.
pub(super) fn evaluate(text: &str, expander: &mut Expander) -> Result<i64, Halt> {
    let text = text.trim_matches(WHITESPACE);
    if text.is_empty() {
        return Ok(0);
    }
    expander.context.examine(text);
    let (mut source, subscripts) = extract_subscripts(text);
    if expander.version() == Version::V4_2 {
        source = fill_empty_bases(&source);
    }
    if subscript_depth(text) > SUBSCRIPT_DEPTH_MAX {
        return Err(Halt::Unsupported(format!(
            "arithmetic with more than {SUBSCRIPT_DEPTH_MAX} levels of subscripts"
        )));
    }
    let expression = arithmetic::parse(&source, expander.arithmetic_punctuation).map_err(
        |error| match error {
            ParseError::TooManyParentheses => Halt::Unsupported(format!(
                "arithmetic with more than {PARENTHESES_MAX} pairs of parentheses or brackets"
            )),
            ParseError::TooManyOperators => {
                Halt::unsupported("arithmetic with this many operators")
            }
            ParseError::Syntax => {
                if has_assignment(source.trim_start_matches('=')) {
                    expander
                        .context
                        .console
                        .notice_once(SKIPPED_ASSIGNMENTS_NOTICE);
                }
                syntax_error(text)
            }
        },
    )?;

    let punctuation = arithmetic::count_punctuation(&source);
    expander.arithmetic_punctuation += punctuation;
    let result = BashEvaluator {
        text,
        subscripts,
        last_index: None,
        expander,
    }
    .evaluate(&expression);
    expander.arithmetic_punctuation -= punctuation;
    result
}

fn syntax_error(text: &str) -> Halt {
    // Dates and times make it easy to write `08`, which is invalid in octal.
    let bad_octal = text
        .split(|c: char| !is_identifier_char(c) && c != '#')
        .find(|word| {
            word.starts_with('0') && word.contains(['8', '9']) && word.parse::<u64>().is_ok()
        });
    Halt::Error(match bad_octal {
        Some(number) => format!("{text}: value too great for base (error token is \"{number}\")"),
        None => format!("{text}: syntax error: operand expected (error token is \"{text}\")"),
    })
}

fn has_assignment(text: &str) -> bool {
    let comparisons = ["==", "!=", "<=", ">="];
    let rest = comparisons
        .iter()
        .fold(text.to_owned(), |rest, it| rest.replace(it, " "));
    rest.contains('=')
        || ["++", "--", "<<=", ">>="]
            .iter()
            .any(|it| text.contains(it))
}

fn subscript_depth(text: &str) -> usize {
    let mut depth = 0_usize;
    let mut deepest = 0;
    for character in text.chars() {
        match character {
            '[' => depth += 1,
            ']' => depth = depth.saturating_sub(1),
            _ => {}
        }
        deepest = deepest.max(depth);
    }
    deepest
}

/// Replaces each subscript with its position in the returned list. A subscript is a shell word,
/// which the parser can't read, and it's expanded only if its element is used.
fn extract_subscripts(text: &str) -> (String, Vec<&str>) {
    let mut source = String::new();
    let mut subscripts = Vec::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('[') {
        source += before;
        let Some((subscript, after)) = split_at_close(after, "[", "]") else {
            // Let the parser report the unclosed bracket.
            return (source + "[", subscripts);
        };
        source += &format!("[{}]", subscripts.len());
        subscripts.push(subscript);
        rest = after;
    }
    (source + rest, subscripts)
}

/// Adds a 0 to the result of `10#$n` when `n` is empty, which Bash 4.2 accepts.
fn fill_empty_bases(text: &str) -> String {
    let mut filled = String::with_capacity(text.len());
    for part in text.split_inclusive('#').chain([""]) {
        if filled.ends_with('#') && !part.starts_with(|c| is_identifier_char(c) || c == '@') {
            filled.push('0');
        }
        filled += part;
    }
    filled
}

/// What an expression reads or assigns.
enum Place<'a> {
    Variable(&'a str),
    Element(&'a str, Key),
    /// An element with a bad subscript. It reads as 0 and ignores assignments.
    Invalid,
}

struct BashEvaluator<'e, 'a, 'b> {
    /// The whole expression, for error messages.
    text: &'e str,
    /// The subscripts that [`extract_subscripts`] removed.
    subscripts: Vec<&'e str>,
    /// The index of the array element that was read most recently.
    last_index: Option<u64>,
    expander: &'e mut Expander<'a, 'b>,
}

impl Evaluator for BashEvaluator<'_, '_, '_> {
    type Error = Halt;

    fn convert_error(&self, error: MathError) -> Halt {
        let reason = match error {
            MathError::DivisionByZero => "division by 0 (error token is \"0\")",
            MathError::NegativeExponent => "exponent less than 0",
        };
        Halt::Error(format!("{}: {reason}", self.text))
    }

    fn get(&mut self, target: &ArithmeticTarget) -> Result<i64, Halt> {
        let place = self.place(target, Expander::expand_key)?;
        self.read(&place)
    }

    fn assign(&mut self, target: &ArithmeticTarget, operand: &ArithmeticExpr) -> Result<i64, Halt> {
        let earlier_index = self.last_index;
        let number = self.evaluate(operand)?;
        let place = self.place(target, Expander::expand_key_to_change)?;

        let version = self.expander.version();
        if let Place::Element(_, Key::Index(index)) = place
            && earlier_index.is_some_and(|earlier| earlier != index)
        {
            version.reject_if_4_2("arithmetic that reads one element and then assigns another")?;
        }
        self.write(&place, number)
    }

    fn update(
        &mut self,
        target: &ArithmeticTarget,
        change: impl FnOnce(&mut Self, i64) -> Result<i64, Halt>,
    ) -> Result<i64, Halt> {
        let place = self.place(target, Expander::expand_key)?;
        let old = self.read(&place)?;
        let number = change(self, old)?;
        // Bash remembers an index, but it expands a key again.
        let place = match place {
            Place::Element(name, _) if self.expander.is_associative(name) => {
                self.place(target, Expander::expand_key)?
            }
            other => other,
        };
        self.write(&place, number)
    }
}

impl<'a, 'b> BashEvaluator<'_, 'a, 'b> {
    fn place<'t>(
        &mut self,
        target: &'t ArithmeticTarget,
        expand: fn(&mut Expander<'a, 'b>, &str, &str) -> Result<Key, Halt>,
    ) -> Result<Place<'t>, Halt> {
        let (name, position) = match target {
            ArithmeticTarget::Variable(name) => return Ok(Place::Variable(name)),
            ArithmeticTarget::ArrayElement(name, position) => (name, self.evaluate(position)?),
        };
        let subscript = usize::try_from(position)
            .ok()
            .and_then(|position| self.subscripts.get(position))
            .expect("every subscript should have been replaced with its position");
        let key = self.expander.arithmetic_key(name, subscript, expand)?;
        Ok(key.map_or(Place::Invalid, |key| Place::Element(name, key)))
    }

    /// Evaluates a variable, whose value can be another expression.
    fn read(&mut self, place: &Place) -> Result<i64, Halt> {
        if let Place::Element(_, Key::Index(index)) = place {
            self.last_index = Some(*index);
        }
        let (name, text) = match place {
            Place::Variable(name) => (name, self.expander.scalar(name)),
            Place::Element(name, key) => {
                // With `set -u`, a missing element is an error only if the array is unset.
                let default = self.expander.is_array_set(name).then(String::new);
                (name, self.expander.element(name, key).or(default))
            }
            Place::Invalid => return Ok(0),
        };
        let Some(text) = text else {
            return self.expander.check_unset(name).map(|()| 0);
        };

        let text = text.trim_matches(WHITESPACE);
        // A leading zero makes a number octal.
        let is_decimal = text == "0" || !text.trim_start_matches(['-', '+']).starts_with('0');
        match text.parse() {
            Ok(number) if is_decimal => Ok(number),
            _ => self.expander.nested(|expander| evaluate(text, expander)),
        }
    }

    fn write(&mut self, place: &Place, number: i64) -> Result<i64, Halt> {
        let (name, key) = match place {
            Place::Variable(name) => (name, None),
            Place::Element(name, key) => (name, Some(key)),
            Place::Invalid => return Ok(number),
        };
        let result = self.expander.assign(name, key, &number.to_string(), false);
        if matches!(result, Err(Halt::Strict(_))) && self.expander.version() == Version::V4_2 {
            self.expander
                .warn("how Bash 4.2 continues after a failed assignment in arithmetic");
        }
        result.map(|()| number)
    }
}
