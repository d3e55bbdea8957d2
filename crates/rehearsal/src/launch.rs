//! How a runbook is started: its environment and, for a Bash script, its name, arguments, and user.

use std::collections::BTreeMap;

use dojo_lab::LINE_MAX;
use dojo_machine::Flavour;
use dojo_runbook::Values;
use serde::{Deserialize, Serialize};

use crate::{
    Document, Source,
    placeholders::{self, Placeholders},
    syntax,
};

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
    /// The user's own files, by their names in the home directory. They can be private keys, so
    /// a saved rehearsal has only their names.
    #[serde(skip)]
    pub files: BTreeMap<String, Vec<u8>>,
    /// Where the user started the rehearsal.
    #[serde(skip)]
    pub interface: Interface,
}

/// The front end whose options or controls a report's advice names.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Interface {
    /// `hsm-dojo rehearse`.
    #[default]
    Command,
    /// The web app's Rehearse page.
    Page,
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

    /// Returns this launch with the user's `values` in its arguments and environment. A value is
    /// exported if the runbook reads it as a variable, or if it's for a Bash script's placeholder.
    pub(crate) fn filled(
        &self,
        document: &Document,
        placeholders: &Placeholders,
        values: &Values,
    ) -> Self {
        let mut launch = self.with_passwords_restored(values);
        let code = document.commands();
        let in_script = (placeholders.by_key.values())
            .filter(|it| document.read_as == Source::BashScript && !it.is_removed_password())
            .map(|it| it.name.as_str());
        for name in code
            .flat_map(|it| placeholders::variables(&it.text))
            .chain(in_script)
        {
            if let Some(value) = values.get(&placeholders::key(name))
                && Self::is_variable_name(name)
                && placeholders.is_unset(name)
            {
                let variable = launch.environment.entry(name.to_owned());
                variable.or_insert_with(|| value.clone());
            }
        }
        launch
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
