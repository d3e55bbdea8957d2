//! CloudHSM CLI, the command line tool of Client SDK 5: a state machine between a terminal and the HSMs of a cluster.
//!
//! `table` has all commands, and `arguments` parses their lines. `start` finds the cluster, `commands` carries a
//! command out on all HSMs at once, and `reply` words the answer as JSON. Every prompt, file and wait is a position
//! that can be saved. The tool knows no lesson and no colour. Sources: `docs/reference/cloudhsm-cli.md`, and
//! `docs/reference/cloudhsm-cli-keys.md` for `keys`, `mtls` and `links`.

mod client_errors;
mod commands;
mod config;
mod environment;
mod given;
mod help;
mod keys;
mod later;
pub mod line;
mod links;
mod mtls;
mod reply;
mod request;
mod start;
pub mod table;
mod token_sign;

pub use config::{Config, NO_ADDRESS, configured_hosts};
use dojo_base::{
    arguments,
    arguments::{CommandSpec, EarlyExit, Name},
    bytes::Bytes,
    clock::LabTime,
    console::{Console, Effect, Prompt, output_hiding},
    crypto,
    event::ToolEvent,
    program::{Event, FileRequest, InputKind, Outcome, Waiting},
    replay::Need,
    saved,
    versions::ClientSdk,
};
pub use environment::{Environment, PIN, ROLE};
use given::{Given, Replay, Stop};
pub use keys::attributes;
pub use later::{named_config, other_cluster};
pub use links::{CLIENT_FILES, SEVERAL_CLUSTERS};
use links::{Link, Others};
use reply::Refusal;
pub use reply::role_word;
use request::Request;
pub use request::{Action, OPTIONS_LATER, Role};
use serde::{Deserialize, Serialize};
use table::ROOT;

use crate::{
    client::{Connections, Network, Server},
    cloud::Cluster,
    hsm::{Closing, User},
    secret::{Salt, Secret},
};

/// The name under which events speak of this program.
pub const PROGRAM: &str = "cloudhsm-cli";

/// The prompt of interactive mode (`docs/reference/cloudhsm-cli.md` 3.1).
const PROMPT: &str = "aws-cloudhsm > ";

/// Exit status after an interrupt (`docs/reference/README.md`, "Words and checks").
const INTERRUPTED: i32 = 130;

/// What the tool reaches while it handles one event.
pub struct Context<'a> {
    /// The cluster, the time, and the process that runs the tool.
    pub network: Network<'a>,
    /// The release of the tool.
    pub version: ClientSdk,
    /// Salt of the lab, for secrets.
    pub salt: &'a Salt,
    /// Path of the configuration that is read if the arguments name none.
    pub config: &'a str,
    /// The environment variables of the tool.
    pub environment: &'a Environment,
    /// Where output and events go.
    pub console: &'a mut Console,
}

/// A running tool.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct CloudhsmCli {
    #[serde(rename = "servers")]
    connections: Connections,
    state: State,
    /// It was started for one command, and ends after it.
    single: bool,
    /// The number of logins that were tried. It decides which HSM checks the next password first.
    logins: usize,
    /// The cluster of `connections`.
    #[serde(default, skip_serializing_if = "Link::is_default")]
    link: Link,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    others: Others,
    /// The id of the cluster that was named at the start.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    named: Option<String>,
    /// With several clusters, the prompt names the user and the cluster after a login.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    prompt: Option<String>,
}

/// What the tool is doing.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum State {
    /// It has not been started.
    #[default]
    New,
    /// Wants its configuration file. A single command is carried out after the start.
    Configuring { path: String, then: Option<Request> },
    /// Connecting to the cluster; the outcome is known at `due`.
    Connecting {
        trust_anchor: String,
        due: LabTime,
        then: Option<Request>,
    },
    /// Wants the trust anchor, to encrypt its sessions.
    Encrypting {
        trust_anchor: String,
        then: Option<Request>,
    },
    /// Wants the other files of its configuration, or a job about them.
    Starting {
        then: Option<Request>,
        given: Vec<Given>,
        wants: Need,
    },
    /// At the prompt of interactive mode.
    Ready,
    /// Wants the rest of a command whose last line has ended with a backslash.
    Continuing(String),
    /// Asks for the password of a command.
    Asking {
        request: Request,
        entries: Vec<Secret>,
    },
    /// Waits for the slowest HSM.
    Working { request: Request, due: LabTime },
    /// In the middle of a command that needs more: with what it was given so far.
    Replaying {
        request: Request,
        given: Vec<Given>,
        wants: Need,
    },
}

