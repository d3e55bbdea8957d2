//! Checks which [`Milestone`]s the setup of the current cluster has reached.

use dojo_base::saved::{self, Value};
use dojo_cluster::{
    client::SDK_PORT,
    cloud::ClusterState,
    hsm::first_certificate,
    service::{KeyStore, Phase, Record, identity::Identity},
};
use dojo_lesson::Milestone;
use dojo_machine::files::Entry;

use crate::host::{ClientPaths, World, keys};

fn record(world: &World) -> Option<&Record> {
    world.account()?.selected_record()
}

fn store(world: &World) -> Option<&KeyStore> {
    world.account()?.key_stores.last()
}

/// Returns the configuration of CloudHSM CLI on the client instance.
pub(super) fn cli_config(world: &World) -> Option<Value> {
    saved::parse(str::from_utf8(world.instance.bytes(world.instance.flavour.cli_config())?).ok()?)
        .ok()
}

pub(crate) fn has_reached(world: &World, milestone: Milestone) -> bool {
    let (cluster, state) = (&world.cluster, world.cluster.state());
    let identity = record(world).and_then(Record::identity);
    let slots = record(world).map_or(&[][..], |record| &record.slots);
    let has = |test: fn(Phase) -> bool| slots.iter().any(|slot| test(slot.phase));
    let is_ready = !cluster.nodes().is_empty() || has(|phase| phase == Phase::Unclaimed);
    let has_text = |file: &Entry, text: &str| {
        String::from_utf8_lossy(file.contents.bytes())
            .replace('\r', "")
            .contains(text)
    };
    let is_saved = |text: &str| files(world).any(|file| has_text(file, text));
    let usual = |ending: &str| home_file(world, &format!("{}_{ending}", cluster.id()));
    let (key, root) = (
        home_file(world, "customerCA.key"),
        home_file(world, "customerCA.crt"),
    );
    let is_after = |one: Option<&Entry>, other: Option<&Entry>| {
        one.zip(other)
            .is_some_and(|(one, other)| one.modified >= other.modified)
    };
    match milestone {
        Milestone::Cluster => !matches!(
            state,
            ClusterState::Deleted | ClusterState::DeleteInProgress
        ),
        Milestone::Waiting => record(world).is_some_and(|record| record.pending().is_some()),
        Milestone::HsmOrdered => is_ready || has(|phase| matches!(phase, Phase::Creating(_))),
        Milestone::HsmReady => is_ready,
        Milestone::HsmDegraded => has(|phase| phase == Phase::Degraded),
        Milestone::TwoZones => cluster
            .nodes()
            .windows(2)
            .any(|pair| pair[0].availability_zone != pair[1].availability_zone),
        Milestone::RequestSaved => identity.is_some_and(|identity| is_saved(identity.request)),
        Milestone::RequestInPlace => identity
            .zip(usual("ClusterCsr.csr"))
            .is_some_and(|(identity, file)| has_text(file, identity.request)),
        Milestone::IdentitySaved => identity.is_some_and(|it| {
            [it.hsm, it.aws_hardware, it.manufacturer_hardware]
                .into_iter()
                .all(is_saved)
        }),
        Milestone::KeySaved => files(world).any(|file| has_text(file, "PRIVATE KEY-----")),
        Milestone::RootSaved => files(world)
            .filter_map(certificate)
            .any(|der| is_own_root(&der)),
        Milestone::RootInPlace => root.and_then(certificate).is_some() && is_after(root, key),
        Milestone::Signed => is_signed(world),
        Milestone::SignedInPlace => {
            let signed = usual("CustomerHsmCertificate.crt");
            identity
                .zip(signed)
                .is_some_and(|(identity, file)| is_for(file, identity))
                && is_after(signed, root)
        }
        Milestone::Claimed => state.is_claimed(),
        Milestone::AnchorInPlace => root
            .and_then(certificate)
            .is_some_and(|der| cluster.own_trust_anchor().and_then(first_certificate) == Some(der)),
        Milestone::ClientInstalled => world.instance.files.has_program("cloudhsm-cli"),
        Milestone::PortsOpen => record(world).is_some() && cluster.admits(SDK_PORT),
        Milestone::AvailabilityChecked => cli_config(world).is_none_or(|file| {
            file["clusters"][0]["cluster"]["options"]["disable_key_availability_check"] != true
        }),
        Milestone::KeyStore => store(world).is_some(),
        Milestone::KeyStoreConnected => store(world).is_some_and(KeyStore::is_connected),
        Milestone::KeyStoreFailed => store(world).is_some_and(KeyStore::has_failed),
    }
}

