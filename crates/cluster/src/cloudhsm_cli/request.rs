//! Parsed commands, in a form that can be saved without exposing a password.

use std::{collections::BTreeMap, ops::RangeInclusive};

use dojo_base::{
    arguments::{Matches, Value},
    event::{Rejection, ToolEvent},
};
use serde::{Deserialize, Serialize};

use super::{keys::attributes::TEMPLATES, reply::CommandError, table::SOURCE_CLUSTER_ID};
use crate::{
    cloud::Cluster,
    hsm::UserType,
    secret::{Salt, Secret},
};

/// The options that work on the tool's command line but not at the interactive prompt.
pub const STARTUP_ONLY_OPTIONS: [&str; 1] = ["config"];

/// The options that have dedicated [`Request`] fields, so they aren't stored in `options`.
const FIELD_OPTIONS: [&str; 4] = ["username", "role", "password", "change-password"];

/// The allowed length of a new password, in characters (`docs/reference/cloudhsm-cli.md` §14).
pub(super) const PASSWORD_LENGTH: RangeInclusive<usize> = 8..=32;

/// A CloudHSM CLI command that HSM Dojo simulates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Action {
    /// The `cluster activate` command.
    Activate,
    /// The `cluster hsm-info` command.
    HsmInfo,
    /// The `login` command.
    Login,
    /// The `logout` command.
    Logout,
    /// The `user list` command.
    ListUsers,
    /// The `user create` command.
    CreateUser,
    /// The `user change-password` command.
    ChangePassword,
    /// The `user delete` command.
    DeleteUser,
    /// The `user replicate` command.
    ReplicateUser,
    /// The `login ... mfa-token-sign` command, which logs in with a second factor.
    #[serde(rename = "login-with-factor")]
    LoginWithMfa,
    /// The `user change-mfa token-sign` command.
    #[serde(rename = "change-factor")]
    ChangeMfa,
    /// The `user change-quorum token-sign register` command.
    RegisterKey,
    /// The `quorum token-sign generate` command.
    GenerateToken,
    /// The `quorum token-sign list` command.
    ListTokens,
    /// The `quorum token-sign list-quorum-values` command.
    ListQuorumValues,
    /// The `quorum token-sign set-quorum-value` command.
    SetQuorumValue,
    /// The `quorum token-sign list-timeouts` command.
    ListTimeouts,
    /// The `quorum token-sign delete` command.
    DeleteTokens,
    /// The `key list` command.
    ListKeys,
    /// The `key generate-symmetric` command.
    GenerateSecret,
    /// The `key generate-asymmetric-pair` command.
    GeneratePair,
    /// The `key delete` command.
    DeleteKey,
    /// The `key share` command.
    ShareKey,
    /// The `key unshare` command.
    UnshareKey,
    /// The `key set-attribute` command.
    SetAttribute,
    /// The `key generate-file` command.
    GenerateFile,
    /// The `key import` command.
    ImportKey,
    /// The `key wrap` command.
    Wrap,
    /// The `key unwrap` command.
    Unwrap,
    /// The `key replicate` command.
    ReplicateKey,
    /// The `crypto sign` command.
    Sign,
    /// The `crypto verify` command.
    Verify,
    /// The `cluster mtls register-trust-anchor` command.
    RegisterAnchor,
    /// The `cluster mtls deregister-trust-anchor` command.
    DeregisterAnchor,
    /// The `cluster mtls list-trust-anchors` command.
    ListAnchors,
    /// The `cluster mtls get-enforcement` command.
    GetEnforcement,
    /// The `cluster mtls set-enforcement` command.
    SetEnforcement,
    /// The `quit` command.
    Quit,
}

