//! Finds the CloudHSM commands that a script runs through a variable, a function, or `ssh`.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    Document,
    document::Command,
    syntax::{self, Invocation},
};

#[derive(Debug, Default)]
pub(super) struct Indirect {
    /// The words in each variable that holds a CloudHSM program.
    variables: BTreeMap<String, Vec<String>>,
    /// The functions that run a CloudHSM command.
    functions: BTreeSet<String>,
}

/// Returns the name of the function that `text` defines.
pub(super) fn function_name(text: &str) -> Option<&str> {
    let found = regex!(r"^(?:function +([\w-]+)|([\w-]+) *\(\))").captures(text)?;
    Some(found.get(1).or(found.get(2))?.as_str())
}

impl Indirect {
    pub fn of(document: &Document) -> Self {
        let mut all = Self::default();
        let commands = || document.steps.iter().flat_map(|step| &step.commands);
        for (name, value) in commands()
            .flat_map(Command::invocations)
            .flat_map(|call| call.assignments)
        {
            if let Some(call) = syntax::invocations(&value)
                .pop()
                .filter(Invocation::is_cloudhsm)
            {
                all.variables.insert(name, call.words);
            }
        }
        // `main` can be defined before or after the functions that it calls.
        for command in commands().chain(commands().rev()) {
            if let Some(name) =
                function_name(&command.text).filter(|_| all.uses_cloudhsm(&command.text))
            {
                all.functions.insert(name.to_owned());
            }
        }
        all
    }

    pub fn uses_cloudhsm(&self, text: &str) -> bool {
        let mut calls = syntax::invocations(text).into_iter();
        calls.any(|call| self.functions.contains(call.program()))
            || !self.cloudhsm_calls(text).is_empty()
    }

    /// Returns the CloudHSM commands that are written in `text`, with their programs spelled out.
    pub fn cloudhsm_calls(&self, text: &str) -> Vec<Invocation> {
        let body = function_name(text)
            .and(text.split_once('{'))
            .map_or(text, |(_, body)| body);
        let mut calls = Vec::new();
        for mut call in syntax::invocations(body) {
            let variable = call
                .program()
                .strip_prefix('$')
                .map(|name| name.trim_matches(['{', '}']));
            if let Some(words) = variable.and_then(|name| self.variables.get(name)) {
                call.words.splice(..1, words.clone());
            }
            if call.program() == "ssh" {
                calls.extend(
                    call.arguments()
                        .iter()
                        .filter(|word| word.contains(' '))
                        .flat_map(|word| syntax::invocations(word)),
                );
            }
            calls.push(call);
        }
        calls.retain(Invocation::is_cloudhsm);
        calls
    }
}
