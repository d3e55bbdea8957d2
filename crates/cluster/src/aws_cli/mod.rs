//! The AWS CLI: parses a command line, calls the [service](crate::service), and prints the response
//! (`docs/reference/host.md` §6, `docs/reference/cluster-setup.md`).
//!
//! [`AwsCli`] is one run of the `aws` command. The caller passes it events until it returns an
//! [`Exit`]. Each event comes with a [`Context`], which provides the AWS account and the user's
//! settings ([`Home`]). Each operation's options are derived from the service's
//! [operation table](crate::service::table), and the wording of errors depends on the [`Version`].
//!
//! A command never blocks. When it needs a file, a line of input, or a cryptographic job, it stops
//! and is [rerun](dojo_base::replay) from the start once that's available.

mod arguments;
mod client;
mod clues;
mod completion;
mod configure;
mod failure;
mod help;
mod home;
mod ingress;
mod network_change;
mod options;
mod output;
mod paging;
mod query;
mod resource_ids;
mod scan;
mod shorthand;
mod table;
mod tail;
mod validation;
mod values;

pub use completion::complete;
pub use dojo_base::versions::AwsCli as Version;
use dojo_base::{
    SIMULATOR,
    bytes::Bytes,
    clock::LabTime,
    console::Console,
    program::{Event, Waiting},
    record::Operator,
    replay::{self, Need, RecordedResponse},
};
pub use home::{Home, VARIABLES, take_variables, variable_argument};
pub use network_change::NetworkChange;
use serde::{Deserialize, Serialize};
pub use values::expand_home;

use self::{
    arguments::{Command, CommandLine},
    client::Client,
    failure::Failure,
    options::Options,
    output::Format,
    paging::Paginator,
    query::Query,
};
use crate::{
    secret::Salt,
    service::{
        Account,
        table::{FILTER_LOG_EVENTS, Operation},
    },
};

/// The program name that identifies the AWS CLI in tool events.
pub const PROGRAM: &str = "aws";

/// The exit status after Ctrl-C.
const INTERRUPTED: i32 = 130;

/// Everything that the AWS CLI can read or change while it handles an event.
pub struct Context<'a> {
    /// The simulated AWS account that handles the command's requests.
    pub account: &'a mut Account,
    /// The lab's clock, which advances when a request polls a pending AWS operation.
    pub clock: &'a mut LabTime,
    /// The real Unix time in seconds, or `None` if the command is running on an emulated machine.
    pub real_time: Option<u64>,
    /// Who is waiting for AWS. Only a person's poll skips ahead.
    pub operator: Operator,
    /// The lab's salt, used to derive resource IDs and other random values.
    pub salt: &'a Salt,
    /// The installed AWS CLI version, which determines the available options and the wording of
    /// errors.
    pub version: Version,
    /// Whether the account's client instance runs Windows.
    pub has_windows_instance: bool,
    /// The user's AWS CLI settings. `aws configure` updates them in place.
    pub home: &'a mut Home,
    /// The sink for standard error, notices, and events. Standard output is returned in [`Exit`].
    pub console: &'a mut Console,
}

/// The result of a finished `aws` command.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Exit {
    /// The exit status: 0 on success, and usually 252 to 255 for an error.
    pub status: i32,
    /// The text to print on standard output.
    pub output: String,
    /// Whether the output should go through the pager when standard output is a terminal.
    pub is_paged: bool,
}

/// A running `aws` command. It can be serialized while it waits for a line of input, a file, or a
/// cryptographic job.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct AwsCli {
    arguments: Vec<String>,
    /// The lines, files, and job results received so far, which are replayed on each rerun.
    #[serde(rename = "given")]
    responses: Vec<RecordedResponse>,
    #[serde(rename = "wants")]
    waiting_for: Option<Need>,
    /// Set only as the command exits, so it's never saved.
    #[serde(skip)]
    missed_change: Option<NetworkChange>,
}

type Replay<'a> = replay::Replay<'a, RecordedResponse>;
type Stop = replay::Stop<Failure>;

