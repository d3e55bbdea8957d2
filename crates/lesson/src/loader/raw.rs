//! The deserialized, unvalidated form of a lesson file.
//!
//! The doc comments on the types that derive `JsonSchema` become the descriptions in
//! `static/lesson.schema.json`, so they're written for lesson authors.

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
    /// A short identifier for the lesson, such as `new-application`.
    pub id: Spanned<String>,
    /// For a built-in lesson, the revision that new attempts begin at.
    #[serde(default)]
    pub revision: u32,
    /// The title that learners see.
    pub title: Spanned<String>,
    /// One or two sentences that describe what the lesson covers.
    pub summary: Spanned<String>,
    /// The estimated time to complete the lesson, in minutes.
    pub minutes: u32,
    /// Who the lesson is for.
    pub audience: Spanned<String>,
    /// The operating system of the learner's computer and the client instance: `linux` or
    /// `windows`.
    pub host: Spanned<String>,
    /// The preset that the lesson starts in, such as `single` or `three-hsms`.
    pub world: Spanned<String>,
    /// The software on the client instance: `sdk-3` (CMU, the default), `sdk-5` (CloudHSM CLI),
    /// `both`, or `none`.
    #[serde(default = "default_client")]
    pub client: Spanned<String>,
    /// A password that "Show me" sets for a user and then reveals to the learner.
    pub chooses: Option<RawChoice>,
    /// The starting logins that the learner is given. They're shown with every step.
    #[serde(default)]
    pub credentials: Vec<RawCredential>,
    /// Changes to the preset, applied in order.
    #[serde(default)]
    pub changes: Vec<Spanned<RawChange>>,
    /// The introduction, in Markdown.
    pub text: Spanned<String>,
    /// The tab that the cluster panel opens on: `audit` (the audit log), `picture` (the
    /// cluster diagram), or `trust` (the chain of trust).
    pub shows: Option<Spanned<String>>,
    /// What was wrong with the cluster, one sentence per problem. Shown when the lesson is
    /// complete.
    #[serde(default)]
    pub findings: Vec<Spanned<String>>,
    /// The main points to remember, one sentence each. Shown when the lesson is complete.
    #[serde(default)]
    pub recap: Vec<Spanned<String>>,
    /// How an expert would have found the problem, one step per item. Shown when the lesson is
    /// complete.
    #[serde(default)]
    pub diagnosis: Vec<Spanned<String>>,
    /// The error message that a troubleshooting scenario starts with, as the real tool prints it.
    pub symptom: Option<Spanned<String>>,
    /// Offers the production readiness review during the lesson and at the end.
    #[serde(default)]
    pub review: bool,
    /// Deprecated. This field has no effect.
    #[serde(default)]
    pub prerequisites: Vec<Spanned<String>>,
    /// The ID of the built-in lesson to suggest next.
    pub next: Option<Spanned<String>>,
    /// For a CMU lesson, the ID of the built-in lesson that does the same job with CloudHSM CLI.
    pub current_tool_version: Option<Spanned<String>>,
    /// The built-in coach notes and situations to include, by ID or by group.
    #[serde(default)]
    pub shared: Vec<Spanned<String>>,
    /// Turns on the damage check, and lists the damage that the lesson intends, such as
    /// `user old_app`. The list can be empty.
    pub intends: Option<Vec<Spanned<String>>>,
    /// Damage that the lesson causes and later repairs. It counts only if it remains at the end.
    #[serde(default)]
    pub intends_temporarily: Vec<Spanned<String>>,
    /// Turns on the damage check, and extends it to lost credentials and to new must-fix findings
    /// in the readiness review.
    #[serde(default)]
    pub damage_uses_review: bool,
    /// The lesson's steps, in order.
    pub steps: Vec<RawStep>,
    /// States that a learner can end up in where a step's solution won't work, each with
    /// instructions for recovering.
    #[serde(default)]
    pub situations: Vec<RawSituation>,
    /// Notes that the coach shows in response to what the learner does.
    #[serde(default)]
    pub coach: Vec<RawNote>,
    /// Tests that cover other paths through the lesson.
    #[serde(default)]
    pub routes: Vec<Spanned<RawRoute>>,
    /// Questions that check the learner's understanding. They don't affect progress or scores.
    #[serde(default)]
    pub questions: Vec<RawQuestion>,
    /// A version of the lesson that gives the learner only a ticket.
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
    /// The lines to enter, starting from the beginning of the lesson.
    pub lines: Vec<String>,
    /// The IDs of steps that must be complete afterward.
    #[serde(default)]
    pub reaches: Vec<String>,
    /// The IDs of steps that must not be complete afterward.
    #[serde(default)]
    pub misses: Vec<String>,
    /// The IDs of all the coach notes that must appear after the last line, in order.
    pub says: Option<Vec<String>>,
    /// Text that must appear in the message about what the current step is missing.
    pub feedback: Option<String>,
}

