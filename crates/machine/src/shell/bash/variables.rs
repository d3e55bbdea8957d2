//! Storing, scoping, and exporting shell variables. The rules for assigning to them are in
//! [`assignment`](super::assignment).

use std::{borrow::Cow, ops::Not};

use dojo_base::iter::Gather;
use serde::{Deserialize, Serialize};

use super::{
    Bash, Shell, Version,
    array::{Array, Key},
    frame::Frame,
};
use crate::kernel::{
    context::{ProgramContext, Variables},
    environment::{UNSET, has_linux_default},
};

/// The characters that separate fields when `IFS` is unset.
pub(crate) const DEFAULT_IFS: &str = " \t\n";

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Variable {
    /// The value, unless the variable is an array.
    #[serde(rename = "text")]
    pub value: String,
    /// Whether child processes inherit the variable.
    #[serde(default)]
    pub exported: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub array: Option<Array>,
    /// Whether the variable has no value, because it was only declared or because it hides one of
    /// the machine's default variables.
    #[serde(rename = "unset", default, skip_serializing_if = "Not::not")]
    pub is_unset: bool,
    /// The letters of the `declare` attributes `i`, `l`, `r`, and `u` that are set.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub attributes: String,
    /// The value of the exported variable that this local variable shadows. Child processes inherit
    /// it until the local variable is assigned.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hidden_export: Option<String>,
    /// For a local variable, the number of functions that were running when it was declared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub local_depth: Option<usize>,
}

impl Variable {
    pub(crate) fn new(value: String) -> Self {
        Self {
            value,
            ..Self::default()
        }
    }

    pub(crate) fn new_exported(value: String) -> Self {
        Self {
            exported: true,
            ..Self::new(value)
        }
    }

    pub(crate) fn new_array(values: impl IntoIterator<Item = String>) -> Self {
        Self {
            array: Some(Array::from_values(values)),
            ..Self::default()
        }
    }

    pub(crate) fn without_value() -> Self {
        Self {
            is_unset: true,
            ..Self::default()
        }
    }

    pub(crate) fn has(&self, attribute: char) -> bool {
        self.attributes.contains(attribute)
    }

    pub(crate) fn is_associative(&self) -> bool {
        self.array.as_ref().is_some_and(Array::is_associative)
    }

    /// Returns an element. As in Bash, a scalar acts as an array with one element.
    pub(crate) fn element(&self, key: &Key) -> Option<&str> {
        match &self.array {
            Some(array) => array.get(key),
            None => (!self.is_unset && *key == Key::Index(0)).then_some(&self.value),
        }
    }

    /// Returns the variable's elements as an array, which is empty if it's unset.
    pub(crate) fn to_array(&self) -> Cow<'_, Array> {
        match &self.array {
            Some(array) => Cow::Borrowed(array),
            None => Cow::Owned(Array::from_values(
                self.is_unset.not().then(|| self.value.clone()),
            )),
        }
    }

    /// Returns the value that child processes see. Arrays can't be exported.
    fn exported_value(&self) -> Option<&str> {
        if self.is_unset {
            return self.hidden_export.as_deref();
        }
        (self.exported && self.array.is_none()).then_some(&self.value)
    }

    /// Like [`Self::exported_value`], but a variable that isn't exported hides the machine's default
    /// value for `name`.
    fn environment_value(&self, name: &str) -> Option<&str> {
        self.exported_value()
            .or_else(|| has_linux_default(name).then_some(UNSET))
    }
}

impl Bash {
    /// Imports the parent process's environment variables and marks them as exported.
    pub(crate) fn inherit(&mut self, variables: impl IntoIterator<Item = (String, String)>) {
        for (name, value) in variables {
            let variable = if value == UNSET {
                Variable::without_value()
            } else {
                Variable::new_exported(value)
            };
            self.variables.insert(name, variable);
        }
    }

    pub(crate) fn exported(&self) -> Variables {
        self.variables
            .iter()
            .filter_map(|(name, variable)| {
                Some((name.clone(), variable.environment_value(name)?.to_owned()))
            })
            .gather()
    }

    /// Returns `true` if `name` currently has the value from `name=value command`.
    pub(super) fn is_temporary(&self, name: &str) -> bool {
        let frame = self.frames.iter().rfind(|frame| frame.shadows(name));
        frame.is_some_and(|frame| frame.has_temporary(name)) && !self.is_local(name)
    }

    pub(super) fn is_local(&self, name: &str) -> bool {
        self.variables
            .get(name)
            .is_some_and(|it| it.local_depth.is_some())
    }

    /// Returns the frame of the function that's running, if any.
    pub(super) fn function_frame(&mut self) -> Option<&mut Frame> {
        self.frames.iter_mut().rfind(|frame| frame.is_function())
    }
}

impl Shell {
    /// Returns a variable's value, or `None` if it's unset.
    pub(super) fn variable(&self, name: &str, context: &ProgramContext) -> Option<String> {
        let variable = self.find_variable(name, context)?;
        variable.element(&Key::Index(0)).map(str::to_owned)
    }

