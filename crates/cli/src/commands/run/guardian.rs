//! The process between `run` and its command, which is `hsm-dojo` under the name [`PROGRAM`].
//!
//! It makes the mounts, and stops whatever the command leaves running. It's a process of its own so
//! that it can still do that after `run` is killed.

use std::{
    env,
    ffi::{OsStr, OsString},
    os::unix::process::CommandExt,
    path::Path,
    process::Command,
};

use super::{mounts, process::Supervisor};
use crate::failure::Failure;

pub(crate) const PROGRAM: &str = "hsm-dojo-guardian";

/// Returns a command that starts a guardian, which shows `client` at `/opt/cloudhsm`. Any further
/// arguments are the command for it to run.
pub(super) fn command(client: Option<&Path>) -> Result<Command, Failure> {
    let executable = env::current_exe().map_err(|error| {
        Failure::Installation(format!("can't find the hsm-dojo executable: {error}."))
    })?;
    let mut command = Command::new(executable);
    command
        .arg0(PROGRAM)
        .arg(client.map_or(OsStr::new(""), Path::as_os_str));
    Ok(command)
}

pub(crate) fn run(mut args: impl Iterator<Item = OsString>) -> Result<i32, Failure> {
    let mut supervisor = Supervisor::new()?;
    #[cfg(target_os = "linux")]
    supervisor.end_with_parent();
    let client = args.next().filter(|client| !client.is_empty());
    let mounted = client.map(|it| mounts::enter(Path::new(&it))).transpose()?;
    let Some(program) = args.next() else {
        return Ok(0);
    };

    #[cfg(target_os = "linux")]
    super::orphans::adopt();
    // This stops the real sudo from gaining privileges when a script calls it by its path.
    #[cfg(target_os = "linux")]
    let _ = nix::sys::prctl::set_no_new_privs();
    let status = supervisor.run(Command::new(program).args(args));
    #[cfg(target_os = "linux")]
    super::orphans::stop();

    mounted.map(mounts::leave).transpose()?;
    Ok(status)
}
