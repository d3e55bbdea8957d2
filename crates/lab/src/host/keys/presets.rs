//! What the presets `keys` and `active-cluster` have beside their HSMs and users.

use dojo_base::clock::Era;
use dojo_cluster::{assets::CUSTOMER_CA, cloud::Cluster, hsm::DeviceKind, service::Account};
use dojo_machine::files::Contents;

use super::described;
use crate::host::{
    ClientPaths, Preset, Software, World,
    client::{config, install},
};

/// The keys of [`Preset::Keys`].
const KEYS: [&str; 7] = [
    "aes-1 card-data alice encrypt=true decrypt=true extractable=false",
    "aes-2 transport alice wrap=true unwrap=true shared=bob",
    "rsa-1 statements alice sign=true decrypt=true unwrap=true shared=bob shared=carol",
    "ec-1 payments bob sign=true extractable=false shared=alice shared=carol quorum=2",
    "secret-1 webhook bob",
    "aes-3 backup-2022 carol encrypt=true decrypt=true wrap-with-trusted=true",
    "ec-2 releases carol sign=true",
];

/// Completes the world of a preset.
pub(in crate::host) fn furnish(world: &mut World, preset: Preset) {
    match preset {
        Preset::Keys => add_keys(world),
        Preset::ActiveCluster => bring_to_today(world),
        _ => {}
    }
}

fn add_keys(world: &mut World) {
    let addresses: Vec<_> = world
        .cluster
        .nodes()
        .iter()
        .map(|node| node.eni_ip.clone())
        .collect();
    for words in KEYS {
        for key in described(words, world).expect("the preset's keys are valid") {
            for address in &addresses {
                world
                    .cluster
                    .change_device(address, |hsm| hsm.put_key(&key));
            }
        }
    }
}

/// Makes machines, HSMs and account those of 2026, with CloudHSM CLI installed and configured.
fn bring_to_today(world: &mut World) {
    let (flavour, era) = (world.instance.flavour, Era::Y2026);
    world.laptop = install::laptop(flavour).of_era(era);
    world.instance = install::new_instance(flavour, era, Software::Sdk5);
    let addresses: Vec<_> = world
        .cluster
        .nodes()
        .iter()
        .map(|node| node.eni_ip.as_str())
        .collect();
    let configuration = Contents::text(config::cli(flavour, &addresses).text());
    for (path, contents) in [
        (flavour.cli_config(), configuration),
        (flavour.customer_ca(), install::asset(CUSTOMER_CA)),
    ] {
        world
            .instance
            .files
            .put(path, contents, flavour.owner(), 0o644, world.clock);
    }
    world.begin_at(era.beginning());
    world
        .cluster
        .devices_mut()
        .for_each(|hsm| *hsm = hsm.clone().of_kind(DeviceKind::Hsm2m));
    let mut account = Account::around(
        Cluster::clone(&world.cluster),
        &world.instance.address,
        &world.salt,
    );
    (account.era, account.has_role) = (era, true);
    let hsm_type = account.hsm_type();
    for record in &mut account.clusters {
        (record.hsm_type, record.is_backed_up) = (hsm_type.to_owned(), false);
    }
    world.cluster = account.into();
    world.settle();
}
