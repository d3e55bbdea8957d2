//! Facts: what a goal can ask about the present state, and the table of how authors write each.
//!
//! A new one is a variant of [`Fact`] and a row of [`FACTS`]. The compiler then asks for its sentence
//! (`loader/missing.rs`) and for when it holds (`crates/lab/src/course/goal/mod.rs`).

use std::{net::Ipv4Addr, str::FromStr};

use serde::{Deserialize, Serialize};
use strum::VariantNames;

use crate::{
    CmuMode, Comparison, KeyPurpose, Milestone, Place, PromptName, UserKind,
    events::{meant, unknown_field},
    parse_value,
};

/// What a lesson sees of a lab.
pub trait Scene {
    /// Returns true if the fact holds now.
    fn holds(&self, fact: &Fact) -> bool;
}

/// A property of the world or of the terminal.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Fact {
    /// The cluster is in this state, as the API spells it. It isn't an enum because the loader accepts any text here,
    /// and saved lessons must keep opening.
    ClusterState(String),
    /// Cluster setup has reached this milestone.
    Road(Milestone),
    /// A user of this type exists.
    UserIs {
        /// Name of the user.
        name: String,
        /// Type of the user.
        user_type: UserKind,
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
    /// The cluster's HSMs have the same users.
    ServersAgree {
        /// What they agree in.
        what: Comparison,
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
    /// PowerShell is both `shell` and `powershell`.
    TopProgram(String),
    /// The terminal is on this machine.
    OnMachine(Place),
    /// The full path of the current folder of the shell.
    InFolder(String),
    /// The terminal is at this kind of prompt.
    AtPrompt(PromptName),
    /// CMU is running in the terminal, in this mode.
    Mode(CmuMode),
    /// Somebody is logged in on every server of the terminal's utility.
    LoggedIn,
    /// An officer is logged in on servers of the terminal's utility.
    OfficerHere(Quantifier),
    /// This user is logged in on HSMs, and not by the terminal's utility.
    LoggedInElsewhere {
        /// Name of the user.
        name: String,
        /// Type of the user.
        user_type: UserKind,
        /// On which HSMs.
        on: Quantifier,
    },
    /// This user is logged in on servers of the terminal's utility.
    LoggedInAs {
        /// Name of the user.
        name: String,
        /// Type of the user.
        user_type: UserKind,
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
        /// What the key is for.
        purpose: KeyPurpose,
        /// Name of the file in the learner's home on the client instance that has this key; `None` for any key.
        file: Option<String>,
        /// On which servers.
        on: Quantifier,
    },
    /// There is a key that fits these words: attributes as CloudHSM CLI writes them, such as `label=x sign=true`, and
    /// `owner=NAME`, `shared=NAME` and `quorum=2`. `count=2` asks for two such keys.
    KeyWith {
        /// The words.
        words: String,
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
    /// No command or option has gotten a "not simulated" notice.
    AllSimulated,
    /// A file of the client instance is named like a public key, and has a private one.
    PrivateKeyAsPublic,
    /// Others may read the key file for `ssh` on the learner's own computer.
    KeyUnprotected,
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

impl Quantifier {
    /// Returns true if enough servers passed a test. `verdicts` has the results by address.
    pub fn is_met(&self, verdicts: &[(&str, bool)]) -> bool {
        match self {
            Self::Everywhere => !verdicts.is_empty() && verdicts.iter().all(|(_, holds)| *holds),
            Self::Somewhere => verdicts.iter().any(|(_, holds)| *holds),
            Self::At(address) => verdicts.contains(&(address.as_str(), true)),
        }
    }
}

/// How authors write a fact.
pub struct FactKind {
    /// Its name.
    pub name: &'static str,
    /// The fields that it may have.
    pub fields: &'static [&'static str],
    read: Read,
}

type Read = fn(&Fields) -> Result<Fact, String>;

const fn kind(name: &'static str, fields: &'static [&'static str], read: Read) -> FactKind {
    FactKind { name, fields, read }
}

/// Every fact.
pub static FACTS: &[FactKind] = &[
    kind("cluster-state", &["is"], |given| {
        Ok(Fact::ClusterState(given.text("is")?))
    }),
    kind("road", &["is"], |given| Ok(Fact::Road(given.one_of("is")?))),
    kind("healthy", &[], |_| Ok(Fact::EachHealthy)),
    kind("planned", &["is", "on"], |given| {
        Ok(Fact::Planned {
            fault: given.text("is")?,
            at: given.text("on")?,
        })
    }),
    kind("servers-agree", &["in", "name"], |given| {
        Ok(Fact::ServersAgree {
            what: given.one_of("in")?,
            name: given.optional("name"),
        })
    }),
    kind("user", &["name", "type", "on"], |given| {
        Ok(Fact::UserIs {
            name: given.text("name")?,
            user_type: given.one_of("type")?,
            on: given.on()?,
        })
    }),
    kind("no-other-users", &["names"], |given| {
        Ok(Fact::NoOtherUsers(
            given.text("names")?.split(' ').map(str::to_owned).collect(),
        ))
    }),
    kind("password", &["name", "is", "on"], |given| {
        Ok(Fact::PasswordIs {
            name: given.text("name")?,
            password: given.text("is")?,
            on: given.on()?,
        })
    }),
    kind("placeholder-password", &["name"], |given| {
        Ok(Fact::PasswordIsPlaceholder {
            name: given.text("name")?,
        })
    }),
    kind("locked", &["name", "on"], |given| {
        Ok(Fact::LockedOut {
            name: given.text("name")?,
            on: given.on()?,
        })
    }),
    kind("failures", &["name", "least", "on"], |given| {
        Ok(Fact::Failures {
            name: given.text("name")?,
            least: given.least()?,
            on: given.on()?,
        })
    }),
    kind("officers", &["least", "on"], |given| {
        Ok(Fact::Officers {
            least: given.least()?,
            on: given.on()?,
        })
    }),
    kind("key-registered", &["name", "for", "file", "on"], |given| {
        Ok(Fact::KeyRegistered {
            purpose: given.one_of("for")?,
            name: given.text("name")?,
            file: given.optional("file"),
            on: given.on()?,
        })
    }),
    kind("key", &["with", "on"], |given| {
        Ok(Fact::KeyWith {
            words: given.text("with")?,
            on: given.on()?,
        })
    }),
    kind("m-value", &["service", "is", "on"], |given| {
        Ok(Fact::MValue {
            service: given.number("service")?,
            value: given.number("is")?.into(),
            on: given.on()?,
        })
    }),
    kind("enough-approvers", &[], |_| Ok(Fact::EnoughApprovers)),
    kind("token", &["service", "approvals"], |given| {
        Ok(Fact::HasToken {
            approvals: given
                .optional("approvals")
                .map_or(Ok(0), |_| given.number("approvals"))?
                .into(),
            service: given.number("service")?,
        })
    }),
    kind("logged-in", &[], |_| Ok(Fact::LoggedIn)),
    kind("logged-in-as", &["name", "type", "on"], |given| {
        Ok(Fact::LoggedInAs {
            name: given.text("name")?,
            user_type: given.one_of("type")?,
            on: given.on()?,
        })
    }),
    kind("logged-in-elsewhere", &["name", "type", "on"], |given| {
        Ok(Fact::LoggedInElsewhere {
            name: given.text("name")?,
            user_type: given.one_of("type")?,
            on: given.on()?,
        })
    }),
    kind("officer-here", &["on"], |given| {
        Ok(Fact::OfficerHere(given.on()?))
    }),
    kind("officer-logged-in", &["on"], |given| {
        Ok(Fact::OfficerLoggedIn(given.on()?))
    }),
    kind("connected", &["on"], |given| {
        Ok(Fact::Connected(given.on()?))
    }),
    kind("server-number", &["on", "is"], |given| {
        Ok(Fact::ServerNumber {
            at: given.text("on")?,
            number: given.text("is")?,
        })
    }),
    kind("mode", &["is"], |given| Ok(Fact::Mode(given.one_of("is")?))),
    kind("restorable", &[], |_| Ok(Fact::Restorable)),
    kind("program", &["is"], |given| {
        Ok(Fact::TopProgram(given.text("is")?))
    }),
    kind("prompt", &["is"], |given| {
        Ok(Fact::AtPrompt(given.one_of("is")?))
    }),
    kind("place", &["is"], |given| {
        Ok(Fact::OnMachine(given.one_of("is")?))
    }),
    kind("folder", &["is"], |given| {
        Ok(Fact::InFolder(given.text("is")?))
    }),
    kind("configured", &[], |_| Ok(Fact::Configured)),
    kind("cli-configured", &[], |_| Ok(Fact::CliConfigured)),
    kind("certificate-right", &[], |_| Ok(Fact::CertificateRight)),
    kind("trust-anchor", &["at"], |given| {
        Ok(Fact::TrustAnchor(given.text("at")?))
    }),
    kind("file", &["name", "with", "newer"], |given| {
        Ok(Fact::FileWith {
            name: given.optional("name"),
            text: given.optional("with").unwrap_or_default(),
            newer: given.optional("newer"),
        })
    }),
    kind("copied", &["path", "in"], |given| {
        Ok(Fact::Copied {
            path: given.text("path")?,
            folder: given.text("in")?,
        })
    }),
    kind("lines-saved", &["with"], |given| {
        Ok(Fact::LinesSaved(given.text("with")?))
    }),
    kind("private-key-as-public", &[], |_| {
        Ok(Fact::PrivateKeyAsPublic)
    }),
    kind("key-unprotected", &[], |_| Ok(Fact::KeyUnprotected)),
    kind("all-simulated", &[], |_| Ok(Fact::AllSimulated)),
];

impl Fact {
    /// Reads a fact from its name and its fields, as an author has written them.
    ///
    /// # Errors
    /// What is unknown, missing or wrong.
    pub fn read(name: &str, fields: &[(String, String)]) -> Result<Self, String> {
        let kind = FACTS
            .iter()
            .find(|kind| kind.name == name)
            .ok_or_else(|| format!("there's no fact named \"{name}\"{}", meant(name)))?;
        let fact = (kind.read)(&Fields { name, fields });
        match fields
            .iter()
            .find(|(key, _)| !kind.fields.contains(&key.as_str()))
        {
            Some((key, _)) => Err(unknown_field(name, key, kind.fields)),
            None => fact,
        }
    }

    /// Returns the HSMs that the fact is about, if it has an `on` field.
    pub fn on(&self) -> Option<&Quantifier> {
        match self {
            Self::UserIs { on, .. }
            | Self::LockedOut { on, .. }
            | Self::Failures { on, .. }
            | Self::Officers { on, .. }
            | Self::PasswordIs { on, .. }
            | Self::LoggedInAs { on, .. }
            | Self::LoggedInElsewhere { on, .. }
            | Self::KeyRegistered { on, .. }
            | Self::KeyWith { on, .. }
            | Self::MValue { on, .. }
            | Self::OfficerHere(on)
            | Self::OfficerLoggedIn(on)
            | Self::Connected(on) => Some(on),
            _ => None,
        }
    }

    /// Returns the same fact about other HSMs. A fact without an `on` field is unchanged.
    #[must_use]
    pub fn with_on(mut self, hsms: Quantifier) -> Self {
        match &mut self {
            Self::UserIs { on, .. }
            | Self::LockedOut { on, .. }
            | Self::Failures { on, .. }
            | Self::Officers { on, .. }
            | Self::PasswordIs { on, .. }
            | Self::LoggedInAs { on, .. }
            | Self::LoggedInElsewhere { on, .. }
            | Self::KeyRegistered { on, .. }
            | Self::KeyWith { on, .. }
            | Self::MValue { on, .. }
            | Self::OfficerHere(on)
            | Self::OfficerLoggedIn(on)
            | Self::Connected(on) => *on = hsms,
            _ => {}
        }
        self
    }

    /// Returns true if it holds now.
    pub fn holds(&self, scene: &dyn Scene) -> bool {
        scene.holds(self)
    }
}

/// A fact as it is written.
struct Fields<'a> {
    name: &'a str,
    fields: &'a [(String, String)],
}

impl Fields<'_> {
    fn optional(&self, key: &str) -> Option<String> {
        self.fields
            .iter()
            .find(|(name, _)| name == key)
            .map(|(_, value)| value.clone())
    }

    fn text(&self, key: &str) -> Result<String, String> {
        self.optional(key).ok_or_else(|| {
            format!(
                "the \"{}\" condition requires the \"{key}\" field",
                self.name
            )
        })
    }

    fn number(&self, key: &str) -> Result<u16, String> {
        self.text(key)?
            .parse()
            .map_err(|_| format!("{key}: the value must be a number"))
    }

    fn one_of<T: FromStr + VariantNames>(&self, key: &str) -> Result<T, String> {
        parse_value(key, &self.text(key)?)
    }

    fn least(&self) -> Result<u32, String> {
        self.text("least")?
            .parse()
            .ok()
            .filter(|least| *least > 0)
            .ok_or_else(|| "least: the value must be a number greater than 0".to_owned())
    }

    fn on(&self) -> Result<Quantifier, String> {
        match self.optional("on").as_deref() {
            None | Some("everywhere") => Ok(Quantifier::Everywhere),
            Some("somewhere") => Ok(Quantifier::Somewhere),
            Some(address) if address.parse::<Ipv4Addr>().is_ok() => {
                Ok(Quantifier::At(address.to_owned()))
            }
            Some(other) => Err(format!(
                "on: the value must be \"everywhere\", \"somewhere\", or an HSM's IP address, not \"{other}\""
            )),
        }
    }
}
