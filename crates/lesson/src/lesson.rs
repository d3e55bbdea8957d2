//! A compiled lesson and its parts.

use std::iter;

use serde::{Deserialize, Serialize};
use strum::VariantArray;

use crate::{
    CertificateProblem, DamageRules, Document, FactSource, Goal, IndexedEvents, Inline, Question,
    ReviewCheck, Stage,
};

/// What the ID of a lesson's unaided version adds to the guided lesson's ID.
pub(crate) const UNAIDED_SUFFIX: &str = "-unaided";

/// A compiled lesson, ready to run.
///
/// Custom lessons are stored in saved labs, so every new field needs a default value.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Lesson {
    /// A stable identifier, which appears in the lesson's URL.
    pub id: String,
    /// The title that learners see.
    pub title: String,
    /// One or two sentences that describe what the lesson covers.
    pub summary: String,
    /// The estimated time to complete the lesson, in minutes.
    pub minutes: u32,
    /// Who the lesson is for.
    pub audience: String,
    /// The operating system of the learner's computer and the client instance: `linux` or
    /// `windows`.
    pub host: String,
    /// The ID of the preset environment that the lesson starts in, such as `three-hsms`.
    pub world: String,
    /// The software on the client instance: `sdk-3`, `sdk-5`, `both`, or `none`.
    pub client: String,
    /// The `(username, password)` that **Show me** picks on the learner's behalf, if any. A learner
    /// who used **Show me** needs these credentials to log in later.
    #[serde(rename = "chooses")]
    pub chosen_credentials: Option<(String, String)>,
    /// The starting logins that the lesson gives the learner.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub credentials: Vec<LessonCredential>,
    /// Scripted changes to the starting preset, applied in order.
    pub changes: Vec<Change>,
    /// The introduction, which comes before the first step.
    pub text: Document,
    /// The view that a front end should open next to the terminal: `audit` (the audit log),
    /// `picture` (the cluster diagram), or `trust` (the chain of trust).
    #[serde(rename = "shows")]
    pub featured_view: Option<String>,
    /// What was wrong with the cluster at the start of a drill, one sentence per problem. These are
    /// shown when the lesson is complete.
    pub findings: Vec<Vec<Inline>>,
    /// How a generated drill awards partial credit. It's never saved.
    #[serde(skip)]
    pub scoring: DrillScoring,
    /// The main points to remember, one sentence each. These are shown when the lesson is complete.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub recap: Vec<Vec<Inline>>,
    /// How an expert would have found the problem, in order. It's shown when the lesson is complete.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub diagnosis: Vec<Vec<Inline>>,
    /// The questions to offer when the lesson is complete.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub questions: Vec<Question>,
    /// The error message that a troubleshooting scenario starts with, as the real tool prints it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub symptom: Option<String>,
    /// Whether the learner is offered the production readiness review.
    #[serde(rename = "review", default, skip_serializing_if = "std::ops::Not::not")]
    pub offers_review: bool,
    /// What someone needs before they follow the lesson's steps on a real cluster. HSM Dojo
    /// doesn't display it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub prerequisites: Vec<Vec<Inline>>,
    /// Whether this is a lesson's unaided version, which has no instructions, coaching, or
    /// **Show me**.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unaided: bool,
    /// In an unaided version, a requirement's message for when it's unmet, and what a result says
    /// when it's met.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub met_messages: Vec<(Vec<Inline>, Vec<Inline>)>,
    /// The ID of the lesson to suggest next.
    pub next: Option<String>,
    /// The ID of the built-in lesson that does the same job with CloudHSM CLI.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub current_tool_version: Option<String>,
    /// The revision that a new attempt begins at. No `since` in the lesson is higher.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub revision: u32,
    /// The steps, in their intended order.
    pub steps: Vec<Step>,
    /// A digest of the event patterns in the steps' goals. Labs in formats 1 to 3 refer to those
    /// patterns by index, and name this digest.
    #[serde(rename = "goals")]
    pub goals_digest: String,
    /// What those labs' indexes stand for, in a built-in lesson whose events have changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub indexed_events: Option<IndexedEvents>,
    /// In a surprise, the conditions that are checked once, when the practice ends.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub final_checks: Vec<Checkpoint>,
    /// States in which a step's solution won't work. If several match, the first one is used.
    pub situations: Vec<Situation>,
    /// The coach's notes, which appear in response to what the learner does.
    pub coach: Vec<Note>,
    /// The exceptions to the damage check. Without them, a built-in lesson is checked with no
    /// exceptions, and a custom lesson or task isn't checked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub damage: Option<DamageRules>,
}

