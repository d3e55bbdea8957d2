//! A command that is ready to run: what it does, to whom, and with which password.

use std::{collections::BTreeMap, ops::RangeInclusive};

use dojo_base::{
    arguments::{Matches, Value},
    event::{Rejection, ToolEvent},
};
use serde::{Deserialize, Serialize};

use super::{keys::attributes::TEMPLATES, reply::Refusal, table::CLUSTER_IDS};
use crate::{
    cloud::{Cluster, Node},
    hsm::UserType,
    secret::{Salt, Secret},
};

/// The options that work only in the arguments of the tool, and not at its prompt.
pub const OPTIONS_LATER: [&str; 1] = ["config"];

/// The options that have fields of their own in a request.
const FIELDS: [&str; 4] = ["username", "role", "password", "change-password"];

/// Characters of a new password (`docs/reference/cloudhsm-cli.md` 14).
pub(super) const PASSWORD_LENGTH: RangeInclusive<usize> = 8..=32;

/// What a command does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Action {
    /// `cluster activate`.
    Activate,
    /// `cluster hsm-info`.
    HsmInfo,
    /// `login`.
    Login,
    /// `logout`.
    Logout,
    /// `user list`.
    ListUsers,
    /// `user create`.
    CreateUser,
    /// `user change-password`.
    ChangePassword,
    /// `user delete`.
    DeleteUser,
    /// `user replicate`.
    ReplicateUser,
    /// `login ... mfa-token-sign`.
    LoginWithFactor,
    /// `user change-mfa token-sign`.
    ChangeFactor,
    /// `user change-quorum token-sign register`.
    RegisterKey,
    /// `quorum token-sign generate`.
    GenerateToken,
    /// `quorum token-sign list`.
    ListTokens,
    /// `quorum token-sign list-quorum-values`.
    ListQuorumValues,
    /// `quorum token-sign set-quorum-value`.
    SetQuorumValue,
    /// `quorum token-sign list-timeouts`.
    ListTimeouts,
    /// `quorum token-sign delete`.
    DeleteTokens,
    /// `key list`.
    ListKeys,
    /// `key generate-symmetric`.
    GenerateSecret,
    /// `key generate-asymmetric-pair`.
    GeneratePair,
    /// `key delete`.
    DeleteKey,
    /// `key share`.
    ShareKey,
    /// `key unshare`.
    UnshareKey,
    /// `key set-attribute`.
    SetAttribute,
    /// `key generate-file`.
    GenerateFile,
    /// `key import`.
    ImportKey,
    /// `key wrap`.
    Wrap,
    /// `key unwrap`.
    Unwrap,
    /// `key replicate`.
    ReplicateKey,
    /// `crypto sign`.
    Sign,
    /// `crypto verify`.
    Verify,
    /// `cluster mtls register-trust-anchor`.
    RegisterAnchor,
    /// `cluster mtls deregister-trust-anchor`.
    DeregisterAnchor,
    /// `cluster mtls list-trust-anchors`.
    ListAnchors,
    /// `cluster mtls get-enforcement`.
    GetEnforcement,
    /// `cluster mtls set-enforcement`.
    SetEnforcement,
    /// `quit`.
    Quit,
}

impl Action {
    /// Every action with its command. The other commands of the table are not simulated. An algorithm or a mechanism
    /// may follow a command as one more word.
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
        (Self::LoginWithFactor, "login mfa-token-sign"),
        (Self::ChangeFactor, "user change-mfa token-sign"),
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

    /// Returns the action of a command, and the word that follows it.
    pub fn find(command: &str) -> Option<(Self, &str)> {
        let named = |words| {
            Self::ALL
                .iter()
                .find(|(_, name)| *name == words)
                .map(|(action, _)| *action)
        };
        let with_kind = || {
            command
                .rsplit_once(' ')
                .and_then(|(words, kind)| Some((named(words)?, kind)))
        };
        named(command).map(|action| (action, "")).or_else(with_kind)
    }

    /// Returns true for a command on a key that admins have, too.
    pub(super) fn is_for_admins_too(self) -> bool {
        matches!(self, Self::SetAttribute | Self::ReplicateKey)
    }

    /// Returns the words of the command.
    pub fn command(self) -> &'static str {
        Self::ALL
            .iter()
            .find(|(action, _)| *action == self)
            .map_or("", |(_, name)| name)
    }

    /// Returns how often the password is asked for.
    pub(super) fn entries(self) -> usize {
        match self {
            Self::Login | Self::LoginWithFactor => 1,
            Self::Activate | Self::CreateUser | Self::ChangePassword | Self::ChangeFactor => 2,
            _ => 0,
        }
    }

    /// Returns true where a single command logs in first (`docs/reference/cloudhsm-cli.md` 3.2).
    pub(super) fn needs_login(self) -> bool {
        !matches!(
            self,
            Self::Activate
                | Self::HsmInfo
                | Self::Login
                | Self::LoginWithFactor
                | Self::Logout
                | Self::ListUsers
                | Self::ListQuorumValues
                | Self::ListTimeouts
                | Self::ListAnchors
                | Self::Quit
        )
    }
}

