//! CloudHSM CLI as a program of a machine: the only module that knows how to run the tool.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::{
    client::Network,
    cloud::Cluster,
    cloudhsm_cli::{self as cli, CloudhsmCli},
    cmu,
    console::{Console, PromptKind},
    host::{
        run::{Interactive, Run, View},
        surroundings::Surroundings,
    },
    hsm::User,
    program::{Event, Outcome, Waiting},
};

/// The tool.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub(in crate::host) struct Cli {
    cli: CloudhsmCli,
}

impl Run for Cli {
    fn handle(&mut self, event: Event, surroundings: &mut Surroundings) -> Outcome {
        let mut console = Console::default();
        let config = surroundings.flavour().cli_config();
        let world = &mut *surroundings.world;
        let network = Network { cluster: &mut world.cluster, clock: &mut world.clock, client: surroundings.client };
        let environment = &surroundings.environment;
        let mut context = cli::Context { network, salt: &world.salt, config, environment, console: &mut console };
        let outcome = self.cli.handle(event, &mut context);
        surroundings.pass_on(console);
        outcome
    }
}

impl Interactive for Cli {
    fn waiting(&self, _view: View) -> Waiting {
        self.cli.waiting()
    }

    fn prompt_kind(&self) -> &'static str {
        self.cli.prompt_kind()
    }

    fn logins<'a>(&'a self, cluster: &'a Cluster) -> Vec<(&'a str, Option<&'a User>)> {
        self.cli.logins(cluster)
    }

    fn passwords(&self, line: &str, cluster: &Cluster) -> Vec<Range<usize>> {
        let own = cli::line::passwords(line);
        // People type the commands of the other tool here, too.
        if own.is_empty() && !cli::line::is_command(line) { cmu::passwords(line, cluster) } else { own }
    }

    fn complete(&self, line: &str, view: View) -> Vec<String> {
        match self.waiting(view) {
            Waiting::Line(prompt) if prompt.kind == PromptKind::Command => cli::line::complete(line),
            _ => Vec::new(),
        }
    }
}
