//! The events that programs report as they run, so that lessons can react to them.
//!
//! Events aren't saved. If a command parses successfully, its password never appears in an event.
//! Lessons refer to events and their fields by their serialized, kebab-case names, which are listed
//! in `crates/lesson/src/events.rs`.

use std::fmt;

use serde::{Serialize, Serializer};
use strum::{EnumIter, IntoStaticStr};

use crate::{
    bytes::to_hex,
    copying::CopyMistake,
    crypto::{Fingerprint, keys::KeyMaterial},
    program::InputKind,
    reason::Reason,
    saved::{self, Value},
};

/// An event that a program reports for lessons to react to. Every `address` field is an HSM's IP
/// address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, EnumIter, IntoStaticStr)]
#[serde(untagged, rename_all_fields = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
#[allow(missing_docs, reason = "each variant's comment explains its fields")]
pub enum ToolEvent {
    /// The terminal connected to the client instance.
    Connected,
    /// The terminal disconnected from the client instance.
    Disconnected,
    /// An HSM tool finished connecting to its servers.
    ProgramStarted { program: &'static str },
    /// An HSM tool exited.
    ProgramEnded { program: &'static str, status: i32 },
    /// A program that had a file, pipe, or here-document as its standard input has exited.
    ScriptEnded { program: &'static str },
    /// Programs wrote to standard output. `text` is everything they printed in response to a single
    /// input.
    Printed { text: String },
    /// The shell expanded `$?`. `failed` is `true` if the exit status was nonzero.
    StatusRead { failed: bool },
    /// The shell opened a here-document.
    HereDocument,
    /// A here-document is unterminated, and its last line looks like a mistyped delimiter.
    DocumentEndMissed,
    /// `openssl` wrote a key.
    KeyWritten,
    /// `openssl` printed the public key from its input file. `of` is the subcommand that printed
    /// it.
    PublicKeyShown { of: String },
    /// `diff` or `cmp` found that two public key files are identical.
    PublicKeysEqual,
    /// `openssl verify` accepted a chain of `length` certificates. `root` is the root certificate's
    /// common name.
    ChainVerified { root: String, length: usize },
    /// An `aws` command succeeded. `operation` is the command's name, such as `create-hsm`.
    #[strum(serialize = "service-answered")]
    ServiceResponded { operation: String },
    /// A shell command contained a literal placeholder, such as `<NewPassword>`.
    PlaceholderTyped,
    /// A password is visible on screen. `alone` is `true` if it was typed on a line by itself, or
    /// `false` if it followed `--password`.
    PasswordShown { alone: bool },
    /// The learner typed a shell command at an HSM tool's prompt.
    ShellCommandTyped,
    /// The line has something in it that came from copying, such as a prompt or a curly quote.
    Miscopied { mistake: CopyMistake },
    /// The learner answered a prompt. For a multiple-choice prompt, `answer` is the choice in
    /// lowercase, or `"invalid"`. For a free-text prompt, it's `"given"` or `"blank"`.
    PromptAnswered {
        prompt: InputKind,
        answer: &'static str,
    },
    /// A command failed.
    #[strum(serialize = "command-refused")]
    CommandRejected(Rejection),
    /// A login failed because the user is locked out. `new` is `true` if this attempt caused the
    /// lockout.
    LockedOut {
        user_type: String,
        user: String,
        new: bool,
    },
    /// CMU switched modes. `mode` is `"global"` or `"server"`. In server mode, `address` identifies
    /// the selected HSM.
    ModeEntered {
        mode: &'static str,
        address: Option<String>,
    },
    /// CMU turned on end-to-end encryption.
    E2eEnabled,
    /// A tool listed the users on one HSM.
    UsersListed {
        program: &'static str,
        address: String,
    },
    /// CMU printed the details of one server.
    ServerInfoShown { address: String },
    /// A tool printed an HSM's hardware details.
    HsmInfoShown,
    /// CMU saved a certificate. `kind` is the numeric certificate type passed to `getCert`.
    CertificateSaved { kind: u32 },
    /// A tool printed the number of approvals (the M value) that a quorum service requires on one
    /// HSM.
    MValueShown { service: u16, address: String },
    /// A tool listed the quorum tokens on one HSM.
    TokensListed {
        program: &'static str,
        address: String,
    },
    /// The terminal's quorum token no longer exists on any HSM.
    TokenGone,
    /// A check in the production readiness review has just found something that must be fixed.
    ReviewFinding { check: String },
    /// A check in the production readiness review has just started to give a warning.
    ReviewWarning { check: String },
    /// A tool listed keys. For CMU, `verbose` is `true` if the list included each key's hash.
    KeysListed {
        program: &'static str,
        verbose: bool,
    },
    /// A tool changed something on an HSM. Holds `(what changed, who changed it and where)`.
    Changed(HsmChange, EventOrigin),
    /// `openssl` or `pkcs11-tool` accepted a signature. `place` is `"laptop"` or `"instance"`. Only
    /// `openssl` reports the `key` and the `digest` of the signed data, in hex.
    SignatureVerified {
        program: &'static str,
        place: &'static str,
        key: Option<Fingerprint>,
        digest: Option<String>,
    },
    /// `openssl` or `pkcs11-tool` found that a signature doesn't match.
    SignatureRejected { program: &'static str },
    /// A program hashed its input. `digest` is in lowercase hex.
    ChecksumComputed { digest: String },
    /// `sha256sum -c` or `md5sum -c` found that a file has the expected `digest`.
    ChecksumMatched { digest: String },
    /// `nc` connected to a port.
    PortReached { address: String, port: u16 },
    /// `openssl` displayed a `part` of a certificate or CSR: its `"subject"` or `"expiration"`. `of`
    /// is the subcommand.
    CertificateShown {
        of: String,
        part: &'static str,
        common_name: String,
        fingerprint: Fingerprint,
    },
    /// A Bash script exited. `script` is its file name, without the directory.
    ScriptExited { script: String, status: i32 },
    /// One of the simulator's tools exited, after a Bash script started it.
    ScriptRanTool {
        script: String,
        program: &'static str,
        status: i32,
    },
    /// A program was started with an existing file or directory as an argument. It's reported only
    /// if [`Console::reports_files`](crate::console::Console::reports_files) is set.
    FileNamed { path: String },
    /// `describe-clusters` succeeded without a `clusterIds` filter.
    ClustersListed,
    /// A `describe` command succeeded, but showed a resource that has failed. `state` is the state
    /// or error code in the response, such as `DEGRADED`. Lessons can't match this event.
    FailedResource { state: String },
}

/// The name of a rejection that lessons can't match.
const DIAGNOSTIC: &str = "diagnostic";

/// Something that a tool knows about a failure, but that its error doesn't say.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "each variant's comment explains its fields")]
pub enum Clue {
    /// A scheduled fault made an HSM return the error.
    InjectedFault,
    /// A login failed. `user_type` is CMU's name for the type, and `right_password` is `true` if
    /// the password is correct on at least one HSM.
    Login {
        user_type: &'static str,
        user: String,
        right_password: bool,
    },
    /// The tool couldn't connect to any of these `(host, port)` pairs.
    Unreachable(Vec<(String, u16)>),
    /// The configuration file has no HSM's IP address, only whatever the installer put there.
    AddressPlaceholder,
    /// A key matches the filter, but the user can't see it.
    HiddenKey,
    /// The PKCS #11 library returned `code`, such as `CKR_PIN_INCORRECT`, and logged why.
    ReturnCode { code: String, logged: String },
    /// The more specific reason behind a general error.
    Underlying(Reason),
}

/// A change that a tool made on one HSM. A `placeholder` field is `true` if the learner typed a
/// literal placeholder, such as `<NewPassword>`, as the password.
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
    /// CMU restored a user by rolling back the user's deletion.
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
    /// A tool saved a key to a PEM file.
    KeySaved(EventKey),
}

/// Identifies the key involved in an event. For a new key pair, this is the private key. For a wrap
/// operation, it's the key being wrapped rather than the wrapping key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub struct EventKey {
    /// The key's `label` attribute. Lessons identify keys by label.
    pub label: String,
    /// The key class: `secret`, `public`, or `private`.
    pub class: &'static str,
    /// Tells apart keys with the same label.
    pub check_value: CheckValue,
}

/// A three-byte key check value, which displays as in CloudHSM CLI: `0x41e3eb`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CheckValue([u8; 3]);

impl From<&KeyMaterial> for CheckValue {
    fn from(material: &KeyMaterial) -> Self {
        Self(material.check_value.0[..].try_into().unwrap_or_default())
    }
}

impl fmt::Display for CheckValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "0x{}", to_hex(&self.0))
    }
}

