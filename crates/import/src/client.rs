//! Sets up the copy's client instance: its configuration files, signing keys, and a note.

use std::{collections::BTreeSet, net::IpAddr};

use dojo_base::saved;
use dojo_cluster::{
    cloudhsm_cli::{CLIENT_FILE_KEYS, Config},
    hsm::is_valid_user_name,
};
use dojo_lesson::Stage;
use dojo_machine::{Flavour, files::Contents};
use dojo_world::{
    ClientPaths, World, account::complete_stage, probe::Component, set_up_openssl_module,
};
use serde_json::json;

use crate::{
    cli::{ConfigEntry, Extent, User},
    facts::Facts,
    hsms::SigningKeys,
};

const NOTE: &str = "README.txt";

/// Stands in for an IPv6 address that no HSM has.
const DEAD_ADDRESS: &str = "192.0.2.1";

/// Far more servers than a cluster can have.
pub(crate) const HOSTS_MAX: usize = 100;

/// How many users get a key file of their own. The instance's disk can't hold one for everybody.
const KEY_FILES_MAX: usize = 200;

/// The key file for everyone else. No username has a hyphen.
const SHARED_KEY_FILE: &str = "other-users.key";

const MUTUAL_TLS_PATHS: [&str; 2] = [
    "/opt/cloudhsm/etc/stand-in-client.crt",
    "/opt/cloudhsm/etc/stand-in-client.key",
];

/// A made-up CA and a client certificate from it, in PEM format. The key isn't secret.
pub(crate) struct MutualTlsFiles {
    pub anchor: &'static str,
    certificate: &'static str,
    key: &'static str,
}

impl MutualTlsFiles {
    pub(crate) fn built_in() -> Self {
        let mut blocks = include_str!("mutual_tls.pem").split_inclusive("END CERTIFICATE-----\n");
        let [anchor, certificate, key] = [(); 3].map(|()| blocks.next().unwrap_or_default());
        Self {
            anchor,
            certificate,
            key,
        }
    }
}

/// Returns `true` if the user whose name is at `position` among the key holders gets `USER.key`.
pub(crate) fn has_own_key_file(user: &User, position: usize) -> bool {
    position < KEY_FILES_MAX && is_valid_user_name(&user.name)
}

fn put(world: &mut World, path: &str, text: &str, owner: &str, mode: u16) {
    (world.instance.files).put(path, Contents::text(text), owner, mode, world.clock);
}

fn put_at_home(world: &mut World, name: &str, text: &str, mode: u16) {
    let machine = &world.instance;
    let path = machine.files.style().display(&machine.home.join(name));
    put(world, &path, text, &machine.user.clone(), mode);
}

pub(crate) fn has_any_certificate(facts: &Facts) -> bool {
    (facts.clients.iter()).any(|client| client.entry.has_client_certificate)
}

/// CloudHSM CLI connected somehow, so if no file has a certificate, they aren't the ones in use.
pub(crate) fn lacks_certificate(facts: &Facts, entry: &ConfigEntry) -> bool {
    !entry.has_client_certificate && has_any_certificate(facts)
}

/// Returns `true` if the copy's clients need a stand-in certificate.
pub(crate) fn uses_mutual_tls(facts: &Facts) -> bool {
    facts.enforcement().is_some_and(|it| it != Extent::Nowhere)
        || (has_any_certificate(facts) && !facts.anchors().is_empty())
}

/// Installs and configures CloudHSM CLI, and each other client whose configuration was imported.
pub(crate) fn configure(world: &mut World, facts: &Facts, notes: &mut Vec<String>) {
    let anchor = world.cluster.current().trust_anchor().to_owned();
    put(world, Flavour::Linux.customer_ca(), &anchor, "root", 0o644);
    if uses_mutual_tls(facts) {
        let MutualTlsFiles {
            certificate, key, ..
        } = MutualTlsFiles::built_in();
        let user = world.instance.user.clone();
        put(world, MUTUAL_TLS_PATHS[0], certificate, "root", 0o644);
        put(world, MUTUAL_TLS_PATHS[1], key, &user, 0o600);
        notes.push(format!(
            "The clients use a made-up mutual TLS certificate, `{}`, which counts as coming from \
             the first trust anchor.",
            MUTUAL_TLS_PATHS[0]
        ));
    }

    for component in [
        Component::Cli,
        Component::Pkcs11,
        Component::OpensslProvider,
        Component::OpensslEngine,
    ] {
        let entry = facts.simulated_client(component).map(|client| client.entry);
        match component {
            Component::Cli => {}
            _ if entry.is_none() => continue,
            Component::Pkcs11 => _ = complete_stage(world, Stage::Pkcs11),
            module => set_up_openssl_module(world, module),
        }
        write_config(world, facts, component, entry);
    }
}