impl CloudhsmCli {
    /// Handles one event. An event that the tool does not wait for changes nothing. Time comes only when it is due.
    pub fn handle(&mut self, event: Event, context: &mut Context) -> Outcome {
        context.network.select(&self.connections);
        match event {
            Event::Started(arguments) => self.start(&arguments, context),
            Event::Line(line) => self.line(&line, context),
            Event::EndOfInput => self.end_of_input(context),
            Event::Time => self.time(context),
            Event::File(file) => self.file(file.ok(), context),
            Event::Interrupt => self.end(INTERRUPTED, Closing::Lost, context),
            Event::Job(answer) => self.job(answer, context),
            Event::Bytes(_) | Event::ProgramsEnded(_) => Outcome::Running,
        }
    }

    /// Returns what the tool waits for.
    pub fn waiting(&self) -> Waiting {
        let read = |path: &String| Waiting::File(FileRequest::Read { path: path.clone() });
        match &self.state {
            State::New => Waiting::Input,
            State::Configuring { path, .. } => read(path),
            State::Encrypting { trust_anchor, .. } => read(trust_anchor),
            State::Connecting { due, .. } | State::Working { due, .. } => Waiting::Time(*due),
            State::Ready => {
                Waiting::Line(Prompt::command(self.prompt.as_deref().unwrap_or(PROMPT)))
            }
            State::Continuing(_) => Waiting::Line(Prompt::answer("")),
            State::Asking { request, entries } => {
                Waiting::Line(Prompt::hidden(request.prompt(entries.len())))
            }
            State::Starting { wants, .. } | State::Replaying { wants, .. } => wants.clone().into(),
        }
    }

    /// Returns what the current prompt asks for, or `None` if there's no prompt.
    pub fn input_kind(&self) -> Option<InputKind> {
        match self.state {
            State::Ready => Some(InputKind::Command),
            State::Continuing(_) => Some(InputKind::Rest),
            State::Asking { .. } => Some(InputKind::Hidden),
            State::Replaying {
                wants: Need::Line(_),
                ..
            } => Some(InputKind::Answer),
            _ => None,
        }
    }

    /// Returns the servers that it connects to.
    pub fn servers(&self) -> &[Server] {
        self.connections.servers()
    }

