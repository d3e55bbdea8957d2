//! Starts the commands in `$(...)`, `<(...)`, and `>(...)`.
//!
//! Real process substitutions run alongside the command that uses them. Here, the command in
//! `<(...)` runs before it, and the command in `>(...)` runs after it.

use serde::{Deserialize, Serialize};

use super::{
    Halt, Shell,
    interpreter::Frame,
    parser::{self, ParseError},
    script::{Script, Step},
};
use crate::kernel::{
    context::{Launch, ProgramContext},
    streams::{PipeId, Sink, Source, Streams},
};

/// The command in a `>(...)`, which is waiting for the command that writes to it to finish.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PendingReader {
    script: Script,
    pub pipe: PipeId,
    /// The shell's streams from before the writing command's redirections.
    pub streams: Streams,
    /// The depth of the call stack at the writing command.
    depth: usize,
}

impl Shell {
    /// Launches a command substitution and rewinds the script, so that the current step runs again
    /// once the substitution's output is available.
    pub(super) fn start_substitution(&mut self, command: &str, context: &mut ProgramContext) {
        // `$(< file)` is short for `$(cat < file)`.
        let file = command
            .trim()
            .strip_prefix('<')
            .filter(|file| !file.starts_with(['<', '(']));
        let is_file =
            file.is_some_and(|file| !file.trim().contains([' ', ';', '\n']) || file.contains('"'));
        let prefix = if is_file { "command cat " } else { "" };
        let script = match parser::parse(&format!("{prefix}{}", command.trim_start())) {
            Ok(script) => script,
            Err(ParseError::Unsupported(feature)) => {
                return self.handle_halt(Halt::Unsupported(feature.to_owned()), context);
            }
            Err(_) => {
                self.rewind_for_substitution();
                self.bash.substitutions.push(String::new());
                self.print_error("command substitution: syntax error", context);
                self.status = 2;
                return;
            }
        };
        let pipe = context.pipes.open(Vec::new());
        self.bash.capture = Some(pipe);
        let streams = Streams {
            output: Sink::Pipe(pipe),
            ..context.streams.clone()
        };
        context.launch = Some(Launch::Programs(vec![self.subshell(script, streams)]));
        self.rewind_for_substitution();
    }

    /// Like [`Self::start_substitution`], for `<(...)`. `command` includes the parentheses.
    pub(super) fn start_file_substitution(&mut self, command: &str, context: &mut ProgramContext) {
        let inner = command
            .strip_prefix('(')
            .and_then(|rest| rest.strip_suffix(')'));
        self.start_substitution(inner.unwrap_or(command), context);
        self.bash.captures_file = self.bash.capture.is_some();
    }

    /// Opens the pipe for a `>(...)`, and reruns the current step with its path.
    pub(super) fn add_reader(&mut self, command: &str, context: &mut ProgramContext) {
        let Ok(script) = parser::parse(command) else {
            let feature = "this command in a process substitution";
            return self.handle_halt(Halt::Unsupported(feature.to_owned()), context);
        };
        self.rewind_for_substitution();
        let pipe = context.pipes.open(Vec::new());
        self.bash.substitutions.push(context.pipes.path_for(pipe));
        self.bash.readers.push(PendingReader {
            script,
            pipe,
            streams: context.streams.clone(),
            depth: self.bash.frames.len(),
        });
    }

    /// Launches a `>(...)` whose writer has finished. Returns `false` if there's none.
    pub(super) fn start_reader(&mut self, context: &mut ProgramContext) -> bool {
        let depth = self.bash.frames.len();
        let is_between_steps = self.bash.substitutions.is_empty();
        let ready = self
            .bash
            .readers
            .iter()
            .position(|reader| reader.depth >= depth);
        let Some(index) = ready.filter(|_| is_between_steps) else {
            return false;
        };

        let reader = self.bash.readers.remove(index);
        let streams = Streams {
            input: Source::Pipe(reader.pipe),
            ..reader.streams
        };
        context.launch = Some(Launch::Programs(vec![
            self.subshell(reader.script, streams),
        ]));
        self.bash.is_running_reader = true;
        true
    }

    /// Delays the shell's exit until each `>(...)` has run. Returns `false` if there are none.
    pub(super) fn finish_readers(&mut self, context: &mut ProgramContext) -> bool {
        if self.bash.readers.is_empty() {
            return false;
        }
        self.abort(self.status, context);
        self.bash.frames.push(Frame::new([Step::Exit].into()));
        true
    }

    fn rewind_for_substitution(&mut self) {
        let bash = &mut self.bash;
        bash.errexit_applies = false;
        if let Some(frame) = bash.frames.last_mut() {
            frame.next -= 1;
        }
        bash.statuses_before_substitution
            .truncate(bash.substitutions.len());
        bash.statuses_before_substitution.push(self.status);
    }
}
