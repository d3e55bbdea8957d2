//! The deserialized, unvalidated form of a lesson file.
//!
//! The doc comments on the types that derive `JsonSchema` become the descriptions in
//! `static/lesson.schema.json` and `docs/lesson-reference.md`, so they're written for lesson
//! authors.

use std::{collections::BTreeMap, fmt, ops::Deref};

use serde::Deserialize;

use super::{
    questions::{RawQuestion, RawStepQuestion},
    unaided::{RawEarlierGoal, RawUnaided},
};

/// A value with its position in the file. This wraps [`toml::Spanned`] so that this crate can
/// implement `JsonSchema` for it.
#[derive(Clone, Deserialize)]
#[serde(transparent)]
pub(super) struct Spanned<T>(toml::Spanned<T>);

impl<T> Spanned<T> {
    /// Gives a derived `value` this value's position, so that its errors are reported there.
    pub(super) fn with<U>(&self, value: U) -> Spanned<U> {
        Spanned(toml::Spanned::new(self.span(), value))
    }
}

impl<T> Deref for Spanned<T> {
    type Target = toml::Spanned<T>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

/// An HSM Dojo lesson. For a full guide, see docs/lesson-format.md.
#[derive(Deserialize)]
#[cfg_attr(
    any(test, feature = "schema"),
    derive(schemars::JsonSchema),
    schemars(title = "Lesson")
)]
#[serde(deny_unknown_fields)]
pub(super) struct RawLesson {
    /// The format version: 2, or 1 for a file without per-host overrides.
    #[allow(dead_code, reason = "the loader reads this field before deserializing")]
    pub format: u32,
    /// A short identifier, such as `unlock-bob`.
    pub id: Spanned<String>,
    /// For a built-in lesson, the revision that new attempts begin at.
    #[serde(default)]
    pub revision: u32,
    /// The title that learners see.
    pub title: Spanned<String>,
    /// One or two sentences about what the lesson covers.
    pub summary: Spanned<String>,
    /// The estimated duration.
    pub minutes: u32,
    /// Who the lesson is for.
    pub audience: Spanned<String>,
    /// The operating system of both machines: `linux` or `windows`.
    pub host: Spanned<String>,
    /// The starting preset, such as `single`. `big` isn't allowed.
    pub world: Spanned<String>,
    /// The software on the client instance: `sdk-3` (CMU, the default), `sdk-5` (CloudHSM CLI),
    /// `both`, or `none`. The presets that have a cluster from 2026, such as `active-cluster`,
    /// always have CloudHSM CLI.
    #[serde(default = "default_client")]
    pub client: Spanned<String>,
    /// The password that a solution sets, so that "Show me" can tell the learner.
    pub chooses: Option<RawChoice>,
    /// The logins to show with every step.
    #[serde(default)]
    pub credentials: Vec<RawCredential>,
    /// Changes to the preset, applied in order.
    #[serde(default)]
    pub changes: Vec<Spanned<RawChange>>,
    /// The introduction.
    pub text: Spanned<String>,
    /// The tab to open first and in projector view: `audit`, `picture` (the diagram), or `trust`
    /// (before activation). The default is Users or Keys, or Commands if the first step hides that
    /// tab.
    pub shows: Option<Spanned<String>>,
    /// A list of what was wrong, shown after completion. Until then, the Diagram, Trust, Users, and
    /// Keys tabs are hidden.
    #[serde(default)]
    pub findings: Vec<Spanned<String>>,
    /// A list of points to remember, shown after completion.
    #[serde(default)]
    pub recap: Vec<Spanned<String>>,
    /// The steps that an expert would take to find the problem, shown after completion.
    #[serde(default)]
    pub diagnosis: Vec<Spanned<String>>,
    /// The error message that a troubleshooting scenario starts with.
    pub symptom: Option<Spanned<String>>,
    /// If `true`, offers the readiness review, and shows its conclusion at the end. For an inactive
    /// cluster, the web app shows that only if a fix takes a new cluster.
    #[serde(default)]
    pub review: bool,
    /// Deprecated. This field has no effect.
    #[serde(default)]
    pub prerequisites: Vec<Spanned<String>>,
    /// The ID of the built-in lesson to suggest next.
    pub next: Option<Spanned<String>>,
    /// For a CMU lesson, the ID of the equivalent built-in CloudHSM CLI lesson.
    pub current_tool_version: Option<Spanned<String>>,
    /// The built-in coach notes and situations to include, by ID or by group.
    #[serde(default)]
    pub shared: Vec<Spanned<String>>,
    /// Turns on the damage check, and lists any intended damage, such as `user old_app`.
    pub intends: Option<Vec<Spanned<String>>>,
    /// Like `intends`, for damage that must be repaired by the end.
    #[serde(default)]
    pub intends_temporarily: Vec<Spanned<String>>,
    /// If `true`, turns on the damage check and includes the readiness review and lost credentials.
    #[serde(default)]
    pub damage_uses_review: bool,
    /// The lesson's steps, in order.
    pub steps: Vec<RawStep>,
    /// States in which a step's solution won't work.
    #[serde(default)]
    pub situations: Vec<RawSituation>,
    /// Notes that respond to what the learner enters.
    #[serde(default)]
    pub coach: Vec<RawNote>,
    /// Tests of other paths through the lesson.
    #[serde(default)]
    pub routes: Vec<Spanned<RawRoute>>,
    /// Ungraded questions that follow the lesson.
    #[serde(default)]
    pub questions: Vec<RawQuestion>,
    /// A version that gives the learner only a ticket.
    pub unaided: Option<RawUnaided>,
}

