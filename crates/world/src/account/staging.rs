//! Completes [`Stage`]s of cluster setup in advance, so that a lesson can start partway through.

use dojo_base::{
    crypto::{JobOutput, keys::TaskOutput},
    record::Operator,
    replay::Need,
    saved::Value,
};
use dojo_cluster::{
    hsm::Key,
    service::{
        Call, ClusterRecord, HsmPhase, Service, identity,
        network::{DEFAULT_GROUP, INSTANCE, REGION, SUBNETS, ZONES},
        table::{CREATE_CLUSTER, CREATE_HSM, MODIFY_INSTANCE_ATTRIBUTE, OPERATIONS, Operation},
    },
};
use dojo_lesson::Stage;
use dojo_machine::{MachineId, files::record_encrypted_key};
use serde_json::json;

use crate::{ClientFiles, ClientPaths, World, client::install};

/// Performs one stage of cluster setup and waits for it to finish. Returns `None` if a prerequisite
/// is missing.
pub fn complete_stage(world: &mut World, stage: Stage) -> Option<()> {
    // Require an AWS account up front, since stages that only write files never check for one.
    world.account()?;

    match stage {
        Stage::Cluster
        | Stage::ThreeZoneCluster
        | Stage::Hsm
        | Stage::Request
        | Stage::Ca
        | Stage::Signed
        | Stage::Initialized
        | Stage::Client
        | Stage::Ports
        | Stage::CaKeyRemoved => complete_first_stage(world, stage),
        Stage::ThirdHsm => create_hsm(world, ZONES[2]),
        Stage::AllConfigured => configure_client(world, world.cluster.current().nodes().len()),
        Stage::FailedHsm => {
            if cluster_record_mut(world)?.pending_hsms.is_empty() {
                create_hsm(world, ZONES[0])?;
            }
            wait_for_pending(world)?;
            cluster_record_mut(world)?.degrade_first_hsm()
        }
        Stage::ReplacedHsm => {
            let slots = &world.account()?.selected_record()?.pending_hsms;
            let unclaimed = slots
                .iter()
                .find(|slot| slot.phase == HsmPhase::Uninitialized)?;
            let address = unclaimed.address.clone();
            delete_hsm(world, &address)?;
            create_hsm(world, ZONES[0])
        }
        Stage::Certificate => {
            let path = world.instance.flavour.customer_ca();
            write_file(world, path, identity::pem("customer"))
        }
        Stage::Configured => configure_client(world, 1),
        Stage::CaKeyEncrypted => {
            let file = identity::pem("encrypted customer key");
            let original = identity::pem("customer key");
            record_encrypted_key(world, file.as_bytes(), original.as_bytes());
            write_file(world, "customerCA.key", file)
        }
        Stage::SecondHsm => {
            // Take the backup that follows activation first, so that it's clearly the older one.
            world.settle();
            wait_for_backups(world);
            create_hsm(world, ZONES[1])
        }
        Stage::BackupCopied => {
            let backup = &world.ready_backups().next_back()?.id;
            let request = json!({ "BackupId": backup, "DestinationRegion": "us-east-1" });
            call(world, Service::CloudHsm, "CopyBackupToRegion", &request)?;
            wait_for_backups(world);
            Some(())
        }
        Stage::OneHsm => {
            let address = world.cluster.current().nodes().get(1)?.eni_ip.clone();
            delete_hsm(world, &address)?;
            configure_client(world, 1)
        }
        Stage::KeyStore => create_key_store(world, "payments", "password1"),
        Stage::KeyStoreConnected => {
            let store = &world.account()?.key_stores.first()?.id;
            let request = json!({ "CustomKeyStoreId": store });
            call(world, Service::Kms, "ConnectCustomKeyStore", &request)
        }
        Stage::Pkcs11 => set_up_pkcs11(world),
    }
}

/// Performs one of the stages that lead to a cluster's activation, and returns `None` for any other.
/// The web app loads this without the rest of the AWS API, so it must not look up an operation by name.
pub(crate) fn complete_first_stage(world: &mut World, stage: Stage) -> Option<()> {
    let id = world.cluster.current().id().to_owned();
    match stage {
        Stage::Cluster => create_cluster(world, 2),
        Stage::ThreeZoneCluster => create_cluster(world, 3),
        Stage::Hsm => create_hsm(world, ZONES[0]),
        Stage::Request => {
            // There's no CSR until the first HSM is ready. The command in AWS's guide writes an
            // empty file in that case, so do the same.
            let csr = match world.account()?.selected_record()?.identity() {
                Some(identity) => format!("{}\n", identity.csr),
                None => String::new(),
            };
            write_file(world, &format!("{id}_ClusterCsr.csr"), &csr)
        }
        Stage::Ca => {
            let key = write_file(world, "customerCA.key", identity::pem("customer key"));
            let certificate = write_file(world, "customerCA.crt", identity::pem("customer"));
            key.and(certificate)
        }
        Stage::Signed => {
            let path = format!("{id}_CustomerHsmCertificate.crt");
            write_file(world, &path, identity::pem("signed"))
        }
        Stage::Initialized => {
            let now = world.clock;
            let signed = identity::pem("signed");
            let anchor = identity::pem("customer");
            cluster_record_mut(world)?.start_initialization(signed, anchor, now);
            wait_for_pending(world)
        }
        Stage::Client => {
            install::install_cli_2026(&mut world.instance, world.clock);
            Some(())
        }
        Stage::Ports => {
            let group = &world.account()?.selected_record()?.security_group;
            let request = json!({ "InstanceId": INSTANCE, "Groups": [DEFAULT_GROUP, group] });
            invoke(world, &MODIFY_INSTANCE_ATTRIBUTE, &request, None)
        }
        Stage::CaKeyRemoved => world
            .put_file(MachineId::Instance, "customerCA.key", None)
            .ok(),
        _ => None,
    }
}