impl AwsCli {
    /// Handles one event. Returns the result once the command has finished, or `None` while it's
    /// still waiting.
    pub fn handle(&mut self, event: Event, context: &mut Context) -> Option<Exit> {
        match event {
            Event::Started(arguments) => self.arguments = arguments,
            Event::Line(line) => self.responses.push(RecordedResponse::Line(line)),
            Event::File(file) => self
                .responses
                .push(RecordedResponse::File(file.ok().map(Bytes))),
            Event::Job(output) => self.responses.push(RecordedResponse::Job(output)),
            Event::Interrupt => {
                return Some(Exit {
                    status: INTERRUPTED,
                    ..Exit::default()
                });
            }
            Event::EndOfInput => {
                let failure = Failure::other("EOF when reading a line");
                return Some(failure.report("configure", context));
            }
            Event::Time | Event::Bytes(_) | Event::ChildrenExited(_) => return None,
        }

        let line = arguments::parse(&self.arguments, context.version);
        let name = match &line {
            Ok(CommandLine {
                command: Command::Operation(operation, _),
                ..
            }) => operation.command(),
            _ => String::new(),
        };
        let mut file_notices = Vec::new();
        let outcome = line.map_err(Stop::Ended).and_then(|line| {
            run(
                &line,
                &mut Replay::new(&self.responses),
                &mut file_notices,
                context,
            )
        });

        match outcome {
            Ok(exit) => Some(exit),
            Err(Stop::Ended(failure)) => {
                if matches!(failure, Failure::NotSimulated(_)) {
                    self.missed_change = NetworkChange::of(&self.arguments);
                }
                let exit = failure.report(&name, context);
                for notice in file_notices {
                    context.console.notice(notice);
                }
                Some(exit)
            }
            Err(Stop::Waiting(need)) => {
                self.waiting_for = Some(need);
                None
            }
        }
    }

    /// Returns what the finished command would have changed on AWS, if it wasn't simulated.
    pub fn missed_change(&self) -> Option<NetworkChange> {
        self.missed_change
    }

    /// Returns what the command needs before it can continue.
    pub fn waiting(&self) -> Waiting {
        self.waiting_for
            .clone()
            .map_or(Waiting::Input, Waiting::from)
    }

    /// Returns `true` while `aws configure` is prompting for the secret access key.
    pub fn asks_for_secret_key(&self) -> bool {
        matches!(self.waiting(), Waiting::Line(prompt) if prompt.text.starts_with(configure::SECRET_KEY_LABEL))
    }
}

/// Returns `true` if a command line might read the contents of a backup. A front end can skip
/// loading backups for any other command.
pub fn may_read_backups(arguments: &[String]) -> bool {
    arguments.iter().any(|word| {
        ["create-cluster", "create-hsm", "update-custom-key-store"].contains(&word.as_str())
    })
}

/// Returns `true` if a command line might need an HSM's whole audit log.
pub fn may_read_old_records(arguments: &[String]) -> bool {
    arguments
        .iter()
        .any(|word| ["logs", "delete-hsm"].contains(&word.as_str()))
}

/// Runs a parsed command line. If an input file has the wrong encoding or format, adds an
/// explanation to `file_notices`. The caller shows those notices only if the command fails.
fn run(
    line: &CommandLine,
    replay: &mut Replay,
    file_notices: &mut Vec<String>,
    context: &mut Context,
) -> Result<Exit, Stop> {
    let profile = context.home.profile(line.global("profile"));
    match &line.command {
        Command::Version => Ok(Exit {
            output: format!("{}\n", failure::version_text(context.version)),
            ..Exit::default()
        }),
        Command::Configure(words) => configure::run(words, &profile, replay, context.home),
        Command::Operation(operation, options) => run_operation(
            line,
            operation,
            options,
            &profile,
            replay,
            file_notices,
            context,
        ),
    }
}

