//! What programs report while they run, so that lessons can react to it.
//!
//! Events aren't saved, and they never contain the password from a command that parsed
//! successfully. Lessons refer to events and their fields by their serialized, kebab-case names,
//! which `crates/lesson/src/events.rs` lists.

use serde::Serialize;
use strum::{EnumIter, IntoStaticStr};

use crate::{
    program::InputKind,
    saved::{self, Value},
};

/// Something that happened in a program. An `address` is the IP address of an HSM.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, EnumIter, IntoStaticStr)]
#[serde(untagged, rename_all_fields = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
#[allow(missing_docs, reason = "each variant's comment explains its fields")]
pub enum ToolEvent {
    /// The terminal connected to the client instance.
    Connected,
    /// The terminal left the client instance.
    Disconnected,
    /// An HSM tool finished connecting to its servers.
    ProgramStarted { program: &'static str },
    /// An HSM tool exited.
    ProgramEnded { program: &'static str, status: i32 },
    /// A program that was reading a file, pipe, or here-document exited.
    ScriptEnded { program: &'static str },
    /// Everything that one input printed to standard output.
    Printed { text: String },
    /// The shell expanded `$?`.
    StatusRead { failed: bool },
    /// The shell opened a here-document.
    HereDocument,
    /// A line of a here-document looks like the delimiter but doesn't match it.
    DocumentEndMissed,
    /// `openssl` wrote a key.
    KeyWritten,
    /// The `openssl` subcommand `of` printed the public key of its input.
    PublicKeyShown { of: String },
    /// `diff` or `cmp` found that two public key files are identical.
    PublicKeysEqual,
    /// `openssl verify` accepted a chain of `length` certificates. `root` is the common name of the
    /// last one.
    ChainVerified { root: String, length: usize },
    /// An `aws` command succeeded.
    #[strum(serialize = "service-answered")]
    ServiceResponded { operation: String },
    /// A shell command contained a word in angle brackets.
    PlaceholderTyped,
    /// A password is visible on screen, either `alone` on its line or after `--password`.
    PasswordShown { alone: bool },
    /// A shell command was entered in an HSM tool.
    ShellCommandTyped,
    /// The learner answered a prompt. `answer` is the choice in lowercase, or `invalid`. For a
    /// free-text prompt, it's `given` or `blank`.
    PromptAnswered {
        prompt: InputKind,
        answer: &'static str,
    },
    /// A command failed.
    #[strum(serialize = "command-refused")]
    CommandRejected(Rejection),
    /// A login failed because the user is locked out. `new` is set if this attempt caused the
    /// lockout.
    LockedOut {
        user_type: String,
        user: String,
        new: bool,
    },
    /// CMU switched to `global` mode, or to `server` mode for `address`.
    ModeEntered {
        mode: &'static str,
        address: Option<String>,
    },
    /// CMU turned on end-to-end encryption.
    E2eEnabled,
    /// A tool listed the users of one HSM.
    UsersListed {
        program: &'static str,
        address: String,
    },
    /// CMU printed the details of one server.
    ServerInfoShown { address: String },
    /// A tool printed an HSM's hardware details.
    HsmInfoShown,
    /// CMU saved a certificate. `kind` is its number in `getCert`.
    CertificateSaved { kind: u32 },
    /// A tool printed the quorum minimum value of a service on one HSM.
    MValueShown { service: u16, address: String },
    /// A tool listed the quorum tokens of one HSM.
    TokensListed {
        program: &'static str,
        address: String,
    },
    /// The terminal no longer has a quorum token.
    TokenGone,
    /// A tool listed keys. For CMU, `verbose` means that it included their hashes.
    KeysListed {
        program: &'static str,
        verbose: bool,
    },
    /// A tool changed something on an HSM.
    Changed(HsmChange, EventOrigin),
}

/// A change that a tool made on one HSM. `placeholder` means that the password is in angle
/// brackets.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, EnumIter, IntoStaticStr)]
#[serde(untagged, rename_all_fields = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
#[allow(missing_docs, reason = "most variants are self-explanatory")]
pub enum HsmChange {
    UserCreated {
        user_type: String,
        user: String,
        placeholder: bool,
    },
    UserDeleted {
        user_type: String,
        user: String,
    },
    /// CMU rolled back a deletion.
    UserRestored {
        user: String,
    },
    /// A user was copied between HSMs. The event's [`EventOrigin`] has the destination's address.
    UserSynced {
        id: u32,
        user: String,
    },
    PasswordSet {
        user_type: String,
        user: String,
        unchanged: bool,
        placeholder: bool,
    },
    QuorumKeyRegistered {
        user: String,
    },
    MValueSet {
        service: u16,
        value: u32,
    },
    TokenIssued {
        service: u16,
    },
    TokenApproved {
        approvals: usize,
    },
    #[default]
    TokenDeleted,
    KeyGenerated(EventKey),
    KeyImported(EventKey),
    KeyUnwrapped(EventKey),
    KeyDeleted(EventKey),
    KeyShared(EventKey),
    KeyUnshared(EventKey),
    KeyChanged(EventKey),
    KeySynced(EventKey),
    KeySigned(EventKey),
    KeyVerified(EventKey),
    KeyWrapped(EventKey),
    /// A key file was written.
    KeySaved(EventKey),
}

/// The key that an event is about. For a new key pair, it's the private key. For wrapping, it's the
/// payload.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct EventKey {
    /// The key's `label` attribute, which is how lessons identify it.
    pub label: String,
    /// The key class: `secret`, `public`, or `private`.
    pub class: &'static str,
}

/// Who made a change, and where.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct EventOrigin {
    /// The tool that made the change.
    pub program: &'static str,
    /// The user who was logged in, or an empty string if nobody was.
    pub by: String,
    /// The HSM's IP address.
    pub address: String,
    /// Whether the command went to only this HSM, in CMU's server mode.
    pub alone: bool,
    /// Whether the tool ran in single command mode instead of interactively.
    pub single: bool,
}

/// Why a command failed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub struct Rejection {
    /// The program that rejected the command.
    pub program: &'static str,
    /// The name of the command, or an empty string if the failure wasn't about a particular one.
    pub command: String,
    /// An ID from section 4 of `docs/reference/errors.md`.
    pub reason: &'static str,
    /// The user type that the command named.
    pub user_type: Option<String>,
    /// The user that the command named.
    pub user: Option<String>,
    /// Whether the command's password is in angle brackets.
    pub placeholder: bool,
    /// Whether the command's password is correct for that user on at least one HSM.
    pub right_password: bool,
}

