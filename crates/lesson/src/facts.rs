//! Facts: conditions on the current state that a goal can check.
//!
//! # Adding a fact
//!
//! 1. Add a [`Fact`] variant, and a row in [`FACTS`] that parses it. Custom lessons save the
//!    variant's name.
//! 2. In `loader/missing.rs`, add the message that learners see while it's false.
//! 3. Evaluate it in `crates/lab/src/course/goal/mod.rs`.
//! 4. Describe it in `loader/descriptions.rs`, and any new field name in `GOAL_FIELDS` in
//!    `loader/schema.rs`.
//! 5. Run `RENEW=1 cargo test the_schema`, and then `make lesson-reference`.
//!
//! To offer it in tasks too, add it to `CRITERION_KINDS` in
//! `crates/classroom/src/authoring/criteria.rs`. To offer it in `hsm-dojo check`, add it to `FORMS`
//! in `crates/cli/src/commands/check.rs`.

use std::{net::Ipv4Addr, str::FromStr};

use serde::{Deserialize, Serialize};
use strum::VariantNames;

use crate::{
    AwsFact, BackupState, ClientKind, ClientSetting, ClusterOrigin, CmuMode, Comparison, Count,
    KeyPurpose, Milestone, Place, PromptName, Resource, ReviewCheck, ReviewStatus, Traffic,
    UserKind,
    events::{suggestion, unknown_field},
    parse_value,
};

/// Evaluates facts, which are conditions on the current state. The simulator implements this for a
/// lab.
pub trait FactSource {
    /// Returns `true` if `fact` holds in the lab's current state.
    fn is_true(&self, fact: &Fact) -> bool;

    /// Returns `true` if `fact` is known not to hold. A fact that can't be decided is neither true
    /// nor false.
    fn is_false(&self, fact: &Fact) -> bool {
        !self.is_true(fact)
    }
}

