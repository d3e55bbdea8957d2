//! Checks where the HSMs run.

use std::collections::{BTreeMap, BTreeSet};

use dojo_cluster::{aws_cli::NetworkChange, cloud::ClusterState};
use dojo_lesson::ReviewStatus;

use super::{Otherwise, active_hsms, health::silence_fix, list_names, nothing_to_check, pass};
use crate::review::{
    evidence::{Exposure, Gap, Hsm, Inquiry, Routing, Subnet},
    issue::Issue,
};

/// Says how to take away the subnets' route to the internet, and no other.
fn make_private<'a>(subnets: impl Iterator<Item = &'a Routing>) -> String {
    let routes: BTreeSet<_> = subnets.flat_map(|it| &it.other_routes).collect();
    let examples = if routes.is_empty() {
        String::new()
    } else {
        format!(" That includes {}.", list_names(routes))
    };
    format!(
        "First, check what else in the subnet needs the internet. On AWS, create a separate route \
         table for the subnet, and copy every other route and any route propagation into it, leaving \
         out only the internet gateway.{examples} A new table has only the local route, so without \
         them, clients in other networks lose the HSMs. Then associate the subnet with that table, \
         and turn off `MapPublicIpOnLaunch`. Don't edit its current table, which other subnets may \
         share."
    )
}

fn replace_subnets(state: ClusterState) -> &'static str {
    if state == ClusterState::Active {
        "You can't change a cluster's subnets. Create a new cluster with private subnets in three \
         Availability Zones. To keep your users and keys, create it from a backup of this one. \
         Delete this one after every client has moved."
    } else {
        "You can't change a cluster's subnets. Delete this cluster now, and create one with \
         private subnets in three Availability Zones."
    }
}

/// Pairs each of the cluster's subnets that still exists with its routing, if that's known.
fn routed<'e>(inquiry: &Inquiry<'e, '_>) -> Vec<(&'e Subnet, Option<&'e Routing>)> {
    let routing = inquiry.routing();
    let subnets = inquiry.subnets().all().iter();
    (subnets.map(|subnet| (subnet, routing.find(|it| it.subnet == subnet.id))))
        .filter(|(_, routing)| routing.is_none_or(|it| it.exposure != Exposure::Deleted))
        .collect()
}

fn is_public(routing: Option<&Routing>) -> bool {
    routing.is_some_and(|it| it.exposure != Exposure::Private)
}

/// Returns the cluster's subnets, apart from those that are known to be public.
pub(super) fn usable_subnets<'e>(inquiry: &Inquiry<'e, '_>) -> Vec<&'e Subnet> {
    let subnets = routed(inquiry).into_iter();
    (subnets.filter_map(|(subnet, routing)| (!is_public(routing)).then_some(subnet))).collect()
}

pub(super) fn private_subnets(inquiry: &Inquiry) -> Option<Otherwise> {
    let description = inquiry.description().one()?;
    if description.settings.is_none() {
        return nothing_to_check("There are no subnets to check yet");
    }
    let subnets = routed(inquiry);
    inquiry.depend_on(NetworkChange::Routing);
    let hsms = inquiry.hsms().all();
    let public = (subnets.iter().filter(|(_, routing)| is_public(*routing)))
        .filter_map(|(subnet, routing)| Some((*subnet, (*routing)?)));
    let (occupied, empty): (Vec<_>, Vec<_>) =
        public.partition(|(subnet, _)| hsms.iter().any(|hsm| hsm.zone == subnet.zone));
    let has_too_few = subnets.len() - occupied.len() - empty.len() < 2;
    let private = subnets
        .iter()
        .filter(|(_, it)| it.is_some() && !is_public(*it));
    let can_move = private.count() >= 2;

    for (affected, has_hsm) in [(occupied, true), (empty, false)] {
        if affected.is_empty() {
            continue;
        }
        let zones = list_names(affected.iter().map(|(subnet, _)| &subnet.zone));
        let make_private = make_private(affected.iter().map(|(_, routing)| *routing));
        let (status, fix) = if has_too_few {
            let fix = format!(
                "{make_private} If it has to stay public, you have to move the cluster. {}",
                replace_subnets(description.state)
            );
            (ReviewStatus::MustFix, fix)
        } else if !has_hsm {
            (
                ReviewStatus::Warning,
                format!("Don't create HSMs in {zones}."),
            )
        } else if can_move {
            let fix = format!(
                "{make_private} If it has to stay public, replace each HSM in {zones} with one in a \
                 zone whose subnet is private. Add the new HSM before you delete the old one."
            );
            (ReviewStatus::MustFix, fix)
        } else {
            (ReviewStatus::MustFix, make_private)
        };
        let has_routes =
            (affected.iter()).any(|it| it.1.exposure != Exposure::AssignsPublicAddresses);
        let title = match (has_hsm, has_routes) {
            (true, true) => "An HSM is in a public subnet",
            (false, true) => "The cluster includes a public subnet",
            (true, false) => "An HSM is in a subnet that assigns public IP addresses",
            (false, false) => "The cluster includes a subnet that assigns public IP addresses",
        };
        let reasons: Vec<_> = affected.iter().map(|(_, it)| describe(it)).collect();
        inquiry.report(
            Issue::new(status, title)
                .risk(format!(
                    "{} HSMs don't need a route to the internet, and a private subnet still \
                     protects them if someone changes a security group by mistake.",
                    reasons.join(" ")
                ))
                .fix(fix)
                .can_be_tried(status == ReviewStatus::Warning),
        );
    }
    let all = inquiry.subnets().all().iter();
    let deleted: Vec<_> = all
        .filter(|it| subnets.iter().all(|(other, _)| other != it))
        .collect();
    if !deleted.is_empty() {
        let zones = list_names(deleted.iter().map(|subnet| &subnet.zone));
        return pass(format!(
            "The cluster's remaining subnets are private, but it no longer has one in {zones}"
        ));
    }
    pass("The cluster uses only private subnets")
}

