//! The AWS CLI: reads a command line, calls the [service](crate::service), and prints the reply
//! (`docs/reference/host.md` 6, `docs/reference/road-from-an-empty-account.md`).
//!
//! A command is [replayed](dojo_base::replay): it asks for files, lines and jobs, and begins again when they have come.

mod arguments;
mod client;
mod configure;
mod failure;
mod home;
mod ingress;
mod options;
mod output;
mod paging;
mod query;
mod scan;
mod shorthand;
mod table;
mod validation;
mod values;

pub use dojo_base::versions::AwsCli as Version;
use dojo_base::{
    SIMULATOR,
    bytes::Bytes,
    clock::LabTime,
    console::Console,
    program::{Event, Waiting},
    replay::{self, Given, Need},
};
pub use home::{Home, VARIABLES, take_variables, variable_argument};
use serde::{Deserialize, Serialize};
pub use values::with_home;

use self::{
    arguments::{Command, Line},
    client::Client,
    failure::Failure,
    options::Options,
    output::Format,
    paging::{Pages, Paginator},
    query::Query,
};
use crate::{
    secret::Salt,
    service::{Account, network::REGION, table::Operation},
};

/// The name under which events speak of this program.
pub const PROGRAM: &str = "aws";

/// Exit status after an interrupt.
const INTERRUPTED: i32 = 130;

/// What the program reaches while it handles one event.
pub struct Context<'a> {
    /// The account, with all of its clusters in their records.
    pub account: &'a mut Account,
    /// Lab time.
    pub clock: &'a mut LabTime,
    /// The Unix time, in seconds, if the program runs on a real computer instead of one in the lab.
    pub real_time: Option<u64>,
    /// Salt of the lab.
    pub salt: &'a Salt,
    /// The version that the machine has.
    pub version: Version,
    /// Whether the account's client instance runs Windows.
    pub has_windows_instance: bool,
    /// The settings of the user.
    pub home: &'a mut Home,
    /// Where errors, notices and events go.
    pub console: &'a mut Console,
}

/// How the program has ended.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct End {
    /// The exit status.
    pub status: i32,
    /// What it prints on standard output.
    pub output: String,
    /// On a terminal that goes through the pager.
    pub is_paged: bool,
}

/// A running AWS CLI.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct AwsCli {
    arguments: Vec<String>,
    given: Vec<Given>,
    wants: Option<Need>,
}

type Replay<'a> = replay::Replay<'a, Given>;
type Stop = replay::Stop<Failure>;

impl AwsCli {
    /// Handles one event. Returns how the program has ended; `None` while it waits.
    pub fn handle(&mut self, event: Event, context: &mut Context) -> Option<End> {
        match event {
            Event::Started(arguments) => self.arguments = arguments,
            Event::Line(line) => self.given.push(Given::Line(line)),
            Event::File(file) => self.given.push(Given::File(file.ok().map(Bytes))),
            Event::Job(output) => self.given.push(Given::Job(output)),
            Event::Interrupt => {
                return Some(End {
                    status: INTERRUPTED,
                    ..End::default()
                });
            }
            Event::EndOfInput => {
                return Some(Failure::other("EOF when reading a line").report("configure", context));
            }
            Event::Time | Event::Bytes(_) | Event::ProgramsEnded(_) => return None,
        }
        let line = arguments::read(&self.arguments, context.version);
        let name = match &line {
            Ok(Line {
                command: Command::Operation(operation, _),
                ..
            }) => operation.command(),
            _ => String::new(),
        };
        let mut file_flaws = Vec::new();
        let outcome = line.map_err(Stop::Ended).and_then(|line| {
            run(
                &line,
                &mut Replay::new(&self.given),
                &mut file_flaws,
                context,
            )
        });
        match outcome {
            Ok(end) => Some(end),
            Err(Stop::Ended(failure)) => {
                let end = failure.report(&name, context);
                for flaw in file_flaws {
                    context.console.notice(flaw);
                }
                Some(end)
            }
            Err(Stop::Waits(need)) => {
                self.wants = Some(need);
                None
            }
        }
    }

    /// Returns what the program waits for.
    pub fn waiting(&self) -> Waiting {
        self.wants.clone().map_or(Waiting::Input, Waiting::from)
    }
}

