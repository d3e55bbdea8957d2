//! The one form of programs on a machine.
//!
//! Every program is a value that implements [`Run`]: it is given an event and its context, changes its state, and
//! says whether it continues. What it waits for next follows from its state, and so does everything else that a
//! terminal asks it between two events ([`Interactive`]). The traits are separate so that a shell's prompt can be shown
//! before the registry has the code that runs it.

use std::ops::Range;

use dojo_base::{
    clock::LabTime,
    program::{Event, InputKind, Outcome, Waiting},
};

use super::context::ProgramContext;
use crate::World;

/// Exit status of a program that was ended by Ctrl-C.
pub const INTERRUPTED: i32 = 130;

/// What a program may look at between two events.
#[derive(Clone, Copy)]
pub struct View<'a> {
    /// The world.
    pub world: &'a dyn World,
    /// Who runs the program.
    pub user: &'a str,
}

/// What a terminal asks a program between two events.
pub trait Interactive {
    /// Returns what the program waits for. It is asked only while the program runs.
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Input
    }

    /// Returns when it wants to learn that time has passed, also while it waits for programs that it has started.
    fn deadline(&self) -> Option<LabTime> {
        None
    }

    /// Returns what the current prompt asks for, or `None` if there's no prompt.
    fn input_kind(&self) -> Option<InputKind> {
        None
    }

    /// Returns the places of passwords in a line that is typed now. Saved screens have a mask there.
    fn passwords(&self, _line: &str, _view: View) -> Vec<Range<usize>> {
        Vec::new()
    }

    /// Returns what stands for a line that is typed now where lines are kept to be typed again; `None` for the line
    /// itself.
    fn recorded(&self, _line: &str, _view: View) -> Option<String> {
        None
    }

    /// Returns the text of an editor that is not in its file yet.
    fn draft(&self) -> Option<&str> {
        None
    }

    /// Returns the completions of a line that is typed now.
    fn complete(&self, _line: &str, _view: View) -> Vec<String> {
        Vec::new()
    }
}

/// A program.
pub trait Run: Interactive {
    /// Handles one event.
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome;
}

/// A program that does all its work when it is started, and ends. One that has started others ends with their status.
pub trait SimpleProgram {
    /// Does the work and returns the exit status.
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32;
}

impl<C: SimpleProgram> Interactive for C {}

impl<C: SimpleProgram> Run for C {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => Outcome::Ended(self.run(&arguments, context)),
            Event::ProgramsEnded(status) => Outcome::Ended(status),
            _ => Outcome::Ended(INTERRUPTED),
        }
    }
}