impl RawLesson {
    /// Iterates over the IDs of the steps and their checkpoints.
    pub(crate) fn progress_ids(&self) -> impl Iterator<Item = &Spanned<String>> {
        self.steps.iter().flat_map(|step| {
            let checkpoints = step.checkpoints.iter().map(|checkpoint| &checkpoint.id);
            [&step.id].into_iter().chain(checkpoints)
        })
    }
}

fn default_client() -> Spanned<String> {
    Spanned(toml::Spanned::new(0..0, "sdk-3".to_owned()))
}

/// Situations, coach notes, and key pairs shared by several lessons.
#[derive(Default, Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawShared {
    #[serde(default)]
    pub situations: Vec<RawSituation>,
    #[serde(default)]
    pub coach: Vec<RawNote>,
    #[serde(default)]
    pub keys: Vec<RawKey>,
    #[serde(default)]
    pub groups: Vec<RawGroup>,
}

/// A name for several shared notes and situations.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawGroup {
    pub id: Spanned<String>,
    /// The IDs of notes, situations, and earlier groups.
    pub includes: Vec<Spanned<String>>,
}

/// A crypto officer's sample key pair, which lessons can refer to by name.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawKey {
    pub name: String,
    pub private: String,
    pub public: String,
}

/// A test that runs from the start of the lesson and checks which steps are completed.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct RawRoute {
    /// The lines to enter, from the start of the lesson.
    pub lines: Vec<String>,
    /// The steps that must be complete afterward.
    #[serde(default)]
    pub reaches: Vec<String>,
    /// The steps that must not be complete afterward.
    #[serde(default)]
    pub misses: Vec<String>,
    /// All the coach notes that the last line must trigger, in order.
    pub says: Option<Vec<String>>,
    /// Part of the message about what's missing, without Markdown.
    pub feedback: Option<String>,
}

/// A password that "Show me" sets for a user.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawChoice {
    /// The username.
    pub name: String,
    /// The new password.
    pub password: String,
}

/// A login that the learner is given.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawCredential {
    /// The username.
    pub name: Spanned<String>,
    /// `CO`, `PCO`, `PRECO`, or `CU` for CMU, or `admin` or `crypto-user` for CloudHSM CLI.
    pub role: Spanned<String>,
    /// The starting password.
    pub password: Spanned<String>,
}

/// A change to the preset. Apart from `after`, `until`, `server`, and `since`, set exactly one kind
/// of change.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawChange {
    /// Delays the change until this step is completed.
    pub after: Option<String>,
    /// Cancels a planned fault when this step is completed.
    pub until: Option<String>,
    /// The IP address of the only HSM to change.
    pub server: Option<String>,
    /// The revision of a built-in lesson that added the change. Earlier attempts don't get it.
    pub since: Option<u32>,
    /// Sets a fault: `slow`, `unreachable`, `healthy`, or a planned one such as `fails createUser 1
    /// invalid-input`.
    pub fault: Option<String>,
    /// Changes a user. Set exactly one of its optional fields.
    pub user: Option<RawUser>,
    /// Sets the HSM IP addresses in the client tools' configuration files.
    pub lists: Option<Vec<String>>,
    /// Removes the client's issuing certificate (`missing`) or replaces it with another CA's
    /// (`foreign`), leaving the correct one in the home directory. `to-install` is like `missing`,
    /// but names that copy `customerRootCA.crt`.
    pub certificate: Option<String>,
    /// Creates a file in the home directory. Set exactly one of its optional fields.
    pub file: Option<RawFile>,
    /// If `true`, expires every quorum token.
    #[serde(default)]
    pub tokens_expired: bool,
    /// A list of lines that someone else runs on the client instance, leaving audit records.
    pub typed: Option<Vec<String>>,
    /// A list of cluster setup stages to complete, in order.
    pub road: Option<Vec<String>>,
    /// Creates a key from its material, label, owner, and any attributes, as in `aes-1 transport
    /// alice extractable=false`. The material is `aes-1` through `aes-3`, `secret-1`, `rsa-1`,
    /// `ec-1`, or `ec-2`. End an AES key with `store=NAME` to create a KMS key in that connected
    /// key store, with the label as its description.
    pub key: Option<String>,
    /// If `true`, the HSM fails, and AWS replaces it a few minutes later.
    #[serde(default)]
    pub replaced: bool,
    /// If `true`, gives the client instance an IAM role for the AWS CLI. The `empty-account`
    /// presets, and those that have a cluster from 2026, already have one.
    #[serde(default)]
    pub instance_role: bool,
    /// If `true`, switches to Amazon Linux 2023 and `hsm2m.medium`, with CloudHSM CLI configured.
    /// Put this change first.
    #[serde(default)]
    pub current_versions: bool,
}

