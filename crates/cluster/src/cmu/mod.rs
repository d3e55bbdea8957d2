//! The CloudHSM Management Utility (CMU), `cloudhsm_mgmt_util`, as described in
//! `docs/reference/cmu.md`.
//!
//! [`Cmu`] is a state machine between a terminal and a cluster's HSMs. The caller passes each event
//! to [`Cmu::handle`], then calls [`Cmu::waiting`] to find out whether CMU needs a line, a file, a
//! timer, or a cryptographic job next. Each of those states can be saved, so it's safe to
//! interrupt, reload, or undo in the middle of a command.
//!
//! Every command is a [`CmuCommand`] in [`COMMANDS`], which defines its parameters, its prompts,
//! and what it does on each server. In global mode, a command runs on every configured server in
//! turn. In server mode, it runs on just one.
//!
//! CMU knows nothing about lessons or colors. It prints text and reports events through its
//! [`Context`].

mod approval_file;
mod commands;
mod config;
mod line;
mod run;
mod saved_form;
mod start;
mod table;
pub(crate) mod task;
mod wording;

pub(crate) use commands::{certificates::GET_CERT, encryption::ENABLE_E2E};
pub use config::parse as parse_config;
pub use config::{config_error, configured_hosts, configured_trust_anchors};
use dojo_base::{
    clock::LabTime,
    console::{Console, Prompt},
    crypto,
    crypto::Job,
    program::{Event, FileRequest, InputKind, Outcome, Waiting},
};
pub use line::password_argument;
pub use line::{Request, is_command, password_prompts, passwords};
use serde::{Deserialize, Serialize};
pub use table::{COMMANDS, CmuCommand, NAMES, Param, ParamKind, complete};
use task::{Bytes, Task, TaskInput, WaitsFor};

use crate::{
    assets::Certificates,
    client::{Connections, Network, Server},
    cloud::Cluster,
    hsm::{CloseReason, User},
    secret::Salt,
};

/// The program name that identifies CMU in events.
pub const PROGRAM: &str = "cloudhsm_mgmt_util";

/// The exit status after Ctrl-C (`docs/reference/README.md`, "Output and rules").
const INTERRUPTED: i32 = 130;

/// The external state that CMU can access while it handles an event.
pub struct Context<'a> {
    /// Access to the cluster and the simulated clock.
    pub network: Network<'a>,
    /// The lab's salt, used to hash passwords as soon as they're entered.
    pub salt: &'a Salt,
    /// The HSM certificates that `getCert` saves, or `None` until the front end has loaded them.
    pub certificates: Option<&'a Certificates>,
    /// The console that receives CMU's output and events.
    pub console: &'a mut Console,
}

/// A running CMU process. Create one with [`Default`], and send it [`Event::Started`] first.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(try_from = "saved_form::SavedForm")]
pub struct Cmu {
    #[serde(rename = "servers")]
    connections: Connections,
    state: State,
    /// The index of the selected server in server mode, or `None` in global mode.
    #[serde(rename = "alone")]
    server_mode: Option<usize>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "lowercase")]
#[allow(clippy::large_enum_variant, reason = "each CMU process has only one")]
pub(crate) enum State {
    /// Waiting for [`Event::Started`].
    #[default]
    New,
    /// Waiting for the contents of the configuration file.
    Configuring { path: String },
    /// Connecting to the server at index `next`. The attempt succeeds or fails at `due`.
    Connecting { next: usize, due: LabTime },
    /// Waiting during startup for the trust anchor file, which is needed to encrypt the session on
    /// the server at index `next`.
    Encrypting { next: usize },
    /// Waiting for a command at the main prompt.
    Ready,
    /// A command is in progress, and is suspended until the input in `waits_for` arrives.
    Running { task: Task, waits_for: WaitsFor },
}

