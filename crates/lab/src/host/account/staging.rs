//! Completes [`Stage`]s of cluster setup for a lesson that starts partway through.

use dojo_base::{replay::Need, saved::Value};
use dojo_cluster::service::{
    self, Call, Phase, Service, identity,
    network::{DEFAULT_GROUP, INSTANCE, REGION, SUBNETS, ZONES},
};
use dojo_lesson::Stage;
use serde_json::json;

use crate::host::{ClientFiles, ClientPaths, MachineId, World, client::install};

/// Returns `None` if something that the stage builds on is missing.
pub(crate) fn complete_stage(world: &mut World, stage: Stage) -> Option<()> {
    let (id, group) = (
        world.cluster.id().to_owned(),
        world
            .account()?
            .selected_record()
            .map(|record| record.group.clone()),
    );
    match stage {
        Stage::Cluster => {
            let subnets = [SUBNETS[0].id, SUBNETS[1].id];
            call(
                world,
                Service::CloudHsm,
                "CreateCluster",
                &json!({ "HsmType": "hsm2m.medium", "Mode": "FIPS", "SubnetIds": subnets }),
            )
        }
        Stage::Hsm => call(
            world,
            Service::CloudHsm,
            "CreateHsm",
            &json!({ "ClusterId": id, "AvailabilityZone": ZONES[0] }),
        ),
        Stage::FailedHsm => {
            complete_stage(world, Stage::Hsm)?;
            world
                .cluster
                .account_mut()?
                .selected_record_mut()?
                .fail_hsm()
        }
        Stage::ReplacedHsm => {
            let slots = &world.account()?.selected_record()?.slots;
            let address = slots
                .iter()
                .find(|slot| slot.phase == Phase::Unclaimed)?
                .address
                .clone();
            call(
                world,
                Service::CloudHsm,
                "DeleteHsm",
                &json!({ "ClusterId": id, "EniIp": address }),
            )?;
            complete_stage(world, Stage::Hsm)
        }
        Stage::Request => {
            let request = world
                .account()?
                .selected_record()?
                .identity()
                .map(|identity| identity.request);
            // Before the first HSM is ready, the command of the guide writes an empty file.
            put(
                world,
                &format!("{id}_ClusterCsr.csr"),
                &request.map(|text| format!("{text}\n")).unwrap_or_default(),
            )
        }
        Stage::Ca => put(world, "customerCA.key", identity::text("customer key")).and(put(
            world,
            "customerCA.crt",
            identity::text("customer"),
        )),
        Stage::Signed => put(
            world,
            &format!("{id}_CustomerHsmCertificate.crt"),
            identity::text("signed"),
        ),
        Stage::Initialized => {
            let (now, [signed, anchor]) = (world.clock, ["signed", "customer"].map(identity::text));
            world
                .cluster
                .account_mut()?
                .selected_record_mut()?
                .claim(signed, anchor, now);
            wait(world)
        }
        Stage::Client => {
            install::install_today(&mut world.instance, world.clock);
            Some(())
        }
        Stage::Certificate => put(
            world,
            world.instance.flavour.customer_ca(),
            identity::text("customer"),
        ),
        Stage::Configured => {
            let files =
                world
                    .instance
                    .configurations_for(&[&world.cluster.nodes().first()?.eni_ip]);
            files
                .into_iter()
                .try_for_each(|(path, text)| put(world, path, &text))
        }
        Stage::Ports => call(
            world,
            Service::Ec2,
            "ModifyInstanceAttribute",
            &json!({ "InstanceId": INSTANCE, "Groups": [DEFAULT_GROUP, group?] }),
        ),
        Stage::OneHsm => {
            let address = world.cluster.nodes().get(1)?.eni_ip.clone();
            call(
                world,
                Service::CloudHsm,
                "DeleteHsm",
                &json!({ "ClusterId": id, "EniIp": address }),
            )?;
            complete_stage(world, Stage::Configured)
        }
        Stage::KeyStore => {
            let request = json!({
                "CustomKeyStoreName": "payments",
                "CloudHsmClusterId": id,
                "TrustAnchorCertificate": world.cluster.trust_anchor(),
                "KeyStorePassword": "password1",
            });
            call(world, Service::Kms, "CreateCustomKeyStore", &request)
        }
        Stage::KeyStoreConnected => {
            let store = world.account()?.key_stores.first()?.id.clone();
            call(
                world,
                Service::Kms,
                "ConnectCustomKeyStore",
                &json!({ "CustomKeyStoreId": store }),
            )
        }
    }
}

fn put(world: &mut World, path: &str, text: &str) -> Option<()> {
    world
        .put_file(MachineId::Instance, path, Some(text.to_owned()))
        .ok()
}

/// Calls an operation that needs no job, and waits for what it has begun.
fn call(world: &mut World, service: Service, name: &str, request: &Value) -> Option<()> {
    let mut call = Call {
        account: world.cluster.account_mut()?,
        clock: &mut world.clock,
        real_time: None,
        salt: &world.salt,
        region: REGION,
        has_role: true,
        request: request.as_object()?,
        job: &mut |job| Err(Need::Job(job)),
    };
    service::invoke(service, name, &mut call).ok()?;
    wait(world)
}

fn wait(world: &mut World) -> Option<()> {
    while let Some(pending) = world.account()?.pending() {
        world.clock = world.clock.max(pending.due);
        world.settle();
    }
    Some(())
}
