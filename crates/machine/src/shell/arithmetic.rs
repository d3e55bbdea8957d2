//! Calculations of bash: `$((…))`, `((…))` and `let`.

use brush_parser::ast::{
    ArithmeticExpr as Tree, ArithmeticTarget, BinaryOperator, UnaryAssignmentOperator,
    UnaryOperator,
};

use super::expansion::{Expansion, Halt};

/// Opening brackets that a calculation may have.
const BRACKETS_MAX: usize = 12;

/// Signs that a calculation may have. The parser calls itself for each.
const SIGNS_MAX: usize = 150;

/// Returns the result of a calculation.
///
/// # Errors
/// [`Halt::Refused`] in the words of bash.
pub fn calculate(text: &str, expansion: &mut Expansion) -> Result<i64, Halt> {
    let text = text.trim();
    if text.is_empty() {
        return Ok(0);
    }
    if text.matches('(').count() > BRACKETS_MAX {
        return Err(Halt::Unsupported(format!(
            "arithmetic with more than {BRACKETS_MAX} pairs of parentheses"
        )));
    }
    if text.bytes().filter(u8::is_ascii_punctuation).count() > SIGNS_MAX {
        return Err(Halt::Unsupported(
            "arithmetic with this many operators".to_owned(),
        ));
    }
    let wrong = || {
        Halt::Refused(format!(
            "{text}: syntax error: operand expected (error token is \"{text}\")"
        ))
    };
    let tree = brush_parser::arithmetic::parse(text).map_err(|_| wrong())?;
    result(&tree, text, expansion)
}

fn result(tree: &Tree, text: &str, expansion: &mut Expansion) -> Result<i64, Halt> {
    let mut of = |tree: &Tree| result(tree, text, expansion);
    Ok(match tree {
        Tree::Literal(number) => *number,
        Tree::Reference(target) => value(target, expansion)?,
        Tree::UnaryOp(operator, operand) => {
            let number = of(operand)?;
            match operator {
                UnaryOperator::UnaryPlus => number,
                UnaryOperator::UnaryMinus => number.wrapping_neg(),
                UnaryOperator::BitwiseNot => !number,
                UnaryOperator::LogicalNot => i64::from(number == 0),
            }
        }
        Tree::BinaryOp(BinaryOperator::LogicalAnd, left, right) => {
            i64::from(of(left)? != 0 && of(right)? != 0)
        }
        Tree::BinaryOp(BinaryOperator::LogicalOr, left, right) => {
            i64::from(of(left)? != 0 || of(right)? != 0)
        }
        Tree::BinaryOp(operator, left, right) => {
            let (left, right) = (of(left)?, of(right)?);
            apply(operator, left, right, text)?
        }
        Tree::Conditional(condition, yes, no) => {
            if of(condition)? != 0 {
                of(yes)?
            } else {
                of(no)?
            }
        }
        Tree::Assignment(target, operand) => {
            let number = of(operand)?;
            assign(target, number, expansion)?
        }
        Tree::BinaryAssignment(operator, target, operand) => {
            let right = of(operand)?;
            let number = apply(operator, value(target, expansion)?, right, text)?;
            assign(target, number, expansion)?
        }
        Tree::UnaryAssignment(operator, target) => {
            let before = value(target, expansion)?;
            let (step, is_after) = match operator {
                UnaryAssignmentOperator::PrefixIncrement => (1, false),
                UnaryAssignmentOperator::PrefixDecrement => (-1, false),
                UnaryAssignmentOperator::PostfixIncrement => (1, true),
                UnaryAssignmentOperator::PostfixDecrement => (-1, true),
            };
            let now = assign(target, before.wrapping_add(step), expansion)?;
            if is_after { before } else { now }
        }
    })
}

fn apply(operator: &BinaryOperator, left: i64, right: i64, text: &str) -> Result<i64, Halt> {
    let by_zero = || {
        Halt::Refused(format!(
            "{text}: division by 0 (error token is \"{right}\")"
        ))
    };
    let shift = (right & 63) as u32;
    Ok(match operator {
        BinaryOperator::Power => {
            let exponent = u32::try_from(right)
                .map_err(|_| Halt::Refused(format!("{text}: exponent less than 0")))?;
            left.wrapping_pow(exponent)
        }
        BinaryOperator::Multiply => left.wrapping_mul(right),
        BinaryOperator::Divide | BinaryOperator::Modulo if right == 0 => return Err(by_zero()),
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

/// Returns the number that a variable has; 0 where it has none.
fn value(target: &ArithmeticTarget, expansion: &Expansion) -> Result<i64, Halt> {
    let name = name(target)?;
    let text = expansion
        .shell
        .value(name, expansion.context)
        .unwrap_or_default();
    Ok(text.trim().parse().unwrap_or(0))
}

fn assign(target: &ArithmeticTarget, number: i64, expansion: &mut Expansion) -> Result<i64, Halt> {
    expansion
        .shell
        .set_for_now(name(target)?, &number.to_string(), expansion.context);
    Ok(number)
}

fn name(target: &ArithmeticTarget) -> Result<&str, Halt> {
    match target {
        ArithmeticTarget::Variable(name) => Ok(name),
        ArithmeticTarget::ArrayElement(..) => Err(Halt::Unsupported("arrays".to_owned())),
    }
}
