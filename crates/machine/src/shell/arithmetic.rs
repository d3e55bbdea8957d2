//! Integer arithmetic for Bash's `$((...))`, `((...))`, and `let`, and for cmd's `set /a`.

use brush_parser::ast::{
    ArithmeticExpr, ArithmeticTarget, BinaryOperator, UnaryAssignmentOperator, UnaryOperator,
};

use super::bash::{Expander, Halt};

/// The maximum number of opening parentheses in an expression.
const PARENTHESES_MAX: usize = 12;

/// The maximum number of punctuation characters in an expression. The parser recurses for each
/// operator, so this limit prevents a stack overflow.
const PUNCTUATION_MAX: usize = 150;

/// Evaluates an expression with 64-bit wrapping arithmetic. An empty expression is 0.
///
/// # Errors
///
/// Returns [`Halt::Error`] with Bash's message for a syntax error, division by zero, or negative
/// exponent, and [`Halt::Unsupported`] if the expression is too complex or uses an array.
pub fn evaluate(text: &str, expander: &mut Expander) -> Result<i64, Halt> {
    let text = text.trim();
    if text.is_empty() {
        return Ok(0);
    }
    if text.matches('(').count() > PARENTHESES_MAX {
        return Err(Halt::Unsupported(format!(
            "arithmetic with more than {PARENTHESES_MAX} pairs of parentheses"
        )));
    }
    if text.bytes().filter(u8::is_ascii_punctuation).count() > PUNCTUATION_MAX {
        return Err(Halt::Unsupported(
            "arithmetic with this many operators".to_owned(),
        ));
    }

    let Ok(expression) = brush_parser::arithmetic::parse(text) else {
        return Err(Halt::Error(format!(
            "{text}: syntax error: operand expected (error token is \"{text}\")"
        )));
    };
    evaluate_node(&expression, text, expander)
}

/// Evaluates a subexpression. `text` is the whole expression, for use in error messages.
fn evaluate_node(node: &ArithmeticExpr, text: &str, expander: &mut Expander) -> Result<i64, Halt> {
    let mut eval = |node: &ArithmeticExpr| evaluate_node(node, text, expander);
    Ok(match node {
        ArithmeticExpr::Literal(number) => *number,
        ArithmeticExpr::Reference(target) => read_variable(target, expander)?,
        ArithmeticExpr::UnaryOp(operator, operand) => {
            let number = eval(operand)?;
            match operator {
                UnaryOperator::UnaryPlus => number,
                UnaryOperator::UnaryMinus => number.wrapping_neg(),
                UnaryOperator::BitwiseNot => !number,
                UnaryOperator::LogicalNot => i64::from(number == 0),
            }
        }
        ArithmeticExpr::BinaryOp(BinaryOperator::LogicalAnd, left, right) => {
            i64::from(eval(left)? != 0 && eval(right)? != 0)
        }
        ArithmeticExpr::BinaryOp(BinaryOperator::LogicalOr, left, right) => {
            i64::from(eval(left)? != 0 || eval(right)? != 0)
        }
        ArithmeticExpr::BinaryOp(operator, left, right) => {
            apply(operator, eval(left)?, eval(right)?, text)?
        }
        ArithmeticExpr::Conditional(condition, if_true, if_false) => {
            if eval(condition)? != 0 {
                eval(if_true)?
            } else {
                eval(if_false)?
            }
        }
        ArithmeticExpr::Assignment(target, operand) => {
            let number = eval(operand)?;
            assign(target, number, expander)?
        }
        ArithmeticExpr::BinaryAssignment(operator, target, operand) => {
            let right = eval(operand)?;
            let number = apply(operator, read_variable(target, expander)?, right, text)?;
            assign(target, number, expander)?
        }
        ArithmeticExpr::UnaryAssignment(operator, target) => {
            let old = read_variable(target, expander)?;
            let (delta, is_postfix) = match operator {
                UnaryAssignmentOperator::PrefixIncrement => (1, false),
                UnaryAssignmentOperator::PrefixDecrement => (-1, false),
                UnaryAssignmentOperator::PostfixIncrement => (1, true),
                UnaryAssignmentOperator::PostfixDecrement => (-1, true),
            };
            let new = assign(target, old.wrapping_add(delta), expander)?;
            if is_postfix { old } else { new }
        }
    })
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

/// Returns a variable's value, or 0 if it's unset or isn't a decimal number.
fn read_variable(target: &ArithmeticTarget, expander: &Expander) -> Result<i64, Halt> {
    let name = variable_name(target)?;
    let text = expander
        .shell
        .variable(name, expander.context)
        .unwrap_or_default();
    Ok(text.trim().parse().unwrap_or(0))
}

fn assign(target: &ArithmeticTarget, number: i64, expander: &mut Expander) -> Result<i64, Halt> {
    let name = variable_name(target)?;
    expander
        .shell
        .set_tentatively(name, &number.to_string(), expander.context);
    Ok(number)
}

fn variable_name(target: &ArithmeticTarget) -> Result<&str, Halt> {
    match target {
        ArithmeticTarget::Variable(name) => Ok(name),
        ArithmeticTarget::ArrayElement(..) => Err(Halt::Unsupported("arrays".to_owned())),
    }
}
