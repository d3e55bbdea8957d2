//! The Key Management Utility, `key_mgmt_util`: a state machine between a terminal and the client daemon, which reaches
//! all HSMs of a cluster.
//!
//! `table` has the commands and reads their lines, `session` and `keys` carry them out, and `wording` prints. A command
//! is [replayed](dojo_base::replay). Source: `docs/reference/kmu.md`.

mod generate;
mod keys;
mod session;
pub mod table;
mod wording;

use dojo_base::{
    bytes::Bytes,
    clock::LabTime,
    console::{Console, Prompt},
    event::ToolEvent,
    program::{Event, InputKind, Outcome, Waiting},
    replay::{self, Given, Need},
};
use serde::{Deserialize, Serialize};
use table::{Parsed, Request};
use wording::Failure;

pub use crate::client::Daemon;
use crate::{
    client::{Connections, Network, Server},
    cloud::Cluster,
    hsm::{Closing, User},
    secret::{Salt, Secret},
};

/// The name under which events speak of this program.
pub const PROGRAM: &str = "key_mgmt_util";

/// Exit status without the daemon (`docs/reference/kmu.md` 3).
const NO_DAEMON: i32 = 255;

/// Exit status after an interrupt (`docs/reference/README.md`, "Words and checks").
const INTERRUPTED: i32 = 130;

/// What the utility reaches while it handles one event.
pub struct Context<'a> {
    /// The cluster, the time, and the process that runs the utility.
    pub network: Network<'a>,
    /// The state of the client daemon.
    pub daemon: Daemon,
    /// Salt of the lab, for secrets.
    pub salt: &'a Salt,
    /// Where output and events go.
    pub console: &'a mut Console,
}

/// A running utility.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Kmu {
    #[serde(rename = "servers")]
    connections: Connections,
    state: State,
    /// The words of the command after the login of `singlecmd`; none once that has begun. `None` at the prompt.
    single: Option<Vec<String>>,
    /// The number of logins that were tried. It decides which HSM checks the next password first.
    logins: usize,
    /// Who is logged in. The daemon logs this user in on an HSM that comes later.
    login: Option<(String, Secret)>,
}

/// What the utility is doing.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum State {
    /// It has not been started.
    #[default]
    New,
    /// At its prompt.
    Ready,
    /// Asks for the password of a login.
    Asking(Request),
    /// Waits for the slowest HSM.
    Working { request: Request, due: LabTime },
    /// In the middle of a command that needs more: with what it was given so far.
    Replaying {
        request: Request,
        given: Vec<Given>,
        wants: Need,
    },
}

type Replay<'a> = replay::Replay<'a, Given>;

/// What a command prints, or why it does not go on.
type Answer = Result<String, replay::Stop<Failure>>;

impl Kmu {
    /// Handles one event. An event that the utility does not wait for changes nothing.
    pub fn handle(&mut self, event: Event, context: &mut Context) -> Outcome {
        match (std::mem::replace(&mut self.state, State::Ready), event) {
            (_, Event::Interrupt) => self.end(INTERRUPTED, Closing::Lost, context),
            (State::New, Event::Started(arguments)) => self.start(&arguments, context),
            (State::Ready, Event::Line(line)) => {
                self.command(&line.split_whitespace().collect::<Vec<_>>(), context)
            }
            (State::Ready, Event::EndOfInput) => self.end(0, Closing::Quit, context),
            (State::Asking(request), Event::Line(line)) => {
                // The terminal does not echo the Enter of a hidden entry.
                context.console.print("\n");
                self.begin(
                    Request {
                        password: Some(Secret::new(context.salt, &line)),
                        ..request
                    },
                    context,
                )
            }
            (
                State::Asking(_)
                | State::Replaying {
                    wants: Need::Line(_),
                    ..
                },
                Event::EndOfInput,
            ) => {
                context.console.print("\n");
                self.go_on(false, context)
            }
            (State::Working { request, .. }, Event::Time) => {
                self.carry_out(request, Vec::new(), context)
            }
            (
                State::Replaying {
                    request,
                    mut given,
                    wants,
                },
                event,
            ) => {
                given.push(match (&wants, event) {
                    (Need::Line(_), Event::Line(line)) => Given::Line(line),
                    (
                        Need::Read(_) | Need::Digest { .. } | Need::Write { .. },
                        Event::File(file),
                    ) => Given::File(file.ok().map(Bytes)),
                    (Need::Job(_), Event::Job(output)) => match output.next_job() {
                        Some(job) => {
                            return self.stay(State::Replaying {
                                request,
                                given,
                                wants: Need::Job(job),
                            });
                        }
                        None => Given::Job(output),
                    },
                    _ => {
                        return self.stay(State::Replaying {
                            request,
                            given,
                            wants,
                        });
                    }
                });
                self.carry_out(request, given, context)
            }
            (state, _) => self.stay(state),
        }
    }

    /// Returns what the utility waits for.
    pub fn waiting(&self) -> Waiting {
        match &self.state {
            State::New => Waiting::Input,
            State::Ready => Waiting::Line(Prompt::command(wording::PROMPT)),
            State::Asking(_) => Waiting::Line(Prompt::hidden(wording::ENTER_PASSWORD)),
            State::Working { due, .. } => Waiting::Time(*due),
            State::Replaying { wants, .. } => wants.clone().into(),
        }
    }

