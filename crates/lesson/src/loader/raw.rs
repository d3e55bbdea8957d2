//! A lesson in the form in which authors write it, and its changes and goals as data.

use std::{collections::BTreeMap, fmt, ops::Deref};

use serde::Deserialize;

use crate::{Condition, EventPattern, Fact, Goal, STAGES, Stream, WorldChange, check_event, events::check_value};

/// A value with its place in the file. The schema needs a type of this crate.
#[derive(Clone, Deserialize)]
#[serde(transparent)]
pub(super) struct Spanned<T>(toml::Spanned<T>);

impl<T> Deref for Spanned<T> {
    type Target = toml::Spanned<T>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

/// A lesson of HSM Dojo.
#[derive(Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(title = "Lesson"))]
#[serde(deny_unknown_fields)]
pub(super) struct RawLesson {
    /// The format version: 2, or 1 for a file without per-host overrides.
    #[allow(dead_code, reason = "`RawFormat` reads it")]
    pub format: u32,
    /// A short name.
    pub id: Spanned<String>,
    /// The title.
    pub title: Spanned<String>,
    /// One or two sentences.
    pub summary: Spanned<String>,
    /// How long it takes.
    pub minutes: u32,
    /// For whom it is.
    pub audience: Spanned<String>,
    /// The machines: `linux` or `windows`.
    pub host: Spanned<String>,
    /// The preset in which it begins.
    pub world: Spanned<String>,
    /// The software on the client instance: `sdk-3` (CMU), `sdk-5` (CloudHSM CLI), `both` or `none`.
    #[serde(default = "sdk_3")]
    pub client: Spanned<String>,
    /// The user and the password that the solutions choose.
    pub chooses: Option<RawChoice>,
    /// Changes to the preset, in their order.
    #[serde(default)]
    pub changes: Vec<Spanned<RawChange>>,
    /// The introduction, in Markdown.
    pub text: Spanned<String>,
    /// What a projector shows besides the step: `audit` or `picture`.
    pub shows: Option<Spanned<String>>,
    /// What was wrong, a sentence for each thing. It is said at the end.
    #[serde(default)]
    pub findings: Vec<Spanned<String>>,
    /// Id of the built-in lesson that follows.
    pub next: Option<String>,
    /// Ids of built-in notes and situations that it takes.
    #[serde(default)]
    pub shared: Vec<Spanned<String>>,
    /// The steps in their order.
    pub steps: Vec<RawStep>,
    /// States in which the solution of a step does not work, with the way out.
    #[serde(default)]
    pub situations: Vec<RawSituation>,
    /// The notes of the coach.
    #[serde(default)]
    pub coach: Vec<RawNote>,
    /// Tests of other orders.
    #[serde(default)]
    pub routes: Vec<Spanned<RawRoute>>,
}

/// What every format has.
#[derive(Deserialize)]
pub(super) struct RawFormat {
    pub format: Option<Spanned<u32>>,
}

/// The software of a lesson that names none.
fn sdk_3() -> Spanned<String> {
    Spanned(toml::Spanned::new(0..0, "sdk-3".to_owned()))
}

/// The file of what several lessons share.
#[derive(Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawShared {
    #[serde(default)]
    pub situations: Vec<RawSituation>,
    #[serde(default)]
    pub coach: Vec<RawNote>,
    #[serde(default)]
    pub keys: Vec<RawKey>,
}

/// A key pair of an officer, made for the lessons.
#[derive(Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawKey {
    pub name: String,
    pub private: String,
    pub public: String,
}

/// Lines from the start of a lesson, with the steps that they reach, and steps that they do not reach.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct RawRoute {
    /// The lines.
    pub lines: Vec<String>,
    /// Ids of steps that they reach.
    #[serde(default)]
    pub reaches: Vec<String>,
    /// Ids of steps that they do not reach.
    #[serde(default)]
    pub misses: Vec<String>,
    /// Ids of all notes that the coach says after the last line.
    pub says: Option<Vec<String>>,
}

#[derive(Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawChoice {
    pub name: String,
    pub password: String,
}