/// The role of a user, as it is typed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    /// A crypto officer.
    Admin,
    /// A crypto user.
    CryptoUser,
}

impl Role {
    /// Finds a role by its word.
    pub fn find(word: &str) -> Option<Self> {
        [Self::Admin, Self::CryptoUser]
            .into_iter()
            .find(|role| role.word() == word)
    }

    /// Returns its word.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Admin => "admin",
            Self::CryptoUser => "crypto-user",
        }
    }

    /// Returns the type of these users on a device.
    pub const fn user_type(self) -> UserType {
        match self {
            Self::Admin => UserType::Co,
            Self::CryptoUser => UserType::Cu,
        }
    }
}

/// A command with its arguments. Its password exists only as a [`Secret`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Request {
    pub action: Action,
    /// The name as typed; empty where the command has none.
    pub username: String,
    pub role: Option<Role>,
    pub password: Option<Secret>,
    /// The other options with their values, which are empty for a flag.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub options: BTreeMap<String, String>,
    /// The options that may have several values.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub lists: BTreeMap<String, Vec<String>>,
    /// The algorithm or the mechanism: the last word of a command that has one.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub kind: String,
}

impl Request {
    /// Returns the request of a parsed command.
    ///
    /// # Errors
    /// The words of a command that is not simulated.
    pub fn new(matches: &Matches, salt: &Salt) -> Result<Self, String> {
        let command = matches.command();
        let Some((action, kind)) = Action::find(&command) else {
            return Err(command);
        };
        if let Some(template) = matches.get("name").filter(|name| TEMPLATES.contains(name)) {
            return Err(format!("the {template} attribute"));
        }
        let username = matches.get("username").unwrap_or_default();
        let password = matches
            .get("password")
            .or_else(|| matches.get("change-password"));
        let is_list = |name: &&str| {
            let mut options = matches.path.iter().flat_map(|command| command.options);
            options.any(|option| {
                option.name == *name && matches!(option.value, Value::Several(_) | Value::Any(_))
            })
        };
        let (lists, others): (Vec<_>, Vec<_>) = matches
            .given()
            .filter(|name| !FIELDS.contains(name))
            .partition(is_list);
        let option = |name: &str| {
            (
                name.to_owned(),
                matches.get(name).unwrap_or_default().to_owned(),
            )
        };
        Ok(Self {
            action,
            username: username.to_owned(),
            role: matches.get("role").and_then(Role::find),
            password: password.map(|text| Secret::new(salt, text)),
            options: others.into_iter().map(option).collect(),
            lists: lists
                .into_iter()
                .map(|name| (name.to_owned(), matches.all(name).to_vec()))
                .collect(),
            kind: kind.to_owned(),
        })
    }

    /// Returns the value of an option; empty for a flag, and `None` where it was not given.
    pub fn option(&self, name: &str) -> Option<&str> {
        self.options.get(name).map(String::as_str)
    }

    /// Returns the values of an option that may have several.
    pub fn list(&self, name: &str) -> &[String] {
        self.lists.get(name).map_or(&[], Vec::as_slice)
    }

    /// Returns the value of an option that is a number.
    pub fn number(&self, name: &str) -> Option<usize> {
        self.option(name)?.parse().ok()
    }

    /// Returns the id of the cluster that it is for, if it names one.
    pub fn cluster_id(&self) -> Option<&str> {
        self.option(CLUSTER_IDS[0]).or(self.option("cluster-id"))
    }

    /// Returns the prompt of an entry of the password (`docs/reference/cloudhsm-cli.md` 5).
    pub fn prompt(&self, entry: usize) -> &'static str {
        if entry == 0 {
            "Enter password:"
        } else {
            "Confirm password:"
        }
    }

    /// Returns the event of a refusal.
    pub fn refused(
        &self,
        program: &'static str,
        refusal: &Refusal,
        cluster: &Cluster,
    ) -> ToolEvent {
        let user = self.role.map(|role| {
            let on = |node: &Node| node.hsm().user(role.user_type(), &self.username).cloned();
            cluster.nodes().iter().filter_map(on).collect::<Vec<_>>()
        });
        let right = |password: &Secret| {
            user.iter()
                .flatten()
                .any(|user| user.has_password(password))
        };
        ToolEvent::CommandRefused(Rejection {
            program,
            command: self.action.command().to_owned(),
            reason: refusal.id,
            user_type: self.role.map(|role| role.word().to_owned()),
            user: self.role.map(|_| self.username.to_string()),
            placeholder: self.password.as_ref().is_some_and(Secret::is_placeholder),
            right_password: self.password.as_ref().is_some_and(right),
        })
    }
}
