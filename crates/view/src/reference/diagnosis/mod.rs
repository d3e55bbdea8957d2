//! Works out which of an error's causes applies in a lab.
//!
//! Each cause in the catalog says which rejections it can explain. Where several causes share a
//! reason, a [`Finding`] from the lab's state decides between them.

mod connection;
mod failure;
mod typing;
mod users;

use dojo_base::{
    event::{Clue, ToolEvent},
    reason::Reason,
};
use dojo_cluster::cloud::Cluster;
use dojo_lab::course::Scene;

use self::failure::Failure;
use super::{Cause, ErrorEntry, errors, errors::Finding};

/// Why a command failed.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Diagnosis {
    /// The error that the command reported.
    pub entry: &'static ErrorEntry,
    /// The one of its causes that applies.
    pub cause: &'static Cause,
    /// The cause and its fix in a sentence or two, with code in backticks.
    pub text: String,
}

/// Explains the failure in one command's `events`. `scene` is the state right after the command.
///
/// If several things failed, this explains the first that it can. Returns `None` if the error
/// speaks for itself, the feature isn't simulated, or the evidence fits no cause. The text comes
/// entirely from the catalog, so it never repeats anything that was typed.
pub fn diagnose(events: &[ToolEvent], scene: &Scene) -> Option<Diagnosis> {
    (0..events.len())
        .filter_map(|index| Failure::at(events, index))
        .take_while(|failure| failure.reason != Reason::NotSimulated)
        .find_map(|failure| explain(&failure, scene))
}

fn explain(failure: &Failure, scene: &Scene) -> Option<Diagnosis> {
    let finding = investigate(failure, scene);
    let (entry, cause) = errors()
        .iter()
        .flat_map(|entry| entry.causes.iter().map(move |cause| (entry, cause)))
        .filter(|(entry, cause)| match finding {
            Some(Finding::InjectedFault) => cause.when == finding,
            _ => failure.fits(entry, cause) && (cause.when.is_none() || cause.when == finding),
        })
        .max_by_key(|(_, cause)| specificity(cause))?;
    let text = format!("{} {}", cause.cause, cause.fix);
    Some(Diagnosis { entry, cause, text })
}

fn specificity(cause: &Cause) -> [bool; 3] {
    [
        cause.when.is_some() || cause.logged.is_some(),
        !cause.commands.is_empty(),
        !cause.programs.is_empty(),
    ]
}

fn investigate(failure: &Failure, scene: &Scene) -> Option<Finding> {
    if failure.has_clue(&Clue::InjectedFault) {
        return Some(Finding::InjectedFault);
    }
    match failure.reason {
        Reason::UserMissing => users::missing(failure, scene.cluster),
        Reason::LoginFailure | Reason::SecondFactorRequired => users::login(failure, scene.cluster),
        Reason::NotPermitted => users::has_preco(scene.cluster).then_some(Finding::NotActivated),
        Reason::UserBusy => users::busy(failure, scene),
        Reason::NoHsm | Reason::ServerUnreachable => connection::unreachable(failure, scene.world),
        Reason::NoDaemon => connection::daemon(scene),
        Reason::ConfigFile if failure.has_clue(&Clue::AddressPlaceholder) => {
            Some(Finding::AddressPlaceholder)
        }
        Reason::NoKey if failure.has_clue(&Clue::HiddenKey) => Some(Finding::HiddenKey),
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
