//! CloudHSM CLI, the command line tool in Client SDK 5.
//!
//! [`CloudhsmCli`] is a state machine that sits between a terminal and the cluster. The caller
//! passes each event to [`CloudhsmCli::handle`] along with a [`Context`], then calls
//! [`CloudhsmCli::waiting`] to find out which line, file, job, or timer the tool needs next. The
//! tool never blocks, so it can be saved in any state. It knows nothing about lessons or colors.
//!
//! At startup, the tool reads its [`Config`] and connects to every HSM. It then runs the command in
//! its arguments (single command mode) or shows a prompt (interactive mode). Each command is parsed
//! according to its [`CliCommand`] record in [`table`], whose handler sends it to all connected
//! HSMs at once. The result is printed as JSON.
//!
//! The real tool is described in `docs/reference/cloudhsm-cli.md`. For keys, mutual TLS, and
//! multiple clusters, see `docs/reference/cloudhsm-cli-keys.md`.

mod client_errors;
mod clusters;
mod commands;
mod config;
mod environment;
mod global_options;
mod help;
mod keys;
pub mod line;
mod log;
mod mtls;
mod openssl_module;
mod parser;
mod record;
mod replay;
mod reply;
mod request;
mod start;
pub mod table;
mod token_sign;
mod user_list;
mod user_replicate;

pub use clusters::ClusterConfig;
pub use clusters::{CLIENT_FILE_KEYS, MULTIPLE_CLUSTERS_ERROR};
pub use config::{ADDRESS_PLACEHOLDER, Config, configured_hosts};
use dojo_base::{
    arguments::BinName,
    bytes::Bytes,
    clock::LabTime,
    console::{Console, Prompt},
    crypto,
    event::ToolEvent,
    program::{Event, FileRequest, InputKind, Outcome, Waiting},
    reason::Reason,
    replay::Need,
    saved,
    versions::ClientSdk,
};
pub use environment::{Environment, PIN, ROLE};
pub use global_options::{config_path_argument, unknown_cluster_notice};
pub use keys::attributes;
use record::Run;
pub use record::{Affects, CliCommand};
use replay::{Recorded, Replay, Stop};
use reply::CommandError;
pub use reply::role_name;
use request::Request;
pub use request::{Role, STARTUP_ONLY_OPTIONS};
use serde::{Deserialize, Serialize};
use table::ROOT;

use crate::{
    client::{Connections, Network, Server},
    cloud::Cluster,
    hsm::{CloseReason, User},
    secret::{Salt, Secret},
};

/// The program name that CloudHSM CLI reports in events.
pub const PROGRAM: &str = "cloudhsm-cli";

/// The prompt in interactive mode (`docs/reference/cloudhsm-cli.md` §3.1).
const PROMPT: &str = "aws-cloudhsm > ";

/// The exit status after Ctrl-C (`docs/reference/README.md`, "Output and rules").
const INTERRUPTED: i32 = 130;

/// The external state that the tool can access while it handles an event.
pub struct Context<'a> {
    /// The process's access to the clusters and the simulated clock.
    pub network: Network<'a>,
    /// The installed Client SDK release, which affects the help text.
    pub version: ClientSdk,
    /// The lab's salt, used to hash passwords as soon as they're entered.
    pub salt: &'a Salt,
    /// The path of the configuration file to use when there's no `--config` option.
    pub config: &'a str,
    /// The environment variables that supply credentials in single command mode.
    pub environment: &'a Environment,
    /// The file that the tool asked for last, if the user doesn't have permission to read it.
    pub denied_file: Option<&'a str>,
    /// The console that receives the tool's output and events.
    pub console: &'a mut Console,
}

