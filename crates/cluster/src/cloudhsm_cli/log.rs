//! CloudHSM CLI's own log, which records its attempts to connect (`docs/reference/logs.md` §3).
//!
//! Nothing that the user types reaches this module, so the log can't contain a password.

use dojo_base::{console::Effect, reason::Reason};

use super::{CloudhsmCli, Context};
use crate::client::{
    Connections, SDK_PORT,
    log::{EXPLANATION_MODULE, Entry, Level, suffix_format},
};

/// Added to the client's number to give a plausible process ID.
const FIRST_PROCESS_ID: u32 = 4_000;
const PROCESS_IDS: u32 = 28_000;

fn explanation(level: Level, text: String) -> Entry {
    Entry {
        level,
        module: EXPLANATION_MODULE.to_owned(),
        text,
    }
}

impl CloudhsmCli {
    /// Logs an attempt for each configured HSM, and for those that it can discover through them.
    pub(super) fn log_attempts(&self, context: &mut Context) {
        let cluster = context.network.cluster();
        let responds = |host: &str, port| port == SDK_PORT && cluster.can_connect(host, port);
        let discovered = Connections::for_cluster(cluster);
        let mut servers: Vec<_> = self.servers().iter().collect();
        if servers
            .iter()
            .any(|server| responds(&server.hostname, server.port))
        {
            servers.extend(discovered.servers().iter().filter(|server| {
                self.servers()
                    .iter()
                    .all(|listed| listed.hostname != server.hostname)
            }));
        }

        let mut entries = Vec::new();
        for server in servers {
            entries.extend(Entry::connecting(&server.hostname, server.port));
            if !responds(&server.hostname, server.port) {
                let text = format!(
                    "Couldn't connect to {} on port {}.",
                    server.hostname, server.port
                );
                entries.push(explanation(Level::Error, text));
            }
        }
        self.write_log(&entries, context);
    }

    /// Logs why the tool can't use a cluster.
    pub(super) fn log_failure(&self, reason: Reason, message: &str, context: &mut Context) {
        let text = match reason {
            Reason::NoHsm => "None of the configured HSMs responded.",
            Reason::WrongCertificate => {
                "The certificate in hsm_ca_file isn't the cluster's trust anchor."
            }
            Reason::NotMutual => "The cluster requires a client certificate that it trusts.",
            _ => message,
        };
        self.write_log(&[explanation(Level::Error, text.to_owned())], context);
    }

    fn write_log(&self, entries: &[Entry], context: &mut Context) {
        let Some(logging) = &self.logging else { return };
        let now = *context.network.clock;
        let process = FIRST_PROCESS_ID + context.network.client.0 % PROCESS_IDS;
        let text: String = entries
            .iter()
            .filter(|entry| entry.level <= Level::from_setting(&logging.log_level))
            .map(|entry| entry.format(now, process, 1))
            .collect();
        if text.is_empty() {
            return;
        }
        if logging.log_type == "term" {
            context.console.print_error(&text);
        } else if !logging.log_file.is_empty() {
            context.console.emit(Effect::AppendLog {
                path: logging.log_file.clone(),
                suffix: now.format(suffix_format(&logging.log_interval)),
                text,
            });
        }
    }
}
