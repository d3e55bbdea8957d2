//! `mstsc`: the Remote Desktop client, which connects a Windows laptop to the client instance.

use dojo_base::{
    event::ToolEvent,
    program::{Event, Outcome},
    reason::Reason,
};
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run},
    },
    system::machine::{MachineId, WINDOWS_ADDRESS},
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Mstsc;

impl Run for Mstsc {
    /// Logs in to the instance if `/v:` specifies its IP address. Otherwise, shows a notice in
    /// place of the real program's dialog box.
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        let Event::Started(arguments) = event else {
            return Outcome::Exited(INTERRUPTED);
        };

        let message = match arguments
            .first()
            .and_then(|argument| parse_address(argument))
        {
            Some(WINDOWS_ADDRESS) => {
                context.log_in(MachineId::Instance);
                return Outcome::Running;
            }
            Some(_) => "Remote Desktop can't find that computer. Check the address and try again.",
            None => {
                "On a real machine, Remote Desktop would ask which computer to connect to. In this \
                 lab, include the computer's address in the command: mstsc /v:ADDRESS"
            }
        };
        context.console.notice(message);
        // Report the failure as an `ssh` rejection, so that lessons can match the same event on
        // Linux and Windows.
        context
            .console
            .report(ToolEvent::failed("ssh", "ssh", Reason::NoSuchHost));
        Outcome::Exited(1)
    }
}

impl Interactive for Mstsc {}

fn parse_address(argument: &str) -> Option<&str> {
    let (switch, address) = argument.split_once(':')?;
    switch.eq_ignore_ascii_case("/v").then_some(address)
}
