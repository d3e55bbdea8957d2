//! `sc` of Windows: shows services, starts and stops them.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    system::services::Service,
};

/// `sc`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Sc;

impl SimpleProgram for Sc {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let words: Vec<&str> = arguments.iter().map(String::as_str).collect();
        let command = words
            .first()
            .map(|word| word.to_ascii_lowercase())
            .unwrap_or_default();
        match (command.as_str(), &words[words.len().min(1)..]) {
            ("query" | "queryex", []) => {
                let machine = context.machine();
                let running = context
                    .services()
                    .filter(|service| machine.runs_since(service).is_some());
                let shown: Vec<String> = running.map(|service| state(service, true)).collect();
                context.print(&shown.concat());
                0
            }
            ("query" | "start" | "stop", [name]) => match context.service(name) {
                Some(service) => act(&command, service, context),
                None => {
                    let call = if command == "query" {
                        "EnumQueryServicesStatus:OpenService"
                    } else {
                        "StartService: OpenService"
                    };
                    let call = if command == "stop" {
                        "OpenService"
                    } else {
                        call
                    };
                    refuse(
                        call,
                        1060,
                        "The specified service does not exist as an installed service.",
                        context,
                    )
                }
            },
            _ => context.report_unsupported(format!("sc {command}").trim_end()),
        }
    }
}

fn act(command: &str, service: &'static Service, context: &mut ProgramContext) -> i32 {
    let runs = context.machine().runs_since(service).is_some();
    match command {
        "start" if runs => {
            return refuse(
                "StartService",
                1056,
                "An instance of the service is already running.",
                context,
            );
        }
        "stop" if !runs => {
            return refuse(
                "ControlService",
                1062,
                "The service has not been started.",
                context,
            );
        }
        "query" => {
            context.print(&state(service, runs));
            return 0;
        }
        _ => {}
    }
    context.set_service(service, command == "start");
    context.print(&state(service, command == "start"));
    0
}

fn refuse(call: &str, number: u16, words: &str, context: &mut ProgramContext) -> i32 {
    context.error_line(&format!("[SC] {call} FAILED {number}:\n\n{words}\n"));
    context.refuse("sc", "service");
    i32::from(number)
}

fn state(service: &Service, runs: bool) -> String {
    let (number, word, controls) = match runs {
        true => (4, "RUNNING", "(STOPPABLE, NOT_PAUSABLE, ACCEPTS_SHUTDOWN)"),
        false => (1, "STOPPED", ""),
    };
    let controls = if runs {
        format!("{:32}{controls}\n", "")
    } else {
        String::new()
    };
    format!(
        "\nSERVICE_NAME: {} \n        TYPE               : 10  WIN32_OWN_PROCESS  \n        STATE              : {number}  {word} \n{controls}        WIN32_EXIT_CODE    : 0  (0x0)\n        SERVICE_EXIT_CODE  : 0  (0x0)\n        CHECKPOINT         : 0x0\n        WAIT_HINT          : 0x0\n",
        service.name
    )
}