fn describe(routing: &Routing) -> String {
    let subnet = match &routing.name {
        Some(name) => format!("`{name}` ({})", routing.subnet),
        None => format!("`{}`", routing.subnet),
    };
    match routing.exposure {
        Exposure::PublicByDefault => format!(
            "The files give {subnet} only the VPC's main route table, which has a route to an \
             internet gateway. If the list of route tables was filtered, save it again before you \
             change anything."
        ),
        Exposure::AssignsPublicAddresses => format!(
            "{subnet} assigns public IP addresses. Its route table wasn't read, so check that for \
             a route to an internet gateway before you change anything."
        ),
        _ => format!("{subnet} has a route to an internet gateway."),
    }
}

pub(super) fn two_zones(inquiry: &Inquiry) -> Option<Otherwise> {
    const RISK: &str = "If that Availability Zone fails, your applications can't use \
        their keys, and any key created since the last backup may be lost.";

    let description = inquiry.description().one()?;
    if description.settings.is_none() {
        return nothing_to_check("There are no HSMs to count yet");
    }
    let hsms = active_hsms(inquiry)?;
    let subnets = inquiry.subnets().complete()?;
    if subnets.len() < 2 && count_by_zone(&hsms).len() < 2 {
        inquiry.report(
            Issue::must_fix("The cluster has a subnet in only one Availability Zone")
                .risk(RISK)
                .fix_with_new_cluster(replace_subnets(description.state)),
        );
        return None;
    }
    if description.state != ClusterState::Active {
        return nothing_to_check("You can add a second HSM after activation");
    }
    if count_by_zone(&hsms).len() < 2 {
        let (title, risk) = match hsms.len() {
            0 => (
                match inquiry.hsms().all() {
                    [] => "The cluster has no HSMs",
                    _ => "The cluster has no `ACTIVE` HSMs",
                },
                "Your applications can't use their keys until you add an HSM.",
            ),
            1 => ("The cluster has only one HSM", RISK),
            _ => ("All of the HSMs are in one Availability Zone", RISK),
        };
        let fix =
            "Run HSMs in at least two Availability Zones. A new HSM counts once it's `ACTIVE`.";
        let command = create_hsm_command(inquiry, &hsms);
        inquiry.report(Issue::must_fix(title).risk(risk).fix(fix).commands(command));
        return None;
    }

    let silence = inquiry.silence().one()?;
    let working = hsms.len().saturating_sub(silence.count);
    let mut candidates = hsms;
    candidates.retain(|hsm| !silence.addresses.iter().any(|it| it == hsm.address()));
    let zones = count_by_zone(&candidates);
    if working < 2 || zones.len() < 2 {
        inquiry.report(
            Issue::must_fix("Fewer than two Availability Zones have a working HSM")
                .risk(format!("An HSM isn't responding. {RISK}"))
                .fix(silence_fix(silence)),
        );
    } else if zones.values().any(|count| *count >= working) {
        inquiry.cannot_tell(Gap::new(
            "CloudHSM CLI didn't reach every HSM, so the working ones might all be in one zone",
            "Find out why `cloudhsm-cli cluster hsm-info` doesn't list every HSM.",
        ));
    }
    if working < candidates.len() {
        return pass(format!(
            "The cluster has {working} working HSMs in at least two Availability Zones"
        ));
    }
    pass(format!(
        "The cluster has {working} HSMs in {} Availability Zones",
        zones.len()
    ))
}

fn count_by_zone<'a>(hsms: &[&'a Hsm]) -> BTreeMap<&'a str, usize> {
    let mut zones = BTreeMap::new();
    for hsm in hsms {
        *zones.entry(hsm.zone.as_str()).or_default() += 1;
    }
    zones
}

/// Returns the command that adds an HSM to the cluster's least-used private subnet, unless every
/// HSM would then be in the same one.
pub(super) fn create_hsm_command(inquiry: &Inquiry, hsms: &[&Hsm]) -> Option<String> {
    let settings = inquiry.description().one()?.settings.as_ref()?;
    let zones = count_by_zone(hsms);
    let count_in = |subnet: &Subnet| zones.get(&*subnet.zone).copied().unwrap_or(0);
    let subnet = (usable_subnets(inquiry).into_iter())
        .min_by_key(|subnet| count_in(subnet))
        .filter(|subnet| hsms.is_empty() || count_in(subnet) < hsms.len())?;
    Some(format!(
        "aws cloudhsmv2 create-hsm --cluster-id {} --availability-zone {} --region {}",
        settings.id, subnet.zone, settings.region
    ))
}