/// A password that "Show me" sets for a user.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawChoice {
    /// The user whose password is set.
    pub name: String,
    /// The password that the solutions use.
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
    /// The password that the user starts with.
    pub password: Spanned<String>,
}

/// A change to the preset. Apart from `after`, `until`, `server`, and `since`, set exactly one kind
/// of change.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawChange {
    /// Applies the change when the step with this ID is completed. By default, changes apply at the
    /// start.
    pub after: Option<String>,
    /// Clears any remaining planned fault when the step with this ID is completed.
    pub until: Option<String>,
    /// The HSM to change, identified by its IP address. By default, the change applies to every
    /// HSM.
    pub server: Option<String>,
    /// The revision of a built-in lesson that added the change. Earlier attempts don't get it.
    pub since: Option<u32>,
    /// Sets a fault: `slow`, `unreachable`, `healthy`, or a planned fault such as
    /// `fails createUser 1 invalid-input`.
    pub fault: Option<String>,
    /// Creates, changes, or deletes a user.
    pub user: Option<RawUser>,
    /// Sets the HSM IP addresses in the client tools' configuration files.
    pub lists: Option<Vec<String>>,
    /// Sets the state of the issuing certificate: `missing`, `foreign` (from another CA), or
    /// `to-install`.
    pub certificate: Option<String>,
    /// Creates a file in the learner's home directory on the client instance.
    pub file: Option<RawFile>,
    /// Expires every quorum token.
    #[serde(default)]
    pub tokens_expired: bool,
    /// Lines to run on the client instance as if someone else had entered them. They leave audit
    /// log records.
    pub typed: Option<Vec<String>>,
    /// The cluster setup stages to complete for the learner, in order, such as
    /// `["cluster", "hsm"]`.
    pub road: Option<Vec<String>>,
    /// Creates a key. Specify `MATERIAL LABEL OWNER` followed by any attributes, such as
    /// `aes-1 transport alice extractable=false`.
    pub key: Option<String>,
    /// Makes the HSM fail, so that AWS replaces it a few minutes later.
    #[serde(default)]
    pub replaced: bool,
    /// Gives the client instance an IAM role, so that the AWS CLI works without an access key.
    #[serde(default)]
    pub instance_role: bool,
    /// Replaces the machines and HSMs with their 2026 versions, with CloudHSM CLI installed and
    /// configured. Put this change first.
    #[serde(default)]
    pub current_versions: bool,
}

/// A file to create. Set exactly one of `text`, `key`, or `public`.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawFile {
    /// The file's name in the learner's home directory.
    pub name: String,
    /// The file's contents.
    pub text: Option<String>,
    /// Writes the private key of a built-in key pair, `officer1` through `officer4`.
    pub key: Option<String>,
    /// Writes the public key of a built-in key pair, `officer1` through `officer4`.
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
    /// Sets the user's password, creating the user if necessary.
    pub password: Option<String>,
    /// Sets the number of failed login attempts for an existing user. Six failures lock the user
    /// out.
    pub failures: Option<u32>,
    /// Deletes the user. The HSM doesn't reuse the user's ID.
    #[serde(default)]
    pub absent: bool,
    /// Logs the user in from another session.
    #[serde(default)]
    pub elsewhere: bool,
    /// Registers a built-in key pair, `officer1` through `officer4`, for quorum authentication.
    pub key: Option<String>,
}

