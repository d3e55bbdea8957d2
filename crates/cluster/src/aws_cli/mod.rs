//! The AWS CLI: reads a command line, calls the [service](crate::service), and prints the reply
//! (`docs/reference/host.md` 6, `docs/reference/road-from-an-empty-account.md`).
//!
//! A command is [replayed](dojo_base::replay): it asks for files, lines and jobs, and begins again when they have come.

mod arguments;
mod configure;
mod failure;
mod home;
mod output;
mod paging;
mod query;
mod shorthand;
mod table;
mod values;

use dojo_base::{
    SIMULATOR,
    bytes::Bytes,
    clock::LabTime,
    console::Console,
    crypto::JobOutput,
    event::ToolEvent,
    program::{Event, Waiting},
    replay::{self, Need, Recorded},
};
pub use failure::Version;
pub use home::{Home, VARIABLES};
use serde::{Deserialize, Serialize};
use serde_json::Value;
pub use values::with_home;

use self::{
    arguments::{Command, Line},
    failure::Failure,
    query::Query,
};
use crate::{
    secret::Salt,
    service::{
        Account, Call, Request,
        network::REGION,
        table::{Operation, is_region},
    },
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
    /// Salt of the lab.
    pub salt: &'a Salt,
    /// The version that the machine has.
    pub version: Version,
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

/// Something for which the program has waited.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Given {
    Line(String),
    File(Option<Bytes>),
    Job(JobOutput),
}

impl Recorded for Given {
    fn line(&self) -> Option<&str> {
        if let Self::Line(line) = self { Some(line) } else { None }
    }

    fn file(&self) -> Option<Option<&[u8]>> {
        if let Self::File(file) = self { Some(file.as_ref().map(|bytes| &bytes.0[..])) } else { None }
    }

    fn job(&self) -> Option<&JobOutput> {
        if let Self::Job(output) = self { Some(output) } else { None }
    }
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
            Event::Interrupt => return Some(End { status: INTERRUPTED, ..End::default() }),
            Event::EndOfInput => return Some(Failure::other("EOF when reading a line").report("configure", context)),
            Event::Time | Event::Bytes(_) | Event::ProgramsEnded(_) => return None,
        }
        let line = arguments::read(&self.arguments, context.version);
        let name =
            if let Ok(Line { command: Command::Operation(operation, _), .. }) = &line { operation.name } else { "" };
        match line.map_err(Stop::Ended).and_then(|line| run(&line, &mut Replay::new(&self.given), context)) {
            Ok(end) => Some(end),
            Err(Stop::Ended(failure)) => Some(failure.report(name, context)),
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

fn run(line: &Line, replay: &mut Replay, context: &mut Context) -> Result<End, Stop> {
    let profile = context.home.profile(line.global("profile"));
    let printed = |output| End { output, ..End::default() };
    let (operation, given) = match &line.command {
        Command::Version => return Ok(printed(format!("{}\n", context.version.text()))),
        Command::Configure(words) => return configure::run(words, &profile, replay, context.home),
        Command::Operation(operation, given) => (operation, given),
    };
    let query = line.global("query").map(Query::new).transpose()?;
    if !context.home.has_profile(&profile) {
        return Err(Failure::other(format!("The config profile ({profile}) could not be found")).into());
    }
    let setting = |name: &str| line.global(name).map(str::to_owned).or_else(|| context.home.setting(&profile, name));
    let (format, region) = (output::Format::find(setting("output").as_deref(), context.version)?, setting("region"));
    let is_paged =
        !line.has("no-cli-pager") && context.home.setting(&profile, "cli_pager").is_none_or(|pager| !pager.is_empty());
    let request = values::request(given, replay)?;
    let region = region.or_else(|| (operation.service == "sts").then(|| REGION.to_owned())).ok_or(Failure::NoRegion)?;
    let has_key = context.home.has_key(&profile);
    if !has_key && !context.home.has_role {
        return Err(Failure::NoCredentials.into());
    }
    let mut reply = call(operation, &request, &region, !has_key, replay, context)?;
    operation.paged.into_iter().for_each(|list| paging::cut(&mut reply, list, &request));
    let result = match &query {
        Some(query) => query.search(&reply)?,
        None => reply,
    };
    Ok(End { is_paged, ..printed(format.print(&operation.title(), &result)) })
}

fn call(
    operation: &Operation,
    request: &Request,
    region: &str,
    has_role: bool,
    replay: &mut Replay,
    context: &mut Context,
) -> Result<Value, Stop> {
    if !is_region(region) {
        let address = format!("https://{}.{region}.amazonaws.com/", operation.service);
        return Err(Failure::other(format!("Could not connect to the endpoint URL: \"{address}\"")).into());
    }
    let Context { account, clock, salt, console, .. } = context;
    let before = **clock;
    account.settle(before, salt);
    let (job, was_admitted) = (&mut |job| replay.job(job).cloned(), account.admits_learner());
    let answer = (operation.run)(&mut Call { account, clock, salt, region, has_role, request, job });
    if region != REGION && operation.service != "sts" && !operation.name.contains("backup") {
        console.notice(format!("This call went to the Region {region}. The network of this lab is in {REGION}."));
    }
    if was_admitted && !account.admits_learner() {
        console.notice(format!(
            "No security group of the instance lets your own computer in any more. At AWS you would be locked out. \
             {SIMULATOR} still lets you connect."
        ));
    }
    if **clock > before && context.home.has_learner {
        let seconds = (clock.micros() - before.micros()).div_ceil(1_000_000);
        console.notice(format!(
            "A change was under way, so {SIMULATOR} moved lab time on by {seconds} s before this answer."
        ));
    }
    match answer {
        Ok(reply) => {
            console.report(ToolEvent::new("service-answered").with("operation", operation.name));
            Ok(reply)
        }
        Err(replay::Stop::Waits(need)) => Err(Stop::Waits(need)),
        Err(replay::Stop::Ended(error)) => Err(Failure::Service(operation.title(), error).into()),
    }
}

impl From<Failure> for Stop {
    fn from(failure: Failure) -> Self {
        Self::Ended(failure)
    }
}
