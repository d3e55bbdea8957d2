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

/// What has to match for HSMs to count as in sync.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum Comparison {
    /// Usernames and user types.
    Users,
    /// Usernames, user types, and user IDs.
    Ids,
    /// Usernames, user types, and passwords.
    Passwords,
}

/// What a user has registered a public key for.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum KeyPurpose {
    /// Approving operations that require quorum authentication.
    Quorum,
    /// Logging in with two-factor authentication.
    Login,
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
    /// Commands go to every HSM.
    Global,
    /// Commands go only to the HSM selected with the `server` command.
    Server,
    /// Commands are sent without end-to-end encryption.
    Limited,
}

/// What a terminal is waiting for.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum PromptName {
    /// A new command.
    Command,
    /// Input that isn't echoed, such as a password.
    Hidden,
    /// A yes-or-no confirmation.
    Confirm,
    /// A choice to retry, ignore, or abort after a failure.
    Retry,
    /// A choice to retry, roll back, or ignore after a failure.
    Rollback,
    /// An answer to any other question from a command. The input is echoed.
    Answer,
    /// SSH's prompt to trust an unknown host key.
    HostKey,
    /// The next line of an unfinished command.
    #[strum(serialize = "rest")]
    #[serde(rename = "rest")]
    Continuation,
    /// Standard input for a program such as `cat`.
    Input,
}

/// Parses `text` as one of the keywords of `T`. `field` is the name to use in an error.
///
/// # Errors
/// Returns a message that lists the valid keywords if `text` isn't one of them.
pub fn parse_value<T: FromStr + VariantNames>(field: &str, text: &str) -> Result<T, String> {
    text.parse()
        .map_err(|_| invalid_choice(field, text, T::VARIANTS))
}
