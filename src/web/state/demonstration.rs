//! The state of a **Show me** demonstration.

use std::rc::Rc;

use dojo_lab::{TerminalId, course::Guide};
use dojo_lesson::Step;

/// The marker that represents Ctrl-D in a step's solution.
pub(crate) const END_OF_INPUT: &str = "^D";

/// A demonstration in progress, in which the simulator types a step's solution line by line.
#[derive(Clone, Debug)]
pub struct Demonstration {
    /// The terminal where the current line is being typed.
    pub terminal: TerminalId,
    /// The terminal where the demonstration started. While an HSM tool is running there, shell
    /// commands go to another terminal.
    pub(super) home: TerminalId,
    /// The line being typed, or `None` while the program isn't prompting for one.
    pub line: Option<Rc<str>>,
    /// The current line's sequence number, starting at 1. It distinguishes consecutive lines that
    /// have the same text.
    pub number: u64,
    /// Supplies the input lines needed to complete the step.
    pub(super) guide: Guide,
}

impl Demonstration {
    /// Creates a demonstration of `step` in `terminal`. The first line isn't selected yet.
    pub fn new(terminal: TerminalId, step: &Step) -> Self {
        Self {
            terminal,
            home: terminal,
            line: None,
            number: 0,
            guide: Guide::new(step),
        }
    }
}
