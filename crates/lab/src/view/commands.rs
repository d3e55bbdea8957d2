//! The command reference for the HSM tools, generated from the tables that define their commands.

use dojo_base::arguments::CommandSpec;
use dojo_cluster::{
    cloudhsm_cli,
    cloudhsm_cli::{STARTUP_ONLY_OPTIONS, table},
    cmu, kmu,
};

use crate::host::World;

/// Each tool's executable name and display name.
const TOOLS: [(&str, &str); 3] = [
    (cloudhsm_cli::PROGRAM, "CloudHSM CLI"),
    (cmu::PROGRAM, "CMU"),
    (kmu::PROGRAM, "KMU"),
];

/// Returns the display name of an HSM tool, such as `CMU` for `cloudhsm_mgmt_util`. Other program
/// names are returned unchanged.
pub fn tool_name(program: &str) -> &str {
    TOOLS
        .iter()
        .find(|(tool, _)| *tool == program)
        .map_or(program, |(_, name)| name)
}

/// Returns the executable names of the HSM tools on the client instance. KMU is included only if
/// the cluster has keys.
pub fn installed_tools(world: &World) -> Vec<&'static str> {
    TOOLS
        .iter()
        .map(|(program, _)| *program)
        .filter(|program| *program != kmu::PROGRAM || world.cluster.has_keys())
        .filter(|program| world.instance.files.has_program(program))
        .collect()
}

/// One command's entry in the command reference.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommandRow {
    /// The full command name, such as `listUsers` or `user create`.
    pub name: String,
    /// A usage line with the command's name and parameters.
    pub syntax: String,
    /// The short description from the tool's own help.
    pub description: &'static str,
    /// The parameters that need an explanation, as `(syntax, accepted values)` pairs.
    pub params: Vec<(String, String)>,
}

/// Returns the simulated commands in `program` whose syntax or description contains `query`
/// (ignoring case). An unrecognized `program` is treated as CMU.
pub fn commands(program: &str, query: &str) -> Vec<CommandRow> {
    let mut rows = Vec::new();
    match program {
        cloudhsm_cli::PROGRAM => collect_cli_rows(&mut vec![&table::ROOT], &mut rows),
        kmu::PROGRAM => rows.extend(kmu::table::COMMANDS.iter().map(|command| CommandRow {
            name: command.name.to_owned(),
            syntax: command.syntax(),
            description: command.description,
            params: Vec::new(),
        })),
        _ => rows.extend(cmu::COMMANDS.iter().map(|command| cmu_row(command))),
    }

    let query = query.trim().to_ascii_lowercase();
    rows.retain(|row| {
        [&*row.syntax, row.description]
            .iter()
            .any(|text| text.to_ascii_lowercase().contains(&query))
    });
    rows
}

fn cmu_row(command: &cmu::CmuCommand) -> CommandRow {
    let params = command
        .params
        .iter()
        .filter_map(|param| Some((param.syntax.to_owned(), param.help?.to_owned())));
    CommandRow {
        name: command.name.to_owned(),
        syntax: command.syntax(),
        description: command.description,
        params: params.collect(),
    }
}

/// Adds rows for a CloudHSM CLI command and all of its subcommands. `path` leads from the root of
/// the command tree to that command.
fn collect_cli_rows(path: &mut Vec<&'static CommandSpec>, rows: &mut Vec<CommandRow>) {
    let command = path[path.len() - 1];
    if table::is_simulated(&path[1..]) {
        rows.push(cli_row(&path[1..]));
    }
    for subcommand in command.all_subcommands() {
        path.push(subcommand);
        collect_cli_rows(path, rows);
        path.pop();
    }
}

fn cli_row(path: &[&'static CommandSpec]) -> CommandRow {
    let command = path[path.len() - 1];
    let name = path
        .iter()
        .map(|command| command.name)
        .collect::<Vec<_>>()
        .join(" ");

    let mut syntax = name.clone();
    let mut params = Vec::new();
    for option in command.options {
        if STARTUP_ONLY_OPTIONS.contains(&option.name) || option.name == "cluster-id" {
            continue;
        }
        if option.required {
            syntax += &format!(" {option}");
        } else {
            syntax += &format!(" [{option}]");
        }
        if !option.possible_values.is_empty() {
            params.push((option.to_string(), option.possible_values.join(", ")));
        }
    }

    CommandRow {
        name,
        syntax,
        description: command.about,
        params,
    }
}
