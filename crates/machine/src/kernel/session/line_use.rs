//! What the next line of input is for, which determines where its passwords can be.

use dojo_base::passwords::TypedPassword;

use super::Session;
use crate::World;

/// How the program that's reading the terminal will use a line.
pub enum LineUse<'a> {
    /// As a shell command.
    Command {
        /// The shell that reads the command.
        syntax: Syntax,
        /// The command's earlier lines, if this line continues it.
        start: Option<&'a str>,
    },
    /// As the values of variables, as with `read`.
    Variables {
        /// The variables to assign. Bash's `read` uses `REPLY` if there are none.
        names: &'a [String],
        /// Whether the prompt hides the line.
        is_hidden: bool,
        /// The parts of the line that will be assigned.
        values: Vec<TypedPassword>,
    },
    /// As a password.
    Password,
    /// As a command for a program that doesn't have it.
    UnknownCommand,
    /// As anything else, or as input to a program that replaces its own passwords.
    Other,
}

/// A shell's rules for quoting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Syntax {
    /// A backslash escapes, and `$` and `!` expand.
    Bash,
    /// A caret escapes, `%` expands, and a single quote is an ordinary character.
    Cmd,
    /// A backtick escapes, and `$` expands.
    PowerShell,
}

impl Session {
    /// Returns how `line` would be used if it were entered now.
    pub fn line_use(&self, line: &str, world: &dyn World) -> LineUse<'_> {
        let reader = self.reader(world).and_then(|id| self.processes.get(id));
        let (Some(reader), Some(prompt)) = (reader, self.prompt(world)) else {
            return LineUse::Other;
        };
        if let Some(shell) = reader.program.as_shell() {
            return shell.line_use(line);
        }
        let program = reader.program.interactive();
        let is_password = program.reads_password() || !prompt.echoes();
        if is_password
            && program
                .line_to_record(line, self.view(reader, world))
                .is_none()
        {
            LineUse::Password
        } else if program.rejects_as_command(line) {
            LineUse::UnknownCommand
        } else {
            LineUse::Other
        }
    }
}
