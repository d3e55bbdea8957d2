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

impl Resource {
    const fn new(name: String, properties: Vec<String>) -> Self {
        Self {
            name,
            properties,
            password: None,
        }
    }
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
        let mut unique = one.properties.clone();
        unique.retain(|it| !other.properties.contains(it));
        unique.join(", ")
    };
    let properties = match (only_in(old, new), only_in(new, old)) {
        (lost, gained) if lost.is_empty() => gained,
        (lost, gained) if gained.is_empty() => format!("no longer {lost}"),
        (lost, gained) => format!("{lost} -> {gained}"),
    };
    let mut details = Vec::new();
    details.extend((!properties.is_empty()).then_some(properties));
    details.extend((old.password != new.password).then(|| "new password".to_owned()));
    details
}

fn inventory(world: &World) -> Inventory {
    let account = world.effective_account();
    let mut resources = Vec::new();
    // The resources that can only be added or removed.
    let mut names = Vec::new();
    for record in account.live_records() {
        let mut properties = vec![
            record.cluster.state().to_string(),
            record.hsm_type.clone(),
            format!("{}-day backup retention", record.retention_days()),
        ];
        if let Some(node) = record.cluster.nodes().first() {
            properties.extend(policies(node.hsm()));
        }
        resources.push(Resource::new(record.cluster.id().to_owned(), properties));
        for (id, zone) in record.active_hsms() {
            names.push(format!("{id} in {zone}"));
        }
    }
    // AWS takes the other backups by itself.
    let copies = account.backups.iter().filter(|it| it.source_id().is_some());
    for backup in copies.filter(|it| it.is_ready()) {
        names.push(format!("{}, a copy in another Region", backup.id));
    }
    for group in &account.groups {
        for rule in group.rules.iter().filter(|rule| rule.source != group.id) {
            let (id, (first, last), source) = (&group.id, rule.ports, &rule.source);
            names.push(format!(
                "rule in {id} for ports {first}-{last} from {source}"
            ));
        }
    }
    for id in &account.instance_groups {
        names.push(format!("security group {id} on the client instance"));
    }
    resources.extend(names.into_iter().map(|it| Resource::new(it, Vec::new())));
    for store in &account.key_stores {
        let name = format!("key store `{}`", store.name());
        resources.push(Resource::new(name, vec![store.state_name().to_owned()]));
    }
    if let Some(version) = cli_package_version(&world.instance) {
        let name = "CloudHSM CLI on the client instance".to_owned();
        resources.push(Resource::new(name, vec![version.to_owned()]));
    }

    let identified = |it: Resource| ((None, it.name.to_lowercase()), it);
    let mut all: Inventory = resources.into_iter().map(identified).collect();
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
    for anchor in &mutual_tls.anchors {
        policies.push(format!("trusts client CA {}", anchor.reference));
    }
    if mutual_tls.is_enforced {
        policies.push("enforces mutual TLS".to_owned());
    }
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
            let mut properties = vec![role.to_owned()];
            properties.extend(user.has_quorum_key().then(|| "has a quorum key".into()));
            properties.extend(user.has_two_factor().then(|| "uses MFA".into()));
            properties.extend(hsm.is_locked(user).then(|| "locked out".into()));
            let name = format!("user `{}`", user.name());
            let identity = format!("{name} {}", user.user_type() == UserType::Cu);
            let resource = Resource {
                password: user.password_digest(),
                ..Resource::new(name, properties)
            };
            (identity, resource)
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
    for name in &key.shared_with {
        properties.push(format!("shared with `{name}`"));
    }
    if key.class != Class::Public && key.has(Flag::Extractable) {
        properties.push("extractable".to_owned());
    }
    Resource::new(format!("{class} key `{}`", key.label), properties)
}
