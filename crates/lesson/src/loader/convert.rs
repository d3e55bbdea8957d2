//! Converts a lesson file's goals and environment changes to their compiled forms.
//!
//! The errors here are plain messages. The caller adds the field name and line number.

use strum::VariantNames;

use super::{
    markdown, missing,
    raw::{RawChange, RawFile, RawGoal, RawKey, RawUser, Spanned},
};
use crate::{
    EventPattern, Fact, Goal, Stage, Stream, UserState, WorldChange, check_event, did_you_mean,
    events::{check_value, choices},
    parse_value,
};

/// The fields that determine what kind of goal a table describes.
const KINDS: [&str; 6] = ["all", "any", "not", "event", "audit", "fact"];

impl RawChange {
    /// Converts this entry to a `WorldChange`. Fails unless the entry sets exactly one kind of
    /// change. `keys` lists the built-in key pairs that the entry can refer to by name.
    pub(super) fn to_world_change(&self, keys: &[RawKey]) -> Result<WorldChange, String> {
        let mut changes = Vec::new();
        if let Some(fault) = &self.fault {
            changes.push(Ok(WorldChange::SetFault(fault.clone())));
        }
        if let Some(user) = &self.user {
            changes.push(user.to_world_change(keys));
        }
        if let Some(addresses) = &self.lists {
            changes.push(Ok(WorldChange::SetConfiguredHsms(addresses.clone())));
        }
        if let Some(problem) = &self.certificate {
            changes.push(parse_value("certificate", problem).map(WorldChange::BreakCertificate));
        }
        if let Some(file) = &self.file {
            changes.push(file.to_world_change(keys));
        }
        if self.tokens_expired {
            changes.push(Ok(WorldChange::ExpireTokens));
        }
        if let Some(lines) = &self.typed {
            changes.push(Ok(WorldChange::RunLines(lines.clone())));
        }
        if let Some(stages) = &self.road {
            changes.push(parse_stages(stages).map(WorldChange::CompleteSetup));
        }
        if let Some(key) = &self.key {
            changes.push(Ok(WorldChange::CreateKey(key.clone())));
        }
        if self.replaced {
            changes.push(Ok(WorldChange::ReplaceHsm));
        }
        if self.instance_role {
            changes.push(Ok(WorldChange::GrantRole));
        }
        if self.current_versions {
            changes.push(Ok(WorldChange::UseCurrentVersions));
        }

        if changes.len() != 1 {
            let message = "each change must set exactly one of the fields \"fault\", \"user\", \
                           \"lists\", \"certificate\", \"file\", \"tokens_expired\", \"typed\", \
                           \"road\", \"key\", \"replaced\", \
                           \"instance_role\", or \"current_versions\"";
            return Err(message.into());
        }
        changes.remove(0)
    }
}

fn parse_stages(names: &[String]) -> Result<Vec<Stage>, String> {
    names
        .iter()
        .map(|name| {
            name.parse().map_err(|_| {
                format!(
                    "road: each stage must be {}, not \"{name}\"{}",
                    choices(Stage::VARIANTS),
                    did_you_mean(name, Stage::VARIANTS.iter().copied())
                )
            })
        })
        .collect()
}

fn find_key<'a>(keys: &'a [RawKey], name: &str) -> Result<&'a RawKey, String> {
    keys.iter()
        .find(|key| key.name == name)
        .ok_or_else(|| format!("key: there's no built-in key pair named \"{name}\""))
}

impl RawFile {
    fn to_world_change(&self, keys: &[RawKey]) -> Result<WorldChange, String> {
        let text = match (&self.text, &self.key, &self.public) {
            (Some(text), None, None) => text.clone(),
            (None, Some(name), None) => find_key(keys, name)?.private.clone(),
            (None, None, Some(name)) => find_key(keys, name)?.public.clone(),
            _ => {
                let message =
                    r#"file: you must set exactly one of the fields "text", "key", or "public""#;
                return Err(message.into());
            }
        };
        Ok(WorldChange::WriteFile {
            name: self.name.clone(),
            text,
        })
    }
}

impl RawUser {
    fn to_world_change(&self, keys: &[RawKey]) -> Result<WorldChange, String> {
        let user_state = match (
            &self.password,
            self.failures,
            self.absent,
            self.elsewhere,
            &self.key,
        ) {
            (Some(password), None, false, false, None) => UserState::Password(password.clone()),
            (None, Some(failures), false, false, None) => UserState::FailedLogins(failures),
            (None, None, true, false, None) => UserState::Absent,
            (None, None, false, true, None) => UserState::LoggedInElsewhere,
            (None, None, false, false, Some(name)) => {
                UserState::QuorumKey(find_key(keys, name)?.public.clone())
            }
            _ => {
                let fields = choices(&["password", "failures", "absent", "elsewhere", "key"]);
                return Err(format!(
                    "user: you must set exactly one of the fields {fields}"
                ));
            }
        };
        Ok(WorldChange::SetUser {
            user_type: self.user_type.clone(),
            name: self.name.clone(),
            state: user_state,
        })
    }
}