    /// Looks up a variable that was set or declared, or else one that the shell provides.
    pub(super) fn find_variable(
        &self,
        name: &str,
        context: &ProgramContext,
    ) -> Option<Cow<'_, Variable>> {
        match self.bash.variables.get(name) {
            Some(variable) => Some(Cow::Borrowed(variable)),
            None => self.predefined_variable(name, context).map(Cow::Owned),
        }
    }

    /// Returns `true` if a variable exists, even without a value. The placeholder that hides an unset
    /// predefined variable doesn't count.
    pub(super) fn is_declared(&self, name: &str, context: &ProgramContext) -> bool {
        self.find_variable(name, context).is_some_and(|variable| {
            *variable != Variable::without_value()
                || self.predefined_variable(name, context).is_none()
        })
    }

    /// Returns a copy of a variable to modify and pass to [`Self::store`].
    pub(super) fn copy_variable(&self, name: &str, context: &ProgramContext) -> Variable {
        self.find_variable(name, context)
            .map_or_else(Variable::without_value, Cow::into_owned)
    }

    pub(super) fn field_separators(&self, context: &ProgramContext) -> String {
        self.variable("IFS", context)
            .unwrap_or_else(|| DEFAULT_IFS.to_owned())
    }

    /// Replaces a variable, or removes it if `variable` is `None`. Returns its previous state.
    pub(super) fn store(
        &mut self,
        name: &str,
        variable: Option<Variable>,
        context: &ProgramContext,
    ) -> Option<Variable> {
        let exported = variable.as_ref().and_then(Variable::exported_value);
        let was_exported = self.bash.variables.get(name).is_some_and(|it| it.exported);
        if exported.is_some() || was_exported {
            self.update_derived(name, exported.unwrap_or_default(), context.world);
        }
        if name == "OPTIND" {
            self.bash.option_offset = 0;
        } else if name == "PATH" {
            self.bash.hashed.clear();
        }

        match variable {
            Some(variable) => self.bash.variables.insert(name.to_owned(), variable),
            None => self.bash.variables.remove(name),
        }
    }

    /// Undoes variable changes, newest first. Each entry in `changes` is a variable's name and its
    /// previous state (`None` if the variable was unset).
    pub(super) fn restore_variables(
        &mut self,
        changes: Vec<(String, Option<Variable>)>,
        context: &ProgramContext,
    ) {
        for (name, previous) in changes.into_iter().rev() {
            self.store(&name, previous, context);
        }
    }

    /// Hides a variable behind an unset local one until the current function returns. Does nothing
    /// if the function already has a local variable with that name.
    pub(super) fn make_local(&mut self, name: &str, context: &ProgramContext) {
        let Some(frame) = self.bash.function_frame() else {
            return;
        };
        let is_shadowed = frame.shadows(name);
        let local_depth = Some(self.bash.function_depth());
        let outer = self.copy_variable(name, context);
        // A subshell has no frames for its parent's calls, but it shares their local variables.
        if is_shadowed || outer.local_depth == local_depth {
            if let Some(variable) = self.bash.variables.get_mut(name) {
                variable.local_depth = local_depth;
            }
            return;
        }
        let restores_offset = name == "OPTIND" && Version::of(context) == Version::V5_2;
        let option_offset = restores_offset.then_some(self.bash.option_offset);
        // Until the local variable has a value, Bash 5.2 keeps exporting the one that it hides.
        let hidden_export = outer
            .exported_value()
            .filter(|_| Version::of(context) == Version::V5_2)
            .map(str::to_owned);
        let local = if self.bash.is_temporary(name) {
            Variable {
                local_depth,
                ..outer
            }
        } else {
            Variable {
                exported: outer.exported,
                hidden_export,
                local_depth,
                ..Variable::without_value()
            }
        };
        let previous = self.store(name, Some(local), context);
        if let Some(frame) = self.bash.function_frame() {
            frame.saved_variables.push((name.to_owned(), previous));
            frame.saved_option_offset = option_offset.or(frame.saved_option_offset);
        }
    }

    /// Exports the assignments before a command's name until the current frame ends.
    pub(super) fn bind_to_frame(
        &mut self,
        variables: &[(String, String)],
        context: &ProgramContext,
    ) {
        for (name, value) in variables {
            let variable = Variable::new_exported(value.clone());
            let previous = self.store(name, Some(variable), context);
            let frame = self.current_frame();
            frame.saved_variables.push((name.clone(), previous));
            frame.temporary_variables.push(name.clone());
        }
    }

    /// Unsets a variable. If it's temporary, or local to one of the current function's callers,
    /// this uncovers the variable that it was hiding.
    pub(super) fn unset(&mut self, name: &str, context: &ProgramContext) {
        let is_own_local = self
            .bash
            .function_frame()
            .is_some_and(|frame| frame.shadows(name))
            && !self.bash.is_temporary(name);
        let caller = self.bash.frames.iter_mut().rfind(|it| it.shadows(name));
        let replacement = match caller.filter(|_| !is_own_local) {
            Some(frame) => {
                let saved = &mut frame.saved_variables;
                let index = saved.iter().rposition(|(other, _)| other == name);
                index.and_then(|index| saved.remove(index).1)
            }
            None if is_own_local && Version::of(context) == Version::V5_2 => Some(Variable {
                local_depth: Some(self.bash.function_depth()),
                ..Variable::without_value()
            }),
            None => self
                .predefined_variable(name, context)
                .map(|_| Variable::without_value()),
        };
        self.store(name, replacement, context);
    }
}

/// Returns `true` if `word` is a valid variable name.
pub(crate) fn is_identifier(word: &str) -> bool {
    word.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_')
        && word.chars().all(is_identifier_char)
}

pub(crate) fn is_identifier_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

/// Returns `true` if `name` appears in `text` as a whole word.
pub(super) fn mentions(text: &str, name: &str) -> bool {
    text.split(|c| !is_identifier_char(c))
        .any(|word| word == name)
}

/// Splits `name` or `name[subscript]` into its parts. Returns `None` for anything else.
pub(crate) fn split_reference(text: &str) -> Option<(&str, Option<&str>)> {
    let (name, subscript) = match text.split_once('[') {
        Some((name, rest)) => (name, Some(rest.strip_suffix(']')?)),
        None => (text, None),
    };
    (is_identifier(name) && subscript != Some("")).then_some((name, subscript))
}