    /// Returns who is logged in on each HSM that it is connected to, by address.
    pub fn logins<'a>(&'a self, cluster: &'a Cluster) -> Vec<(&'a str, Option<&'a User>)> {
        let login = |server: &'a Server| (server.hostname.as_str(), server.logged_in(cluster));
        self.connections
            .servers()
            .iter()
            .filter(|server| server.is_connected(cluster))
            .map(login)
            .collect()
    }

    fn line(&mut self, line: &str, context: &mut Context) -> Outcome {
        match std::mem::replace(&mut self.state, State::Ready) {
            State::Ready => self.command(line, context),
            State::Continuing(start) => self.command(&(start + line), context),
            State::Asking {
                request,
                mut entries,
            } => {
                // The terminal does not echo the Enter of a hidden entry, so the tool moves to the next line itself.
                context.console.print("\n");
                entries.push(Secret::new(context.salt, line));
                self.ask(request, entries, context)
            }
            State::Replaying {
                request,
                given,
                wants: Need::Line(_),
            } => self.carry_on(request, given, Given::Line(line.to_owned()), context),
            other => self.stay(other),
        }
    }

    /// Takes a line of interactive mode.
    fn command(&mut self, line: &str, context: &mut Context) -> Outcome {
        if let Some(start) = line::continued(line) {
            return self.stay(State::Continuing(start.to_owned()));
        }
        let words = match line::words(line) {
            Ok(words) if words.is_empty() => return Outcome::Running,
            Ok(words) => words,
            Err(error) => {
                context.console.error(&format!("{error}\n"));
                context
                    .console
                    .report(ToolEvent::refused(PROGRAM, "", "usage"));
                return Outcome::Running;
            }
        };
        match parse(
            &ROOT,
            &words,
            Name::Hidden,
            &line::password_texts(line),
            context,
        ) {
            Ok(Some(request)) if request.action == Action::Quit => self.quit(0, context),
            Ok(Some(request)) => self.begin(request, context),
            Ok(None) | Err(_) => Outcome::Running,
        }
    }

    /// Turns to the cluster of a command, and goes on with it.
    fn begin(&mut self, request: Request, context: &mut Context) -> Outcome {
        match self.choose(request.cluster_id(), context) {
            Ok(()) => self.ask(request, Vec::new(), context),
            Err(refusal) => self.finish(&request, Err(refusal), context),
        }
    }

    /// Asks for the password of a command as often as it wants it, and then carries the command out.
    fn ask(
        &mut self,
        mut request: Request,
        entries: Vec<Secret>,
        context: &mut Context,
    ) -> Outcome {
        if request.password.is_none() && entries.len() < request.action.entries() {
            return self.stay(State::Asking { request, entries });
        }
        if entries.windows(2).any(|pair| pair[0] != pair[1]) {
            return self.finish(&request, Err(Refusal::mismatch()), context);
        }
        request.password = request.password.or(entries.into_iter().next());
        match self.connections.longest_latency(&context.network) {
            0 => self.carry_out(request, Vec::new(), context),
            latency => self.stay(State::Working {
                request,
                due: context.network.clock.plus_micros(latency),
            }),
        }
    }

    /// Carries a command out, up to what it needs next.
    fn carry_out(
        &mut self,
        request: Request,
        mut given: Vec<Given>,
        context: &mut Context,
    ) -> Outcome {
        let mut replay = Replay::new(&given);
        let outcome = self.run(&request, &mut replay, context);
        let kept = replay.into_kept();
        given.extend(kept);
        match outcome {
            Ok(answer) => self.finish(&request, Ok(answer), context),
            Err(Stop::Ended(refusal)) => self.finish(&request, Err(refusal), context),
            Err(Stop::Waits(wants)) => self.stay(State::Replaying {
                request,
                given,
                wants,
            }),
        }
    }

    fn carry_on(
        &mut self,
        request: Request,
        mut given: Vec<Given>,
        next: Given,
        context: &mut Context,
    ) -> Outcome {
        given.push(next);
        self.carry_out(request, given, context)
    }

    /// Prints the answer to a command. A tool for one command ends.
    fn finish(
        &mut self,
        request: &Request,
        outcome: Result<String, Refusal>,
        context: &mut Context,
    ) -> Outcome {
        let status = i32::from(outcome.is_err());
        match outcome {
            Ok(answer) => context.console.line(&answer),
            Err(refusal) => {
                context
                    .console
                    .report(request.refused(PROGRAM, &refusal, context.network.cluster));
                context.console.line(&reply::failure(&refusal));
                context.console.explain(refusal.notice);
            }
        }
        if !self.others.is_empty() {
            // It stays with the cluster of this command where none was named at the start.
            _ = self.choose(None, context);
            self.prompt = self
                .connections
                .user(context.network.cluster)
                .map(|user| format!("{}@{} > ", user.name().to_ascii_lowercase(), self.link.id));
        }
        if self.single {
            self.quit(status, context)
        } else {
            Outcome::Running
        }
    }

    /// The end of a pipe, or Ctrl-D. At a password it gives the command up.
    fn end_of_input(&mut self, context: &mut Context) -> Outcome {
        match std::mem::replace(&mut self.state, State::Ready) {
            State::Ready => self.quit(0, context),
            State::Continuing(_)
            | State::Asking { .. }
            | State::Replaying {
                wants: Need::Line(_),
                ..
            } => {
                context.console.print("\n");
                if self.single {
                    self.quit(1, context)
                } else {
                    Outcome::Running
                }
            }
            other => self.stay(other),
        }
    }

    /// Continues when the time has come for which it waits.
    fn time(&mut self, context: &mut Context) -> Outcome {
        match std::mem::replace(&mut self.state, State::Ready) {
            State::Connecting {
                trust_anchor, then, ..
            } => self.stay(State::Encrypting { trust_anchor, then }),
            State::Working { request, .. } => self.carry_out(request, Vec::new(), context),
            other => self.stay(other),
        }
    }

    fn file(&mut self, file: Option<Vec<u8>>, context: &mut Context) -> Outcome {
        match std::mem::replace(&mut self.state, State::Ready) {
            State::Configuring { path, then } => self.configured(&path, file, then, context),
            State::Encrypting { trust_anchor, then } => {
                self.link.trust_anchor = trust_anchor;
                self.go_on_starting(then, vec![Given::File(file.map(Bytes))], context)
            }
            State::Starting {
                then,
                mut given,
                wants: Need::Read(_),
            } => {
                given.push(Given::File(file.map(Bytes)));
                self.go_on_starting(then, given, context)
            }
            State::Replaying {
                request,
                given,
                wants: Need::Read(_) | Need::Write { .. },
            } => self.carry_on(request, given, Given::File(file.map(Bytes)), context),
            State::Replaying {
                request,
                given,
                wants: Need::Digest { .. },
            } => self.carry_on(request, given, Given::Digest(file.map(Bytes)), context),
            other => self.stay(other),
        }
    }

    fn job(&mut self, answer: crypto::JobOutput, context: &mut Context) -> Outcome {
        match std::mem::replace(&mut self.state, State::Ready) {
            State::Replaying {
                request,
                given,
                wants: Need::Job(_),
            } => match answer.next_job() {
                Some(job) => self.stay(State::Replaying {
                    request,
                    given,
                    wants: Need::Job(job),
                }),
                None => self.carry_on(request, given, Given::Job(answer), context),
            },
            State::Starting {
                then,
                mut given,
                wants: Need::Job(_),
            } => {
                given.push(Given::Job(answer));
                self.go_on_starting(then, given, context)
            }
            other => self.stay(other),
        }
    }

    /// Closes all sessions and ends the tool. It prints nothing (`docs/reference/cloudhsm-cli.md` 3.3).
    fn quit(&mut self, status: i32, context: &mut Context) -> Outcome {
        self.end(status, Closing::Quit, context)
    }

    fn end(&mut self, status: i32, closing: Closing, context: &mut Context) -> Outcome {
        // What has not started has not ended.
        if matches!(
            self.state,
            State::Ready
                | State::Continuing(_)
                | State::Asking { .. }
                | State::Working { .. }
                | State::Replaying { .. }
        ) {
            context.console.report(ToolEvent::ProgramEnded {
                program: PROGRAM,
                status,
            });
        }
        self.close(closing, context);
        Outcome::Ended(status)
    }

    fn close(&mut self, closing: Closing, context: &mut Context) {
        self.with_each(context, |cli, context| {
            cli.connections.close(closing, &mut context.network)
        });
    }

    fn stay(&mut self, state: State) -> Outcome {
        self.state = state;
        Outcome::Running
    }
}

