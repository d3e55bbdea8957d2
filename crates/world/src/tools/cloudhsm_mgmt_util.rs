//! Runs CMU as a program on an emulated machine.

use std::ops::Range;

use dojo_base::{
    console::{Console, PromptKind},
    event::ToolEvent,
    program::{Event, InputKind, Outcome, Waiting},
};
use dojo_cluster::{client::Network, cloudhsm_cli, cmu, cmu::Cmu, hsm::Client};
use dojo_machine::{Interactive, ProgramContext, Run, View};
use serde::{Deserialize, Serialize};

use super::{lab_world, lab_world_mut};

/// A running `cloudhsm_mgmt_util` process.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct CloudhsmMgmtUtil {
    pub cmu: Cmu,
}

impl Run for CloudhsmMgmtUtil {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        let mut console = Console::default();
        let outcome = self
            .cmu
            .handle(event, &mut tool_context(context, &mut console));
        context.forward_output(console);

        // Report the exit only if CMU started successfully, so that a failed start can't satisfy a
        // lesson goal about quitting CMU. The server list is empty after a failed start.
        if let Outcome::Exited(status) = outcome
            && !self.cmu.servers().is_empty()
        {
            context.console.report(ToolEvent::ProgramEnded {
                program: cmu::PROGRAM,
                status,
            });
        }
        outcome
    }
}

impl Interactive for CloudhsmMgmtUtil {
    fn waiting(&self, _view: View) -> Waiting {
        self.cmu.waiting()
    }

    fn input_kind(&self) -> Option<InputKind> {
        self.cmu.input_kind()
    }

    fn password_ranges(&self, line: &str, view: View) -> Vec<Range<usize>> {
        let cluster = lab_world(view.world).cluster.current();
        let passwords = cmu::passwords(line, cluster);
        // Learners sometimes type CloudHSM CLI commands here by mistake, so mask those passwords
        // too. `login` needs a special case because CMU treats it as short for `loginHSM`.
        if line.starts_with("login --") || (passwords.is_empty() && line.contains("--")) {
            cloudhsm_cli::line::password_ranges(line)
        } else {
            passwords
        }
    }

    fn rejects_as_command(&self, line: &str) -> bool {
        self.input_kind() == Some(InputKind::Command) && !cmu::is_command(line)
    }

    fn is_always_saved(&self) -> bool {
        true
    }

    fn line_to_record(&self, line: &str, view: View) -> Option<String> {
        Some(super::redact_passwords(self, line, view))
    }

    fn complete(&self, line: &str, view: View) -> Vec<String> {
        match self.waiting(view) {
            Waiting::Line(prompt) if prompt.kind == PromptKind::Command => {
                cmu::complete(line).into_iter().map(str::to_owned).collect()
            }
            _ => Vec::new(),
        }
    }
}

fn tool_context<'a>(context: &'a mut ProgramContext, console: &'a mut Console) -> cmu::Context<'a> {
    let world = lab_world_mut(context.world);
    let network = Network::new(
        &mut world.cluster,
        &mut world.clock,
        Client(context.session),
    );
    cmu::Context {
        network,
        salt: &world.salt,
        certificates: world.certificates.as_deref(),
        console,
    }
}
