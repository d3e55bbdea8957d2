//! Works out which of an error's causes applies in a lab.
//!
//! Each cause in the catalog says which rejections it can explain. Where several causes share a
//! reason, a [`Finding`] from the lab's state decides between them. Without one, they're only
//! possibilities.
//!
//! The lab only remembers the last failure, without saving it, so an explanation can't affect a
//! result or hold up a command.
//!
//! # Adding an error
//!
//! 1. Add a variant to `Reason` in `crates/base/src/reason.rs`, and report it where the command
//!    fails. If a released version reported nothing for that failure, list the variant in
//!    `is_visible_to_lessons` so that verdicts don't change.
//! 2. Add a cause in `static/errors/`, under the entry for the message that a person sees. The
//!    header of `applications.toml` there lists the fields.
//! 3. If the reason has several causes, tell them apart in this module. A tool can attach a `Clue`
//!    to its rejection for anything that the lab's state doesn't show. If several causes tie, or
//!    the winner has no limit and its reason has other causes, the lab lists possibilities instead
//!    of stating a cause.
//! 4. Add commands that trigger the cause to `crates/reference/tests/suite/diagnosis/cases/`, and
//!    run `cargo test -p dojo-reference diagnosis`.

mod choice;
mod connection;
mod failure;
mod key_store;
mod typing;
mod users;

use dojo_base::{
    event::{Clue, ToolEvent},
    reason::Reason,
};
use dojo_cluster::cloud::Cluster;
use dojo_lab::course::Scene;

use self::{choice::choose, failure::Failure};
use super::{Cause, ErrorEntry, errors::Finding};

/// Why a command failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnosis {
    /// The error that the command reported.
    pub entry: &'static ErrorEntry,
    /// The cause that applies, if [`possibilities`](Self::possibilities) is empty. Otherwise, it's
    /// only the first possibility, so don't present it as certain.
    pub cause: &'static Cause,
    /// The whole explanation as one paragraph, with code in backticks.
    pub text: String,
    /// The causes that might apply, if the lab doesn't prove one. It's empty if `cause` is certain.
    pub possibilities: Vec<&'static Cause>,
}

impl Diagnosis {
    /// Introduces the [`possibilities`](Self::possibilities), for a front end that lists them.
    pub const UNCERTAIN: &str = "The lab can't confirm the cause. Here's what to check:";
}

/// Explains the failure in one command's `events`. `scene` is the state right after the command.
///
/// If several things failed, this explains the first that it can. If nothing was rejected, it
/// explains a failed resource that the command showed. Returns `None` if the error speaks for
/// itself, the feature isn't simulated, or the evidence fits no cause. The text comes entirely from
/// the catalog, so it never repeats anything that was typed.
pub fn diagnose(events: &[ToolEvent], scene: &Scene) -> Option<Diagnosis> {
    let mut failures = (0..events.len())
        .filter_map(|index| Failure::at(events, index))
        .peekable();
    if failures.peek().is_none() {
        return events.iter().find_map(|event| match event {
            ToolEvent::FailedResource { state } => explain_state(state, scene),
            _ => None,
        });
    }
    failures
        .take_while(|failure| failure.reason != Reason::NotSimulated)
        .find_map(|failure| explain(&failure, scene))
}

fn explain(failure: &Failure, scene: &Scene) -> Option<Diagnosis> {
    let finding = investigate(failure, scene);
    let fits = |entry: &ErrorEntry, cause: &Cause| match finding {
        Some(Finding::InjectedFault) => cause.when == finding,
        _ => failure.fits(entry, cause) && (cause.when.is_none() || cause.when == finding),
    };
    choose(Some(failure.reason), fits)
}

fn explain_state(state: &str, scene: &Scene) -> Option<Diagnosis> {
    let finding = key_store::obstacle(state, scene.world);
    choose(None, |_, cause| {
        cause.state.as_deref() == Some(state) && (cause.when.is_none() || cause.when == finding)
    })
}

fn investigate(failure: &Failure, scene: &Scene) -> Option<Finding> {
    if failure.has_clue(&Clue::InjectedFault) {
        return Some(Finding::InjectedFault);
    }
    match failure.reason {
        Reason::UserMissing => users::missing(failure, scene.cluster),
        Reason::LoginFailure | Reason::SecondFactorRequired => users::login(failure, scene),
        Reason::NotPermitted => users::has_preco(scene.cluster).then_some(Finding::NotActivated),
        Reason::UserBusy => Some(users::busy(failure, scene)),
        Reason::QuorumMissing => users::too_few_quorum_keys(failure, scene.cluster),
        Reason::NoHsm | Reason::ServerUnreachable | Reason::CallFailed => {
            connection::unreachable(failure, scene)
        }
        Reason::NoRequest => {
            let record = scene.world.account()?.record_of(scene.cluster)?;
            let is_new = !record.has_identity() && !record.is_restored();
            (is_new && scene.cluster.nodes().is_empty()).then_some(Finding::NoCsr)
        }
        Reason::NoDaemon => connection::daemon(scene),
        Reason::ConfigFile if failure.has_clue(&Clue::AddressPlaceholder) => {
            Some(Finding::AddressPlaceholder)
        }
        Reason::NoKey if failure.has_clue(&Clue::HiddenKey) => Some(Finding::HiddenKey),
        Reason::NoKey => Some(Finding::NoMatch),
        Reason::KeyUnavailable => too_few_hsms(scene.cluster),
        Reason::CommandNotFound | Reason::NoSuchFile => typing::not_found(failure.command(), scene),
        Reason::UnknownCommand | Reason::Usage
            if failure.events.contains(&ToolEvent::ShellCommandTyped) =>
        {
            Some(Finding::ShellCommand)
        }
        _ => None,
    }
}

fn too_few_hsms(cluster: &Cluster) -> Option<Finding> {
    let nodes = cluster.nodes();
    let reachable = nodes.iter().filter(|node| node.faults().is_reachable());
    match (nodes.len(), reachable.count()) {
        (1, _) => Some(Finding::OneHsm),
        (_, 1) => Some(Finding::HsmDown),
        _ => None,
    }
}
