//! The syntax and operators that Bash's `$((...))` and cmd's `set /a` have in common.
//!
//! Don't call either shell's code from here. The web app downloads the shells separately, and both
//! need this module.

use brush_parser::ast::{
    ArithmeticExpr, ArithmeticTarget, BinaryOperator, UnaryAssignmentOperator, UnaryOperator,
};

/// The maximum number of opening parentheses and brackets in an expression.
pub(crate) const PARENTHESES_MAX: usize = 12;

/// The maximum number of punctuation characters in an expression and the ones that refer to it.
/// Parsing and evaluation recurse for each operator, so this limit prevents a stack overflow.
const PUNCTUATION_MAX: usize = 150;

pub(super) enum ParseError {
    TooManyParentheses,
    TooManyOperators,
    Syntax,
}

pub(super) enum MathError {
    DivisionByZero,
    NegativeExponent,
}

/// Parses an expression. If it's the value of a variable, `outer_punctuation` is the total
/// [`count_punctuation`] of the expressions that are still being evaluated.
pub(super) fn parse(text: &str, outer_punctuation: usize) -> Result<ArithmeticExpr, ParseError> {
    if text.matches(['(', '[']).count() > PARENTHESES_MAX {
        return Err(ParseError::TooManyParentheses);
    }
    if outer_punctuation + count_punctuation(text) > PUNCTUATION_MAX {
        return Err(ParseError::TooManyOperators);
    }
    // The parser skips a carriage return, which isn't valid in an expression.
    if text.contains('\r') {
        return Err(ParseError::Syntax);
    }
    brush_parser::arithmetic::parse(&separate_signs(text)).map_err(|_| ParseError::Syntax)
}

pub(crate) fn count_punctuation(text: &str) -> usize {
    text.bytes().filter(u8::is_ascii_punctuation).count()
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
            && !before
                .trim_end()
                .ends_with(|c: char| c.is_ascii_alphanumeric() || c == '_')
        {
            separated.insert(separated.len() - 1, ' ');
        }
        separated.push(character);
    }
    separated
}

/// Evaluates expressions using one shell's variables.
pub(super) trait Evaluator {
    type Error;

    fn convert_error(&self, error: MathError) -> Self::Error;

    fn get(&mut self, target: &ArithmeticTarget) -> Result<i64, Self::Error>;

    /// Evaluates `operand`, stores the result in `target`, and returns it.
    fn assign(
        &mut self,
        target: &ArithmeticTarget,
        operand: &ArithmeticExpr,
    ) -> Result<i64, Self::Error>;

    /// Passes `target`'s value to `change`, stores the result, and returns it.
    fn update(
        &mut self,
        target: &ArithmeticTarget,
        change: impl FnOnce(&mut Self, i64) -> Result<i64, Self::Error>,
    ) -> Result<i64, Self::Error>;

    /// Evaluates `node` with 64-bit wrapping arithmetic.
    fn evaluate(&mut self, node: &ArithmeticExpr) -> Result<i64, Self::Error> {
        Ok(match node {
            ArithmeticExpr::Literal(number) => *number,
            ArithmeticExpr::Reference(target) => self.get(target)?,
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
            ArithmeticExpr::BinaryOp(operator, left, right) => {
                apply(operator, self.evaluate(left)?, self.evaluate(right)?)
                    .map_err(|error| self.convert_error(error))?
            }
            ArithmeticExpr::Conditional(condition, if_true, if_false) => {
                let is_true = self.evaluate(condition)? != 0;
                self.evaluate(if is_true { if_true } else { if_false })?
            }
            ArithmeticExpr::Assignment(target, operand) => self.assign(target, operand)?,
            ArithmeticExpr::BinaryAssignment(operator, target, operand) => {
                self.update(target, |this, old| {
                    apply(operator, old, this.evaluate(operand)?)
                        .map_err(|error| this.convert_error(error))
                })?
            }
            ArithmeticExpr::UnaryAssignment(operator, target) => {
                let (delta, is_postfix) = match operator {
                    UnaryAssignmentOperator::PrefixIncrement => (1, false),
                    UnaryAssignmentOperator::PrefixDecrement => (-1, false),
                    UnaryAssignmentOperator::PostfixIncrement => (1, true),
                    UnaryAssignmentOperator::PostfixDecrement => (-1, true),
                };
                let new = self.update(target, |_, old| Ok(old.wrapping_add(delta)))?;
                if is_postfix {
                    new.wrapping_sub(delta)
                } else {
                    new
                }
            }
        })
    }
}

fn apply(operator: &BinaryOperator, left: i64, right: i64) -> Result<i64, MathError> {
    // Shift counts wrap modulo 64, so `1 << 64` is 1.
    let shift = (right & 63) as u32;
    Ok(match operator {
        BinaryOperator::Power => {
            let exponent = u64::try_from(right).map_err(|_| MathError::NegativeExponent)?;
            wrapping_power(left, exponent)
        }
        BinaryOperator::Multiply => left.wrapping_mul(right),
        BinaryOperator::Divide | BinaryOperator::Modulo if right == 0 => {
            return Err(MathError::DivisionByZero);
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

/// Like [`i64::wrapping_pow`], for a 64-bit exponent.
fn wrapping_power(base: i64, exponent: u64) -> i64 {
    let (high, low) = ((exponent >> 32) as u32, exponent as u32);
    let high_base = base.wrapping_pow(1 << 16).wrapping_pow(1 << 16);
    high_base
        .wrapping_pow(high)
        .wrapping_mul(base.wrapping_pow(low))
}
