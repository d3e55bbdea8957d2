//! `nc -z`: tests whether a port can be reached, in the words of Ncat 7.50 (`docs/reference/lifecycle.md` 8.3).

use dojo_base::{
    clock::LabTime,
    program::{Event, Outcome, Waiting},
};
use serde::{Deserialize, Serialize};

use crate::{
    Port,
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run, View},
    },
    support::{
        duration::{in_micros, seconds},
        options::{flag, parse, value},
    },
};

/// Options that only the real one has.
const OTHERS: &str = "6UCceGgmhdoxipslktuV listen udp ssl exec sh-exec keep-open idle-timeout source send-only recv-only \
                      proxy help version";

/// Microseconds after which a connection is given up, unless `-w` names another time.
const PATIENCE: u64 = 10_000_000;

/// `nc`, while it waits for an address that does not answer.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Nc {
    until: LabTime,
    is_verbose: bool,
}

impl Interactive for Nc {
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Time(self.until)
    }
}

impl Run for Nc {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => self
                .start(&arguments, context)
                .unwrap_or_else(Outcome::Ended),
            Event::Interrupt => Outcome::Ended(INTERRUPTED),
            Event::Time if context.now() >= self.until => {
                self.tell("Connection timed out.", context);
                Outcome::Ended(1)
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
        let known = [
            flag('z', ""),
            flag('v', "verbose"),
            flag('n', "nodns"),
            flag('4', ""),
            value('w', "wait"),
        ];
        let options = parse("nc", arguments, &known, OTHERS, context)?;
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
        let patience = match options
            .get('w')
            .map(|time| seconds(time).filter(|seconds| *seconds > 0))
        {
            None => PATIENCE,
            Some(Some(seconds)) => in_micros(seconds),
            Some(None) => {
                return Err(quit(
                    "Invalid -w timeout (must be greater than 0).",
                    context,
                ));
            }
        };
        self.is_verbose = options.has('v');
        self.tell("Version 7.50 ( https://nmap.org/ncat )", context);
        if host.parse::<std::net::Ipv4Addr>().is_err() && host != "localhost" {
            return Err(quit(
                &format!("Could not resolve hostname \"{host}\": Name or service not known."),
                context,
            ));
        }
        let is_own =
            ["localhost", "127.0.0.1", &context.machine().address].contains(&host.as_str());
        let found = match (is_own, port) {
            (true, 22) => Port::Open,
            (true, _) => Port::Closed,
            (false, 22) if *host == context.world.machine(crate::MachineId::Instance).address => {
                Port::Open
            }
            (false, _) => context.world.port(context.machine, host, port),
        };
        match found {
            Port::Open => {
                self.tell(&format!("Connected to {host}:{port}."), context);
                self.tell("0 bytes sent, 0 bytes received in 0.01 seconds.", context);
                Ok(Outcome::Ended(0))
            }
            Port::Closed => {
                self.tell("Connection refused.", context);
                Ok(Outcome::Ended(1))
            }
            Port::Silent => {
                self.until = context.now().plus_micros(patience);
                Ok(Outcome::Running)
            }
        }
    }

    fn tell(&self, words: &str, context: &mut ProgramContext) {
        if self.is_verbose {
            context.error_line(&format!("Ncat: {words}"));
        }
    }
}

/// Says why no connection is tried, and returns the exit status.
fn quit(why: &str, context: &mut ProgramContext) -> i32 {
    context.error_line(&format!("Ncat: {why} QUITTING."));
    2
}
