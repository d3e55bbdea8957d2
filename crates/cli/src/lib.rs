//! The `hsm-dojo` command: the emulated shell in a real terminal, and each tool on its own, as scripts start it.
//!
//! This crate prints effects and reads input. It knows none of the simulator's rules or the tools' output, and its own
//! messages go to standard error with a prefix. [`run`] parses the command line and hands over to `commands` or
//! `interactive`.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "front end"
)]

mod args;
mod commands;
mod failure;
mod interactive;
mod terminal;
mod world;

use std::{
    env,
    ffi::{OsStr, OsString},
    fs,
    path::Path,
    process::ExitCode,
    sync::Arc,
};

use dojo_lab::host::{Flavour, Tool};

use crate::{
    args::{
        command_line, environment, help,
        options::{Action, CommandArgs, Subcommand, TOOLS, WorldOptions},
    },
    commands::{audit, certificate, check, fault, init, lesson, list, users, verify},
    failure::Failure,
    interactive::{configure, shell, tool},
    terminal::{screen, screen::Screen},
    world::{handle::WorldHandle, installation::Installation, settings::Settings},
};

/// Runs the program and returns its exit status.
pub fn run() -> ExitCode {
    let mut args = env::args_os();
    let name = args.next().unwrap_or_default();
    // Without a handler this signal would end the program in the middle of a write. With one, the write fails.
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
    match Name::of(name) {
        Name::Dojo => {}
        Name::Tool(tool) => {
            let settings = Settings::new(
                WorldOptions::default(),
                Installation::find(Path::new(name))?,
            )?;
            return run_tool(tool, settings, &args.collect::<Vec<_>>());
        }
        Name::Other(other) => {
            if let Err(failure) = record_unsupported_link(name, &other) {
                screen::print_notice(&failure.to_string());
            }
            return Err(Failure::NotSimulated(format!(
                "{other} is a link to hsm-dojo, but HSM Dojo doesn't simulate that tool, so nothing was run. \
                 Simulated tools: {}.",
                TOOLS.map(|(.., name)| name).join(", ")
            )));
        }
    }
    match command_line::parse(args)? {
        Action::Help(topic) => print(&help::help(topic)),
        Action::Version => print(&format!("hsm-dojo {}\n", env!("CARGO_PKG_VERSION"))),
        Action::List(json) => print(&if json { list::json() } else { list::text() }),
        Action::Generate(None) => Screen::new().print(&help::man_page()).map(|()| 0),
        Action::Generate(Some(shell)) => Screen::new()
            .print(&command_line::completions(shell))
            .map(|()| 0),
        Action::Tool(tool, world_options, args) => {
            run_tool(tool, Settings::new(world_options, None)?, &args)
        }
        Action::Command(command, command_args) => run_command(command, command_args),
        Action::Shell(options) => shell::run(options),
    }
}

/// Records in the state file, if there is one, that a script ran a tool that isn't simulated.
fn record_unsupported_link(path: &OsStr, tool: &str) -> Result<(), Failure> {
    let settings = Settings::new(
        WorldOptions::default(),
        Installation::find(Path::new(path))?,
    )?;
    let (mut handle, mut lab) = WorldHandle::open(settings, Flavour::default())?;
    handle.update(&mut lab, |lab| {
        let mut world = lab.world().clone();
        world.record_unsupported(&format!("HSM Dojo doesn't simulate {tool}."));
        lab.set_world(world);
        Ok(())
    })
}

fn run_tool(tool: Tool, settings: Settings, args: &[OsString]) -> Result<i32, Failure> {
    // The error names the position and not the argument, which may be a password.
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
        Tool::Configure | Tool::ConfigureCli => configure::run(tool, settings, &args),
    }
}

fn run_command(command: Subcommand, command_args: CommandArgs) -> Result<i32, Failure> {
    match command {
        Subcommand::Audit => audit::run(command_args),
        Subcommand::Fault => fault::run(command_args),
        Subcommand::Users => users::run(command_args),
        Subcommand::Init => init::init(command_args),
        Subcommand::Install => init::install(command_args),
        Subcommand::Check => check::run(command_args),
        Subcommand::Certificate => certificate::run(command_args),
        Subcommand::Verify => verify::run(command_args),
        Subcommand::Lesson => lesson::run(command_args),
    }
}

fn print(text: &str) -> Result<i32, Failure> {
    Screen::new().print_wrapped(text).map(|()| 0)
}

/// What the name under which the program was started asks for.
#[derive(Debug, PartialEq)]
enum Name {
    /// HSM Dojo itself.
    Dojo,
    /// A tool that it stands in for.
    Tool(Tool),
    /// Another program, under this name.
    Other(String),
}

impl Name {
    fn of(name: &OsStr) -> Self {
        let file = Path::new(name)
            .file_name()
            .unwrap_or_default()
            .to_string_lossy()
            .into_owned();
        let lower = file.to_ascii_lowercase();
        let own = env::current_exe().and_then(fs::canonicalize).ok();
        let stem = lower.strip_suffix(".exe").unwrap_or(&lower);
        if let Some((tool, ..)) = TOOLS.into_iter().find(|(.., name)| *name == stem) {
            return Self::Tool(tool);
        }
        match stem {
            // A copy of the program may have any name.
            _ if own.is_some_and(|own| own.file_name() == Path::new(name).file_name()) => {
                Self::Dojo
            }
            _ if stem.is_empty() || stem.starts_with("hsm-dojo") => Self::Dojo,
            _ => Self::Other(file),
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::*;

    #[test]
    fn the_name_of_the_file_selects_the_tool() {
        let named = |name: &str| Name::of(OsStr::new(name));
        for name in [
            "cloudhsm_mgmt_util",
            "/opt/cloudhsm/bin/cloudhsm_mgmt_util",
            "./cloudhsm_mgmt_util.exe",
        ] {
            assert_eq!(named(name), Name::Tool(Tool::Cmu), "{name}");
        }
        assert_eq!(named("./bin/configure"), Name::Tool(Tool::Configure));
        assert_eq!(named("cloudhsm-cli.exe"), Name::Tool(Tool::Cli));
        assert_eq!(named("./bin/configure-cli"), Name::Tool(Tool::ConfigureCli));
        for name in [
            "",
            "hsm-dojo",
            "/opt/cloudhsm_mgmt_util/hsm-dojo",
            "hsm-dojo-0.1",
        ] {
            assert_eq!(named(name), Name::Dojo, "{name}");
        }
        for name in [
            "/opt/cloudhsm/bin/pkpspeed",
            "cloudhsm_mgmt_util.cfg",
            "configure2",
        ] {
            assert!(matches!(named(name), Name::Other(_)), "{name}");
        }
    }
}
