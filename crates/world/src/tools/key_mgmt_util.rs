//! Runs `key_mgmt_util` (KMU) as a program on an emulated machine and tells it whether the client
//! daemon is running and connected.

use std::ops::Range;

use dojo_base::{
    console::Console,
    program::{Event, InputKind, Outcome, Waiting},
};
use dojo_cluster::{
    client::Network,
    cmu,
    hsm::Client,
    kmu::{self, Kmu},
};
use dojo_machine::{Interactive, ProgramContext, Run, View};
use serde::{Deserialize, Serialize};

use super::{explain_trust_anchor, lab_world, lab_world_mut};
use crate::client::daemon;

/// A running `key_mgmt_util` process.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct KeyMgmtUtil {
    pub kmu: Kmu,
}

impl Run for KeyMgmtUtil {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        let mut console = Console::default();
        let has_no_shell = context.is_standalone();
        let world = lab_world_mut(context.world);
        // A script that runs KMU directly has no emulated shell to start the daemon from, so assume
        // that the daemon is running.
        let daemon = daemon::state(world, has_no_shell);
        let cannot_start = matches!(event, Event::Started(_))
            && daemon == dojo_cluster::client::DaemonState::Disconnected;

        let hosts = daemon::kmu_hosts(world, self.kmu.servers());
        let mut network = Network::new(
            &mut world.cluster,
            &mut world.clock,
            Client(context.session),
        );
        network.select_by_address(hosts.iter().map(String::as_str));
        let outcome = self.kmu.handle(
            event,
            &mut kmu::Context {
                network,
                daemon,
                salt: &world.salt,
                wording: world.kmu_wording,
                console: &mut console,
            },
        );

        if cannot_start {
            console.explain(explain_trust_anchor(world));
        }
        context.forward_output(console);
        outcome
    }
}

impl Interactive for KeyMgmtUtil {
    fn waiting(&self, _view: View) -> Waiting {
        self.kmu.waiting()
    }

    fn input_kind(&self) -> Option<InputKind> {
        self.kmu.input_kind()
    }

    fn password_ranges(&self, line: &str, view: View) -> Vec<Range<usize>> {
        let passwords = kmu::table::passwords(line);
        if !passwords.is_empty() {
            return passwords;
        }

        // Learners sometimes type CloudHSM CLI or CMU login commands here by mistake, so mask those
        // passwords too.
        if line.contains("--") {
            dojo_cluster::cloudhsm_cli::line::password_ranges(line)
        } else if line.contains(" -") {
            Vec::new()
        } else {
            cmu::passwords(line, lab_world(view.world).cluster.current())
        }
    }

    fn rejects_as_command(&self, line: &str) -> bool {
        self.input_kind() == Some(InputKind::Command) && !kmu::table::is_command(line)
    }

    fn is_always_saved(&self) -> bool {
        true
    }

    fn line_to_record(&self, line: &str, view: View) -> Option<String> {
        Some(super::redact_passwords(self, line, view))
    }

    fn complete(&self, line: &str, _view: View) -> Vec<String> {
        if self.kmu.input_kind() != Some(InputKind::Command) {
            return Vec::new();
        }
        kmu::table::complete(line)
            .into_iter()
            .map(str::to_owned)
            .collect()
    }
}
