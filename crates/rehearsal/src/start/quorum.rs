//! Infers the quorum policy that a runbook takes for granted.

use dojo_cluster::{
    cloudhsm_cli::{Affects, table},
    hsm::Service,
};
use dojo_world::World;

use super::{
    choices::{Decisions, Guess},
    script::{Call, Script},
};

const APPROVALS: u32 = 2;

/// Returns the service that `call` names, either with `--service` or at `position` as CMU does.
fn service(call: &Call, position: usize) -> Option<Service> {
    match call.option("--service") {
        Some("user") => Some(Service::Users),
        Some("quorum") => Some(Service::Quorum),
        Some("cluster") => Some(Service::Cluster),
        Some(_) => None,
        None => Service::from_number(call.words.get(position)?.parse().ok()?),
    }
}

fn requests_token(call: &Call) -> bool {
    call.has("getToken") || (call.has("quorum") && call.is_cli(&table::GENERATE_TOKEN))
}

fn sets_quorum(call: &Call) -> bool {
    call.has("setMValue") || call.is_cli(&table::SET_QUORUM_VALUE)
}

/// Returns the service whose quorum, if there were one, would have to approve `call`.
fn approving_service(call: &Call) -> Option<Service> {
    let changes_user = call.has_any(&["createUser", "deleteUser", "changePswd"])
        || call.affects(&[Affects::Password, Affects::User]);
    if call.tool.is_none() || call.has("--help") {
        None
    } else if sets_quorum(call) {
        Some(Service::Quorum)
    } else if call.affects(&[Affects::Clients]) && !call.mentions_any(&["list-", "get-"]) {
        Some(Service::Cluster)
    } else {
        changes_user.then_some(Service::Users)
    }
}

pub(super) fn assume(world: &mut World, script: &Script, decisions: &mut Decisions) {
    let requests = script.calls.iter().filter(|call| requests_token(call));
    let mut services: Vec<_> = requests.filter_map(|call| service(call, 3)).collect();
    services.sort_by_key(|it| it.number());
    services.dedup();
    services.retain(|needed| {
        // A token for the quorum service is how a runbook changes a policy that already exists.
        !script
            .before(|call| *needed == Service::Quorum && requests_token(call))
            .any(|call| sets_quorum(call) && service(call, 1) == Some(*needed))
    });
    let texts = [
        "The cluster has a quorum, so the runbook's changes need two approvals.",
        "The cluster has no quorum, so no change needs approvals.",
    ];
    let mut affected: Vec<_> = script
        .selected()
        .iter()
        .filter_map(approving_service)
        .collect();
    // A preset can have a quorum of its own.
    affected.retain(|it| world.hsms_mut().all(|hsm| hsm.m_value(*it) <= 1));
    let inferred = (!services.is_empty() || !affected.is_empty()).then_some(!services.is_empty());
    if decisions.either("quorum", inferred, texts) {
        if services.is_empty() {
            services = affected;
        }
        services.extend(services.is_empty().then_some(Service::Users));
        for hsm in world.hsms_mut() {
            for &service in &services {
                hsm.require_approvals(service, hsm.m_value(service).max(APPROVALS));
            }
        }
        decisions.guesses.insert("quorum".into(), Guess::Invented);
    } else if decisions.chosen("quorum").is_none()
        && !script.any(|call| sets_quorum(call) || call.mentions("-quorum-value"))
        && script.any(|call| requests_token(call) || call.has("--approval"))
    {
        decisions.guesses.insert("quorum".into(), Guess::Doubtful);
    }
}
