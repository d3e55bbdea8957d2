//! Recognizes failures that only show how the lab differs from the reader's own environment.

use dojo_base::{event::Rejection, reason::Reason};
use dojo_world::World;

use super::State;
use crate::{
    invocation::{Invocation, file_name},
    spelling::is_near,
};

/// Programs that come with CloudHSM packages but that the lab doesn't have.
const OTHER_CLIENTS: [&str; 3] = ["configure-jce", "configure-ksp", "pkpspeed"];

/// The start of a package's file name, and a program that it installs.
const PACKAGES: [(&str, &str); 6] = [
    ("cloudhsm-dyn-", "configure-dyn"),
    ("cloudhsm-openssl-provider-", "configure-openssl-provider"),
    ("cloudhsm-cli-", "cloudhsm-cli"),
    ("cloudhsm-client-latest", "cloudhsm_client"),
    ("cloudhsm-mgmt-util-", "cloudhsm_mgmt_util"),
    ("cloudhsm-pkcs11-", "configure-pkcs11"),
];

/// Explains a rejection that only shows something to be missing from the lab.
pub(super) fn missing_from_lab(rejection: &Rejection, call: &Invocation) -> Option<String> {
    let name = rejection.command.as_str();
    let rejected = Invocation::new([name]);
    let is_hsm_tool = (rejected.is_cloudhsm()
        || ["quit", "cloudhsm_cli"].contains(&name)
        || name.starts_with("/opt/cloudhsm/"))
        && !OTHER_CLIENTS.contains(&rejected.program());
    let names_client = call.mentions("cloudhsm");
    let text = match (rejection.program, rejection.reason) {
        (_, Reason::NotSimulated) => "HSM Dojo doesn't simulate this command.",
        ("shell", Reason::CommandNotFound) if !is_hsm_tool && !name.starts_with('-') => {
            return Some(format!("The lab has no program named `{name}`."));
        }
        ("shell", Reason::NoSuchFile) if rejected.is_script() && !is_hsm_tool => {
            "The lab doesn't have this script or program."
        }
        (_, Reason::NoSuchService | Reason::NoSuchPackage) if !names_client => {
            "The lab doesn't have this service or package."
        }
        ("ssh", Reason::TimedOut | Reason::NoSuchHost | Reason::PermissionDenied) => {
            "The lab doesn't have this host or SSH key."
        }
        ("shell", Reason::PermissionDenied) if name == "su" => {
            "The lab's accounts have no passwords."
        }
        ("aws", Reason::NoCredentials | Reason::NoRegion) => {
            "In the lab, the AWS CLI is set up only for your user on the client instance."
        }
        _ => return None,
    };
    Some(text.to_owned())
}

/// Returns `true` if a program didn't even start, which is rarely the failure that a script tests for.
pub(super) fn is_launch_failure(rejection: &Rejection) -> bool {
    let is_tool_path =
        rejection.reason == Reason::NoSuchFile && rejection.command.contains("/cloudhsm/");
    rejection.program == "shell" && (rejection.reason == Reason::CommandNotFound || is_tool_path)
}

/// Explains an AWS error about an ID that the runbook spells out, which can only be a real account's.
pub(super) fn foreign_id(rejection: &Rejection, state: &State, output: &str) -> Option<String> {
    if ![Reason::NotFound, Reason::Ec2].contains(&rejection.reason) {
        return None;
    }
    // The event doesn't say which ID is missing, and the command may have it in a variable.
    let found = regex!(r"'(\w+-\w+)' (does not exist|was not found)").captures(output)?;
    let id = &found[1];
    (state.source.contains(id) && !state.aliases.is_literal(id)).then(|| foreign_resource(id))
}

/// A real HSM's address won't work in the lab, but nothing fails until a tool connects.
pub(super) fn foreign_address(call: &Invocation, world: &World) -> Option<String> {
    let address = call
        .option("-a")
        .or(call.option("--cmu"))
        .filter(|_| call.program().starts_with("configure"))?;
    address.parse::<std::net::Ipv4Addr>().ok()?;
    (!world.effective_account().has_hsm_at(address)).then(|| foreign_resource(address))
}

fn foreign_resource(name: &str) -> String {
    format!(
        "The lab doesn't have `{name}`. Use a placeholder, such as `<cluster ID>` or `<HSM IP>`."
    )
}

/// Explains the failure of a command that looks for a program, or that switches to another user.
pub(super) fn missing_prerequisite(call: &Invocation, is_linux: bool) -> Option<String> {
    let name = call.arguments().last()?;
    match call.program() {
        "command" | "hash" | "type" | "which" if is_linux && !name.contains("cloudhsm") => {
            Some(format!("The lab has no program named `{name}`."))
        }
        "su" | "sudo" if call.program() == "su" || call.mentions("-u") || call.mentions("-iu") => {
            Some("The lab doesn't have this Linux user.".to_owned())
        }
        _ => None,
    }
}

/// Returns `true` if yum had nothing to do because the lab started with the package.
pub(super) fn is_reinstall(call: &Invocation, state: &State) -> bool {
    let files = &state.lab.world().instance.files;
    let is_installed = |path: &String| {
        let mut packages = PACKAGES.iter();
        packages.any(|(prefix, program)| {
            file_name(path).starts_with(prefix) && files.has_program(program)
        }) && (path.starts_with("https://") || state.has_file(path))
    };
    call.program() == "yum" && call.has("install") && call.arguments().iter().any(is_installed)
}

/// Explains a failure that's caused by a key or directory that only the reader has.
pub(super) fn taken_for_granted(
    state: &State,
    rejection: Option<&Rejection>,
    call: &Invocation,
) -> Option<String> {
    if !state.is_inferred {
        return None;
    }
    let missing_key = [Reason::NoKey, Reason::NoObject, Reason::BadObjectHandle];
    match rejection.filter(|it| !["shell", "openssl"].contains(&it.program)) {
        Some(rejection)
            if missing_key.contains(&rejection.reason)
                && call.selected_labels().next().is_none() =>
        {
            let mut words = call.arguments().iter();
            let is_by_handle = rejection.reason == Reason::BadObjectHandle
                || words.any(|word| word.starts_with("key-reference="));
            if state.overview.has_keys {
                is_by_handle.then(|| "The lab's keys have other handles. Use a label, or a placeholder such as `<key handle>`.".into())
            } else {
                Some("The runbook doesn't create this key. To test it, start from a state file that has it.".into())
            }
        }
        Some(_) => None,
        None => {
            let directory = directories(call).find(|path| {
                let mut created = state.overview.directories.iter();
                !path.contains(['$', ':'])
                    && !path.starts_with("/opt/")
                    && !state.has_directory(path)
                    && !created.any(|name| is_near(name, file_name(path)))
            })?;
            Some(format!("The lab doesn't have the directory `{directory}`."))
        }
    }
}

fn directories(call: &Invocation) -> impl Iterator<Item = &str> {
    let takes_paths = [
        "cd", "ls", "cat", "cp", "mv", "touch", "chmod", "chown", "tail",
    ]
    .contains(&call.program());
    let paths = call.paths().filter(move |_| takes_paths);
    paths
        .chain(call.outputs.iter().map(String::as_str))
        .filter_map(|path| match call.program() {
            "cd" => Some(path.trim_end_matches('/')),
            _ => Some(path.rsplit_once('/')?.0),
        })
        .filter(|path| !["", "~", "/dev"].contains(path))
}
