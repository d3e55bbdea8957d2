//! `systemctl`: starts and stops services, and tells about them (`docs/reference/host.md` 10).

use dojo_base::clock::LabTime;
use serde::{Deserialize, Serialize};

use crate::{
    Daemon,
    files::{Contents, PathStyle},
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::options::{flag, parse, value},
    system::services::Service,
};

/// `systemctl`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Systemctl;

/// Exit status where there is no such service.
const UNKNOWN: i32 = 5;

impl SimpleProgram for Systemctl {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let known = [
            flag('l', "full"),
            flag('q', "quiet"),
            flag('\0', "no-pager"),
            flag('\u{1}', "now"),
            value('t', "type"),
            flag('a', "all"),
        ];
        let options = match parse(
            "systemctl",
            arguments,
            &known,
            "HMnoprs state failed",
            context,
        ) {
            Ok(options) => options,
            Err(status) => return status,
        };
        match options.operands.split_first() {
            None => context.report_unsupported("systemctl without a command"),
            Some((command, _)) if command == "daemon-reload" => 0,
            Some((command, _)) if command == "list-units" || command == "list-unit-files" => {
                if options.get('t').is_some_and(|kind| kind != "service") {
                    return context.report_unsupported(&format!(
                        "systemctl {command} for unit types other than service"
                    ));
                }
                list(command == "list-units", options.has('a'), context)
            }
            Some((command, [])) if command == "status" || MISSING.contains(&&**command) => {
                context.report_unsupported(&format!("systemctl {command} without a service name"))
            }
            Some((command, [])) if !COMMANDS.contains(&&**command) => unknown(command, context),
            Some((command, [])) => {
                context.error_line("Too few arguments.");
                context.refuse(command, "usage");
                1
            }
            Some((command, names)) => names.iter().fold(0, |status, name| {
                let name = name.strip_suffix(".service").unwrap_or(name);
                status.max(one(command, name, options.has('\u{1}'), context))
            }),
        }
    }
}

/// The commands that need a service.
const COMMANDS: [&str; 8] = [
    "disable",
    "enable",
    "is-active",
    "is-enabled",
    "restart",
    "start",
    "status",
    "stop",
];

/// The commands that only a real `systemctl` has.
const MISSING: [&str; 18] = [
    "cat",
    "daemon-reexec",
    "edit",
    "get-default",
    "is-failed",
    "is-system-running",
    "kill",
    "list-dependencies",
    "list-sockets",
    "list-timers",
    "mask",
    "poweroff",
    "reboot",
    "reload",
    "reset-failed",
    "show",
    "try-restart",
    "unmask",
];

fn unknown(command: &str, context: &mut ProgramContext) -> i32 {
    context.error_line(&format!("Unknown operation '{command}'."));
    1
}

/// Lists the services that are loaded, or the files of all.
fn list(is_loaded: bool, shows_all: bool, context: &mut ProgramContext) -> i32 {
    let services: Vec<&Service> = context.services().collect();
    let (width, mut rows) = (if shows_all { 8 } else { 6 }, Vec::new());
    for service in services {
        let name = format!("{}.service", service.name);
        let runs = context.machine().runs_since(service).is_some();
        let state = if is_enabled(service, context) {
            "enabled"
        } else {
            "disabled"
        };
        if !is_loaded {
            rows.push(format!("{name:<24} {state:<8}"));
        } else if runs || shows_all {
            let (active, now) = if runs {
                ("active", "running")
            } else {
                ("inactive", "dead")
            };
            rows.push(format!(
                "{name:<24} loaded {active:<width$} {now:<7} {}",
                service.title
            ));
        }
    }
    let title = match is_loaded {
        true => format!(
            "{:<24} LOAD   {:<width$} SUB     DESCRIPTION",
            "UNIT", "ACTIVE"
        ),
        false => format!("{:<24} STATE   ", "UNIT FILE"),
    };
    context.line(&format!("{title}\n{}\n", rows.join("\n")));
    let count = rows.len();
    context.line(&match is_loaded {
        true => format!("LOAD   = Reflects whether the unit definition was properly loaded.\nACTIVE = The high-level unit activation state, i.e. generalization of SUB.\nSUB    = The low-level unit activation state, values depend on unit type.\n\n{count} loaded units listed.{}\nTo show all installed unit files use 'systemctl list-unit-files'.", if shows_all { "" } else { " Pass --all to see loaded but inactive units, too." }),
        false => format!("{count} unit files listed."),
    });
    0
}

