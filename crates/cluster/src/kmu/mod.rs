//! The Key Management Utility (KMU), `key_mgmt_util`, as described in `docs/reference/kmu.md`.
//!
//! [`Kmu`] is a state machine that sits between a terminal and the client daemon, which connects to
//! every HSM in a cluster. The caller passes each event to [`Kmu::handle`], then calls
//! [`Kmu::waiting`] to find out what KMU needs next.
//!
//! [`table`] defines the commands and parses command lines. Each command is a function that calls a
//! [`DaemonClient`](crate::client::DaemonClient) and returns the text to print. If a command needs
//! user input, a file, or a cryptographic job's result, it returns early and is
//! [rerun](dojo_base::replay) from the start once that arrives.

mod export;
mod failure;
mod files;
mod generate;
mod header;
mod import;
mod key_use;
mod keys;
mod new_key;
mod session;
mod signatures;
pub mod table;
mod wording;
mod wrapping;

use dojo_base::{
    bytes::Bytes,
    clock::LabTime,
    console::{Console, Prompt},
    event::ToolEvent,
    program::{Event, InputKind, Outcome, Waiting},
    reason::Reason,
    replay::{self, Need, RecordedResponse},
};
use failure::Failure;
use serde::{Deserialize, Serialize};
use table::{Parsed, Request};
pub use wording::Wording;

use crate::client::DaemonState;
use crate::{
    client::{Connections, Network, Server},
    cloud::Cluster,
    hsm::{CloseReason, User},
    secret::{Salt, Secret},
};

/// The program name that identifies KMU in events.
pub const PROGRAM: &str = "key_mgmt_util";

/// The exit status when KMU can't connect to the client daemon (`docs/reference/kmu.md` §3).
const NO_DAEMON: i32 = 255;

/// The exit status after Ctrl-C (`docs/reference/README.md`, "Output and rules").
const INTERRUPTED: i32 = 130;

/// The external state that KMU needs in order to handle an event.
pub struct Context<'a> {
    /// Provides access to the cluster and the simulated clock.
    pub network: Network<'a>,
    /// The current state of the client daemon on KMU's machine.
    pub daemon: DaemonState,
    /// The lab's salt, used to hash passwords and to seed key generation.
    pub salt: &'a Salt,
    /// The version of KMU's messages to print.
    pub wording: Wording,
    /// Receives KMU's output and events.
    pub console: &'a mut Console,
}

impl Context<'_> {
    /// Derives the seed for a cryptographic job from the cluster's state and the simulated time.
    fn seed(&self) -> [u8; 32] {
        let cluster = self.network.cluster();
        let now = self.network.clock.micros();
        self.salt.random_bytes(&format!(
            "key {} {} {now}",
            cluster.id(),
            cluster.next_key_handle()
        ))
    }
}

/// A running KMU process. Create one with [`Default`] and send it [`Event::Started`] first.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Kmu {
    #[serde(rename = "servers")]
    connections: Connections,
    state: State,
    /// The `singlecmd` command to run after logging in, split into words, or `None` in interactive
    /// mode. The list is emptied when the command starts.
    #[serde(rename = "single")]
    single_command: Option<Vec<String>>,
    /// The number of login attempts so far. It determines which HSM checks the next password.
    #[serde(rename = "logins")]
    login_attempts: usize,
    /// The logged-in user's name and password, which the daemon uses to log in to newly added HSMs.
    #[serde(rename = "login")]
    credentials: Option<(String, Secret)>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum State {
    /// Waiting for [`Event::Started`].
    #[default]
    New,
    /// Waiting for a command at the main prompt.
    Ready,
    /// Waiting for the password that `loginHSM -hpswd` prompts for. Holds the login command.
    #[serde(rename = "asking")]
    PasswordPrompt(Request),
    /// Simulating latency. The command runs at `due`, when the slowest HSM would have responded.
    Working { request: Request, due: LabTime },
    /// A command is waiting for a line of input, a file, or a cryptographic job's result. When that
    /// arrives, the command is rerun from the start.
    Replaying {
        request: Request,
        /// The input that the command has received so far.
        #[serde(rename = "given")]
        inputs: Vec<RecordedResponse>,
        #[serde(rename = "wants")]
        need: Need,
    },
}

type Replay<'a> = replay::Replay<'a, RecordedResponse>;

/// A command's output, or why it stopped early (a failure or a request for input).
type CommandResult = Result<String, replay::Stop<Failure>>;