/// A file to create. Set exactly one of `text`, `key`, or `public`.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawFile {
    /// The file's name.
    pub name: String,
    /// The file's contents.
    pub text: Option<String>,
    /// Writes the private key of a built-in pair, `officer1` through `officer4`.
    pub key: Option<String>,
    /// Writes the public key of a built-in pair.
    pub public: Option<String>,
}

/// A change to a user. Set exactly one of `password`, `failures`, `absent`, `elsewhere`, or `key`.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawUser {
    /// The user type, such as `CO` or `CU`.
    #[serde(rename = "type")]
    pub user_type: String,
    /// The username.
    pub name: String,
    /// Sets the password, creating the user if necessary.
    pub password: Option<String>,
    /// Sets the failed login count. Six failures lock the user out.
    pub failures: Option<u32>,
    /// If `true`, deletes the user. The ID isn't reused.
    #[serde(default)]
    pub absent: bool,
    /// If `true`, logs the user in from another session.
    #[serde(default)]
    pub elsewhere: bool,
    /// Registers a built-in key pair, `officer1` through `officer4`, as the quorum key.
    pub key: Option<String>,
}

/// A step in the lesson, with instructions, hints, a solution, and a goal.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawStep {
    /// A short, unique identifier.
    pub id: Spanned<String>,
    /// The title that learners see.
    pub title: Spanned<String>,
    /// If `true`, the learner can skip the step.
    #[serde(default)]
    pub optional: bool,
    /// If `true`, completing a later step doesn't skip this optional one.
    #[serde(default)]
    pub stays_open: bool,
    /// The revision of a built-in lesson that added the step. Labs started earlier skip it.
    pub since: Option<u32>,
    /// For a built-in lesson, what replaces `goal` in attempts that began before a revision.
    pub earlier: Option<RawEarlierGoal>,
    /// A warning about why the step can't be undone on a real cluster.
    pub irreversible: Option<Spanned<String>>,
    /// The instructions.
    pub text: Spanned<String>,
    /// What the output means, shown after the step is completed.
    pub explanation: Option<Spanned<String>>,
    /// A question about the output. The explanation and the next step wait until it's answered or
    /// skipped.
    pub question: Option<RawStepQuestion>,
    /// Deprecated. This field has no effect.
    pub expect: Option<Spanned<String>>,
    /// Deprecated. This field has no effect.
    pub on_failure: Option<Spanned<String>>,
    /// Deprecated. This field has no effect.
    #[serde(default)]
    pub lab_only: bool,
    /// Conditional instructions.
    #[serde(default)]
    pub asides: Vec<RawAside>,
    /// A list of tabs to hide: `users`, `keys`, `audit`, or `picture` (Diagram and Trust).
    #[serde(default)]
    pub conceals: Vec<Spanned<String>>,
    /// If `true`, the learner must choose "I'm done" to see what's missing or, on the last step, to
    /// finish.
    #[serde(default)]
    pub by_word: bool,
    /// Facts that the tests check when the step begins.
    pub states: Option<Spanned<RawGoal>>,
    /// One or more hints, ordered from a gentle nudge to the exact command.
    pub hints: Spanned<Vec<Spanned<String>>>,
    /// The lines that "Show me" enters, including answers to prompts. It continues from the
    /// previous solution.
    pub solution: Spanned<Vec<String>>,
    /// The condition that completes the step.
    pub goal: Spanned<RawGoal>,
    /// Goals to meet at some point before the step is completed.
    #[serde(default)]
    pub checkpoints: Vec<RawCheckpoint>,
    /// Tests that must complete the step. Each is a list of lines, entered from its start.
    #[serde(default)]
    pub alternatives: Vec<Spanned<Vec<String>>>,
    /// Tests that must not complete the step.
    #[serde(default)]
    pub near_misses: Vec<Spanned<Vec<String>>>,
}