/// A condition on the current state of the simulated environment or the learner's terminal.
///
/// Usernames are case-insensitive, as they are on an HSM.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Fact {
    /// The cluster is in the given state, such as `ACTIVE`. The state is a string because the
    /// loader accepts any text, and an enum would stop a saved lesson with an unrecognized state
    /// from loading.
    ClusterState(String),
    /// Cluster setup has reached this milestone.
    #[serde(rename = "road")]
    Milestone(Milestone),
    /// The account has a cluster with this origin, and that cluster has reached this milestone.
    MilestoneOf(ClusterOrigin, Milestone),
    /// A user with this name and type exists.
    #[serde(rename = "user-is")]
    UserExists {
        /// The username to look for.
        name: String,
        /// The type that the user must have.
        user_type: UserKind,
        /// The HSMs on which the user must exist.
        on: Quantifier,
    },
    /// A user has a particular ID. A user who's deleted and created again gets a new one.
    UserId {
        /// The username to look for.
        name: String,
        /// The expected user ID.
        id: u32,
        /// The HSMs on which the ID must match.
        on: Quantifier,
    },
    /// The HSMs have no users other than the appliance user and those listed. Holds the allowed
    /// usernames.
    NoOtherUsers(Vec<String>),
    /// A user is locked out after too many failed login attempts.
    LockedOut {
        /// The username to look for.
        name: String,
        /// The HSMs on which the user must be locked out.
        on: Quantifier,
    },
    /// A user has at least `min` consecutive failed login attempts.
    Failures {
        /// The username to look for.
        name: String,
        /// The minimum number of failed attempts, which is at least 1.
        #[serde(rename = "least")]
        min: u32,
        /// The HSMs to check. Each HSM counts failures separately.
        on: Quantifier,
    },
    /// At least `min` crypto officers exist and aren't locked out.
    Officers {
        /// The minimum number of officers, which is at least 1.
        #[serde(rename = "least")]
        min: u32,
        /// The HSMs that must have that many officers.
        on: Quantifier,
    },
    /// A crypto officer is logged in to the given HSMs, from this terminal or any other session.
    OfficerLoggedIn(Quantifier),
    /// The cluster's HSMs have the same users.
    #[serde(rename = "servers-agree")]
    HsmsInSync {
        /// Which properties of the users must match.
        #[serde(rename = "what")]
        comparison: Comparison,
        /// The username to compare, or `None` to compare all users.
        name: Option<String>,
    },
    /// CMU's configuration file on the client instance lists exactly the cluster's HSMs.
    Configured,
    /// CloudHSM CLI is configured with one of the cluster's HSMs and the correct trust anchor.
    CliConfigured,
    /// The cluster's issuing certificate is installed on the client instance.
    #[serde(rename = "certificate-right")]
    CertificateInstalled,
    /// A file on the client instance contains the cluster's issuing certificate. Holds its path.
    TrustAnchor(String),
    /// A file on the client instance has been copied to a directory on the same machine.
    Copied {
        /// The path of the original file.
        path: String,
        /// The directory that must contain the copy, either directly or in a subdirectory.
        #[serde(rename = "folder")]
        directory: String,
    },
    /// The client instance has a nonempty file in which every line contains the given text.
    LinesSaved(String),
    /// A file on the client instance contains the given text.
    FileWith {
        /// The file's name in the learner's home directory, or `None` to search every file.
        name: Option<String>,
        /// The text to search for. An empty string matches any contents.
        text: String,
        /// The name of another file in the home directory. If set, the file being searched must not
        /// be older than that one.
        #[serde(rename = "newer")]
        not_older_than: Option<String>,
    },
    /// None of the cluster's HSMs has a fault.
    #[serde(rename = "each-healthy")]
    AllHealthy,
    /// A simulated fault is scheduled on an HSM and is still pending.
    #[serde(rename = "planned")]
    FaultPlanned {
        /// The fault as it's written in a lesson file, such as `fails createUser 1 invalid-input`.
        fault: String,
        /// The HSM's IP address.
        #[serde(rename = "at")]
        address: String,
    },
    /// The HSM tool in this terminal is connected to the given HSMs.
    Connected(Quantifier),
    /// An HSM has a particular server number in CMU.
    ServerNumber {
        /// The HSM's IP address.
        #[serde(rename = "at")]
        address: String,
        /// The expected server number, in decimal.
        number: String,
    },
    /// CMU is offering to roll back a failed command, and doing so would restore a deleted user.
    #[serde(rename = "restorable")]
    CanRestoreUser,
    /// The named program is running in the terminal's foreground. Both `shell` and `powershell`
    /// match PowerShell.
    TopProgram(String),
    /// The terminal is on the given machine: the learner's local computer or the client instance.
    OnMachine(Place),
    /// The shell's working directory is the given absolute path.
    #[serde(rename = "in-folder")]
    InDirectory(String),
    /// The terminal is waiting at the given kind of prompt.
    AtPrompt(PromptName),
    /// CMU is running in the terminal and is in the given mode.
    Mode(CmuMode),
    /// The HSM tool in this terminal is logged in to every connected HSM, as any user.
    LoggedIn,
    /// The HSM tool in this terminal is logged in to the given HSMs as a crypto officer.
    #[serde(rename = "officer-here")]
    LoggedInAsOfficer(Quantifier),
    /// A user is logged in from somewhere other than this terminal.
    LoggedInElsewhere {
        /// The username to look for.
        name: String,
        /// The type that the user must have.
        user_type: UserKind,
        /// The HSMs on which the user must be logged in.
        on: Quantifier,
    },
    /// The HSM tool in this terminal is logged in as a particular user.
    LoggedInAs {
        /// The username to look for.
        name: String,
        /// The type that the user must have.
        user_type: UserKind,
        /// The HSMs on which the user must be logged in. Only connected HSMs are considered.
        on: Quantifier,
    },
    /// A user has a particular password.
    PasswordIs {
        /// The username to look for.
        name: String,
        /// The expected password, in plain text.
        password: String,
        /// The HSMs on which the password must match.
        on: Quantifier,
    },
    /// A user has registered a public key.
    KeyRegistered {
        /// The username to look for.
        name: String,
        /// Whether the key is for quorum or two-factor authentication.
        purpose: KeyPurpose,
        /// The file that must contain the registered key, or `None` to accept any key. The file is
        /// in the learner's home directory on the client instance.
        file: Option<String>,
        /// The HSMs on which the key must be registered.
        on: Quantifier,
    },
    /// A key with the given attributes exists.
    KeyWith {
        /// Space-separated attributes in CloudHSM CLI's syntax, such as `label=x sign=true`. You
        /// can also use `owner=NAME`, `shared=NAME`, and `quorum=2`. Add `count=2` to require two
        /// matching keys.
        #[serde(rename = "words")]
        attributes: String,
        /// The HSMs on which the key must exist.
        on: Quantifier,
    },
    /// A service has a particular quorum minimum value (M value).
    MValue {
        /// The service number, such as 3 for user management.
        service: u16,
        /// The exact number of approvals that the service must require.
        value: u32,
        /// The HSMs on which the value must match.
        on: Quantifier,
    },
    /// On every HSM, enough officers have registered keys to meet each service's quorum.
    EnoughApprovers,
    /// On every HSM, at least this many different quorum keys are registered.
    Approvers(u32),
    /// HSM Dojo simulates every command and option that the learner has used.
    AllSimulated,
    /// A `.pub` file on the client instance contains a private key.
    PrivateKeyAsPublic,
    /// The SSH key file on the learner's local computer is accessible to other users.
    #[serde(rename = "key-unprotected")]
    SshKeyUnprotected,
    /// This terminal has a quorum token on every HSM.
    HasToken {
        /// The token's service number, such as 3 for user management.
        service: u16,
        /// The minimum number of officers who must have approved the token.
        approvals: usize,
    },
    /// On at least one HSM, a user's password is enclosed in angle brackets, as if a placeholder
    /// had been copied from the documentation.
    PasswordIsPlaceholder {
        /// The username to look for.
        name: String,
    },
    /// On at least one HSM, a user's password is in quotation marks or has a word processor's
    /// punctuation.
    PasswordIsMiscopied {
        /// The username to look for.
        name: String,
    },
    /// On at least one HSM, a user has a default or example password.
    PasswordIsWellKnown {
        /// The username to look for.
        name: String,
    },
    /// The production readiness review has nothing that must be fixed.
    ProductionReady,
    /// One check in the production readiness review has a particular result.
    Review {
        /// The check to run.
        check: ReviewCheck,
        /// The expected result.
        status: ReviewStatus,
    },
    /// A file in the learner's home directory on the client instance contains binary data instead
    /// of text. Holds the file's name.
    BinaryFile(String),
    /// A file in the learner's home directory on the client instance contains the public half of a
    /// private key on the HSMs.
    PublicKeyOf {
        /// The private key's label.
        label: String,
        /// The name of the PEM file.
        file: String,
    },
    /// A cluster, user, or key from a task's starting state hasn't been deleted. Only tasks use
    /// this fact, so it has no syntax in lesson files.
    StillExists(Resource),
    /// Every HSM has one particular key from a task's starting state, with the given attributes.
    /// Only tasks use this fact.
    OriginalKeyWith {
        /// The key to look for.
        key: Resource,
        /// The attributes, in the same syntax as in [`Fact::KeyWith`].
        attributes: String,
    },
    /// Wherever a user from a task's starting state still exists, they have a password that they
    /// started with. Only tasks use this fact.
    PasswordUnchanged {
        /// The username.
        name: String,
        /// The user's distinct `(ID, password digest)` pairs across the HSMs at the start.
        originals: Vec<(u32, String)>,
    },
    /// No key is shared with anyone, apart from the listed users. Only tasks use this fact.
    NoOtherShares {
        /// The `(key handle, username)` pairs that were shared in the task's starting state.
        originals: Vec<(u32, String)>,
        /// The `(key label, username)` pairs that the learner may add.
        allowed: Vec<(String, String)>,
    },
    /// Wherever a key from a task's starting state still exists, it has the given attributes. Only
    /// tasks use this fact.
    KeyUnchanged {
        /// The key to look for.
        key: Resource,
        /// The attributes, in the same syntax as in [`Fact::KeyWith`].
        attributes: String,
    },
    /// A fact about the cluster with this ID, whichever cluster the learner used last. If that cluster
    /// has no HSMs left, it's about the current one. Only tasks use this fact.
    InCluster(String, Box<Fact>),
    /// A fact about a particular cluster, which must exist.
    OfCluster(ClusterOrigin, Box<Fact>),
    /// The cluster is in this Region.
    Region(String),
    /// The client instance has this version of CloudHSM CLI.
    CliVersion(String),
    /// A file on the client instance has exactly the expected contents.
    FileDigest {
        /// The file's name in the home directory, or `None` for any file on the instance.
        name: Option<String>,
        /// The SHA-256 digest in hex.
        digest: String,
    },
    /// A condition on the AWS account.
    Aws(AwsFact),
    /// The client instance has a private key in some form, or an encrypted key that can't be
    /// identified. Holds the key's fingerprint, or `None` for any key in the cluster's CA chain.
    PrivateKey(Option<String>),
    /// A PEM file on the client instance contains a particular certificate.
    Certificate {
        /// The file's name in the learner's home directory.
        name: String,
        /// The certificate's SHA-256 fingerprint, in lowercase hex.
        fingerprint: String,
    },
    /// If this client were started now, it could connect, log in, and use a key.
    ClientWorks(ClientKind),
    /// The client instance has the program or library with this name.
    Installed(String),
    /// A setting is on for any cluster in a client's configuration.
    Setting(ClientKind, ClientSetting),
    /// The home directory on the learner's local computer has a file with this name.
    LocalFile(String),
    /// The lab's Region has a number of backups of clusters other than the original one.
    TestBackups(Count),
    /// The subject of a certificate or CSR has a particular common name.
    CommonName {
        /// The PEM file's name in the learner's home directory.
        file: String,
        /// The expected name, which isn't case-sensitive.
        name: String,
    },
    /// A certificate or CSR has a DNS subject alternative name that covers a host.
    AltName {
        /// The PEM file's name in the learner's home directory.
        file: String,
        /// The host name, which a wildcard can cover.
        name: String,
    },
    /// A certificate names a particular CA as its issuer. The signature isn't verified.
    IssuedBy {
        /// The PEM file's name in the learner's home directory.
        file: String,
        /// The name of the PEM file in that directory that has the CA's certificate.
        ca: String,
    },
    /// A file in the learner's home directory has the private key of a trust anchor that's
    /// registered for mutual TLS. Holds the file's name.
    MtlsRootKey(String),
}