/// Parses the words of a command, and prints what the parser answers by itself. Returns no request for interactive
/// mode, and the exit status where there is nothing to do. An error may repeat one of the `passwords`.
fn parse(
    root: &'static CommandSpec,
    words: &[String],
    name: Name,
    passwords: &[String],
    context: &mut Context,
) -> Result<Option<Request>, i32> {
    let early_exit = |EarlyExit { text, status }, context: &mut Context| {
        if status == 0 {
            let (older, newer) = help::LATER_SERVICES;
            context
                .console
                .print(&if context.version >= ClientSdk::V5_17 {
                    text.replace(older, newer)
                } else {
                    text
                });
        } else {
            context.console.ask(Effect::PrintError(output_hiding(
                &text,
                passwords.iter().map(String::as_str),
            )));
            // No command of this tool has capitals. Most commands of CMU have.
            let has_capitals = words
                .first()
                .is_some_and(|word| word.contains(char::is_uppercase));
            let reason = if has_capitals {
                "wrong-capitals"
            } else {
                "usage"
            };
            context.console.report(ToolEvent::refused(
                PROGRAM,
                &command_of(root, words),
                reason,
            ));
        }
        status
    };
    let (global, words) = later::take_global(words).map_err(|exit| early_exit(exit, context))?;
    let at_prompt = matches!(name, Name::Hidden);
    if at_prompt && global.has("config") {
        return Err(not_yet(
            &format!("{} --config", command_of(root, &words)),
            context,
        ));
    }
    let matches = arguments::parse(root, &words, name).map_err(|exit| early_exit(exit, context))?;
    if matches.command() == "interactive" {
        return Ok(None);
    }
    let mut request =
        Request::new(&matches, context.salt).map_err(|name| not_yet(&name, context))?;
    request.options.extend(
        global
            .get("cluster-id")
            .map(|id| ("cluster-id".to_owned(), id.to_owned())),
    );
    Ok(Some(request))
}

/// Says that a command or an option is not simulated, and returns the exit status.
fn not_yet(name: &str, context: &mut Context) -> i32 {
    context.console.not_simulated(format!(
        "HSM Dojo doesn't simulate {name} in CloudHSM CLI. Nothing was sent to the cluster."
    ));
    context
        .console
        .report(ToolEvent::refused(PROGRAM, name, "not-yet"));
    1
}

/// Returns the words at the beginning of a line that name a command.
fn command_of(root: &CommandSpec, words: &[String]) -> String {
    let (mut command, mut known) = (root, Vec::new());
    for word in words {
        let Some(next) = command.find(word) else {
            break;
        };
        command = next;
        known.push(next.name);
    }
    known.join(" ")
}