/// A change as it is written: exactly one of the last nine keys is set.
#[derive(Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawChange {
    /// Id of the step after which it is made. Without one it is made at the start.
    pub after: Option<String>,
    /// Id of the step that ends a planned fault.
    pub until: Option<String>,
    /// Address of the HSM that is changed. Without one all are.
    pub server: Option<String>,
    /// A fault, such as `slow` or `unreachable`.
    pub fault: Option<String>,
    /// A user.
    pub user: Option<RawUser>,
    /// The addresses in the configurations of the tools.
    pub lists: Option<Vec<String>>,
    /// The issuing certificate: `missing`, `foreign` or `to-install`.
    pub certificate: Option<String>,
    /// A file in the learner's home on the client instance.
    pub file: Option<RawFile>,
    /// Every quorum token has expired.
    #[serde(default)]
    pub tokens_expired: bool,
    /// Lines that somebody else has typed on the client instance.
    pub typed: Option<Vec<String>>,
    /// Parts of the road from an empty account that are done.
    pub road: Option<Vec<String>>,
    /// A key in the HSMs: `NUMBERS LABEL OWNER`, followed by attributes.
    pub key: Option<String>,
}

/// A file of a change: with a text, or with the private or the public key of this name.
#[derive(Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawFile {
    pub name: String,
    pub text: Option<String>,
    pub key: Option<String>,
    pub public: Option<String>,
}

/// A user of a change: exactly one of the last five keys is set.
#[derive(Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawUser {
    #[serde(rename = "type")]
    pub user_type: String,
    pub name: String,
    pub password: Option<String>,
    pub failures: Option<u32>,
    #[serde(default)]
    pub absent: bool,
    #[serde(default)]
    pub elsewhere: bool,
    /// Name of the key pair that the user has registered for quorum.
    pub key: Option<String>,
}

#[derive(Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawStep {
    /// A short name.
    pub id: Spanned<String>,
    /// The title.
    pub title: Spanned<String>,
    /// It may be left out.
    #[serde(default)]
    pub optional: bool,
    /// Why it cannot be undone on real hardware.
    pub irreversible: Option<Spanned<String>>,
    /// What to do, in Markdown.
    pub text: Spanned<String>,
    /// More text, which is shown while its facts hold.
    #[serde(default)]
    pub asides: Vec<RawAside>,
    /// What the page hides meanwhile: `users`, `audit` or `picture`.
    #[serde(default)]
    pub conceals: Vec<Spanned<String>>,
    /// The learner says when it is done.
    #[serde(default)]
    pub by_word: bool,
    /// The facts that its text claims.
    pub states: Option<Spanned<RawGoal>>,
    /// At least one hint, from a nudge to the command.
    pub hints: Spanned<Vec<Spanned<String>>>,
    /// The lines that `Show me` types.
    pub solution: Spanned<Vec<String>>,
    /// When it is reached.
    pub goal: Spanned<RawGoal>,
    /// Other lines that must reach the goal.
    #[serde(default)]
    pub alternatives: Vec<Vec<String>>,
    /// Lines that must not reach it.
    #[serde(default)]
    pub near_misses: Vec<Vec<String>>,
}

#[derive(Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawAside {
    pub when: Spanned<RawGoal>,
    pub text: Spanned<String>,
}

#[derive(Clone, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawSituation {
    /// A short name.
    pub id: Spanned<String>,
    /// Ids of the steps in which it counts. Without any it counts in all.
    #[serde(default)]
    pub steps: Vec<Spanned<String>>,
    /// Ids of steps in which it does not count.
    #[serde(default)]
    pub except: Vec<Spanned<String>>,
    /// The facts that its text claims.
    pub states: Option<Spanned<RawGoal>>,
    /// The facts by which it is found.
    pub when: Spanned<RawGoal>,
    /// The hint, in Markdown.
    pub text: Spanned<String>,
    /// The lines that lead out.
    pub way: Vec<String>,
    /// Lines from the start of the lesson that lead into it.
    pub example: Spanned<Vec<String>>,
}

