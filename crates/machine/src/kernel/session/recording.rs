//! Adds processes and tools' input to the console's [`Record`], if it has one. Bash adds its own
//! commands.

use dojo_base::{
    console::Console,
    program::{InputKind, Waiting},
    record::{Command, Kind, ROOT, Record},
};

use super::Session;
use crate::{
    World,
    kernel::process::{PendingEvent, Process, ProcessId},
};

/// A tool's lines are one level below the command that started it.
const TOOL_LINE_DEPTH: usize = 1;

impl Session {
    /// Records the `count` newest processes, which `parent` has just started.
    pub(super) fn record_fork(&self, parent: ProcessId, count: usize, record: &mut Record) {
        let is_from_bash = self
            .processes
            .get(parent)
            .and_then(Process::as_bash)
            .is_some();
        for process in &self.processes.0[self.processes.0.len() - count..] {
            let command = match (process.program.as_shell(), &process.pending_event) {
                (Some(shell), _) => shell.subshell_to_record(),
                (None, Some(PendingEvent::Started(arguments))) if !is_from_bash => {
                    let mut command = Command::new(Kind::Simple);
                    command.words.push(process.program.name().to_owned());
                    command.words.extend_from_slice(arguments);
                    Some(command)
                }
                _ => None,
            };
            record.fork(parent, process.id, command);
        }
    }

    /// Records a line that process `id` is about to read.
    pub(super) fn record_line(
        &self,
        id: ProcessId,
        line: &str,
        world: &dyn World,
        console: &mut Console,
    ) {
        let (Some(record), Some(process)) = (console.record(), self.processes.get(id)) else {
            return;
        };
        let program = process.program.interactive();
        let view = self.view(process, world);
        match program.waiting(view) {
            Waiting::Line(prompt) | Waiting::Keyboard(prompt) if !prompt.echoes() => {
                return record.add_secret(line);
            }
            _ => {}
        }
        for range in program.password_ranges(line, view) {
            record.add_secret(&line[range]);
        }
        if !process.program.is_from(world.extension()) {
            return;
        }
        record.enter(id);
        if program.input_kind() == Some(InputKind::Command) {
            record.finish(TOOL_LINE_DEPTH, 0);
            let mut command = Command::new(Kind::ToolLine);
            command.words.push(process.program.name().to_owned());
            line.clone_into(&mut command.source);
            record.begin(TOOL_LINE_DEPTH, command);
        } else if program.input_kind() == Some(InputKind::Continuation)
            && let Some(command) = record.current_mut()
        {
            command.source.extend(["\n", line]);
        }
    }

    /// Returns the index in `record` of the command that would get the terminal's next input.
    pub fn waiting_command(&self, record: &Record, world: &dyn World) -> usize {
        self.reader(world).map_or(ROOT, |id| record.command_of(id))
    }

    /// Makes the Bash that's at its prompt run whatever it reads as the script `name`.
    pub fn feed_script(&mut self, name: &str, arguments: &[String]) {
        let id = self.processes.foreground().map(|process| process.id);
        if let Some(shell) = id.and_then(|id| self.processes.bash_mut(id)) {
            shell.become_fed_script(name, arguments);
        }
    }

    /// Queues the start of a multiline command, so that Bash doesn't reparse it after every line.
    /// Returns `false` if Bash isn't at its prompt.
    pub fn type_ahead(&mut self, lines: &str) -> bool {
        let id = self.processes.foreground().map(|process| process.id);
        id.and_then(|id| self.processes.bash_mut(id))
            .is_some_and(|shell| shell.type_ahead(lines))
    }
}
