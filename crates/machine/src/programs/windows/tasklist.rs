//! The Windows `tasklist` command, which lists a fixed set of system processes and any running
//! daemons.

use serde::{Deserialize, Serialize};

use super::with_commas;
use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::wildcards::matches,
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Tasklist;

/// The processes that are always running, as `(image name, PID, session name, memory in KB)`.
const SYSTEM_PROCESSES: &[(&str, u32, &str, u32)] = &[
    ("System Idle Process", 0, "Services", 8),
    ("System", 4, "Services", 144),
    ("smss.exe", 268, "Services", 1_196),
    ("csrss.exe", 376, "Services", 5_180),
    ("wininit.exe", 452, "Services", 6_744),
    ("services.exe", 588, "Services", 9_312),
    ("lsass.exe", 608, "Services", 15_520),
    ("svchost.exe", 704, "Services", 13_204),
    ("spoolsv.exe", 1_844, "Services", 16_012),
    ("amazon-ssm-agent.exe", 1_972, "Services", 24_336),
    ("explorer.exe", 3_408, "RDP-Tcp#1", 81_936),
    ("cmd.exe", 4_120, "RDP-Tcp#1", 3_960),
];

const DAEMON_MEMORY_KB: u32 = 9_848;

const HEADER: &str = "
Image Name                     PID Session Name        Session#    Mem Usage
========================= ======== ================ =========== ============";

impl SimpleProgram for Tasklist {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let pattern = match arguments {
            [] => "*".to_owned(),
            [switch, filter] if switch.eq_ignore_ascii_case("/fi") => {
                match parse_image_filter(filter) {
                    Some(image) => image,
                    None => return context.report_unsupported("tasklist with this filter"),
                }
            }
            _ => return context.report_unsupported("tasklist with these options"),
        };

        let daemons = context
            .daemons()
            .map(|daemon| (daemon.command, daemon.pid, "Services", DAEMON_MEMORY_KB));
        let rows: Vec<String> = SYSTEM_PROCESSES
            .iter()
            .copied()
            .chain(daemons)
            .filter(|(name, ..)| matches(&pattern, name))
            .map(|(name, pid, session, memory_kb)| {
                let session_id = if session == "Services" { 0 } else { 2 };
                let memory = with_commas(u64::from(memory_kb));
                format!("{name:<25} {pid:>8} {session:<16} {session_id:>11} {memory:>10} K")
            })
            .collect();

        if rows.is_empty() {
            context.print_line("INFO: No tasks are running which match the specified criteria.");
        } else {
            context.print_line(&format!("{HEADER}\n{}", rows.join("\n")));
        }
        0
    }
}

/// Extracts the name from a filter like `imagename eq cmd.exe`. Returns `None` for any other kind
/// of filter.
fn parse_image_filter(filter: &str) -> Option<String> {
    match filter.split_whitespace().collect::<Vec<_>>()[..] {
        [field, operator, name]
            if field.eq_ignore_ascii_case("imagename") && operator.eq_ignore_ascii_case("eq") =>
        {
            Some(name.to_owned())
        }
        _ => None,
    }
}
