//! `tasklist` of Windows: the programs that run, among them daemons.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::wildcards::matches,
};

/// `tasklist`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Tasklist;

/// Name, number, session and kilobytes of programs that always run.
const ALWAYS: &[(&str, u32, &str, u32)] = &[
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

const TITLE: &str = "
Image Name                     PID Session Name        Session#    Mem Usage
========================= ======== ================ =========== ============";

impl SimpleProgram for Tasklist {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let wanted = match arguments {
            [] => "*".to_owned(),
            [switch, filter] if switch.eq_ignore_ascii_case("/fi") => match image(filter) {
                Some(image) => image,
                None => return context.report_unsupported("tasklist with this filter"),
            },
            _ => return context.report_unsupported("tasklist with these options"),
        };
        let daemons = context
            .daemons()
            .map(|daemon| (daemon.command, daemon.pid, "Services", 9_848));
        let rows: Vec<String> = ALWAYS
            .iter()
            .copied()
            .chain(daemons)
            .filter(|(name, ..)| matches(&wanted, name))
            .map(|(name, number, session, memory)| {
                let memory = super::dir::grouped(u64::from(memory));
                format!(
                    "{name:<25} {number:>8} {session:<16} {:>11} {memory:>10} K",
                    u8::from(session != "Services") * 2
                )
            })
            .collect();
        if rows.is_empty() {
            context.line("INFO: No tasks are running which match the specified criteria.");
        } else {
            context.line(&format!("{TITLE}\n{}", rows.join("\n")));
        }
        0
    }
}

/// Returns the name in a filter such as `imagename eq cmd.exe`.
fn image(filter: &str) -> Option<String> {
    match filter.split_whitespace().collect::<Vec<_>>()[..] {
        [field, operator, name]
            if field.eq_ignore_ascii_case("imagename") && operator.eq_ignore_ascii_case("eq") =>
        {
            Some(name.to_owned())
        }
        _ => None,
    }
}
