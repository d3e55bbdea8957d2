//! The placeholders that replace a runbook's passwords when it's saved.
//!
//! The page asks for these passwords as it does for any other. Unlike other values, they're put back
//! unquoted before the command is parsed, so the command runs exactly as it was written.

use dojo_runbook::Values;
use regex_lite::{Captures, Regex};

use crate::{Launch, Placeholder, Step, placeholders::key};

const NAME: &str = "RUNBOOK_PASSWORD_";

fn pattern() -> &'static Regex {
    regex!(r"\{\{(RUNBOOK_PASSWORD_(\d{1,9}))\}\}")
}

pub(super) fn placeholder(number: usize) -> String {
    format!("{{{{{NAME}{number}}}}}")
}

pub(super) fn numbers(text: &str) -> impl Iterator<Item = usize> {
    pattern().captures_iter(text).flat_map(|it| it[2].parse())
}

/// Returns the size of `text`, counting each placeholder as one byte so that saving can't push a
/// runbook over its size limit.
pub(crate) fn size(text: &str) -> usize {
    if !text.contains(NAME) {
        return text.len();
    }
    let added: usize = pattern().find_iter(text).map(|it| it.len() - 1).sum();
    text.len() - added
}

fn fill(text: &mut String, values: &Values) {
    if text.contains(NAME) {
        let value = |found: &Captures<'_>| {
            let value = values.get(&key(&found[1]));
            value.map_or(&found[0], String::as_str).to_owned()
        };
        *text = pattern().replace_all(text, value).into_owned();
    }
}

impl Placeholder {
    /// Returns `true` if this stands for a password that was removed when the runbook was saved.
    pub fn is_removed_password(&self) -> bool {
        self.name.starts_with(NAME)
    }
}

impl Step {
    pub(crate) fn restore_passwords(&mut self, values: &Values) {
        for command in &mut self.commands {
            fill(&mut command.text, values);
            for answer in &mut command.answers {
                fill(&mut answer.text, values);
            }
        }
        if let Some(text) = &mut self.expected {
            fill(text, values);
        }
    }
}

impl Launch {
    pub(crate) fn with_passwords_restored(&self, values: &Values) -> Self {
        let mut launch = self.clone();
        for argument in &mut launch.arguments {
            fill(argument, values);
        }
        launch
    }

    /// Returns a placeholder for each password that was removed from the arguments.
    pub(crate) fn removed_passwords(&self) -> impl Iterator<Item = Placeholder> {
        let found = self
            .arguments
            .iter()
            .flat_map(|it| pattern().captures_iter(it));
        found.map(|found| Placeholder {
            name: found[1].to_owned(),
            variable: None,
            role: None,
            is_secret: true,
        })
    }
}