/// Returns `true` if a command line may look inside a backup, so that a front end can avoid loading backups otherwise.
pub fn may_read_backups(arguments: &[String]) -> bool {
    arguments
        .iter()
        .any(|word| ["create-cluster", "update-custom-key-store"].contains(&word.as_str()))
}

/// Runs a command. `file_flaws` collects notices about its input files, which are shown only if it fails.
fn run(
    line: &Line,
    replay: &mut Replay,
    file_flaws: &mut Vec<String>,
    context: &mut Context,
) -> Result<End, Stop> {
    let profile = context.home.profile(line.global("profile"));
    match &line.command {
        Command::Version => Ok(End {
            output: format!("{}\n", failure::version_text(context.version)),
            ..End::default()
        }),
        Command::Configure(words) => configure::run(words, &profile, replay, context.home),
        Command::Operation(operation, options) => run_operation(
            line, operation, options, &profile, replay, file_flaws, context,
        ),
    }
}

fn run_operation(
    line: &Line,
    operation: &'static Operation,
    options: &Options,
    profile: &str,
    replay: &mut Replay,
    file_flaws: &mut Vec<String>,
    context: &mut Context,
) -> Result<End, Stop> {
    let query = line.global("query").map(Query::new).transpose()?;
    check_profile(profile, context)?;
    let home = &*context.home;
    let output = line
        .global("output")
        .map(str::to_owned)
        .or_else(|| home.setting(profile, "output"));
    let format = line.format(output.as_deref(), context.version)?;
    let region = line
        .global("region")
        .map(str::to_owned)
        .or_else(|| home.region(profile));
    let is_paged = !line.has("no-cli-pager")
        && home
            .setting(profile, "cli_pager")
            .is_none_or(|pager| !pager.is_empty());

    let request = values::request(options, context.version, replay, file_flaws)?;
    let paginator = Paginator::new(operation, options, &request, line.has("no-paginate"))?;
    let mut client = Client::new(operation, region, home.has_key(profile))?;
    if let Some(query) = &query {
        query.check_fields(
            &operation.omitted_fields(context.version.era(), context.has_windows_instance),
        )?;
    }
    let max_items = paginator.as_ref().and_then(|paginator| paginator.max_items);
    if max_items.is_some_and(|count| count <= 0) && context.version != Version::V2_11 {
        context.console.error(
            "warning: Non-positive values for --max-items may result in undefined behavior.\n",
        );
    }

    let mut send = |request: &_| client.send(request, options, replay, context);
    let responses = match paginator {
        Some(paginator) if format == Format::Text => {
            paginator.collect(request, &mut send).map(Pages::separate)
        }
        Some(paginator) => paginator
            .collect(request, &mut send)
            .map(|pages| vec![pages.merged()]),
        None => send(&request).map(|response| vec![response]),
    };
    if !matches!(
        responses,
        Err(Stop::Waits(_) | Stop::Ended(Failure::NotSimulated(_)))
    ) {
        client.finish(responses.is_ok(), context);
    }

    let mut output = String::new();
    for response in responses? {
        let result = match &query {
            Some(query) => query.search(&response),
            None => Ok(response),
        };
        match result {
            Ok(result) => output += &format.print(operation.name, &result),
            Err(Failure::NotSimulated(what)) => {
                return Ok(End {
                    output,
                    ..Failure::NotSimulatedInQuery(what).report(&operation.command(), context)
                });
            }
            // The real program has already printed the earlier pages by now.
            Err(failure) => {
                return Ok(End {
                    output,
                    ..failure.report(&operation.command(), context)
                });
            }
        }
    }
    Ok(End {
        status: 0,
        output,
        is_paged,
    })
}

fn check_profile(profile: &str, context: &mut Context) -> Result<(), Failure> {
    if context.home.has_profile(profile) {
        return Ok(());
    }
    if !context.home.has_learner {
        // The profile may well exist on the user's computer, where the real CLI would succeed.
        context.console.not_simulated(format!(
            "{SIMULATOR} doesn't read the AWS CLI profiles on this computer. To create this profile in the state file, \
             run: hsm-dojo aws configure set region {REGION} --profile {profile}"
        ));
    }
    Err(Failure::other(format!(
        "The config profile ({profile}) could not be found"
    )))
}

impl From<Failure> for Stop {
    fn from(failure: Failure) -> Self {
        Self::Ended(failure)
    }
}