impl RawGoal {
    /// Converts a step's goal, attaching the message that the learner sees for each unmet part.
    /// Parts without `because` text get a default message.
    pub(super) fn to_goal_with_messages(&self) -> Result<Goal, String> {
        if let Some(because) = &self.because {
            let message = markdown::parse_paragraph(because)?;
            return Ok(Goal::WithMessage(Box::new(self.to_goal()?), message));
        }

        // Convert the whole goal first. Otherwise, a malformed goal could be misreported as missing
        // its `because` field.
        let goal = self.to_goal()?;
        if let Some(parts) = &self.all {
            return convert_each(parts, Self::to_goal_with_messages).map(Goal::AllOf);
        }
        if let Some(parts) = &self.any {
            return convert_each(parts, Self::to_goal_with_messages).map(Goal::AnyOf);
        }
        if let Some(negated) = &self.not
            && let Some(parts) = &negated.get_ref().any
        {
            // Rewrite "not (a or b)" as "(not a) and (not b)" so that each part gets a message.
            let negate = |part: &Self| with_default_message(Goal::NoneOf(vec![part.to_goal()?]));
            return convert_each(parts, negate).map(Goal::AllOf);
        }
        with_default_message(goal)
    }

    /// Converts the goal without attaching the messages that tell a learner what's missing.
    pub(super) fn to_goal(&self) -> Result<Goal, String> {
        let Self {
            all,
            any,
            not,
            event,
            audit,
            fact,
            after,
            fields,
            because: _,
            met: _,
        } = self;
        let no_fields = fields.is_empty() && after.is_none();

        match (all, any, not, event, audit, fact) {
            (Some(parts), None, None, None, None, None) if no_fields && !parts.is_empty() => {
                convert_each(parts, Self::to_goal).map(Goal::AllOf)
            }
            (None, Some(parts), None, None, None, None) if no_fields && !parts.is_empty() => {
                convert_each(parts, Self::to_goal).map(Goal::AnyOf)
            }
            (None, None, Some(negated), None, None, None) if no_fields => {
                Ok(Goal::NoneOf(vec![negated.get_ref().to_goal()?]))
            }
            (None, None, None, Some(name), None, None) => self.event_goal(Stream::Keyboard, name),
            (None, None, None, None, Some(name), None) => self.event_goal(Stream::AuditLog, name),
            (None, None, None, None, None, Some(name)) => self.fact_goal(name),
            (None, None, None, None, None, None) if !fields.is_empty() => {
                let suggestion: String =
                    fields.keys().map(|key| did_you_mean(key, KINDS)).collect();
                Err(format!(
                    "a goal must set one of the fields {}{suggestion}",
                    choices(&KINDS)
                ))
            }
            _ => {
                let message = "a goal must set exactly one of the fields \"all\", \"any\", \
                               \"not\", \"event\", \"audit\", or \"fact\". Any other fields must \
                               belong to that kind of goal, and an \"all\" or \"any\" list can't \
                               be empty";
                Err(message.into())
            }
        }
    }

    fn fact_goal(&self, name: &str) -> Result<Goal, String> {
        let mut fields = self.string_fields();
        fields.retain(|(key, _)| key != "cluster");
        let mut fact = Fact::parse(name, &fields)?;
        if let Some(origin) = self.fields.get("cluster") {
            fact = Fact::OfCluster(parse_value("cluster", &origin.to_string())?, Box::new(fact));
        }
        if self.after.is_some() {
            return Err("after: this field applies only to events, not to facts".into());
        }
        Ok(Goal::Fact(fact))
    }

    fn event_goal(&self, stream: Stream, name: &str) -> Result<Goal, String> {
        check_event(stream, name, self.fields.keys().map(String::as_str))?;
        let fields = self.string_fields();
        for (field, value) in &fields {
            check_value(field, value)?;
        }

        Ok(Goal::Event(EventPattern {
            stream,
            name: name.to_owned(),
            after: self.after.clone(),
            fields,
        }))
    }

    fn string_fields(&self) -> Vec<(String, String)> {
        self.fields
            .iter()
            .map(|(key, value)| (key.clone(), value.to_string()))
            .collect()
    }
}

fn convert_each(
    goals: &[Spanned<RawGoal>],
    convert: impl Fn(&RawGoal) -> Result<Goal, String>,
) -> Result<Vec<Goal>, String> {
    goals.iter().map(|goal| convert(goal.get_ref())).collect()
}

fn with_default_message(goal: Goal) -> Result<Goal, String> {
    let message = missing::default_message(&goal).ok_or(
        "this goal has no default message, so tell the learner what's missing by adding \
         `because = \"…\"` inside its braces",
    )?;
    let message = markdown::parse_paragraph(&message)?;
    Ok(Goal::WithMessage(Box::new(goal), message))
}
