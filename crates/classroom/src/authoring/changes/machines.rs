//! Changes to the files and services on the simulated machines.

use dojo_lesson::Milestone;
use dojo_machine::{Machine, files::Path};
use dojo_world::{World, account};

use super::Change;

/// The endings of files that change just from using a shell or a tool.
const INCIDENTAL_FILES: [&str; 3] = ["_history", "known_hosts", ".ssh"];

pub(super) fn changes(start: &World, solved: &World) -> Vec<Change> {
    let mut changes = Vec::new();
    let instance = &solved.instance;
    for path in changed_files(&start.instance, instance) {
        let name = path.name().unwrap_or_default();
        let change = Change::new(format!("Changed {}", instance.files.style().display(&path)));
        let change = match name {
            _ if path.parent() == instance.home => change.manual_goal(&["file", "file-with"], name),
            "cloudhsm_mgmt_util.cfg" => change.goal("configured", &[]),
            "cloudhsm-cli.cfg" => {
                if checks_availability(start) != checks_availability(solved) {
                    changes.push(Change::new("Changed CloudHSM CLI's key availability check"));
                }
                change.goal("cli-configured", &[])
            }
            "customerCA.crt" => change.goal("certificate", &[]),
            _ => change,
        };
        changes.push(change);
    }
    if start.instance.services != instance.services {
        changes.push(Change::new("Started or stopped a service"));
    }
    for path in changed_files(&start.laptop, &solved.laptop) {
        let path = solved.laptop.files.style().display(&path);
        changes.push(Change::new(format!("Changed {path} on the local computer")));
    }
    changes
}

fn checks_availability(world: &World) -> bool {
    account::has_reached(
        world,
        world.cluster.current(),
        Milestone::AvailabilityChecked,
    )
}

fn changed_files(before: &Machine, after: &Machine) -> Vec<Path> {
    let mut paths = before.files.differences(&after.files);
    paths.retain(|path| {
        let name = path.name().unwrap_or_default();
        !name.contains(".log") && !INCIDENTAL_FILES.iter().any(|ending| name.ends_with(ending))
    });
    paths
}
