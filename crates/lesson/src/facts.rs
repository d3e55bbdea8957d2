//! Facts: what a goal can ask about the present state, and the table of how authors write each.
//!
//! A new one is a variant of [`Fact`] and a row of [`FACTS`]. The compiler then asks for its sentence
//! (`loader/missing.rs`) and for when it holds (`src/course/goal/mod.rs` of the app).

use std::net::Ipv4Addr;

use serde::{Deserialize, Serialize};

use crate::events::{invalid_choice, meant, unknown_field};

/// What a lesson sees of a lab.
pub trait Scene {
    /// Returns true if the fact holds now.
    fn holds(&self, fact: &Fact) -> bool;
}

/// A property of the world or of the terminal.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Fact {
    /// State of the cluster, in the words of the API.
    ClusterState(String),
    /// The road from an empty account has come so far: a name of [`ROAD`].
    Road(String),
    /// A user of this type exists.
    UserIs {
        /// Name of the user.
        name: String,
        /// Type of the user.
        user_type: String,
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
    /// The HSMs of the cluster hold the same `users` (names and types), with the same `ids`, or with the same
    /// `passwords`.
    ServersAgree {
        /// What they agree in.
        what: String,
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
    /// The machine on which the terminal is: `laptop` or `instance`.
    OnMachine(String),
    /// The full path of the current folder of the shell.
    InFolder(String),
    /// What the terminal waits for: `command`, `hidden`, `confirm`, `retry`, `host-key`, `rest` for the next line of a
    /// command of the shell, or `input` for what a program such as `cat` reads.
    AtPrompt(String),
    /// The mode of the terminal's utility: `global`, `server` or `limited`.
    Mode(String),
    /// Somebody is logged in on every server of the terminal's utility.
    LoggedIn,
    /// An officer is logged in on servers of the terminal's utility.
    OfficerHere(Quantifier),
    /// This user is logged in on HSMs, and not by the terminal's utility.
    LoggedInElsewhere {
        /// Name of the user.
        name: String,
        /// Type of the user.
        user_type: String,
        /// On which HSMs.
        on: Quantifier,
    },
    /// This user is logged in on servers of the terminal's utility.
    LoggedInAs {
        /// Name of the user.
        name: String,
        /// Type of the user.
        user_type: String,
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
        /// What the key is for: `quorum`, or `login` for a second factor.
        purpose: String,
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

/// What the fact `road` can ask about the cluster at hand, each with the sentence for when it is not so. A file is
/// saved anywhere in the learner's home on the client instance. It is in place under the name that the guide gives it.
pub const ROAD: &[(&str, &str)] = &[
    ("cluster", "Your AWS account doesn't have a cluster."),
    ("waiting", "No cluster operation is in progress."),
    ("hsm-ordered", "The cluster doesn't have an HSM that's ready or being created."),
    ("hsm-ready", "The cluster doesn't have an `ACTIVE` HSM."),
    ("hsm-degraded", "The cluster doesn't have a `DEGRADED` HSM."),
    ("two-zones", "The cluster doesn't have two `ACTIVE` HSMs in different Availability Zones."),
    ("request-saved", "You haven't saved the cluster's current CSR in your home directory."),
    ("request-in-place", "`{cluster}_ClusterCsr.csr` doesn't contain the cluster's current CSR."),
    ("identity-saved", "Your home directory is missing the HSM certificate or one of the two hardware certificates."),
    ("key-saved", "There's no private key in your home directory."),
    ("root-saved", "Your CA's root certificate isn't in your home directory."),
    ("root-in-place", "`customerCA.crt` is missing, isn't a certificate, or is older than `customerCA.key`."),
    ("signed", "Your home directory doesn't contain a cluster certificate that you signed."),
    (
        "signed-in-place",
        "`{cluster}_CustomerHsmCertificate.crt` doesn't contain a certificate issued by your current CA for the \
         cluster's current CSR.",
    ),
    ("claimed", "AWS CloudHSM hasn't accepted your certificates to initialize the cluster."),
    ("anchor-in-place", "The `customerCA.crt` file in your home directory isn't the cluster's trust anchor."),
    ("client-installed", "CloudHSM CLI isn't installed."),
    ("ports-open", "The cluster's security group doesn't allow traffic from the client instance."),
    ("availability-checked", "CloudHSM CLI is configured to allow keys that exist on only one HSM."),
    ("key-store", "Your AWS account doesn't have a custom key store."),
    ("key-store-connected", "Your custom key store isn't in the `CONNECTED` state."),
    ("key-store-failed", "Your custom key store isn't in the `FAILED` state."),
];

/// The names of what a terminal may wait for.
const PROMPTS: &[&str] = &["command", "hidden", "confirm", "retry", "rollback", "answer", "host-key", "rest", "input"];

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
    kind("cluster-state", &["is"], |given| Ok(Fact::ClusterState(given.text("is")?))),
    kind("road", &["is"], |given| {
        Ok(Fact::Road(given.one_of("is", &ROAD.iter().map(|(name, _)| *name).collect::<Vec<_>>())?))
    }),
    kind("healthy", &[], |_| Ok(Fact::EachHealthy)),
    kind("planned", &["is", "on"], |given| Ok(Fact::Planned { fault: given.text("is")?, at: given.text("on")? })),
    kind("servers-agree", &["in", "name"], |given| {
        Ok(Fact::ServersAgree {
            what: given.one_of("in", &["users", "ids", "passwords"])?,
            name: given.optional("name"),
        })
    }),
    kind("user", &["name", "type", "on"], |given| {
        Ok(Fact::UserIs { name: given.text("name")?, user_type: given.user_type()?, on: given.on()? })
    }),
    kind("no-other-users", &["names"], |given| {
        Ok(Fact::NoOtherUsers(given.text("names")?.split(' ').map(str::to_owned).collect()))
    }),
    kind("password", &["name", "is", "on"], |given| {
        Ok(Fact::PasswordIs { name: given.text("name")?, password: given.text("is")?, on: given.on()? })
    }),
    kind("placeholder-password", &["name"], |given| Ok(Fact::PasswordIsPlaceholder { name: given.text("name")? })),
    kind("locked", &["name", "on"], |given| Ok(Fact::LockedOut { name: given.text("name")?, on: given.on()? })),
    kind("failures", &["name", "least", "on"], |given| {
        Ok(Fact::Failures { name: given.text("name")?, least: given.least()?, on: given.on()? })
    }),
    kind("officers", &["least", "on"], |given| Ok(Fact::Officers { least: given.least()?, on: given.on()? })),
    kind("key-registered", &["name", "for", "file", "on"], |given| {
        Ok(Fact::KeyRegistered {
            purpose: given.one_of("for", &["quorum", "login"])?,
            name: given.text("name")?,
            file: given.optional("file"),
            on: given.on()?,
        })
    }),
    kind("key", &["with", "on"], |given| Ok(Fact::KeyWith { words: given.text("with")?, on: given.on()? })),
    kind("m-value", &["service", "is", "on"], |given| {
        Ok(Fact::MValue { service: given.number("service")?, value: given.number("is")?.into(), on: given.on()? })
    }),
    kind("enough-approvers", &[], |_| Ok(Fact::EnoughApprovers)),
    kind("token", &["service", "approvals"], |given| {
        Ok(Fact::HasToken {
            approvals: given.optional("approvals").map_or(Ok(0), |_| given.number("approvals"))?.into(),
            service: given.number("service")?,
        })
    }),
    kind("logged-in", &[], |_| Ok(Fact::LoggedIn)),
    kind("logged-in-as", &["name", "type", "on"], |given| {
        Ok(Fact::LoggedInAs { name: given.text("name")?, user_type: given.user_type()?, on: given.on()? })
    }),
    kind("logged-in-elsewhere", &["name", "type", "on"], |given| {
        Ok(Fact::LoggedInElsewhere { name: given.text("name")?, user_type: given.user_type()?, on: given.on()? })
    }),
    kind("officer-here", &["on"], |given| Ok(Fact::OfficerHere(given.on()?))),
    kind("officer-logged-in", &["on"], |given| Ok(Fact::OfficerLoggedIn(given.on()?))),
    kind("connected", &["on"], |given| Ok(Fact::Connected(given.on()?))),
    kind("server-number", &["on", "is"], |given| {
        Ok(Fact::ServerNumber { at: given.text("on")?, number: given.text("is")? })
    }),
    kind("mode", &["is"], |given| Ok(Fact::Mode(given.one_of("is", &["global", "server", "limited"])?))),
    kind("restorable", &[], |_| Ok(Fact::Restorable)),
    kind("program", &["is"], |given| Ok(Fact::TopProgram(given.text("is")?))),
    kind("prompt", &["is"], |given| Ok(Fact::AtPrompt(given.one_of("is", PROMPTS)?))),
    kind("place", &["is"], |given| Ok(Fact::OnMachine(given.one_of("is", &["laptop", "instance"])?))),
    kind("folder", &["is"], |given| Ok(Fact::InFolder(given.text("is")?))),
    kind("configured", &[], |_| Ok(Fact::Configured)),
    kind("cli-configured", &[], |_| Ok(Fact::CliConfigured)),
    kind("certificate-right", &[], |_| Ok(Fact::CertificateRight)),
    kind("trust-anchor", &["at"], |given| Ok(Fact::TrustAnchor(given.text("at")?))),
    kind("file", &["name", "with", "newer"], |given| {
        Ok(Fact::FileWith {
            name: given.optional("name"),
            text: given.optional("with").unwrap_or_default(),
            newer: given.optional("newer"),
        })
    }),
    kind("copied", &["path", "in"], |given| Ok(Fact::Copied { path: given.text("path")?, folder: given.text("in")? })),
    kind("lines-saved", &["with"], |given| Ok(Fact::LinesSaved(given.text("with")?))),
    kind("private-key-as-public", &[], |_| Ok(Fact::PrivateKeyAsPublic)),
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
        match fields.iter().find(|(key, _)| !kind.fields.contains(&key.as_str())) {
            Some((key, _)) => Err(unknown_field(name, key, kind.fields)),
            None => fact,
        }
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
        self.fields.iter().find(|(name, _)| name == key).map(|(_, value)| value.clone())
    }

    fn text(&self, key: &str) -> Result<String, String> {
        self.optional(key).ok_or_else(|| format!("the \"{}\" condition requires the \"{key}\" field", self.name))
    }

    fn number(&self, key: &str) -> Result<u16, String> {
        self.text(key)?.parse().map_err(|_| format!("{key}: the value must be a number"))
    }

    fn one_of(&self, key: &str, words: &[&str]) -> Result<String, String> {
        match self.text(key)? {
            word if words.contains(&word.as_str()) => Ok(word),
            other => Err(invalid_choice(key, &other, words)),
        }
    }

    fn user_type(&self) -> Result<String, String> {
        self.one_of("type", &["PRECO", "CO", "PCO", "CU", "AU"])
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
            Some(address) if address.parse::<Ipv4Addr>().is_ok() => Ok(Quantifier::At(address.to_owned())),
            Some(other) => Err(format!(
                "on: the value must be \"everywhere\", \"somewhere\", or an HSM's IP address, not \"{other}\""
            )),
        }
    }
}
