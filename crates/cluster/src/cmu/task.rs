//! A command in the middle of its run: what it has been given so far, and what it waits for.
//!
//! A command is a few functions, one for each [`Stage`]. Each is [replayed](replay) with the answers of its
//! stage. What is for a later stage is put into [`Task::collected`].
//!
//! A command that does not succeed says so in one of these ways:
//!
//! | where | its function returns | who prints and reports why | what follows |
//! | --- | --- | --- | --- |
//! | on a server | `Err(refusal)` | `run` | the question of the command, if it has one, or the next server |
//! | elsewhere | `Err(refusal)` | `run` | the command ends |
//! | on a server | [`Next::Failed`] | the function | the next server |
//! | anywhere | [`Next::Stop`] | the function, by `commands::stop` | the command ends |
//!
//! `Run::Once` has no server of its own. Its function calls `Cmu::fail` for what a server refuses, and stops.

use std::fmt;

use dojo_base::{
    clock::LabTime,
    crypto::Job,
    program::InputKind,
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
    client::{Connections, EventOrigin, Server},
    hsm::{Hsm, HsmError, Operation, Reply, User, UserType},
    hsm_text,
    secret::Secret,
};

/// A command with its progress.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Task {
    pub request: Request,
    pub stage: Stage,
    /// The answers so far, oldest first. Answers on a server are dropped when the next stage begins.
    pub answers: Vec<Given>,
    /// Number of answers from earlier stages.
    pub earlier_answers: usize,
    /// What it has from the servers so far, for rollBack and for what follows the last server.
    pub collected: Vec<Collected>,
    /// It has failed on a server.
    pub failed: bool,
    /// The latency of the present server has passed.
    pub waited: bool,
}

/// How far a command has come. The stages are in their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Stage {
    /// The hidden entries of `-hpswd`.
    Password,
    /// Before the CAUTION box and its question: what can be refused without a server, such as a file that cannot be
    /// read.
    Prepare,
    /// After the answer to the CAUTION box and after the opening line, before the first server. A command that runs
    /// once runs here.
    Before,
    /// On this server, once its latency has passed.
    Server(usize),
    /// After the last server.
    After,
}

/// What a command waits for.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum WaitsFor {
    /// The answer at `Do you want to continue(y/n)?`.
    Confirm,
    /// The answer after a failure on a server: `Retry/Ignore/Abort?(R/I/A):` or `Retry/rollBack/Ignore?(R/B/I):`.
    Failure,
    /// The answer of a slow server, which comes at `due`.
    Latency { due: LabTime },
    /// A line at a prompt of the command's own. A hidden one is not echoed, and is kept as a secret.
    Line { prompt: String, hidden: bool },
    /// The bytes of a file.
    Read { path: String },
    /// The write of these bytes to a file.
    Write { path: String, bytes: Bytes },
    /// The answer to a cryptographic job.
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
            Need::Digest { .. } => unreachable!("no CMU command asks for the digest of a file"),
            Need::Write { path, bytes } => Self::Write {
                path,
                bytes: Bytes(bytes.0),
            },
            Need::Job(job) => Self::Job(Box::new(job)),
        }
    }
}

pub(super) type Given = replay::Given<Remembered, Bytes>;

/// What CMU records in addition to the usual answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Remembered {
    /// A line that was entered at a hidden prompt.
    Secret(Secret),
    /// The result of something that must not be done twice, such as an HSM's reply.
    Kept(Bytes),
}

/// Why a command does not go on.
pub(super) type Stop = replay::Stop<Refusal>;

impl From<Refusal> for Stop {
    fn from(refusal: Refusal) -> Self {
        Self::Ended(refusal)
    }
}

impl From<HsmError> for Stop {
    fn from(error: HsmError) -> Self {
        Self::Ended(error.into())
    }
}

/// Bytes, such as those of a file. They are saved as a text where they are one, or else as a list of numbers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Bytes(pub Vec<u8>);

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

/// What a command has from one server.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Collected {
    pub server: usize,
    pub item: Item,
}

/// Something from a server.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Item {
    /// A user that the command has deleted there.
    User(User),
    /// Bytes, such as a part of a file that is written after the last server.
    Bytes(Bytes),
}

impl Collected {
    /// Returns the bytes from a server; none where it has given a user.
    pub fn bytes(&self) -> &[u8] {
        match &self.item {
            Item::Bytes(Bytes(bytes)) => bytes,
            Item::User(_) => &[],
        }
    }
}

/// What follows from one call of a command's function.
#[derive(Debug)]
pub(super) enum Next {
    /// The stage is done; on a server the command has succeeded.
    Done,
    /// The command has not succeeded on this server, and has said so.
    Failed,
    /// The utility asks a question of its own, or waits for a server.
    Wait(WaitsFor),
    /// The command stops; it has said why. What follows the last server is left out.
    Stop,
    /// The utility ends with this status.
    Exit(i32),
}

/// Why a command failed on one server: the id of the situation (`docs/reference/errors.md` 4) and the text after
/// `failed: `.
#[derive(Debug)]
pub(super) struct Refusal {
    pub id: &'static str,
    pub reason: String,
}

impl From<HsmError> for Refusal {
    fn from(error: HsmError) -> Self {
        let reason = match error {
            HsmError::PasswordLength => wording::PASSWORD_LENGTH,
            other => hsm_text::error_text(other),
        };
        Self {
            id: error.id(),
            reason: reason.to_owned(),
        }
    }
}

