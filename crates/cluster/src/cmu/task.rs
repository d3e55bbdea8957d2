//! The state of a running command: the input it has received so far, and what it's waiting for.
//!
//! A command has one function for each [`Stage`]. When a function needs input, it returns early.
//! Once the input arrives, the function is [replayed](replay): called again from the start with all
//! of its stage's input. Data that a later stage needs goes in [`Task::collected`].
//!
//! A function can signal failure in these ways:
//!
//! | Stage | Return value | Error is printed and reported by | What happens next |
//! | --- | --- | --- | --- |
//! | On a server | `Err(error)` | The `run` module | The failure prompt, or else the next server |
//! | Any other | `Err(error)` | The `run` module | The command stops |
//! | On a server | [`Next::Failed`] | The function | The next server |
//! | Any | [`Next::Stop`] | The function, using `commands::reject` | The command stops |
//!
//! A [`Run::Once`] command has no server stages. If a server rejects one of its operations, it
//! calls `Cmu::fail` and then stops.

use std::fmt;

use dojo_base::{
    clock::LabTime,
    crypto::Job,
    event::{Clue, EventOrigin},
    program::InputKind,
    reason::Reason,
    replay::{self, Need, Replay},
};
use serde::{
    Deserialize, Deserializer, Serialize, Serializer,
    de::{SeqAccess, Visitor, value::SeqAccessDeserializer},
};

use super::{
    Context, PROGRAM, Request,
    table::{FailurePrompt, Run},
    wording,
};
use crate::{
    client::{Connections, Server},
    hsm::{Hsm, HsmError, Operation, Reply, User, UserType},
    hsm_text,
    secret::Secret,
};

/// A CMU command in progress, with everything needed to resume it after it waits for input.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Task {
    pub request: Request,
    pub stage: Stage,
    /// The input lines, files, and job results received so far, oldest first. Input received during
    /// the password stage or a server stage is dropped when that stage ends.
    #[serde(rename = "answers")]
    pub inputs: Vec<TaskInput>,
    /// The number of entries at the start of `inputs` that belong to earlier stages.
    #[serde(rename = "earlier_answers")]
    pub earlier_inputs: usize,
    /// Data gathered from the servers so far, for `rollBack` or a later stage.
    pub collected: Vec<Collected>,
    /// Whether the command has failed on any server.
    pub failed: bool,
    /// Why the latest server failed, if that's reported only when the command ends.
    #[serde(skip)]
    pub clue: Option<Clue>,
    /// Whether the current server's simulated network delay has already passed.
    pub waited: bool,
}

/// The stages of a command, in execution order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Stage {
    /// The stage that prompts for the password if the command line has `-hpswd`.
    Password,
    /// The stage for checks that don't need a server, such as reading input files. It comes before
    /// the CAUTION box.
    Prepare,
    /// The stage after the CAUTION box and the header line, but before the first server. A
    /// [`Run::Once`] command does its work here.
    Before,
    /// The stage that runs on the server with this index, after any simulated network delay.
    Server(usize),
    /// The final stage, which runs after the command has visited every target server.
    After,
}

/// What a suspended command needs in order to continue.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum WaitsFor {
    /// Waiting for an answer to the confirmation prompt that follows the CAUTION box.
    Confirm,
    /// Waiting for the user to choose what to do after a server fails, such as retry or ignore.
    Failure,
    /// Waiting for a slow server's response, which arrives at `due`.
    Latency { due: LabTime },
    /// Waiting for a line of input at a command-specific prompt. If `hidden` is set, the line isn't
    /// echoed and is stored as a [`Secret`].
    Line { prompt: String, hidden: bool },
    /// Waiting for the contents of the file at `path`.
    Read { path: String },
    /// Waiting for `bytes` to be written to the file at `path`.
    Write { path: String, bytes: Bytes },
    /// A cryptographic job to run. The command continues with its output.
    Job(Box<Job>),
}

impl From<Need> for WaitsFor {
    fn from(need: Need) -> Self {
        match need {
            Need::Line(prompt) => Self::Line {
                prompt,
                hidden: false,
            },
            Need::Read(path) => Self::Read { path },
            Need::Digest { .. } => unreachable!("no CMU command requests a file digest"),
            Need::Write { path, bytes } => Self::Write {
                path,
                bytes: Bytes(bytes.0),
            },
            Need::Job(job) => Self::Job(Box::new(job)),
        }
    }
}

/// A line, file, or other input that's saved so a command's stage can rerun from the start.
pub(crate) type TaskInput = replay::RecordedResponse<Recorded, Bytes>;

/// A CMU-specific value that a running command saves for when its stage reruns. Lines, files, and
/// cryptographic job results are saved in their own `RecordedResponse` variants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Recorded {
    /// A password entered at a prompt that doesn't echo input.
    Secret(Secret),
    /// The result of a step that must not be repeated when the stage reruns, such as an HSM's
    /// response.
    #[serde(rename = "kept")]
    Cached(Bytes),
}

