//! Finds out why a client couldn't connect.

use dojo_base::event::Clue;
use dojo_cluster::{
    client::{CMU_PORT, DaemonState, SDK_PORT},
    cloudhsm_cli,
};
use dojo_lab::course::Scene;
use dojo_world::{ClientConfig, daemon_state, probe::Component};

use super::{Failure, Finding};

pub(super) fn unreachable(failure: &Failure, scene: &Scene) -> Option<Finding> {
    let world = scene.world;
    let tried = failure.rejection.clues.iter().find_map(|clue| match clue {
        Clue::Unreachable(tried) => Some(tried),
        _ => None,
    });
    let Some(tried) = tried else {
        return has_no_hsms(scene).then_some(Finding::NoHsms);
    };
    // A client needs only one of its addresses, so a stale one matters only if they all are.
    let (host, port) = tried
        .iter()
        .min_by_key(|(host, _)| world.cluster.with_hsm_at(host).is_none())?;
    let expected_port = match failure.program() {
        cloudhsm_cli::PROGRAM => SDK_PORT,
        _ => CMU_PORT,
    };
    if *port == expected_port {
        obstacle(host, *port, scene)
    } else {
        Some(Finding::WrongPort)
    }
}

/// Returns `true` if the cluster exists but has no active HSM, as when it's paused.
fn has_no_hsms(scene: &Scene) -> bool {
    let record = scene
        .world
        .account()
        .and_then(|it| it.record_of(scene.cluster));
    record.is_some_and(|record| record.active_hsms().next().is_none())
}

fn obstacle(host: &str, port: u16, scene: &Scene) -> Option<Finding> {
    let world = scene.world;
    let is_pending = || {
        let records = world.account().into_iter().flat_map(|it| &it.clusters);
        records
            .flat_map(|record| &record.pending_hsms)
            .any(|hsm| hsm.address == host)
    };
    match world.cluster.with_hsm_at(host) {
        Some(cluster) if !cluster.allows_port(port) => Some(Finding::ClosedPort),
        Some(cluster) => (!cluster.is_reachable(host)).then_some(Finding::HsmDown),
        None if is_pending() => Some(Finding::HsmNotReady),
        None if has_no_hsms(scene) => Some(Finding::NoHsms),
        None => Some(Finding::WrongAddress),
    }
}

pub(super) fn daemon(scene: &Scene) -> Option<Finding> {
    let is_standalone = scene.session.is_none_or(|session| session.is_standalone());
    if daemon_state(scene.world, is_standalone) == DaemonState::Stopped {
        return Some(Finding::DaemonStopped);
    }
    let config = ClientConfig::read(&scene.world.instance, Component::Daemon);
    let server = config.entries().first()?.servers().first()?;
    obstacle(&server.hostname, SDK_PORT, scene)
}
