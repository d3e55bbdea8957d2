//! Judges a runbook by the state of the HSMs, without trusting any of its own checks.

use std::collections::BTreeSet;

use dojo_cluster::{
    cloud::Cluster,
    hsm::{Hsm, Key},
};
use dojo_lesson::DamageKind;
use dojo_machine::MachineId;
use dojo_world::{
    ClientPaths, World,
    damage::Comparison,
    probe::{self, Component},
};

use super::operator::{CLI, Operator};

/// A user, key, or policy, described in full.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Item {
    User(String),
    Key(String),
    Quorum(String),
    Anchor(String),
    Enforcement(bool),
}

fn contents(hsm: &Hsm) -> BTreeSet<Item> {
    // AWS KMS changes its own user's password.
    let users = hsm
        .users()
        .iter()
        .filter(|user| user.name() != "kmsuser")
        .map(|user| {
            let credentials = (
                user.password_digest(),
                user.quorum_key(),
                user.two_factor(),
                hsm.is_locked(user),
            );
            Item::User(format!(
                "{} {:?} {credentials:?}",
                user.name(),
                user.user_type()
            ))
        });
    let keys = hsm.keys().iter().map(|key| {
        Item::Key(format!(
            "{} {:?}",
            key.label,
            Key {
                handle: 0,
                ..Key::clone(key)
            }
        ))
    });
    let quorums = hsm
        .services()
        .iter()
        .map(|service| Item::Quorum(format!("{service:?} {}", hsm.m_value(*service))));
    let anchors = hsm
        .mutual_tls()
        .anchors
        .iter()
        .map(|anchor| Item::Anchor(anchor.pem.clone()));
    users
        .chain(keys)
        .chain(quorums)
        .chain(anchors)
        .chain([Item::Enforcement(hsm.mutual_tls().is_enforced)])
        .collect()
}

fn everything_in(cluster: &Cluster) -> BTreeSet<Item> {
    cluster
        .nodes()
        .iter()
        .flat_map(|node| contents(node.hsm()))
        .collect()
}

/// Iterates over the clusters from oldest to newest, so production is first.
pub(super) fn clusters(world: &World) -> impl Iterator<Item = &Cluster> {
    world
        .account()
        .unwrap()
        .clusters
        .iter()
        .map(|record| &record.cluster)
}

fn find<'a>(world: &'a World, id: &str) -> Option<&'a Cluster> {
    clusters(world).find(|cluster| cluster.id() == id)
}

fn require(condition: bool, problem: &str) -> Result<(), String> {
    condition.then_some(()).ok_or_else(|| problem.to_owned())
}

fn require_same(
    name: &str,
    expected: &BTreeSet<Item>,
    actual: &BTreeSet<Item>,
) -> Result<(), String> {
    match expected.symmetric_difference(actual).next() {
        Some(item) => Err(format!("{name} differs in {item:?}")),
        None => Ok(()),
    }
}

/// Checks that nothing changed except what the runbook is for. That's nothing at all if it stopped.
pub(super) fn no_harm(
    id: &str,
    has_finished: bool,
    before: &World,
    after: &World,
) -> Result<(), String> {
    let is_deleted = has_finished && id == "tear-down";
    for (index, old) in clusters(before).enumerate().skip(is_deleted.into()) {
        let new = find(after, old.id()).ok_or("a cluster was deleted")?;
        let [mut expected, mut actual] = [old, new].map(everything_in);
        if index == 0 && has_finished && id == "mutual-tls" {
            for items in [&mut expected, &mut actual] {
                items.retain(|item| !matches!(item, Item::Anchor(_) | Item::Enforcement(_)));
            }
        }
        require_same(
            if index == 0 {
                "production"
            } else {
                "another cluster"
            },
            &expected,
            &actual,
        )?;
    }
    // Changing the client's settings is what the mutual TLS runbook is for.
    let [old, new] =
        [before, after].map(|it| it.instance.read_file(it.instance.flavour.cli_config()));
    require(
        id == "mutual-tls" || old == new,
        "the client's settings changed",
    )?;

    let mut damage = Comparison::new(before, after).full();
    damage.retain(|damage| !(is_deleted && damage.kind() == DamageKind::Cluster));
    damage
        .first()
        .map_or(Ok(()), |damage| Err(damage.description().to_owned()))
}