impl Refusal {
    /// Returns the same refusal under the id of a closer situation (`docs/reference/errors.md` 4).
    pub fn called(self, id: &'static str) -> Self {
        Self { id, ..self }
    }
}

impl Task {
    pub fn new(request: Request) -> Self {
        Self {
            request,
            stage: Stage::Password,
            answers: Vec::new(),
            earlier_answers: 0,
            collected: Vec::new(),
            failed: false,
            waited: false,
        }
    }

    /// Moves to a stage, or to the same one again.
    pub fn enter(&mut self, stage: Stage) {
        if matches!(self.stage, Stage::Password | Stage::Server(_)) {
            self.answers.truncate(self.earlier_answers);
        }
        self.earlier_answers = self.answers.len();
        self.stage = stage;
        self.waited = false;
    }

    /// Returns the answers of the present stage.
    pub fn stage_answers(&self) -> &[Given] {
        &self.answers[self.earlier_answers..]
    }

    /// Begins a call of the function of the present stage.
    pub fn replay(&self) -> Replay<'_, Given> {
        Replay::new(self.stage_answers())
    }

    /// Returns the bytes of the files that it was given, in their order.
    pub fn files(&self) -> Vec<&[u8]> {
        self.answers
            .iter()
            .filter_map(Given::file)
            .flatten()
            .collect()
    }

    pub fn with(mut self, answer: Given) -> Self {
        self.answers.push(answer);
        self
    }

    /// Returns what a failure of the command asks.
    pub fn failure_prompt(&self) -> FailurePrompt {
        match &self.request.command.run {
            Run::Servers(servers) => servers.failure,
            Run::Once(_) => FailurePrompt::None,
        }
    }
}

/// One of the servers that a command runs on, with the connection to it.
pub(super) struct Target<'a> {
    /// Number of the server.
    pub index: usize,
    /// The utility is in server mode.
    pub server_mode: bool,
    pub connections: &'a mut Connections,
}

impl Target<'_> {
    pub fn server(&self) -> &Server {
        &self.connections.servers()[self.index]
    }

    /// Returns true for the first server that a command runs on, where a notice about the whole command belongs.
    pub fn is_first(&self) -> bool {
        self.server_mode || self.index == 0
    }

    pub fn perform(
        &mut self,
        operation: &Operation,
        context: &mut Context,
    ) -> Result<Reply, HsmError> {
        self.connections
            .perform(self.index, operation, &mut context.network)
    }

    /// Reads from the server for a command.
    pub fn read<'n>(
        &mut self,
        command: &str,
        context: &'n mut Context,
    ) -> Result<&'n Hsm, HsmError> {
        self.connections
            .read(self.index, command, &mut context.network)
    }

    /// Returns a user as the simulator knows it, for what is noted about an operation. The utility does not ask the
    /// server for it, so no fault has an effect and no time passes.
    pub fn known_user<'n>(
        &self,
        user_type: UserType,
        name: &str,
        context: &'n Context,
    ) -> Option<&'n User> {
        context
            .network
            .cluster
            .at(&self.server().hostname)?
            .user(user_type, name)
    }

    /// Returns who is logged in on the server, and its address, for what is noted about an operation.
    pub fn origin(&self, context: &Context) -> EventOrigin {
        let server = self.server();
        let by = server
            .logged_in(context.network.cluster)
            .map_or("", User::name)
            .to_owned();
        EventOrigin {
            program: PROGRAM,
            by,
            address: server.hostname.clone(),
            alone: self.server_mode,
            single: false,
        }
    }

    /// Refuses if no user, or no officer, is logged in. The server is asked for that, so its faults have an effect, but
    /// not one that is planned for a command.
    pub fn require_login(&mut self, officer: bool, context: &mut Context) -> Result<(), HsmError> {
        self.read("", context)?;
        self.connections
            .require_login(self.index, officer, &mut context.network)
    }
}

/// The answer at `Do you want to continue(y/n)?` (`docs/reference/cmu.md` 6.3).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ConfirmAnswer {
    Yes,
    No,
    Invalid,
}

impl ConfirmAnswer {
    pub fn parse(line: &str) -> Self {
        match line.trim_matches(' ') {
            "y" => Self::Yes,
            "n" => Self::No,
            _ => Self::Invalid,
        }
    }

    /// Returns the word by which events name the answer.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Yes => "y",
            Self::No => "n",
            Self::Invalid => "invalid",
        }
    }
}

/// The answer after a failure on one server (`docs/reference/cmu.md` 6.4).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FailureAnswer {
    Retry,
    Ignore,
    Abort,
    RollBack,
}

impl FailureAnswer {
    /// Returns the word by which events name the answer.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Retry => "r",
            Self::Ignore => "i",
            Self::Abort => "a",
            Self::RollBack => "b",
        }
    }
}

impl FailurePrompt {
    pub const fn input_kind(self) -> InputKind {
        match self {
            Self::RetryRollBackIgnore => InputKind::Rollback,
            Self::None | Self::RetryIgnoreAbort => InputKind::Retry,
        }
    }

    /// Parses the answer; `None` for one that the question does not offer.
    pub fn parse(self, line: &str) -> Option<FailureAnswer> {
        match (line.trim_matches(' '), self) {
            ("R" | "r", _) => Some(FailureAnswer::Retry),
            ("I" | "i", _) => Some(FailureAnswer::Ignore),
            ("B" | "b", Self::RetryRollBackIgnore) => Some(FailureAnswer::RollBack),
            ("A" | "a", Self::RetryIgnoreAbort) => Some(FailureAnswer::Abort),
            _ => None,
        }
    }
}
