//! A lesson as data: what is taught, what is to be reached, and what helps on the way.
//!
//! Authors write lessons as TOML with Markdown. The build script reads them (`loader`) and writes each as JSON, so
//! the app needs no parser for TOML and Markdown. The build script compiles this module too, so it depends on no other
//! module than `document`.

use serde::{Deserialize, Serialize};

use super::document::{Document, Inline};

/// One lesson.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Lesson {
    /// Stable name, part of its address.
    pub id: String,
    /// Title.
    pub title: String,
    /// One or two sentences.
    pub summary: String,
    /// How long it takes, in minutes.
    pub minutes: u32,
    /// For whom the lesson is.
    pub audience: String,
    /// Flavour of the machines: `linux` or `windows`.
    pub host: String,
    /// Preset of the world it starts in.
    pub world: String,
    /// Software of the client instance: `sdk-3`, `sdk-5` or `both`.
    pub client: String,
    /// The user and the password that the solutions choose, if they choose one.
    pub chooses: Option<(String, String)>,
    /// Changes to the world of the preset, in the order in which they are made.
    pub changes: Vec<Change>,
    /// The introduction.
    pub text: Document,
    /// What it is about besides the terminal: `audit` or `picture`. A front end with little room shows that.
    pub shows: Option<String>,
    /// What was wrong at the start of a drill, a sentence for each thing. It is said at the end.
    pub findings: Vec<Vec<Inline>>,
    /// Id of the lesson that follows.
    pub next: Option<String>,
    /// The steps in their usual order.
    pub steps: Vec<Step>,
    /// Digest of the events in the goals. Saved progress names these events by their indexes.
    pub goals: String,
    /// Situations other than the start of a step's solution. The first that fits counts.
    pub situations: Vec<Situation>,
    /// The coach's notes.
    pub coach: Vec<Note>,
}

/// A change to the world of a preset, at the start or during the lesson.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Change {
    /// Id of the step after which the change is made; `None` for the start.
    pub after: Option<String>,
    /// Id of the step that a planned fault belongs to. What is left of the fault ends when the step is reached.
    pub until: Option<String>,
    /// Address of the HSM that is changed; `None` for all.
    pub server: Option<String>,
    /// The change.
    pub what: WorldChange,
}

/// A kind of change. Only lines that were typed and a login elsewhere leave audit events.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum WorldChange {
    /// The HSM gets this fault, written as in saved state: `slow`, `drops done`,
    /// `fails createUser bob 1 user-exists` and so on; several with `; ` between them. `healthy` ends all faults.
    HasFault(String),
    /// A user exists on the HSM, or does not.
    HasUser {
        /// Type of the user.
        user_type: String,
        /// Name of the user.
        name: String,
        /// The state of the user.
        with: Condition,
    },
    /// The configurations of the tools on the client instance list exactly these addresses. Without any, that of
    /// CloudHSM CLI is as its package brings it.
    Lists(Vec<String>),
    /// The issuing certificate on the client instance is `missing`, or another one (`foreign`). The right one is in the
    /// user's home. One `to-install` is missing, and has the name there that today's pages give it.
    HasCertificate(String),
    /// The learner's home on the client instance has this file.
    HasFile {
        /// Name of the file.
        name: String,
        /// Its text.
        text: String,
    },
    /// Every quorum token has expired, and the HSM has removed it, because it needed the place.
    TokensExpired,
    /// Somebody else typed these lines into a shell of the client instance, one every 20 seconds.
    WasTyped(Vec<String>),
}

/// The state of a user on an HSM.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Condition {
    /// Has this password. A user who existed before keeps the id.
    Password(String),
    /// Has this number of failed logins.
    FailedLogins(u32),
    /// Does not exist.
    Absent,
    /// Is logged in, on a session of somebody else.
    Elsewhere,
    /// Has registered this public key for quorum.
    QuorumKey(String),
}

/// One step of a lesson.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Step {
    /// Stable name; progress is kept under it.
    pub id: String,
    /// Title.
    pub title: String,
    /// The step may be left out.
    pub optional: bool,
    /// Why the step cannot be undone on real hardware, if it cannot.
    pub irreversible: Option<String>,
    /// Its text.
    pub text: Document,
    /// What its text adds in some states only, in the order in which it is shown.
    pub asides: Vec<Aside>,
    /// What the step asks the learner to find out: `users`, `audit` or `picture`. A front end does not show it.
    pub conceals: Vec<String>,
    /// The learner says when the step is done. What is missing is shown only then.
    pub by_word: bool,
    /// Hints, from a nudge to the command itself. One that does not hold is left out.
    pub hints: Vec<Aside>,
    /// Lines to type that reach the goal.
    pub solution: Vec<String>,
    /// Its goal.
    pub goal: Goal,
}

