//! Assembles runbooks from the files in `static/runbooks/`, which `build.rs` merges.

use std::{collections::BTreeMap, sync::LazyLock};

use dojo_base::saved;
use dojo_machine::Flavour;
use serde::Deserialize;

use super::{
    Entry, Prerequisite, Runbook, RunbookPart, RunbookStep, Terminal, Variable, name,
    practice::Labs, secrets,
};

const GUIDE_URL: &str = "https://docs.aws.amazon.com/cloudhsm/latest/userguide";

static LIBRARY: LazyLock<Library> = LazyLock::new(|| {
    saved::read(include_str!(concat!(env!("OUT_DIR"), "/runbooks.json")))
        .expect("the built-in runbooks should be valid")
});

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Library {
    variables: Vec<Variable>,
    runbooks: BTreeMap<String, Outline>,
    purposes: BTreeMap<String, String>,
    steps: BTreeMap<String, StepSource>,
    unversioned_marks: BTreeMap<String, Vec<String>>,
    practice: Labs,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Outline {
    version: u32,
    /// The ID of the lesson that teaches the procedure, if the runbook isn't named after it.
    lesson: Option<String>,
    /// Replaces the title of the lesson or course.
    title: Option<String>,
    title_on_windows: Option<String>,
    warning: Option<String>,
    prerequisites: Vec<Prerequisite>,
    iam_policy: Option<String>,
    parts: Vec<PartOutline>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PartOutline {
    title: Option<String>,
    only_if: Option<String>,
    /// Whether a reader may start here, in a shell that has none of the earlier values.
    #[serde(default)]
    is_entry_point: bool,
    steps: Vec<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct StepSource {
    title: String,
    guide: Option<String>,
    since: Option<u32>,
    lasts_through: Option<String>,
    irreversible: Option<String>,
    #[serde(default)]
    requires: Vec<String>,
    text: Option<String>,
    #[serde(default)]
    each_owner: bool,
    #[serde(default)]
    run: Vec<Entry>,
    run_on_windows: Option<Vec<Entry>>,
    expect: Option<String>,
    meaning: Option<String>,
    on_failure: Option<String>,
}

pub(super) fn variables() -> &'static [Variable] {
    &LIBRARY.variables
}

pub(super) fn lesson_for_name(name: &str) -> Option<&'static str> {
    LIBRARY.runbooks.get(name)?.lesson.as_deref()
}

pub(super) fn name_for_lesson(id: &str) -> Option<&'static str> {
    let mut names = LIBRARY.runbooks.keys().map(String::as_str);
    names.find(|name| lesson_for_name(name) == Some(id))
}

pub(super) fn practice_labs() -> &'static Labs {
    &LIBRARY.practice
}

/// Returns `None` if there's no such runbook, or if it refers to a step that's missing. The part
/// that begins with the step `entry_point` sets its values again.
pub(super) fn assemble(
    id: &str,
    title: String,
    flavour: Flavour,
    entry_point: Option<&String>,
) -> Option<Runbook> {
    let outline = LIBRARY.runbooks.get(name(id))?;
    let mut writer = StepWriter::new(flavour);
    let mut parts = Vec::new();
    for part in &outline.parts {
        if part.is_entry_point || part.steps.first() == entry_point {
            writer.assigned.clear();
        }
        parts.push(RunbookPart {
            title: part.title.clone(),
            condition: (part.only_if.as_ref()).map(|it| format!("Skip this part unless {it}.")),
            steps: part
                .steps
                .iter()
                .map(|id| writer.step(id))
                .collect::<Option<_>>()?,
        });
    }
    let own_title = match flavour {
        Flavour::Linux => &outline.title,
        Flavour::Windows => &outline.title_on_windows,
    };
    Some(Runbook {
        id: id.to_owned(),
        title: own_title.clone().unwrap_or(title),
        purpose: LIBRARY.purposes.get(name(id))?,
        version: outline.version,
        warning: outline.warning.clone(),
        prerequisites: outline.prerequisites.clone(),
        iam_policy: outline.iam_policy.as_deref(),
        parts,
        flavour,
    })
}

/// Returns a step's entries as if no earlier step had set a variable.
pub(super) fn standalone_entries(step: &RunbookStep, flavour: Flavour) -> Vec<Entry> {
    let mut run = step.entries.clone();
    run.retain(|entry| !matches!(entry, Entry::Variables(_)));
    StepWriter::new(flavour).with_variables(&run)
}

/// Numbers steps in order, and sets each variable where a terminal first needs it.
struct StepWriter {
    flavour: Flavour,
    numbers: BTreeMap<&'static str, usize>,
    terminal: Terminal,
    assigned: Vec<(Terminal, &'static Variable)>,
}

impl StepWriter {
    fn new(flavour: Flavour) -> Self {
        Self {
            flavour,
            numbers: BTreeMap::new(),
            terminal: Terminal::First,
            assigned: Vec::new(),
        }
    }

    fn step(&mut self, id: &'static str) -> Option<RunbookStep> {
        let source = LIBRARY.steps.get(id)?;
        let run = match (&source.run_on_windows, self.flavour) {
            (Some(run), Flavour::Windows) => run,
            _ => &source.run,
        };
        let requires = source
            .requires
            .iter()
            .map(|id| self.numbers.get(id.as_str()).copied())
            .collect::<Option<_>>()?;
        let number = self.numbers.len() + 1;
        self.numbers.insert(id, number);

        Some(RunbookStep {
            id: id.to_owned(),
            number,
            title: source.title.clone(),
            text: source.text.clone(),
            irreversible: source.irreversible.clone(),
            requires,
            secrets: secrets::used_in(run),
            entries: self.with_variables(run),
            expected: source.expect.clone(),
            meaning: source.meaning.clone(),
            on_failure: source.on_failure.clone(),
            guide: source
                .guide
                .as_ref()
                .map(|page| format!("{GUIDE_URL}/{page}.html")),
            is_for_each_owner: source.each_owner,
            lasts_through: source.lasts_through.clone(),
            since: source.since,
            unversioned_fingerprints: LIBRARY.unversioned_marks.get(id).map_or(&[], Vec::as_slice),
        })
    }

    fn with_variables(&mut self, run: &[Entry]) -> Vec<Entry> {
        // A variable with a default is part of the commands, so every step that uses it mentions it.
        let (inserted, assigned): (Vec<_>, Vec<_>) = variables()
            .iter()
            .partition(|variable| variable.default_value().is_some());
        let commands: Vec<_> = run.iter().filter_map(Entry::command).collect();
        let used: Vec<_> = inserted
            .into_iter()
            .filter(|variable| commands.iter().any(|command| variable.is_in(command)))
            .collect();

        let mut entries = Vec::new();
        if !used.is_empty() {
            entries.push(Entry::Variables(used));
        }
        for entry in run {
            if let Entry::Switch(terminal) = entry {
                self.terminal = *terminal;
            }
            let command = entry.command().unwrap_or_default();
            let unset: Vec<_> = assigned
                .iter()
                .copied()
                .filter(|variable| variable.is_in(command))
                .filter(|&variable| !self.assigned.contains(&(self.terminal, variable)))
                .collect();
            if !unset.is_empty() {
                self.assigned
                    .extend(unset.iter().map(|&variable| (self.terminal, variable)));
                entries.push(Entry::Variables(unset));
            }
            entries.push(entry.clone());
        }
        entries
    }
}
