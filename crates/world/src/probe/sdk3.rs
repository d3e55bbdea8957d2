//! Starts CMU and the Client SDK 3 daemon.

use dojo_base::{
    event::ToolEvent,
    program::{Event, Outcome},
};
use dojo_cluster::{
    client::{
        ConnectError, Connections, DaemonClient, DaemonState, Server,
        probe::{NAME, use_new_key},
    },
    cmu::{Cmu, Context},
    hsm::UserType,
    secret::Secret,
};
use dojo_machine::MachineId;

use super::{Problem, Sandbox};
use crate::client::daemon::connect;

pub(super) fn cmu(mut sandbox: Sandbox) -> Result<(), Problem> {
    let client = sandbox.client;
    let mut cmu = Cmu::default();
    let started = Event::Started(vec![client.config_path().to_owned()]);
    let is_running = run_to_prompt(&mut cmu, started, &mut sandbox);
    if let Some(path) = sandbox.unreadable_file {
        return Err(Problem::UnreadableFile(path));
    }
    if !is_running {
        return Err(Problem::Connect(ConnectError::Unreachable));
    }
    if !sandbox.console.events().contains(&ToolEvent::E2eEnabled) {
        let is_trusted = |server: &Server| {
            let file = client.read(&server.owner_cert_path);
            file.is_some_and(|file| client.cluster.is_owned_by(&file))
        };
        return Err(Problem::Connect(if cmu.servers().iter().all(is_trusted) {
            ConnectError::ClientCertificateRejected
        } else {
            ConnectError::WrongTrustAnchor
        }));
    }

    let login = Event::Line(format!("loginHSM CU {NAME} {NAME}"));
    run_to_prompt(&mut cmu, login, &mut sandbox);
    let (network, ..) = sandbox.parts();
    let is_logged_in = |server: &Server| server.logged_in(network.cluster()).is_some();
    if cmu.servers().iter().all(is_logged_in) {
        Ok(())
    } else {
        Err(Problem::LogIn)
    }
}

/// Sends CMU `event`, and then whatever it asks for. Returns `false` if it exits.
fn run_to_prompt(cmu: &mut Cmu, event: Event, sandbox: &mut Sandbox) -> bool {
    let mut next = Some(event);
    while let Some(event) = next {
        let (network, salt, console) = sandbox.parts();
        let mut context = Context {
            network,
            salt,
            certificates: None,
            console,
        };
        if let Outcome::Exited(_) = cmu.handle(event, &mut context) {
            return false;
        }
        next = sandbox.respond(cmu.waiting());
    }
    true
}

/// The daemon is tested whether or not its service is running.
pub(super) fn daemon(mut sandbox: Sandbox) -> Result<(), Problem> {
    connect(&sandbox.world, MachineId::Instance).map_err(Problem::Connect)?;

    let (network, salt, console) = sandbox.parts();
    let mut connections = Connections::default();
    let mut credentials = None;
    let mut daemon = DaemonClient::new(
        &mut connections,
        &mut credentials,
        network,
        console,
        NAME,
        false,
    );
    daemon.refresh(DaemonState::Connected);
    let client = daemon.crypto();
    if client
        .connections
        .has_unencrypted_session(client.network.cluster())
    {
        return Err(Problem::Connect(ConnectError::ClientCertificateRejected));
    }

    daemon
        .log_in(UserType::Cu, NAME, &Secret::new(salt, NAME), &mut 0)
        .map_err(|_| Problem::LogIn)?;
    use_new_key(daemon.crypto()).map_err(Problem::UseKey)
}