/// Why a stage function returned early: it either needs input or has failed.
pub(super) type Stop = replay::Stop<CommandError>;

impl From<CommandError> for Stop {
    fn from(error: CommandError) -> Self {
        Self::Ended(error)
    }
}

impl From<HsmError> for Stop {
    fn from(error: HsmError) -> Self {
        Self::Ended(error.into())
    }
}

/// Bytes that serialize as a string if they're valid UTF-8, and as a list of numbers otherwise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Bytes(pub Vec<u8>);

impl AsRef<[u8]> for Bytes {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

impl Serialize for Bytes {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match str::from_utf8(&self.0) {
            Ok(text) => serializer.serialize_str(text),
            Err(_) => self.0.serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for Bytes {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(BytesVisitor)
    }
}

struct BytesVisitor;

impl<'de> Visitor<'de> for BytesVisitor {
    type Value = Bytes;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a string or a list of bytes")
    }

    fn visit_str<E>(self, text: &str) -> Result<Bytes, E> {
        Ok(Bytes(text.as_bytes().to_vec()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, list: A) -> Result<Bytes, A::Error> {
        Vec::deserialize(SeqAccessDeserializer::new(list)).map(Bytes)
    }
}

/// An item that a command collected from one server, tagged with that server's index.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Collected {
    pub server: usize,
    pub item: Item,
}

/// Data from a server that a command keeps for a later stage or for `rollBack`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Item {
    /// A copy of the user that `deleteUser` deleted, kept so that `rollBack` can restore it.
    User(User),
    /// Raw bytes, such as one server's part of an output file. The parts are combined and written
    /// after the last server.
    Bytes(Bytes),
}

impl Collected {
    /// Returns the collected bytes, or an empty slice if a user was collected instead.
    pub(crate) fn bytes(&self) -> &[u8] {
        match &self.item {
            Item::Bytes(Bytes(bytes)) => bytes,
            Item::User(_) => &[],
        }
    }
}

/// What CMU should do after calling a stage function.
#[derive(Debug)]
pub(super) enum Next {
    /// The stage succeeded, so move on to the next one.
    Done,
    /// The command failed on this server and has already printed the error.
    Failed,
    /// Suspend the command until a prompt is answered or a file, cryptographic job, or server is
    /// ready.
    Wait(WaitsFor),
    /// Skip all remaining stages. The command has already printed the reason.
    Stop,
    /// Exit CMU with this status.
    Exit(i32),
}

/// Why CMU or an HSM rejected a command.
#[derive(Debug)]
pub(super) struct CommandError {
    /// The stable ID that lessons use to match this error, such as `user-missing`
    /// (`docs/reference/errors.md` §4).
    pub id: Reason,
    /// The message to print. If the failure is on a server, CMU prints the command name first.
    pub reason: String,
    pub clue: Option<Clue>,
}

impl From<HsmError> for CommandError {
    fn from(error: HsmError) -> Self {
        let reason = match error {
            HsmError::PasswordLength => wording::PASSWORD_LENGTH,
            other => hsm_text::error_text(other),
        };
        Self {
            id: error.reason(),
            reason: reason.to_owned(),
            clue: None,
        }
    }
}

impl CommandError {
    /// Replaces the error's ID with a more specific one (`docs/reference/errors.md` §4).
    pub(crate) fn with_id(self, id: Reason) -> Self {
        Self { id, ..self }
    }
}

impl Task {
    pub(crate) fn new(request: Request) -> Self {
        Self {
            request,
            stage: Stage::Password,
            inputs: Vec::new(),
            earlier_inputs: 0,
            collected: Vec::new(),
            failed: false,
            clue: None,
            waited: false,
        }
    }

    /// Starts `stage`, or restarts it if it's already the current stage. If the outgoing stage is
    /// the password stage or a server stage, its input is discarded.
    pub(crate) fn enter(&mut self, stage: Stage) {
        if matches!(self.stage, Stage::Password | Stage::Server(_)) {
            self.inputs.truncate(self.earlier_inputs);
        }
        self.earlier_inputs = self.inputs.len();
        self.stage = stage;
        self.waited = false;
    }

    /// Returns the input received during the current stage.
    pub(crate) fn stage_inputs(&self) -> &[TaskInput] {
        &self.inputs[self.earlier_inputs..]
    }

    /// Returns a cursor for reading the current stage's recorded input from the beginning.
    pub(crate) fn replay(&self) -> Replay<'_, TaskInput> {
        Replay::new(self.stage_inputs())
    }

    /// Returns one entry per file operation so far, in order: the file's contents for a read, or an
    /// empty slice for a write.
    pub(crate) fn files(&self) -> Vec<&[u8]> {
        self.inputs
            .iter()
            .filter_map(TaskInput::file)
            .flatten()
            .collect()
    }

