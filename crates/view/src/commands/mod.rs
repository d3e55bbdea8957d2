//! The command reference for the HSM tools, the AWS CLI, OpenSSL, and `pkcs11-tool`.

mod aws;
mod openssl;
mod pkcs11_tool;

use dojo_base::{arguments::CommandSpec, clock::Era};
use dojo_cluster::{
    aws_cli,
    cloudhsm_cli::{self, STARTUP_ONLY_OPTIONS, table},
    cmu, kmu,
};
use dojo_machine::Flavour;
use dojo_world::World;

const OPENSSL: &str = "openssl";
const PKCS11_TOOL: &str = "pkcs11-tool";

/// The executable names of the HSM tools.
const HSM_TOOLS: [&str; 3] = [cloudhsm_cli::PROGRAM, cmu::PROGRAM, kmu::PROGRAM];

/// Returns a tool's display name, such as `CMU` for `cloudhsm_mgmt_util`. Other program names are
/// returned unchanged.
pub fn tool_name(program: &str) -> &str {
    match program {
        cloudhsm_cli::PROGRAM => "CloudHSM CLI",
        cmu::PROGRAM => "CMU",
        kmu::PROGRAM => "KMU",
        aws_cli::PROGRAM => "AWS CLI",
        OPENSSL => "OpenSSL",
        _ => program,
    }
}

/// Returns the executable names of the HSM tools on the client instance. KMU is included only if
/// the cluster has keys.
pub fn installed_tools(world: &World) -> Vec<&'static str> {
    HSM_TOOLS
        .into_iter()
        .filter(|program| *program != kmu::PROGRAM || world.cluster.current().has_keys())
        .filter(|program| world.instance.files.has_program(program))
        .collect()
}

/// Returns the executable names of the installed tools that have a command reference, starting with
/// the HSM tools.
pub fn reference_tools(world: &World) -> Vec<&'static str> {
    let mut tools = installed_tools(world);
    tools.push(aws_cli::PROGRAM);
    // OpenSSL is part of the operating system on Linux, but a separate download on Windows.
    let instance = &world.instance;
    if instance.flavour == Flavour::Linux || instance.files.has_program(OPENSSL) {
        tools.push(OPENSSL);
    }
    if instance.files.has_program(PKCS11_TOOL) {
        tools.push(PKCS11_TOOL);
    }
    tools
}

/// One command's entry in the command reference.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommandRow {
    /// The full command name, such as `listUsers` or `user create`.
    pub name: String,
    /// A usage line with the command's name and parameters.
    pub syntax: String,
    /// A short description. For an HSM tool, it comes from the tool's own help.
    pub description: &'static str,
    /// The parameters that need an explanation, as `(syntax, accepted values)` pairs.
    pub params: Vec<(String, String)>,
}

/// Returns the simulated commands in `program` whose syntax or description contains `query`
/// (ignoring case). `era` determines which AWS operations exist. An unrecognized `program` is
/// treated as CMU.
pub fn commands(program: &str, era: Era, query: &str) -> Vec<CommandRow> {
    let mut rows = Vec::new();
    match program {
        cloudhsm_cli::PROGRAM => collect_cli_rows(&mut vec![&table::ROOT], &mut rows),
        kmu::PROGRAM => rows.extend(kmu::table::COMMANDS.iter().map(|command| CommandRow {
            name: command.name.to_owned(),
            syntax: command.syntax(),
            description: command.description,
            params: Vec::new(),
        })),
        aws_cli::PROGRAM => rows.extend(aws::rows(era)),
        OPENSSL => rows.extend(openssl::rows()),
        PKCS11_TOOL => rows.extend(pkcs11_tool::rows()),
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
