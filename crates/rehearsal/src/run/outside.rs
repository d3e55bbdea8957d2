//! Recognizes failures that only show how the lab differs from the reader's own environment.

use std::collections::BTreeSet;

use dojo_base::{event::Rejection, reason::Reason};
use dojo_world::host::World;

use super::{State, blame::has_directory, needs};
use crate::{
    Document,
    document::Command,
    start::spelling::is_near,
    syntax::{Invocation, file_name},
};

/// Programs that come with CloudHSM packages but that the lab doesn't have.
pub(super) const OTHER_CLIENTS: [&str; 5] = [
    "configure-jce",
    "configure-dyn",
    "configure-ksp",
    "configure-openssl-provider",
    "pkpspeed",
];

/// The start of a package's file name, and a program that it installs.
const PACKAGES: [(&str, &str); 4] = [
    ("cloudhsm-cli-", "cloudhsm-cli"),
    ("cloudhsm-client-latest", "cloudhsm_client"),
    ("cloudhsm-mgmt-util-", "cloudhsm_mgmt_util"),
    ("cloudhsm-pkcs11-", "configure-pkcs11"),
];

/// Explains a rejection that only shows something to be missing from the lab.
pub(super) fn missing_from_lab(rejection: &Rejection, calls: &[Invocation]) -> Option<String> {
    let name = rejection.command.as_str();
    let rejected = Invocation {
        words: vec![name.to_owned()],
        ..Invocation::default()
    };
    let is_hsm_tool = (rejected.is_cloudhsm()
        || ["quit", "cloudhsm_cli"].contains(&name)
        || name.starts_with("/opt/cloudhsm/"))
        && !OTHER_CLIENTS.contains(&rejected.program());
    let mut arguments = calls.iter().flat_map(Invocation::arguments);
    let names_client = arguments.any(|word| word.contains("cloudhsm"));
    let text = match (rejection.program, Reason::from_id(rejection.reason)?) {
        (_, Reason::NotSimulated) => "HSM Dojo doesn't simulate this command.",
        ("shell", Reason::CommandNotFound) if !is_hsm_tool => {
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
        ("aws", Reason::NoCredentials | Reason::NoRegion) => {
            "In the lab, the AWS CLI is set up only for your user on the client instance."
        }
        _ => return None,
    };
    Some(text.to_owned())
}

/// Explains an AWS error about an ID that the runbook spells out, which can only be a real account's.
pub(super) fn foreign_id(rejection: &Rejection, state: &State, output: &str) -> Option<String> {
    if ![Reason::NotFound.id(), Reason::Ec2.id()].contains(&rejection.reason) {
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

/// Explains a check such as `command -v kubectl || exit 1`, which would end the lab's shell.
pub(super) fn required_program(command: &Command, world: &World) -> Option<String> {
    let calls = command.invocations();
    let check = calls
        .first()
        .filter(|call| call.has_pair("command", "-v") || call.program() == "which")?;
    let name = check
        .words
        .last()
        .filter(|name| !name.contains(['$', '/']) && !name.contains("cloudhsm"))?;
    let is_absent = !world.instance.files.has_program(name);
    let is_required = !check.is_tested || calls.iter().any(|call| call.program() == "exit");
    (is_absent && is_required).then(|| format!("The lab has no program named `{name}`."))
}

/// Returns the package file that `call` installs, if the lab already has that software.
pub(super) fn reinstalled_package<'c>(call: &'c Invocation, world: &World) -> Option<&'c str> {
    if call.program() != "yum" || !call.has("install") {
        return None;
    }
    call.arguments().iter().map(String::as_str).find(|path| {
        PACKAGES.iter().any(|(prefix, program)| {
            file_name(path).starts_with(prefix) && world.instance.files.has_program(program)
        })
    })
}

/// What a runbook creates anywhere. If one of these is missing, it's a typo or a step out of order.
#[derive(Debug, Default)]
pub(super) struct Created {
    has_keys: bool,
    directories: BTreeSet<String>,
}

impl Created {
    pub fn by(document: &Document) -> Self {
        let mut created = Self::default();
        let commands = document.steps.iter().flat_map(|step| &step.commands);
        for call in commands.flat_map(Command::invocations) {
            created.has_keys |= call.creates_key();
            if call.program() == "mkdir" {
                let names = call.arguments().iter().flat_map(|path| path.split('/'));
                created.directories.extend(names.map(str::to_owned));
            }
        }
        created
    }
}

/// Explains a failure that's caused by a key or directory that only the reader has.
pub(super) fn taken_for_granted(
    state: &State,
    rejection: Option<&Rejection>,
    calls: &[Invocation],
) -> Option<String> {
    if !state.is_inferred {
        return None;
    }
    let missing_key = [Reason::NoKey, Reason::NoObject, Reason::BadObjectHandle].map(Reason::id);
    match rejection.filter(|it| !["shell", "openssl"].contains(&it.program)) {
        Some(rejection) if missing_key.contains(&rejection.reason) => {
            let mut words = calls.iter().flat_map(Invocation::arguments);
            let is_by_handle = rejection.reason == Reason::BadObjectHandle.id()
                || words.any(|word| word.starts_with("key-reference="));
            if state.created.has_keys {
                is_by_handle.then(|| "The lab's keys have other handles. Use a label, or a placeholder such as `<key handle>`.".into())
            } else {
                Some("The runbook doesn't create this key. To test it, start from a state file that has it.".into())
            }
        }
        Some(_) => None,
        None => {
            let directory = calls.iter().flat_map(directories).find(|path| {
                let mut created = state.created.directories.iter();
                !path.contains(['$', ':'])
                    && !path.starts_with("/opt/")
                    && !has_directory(&state.lab, state.terminal, path)
                    && !created
                        .any(|name| name == file_name(path) || is_near(name, file_name(path)))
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
    let paths = needs::paths(call).filter(move |_| takes_paths);
    paths
        .chain(call.outputs.iter().map(String::as_str))
        .filter_map(|path| match call.program() {
            "cd" => Some(path.trim_end_matches('/')),
            _ => Some(path.rsplit_once('/')?.0),
        })
        .filter(|path| !["", "~", "/dev"].contains(path))
}
