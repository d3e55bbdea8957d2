//! `nc -z`: tests whether a port is reachable. The output matches Ncat 7.50
//! (`docs/reference/lifecycle.md` §8.3).

use dojo_base::{
    clock::LabTime,
    event::ToolEvent,
    program::{Event, Outcome, Waiting},
};
use serde::{Deserialize, Serialize};

use crate::{
    MachineId, Port,
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run, View},
    },
    support::{
        duration::{parse_seconds, seconds_to_micros},
        options::{flag, parse, value},
    },
};

const DEFAULT_TIMEOUT_MICROS: u64 = 10_000_000;

const SSH_PORT: u16 = 22;

/// A running `nc` process. If the host doesn't respond, the process waits until `deadline` and then
/// fails with a timeout.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Nc {
    #[serde(rename = "until")]
    deadline: LabTime,
    is_verbose: bool,
}

impl Interactive for Nc {
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Time(self.deadline)
    }
}

impl Run for Nc {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => self
                .start(&arguments, context)
                .unwrap_or_else(Outcome::Exited),
            Event::Interrupt => Outcome::Exited(INTERRUPTED),
            Event::Time if context.now() >= self.deadline => {
                self.log_verbose("Connection timed out.", context);
                Outcome::Exited(1)
            }
            _ => Outcome::Running,
        }
    }
}

impl Nc {
    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Outcome, i32> {
        let supported = [
            flag('z', ""),
            flag('v', "verbose"),
            flag('n', "nodns"),
            flag('4', ""),
            value('w', "wait"),
        ];
        let options = parse("nc", arguments, &supported, context)?;
        if !options.has('z') {
            return Err(context.report_unsupported("nc without -z"));
        }
        let [host, port] = &options.operands[..] else {
            return Err(
                context.report_unsupported("nc -z with anything other than one host and one port")
            );
        };
        let Ok(port) = port.parse::<u16>() else {
            return Err(quit(&format!("Invalid port number \"{port}\"."), context));
        };
        let timeout_micros = match options.get('w').map(parse_seconds) {
            None => DEFAULT_TIMEOUT_MICROS,
            Some(Some(timeout)) if timeout > 0 => seconds_to_micros(timeout),
            Some(_) => {
                return Err(quit(
                    "Invalid -w timeout (must be greater than 0).",
                    context,
                ));
            }
        };

        self.is_verbose = options.has('v');
        self.log_verbose("Version 7.50 ( https://nmap.org/ncat )", context);
        if host.parse::<std::net::Ipv4Addr>().is_err() && host != "localhost" {
            return Err(quit(
                &format!("Could not resolve hostname \"{host}\": Name or service not known."),
                context,
            ));
        }

        let is_local =
            ["localhost", "127.0.0.1", &context.machine().address].contains(&host.as_str());
        let is_instance = *host == context.world.machine(MachineId::Instance).address;
        let state = if port == SSH_PORT && (is_local || is_instance) {
            Port::Open
        } else if is_local {
            Port::Closed
        } else {
            context.world.port(context.machine, host, port)
        };
        match state {
            Port::Open => {
                context.console.report(ToolEvent::PortReached {
                    address: host.clone(),
                    port,
                });
                self.log_verbose(&format!("Connected to {host}:{port}."), context);
                self.log_verbose("0 bytes sent, 0 bytes received in 0.01 seconds.", context);
                Ok(Outcome::Exited(0))
            }
            Port::Closed => {
                self.log_verbose("Connection refused.", context);
                Ok(Outcome::Exited(1))
            }
            Port::Silent => {
                self.deadline = context.now().plus_micros(timeout_micros);
                Ok(Outcome::Running)
            }
        }
    }

    fn log_verbose(&self, message: &str, context: &mut ProgramContext) {
        if self.is_verbose {
            context.print_error_line(&format!("Ncat: {message}"));
        }
    }
}

fn quit(message: &str, context: &mut ProgramContext) -> i32 {
    context.print_error_line(&format!("Ncat: {message} QUITTING."));
    2
}
