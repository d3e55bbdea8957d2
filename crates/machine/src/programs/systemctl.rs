//! `systemctl`: starts, stops, enables, and inspects services (`docs/reference/host.md` §10).

use dojo_base::{clock::LabTime, reason::Reason};
use serde::{Deserialize, Serialize};

use crate::{
    Daemon,
    files::{Contents, PathStyle},
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::options::{flag, parse, value},
    system::services::Service,
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Systemctl;

const EXIT_NOT_RUNNING: i32 = 3;
const EXIT_STATUS_UNKNOWN: i32 = 4;
const EXIT_NO_PERMISSION: i32 = 4;
const EXIT_NOT_INSTALLED: i32 = 5;

/// A placeholder letter for `--now`, which has no short form. The option parser needs a letter to
/// identify each option.
const NOW_OPTION: char = '\u{1}';

impl SimpleProgram for Systemctl {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [
            flag('l', "full"),
            flag('q', "quiet"),
            flag('\0', "no-pager"),
            flag(NOW_OPTION, "now"),
            value('t', "type"),
            flag('a', "all"),
        ];
        let options = match parse("systemctl", arguments, &supported, context) {
            Ok(options) => options,
            Err(status) => return status,
        };
        let Some((command, names)) = options.operands.split_first() else {
            return context.report_unsupported("systemctl without a command");
        };

        match command.as_str() {
            "daemon-reload" => 0,
            "list-units" | "list-unit-files" => {
                if options.get('t').is_some_and(|kind| kind != "service") {
                    return context.report_unsupported(&format!(
                        "systemctl {command} for unit types other than service"
                    ));
                }
                if command == "list-units" {
                    list_units(options.has('a'), context);
                } else {
                    list_unit_files(context);
                }
                0
            }
            command if names.is_empty() => report_missing_service_name(command, context),
            command => {
                let mut status = 0;
                for name in names {
                    let name = name.strip_suffix(".service").unwrap_or(name);
                    status =
                        status.max(run_command(command, name, options.has(NOW_OPTION), context));
                }
                status
            }
        }
    }
}

/// The supported commands that take a service name.
const SERVICE_COMMANDS: [&str; 8] = [
    "disable",
    "enable",
    "is-active",
    "is-enabled",
    "restart",
    "start",
    "status",
    "stop",
];

/// Commands that the real `systemctl` has but the simulator doesn't.
const UNSUPPORTED_COMMANDS: [&str; 18] = [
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

fn report_missing_service_name(command: &str, context: &mut ProgramContext) -> i32 {
    if command == "status" || UNSUPPORTED_COMMANDS.contains(&command) {
        return context.report_unsupported(&format!("systemctl {command} without a service name"));
    }
    if !SERVICE_COMMANDS.contains(&command) {
        return report_unknown_command(command, context);
    }
    context.print_error_line("Too few arguments.");
    context.reject(command, Reason::Usage);
    1
}

fn report_unknown_command(command: &str, context: &mut ProgramContext) -> i32 {
    context.print_error_line(&format!("Unknown operation '{command}'."));
    1
}

fn list_units(shows_all: bool, context: &mut ProgramContext) {
    let width = if shows_all { 8 } else { 6 };
    let mut rows = Vec::new();
    for service in context.services() {
        let (active, sub_state) = if context.machine().running_since(service).is_some() {
            ("active", "running")
        } else if shows_all {
            ("inactive", "dead")
        } else {
            continue;
        };
        let unit = format!("{}.service", service.name);
        rows.push(format!(
            "{unit:<24} loaded {active:<width$} {sub_state:<7} {}",
            service.title
        ));
    }

    let header = format!(
        "{:<24} LOAD   {:<width$} SUB     DESCRIPTION",
        "UNIT", "ACTIVE"
    );
    context.print_line(&format!("{header}\n{}\n", rows.join("\n")));

    let count = rows.len();
    let hint = if shows_all {
        ""
    } else {
        " Pass --all to see loaded but inactive units, too."
    };
    context.print_line(&format!(
        "LOAD   = Reflects whether the unit definition was properly loaded.\n\
         ACTIVE = The high-level unit activation state, i.e. generalization of SUB.\n\
         SUB    = The low-level unit activation state, values depend on unit type.\n\n\
         {count} loaded units listed.{hint}\n\
         To show all installed unit files use 'systemctl list-unit-files'."
    ));
}

fn list_unit_files(context: &mut ProgramContext) {
    let mut rows = Vec::new();
    for service in context.services() {
        let unit = format!("{}.service", service.name);
        let state = enabled_label(is_enabled(service, context));
        rows.push(format!("{unit:<24} {state:<8}"));
    }

    let header = format!("{:<24} STATE   ", "UNIT FILE");
    context.print_line(&format!("{header}\n{}\n", rows.join("\n")));
    context.print_line(&format!("{} unit files listed.", rows.len()));
}

/// Runs `command` on one service and returns the exit status. If `applies_now` is set (`--now`),
/// `enable` also starts the service and `disable` also stops it.
fn run_command(command: &str, name: &str, applies_now: bool, context: &mut ProgramContext) -> i32 {
    let service = context.service(name);
    let started_at = service.and_then(|service| context.machine().running_since(service));
    match command {
        "start" | "stop" | "restart" | "enable" | "disable" => {}
        "status" => return print_status(name, service, started_at, context),
        "is-active" => {
            context.print_line(match (service, started_at) {
                (Some(_), Some(_)) => "active",
                (Some(_), None) => "inactive",
                (None, _) => "unknown",
            });
            return if started_at.is_some() {
                0
            } else {
                EXIT_NOT_RUNNING
            };
        }
        "is-enabled" => {
            let Some(service) = service else {
                context.print_error_line(&format!(
                    "Failed to get unit file state for {name}.service: No such file or directory"
                ));
                return 1;
            };
            let enabled = is_enabled(service, context);
            context.print_line(enabled_label(enabled));
            return i32::from(!enabled);
        }
        _ if UNSUPPORTED_COMMANDS.contains(&command) => {
            return context.report_unsupported(&format!("systemctl {command}"));
        }
        _ => return report_unknown_command(command, context),
    }

    let Some(service) = service else {
        context.print_error_line(&match command {
            "stop" => format!("Failed to stop {name}.service: Unit {name}.service not loaded."),
            "enable" | "disable" => {
                "Failed to execute operation: No such file or directory".to_owned()
            }
            _ => format!("Failed to {command} {name}.service: Unit not found."),
        });
        context.reject("systemctl", Reason::NoSuchService);
        return EXIT_NOT_INSTALLED;
    };
    if context.user != "root" {
        context.print_error_line(&format!(
            "Failed to {command} {name}.service: Interactive authentication required.\n\
             See system logs and 'systemctl status {name}.service' for details."
        ));
        context.reject("systemctl", Reason::PermissionDenied);
        return EXIT_NO_PERMISSION;
    }

    if command == "enable" || command == "disable" {
        set_enabled(service, command == "enable", context);
        if !applies_now {
            return 0;
        }
    }
    let should_run = command != "stop" && command != "disable";
    // Starting a service that's already running has no effect.
    if started_at.is_none() || !should_run || command == "restart" {
        context.set_service_running(service, should_run);
    }
    0
}

/// Returns the path of the symlink that makes a service start at boot. The emulated file system has
/// no symlinks, so a regular file stands in for it.
fn symlink_path(service: &Service) -> String {
    format!(
        "/etc/systemd/system/multi-user.target.wants/{}.service",
        service.name
    )
}

fn is_enabled(service: &Service, context: &ProgramContext) -> bool {
    service.is_system_service()
        || context
            .files()
            .find(&PathStyle::Linux.path(&symlink_path(service)), "root")
            .is_ok()
}

fn enabled_label(enabled: bool) -> &'static str {
    if enabled { "enabled" } else { "disabled" }
}

