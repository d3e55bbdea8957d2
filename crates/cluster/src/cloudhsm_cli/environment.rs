//! The environment variables of a single command: who logs in, and with which password
//! (`docs/reference/cloudhsm-cli.md` 3.2).

use serde::{Deserialize, Serialize};

use super::{Role, reply::Refusal};
use crate::{
    inferred,
    inferred::fill,
    secret::{Salt, Secret},
};

/// The variables that the tool reads. A password exists only as a [`Secret`].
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

/// `<name>:<password>`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Pin {
    /// Empty where there is no colon.
    name: String,
    password: Secret,
}

/// The variable with the role.
pub const ROLE: &str = "CLOUDHSM_ROLE";
/// The variable with name and password.
pub const PIN: &str = "CLOUDHSM_PIN";

/// What is in front of both names for the destination of a replication (`docs/reference/cloudhsm-cli-keys.md` 4.14).
const DESTINATION: &str = "DESTINATION_";

/// Who logs in before a single command.
pub(super) struct Credentials<'a> {
    pub role: Role,
    pub username: &'a str,
    pub password: &'a Secret,
}

impl Environment {
    /// Sets a variable, or removes it with an empty value. Returns false for a variable that the tool does not read.
    pub fn set(&mut self, name: &str, value: &str, salt: &Salt) -> bool {
        let (name, role, kept) = match name.strip_prefix(DESTINATION) {
            Some(name) => (name, &mut self.destination_role, &mut self.destination_pin),
            None => (name, &mut self.role, &mut self.pin),
        };
        match name {
            ROLE => *role = Some(value.to_owned()).filter(|_| !value.is_empty()),
            PIN => {
                let (name, password) = value.split_once(':').unwrap_or(("", value));
                let pin = Pin {
                    name: name.to_owned(),
                    password: Secret::new(salt, password),
                };
                *kept = Some(pin).filter(|_| !value.is_empty());
            }
            _ => return false,
        }
        true
    }

    /// Returns true for a variable that the tool reads.
    pub fn reads(name: &str) -> bool {
        [ROLE, PIN].contains(&name.strip_prefix(DESTINATION).unwrap_or(name))
    }

    /// Returns true if no variable is set.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Returns who logs in; `None` where neither variable is set.
    ///
    /// # Errors
    /// The first variable that is missing or has another form.
    pub(super) fn credentials(&self) -> Result<Option<Credentials<'_>>, Refusal> {
        let is_set = self.role.is_some() || self.pin.is_some();
        is_set
            .then(|| credentials("", self.role.as_deref(), self.pin.as_ref()))
            .transpose()
    }

    /// Returns who logs in on the destination of a replication.
    ///
    /// # Errors
    /// As [`Environment::credentials`], also where neither variable is set.
    pub(super) fn destination(&self) -> Result<Credentials<'_>, Refusal> {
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
) -> Result<Credentials<'a>, Refusal> {
    let invalid = |name| {
        Refusal::new(
            "environment",
            fill(
                inferred::CLI_ENVIRONMENT,
                &[("name", &format!("{prefix}{name}"))],
            ),
        )
    };
    let role = role.and_then(Role::find).ok_or_else(|| invalid(ROLE))?;
    let pin = pin
        .filter(|pin| !pin.name.is_empty())
        .ok_or_else(|| invalid(PIN))?;
    Ok(Credentials {
        role,
        username: &pin.name,
        password: &pin.password,
    })
}
