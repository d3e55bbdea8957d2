//! Checks which setup [`Milestone`]s the cluster has reached.

use dojo_base::crypto::{Fingerprint, der::has_ca_constraint};
use dojo_cluster::{
    client::SDK_PORT,
    cloud::{Cluster, ClusterState},
    hsm::{Hsm, first_certificate},
    service::{
        HsmPhase, KeyStore,
        identity::Identity,
        network::{DEFAULT_GROUP, RDP_PORT, REGION, SSH_PORT, Subnet},
    },
};
use dojo_lesson::{ClientKind, ClientSetting, Milestone};
use dojo_machine::{Flavour, files::Entry};

use super::ca_files::{certificates, is_ca_copied, is_certificate_copied, is_key_kept};
use crate::{
    ClientConfig, ClientEntry, ClientPaths, World, client::install::PKCS11_LIBRARY, registry,
};

/// Returns `true` if the cluster setup `milestone` is currently met. A milestone can become unmet
/// again, such as when the learner deletes a file.
#[expect(
    clippy::too_many_lines,
    reason = "a flat match with one arm per milestone"
)]
pub fn has_reached(world: &World, cluster: &Cluster, milestone: Milestone) -> bool {
    let record = world.record_of(cluster);
    let identity = record.and_then(registry::identity_of);
    let key_store = world.newest_key_store();

    let slots = record.map_or(&[][..], |record| &record.pending_hsms);
    let any_slot = |test: fn(HsmPhase) -> bool| slots.iter().any(|slot| test(slot.phase));
    let has_ready_hsm =
        !cluster.nodes().is_empty() || any_slot(|phase| phase == HsmPhase::Uninitialized);

    let on_every_hsm = |test: fn(&Hsm) -> bool| {
        !cluster.nodes().is_empty() && cluster.nodes().iter().all(|node| test(node.hsm()))
    };
    let cli = |test: &dyn Fn(&ClientEntry) -> bool| {
        has_entry(world, world.instance.flavour.cli_config(), test)
    };
    let is_saved = |text: &str| home_files(world).any(|file| contains_text(file, text));
    let cluster_file = |suffix: &str| home_file(world, &format!("{}_{suffix}", cluster.id()));
    let ca_key = home_file(world, "customerCA.key");
    let ca_certificate = home_file(world, "customerCA.crt");

    match milestone {
        Milestone::Cluster => !matches!(
            cluster.state(),
            ClusterState::Deleted | ClusterState::DeleteInProgress
        ),
        Milestone::Waiting => record.is_some_and(|record| record.next_change().is_some()),
        Milestone::HsmOrdered => {
            has_ready_hsm || any_slot(|phase| matches!(phase, HsmPhase::Creating(_)))
        }
        Milestone::HsmReady => has_ready_hsm,
        Milestone::HsmDegraded => any_slot(|phase| phase == HsmPhase::Degraded),
        Milestone::TwoZones => cluster
            .nodes()
            .windows(2)
            .any(|pair| pair[0].availability_zone != pair[1].availability_zone),
        Milestone::Fips => record.is_some_and(|record| record.mode() == "FIPS"),
        Milestone::ThreeSubnets => {
            subnets(world, cluster)
                .filter(|subnet| !subnet.is_public())
                .count()
                >= 3
        }
        Milestone::EveryZone => has_hsm_in_every_zone(world, cluster),
        Milestone::AllConfigured => {
            world.is_cli_configured(cluster) && cli(&|entry| entry.lists_every_hsm_of(cluster))
        }
        Milestone::CaCopied => is_ca_copied(world, cluster),
        Milestone::TestBackup => world.test_backups().next().is_some(),
        Milestone::SeveralTestBackups => world.test_backups().count() > 1,
        Milestone::TestBackupCopied => world
            .test_backups_anywhere()
            .any(|backup| backup.region != REGION),
        Milestone::CaCertificateCopied => match cluster.custom_trust_anchor() {
            Some(_) => is_certificate_copied(world, cluster),
            None => world.laptop.files.has_text(".crt", "CERTIFICATE"),
        },
        Milestone::CaKeyKept => is_key_kept(world, cluster),
        Milestone::OriginalBackupDeleted => is_original_backup_deleted(world),
        Milestone::CaCopyInPlace => {
            has_local_file(world, "customerCA.key") && has_local_file(world, "customerCA.crt")
        }
        Milestone::RequestSaved => identity.is_some_and(|identity| is_saved(identity.csr)),
        Milestone::RequestInPlace => identity
            .zip(cluster_file("ClusterCsr.csr"))
            .is_some_and(|(identity, file)| contains_text(file, identity.csr)),
        Milestone::IdentitySaved => identity.is_some_and(|identity| {
            is_saved(identity.hsm)
                && is_saved(identity.aws_hardware)
                && is_saved(identity.manufacturer_hardware)
        }),
        Milestone::KeySaved => has_key_at_home(world),
        Milestone::RootSaved => home_files(world)
            .filter_map(certificate_der)
            .any(|der| is_customer_ca(&der)),
        Milestone::RootInPlace => {
            ca_certificate.and_then(certificate_der).is_some()
                && is_up_to_date(ca_certificate, ca_key)
        }
        Milestone::Signed => is_signed(world, cluster),
        Milestone::SignedInPlace => {
            let signed = cluster_file("CustomerHsmCertificate.crt");
            identity
                .zip(signed)
                .is_some_and(|(identity, file)| certifies_hsm_key(file, identity))
                && is_up_to_date(signed, ca_certificate)
        }
        Milestone::MtlsAnchor => on_every_hsm(|hsm| !hsm.mutual_tls().anchors.is_empty()),
        Milestone::MtlsEnforced => on_every_hsm(|hsm| hsm.mutual_tls().is_enforced),
        Milestone::ClientCertificate => {
            cli(&|entry| entry.can_read_client_files(&world.instance, &world.instance.user))
        }
        Milestone::ClientKeyExposed => cli(&|entry| entry.is_client_key_exposed(&world.instance)),
        Milestone::Listed => cli(&|entry| entry.lists_an_hsm_of(cluster)),
        Milestone::WeakHashesAllowed => cli(&ClientEntry::allows_weak_hashes),
        Milestone::Claimed => cluster.state().is_claimed(),
        Milestone::AnchorInPlace => ca_certificate
            .zip(cluster.custom_trust_anchor())
            .is_some_and(|(file, anchor)| starts_with_chain(file, anchor)),
        Milestone::ClientInstalled => world.instance.files.has_program("cloudhsm-cli"),
        Milestone::PortsOpen => record.is_some() && cluster.allows_port(SDK_PORT),
        Milestone::AvailabilityChecked => !cli(&ClientEntry::skips_availability_check),
        Milestone::KeyStore => key_store.is_some(),
        Milestone::KeyStoreConnected => key_store.is_some_and(KeyStore::is_connected),
        Milestone::KeyStoreConnecting => key_store.is_some_and(KeyStore::is_connecting),
        Milestone::KeyStoreFailed => key_store.is_some_and(KeyStore::has_failed),
        Milestone::KeyStorePassword => key_store.is_some_and(|store| {
            let mut nodes = cluster.nodes().iter();
            nodes.any(|node| store.knows_password(node.hsm()))
        }),
        Milestone::RemoteAccess => {
            let port = match world.instance.flavour {
                Flavour::Linux => SSH_PORT,
                Flavour::Windows => RDP_PORT,
            };
            world
                .account()
                .is_none_or(|account| account.admits_learner(port))
        }
        Milestone::OnlyOwnGroup => world
            .account()
            .is_some_and(|account| account.instance_groups == [DEFAULT_GROUP]),
        Milestone::Configured => world.is_cli_configured(cluster),
        Milestone::BackupReady => world.ready_backups().next().is_some(),
        Milestone::BackupKept => world
            .ready_backups()
            .next_back()
            .is_some_and(|backup| backup.never_expires),
        Milestone::BackupCopied => world
            .backups()
            .any(|backup| backup.region != REGION && backup.deletion_time.is_none()),
        Milestone::Pkcs11Installed => [PKCS11_LIBRARY, "pkcs11-tool"]
            .iter()
            .all(|name| world.instance.files.has_program(name)),
        Milestone::Pkcs11Configured => {
            world.is_sdk_5_configured(cluster, dojo_pkcs11::config::PATH)
        }
        Milestone::Pkcs11AvailabilityChecked => !is_set(
            world,
            ClientKind::Pkcs11,
            ClientSetting::SkipAvailabilityCheck,
        ),
    }
}

