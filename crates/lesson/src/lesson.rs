//! A lesson as data: what is taught, what is to be reached, and what helps on the way.

use serde::{Deserialize, Serialize};

use crate::{CertificateProblem, Document, Goal, Inline, Scene, Stage};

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
    /// Software of the client instance: `sdk-3`, `sdk-5`, `both` or `none`.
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
    /// The issuing certificate on the client instance has this problem.
    HasCertificate(CertificateProblem),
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
    /// These stages of cluster setup are completed, in order.
    Road(Vec<Stage>),
    /// The HSMs have a key: `NUMBERS LABEL OWNER`, followed by attributes as CloudHSM CLI writes them, `shared=NAME`
    /// and `quorum=2`. The numbers are `aes-1` to `aes-3`, `secret-1`, `rsa-1`, `ec-1` or `ec-2`. A pair also has a
    /// public key, `LABEL-public`.
    HasKey(String),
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

impl Lesson {
    /// Returns a step by its id.
    pub fn step(&self, id: &str) -> Option<&Step> {
        self.steps.iter().find(|step| step.id == id)
    }

    /// Returns a note of the coach by its id.
    pub fn note(&self, id: &str) -> Option<&Note> {
        self.coach.iter().find(|note| note.id == id)
    }

    /// Returns true if a step or a note asks for what was printed.
    pub fn reads_output(&self) -> bool {
        let goals = self
            .steps
            .iter()
            .map(|step| &step.goal)
            .chain(self.coach.iter().map(|note| &note.when));
        goals
            .flat_map(Goal::event_patterns)
            .any(|pattern| pattern.name == "printed")
    }

    /// Returns true for a step that is reached only when the learner says that it is done. Otherwise the end of the
    /// lesson would give away that nothing else is wrong.
    pub fn ends_by_word(&self, step: &Step) -> bool {
        step.by_word && self.steps.last().is_some_and(|last| last.id == step.id)
    }

    /// Returns true if somebody else types lines, at the start or later. Any program may run for that.
    pub fn has_typed_lines(&self) -> bool {
        self.changes
            .iter()
            .any(|change| matches!(change.what, WorldChange::WasTyped(_)))
    }

    /// Returns the situation of a terminal while this step is current.
    pub fn situation(&self, step: &Step, scene: &dyn Scene) -> Option<&Situation> {
        let matters = |situation: &&Situation| {
            situation.steps.is_empty() || situation.steps.contains(&step.id)
        };
        self.situations
            .iter()
            .filter(matters)
            .find(|situation| situation.when.is_reached(scene, &|_| false))
    }
}
