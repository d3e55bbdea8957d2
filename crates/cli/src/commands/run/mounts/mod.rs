//! Shows the lab at `/opt/cloudhsm`, which many scripts hard-code.
//!
//! The mounts are made by the [`guardian`]. It's tried once without a command, because some systems
//! let a process enter a namespace and then deny it the right to do anything there.

#[cfg(target_os = "linux")]
mod namespace;

use std::{
    fs, io,
    path::Path,
    process::{Command, Stdio},
};

use dojo_store::installation::Installation;

use super::{guardian, lab::Lab};
use crate::{failure::Failure, terminal::screen};

const CLIENT: &str = "/opt/cloudhsm";

const OTHER_WAYS: &str = "If your script needs that path, run 'hsm-dojo install /opt/cloudhsm/bin \
    --state FILE' and pass the same --state to 'hsm-dojo run', or use the Docker image.";

/// Returns a guardian that shows the lab at `/opt/cloudhsm`, if that's possible. Fails if its
/// command would find a real client there instead.
pub(super) fn command(lab: &Lab) -> Result<Command, Failure> {
    let client = lab.layout.client();
    let etc = client.join("etc").canonicalize();
    if etc.is_ok_and(|etc| etc.starts_with(CLIENT)) {
        return guardian::command(None);
    }

    let mut trial = guardian::command(Some(&client))?;
    let trial = trial.stderr(Stdio::null()).status();
    if trial.is_ok_and(|status| status.success()) {
        return guardian::command(Some(&client));
    }
    screen::print_notice(&explain_fallback(Path::new(CLIENT))?);
    guardian::command(None)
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

/// Shows `client` at `/opt/cloudhsm` to this process and its children.
pub(super) fn enter(client: &Path) -> Result<namespace::Mounts, Failure> {
    namespace::enter(client)
        .map_err(|error| Failure::Installation(format!("can't show the lab at {CLIENT}: {error}.")))
}

/// Keeps anything that the command created beside `/opt/cloudhsm`.
pub(super) fn leave(mounts: namespace::Mounts) -> Result<(), Failure> {
    mounts.keep_new_entries().map_err(|error| {
        Failure::Installation(format!(
            "can't keep what the command added to /opt: {error}."
        ))
    })
}

#[cfg(not(target_os = "linux"))]
mod namespace {
    use std::{io, path::Path};

    pub(crate) enum Mounts {}

    pub(super) fn enter(_client: &Path) -> io::Result<Mounts> {
        Err(io::ErrorKind::Unsupported.into())
    }

    impl Mounts {
        pub(super) fn keep_new_entries(self) -> io::Result<()> {
            match self {}
        }
    }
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