/// Does what a command asks with one service. Returns the exit status.
fn one(command: &str, name: &str, also_now: bool, context: &mut ProgramContext) -> i32 {
    let service = context.service(name);
    let since = service.and_then(|service| context.machine().runs_since(service));
    match command {
        "start" | "stop" | "restart" | "enable" | "disable" => {}
        "status" => return status(name, service, since, context),
        "is-active" => {
            context.line(match (service, since) {
                (Some(_), Some(_)) => "active",
                (Some(_), None) => "inactive",
                (None, _) => "unknown",
            });
            return if since.is_some() { 0 } else { 3 };
        }
        "is-enabled" => {
            let Some(service) = service else {
                context.error_line(&format!(
                    "Failed to get unit file state for {name}.service: No such file or directory"
                ));
                return 1;
            };
            let is_enabled = is_enabled(service, context);
            context.line(if is_enabled { "enabled" } else { "disabled" });
            return i32::from(!is_enabled);
        }
        _ if MISSING.contains(&command) => {
            return context.report_unsupported(&format!("systemctl {command}"));
        }
        _ => return unknown(command, context),
    }
    let Some(service) = service else {
        context.error_line(&match command {
            "stop" => format!("Failed to stop {name}.service: Unit {name}.service not loaded."),
            "enable" | "disable" => {
                "Failed to execute operation: No such file or directory".to_owned()
            }
            _ => format!("Failed to {command} {name}.service: Unit not found."),
        });
        context.refuse("systemctl", "no-such-service");
        return UNKNOWN;
    };
    if context.user != "root" {
        context.error_line(&format!(
            "Failed to {command} {name}.service: Interactive authentication required.\nSee system logs and 'systemctl status {name}.service' for details."
        ));
        context.refuse("systemctl", "permission-denied");
        return 4;
    }
    if command == "enable" || command == "disable" {
        enable(service, command == "enable", context);
        if !also_now {
            return 0;
        }
    }
    let runs = command != "stop" && command != "disable";
    // A service that runs is not started again.
    if since.is_none() || !runs || command == "restart" {
        context.set_service(service, runs);
    }
    0
}

/// Returns the path of the link that starts a service together with the machine.
fn link(service: &Service) -> String {
    format!(
        "/etc/systemd/system/multi-user.target.wants/{}.service",
        service.name
    )
}

fn is_enabled(service: &Service, context: &ProgramContext) -> bool {
    service.is_of_system()
        || context
            .files()
            .find(&PathStyle::Linux.path(&link(service)), "root")
            .is_ok()
}

fn enable(service: &Service, enables: bool, context: &mut ProgramContext) {
    if is_enabled(service, context) == enables || service.is_of_system() {
        return;
    }
    let (link, now) = (link(service), context.now());
    if enables {
        let unit = Contents::text(format!("[Unit]\nDescription={}\n", service.title));
        context.files_mut().put(&link, unit, "root", 0o644, now);
        let unit = format!("/usr/lib/systemd/system/{}.service", service.name);
        context.error_line(&format!("Created symlink from {link} to {unit}."));
    } else {
        // It is there, or the service would not be enabled.
        let _ = context.files_mut().remove(&PathStyle::Linux.path(&link));
        context.error_line(&format!("Removed symlink {link}."));
    }
}

fn status(
    name: &str,
    service: Option<&Service>,
    since: Option<LabTime>,
    context: &mut ProgramContext,
) -> i32 {
    let Some(service) = service else {
        context.error_line(&format!("Unit {name}.service could not be found."));
        return 4;
    };
    let state = if is_enabled(service, context) {
        "enabled"
    } else {
        "disabled"
    };
    let preset = if service.is_of_system() {
        "enabled"
    } else {
        "disabled"
    };
    context.line(&format!("● {name}.service - {}", service.title));
    context
        .line(&format!("   Loaded: loaded (/usr/lib/systemd/system/{name}.service; {state}; vendor preset: {preset})"));
    let Some(since) = since else {
        context.line("   Active: inactive (dead)");
        return 3;
    };
    let time = since.format("%a %F %T");
    let ago = ago((context.now().micros() - since.micros()) / 1_000_000);
    context.line(&format!(
        "   Active: active (running) since {time} UTC; {ago} ago"
    ));
    if let Some(Daemon {
        program,
        command,
        pid,
        ..
    }) = service.daemon
    {
        context.line(&format!(
            " Main PID: {pid} ({program})\n   CGroup: /system.slice/{name}.service\n           └─{pid} {command}"
        ));
    }
    0
}

/// Returns a span of time as systemd shows it: `4s`, `2min 5s`, `1h 3min`.
fn ago(seconds: u64) -> String {
    match seconds {
        ..60 => format!("{seconds}s"),
        60..3600 => format!("{}min {}s", seconds / 60, seconds % 60),
        _ => format!("{}h {}min", seconds / 3600, seconds / 60 % 60),
    }
}
