//! The entries on Bash's call stack.

use std::ops::{Not, Range};

use serde::{Deserialize, Serialize};

use super::{
    loops::Loop,
    script::{CommandStep, Script, Step},
    suspension::Suspension,
    variables::Variable,
};
use crate::kernel::streams::{PipeId, Streams};

/// An entry on the call stack: a running script, its position, and what to restore when it ends.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Frame {
    pub script: Script,
    /// The index of the next step to run.
    pub next: usize,
    /// The line number of the current command, for error messages.
    pub line: usize,
    /// The active loops, innermost last.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub loops: Vec<Loop>,
    /// The streams to restore when the frame ends.
    #[serde(rename = "streams", default, skip_serializing_if = "Option::is_none")]
    pub saved_streams: Option<Streams>,
    /// The caller's positional parameters, if this frame has its own.
    #[serde(rename = "arguments", default, skip_serializing_if = "Option::is_none")]
    pub saved_arguments: Option<Vec<String>>,
    /// The variables shadowed by this frame's locals, as `(name, previous value)` pairs to restore
    /// when the frame ends. `None` means the variable was unset.
    #[serde(rename = "variables", default, skip_serializing_if = "Vec::is_empty")]
    pub saved_variables: Vec<(String, Option<Variable>)>,
    /// The shadowed variables that come from assignments before the command's name, not `local`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub temporary_variables: Vec<String>,
    /// The caller's position in a group of options such as `-ab`, if `OPTIND` is local.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub saved_option_offset: Option<usize>,
    /// The function's name, if this frame is a function call.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub function: Option<String>,
    /// The file that defined the function, unless it's the shell's own script or input.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub function_file: Option<String>,
    /// The file's path, if this frame is a sourced file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub source: Option<String>,
    /// The caller's `ERR` trap, which a function doesn't inherit without `set -E`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub saved_error_trap: Option<String>,
    /// The steps of the outermost condition that the frame has entered most recently.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    condition: Option<Range<usize>>,
    /// Whether this frame's commands are outside of any condition that its caller is in.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub ignores_outer_condition: bool,
    /// The error handling that the current step has suspended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub suspension: Option<Suspension>,
    /// Whether the current step ran something through the `command` built-in.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub used_command_built_in: bool,
    /// The pipes behind the current step's `<(...)` arguments.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub process_pipes: Vec<PipeId>,
    /// Whether this frame only holds the redirections of a `read` that had to wait.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub is_reading: bool,
    /// Whether the frames above this one are running a trap.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub is_trap: bool,
    /// The value of `PIPESTATUS` to restore when the trap ends.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub saved_pipe_statuses: Vec<i32>,
    /// Whether there was no `ERR` trap when this frame's current call started. If the callee sets
    /// one and then fails, the call doesn't trigger it.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub predates_error_trap: bool,
    /// What to add to the script's line numbers. Text from `eval` or a trap starts on the line of
    /// the command that ran it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line_offset: Option<usize>,
    /// The `line_offset` of the text that contains this group or subshell.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    outer_line_offset: Option<usize>,
}

impl Frame {
    pub(super) fn new(script: Script) -> Self {
        Self {
            script,
            next: 0,
            line: 1,
            loops: Vec::new(),
            saved_streams: None,
            saved_arguments: None,
            saved_variables: Vec::new(),
            temporary_variables: Vec::new(),
            saved_option_offset: None,
            function: None,
            function_file: None,
            source: None,
            saved_error_trap: None,
            condition: None,
            ignores_outer_condition: false,
            suspension: None,
            used_command_built_in: false,
            process_pipes: Vec::new(),
            is_reading: false,
            is_trap: false,
            saved_pipe_statuses: Vec::new(),
            predates_error_trap: false,
            line_offset: None,
            outer_line_offset: None,
        }
    }

    /// Creates a frame that restores `streams` when it ends.
    pub(super) fn restoring(script: Script, streams: Streams) -> Self {
        Self {
            saved_streams: Some(streams),
            ..Self::new(script)
        }
    }

    /// Returns `true` if `return` can exit this frame, meaning it's a function or a sourced file.
    pub(crate) fn can_return(&self) -> bool {
        self.saved_arguments.is_some() || self.source.is_some()
    }

    pub(super) fn set_line(&mut self, line: usize) {
        self.line = line.saturating_add(self.line_offset.or(self.outer_line_offset).unwrap_or(0));
    }

    /// Uses the line numbering of `outer`, whose text contains this frame's.
    pub(crate) fn inherit_line_offset(&mut self, outer: &Self) {
        self.outer_line_offset = outer.line_offset.or(outer.outer_line_offset);
    }

    pub(crate) fn is_function(&self) -> bool {
        self.can_return() && self.source.is_none()
    }

    /// Returns `true` if the frames above this one are running the `EXIT` trap.
    pub(crate) fn is_exit_trap(&self) -> bool {
        self.is_trap && matches!(self.script.last(), Some(Step::Exit))
    }

    /// Returns the value of `$?` to restore, if this is a trap's frame.
    pub(crate) fn status_before_trap(&self) -> Option<i32> {
        match self.script.first() {
            Some(Step::SetStatus(status)) if self.is_trap => Some(*status),
            _ => None,
        }
    }

    pub(crate) fn last_step(&self) -> Option<&Step> {
        self.script.get(self.next.checked_sub(1)?)
    }

    /// Returns the step that ran last, if it's a simple command.
    pub(crate) fn last_command(&self) -> Option<&CommandStep> {
        match self.last_step()? {
            Step::Command(command) => Some(command),
            _ => None,
        }
    }

    /// Returns `true` if the step that ran last redirects `descriptor`.
    pub(super) fn redirects(&self, descriptor: u8) -> bool {
        match self.last_step() {
            Some(
                Step::Command(CommandStep { redirections, .. }) | Step::Group(_, redirections),
            ) => redirections.iter().any(|it| it.applies_to(descriptor)),
            _ => false,
        }
    }

    /// Returns `true` if the frame has its own variable called `name`.
    pub(crate) fn shadows(&self, name: &str) -> bool {
        self.saved_variables.iter().any(|(other, _)| other == name)
    }

    /// Returns `true` if `name` was assigned just for the command that started this frame.
    pub(crate) fn has_temporary(&self, name: &str) -> bool {
        self.temporary_variables.iter().any(|other| other == name)
    }

    /// Marks the steps up to `end` as a condition, unless they're already inside one.
    pub(crate) fn enter_condition(&mut self, end: usize) {
        let is_nested = self
            .condition
            .as_ref()
            .is_some_and(|it| it.contains(&self.next));
        if !is_nested {
            self.condition = Some(self.next..end);
        }
    }

    /// Returns the steps of the outermost condition around the step that ran last.
    pub(crate) fn current_condition(&self) -> Option<&Range<usize>> {
        let last = self.next.saturating_sub(1);
        self.condition
            .as_ref()
            .filter(|steps| steps.contains(&last))
    }

    /// Returns `true` if the step that ran last is part of a condition.
    pub(crate) fn is_in_condition(&self) -> bool {
        // Scripts in older saves have no `Step::Condition`.
        self.current_condition().is_some()
            || matches!(self.script.get(self.next), Some(Step::JumpUnless(..)))
    }

    /// Returns `true` if the exit status of the step that ran last is about to be inverted.
    pub(super) fn is_negated(&self) -> bool {
        matches!(self.script.get(self.next), Some(Step::Not))
    }
}
