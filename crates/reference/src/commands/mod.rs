//! The command reference: the tools' own tables, plus the examples in `static/commands/`.

mod shell;

use std::{collections::BTreeMap, sync::LazyLock};

use dojo_base::{clock::Era, saved};
use dojo_cluster::{aws_cli, cloudhsm_cli, cmu, kmu};
use dojo_view::CommandRow;
use serde::Deserialize;

/// Each tool, with the prefix that keeps its commands' IDs apart from the other tools'.
const TOOLS: [(&str, &str); 6] = [
    (cloudhsm_cli::PROGRAM, "cli"),
    (cmu::PROGRAM, "cmu"),
    (kmu::PROGRAM, "kmu"),
    (aws_cli::PROGRAM, ""),
    ("openssl", ""),
    ("pkcs11-tool", ""),
];

/// One command in the reference.
#[derive(Debug, PartialEq, Eq)]
pub struct Command {
    /// A stable name, such as `cli-user-create`.
    pub id: String,
    /// The executable name of the tool that the command is listed under.
    pub tool: &'static str,
    /// The syntax and description.
    pub row: CommandRow,
    /// Whether this is a program in the client's directory that starts or configures the tool.
    pub is_setup: bool,
    /// Complete command lines, with made-up values.
    pub examples: &'static [String],
    /// Advice that the tool's help leaves out, with code in backticks.
    pub note: Option<&'static str>,
    /// An example of the file that the command reads, if the learner has to write it.
    pub file: Option<&'static str>,
    pub(super) keywords: &'static [String],
    replaced_by: &'static [String],
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Details {
    examples: Vec<String>,
    keywords: Vec<String>,
    replaced_by: Vec<String>,
    note: Option<String>,
    file: Option<String>,
}

static DETAILS: LazyLock<BTreeMap<String, Details>> = LazyLock::new(|| {
    saved::read(include_str!(concat!(env!("OUT_DIR"), "/commands.json")))
        .expect("the command examples should be valid")
});

impl Command {
    /// Iterates over the CloudHSM CLI commands that replace this one, or the commands it replaces.
    pub fn equivalents(&self) -> impl Iterator<Item = &'static Self> {
        commands(Era::Y2026).iter().filter(|other| {
            self.replaced_by.contains(&other.id) || other.replaced_by.contains(&self.id)
        })
    }

    /// Returns the tool's display name, such as `CMU`.
    pub fn tool_name(&self) -> &'static str {
        match self.tool {
            "pkcs11-tool" if self.is_setup => "PKCS #11",
            tool => dojo_view::tool_name(tool),
        }
    }

    /// Returns the name of the executable that runs the command.
    pub fn program(&self) -> &str {
        match self.row.name.split(' ').next() {
            Some(program) if self.is_setup => program,
            _ => self.tool,
        }
    }
}

/// Returns every simulated command, grouped by tool. `era` determines which AWS operations exist.
pub fn commands(era: Era) -> &'static [Command] {
    static OLD: LazyLock<Vec<Command>> = LazyLock::new(|| collect(Era::Y2023));
    static CURRENT: LazyLock<Vec<Command>> = LazyLock::new(|| collect(Era::Y2026));
    match era {
        Era::Y2023 => &OLD,
        Era::Y2026 => &CURRENT,
    }
}

fn collect(era: Era) -> Vec<Command> {
    let mut all: Vec<Command> = Vec::new();
    for (tool, prefix) in TOOLS {
        let groups = [
            (Vec::from_iter(shell::start_row(tool)), true),
            (dojo_view::commands(tool, era, ""), false),
            (shell::extra_rows(tool), false),
            (shell::configure_rows(tool), true),
        ];
        for (rows, is_setup) in groups {
            let prefix = if is_setup { "" } else { prefix };
            for row in rows {
                let is_same = |other: &&Command| other.tool == tool && other.row.name == row.name;
                let id = slug(&match all.iter().filter(is_same).count() {
                    0 => format!("{prefix} {}", row.name),
                    earlier => format!("{prefix} {} {}", row.name, earlier + 1),
                });
                let details = DETAILS.get(&id);
                all.push(Command {
                    id,
                    tool,
                    row,
                    is_setup,
                    examples: details.map_or(&[], |it| &it.examples),
                    note: details.and_then(|it| it.note.as_deref()),
                    file: details.and_then(|it| it.file.as_deref()),
                    keywords: details.map_or(&[], |it| &it.keywords),
                    replaced_by: details.map_or(&[], |it| &it.replaced_by),
                });
            }
        }
    }
    all
}

/// Turns a name into lowercase words joined by hyphens.
pub(super) fn slug(name: &str) -> String {
    let words = name.split(|c: char| !c.is_ascii_alphanumeric());
    let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
    words.join("-").to_ascii_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_data_files_name_only_commands_that_exist() {
        let replacements = DETAILS.values().flat_map(|it| &it.replaced_by);
        let unknown: Vec<_> = DETAILS
            .keys()
            .chain(replacements)
            .filter(|id| !commands(Era::Y2026).iter().any(|it| it.id == **id))
            .collect();
        assert!(unknown.is_empty(), "{unknown:?}");
    }
}
