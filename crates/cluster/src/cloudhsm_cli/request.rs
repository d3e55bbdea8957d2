//! A command that is ready to run: what it does, to whom, and with which password.

use std::{collections::BTreeMap, ops::RangeInclusive};

use dojo_base::{arguments::Matches, event::ToolEvent};
use serde::{Deserialize, Serialize};

use super::reply::Refusal;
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
    /// `quit`.
    Quit,
}

impl Action {
    /// Every action with its command. The other commands of the table are not simulated.
    pub const ALL: [(Self, &'static str); 19] = [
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
        (Self::ListQuorumValues, "quorum token-sign list-quorum-values"),
        (Self::SetQuorumValue, "quorum token-sign set-quorum-value"),
        (Self::ListTimeouts, "quorum token-sign list-timeouts"),
        (Self::DeleteTokens, "quorum token-sign delete"),
        (Self::Quit, "quit"),
    ];

    /// Returns the action of a command.
    pub fn find(command: &str) -> Option<Self> {
        Self::ALL.iter().find(|(_, name)| *name == command).map(|(action, _)| *action)
    }

    /// Returns the words of the command.
    pub fn command(self) -> &'static str {
        Self::ALL.iter().find(|(action, _)| *action == self).map_or("", |(_, name)| name)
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
        [Self::Admin, Self::CryptoUser].into_iter().find(|role| role.word() == word)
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
}

impl Request {
    /// Returns the request of a parsed command.
    ///
    /// # Errors
    /// The words of a command that is not simulated.
    pub fn new(matches: &Matches, salt: &Salt) -> Result<Self, String> {
        let command = matches.command();
        let action = Action::find(&command).ok_or(command)?;
        let username = matches.get("username").unwrap_or_default();
        let password = matches.get("password").or_else(|| matches.get("change-password"));
        let others = matches.given().filter(|name| !FIELDS.contains(name));
        let option = |name: &str| (name.to_owned(), matches.get(name).unwrap_or_default().to_owned());
        Ok(Self {
            action,
            username: username.to_owned(),
            role: matches.get("role").and_then(Role::find),
            password: password.map(|text| Secret::new(salt, text)),
            options: others.map(option).collect(),
        })
    }

    /// Returns the value of an option; empty for a flag, and `None` where it was not given.
    pub fn option(&self, name: &str) -> Option<&str> {
        self.options.get(name).map(String::as_str)
    }

    /// Returns the prompt of an entry of the password (`docs/reference/cloudhsm-cli.md` 5).
    pub fn prompt(&self, entry: usize) -> &'static str {
        if entry == 0 { "Enter password:" } else { "Confirm password:" }
    }

    /// Returns the event of a refusal.
    pub fn refused(&self, program: &'static str, refusal: &Refusal, cluster: &Cluster) -> ToolEvent {
        let user = self.role.map(|role| {
            let on = |node: &Node| node.hsm().user(role.user_type(), &self.username).cloned();
            cluster.nodes().iter().filter_map(on).collect::<Vec<_>>()
        });
        let right = |password: &Secret| user.iter().flatten().any(|user| user.has_password(password));
        ToolEvent::new("command-refused")
            .with("program", program)
            .with("command", self.action.command())
            .with("reason", refusal.id)
            .with_some("user-type", self.role.map(|role| role.word().to_owned()))
            .with_some("user", self.role.map(|_| self.username.to_string()))
            .with("placeholder", self.password.as_ref().is_some_and(Secret::is_placeholder))
            .with("right-password", self.password.as_ref().is_some_and(right))
    }
}
