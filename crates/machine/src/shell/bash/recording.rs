//! Adds the shell's commands to the console's [`Record`](dojo_base::record::Record), if it has one.
//!
//! The caller judges each recorded command separately, so as many as possible need to run. While
//! recording, `exit N` leaves an interactive shell open, and a missing program doesn't trigger
//! `set -e`.
//!
//! A *fed* script is a non-interactive shell that gets its commands from the terminal, one at a time,
//! and ends with the input. It stays open after a failure would end it, with its traps still set, so
//! that the caller can decide whether to continue.

use dojo_base::{
    program::Outcome,
    record::{Check, Command, Kind},
};

use super::{
    Frame, Mode, Shell,
    recovery::is_nested_script,
    script::{CommandStep, Step},
    subshells::SubshellKind,
};
use crate::{
    kernel::{context::ProgramContext, launch::STATUS_NOT_FOUND},
    shell::redirection::Redirection,
};

/// Calls `change` with the command that's running, if it's being recorded.
pub(super) fn describe(context: &mut ProgramContext, change: impl FnOnce(&mut Command)) {
    if let Some(command) = context.console.record().and_then(|it| it.current_mut()) {
        change(command);
    }
}

impl Shell {
    /// Records `step`, which the top frame is about to run, unless it's only flow control.
    pub(super) fn record_step(&mut self, step: &Step, context: &mut ProgramContext) {
        let (Some(record), Some(frame)) = (context.console.record(), self.bash.frames.last())
        else {
            return;
        };
        // A step runs again after each of its substitutions.
        let is_repeat = !self.bash.substitutions.is_empty();
        let Some(mut command) = outline(step, frame).filter(|_| !is_repeat) else {
            return;
        };
        let frames = &self.bash.frames;
        let function = frames.iter().rposition(Frame::is_function);
        let is_typed = (self.bash.started_interactively() || self.bash.is_from_terminal)
            && !frames[function.unwrap_or(0)..].iter().any(is_nested_script);
        command.line = is_typed.then_some(match step {
            Step::Command(step) => step.line,
            _ => frame.line,
        });
        command.function = function.and_then(|index| frames[index].function.clone());
        command.exits_on_error = self.bash.has_option('e');
        (command.check, command.guarded) = check(frame);
        record.begin(frames.len(), command);
    }

    /// Gives the commands that have just ended their exit status.
    pub(super) fn record_status(&mut self, context: &mut ProgramContext) {
        if let Some(record) = context.console.record()
            && self.bash.substitutions.is_empty()
        {
            // Depth 0 is for the process itself, whose traps might still run.
            record.finish(self.bash.frames.len().max(1), self.status);
        }
    }

    /// Returns the command that stands for this shell in a record, if it's a subshell.
    pub(crate) fn subshell_to_record(&self) -> Option<Command> {
        Some(Command::new(match self.bash.subshell_kind? {
            SubshellKind::CommandSubstitution | SubshellKind::ProcessSubstitution => {
                Kind::Substitution
            }
            _ => Kind::Stage,
        }))
    }

    /// Records that the shell would exit here. Returns `false` if there's no record, or if the shell
    /// really exits.
    pub(super) fn record_exit(&self, status: i32, context: &mut ProgramContext) -> bool {
        match context.console.record() {
            Some(record) if self.bash.is_interactive() || self.postpones_exit(status) => {
                record.cut_short();
                true
            }
            _ => false,
        }
    }

    /// Returns `true` if this is a fed script that stays open instead of exiting with `status`.
    pub(super) fn postpones_exit(&self, status: i32) -> bool {
        self.bash.is_fed && status != 0 && !self.is_in_exit_trap()
    }

    /// Turns an idle shell into a fed script whose `$0` is `name`.
    pub(crate) fn become_fed_script(&mut self, name: &str, arguments: &[String]) {
        self.bash.mode = Mode::Script(name.to_owned());
        self.bash.arguments = arguments.to_vec();
        self.bash.aliases.clear();
        self.bash.is_fed = true;
        self.bash.is_from_terminal = true;
    }

    /// Records that a fed script has exited, after running its `EXIT` trap.
    pub(super) fn end_fed_script(&mut self, context: &mut ProgramContext) -> Outcome {
        let status = self.bash.process.signal_status.take();
        self.abort(status.unwrap_or(self.status), context);
        if let Some(record) = context.console.record() {
            record.cut_short();
        }
        Outcome::Running
    }

