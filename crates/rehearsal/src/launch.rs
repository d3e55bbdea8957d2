//! How a runbook is started: its environment and, for a Bash script, its name, arguments, and user.

use std::collections::BTreeMap;

use dojo_lab::LINE_MAX;
use dojo_machine::Flavour;
use serde::{Deserialize, Serialize};

use crate::syntax;

/// What a caller would put on the command line that runs a script.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Launch {
    /// The script's file name, which is its `$0`.
    pub name: String,
    /// The script's arguments.
    pub arguments: Vec<String>,
    /// Whether the script runs as root.
    pub is_root: bool,
    /// The exported variables. They can be passwords, so they're never saved.
    #[serde(skip)]
    pub environment: BTreeMap<String, String>,
}

impl Launch {
    /// Returns `true` if a shell allows a variable called `name`.
    pub fn is_variable_name(name: &str) -> bool {
        regex!(r"^[A-Za-z_]\w*$").is_match(name)
    }

    /// Splits a line into arguments at the spaces that aren't quoted.
    pub fn split_arguments(line: &str) -> Vec<String> {
        let call = syntax::invocations(&format!(": {line}")).into_iter().next();
        call.map_or_else(Vec::new, |call| call.arguments().to_vec())
    }

    /// Returns the arguments in the form that [`Self::split_arguments`] reads.
    pub fn joined_arguments(&self) -> String {
        let words: Vec<_> = self.arguments.iter().map(|word| quote(word)).collect();
        words.join(" ")
    }

    pub(crate) fn check(&self) -> Result<(), String> {
        let is_one_line = |text: &str| !text.contains(char::is_control) && text.len() <= LINE_MAX;
        let mut lines = self.environment.keys().zip(self.exports(Flavour::Linux));
        match lines.find(|(name, line)| !Self::is_variable_name(name) || !is_one_line(line)) {
            Some((name, _)) => Err(format!(
                "{name} must be a variable's name, with a value of one line of up to {LINE_MAX} \
                 characters"
            )),
            None => Ok(()),
        }
    }

    /// Returns a command that sets each environment variable.
    pub(crate) fn exports(&self, flavour: Flavour) -> impl Iterator<Item = String> {
        (self.environment.iter()).map(move |(name, value)| match flavour {
            Flavour::Linux => format!("export {name}={}", quote(value)),
            Flavour::Windows => format!("set \"{name}={value}\""),
        })
    }
}

fn quote(word: &str) -> String {
    if regex!(r"^[\w.,:/=@+-]+$").is_match(word) {
        word.to_owned()
    } else {
        format!("'{}'", word.replace('\'', r"'\''"))
    }
}
