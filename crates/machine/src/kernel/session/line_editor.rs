//! What a front end needs to imitate a shell's line editor: which shell receives a paste, and what
//! the Up arrow key recalls.

use dojo_base::console::PromptKind;

use super::Session;
use crate::{
    World,
    kernel::process::{Process, ProcessId},
    shell::{BashVersion, Shell},
    system::machine::MachineId,
};

impl Session {
    /// Returns the process ID of the shell that's prompting, if it reads a paste as a whole. Bash
    /// does that from version 5.1.
    pub fn paste_recipient(&self, world: &dyn World) -> Option<ProcessId> {
        let process = self.command_reader(world)?;
        let machine = world.machine(process.as_bash()?.machine());
        (BashVersion::on(machine) == BashVersion::V5_2).then_some(process.id)
    }

    /// Returns `true` if process `id` is a Bash shell that hasn't exited.
    pub fn has_bash(&self, id: ProcessId) -> bool {
        self.processes.get(id).and_then(Process::as_bash).is_some()
    }

    /// Returns `true` if a shell is prompting for the next line of a command.
    pub fn continues_command(&self, world: &dyn World) -> bool {
        self.unfinished_command(world).is_some()
    }

    /// Returns the command that `line` is the latest line of, as the history would hold it.
    pub fn history_entry(&self, line: &str, world: &dyn World) -> String {
        match self.unfinished_command(world) {
            Some((shell, start)) => shell.join_lines(&format!("{start}\n{line}")),
            None => line.to_owned(),
        }
    }

    /// Like [`Session::history`], but a multiline command is one item.
    pub fn remembered_commands(&self) -> impl Iterator<Item = (MachineId, &str)> {
        self.processes.shells().flat_map(|shell| {
            let commands = shell.remembered_commands();
            commands.map(|command| (shell.machine(), command))
        })
    }

    fn unfinished_command(&self, world: &dyn World) -> Option<(&Shell, &str)> {
        let shell = self.command_reader(world)?.program.as_shell()?;
        Some((shell, shell.unfinished_command()?))
    }

    /// Returns the process that's prompting, unless it's asking a question.
    fn command_reader(&self, world: &dyn World) -> Option<&Process> {
        self.prompt(world)
            .filter(|prompt| prompt.kind == PromptKind::Command)?;
        self.processes.get(self.reader(world)?)
    }
}
