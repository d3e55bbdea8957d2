//! The `hsm-dojo` command, which runs the simulator in a real terminal.
//!
//! It can open the emulated shell, run a single simulated tool for use in scripts, or run a
//! subcommand such as `check`. [`run`] picks one based on the arguments and `argv[0]`, so a link
//! named `cloudhsm-cli` behaves like CloudHSM CLI.
//!
//! - `args` parses the command line and the environment variables, and builds the help.
//! - `aws_link` decides which calls the installed `aws` passes to the real AWS CLI.
//! - `commands` has the subcommands that run once and exit.
//! - `interactive` has the input loops for the shell and the standalone tools.
//! - `serve` is the HTTP endpoint for real AWS clients.
//! - `terminal` reads input and prints output.
//!
//! This crate is only a front end: it passes input to the lab and carries out the effects. The
//! simulator's rules and the tools' output live in other crates. HSM Dojo's own messages go to
//! standard error with an `hsm-dojo:` prefix, so they can't be mistaken for a tool's output.

#![cfg(not(target_arch = "wasm32"))]
#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "the simulator must be deterministic, but a front end needs real files and clocks"
)]

mod args;
mod aws_link;
mod commands;
mod failure;
mod interactive;
mod serve;
mod terminal;

use std::{
    env,
    ffi::{OsStr, OsString},
    fs,
    path::Path,
    process::ExitCode,
    sync::Arc,
};

use dojo_classroom::results;
use dojo_machine::Flavour;
use dojo_store::{
    handle::WorldHandle,
    installation::Installation,
    settings::{Settings, WorldOptions},
};
use dojo_world::Tool;

use crate::{
    args::{
        command_line, environment, help,
        options::{Action, CommandArgs, CommandLine, Subcommand, TOOLS},
    },
    commands::{
        audit, certificate, check, explain, fault, init, lesson, list, rehearse, review,
        run::{guardian, sudo},
        status, users, verify,
    },
    failure::Failure,
    interactive::{configure, daemon, shell, tool},
    terminal::screen::{self, Screen},
};

/// Runs `hsm-dojo` with this process's arguments, prints any error, and returns the exit status.
pub fn run() -> ExitCode {
    let mut args = env::args_os();
    let name = args.next().unwrap_or_default();
    // By default, exceeding the OS's file size limit (`ulimit -f`) kills the process in the middle
    // of a write. With a `SIGXFSZ` handler installed, the write returns an error instead.
    let _ = signal_hook::flag::register(signal_hook::consts::SIGXFSZ, Arc::default());

    match start(&name, args) {
        Ok(status) => ExitCode::from(u8::try_from(status).unwrap_or(1)),
        Err(failure) => {
            if !failure.is_broken_pipe() {
                screen::print_notice(&failure.to_string());
            }
            ExitCode::from(failure.status())
        }
    }
}

fn start(name: &OsStr, args: impl Iterator<Item = OsString>) -> Result<i32, Failure> {
    match Invocation::from_name(name) {
        Invocation::Dojo => {}
        Invocation::Tool(tool) => {
            let settings = link_settings(name)?;
            let mut args = args.collect();
            if let (Tool::Aws, Some(installation)) = (tool, &settings.installation) {
                args = aws_link::forward(installation.aws, args)?;
            }
            return run_tool(tool, settings, &args);
        }
        Invocation::Guardian => return guardian::run(args),
        Invocation::Sudo => {
            let installation = Installation::find(Path::new(name))?;
            let outcome = sudo::run(installation.as_ref(), &args.collect::<Vec<_>>());
            if let Err(Failure::NotSimulated(message)) = &outcome {
                record_unsupported(name, message);
            }
            return outcome;
        }
        Invocation::Daemon => return daemon::run(link_settings(name)?, &args.collect::<Vec<_>>()),
        Invocation::Unsupported(tool) => {
            record_unsupported(name, &format!("HSM Dojo doesn't simulate {tool}."));
            return Err(Failure::NotSimulated(format!(
                "{tool} is a link to hsm-dojo, but HSM Dojo doesn't simulate that tool, so nothing \
                 was run. Simulated tools: {}.",
                TOOLS.map(|entry| entry.program).join(", ")
            )));
        }
    }

    let CommandLine { action, ignored } = command_line::parse(args)?;
    for name in ignored {
        screen::print_notice(&format!(
            "Ignored --{name}, which has no effect on this command."
        ));
    }
    match action {
        Action::Help(topic) => print(&help::help(topic)),
        Action::Version { verbose } => print(&version(verbose)),
        Action::List { json } => print(&if json { list::json() } else { list::text() }),
        Action::Generate(None) => Screen::new().print(&help::man_page()).map(|()| 0),
        Action::Generate(Some(shell)) => Screen::new()
            .print(&command_line::completions(shell))
            .map(|()| 0),
        Action::Tool(tool, world_options, args) => {
            run_tool(tool, Settings::new(world_options, None)?, &args)
        }
        Action::Command(command, command_args) => run_command(command, *command_args),
        Action::Shell(options) => shell::run(options),
    }
}

fn version(verbose: bool) -> String {
    let release = concat!("hsm-dojo ", env!("CARGO_PKG_VERSION"));
    if verbose {
        format!("{release}\nVersion in results: {}\n", results::VERSION)
    } else {
        format!("{release}\n")
    }
}

/// Loads the settings for a tool that was started through the link at `path`.
fn link_settings(path: &OsStr) -> Result<Settings, Failure> {
    let installation = Installation::find(Path::new(path))?;
    Ok(Settings::new(WorldOptions::default(), installation)?)
}