fn is_zero(number: &u32) -> bool {
    *number == 0
}

/// A login that a lesson gives the learner.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LessonCredential {
    /// The username.
    pub name: String,
    /// The role as the lesson's tool spells it, such as `CO` or `crypto-user`.
    pub role: String,
    /// The password that the user starts with.
    pub password: String,
}

/// A change to the lesson's environment, along with when and where to apply it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Change {
    /// The ID of the step whose completion triggers the change, or `None` to apply the change when
    /// the lesson starts.
    pub after: Option<String>,
    /// The ID of the step whose completion clears the fault if the fault is still pending. Only
    /// changes that set a fault use this field.
    pub until: Option<String>,
    /// The IP address of the HSM to change, or `None` to change every HSM.
    pub server: Option<String>,
    /// The lesson revision that added the change. An attempt that began earlier doesn't get it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since: Option<u32>,
    /// What to do to the environment.
    #[serde(rename = "what")]
    pub action: WorldChange,
}

/// An action that a [`Change`] performs. Only [`Self::RunLines`] and
/// [`UserState::LoggedInElsewhere`] leave records in the audit log.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum WorldChange {
    /// Sets simulated faults on the HSM. Holds one or more faults separated by `; `, such as
    /// `slow`, `drops done`, or `fails createUser bob 1 user-exists`. Use `healthy` to clear all
    /// faults. See `Fault::parse` in `dojo_cluster` for the syntax.
    #[serde(rename = "has-fault")]
    SetFault(String),
    /// Creates, changes, or deletes a user on the HSM.
    #[serde(rename = "has-user")]
    SetUser {
        /// The user type, such as `CO` or `CU`.
        user_type: String,
        /// The name of the user to create, change, or delete.
        name: String,
        /// The state to put the user in.
        #[serde(rename = "with")]
        state: UserState,
    },
    /// Configures the tools on the client instance with exactly these IP addresses. An empty list
    /// resets CloudHSM CLI to its default configuration.
    #[serde(rename = "lists")]
    SetConfiguredHsms(Vec<String>),
    /// Introduces a problem with the issuing certificate on the client instance.
    #[serde(rename = "has-certificate")]
    BreakCertificate(CertificateProblem),
    /// Writes a file in the learner's home directory on the client instance.
    #[serde(rename = "has-file")]
    WriteFile {
        /// The file's name within the home directory.
        name: String,
        /// The file's complete contents.
        text: String,
    },
    /// Expires and removes every quorum token, as an HSM does when it needs the space.
    #[serde(rename = "tokens-expired")]
    ExpireTokens,
    /// Runs the given lines in a shell on the client instance, as if someone else had typed them.
    /// The lines run 20 seconds apart in simulated time.
    #[serde(rename = "was-typed")]
    RunLines(Vec<String>),
    /// Completes the given stages of cluster setup for the learner, in order.
    #[serde(rename = "road")]
    CompleteSetup(Vec<Stage>),
    /// Creates a key on the HSMs.
    ///
    /// The string has the form `MATERIAL LABEL OWNER`, followed by any of CloudHSM CLI's
    /// attributes, `shared=NAME`, or `quorum=2`. The material is `aes-1` through `aes-3`,
    /// `secret-1`, `rsa-1`, `ec-1`, or `ec-2`. A key pair's public key is labeled `LABEL-public`.
    #[serde(rename = "has-key")]
    CreateKey(String),
    /// Gives the client instance an IAM role, so that the AWS CLI works without an access key.
    GrantRole,
    /// Replaces the machines and HSMs with their 2026 versions, with CloudHSM CLI installed and
    /// configured.
    UseCurrentVersions,
    /// Gives the HSM a different IP address. Only generated drills use this.
    MoveHsm(String),
    /// Makes the HSM fail, so that AWS replaces it a few minutes later.
    ReplaceHsm,
}