/// A condition that must be met at some point, even if it's no longer true at the end.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawCheckpoint {
    /// An identifier that's unique among the steps and checkpoints.
    pub id: Spanned<String>,
    /// The condition to meet.
    pub goal: Spanned<RawGoal>,
    /// When the learner has to meet it again. Only events from the latest command match.
    pub undone_by: Option<Spanned<RawGoal>>,
    /// If `true`, it doesn't have to be met. It only tells an event's `after` when to count.
    #[serde(default)]
    pub optional: bool,
    /// The revision of a built-in lesson that added the checkpoint. Labs started earlier skip it.
    pub since: Option<u32>,
}

/// Extra instructions that appear only while a condition is true.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawAside {
    /// The facts that must be true.
    pub when: Spanned<RawGoal>,
    /// The text to show.
    pub text: Spanned<String>,
}

/// A state in which a step's solution won't work, with a way to recover.
#[derive(Clone, Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawSituation {
    /// A short, unique identifier.
    pub id: Spanned<String>,
    /// The steps where it applies. The default is all of them.
    #[serde(default)]
    pub steps: Vec<Spanned<String>>,
    /// The steps where it doesn't apply, instead of `steps`.
    #[serde(default)]
    pub except: Vec<Spanned<String>>,
    /// Facts that the tests check after `example`.
    pub states: Option<Spanned<RawGoal>>,
    /// The facts that identify the situation.
    pub when: Spanned<RawGoal>,
    /// The first hint in this situation.
    pub text: Spanned<String>,
    /// The lines that "Show me" enters before the solution.
    pub way: Vec<String>,
    /// Test lines that lead here from the start of the lesson.
    pub example: Spanned<Vec<String>>,
}

/// A note that the coach shows in response to what the learner does.
#[derive(Clone, Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawNote {
    /// A short, unique identifier.
    pub id: Spanned<String>,
    /// The trigger. Only events from the latest line match. With only facts, the note repeats while
    /// they're true.
    pub when: Spanned<RawGoal>,
    /// The message.
    pub text: Spanned<String>,
    /// A one-sentence takeaway for the learner's results. It makes the note count as a mistake.
    pub teaches: Option<Spanned<String>>,
    /// `true` if no command can fix the mistake. The note offers to undo or start over.
    #[serde(default)]
    pub dead_end: bool,
    /// `true` if the note explains the root cause. It suppresses other notes about mistakes.
    #[serde(default)]
    pub overrides: bool,
    /// The revision of a built-in lesson that added the note. Labs started earlier don't show it.
    pub since: Option<u32>,
    /// Facts that the tests check after `example`.
    pub states: Option<Spanned<RawGoal>>,
    /// Test lines, entered from the start of the lesson. Only the last must trigger the note.
    pub example: Spanned<Vec<String>>,
    /// Tests whose last line must not trigger the note.
    #[serde(default)]
    pub never: Vec<Vec<String>>,
}

/// An unvalidated goal. Exactly one of `all`, `any`, `not`, `event`, `audit`, and `fact` should be
/// set.
#[derive(Clone, Default, Deserialize)]
pub(super) struct RawGoal {
    pub all: Option<Vec<Spanned<RawGoal>>>,
    pub any: Option<Vec<Spanned<RawGoal>>>,
    pub not: Option<Box<Spanned<RawGoal>>>,
    pub event: Option<String>,
    pub audit: Option<String>,
    pub fact: Option<String>,
    pub after: Option<String>,
    pub because: Option<String>,
    pub met: Option<String>,
    /// The remaining keys, which are the fields of the fact or event.
    #[serde(flatten)]
    pub fields: BTreeMap<String, Scalar>,
}

/// The value of a fact or event field. The loader converts every value to a string.
#[derive(Clone, Deserialize)]
#[serde(untagged)]
pub(super) enum Scalar {
    Bool(bool),
    Number(i64),
    Text(String),
}

impl fmt::Display for Scalar {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Bool(value) => write!(f, "{value}"),
            Self::Number(number) => write!(f, "{number}"),
            Self::Text(text) => write!(f, "{text}"),
        }
    }
}