/// A running CloudHSM CLI process.
///
/// Create one with [`Default`], then start it by passing [`Event::Started`] to [`Self::handle`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct CloudhsmCli {
    /// The connections to the current cluster's HSMs.
    #[serde(rename = "servers")]
    connections: Connections,
    state: State,
    /// Whether the tool exits after running the command in its arguments.
    #[serde(rename = "single")]
    single_command: bool,
    /// The number of login attempts so far, used to rotate which HSM checks the password first.
    #[serde(rename = "logins")]
    login_attempts: usize,
    /// The settings for the current cluster.
    #[serde(
        rename = "link",
        default,
        skip_serializing_if = "ClusterConfig::is_default"
    )]
    cluster_config: ClusterConfig,
    /// Every configured cluster except the current one. Their sessions stay open.
    #[serde(rename = "others", default, skip_serializing_if = "Vec::is_empty")]
    other_clusters: Vec<(ClusterConfig, Connections)>,
    /// The `--cluster-id` given at startup, which applies to commands that don't specify a cluster.
    #[serde(rename = "named", default, skip_serializing_if = "Option::is_none")]
    default_cluster_id: Option<String>,
    /// The `user@cluster` prompt, which replaces [`PROMPT`] after login when multiple clusters are
    /// configured.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    prompt: Option<String>,
    /// The log settings. Only startup is logged, so they're dropped once the tool has connected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    logging: Option<Box<config::Logging>>,
}

/// What the tool is waiting for.
///
/// During startup, `pending` holds the command to run once the tool is connected. It's `None` in
/// interactive mode.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum State {
    /// Waiting for [`Event::Started`].
    #[default]
    New,
    #[serde(rename = "configuring")]
    ReadingConfig {
        path: String,
        #[serde(rename = "then")]
        pending: Option<Request>,
    },
    /// Waiting until `due`, when every connection attempt will have succeeded or failed.
    Connecting {
        trust_anchor: String,
        due: LabTime,
        #[serde(rename = "then")]
        pending: Option<Request>,
    },
    /// Waiting for the trust anchor file, which is needed to encrypt the sessions.
    #[serde(rename = "encrypting")]
    ReadingTrustAnchor {
        trust_anchor: String,
        #[serde(rename = "then")]
        pending: Option<Request>,
    },
    /// Waiting during startup for a file named in the configuration, such as a client certificate,
    /// or for a cryptographic job that validates the file.
    Starting {
        #[serde(rename = "then")]
        pending: Option<Request>,
        #[serde(rename = "given")]
        recorded: Vec<Recorded>,
        #[serde(rename = "wants")]
        need: Need,
    },
    /// Waiting for a command at the interactive prompt.
    Ready,
    /// Waiting for the rest of a command after a trailing backslash. Holds the text so far.
    Continuing(String),
    /// Waiting for a password or its confirmation. `entries` holds what's been entered so far.
    #[serde(rename = "asking")]
    ReadingPassword {
        request: Request,
        entries: Vec<Secret>,
    },
    /// Waiting until `due`, when the slowest HSM responds.
    Working { request: Request, due: LabTime },
    /// A command is waiting for a line of input, a file, or a cryptographic job's result. When that
    /// arrives, it's added to `recorded` and the command reruns from the start.
    Replaying {
        request: Request,
        #[serde(rename = "given")]
        recorded: Vec<Recorded>,
        #[serde(rename = "wants")]
        need: Need,
    },
}

impl CloudhsmCli {
    /// Handles `event`. Events that the tool isn't waiting for are ignored.
    ///
    /// The caller must not send [`Event::Time`] before the time returned by [`Self::waiting`].
    pub fn handle(&mut self, event: Event, context: &mut Context) -> Outcome {
        context.network.select(&self.connections);
        match event {
            Event::Started(arguments) => self.start(&arguments, context),
            Event::Line(line) => self.handle_line(&line, context),
            Event::EndOfInput => self.handle_end_of_input(context),
            Event::Time => self.handle_timer(context),
            Event::File(file) => self.handle_file(file.ok(), context),
            Event::Interrupt => self.exit(INTERRUPTED, CloseReason::Lost, context),
            Event::Job(output) => self.handle_job(output, context),
            Event::Bytes(_) | Event::ChildrenExited(_) => Outcome::Running,
        }
    }