/// A state that a lesson can put an HSM user in.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum UserState {
    /// The user exists with this password. An existing user keeps the same ID.
    Password(String),
    /// The user has this many failed login attempts.
    FailedLogins(u32),
    /// The user doesn't exist.
    Absent,
    /// The user is logged in from someone else's session.
    #[serde(rename = "elsewhere")]
    LoggedInElsewhere,
    /// The user has registered this public key for quorum authentication.
    QuorumKey(String),
}

/// One task in a lesson, with its instructions, hints, solution, and goal.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Step {
    /// A stable identifier, which saved progress uses to refer to the step.
    pub id: String,
    /// The title that learners see.
    pub title: String,
    /// Whether the learner can skip the step.
    pub optional: bool,
    /// Whether an optional step remains current after the learner completes a later one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub stays_open: bool,
    /// The lesson revision that added the step. A lab that was started earlier skips it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since: Option<u32>,
    /// A warning that explains why the step can't be undone on a real cluster, if that's the case.
    pub irreversible: Option<String>,
    /// The step's main instructions, which are always shown.
    pub text: Document,
    /// What the step's output means. It's shown after the step is completed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub explanation: Option<Document>,
    /// A short-answer question to ask after the step is completed, before its explanation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub question: Option<Question>,
    /// Text that the solution prints. HSM Dojo doesn't display it.
    #[serde(rename = "expect", default, skip_serializing_if = "Option::is_none")]
    pub expected_output: Option<String>,
    /// What to do if the step fails on a real cluster. HSM Dojo doesn't display it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_failure: Option<Document>,
    /// Whether the step makes sense only in the lab. This has no effect.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lab_only: bool,
    /// Extra instructions that appear only in certain states, in display order.
    pub asides: Vec<ConditionalText>,
    /// The views that a front end must hide because they'd give away the answer: `users`, `audit`,
    /// or `picture` (the cluster diagram).
    #[serde(rename = "conceals")]
    pub hidden_views: Vec<String>,
    /// Whether the step has an **I'm done** button. If so, the learner isn't told which parts of
    /// the goal are unmet until they choose that button.
    #[serde(rename = "by_word")]
    pub needs_confirmation: bool,
    /// Hints, ordered from a gentle nudge to the exact command. A hint is skipped while its
    /// condition is false.
    pub hints: Vec<ConditionalText>,
    /// The input lines that **Show me** enters to complete the step.
    pub solution: Vec<String>,
    /// The condition that completes the step.
    pub goal: Goal,
    /// A lesson revision, and the goal for attempts that began before it. Its event patterns are
    /// all in `goal` too.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub earlier_goal: Option<(u32, Goal)>,
    /// What the learner must also have done by the time they meet the goal.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub checkpoints: Vec<Checkpoint>,
}

impl Step {
    /// Iterates over the checkpoints that an attempt has to meet if it began at `revision`.
    pub fn required_checkpoints(&self, revision: u32) -> impl Iterator<Item = &Checkpoint> {
        (self.checkpoints.iter()).filter(move |it| !it.optional && it.since <= Some(revision))
    }

    /// Iterates over every condition that decides whether the step is complete.
    pub fn conditions(&self) -> impl Iterator<Item = &Goal> {
        let in_checkpoints = self
            .checkpoints
            .iter()
            .flat_map(|checkpoint| iter::once(&checkpoint.goal).chain(&checkpoint.undone_by));
        iter::once(&self.goal).chain(in_checkpoints)
    }
}

/// A condition that must be met at some point before its step can be completed, even if it's no
/// longer true at the end. It isn't listed for the learner.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Checkpoint {
    /// An identifier that's unique among the lesson's steps and checkpoints.
    pub id: String,
    /// The condition to meet.
    pub goal: Goal,
    /// When the learner has to meet `goal` again. Only events from the latest input match.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub undone_by: Option<Goal>,
    /// Whether the checkpoint only activates other event patterns, and doesn't have to be met.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub optional: bool,
    /// The lesson revision that added the checkpoint. An earlier attempt doesn't have to meet it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since: Option<u32>,
}

