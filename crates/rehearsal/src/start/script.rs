//! Flattens a runbook into the programs and tool commands that it runs, with variables expanded.

use dojo_machine::Flavour;
use dojo_runbook::Values;
use dojo_world::Tool;
use regex_lite::Captures;

pub(super) use crate::syntax::Call;
use crate::{
    Document, Launch, Source,
    document::Target,
    offers::Offer,
    placeholders::{self, Placeholders, Slot, names_secret},
    syntax::{Preview, UNKNOWN},
};

/// A longer answer isn't a password, and isn't worth copying to each call.
const ANSWER_BYTES_MAX: usize = 200;

impl Call {
    pub(crate) fn uses_sdk_3(&self) -> bool {
        matches!(self.tool, Some(Tool::Cmu | Tool::Kmu))
            || (self.program() == "configure" && self.is_cloudhsm())
            || self.controls_daemon()
    }

    pub(crate) fn uses_cli(&self) -> bool {
        self.tool == Some(Tool::Cli) || self.program() == "configure-cli"
    }

    pub(crate) fn controls_daemon(&self) -> bool {
        let program = self.program().to_lowercase();
        let is_manager = ["systemctl", "start", "stop", "net", "sc"].contains(&&*program)
            || program.ends_with("service");
        program == "cloudhsm_client" || (is_manager && self.mentions("cloudhsm"))
    }
}

/// In the calls, a password placeholder appears as `{{key}}`, as does any other placeholder that has
/// no value yet.
pub(super) struct Script {
    /// The calls in order, except that those that run only on request come last.
    pub calls: Vec<Call>,
    values: Values,
}

impl Script {
    pub(super) fn read(
        document: &Document,
        flavour: Flavour,
        values: &Values,
        launch: &Launch,
    ) -> Self {
        let document = &mut document.clone();
        for step in &mut document.steps {
            step.restore_passwords(values);
        }
        let placeholders = Placeholders::new(document, flavour);
        let launch = launch.filled(document, &placeholders, values);
        let mut values = values.clone();
        let mut texts = Values::new();
        for (key, placeholder) in &placeholders.by_key {
            if let Some(value) = placeholders.offer(key).and_then(Offer::made_up_value) {
                values.entry(key.clone()).or_insert(value);
            }
            let value = values.get(key).filter(|_| !placeholder.is_secret).cloned();
            let text = value.unwrap_or_else(|| format!("{{{{{key}}}}}"));
            texts.insert(key.clone(), text);
        }
        let text_of = |slot: &Slot| texts.get(&slot.placeholder.key()).map(String::as_str);

        let mut preview = Preview::with_values().with_scripts(document);
        preview.arguments.clone_from(&launch.arguments);
        let exports = launch.exports(Flavour::Linux);
        let mut calls: Vec<_> = exports
            .flat_map(|line| preview.read(&line, Target::Bash, None))
            .collect();
        for step in &document.steps {
            for command in step.commands.iter().filter(|it| it.runs_on(flavour)) {
                let text = placeholders.without_fetches(command, text_of);
                let answer = command
                    .answers
                    .iter()
                    .filter(|it| !["y", "n", "yes", "no"].contains(&&*it.text.to_lowercase()))
                    .find(|it| it.question.is_empty() || names_secret(&it.question))
                    .map(|it| {
                        placeholders::fill(&it.text, &placeholders.in_answer(&it.text), text_of)
                    })
                    .filter(|text| text.len() <= ANSWER_BYTES_MAX);
                let found = preview.read(&text, command.target, answer).into_iter();
                calls.extend(found.map(|call| Call {
                    is_on_request: step.is_on_request,
                    ..call
                }));
            }
        }
        if document.read_as == Source::BashScript {
            calls.extend(preview.end());
        }
        calls.sort_by_key(|call| call.is_on_request);
        Self { calls, values }
    }

    /// Returns the calls that run by default.
    pub(super) fn selected(&self) -> &[Call] {
        &self.calls[..self.calls.partition_point(|call| !call.is_on_request)]
    }

    pub(super) fn any(&self, test: impl Fn(&Call) -> bool) -> bool {
        self.selected().iter().any(test)
    }

    pub(super) fn filter(&self, test: impl Fn(&Call) -> bool) -> impl Iterator<Item = &Call> {
        self.selected().iter().filter(move |call| test(call))
    }

    /// Returns the selected calls before the first that passes `test`, or all of them if none does.
    pub(super) fn before(&self, test: impl Fn(&Call) -> bool) -> impl Iterator<Item = &Call> {
        self.selected().iter().take_while(move |call| !test(call))
    }

    /// Fills in the passwords in `text`. Returns `None` if part of it isn't known yet.
    pub(super) fn reveal(&self, text: &str) -> Option<String> {
        let text = regex!(r"\{\{([^{}]+)\}\}").replace_all(text, |found: &Captures| {
            self.values.get(&found[1]).map_or(UNKNOWN, String::as_str)
        });
        (!text.contains(UNKNOWN)).then(|| text.into_owned())
    }
}
