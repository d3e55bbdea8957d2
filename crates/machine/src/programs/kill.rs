//! `kill`: stops a process by ID. It only affects daemons, and it treats every signal the same.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    system::running,
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Kill;

const USAGE: &str =
    "kill: usage: kill [-s sigspec | -n signum | -sigspec] pid | jobspec ... or kill -l [sigspec]";

impl SimpleProgram for Kill {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let pids: Vec<&String> = arguments
            .iter()
            .filter(|argument| !argument.starts_with('-'))
            .collect();
        if pids.is_empty() {
            context.print_error_line(USAGE);
            return 2;
        }
        if pids.iter().any(|pid| {
            pid.parse()
                .is_ok_and(|id| context.shell_process_ids.contains(&id))
        }) {
            return context.report_unsupported("sending a signal to the shell itself");
        }

        let mut status = 0;
        for pid in pids {
            if let Err(message) = kill_process(pid, context) {
                context.print_shell_error(&format!("kill: {message}"));
                status = 1;
            }
        }
        status
    }
}

fn kill_process(argument: &str, context: &mut ProgramContext) -> Result<(), String> {
    let Ok(pid) = argument.parse::<u32>() else {
        return Err(format!("{argument}: arguments must be process or job IDs"));
    };
    let processes = running::process_table(context);
    let Some(process) = processes.iter().find(|process| process.pid == pid) else {
        return Err(format!("({argument}) - No such process"));
    };
    if context.user != "root" && context.user != process.user {
        return Err(format!("({argument}) - Operation not permitted"));
    }

    let service = context
        .services()
        .find(|service| service.daemon.is_some_and(|daemon| daemon.pid == pid));
    if let Some(service) = service {
        context.set_service_running(service, false);
    }
    Ok(())
}
