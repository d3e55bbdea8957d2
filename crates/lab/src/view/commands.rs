//! The tools for HSMs, and their commands from their own tables.

use dojo_base::arguments::{CommandSpec, Opt};
use dojo_cluster::{
    cloudhsm_cli,
    cloudhsm_cli::{OPTIONS_LATER, table},
    cmu, kmu,
};

use crate::host::World;

/// The tools by the names of their programs, each with its usual name.
const TOOLS: [(&str, &str); 3] = [
    (cloudhsm_cli::PROGRAM, "CloudHSM CLI"),
    (cmu::PROGRAM, "CMU"),
    (kmu::PROGRAM, "KMU"),
];

/// Returns the usual name of a program: that of a tool for HSMs is shorter than the name of its file.
pub fn tool_name(program: &str) -> &str {
    TOOLS
        .iter()
        .find(|(tool, _)| *tool == program)
        .map_or(program, |(_, name)| name)
}

/// Returns the tools that are installed on the client instance, by the names of their programs. KMU counts
/// once there are keys.
pub fn installed_tools(world: &World) -> Vec<&'static str> {
    let tools = &TOOLS[..if world.cluster.has_keys() {
        TOOLS.len()
    } else {
        2
    }];
    tools
        .iter()
        .map(|(program, _)| *program)
        .filter(|program| world.instance.files.has_program(program))
        .collect()
}

/// A command of a tool.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommandRow {
    /// Its name, which may have several words.
    pub name: String,
    /// Its name and its parameters.
    pub syntax: String,
    /// What it does.
    pub about: &'static str,
    /// Parameters with what can be typed for them.
    pub params: Vec<(String, String)>,
}

/// Returns the commands of a tool that HSM Dojo has, if their syntax or their description contains `find`.
pub fn commands(program: &str, find: &str) -> Vec<CommandRow> {
    let mut rows = Vec::new();
    match program {
        cloudhsm_cli::PROGRAM => collect(&mut vec![&table::ROOT], &mut rows),
        kmu::PROGRAM => rows.extend(kmu::table::COMMANDS.iter().map(|command| CommandRow {
            name: command.name.to_owned(),
            syntax: command.syntax(),
            about: command.description,
            params: Vec::new(),
        })),
        _ => rows.extend(cmu::COMMANDS.iter().map(|command| of_cmu(command))),
    }
    let find = find.trim().to_ascii_lowercase();
    rows.retain(|row| {
        [&*row.syntax, row.about]
            .iter()
            .any(|text| text.to_ascii_lowercase().contains(&find))
    });
    rows
}

fn of_cmu(command: &cmu::CmuCommand) -> CommandRow {
    let params = command
        .params
        .iter()
        .filter_map(|param| Some((param.syntax.to_owned(), param.help?.to_owned())));
    CommandRow {
        name: command.name.to_owned(),
        syntax: command.syntax(),
        about: command.description,
        params: params.collect(),
    }
}

/// Adds the command at the end of a path that begins with the tool, and all below it.
fn collect(path: &mut Vec<&'static CommandSpec>, rows: &mut Vec<CommandRow>) {
    let command = path[path.len() - 1];
    if table::is_simulated(&path[1..]) {
        rows.push(of_cli(&path[1..]));
    }
    for sub in command.all_commands() {
        path.push(sub);
        collect(path, rows);
        path.pop();
    }
}

fn of_cli(path: &[&'static CommandSpec]) -> CommandRow {
    let command = path[path.len() - 1];
    let name = path
        .iter()
        .map(|command| command.name)
        .collect::<Vec<_>>()
        .join(" ");
    let options = command
        .options
        .iter()
        .filter(|option| !OPTIONS_LATER.contains(&option.name) && option.name != "cluster-id");
    let form = |option: &Opt| {
        if option.required {
            format!(" {option}")
        } else {
            format!(" [{option}]")
        }
    };
    let choices = options.clone().filter(|option| !option.possible.is_empty());
    CommandRow {
        syntax: options.fold(name.clone(), |line, option| line + &form(option)),
        name,
        about: command.about,
        params: choices
            .map(|option| (option.to_string(), option.possible.join(", ")))
            .collect(),
    }
}