#[derive(Clone, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawNote {
    /// A short name.
    pub id: Spanned<String>,
    /// When it is said. Its events are those of the last input.
    pub when: Spanned<RawGoal>,
    /// The note, in Markdown.
    pub text: Spanned<String>,
    /// What the mistake teaches. With this sentence the note counts as a mistake.
    pub teaches: Option<Spanned<String>>,
    /// No line leads further.
    #[serde(default)]
    pub dead_end: bool,
    /// It names the true cause, so other notes on mistakes are not said with it.
    #[serde(default)]
    pub overrides: bool,
    /// The facts that its text claims.
    pub states: Option<Spanned<RawGoal>>,
    /// Lines from the start of the lesson. It is said after the last one.
    pub example: Spanned<Vec<String>>,
    /// Lines after which it must not be said.
    #[serde(default)]
    pub never: Vec<Vec<String>>,
}

/// A goal as it is written: exactly one of the first six keys is set, with its fields.
#[derive(Clone, Deserialize)]
#[serde(expecting = "one goal in braces; join several with all")]
pub(super) struct RawGoal {
    pub all: Option<Vec<RawGoal>>,
    pub any: Option<Vec<RawGoal>>,
    pub not: Option<Box<RawGoal>>,
    pub event: Option<String>,
    pub audit: Option<String>,
    pub fact: Option<String>,
    pub after: Option<String>,
    pub because: Option<String>,
    #[serde(flatten)]
    pub fields: BTreeMap<String, Scalar>,
}

/// A value of a field.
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
            Self::Bool(truth) => write!(f, "{truth}"),
            Self::Number(number) => write!(f, "{number}"),
            Self::Text(text) => write!(f, "{text}"),
        }
    }
}

impl RawChange {
    /// Returns the change itself.
    pub fn what(&self, keys: &[RawKey]) -> Result<WorldChange, String> {
        let Self { fault, user, lists, certificate, file, tokens_expired, typed, road, key, .. } = self;
        let mut set = [
            fault.as_ref().map(|fault| Ok(WorldChange::HasFault(fault.clone()))),
            user.as_ref().map(|user| user.what(keys)),
            lists.as_ref().map(|hosts| Ok(WorldChange::Lists(hosts.clone()))),
            certificate.as_ref().map(|which| certificate_change(which)),
            file.as_ref().map(|file| file.what(keys)),
            tokens_expired.then_some(Ok(WorldChange::TokensExpired)),
            typed.as_ref().map(|lines| Ok(WorldChange::WasTyped(lines.clone()))),
            road.as_deref().map(road_change),
            key.as_ref().map(|words| Ok(WorldChange::HasKey(words.clone()))),
        ]
        .into_iter()
        .flatten();
        match (set.next(), set.next()) {
            (Some(what), None) => what,
            _ => Err("one of fault, user, lists, certificate, file, tokens_expired, typed, road and key".into()),
        }
    }
}

fn road_change(parts: &[String]) -> Result<WorldChange, String> {
    match parts.iter().find(|part| !STAGES.contains(&part.as_str())) {
        Some(other) => Err(format!("road: any of {}, not {other}", STAGES.join(", "))),
        None => Ok(WorldChange::Road(parts.to_vec())),
    }
}

fn certificate_change(which: &str) -> Result<WorldChange, String> {
    match which {
        "missing" | "foreign" | "to-install" => Ok(WorldChange::HasCertificate(which.to_owned())),
        _ => Err(format!("certificate: missing, foreign or to-install, not {which}")),
    }
}

fn key<'a>(keys: &'a [RawKey], name: &str) -> Result<&'a RawKey, String> {
    keys.iter().find(|key| key.name == name).ok_or_else(|| format!("key: there is no {name}"))
}

impl RawFile {
    fn what(&self, keys: &[RawKey]) -> Result<WorldChange, String> {
        let text = match (&self.text, &self.key, &self.public) {
            (Some(text), None, None) => text.clone(),
            (None, Some(name), None) => key(keys, name)?.private.clone(),
            (None, None, Some(name)) => key(keys, name)?.public.clone(),
            _ => return Err("file: one of text, key and public".into()),
        };
        Ok(WorldChange::HasFile { name: self.name.clone(), text })
    }
}

