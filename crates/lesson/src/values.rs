//! The fixed sets of values that the fields of a [`Fact`](crate::Fact) take.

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
    /// Precrypto officer.
    Preco,
    /// Crypto officer.
    Co,
    /// Primary crypto officer.
    Pco,
    /// Crypto user.
    Cu,
    /// Appliance user.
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
    /// The same, plus user IDs.
    Ids,
    /// The same, plus passwords.
    Passwords,
}

/// What a user has registered a public key for.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum KeyPurpose {
    /// Quorum authentication.
    Quorum,
    /// Two-factor authentication.
    Login,
}

/// The machine that a terminal is on.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum Place {
    /// The learner's local computer.
    Laptop,
    /// The client instance.
    Instance,
}

/// How CMU sends commands.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum CmuMode {
    /// To all servers.
    Global,
    /// To one server.
    Server,
    /// Without end-to-end encryption.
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
    /// Anything that isn't echoed, such as a password.
    Hidden,
    /// Yes or no.
    Confirm,
    /// Whether to retry, ignore or abort.
    Retry,
    /// Whether to retry, roll back or ignore.
    Rollback,
    /// The answer to a command's own question.
    Answer,
    /// Whether to trust an SSH host key.
    HostKey,
    /// The next line of an unfinished command.
    Rest,
    /// Standard input for a program such as `cat`.
    Input,
}

/// Parses the value of `field`.
///
/// # Errors
/// A message that lists the valid values.
pub fn parse_value<T: FromStr + VariantNames>(field: &str, text: &str) -> Result<T, String> {
    text.parse()
        .map_err(|_| invalid_choice(field, text, T::VARIANTS))
}