/// Records in the state file that a call through the link at `path` wasn't simulated, so that
/// `hsm-dojo check` can report it.
fn record_unsupported(path: &OsStr, message: &str) {
    let record = || -> Result<(), Failure> {
        let (mut handle, mut lab) = WorldHandle::open(link_settings(path)?, Flavour::default())?;
        Ok(handle.record_unsupported(&mut lab, message)?)
    };
    if let Err(failure) = record() {
        screen::print_notice(&failure.to_string());
    }
}

fn run_tool(tool: Tool, settings: Settings, args: &[OsString]) -> Result<i32, Failure> {
    // The error gives the argument's position instead of its value, which could be a password.
    let decode = |(index, arg): (usize, &OsString)| {
        let invalid = || Failure::Usage(format!("Argument {} isn't valid UTF-8.", index + 1));
        arg.to_str().map(str::to_owned).ok_or_else(invalid)
    };
    let args = args
        .iter()
        .enumerate()
        .map(decode)
        .collect::<Result<Vec<_>, _>>()?;

    match tool {
        Tool::Aws => tool::run(tool, settings, &environment::aws_arguments(args)),
        Tool::Cmu | Tool::Cli | Tool::Kmu => tool::run(tool, settings, &args),
        Tool::Configure | Tool::ConfigureCli | Tool::ConfigurePkcs11 => {
            configure::run(tool, settings, &args)
        }
    }
}

fn run_command(command: Subcommand, command_args: CommandArgs) -> Result<i32, Failure> {
    match command {
        Subcommand::Audit => audit::run(command_args),
        Subcommand::Explain => explain::run(&command_args),
        Subcommand::Fault => fault::run(command_args),
        Subcommand::Review => review::run(command_args),
        Subcommand::Rehearse => rehearse::run(command_args),
        Subcommand::Runbook => commands::runbook::run(&command_args),
        Subcommand::Status => status::run(command_args),
        Subcommand::Users => users::run(command_args),
        Subcommand::Init => init::init(command_args),
        Subcommand::Install => init::install(command_args),
        Subcommand::Run => commands::run::run(command_args),
        Subcommand::Serve => serve::run(command_args),
        Subcommand::Check => check::run(command_args),
        Subcommand::Certificate => certificate::run(command_args),
        Subcommand::Verify => verify::run(command_args),
        Subcommand::Lesson => lesson::run(command_args),
    }
}

fn print(text: &str) -> Result<i32, Failure> {
    Screen::new().print_wrapped(text).map(|()| 0)
}

/// What to run, based on the program name in `argv[0]`.
#[derive(Debug, PartialEq)]
enum Invocation {
    /// The program was invoked directly, as `hsm-dojo` or a renamed copy.
    Dojo,
    /// The program was invoked through a link named after this simulated tool.
    Tool(Tool),
    /// The program was invoked through a link named after the client daemon.
    Daemon,
    /// The program was invoked through the `sudo` link that `hsm-dojo run` creates.
    Sudo,
    /// The program was started by `hsm-dojo run` to supervise its command.
    Guardian,
    /// The program was invoked through a link with an unrecognized name, such as `pkpspeed`. Holds
    /// that name.
    Unsupported(String),
}

impl Invocation {
    fn from_name(name: &OsStr) -> Self {
        let file_name = Path::new(name).file_name();
        let display_name = file_name.unwrap_or_default().to_string_lossy();
        let lowercase = display_name.to_ascii_lowercase();
        let executable = env::current_exe().and_then(fs::canonicalize).ok();
        let stem = lowercase.strip_suffix(".exe").unwrap_or(&lowercase);

        if let Some(entry) = TOOLS.into_iter().find(|entry| entry.program == stem) {
            return Self::Tool(entry.tool);
        }
        match stem {
            daemon::PROGRAM => return Self::Daemon,
            sudo::PROGRAM => return Self::Sudo,
            guardian::PROGRAM => return Self::Guardian,
            _ => {}
        }

        // An unknown name usually means we were run through a link to an unsupported tool. But if
        // it's the executable's own file name, the user has just renamed `hsm-dojo`.
        let is_executable = executable.is_some_and(|path| path.file_name() == file_name);
        if is_executable || stem.is_empty() || stem.starts_with("hsm-dojo") {
            Self::Dojo
        } else {
            Self::Unsupported(display_name.into_owned())
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::*;

    #[test]
    fn program_name_selects_the_tool() {
        let named = |name: &str| Invocation::from_name(OsStr::new(name));
        for name in [
            "cloudhsm_mgmt_util",
            "/opt/cloudhsm/bin/cloudhsm_mgmt_util",
            "./cloudhsm_mgmt_util.exe",
        ] {
            assert_eq!(named(name), Invocation::Tool(Tool::Cmu), "{name}");
        }
        assert_eq!(named("./bin/configure"), Invocation::Tool(Tool::Configure));
        assert_eq!(named("cloudhsm-cli.exe"), Invocation::Tool(Tool::Cli));
        assert_eq!(
            named("./bin/configure-cli"),
            Invocation::Tool(Tool::ConfigureCli)
        );
        for name in [
            "",
            "hsm-dojo",
            "/opt/cloudhsm_mgmt_util/hsm-dojo",
            "hsm-dojo-0.1",
        ] {
            assert_eq!(named(name), Invocation::Dojo, "{name}");
        }
        for name in [
            "/opt/cloudhsm/bin/pkpspeed",
            "cloudhsm_mgmt_util.cfg",
            "configure2",
        ] {
            assert!(matches!(named(name), Invocation::Unsupported(_)), "{name}");
        }
    }
}
