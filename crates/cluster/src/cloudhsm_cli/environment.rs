//! The environment variables that supply login credentials in single command mode
//! (`docs/reference/cloudhsm-cli.md` §3.2).

use dojo_base::reason::Reason;
use serde::{Deserialize, Serialize};

use super::{Role, reply::CommandError};
use crate::{
    inferred,
    inferred::fill,
    secret::{Salt, Secret},
};

/// The values of `CLOUDHSM_ROLE`, `CLOUDHSM_PIN`, and their `DESTINATION_` counterparts. Passwords
/// are stored only as [`Secret`]s.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Environment {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    role: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pin: Option<Pin>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    destination_role: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    destination_pin: Option<Pin>,
}

/// A parsed `CLOUDHSM_PIN` value, which has the form `<username>:<password>`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Pin {
    /// The username, or empty if the value has no colon.
    name: String,
    password: Secret,
}

/// The environment variable for the login role, which is `admin` or `crypto-user`.
pub const ROLE: &str = "CLOUDHSM_ROLE";
/// The environment variable for the login credentials, in the form `<username>:<password>`.
pub const PIN: &str = "CLOUDHSM_PIN";

/// The prefix that makes [`ROLE`] or [`PIN`] apply to the destination cluster of a replication
/// (`docs/reference/cloudhsm-cli-keys.md` §4.14).
const DESTINATION: &str = "DESTINATION_";

pub(super) struct Credentials<'a> {
    pub role: Role,
    pub username: &'a str,
    pub password: &'a Secret,
}

impl Environment {
    /// Sets a variable, or unsets it if `value` is empty. Returns `false` if the tool doesn't use
    /// the variable.
    pub fn set(&mut self, name: &str, value: &str, salt: &Salt) -> bool {
        let (name, role, pin) = match name.strip_prefix(DESTINATION) {
            Some(name) => (name, &mut self.destination_role, &mut self.destination_pin),
            None => (name, &mut self.role, &mut self.pin),
        };
        match name {
            ROLE if value.is_empty() => *role = None,
            ROLE => *role = Some(value.to_owned()),
            PIN if value.is_empty() => *pin = None,
            PIN => {
                let (username, password) = value.split_once(':').unwrap_or(("", value));
                *pin = Some(Pin {
                    name: username.to_owned(),
                    password: Secret::entered(salt, password),
                });
            }
            _ => return false,
        }
        true
    }

    /// Returns `true` if CloudHSM CLI reads the environment variable `name`.
    pub fn is_known_variable(name: &str) -> bool {
        [ROLE, PIN].contains(&name.strip_prefix(DESTINATION).unwrap_or(name))
    }

    /// Returns `true` if none of CloudHSM CLI's environment variables are set.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Returns the credentials in `CLOUDHSM_ROLE` and `CLOUDHSM_PIN`, or `None` if neither is set.
    ///
    /// # Errors
    ///
    /// Returns an error that names the first missing or malformed variable.
    pub(super) fn credentials(&self) -> Result<Option<Credentials<'_>>, CommandError> {
        if self.role.is_none() && self.pin.is_none() {
            return Ok(None);
        }
        credentials("", self.role.as_deref(), self.pin.as_ref()).map(Some)
    }

    /// Returns the username and password in `CLOUDHSM_PIN`, or `None` if it's unset or malformed.
    pub(super) fn pin(&self) -> Option<(&str, &Secret)> {
        let pin = self.pin.as_ref().filter(|pin| !pin.name.is_empty())?;
        Some((&pin.name, &pin.password))
    }

    /// Returns the credentials for the destination cluster of a replication.
    ///
    /// # Errors
    ///
    /// Fails if either `DESTINATION_` variable is missing or malformed.
    pub(super) fn destination_credentials(&self) -> Result<Credentials<'_>, CommandError> {
        credentials(
            DESTINATION,
            self.destination_role.as_deref(),
            self.destination_pin.as_ref(),
        )
    }
}

fn credentials<'a>(
    prefix: &str,
    role: Option<&str>,
    pin: Option<&'a Pin>,
) -> Result<Credentials<'a>, CommandError> {
    let invalid = |name| {
        let variable = format!("{prefix}{name}");
        CommandError::new(
            Reason::Environment,
            fill(inferred::CLI_ENVIRONMENT, &[("name", &variable)]),
        )
    };
    let role = role
        .and_then(Role::from_name)
        .ok_or_else(|| invalid(ROLE))?;
    let pin = pin
        .filter(|pin| !pin.name.is_empty())
        .ok_or_else(|| invalid(PIN))?;
    Ok(Credentials {
        role,
        username: &pin.name,
        password: &pin.password,
    })
}
