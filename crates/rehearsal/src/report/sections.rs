//! Arranges a report for people. The terminal, the web page, and the Markdown file all show this.

use std::collections::BTreeMap;

use dojo_world::review::status_label;
use serde::Serialize;

use super::{Report, changes};
use crate::{
    Status,
    run::{Problem, Subject},
    secrets,
};

/// How many line numbers a sentence lists before it counts the rest.
const LINES_MAX: usize = 8;

const SUGGESTED: &str = "This command is part of a sentence and might not always apply, so it didn't \
    run. To test it, move it to a `shell` block.";

/// A titled list in a report. The field names are JSON keys.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Section {
    /// A stable name, such as `failed` or `changes`.
    pub id: &'static str,
    /// The heading.
    pub title: &'static str,
    /// The list, which is never empty.
    pub items: Vec<Item>,
}

/// An entry in a [`Section`]. The field names are JSON keys, and any but `text` can be empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Item {
    /// A short lead-in, such as `Line 12` or `+`.
    pub label: String,
    /// The command as it's written in the runbook, without its passwords.
    pub command: String,
    /// The part of the output that shows the error.
    pub output: String,
    /// The explanation, with code in backticks.
    pub text: String,
}

fn item(label: impl Into<String>, text: impl Into<String>) -> Item {
    Item {
        label: label.into(),
        text: text.into(),
        ..Item::default()
    }
}

fn line_list(lines: &[usize]) -> String {
    let shown: Vec<_> = lines.iter().take(LINES_MAX).map(usize::to_string).collect();
    match lines.len() {
        1 => format!("line {}", shown[0]),
        ..=LINES_MAX => format!("lines {}", shown.join(", ")),
        count => format!("lines {}, and {} more", shown.join(", "), count - LINES_MAX),
    }
}

fn section_of(problem: &Problem) -> &'static str {
    match (problem.finding.status, problem.subject) {
        (Status::Failed, _) => "failed",
        (_, Subject::UnreadLine) => "unread",
        (_, Subject::MissingProgram) => "unrelated",
        _ => "untested",
    }
}

