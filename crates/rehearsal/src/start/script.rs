//! Flattens a runbook into the programs and tool commands that it runs, with variables expanded.

use std::{collections::BTreeMap, ops::Deref};

use dojo_view::runbook::Values;
use dojo_world::host::{Flavour, Tool};
use regex_lite::Captures;

use crate::{
    Document,
    document::{Command, Target},
    offers::Offer,
    placeholders::{self, Placeholders, names_secret},
    syntax::{self, Invocation},
};

/// Stands for text that isn't known until the runbook runs.
const UNKNOWN: &str = "$()";

/// Longer variables count as unknown, so that repeated expansion can't exhaust memory.
const VARIABLE_BYTES_MAX: usize = 200;

/// An invocation in its context. A password placeholder appears as `{{key}}`, as does any other
/// placeholder that has no value yet.
pub(super) struct Call {
    invocation: Invocation,
    /// The HSM tool that this starts or is typed into.
    pub tool: Option<Tool>,
    /// What the runbook enters at the first password prompt.
    pub answer: Option<String>,
    /// The value of `CLOUDHSM_PIN`.
    pub pin: Option<String>,
    /// The value of `CLOUDHSM_ROLE`.
    pub role: Option<String>,
    pub is_on_request: bool,
}

impl Deref for Call {
    type Target = Invocation;

    fn deref(&self) -> &Invocation {
        &self.invocation
    }
}

impl Call {
    pub fn is_api(&self, operation: &str) -> bool {
        self.program() == "aws" && self.is_cloudhsm() && self.has(operation) && !self.has("help")
    }

    pub fn has_any(&self, words: &[&str]) -> bool {
        words.iter().any(|word| self.has(word))
    }

    /// Returns `true` if any word contains `part`, which must be in lowercase.
    pub fn mentions(&self, part: &str) -> bool {
        self.words
            .iter()
            .any(|word| word.to_lowercase().contains(part))
    }

    pub fn uses_sdk_3(&self) -> bool {
        matches!(self.tool, Some(Tool::Cmu | Tool::Kmu))
            || (self.program() == "configure" && self.is_cloudhsm())
            || self.controls_daemon()
    }

    pub fn uses_cli(&self) -> bool {
        self.tool == Some(Tool::Cli) || self.program() == "configure-cli"
    }

    pub fn controls_daemon(&self) -> bool {
        let program = self.program().to_lowercase();
        let is_manager = ["systemctl", "start", "stop", "net", "sc"].contains(&&*program)
            || program.ends_with("service");
        program == "cloudhsm_client" || (is_manager && self.mentions("cloudhsm"))
    }
}

pub(super) struct Script<'a> {
    /// The calls in order, except that those that run only on request come last.
    pub calls: Vec<Call>,
    values: &'a Values,
    variables: BTreeMap<String, String>,
}

impl<'a> Script<'a> {
    pub fn read(document: &Document, flavour: Flavour, values: &'a Values) -> Self {
        let placeholders = Placeholders::new(document, flavour);
        let texts: BTreeMap<_, _> = placeholders
            .by_key
            .iter()
            .map(|(key, placeholder)| {
                let value = values.get(key).filter(|_| !placeholder.is_secret).cloned();
                let value = value.or_else(|| Offer::of(placeholder)?.made_up_value());
                (
                    key.as_str(),
                    value.unwrap_or_else(|| format!("{{{{{key}}}}}")),
                )
            })
            .collect();
        let text_of = |key: &str| texts.get(key).map_or(UNKNOWN, String::as_str);
        let mut script = Self {
            calls: Vec::new(),
            values,
            variables: BTreeMap::new(),
        };
        for step in &document.steps {
            for command in step.commands.iter().filter(|it| it.runs_on(flavour)) {
                let text =
                    placeholders::fill(&command.text, &placeholders.in_command(command), text_of);
                let answer = command
                    .answers
                    .iter()
                    .filter(|it| !["y", "n", "yes", "no"].contains(&&*it.text.to_lowercase()))
                    .find(|it| it.question.is_empty() || names_secret(&it.question))
                    .map(|it| {
                        placeholders::fill(&it.text, &placeholders.in_answer(&it.text), text_of)
                    })
                    .filter(|text| text.len() <= VARIABLE_BYTES_MAX);
                for invocation in split(command, &text) {
                    let call = script.call(invocation, command.target, answer.clone());
                    script.calls.push(Call {
                        is_on_request: step.is_on_request,
                        ..call
                    });
                }
            }
        }
        script.calls.sort_by_key(|call| call.is_on_request);
        script
    }