impl Kmu {
    /// Handles an event, such as a typed line or Ctrl-C. Ignores events that KMU isn't waiting for.
    pub fn handle(&mut self, event: Event, context: &mut Context) -> Outcome {
        match (std::mem::replace(&mut self.state, State::Ready), event) {
            (_, Event::Interrupt) => self.exit(INTERRUPTED, CloseReason::Lost, context),
            (State::New, Event::Started(arguments)) => self.start(&arguments, context),
            (State::Ready, Event::Line(line)) => {
                self.run_command(&line.split_whitespace().collect::<Vec<_>>(), context)
            }
            (State::Ready, Event::EndOfInput) => self.exit(0, CloseReason::Quit, context),
            (State::PasswordPrompt(request), Event::Line(line)) => {
                // The terminal doesn't echo Enter at a hidden prompt, so KMU prints the newline.
                context.console.print("\n");
                let request = Request {
                    password: Some(Secret::entered(context.salt, &line)),
                    ..request
                };
                self.begin(request, context)
            }
            (
                State::PasswordPrompt(_)
                | State::Replaying {
                    need: Need::Line(_),
                    ..
                },
                Event::EndOfInput,
            ) => {
                context.console.print("\n");
                self.finish_command(false, context)
            }
            (State::Working { request, .. }, Event::Time) => {
                self.execute(request, Vec::new(), context)
            }
            (
                State::Replaying {
                    request,
                    inputs,
                    need,
                },
                event,
            ) => self.resume(request, inputs, need, event, context),
            (state, _) => self.wait_in(state),
        }
    }

    /// Reruns a suspended command if `event` provides the input described by `need`. Otherwise, the
    /// command stays suspended.
    fn resume(
        &mut self,
        request: Request,
        mut inputs: Vec<RecordedResponse>,
        need: Need,
        event: Event,
        context: &mut Context,
    ) -> Outcome {
        let input = match (&need, event) {
            (Need::Line(_), Event::Line(line)) => RecordedResponse::Line(line),
            (Need::Read(_) | Need::Digest { .. } | Need::Write { .. }, Event::File(file)) => {
                RecordedResponse::File(file.ok().map(Bytes))
            }
            (Need::Job(_), Event::Job(output)) => {
                // Generating an RSA key takes a series of jobs. Keep waiting until the last one,
                // because the command needs only the final output.
                if let Some(job) = output.next_job() {
                    let need = Need::Job(job);
                    return self.wait_in(State::Replaying {
                        request,
                        inputs,
                        need,
                    });
                }
                RecordedResponse::Job(output)
            }
            _ => {
                return self.wait_in(State::Replaying {
                    request,
                    inputs,
                    need,
                });
            }
        };

        inputs.push(input);
        self.execute(request, inputs, context)
    }

    /// Returns what KMU needs before it can continue.
    pub fn waiting(&self) -> Waiting {
        match &self.state {
            State::New => Waiting::Input,
            State::Ready => Waiting::Line(Prompt::command(wording::PROMPT)),
            State::PasswordPrompt(_) => Waiting::Line(Prompt::hidden(wording::ENTER_PASSWORD)),
            State::Working { due, .. } => Waiting::Time(*due),
            State::Replaying { need, .. } => need.clone().into(),
        }
    }

    /// Returns the kind of input that the current prompt expects, or `None` if there's no prompt.
    pub fn input_kind(&self) -> Option<InputKind> {
        match self.state {
            State::Ready => Some(InputKind::Command),
            State::PasswordPrompt(_) => Some(InputKind::Hidden),
            State::Replaying {
                need: Need::Line(_),
                ..
            } => Some(InputKind::Answer),
            _ => None,
        }
    }

    /// Returns the client daemon's list of HSMs as of the last command.
    pub fn servers(&self) -> &[Server] {
        self.connections.servers()
    }

