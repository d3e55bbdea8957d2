//! Checks the protections that AWS recommends but that a cluster can run without. These checks only
//! warn, so they never keep a cluster from passing the review.

use std::collections::{BTreeMap, BTreeSet};

use dojo_cluster::{
    cloud::{Cluster, Node},
    hsm::Service,
};
use dojo_lesson::ReviewStatus;

use super::{
    Finding, Problem, client_certificates, list_names, network::live_record, users::active_nodes,
};
use crate::World;

/// Groups the admins who have the same password.
fn admins_by_password(cluster: &Cluster) -> Vec<BTreeSet<&str>> {
    let mut admins_by_password = BTreeMap::<_, BTreeSet<_>>::new();
    for user in active_nodes(cluster)
        .iter()
        .flat_map(|node| node.hsm().users())
    {
        if user.user_type().is_officer() {
            admins_by_password
                .entry(user.password_digest())
                .or_default()
                .insert(user.name());
        }
    }
    admins_by_password.into_values().collect()
}

pub(super) fn distinct_passwords(cluster: &Cluster) -> Finding {
    let admins_by_password = admins_by_password(cluster);
    let admins: BTreeSet<_> = admins_by_password.iter().flatten().collect();
    if admins.len() < 2 {
        return Finding::not_applicable("There's no second admin to compare passwords with");
    }

    let groups = admins_by_password.iter().filter(|names| names.len() > 1);
    let sharing = groups.flatten().copied();
    let problems = Problem::each(ReviewStatus::Warning, sharing.clone(), |name| {
        format!("`{name}` shares a password with another admin")
    });
    if problems.is_empty() {
        return Finding::passed("Each admin has a different password");
    }
    Finding::of(problems, "Admins share a password")
        .risk(format!(
            "If that password is lost or stolen, so is every account that uses it. This affects {}.",
            list_names(sharing.collect::<BTreeSet<_>>())
        ))
        .fix("Have each admin set a password that no one else knows.")
}

pub(super) fn admin_quorum(cluster: &Cluster) -> Finding {
    let nodes = active_nodes(cluster);
    match nodes
        .iter()
        .map(|node| node.hsm().m_value(Service::Users))
        .min()
    {
        None => Finding::not_applicable("You can set up a quorum after activation"),
        Some(approvals @ 2..) => {
            Finding::passed(format!("Managing users requires {approvals} approvals"))
        }
        Some(_) => Finding::warning("One admin can manage users alone")
            .risk(
                "Anyone with one admin's password can reset a crypto user's password and then use \
                 that user's keys.",
            )
            .fix(
                "Have at least three admins register signing keys. Then require two approvals with \
                 `quorum token-sign set-quorum-value` (`setMValue` in CMU).",
            ),
    }
}

pub(super) fn mutual_tls(world: &World, cluster: &Cluster) -> Finding {
    let account = world.effective_account();
    let Some(record) =
        live_record(&account, cluster).filter(|record| !active_nodes(&record.cluster).is_empty())
    else {
        return Finding::not_applicable("You can set up mutual TLS after activation");
    };
    let cluster = &record.cluster;
    if record.hsm_type == "hsm1.medium" {
        return Finding::not_applicable("`hsm1.medium` doesn't support mutual TLS");
    }
    if account
        .key_stores
        .iter()
        .any(|store| store.uses_cluster(cluster.id()))
    {
        return Finding::not_applicable("A cluster with a custom key store can't use mutual TLS");
    }
    if cluster
        .nodes()
        .iter()
        .map(Node::hsm)
        .all(|hsm| hsm.mutual_tls().is_enforced)
    {
        return client_certificates::expiring(world, cluster)
            .unwrap_or_else(|| Finding::passed("Every HSM enforces mutual TLS"));
    }
    Finding::warning("Mutual TLS isn't enforced")
        .risk("Anyone who can reach an HSM can connect to it and erase it without logging in.")
        .fix(
            "Register a CA with `cluster mtls register-trust-anchor`, and configure every client \
             with a certificate from it. Then, as the user named `admin`, run `cluster mtls \
             set-enforcement --level cluster`.",
        )
}
