//! The tests in `[[ ... ]]` and `case`.

use super::{Expander, Halt, Shell, Version, arithmetic, script::Step, variables::split_reference};
use crate::{kernel::context::ProgramContext, programs::test};

impl Shell {
    /// Returns the step index of the first `case` branch whose pattern matches `word`, or `None` if
    /// no pattern matches.
    pub(super) fn match_case(
        &mut self,
        word: &str,
        patterns: &[(String, usize)],
        context: &mut ProgramContext,
    ) -> Result<Option<usize>, Halt> {
        let mut expander = Expander::new(self, context);
        let text = expander.expand_string(word)?;
        for (pattern, target) in patterns {
            if expander.expand_pattern(pattern, &text)?.matches(&text) {
                return Ok(Some(*target));
            }
        }
        Ok(None)
    }

    /// Applies any `!`, `&&`, or `||` that follows a test. `$?` doesn't change until the whole
    /// `[[ ... ]]` has a result.
    pub(super) fn finish_test(&mut self, mut status: i32) {
        let frame = self.current_frame();
        let start = frame.next;
        loop {
            match frame.script.get(frame.next) {
                Some(Step::Not) => status = i32::from(status == 0),
                Some(&Step::JumpUnless(needs_success, target)) if target > frame.next => {
                    if (status == 0) != needs_success {
                        frame.next = target;
                        continue;
                    }
                }
                _ => break,
            }
            frame.next += 1;
        }
        let has_more_tests = matches!(frame.script.get(frame.next), Some(Step::Test(_)));
        // Scripts in older saves have no `Step::CheckStatus` to apply `set -e`.
        self.bash.errexit_applies = frame.next == start && !has_more_tests;
        if !has_more_tests {
            self.status = status;
        }
    }

    /// Evaluates one test in `[[ ... ]]` and returns its exit status.
    pub(super) fn run_test(
        &mut self,
        words: &[String],
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        let mut expander = Expander::new(self, context);
        let words: Vec<_> = words.iter().map(String::as_str).collect();
        expander.passes_values_on = matches!(words[..], [_] | ["-n" | "-z", _]);
        let arguments = match words[..] {
            [left, operator @ ("=" | "==" | "!="), pattern] => {
                let text = expander.expand_string(left)?;
                let matches = expander.matches_extended_pattern(&text, pattern)?;
                return Ok(i32::from(matches == (operator == "!=")));
            }
            [left, "=~", regex] => return expander.match_regex(left, regex),
            [left, operator @ ("<" | ">"), right] => {
                let left = expander.expand_string(left)?;
                let right = expander.expand_string(right)?;
                let order = expander.collate(&left, &right);
                let is_true = if operator == "<" {
                    order.is_lt()
                } else {
                    order.is_gt()
                };
                return Ok(i32::from(!is_true));
            }
            ["-v", word] => {
                let reference = expander.expand_test_operand(word)?;
                return Ok(i32::from(!expander.is_set(&reference)?));
            }
            [
                left,
                operator @ ("-eq" | "-ne" | "-lt" | "-le" | "-gt" | "-ge"),
                right,
            ] => {
                let (left, right) = (
                    expander.expand_test_operand(left)?,
                    expander.expand_test_operand(right)?,
                );
                let numbers = arithmetic::evaluate(&left, &mut expander)
                    .and_then(|left| Ok((left, arithmetic::evaluate(&right, &mut expander)?)));
                match numbers {
                    Ok((left, right)) => {
                        vec![left.to_string(), operator.to_owned(), right.to_string()]
                    }
                    Err(halt) => return self.report_failure("[[", halt, context),
                }
            }
            _ => words
                .iter()
                .map(|word| expander.expand_string(word))
                .collect::<Result<_, _>>()?,
        };
        Ok(test::evaluate_condition("[[", &arguments, context))
    }
}

impl Expander<'_, '_> {
    /// Implements `-v`, which tests whether a variable or element has a value.
    pub(super) fn is_set(&mut self, reference: &str) -> Result<bool, Halt> {
        let parts = split_reference(reference);
        if let Some((name, _)) = parts {
            self.warn_if_inspecting_maintained(name);
        }
        Ok(match parts {
            Some((name, None)) if self.version() == Version::V4_2 => {
                let variable = self.shell.find_variable(name, self.context);
                variable.is_some_and(|variable| variable.array.is_some())
                    || self.scalar(name).is_some()
            }
            Some((name, None)) => self.scalar(name).is_some(),
            // Bash 4.2 doesn't recognize subscripts or positional parameters here.
            _ if self.version() == Version::V4_2 => false,
            Some((name, Some("@" | "*"))) if !self.is_associative(name) => {
                let variable = self.shell.copy_variable(name, self.context);
                variable.to_array().size().0 > 0
            }
            Some((name, Some(subscript))) => self
                .key_to_read(name, subscript)?
                .is_some_and(|key| self.element(name, &key).is_some()),
            None => reference
                .parse()
                .is_ok_and(|number: usize| number <= self.shell.bash.arguments.len()),
        })
    }
}