impl Action {
    /// Every action, paired with its command name. A command that isn't listed here isn't
    /// simulated, even if the parser recognizes it.
    ///
    /// The names omit any trailing algorithm or mechanism, such as `aes-gcm` in `key wrap aes-gcm`.
    pub const ALL: [(Self, &'static str); 38] = [
        (Self::Activate, "cluster activate"),
        (Self::HsmInfo, "cluster hsm-info"),
        (Self::Login, "login"),
        (Self::Logout, "logout"),
        (Self::ListUsers, "user list"),
        (Self::CreateUser, "user create"),
        (Self::ChangePassword, "user change-password"),
        (Self::DeleteUser, "user delete"),
        (Self::ReplicateUser, "user replicate"),
        (Self::LoginWithMfa, "login mfa-token-sign"),
        (Self::ChangeMfa, "user change-mfa token-sign"),
        (Self::RegisterKey, "user change-quorum token-sign register"),
        (Self::GenerateToken, "quorum token-sign generate"),
        (Self::ListTokens, "quorum token-sign list"),
        (
            Self::ListQuorumValues,
            "quorum token-sign list-quorum-values",
        ),
        (Self::SetQuorumValue, "quorum token-sign set-quorum-value"),
        (Self::ListTimeouts, "quorum token-sign list-timeouts"),
        (Self::DeleteTokens, "quorum token-sign delete"),
        (Self::ListKeys, "key list"),
        (Self::GenerateSecret, "key generate-symmetric"),
        (Self::GeneratePair, "key generate-asymmetric-pair"),
        (Self::DeleteKey, "key delete"),
        (Self::ShareKey, "key share"),
        (Self::UnshareKey, "key unshare"),
        (Self::SetAttribute, "key set-attribute"),
        (Self::GenerateFile, "key generate-file"),
        (Self::ImportKey, "key import"),
        (Self::Wrap, "key wrap"),
        (Self::Unwrap, "key unwrap"),
        (Self::ReplicateKey, "key replicate"),
        (Self::Sign, "crypto sign"),
        (Self::Verify, "crypto verify"),
        (Self::RegisterAnchor, "cluster mtls register-trust-anchor"),
        (
            Self::DeregisterAnchor,
            "cluster mtls deregister-trust-anchor",
        ),
        (Self::ListAnchors, "cluster mtls list-trust-anchors"),
        (Self::GetEnforcement, "cluster mtls get-enforcement"),
        (Self::SetEnforcement, "cluster mtls set-enforcement"),
        (Self::Quit, "quit"),
    ];

    /// Splits a command such as `key wrap aes-gcm` into its action and trailing algorithm or
    /// mechanism name (empty if there's none). Returns `None` if the command isn't simulated.
    pub fn find(command: &str) -> Option<(Self, &str)> {
        if let Some(action) = Self::find_exact(command) {
            return Some((action, ""));
        }
        let (parent, mechanism) = command.rsplit_once(' ')?;
        Some((Self::find_exact(parent)?, mechanism))
    }

    fn find_exact(command: &str) -> Option<Self> {
        Self::ALL
            .iter()
            .find(|(_, name)| *name == command)
            .map(|(action, _)| *action)
    }

    /// Returns `true` if this command lets admins select a key. Other key commands require a crypto
    /// user.
    pub(super) fn allows_admins(self) -> bool {
        matches!(self, Self::SetAttribute | Self::ReplicateKey)
    }

    /// Returns the command as it's typed, such as `user create`.
    pub fn command(self) -> &'static str {
        Self::ALL
            .iter()
            .find(|(action, _)| *action == self)
            .map_or("", |(_, name)| name)
    }

    /// Returns how many times the command prompts for a password, counting the confirmation.
    pub(super) fn password_prompts(self) -> usize {
        match self {
            Self::Login | Self::LoginWithMfa => 1,
            Self::Activate | Self::CreateUser | Self::ChangePassword | Self::ChangeMfa => 2,
            _ => 0,
        }
    }

    /// Returns `true` if the tool logs in before running this action in single command mode
    /// (`docs/reference/cloudhsm-cli.md` §3.2).
    pub(super) fn needs_login(self) -> bool {
        !matches!(
            self,
            Self::Activate
                | Self::HsmInfo
                | Self::Login
                | Self::LoginWithMfa
                | Self::Logout
                | Self::ListUsers
                | Self::ListQuorumValues
                | Self::ListTimeouts
                | Self::ListAnchors
                | Self::Quit
        )
    }
}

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
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Request {
    pub action: Action,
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
    pub fn new(matches: &Matches, salt: &Salt) -> Result<Self, String> {
        let command = matches.command();
        let Some((action, mechanism)) = Action::find(&command) else {
            return Err(command);
        };
        if let Some(template) = matches.get("name").filter(|name| TEMPLATES.contains(name)) {
            return Err(format!("the {template} attribute"));
        }

        let mut options = BTreeMap::new();
        let mut lists = BTreeMap::new();
        for name in matches
            .option_names()
            .filter(|name| !FIELD_OPTIONS.contains(name))
        {
            if takes_multiple_values(matches, name) {
                lists.insert(name.to_owned(), matches.get_all(name).to_vec());
            } else {
                let value = matches.get(name).unwrap_or_default();
                options.insert(name.to_owned(), value.to_owned());
            }
        }

        let password = matches
            .get("password")
            .or_else(|| matches.get("change-password"));
        Ok(Self {
            action,
            username: matches.get("username").unwrap_or_default().to_owned(),
            role: matches.get("role").and_then(Role::from_name),
            password: password.map(|text| Secret::new(salt, text)),
            options,
            lists,
            mechanism: mechanism.to_owned(),
        })
    }

    /// Returns an option's value, or `None` if the option is absent. A flag has an empty value.
    pub fn option(&self, name: &str) -> Option<&str> {
        self.options.get(name).map(String::as_str)
    }

    /// Returns the values of a multi-valued option. The slice is empty if the option is absent.
    pub fn list(&self, name: &str) -> &[String] {
        self.lists.get(name).map_or(&[], Vec::as_slice)
    }

    /// Parses an option's value as a number. Returns `None` if the option is absent or non-numeric.
    pub fn number(&self, name: &str) -> Option<usize> {
        self.option(name)?.parse().ok()
    }

    /// Returns the ID of the cluster that the command targets, if it specifies one. For
    /// `user replicate` and `key replicate`, this is the source cluster.
    pub fn cluster_id(&self) -> Option<&str> {
        self.option(SOURCE_CLUSTER_ID).or(self.option("cluster-id"))
    }

    pub fn rejection_event(
        &self,
        program: &'static str,
        error: &CommandError,
        cluster: &Cluster,
    ) -> ToolEvent {
        ToolEvent::CommandRejected(Rejection {
            program,
            command: self.action.command().to_owned(),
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