impl Report<'_> {
    /// Returns everything that follows the verdict, most important first. This starts the clients in
    /// a copy of the lab, so it's slower than the other methods.
    pub fn sections(&self) -> Vec<Section> {
        let problems = |id, title| (id, title, self.problem_items(id));
        let before = self.rehearsal.starting_world();
        let after = &self.rehearsal.final_world();
        let masked = |label, text: &str| item(label, self.rehearsal.mask(text));
        let changes = changes::between(before, after);
        let changes = changes.iter().map(|(sign, text)| masked(*sign, text));
        let damage = self.damage().iter().map(|it| masked("!", it.description()));
        let records = self.rehearsal.records();
        let irreversible = records.flat_map(|record| record.irreversible.iter().copied());
        let findings = self.new_findings().iter().map(|(_, it)| {
            let text = format!("{}. {}", it.title, it.fix);
            masked(status_label(it.status), &text)
        });
        [
            problems("failed", "Failed"),
            problems("unread", "Not read"),
            problems("untested", "Not tested"),
            problems("unrelated", "Other programs that weren't tested"),
            (
                "not-run",
                "Checked only for spelling",
                self.unrun_commands(),
            ),
            ("warnings", "Warnings", self.warnings()),
            ("changes", "Changes", changes.collect()),
            ("damage", "Lost or exposed", damage.collect()),
            ("irreversible", "Can't be undone", merge(irreversible)),
            ("review", "New review findings", findings.collect()),
            ("assumptions", "Assumptions", self.assumptions()),
        ]
        .into_iter()
        .filter(|(_, _, items)| !items.is_empty())
        .map(|(id, title, items)| Section { id, title, items })
        .collect()
    }

    /// Lists a section's problems by line. Two share an item only if neither has an error to show.
    fn problem_items(&self, section: &str) -> Vec<Item> {
        let mut problems: Vec<_> = self
            .problems()
            .filter(|it| section_of(it) == section)
            .collect();
        problems.sort_by_key(|it| it.finding.line);
        let mut groups = Vec::<(&Problem, Vec<usize>)>::new();
        let mut by_error = BTreeMap::new();
        for problem in problems {
            let finding = &problem.finding;
            let is_specific = !finding.output.is_empty() || ["failed", "unread"].contains(&section);
            let details = is_specific.then_some((&problem.command, &finding.output));
            let index = *(by_error.entry((&finding.explanation, details))).or_insert(groups.len());
            match groups.get_mut(index) {
                Some((_, lines)) if lines.last() == Some(&finding.line) => {}
                Some((_, lines)) => lines.push(finding.line),
                None => groups.push((problem, vec![finding.line])),
            }
        }
        let describe = |(problem, lines): (&Problem, Vec<usize>)| {
            let mut item = item(format!("Line {}", lines[0]), &problem.finding.explanation);
            if lines.len() > 1 {
                item.text += &format!(" The same goes for {}.", line_list(&lines[1..]));
            }
            // A later step can show that something in an earlier one is a password.
            if section != "unrelated" {
                item.command = self.rehearsal.mask(&problem.command);
                item.output = self.rehearsal.mask(&problem.finding.output);
            }
            item
        };
        groups.into_iter().map(describe).collect()
    }

    pub(super) fn unrun_commands(&self) -> Vec<Item> {
        let all = self.rehearsal.records().flat_map(|record| &record.unrun);
        // Each call to a function lists the same commands.
        let mut distinct: BTreeMap<_, _> = all.collect();
        for problem in self.problems() {
            distinct.remove(&(problem.finding.line, problem.command.clone()));
        }
        let items = distinct.into_iter().map(|((line, command), reason)| Item {
            command: self.rehearsal.mask(command),
            ..item(format!("Line {line}"), *reason)
        });
        items.collect()
    }

    pub(super) fn warnings(&self) -> Vec<Item> {
        let warnings = self.rehearsal.records().flat_map(|record| &record.warnings);
        let mut items = merge(warnings.map(|(line, text)| (*line, text.as_str())));
        for step in self.rehearsal.steps() {
            let passed_over = step
                .suggestions
                .iter()
                .filter(|(_, code)| !step.code.contains(code));
            items.extend(passed_over.map(|(line, code)| Item {
                command: self.rehearsal.mask(&secrets::mask_written(code)),
                ..item(format!("Line {line}"), SUGGESTED)
            }));
        }
        items
    }

    fn assumptions(&self) -> Vec<Item> {
        let mut items = Vec::new();
        for it in self.rehearsal.assumptions() {
            let text = format!("{} (`{}={}`)", it.text, it.name, it.value);
            items.push(item("Start", self.rehearsal.mask(&text)));
        }
        for (name, value) in self.values() {
            items.push(item("Value", format!("{name}: {value}")));
        }
        let mut notes = Vec::new();
        for (step, record) in self.steps.iter().zip(self.rehearsal.records()) {
            let is_listed = |note: &&&str| {
                step.status >= Status::Ran && !record.warnings.values().any(|it| it == *note)
            };
            notes.extend(
                step.notes
                    .iter()
                    .filter(is_listed)
                    .map(|note| (step.line, *note)),
            );
        }
        items.extend(merge(notes.into_iter()));
        items
    }
}

/// Lists each distinct remark once, at the first line that it applies to.
fn merge<'a>(remarks: impl Iterator<Item = (usize, &'a str)>) -> Vec<Item> {
    let mut lines = BTreeMap::<_, Vec<_>>::new();
    for (line, text) in remarks {
        let lines = lines.entry(text).or_default();
        lines.extend((lines.last() != Some(&line)).then_some(line));
    }
    let mut remarks: Vec<_> = lines.into_iter().collect();
    remarks.sort_by_key(|(_, lines)| lines[0]);
    remarks
        .into_iter()
        .map(|(text, lines)| {
            let mut item = item(format!("Line {}", lines[0]), text);
            if lines.len() > 1 {
                item.text += &format!(" Also {}.", line_list(&lines[1..]));
            }
            item
        })
        .collect()
}
