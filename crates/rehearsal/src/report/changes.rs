//! Lists what a runbook created, changed, and deleted.

use std::collections::{BTreeMap, BTreeSet};

use dojo_cluster::hsm::{Class, Flag, Hsm, Key, Service, UserType};
use dojo_world::{World, cli_package_version};

/// A resource's name and the properties that can change.
struct Resource {
    name: String,
    properties: Vec<String>,
    password: Option<String>,
}

/// Resources by the ID of the cluster whose HSMs hold them, if any, and then by their own identity.
type Inventory = BTreeMap<(Option<String>, String), Resource>;

/// Returns each difference as `+`, `~`, or `-` with a description.
pub fn between(before: &World, after: &World) -> Vec<(&'static str, String)> {
    let old = inventory(before);
    let new = inventory(after);
    // A cluster without HSMs still has its users and keys, in its backups.
    let is_paused = |world: &World, id: &Option<String>| {
        let mut clusters = world.cluster.all();
        clusters.any(|it| Some(it.id()) == id.as_deref() && it.nodes().is_empty())
    };
    let describe = |resource: &Resource, details: &[String]| match details {
        [] => resource.name.clone(),
        _ => format!("{}: {}", resource.name, details.join(", ")),
    };

    let mut changes = Vec::new();
    for key in old.keys().chain(new.keys()).collect::<BTreeSet<_>>() {
        match (old.get(key), new.get(key)) {
            (None, Some(added)) => changes.push(("+", describe(added, &added.properties))),
            (Some(removed), None) if !is_paused(after, &key.0) => {
                changes.push(("-", removed.name.clone()));
            }
            (Some(old), Some(new)) => {
                let details = differences(old, new);
                changes.extend((!details.is_empty()).then(|| ("~", describe(new, &details))));
            }
            _ => {}
        }
    }
    changes
}

fn differences(old: &Resource, new: &Resource) -> Vec<String> {
    let only_in = |one: &Resource, other: &Resource| {
        let unique = one
            .properties
            .iter()
            .filter(|it| !other.properties.contains(it));
        unique.cloned().collect::<Vec<_>>().join(", ")
    };
    let properties = match (only_in(old, new), only_in(new, old)) {
        (lost, gained) if lost.is_empty() => gained,
        (lost, gained) if gained.is_empty() => format!("no longer {lost}"),
        (lost, gained) => format!("{lost} -> {gained}"),
    };
    let password = (old.password != new.password).then(|| "new password".to_owned());
    [properties]
        .into_iter()
        .filter(|it| !it.is_empty())
        .chain(password)
        .collect()
}

fn inventory(world: &World) -> Inventory {
    let account = world.effective_account();
    let mut all = Inventory::new();
    let mut add = |name: String, properties: Vec<String>| {
        all.insert(
            (None, name.to_lowercase()),
            Resource {
                name,
                properties,
                password: None,
            },
        );
    };
    for record in account.live_records() {
        let mut properties = vec![
            record.cluster.state().to_string(),
            record.hsm_type.clone(),
            format!("{}-day backup retention", record.retention_days()),
        ];
        properties.extend(
            record
                .cluster
                .nodes()
                .iter()
                .take(1)
                .flat_map(|node| policies(node.hsm())),
        );
        add(record.cluster.id().to_owned(), properties);
        for (id, zone) in record.active_hsms() {
            add(format!("{id} in {zone}"), Vec::new());
        }
    }
    // AWS takes the other backups by itself.
    for backup in account
        .backups
        .iter()
        .filter(|it| it.source_id().is_some() && it.is_ready())
    {
        add(
            format!("{}, a copy in another Region", backup.id),
            Vec::new(),
        );
    }
    for group in &account.groups {
        for rule in group.rules.iter().filter(|rule| rule.source != group.id) {
            let (first, last) = rule.ports;
            add(
                format!(
                    "rule in {} for ports {first}-{last} from {}",
                    group.id, rule.source
                ),
                Vec::new(),
            );
        }
    }
    for id in &account.instance_groups {
        add(
            format!("security group {id} on the client instance"),
            Vec::new(),
        );
    }
    for store in &account.key_stores {
        add(
            format!("key store `{}`", store.name()),
            vec![store.state_name().to_owned()],
        );
    }

    if let Some(version) = cli_package_version(&world.instance) {
        add(
            "CloudHSM CLI on the client instance".to_owned(),
            vec![version.to_owned()],
        );
    }

    let has_several = world.cluster.all().nth(1).is_some();
    for cluster in world.cluster.all() {
        for (identity, mut resource) in cluster.nodes().iter().flat_map(|node| contents(node.hsm()))
        {
            if has_several {
                resource.name += &format!(" in {}", cluster.id());
            }
            all.insert((Some(cluster.id().to_owned()), identity), resource);
        }
    }
    all
}

fn policies(hsm: &Hsm) -> Vec<String> {
    let services = [
        (Service::Users, "user"),
        (Service::Quorum, "quorum"),
        (Service::Cluster, "cluster"),
    ];
    let mut policies: Vec<_> = services
        .into_iter()
        .filter(|(service, _)| hsm.m_value(*service) > 1)
        .map(|(service, name)| format!("{} approvals for {name} changes", hsm.m_value(service)))
        .collect();
    let mutual_tls = hsm.mutual_tls();
    policies.extend(
        mutual_tls
            .anchors
            .iter()
            .map(|it| format!("trusts client CA {}", it.reference)),
    );
    policies.extend(
        mutual_tls
            .is_enforced
            .then(|| "enforces mutual TLS".to_owned()),
    );
    policies
}

fn contents(hsm: &Hsm) -> impl Iterator<Item = (String, Resource)> {
    let users = hsm
        .users()
        .iter()
        .filter(|user| user.user_type() != UserType::Au)
        .map(|user| {
            let role = match user.user_type() {
                UserType::Cu => "crypto user",
                UserType::Preco => "unactivated admin",
                _ => "admin",
            };
            let properties = [
                (true, role),
                (user.has_quorum_key(), "has a quorum key"),
                (user.has_two_factor(), "uses MFA"),
                (hsm.is_locked(user), "locked out"),
            ];
            let resource = Resource {
                name: format!("user `{}`", user.name()),
                properties: properties
                    .into_iter()
                    .filter(|(holds, _)| *holds)
                    .map(|(_, text)| text.to_owned())
                    .collect(),
                password: user.password_digest(),
            };
            (
                format!("{} {}", resource.name, user.user_type() == UserType::Cu),
                resource,
            )
        });
    let keys = hsm.keys().iter().filter(|key| key.is_token());
    users.chain(keys.map(|key| (format!("key {}", key.handle), describe_key(key))))
}

fn describe_key(key: &Key) -> Resource {
    let class = match key.class {
        Class::Secret => "secret",
        Class::Public => "public",
        Class::Private => "private",
    };
    let mut properties = vec![format!("owned by `{}`", key.owner)];
    properties.extend(
        key.shared_with
            .iter()
            .map(|name| format!("shared with `{name}`")),
    );
    if key.class != Class::Public && key.has(Flag::Extractable) {
        properties.push("extractable".to_owned());
    }
    Resource {
        name: format!("{class} key `{}`", key.label),
        properties,
        password: None,
    }
}
