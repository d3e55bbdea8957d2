//! Skips a check whose result depends on something that the simulator never saw.

use dojo_cluster::{aws_cli::NetworkChange, cloud::Cluster};
use dojo_lesson::{ReviewCheck, ReviewStatus};

use super::{Finding, clients, network::live_record, resilience};
use crate::{Basis, Import, World};

/// Replaces `finding` with a skipped one if it depends on something that `check` couldn't see.
pub(super) fn apply(
    mut finding: Finding,
    check: ReviewCheck,
    world: &World,
    cluster: &Cluster,
) -> Finding {
    if finding.status == ReviewStatus::Passed
        && let Some(reason) = find(check, world, cluster)
    {
        finding = Finding::not_applicable(reason);
    }
    let Some(import) = &world.import else {
        return finding;
    };
    let Some(basis) = basis_of(check, import) else {
        return Finding::not_applicable("This copy was imported before the check was added")
            .fix("Import the files again.");
    };
    if basis.doubts.is_some_and(|status| status <= finding.status) {
        // A warning is worth reading even if its urgency is uncertain.
        let is_lead = finding.is_problem() && !sees_only_stand_ins(check, world);
        finding = Finding::not_applicable(if is_lead {
            format!("{}. Possible problem: {}", basis.gap, finding.title)
        } else {
            basis.gap.clone()
        });
    }
    if finding.status == ReviewStatus::NotApplicable {
        finding.fix.clone_from(&basis.advice);
    }
    finding.evidence.clone_from(&basis.evidence);
    finding
}

/// Returns `true` if whatever `check` finds would be about made-up parts of a real cluster's copy.
pub(super) fn sees_only_stand_ins(check: ReviewCheck, world: &World) -> bool {
    world.import.as_ref().is_some_and(|import| {
        basis_of(check, import).is_none_or(|basis| basis.doubts == Some(ReviewStatus::MustFix))
    })
}

fn basis_of(check: ReviewCheck, import: &Import) -> Option<&Basis> {
    import.checks.iter().find(|basis| basis.check == check)
}

/// Returns what `check` couldn't see, as the title for a skipped finding.
fn find(check: ReviewCheck, world: &World, cluster: &Cluster) -> Option<&'static str> {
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
        // A copy's own record says whether its route tables were imported.
        ReviewCheck::PrivateSubnets
            if world.import.is_none() && has_imported_subnet(world, cluster) =>
        {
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
