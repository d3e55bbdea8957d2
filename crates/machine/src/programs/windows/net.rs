//! The Windows `net start` and `net stop` commands, which list, start, and stop services
//! (`docs/reference/host.md` §14.3).

use dojo_base::reason::Reason;
use serde::{Deserialize, Serialize};

use crate::kernel::{context::ProgramContext, run::SimpleProgram};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Net;

const SYNTAX: &str = "The syntax of this command is:

NET
    [ ACCOUNTS | COMPUTER | CONFIG | CONTINUE | FILE | GROUP | HELP |
      HELPMSG | LOCALGROUP | PAUSE | SESSION | SHARE | START |
      STATISTICS | STOP | TIME | USE | USER | VIEW ]
";

impl SimpleProgram for Net {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let (command, operands) = match arguments.split_first() {
            Some((command, operands)) => (command.to_ascii_lowercase(), operands),
            None => (String::new(), arguments),
        };
        match (command.as_str(), operands) {
            ("start", []) => list_running(context),
            ("start", name) => set_running(&name.join(" "), true, context),
            ("stop", name) if !name.is_empty() => set_running(&name.join(" "), false, context),
            ("" | "stop", _) => {
                context.print_error_line(SYNTAX);
                1
            }
            (other, _) => context.report_unsupported(&format!("net {other}")),
        }
    }
}

fn list_running(context: &mut ProgramContext) -> i32 {
    let machine = context.machine();
    let running = context
        .services()
        .filter(|service| machine.running_since(service).is_some());
    let titles: Vec<String> = running
        .map(|service| format!("   {}", service.title))
        .collect();
    context.print_line(&format!(
        "These Windows services are started:\n\n{}\n\nThe command completed successfully.\n",
        titles.join("\n")
    ));
    0
}

/// Starts or stops the named service and returns the exit status.
fn set_running(name: &str, start: bool, context: &mut ProgramContext) -> i32 {
    let Some(service) = context.service(name) else {
        return fail("The service name is invalid.", 2185, context);
    };
    let title = service.title;
    let is_running = context.machine().running_since(service).is_some();
    if start && is_running {
        return fail(
            "The requested service has already been started.",
            2182,
            context,
        );
    }
    if !start && !is_running {
        return fail(
            &format!("The {title} service is not started."),
            3521,
            context,
        );
    }

    context.set_service_running(service, start);
    let (pending, done) = if start {
        ("starting", "started")
    } else {
        ("stopping", "stopped")
    };
    context.print_line(&format!(
        "The {title} service is {pending}.\nThe {title} service was {done} successfully.\n"
    ));
    0
}

/// Prints an error, followed by a suggestion to run `NET HELPMSG` with `help_number`. Returns the
/// exit status.
fn fail(message: &str, help_number: u16, context: &mut ProgramContext) -> i32 {
    context.print_error_line(&format!(
        "{message}\n\nMore help is available by typing NET HELPMSG {help_number}.\n"
    ));
    context.reject("net", Reason::Service);
    2
}
