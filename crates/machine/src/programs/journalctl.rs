//! `journalctl`: prints the system log (`docs/reference/host.md` §3.6 and 10).
//!
//! The log isn't stored. It's generated from the services that are currently running.

use dojo_base::program::{Event, Outcome};
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run},
    },
    support::options::{flag, parse, value},
};

const HEADER_TIME_FORMAT: &str = "%a %F %T UTC";

/// The `journalctl` program. With `-f`, it runs until it's interrupted but prints no new entries.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Journalctl;

impl Interactive for Journalctl {}

impl Run for Journalctl {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => match print_log(&arguments, context) {
                Ok(true) => Outcome::Running,
                Ok(false) => Outcome::Exited(0),
                Err(status) => Outcome::Exited(status),
            },
            Event::Interrupt => Outcome::Exited(INTERRUPTED),
            Event::EndOfInput => Outcome::Exited(0),
            _ => Outcome::Running,
        }
    }
}

/// Prints the matching log entries. Returns `true` if the program should keep running (`-f`). Fails
/// with the exit status if the options are invalid.
fn print_log(arguments: &[String], context: &mut ProgramContext) -> Result<bool, i32> {
    let supported = [
        flag('f', "follow"),
        flag('e', "pager-end"),
        flag('x', "catalog"),
        flag('r', "reverse"),
        flag('\0', "no-pager"),
        value('u', "unit"),
        value('n', "lines"),
    ];
    let options = parse("journalctl", arguments, &supported, context)?;
    let unit = options
        .get('u')
        .map(|unit| unit.strip_suffix(".service").unwrap_or(unit));

    let machine = context.machine();
    let mut lines = Vec::new();
    for service in context.services() {
        if unit.is_some_and(|unit| service.name != unit) {
            continue;
        }
        let Some(since) = machine.running_since(service) else {
            continue;
        };
        lines.push((since, format!("systemd[1]: Started {}.", service.title)));
        if let Some(daemon) = service.daemon
            && let Some(line) = context.world.service_log(machine.id, service)
        {
            lines.push((since, format!("{}[{}]: {line}", daemon.program, daemon.pid)));
        }
    }

    lines.sort_by_key(|(at, _)| *at);
    let count = options
        .get('n')
        .and_then(|count| count.parse().ok())
        .unwrap_or(lines.len());
    lines.drain(..lines.len().saturating_sub(count));
    if options.has('r') {
        lines.reverse();
    }

    let host = machine.host_name.clone();
    let first = machine.start_time.format(HEADER_TIME_FORMAT);
    let last = context.now().format(HEADER_TIME_FORMAT);
    context.print_line(&format!("-- Logs begin at {first}, end at {last}. --"));
    if lines.is_empty() {
        context.print_line("-- No entries --");
    }
    for (at, line) in lines {
        context.print_line(&format!("{} {host} {line}", at.format("%b %d %T")));
    }
    Ok(options.has('f'))
}
