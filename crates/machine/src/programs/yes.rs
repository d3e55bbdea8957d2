//! `yes`: a line again and again, until nobody reads it or somebody presses Ctrl-C.

use dojo_base::program::{Event, Outcome, Waiting};
use serde::{Deserialize, Serialize};

use crate::kernel::{
    context::ProgramContext,
    run::{INTERRUPTED, Interactive, Run, View},
};

/// Bytes of a turn.
const TURN: usize = 2048;

/// `yes`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Yes {
    line: String,
}

impl Interactive for Yes {
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Turn
    }
}

impl Run for Yes {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(words) if words.is_empty() => self.line = "y\n".into(),
            Event::Started(words) => self.line = words.join(" ") + "\n",
            Event::Interrupt => return Outcome::Ended(INTERRUPTED),
            _ => context.print(&self.line.repeat(TURN.div_ceil(self.line.len()))),
        }
        Outcome::Running
    }
}