impl Serialize for CheckValue {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.to_string())
    }
}

/// The tool and user that made an [`HsmChange`], and the HSM that was changed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct EventOrigin {
    /// The tool that made the change.
    pub program: &'static str,
    /// The logged-in user's name, or an empty string if no one was logged in.
    pub by: String,
    /// The IP address of the HSM that was changed.
    pub address: String,
    /// Whether CMU was in server mode, where a command targets only one HSM.
    pub alone: bool,
    /// Whether the tool ran in single-command mode instead of interactively.
    pub single: bool,
}

/// Details of a failed command, for lessons to match against.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub struct Rejection {
    /// The program that rejected the command.
    pub program: &'static str,
    /// The command's name, or an empty string if the failure isn't tied to a specific command.
    pub command: String,
    /// Why the command failed, as far as the tool's error says.
    pub reason: Reason,
    /// What else the tool knows about the failure. Lessons can't match these.
    #[serde(skip)]
    pub clues: Vec<Clue>,
    /// The user type specified in the command, if any.
    pub user_type: Option<String>,
    /// The username specified in the command, if any.
    pub user: Option<String>,
    /// Whether the password in the command is a literal placeholder, such as `<NewPassword>`.
    pub placeholder: bool,
    /// Whether the password in the command is correct for `user` on at least one HSM.
    pub right_password: bool,
}

impl ToolEvent {
    /// Creates the event for a failed command that doesn't involve a user or password.
    pub fn failed(program: &'static str, command: &str, reason: Reason) -> Self {
        Self::CommandRejected(Rejection {
            program,
            command: command.to_owned(),
            reason,
            ..Rejection::default()
        })
    }

    /// Adds evidence to a rejection. Any other event is returned unchanged.
    #[must_use]
    pub fn with_clues(mut self, clues: impl IntoIterator<Item = Clue>) -> Self {
        if let Self::CommandRejected(rejection) = &mut self {
            rejection.clues.extend(clues);
        }
        self
    }

    /// Returns the name that lessons use for this event.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Changed(change, _) => change.into(),
            Self::CommandRejected(rejection) if !rejection.reason.is_visible_to_lessons() => {
                DIAGNOSTIC
            }
            event => event.into(),
        }
    }

    /// Returns the event's fields as `(name, value)` pairs for a lesson to match against. The value
    /// is `None` for an optional field that isn't set.
    pub fn fields(&self) -> Vec<(String, Option<String>)> {
        match self {
            // All three fields hold the same text. A lesson uses `line` to match any line, `lines`
            // to match every line, or `result` to match the last word.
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
