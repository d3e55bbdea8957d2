//! The traits that programs implement.
//!
//! Every program is a value that implements [`Run`]: it handles an event, updates its state, and
//! reports whether it has exited. Between events, the session queries that state through
//! [`Interactive`], for example to find out what the program is waiting for. The traits are
//! separate so that a shell can show its prompt before its interpreter has loaded.

use std::ops::Range;

use dojo_base::{
    clock::LabTime,
    completion::Completions,
    program::{Event, InputKind, Outcome, Waiting},
};

use super::context::ProgramContext;
use crate::{Machine, World};

/// The exit status of a program that was stopped with Ctrl-C (128 + `SIGINT`).
pub(crate) const INTERRUPTED: i32 = 130;

/// The exit status of a program that writes to a closed pipe (128 + `SIGPIPE`).
pub(crate) const BROKEN_PIPE: i32 = 141;

/// How many bytes most programs read at a time, as with C's standard library.
pub(crate) const READ_SIZE: usize = 4 << 10;

/// C's `BUFSIZ`, which programs such as `head` use for direct reads.
pub(crate) const DIRECT_READ_SIZE: usize = 8 << 10;

/// The read-only context that a program receives when the session queries it between events.
#[derive(Clone, Copy)]
pub struct View<'a> {
    /// The state that all terminals share. A program from an extension can downcast it to the
    /// simulator's concrete `World` type.
    pub world: &'a dyn World,
    /// The username the program runs as.
    pub user: &'a str,
}

/// A command that the user is still typing at a shell prompt.
#[derive(Clone, Copy)]
pub struct PartialCommand<'a> {
    /// The finished arguments, without quotes or the program's name. Variables aren't expanded.
    pub arguments: &'a [String],
    /// The start of the argument to complete, which may be empty.
    pub word: &'a str,
    /// The machine that the command would run on.
    pub machine: &'a Machine,
    /// The state that all terminals share.
    pub world: &'a dyn World,
}

/// Lets a session query a program's state between events.
pub trait Interactive {
    /// Returns what the program is waiting for. This is called only while the program is running.
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Input
    }

    /// Returns when to send the program an [`Event::Time`], or `None` if it has no deadline. The
    /// event is sent even if the program is waiting for child processes.
    fn deadline(&self) -> Option<LabTime> {
        None
    }

    /// Returns the status to exit with after Ctrl-C, even if a child handles the signal. With `None`,
    /// the program handles the event itself or, like `sudo`, passes on its child's result.
    fn status_on_interrupt(&self) -> Option<i32> {
        None
    }

    /// Returns `false` if all that's left for the program to do is write to standard output.
    fn has_side_effects(&self) -> bool {
        true
    }

    /// Returns the most that the program takes from a Linux pipe at once, given the `unread` bytes.
    fn read_size(&self, _unread: &[u8]) -> usize {
        READ_SIZE
    }

    /// Returns `true` if the Linux program writes its prompts to standard error.
    fn prompts_on_stderr(&self) -> bool {
        false
    }

    /// Returns the kind of input the current prompt expects, or `None` if there's no prompt.
    fn input_kind(&self) -> Option<InputKind> {
        None
    }

    /// Returns the byte ranges of any passwords in `line`, so they can be masked in saved output.
    fn password_ranges(&self, _line: &str, _view: View) -> Vec<Range<usize>> {
        Vec::new()
    }

    /// Returns the text to record for replay instead of `line`, typically with placeholders for
    /// passwords. `None` means that the line is recorded as is.
    fn line_to_record(&self, _line: &str, _view: View) -> Option<String> {
        None
    }

    /// Returns `true` if the next line is a password even though the prompt echoes it.
    fn reads_password(&self) -> bool {
        false
    }

    /// Returns `true` if the program is at its own command prompt, and `line` isn't a command.
    fn rejects_as_command(&self, _line: &str) -> bool {
        false
    }

    /// Returns `true` if the state is saved even when a known password appears in it. That's right
    /// for a program that hashes the passwords that it reads, and for one that only edits a file.
    fn is_always_saved(&self) -> bool {
        false
    }

    /// Returns an editor's unsaved text, if there is any.
    fn draft(&self) -> Option<&str> {
        None
    }

    /// Returns the tab completions for a partially typed line.
    fn complete(&self, _line: &str, _view: View) -> Vec<String> {
        Vec::new()
    }

    /// Returns the tab completions for one of this program's command-line arguments. A shell calls
    /// this on the program's initial state, without starting the program.
    fn complete_argument(&self, _command: PartialCommand) -> Completions {
        Completions::FILES
    }
}

/// A program, implemented as an event-driven state machine.
pub trait Run: Interactive {
    /// Handles one event and returns whether the program is still running.
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome;
}

/// A program that does all its work at startup and then exits.
///
/// If it starts child processes, it waits for them and exits with their status instead of its own.
pub trait SimpleProgram {
    /// Runs the program and returns its exit status. `arguments` doesn't include the program name.
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32;

    /// Returns the tab completions for a command-line argument. The default is file paths.
    fn argument_completions(&self, _command: PartialCommand) -> Completions {
        Completions::FILES
    }
}

impl<P: SimpleProgram> Interactive for P {
    fn has_side_effects(&self) -> bool {
        false
    }

    fn complete_argument(&self, command: PartialCommand) -> Completions {
        self.argument_completions(command)
    }
}

impl<P: SimpleProgram> Run for P {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => Outcome::Exited(self.run(&arguments, context)),
            Event::ChildrenExited(status) => Outcome::Exited(status),
            _ => Outcome::Exited(INTERRUPTED),
        }
    }
}
