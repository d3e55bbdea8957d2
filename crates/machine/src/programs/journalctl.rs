//! `journalctl`: the log of the system, in which a daemon writes (`docs/reference/host.md` 3.6 and 10).

use dojo_base::{
    clock::LabTime,
    program::{Event, Outcome},
};
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run},
    },
    support::options::{flag, parse, value},
};

/// Options that only the real one has.
const OTHERS: &str = "abcDFgkmMNopqStU all boot disk-usage dmesg list-boots output priority since until user utc \
                      vacuum-size vacuum-time";

/// `journalctl`. With `-f` it waits for more lines, until it is interrupted.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Journalctl;

impl Interactive for Journalctl {}

impl Run for Journalctl {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => match show(&arguments, context) {
                Ok(true) => Outcome::Running,
                Ok(false) => Outcome::Ended(0),
                Err(status) => Outcome::Ended(status),
            },
            Event::Interrupt => Outcome::Ended(INTERRUPTED),
            Event::EndOfInput => Outcome::Ended(0),
            _ => Outcome::Running,
        }
    }
}

/// Shows the lines that the arguments ask for. Returns true if the program waits for more.
fn show(arguments: &[String], context: &mut ProgramContext) -> Result<bool, i32> {
    let known = [
        flag('f', "follow"),
        flag('e', "pager-end"),
        flag('x', "catalog"),
        flag('r', "reverse"),
        flag('\0', "no-pager"),
        value('u', "unit"),
        value('n', "lines"),
    ];
    let options = parse("journalctl", arguments, &known, OTHERS, context)?;
    let unit = options
        .get('u')
        .map(|unit| unit.strip_suffix(".service").unwrap_or(unit).to_owned());
    let machine = context.machine();
    let mut lines = Vec::new();
    for service in context
        .services()
        .filter(|service| unit.as_ref().is_none_or(|unit| service.name == *unit))
    {
        let Some(since) = machine.runs_since(service) else {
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
    let (first, last) = (full(context.machine().began), full(context.now()));
    context.line(&format!("-- Logs begin at {first}, end at {last}. --"));
    if lines.is_empty() {
        context.line("-- No entries --");
    }
    for (at, line) in lines {
        context.line(&format!("{} {host} {line}", at.format("%b %d %T")));
    }
    Ok(options.has('f'))
}

/// Returns a date as the first line of the log has it.
fn full(at: LabTime) -> String {
    at.format("%a %F %T UTC")
}
