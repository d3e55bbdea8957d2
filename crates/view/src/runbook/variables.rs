//! The shell variables that hold a reader's own values.

use std::collections::BTreeMap;

use dojo_base::text::escape_bidi;
use dojo_world::host::Flavour;
use serde::Deserialize;

const VALUE_LENGTH_MAX: usize = 500;

/// What a reader has filled in, by variable name.
pub type Values = BTreeMap<String, String>;

/// A value that differs in the reader's own AWS account. It's never a password.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Variable {
    /// The shell variable's name, such as `HSM_IP`.
    pub name: String,
    /// What to set the variable to.
    pub description: String,
    /// Whether programs read the variable from their environment.
    #[serde(default)]
    is_exported: bool,
    /// Set for a value that goes straight into the commands, where it's written `${NAME:-default}`.
    default: Option<String>,
}

impl Variable {
    /// Returns the command that sets the variable, with its description as a placeholder.
    pub fn assignment(&self, flavour: Flavour) -> String {
        let placeholder = format!("<{}>", self.description);
        match flavour {
            Flavour::Linux => self.for_bash(&format!("\"{placeholder}\"")),
            Flavour::Windows => self.for_cmd(&placeholder),
        }
    }

    /// Returns the command that sets the variable to `value`, quoted so that the shell treats it as
    /// text. A blank value gets the placeholder.
    ///
    /// # Errors
    /// Returns a message for the reader if the value can't be used safely.
    pub fn assign(&self, value: &str, flavour: Flavour) -> Result<String, String> {
        let value = value.trim();
        if value.is_empty() {
            return Ok(self.assignment(flavour));
        }
        if value.chars().count() > VALUE_LENGTH_MAX {
            return Err(format!("Use at most {VALUE_LENGTH_MAX} characters."));
        }
        if value.contains(char::is_control) || escape_bidi(value) != value {
            return Err(
                "The value has an invisible character. Type it instead of pasting it.".into(),
            );
        }

        if self.default.is_some() && !is_plain_word(value) {
            return Err(
                "Use only letters, digits, and underscores, with periods or hyphens between them."
                    .into(),
            );
        }

        match flavour {
            Flavour::Linux => {
                // Bash expands a tilde only outside of quotes.
                let (home, rest) = value
                    .strip_prefix("~/")
                    .or_else(|| value.strip_prefix("$HOME/"))
                    .map_or(("", value), |rest| ("~/", rest));
                Ok(self.for_bash(&format!("{home}'{}'", rest.replace('\'', r"'\''"))))
            }
            // Command Prompt parses a line again after it expands a variable, so quoting can't help.
            Flavour::Windows
                if value
                    .chars()
                    .all(|c| c.is_ascii_alphanumeric() || ".:-".contains(c)) =>
            {
                Ok(self.for_cmd(value))
            }
            Flavour::Windows => {
                Err("Use only letters, digits, periods, colons, and hyphens.".into())
            }
        }
    }

    /// Returns the value that the commands use unless the reader fills in another. A variable that
    /// has one is never assigned, because an HSM tool couldn't expand it.
    pub fn default_value(&self) -> Option<&str> {
        self.default.as_deref()
    }

    /// Replaces this variable in `command` with the reader's value, or else with its default.
    pub(super) fn insert_into(&self, command: &str, values: &Values, flavour: Flavour) -> String {
        let Some(default) = self.default_value() else {
            return command.to_owned();
        };
        let value = values
            .get(&self.name)
            .map(|value| value.trim())
            .filter(|value| !value.is_empty() && self.assign(value, flavour).is_ok());
        let pattern = format!("${{{}:-{default}}}", self.name);
        command.replace(&pattern, value.unwrap_or(default))
    }

    fn for_bash(&self, word: &str) -> String {
        let export = if self.is_exported { "export " } else { "" };
        format!("{export}{}={word}", self.name)
    }

    fn for_cmd(&self, text: &str) -> String {
        format!("set \"{}={text}\"", self.name)
    }

    pub(super) fn is_in(&self, command: &str) -> bool {
        // The AWS CLI reads an exported Region unless the command names one.
        if self.is_exported && command.contains("aws ") && !command.contains("--region") {
            return true;
        }
        command.split(['$', '%']).skip(1).any(|rest| {
            let rest = rest.trim_start_matches('{');
            let mut words = rest.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
            words.next() == Some(&self.name)
        })
    }
}

/// Returns `true` if neither a shell nor an HSM tool could take `text` for anything but a name.
fn is_plain_word(text: &str) -> bool {
    !text.starts_with(['-', '.'])
        && text
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || "_.-".contains(c))
}