/// The HSMs on which a fact must be true. Lesson files set this with the `on` field.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Quantifier {
    /// The fact must be true on every HSM in the cluster. This is never met if there are no HSMs.
    Everywhere,
    /// The fact must be true on at least one HSM.
    Somewhere,
    /// The fact must be true on one specific HSM. Holds its IP address.
    At(String),
}

impl Quantifier {
    /// Returns `true` if a check passed on the HSMs that this quantifier requires. `results` has
    /// one `(IP address, passed)` pair per HSM.
    pub fn is_met(&self, results: &[(&str, bool)]) -> bool {
        match self {
            Self::Everywhere => !results.is_empty() && results.iter().all(|(_, passed)| *passed),
            Self::Somewhere => results.iter().any(|(_, passed)| *passed),
            Self::At(address) => results.contains(&(address.as_str(), true)),
        }
    }
}

/// The syntax of one kind of [`Fact`] in a lesson file.
pub struct FactKind {
    /// The value of the `fact` key in a lesson file, such as `cluster-state`.
    pub name: &'static str,
    /// The names of the fact's required and optional fields.
    pub fields: &'static [&'static str],
    parse: ParseFn,
}

type ParseFn = fn(&Fields) -> Result<Fact, String>;

const fn kind(name: &'static str, fields: &'static [&'static str], parse: ParseFn) -> FactKind {
    FactKind {
        name,
        fields,
        parse,
    }
}

/// Every fact that a lesson can use.
pub static FACTS: &[FactKind] = &[
    kind("cluster-state", &["is"], |fields| {
        Ok(Fact::ClusterState(fields.text("is")?))
    }),
    kind("road", &["is"], |fields| {
        Ok(Fact::Milestone(fields.one_of("is")?))
    }),
    kind("original", &["is"], |fields| {
        Ok(Fact::MilestoneOf(
            ClusterOrigin::Original,
            fields.one_of("is")?,
        ))
    }),
    kind("newest", &["is"], |fields| {
        Ok(Fact::MilestoneOf(
            ClusterOrigin::Newest,
            fields.one_of("is")?,
        ))
    }),
    kind("restored", &["is"], |fields| {
        Ok(Fact::MilestoneOf(
            ClusterOrigin::Restored,
            fields.one_of("is")?,
        ))
    }),
    kind("healthy", &[], |_| Ok(Fact::AllHealthy)),
    kind("planned", &["is", "on"], |fields| {
        Ok(Fact::FaultPlanned {
            fault: fields.text("is")?,
            address: fields.text("on")?,
        })
    }),
    kind("servers-agree", &["in", "name"], |fields| {
        Ok(Fact::HsmsInSync {
            comparison: fields.one_of("in")?,
            name: fields.optional("name"),
        })
    }),
    kind("user", &["name", "type", "on"], |fields| {
        Ok(Fact::UserExists {
            name: fields.text("name")?,
            user_type: fields.one_of("type")?,
            on: fields.on()?,
        })
    }),
    kind("user-id", &["name", "is", "on"], |fields| {
        Ok(Fact::UserId {
            name: fields.text("name")?,
            id: fields.number("is")?.into(),
            on: fields.on()?,
        })
    }),
    kind("no-other-users", &["names"], |fields| {
        Ok(Fact::NoOtherUsers(
            fields
                .text("names")?
                .split(' ')
                .map(str::to_owned)
                .collect(),
        ))
    }),
    kind("password", &["name", "is", "on"], |fields| {
        Ok(Fact::PasswordIs {
            name: fields.text("name")?,
            password: fields.text("is")?,
            on: fields.on()?,
        })
    }),
    kind("placeholder-password", &["name"], |fields| {
        Ok(Fact::PasswordIsPlaceholder {
            name: fields.text("name")?,
        })
    }),
    kind("miscopied-password", &["name"], |fields| {
        Ok(Fact::PasswordIsMiscopied {
            name: fields.text("name")?,
        })
    }),
    kind("well-known-password", &["name"], |fields| {
        Ok(Fact::PasswordIsWellKnown {
            name: fields.text("name")?,
        })
    }),
    kind("region", &["is"], |fields| {
        Ok(Fact::Region(fields.text("is")?))
    }),
    kind("cli-version", &["is"], |fields| {
        Ok(Fact::CliVersion(fields.text("is")?))
    }),
    kind("locked", &["name", "on"], |fields| {
        Ok(Fact::LockedOut {
            name: fields.text("name")?,
            on: fields.on()?,
        })
    }),
    kind("failures", &["name", "least", "on"], |fields| {
        Ok(Fact::Failures {
            name: fields.text("name")?,
            min: fields.least()?,
            on: fields.on()?,
        })
    }),
    kind("officers", &["least", "on"], |fields| {
        Ok(Fact::Officers {
            min: fields.least()?,
            on: fields.on()?,
        })
    }),
    kind("key-registered", &["name", "for", "file", "on"], |fields| {
        Ok(Fact::KeyRegistered {
            purpose: fields.one_of("for")?,
            name: fields.text("name")?,
            file: fields.optional("file"),
            on: fields.on()?,
        })
    }),
    kind("key", &["with", "on"], |fields| {
        Ok(Fact::KeyWith {
            attributes: fields.text("with")?,
            on: fields.on()?,
        })
    }),
    kind("m-value", &["service", "is", "on"], |fields| {
        Ok(Fact::MValue {
            service: fields.number("service")?,
            value: fields.number("is")?.into(),
            on: fields.on()?,
        })
    }),
    kind("enough-approvers", &[], |_| Ok(Fact::EnoughApprovers)),
    kind("approvers", &["least"], |fields| {
        Ok(Fact::Approvers(fields.least()?))
    }),
    kind("token", &["service", "approvals"], |fields| {
        let approvals = match fields.optional("approvals") {
            Some(_) => fields.number("approvals")?,
            None => 0,
        };
        Ok(Fact::HasToken {
            approvals: approvals.into(),
            service: fields.number("service")?,
        })
    }),
    kind("logged-in", &[], |_| Ok(Fact::LoggedIn)),
    kind("logged-in-as", &["name", "type", "on"], |fields| {
        Ok(Fact::LoggedInAs {
            name: fields.text("name")?,
            user_type: fields.one_of("type")?,
            on: fields.on()?,
        })
    }),
    kind("logged-in-elsewhere", &["name", "type", "on"], |fields| {
        Ok(Fact::LoggedInElsewhere {
            name: fields.text("name")?,
            user_type: fields.one_of("type")?,
            on: fields.on()?,
        })
    }),
    kind("officer-here", &["on"], |fields| {
        Ok(Fact::LoggedInAsOfficer(fields.on()?))
    }),
    kind("officer-logged-in", &["on"], |fields| {
        Ok(Fact::OfficerLoggedIn(fields.on()?))
    }),
    kind("connected", &["on"], |fields| {
        Ok(Fact::Connected(fields.on()?))
    }),
    kind("server-number", &["on", "is"], |fields| {
        Ok(Fact::ServerNumber {
            address: fields.text("on")?,
            number: fields.text("is")?,
        })
    }),
    kind("mode", &["is"], |fields| {
        Ok(Fact::Mode(fields.one_of("is")?))
    }),
    kind("restorable", &[], |_| Ok(Fact::CanRestoreUser)),
    kind("program", &["is"], |fields| {
        Ok(Fact::TopProgram(fields.text("is")?))
    }),
    kind("prompt", &["is"], |fields| {
        Ok(Fact::AtPrompt(fields.one_of("is")?))
    }),
    kind("place", &["is"], |fields| {
        Ok(Fact::OnMachine(fields.one_of("is")?))
    }),
    kind("folder", &["is"], |fields| {
        Ok(Fact::InDirectory(fields.text("is")?))
    }),
    kind("configured", &[], |_| Ok(Fact::Configured)),
    kind("cli-configured", &[], |_| Ok(Fact::CliConfigured)),
    kind("client-works", &["is"], |fields| {
        Ok(Fact::ClientWorks(fields.one_of("is")?))
    }),
    kind("installed", &["name"], |fields| {
        Ok(Fact::Installed(fields.text("name")?))
    }),
    kind("setting", &["client", "is"], |fields| {
        match fields.text("client")?.parse() {
            Ok(client @ (ClientKind::Cli | ClientKind::Pkcs11)) => {
                Ok(Fact::Setting(client, fields.one_of("is")?))
            }
            _ => Err(r#"client: the value must be "cli" or "pkcs11""#.to_owned()),
        }
    }),
    kind("local-file", &["name"], |fields| {
        Ok(Fact::LocalFile(fields.text("name")?))
    }),
    kind("certificate-right", &[], |_| Ok(Fact::CertificateInstalled)),
    kind("trust-anchor", &["at"], |fields| {
        Ok(Fact::TrustAnchor(fields.text("at")?))
    }),
    kind("file", &["name", "with", "newer"], |fields| {
        Ok(Fact::FileWith {
            name: fields.optional("name"),
            text: fields.optional("with").unwrap_or_default(),
            not_older_than: fields.optional("newer"),
        })
    }),
    kind("file-digest", &["name", "is"], |fields| {
        Ok(Fact::FileDigest {
            name: fields.optional("name"),
            digest: fields.text("is")?,
        })
    }),
    kind("private-key", &["is"], |fields| {
        Ok(Fact::PrivateKey(match fields.text("is")?.as_str() {
            "ca" => None,
            _ => Some(fields.fingerprint("is")?),
        }))
    }),
    kind("certificate", &["name", "is"], |fields| {
        Ok(Fact::Certificate {
            name: fields.text("name")?,
            fingerprint: fields.fingerprint("is")?,
        })
    }),
    kind("common-name", &["file", "is"], |fields| {
        Ok(Fact::CommonName {
            file: fields.text("file")?,
            name: fields.text("is")?,
        })
    }),
    kind("alt-name", &["file", "is"], |fields| {
        Ok(Fact::AltName {
            file: fields.text("file")?,
            name: fields.text("is")?,
        })
    }),
    kind("issued-by", &["file", "ca"], |fields| {
        Ok(Fact::IssuedBy {
            file: fields.text("file")?,
            ca: fields.text("ca")?,
        })
    }),
    kind("mtls-root-key", &["file"], |fields| {
        Ok(Fact::MtlsRootKey(fields.text("file")?))
    }),
    kind("copied", &["path", "in"], |fields| {
        Ok(Fact::Copied {
            path: fields.text("path")?,
            directory: fields.text("in")?,
        })
    }),
    kind("lines-saved", &["with"], |fields| {
        Ok(Fact::LinesSaved(fields.text("with")?))
    }),
    kind("private-key-as-public", &[], |_| {
        Ok(Fact::PrivateKeyAsPublic)
    }),
    kind("key-unprotected", &[], |_| Ok(Fact::SshKeyUnprotected)),
    kind("all-simulated", &[], |_| Ok(Fact::AllSimulated)),
    kind("production-ready", &[], |_| Ok(Fact::ProductionReady)),
    kind("review", &["check", "is"], |fields| {
        Ok(Fact::Review {
            check: fields.one_of("check")?,
            status: fields.one_of("is")?,
        })
    }),
    kind("binary-file", &["name"], |fields| {
        Ok(Fact::BinaryFile(fields.text("name")?))
    }),
    kind("public-key-of", &["label", "file"], |fields| {
        Ok(Fact::PublicKeyOf {
            label: fields.text("label")?,
            file: fields.text("file")?,
        })
    }),
    kind("hsms", &["count", "zone"], |fields| {
        Ok(Fact::Aws(AwsFact::Hsms {
            cluster: None,
            zone: fields.optional("zone"),
            count: fields.count("count")?,
        }))
    }),
    kind("zones", &["count"], |fields| {
        Ok(Fact::Aws(AwsFact::Zones(fields.count("count")?)))
    }),
    kind("clusters", &["count"], |fields| {
        Ok(Fact::Aws(AwsFact::Clusters(fields.count("count")?)))
    }),
    kind("cluster-deleted", &["id"], |fields| {
        Ok(Fact::Aws(AwsFact::ClusterDeleted(fields.optional("id"))))
    }),
    kind("ingress", &["source", "ports", "group"], |fields| {
        Ok(Fact::Aws(AwsFact::Ingress(fields.traffic()?)))
    }),
    kind("no-ingress", &["source", "ports", "group"], |fields| {
        Ok(Fact::Aws(AwsFact::NoIngress(fields.traffic()?)))
    }),
    kind("members-only", &[], |_| Ok(Fact::Aws(AwsFact::MembersOnly))),
    kind("group-attached", &["group"], |fields| {
        Ok(Fact::Aws(AwsFact::GroupAttached(fields.optional("group"))))
    }),
    kind("retention", &["days"], |fields| {
        Ok(Fact::Aws(AwsFact::Retention {
            cluster: None,
            days: fields.count("days")?,
        }))
    }),
    kind("backups", &["count", "state", "region", "id"], |fields| {
        Ok(Fact::Aws(AwsFact::Backups {
            id: fields.optional("id"),
            region: fields.optional("region"),
            state: fields
                .optional_one_of("state")?
                .unwrap_or(BackupState::Ready),
            count: fields.count("count")?,
        }))
    }),
    kind("test-backups", &["count"], |fields| {
        Ok(Fact::TestBackups(fields.count("count")?))
    }),
    kind("key-store", &["name", "state"], |fields| {
        Ok(Fact::Aws(AwsFact::KeyStore {
            name: fields.text("name")?,
            state: fields.optional_one_of("state")?,
        }))
    }),
];

impl Fact {
    /// Parses a fact from its name and `(field, value)` pairs, as they appear in a lesson file.
    ///
    /// # Errors
    /// Returns a message for the author if the name is unknown, or if a field is unknown, missing,
    /// or invalid.
    pub fn parse(name: &str, fields: &[(String, String)]) -> Result<Self, String> {
        let kind = FACTS
            .iter()
            .find(|kind| kind.name == name)
            .ok_or_else(|| format!("there's no fact named \"{name}\"{}", suggestion(name)))?;
        for (key, _) in fields {
            if !kind.fields.contains(&key.as_str()) {
                return Err(unknown_field(name, key, kind.fields));
            }
        }
        (kind.parse)(&Fields {
            fact_name: name,
            values: fields,
        })
    }

    pub(crate) fn uses_review(&self) -> bool {
        match self {
            Self::InCluster(_, fact) | Self::OfCluster(_, fact) => fact.uses_review(),
            _ => matches!(
                self,
                Self::ProductionReady | Self::Review { .. } | Self::ClientWorks(_)
            ),
        }
    }

    /// Returns the name of the one user that the fact is about, if there is one.
    pub fn user(&self) -> Option<&str> {
        match self {
            Self::UserExists { name, .. }
            | Self::UserId { name, .. }
            | Self::LockedOut { name, .. }
            | Self::PasswordIs { name, .. }
            | Self::PasswordUnchanged { name, .. }
            | Self::KeyRegistered { name, .. } => Some(name),
            _ => None,
        }
    }

    /// Returns the HSMs that the fact applies to, or `None` if it has no `on` field.
    pub fn on(&self) -> Option<&Quantifier> {
        match self {
            Self::UserExists { on, .. }
            | Self::UserId { on, .. }
            | Self::LockedOut { on, .. }
            | Self::Failures { on, .. }
            | Self::Officers { on, .. }
            | Self::PasswordIs { on, .. }
            | Self::LoggedInAs { on, .. }
            | Self::LoggedInElsewhere { on, .. }
            | Self::KeyRegistered { on, .. }
            | Self::KeyWith { on, .. }
            | Self::MValue { on, .. }
            | Self::LoggedInAsOfficer(on)
            | Self::OfficerLoggedIn(on)
            | Self::Connected(on) => Some(on),
            _ => None,
        }
    }

    /// Returns this fact with its `on` field set to `hsms`. A fact without that field is unchanged.
    #[must_use]
    pub fn with_on(mut self, hsms: Quantifier) -> Self {
        match &mut self {
            Self::UserExists { on, .. }
            | Self::UserId { on, .. }
            | Self::LockedOut { on, .. }
            | Self::Failures { on, .. }
            | Self::Officers { on, .. }
            | Self::PasswordIs { on, .. }
            | Self::LoggedInAs { on, .. }
            | Self::LoggedInElsewhere { on, .. }
            | Self::KeyRegistered { on, .. }
            | Self::KeyWith { on, .. }
            | Self::MValue { on, .. }
            | Self::LoggedInAsOfficer(on)
            | Self::OfficerLoggedIn(on)
            | Self::Connected(on) => *on = hsms,
            _ => {}
        }
        self
    }

    /// Evaluates the fact against `scene`, which supplies the lab's current state.
    pub fn is_true(&self, scene: &dyn FactSource) -> bool {
        scene.is_true(self)
    }
}

/// The unparsed fields of a fact, with accessors that produce error messages for the author.
struct Fields<'a> {
    fact_name: &'a str,
    values: &'a [(String, String)],
}

impl Fields<'_> {
    fn optional(&self, key: &str) -> Option<String> {
        self.values
            .iter()
            .find(|(name, _)| name == key)
            .map(|(_, value)| value.clone())
    }

    fn text(&self, key: &str) -> Result<String, String> {
        self.optional(key).ok_or_else(|| {
            format!(
                "the \"{}\" condition requires the \"{key}\" field",
                self.fact_name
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

    fn optional_one_of<T: FromStr + VariantNames>(&self, key: &str) -> Result<Option<T>, String> {
        self.optional(key)
            .map(|text| parse_value(key, &text))
            .transpose()
    }

    fn count(&self, key: &str) -> Result<Count, String> {
        self.text(key)?
            .parse()
            .map_err(|reason| format!("{key}: {reason}"))
    }

    fn fingerprint(&self, key: &str) -> Result<String, String> {
        let digits = self.text(key)?.replace(':', "").to_ascii_lowercase();
        if digits.len() == 64 && digits.bytes().all(|digit| digit.is_ascii_hexdigit()) {
            Ok(digits)
        } else {
            Err(format!("{key}: a fingerprint must have 64 hex digits"))
        }
    }

    fn traffic(&self) -> Result<Traffic, String> {
        let ports = self.optional("ports");
        Traffic::parse(
            self.optional("group"),
            &self.text("source")?,
            ports.as_deref().unwrap_or("2223-2225"),
        )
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
                "on: the value must be \"everywhere\", \"somewhere\", or an HSM's IP address, not \
                 \"{other}\""
            )),
        }
    }
}