fn write_config<'a>(
    world: &mut World,
    facts: &Facts<'a>,
    component: Component,
    entry: Option<&'a ConfigEntry>,
) {
    let path = component.config_path(Flavour::Linux);
    let installed = world.instance.read_file(path).map(String::from_utf8_lossy);
    let Some(mut json) = installed.and_then(|text| saved::parse(&text).ok()) else {
        return;
    };
    let cluster = world.cluster.current();
    let hosts = entry.into_iter().flat_map(|entry| &entry.hosts);
    // The simulator has no IPv6 or DNS. A name could stand for any HSM, so it gets them all.
    let to_ipv4 = |host: &'a String| match host.parse().ok()? {
        IpAddr::V4(_) => Some(host.as_str()),
        IpAddr::V6(_) => {
            (facts.cluster.hsm_at(host)).map_or(Some(DEAD_ADDRESS), |it| it.eni_ip.as_deref())
        }
    };
    let addresses = hosts
        .take(HOSTS_MAX)
        .map(to_ipv4)
        .collect::<Option<Vec<_>>>();
    let addresses = (addresses.filter(|_| entry.is_some())).unwrap_or_else(|| {
        cluster
            .nodes()
            .iter()
            .map(|it| it.eni_ip.as_str())
            .collect()
    });

    let settings = &mut json["clusters"][0]["cluster"];
    if !addresses.is_empty() {
        settings["servers"] = Config::servers_json(&addresses);
    }
    if entry.is_some_and(|it| it.cluster_id.is_some()) {
        settings["cluster_id"] = cluster.id().into();
    }
    if entry.is_some_and(|it| it.skips_availability_check) {
        settings["options"] = json!({ "disable_key_availability_check": true });
    }
    if uses_mutual_tls(facts) && !entry.is_some_and(|it| lacks_certificate(facts, it)) {
        for (key, path) in CLIENT_FILE_KEYS.into_iter().zip(MUTUAL_TLS_PATHS) {
            settings[key] = path.into();
        }
    }
    put(world, path, &saved::write_pretty(&json), "root", 0o644);
}

pub(crate) fn write_signing_keys(world: &mut World, keys: &SigningKeys, notes: &mut Vec<String>) {
    let mut names = BTreeSet::new();
    let mut has_shared_file = false;
    for (user, [private, _]) in keys {
        if !names.insert(&user.name) {
            continue;
        }
        if has_own_key_file(user, names.len() - 1) {
            put_at_home(world, &format!("{}.key", user.name), private, 0o600);
        } else if !std::mem::replace(&mut has_shared_file, true) {
            put_at_home(world, SHARED_KEY_FILE, private, 0o600);
        }
    }
    if !keys.is_empty() {
        notes.push(
            "Each user who has a quorum or MFA key has a made-up one, in `USER.key` in the home \
             directory. These come from a small built-in set, so two users can have the same key."
                .to_owned(),
        );
    }
    if has_shared_file {
        notes.push(format!(
            "A user who has no key file of their own signs with `{SHARED_KEY_FILE}`."
        ));
    }
}

/// Saves `notes` in the home directory, and adds a last one that says where.
pub(crate) fn write_note(world: &mut World, notes: &mut Vec<String>) {
    let items: Vec<_> = notes.iter().map(|note| format!("- {note}\n")).collect();
    let text = format!(
        "This is a simulated copy of {}. Nothing that you do here affects a real cluster.\n\n{}",
        world.cluster.current().id(),
        items.concat()
    );
    put_at_home(world, NOTE, &text, 0o644);
    notes.push(format!(
        "This list is also in `{NOTE}` in the home directory."
    ));
}
