//! A lesson in the form in which authors write it, and its changes and goals as data.

use std::{collections::BTreeMap, fmt};

use serde::Deserialize;
use toml::Spanned;

use crate::{Condition, EventPattern, Fact, Goal, STAGES, Stream, WorldChange, check_event};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RawLesson {
    pub format: Spanned<u32>,
    pub id: Spanned<String>,
    pub title: Spanned<String>,
    pub summary: Spanned<String>,
    pub minutes: u32,
    pub audience: Spanned<String>,
    pub host: Spanned<String>,
    pub world: String,
    #[serde(default = "sdk_3")]
    pub client: Spanned<String>,
    pub chooses: Option<RawChoice>,
    #[serde(default)]
    pub changes: Vec<Spanned<RawChange>>,
    pub text: Spanned<String>,
    pub shows: Option<Spanned<String>>,
    #[serde(default)]
    pub findings: Vec<Spanned<String>>,
    pub next: Option<String>,
    #[serde(default)]
    pub shared: Vec<Spanned<String>>,
    pub steps: Vec<RawStep>,
    #[serde(default)]
    pub situations: Vec<RawSituation>,
    #[serde(default)]
    pub coach: Vec<RawNote>,
    #[serde(default)]
    pub routes: Vec<RawRoute>,
}

/// The software of a lesson that names none.
fn sdk_3() -> Spanned<String> {
    Spanned::new(0..0, "sdk-3".to_owned())
}

/// The file of what several lessons share.
#[derive(Deserialize)]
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
#[serde(deny_unknown_fields)]
pub(super) struct RawKey {
    pub name: String,
    pub private: String,
    pub public: String,
}

/// Lines from the start of a lesson, with the steps that they reach, and steps that they do not reach.
#[derive(Clone, Debug, Deserialize)]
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
#[serde(deny_unknown_fields)]
pub(super) struct RawChoice {
    pub name: String,
    pub password: String,
}

/// A change as it is written: exactly one of the last nine keys is set.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RawChange {
    pub after: Option<String>,
    pub until: Option<String>,
    pub server: Option<String>,
    pub fault: Option<String>,
    pub user: Option<RawUser>,
    pub lists: Option<Vec<String>>,
    pub certificate: Option<String>,
    pub file: Option<RawFile>,
    #[serde(default)]
    pub tokens_expired: bool,
    pub typed: Option<Vec<String>>,
    pub road: Option<Vec<String>>,
    pub key: Option<String>,
}

/// A file of a change: with a text, or with the private or the public key of this name.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RawFile {
    pub name: String,
    pub text: Option<String>,
    pub key: Option<String>,
    pub public: Option<String>,
}

/// A user of a change: exactly one of the last five keys is set.
#[derive(Deserialize)]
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
#[serde(deny_unknown_fields)]
pub(super) struct RawStep {
    pub id: Spanned<String>,
    pub title: Spanned<String>,
    #[serde(default)]
    pub optional: bool,
    pub irreversible: Option<Spanned<String>>,
    pub text: Spanned<String>,
    #[serde(default)]
    pub asides: Vec<RawAside>,
    #[serde(default)]
    pub conceals: Vec<Spanned<String>>,
    #[serde(default)]
    pub by_word: bool,
    pub states: Option<Spanned<RawGoal>>,
    pub hints: Spanned<Vec<Spanned<String>>>,
    pub solution: Spanned<Vec<String>>,
    pub goal: Spanned<RawGoal>,
    #[serde(default)]
    pub alternatives: Vec<Vec<String>>,
    #[serde(default)]
    pub near_misses: Vec<Vec<String>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RawAside {
    pub when: Spanned<RawGoal>,
    pub text: Spanned<String>,
}

#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RawSituation {
    pub id: Spanned<String>,
    #[serde(default)]
    pub steps: Vec<Spanned<String>>,
    #[serde(default)]
    pub except: Vec<Spanned<String>>,
    pub states: Option<Spanned<RawGoal>>,
    pub when: Spanned<RawGoal>,
    pub text: Spanned<String>,
    pub way: Vec<String>,
    pub example: Spanned<Vec<String>>,
}

#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RawNote {
    pub id: Spanned<String>,
    pub when: Spanned<RawGoal>,
    pub text: Spanned<String>,
    pub teaches: Option<Spanned<String>>,
    #[serde(default)]
    pub dead_end: bool,
    #[serde(default)]
    pub overrides: bool,
    pub states: Option<Spanned<RawGoal>>,
    pub example: Spanned<Vec<String>>,
    #[serde(default)]
    pub never: Vec<Vec<String>>,
}

/// A goal as it is written: exactly one of the first six keys is set, with its fields.
#[derive(Clone, Deserialize)]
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
            (None, None, None, None, None, Some(name)) if after.is_none() => {
                Fact::read(name, &self.texts()).map(Goal::Holds)
            }
            _ => Err("a goal has exactly one of all, any, not, event, audit, fact, with the fields of that one".into()),
        }
    }

    fn happened(&self, stream: Stream, name: &str) -> Result<Goal, String> {
        check_event(stream, name, self.fields.keys().map(String::as_str))?;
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
