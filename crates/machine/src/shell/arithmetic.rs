//! Integer arithmetic for Bash's `$((...))`, `((...))`, and `let`, and for cmd's `set /a`.

use brush_parser::ast::{
    ArithmeticExpr, ArithmeticTarget, BinaryOperator, UnaryAssignmentOperator, UnaryOperator,
};

use super::bash::{Expander, Halt, Key, Version, is_identifier_char, split_at_close};
use crate::system::flavour::Flavour;

/// The maximum number of opening parentheses in an expression.
const PARENTHESES_MAX: usize = 12;

/// Each level of subscripts is expanded and evaluated recursively.
const SUBSCRIPT_DEPTH_MAX: usize = 4;

/// The maximum number of punctuation characters in an expression and the ones that refer to it.
/// Parsing and evaluation recurse for each operator, so this limit prevents a stack overflow.
const PUNCTUATION_MAX: usize = 150;

const WHITESPACE: [char; 3] = [' ', '\t', '\n'];

/// Evaluates an expression with 64-bit wrapping arithmetic. An empty expression is 0.
///
/// # Errors
///
/// Returns [`Halt::Error`] with Bash's message for a syntax error, division by zero, or negative
/// exponent, and [`Halt::Unsupported`] if the expression is too complex.
pub fn evaluate(text: &str, expander: &mut Expander) -> Result<i64, Halt> {
    let text = text.trim_matches(WHITESPACE);
    if text.is_empty() {
        return Ok(0);
    }
    let (mut source, subscripts) = extract_subscripts(text);
    if expander.shell.flavour == Flavour::Linux && expander.version() == Version::V4_2 {
        source = fill_empty_bases(&source);
    }
    if source.matches(['(', '[']).count() > PARENTHESES_MAX {
        return Err(Halt::Unsupported(format!(
            "arithmetic with more than {PARENTHESES_MAX} pairs of parentheses or brackets"
        )));
    }
    if subscript_depth(text) > SUBSCRIPT_DEPTH_MAX {
        return Err(Halt::Unsupported(format!(
            "arithmetic with more than {SUBSCRIPT_DEPTH_MAX} levels of subscripts"
        )));
    }
    let punctuation = source.bytes().filter(u8::is_ascii_punctuation).count();
    if expander.arithmetic_punctuation + punctuation > PUNCTUATION_MAX {
        return Err(Halt::Unsupported(
            "arithmetic with this many operators".to_owned(),
        ));
    }

    let parsed = brush_parser::arithmetic::parse(&separate_signs(&source));
    // The parser skips a carriage return, but Bash doesn't.
    let Some(expression) = parsed.ok().filter(|_| !source.contains('\r')) else {
        if expander.shell.flavour == Flavour::Linux
            && has_assignment(source.trim_start_matches('='))
        {
            expander.context.console.notice_once(
                "This lab doesn't evaluate any part of an invalid expression. Real Bash performs \
                 the assignments that come before the error.",
            );
        }
        // Dates and times make it easy to write `08`, which is invalid in octal.
        let mut words = text.split(|c: char| !is_identifier_char(c) && c != '#');
        let is_bad_octal = |word: &&str| {
            word.starts_with('0') && word.contains(['8', '9']) && word.parse::<u64>().is_ok()
        };
        if let Some(number) = words.find(is_bad_octal) {
            return Err(Halt::Error(format!(
                "{text}: value too great for base (error token is \"{number}\")"
            )));
        }
        return Err(Halt::Error(format!(
            "{text}: syntax error: operand expected (error token is \"{text}\")"
        )));
    };
    expander.arithmetic_punctuation += punctuation;
    let result = Evaluator {
        text,
        subscripts,
        last_index: None,
        expander,
    }
    .evaluate(&expression);
    expander.arithmetic_punctuation -= punctuation;
    result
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

/// Replaces each subscript with its position in the returned list. A subscript is a shell word, which
/// the parser can't read, and it's expanded only if its element is used.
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

/// Rewrites `--5` as `- -5`, which the parser would otherwise take for a decrement. It comes up
/// when a script negates a negative number with `-$n`.
fn separate_signs(text: &str) -> String {
    let mut separated = String::with_capacity(text.len());
    for character in text.chars() {
        if character.is_ascii_digit()
            && let Some(before) = separated
                .strip_suffix("--")
                .or(separated.strip_suffix("++"))
            && !before.trim_end().ends_with(is_identifier_char)
        {
            separated.insert(separated.len() - 1, ' ');
        }
        separated.push(character);
    }
    separated
}

/// What an expression reads or assigns.
enum Place<'a> {
    Variable(&'a str),
    Element(&'a str, Key),
    /// An element with a bad subscript. It reads as 0 and ignores assignments.
    Invalid,
}

struct Evaluator<'e, 'a, 'b> {
    /// The whole expression, for error messages.
    text: &'e str,
    /// The subscripts that [`extract_subscripts`] removed.
    subscripts: Vec<&'e str>,
    /// The index of the array element that was read most recently.
    last_index: Option<u64>,
    expander: &'e mut Expander<'a, 'b>,
}

impl<'a, 'b> Evaluator<'_, 'a, 'b> {
    fn evaluate(&mut self, node: &ArithmeticExpr) -> Result<i64, Halt> {
        Ok(match node {
            ArithmeticExpr::Literal(number) => *number,
            ArithmeticExpr::Reference(target) => {
                let place = self.place(target, Expander::expand_key)?;
                self.read(&place)?
            }
            ArithmeticExpr::UnaryOp(operator, operand) => {
                let number = self.evaluate(operand)?;
                match operator {
                    UnaryOperator::UnaryPlus => number,
                    UnaryOperator::UnaryMinus => number.wrapping_neg(),
                    UnaryOperator::BitwiseNot => !number,
                    UnaryOperator::LogicalNot => i64::from(number == 0),
                }
            }
            ArithmeticExpr::BinaryOp(BinaryOperator::LogicalAnd, left, right) => {
                i64::from(self.evaluate(left)? != 0 && self.evaluate(right)? != 0)
            }
            ArithmeticExpr::BinaryOp(BinaryOperator::LogicalOr, left, right) => {
                i64::from(self.evaluate(left)? != 0 || self.evaluate(right)? != 0)
            }
            ArithmeticExpr::BinaryOp(operator, left, right) => apply(
                operator,
                self.evaluate(left)?,
                self.evaluate(right)?,
                self.text,
            )?,
            ArithmeticExpr::Conditional(condition, if_true, if_false) => {
                let is_true = self.evaluate(condition)? != 0;
                self.evaluate(if is_true { if_true } else { if_false })?
            }
            ArithmeticExpr::Assignment(target, operand) => self.assign(target, operand)?,
            ArithmeticExpr::BinaryAssignment(operator, target, operand) => {
                let place = self.place(target, Expander::expand_key)?;
                let left = self.read(&place)?;
                let number = apply(operator, left, self.evaluate(operand)?, self.text)?;
                self.update(target, place, number)?
            }
            ArithmeticExpr::UnaryAssignment(operator, target) => {
                let place = self.place(target, Expander::expand_key)?;
                let old = self.read(&place)?;
                let (delta, is_postfix) = match operator {
                    UnaryAssignmentOperator::PrefixIncrement => (1, false),
                    UnaryAssignmentOperator::PrefixDecrement => (-1, false),
                    UnaryAssignmentOperator::PostfixIncrement => (1, true),
                    UnaryAssignmentOperator::PostfixDecrement => (-1, true),
                };
                let new = self.update(target, place, old.wrapping_add(delta))?;
                if is_postfix { old } else { new }
            }
        })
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

    /// Writes to a place that was just read. Bash remembers an index, but it expands a key again.
    fn update(
        &mut self,
        target: &ArithmeticTarget,
        place: Place,
        number: i64,
    ) -> Result<i64, Halt> {
        let place = match place {
            Place::Element(name, _) if self.expander.is_associative(name) => {
                self.place(target, Expander::expand_key)?
            }
            other => other,
        };
        self.write(&place, number)
    }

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

    /// Evaluates a variable. In Bash, its value can be another expression.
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

        // A leading zero makes a number octal.
        let is_decimal = text == "0" || !text.trim_start_matches(['-', '+']).starts_with('0');
        match text.trim_matches(WHITESPACE).parse() {
            number if self.expander.shell.flavour == Flavour::Windows => Ok(number.unwrap_or(0)),
            Ok(number) if is_decimal => Ok(number),
            _ => self.expander.nested(|expander| evaluate(&text, expander)),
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

fn apply(operator: &BinaryOperator, left: i64, right: i64, text: &str) -> Result<i64, Halt> {
    // Shift counts wrap modulo 64, so `1 << 64` is 1.
    let shift = (right & 63) as u32;
    Ok(match operator {
        BinaryOperator::Power => {
            let exponent = u32::try_from(right)
                .map_err(|_| Halt::Error(format!("{text}: exponent less than 0")))?;
            left.wrapping_pow(exponent)
        }
        BinaryOperator::Multiply => left.wrapping_mul(right),
        BinaryOperator::Divide | BinaryOperator::Modulo if right == 0 => {
            return Err(Halt::Error(format!(
                "{text}: division by 0 (error token is \"{right}\")"
            )));
        }
        BinaryOperator::Divide => left.wrapping_div(right),
        BinaryOperator::Modulo => left.wrapping_rem(right),
        BinaryOperator::Comma => right,
        BinaryOperator::Add => left.wrapping_add(right),
        BinaryOperator::Subtract => left.wrapping_sub(right),
        BinaryOperator::ShiftLeft => left.wrapping_shl(shift),
        BinaryOperator::ShiftRight => left.wrapping_shr(shift),
        BinaryOperator::LessThan => i64::from(left < right),
        BinaryOperator::LessThanOrEqualTo => i64::from(left <= right),
        BinaryOperator::GreaterThan => i64::from(left > right),
        BinaryOperator::GreaterThanOrEqualTo => i64::from(left >= right),
        BinaryOperator::Equals => i64::from(left == right),
        BinaryOperator::NotEquals => i64::from(left != right),
        BinaryOperator::BitwiseAnd => left & right,
        BinaryOperator::BitwiseXor => left ^ right,
        BinaryOperator::BitwiseOr => left | right,
        BinaryOperator::LogicalAnd => i64::from(left != 0 && right != 0),
        BinaryOperator::LogicalOr => i64::from(left != 0 || right != 0),
    })
}
