//! The facts from which an instructor chooses the goal of a task, each with a sentence.

use std::num::NonZeroU32;

use dojo_base::text::visible;
use dojo_cluster::{
    hsm::{Service, User, UserType, is_user_name},
    hsm_text::user_type_word,
};
use dojo_lesson::{
    Comparison, KeyPurpose,
    Quantifier::{Everywhere, Somewhere},
    UserKind, parse_value,
};
use serde::{Deserialize, Serialize};
use strum::VariantNames;

use crate::{
    course::{Fact, Goal, Quantifier, Scene},
    host::{World, keys},
};

/// A part of the goal of a task.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Aim {
    /// Id of its kind.
    pub kind: String,
    /// A value for each field of that kind.
    pub values: Vec<String>,
}

/// A kind of aim.
pub struct AimKind {
    /// Stable name.
    pub id: &'static str,
    /// Its sentence. `{0}` and `{1}` stand for the values.
    pub sentence: &'static str,
    /// The labels of its fields, each with the words to choose from; none for any text.
    pub fields: &'static [(&'static str, &'static [&'static str])],
    goal: fn(&[String]) -> Result<Goal, String>,
}

const USER: (&str, &[&str]) = ("User", &[]);
const TYPES: [&str; 4] = ["CU", "CO", "PCO", "PRECO"];

const fn kind(
    id: &'static str,
    sentence: &'static str,
    fields: &'static [(&'static str, &'static [&'static str])],
    goal: fn(&[String]) -> Result<Goal, String>,
) -> AimKind {
    AimKind {
        id,
        sentence,
        fields,
        goal,
    }
}

/// Every kind, in the order in which they are offered.
pub static AIMS: &[AimKind] = &[
    kind(
        "user",
        "`{0}` exists on every HSM with the user type `{1}`.",
        &[USER, ("Type", &TYPES)],
        |given| {
            holds(Fact::UserIs {
                name: user(&given[0])?,
                user_type: parse_value("type", &given[1])?,
                on: Everywhere,
            })
        },
    ),
    kind(
        "no-user",
        "No HSM has a user named `{0}`.",
        &[USER],
        |given| exists(&given[0], &Somewhere).map(not),
    ),
    kind(
        "users",
        "Every HSM has these users: `{0}`.",
        &[("Users", &[])],
        |given| {
            names(&given[0])
                .map(|name| exists(name, &Everywhere))
                .collect::<Result<_, _>>()
                .map(Goal::AllOf)
        },
    ),
    kind(
        "no-other-users",
        "No HSM has any users other than `{0}`.",
        &[("Users", &[])],
        |given| {
            let mut names = names(&given[0]);
            let first = user(names.next().unwrap_or_default());
            holds(Fact::NoOtherUsers(
                [first]
                    .into_iter()
                    .chain(names.map(user))
                    .collect::<Result<_, _>>()?,
            ))
        },
    ),
    kind(
        "password",
        "`{0}` has the password `{1}` on every HSM.",
        &[USER, ("Password", &[])],
        |given| {
            holds(Fact::PasswordIs {
                name: user(&given[0])?,
                password: given[1].clone(),
                on: Everywhere,
            })
        },
    ),
    // Deleting a user doesn't count as unlocking it.
    kind(
        "unlocked",
        "`{0}` exists on every HSM and isn't locked out on any of them.",
        &[USER],
        |given| {
            let locked = Goal::Holds(Fact::LockedOut {
                name: user(&given[0])?,
                on: Somewhere,
            });
            Ok(Goal::AllOf(vec![
                exists(&given[0], &Everywhere)?,
                not(locked),
            ]))
        },
    ),
    kind(
        "locked",
        "`{0}` is locked out on every HSM.",
        &[USER],
        |given| {
            holds(Fact::LockedOut {
                name: user(&given[0])?,
                on: Everywhere,
            })
        },
    ),
    kind(
        "officers",
        "On every HSM, {0} or more crypto officers can log in.",
        &[("Number", &[])],
        |given| {
            let least: NonZeroU32 = given[0]
                .parse()
                .map_err(|_| "the number of officers must be greater than 0")?;
            holds(Fact::Officers {
                least: least.get(),
                on: Everywhere,
            })
        },
    ),
    kind(
        "agree",
        "All HSMs have the same {0}.",
        &[("What to compare", Comparison::VARIANTS)],
        |given| {
            holds(Fact::ServersAgree {
                what: parse_value("in", &given[0])?,
                name: None,
            })
        },
    ),
    kind(
        "state",
        "The cluster is in the `{0}` state.",
        &[("State", &["ACTIVE", "INITIALIZED", "UNINITIALIZED"])],
        |given| holds(Fact::ClusterState(given[0].clone())),
    ),
    kind("healthy", "No HSM has a fault.", &[], |_| {
        holds(Fact::EachHealthy)
    }),
    kind(
        "configured",
        "The HSMs in CMU's configuration file match the HSMs in the cluster.",
        &[],
        |_| holds(Fact::Configured),
    ),
    kind(
        "cli-configured",
        "CloudHSM CLI is configured for the cluster.",
        &[],
        |_| holds(Fact::CliConfigured),
    ),
    kind(
        "certificate",
        "The client instance has the cluster's issuing certificate.",
        &[],
        |_| holds(Fact::CertificateRight),
    ),
    kind(
        "registered",
        "`{0}` has registered a key for {1} authentication.",
        &[USER, ("Purpose", KeyPurpose::VARIANTS)],
        |given| {
            let (name, purpose) = (user(&given[0])?, parse_value("for", &given[1])?);
            holds(Fact::KeyRegistered {
                name,
                purpose,
                file: None,
                on: Everywhere,
            })
        },
    ),
    kind(
        "m-value",
        "The quorum minimum value for service {0} is set to {1}.",
        &[("Service", &["3", "4"]), ("Value", &[])],
        |given| {
            holds(Fact::MValue {
                service: number(&given[0])?,
                value: number(&given[1])?.into(),
                on: Everywhere,
            })
        },
    ),
    kind(
        "key",
        "Every HSM has a key with the attributes `{0}`.",
        &[("Attributes, such as label=my-key owner=alice", &[])],
        |given| has_key(&given[0], Everywhere),
    ),
    kind(
        "no-key",
        "No HSM has a key with the attributes `{0}`.",
        &[("Attributes, such as label=my-key", &[])],
        |given| has_key(&given[0], Somewhere).map(not),
    ),
    kind(
        "file",
        "The file `{0}` exists in the home directory on the client instance.",
        &[("File", &[])],
        |given| {
            holds(Fact::FileWith {
                name: Some(given[0].clone()),
                text: String::new(),
                newer: None,
            })
        },
    ),
    kind(
        "file-with",
        "The file `{0}` in the home directory contains `{1}`.",
        &[("File", &[]), ("Text", &[])],
        |given| {
            holds(Fact::FileWith {
                name: Some(given[0].clone()),
                text: given[1].clone(),
                newer: None,
            })
        },
    ),
];