fn cluster_record_mut(world: &mut World) -> Option<&mut ClusterRecord> {
    world.cluster.account_mut()?.selected_record_mut()
}

fn create_cluster(world: &mut World, zones: usize) -> Option<()> {
    let subnets: Vec<_> = SUBNETS[..zones].iter().map(|subnet| subnet.id).collect();
    let request = json!({ "HsmType": "hsm2m.medium", "Mode": "FIPS", "SubnetIds": subnets });
    invoke(world, &CREATE_CLUSTER, &request, None)
}

fn create_hsm(world: &mut World, zone: &str) -> Option<()> {
    let request = json!({ "ClusterId": world.cluster.current().id(), "AvailabilityZone": zone });
    invoke(world, &CREATE_HSM, &request, None)
}

fn delete_hsm(world: &mut World, address: &str) -> Option<()> {
    let request = json!({ "ClusterId": world.cluster.current().id(), "EniIp": address });
    call(world, Service::CloudHsm, "DeleteHsm", &request)
}

/// Rewrites the CMU and CloudHSM CLI configuration files to list the cluster's first `count` HSMs.
fn configure_client(world: &mut World, count: usize) -> Option<()> {
    let nodes = world.cluster.current().nodes().get(..count)?;
    let addresses: Vec<_> = nodes.iter().map(|node| node.eni_ip.as_str()).collect();
    for (path, text) in world.instance.configurations_for(&addresses) {
        write_file(world, path, &text)?;
    }
    Some(())
}

/// Creates a disconnected key store for the current cluster. `password` is for `kmsuser`.
pub fn create_key_store(world: &mut World, name: &str, password: &str) -> Option<()> {
    let request = json!({
        "CustomKeyStoreName": name,
        "CloudHsmClusterId": world.cluster.current().id(),
        "TrustAnchorCertificate": world.cluster.current().trust_anchor(),
        "KeyStorePassword": password,
    });
    call(world, Service::Kms, "CreateCustomKeyStore", &request)
}

/// Creates a KMS key in the connected key store named `store`. It has `key`'s material, and `key`'s
/// label as its description.
pub(crate) fn create_kms_key(world: &mut World, store: &str, key: &Key) -> Option<()> {
    let stores = &world.account()?.key_stores;
    let request = json!({
        "Origin": "AWS_CLOUDHSM",
        "CustomKeyStoreId": stores.iter().find(|it| it.name() == store)?.id,
        "Description": key.label,
    });
    let generated = JobOutput::Key(TaskOutput::Key(key.material.as_ref().clone()));
    invoke(
        world,
        operation(Service::Kms, "CreateKey")?,
        &request,
        Some(&generated),
    )
}

fn set_up_pkcs11(world: &mut World) -> Option<()> {
    install::install_pkcs11(&mut world.instance, world.clock)?;
    let text =
        world
            .instance
            .pkcs11_config_for(&[&world.cluster.current().nodes().first()?.eni_ip]);
    write_file(world, dojo_pkcs11::config::PATH, &text)
}

fn write_file(world: &mut World, path: &str, text: &str) -> Option<()> {
    world
        .put_file(MachineId::Instance, path, Some(text.to_owned()))
        .ok()
}

/// Calls an AWS API operation and waits for it to finish. Returns `None` if the operation fails or
/// needs a cryptographic job.
fn call(world: &mut World, service: Service, name: &str, request: &Value) -> Option<()> {
    invoke(world, operation(service, name)?, request, None)
}

fn operation(service: Service, name: &str) -> Option<&'static Operation> {
    (OPERATIONS.iter()).find(|it| it.service == service && it.name == name)
}

/// Like [`call`], but answers a cryptographic job with `output`.
fn invoke(
    world: &mut World,
    operation: &Operation,
    request: &Value,
    output: Option<&JobOutput>,
) -> Option<()> {
    let mut call = Call {
        account: world.cluster.account_mut()?,
        clock: &mut world.clock,
        real_time: None,
        operator: Operator::Person,
        salt: &world.salt,
        region: REGION,
        has_role: true,
        request: request.as_object()?,
        job: &mut |job| output.cloned().ok_or(Need::Job(job)),
    };
    call.account.settle(*call.clock, call.salt);
    operation.invoke(&mut call).ok()?;
    wait_for_pending(world)
}

/// Advances the clock until the account has no pending operations.
fn wait_for_pending(world: &mut World) -> Option<()> {
    while let Some(pending) = world.account()?.next_change() {
        world.clock = world.clock.max(pending.due);
        world.settle();
    }
    Some(())
}

/// Advances the clock until every backup is complete.
fn wait_for_backups(world: &mut World) {
    if let Some(due) = world.backups().filter_map(|backup| backup.due).max() {
        world.clock = world.clock.max(due);
        let World {
            cluster,
            clock,
            salt,
            ..
        } = world;
        if let Some(account) = cluster.account_mut() {
            account.settle(*clock, salt);
        }
    }
}
