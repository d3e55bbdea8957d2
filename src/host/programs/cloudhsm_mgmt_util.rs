//! The CloudHSM Management Utility as a program of a machine: the only module that knows how to run the utility.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::{
    client::Network,
    cloud::Cluster,
    cloudhsm_cli,
    cmu::{self, Cmu},
    console::{Console, PromptKind},
    event::ToolEvent,
    host::{
        run::{Interactive, Run, View},
        surroundings::Surroundings,
    },
    hsm::User,
    program::{Event, Outcome, Waiting},
};

/// The utility.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub(in crate::host) struct CloudhsmMgmtUtil {
    cmu: Cmu,
}

impl Run for CloudhsmMgmtUtil {
    fn handle(&mut self, event: Event, surroundings: &mut Surroundings) -> Outcome {
        let mut console = Console::default();
        let outcome = self.cmu.handle(event, &mut context(surroundings, &mut console));
        surroundings.pass_on(console);
        if let Outcome::Ended(status) = outcome {
            // What has not started has not ended.
            if !self.cmu.servers().is_empty() {
                surroundings.console.report(ToolEvent::ProgramEnded { program: cmu::PROGRAM, status });
            }
        }
        outcome
    }
}

impl Interactive for CloudhsmMgmtUtil {
    fn waiting(&self, _view: View) -> Waiting {
        self.cmu.waiting()
    }

    fn prompt_kind(&self) -> &'static str {
        self.cmu.prompt_kind()
    }

    fn logins<'a>(&'a self, cluster: &'a Cluster) -> Vec<(&'a str, Option<&'a User>)> {
        self.cmu.logins(cluster)
    }

    fn passwords(&self, line: &str, cluster: &Cluster) -> Vec<Range<usize>> {
        let own = cmu::passwords(line, cluster);
        // People type the commands of the other tool here, too. Its `login` is also short for `loginHSM`.
        if line.starts_with("login --") || own.is_empty() && line.contains("--") {
            cloudhsm_cli::line::passwords(line)
        } else {
            own
        }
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

impl CloudhsmMgmtUtil {
    /// Returns the mode of the utility: `global`, `server` or `limited`.
    pub fn mode(&self, cluster: &Cluster) -> &'static str {
        self.cmu.mode(cluster)
    }

    /// Returns true if it asks about a deletion that a roll-back would take back on some server.
    pub fn can_restore(&self) -> bool {
        self.cmu.can_restore()
    }
}

fn context<'a>(surroundings: &'a mut Surroundings, console: &'a mut Console) -> cmu::Context<'a> {
    let world = &mut *surroundings.world;
    let network = Network { cluster: &mut world.cluster, clock: &mut world.clock, client: surroundings.client };
    cmu::Context { network, salt: &world.salt, certificates: surroundings.certificates, console }
}
