//! Runs `cloudhsm_client`, the Client SDK 3 daemon, as a standalone program.
//!
//! The simulated tools don't send requests through this process. It exists because scripts wait for
//! its ready line, and because `configure -m` reads the list of HSMs that it discovers.

use std::{
    ffi::OsString,
    sync::mpsc::{self, Receiver, RecvTimeoutError},
    thread,
    time::Duration,
};

use dojo_lab::Lab;
use dojo_machine::Flavour;
use dojo_store::{
    handle::WorldHandle,
    local_file::{LocalFile, locate},
    settings::Settings,
};
use dojo_world::StandaloneDaemon;
use signal_hook::{
    consts::{SIGINT, SIGTERM},
    iterator::Signals,
};

use crate::{
    failure::Failure,
    terminal::screen::{self, Screen},
};

pub(crate) const PROGRAM: &str = "cloudhsm_client";

/// How often the daemon contacts the cluster. This is the real daemon's default reconnect interval.
const POLL_INTERVAL: Duration = Duration::from_secs(3);

/// Runs until `SIGINT` or `SIGTERM` arrives. The state file is locked only during each poll.
pub(crate) fn run(settings: Settings, args: &[OsString]) -> Result<i32, Failure> {
    let path = match args {
        [path] => path.to_str().filter(|path| !path.starts_with('-')),
        _ => None,
    };
    let path = path.ok_or_else(|| {
        Failure::Usage(format!(
            "{PROGRAM} takes one argument, the path of its configuration file, such as \
             /opt/cloudhsm/etc/cloudhsm_client.cfg."
        ))
    })?;
    let (mut handle, mut lab) = WorldHandle::open(settings, Flavour::default())?;
    let mut daemon = read_config(path, &mut handle, &mut lab)?;
    let signals = stop_signals()?;

    let mut was_connected = None;
    loop {
        let is_connected = connect(&mut daemon, &mut handle, &mut lab)?;
        if was_connected.replace(is_connected) != Some(is_connected) {
            if is_connected {
                Screen::new().print(&format!("{}\n", StandaloneDaemon::READY_LINE))?;
            } else {
                let (host, port) = daemon.server();
                screen::print_notice(&format!(
                    "{PROGRAM} can't connect to {host:?} on port {port} and will keep trying. \
                     Check that an HSM is reachable at that IP address and that {} is the \
                     cluster's CA certificate. If you run 'configure -a', restart {PROGRAM}.",
                    daemon.trust_anchor_path(lab.world())
                ));
            }
        }
        if signals.recv_timeout(POLL_INTERVAL) != Err(RecvTimeoutError::Timeout) {
            return Ok(0);
        }
    }
}

fn read_config(
    path: &str,
    handle: &mut WorldHandle,
    lab: &mut Lab,
) -> Result<StandaloneDaemon, Failure> {
    let file = LocalFile::read(locate(path, handle.directory()).as_deref());
    let failure = |reason: String| {
        Failure::Input(format!(
            "Can't use the configuration file {path}: {reason}."
        ))
    };
    if let LocalFile::Unreadable(error) = &file {
        return Err(failure(error.to_string()));
    }
    let bytes = handle.try_update(lab, |lab| {
        file.bytes_or_emulated(lab.world(), path)
            .map_err(|_| failure("it doesn't exist".to_owned()))
    })?;
    let text = String::from_utf8(bytes).map_err(|_| failure("it isn't valid UTF-8".to_owned()))?;
    StandaloneDaemon::from_config(&text).map_err(|error| failure(error.to_string()))
}

fn connect(
    daemon: &mut StandaloneDaemon,
    handle: &mut WorldHandle,
    lab: &mut Lab,
) -> Result<bool, Failure> {
    let path = daemon.trust_anchor_path(lab.world()).to_owned();
    // Read only regular files, because a pipe could block and keep the daemon from stopping.
    let real_path = locate(&path, handle.directory()).filter(|path| path.is_file());
    let file = LocalFile::read(real_path.as_deref());
    handle.try_update(lab, |lab| {
        let mut world = lab.world().clone();
        let is_connected = file
            .bytes_or_emulated(&world, &path)
            .is_ok_and(|trust_anchor| daemon.connect(&mut world, &trust_anchor));
        lab.set_world(world);
        Ok(is_connected)
    })
}

/// Returns a channel that receives a message when the process is asked to stop.
fn stop_signals() -> Result<Receiver<()>, Failure> {
    let mut signals = Signals::new([SIGINT, SIGTERM]).map_err(Failure::Terminal)?;
    let (sender, receiver) = mpsc::channel();
    thread::spawn(move || signals.forever().try_for_each(|_| sender.send(())));
    Ok(receiver)
}