    /// Returns `true` if the last command's failure should be recorded without triggering `set -e`.
    pub(super) fn defers_failure(&self, context: &mut ProgramContext) -> bool {
        self.status == STATUS_NOT_FOUND && context.console.record().is_some()
    }

    /// Appends `lines` to the command that's being typed. Returns `false` if the shell is busy.
    pub(crate) fn type_ahead(&mut self, lines: &str) -> bool {
        if !self.bash.frames.is_empty() {
            return false;
        }
        self.bash.here_delimiter = None;
        self.bash.pending_input = Some(match self.bash.pending_input.take() {
            Some(pending) => format!("{pending}\n{lines}"),
            None => lines.to_owned(),
        });
        true
    }
}

/// Describes a step as far as it's known before its words are expanded.
fn outline(step: &Step, frame: &Frame) -> Option<Command> {
    let new = |kind, name: Option<&str>, source| {
        let mut command = Command::new(kind);
        command.words.extend(name.map(str::to_owned));
        command.source = source;
        command
    };
    Some(match step {
        Step::Command(step) => new(Kind::Simple, None, source(step)),
        Step::Pipeline(_) => new(Kind::Compound, None, String::new()),
        Step::Subshell(_, redirections) | Step::Group(_, redirections) => {
            let targets: Vec<_> = redirections.iter().filter_map(target).collect();
            new(Kind::Compound, None, targets.join(" "))
        }
        Step::CheckStatus => {
            let earlier = frame.script[..frame.next].iter().rev();
            let tests: Vec<_> = earlier
                .take_while(|step| !matches!(step, Step::Condition(_)))
                .filter_map(|step| match step {
                    Step::Test(words) => Some(words.join(" ")),
                    _ => None,
                })
                .collect();
            new(Kind::Simple, Some("[["), tests.join(" "))
        }
        Step::For {
            variable, words, ..
        } => {
            let words = words.as_ref().map_or("$@".to_owned(), |it| it.join(" "));
            let mut command = new(Kind::Header, None, words);
            command.assignments.push((variable.clone(), String::new()));
            command
        }
        Step::Case { word, .. } | Step::Arithmetic(word) => new(Kind::Header, None, word.clone()),
        Step::DefineFunction(name, _) => new(Kind::Definition, Some(name), String::new()),
        _ => return None,
    })
}

fn source(step: &CommandStep) -> String {
    let assignments: Vec<_> = step
        .assignments
        .iter()
        .map(|it| format!("{}={}", it.name, it.value))
        .collect();
    let parts: Vec<_> = assignments
        .iter()
        .map(String::as_str)
        .chain(step.words.iter().map(String::as_str))
        .chain(step.redirections.iter().filter_map(target))
        .collect();
    parts.join(" ")
}

fn target(redirection: &Redirection) -> Option<&str> {
    match redirection {
        Redirection::Read(text)
        | Redirection::Write { file: text, .. }
        | Redirection::HereString(text) => Some(text),
        Redirection::HereDocument { text, expands } => expands.then_some(text),
        Redirection::Duplicate { .. } => None,
    }
}

/// Works out how `frame` uses the status of its current step, and what an `&&` after it would run.
fn check(frame: &Frame) -> (Check, String) {
    let script = &*frame.script;
    let position = frame.next - 1;
    let mut result = (Check::None, String::new());
    if frame.is_negated() {
        result.0 = Check::Condition;
    }
    // A condition's steps start right after the one that marks it.
    let first = frame
        .current_condition()
        .map_or(position, |steps| steps.start.saturating_sub(1));
    for step in script.get(first..position).unwrap_or_default() {
        match *step {
            Step::Condition(end) | Step::Negation(end) if end > position => {
                if !only_guards(script, end) {
                    return (Check::Condition, String::new());
                }
                result.0 = result.0.max(Check::And);
                if let Some(Step::Command(next)) = script.get(end + 1) {
                    result.1 = next.words.first().cloned().unwrap_or_default();
                }
            }
            _ => {}
        }
    }
    result
}

/// Returns `true` if the condition that ends at `end` is followed by `&&` and never by `||`.
fn only_guards(script: &[Step], end: usize) -> bool {
    let mut next = end;
    while let Some(&Step::JumpUnless(true, skip)) = script.get(next)
        && skip > next
    {
        // `if` and `while` use the same jump, but their bodies end with another one.
        match script.get(skip - 1) {
            Some(Step::Repeat) => return false,
            Some(&Step::Jump(target)) if target > skip => return false,
            _ => next = skip,
        }
    }
    next > end && !matches!(script.get(next), Some(Step::JumpUnless(false, _)))
}
