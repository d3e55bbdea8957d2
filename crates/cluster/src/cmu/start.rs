//! CMU's startup: reading the configuration, opening a session on each server, and enabling
//! end-to-end encryption (`docs/reference/cmu.md` §3).
//!
//! CMU exits if it can't connect to a server. If it connects but can't verify the cluster
//! certificate, it keeps running but rejects most commands until `enable_e2e` succeeds. CMU calls
//! this "limited commands mode."

use dojo_base::{
    diagnosis::{self, Expected},
    event::{Clue, ToolEvent},
    program::Outcome,
    reason::Reason,
};

use super::{
    Cmu, Context, PROGRAM, Request, State,
    commands::{self, encryption},
    config, wording,
};
use crate::{
    client::{CMU_PORT, Connections, OpenError},
    hsm::CloseReason,
    inferred,
};

impl Cmu {
    /// Checks that the only argument is the configuration file's path, then requests that file.
    pub(super) fn start(&mut self, arguments: &[String], context: &mut Context) -> Outcome {
        let [path] = arguments else {
            context.console.print_line(inferred::START_USAGE);
            commands::report_startup_error(Reason::ConfigArgument, None, context);
            return Outcome::Exited(1);
        };
        self.state = State::Configuring { path: path.clone() };
        Outcome::Running
    }

    /// Parses the configuration file and starts connecting to the first server. `file` is `None` if
    /// the file couldn't be read.
    pub(super) fn load_config(
        &mut self,
        path: &str,
        file: Option<Vec<u8>>,
        context: &mut Context,
    ) -> Outcome {
        let servers = file
            .as_ref()
            .and_then(|file| config::parse(&String::from_utf8_lossy(file)).ok());
        let Some(servers) = servers else {
            context.console.print_line(&inferred::fill(
                inferred::CONFIG_UNREADABLE,
                &[("path", path)],
            ));
            let clue = (file.as_deref())
                .is_some_and(|file| config::lacks_address(&String::from_utf8_lossy(file)))
                .then_some(Clue::AddressPlaceholder);
            context
                .console
                .explain(file.and_then(|file| diagnosis::explain(path, &file, Expected::Text)));
            commands::report_startup_error(Reason::ConfigFile, clue, context);
            return Outcome::Exited(1);
        };

        self.connections = Connections::new(servers);
        context.network.select(&self.connections);
        context.console.print(wording::START);
        self.connect(0, None, context)
    }

    /// Starts connecting to server `next`, or goes to the main prompt if there are no servers left.
    /// `clue` is why the previous server's session isn't encrypted.
    fn connect(&mut self, next: usize, clue: Option<Clue>, context: &mut Context) -> Outcome {
        let Some(server) = self.servers().get(next) else {
            // Startup has now tried to encrypt every session, so any unencrypted one is a failure.
            let failed = self
                .connections
                .has_unencrypted_session(context.network.cluster());
            encryption::report_outcome(
                &Request::bare(&encryption::ENABLE_E2E),
                failed,
                clue,
                context,
            );
            context
                .console
                .report(ToolEvent::ProgramStarted { program: PROGRAM });
            return Outcome::Running;
        };

        context.console.print(&wording::connecting(server));
        let due = self.connections.connect_finishes_at(next, &context.network);
        self.state = State::Connecting { next, due };
        Outcome::Running
    }

    /// Opens the connection to server `next` once the simulated connection delay has passed. CMU
    /// exits if the connection fails.
    pub(super) fn finish_connecting(&mut self, next: usize, context: &mut Context) -> Outcome {
        let outcome = self.connections.open(next, CMU_PORT, &mut context.network);
        let server = &self.servers()[next];
        if let Err(error) = outcome {
            let cause = match error {
                OpenError::TimedOut => wording::TIMED_OUT,
                OpenError::Refused => inferred::CONNECTION_REFUSED,
            };
            context
                .console
                .print(&wording::connection_failed(server, cause));
            let tried = vec![(server.hostname.clone(), server.port)];
            commands::report_startup_error(
                Reason::ServerUnreachable,
                Some(Clue::Unreachable(tried)),
                context,
            );
            self.connections
                .close(CloseReason::Quit, &mut context.network);
            return Outcome::Exited(1);
        }

        context.console.print(&wording::connected(server));
        self.state = State::Encrypting { next };
        Outcome::Running
    }

    /// Tries to encrypt the session on server `next`, then continues startup even if that fails.
    /// `file` is the server's trust anchor certificate, or `None` if it couldn't be read.
    pub(super) fn encrypt_and_continue(
        &mut self,
        next: usize,
        file: Option<Vec<u8>>,
        context: &mut Context,
    ) -> Outcome {
        let request = Request::bare(&encryption::ENABLE_E2E);
        let outcome = encryption::encrypt(&mut self.target(next), file.as_deref(), context);
        let clue = outcome.unwrap_or_else(|error| {
            self.fail(
                &request,
                Some(wording::FAILED_ON_SERVER),
                &error,
                next,
                context,
            );
            None
        });
        self.connect(next + 1, clue, context)
    }
}