    pub(crate) fn with_input(mut self, input: TaskInput) -> Self {
        self.inputs.push(input);
        self
    }

    pub(super) fn failure_prompt(&self) -> FailurePrompt {
        match &self.request.command.run {
            Run::Servers(stages) => stages.failure_prompt,
            Run::Once(_) => FailurePrompt::None,
        }
    }
}

/// The server that a command is currently running on.
pub(super) struct Target<'a> {
    /// The server's index, which is also the number that CMU prints for it.
    pub index: usize,
    /// Whether CMU is in server mode, in which commands run only on this server.
    pub server_mode: bool,
    pub connections: &'a mut Connections,
}

impl Target<'_> {
    pub(super) fn server(&self) -> &Server {
        &self.connections.servers()[self.index]
    }

    /// Returns `true` if this is the command's first target server. Use this to print a notice only
    /// once per command.
    pub(super) fn is_first(&self) -> bool {
        self.server_mode || self.index == 0
    }

    pub(super) fn perform(
        &mut self,
        operation: &Operation,
        context: &mut Context,
    ) -> Result<Reply, HsmError> {
        self.connections
            .perform(self.index, operation, &mut context.network)
    }

    /// Contacts the server for a read-only `command` and returns its HSM for the caller to inspect.
    pub(super) fn read<'n>(
        &mut self,
        command: &str,
        context: &'n mut Context,
    ) -> Result<&'n Hsm, HsmError> {
        self.connections
            .read(self.index, command, &mut context.network)
    }

    /// Looks up a user directly in the simulator's state. This doesn't contact the server, so it
    /// takes no simulated time and doesn't trigger faults.
    pub(crate) fn peek_user<'n>(
        &self,
        user_type: UserType,
        name: &str,
        context: &'n Context,
    ) -> Option<&'n User> {
        context
            .network
            .cluster()
            .hsm_at(&self.server().hostname)?
            .user(user_type, name)
    }

    /// Returns the program, user, and HSM that an event from this server is attributed to.
    pub(super) fn origin(&self, context: &Context) -> EventOrigin {
        let server = self.server();
        let username = server
            .logged_in(context.network.cluster())
            .map_or("", User::name)
            .to_owned();
        EventOrigin {
            program: PROGRAM,
            by: username,
            address: server.hostname.clone(),
            alone: self.server_mode,
            single: false,
        }
    }

    /// Checks that a user is logged in. If `officer_only` is set, the user must be a crypto
    /// officer.
    ///
    /// This contacts the server, so a simulated fault can make it fail. Faults that are limited to
    /// a particular command don't apply, because no command name is sent.
    pub(super) fn require_login(
        &mut self,
        officer_only: bool,
        context: &mut Context,
    ) -> Result<(), HsmError> {
        self.read("", context)?;
        self.connections
            .require_login(self.index, officer_only, &mut context.network)
    }
}

/// An answer to the confirmation prompt after the CAUTION box (`docs/reference/cmu.md` §6.3).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ConfirmAnswer {
    Yes,
    No,
    Invalid,
}

impl ConfirmAnswer {
    pub(super) fn parse(line: &str) -> Self {
        match line.trim_matches(' ') {
            "y" => Self::Yes,
            "n" => Self::No,
            _ => Self::Invalid,
        }
    }

    pub(crate) const fn event_name(self) -> &'static str {
        match self {
            Self::Yes => "y",
            Self::No => "n",
            Self::Invalid => "invalid",
        }
    }
}

/// An answer to the prompt that follows a failure on a server (`docs/reference/cmu.md` §6.4).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FailureAnswer {
    Retry,
    Ignore,
    Abort,
    RollBack,
}

impl FailureAnswer {
    pub(crate) const fn event_name(self) -> &'static str {
        match self {
            Self::Retry => "r",
            Self::Ignore => "i",
            Self::Abort => "a",
            Self::RollBack => "b",
        }
    }
}

impl FailurePrompt {
    pub(super) const fn input_kind(self) -> InputKind {
        match self {
            Self::RetryRollBackIgnore => InputKind::Rollback,
            Self::None | Self::RetryIgnoreAbort => InputKind::Retry,
        }
    }

    /// Parses the user's one-letter answer. Returns `None` if it isn't among this prompt's choices.
    pub(super) fn parse(self, line: &str) -> Option<FailureAnswer> {
        match (line.trim_matches(' '), self) {
            ("R" | "r", _) => Some(FailureAnswer::Retry),
            ("I" | "i", _) => Some(FailureAnswer::Ignore),
            ("B" | "b", Self::RetryRollBackIgnore) => Some(FailureAnswer::RollBack),
            ("A" | "a", Self::RetryIgnoreAbort) => Some(FailureAnswer::Abort),
            _ => None,
        }
    }
}