/// Returns `true` if the learner has signed the cluster's CSR and saved the certificate
/// somewhere in the home directory on the client instance.
pub fn is_signed(world: &World, cluster: &Cluster) -> bool {
    world
        .record_of(cluster)
        .and_then(registry::identity_of)
        .is_some_and(|identity| home_files(world).any(|file| certifies_hsm_key(file, identity)))
}

fn subnets<'a>(world: &'a World, cluster: &Cluster) -> impl Iterator<Item = &'a Subnet> {
    world
        .account()
        .zip(world.record_of(cluster))
        .into_iter()
        .flat_map(|(account, record)| account.network.subnets_of(record))
}

fn has_hsm_in_every_zone(world: &World, cluster: &Cluster) -> bool {
    let has_hsm = |subnet: &Subnet| {
        cluster
            .nodes()
            .iter()
            .any(|node| node.availability_zone == subnet.zone)
    };
    !cluster.nodes().is_empty() && subnets(world, cluster).all(has_hsm)
}

fn is_original_backup_deleted(world: &World) -> bool {
    let original = world
        .account()
        .and_then(|account| account.clusters.iter().find(|record| !record.is_restored()));
    original.is_some_and(|record| {
        world.backups().any(|backup| {
            backup.region == REGION
                && backup.deletion_time.is_some()
                && backup.cluster_id() == record.cluster.id()
        })
    })
}

