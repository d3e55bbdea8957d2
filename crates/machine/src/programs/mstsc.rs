//! `mstsc`: Remote Desktop, the way from a learner's Windows computer to the client instance.

use dojo_base::{
    event::ToolEvent,
    program::{Event, Outcome},
};
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run},
    },
    system::machine::{MachineId, WINDOWS_ADDRESS},
};

/// `mstsc`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Mstsc;

impl Run for Mstsc {
    /// `mstsc /v:ADDRESS` opens the Windows instance, or a notice says what its window would say.
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        let Event::Started(arguments) = event else {
            return Outcome::Ended(INTERRUPTED);
        };
        let words = match arguments.first().and_then(|argument| target(argument)) {
            Some(WINDOWS_ADDRESS) => {
                context.log_in(MachineId::Instance);
                return Outcome::Running;
            }
            Some(_) => "Remote Desktop can't find that computer. Check the address and try again.",
            None => {
                "On a real machine, Remote Desktop would ask which computer to connect to. In this lab, include the \
                 computer's address in the command: mstsc /v:ADDRESS"
            }
        };
        context.console.notice(words);
        // Events have one name for the way to the client instance.
        context
            .console
            .report(ToolEvent::refused("ssh", "ssh", "no-such-host"));
        Outcome::Ended(1)
    }
}

impl Interactive for Mstsc {}

/// Returns the computer that an argument names.
fn target(argument: &str) -> Option<&str> {
    let (switch, target) = argument.split_once(':')?;
    switch.eq_ignore_ascii_case("/v").then_some(target)
}
