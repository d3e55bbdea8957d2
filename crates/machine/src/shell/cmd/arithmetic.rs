//! The `set /a` command.

use brush_parser::ast::{ArithmeticExpr, ArithmeticTarget};
use dojo_base::reason::Reason;

use super::{Interpreter, set_variable, variable};
use crate::shell::arithmetic::{self, Evaluator, MathError};

/// The `%ERRORLEVEL%` after `set /a` divides by zero.
const DIVIDE_BY_ZERO_STATUS: i32 = 1_073_750_993;

/// The `%ERRORLEVEL%` after any `set /a` error other than division by zero.
const MISSING_OPERAND_STATUS: i32 = 1_073_750_988;

impl Interpreter<'_, '_> {
    /// Evaluates the text after `set /a`. Prints the result, except in a batch file.
    pub(super) fn evaluate_arithmetic(&mut self, tail: &str) {
        let expression = arithmetic::parse(tail.replace('"', "").trim(), 0);
        match expression.map(|expression| self.evaluate(&expression)) {
            Ok(Ok(_)) if self.shell.cmd.is_in_batch() => {}
            Ok(Ok(number)) => self.context.print(&number.to_string()),
            Ok(Err(MathError::DivisionByZero)) => {
                self.fail(
                    "set",
                    Reason::Usage,
                    DIVIDE_BY_ZERO_STATUS,
                    "Divide by zero error.",
                );
            }
            _ => self.fail(
                "set",
                Reason::Usage,
                MISSING_OPERAND_STATUS,
                "Missing operand.",
            ),
        }
    }
}

/// cmd has no arrays, so the brackets in `count[1]` are just part of a variable's name.
impl Evaluator for Interpreter<'_, '_> {
    type Error = MathError;

    fn convert_error(&self, error: MathError) -> MathError {
        error
    }

    fn get(&mut self, target: &ArithmeticTarget) -> Result<i64, MathError> {
        let value = variable(self.shell, &target.to_string(), self.context);
        Ok(value.and_then(|text| text.trim().parse().ok()).unwrap_or(0))
    }

    fn assign(
        &mut self,
        target: &ArithmeticTarget,
        operand: &ArithmeticExpr,
    ) -> Result<i64, MathError> {
        self.update(target, |this, _| this.evaluate(operand))
    }

    fn update(
        &mut self,
        target: &ArithmeticTarget,
        change: impl FnOnce(&mut Self, i64) -> Result<i64, MathError>,
    ) -> Result<i64, MathError> {
        let old = self.get(target)?;
        let new = change(self, old)?;
        set_variable(
            self.shell,
            &target.to_string(),
            &new.to_string(),
            self.context,
        );
        Ok(new)
    }
}
