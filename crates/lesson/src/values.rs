//! Enums for the [`Fact`](crate::Fact) fields that accept only a fixed set of keywords.

use std::str::FromStr;

use serde::{Deserialize, Serialize};
use strum::{Display, EnumString, VariantNames};

use crate::events::invalid_choice;

/// The type of an HSM user.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "UPPERCASE")]
#[strum(serialize_all = "UPPERCASE")]
pub enum UserKind {
    /// A precrypto officer (`PRECO`), the temporary user that activates a cluster.
    Preco,
    /// A crypto officer (`CO`), who manages users.
    Co,
    /// The primary crypto officer (`PCO`), which is the first crypto officer on an HSM.
    Pco,
    /// A crypto user (`CU`), who creates and uses keys.
    Cu,
    /// The appliance user (`AU`), which AWS uses to synchronize HSMs.
    Au,
}

/// A CloudHSM client on the client instance.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum ClientKind {
    /// CloudHSM CLI.
    Cli,
    /// The PKCS #11 library.
    Pkcs11,
    /// CloudHSM Management Utility.
    Cmu,
    /// The Client SDK 3 daemon.
    Daemon,
    /// The OpenSSL Provider.
    OpensslProvider,
    /// The OpenSSL Dynamic Engine.
    OpensslEngine,
}

impl ClientKind {
    /// Returns the client's name as it appears at the start of a sentence.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Cli => "CloudHSM CLI",
            Self::Pkcs11 => "The PKCS #11 library",
            Self::Cmu => "CMU",
            Self::Daemon => "The client daemon",
            Self::OpensslProvider => "The OpenSSL provider",
            Self::OpensslEngine => "The OpenSSL engine",
        }
    }
}

/// The user data that must match across HSMs for them to count as in sync.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum Comparison {
    /// The HSMs must have the same usernames and user types.
    Users,
    /// The HSMs must have the same usernames, user types, and user IDs.
    Ids,
    /// The HSMs must have the same usernames, user types, and passwords.
    Passwords,
}

/// The purpose of a user's registered public key.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum KeyPurpose {
    /// The key is used to approve operations that require quorum authentication.
    Quorum,
    /// The key is used to log in with two-factor authentication.
    Login,
}

/// An option in a Client SDK 5 configuration file that's off by default.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum ClientSetting {
    /// Allows keys that exist on only one HSM.
    SkipAvailabilityCheck,
    /// Allows ECDSA with a hash function that's weaker than the key.
    AllowWeakHashes,
}

/// The machine that a terminal's commands run on.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum Place {
    /// The learner's local computer.
    Laptop,
    /// The EC2 client instance, which has the HSM tools.
    Instance,
}

/// The operating mode of CloudHSM Management Utility (CMU), which refers to HSMs as servers.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum CmuMode {
    /// CMU's global mode, in which commands go to every HSM.
    Global,
    /// CMU's server mode, in which commands go only to the HSM selected with `server`.
    Server,
    /// The mode in which CMU sends commands without end-to-end encryption.
    Limited,
}

/// The kind of prompt a terminal is waiting at.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum PromptName {
    /// The prompt for a new command.
    Command,
    /// A prompt for input that isn't echoed, such as a password.
    Hidden,
    /// A yes-or-no confirmation.
    Confirm,
    /// A prompt to retry, ignore, or abort after a failure.
    Retry,
    /// A prompt to retry, roll back, or ignore after a failure.
    Rollback,
    /// A command's prompt for echoed input, when no more specific variant applies.
    Answer,
    /// SSH's prompt to trust an unknown host key.
    HostKey,
    /// The prompt for the next line of an unfinished command.
    #[strum(serialize = "rest")]
    #[serde(rename = "rest")]
    Continuation,
    /// A program such as `cat` is waiting for standard input.
    Input,
}

/// Parses `text` as one of `T`'s keywords. `field` is the field name shown in the error message.
///
/// # Errors
/// Returns a message that lists the valid keywords if `text` isn't one of them.
pub fn parse_value<T: FromStr + VariantNames>(field: &str, text: &str) -> Result<T, String> {
    text.parse()
        .map_err(|_| invalid_choice(field, text, T::VARIANTS))
}