    /// Returns each connected HSM's address and its logged-in user, if any.
    pub fn logins<'a>(&'a self, cluster: &'a Cluster) -> Vec<(&'a str, Option<&'a User>)> {
        let login = |server: &'a Server| (server.hostname.as_str(), server.logged_in(cluster));
        self.servers()
            .iter()
            .filter(|server| server.is_connected(cluster))
            .map(login)
            .collect()
    }

    fn start(&mut self, arguments: &[String], context: &mut Context) -> Outcome {
        if context.daemon == DaemonState::Connected {
            self.refresh_connections(context);
        }
        if self.connections.connected().is_empty() {
            context.console.print(wording::NO_DAEMON);
            context
                .console
                .report(ToolEvent::failed(PROGRAM, "", Reason::NoDaemon));
            return Outcome::Exited(NO_DAEMON);
        }
        context
            .console
            .report(ToolEvent::ProgramStarted { program: PROGRAM });

        let words = match arguments {
            [first, words @ ..] if first == "singlecmd" => words,
            _ => return self.finish_command(true, context),
        };
        let (first, rest) = table::split_login(words);
        self.single_command = Some(rest.to_vec());
        self.run_command(
            &first.iter().map(String::as_str).collect::<Vec<_>>(),
            context,
        )
    }

    fn run_command(&mut self, words: &[&str], context: &mut Context) -> Outcome {
        let name = words.first().copied().unwrap_or_default();
        match table::parse(words, context.salt) {
            Parsed::Request(request) if request.command == "exit" => {
                return self.exit(0, CloseReason::Quit, context);
            }
            Parsed::Request(request) if request.has("-hpswd") => {
                return self.wait_in(State::PasswordPrompt(request));
            }
            Parsed::Request(request) => return self.begin(request, context),
            Parsed::Text(text) => {
                context.console.print(&text);
                return self.finish_command(true, context);
            }
            Parsed::Invalid { reason, text } => {
                context.console.print(&text);
                // An unknown command could be a mistyped password, so leave it out of the event.
                let command = table::find(name).map_or("", |command| command.name);
                context
                    .console
                    .report(ToolEvent::failed(PROGRAM, command, reason));
            }
            Parsed::NotSimulated => {
                context.console.not_simulated(format!(
                    "HSM Dojo doesn't simulate {name} in key_mgmt_util. Nothing was sent to the \
                     cluster."
                ));
                context
                    .console
                    .report(ToolEvent::failed(PROGRAM, name, Reason::NotSimulated));
            }
        }
        self.finish_command(false, context)
    }

    fn begin(&mut self, request: Request, context: &mut Context) -> Outcome {
        match self.connections.longest_latency(&context.network) {
            0 => self.execute(request, Vec::new(), context),
            latency => self.wait_in(State::Working {
                request,
                due: context.network.clock.plus_micros(latency),
            }),
        }
    }

    /// Runs a command from the start, replaying `inputs`, until it finishes or needs more input.
    fn execute(
        &mut self,
        request: Request,
        inputs: Vec<RecordedResponse>,
        context: &mut Context,
    ) -> Outcome {
        self.refresh_connections(context);
        let result = match table::find(&request.command) {
            Some(command) => (command.run)(self, &request, &mut Replay::new(&inputs), context),
            None => Ok(String::new()),
        };

        match result {
            Ok(text) => {
                context.console.print(&text);
                self.finish_command(true, context)
            }
            Err(replay::Stop::Ended(failure)) => {
                failure.print(context.wording, context.console);
                let clues = [
                    failure.clue.map(|clue| *clue),
                    context.network.injected_fault(),
                ];
                let event = ToolEvent::failed(PROGRAM, &request.command, failure.reason);
                context
                    .console
                    .report(event.with_clues(clues.into_iter().flatten()));
                self.finish_command(false, context)
            }
            Err(replay::Stop::Waiting(need)) => self.wait_in(State::Replaying {
                request,
                inputs,
                need,
            }),
        }
    }

    /// Ends a command and returns to the prompt. In `singlecmd` mode, KMU instead runs the command
    /// queued after `loginHSM`, or exits if the last command failed or nothing is queued.
    fn finish_command(&mut self, succeeded: bool, context: &mut Context) -> Outcome {
        context.console.print("\n");
        let Some(words) = self.single_command.as_mut().map(std::mem::take) else {
            return Outcome::Running;
        };
        if !succeeded {
            return self.exit(1, CloseReason::Quit, context);
        }
        if words.is_empty() {
            return self.exit(0, CloseReason::Quit, context);
        }

        context
            .console
            .print_line(&format!("Command: {}", words.join(" ")));
        self.run_command(
            &words.iter().map(String::as_str).collect::<Vec<_>>(),
            context,
        )
    }

    fn exit(&mut self, status: i32, closing: CloseReason, context: &mut Context) -> Outcome {
        self.connections.close(closing, &mut context.network);
        context.console.report(ToolEvent::ProgramEnded {
            program: PROGRAM,
            status,
        });
        Outcome::Exited(status)
    }

    fn wait_in(&mut self, state: State) -> Outcome {
        self.state = state;
        Outcome::Running
    }
}