/// Enables or disables a service by creating or removing its symlink. Does nothing for built-in OS
/// services, which are always enabled.
fn set_enabled(service: &Service, enabled: bool, context: &mut ProgramContext) {
    if is_enabled(service, context) == enabled || service.is_system_service() {
        return;
    }

    let link = symlink_path(service);
    if enabled {
        let now = context.now();
        let contents = Contents::text(format!("[Unit]\nDescription={}\n", service.title));
        context.files_mut().put(&link, contents, "root", 0o644, now);
        let unit_path = format!("/usr/lib/systemd/system/{}.service", service.name);
        context.print_error_line(&format!("Created symlink from {link} to {unit_path}."));
    } else {
        // Ignore the result, because `is_enabled` just confirmed that the link exists.
        let _ = context.files_mut().remove(&PathStyle::Linux.path(&link));
        context.print_error_line(&format!("Removed symlink {link}."));
    }
}

fn print_status(
    name: &str,
    service: Option<&Service>,
    started_at: Option<LabTime>,
    context: &mut ProgramContext,
) -> i32 {
    let Some(service) = service else {
        context.print_error_line(&format!("Unit {name}.service could not be found."));
        return EXIT_STATUS_UNKNOWN;
    };

    let state = enabled_label(is_enabled(service, context));
    let preset = enabled_label(service.is_system_service());
    context.print_line(&format!("● {name}.service - {}", service.title));
    context.print_line(&format!(
        "   Loaded: loaded (/usr/lib/systemd/system/{name}.service; {state}; \
         vendor preset: {preset})"
    ));

    let Some(started_at) = started_at else {
        context.print_line("   Active: inactive (dead)");
        return EXIT_NOT_RUNNING;
    };
    let time = started_at.format("%a %F %T");
    let elapsed = format_elapsed((context.now().micros() - started_at.micros()) / 1_000_000);
    context.print_line(&format!(
        "   Active: active (running) since {time} UTC; {elapsed} ago"
    ));

    if let Some(Daemon {
        program,
        command,
        pid,
        ..
    }) = service.daemon
    {
        context.print_line(&format!(
            " Main PID: {pid} ({program})
   CGroup: /system.slice/{name}.service
           └─{pid} {command}"
        ));
    }
    0
}

/// Formats a duration the way systemd does, such as `4s`, `2min 5s`, or `1h 3min`.
fn format_elapsed(seconds: u64) -> String {
    match seconds {
        ..60 => format!("{seconds}s"),
        60..3600 => format!("{}min {}s", seconds / 60, seconds % 60),
        _ => format!("{}h {}min", seconds / 3600, seconds / 60 % 60),
    }
}
