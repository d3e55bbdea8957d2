//! The passwords, variables, and files that are saved only by name, and asked for again.

use std::collections::BTreeSet;

use dojo_runbook::Values;
use dojo_world::COPY_PASSWORD;
use serde::{Deserialize, Serialize};

use crate::{Action, Placeholder, Rehearsal};

/// Names something that the user supplied and that isn't saved.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Input {
    /// A placeholder's value, by [`Placeholder::key`].
    Value(String),
    /// A variable in [`Launch::environment`](crate::Launch::environment).
    Variable(String),
    /// One of [`Launch::files`](crate::Launch::files).
    File(String),
}

impl Rehearsal {
    /// Returns what to ask for before the pending actions run, including what's been supplied since
    /// the rehearsal was opened.
    pub fn requested_inputs(&self) -> BTreeSet<Input> {
        let needed = (self.placeholders(self.pending_runs()).into_iter())
            .filter(|it| (it.is_secret || self.value(it).is_none()) && !self.is_offered(it))
            .map(|it| Input::Value(it.key()));
        let mut inputs: BTreeSet<_> = self.plan.unsaved.iter().cloned().chain(needed).collect();
        inputs.retain(|input| match input {
            Input::Value(key) => self.has_own_value(key),
            Input::Variable(_) | Input::File(_) => true,
        });
        inputs
    }

    /// Returns the [requested inputs](Self::requested_inputs) that haven't been supplied.
    pub fn missing_inputs(&self) -> BTreeSet<Input> {
        let mut inputs = self.requested_inputs();
        inputs.retain(|input| match input {
            Input::Value(key) => !self.plan.values.contains_key(key),
            Input::Variable(name) => !self.launch().environment.contains_key(name),
            Input::File(name) => !self.launch().files.contains_key(name),
        });
        inputs
    }

    /// Stops asking for inputs, and forgets any that are missing. If a pending step can't run
    /// without one, that step and the later ones are no longer pending.
    pub fn drop_missing_inputs(&mut self) {
        self.plan.unsaved.clear();
        let is_blocked = |index: &usize| !self.missing_values([*index]).is_empty();
        let blocked = self.pending_runs().find(is_blocked);
        if let Some(index) = blocked {
            self.rewind(index);
        }
    }

    /// Looks up a placeholder by its [key](Placeholder::key).
    pub fn placeholder(&self, key: &str) -> Option<&Placeholder> {
        self.placeholders.by_key.get(key)
    }

    /// Returns the names to save, given the values that are saved in full.
    pub(crate) fn unsaved_inputs(&self, saved: &Values) -> BTreeSet<Input> {
        let launch = self.launch();
        let is_copy = self.starting_world().import.is_some();
        // A removed password's placeholder is already in the saved text, and a copy's password is
        // filled in again.
        let values = self.plan.values.keys().filter(|key| {
            !saved.contains_key(*key)
                && !(is_copy && self.plan.values[*key] == COPY_PASSWORD)
                && self.has_own_value(key)
                && !(self.placeholder(key)).is_some_and(Placeholder::is_removed_password)
        });
        (values.cloned().map(Input::Value))
            .chain(launch.environment.keys().cloned().map(Input::Variable))
            .chain(launch.files.keys().cloned().map(Input::File))
            .chain(self.plan.unsaved.iter().cloned())
            .collect()
    }

    /// Iterates over the environment variables that fill in `placeholder`, even missing ones.
    pub(crate) fn variables_for(&self, placeholder: &Placeholder) -> impl Iterator<Item = &String> {
        let requested = self.plan.unsaved.iter().filter_map(|input| match input {
            Input::Variable(name) => Some(name),
            Input::Value(_) | Input::File(_) => None,
        });
        let names = self.launch().environment.keys().chain(requested);
        names.filter(|name| placeholder.is_named(name))
    }

    /// Returns `true` if `key` is for a placeholder that no environment variable fills in.
    pub(crate) fn has_own_value(&self, key: &str) -> bool {
        self.placeholder(key)
            .is_some_and(|it| self.variables_for(it).next().is_none())
    }

    fn pending_runs(&self) -> impl Iterator<Item = usize> {
        (self.position()..self.planned_position())
            .filter(|index| self.plan.actions[*index] == Action::Run)
    }
}
