//! The start of the tool: its arguments, its configuration, and encrypted sessions on all HSMs of the cluster
//! (`docs/reference/cloudhsm-cli.md` 2.4 and 9).
//!
//! The configuration may list one HSM: the tool finds the others through it. An HSM that does not answer is left out,
//! as long as another one does.

use dojo_base::{arguments::Name, event::ToolEvent, program::Outcome};

use super::{CloudhsmCli, Config, Context, PROGRAM, State, config, later, request::Request, table};
use crate::{
    client::{Connections, Encryption, SDK_PORT, Server, explain_encoding},
    hsm::Closing,
    inferred::fill,
};

/// No HSM of the configuration answers, or none is what the configuration says (`docs/reference/cloudhsm-cli.md` 9).
const UNREACHABLE: &str = "Failed to initialize hsm1 context";

/// A file that the configuration names is missing (`docs/reference/cloudhsm-cli.md` 10).
const NO_FILE: &str =
    "Could not read configuration-referenced file {key} at location {path}: No such file or directory";

impl CloudhsmCli {
    /// Reads the arguments, and asks for the configuration file.
    pub(super) fn start(&mut self, arguments: &[String], context: &mut Context) -> Outcome {
        match super::parse(&table::PROGRAM, arguments, Name::Shown, &[], context) {
            Err(status) => Outcome::Ended(status),
            Ok(then) => {
                self.single = then.is_some();
                self.stay(State::Configuring {
                    path: later::named_config(arguments).unwrap_or_else(|| context.config.to_owned()),
                    then,
                })
            }
        }
    }

    /// Reads the configuration, and connects.
    pub(super) fn configured(
        &mut self,
        path: &str,
        file: Option<Vec<u8>>,
        then: Option<Request>,
        context: &mut Context,
    ) -> Outcome {
        let config = file.as_ref().and_then(|file| Config::read(&String::from_utf8_lossy(file)).ok());
        explain_encoding(path, file.as_deref(), context.console);
        if let Some(what) = config.as_ref().and_then(Config::unsupported) {
            context.console.not_simulated(format!("{path} asks for {what}, which HSM Dojo does not have yet."));
        }
        let servers = config.ok_or_else(|| config::unreadable(path)).and_then(Config::servers);
        let (servers, trust_anchor) = match servers {
            Ok(servers) => servers,
            Err(text) => return fail("config-file", &text, context),
        };
        self.connections = Connections::new(servers);
        let cluster = cluster(context);
        let asked = (0..self.connections.len()).map(|index| self.connections.opening_ends_at(index, &context.network));
        let found = (0..cluster.len()).map(|index| cluster.opening_ends_at(index, &context.network));
        let due = asked.chain(found).max().unwrap_or(*context.network.clock);
        self.stay(State::Connecting { trust_anchor, due, then })
    }

    /// Opens and encrypts a session on each HSM, and goes to the prompt, or to its single command.
    pub(super) fn encrypted(
        &mut self,
        path: &str,
        file: Option<Vec<u8>>,
        then: Option<Request>,
        context: &mut Context,
    ) -> Outcome {
        let Some(file) = file else {
            let text = fill(NO_FILE, &[("key", "hsm_ca_file"), ("path", path)]);
            return fail("no-certificate-file", &text, context);
        };
        let network = &mut context.network;
        let is_found = (0..self.connections.len()).any(|index| self.connections.open(index, SDK_PORT, network).is_ok());
        self.connections.close(Closing::Quit, network);
        self.connections = if is_found { cluster(context) } else { Connections::default() };
        let network = &mut context.network;
        let mut is_right = true;
        for index in 0..self.connections.len() {
            if self.connections.open(index, SDK_PORT, network).is_ok() {
                is_right &= self.connections.encrypt(index, Some(&file), network) == Ok(Encryption::Done);
            }
        }
        if !is_right || self.connections.connected().is_empty() {
            self.connections.close(Closing::Quit, network);
            return fail(if is_right { "no-hsm" } else { "wrong-certificate" }, UNREACHABLE, context);
        }
        context.console.report(ToolEvent::new("program-started").with("program", PROGRAM));
        match then {
            Some(request) => self.ask(request, Vec::new(), context),
            None => Outcome::Running,
        }
    }
}

/// Returns the HSMs of the cluster, without sessions.
fn cluster(context: &Context) -> Connections {
    let address = |node: &crate::cloud::Node| node.eni_ip.clone();
    let server = |ip: String| Server::new(ip.clone(), ip, SDK_PORT, String::new());
    Connections::new(context.network.cluster.nodes().iter().map(address).map(server).collect())
}

/// Ends a tool that cannot start. Standard output is for JSON.
fn fail(reason: &'static str, text: &str, context: &mut Context) -> Outcome {
    context.console.error(&format!("{text}\n"));
    context.console.report(ToolEvent::refused(PROGRAM, "", reason));
    Outcome::Ended(1)
}