/// Returns true if the client instance has a certificate of the learner for the key of the current cluster.
pub fn is_signed(world: &World) -> bool {
    record(world)
        .and_then(Record::identity)
        .is_some_and(|identity| files(world).any(|file| is_for(file, identity)))
}

/// Returns the files that the learner has made on the client instance.
fn files(world: &World) -> impl Iterator<Item = &Entry> {
    let machine = &world.instance;
    let paths = machine.files.below(&machine.home).into_iter();
    paths.filter_map(|path| machine.files.find(&path, "root").ok())
}

fn home_file<'w>(world: &'w World, name: &str) -> Option<&'w Entry> {
    world
        .instance
        .files
        .find(&world.instance.home.join(name), "root")
        .ok()
}

fn certificate(file: &Entry) -> Option<Vec<u8>> {
    first_certificate(&String::from_utf8_lossy(file.contents.bytes()))
}

fn contains(bytes: &[u8], part: &[u8]) -> bool {
    bytes.windows(part.len()).any(|window| window == part)
}

/// Returns true for the DER of a CA that is none of the provider or the manufacturer. These facts are asked at every
/// input, so they look for bytes, and leave parsing and signatures to `initialize-cluster`.
fn is_own_root(der: &[u8]) -> bool {
    const IS_CA: [u8; 5] = [0x30, 0x03, 0x01, 0x01, 0xff];
    const WITH_LENGTH: [u8; 5] = [0x30, 0x06, 0x01, 0x01, 0xff];
    (contains(der, &IS_CA) || contains(der, &WITH_LENGTH)) && !contains(der, b"(SIMULATED)")
}

/// Returns true for a file with a certificate over the key of an HSM, other than that of its card.
fn is_for(file: &Entry, identity: Identity) -> bool {
    const BEFORE_MODULUS: [u8; 5] = [0x02, 0x82, 0x01, 0x01, 0x00];
    let Some((der, own)) = certificate(file).zip(first_certificate(identity.hsm)) else {
        return false;
    };
    let modulus = own
        .windows(BEFORE_MODULUS.len() + 256)
        .find(|window| window.starts_with(&BEFORE_MODULUS));
    der != own && modulus.is_some_and(|modulus| contains(&der, modulus))
}

/// Returns the identifier of the `cluster`, of its security `group`, or the `address` of its first HSM. Where there is
/// none, it is the placeholder of a manual.
pub(crate) fn fill(world: &World, name: &str) -> Option<String> {
    if let Some(words) = name.strip_prefix("spare:") {
        let spare = world
            .cluster
            .nodes()
            .iter()
            .find_map(|node| keys::spare(node.hsm(), words));
        return Some(spare.unwrap_or_else(|| "<check value>".to_owned()));
    }
    let slots = record(world)
        .into_iter()
        .flat_map(|record| &record.slots)
        .map(|slot| &slot.address);
    let (value, placeholder) = match name {
        "cluster" => (record(world).map(|_| world.cluster.id()), "<cluster ID>"),
        "group" => (
            record(world).map(|record| record.group.as_str()),
            "<group ID>",
        ),
        "store" => (
            store(world).map(|store| store.id.as_str()),
            "<key store ID>",
        ),
        "address" => (
            world
                .cluster
                .nodes()
                .iter()
                .map(|node| &node.eni_ip)
                .chain(slots)
                .next()
                .map(String::as_str),
            "<address>",
        ),
        _ => return None,
    };
    Some(value.unwrap_or(placeholder).to_owned())
}
