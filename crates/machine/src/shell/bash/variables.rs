//! Reading, setting, and exporting shell variables.

use serde::{Deserialize, Serialize};

use super::{Bash, Shell};
use crate::{
    kernel::context::{ProgramContext, Variables},
    shell::cmd,
    system::flavour::Flavour,
};

/// The characters that separate fields when `IFS` is unset.
const DEFAULT_IFS: &str = " \t\n";

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Variable {
    #[serde(rename = "text")]
    value: String,
    /// Whether child processes inherit the variable.
    #[serde(default)]
    exported: bool,
}

impl Variable {
    fn new_exported(value: String) -> Self {
        Self {
            value,
            exported: true,
        }
    }
}

impl Bash {
    /// Imports the parent process's environment variables and marks them as exported.
    pub fn inherit(&mut self, variables: impl IntoIterator<Item = (String, String)>) {
        for (name, value) in variables {
            self.variables.insert(name, Variable::new_exported(value));
        }
    }

    pub fn exported(&self) -> Variables {
        self.variables
            .iter()
            .filter(|(_, variable)| variable.exported)
            .map(|(name, variable)| (name.clone(), variable.value.clone()))
            .collect()
    }
}

impl Shell {
    /// Returns a variable's value, or `None` if it's unset. On Windows, this reads cmd's variables,
    /// because cmd's `set /a` uses the same arithmetic evaluator as Bash.
    pub(in crate::shell) fn variable(
        &self,
        name: &str,
        context: &ProgramContext,
    ) -> Option<String> {
        if self.flavour == Flavour::Windows {
            return cmd::variable(self, name, context);
        }
        if let Some(variable) = self.bash.variables.get(name) {
            return Some(variable.value.clone());
        }

        let display = |path| context.files().style().display(path);
        match name {
            "OLDPWD" => self.last_directory.as_ref().map(display),
            "PWD" => Some(display(&self.directory)),
            "BASH_VERSION" => Some("4.2.46(2)-release".to_owned()),
            "HOSTNAME" => Some(context.machine().host_name.clone()),
            "SECONDS" => Some((context.now().micros() / 1_000_000).to_string()),
            // Use `system_variable` instead of `variable`, which also searches the context's copy
            // of the exported variables. That copy can still hold a variable that was just unset.
            _ => context.system_variable(name),
        }
    }

    pub(super) fn field_separators(&self, context: &ProgramContext) -> String {
        self.variable("IFS", context)
            .unwrap_or_else(|| DEFAULT_IFS.to_owned())
    }

    /// Sets a variable without changing whether it's exported.
    pub(super) fn set_variable(&mut self, name: &str, value: &str, context: &ProgramContext) {
        if self.flavour == Flavour::Windows {
            cmd::set_variable(self, name, value, context);
            return;
        }

        // System variables such as `PATH` are exported from the start.
        let exported = context.system_variable(name).is_some();
        let variable = self
            .bash
            .variables
            .entry(name.to_owned())
            .or_insert_with(|| Variable {
                exported,
                ..Variable::default()
            });
        variable.value = value.into();
        if variable.exported {
            self.update_derived(name, value, context.world);
        }
    }

    /// Sets a variable and records its previous value, so that the change can be rolled back if the
    /// current step stops early, such as to wait for a command substitution.
    pub(in crate::shell) fn set_tentatively(
        &mut self,
        name: &str,
        value: &str,
        context: &ProgramContext,
    ) {
        let previous = self.bash.variables.get(name).cloned();
        self.bash.undo_log.push((name.to_owned(), previous));
        self.set_variable(name, value, context);
    }

    /// Undoes variable changes, newest first. Each entry in `changes` is a variable's name and its
    /// previous state (`None` if the variable was unset).
    pub(super) fn restore_variables(
        &mut self,
        changes: Vec<(String, Option<Variable>)>,
        context: &ProgramContext,
    ) {
        for (name, previous) in changes.into_iter().rev() {
            let exported_value = match &previous {
                Some(variable) if variable.exported => variable.value.as_str(),
                _ => "",
            };
            self.update_derived(&name, exported_value, context.world);

            if let Some(variable) = previous {
                self.bash.variables.insert(name, variable);
            } else {
                self.bash.variables.remove(&name);
            }
        }
    }

    /// Sets a local variable. Its previous value is restored when the current function returns.
    pub(super) fn set_local(&mut self, name: &str, value: &str, context: &ProgramContext) {
        let previous = self.bash.variables.get(name).cloned();
        if let Some(function) = self
            .bash
            .frames
            .iter_mut()
            .rfind(|frame| frame.can_return())
        {
            function.saved_variables.push((name.to_owned(), previous));
        }
        self.set_variable(name, value, context);
    }

    /// Exports a variable. An unset variable is exported with an empty value.
    pub(super) fn export(&mut self, name: &str, context: &ProgramContext) {
        let value = self.variable(name, context).unwrap_or_default();
        let variable = Variable::new_exported(value.clone());
        self.bash.variables.insert(name.to_owned(), variable);
        self.update_derived(name, &value, context.world);
    }

    pub(super) fn unset(&mut self, name: &str, context: &ProgramContext) {
        self.bash.variables.remove(name);
        self.update_derived(name, "", context.world);
    }
}

/// Returns `true` if `word` is a valid variable name.
pub fn is_identifier(word: &str) -> bool {
    word.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_')
        && word.chars().all(is_identifier_char)
}

pub fn is_identifier_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}
