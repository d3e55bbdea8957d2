//! The shell variables that hold a reader's own values.

use std::collections::BTreeMap;

use dojo_base::text::escape_bidi;
use dojo_machine::Flavour;
use serde::Deserialize;

use super::form::{Form, is_plain_word};

const VALUE_LENGTH_MAX: usize = 500;

/// What a reader has filled in, by variable name.
pub type Values = BTreeMap<String, String>;

/// A value that differs in the reader's own AWS account. It's never a password.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Variable {
    /// The shell variable's name, such as `CLUSTER_ID`.
    pub name: String,
    /// What to set the variable to.
    pub description: String,
    form: Form,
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
    /// Returns a message for the reader if the value has the wrong form or can't be used safely.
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

        self.form.check(value)?;

        match flavour {
            Flavour::Linux => {
                // Bash expands a tilde only outside of quotes.
                let (home, rest) = value
                    .strip_prefix("~/")
                    .or_else(|| value.strip_prefix("$HOME/"))
                    .map_or(("", value), |rest| ("~/", rest));
                Ok(self.for_bash(&format!("{home}{}", quote(rest))))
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

    /// Returns what the reader has filled in for this variable, unless it's blank.
    pub(super) fn value_in<'a>(&self, values: &'a Values) -> Option<&'a str> {
        let value = values.get(&self.name)?.trim();
        (!value.is_empty()).then_some(value)
    }

    /// Returns the value that the commands use, unless they have a placeholder for an empty one.
    pub(super) fn value_or_default<'a>(&'a self, values: &'a Values) -> Option<&'a str> {
        self.value_in(values).or(self.default_value())
    }

    /// Replaces this variable in `command` with the reader's value, or with its default if they
    /// have none. A value that can't be used becomes a placeholder, because the default could name
    /// someone else's user or key.
    pub(super) fn insert_into(&self, command: &str, values: &Values, flavour: Flavour) -> String {
        let Some(default) = self.default_value() else {
            return command.to_owned();
        };
        let text = match self.value_in(values) {
            None => default.to_owned(),
            Some(value) if self.assign(value, flavour).is_err() => format!("<{}>", self.name),
            Some(value) if is_plain_word(value) => value.to_owned(),
            Some(label) => quote(label),
        };
        command.replace(&format!("${{{}:-{default}}}", self.name), &text)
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
        if !command.contains(&self.name) {
            return false;
        }
        command.split(['$', '%']).skip(1).any(|rest| {
            let rest = rest.trim_start_matches('{');
            let mut words = rest.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
            words.next() == Some(&self.name)
        })
    }
}

/// Quotes `text` for Bash or CloudHSM CLI, which have the same rules.
fn quote(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}
