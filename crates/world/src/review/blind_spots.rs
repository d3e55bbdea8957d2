//! Says why a check that found nothing wrong still can't be reported as passed.

use dojo_cluster::{aws_cli::NetworkChange, cloud::Cluster};
use dojo_lesson::ReviewCheck;

use super::{clients, network::live_record, resilience};
use crate::World;

/// Returns what `check` couldn't see, as the title for a skipped finding.
pub(super) fn find(check: ReviewCheck, world: &World, cluster: &Cluster) -> Option<&'static str> {
    let is_guessed = || {
        live_record(&world.effective_account(), cluster)
            .is_some_and(|record| record.placement.is_placeholder(&world.salt))
    };
    let is_external = || {
        live_record(&world.effective_account(), cluster)
            .is_some_and(|record| record.has_external_client)
    };
    Some(match check {
        ReviewCheck::PrivateSubnets if is_guessed() => {
            "The subnets are known only by ID, so they might be public"
        }
        ReviewCheck::TwoZones | ReviewCheck::SurvivesFailure if is_guessed() => {
            "The subnets are known only by ID, so their Availability Zones are guesses"
        }
        ReviewCheck::SurvivesFailure => resilience::assumption(world, cluster)?,
        ReviewCheck::ClientsConnect | ReviewCheck::ClientKeys => {
            clients::blind_spot(world, cluster)?
        }
        ReviewCheck::PrivateSubnets if has_imported_subnet(world, cluster) => {
            "No subnet assigns public IP addresses, but their route tables weren't imported"
        }
        ReviewCheck::PrivateSubnets if world.unsupported.includes(NetworkChange::Routing) => {
            "A call that wasn't simulated might have made a subnet public"
        }
        ReviewCheck::SecurityGroups if is_guessed() || is_external() => {
            "The cluster's clients and their security groups are outside the simulator"
        }
        ReviewCheck::SecurityGroups if world.unsupported.includes(NetworkChange::Firewall) => {
            "A call that wasn't simulated might have changed a security group"
        }
        ReviewCheck::CaKey
            if world.real_time.is_some() && cluster.custom_trust_anchor().is_some() =>
        {
            "The CA key isn't on the simulated machines, but your real files weren't searched"
        }
        _ => return None,
    })
}

fn has_imported_subnet(world: &World, cluster: &Cluster) -> bool {
    let account = world.effective_account();
    live_record(&account, cluster).is_some_and(|record| {
        account
            .network
            .subnets_of(record)
            .any(|subnet| subnet.is_imported)
    })
}
