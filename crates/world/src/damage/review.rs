//! Reports the must-fix findings that the readiness review didn't have in the first state.

use dojo_cluster::{
    cloud::{Cluster, ClusterState},
    hsm::{Hsm, UserType},
};
use dojo_lesson::{ClientKind, DamageKind, ReviewCheck};
use strum::VariantArray;

use super::{ClusterPair, Damage, applications::without_faults, proofs};
use crate::{
    ClientConfig, World,
    probe::Component,
    registry,
    resources::clusters,
    review::{
        evidence::{Evidence, with_known_passwords},
        problems::{self, Problem},
    },
};

/// `found` is the other damage, which isn't repeated in the review's words.
pub(super) fn damage(pair: &ClusterPair, found: &[Damage]) -> Vec<Damage> {
    // This keeps the guided activation from waiting for the review's code to load.
    if pair.intends(DamageKind::MustFix, &ReviewCheck::Passwords.to_string())
        && is_only_activated(pair)
    {
        return Vec::new();
    }
    registry::review_damage(pair, found)
}

/// Returns `true` if the cluster was activated with CMU and nothing else happened, so that the
/// admin's password is the only thing that the learner could have gotten wrong.
fn is_only_activated(pair: &ClusterPair) -> bool {
    let Some((before, after)) = pair.before.zip(pair.after) else {
        return false;
    };
    let ([old], [new]) = (before.nodes(), after.nodes()) else {
        return false;
    };
    let (old, new) = (old.hsm(), new.hsm());
    let world = pair.worlds.after;
    before.state() == ClusterState::Initialized
        && (new.services().iter()).all(|&service| new.m_value(service) == old.m_value(service))
        && world.account().is_none()
        && world.has_correct_certificate(after)
        && world.is_cmu_configured(after)
        && !world.is_cli_configured(after)
}

pub(crate) fn review_damage(pair: &ClusterPair, found: &[Damage]) -> Vec<Damage> {
    let Some(id) = pair.after.map(Cluster::id) else {
        return Vec::new();
    };
    let after = without_faults(pair.worlds.after);
    let mut before = without_faults(pair.worlds.before);
    // A certificate that only got older isn't the learner's doing.
    before.clock = after.clock;
    let Some(cluster) = clusters(&after).find(|cluster| cluster.id() == id) else {
        return Vec::new();
    };

    let mut damage = proofs::damage(pair, &after, cluster, found);
    let found = &[found, &damage].concat();
    let evidence = Evidence::of(&after, cluster);
    for &check in ReviewCheck::VARIANTS.iter().filter(|it| !it.only_warns()) {
        for problem in problems::must_fix(check, &evidence) {
            if is_new(check, &problem, pair, &before) && !is_covered(check, &problem, found) {
                damage.push(describe(check, &problem));
            }
        }
    }
    damage
}

fn describe(check: ReviewCheck, problem: &Problem) -> Damage {
    let consequence = if problem.needs_new_cluster {
        " That can't be changed on this cluster."
    } else {
        ""
    };
    Damage::new(
        DamageKind::MustFix,
        format!("{check} {}", problem.subject).trim_end(),
        format!("{}.{consequence}", problem.title),
    )
    .provisional()
}

fn is_new(check: ReviewCheck, problem: &Problem, pair: &ClusterPair, before: &World) -> bool {
    let is_active = |cluster: &Cluster| cluster.state() == ClusterState::Active;
    let is_claimed = |cluster: &Cluster| cluster.state().is_claimed();
    let is_restored = pair.before.is_none() && !pair.original_hsms().is_empty();
    match check {
        // A cluster that's still being built fails these until it's finished.
        ReviewCheck::Activated | ReviewCheck::TwoZones | ReviewCheck::SecondAdmin
            if !pair.before.is_some_and(is_active) && !problem.needs_new_cluster =>
        {
            return false;
        }
        // Until initialization, a certificate is only a file.
        ReviewCheck::CaLifetime | ReviewCheck::CertificateLifetime
            if !is_restored && !pair.before.is_some_and(is_claimed) =>
        {
            return pair.after.is_some_and(is_claimed);
        }
        // A paused or restored cluster's users come from a backup, which the review doesn't read.
        ReviewCheck::Passwords => {
            let mut hsms = pair.original_hsms();
            hsms.retain(|hsm| !is_unactivated(hsm));
            return !with_known_passwords(&before.salt, hsms).contains(&*problem.subject);
        }
        ReviewCheck::ClientsConnect if was_out_of_date(&problem.subject, pair) => return false,
        _ => {}
    }
    // A restored cluster inherits its source's problems.
    !clusters(before)
        .filter(|cluster| is_restored || cluster.id() == pair.id)
        .flat_map(|cluster| problems::must_fix(check, &Evidence::of(before, cluster)))
        .any(|old| old.covers(problem))
}

/// Returns `true` if the client listed none of the cluster's HSMs at first, and the learner hasn't
/// touched its configuration. The review can't tell that until the cluster is running.
fn was_out_of_date(client: &str, pair: &ClusterPair) -> bool {
    let (before, after) = (pair.worlds.before, pair.worlds.after);
    let mut components = Component::ALL.iter().copied();
    let component = components.find(|&it| ClientKind::from(it).to_string() == client);
    component
        .zip(pair.before)
        .is_some_and(|(component, cluster)| {
            let path = component.config_path(before.instance.flavour);
            let config = ClientConfig::read(&before.instance, component);
            before.instance.read_file(path) == after.instance.read_file(path)
                && !config
                    .entries()
                    .iter()
                    .any(|it| it.lists_an_hsm_of(cluster))
        })
}

fn is_unactivated(hsm: &Hsm) -> bool {
    hsm.users()
        .iter()
        .any(|user| user.user_type() == UserType::Preco)
}

/// Returns `true` if `found` already has the cause of `problem`, even if the exercise intends it.
fn is_covered(check: ReviewCheck, problem: &Problem, found: &[Damage]) -> bool {
    use DamageKind as Kind;

    found.iter().any(|damage| {
        let is_same_subject = damage.subject() == problem.subject;
        match (check, damage.kind()) {
            (ReviewCheck::Activated, Kind::Cluster)
            | (ReviewCheck::TwoZones, Kind::Hsm | Kind::LastHsm)
            | (ReviewCheck::SecondAdmin, Kind::LastAdmin | Kind::User | Kind::Lockout)
            | (ReviewCheck::SecurityGroups, Kind::OpenPort)
            | (ReviewCheck::CaKey, Kind::UnencryptedCaKey)
            | (ReviewCheck::ClientsConnect, Kind::TrustAnchor) => true,
            (ReviewCheck::TwoZones | ReviewCheck::ClientsConnect, Kind::ClosedPort) => {
                damage.subject() == "hsm"
            }
            (ReviewCheck::UsersInSync, Kind::User)
            | (ReviewCheck::ClientsConnect, Kind::Application) => is_same_subject,
            _ => false,
        }
    })
}
