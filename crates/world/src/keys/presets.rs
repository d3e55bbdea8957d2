//! Finishes setting up the key management presets once their HSMs and users exist.

use dojo_base::clock::Era;
use dojo_cluster::{assets::CUSTOMER_CA, cloud::Cluster, hsm::HsmType, service::Account};
use dojo_machine::files::Contents;

use super::from_description;
use crate::{
    ClientPaths, Preset, Software, World,
    client::{config, install},
};

/// The sample keys in [`Preset::Keys`]. Each has the form `MATERIAL LABEL OWNER [NAME=VALUE]...`
/// (see [`from_description`]).
const KEYS: [&str; 7] = [
    "aes-1 card-data alice encrypt=true decrypt=true extractable=false",
    "aes-2 transport alice wrap=true unwrap=true shared=bob",
    "rsa-1 statements alice sign=true decrypt=true unwrap=true shared=bob shared=carol",
    "ec-1 payments bob sign=true extractable=false shared=alice shared=carol quorum=2",
    "secret-1 webhook bob",
    "aes-3 backup-2022 carol encrypt=true decrypt=true wrap-with-trusted=true",
    "ec-2 releases carol sign=true",
];

/// Applies the extra setup that the key management presets need. Does nothing for other presets.
pub(crate) fn finish_preset(world: &mut World, preset: Preset) {
    match preset {
        Preset::Keys => add_keys(world),
        Preset::ActiveCluster | Preset::RecommendedCluster => upgrade_to_2026(world),
        Preset::NonFipsCluster => upgrade_to(HsmType::Hsm2mNonFips, world),
        _ => {}
    }
    // A cluster that's already in use has finished its first backup.
    if let Some(account) = world.cluster.account_mut() {
        for backup in account.backups.iter_mut() {
            backup.due = None;
        }
    }
}

fn add_keys(world: &mut World) {
    let addresses: Vec<_> = world
        .cluster
        .current()
        .nodes()
        .iter()
        .map(|node| node.eni_ip.clone())
        .collect();
    for description in KEYS {
        for key in from_description(description, world).expect("the preset's keys are valid") {
            for address in &addresses {
                world
                    .cluster
                    .current_mut()
                    .update_hsm(address, |hsm| hsm.put_key(&key));
            }
        }
    }
}

/// Converts the machines, HSMs, and account to their 2026 versions, with CloudHSM CLI installed and
/// configured.
pub fn upgrade_to_2026(world: &mut World) {
    let kind = if world.cluster.current().is_non_fips() {
        HsmType::Hsm2mNonFips
    } else {
        HsmType::Hsm2m
    };
    upgrade_to(kind, world);
}

fn upgrade_to(kind: HsmType, world: &mut World) {
    let flavour = world.instance.flavour;
    let era = Era::Y2026;
    world.laptop = install::laptop(flavour).with_era(era);
    world.instance = install::unconfigured_instance(flavour, era, Software::Sdk5);

    let addresses: Vec<_> = world
        .cluster
        .current()
        .nodes()
        .iter()
        .map(|node| node.eni_ip.as_str())
        .collect();
    let configuration = Contents::text(config::cli(flavour, &addresses).to_json());
    for (path, contents) in [
        (flavour.cli_config(), configuration),
        (flavour.customer_ca(), install::asset(CUSTOMER_CA)),
    ] {
        world
            .instance
            .files
            .put(path, contents, flavour.owner(), 0o644, world.clock);
    }
    world.set_start_time(era.start_time());

    for hsm in world.cluster.current_mut().hsms_mut() {
        *hsm = hsm.clone().with_type(kind);
    }

    let mut account = Account::with_cluster(
        Cluster::clone(world.cluster.current()),
        &world.instance.address,
        &world.salt,
    );
    account.era = era;
    account.has_role = true;
    let hsm_type = account.hsm_type();
    for record in &mut account.clusters {
        record.hsm_type = hsm_type.to_owned();
        record.created = era.start_time();
        record.is_backed_up = false;
    }
    world.cluster = account.into();
    world.settle();
}
