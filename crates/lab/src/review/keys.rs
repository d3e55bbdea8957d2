//! Checks the settings that protect against losing keys.

use dojo_base::saved::{self, Value};
use dojo_cluster::{
    cloud::{Cluster, group_by_handle},
    service::Account,
};

use super::{Finding, list_names, network::live_record};
use crate::host::{ClientPaths, World};

/// A shorter backup retention period, in days, gets a warning.
const RETENTION_DAYS_MIN: u16 = 30;

pub(super) fn in_sync(cluster: &Cluster) -> Finding {
    let nodes = cluster.nodes();
    if nodes.len() < 2 || !cluster.has_keys() {
        return Finding::not_applicable("There are no keys to compare between HSMs");
    }

    let token_keys = nodes
        .iter()
        .flat_map(|node| node.hsm().keys())
        .filter(|key| key.is_token());
    let labels: Vec<_> = group_by_handle(token_keys)
        .into_iter()
        .filter(|copies| copies.len() < nodes.len())
        .filter_map(|copies| Some(copies.first()?.label.as_str()))
        .collect();
    if labels.is_empty() {
        return Finding::passed("Every HSM has the same keys");
    }
    Finding::warning("Some keys aren't on every HSM")
        .risk(format!(
            "A key that's on only one HSM is lost if that HSM fails before the next backup. This \
             affects {}.",
            list_names(labels)
        ))
        .fix(
            "AWS CloudHSM copies keys between HSMs in the background, so check again in a few \
             minutes. If a key is still missing, make sure that its owner exists on every HSM.",
        )
}

pub(super) fn availability(world: &World) -> Finding {
    let clients = [
        (
            "CloudHSM CLI",
            "configure-cli",
            world.instance.flavour.cli_config(),
        ),
        (
            "The PKCS #11 library",
            "configure-pkcs11",
            dojo_pkcs11::config::PATH,
        ),
    ];
    let mut has_settings = false;
    let mut unreadable = None;
    for (client, configure, path) in clients {
        let Some(file) = world.instance.read_file(path) else {
            continue;
        };
        let config = saved::parse(&String::from_utf8_lossy(file)).unwrap_or_default();
        let Some(entries) = config["clusters"].as_array() else {
            unreadable = Some(path);
            continue;
        };
        for entry in entries
            .iter()
            .filter(|entry| !is_for_another_cluster(entry, world))
        {
            has_settings = true;
            if entry["cluster"]["options"]["disable_key_availability_check"] == true {
                return Finding::must_fix("The key availability check is off")
                    .risk(format!(
                        "{client} will use a key that exists on only one HSM. If that HSM fails, \
                         you can lose the key and everything that it encrypted."
                    ))
                    .fix(format!(
                        "Run `{configure} --enable-key-availability-check` as an administrator."
                    ));
            }
        }
    }
    match unreadable {
        Some(path) => Finding::not_applicable(format!("The review couldn't read `{path}`")),
        None if has_settings => Finding::passed("The key availability check is on"),
        None => Finding::not_applicable("There are no Client SDK 5 settings for this cluster yet"),
    }
}

/// Returns `true` if a Client SDK 5 configuration entry lists HSMs, but only other clusters' HSMs.
fn is_for_another_cluster(entry: &Value, world: &World) -> bool {
    let servers = entry["cluster"]["servers"].as_array().into_iter().flatten();
    let clusters: Vec<_> = servers
        .filter_map(|server| world.cluster.with_hsm_at(server["hostname"].as_str()?))
        .map(Cluster::id)
        .collect();
    !clusters.is_empty() && !clusters.contains(&world.cluster.id())
}

pub(super) fn backup_retention(account: &Account) -> Finding {
    let Some(record) = live_record(account) else {
        return Finding::not_applicable("There's no backup retention policy to check yet");
    };
    let days = record.retention_days();
    if days >= RETENTION_DAYS_MIN {
        return Finding::passed(format!("Backups are kept for {days} days"));
    }
    Finding::warning(format!("Backups are kept for only {days} days"))
        .risk(
            "Restoring a backup is the only way to recover a deleted key or user. If no one \
             notices the mistake in time, the last good backup will be gone.",
        )
        .fix("Keep backups for at least 30 days. The default is 90.")
        .command(format!(
            "aws cloudhsmv2 modify-cluster --cluster-id {} --backup-retention-policy \
             Type=DAYS,Value=90{}",
            record.cluster.id(),
            super::network::region_option(record)
        ))
}
