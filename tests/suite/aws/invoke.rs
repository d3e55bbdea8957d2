//! Calls `service::invoke` directly, the way an SDK would, without going through the AWS CLI.

use dojo_base::{record::Operator, replay::Need};
use dojo_cluster::{
    cloud::ClusterState,
    service::{
        self, ApiError, Call, Clusters, Service, Stop,
        network::{REGION, SUBNETS},
    },
};
use dojo_lab::course::Scene;
use dojo_lesson::{Fact, Milestone};
use dojo_world::{Preset, World, review::Review};
use serde_json::{Value, json};

use crate::support::{run_job, world_builder::WorldBuilder};

const HOUR: u64 = 3_600_000_000;

fn invoke(world: &mut World, operation: &str, request: &Value) -> Result<Value, ApiError> {
    let mut call = Call {
        account: world.cluster.account_mut().unwrap(),
        clock: &mut world.clock,
        real_time: None,
        operator: Operator::Person,
        salt: &world.salt,
        region: REGION,
        has_role: true,
        request: request.as_object().unwrap(),
        job: &mut |job| Ok::<_, Need>(run_job(&job)),
    };
    service::invoke(Service::CloudHsm, operation, &mut call).map_err(|stop| match stop {
        Stop::Ended(error) => error,
        Stop::Waiting(need) => panic!("the service is waiting for {need:?}"),
    })
}

/// Returns a world and the IDs of its two clusters. The first is active, and the second is new.
fn two_clusters() -> (World, [String; 2]) {
    let mut world = WorldBuilder::preset(Preset::ActiveCluster).world();
    let active = world.cluster.current().id().to_owned();
    let subnet = SUBNETS[0].id;
    let request = json!({"HsmType": "hsm2m.medium", "Mode": "FIPS", "SubnetIds": [subnet]});
    let response = invoke(&mut world, "CreateCluster", &request).unwrap();
    let created = response["Cluster"]["ClusterId"]
        .as_str()
        .unwrap()
        .to_owned();
    (world, [active, created])
}

#[test]
fn new_cluster_becomes_uninitialized_over_time() {
    let (mut world, [_, created]) = two_clusters();
    let request = json!({"Filters": {"clusterIds": [created]}});
    let state = |world: &mut World| {
        invoke(world, "DescribeClusters", &request).unwrap()["Clusters"][0]["State"].take()
    };
    assert_eq!(state(&mut world), "CREATE_IN_PROGRESS");

    world.clock = world.clock.plus_micros(HOUR);
    assert_eq!(state(&mut world), "UNINITIALIZED");
}

#[test]
fn call_first_completes_changes_that_are_due() {
    let (mut world, [_, created]) = two_clusters();
    world.clock = world.clock.plus_micros(HOUR);
    // Use an invalid request, so that the state change can't come from the operation's handler.
    invoke(&mut world, "CreateHsm", &json!({})).unwrap_err();
    world.cluster.select_id(&created);
    assert_eq!(world.cluster.current().state(), ClusterState::Uninitialized);
}

#[test]
fn unknown_operation_is_reported_as_not_simulated() {
    let (mut world, _) = two_clusters();
    let error = invoke(&mut world, "RebootCluster", &json!({})).unwrap_err();
    assert!(error.is_not_simulated());
    assert_eq!(error.message, "the cloudhsmv2 operation RebootCluster");
}

#[test]
fn selecting_a_cluster_modifies_nothing_and_survives_saving() {
    let (mut world, ids) = two_clusters();
    world.clock = world.clock.plus_micros(HOUR);
    let described = invoke(&mut world, "DescribeClusters", &json!({})).unwrap();
    for id in &ids {
        world.cluster.select_id(id);
        assert_eq!(world.cluster.current().id(), id);
        assert_eq!(
            invoke(&mut world, "DescribeClusters", &json!({})).unwrap(),
            described
        );

        let (selected, account) = world.cluster.to_saved();
        assert_eq!(selected.id(), id);
        assert_eq!(Clusters::from_saved(selected, account), world.cluster);
    }

    world.cluster.select_id("cluster-unknown");
    assert_eq!(world.cluster.current().id(), ids[1]);
}

#[test]
fn verdicts_on_a_named_cluster_ignore_which_one_is_current() {
    let (mut world, ids) = two_clusters();
    let facts = [
        Fact::ClusterState("ACTIVE".into()),
        Fact::CliConfigured,
        Fact::CertificateInstalled,
        Fact::Milestone(Milestone::HsmReady),
    ];
    for (named, is_active) in ids.iter().zip([true, false]) {
        let reviews = ids.each_ref().map(|current| {
            world.cluster.select_id(current);
            let cluster = &world.cluster[world.cluster.index_of(named).unwrap()];
            let scene = Scene {
                world: &world,
                cluster,
                session: None,
            };
            for fact in &facts {
                assert_eq!(fact.is_true(&scene), is_active, "{fact:?}");
            }
            Review::of_cluster(&world, cluster)
        });
        assert_eq!(reviews[0], reviews[1]);
        assert!(reviews[0].subject().unwrap().starts_with(named));
    }
}
