//! Runs `for`, `while`, and `until` loops, along with `break` and `continue`.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::{Expander, Halt, Shell, Version, frame::Frame, script::Step, variables::is_identifier};
use crate::kernel::context::ProgramContext;

/// A running `for`, `while`, or `until` loop.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Loop {
    /// The index of the step that starts each iteration.
    start: usize,
    /// The index of the loop's `Step::EndLoop`.
    end: usize,
    /// A `for` loop's variable name and remaining words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub words: Option<(String, VecDeque<String>)>,
    /// The exit status of the most recent iteration.
    pub status: i32,
}

impl Shell {
    pub(super) fn push_loop(&mut self, end: usize, words: Option<(String, VecDeque<String>)>) {
        let frame = self.current_frame();
        frame.loops.push(Loop {
            start: frame.next,
            end,
            words,
            status: 0,
        });
    }

    pub(super) fn start_for_loop(
        &mut self,
        variable: String,
        words: Option<&[String]>,
        end: usize,
        context: &mut ProgramContext,
    ) -> Result<(), Halt> {
        if !is_identifier(&variable) {
            self.status = self.report_failure("", Halt::invalid_identifier(&variable), context)?;
            self.current_frame().next = end.saturating_add(1);
            return Ok(());
        }

        let mut values = VecDeque::new();
        if let Some(words) = words {
            let mut expander = Expander::new(self, context);
            expander.passes_values_on = true;
            for word in words {
                if word.contains("$LINENO") || word.contains("${LINENO") {
                    expander
                        .version()
                        .reject_if_4_2("$LINENO in a for loop's word list")?;
                }
                values.extend(expander.expand_fields(word)?);
            }
        } else {
            values.extend(self.bash.arguments.iter().cloned());
        }
        self.push_loop(end, Some((variable, values)));
        Ok(())
    }

    pub(super) fn advance_for_loop(&mut self, context: &mut ProgramContext) -> Result<(), Halt> {
        let frame = self.current_frame();
        let Some(Loop {
            words: Some((variable, words)),
            end,
            ..
        }) = frame.loops.last_mut()
        else {
            return Ok(());
        };
        let Some(word) = words.pop_front() else {
            frame.next = *end;
            return Ok(());
        };
        let variable = variable.clone();
        if variable == "IFS" && Version::of(context) == Version::V4_2 {
            Expander::new(self, context).warn("IFS as a loop variable");
        }
        if let Err(halt) = Expander::new(self, context).assign(&variable, None, &word, false) {
            self.report_failure("", halt, context)?;
            self.fail_loop();
        }
        Ok(())
    }

    /// Evaluates one of the three expressions in `for ((...))`.
    pub(super) fn evaluate_loop_header(
        &mut self,
        expression: &str,
        context: &mut ProgramContext,
    ) -> Result<(), Halt> {
        match self.run_arithmetic(expression, context)? {
            // The condition branches without changing `$?`.
            Some(result) => {
                let frame = self.current_frame();
                if let Some(&Step::JumpUnless(_, end)) = frame.script.get(frame.next) {
                    frame.next = if result == 0 { end } else { frame.next + 1 };
                }
            }
            None => self.fail_loop(),
        }
        Ok(())
    }

    /// Ends the loop whose header just failed, with status 1.
    fn fail_loop(&mut self) {
        self.status = 1;
        let frame = self.current_frame();
        // The first expression in `for ((...))` runs before the loop starts.
        if let Some(Step::CountedLoop { end, .. }) = frame.script.get(frame.next) {
            frame.next = end.saturating_add(1);
        } else if let Some(current) = frame.loops.last_mut() {
            current.status = 1;
            frame.next = current.end;
        }
    }

    pub(super) fn repeat_loop(&mut self) {
        let status = self.status;
        let frame = self.current_frame();
        if let Some(current) = frame.loops.last_mut() {
            current.status = status;
            frame.next = current.start;
        }
    }

    /// Implements `break N` and `continue N`. `levels` is `N`, where 1 means the innermost loop.
    pub(super) fn break_or_continue(
        &mut self,
        mut levels: usize,
        is_continue: bool,
        context: &mut ProgramContext,
    ) {
        self.status = 0;
        let version = Version::of(context);
        if !self.is_in_loop(version) {
            let name = if is_continue { "continue" } else { "break" };
            let message = format!("{name}: only meaningful in a `for', `while', or `until' loop");
            self.print_error(&message, context);
            return;
        }

        // A group with redirections, such as `{ break; } > file`, has its own frame, so the target
        // loop may be in an outer frame.
        let mut is_negated = self.current_frame().is_negated();
        while self.current_frame().loops.len() < levels && self.has_outer_loop(version) {
            // Leaving a trap skips the rest of it, but doesn't cancel a pending exit.
            let has_errexit = self.bash.exits_on_error();
            match self.current_frame().script.last() {
                Some(Step::Exit) => return,
                Some(Step::ExitOnError) if has_errexit => return,
                _ => {}
            }
            self.status = self
                .current_frame()
                .status_before_trap()
                .unwrap_or(self.status);
            levels -= self.current_frame().loops.len();
            self.pop_frame(context);
            is_negated |= self.current_frame().is_negated();
        }

        if self.current_frame().loops.len() < levels && self.sees_parent_loop(version) {
            return self.abort(0, context);
        }

        if is_negated {
            Expander::new(self, context).warn("the exit status of break or continue after !");
        }

        // A status restored from a trap isn't a new failure.
        self.bash.errexit_applies = false;
        let status = self.status;

        // If `levels` exceeds the number of enclosing loops, target the outermost one.
        let frame = self.current_frame();
        let remaining = frame.loops.len().saturating_sub(levels - 1).max(1);
        frame.loops.truncate(remaining);
        if let Some(target) = frame.loops.last_mut() {
            target.status = status;
            frame.next = if is_continue {
                target.start
            } else {
                target.end
            };
        }
    }

    /// Returns `true` if there's a loop for `break` to end.
    pub(super) fn is_in_loop(&self, version: Version) -> bool {
        let mut frames = self.frames_in_reach(version).iter();
        frames.any(|frame| !frame.loops.is_empty()) || self.sees_parent_loop(version)
    }

    fn has_outer_loop(&self, version: Version) -> bool {
        let mut outer = self.frames_in_reach(version).iter().rev().skip(1);
        outer.any(|frame| !frame.loops.is_empty())
    }

    fn sees_parent_loop(&self, version: Version) -> bool {
        self.bash.is_in_parent_loop && self.frames_in_reach(version).len() == self.bash.frames.len()
    }

    /// Returns the frames whose loops `break` can end. In Bash 4.2, a function can end its
    /// caller's.
    fn frames_in_reach(&self, version: Version) -> &[Frame] {
        let frames = &self.bash.frames;
        match version {
            Version::V4_2 => frames,
            Version::V5_2 => &frames[frames.iter().rposition(Frame::is_function).unwrap_or(0)..],
        }
    }
}