/// A part of a text, or a hint, that is shown only while it holds.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Aside {
    /// When it holds. Has facts only.
    pub when: Goal,
    /// Its text.
    pub text: Document,
}

/// A situation of the learner while a step is current, and the way out of it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Situation {
    /// Stable name.
    pub id: String,
    /// Ids of the steps in which it counts; empty for all.
    pub steps: Vec<String>,
    /// When the learner is in it. Has facts only.
    pub when: Goal,
    /// The hint that explains it.
    pub text: Document,
    /// Lines to type that lead out of it. `^D` is that key; the learner replaces `<YourPassword>`. Empty if no line
    /// in this terminal leads further.
    pub way: Vec<String>,
}

/// A note of the coach.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Note {
    /// Stable name.
    pub id: String,
    /// When it is said. Its events are those of the last input.
    pub when: Goal,
    /// Its text.
    pub text: Document,
    /// What the mistake teaches, as a sentence for the end of the lesson; `None` if it is no mistake.
    pub teaches: Option<String>,
    /// No line leads further. The learner is offered undo and reset.
    pub dead_end: bool,
    /// It names the true cause, so other notes on mistakes are not said with it.
    pub overrides: bool,
}

/// A condition over facts and events.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Goal {
    /// All of these.
    AllOf(Vec<Goal>),
    /// Any of these.
    AnyOf(Vec<Goal>),
    /// None of these.
    NoneOf(Vec<Goal>),
    /// A fact that holds now.
    Holds(Fact),
    /// An event that has happened.
    Happened(EventPattern),
    /// A goal with the sentence that says why it is not reached.
    Worded(Box<Goal>, Vec<Inline>),
}

