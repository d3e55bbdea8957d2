//! Summarizes a rehearsal.

pub(crate) mod changes;
mod harm;
mod sections;
mod verdict;

use std::{cell::OnceCell, collections::BTreeMap};

use dojo_base::text::{MASK, escape_bidi, escape_control};
use dojo_lesson::ReviewCheck;
use dojo_world::{
    damage::Damage,
    review::{self, Review},
};
use serde::Serialize;

pub use self::{
    sections::{Item, Section},
    verdict::Tally,
};
use crate::{Finding, Kind, Rehearsal, Status, document::fenced, run::Problem};

/// The result of a whole rehearsal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    /// The document's work was done, and it did no harm.
    Succeeded,
    /// The document is certainly wrong.
    Failed,
    /// The rehearsal can't prove either one.
    Inconclusive,
}

/// One step in a [`Report`]. The field names are JSON keys.
#[derive(Debug, Serialize)]
pub struct StepReport<'a> {
    /// The step's position, counting from 1.
    pub number: usize,
    /// The step's line in the original runbook.
    pub line: usize,
    /// The nearest heading or list item.
    pub title: &'a str,
    /// How the block was treated.
    pub read_as: Kind,
    /// Whether `read_as` is a guess.
    pub guessed: bool,
    /// The step's result.
    pub status: Status,
    /// Why the step can't be undone on a real cluster.
    pub irreversible: Option<&'static str>,
    /// The commands that didn't succeed.
    pub findings: &'a [Finding],
    /// The assumptions behind the result.
    pub notes: Vec<&'a str>,
}

/// What has happened in a rehearsal so far. It has none of the passwords that the user entered.
#[derive(Debug)]
pub struct Report<'a> {
    rehearsal: &'a Rehearsal,
    is_cloudhsm_only: bool,
    accepted: Vec<ReviewCheck>,
    new_findings: OnceCell<Vec<(ReviewCheck, review::Finding)>>,
    damage: OnceCell<Vec<Damage>>,
    /// Every step, in order.
    pub steps: Vec<StepReport<'a>>,
    /// The number of steps with each status that occurs.
    pub totals: BTreeMap<Status, usize>,
}

impl<'a> Report<'a> {
    /// Collects the results.
    pub fn of(rehearsal: &'a Rehearsal) -> Self {
        let mut report = Self {
            rehearsal,
            is_cloudhsm_only: false,
            accepted: Vec::new(),
            new_findings: OnceCell::new(),
            damage: OnceCell::new(),
            steps: Vec::new(),
            totals: BTreeMap::new(),
        };
        let mut records = rehearsal.records();
        for (index, step) in rehearsal.steps().iter().enumerate() {
            let record = records.next();
            let outcome = rehearsal.outcome(index);
            let status = outcome.map_or_default(|it| it.status);
            let mut notes = match step.kind {
                _ if !step.is_guess => Vec::new(),
                Kind::Commands => vec!["Guessed that this block has commands."],
                Kind::Output | Kind::Manual => vec!["Guessed that this block has no commands."],
            };
            if rehearsal.is_corrected(index) {
                notes.push("You edited this step.");
            }
            notes.extend(outcome.iter().flat_map(|it| &it.notes).map(String::as_str));
            *report.totals.entry(status).or_default() += 1;
            report.steps.push(StepReport {
                number: index + 1,
                line: step.line,
                title: &step.title,
                read_as: step.kind,
                guessed: step.is_guess,
                status,
                irreversible: match record.filter(|_| status >= Status::Ran) {
                    Some(record) => record.irreversible.first().map(|(_, reason)| *reason),
                    None => step.irreversible,
                },
                findings: outcome.map_or(&[], |it| &it.findings),
                notes,
            });
        }
        report
    }

    /// Lets the rehearsal succeed even if the lab lacks programs that aren't CloudHSM's.
    #[must_use]
    pub fn cloudhsm_only(self) -> Self {
        Self {
            is_cloudhsm_only: true,
            ..self
        }
    }

    fn problems(&self) -> impl Iterator<Item = &Problem> {
        self.rehearsal.records().flat_map(|record| &record.problems)
    }

    /// Returns a label such as "2 ran" for each status that occurs, worst first.
    pub fn total_labels(&self) -> impl Iterator<Item = (Status, String)> {
        self.totals.iter().rev().map(|(status, count)| {
            (
                *status,
                format!("{count} {}", status.label().to_lowercase()),
            )
        })
    }

    /// Returns the value of each placeholder that has one, by name.
    pub fn values(&self) -> BTreeMap<&str, String> {
        let rehearsal = self.rehearsal;
        rehearsal
            .placeholders(0..rehearsal.position())
            .into_iter()
            .filter_map(|placeholder| {
                let value = match rehearsal.value(placeholder) {
                    Some(value) => rehearsal.mask(value),
                    None => rehearsal.offer(placeholder)?,
                };
                let shown = if placeholder.is_secret { MASK } else { &value };
                Some((placeholder.name.as_str(), shown.to_owned()))
            })
            .collect()
    }

    /// Reviews the cluster as the rehearsal has left it.
    pub fn review(&self) -> Review {
        Review::of(self.rehearsal.lab().world())
    }

    /// Formats the report for the runbook `name`, which started from `preset`.
    pub fn to_markdown(&self, name: &str, preset: &str) -> String {
        let mut blocks = vec![
            format!("# Rehearsal of {}", escape(name)),
            format!("**{}**", escape(&self.verdict().1)),
            format!(
                "Starting point: {preset}. HSM Dojo is a simulator and isn't affiliated with \
                 AWS or any other vendor. A real cluster can behave differently."
            ),
        ];
        for section in self.sections() {
            blocks.push(format!("## {}", section.title));
            for item in section.items {
                blocks.push(format!(
                    "**{}** {}",
                    escape(&item.label),
                    escape(&item.text)
                ));
                let code = [item.command, item.output]
                    .into_iter()
                    .filter(|it| !it.is_empty());
                blocks.extend(code.map(|code| fenced(&escape_bidi(&code), "text")));
            }
        }
        blocks.join("\n\n") + "\n"
    }
}

/// Keeps text from becoming a link, an image, or HTML. Code spans become plain text.
fn escape(text: &str) -> String {
    regex!(r"[\\*_\[\]<>&#~]")
        .replace_all(&escape_bidi(&escape_control(text)), r"\$0")
        .replace('`', "")
}