/// Returns `true` if the home directory on the learner's local computer has `name`.
pub fn has_local_file(world: &World, name: &str) -> bool {
    let laptop = &world.laptop;
    laptop.files.find(&laptop.home.join(name), "root").is_ok()
}

/// Returns `true` if `setting` is on for any cluster in `client`'s configuration.
pub fn is_set(world: &World, client: ClientKind, setting: ClientSetting) -> bool {
    let path = match client {
        ClientKind::Cli => world.instance.flavour.cli_config(),
        ClientKind::Pkcs11 => dojo_pkcs11::config::PATH,
        _ => return false,
    };
    has_entry(world, path, &|entry| match setting {
        ClientSetting::SkipAvailabilityCheck => entry.skips_availability_check(),
        ClientSetting::AllowWeakHashes => entry.allows_weak_hashes(),
    })
}

fn has_key_at_home(world: &World) -> bool {
    let files = &world.instance.files;
    let at_home = files.descendants(&world.instance.home);
    files
        .private_keys()
        .iter()
        .any(|key| at_home.contains(&key.path))
}

/// Returns `true` if any cluster in the Client SDK 5 configuration file at `path` passes `test`.
fn has_entry(world: &World, path: &str, test: &dyn Fn(&ClientEntry) -> bool) -> bool {
    ClientConfig::read_sdk_5(&world.instance, path)
        .entries()
        .iter()
        .any(test)
}

/// Iterates over everything under the learner's home directory on the client instance.
fn home_files(world: &World) -> impl Iterator<Item = &Entry> {
    let machine = &world.instance;
    let paths = machine.files.descendants(&machine.home).into_iter();
    paths.filter_map(|path| machine.files.find(&path, "root").ok())
}

fn home_file<'w>(world: &'w World, name: &str) -> Option<&'w Entry> {
    world
        .instance
        .files
        .find(&world.instance.home.join(name), "root")
        .ok()
}

/// Returns `true` if both files exist and `file` is at least as new as `source`.
fn is_up_to_date(file: Option<&Entry>, source: Option<&Entry>) -> bool {
    file.zip(source)
        .is_some_and(|(file, source)| file.modified >= source.modified)
}

/// Searches a file for `text`, ignoring carriage returns in the file.
fn contains_text(file: &Entry, text: &str) -> bool {
    String::from_utf8_lossy(file.contents.bytes())
        .replace('\r', "")
        .contains(text)
}

/// Returns `true` if `file` starts with all of the certificates in the PEM text `chain`.
fn starts_with_chain(file: &Entry, chain: &str) -> bool {
    certificates(file.contents.bytes()).starts_with(&certificates(chain.as_bytes()))
}

fn certificate_der(file: &Entry) -> Option<Vec<u8>> {
    first_certificate(&String::from_utf8_lossy(file.contents.bytes()))
}

/// Returns `true` for a CA certificate that isn't one of the simulated AWS or manufacturer CAs.
///
/// Milestones are evaluated after every input, so signature checks are left to
/// `initialize-cluster`.
pub(crate) fn is_customer_ca(der: &[u8]) -> bool {
    has_ca_constraint(der) && !String::from_utf8_lossy(der).contains("(SIMULATED)")
}

/// Returns `true` if `file` is a certificate for the HSM's public key, as produced by signing the
/// cluster's CSR. The AWS-provided HSM certificate doesn't count, even though it has the same key.
pub(crate) fn certifies_hsm_key(file: &Entry, identity: Identity) -> bool {
    let Some((der, hsm_der)) = certificate_der(file).zip(first_certificate(identity.hsm)) else {
        return false;
    };
    let key = Fingerprint::of_certified_key(&der);
    der != hsm_der && key.is_some() && key == Fingerprint::of_certified_key(&hsm_der)
}
