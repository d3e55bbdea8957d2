//! Parsed commands, in a form that can be saved without exposing a password.

use std::{collections::BTreeMap, ops::RangeInclusive};

use dojo_base::{
    arguments::{Matches, Value},
    event::{Rejection, ToolEvent},
};
use serde::{Deserialize, Serialize};

use super::{
    keys::attributes::template_in,
    record::CliCommand,
    reply::CommandError,
    table::{PASSWORD_OPTIONS, SOURCE_CLUSTER_ID},
};
use crate::{
    cloud::Cluster,
    hsm::{HsmError, UserType},
    secret::{Salt, Secret},
};

/// The options that work on the tool's command line but not at the interactive prompt.
pub const STARTUP_ONLY_OPTIONS: &[&str] = &["config"];

/// The allowed length of a new password, in characters (`docs/reference/cloudhsm-cli.md` §14).
pub(super) const PASSWORD_LENGTH: RangeInclusive<usize> = 8..=32;

/// A value of the `--role` option.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    /// The role that manages users. CMU calls it a crypto officer (CO).
    Admin,
    /// The role that owns and uses keys. CMU abbreviates it as CU.
    CryptoUser,
}

impl Role {
    /// Parses `admin` or `crypto-user`.
    pub fn from_name(name: &str) -> Option<Self> {
        [Self::Admin, Self::CryptoUser]
            .into_iter()
            .find(|role| role.name() == name)
    }

    /// Returns the role as it's typed after `--role`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Admin => "admin",
            Self::CryptoUser => "crypto-user",
        }
    }

    /// Returns the user type that the HSM stores for this role.
    pub const fn user_type(self) -> UserType {
        match self {
            Self::Admin => UserType::Co,
            Self::CryptoUser => UserType::Cu,
        }
    }
}

/// A command and its arguments. The password is stored only as a [`Secret`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Request {
    #[serde(rename = "action")]
    pub command: &'static CliCommand,
    /// The `--username` value as typed, or empty if there isn't one.
    pub username: String,
    pub role: Option<Role>,
    pub password: Option<Secret>,
    /// The flags and single-valued options that don't have their own field, keyed by name. A flag
    /// has an empty value.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub options: BTreeMap<String, String>,
    /// The values of each multi-valued option, keyed by option name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub lists: BTreeMap<String, Vec<String>>,
    /// The algorithm or mechanism that ends a command such as `key wrap aes-gcm`, or empty if there
    /// isn't one.
    #[serde(rename = "kind", default, skip_serializing_if = "String::is_empty")]
    pub mechanism: String,
}

impl Request {
    /// Builds a request from parsed arguments, hashing any password with `salt`.
    ///
    /// # Errors
    ///
    /// Returns the name of the command or key attribute that isn't simulated.
    pub(super) fn new(matches: &Matches, salt: &Salt) -> Result<Self, String> {
        let name = matches.command();
        let Some((command, mechanism)) = CliCommand::find(&name) else {
            return Err(name);
        };
        let template = matches
            .option_names()
            .filter(|name| {
                *name == "name" || name.ends_with("filter") || name.ends_with("attributes")
            })
            .flat_map(|name| matches.get_all(name))
            .find_map(|text| template_in(text));
        if let Some(template) = template {
            return Err(format!("the {template} attribute"));
        }

        let mut options = BTreeMap::new();
        let mut lists = BTreeMap::new();
        let mut password = None;
        for name in matches.option_names() {
            if PASSWORD_OPTIONS.contains(&name) {
                password = matches.get(name);
            } else if ["username", "role"].contains(&name) {
                // These have their own fields.
            } else if takes_multiple_values(matches, name) {
                lists.insert(name.to_owned(), matches.get_all(name).to_vec());
            } else {
                let value = matches.get(name).unwrap_or_default();
                options.insert(name.to_owned(), value.to_owned());
            }
        }

        Ok(Self {
            command,
            username: matches.get("username").unwrap_or_default().to_owned(),
            role: matches.get("role").and_then(Role::from_name),
            password: password.map(|text| Secret::entered(salt, text)),
            options,
            lists,
            mechanism: mechanism.to_owned(),
        })
    }

    /// Returns the `--role` value, or the admin role if there isn't one.
    pub(super) fn role(&self) -> Role {
        self.role.unwrap_or(Role::Admin)
    }

    /// Returns the password from the command's option or prompt.
    pub(super) fn password(&self) -> Result<&Secret, HsmError> {
        self.password.as_ref().ok_or(HsmError::InvalidInput)
    }

    /// Returns an option's value, or `None` if the option is absent. A flag has an empty value.
    pub(super) fn option(&self, name: &str) -> Option<&str> {
        self.options.get(name).map(String::as_str)
    }

    /// Returns the values of a multi-valued option. The slice is empty if the option is absent.
    pub(super) fn list(&self, name: &str) -> &[String] {
        self.lists.get(name).map_or(&[], Vec::as_slice)
    }

    /// Parses an option's value as a number. Returns `None` if the option is absent or non-numeric.
    pub(super) fn number(&self, name: &str) -> Option<usize> {
        self.option(name)?.parse().ok()
    }

    /// Returns the ID of the cluster that the command targets, if it specifies one. For
    /// `user replicate` and `key replicate`, this is the source cluster.
    pub(super) fn cluster_id(&self) -> Option<&str> {
        self.option(SOURCE_CLUSTER_ID).or(self.option("cluster-id"))
    }

    pub(crate) fn rejection_event(
        &self,
        program: &'static str,
        error: &CommandError,
        cluster: &Cluster,
    ) -> ToolEvent {
        ToolEvent::CommandRejected(Rejection {
            program,
            command: self.command.name().to_owned(),
            reason: error.id,
            clues: error.clue.iter().cloned().collect(),
            user_type: self.role.map(|role| role.name().to_owned()),
            user: self.role.map(|_| self.username.clone()),
            placeholder: self.password.as_ref().is_some_and(Secret::is_placeholder),
            right_password: self.has_correct_password(cluster),
        })
    }

    /// Returns `true` if the request's password is correct for `username` on at least one HSM.
    fn has_correct_password(&self, cluster: &Cluster) -> bool {
        let (Some(role), Some(password)) = (self.role, &self.password) else {
            return false;
        };
        cluster
            .nodes()
            .iter()
            .filter_map(|node| node.hsm().user(role.user_type(), &self.username))
            .any(|user| user.has_password(password))
    }
}

fn takes_multiple_values(matches: &Matches, name: &str) -> bool {
    matches
        .path
        .iter()
        .flat_map(|command| command.options)
        .any(|option| {
            option.name == name
                && matches!(option.value, Value::OneOrMore(_) | Value::ZeroOrMore(_))
        })
}
