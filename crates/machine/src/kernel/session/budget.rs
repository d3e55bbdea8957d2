//! Limits how much work a session does before it yields to the front end.
//!
//! A recorded attempt has a tick for each time that the front end resumed the session. A replay can
//! add only a few, so lowering these limits can keep old results from passing verification.

use dojo_base::console::Console;

use super::{Session, scheduler::Action};
use crate::kernel::{process::Process, streams::Sink};

/// Once this many bytes are waiting to be displayed, piped turns count as regular turns.
const PRINTED_BYTES_MAX: usize = 8 << 10;

/// How many more steps of each kind the session can take.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Budget {
    events: usize,
    /// Batches of work by a busy program. There are few, because each one can print a lot.
    turns: usize,
    /// Batches that a program such as `yes` writes to a pipeline. It takes dozens to fill a pipe.
    piped_turns: usize,
    /// Steps that only move existing output along.
    transfers: usize,
}

impl Budget {
    pub(super) const FULL: Self = Self {
        events: 256,
        turns: 6,
        piped_turns: 256,
        transfers: 2048,
    };

    pub(crate) fn is_spent(&self) -> bool {
        [self.events, self.turns, self.piped_turns, self.transfers].contains(&0)
    }

    /// Deducts one step. The budget must not be spent.
    pub(crate) fn charge(
        &mut self,
        action: Action,
        process: &Process,
        session: &Session,
        console: &Console,
    ) {
        let remaining = match action {
            Action::Turn | Action::Refill if is_filling_pipe(process, session, console) => {
                &mut self.piped_turns
            }
            Action::Turn | Action::Refill => &mut self.turns,
            Action::DeliverPending if process.is_exiting() => &mut self.transfers,
            Action::ReadBytes if process.program.as_shell().is_none() => &mut self.transfers,
            Action::FinishWrite => &mut self.transfers,
            _ => &mut self.events,
        };
        *remaining -= 1;
    }
}

fn is_filling_pipe(process: &Process, session: &Session, console: &Console) -> bool {
    let Sink::Pipe(pipe) = process.streams.output else {
        return false;
    };
    // A buffered program doesn't notice a closed pipe until it has another block to write.
    (session.pipes.is_pipeline(pipe) || !session.pipes.is_open(pipe))
        && process.program.as_shell().is_none()
        && !process.has_side_effects()
        && console.printed_len() < PRINTED_BYTES_MAX
}