    /// Returns what the tool needs before it can continue.
    pub fn waiting(&self) -> Waiting {
        let read = |path: &String| Waiting::File(FileRequest::Read { path: path.clone() });
        match &self.state {
            State::New => Waiting::Input,
            State::ReadingConfig { path, .. } => read(path),
            State::ReadingTrustAnchor { trust_anchor, .. } => read(trust_anchor),
            State::Connecting { due, .. } | State::Working { due, .. } => Waiting::Time(*due),
            State::Ready => {
                Waiting::Line(Prompt::command(self.prompt.as_deref().unwrap_or(PROMPT)))
            }
            State::Continuing(_) => Waiting::Line(Prompt::answer("")),
            State::ReadingPassword { entries, .. } => {
                Waiting::Line(Prompt::hidden(password_prompt(entries.len())))
            }
            State::Starting { need, .. } | State::Replaying { need, .. } => need.clone().into(),
        }
    }

    /// Returns the kind of input the current prompt expects, or `None` if there's no prompt.
    pub fn input_kind(&self) -> Option<InputKind> {
        match self.state {
            State::Ready => Some(InputKind::Command),
            State::Continuing(_) => Some(InputKind::Continuation),
            State::ReadingPassword { .. } => Some(InputKind::Hidden),
            State::Replaying {
                need: Need::Line(_),
                ..
            } => Some(InputKind::Answer),
            _ => None,
        }
    }

    /// Returns the current cluster's servers, including any that aren't connected.
    pub fn servers(&self) -> &[Server] {
        self.connections.servers()
    }