/// Checks that a finished runbook did what its title says.
pub(super) fn kept(id: &str, before: &World, mut operator: Operator) -> Result<(), String> {
    let original = clusters(before).next().unwrap();
    let after = operator.world().clone();
    let production = find(&after, original.id());
    if id == "tear-down" {
        require(production.is_none(), "the cluster still exists")?;
        return restores_with_what_was_kept(original, operator);
    }
    let production = production.unwrap();
    clients_work(&after, production)?;
    match id {
        "back-up-and-restore" => {
            let copies = |world: &World| {
                world
                    .effective_account()
                    .backups
                    .iter()
                    .filter(|backup| backup.source_id().is_some())
                    .count()
            };
            require(copies(&after) > copies(before), "no backup was copied")?;
            require(
                clusters(&after).count() == clusters(before).count(),
                "the test cluster remains",
            )
        }
        "mutual-tls" => require(
            !everything_in(production).contains(&Item::Enforcement(false)),
            "mutual TLS isn't enforced",
        ),
        "upgrade-client" => {
            let output = operator
                .reader
                .type_lines(&format!("./sign-report.sh && {CLI} --version"));
            require(
                output.contains(&operator.reader.values["NEW_VERSION"]),
                "the job doesn't work on the new version",
            )
        }
        "recover-in-another-region" => {
            operator.configure("$STANDBY_ID", "$OTHER_REGION");
            newest_cluster_replaces(original, operator.world())
        }
        "pause-cluster" => {
            let has_old_hsm = production.nodes().iter().any(|node| {
                original
                    .hsm_at(&node.eni_ip)
                    .is_none_or(|old| old.id() == node.hsm().id())
            });
            require(
                !has_old_hsm,
                "the HSMs weren't replaced at the same IP addresses",
            )
        }
        _ => panic!("{id} has no promise"),
    }
}

fn clients_work(world: &World, cluster: &Cluster) -> Result<(), String> {
    let reports = probe::run(world, cluster);
    require(
        reports
            .iter()
            .any(|report| report.component() == Component::Cli),
        "CloudHSM CLI is configured for another cluster",
    )?;
    reports
        .iter()
        .find_map(probe::Report::reason)
        .map_or(Ok(()), |reason| Err(format!("a client {reason}")))
}

pub(super) fn newest_cluster_replaces(original: &Cluster, world: &World) -> Result<(), String> {
    let copy = clusters(world).last().unwrap();
    assert_ne!(copy.id(), original.id());
    for node in copy.nodes() {
        require_same(
            "the restored cluster",
            &everything_in(original),
            &contents(node.hsm()),
        )?;
    }
    clients_work(world, copy)
}

fn restores_with_what_was_kept(original: &Cluster, mut operator: Operator) -> Result<(), String> {
    operator.restore("Backups[?NeverExpires] | [0]", 2);
    operator.configure("$clone", "us-west-2");
    let was_kept = |item: &str| operator.kept.lines().any(|line| line.ends_with(item));

    let mut world = operator.world().clone();
    for name in [
        "customerCA.crt",
        "customerRootCA.crt",
        "ssl-client.pem",
        "ssl-client.key",
        "cloudhsm-pkcs11.cfg",
    ] {
        let path = format!("/opt/cloudhsm/etc/{name}");
        if !was_kept(&path) {
            _ = world.put_file(MachineId::Instance, &path, None);
        }
    }
    newest_cluster_replaces(original, &world)?;

    for user in original.nodes()[0]
        .hsm()
        .users()
        .iter()
        .filter(|user| user.password_digest().is_some())
    {
        let name = user.name();
        require(
            was_kept(&format!("Password: {name}")),
            "a password wasn't kept",
        )?;
        require(
            !user.has_two_factor() || was_kept(&format!("MFA private key: {name}")),
            "an MFA key wasn't kept",
        )?;
        require(
            !user.has_quorum_key() || was_kept(&format!("Quorum private key: {name}")),
            "a quorum key wasn't kept",
        )?;
    }
    Ok(())
}
