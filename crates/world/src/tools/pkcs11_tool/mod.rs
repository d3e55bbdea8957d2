//! OpenSC's `pkcs11-tool`, with the PKCS #11 library as its module (`docs/reference/pkcs11.md`
//! §18).
//!
//! The command is [replayed](dojo_base::replay) whenever it gets a PIN or the output of a job. Each
//! run works on a copy of the clusters, and only the last run's copy is kept.

mod actions;
mod completion;
mod describe;
mod generate;
mod host;
mod invocation;
mod request;
mod signature;

use std::ops::Range;

use dojo_base::{
    completion::Completions,
    console::Prompt,
    crypto::{Job, JobOutput},
    program::{Event, Outcome, Waiting},
    replay::{Need, RecordedResponse, Stop},
};
use dojo_cluster::secret::{self, Salt};
use dojo_machine::{Interactive, PartialCommand, ProgramContext, Run, View};
use serde::{Deserialize, Serialize};

pub(crate) use self::request::password_arguments;
use self::{invocation::Invocation, request::Request};
use super::lab_world;

pub(crate) const PROGRAM: &str = "pkcs11-tool";

/// The exit status of a program that Ctrl-C stopped.
const INTERRUPTED: i32 = 130;

/// A running `pkcs11-tool` process.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Pkcs11Tool {
    arguments: Vec<String>,
    /// Makes this command's random bytes differ from those of every other command.
    seed: u64,
    responses: Vec<RecordedResponse>,
    /// How many pieces of output the earlier runs have already printed.
    printed: usize,
    need: Option<Need>,
}

impl Run for Pkcs11Tool {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => {
                context.world.advance(1);
                self.seed = context.now().micros();
                self.arguments = arguments;
            }
            Event::Line(line) => {
                context.console.print("\n");
                let salt = &lab_world(context.world).salt;
                if let Some((_, password)) = line.split_once(':') {
                    salt.offer(password);
                }
                let pin = redact_pin(salt, &line);
                self.responses.push(RecordedResponse::Line(pin));
            }
            Event::EndOfInput => {
                context.print_error_line("error: util_getpass error\nAborting.");
                return Outcome::Exited(1);
            }
            Event::Job(JobOutput::SearchProgress { next, .. }) => {
                self.need = Some(Need::Job(Job::Search(next)));
                return Outcome::Running;
            }
            Event::Job(output) => self.responses.push(RecordedResponse::Job(output)),
            Event::Interrupt => return Outcome::Exited(INTERRUPTED),
            _ => return Outcome::Running,
        }
        self.run(context)
    }
}

impl Pkcs11Tool {
    fn run(&mut self, context: &mut ProgramContext) -> Outcome {
        let request = match Request::parse(&self.arguments, context) {
            Ok(request) => request,
            Err(status) => return Outcome::Exited(status),
        };
        let mut invocation = Invocation::new(context, self.seed, &self.responses, self.printed);
        let status = match actions::run(&request, &mut invocation) {
            Ok(()) => 0,
            Err(Stop::Ended(status)) => status,
            Err(Stop::Waiting(need)) => {
                self.printed = invocation.printed();
                self.need = Some(need);
                return Outcome::Running;
            }
        };
        invocation.finish();
        Outcome::Exited(status)
    }
}

impl Interactive for Pkcs11Tool {
    fn waiting(&self, _view: View) -> Waiting {
        match self.need.clone() {
            Some(Need::Line(prompt)) => Waiting::Line(Prompt::hidden(prompt)),
            Some(need) => need.into(),
            None => Waiting::Turn,
        }
    }

    fn password_ranges(&self, line: &str, _view: View) -> Vec<Range<usize>> {
        let password = line.find(':').map_or(0, |colon| colon + 1)..line.len();
        vec![password]
    }

    fn line_to_record(&self, line: &str, view: View) -> Option<String> {
        Some(redact_pin(&lab_world(view.world).salt, line))
    }

    fn complete_argument(&self, command: PartialCommand) -> Completions {
        completion::complete(command.arguments)
    }
}

/// Returns text that's safe to save, and that the library treats the same way as `pin`.
fn redact_pin(salt: &Salt, pin: &str) -> String {
    match pin.split_once(':') {
        Some((user, password)) => format!("{user}:{}", secret::stand_in(salt, password)),
        // The library rejects any PIN without a colon before it looks at the rest.
        None => "********".to_owned(),
    }
}