impl ToolEvent {
    /// Creates the event for a failed command that doesn't involve a user or password.
    pub fn rejected(program: &'static str, command: &str, reason: &'static str) -> Self {
        Self::CommandRejected(Rejection {
            program,
            command: command.to_owned(),
            reason,
            ..Rejection::default()
        })
    }

    /// Returns the name that lessons use for this event.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Changed(change, _) => change.into(),
            event => event.into(),
        }
    }

    /// Returns the names and values that a lesson can match. An optional field without a value is
    /// `None`.
    pub fn fields(&self) -> Vec<(String, Option<String>)> {
        match self {
            // Each of these names selects a different way to search the text.
            Self::Printed { text } => ["line", "lines", "result"]
                .map(|name| (name.to_owned(), Some(text.clone())))
                .into(),
            Self::Changed(change, origin) => [fields_of(change), fields_of(origin)].concat(),
            event => fields_of(event),
        }
    }
}

fn fields_of(value: &impl Serialize) -> Vec<(String, Option<String>)> {
    let Value::Object(fields) = saved::to_value(value) else {
        return Vec::new();
    };
    fields
        .into_iter()
        .map(|(name, value)| (name, field_text(value)))
        .collect()
}

fn field_text(value: Value) -> Option<String> {
    match value {
        Value::Null => None,
        Value::String(text) => Some(text),
        other => Some(other.to_string()),
    }
}
