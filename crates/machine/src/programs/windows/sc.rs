//! The Windows `sc` command, which queries, starts, and stops services.

use dojo_base::reason::Reason;
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    system::services::Service,
};

const ERROR_SERVICE_ALREADY_RUNNING: u16 = 1056;
const ERROR_SERVICE_DOES_NOT_EXIST: u16 = 1060;
const ERROR_SERVICE_NOT_ACTIVE: u16 = 1062;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Sc;

impl SimpleProgram for Sc {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let (command, operands) = match arguments.split_first() {
            Some((command, operands)) => (command.to_ascii_lowercase(), operands),
            None => (String::new(), arguments),
        };
        match (command.as_str(), operands) {
            ("query" | "queryex", []) => {
                let machine = context.machine();
                let output: String = context
                    .services()
                    .filter(|service| machine.running_since(service).is_some())
                    .map(|service| format_status(service, true))
                    .collect();
                context.print(&output);
                0
            }
            ("query" | "start" | "stop", [name]) => control_service(&command, name, context),
            _ => context.report_unsupported(format!("sc {command}").trim_end()),
        }
    }
}

/// Runs `query`, `start`, or `stop` on the named service, and returns the exit status.
fn control_service(command: &str, name: &str, context: &mut ProgramContext) -> i32 {
    let Some(service) = context.service(name) else {
        let api_call = match command {
            "query" => "EnumQueryServicesStatus:OpenService",
            "stop" => "OpenService",
            _ => "StartService: OpenService",
        };
        let message = "The specified service does not exist as an installed service.";
        return fail(api_call, ERROR_SERVICE_DOES_NOT_EXIST, message, context);
    };

    let is_running = context.machine().running_since(service).is_some();
    match command {
        "start" if is_running => {
            let message = "An instance of the service is already running.";
            fail(
                "StartService",
                ERROR_SERVICE_ALREADY_RUNNING,
                message,
                context,
            )
        }
        "stop" if !is_running => {
            let message = "The service has not been started.";
            fail("ControlService", ERROR_SERVICE_NOT_ACTIVE, message, context)
        }
        "query" => {
            context.print(&format_status(service, is_running));
            0
        }
        _ => {
            let start = command == "start";
            context.set_service_running(service, start);
            context.print(&format_status(service, start));
            0
        }
    }
}

/// Prints the error for a failed Windows API call and returns `code` as the exit status.
fn fail(api_call: &str, code: u16, message: &str, context: &mut ProgramContext) -> i32 {
    context.print_error_line(&format!("[SC] {api_call} FAILED {code}:\n\n{message}\n"));
    context.reject("sc", Reason::Service);
    i32::from(code)
}

fn format_status(service: &Service, is_running: bool) -> String {
    let (code, state) = if is_running {
        (4, "RUNNING")
    } else {
        (1, "STOPPED")
    };
    let controls = if is_running {
        format!(
            "{:32}{}\n",
            "", "(STOPPABLE, NOT_PAUSABLE, ACCEPTS_SHUTDOWN)"
        )
    } else {
        String::new()
    };
    format!(
        concat!(
            "\n",
            "SERVICE_NAME: {name} \n",
            "        TYPE               : 10  WIN32_OWN_PROCESS  \n",
            "        STATE              : {code}  {state} \n",
            "{controls}",
            "        WIN32_EXIT_CODE    : 0  (0x0)\n",
            "        SERVICE_EXIT_CODE  : 0  (0x0)\n",
            "        CHECKPOINT         : 0x0\n",
            "        WAIT_HINT          : 0x0\n",
        ),
        name = service.name,
        code = code,
        state = state,
        controls = controls,
    )
}
