//! `yes`: prints a line repeatedly until its output is closed or the user presses Ctrl-C.

use dojo_base::program::{Event, Outcome, Waiting};
use serde::{Deserialize, Serialize};

use crate::kernel::{
    context::ProgramContext,
    run::{INTERRUPTED, Interactive, Run, View},
};

/// Roughly how many bytes to print before yielding to other processes.
const BYTES_PER_TURN: usize = 2048;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Yes {
    line: String,
}

impl Interactive for Yes {
    fn has_side_effects(&self) -> bool {
        false
    }

    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Turn
    }
}

impl Run for Yes {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) if arguments.is_empty() => self.line = "y\n".into(),
            Event::Started(arguments) => self.line = arguments.join(" ") + "\n",
            Event::Interrupt => return Outcome::Exited(INTERRUPTED),
            _ => context.print(&self.line.repeat(BYTES_PER_TURN.div_ceil(self.line.len()))),
        }
        Outcome::Running
    }
}
