//! Checks that a block of commands is safe to paste into a real terminal.
//!
//! After a line that starts a program, asks a question, or exits, the next line goes to the original
//! shell in Bash 5.1 and later, and to whatever reads the terminal next everywhere else. So a block
//! is safe only if the program that reads its first line is at its prompt for all the others.

use dojo_base::console::PromptKind;
use dojo_lab::{Lab, TerminalId};
use dojo_machine::MachineId;

/// What reads a terminal's next line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Place {
    machine: MachineId,
    program: &'static str,
    is_powershell: bool,
    bash_process: Option<u32>,
    prompt: Option<PromptKind>,
}

impl Place {
    pub fn of(lab: &Lab, terminal: TerminalId) -> Self {
        let session = lab.session(terminal).unwrap();
        Self {
            machine: lab.machine_of(terminal),
            program: session.program(),
            is_powershell: session.is_at_powershell(),
            bash_process: session.paste_recipient(lab.world()),
            prompt: lab.prompt(terminal).map(|prompt| prompt.kind),
        }
    }

    /// Returns `true` if both places are the same program on the same machine, in any terminal.
    pub fn is_like(self, other: Self) -> bool {
        (self.machine, self.program) == (other.machine, other.program)
    }

    pub fn takes_commands(self) -> bool {
        self.prompt == Some(PromptKind::Command)
    }

    /// Describes the problem if `line` would be read here, though its block was pasted at `start`.
    pub fn problem_with(self, line: &str, start: Self) -> Option<String> {
        let Self {
            machine, program, ..
        } = self;
        if !self.takes_commands() {
            Some(format!("`{line}` would answer a prompt from {program}"))
        } else if self != start {
            Some(format!(
                "`{line}` follows a move to {program} on {machine:?}"
            ))
        } else {
            None
        }
    }
}