/// An instruction or hint that's shown only while a condition is true.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ConditionalText {
    /// The condition for showing the text. It can use facts but not events.
    pub when: Goal,
    /// The instruction or hint to show.
    pub text: Document,
}

/// A state the learner can get into where the current step's solution won't work, along with how to
/// recover from it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Situation {
    /// An identifier that's unique among the lesson's situations.
    pub id: String,
    /// The IDs of the steps where the situation applies. An empty list means every step.
    pub steps: Vec<String>,
    /// The condition that identifies the situation. It can use facts but not events.
    pub when: Goal,
    /// The hint that explains the situation to the learner.
    pub text: Document,
    /// The input lines to enter to recover, or an empty list if the learner can't recover in this
    /// terminal. `^D` stands for Ctrl-D, and `<YourPassword>` is a placeholder for the learner to
    /// replace.
    #[serde(rename = "way")]
    pub recovery: Vec<String>,
}

/// A message that the coach shows in response to what the learner does.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Note {
    /// A stable identifier that's unique among the lesson's notes.
    pub id: String,
    /// The condition for showing the note. Events match only if the most recent input caused them.
    pub when: Goal,
    /// The message that the learner sees.
    pub text: Document,
    /// A one-sentence takeaway for the end of the lesson, or `None` if the note isn't about a
    /// mistake.
    #[serde(rename = "teaches")]
    pub takeaway: Option<String>,
    /// Whether the mistake is unrecoverable, in which case the learner is offered undo and reset.
    pub dead_end: bool,
    /// Whether this note explains a root cause and therefore suppresses other notes about mistakes.
    pub overrides: bool,
    /// The lesson revision that added the note. A lab that was started earlier never shows it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since: Option<u32>,
}

/// Lessons are compared by ID, because comparing their contents would be slow.
impl PartialEq for Lesson {
    fn eq(&self, other: &Self) -> bool {
        self.id == other.id
    }
}

impl PartialEq for Note {
    fn eq(&self, other: &Self) -> bool {
        self.id == other.id
    }
}

/// The conditions that score a repair drill. Both lists are empty for any other lesson.
#[derive(Clone, Debug, Default)]
pub struct DrillScoring {
    /// For each of [`Lesson::findings`], the condition under which the problem counts as fixed.
    pub repairs: Vec<Goal>,
    /// The name of each user that the learner must keep, and the condition that they still exist.
    pub original_users: Vec<(String, Goal)>,
}

impl Lesson {
    /// Returns `true` for a generated drill that's scored by the problems that the learner fixes.
    pub fn is_repair_drill(&self) -> bool {
        !self.scoring.repairs.is_empty()
    }

    /// Iterates over the steps that an attempt has to complete if it began at `revision`.
    pub fn required_steps(&self, revision: u32) -> impl DoubleEndedIterator<Item = &Step> + Clone {
        (self.steps.iter()).filter(move |step| !step.optional && step.since <= Some(revision))
    }

    /// Returns the latest revision that added a step, checkpoint, note, or change, or that replaced
    /// a goal.
    pub fn highest_since(&self) -> u32 {
        let steps = self.steps.iter().map(|step| step.since);
        let goals = (self.steps.iter()).map(|step| step.earlier_goal.as_ref().map(|it| it.0));
        let notes = self.coach.iter().map(|note| note.since);
        let changes = self.changes.iter().map(|change| change.since);
        let checkpoints = self.steps.iter().flat_map(|step| &step.checkpoints);
        let all = steps.chain(goals).chain(notes).chain(changes);
        let all = all.chain(checkpoints.map(|checkpoint| checkpoint.since));
        all.flatten().max().unwrap_or(0)
    }

    /// Says what the learner achieved by meeting the requirement that has the message `unmet`.
    pub fn achieved_instead_of(&self, unmet: &[Inline]) -> Option<&[Inline]> {
        let (_, met) = self.met_messages.iter().find(|(it, _)| it == unmet)?;
        Some(met)
    }