fn run_operation(
    line: &CommandLine,
    operation: &'static Operation,
    options: &Options,
    profile: &str,
    replay: &mut Replay,
    file_notices: &mut Vec<String>,
    context: &mut Context,
) -> Result<Exit, Stop> {
    let query = line.global("query").map(Query::new).transpose()?;
    check_profile(profile, line, context)?;

    let home = &*context.home;
    let format_name = line
        .global("output")
        .map(str::to_owned)
        .or_else(|| home.setting(profile, "output"));
    let format = line.format(format_name.as_deref(), context.version)?;
    let region = line
        .global("region")
        .map(str::to_owned)
        .or_else(|| home.region(profile));
    let is_paged = !line.has("no-cli-pager")
        && home
            .setting(profile, "cli_pager")
            .is_none_or(|pager| !pager.is_empty());

    let request = values::request(options, context.version, replay, file_notices)?;
    if operation.is_tail() {
        let client = Client::new(&FILTER_LOG_EVENTS, region, home.has_key(profile))?;
        return tail::run(request, client, options, replay, context);
    }
    let paginator = Paginator::new(operation, options, &request, line.has("no-paginate"))?;
    let mut client = Client::new(operation, region, home.has_key(profile))?;
    if let Some(query) = &query {
        query.check_fields(&omitted_fields(operation, context))?;
    }
    let max_items = paginator.as_ref().and_then(|paginator| paginator.max_items);
    if max_items.is_some_and(|count| count <= 0) && context.version != Version::V2_11 {
        context.console.print_error(
            "warning: Non-positive values for --max-items may result in undefined behavior.\n",
        );
    }

    let mut send = |request: &_| client.send(request, options, replay, context);
    let responses = match paginator {
        Some(paginator) => paginator.collect(request, &mut send).map(|pages| {
            if format == Format::Text {
                pages.separate()
            } else {
                vec![pages.merged()]
            }
        }),
        None => send(&request).map(|response| vec![response]),
    };
    if !matches!(
        responses,
        Err(Stop::Waiting(_) | Stop::Ended(Failure::NotSimulated(_)))
    ) {
        client.finish(responses.is_ok(), context);
    }
    if let Ok(pages) = &responses
        && let Some(event) = clues::failed_resource(pages, context.account)
    {
        context.console.report(event);
    }

    let mut output = String::new();
    for response in responses? {
        let result = match &query {
            Some(query) => query.search(&response),
            None => Ok(response),
        };
        match result {
            Ok(result) => output += &format.render(operation.name, &result),
            Err(failure) => {
                let failure = match failure {
                    Failure::NotSimulated(feature) => Failure::NotSimulatedInQuery(feature),
                    other => other,
                };
                // Keep the output from earlier pages, since the real AWS CLI prints as it goes.
                return Ok(Exit {
                    output,
                    ..failure.report(&operation.command(), context)
                });
            }
        }
    }
    Ok(Exit {
        status: 0,
        output,
        is_paged,
    })
}

fn omitted_fields(operation: &Operation, context: &Context) -> Vec<Vec<&'static str>> {
    let mut fields = operation.omitted_fields(context.version.era(), context.has_windows_instance);
    let lacks_certificate = context.account.live_records().any(|record| {
        record.cluster.state().is_claimed() && record.reported_certificate().is_none()
    });
    if operation.name == "DescribeClusters" && lacks_certificate {
        fields.push(vec!["Clusters", "Certificates", "ClusterCertificate"]);
    }
    fields
}

fn check_profile(profile: &str, line: &CommandLine, context: &mut Context) -> Result<(), Failure> {
    if context.home.has_profile(profile) {
        return Ok(());
    }
    if context.home.in_lab_shell {
        return Err(Failure::other(format!(
            "The config profile ({profile}) could not be found"
        )));
    }

    // The profile may exist on the user's real computer, in files that also hold credentials.
    let region = line
        .global("region")
        .or(context.home.variable("region"))
        .unwrap_or(context.home.lab_region());
    context.console.notice_once(format!(
        "Using the Region {region} for the profile {profile}, because {SIMULATOR} doesn't read the \
         AWS CLI profiles on this computer. To set the profile's Region, run: hsm-dojo aws \
         configure set region {region} --profile {profile}"
    ));
    Ok(())
}

impl From<Failure> for Stop {
    fn from(failure: Failure) -> Self {
        Self::Ended(failure)
    }
}
