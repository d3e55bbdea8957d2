//! `net` of Windows: starts and stops services (`docs/reference/host.md` 14.3).

use serde::{Deserialize, Serialize};

use crate::kernel::{context::ProgramContext, run::SimpleProgram};

/// `net`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Net;

const SYNTAX: &str = "The syntax of this command is:\n\nNET\n    [ ACCOUNTS | COMPUTER | CONFIG | CONTINUE | FILE | GROUP | HELP |\n      HELPMSG | LOCALGROUP | PAUSE | SESSION | SHARE | START |\n      STATISTICS | STOP | TIME | USE | USER | VIEW ]\n";

impl SimpleProgram for Net {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let words: Vec<&str> = arguments.iter().map(String::as_str).collect();
        let command = words
            .first()
            .map(|word| word.to_ascii_lowercase())
            .unwrap_or_default();
        match (command.as_str(), &words[words.len().min(1)..]) {
            ("start", []) => list(context),
            ("start", name) => change(&name.join(" "), true, context),
            ("stop", name) if !name.is_empty() => change(&name.join(" "), false, context),
            ("" | "stop", _) => {
                context.error_line(SYNTAX);
                1
            }
            (other, _) => context.report_unsupported(&format!("net {other}")),
        }
    }
}

fn list(context: &mut ProgramContext) -> i32 {
    let machine = context.machine();
    let running = context
        .services()
        .filter(|service| machine.runs_since(service).is_some());
    let titles: Vec<String> = running
        .map(|service| format!("   {}", service.title))
        .collect();
    context.line(&format!(
        "These Windows services are started:\n\n{}\n\nThe command completed successfully.\n",
        titles.join("\n")
    ));
    0
}

/// Starts or stops a service.
fn change(name: &str, starts: bool, context: &mut ProgramContext) -> i32 {
    let machine = context.machine();
    let Some(service) = context.service(name) else {
        return refuse("The service name is invalid.", 2185, context);
    };
    let title = service.title;
    match (machine.runs_since(service).is_some(), starts) {
        (true, true) => {
            return refuse(
                "The requested service has already been started.",
                2182,
                context,
            );
        }
        (false, false) => {
            return refuse(
                &format!("The {title} service is not started."),
                3521,
                context,
            );
        }
        _ => {}
    }
    context.set_service(service, starts);
    let (doing, done) = if starts {
        ("starting", "started")
    } else {
        ("stopping", "stopped")
    };
    context.line(&format!(
        "The {title} service is {doing}.\nThe {title} service was {done} successfully.\n"
    ));
    0
}

fn refuse(words: &str, number: u16, context: &mut ProgramContext) -> i32 {
    context.error_line(&format!(
        "{words}\n\nMore help is available by typing NET HELPMSG {number}.\n"
    ));
    context.refuse("net", "service");
    2
}