    /// Looks up a step by its ID.
    pub fn step(&self, id: &str) -> Option<&Step> {
        self.steps.iter().find(|step| step.id == id)
    }

    /// Looks up a coach note by its ID.
    pub fn note(&self, id: &str) -> Option<&Note> {
        self.coach.iter().find(|note| note.id == id)
    }

    /// Returns `true` if any step or coach note checks terminal output through the `printed` event.
    pub fn reads_output(&self) -> bool {
        self.watches("printed")
    }

    /// Returns `true` if a goal, checkpoint, or coach note matches the event with this name.
    pub fn watches(&self, event: &str) -> bool {
        let step_goals = self.steps.iter().flat_map(Step::conditions);
        let note_goals = self.coach.iter().map(|note| &note.when);
        step_goals
            .chain(note_goals)
            .flat_map(Goal::event_patterns)
            .any(|pattern| pattern.name == event)
    }

    /// Returns the review checks that a step or coach note watches through the `review-finding`
    /// and `review-warning` events.
    pub fn watched_checks(&self) -> Vec<ReviewCheck> {
        let step_goals = self.steps.iter().flat_map(Step::conditions);
        let note_goals = self.coach.iter().map(|note| &note.when);
        let patterns: Vec<_> = (step_goals.chain(note_goals).flat_map(Goal::event_patterns))
            .filter(|pattern| pattern.name.starts_with("review-"))
            .collect();
        let is_watched = |check: &ReviewCheck| {
            (patterns.iter()).any(|it| it.fields.iter().all(|(_, name)| *name == check.to_string()))
        };
        ReviewCheck::VARIANTS
            .iter()
            .copied()
            .filter(is_watched)
            .collect()
    }

    /// Returns `true` if `step` is the last step and completes only when the learner chooses **I'm
    /// done**. Such a step asks the learner to judge when everything is fixed, so completing it
    /// automatically would give away the answer.
    pub fn ends_on_confirmation(&self, step: &Step) -> bool {
        step.needs_confirmation && self.steps.last().is_some_and(|last| last.id == step.id)
    }

    /// Returns `true` if any of the lesson's scripted changes runs shell commands. Those commands
    /// could start any program, so the web app has to load the code for all programs first.
    pub fn has_typed_lines(&self) -> bool {
        self.changes
            .iter()
            .any(|change| matches!(change.action, WorldChange::RunLines(_)))
    }

    /// Returns the names of the scripts that a scenario starts with and that run CloudHSM CLI. They're
    /// tried when it's judged, so the web app has to load the code for all programs first.
    pub fn jobs(&self) -> impl Iterator<Item = &str> {
        let changes = self.changes.iter().filter(|_| self.symptom.is_some());
        changes.filter_map(|change| match &change.action {
            WorldChange::WriteFile { name, text } => {
                (text.starts_with("#!") && text.contains("/cloudhsm-cli ")).then_some(name.as_str())
            }
            _ => None,
        })
    }

    /// Returns `true` if the lesson completes any stage of cluster setup for the learner.
    pub fn stages_setup(&self) -> bool {
        self.changes
            .iter()
            .any(|change| matches!(change.action, WorldChange::CompleteSetup(_)))
    }

    /// Returns `true` if any of the lesson's conditions depends on the production readiness review.
    /// The web app has to load the review's code before it opens such a lesson.
    pub fn uses_review(&self) -> bool {
        let in_steps = self.steps.iter().flat_map(|step| {
            let texts = step.asides.iter().chain(&step.hints);
            texts.map(|text| &text.when).chain(step.conditions())
        });
        in_steps
            .chain(self.situations.iter().map(|situation| &situation.when))
            .chain(self.coach.iter().map(|note| &note.when))
            .any(Goal::uses_review)
    }

    /// Returns the first situation that applies to `step` and whose condition is currently true.
    pub fn situation(&self, step: &Step, scene: &dyn FactSource) -> Option<&Situation> {
        self.situations
            .iter()
            .filter(|situation| situation.steps.is_empty() || situation.steps.contains(&step.id))
            .find(|situation| situation.when.is_met(scene, &|_| false))
    }
}