    /// Returns each connected HSM's IP address and logged-in user, if any.
    pub fn logins<'a>(&'a self, cluster: &'a Cluster) -> Vec<(&'a str, Option<&'a User>)> {
        self.connections
            .servers()
            .iter()
            .filter(|server| server.is_connected(cluster))
            .map(|server| (server.hostname.as_str(), server.logged_in(cluster)))
            .collect()
    }

    fn handle_line(&mut self, line: &str, context: &mut Context) -> Outcome {
        match std::mem::replace(&mut self.state, State::Ready) {
            State::Ready => self.handle_command(line, context),
            State::Continuing(start) => self.handle_command(&(start + line), context),
            State::ReadingPassword {
                request,
                mut entries,
            } => {
                // The terminal doesn't echo Enter at a hidden prompt, so print the newline here.
                context.console.print("\n");
                entries.push(Secret::entered(context.salt, line));
                self.read_password(request, entries, context)
            }
            State::Replaying {
                request,
                recorded,
                need: Need::Line(_),
            } => self.resume(request, recorded, Recorded::Line(line.to_owned()), context),
            other => self.wait_in(other),
        }
    }

    fn handle_command(&mut self, line: &str, context: &mut Context) -> Outcome {
        if let Some(start) = line::strip_continuation(line) {
            return self.wait_in(State::Continuing(start.to_owned()));
        }

        let words = match line::words(line) {
            Ok(words) if words.is_empty() => return Outcome::Running,
            Ok(words) => words,
            Err(error) => {
                context.console.print_error(&format!("{error}\n"));
                context
                    .console
                    .report(ToolEvent::failed(PROGRAM, "", Reason::Usage));
                return Outcome::Running;
            }
        };

        let passwords = line::password_texts(line);
        match parser::parse(&ROOT, &words, BinName::Hidden, &passwords, context) {
            Ok(Some(request)) if matches!(request.command.run, Run::Quit) => self.quit(0, context),
            Ok(Some(request)) => self.begin(request, context),
            Ok(None) | Err(_) => Outcome::Running,
        }
    }

    fn begin(&mut self, request: Request, context: &mut Context) -> Outcome {
        match self.select_cluster(request.cluster_id(), context) {
            Ok(()) => self.read_password(request, Vec::new(), context),
            Err(error) => self.finish(&request, Err(error), context),
        }
    }

    /// Prompts for the password and its confirmation, if needed. The command then runs after a
    /// simulated HSM delay.
    fn read_password(
        &mut self,
        mut request: Request,
        entries: Vec<Secret>,
        context: &mut Context,
    ) -> Outcome {
        let prompts = request.command.password.map_or(0, |it| it.prompts);
        if request.password.is_none() && entries.len() < prompts {
            return self.wait_in(State::ReadingPassword { request, entries });
        }
        if entries.windows(2).any(|pair| pair[0] != pair[1]) {
            return self.finish(&request, Err(CommandError::password_mismatch()), context);
        }
        request.password = request.password.or(entries.into_iter().next());

        match self.connections.longest_latency(&context.network) {
            0 => self.execute(request, Vec::new(), context),
            latency => self.wait_in(State::Working {
                request,
                due: context.network.clock.plus_micros(latency),
            }),
        }
    }

    /// Runs a command from the beginning, replaying the inputs in `recorded`, until it finishes or
    /// has to wait for new input.
    fn execute(
        &mut self,
        request: Request,
        mut recorded: Vec<Recorded>,
        context: &mut Context,
    ) -> Outcome {
        let mut replay = Replay::new(&recorded);
        let result = self.run(&request, &mut replay, context);
        let newly_recorded = replay.into_recorded();
        recorded.extend(newly_recorded);

        match result {
            Ok(output) => self.finish(&request, Ok(output), context),
            Err(Stop::Ended(error)) => self.finish(&request, Err(error), context),
            Err(Stop::Waiting(need)) => self.wait_in(State::Replaying {
                request,
                recorded,
                need,
            }),
        }
    }

    fn resume(
        &mut self,
        request: Request,
        mut recorded: Vec<Recorded>,
        next: Recorded,
        context: &mut Context,
    ) -> Outcome {
        recorded.push(next);
        self.execute(request, recorded, context)
    }

    /// Prints a command's result, then exits if the tool is in single command mode.
    fn finish(
        &mut self,
        request: &Request,
        result: Result<String, CommandError>,
        context: &mut Context,
    ) -> Outcome {
        let status = i32::from(result.is_err());
        match result {
            Ok(output) => context.console.print_line(&output),
            Err(error) => {
                let event = request.rejection_event(PROGRAM, &error, context.network.cluster());
                let fault = context.network.injected_fault();
                context.console.report(event.with_clues(fault));
                context.console.print_line(&reply::failure(&error));
                context.console.explain(error.notice);
            }
        }

        if !self.other_clusters.is_empty() {
            // Switch back to the cluster that `--cluster-id` named at startup. If none was named,
            // this fails harmlessly and the current cluster stays selected.
            _ = self.select_cluster(None, context);
            self.prompt = self
                .connections
                .user(context.network.cluster())
                .map(|user| {
                    let username = user.name().to_ascii_lowercase();
                    format!("{username}@{} > ", self.cluster_config.id)
                });
        }

        if self.single_command {
            self.quit(status, context)
        } else {
            Outcome::Running
        }
    }

    /// Handles Ctrl-D or the end of piped input. This exits the tool at the main prompt and cancels
    /// the command at any other prompt.
    fn handle_end_of_input(&mut self, context: &mut Context) -> Outcome {
        match std::mem::replace(&mut self.state, State::Ready) {
            State::Ready => self.quit(0, context),
            State::Continuing(_)
            | State::ReadingPassword { .. }
            | State::Replaying {
                need: Need::Line(_),
                ..
            } => {
                context.console.print("\n");
                if self.single_command {
                    self.quit(1, context)
                } else {
                    Outcome::Running
                }
            }
            other => self.wait_in(other),
        }
    }

    fn handle_timer(&mut self, context: &mut Context) -> Outcome {
        match std::mem::replace(&mut self.state, State::Ready) {
            State::Connecting {
                trust_anchor,
                pending,
                ..
            } => self.wait_in(State::ReadingTrustAnchor {
                trust_anchor,
                pending,
            }),
            State::Working { request, .. } => self.execute(request, Vec::new(), context),
            other => self.wait_in(other),
        }
    }

    /// Handles the result of a file request. `file` is `None` if the request failed.
    fn handle_file(&mut self, file: Option<Vec<u8>>, context: &mut Context) -> Outcome {
        match std::mem::replace(&mut self.state, State::Ready) {
            State::ReadingConfig { path, pending } => {
                self.load_config(&path, file, pending, context)
            }
            State::ReadingTrustAnchor {
                trust_anchor,
                pending,
            } => {
                self.cluster_config.trust_anchor = trust_anchor;
                self.resume_startup(pending, vec![Recorded::File(file.map(Bytes))], context)
            }
            State::Starting {
                pending,
                mut recorded,
                need: Need::Read(_),
            } => {
                recorded.push(Recorded::File(file.map(Bytes)));
                self.resume_startup(pending, recorded, context)
            }
            State::Replaying {
                request,
                recorded,
                need: Need::Read(_) | Need::Write { .. },
            } => self.resume(request, recorded, Recorded::File(file.map(Bytes)), context),
            State::Replaying {
                request,
                recorded,
                need: Need::Digest { .. },
            } => self.resume(
                request,
                recorded,
                Recorded::Digest(file.map(Bytes)),
                context,
            ),
            other => self.wait_in(other),
        }
    }

    fn handle_job(&mut self, output: crypto::JobOutput, context: &mut Context) -> Outcome {
        match std::mem::replace(&mut self.state, State::Ready) {
            State::Replaying {
                request,
                recorded,
                need: Need::Job(_),
            } => match output.next_job() {
                Some(job) => self.wait_in(State::Replaying {
                    request,
                    recorded,
                    need: Need::Job(job),
                }),
                None => self.resume(request, recorded, Recorded::Job(output), context),
            },
            State::Starting {
                pending,
                mut recorded,
                need: Need::Job(_),
            } => {
                recorded.push(Recorded::Job(output));
                self.resume_startup(pending, recorded, context)
            }
            other => self.wait_in(other),
        }
    }

    /// Closes all sessions and exits without printing anything
    /// (`docs/reference/cloudhsm-cli.md` §3.3).
    fn quit(&mut self, status: i32, context: &mut Context) -> Outcome {
        self.exit(status, CloseReason::Quit, context)
    }

    fn exit(&mut self, status: i32, closing: CloseReason, context: &mut Context) -> Outcome {
        // Report the exit only if startup got far enough to report `ProgramStarted`.
        if matches!(
            self.state,
            State::Ready
                | State::Continuing(_)
                | State::ReadingPassword { .. }
                | State::Working { .. }
                | State::Replaying { .. }
        ) {
            context.console.report(ToolEvent::ProgramEnded {
                program: PROGRAM,
                status,
            });
        }
        self.close(closing, context);
        Outcome::Exited(status)
    }

    fn close(&mut self, closing: CloseReason, context: &mut Context) {
        self.map_clusters(context, |cli, context| {
            cli.connections.close(closing, &mut context.network);
        });
    }

    fn wait_in(&mut self, state: State) -> Outcome {
        self.state = state;
        Outcome::Running
    }
}

/// Returns the initial password prompt or the confirmation prompt
/// (`docs/reference/cloudhsm-cli.md` §5). `entries` is the number of passwords entered so far.
fn password_prompt(entries: usize) -> &'static str {
    if entries == 0 {
        "Enter password:"
    } else {
        "Confirm password:"
    }
}