fn holds(fact: Fact) -> Result<Goal, String> {
    Ok(Goal::Holds(fact))
}

fn user(name: &str) -> Result<String, String> {
    if !is_user_name(name) {
        return Err(format!(
            "\"{name}\" isn't a valid username (use 1 to 31 letters, digits, or underscores)"
        ));
    }
    Ok(name.to_owned())
}

fn number(text: &str) -> Result<u16, String> {
    text.parse()
        .map_err(|_| format!("\"{text}\" isn't a number"))
}

fn has_key(words: &str, on: Quantifier) -> Result<Goal, String> {
    keys::check(words)?;
    holds(Fact::KeyWith {
        words: words.to_owned(),
        on,
    })
}

/// Returns the goal that there is a user of this name, of any type.
fn exists(name: &str, on: &Quantifier) -> Result<Goal, String> {
    let name = user(name)?;
    let of_type = |user_type| {
        Goal::Holds(Fact::UserIs {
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

fn names(list: &str) -> impl Iterator<Item = &str> {
    list.split([' ', ',']).filter(|name| !name.is_empty())
}

impl AimKind {
    /// Returns its sentence with the labels of the fields in place of values.
    pub fn label(&self) -> String {
        self.filled(self.fields.iter().map(|_| "…"))
            .replace('`', "")
    }

    fn filled<'a>(&self, values: impl Iterator<Item = &'a str>) -> String {
        let values: Vec<_> = values.collect();
        let mut parts = self.sentence.split('{');
        let first = parts.next().unwrap_or_default().to_owned();
        parts.zip(values).fold(first, |sentence, (part, value)| {
            sentence + value + &part[2..]
        })
    }
}

impl Aim {
    /// Returns an aim of a kind.
    pub fn new(kind: &str, values: &[&str]) -> Self {
        Self {
            kind: kind.to_owned(),
            values: values
                .iter()
                .map(|value| visible(value.trim()).into_owned())
                .collect(),
        }
    }

    fn find_kind(&self) -> Option<&'static AimKind> {
        AIMS.iter()
            .find(|kind| kind.id == self.kind && kind.fields.len() == self.values.len())
    }

    /// Returns its sentence. What is between backticks is code.
    pub fn sentence(&self) -> String {
        self.find_kind().map_or_else(
            || self.kind.clone(),
            |kind| kind.filled(self.values.iter().map(String::as_str)),
        )
    }

    /// Returns its goal.
    ///
    /// # Errors
    /// What is wrong with a value.
    pub fn goal(&self) -> Result<Goal, String> {
        let kind = self
            .find_kind()
            .ok_or_else(|| format!("there's no condition named \"{}\"", self.kind))?;
        match kind
            .fields
            .iter()
            .zip(&self.values)
            .find(|(_, value)| value.is_empty())
        {
            Some(((label, _), _)) => Err(format!("the \"{label}\" field is empty")),
            None => (kind.goal)(&self.values),
        }
    }

    /// Returns true if it holds in a world.
    pub fn holds(&self, world: &World) -> bool {
        self.goal().is_ok_and(|goal| {
            goal.is_reached(
                &Scene {
                    world,
                    session: None,
                },
                &|_| false,
            )
        })
    }
}

/// Users, and keys, of which each gets an aim of its own. Nobody reads a longer list.
const LISTED_MAX: usize = 40;

/// Returns the goal that a solved copy shows: what holds there and did not at the start, and that no user is lost and
/// none is added on the way. Nothing if nothing has changed.
pub fn aims_between(start: &World, solved: &World) -> Vec<Aim> {
    let mut aims = Vec::new();
    for aim in [start, solved].into_iter().flat_map(candidates) {
        if !aims.contains(&aim) && aim.holds(solved) && !aim.holds(start) {
            aims.push(aim);
        }
    }
    // That a user exists is said by the aim with its type.
    let says_little = |aim: &Aim| aim.kind == "unlocked" && !is_locked(start, &aim.values[0]);
    aims.retain(|aim| !says_little(aim));
    let mut all: Vec<_> = users(solved).map(User::name).collect();
    all.sort_unstable();
    all.dedup();
    if !aims.is_empty() && (1..=LISTED_MAX).contains(&all.len()) {
        let kept = ["users", "no-other-users"].map(|kind| Aim::new(kind, &[&all.join(", ")]));
        aims.extend(kept.into_iter().filter(|aim| aim.holds(solved)));
    }
    aims
}

fn is_locked(world: &World, name: &str) -> bool {
    Fact::LockedOut {
        name: name.to_owned(),
        on: Somewhere,
    }
    .holds(&Scene {
        world,
        session: None,
    })
}

fn users(world: &World) -> impl Iterator<Item = &User> {
    let all = world
        .cluster
        .nodes()
        .iter()
        .flat_map(|node| node.hsm().users().iter().take(LISTED_MAX + 2));
    all.map(|user| &**user)
        .filter(|user| user.user_type() != UserType::Au)
}

/// Returns aims about all that a world has.
fn candidates(world: &World) -> Vec<Aim> {
    let mut aims = vec![Aim::new("state", &[world.cluster.state().word()])];
    for user in users(world) {
        let name = user.name();
        aims.push(Aim::new("user", &[name, user_type_word(user.user_type())]));
        aims.extend(["no-user", "unlocked", "locked"].map(|kind| Aim::new(kind, &[name])));
        aims.extend(["quorum", "login"].map(|purpose| Aim::new("registered", &[name, purpose])));
    }
    aims.extend(["users", "passwords"].map(|what| Aim::new("agree", &[what])));
    aims.extend(
        ["healthy", "configured", "cli-configured", "certificate"].map(|kind| Aim::new(kind, &[])),
    );
    for hsm in world.cluster.nodes().iter().map(|node| node.hsm()) {
        let value = |service: Service| {
            [
                service.number().to_string(),
                hsm.m_value(service).to_string(),
            ]
        };
        aims.extend(
            Service::ALL
                .map(value)
                .iter()
                .map(|[service, value]| Aim::new("m-value", &[service, value])),
        );
        for key in hsm
            .keys()
            .iter()
            .filter(|key| key.is_token())
            .take(LISTED_MAX)
        {
            let label = format!("label={}", key.label);
            aims.extend(["key", "no-key"].map(|kind| Aim::new(kind, &[&label])));
            aims.extend(
                key.shared
                    .iter()
                    .map(|name| Aim::new("key", &[&format!("{label} shared={name}")])),
            );
        }
    }
    aims
}