/// A property of the world or of the terminal.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Fact {
    /// State of the cluster, in the words of the API.
    ClusterState(String),
    /// A user of this type exists.
    UserIs {
        /// Name of the user.
        name: String,
        /// Type of the user.
        user_type: String,
        /// On which servers.
        on: Quantifier,
    },
    /// No HSM has a user with another name than these, apart from the appliance user.
    NoOtherUsers(Vec<String>),
    /// A user is locked out.
    LockedOut {
        /// Name of the user.
        name: String,
        /// On which servers.
        on: Quantifier,
    },
    /// A user has at least this number of failed logins.
    Failures {
        /// Name of the user.
        name: String,
        /// How many times.
        least: u32,
        /// On which servers.
        on: Quantifier,
    },
    /// There are at least this number of officers who are not locked out.
    Officers {
        /// How many.
        least: u32,
        /// On which servers.
        on: Quantifier,
    },
    /// An officer is logged in, from this terminal or from anywhere else.
    OfficerLoggedIn(Quantifier),
    /// The HSMs of the cluster hold the same `users` (names and types), with the same `ids`, or with the same
    /// `passwords`.
    ServersAgree {
        /// What they agree in.
        what: String,
        /// Name of the users that are compared; `None` for all.
        name: Option<String>,
    },
    /// The configuration of the utility on the client instance lists exactly the HSMs of the cluster.
    Configured,
    /// The configuration of CloudHSM CLI lists an HSM of the cluster, and names the right trust anchor.
    CliConfigured,
    /// The issuing certificate on the client instance is the one of the cluster.
    CertificateRight,
    /// The file at this path of the client instance is the issuing certificate of the cluster.
    TrustAnchor(String),
    /// A folder of the client instance, or one in it, has a copy of a file of that machine.
    Copied {
        /// Path of the file.
        path: String,
        /// Path of the folder.
        folder: String,
    },
    /// A file of the client instance has lines, and each of them has this text.
    LinesSaved(String),
    /// The client instance has a file with this text.
    FileWith {
        /// Name of the file in the learner's home; `None` for any file.
        name: Option<String>,
        /// The text; empty for any.
        text: String,
        /// Name of another file there that has not been written since this one; `None` for none.
        newer: Option<String>,
    },
    /// No HSM of the cluster has a fault.
    EachHealthy,
    /// The HSM at this address has this planned fault, in the words of the change that planned it.
    Planned {
        /// The fault.
        fault: String,
        /// The address.
        at: String,
    },
    /// The utility of the terminal has HSMs of the cluster among its servers.
    Connected(Quantifier),
    /// The server at this address has this number, as texts fill it in.
    ServerNumber {
        /// The address.
        at: String,
        /// The number.
        number: String,
    },
    /// The question of the terminal offers a roll-back that would restore a user.
    Restorable,
    /// The topmost program of the terminal.
    TopProgram(String),
    /// The machine on which the terminal is: `laptop` or `instance`.
    StandsOn(String),
    /// The full path of the current folder of the shell.
    InFolder(String),
    /// What the terminal waits for: `command`, `hidden`, `confirm`, `retry`, `host-key`, `rest` for the next line of a
    /// command of the shell, or `input` for what a program such as `cat` reads.
    WaitsFor(String),
    /// The mode of the terminal's utility: `global`, `server` or `limited`.
    Mode(String),
    /// Somebody is logged in on every server of the terminal's utility.
    LoggedIn,
    /// An officer is logged in on servers of the terminal's utility.
    OfficerHere(Quantifier),
    /// This user is logged in on HSMs, and not by the terminal's utility.
    LoggedInElsewhere {
        /// Name of the user.
        name: String,
        /// Type of the user.
        user_type: String,
        /// On which HSMs.
        on: Quantifier,
    },
    /// This user is logged in on servers of the terminal's utility.
    LoggedInAs {
        /// Name of the user.
        name: String,
        /// Type of the user.
        user_type: String,
        /// On which of the utility's servers.
        on: Quantifier,
    },
    /// A user has this password.
    PasswordIs {
        /// Name of the user.
        name: String,
        /// The password.
        password: String,
        /// On which servers.
        on: Quantifier,
    },
    /// A user has registered a public key.
    KeyRegistered {
        /// Name of the user.
        name: String,
        /// What the key is for: `quorum`, or `login` for a second factor.
        purpose: String,
        /// Name of the file in the learner's home on the client instance that has this key; `None` for any key.
        file: Option<String>,
        /// On which servers.
        on: Quantifier,
    },
    /// A quorum service needs this number of approvals.
    MValue {
        /// Number of the service.
        service: u16,
        /// The number of approvals.
        value: u32,
        /// On which servers.
        on: Quantifier,
    },
    /// Every HSM knows the keys of as many officers as a quorum needs.
    EnoughApprovers,
    /// A file of the client instance is named like a public key, and has a private one.
    PrivateKeyAsPublic,
    /// This terminal has a quorum token on every server.
    HasToken {
        /// Number of its service.
        service: u16,
        /// The number of officers who have approved it, at least.
        approvals: usize,
    },
    /// A user has, on some server, a password in angle brackets, as manuals write a placeholder.
    PasswordIsPlaceholder {
        /// Name of the user.
        name: String,
    },
}

/// The servers on which a fact must hold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Quantifier {
    /// On every server.
    Everywhere,
    /// On at least one server.
    Somewhere,
    /// On the server at this address.
    At(String),
}

/// The source of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Stream {
    /// The tools.
    Keyboard,
    /// The audit log of a device.
    AuditLog,
}

/// A pattern for events: the fields that must agree.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct EventPattern {
    /// The source.
    pub stream: Stream,
    /// The name of the event.
    pub name: String,
    /// Id of a step. The event counts only after the step was reached.
    pub after: Option<String>,
    /// Names and values of the fields, as text.
    pub fields: Vec<(String, String)>,
}

/// Lessons are compared by id, because comparing their contents would be slow.
impl PartialEq for Lesson {
    fn eq(&self, other: &Self) -> bool {
        self.id == other.id
    }
}

/// Notes are compared by id.
impl PartialEq for Note {
    fn eq(&self, other: &Self) -> bool {
        self.id == other.id
    }
}

impl Goal {
    /// Returns the events of the goal, in the order in which they are written.
    pub fn event_patterns(&self) -> Vec<&EventPattern> {
        match self {
            Self::AllOf(goals) | Self::AnyOf(goals) | Self::NoneOf(goals) => {
                goals.iter().flat_map(Self::event_patterns).collect()
            }
            Self::Holds(_) => Vec::new(),
            Self::Happened(pattern) => vec![pattern],
            Self::Worded(goal, _) => goal.event_patterns(),
        }
    }
}