    /// Returns what the current prompt asks for, or `None` if there's no prompt.
    pub fn input_kind(&self) -> Option<InputKind> {
        match self.state {
            State::Ready => Some(InputKind::Command),
            State::Asking(_) => Some(InputKind::Hidden),
            State::Replaying {
                wants: Need::Line(_),
                ..
            } => Some(InputKind::Answer),
            _ => None,
        }
    }

    /// Returns the HSMs that the daemon knows.
    pub fn servers(&self) -> &[Server] {
        self.connections.servers()
    }

    /// Returns who is logged in on each HSM that it is connected to, by address.
    pub fn logins<'a>(&'a self, cluster: &'a Cluster) -> Vec<(&'a str, Option<&'a User>)> {
        let login = |server: &'a Server| (server.hostname.as_str(), server.logged_in(cluster));
        self.servers()
            .iter()
            .filter(|server| server.is_connected(cluster))
            .map(login)
            .collect()
    }

    fn start(&mut self, arguments: &[String], context: &mut Context) -> Outcome {
        if context.daemon == Daemon::Connected {
            self.connect(context);
        }
        if self.connections.connected().is_empty() {
            context.console.print(wording::NO_DAEMON);
            context
                .console
                .report(ToolEvent::refused(PROGRAM, "", "no-daemon"));
            return Outcome::Ended(NO_DAEMON);
        }
        context
            .console
            .report(ToolEvent::ProgramStarted { program: PROGRAM });
        let Some((_, words)) = arguments
            .split_first()
            .filter(|(first, _)| *first == "singlecmd")
        else {
            return self.go_on(true, context);
        };
        let (first, rest) = table::split_login(words);
        self.single = Some(rest.to_vec());
        self.command(
            &first.iter().map(String::as_str).collect::<Vec<_>>(),
            context,
        )
    }

    fn command(&mut self, words: &[&str], context: &mut Context) -> Outcome {
        let name = words.first().copied().unwrap_or_default();
        match table::parse(words, context.salt) {
            Parsed::Request(request) if request.command == "exit" => {
                return self.end(0, Closing::Quit, context);
            }
            Parsed::Request(request) if request.has("-hpswd") => {
                return self.stay(State::Asking(request));
            }
            Parsed::Request(request) => return self.begin(request, context),
            Parsed::Text(text) => {
                context.console.print(&text);
                return self.go_on(true, context);
            }
            Parsed::Wrong(reason, text) => {
                context.console.print(&text);
                // A word that is no command may be a password.
                context.console.report(ToolEvent::refused(
                    PROGRAM,
                    table::find(name).map_or("", |it| it.name),
                    reason,
                ));
            }
            Parsed::NotSimulated => {
                context.console.not_simulated(format!(
                    "HSM Dojo doesn't simulate {name} in key_mgmt_util. Nothing was sent to the cluster."
                ));
                context
                    .console
                    .report(ToolEvent::refused(PROGRAM, name, "not-yet"));
            }
        }
        self.go_on(false, context)
    }

    fn begin(&mut self, request: Request, context: &mut Context) -> Outcome {
        match self.connections.longest_latency(&context.network) {
            0 => self.carry_out(request, Vec::new(), context),
            latency => self.stay(State::Working {
                request,
                due: context.network.clock.plus_micros(latency),
            }),
        }
    }

    /// Carries a command out, up to what it needs next.
    fn carry_out(&mut self, request: Request, given: Vec<Given>, context: &mut Context) -> Outcome {
        self.connect(context);
        let run = table::find(&request.command).map(|command| command.run);
        let answer = run.map_or(Ok(String::new()), |run| {
            run(self, &request, &mut Replay::new(&given), context)
        });
        match answer {
            Ok(text) => {
                context.console.print(&text);
                self.go_on(true, context)
            }
            Err(replay::Stop::Ended(failure)) => {
                context.console.print(&failure.text);
                context.console.report(ToolEvent::refused(
                    PROGRAM,
                    &request.command,
                    failure.reason,
                ));
                self.go_on(false, context)
            }
            Err(replay::Stop::Waits(wants)) => self.stay(State::Replaying {
                request,
                given,
                wants,
            }),
        }
    }

    /// Goes to the prompt after a command, or to what is left of `singlecmd`.
    fn go_on(&mut self, has_succeeded: bool, context: &mut Context) -> Outcome {
        context.console.print("\n");
        match self.single.as_mut().map(std::mem::take) {
            None => Outcome::Running,
            Some(words) if words.is_empty() || !has_succeeded => {
                self.end(i32::from(!has_succeeded), Closing::Quit, context)
            }
            Some(words) => {
                context
                    .console
                    .line(&format!("Command: {}", words.join(" ")));
                self.command(
                    &words.iter().map(String::as_str).collect::<Vec<_>>(),
                    context,
                )
            }
        }
    }

    fn end(&mut self, status: i32, closing: Closing, context: &mut Context) -> Outcome {
        self.connections.close(closing, &mut context.network);
        context.console.report(ToolEvent::ProgramEnded {
            program: PROGRAM,
            status,
        });
        Outcome::Ended(status)
    }

    fn stay(&mut self, state: State) -> Outcome {
        self.state = state;
        Outcome::Running
    }
}