    /// Returns the calls that run by default.
    pub fn selected(&self) -> &[Call] {
        &self.calls[..self.calls.partition_point(|call| !call.is_on_request)]
    }

    pub fn any(&self, test: impl Fn(&Call) -> bool) -> bool {
        self.selected().iter().any(test)
    }

    /// Returns the selected calls before the first that passes `test`, or all of them if none does.
    pub fn before(&self, test: impl Fn(&Call) -> bool) -> &[Call] {
        self.selected().split(test).next().unwrap_or_default()
    }

    /// Fills in the passwords in `text`. Returns `None` if part of it isn't known yet.
    pub fn reveal(&self, text: &str) -> Option<String> {
        let text = regex!(r"\{\{([^{}]+)\}\}").replace_all(text, |found: &Captures| {
            self.values.get(&found[1]).map_or(UNKNOWN, String::as_str)
        });
        (!text.contains(UNKNOWN)).then(|| text.into_owned())
    }

    fn call(&mut self, mut invocation: Invocation, target: Target, answer: Option<String>) -> Call {
        if !matches!(target, Target::Tool(_)) {
            for word in &mut invocation.words {
                *word = self.expand(word);
            }
        }
        invocation
            .assignments
            .extend(other_assignment(&invocation, answer.as_deref()));
        let is_temporary = invocation.is_cloudhsm();
        let mut own = BTreeMap::new();
        for (name, value) in &mut invocation.assignments {
            *value = self.expand(value);
            if value.len() > VARIABLE_BYTES_MAX {
                UNKNOWN.clone_into(value);
            }
            let scope = if is_temporary {
                &mut own
            } else {
                &mut self.variables
            };
            scope.insert(name.clone(), value.clone());
        }
        let variable = |name: &str| own.get(name).or(self.variables.get(name)).cloned();
        Call {
            tool: match (target, invocation.program()) {
                (_, "cloudhsm-cli") => Some(Tool::Cli),
                (_, "cloudhsm_mgmt_util") => Some(Tool::Cmu),
                (_, "key_mgmt_util") => Some(Tool::Kmu),
                // Every tool has these, and CMU's prompt is easily confused with CloudHSM CLI's.
                (_, "quit" | "exit" | "help" | "logout") => None,
                (Target::Tool(tool), _) => Some(tool),
                _ => None,
            },
            invocation,
            answer,
            pin: variable("CLOUDHSM_PIN"),
            role: variable("CLOUDHSM_ROLE"),
            is_on_request: false,
        }
    }

    fn expand(&self, word: &str) -> String {
        if !word.contains(['$', '%']) {
            return word.to_owned();
        }
        regex!(r"\$(?:env:)?(\w+)|\$\{(\w+)[^{}]*\}|%(\w+)%")
            .replace_all(word, |found: &Captures| {
                let name = found
                    .iter()
                    .flatten()
                    .last()
                    .map_or("", |name| name.as_str());
                self.variables
                    .get(name)
                    .map_or(&found[0], String::as_str)
                    .to_owned()
            })
            .into_owned()
    }
}

fn split(command: &Command, text: &str) -> Vec<Invocation> {
    match command.target {
        // The shell's operators are ordinary characters in a password that's typed into a tool.
        Target::Tool(tool) if tool != Tool::Cli || !text.contains(['"', '\'']) => {
            vec![Invocation {
                words: text
                    .split_whitespace()
                    .filter(|word| *word != "\\")
                    .map(str::to_owned)
                    .collect(),
                ..Invocation::default()
            }]
        }
        _ => {
            let mut invocations = syntax::invocations(text);
            // A here-document's lines are commands if a tool reads them.
            if let Some((first, body)) = text.split_once('\n')
                && first.contains("<<")
                && syntax::invocations(first)
                    .iter()
                    .any(Invocation::is_cloudhsm)
            {
                invocations.extend(syntax::invocations(body));
            }
            invocations
        }
    }
}

/// Returns the variable that `read`, `for`, or a Windows shell sets.
fn other_assignment(invocation: &Invocation, answer: Option<&str>) -> Option<(String, String)> {
    let arguments = invocation.arguments();
    let joined = invocation.words.concat();
    let (name, value) = match invocation.program() {
        "read" => (arguments.last()?.as_str(), answer.unwrap_or(UNKNOWN)),
        "for" => (arguments.first()?.as_str(), UNKNOWN),
        "set" | "local" | "readonly" => arguments.first()?.split_once('=')?,
        _ => joined.strip_prefix("$env:")?.split_once('=')?,
    };
    Some((name.to_owned(), value.to_owned()))
}