impl Cmu {
    /// Handles `event`. Events that CMU isn't waiting for are ignored.
    ///
    /// The caller must not send [`Event::Time`] early, and must send [`Event::EndOfInput`] only at
    /// a prompt. [`Event::Bytes`] is always ignored: CMU reads lines at prompts, so a shell
    /// delivers piped input one line at a time.
    pub fn handle(&mut self, event: Event, context: &mut Context) -> Outcome {
        context.network.select(&self.connections);
        match event {
            Event::Started(arguments) => self.start(&arguments, context),
            Event::Line(line) => self.handle_line(&line, context),
            Event::EndOfInput => self.handle_end_of_input(context),
            Event::Time => self.handle_timer(context),
            Event::File(file) => self.handle_file(file.ok(), context),
            Event::Interrupt => {
                self.connections
                    .close(CloseReason::Lost, &mut context.network);
                Outcome::Exited(INTERRUPTED)
            }
            Event::Job(output) => self.handle_job(output, context),
            Event::Bytes(_) | Event::ChildrenExited(_) => Outcome::Running,
        }
    }

    /// Returns what CMU needs before it can continue.
    pub fn waiting(&self) -> Waiting {
        match &self.state {
            State::New => Waiting::Input,
            State::Configuring { path } => Waiting::File(FileRequest::Read { path: path.clone() }),
            State::Connecting { due, .. } => Waiting::Time(*due),
            State::Encrypting { next } => Waiting::File(self.trust_anchor_request(*next)),
            State::Ready => Waiting::Line(Prompt::command(wording::prompt(self.server_mode))),
            State::Running { task, waits_for } => match waits_for {
                WaitsFor::Confirm => Waiting::Line(Prompt::answer(wording::CONFIRM)),
                WaitsFor::Failure => Waiting::Line(Prompt::answer(wording::failure_prompt(
                    task.failure_prompt(),
                ))),
                WaitsFor::Latency { due } => Waiting::Time(*due),
                WaitsFor::Line {
                    prompt,
                    hidden: false,
                } => Waiting::Line(Prompt::answer(prompt)),
                WaitsFor::Line {
                    prompt,
                    hidden: true,
                } => Waiting::Line(Prompt::hidden(prompt)),
                WaitsFor::Read { path } => Waiting::File(FileRequest::Read { path: path.clone() }),
                WaitsFor::Write {
                    path,
                    bytes: Bytes(bytes),
                } => Waiting::File(FileRequest::Write {
                    path: path.clone(),
                    bytes: bytes.clone(),
                }),
                WaitsFor::Job(job) => Waiting::Job(Job::clone(job)),
            },
        }
    }

    /// Returns the kind of input the current prompt expects, or `None` if there's no prompt.
    pub fn input_kind(&self) -> Option<InputKind> {
        match &self.state {
            State::Ready => Some(InputKind::Command),
            State::Running { task, waits_for } => match waits_for {
                WaitsFor::Confirm => Some(InputKind::Confirm),
                WaitsFor::Failure => Some(task.failure_prompt().input_kind()),
                WaitsFor::Line { hidden: true, .. } => Some(InputKind::Hidden),
                WaitsFor::Line { hidden: false, .. } => Some(InputKind::Answer),
                WaitsFor::Latency { .. }
                | WaitsFor::Read { .. }
                | WaitsFor::Write { .. }
                | WaitsFor::Job(_) => None,
            },
            _ => None,
        }
    }

    /// Returns `true` if CMU is at the `Retry/rollBack/Ignore` prompt and has already deleted the
    /// user on another server, so rolling back would restore something.
    pub fn can_roll_back(&self) -> bool {
        match &self.state {
            State::Running { task, .. } => {
                self.input_kind() == Some(InputKind::Rollback) && !task.collected.is_empty()
            }
            _ => false,
        }
    }

