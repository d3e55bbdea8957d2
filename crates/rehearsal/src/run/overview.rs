//! Reads a whole runbook before any of it runs.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    Document, Source,
    invocation::file_name,
    syntax::{Call, Preview},
};

/// What a runbook does anywhere. If something that it creates is missing, that's a typo or a step
/// out of order.
#[derive(Debug, Default)]
pub(super) struct Overview {
    pub has_keys: bool,
    pub has_cluster: bool,
    /// The names of the users and keys that it creates.
    pub names: BTreeSet<String>,
    pub directories: BTreeSet<String>,
    /// The names of the files that it creates, without their directories.
    pub files: BTreeSet<String>,
    /// The commands in each function that it never calls.
    pub uncalled: BTreeMap<String, Vec<Call>>,
    /// Has the last value that's assigned to each variable.
    pub preview: Preview,
    /// The line of the last command.
    pub last_line: usize,
    /// The line of the last step.
    pub last_step: usize,
}

impl Overview {
    pub(super) fn of(document: &Document) -> Self {
        let mut overview = Self::default();
        let mut with_values = Preview::with_values().with_scripts(document);
        let mut as_written = Preview::default().with_scripts(document);
        for command in document.commands() {
            overview.last_line = command.line;
            as_written.read(&command.text, command.target, None);
            for call in with_values.read(&command.text, command.target, None) {
                overview.has_cluster |= call.is_api("create-cluster");
                overview.has_keys |= call.creates_key();
                if call.creates_key() || call.has_pair("user", "create") || call.has("createUser") {
                    overview.names.extend(call.targets());
                }
                let created = call.created_files().map(|path| file_name(path).to_owned());
                overview.files.extend(created);
                if call.program() == "mkdir" {
                    let names = call.arguments().iter().flat_map(|path| path.split('/'));
                    overview.directories.extend(names.map(str::to_owned));
                }
            }
        }
        if document.read_as == Source::BashScript {
            as_written.end();
        }
        overview.last_step = document.steps.last().map_or(0, |step| step.line);
        overview.uncalled = as_written.uncalled();
        overview.preview = with_values;
        overview
    }
}
