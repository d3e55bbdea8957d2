//! Shows the lab at `/opt/cloudhsm`, which many scripts hard-code.
//!
//! The mounts are made by a helper process, which is `hsm-dojo` under the name [`HELPER`]. It's
//! tried once without a command, because some systems let a process enter a namespace and then
//! deny it the right to do anything there.

#[cfg(target_os = "linux")]
mod namespace;

use std::{
    env,
    ffi::{OsStr, OsString},
    fs, io,
    os::unix::process::CommandExt,
    path::Path,
    process::{Command, Stdio},
};

use dojo_store::installation::Installation;

use super::{lab::Lab, process::report_start_error};
use crate::{failure::Failure, terminal::screen};

pub(crate) const HELPER: &str = "hsm-dojo-mount";

const CLIENT: &str = "/opt/cloudhsm";

const OTHER_WAYS: &str = "If your script needs that path, run 'hsm-dojo install /opt/cloudhsm/bin \
    --state FILE' and pass the same --state to 'hsm-dojo run', or use the Docker image.";

/// Returns a command that runs `program` with the lab at `/opt/cloudhsm`, if that's possible. Fails
/// if the program would find a real client there instead.
pub(super) fn command(lab: &Lab, program: &OsStr) -> Result<Command, Failure> {
    let client = lab.layout.client();
    let etc = client.join("etc").canonicalize();
    if etc.is_ok_and(|etc| etc.starts_with(CLIENT)) {
        return Ok(Command::new(program));
    }

    if let Ok(executable) = env::current_exe() {
        let helper = || {
            let mut command = Command::new(&executable);
            command.arg0(HELPER).arg(&client);
            command
        };
        let trial = helper().stderr(Stdio::null()).status();
        if trial.is_ok_and(|status| status.success()) {
            let mut command = helper();
            command.arg(program);
            return Ok(command);
        }
    }
    screen::print_notice(&explain_fallback(Path::new(CLIENT))?);
    Ok(Command::new(program))
}

/// Returns the notice for a system where the lab can't be mounted at `client`, or fails if running
/// without it isn't safe.
fn explain_fallback(client: &Path) -> Result<String, Failure> {
    let path = client.display();
    let is_unused = match fs::read_dir(client) {
        Ok(mut entries) => entries.next().is_none(),
        Err(error) => error.kind() == io::ErrorKind::NotFound,
    };
    if is_unused || Installation::read(&client.join("bin/hsm-dojo.json")).is_ok() {
        return Ok(format!(
            "This lab isn't at {path}, because this system doesn't allow a private mount \
             namespace. {OTHER_WAYS}"
        ));
    }
    Err(Failure::Installation(format!(
        "Nothing was run, because a script could use the CloudHSM client in {path} to reach a real \
         cluster. Hiding that client requires a private mount namespace, which this system doesn't \
         allow. Use a container or a computer that doesn't have the client."
    )))
}

/// Runs the helper process. Its arguments are the directory to show and an optional command.
pub(crate) fn run_helper(mut args: impl Iterator<Item = OsString>) -> Result<i32, Failure> {
    let client = args.next().unwrap_or_default();
    enter(Path::new(&client)).map_err(|error| {
        Failure::Installation(format!("can't show the lab at {CLIENT}: {error}."))
    })?;
    let Some(program) = args.next() else {
        return Ok(0);
    };
    let mut command = Command::new(program);
    let error = command.args(args).exec();
    Ok(report_start_error(&command, &error))
}

#[cfg(target_os = "linux")]
use self::namespace::enter;

#[cfg(not(target_os = "linux"))]
fn enter(_client: &Path) -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_real_client_stops_a_run_without_a_namespace() {
        let directory = tempfile::tempdir().unwrap();
        let client = directory.path().join("cloudhsm");
        assert!(explain_fallback(&client).unwrap().contains(OTHER_WAYS));
        fs::create_dir(&client).unwrap();
        assert!(explain_fallback(&client).is_ok());

        fs::create_dir(client.join("bin")).unwrap();
        fs::write(client.join("bin/cloudhsm-cli"), "").unwrap();
        let failure = explain_fallback(&client).unwrap_err();
        assert!(failure.to_string().starts_with("Nothing was run"));

        Installation::default()
            .link(&client.join("bin"), &[], &[])
            .unwrap();
        assert!(explain_fallback(&client).is_ok());
    }
}
