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

/// Who logs in before a single command.
pub(super) struct Credentials<'a> {
    pub role: Role,
    pub username: &'a str,
    pub password: &'a Secret,
}

impl Environment {
    /// Sets a variable, or removes it with an empty value. Returns false for a variable that the tool does not read.
    pub fn set(&mut self, name: &str, value: &str, salt: &Salt) -> bool {
        match name {
            ROLE => self.role = Some(value.to_owned()).filter(|_| !value.is_empty()),
            PIN => {
                let (name, password) = value.split_once(':').unwrap_or(("", value));
                let pin = Pin { name: name.to_owned(), password: Secret::new(salt, password) };
                self.pin = Some(pin).filter(|_| !value.is_empty());
            }
            _ => return false,
        }
        true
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
        if self.is_empty() {
            return Ok(None);
        }
        let invalid = |name| Refusal::new("environment", fill(inferred::CLI_ENVIRONMENT, &[("name", name)]));
        let role = self.role.as_deref().and_then(Role::find).ok_or_else(|| invalid(ROLE))?;
        let pin = self.pin.as_ref().filter(|pin| !pin.name.is_empty()).ok_or_else(|| invalid(PIN))?;
        Ok(Some(Credentials { role, username: &pin.name, password: &pin.password }))
    }
}