impl RawUser {
    fn what(&self, keys: &[RawKey]) -> Result<WorldChange, String> {
        let with = match (&self.password, self.failures, self.absent, self.elsewhere, &self.key) {
            (Some(password), None, false, false, None) => Condition::Password(password.clone()),
            (None, Some(failures), false, false, None) => Condition::FailedLogins(failures),
            (None, None, true, false, None) => Condition::Absent,
            (None, None, false, true, None) => Condition::Elsewhere,
            (None, None, false, false, Some(name)) => Condition::QuorumKey(key(keys, name)?.public.clone()),
            _ => return Err("user: one of password, failures, absent, elsewhere and key".into()),
        };
        Ok(WorldChange::HasUser { user_type: self.user_type.clone(), name: self.name.clone(), with })
    }
}

/// Adds the sentence that follows from a goal.
fn with_sentence(goal: Goal) -> Result<Goal, String> {
    let words = super::missing::sentence(&goal).ok_or("because: this goal needs a sentence of its own")?;
    Ok(Goal::Worded(Box::new(goal), super::markdown::sentence(&words)?))
}

impl RawGoal {
    /// Returns the goal of a step as data, with a sentence for each part that says why it is not reached: the author's,
    /// or one that follows from the part.
    pub fn worded_goal(&self) -> Result<Goal, String> {
        if let Some(because) = &self.because {
            let words = super::markdown::sentence(because)?;
            return Ok(Goal::Worded(Box::new(self.goal()?), words));
        }
        let each = |raw: &[Self]| raw.iter().map(Self::worded_goal).collect::<Result<Vec<_>, String>>();
        match self {
            Self { all: Some(raw), .. } => self.goal().and(each(raw)).map(Goal::AllOf),
            Self { any: Some(raw), .. } => self.goal().and(each(raw)).map(Goal::AnyOf),
            // None of these: each has a sentence of its own.
            Self { not: Some(raw), .. } if raw.any.is_some() => {
                let each = raw.any.iter().flatten().map(|goal| with_sentence(Goal::NoneOf(vec![goal.goal()?])));
                self.goal().and(each.collect::<Result<Vec<_>, String>>()).map(Goal::AllOf)
            }
            _ => with_sentence(self.goal()?),
        }
    }

    /// Returns the goal as data.
    pub fn goal(&self) -> Result<Goal, String> {
        let Self { all, any, not, event, audit, fact, after, fields, because: _ } = self;
        let bare = fields.is_empty() && after.is_none();
        let goals = |raw: &[Self]| raw.iter().map(Self::goal).collect::<Result<Vec<_>, String>>();
        match (all, any, not, event, audit, fact) {
            (Some(raw), None, None, None, None, None) if bare && !raw.is_empty() => Ok(Goal::AllOf(goals(raw)?)),
            (None, Some(raw), None, None, None, None) if bare && !raw.is_empty() => Ok(Goal::AnyOf(goals(raw)?)),
            (None, None, Some(raw), None, None, None) if bare => Ok(Goal::NoneOf(vec![raw.goal()?])),
            (None, None, None, Some(name), None, None) => self.happened(Stream::Keyboard, name),
            (None, None, None, None, Some(name), None) => self.happened(Stream::AuditLog, name),
            (None, None, None, None, None, Some(name)) => match Fact::read(name, &self.texts())? {
                _ if after.is_some() => Err("after: only an event has it, because a fact holds now".into()),
                fact => Ok(Goal::Holds(fact)),
            },
            _ => Err("a goal has exactly one of all, any, not, event, audit, fact, with the fields of that one; no list is empty".into()),
        }
    }

    fn happened(&self, stream: Stream, name: &str) -> Result<Goal, String> {
        check_event(stream, name, self.fields.keys().map(String::as_str))?;
        self.texts().iter().try_for_each(|(field, value)| check_value(field, value))?;
        Ok(Goal::Happened(EventPattern {
            stream,
            name: name.to_owned(),
            after: self.after.clone(),
            fields: self.texts(),
        }))
    }

    /// Returns the fields with their values as text.
    fn texts(&self) -> Vec<(String, String)> {
        self.fields.iter().map(|(key, value)| (key.clone(), value.to_string())).collect()
    }
}
