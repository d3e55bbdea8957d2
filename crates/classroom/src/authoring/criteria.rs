//! The conditions that an instructor can combine into a task's goal.

use std::num::NonZeroU32;

use dojo_base::text::escape_control;
use dojo_cluster::hsm::is_valid_user_name;
use dojo_lab::course::Scene;
use dojo_lesson::{
    BackupState, Comparison, DamagePattern, Fact, Goal, KeyPurpose, KeyStoreState,
    Quantifier::{self, Everywhere, Somewhere},
    UserKind, parse_value,
};
use dojo_world::{World, damage, keys};
use serde::{Deserialize, Serialize};
use strum::VariantNames;

use super::{aws_goals, originals, safeguards};

/// One condition in a task's goal, such as "`alice` is locked out on every HSM."
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TaskCriterion {
    /// The kind of condition, as an ID from [`CRITERION_KINDS`], such as `no-user`.
    pub kind: String,
    /// The instructor's input, one value per form field. [`TaskCriterion::goal`] validates these.
    pub values: Vec<String>,
}

/// A form field in the task editor, as `(label, allowed values)`. An empty list allows any text.
type Field = (&'static str, &'static [&'static str]);

/// A kind of goal condition, along with its form fields in the task editor.
pub struct CriterionKind {
    /// The stable ID that identifies this kind in saved drafts, such as `no-user`.
    pub id: &'static str,
    /// A template that describes the condition. `{0}` and `{1}` stand for the field values and must
    /// appear in that order.
    pub sentence: &'static str,
    /// Each form field's label and allowed values. An empty list allows any text.
    pub fields: &'static [Field],
    goal: BuildGoal,
}

/// Validates the form's values and builds the goal. The caller must pass one value per field, along
/// with the task's starting state.
type BuildGoal = fn(&[String], &World) -> Result<Goal, String>;

const NO_DAMAGE: &str = "no-damage";
const NO_OTHER_DAMAGE: &str = "no-other-damage";

const USER_FIELD: Field = ("User", &[]);
const CLUSTER_FIELD: Field = ("Cluster ID", &[]);
const COUNT_FIELD: Field = ("Number, such as 3 or 3+", &[]);
const GROUP_FIELD: Field = ("Security group ID", &[]);
const RULE_FIELDS: &[Field] = &[
    GROUP_FIELD,
    ("Ports, such as 2223-2225", &[]),
    ("Source, such as 0.0.0.0/0", &[]),
];
const USER_TYPES: [&str; 4] = ["CU", "CO", "PCO", "PRECO"];

const fn kind(
    id: &'static str,
    sentence: &'static str,
    fields: &'static [Field],
    goal: BuildGoal,
) -> CriterionKind {
    CriterionKind {
        id,
        sentence,
        fields,
        goal,
    }
}

/// All goal condition kinds, in the order they appear in the task editor.
pub static CRITERION_KINDS: &[CriterionKind] = &[
    kind(
        "user",
        "`{0}` exists on every HSM as {1}.",
        &[USER_FIELD, ("Type", &USER_TYPES)],
        |values, _| {
            fact_goal(Fact::UserExists {
                name: username(&values[0])?,
                user_type: parse_value("type", &values[1])?,
                on: Everywhere,
            })
        },
    ),
    kind(
        "no-user",
        "No HSM has a user named `{0}`.",
        &[USER_FIELD],
        |values, _| user_exists(&values[0], &Somewhere).map(not),
    ),
    kind(
        "users",
        "Every HSM has these users: `{0}`.",
        &[("Users", &[])],
        |values, _| {
            split_names(&values[0])
                .map(|name| user_exists(name, &Everywhere))
                .collect::<Result<_, _>>()
                .map(Goal::AllOf)
        },
    ),
    kind(
        "no-other-users",
        "No HSM has any users other than `{0}`.",
        &[("Users", &[])],
        |values, _| {
            let mut names = split_names(&values[0]);
            // An empty list fails here, because the empty string isn't a valid username.
            let mut allowed = vec![username(names.next().unwrap_or_default())?];
            for name in names {
                allowed.push(username(name)?);
            }
            fact_goal(Fact::NoOtherUsers(allowed))
        },
    ),
    kind("no-new-users", "Don't add any users.", &[], |_, start| {
        Ok(originals::no_new_users(start, Vec::new()))
    }),
    kind(
        "no-other-new-users",
        "Don't add any users other than `{0}`.",
        &[("Users", &[])],
        |values, start| {
            let allowed = split_names(&values[0]).map(username);
            Ok(originals::no_new_users(
                start,
                allowed.collect::<Result<_, _>>()?,
            ))
        },
    ),
    kind(
        "password",
        "`{0}` has the password `{1}` on every HSM and wasn't replaced with a new user.",
        &[USER_FIELD, ("Password", &[])],
        |values, start| {
            let password = Goal::Fact(Fact::PasswordIs {
                name: username(&values[0])?,
                password: values[1].clone(),
                on: Everywhere,
            });
            Ok(Goal::AllOf(vec![
                originals::same_user(start, &values[0]),
                password,
            ]))
        },
    ),
    kind(
        "new-password",
        "The original `{0}` user has a new password on every HSM.",
        &[USER_FIELD],
        |values, start| Ok(originals::new_password(start, &username(&values[0])?)),
    ),
    kind(
        "no-password-changes",
        "Don't change any passwords.",
        &[],
        |_, start| Ok(originals::no_password_changes(start, &[])),
    ),
    kind(
        "no-other-password-changes",
        "Don't change any passwords, other than for `{0}`.",
        &[("Users", &[])],
        |values, start| {
            let exempt: Vec<_> = split_names(&values[0])
                .map(username)
                .collect::<Result<_, _>>()?;
            Ok(originals::no_password_changes(start, &exempt))
        },
    ),
    // Deleting a user doesn't count as unlocking them, even if they're created again.
    kind(
        "unlocked",
        "The original `{0}` user is unlocked on every HSM.",
        &[USER_FIELD],
        |values, start| {
            let locked = Goal::Fact(Fact::LockedOut {
                name: username(&values[0])?,
                on: Somewhere,
            });
            Ok(Goal::AllOf(vec![
                user_exists(&values[0], &Everywhere)?,
                originals::same_user(start, &values[0]),
                not(locked),
            ]))
        },
    ),
    kind(
        "locked",
        "`{0}` is locked out on every HSM.",
        &[USER_FIELD],
        |values, _| {
            fact_goal(Fact::LockedOut {
                name: username(&values[0])?,
                on: Everywhere,
            })
        },
    ),
    kind(
        "officers",
        "On every HSM, {0} or more crypto officers can log in.",
        &[("Number", &[])],
        |values, _| {
            let least: NonZeroU32 = values[0]
                .parse()
                .map_err(|_| "the number of officers must be greater than 0")?;
            fact_goal(Fact::Officers {
                min: least.get(),
                on: Everywhere,
            })
        },
    ),
    kind(
        "agree",
        "All HSMs have the same {0}.",
        &[("What to compare", Comparison::VARIANTS)],
        |values, _| {
            fact_goal(Fact::HsmsInSync {
                comparison: parse_value("in", &values[0])?,
                name: None,
            })
        },
    ),
    kind(
        "state",
        "The cluster is in the `{0}` state.",
        &[("State", &["ACTIVE", "INITIALIZED", "UNINITIALIZED"])],
        |values, _| fact_goal(Fact::ClusterState(values[0].clone())),
    ),
    kind(
        "production-ready",
        "The production readiness review has nothing that must be fixed.",
        &[],
        |_, _| fact_goal(Fact::ProductionReady),
    ),
    kind("healthy", "No HSM has a fault.", &[], |_, _| {
        fact_goal(Fact::AllHealthy)
    }),
    kind(
        "configured",
        "The HSMs in CMU's configuration file match the HSMs in the cluster.",
        &[],
        |_, _| fact_goal(Fact::Configured),
    ),
    kind(
        "cli-configured",
        "CloudHSM CLI is configured for the cluster.",
        &[],
        |_, _| fact_goal(Fact::CliConfigured),
    ),
    kind(
        "certificate",
        "The client instance has the cluster's issuing certificate.",
        &[],
        |_, _| fact_goal(Fact::CertificateInstalled),
    ),
    kind(
        "registered",
        "`{0}` has registered a key for {1} authentication.",
        &[USER_FIELD, ("Purpose", KeyPurpose::VARIANTS)],
        |values, start| {
            let registered = Goal::Fact(Fact::KeyRegistered {
                name: username(&values[0])?,
                purpose: parse_value("for", &values[1])?,
                file: None,
                on: Everywhere,
            });
            Ok(Goal::AllOf(vec![
                originals::same_user(start, &values[0]),
                registered,
            ]))
        },
    ),
    kind(
        "m-value",
        "The quorum minimum value for service {0} is set to {1}.",
        &[("Service", &["3", "4"]), ("Value", &[])],
        |values, _| {
            fact_goal(Fact::MValue {
                service: parse_number(&values[0])?,
                value: parse_number(&values[1])?.into(),
                on: Everywhere,
            })
        },
    ),
    kind(
        "key",
        "Every HSM has a key with the attributes `{0}`.",
        &[("Attributes, such as label=my-key owner=alice", &[])],
        |values, _| has_key(&values[0], Everywhere),
    ),
    kind(
        "original-key",
        "On every HSM, the original `{0}` key has the attributes `{1}`.",
        &[("Label", &[]), ("Attributes, such as shared=bob", &[])],
        |values, start| {
            keys::validate_conditions(&values[1])?;
            originals::same_key_with(start, &values[0], &values[1])
        },
    ),
    kind(
        "original-key-shared",
        "On every HSM, the original `{0}` key is shared with `{1}`.",
        &[("Label", &[]), USER_FIELD],
        |values, start| {
            let shared = format!("shared={}", username(&values[1])?);
            originals::same_key_with(start, &values[0], &shared)
        },
    ),
    kind("no-new-shares", "Don't share any keys.", &[], |_, start| {
        originals::no_other_shares(start, "")
    }),
    kind(
        "no-other-new-shares",
        "Don't share any keys, other than `{0}`.",
        &[("Shares to allow, such as my-key with bob", &[])],
        |values, start| originals::no_other_shares(start, &values[0]),
    ),
    kind(
        "original-key-deleted",
        "The original `{0}` key is deleted from every HSM.",
        &[("Label", &[])],
        |values, start| originals::key_deleted(start, &values[0]),
    ),
    kind(
        "no-key",
        "No HSM has a key with the attributes `{0}`.",
        &[("Attributes, such as label=my-key", &[])],
        |values, _| has_key(&values[0], Somewhere).map(not),
    ),
    kind(
        "nothing-deleted",
        "Don't delete any of the original users, keys, or clusters.",
        &[],
        |_, start| originals::nothing_deleted(start, ""),
    ),
    kind(
        "nothing-else-deleted",
        "Don't delete any of the original users, keys, or clusters, other than `{0}`.",
        &[("Exceptions, such as user intern, key old-key", &[])],
        |values, start| originals::nothing_deleted(start, &values[0]),
    ),
    kind(
        "original-key-unshared",
        "On every HSM, the original `{0}` key isn't shared with `{1}`.",
        &[("Label", &[]), USER_FIELD],
        |values, start| {
            let unshared = format!("unshared={}", username(&values[1])?);
            originals::same_key_with(start, &values[0], &unshared)
        },
    ),
    kind(
        "no-key-changes",
        "Don't change or unshare any of the original keys.",
        &[],
        |_, start| safeguards::no_key_changes(start, ""),
    ),
    kind(
        "no-other-key-changes",
        "Don't change or unshare any of the original keys, other than `{0}`.",
        &[(
            "Changes to allow, such as sign on my-key, shared=bob on my-key",
            &[],
        )],
        |values, start| safeguards::no_key_changes(start, &values[0]),
    ),
    kind(
        "no-lockouts",
        "Don't lock out any admins.",
        &[],
        |_, start| safeguards::no_lockouts(start, ""),
    ),
    kind(
        "no-other-lockouts",
        "Don't lock out any admins other than `{0}`.",
        &[("Admins", &[])],
        |values, start| safeguards::no_lockouts(start, &values[0]),
    ),
    kind(
        "hsms-kept",
        "Keep all of the original HSMs.",
        &[],
        |_, start| safeguards::hsms_kept(start, ""),
    ),
    kind(
        "other-hsms-kept",
        "Keep all of the original HSMs, other than `{0}`.",
        &[("HSM IDs", &[])],
        |values, start| safeguards::hsms_kept(start, &values[0]),
    ),
    // The lab checks these two itself. See `TaskCriterion::intended_damage`.
    kind(NO_DAMAGE, "Don't damage anything.", &[], |_, _| {
        Ok(Goal::AllOf(Vec::new()))
    }),
    kind(
        NO_OTHER_DAMAGE,
        "Don't damage anything other than `{0}`.",
        &[("Exceptions, such as user bob, hsm", &[])],
        |values, _| damage_patterns(&values[0]).map(|_| Goal::AllOf(Vec::new())),
    ),
    kind(
        "hsms",
        "The number of active HSMs in the cluster is {0}.",
        &[COUNT_FIELD],
        aws_goals::hsms,
    ),
    kind(
        "zones",
        "The number of Availability Zones with an active HSM is {0}.",
        &[COUNT_FIELD],
        aws_goals::zones,
    ),
    kind(
        "hsms-in-zone",
        "In `{0}`, the number of active HSMs in `{1}` is {2}.",
        &[CLUSTER_FIELD, ("Availability Zone", &[]), COUNT_FIELD],
        aws_goals::hsms_in_zone,
    ),
    kind(
        "hsm-deleted",
        "The HSM `{0}` is deleted.",
        &[("HSM ID", &[])],
        aws_goals::hsm_deleted,
    ),
    kind(
        "hsm-replaced",
        "The HSM `{0}` is replaced by another in the same Availability Zone.",
        &[("HSM ID", &[])],
        aws_goals::hsm_replaced,
    ),
    kind(
        "clusters",
        "The number of clusters in the account is {0}.",
        &[COUNT_FIELD],
        aws_goals::clusters,
    ),
    kind(
        "restored",
        "A cluster that was restored from a backup has an active HSM.",
        &[],
        aws_goals::restored,
    ),
    kind(
        "restored-from",
        "A cluster that was restored from `{0}` has an active HSM.",
        &[("Backup ID", &[])],
        aws_goals::restored,
    ),
    kind(
        "cluster-deleted",
        "The cluster `{0}` is deleted.",
        &[CLUSTER_FIELD],
        aws_goals::cluster_deleted,
    ),
    kind(
        "ingress",
        "The security group `{0}` opens TCP `{1}` to `{2}`.",
        RULE_FIELDS,
        aws_goals::ingress,
    ),
    kind(
        "no-ingress",
        "The security group `{0}` doesn't open TCP `{1}` to `{2}`.",
        RULE_FIELDS,
        aws_goals::no_ingress,
    ),
    kind(
        "group-attached",
        "The client instance is in the security group `{0}`.",
        &[GROUP_FIELD],
        aws_goals::group_attached,
    ),
    kind(
        "group-detached",
        "The client instance isn't in the security group `{0}`.",
        &[GROUP_FIELD],
        aws_goals::group_detached,
    ),
    kind(
        "retention",
        "The cluster `{0}` keeps its backups for {1} days.",
        &[CLUSTER_FIELD, COUNT_FIELD],
        aws_goals::retention,
    ),
    kind(
        "backup",
        "The backup `{0}` is {1}.",
        &[("Backup ID", &[]), ("State", BackupState::VARIANTS)],
        aws_goals::backup,
    ),
    kind(
        "backup-copied",
        "The backup `{0}` has a ready copy in `{1}`.",
        &[("Backup ID", &[]), ("Region", &[])],
        aws_goals::backup_copied,
    ),
    kind(
        "backups",
        "The number of {0} backups in `{1}` is {2}.",
        &[
            ("State", BackupState::VARIANTS),
            ("Region", &[]),
            COUNT_FIELD,
        ],
        aws_goals::backups,
    ),
    kind(
        "key-store",
        "The key store `{0}` exists and is {1}.",
        &[("Name", &[]), ("State", KeyStoreState::VARIANTS)],
        aws_goals::key_store,
    ),
    kind(
        "no-key-store",
        "There's no key store named `{0}`.",
        &[("Name", &[])],
        aws_goals::no_key_store,
    ),
    kind(
        "file",
        "The file `{0}` exists in the home directory on the client instance.",
        &[("File", &[])],
        |values, _| {
            fact_goal(Fact::FileWith {
                name: Some(values[0].clone()),
                text: String::new(),
                not_older_than: None,
            })
        },
    ),
    kind(
        "file-with",
        "The file `{0}` in the home directory contains `{1}`.",
        &[("File", &[]), ("Text", &[])],
        |values, _| {
            fact_goal(Fact::FileWith {
                name: Some(values[0].clone()),
                text: values[1].clone(),
                not_older_than: None,
            })
        },
    ),
];

/// Names a user type in the words of both CloudHSM CLI and CMU.
fn role_name(user_type: &str) -> &str {
    match user_type {
        "CU" => "a crypto user (CU)",
        "CO" => "an admin (CO)",
        "PCO" => "the first admin (PCO)",
        "PRECO" => "the unactivated admin (PRECO)",
        other => other,
    }
}

fn fact_goal(fact: Fact) -> Result<Goal, String> {
    Ok(Goal::Fact(fact))
}

fn username(name: &str) -> Result<String, String> {
    if !is_valid_user_name(name) {
        return Err(format!(
            "\"{name}\" isn't a valid username (use 1 to 31 letters, digits, or underscores)"
        ));
    }
    Ok(name.to_owned())
}

fn parse_number(text: &str) -> Result<u16, String> {
    text.parse()
        .map_err(|_| format!("\"{text}\" isn't a number"))
}

fn has_key(attributes: &str, on: Quantifier) -> Result<Goal, String> {
    keys::validate_conditions(attributes)?;
    fact_goal(Fact::KeyWith {
        attributes: attributes.to_owned(),
        on,
    })
}

/// Builds a goal that requires a user called `name`, of any type (CU, CO, PCO, or PRECO). `on` says
/// whether the user must exist on every HSM or on at least one.
fn user_exists(name: &str, on: &Quantifier) -> Result<Goal, String> {
    let name = username(name)?;
    let of_type = |user_type| {
        Goal::Fact(Fact::UserExists {
            name: name.clone(),
            user_type,
            on: on.clone(),
        })
    };
    Ok(Goal::AnyOf(
        [UserKind::Cu, UserKind::Co, UserKind::Pco, UserKind::Preco]
            .map(of_type)
            .into(),
    ))
}

fn not(goal: Goal) -> Goal {
    Goal::NoneOf(vec![goal])
}

fn damage_patterns(list: &str) -> Result<Vec<DamagePattern>, String> {
    list.split(',')
        .filter(|item| !item.trim().is_empty())
        .map(str::parse)
        .collect()
}

fn split_names(list: &str) -> impl Iterator<Item = &str> {
    list.split([' ', ',']).filter(|name| !name.is_empty())
}

impl CriterionKind {
    /// Returns a plain-text menu label: the condition's description with an ellipsis in place of
    /// each value.
    pub fn label(&self) -> String {
        self.format_sentence(self.fields.iter().map(|_| "…"))
            .replace('`', "")
    }

    /// Substitutes `values` for the sentence's placeholders in a single pass, so that a value can
    /// itself contain braces.
    fn format_sentence<'a>(&self, values: impl Iterator<Item = &'a str>) -> String {
        let mut segments = self.sentence.split('{');
        let mut sentence = segments.next().unwrap_or_default().to_owned();
        for (segment, value) in segments.zip(values) {
            let names_type = self.id == "user" && segment.starts_with('1');
            sentence += if names_type { role_name(value) } else { value };
            // Skip the placeholder's digit and closing brace.
            sentence += &segment[2..];
        }
        sentence
    }
}

impl TaskCriterion {
    /// Creates a condition, trimming the values and escaping any control characters in them.
    pub fn new(kind: &str, values: &[&str]) -> Self {
        Self {
            kind: kind.to_owned(),
            values: values
                .iter()
                .map(|value| escape_control(value.trim()).into_owned())
                .collect(),
        }
    }

    /// Looks up this condition's kind. Returns `None` if the kind is unknown or expects a different
    /// number of values.
    fn find_kind(&self) -> Option<&'static CriterionKind> {
        CRITERION_KINDS
            .iter()
            .find(|kind| kind.id == self.kind && kind.fields.len() == self.values.len())
    }

    /// Returns the exceptions, if this condition turns on the damage check.
    pub(super) fn intended_damage(&self) -> Option<Vec<DamagePattern>> {
        match (self.kind.as_str(), self.values.as_slice()) {
            (NO_DAMAGE, []) => Some(Vec::new()),
            (NO_OTHER_DAMAGE, [list]) => damage_patterns(list).ok(),
            _ => None,
        }
    }

    /// Describes the condition in a sentence, with backticks around inline code.
    pub fn sentence(&self) -> String {
        match self.find_kind() {
            Some(kind) => kind.format_sentence(self.values.iter().map(String::as_str)),
            None => self.kind.clone(),
        }
    }

    /// Converts the condition to a goal for a task whose starting state is `start`.
    ///
    /// # Errors
    /// Returns a message for the instructor if the kind is unknown or a value is empty or invalid.
    pub fn goal(&self, start: &World) -> Result<Goal, String> {
        let kind = self
            .find_kind()
            .ok_or_else(|| format!("there's no condition named \"{}\"", self.kind))?;
        for ((label, _), value) in kind.fields.iter().zip(&self.values) {
            if value.is_empty() {
                return Err(format!("the \"{label}\" field is empty"));
            }
        }
        (kind.goal)(&self.values, start).map(|goal| originals::in_same_cluster(start, goal))
    }

    /// Returns `true` if the condition is valid and is met in `world`, for a task whose starting
    /// state is `start`.
    pub fn is_met(&self, start: &World, world: &World) -> bool {
        if let Some(intended) = self.intended_damage() {
            let found = damage::Comparison::new(start, world).full();
            return found.iter().all(|damage| damage.matches(&intended));
        }
        let scene = Scene::new(world, None);
        self.goal(start)
            .is_ok_and(|goal| goal.is_met(&scene, &|_| false))
    }
}