/// A step in the lesson, with instructions, hints, a solution, and a goal.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawStep {
    /// A short identifier that's unique among the lesson's steps.
    pub id: Spanned<String>,
    /// The title that learners see.
    pub title: Spanned<String>,
    /// Lets the learner skip the step.
    #[serde(default)]
    pub optional: bool,
    /// Keeps offering an optional step after the learner completes a later one.
    #[serde(default)]
    pub stays_open: bool,
    /// The revision of a built-in lesson that added the step. Labs started earlier skip it.
    pub since: Option<u32>,
    /// For a built-in lesson, what replaces `goal` in attempts that began before a revision.
    pub earlier: Option<RawEarlierGoal>,
    /// A warning that explains why the step can't be undone on a real cluster.
    pub irreversible: Option<Spanned<String>>,
    /// The instructions, in Markdown.
    pub text: Spanned<String>,
    /// What the step's output means, in Markdown. Shown after the step is completed.
    pub explanation: Option<Spanned<String>>,
    /// A question to ask after the step is completed, before its explanation is shown.
    pub question: Option<RawStepQuestion>,
    /// Deprecated. This field has no effect.
    pub expect: Option<Spanned<String>>,
    /// Deprecated. This field has no effect.
    pub on_failure: Option<Spanned<String>>,
    /// Deprecated. This field has no effect.
    #[serde(default)]
    pub lab_only: bool,
    /// Extra instructions that appear only while a condition is true.
    #[serde(default)]
    pub asides: Vec<RawAside>,
    /// What to hide during the step: `users`, `keys`, `audit` (the audit log), or `picture` (the cluster
    /// diagram).
    #[serde(default)]
    pub conceals: Vec<Spanned<String>>,
    /// Adds an "I'm done" button. The learner doesn't see what's missing until they choose that
    /// button.
    #[serde(default)]
    pub by_word: bool,
    /// Facts that the instructions assume. The tests check that these facts are true when the step
    /// begins.
    pub states: Option<Spanned<RawGoal>>,
    /// One or more hints, ordered from a gentle nudge to the exact command.
    pub hints: Spanned<Vec<Spanned<String>>>,
    /// The lines that "Show me" enters, including answers to prompts.
    pub solution: Spanned<Vec<String>>,
    /// The condition that completes the step.
    pub goal: Spanned<RawGoal>,
    /// Conditions that must each be met at some point before the step can be completed.
    #[serde(default)]
    pub checkpoints: Vec<RawCheckpoint>,
    /// Test inputs that solve the step in other ways. Each one must complete the step.
    #[serde(default)]
    pub alternatives: Vec<Spanned<Vec<String>>>,
    /// Test inputs that must not complete the step.
    #[serde(default)]
    pub near_misses: Vec<Spanned<Vec<String>>>,
}

/// A condition that must be met at some point, even if it's no longer true at the end.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawCheckpoint {
    /// A short identifier that's unique among the steps and checkpoints. An event's `after` field
    /// can refer to it.
    pub id: Spanned<String>,
    /// The condition to meet.
    pub goal: Spanned<RawGoal>,
    /// When the learner has to meet the condition again. Only events from the latest input match.
    pub undone_by: Option<Spanned<RawGoal>>,
}

/// Extra instructions that appear only while a condition is true.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawAside {
    /// When to show the text. Use facts only, not events.
    pub when: Spanned<RawGoal>,
    /// The extra instructions, in Markdown.
    pub text: Spanned<String>,
}

/// A state in which a step's solution won't work, with a way to recover.
#[derive(Clone, Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawSituation {
    /// A short identifier that's unique among the lesson's situations.
    pub id: Spanned<String>,
    /// The IDs of the steps where the situation applies. By default, it applies in every step.
    #[serde(default)]
    pub steps: Vec<Spanned<String>>,
    /// The IDs of steps where the situation doesn't apply. Use this instead of `steps`.
    #[serde(default)]
    pub except: Vec<Spanned<String>>,
    /// Facts that the text assumes. The tests check that these facts are true after `example`.
    pub states: Option<Spanned<RawGoal>>,
    /// The condition that identifies the situation. Use facts only, not events.
    pub when: Spanned<RawGoal>,
    /// The first hint that the learner gets in this situation, in Markdown.
    pub text: Spanned<String>,
    /// The lines that "Show me" enters to recover from the situation before it runs the step's
    /// solution.
    pub way: Vec<String>,
    /// Test input that leads from the start of the lesson to this situation.
    pub example: Spanned<Vec<String>>,
}

/// A note that the coach shows in response to what the learner does.
#[derive(Clone, Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawNote {
    /// A short identifier that's unique among the lesson's notes.
    pub id: Spanned<String>,
    /// When to show the note. Events match only if the most recent input caused them.
    pub when: Spanned<RawGoal>,
    /// The note, in Markdown.
    pub text: Spanned<String>,
    /// A one-sentence takeaway for the learner's result. Setting this makes the note count as a
    /// mistake.
    pub teaches: Option<Spanned<String>>,
    /// Offers "Undo" with the note. Use this for mistakes that the learner can't fix with a
    /// command.
    #[serde(default)]
    pub dead_end: bool,
    /// Suppresses other notes about mistakes, because this note explains the root cause.
    #[serde(default)]
    pub overrides: bool,
    /// The revision of a built-in lesson that added the note. Labs started earlier don't show it.
    pub since: Option<u32>,
    /// Facts that the note assumes. The tests check that these facts are true after `example`.
    pub states: Option<Spanned<RawGoal>>,
    /// Test input, entered from the start of the lesson. The note must appear after the last line
    /// and no earlier.
    pub example: Spanned<Vec<String>>,
    /// Test inputs that must not trigger this note on their last line.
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