    /// Returns each server's address and logged-in user, if any.
    pub fn logins<'a>(&'a self, cluster: &'a Cluster) -> Vec<(&'a str, Option<&'a User>)> {
        let login = |server: &'a Server| (server.hostname.as_str(), server.logged_in(cluster));
        self.servers().iter().map(login).collect()
    }

    /// Returns the name of the current mode: `limited` if any session is unencrypted, and otherwise
    /// `global` or `server` (`docs/reference/cmu.md` §4).
    pub fn mode(&self, cluster: &Cluster) -> &'static str {
        if self.connections.has_unencrypted_session(cluster) {
            "limited"
        } else if self.server_mode.is_some() {
            "server"
        } else {
            "global"
        }
    }

    /// Returns the configured servers. The list is empty until CMU has read its configuration file.
    pub fn servers(&self) -> &[Server] {
        self.connections.servers()
    }

    fn trust_anchor_request(&self, index: usize) -> FileRequest {
        FileRequest::Read {
            path: self.servers()[index].owner_cert_path.clone(),
        }
    }

    fn handle_line(&mut self, line: &str, context: &mut Context) -> Outcome {
        match self.take_state() {
            State::Ready => self.run_line(line, context),
            State::Running { task, waits_for } => {
                self.handle_answer(task, waits_for, line, context)
            }
            other => self.wait_in(other),
        }
    }

    /// Handles Ctrl-D or the end of piped input (`docs/reference/README.md`, "Output and rules").
    fn handle_end_of_input(&mut self, context: &mut Context) -> Outcome {
        match self.take_state() {
            State::Ready => self.quit(context),
            State::Running { task, waits_for } => self.cancel_prompt(task, waits_for, context),
            other => self.wait_in(other),
        }
    }

    fn handle_timer(&mut self, context: &mut Context) -> Outcome {
        match self.take_state() {
            State::Connecting { next, .. } => self.finish_connecting(next, context),
            State::Running {
                task,
                waits_for: WaitsFor::Latency { .. },
            } => self.proceed(task, context),
            other => self.wait_in(other),
        }
    }

    fn handle_file(&mut self, file: Option<Vec<u8>>, context: &mut Context) -> Outcome {
        match self.take_state() {
            State::Configuring { path } => self.load_config(&path, file, context),
            State::Encrypting { next } => self.encrypt_and_continue(next, file, context),
            State::Running {
                task,
                waits_for: WaitsFor::Read { .. } | WaitsFor::Write { .. },
            } => self.proceed(task.with_input(TaskInput::File(file.map(Bytes))), context),
            other => self.wait_in(other),
        }
    }

    fn handle_job(&mut self, output: crypto::JobOutput, context: &mut Context) -> Outcome {
        match self.take_state() {
            State::Running {
                task,
                waits_for: WaitsFor::Job(_),
            } => self.proceed(task.with_input(TaskInput::Job(output)), context),
            other => self.wait_in(other),
        }
    }

    /// Closes every session and exits (`docs/reference/cmu.md` §9.5).
    fn quit(&mut self, context: &mut Context) -> Outcome {
        context.console.print(wording::DISCONNECTING);
        self.connections
            .close(CloseReason::Quit, &mut context.network);
        Outcome::Exited(0)
    }

    fn take_state(&mut self) -> State {
        std::mem::replace(&mut self.state, State::Ready)
    }

    fn wait_in(&mut self, state: State) -> Outcome {
        self.state = state;
        Outcome::Running
    }
}

#[cfg(test)]
mod tests {
    use super::{commands::users, *};

    #[test]
    fn every_prompt_has_its_input_kind() {
        let input_kind = |state: State| {
            Cmu {
                state,
                ..Cmu::default()
            }
            .input_kind()
        };
        let running = |command: &'static CmuCommand, waits_for: WaitsFor| {
            input_kind(State::Running {
                task: Task::new(Request::bare(command)),
                waits_for,
            })
        };
        let line = |hidden: bool| WaitsFor::Line {
            prompt: String::new(),
            hidden,
        };

        let kinds = [
            input_kind(State::Ready),
            running(&users::CREATE_USER, line(true)),
            running(&users::CREATE_USER, WaitsFor::Confirm),
            running(&users::CREATE_USER, WaitsFor::Failure),
            running(&users::DELETE_USER, WaitsFor::Failure),
            running(&users::CREATE_USER, line(false)),
        ];
        use InputKind::{Answer, Command, Confirm, Hidden, Retry, Rollback};
        assert_eq!(
            kinds,
            [Command, Hidden, Confirm, Retry, Rollback, Answer].map(Some)
        );
    }
}
