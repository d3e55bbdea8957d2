//! `kill`: ends a program by its number. The only one that a learner can end in this way is a daemon.

use serde::{Deserialize, Serialize};

use crate::{
    Daemon,
    kernel::{context::ProgramContext, run::SimpleProgram},
    system::running,
};

/// `kill`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Kill;

const USAGE: &str =
    "kill: usage: kill [-s sigspec | -n signum | -sigspec] pid | jobspec ... or kill -l [sigspec]";

impl SimpleProgram for Kill {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let numbers: Vec<&String> = arguments
            .iter()
            .filter(|word| !word.starts_with('-'))
            .collect();
        if numbers.is_empty() {
            context.error_line(USAGE);
            return 2;
        }
        let mut status = 0;
        for written in numbers {
            let rows = running::rows(context);
            let found = written
                .parse()
                .ok()
                .map(|number: u32| rows.iter().find(|row| row.number == number));
            let may_end = |row: &running::Row| context.user == "root" || context.user == row.user;
            let complaint = match found {
                None => format!("{written}: arguments must be process or job IDs"),
                Some(None) => format!("({written}) - No such process"),
                Some(Some(row)) if !may_end(row) => {
                    format!("({written}) - Operation not permitted")
                }
                Some(Some(row)) => {
                    let is_meant = |daemon: Daemon| daemon.pid == row.number;
                    if let Some(service) = context
                        .services()
                        .find(|service| service.daemon.is_some_and(is_meant))
                    {
                        context.set_service(service, false);
                    }
                    continue;
                }
            };
            context.complain(&format!("kill: {complaint}"));
            status = 1;
        }
        status
    }
}
