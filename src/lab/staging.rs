//! Makes the changes to the world of a preset that a lesson or a drill asks for.
//!
//! The simulator makes them, so they leave no audit events, apart from lines that somebody types and a user who is
//! logged in elsewhere.

use dojo_base::console::Console;
use dojo_cluster::{
    assets,
    cloud::Fault,
    hsm::{Client, PublicKey, VALIDITY},
    hsm_text::parse_user_type,
    secret::Secret,
};
use dojo_lesson::CertificateProblem;

use crate::{
    course::{Change, Condition, Lesson, WorldChange},
    host::{ClientFiles, MachineId, Session, World, account, keys},
};

/// Lab time between two lines that somebody types, in microseconds.
const TYPING_MICROS: u64 = 20_000_000;

/// Turns after which a line that somebody types is interrupted. A lesson of one's own may have one that never ends.
const TURNS_MAX: usize = 100;

/// The name of the issuing certificate on today's pages (`docs/reference/cloudhsm-cli.md` 14).
const NEW_CUSTOMER_CA: &str = "customerRootCA.crt";

/// Makes the changes of a lesson that are due. `is_due` is given the step after which a change comes. A planned fault
/// is left out if the step that it belongs to `is_over`.
pub(super) fn apply_due(
    lesson: &Lesson,
    is_due: impl Fn(Option<&str>) -> bool,
    is_over: impl Fn(&str) -> bool,
    world: &mut World,
) {
    let due = lesson.changes.iter().filter(|change| is_due(change.after.as_deref()));
    for change in due.filter(|change| !change.until.as_deref().is_some_and(&is_over)) {
        apply(change, world);
    }
}

/// Ends what is left of the planned faults that belong to steps that are reached.
pub(super) fn end_planned(lesson: &Lesson, is_reached: impl Fn(&str) -> bool, world: &mut World) {
    for change in lesson.changes.iter().filter(|change| change.until.as_deref().is_some_and(&is_reached)) {
        if let (WorldChange::HasFault(fault), Some(server)) = (&change.what, &change.server) {
            world.cluster.end_fault(server, fault);
        }
    }
}

/// Makes a change. Returns false if something that it names does not exist. The rest is changed anyway.
pub fn apply(change: &Change, world: &mut World) -> bool {
    match &change.what {
        WorldChange::WasTyped(lines) => {
            type_lines(lines, world);
            true
        }
        WorldChange::Lists(addresses) => {
            let addresses: Vec<&str> = addresses.iter().map(String::as_str).collect();
            let files = world.instance.configurations_for(&addresses);
            let put = |(path, text): (&str, _)| world.put_file(MachineId::Instance, path, Some(text)).is_ok();
            files.into_iter().all(put)
        }
        WorldChange::HasCertificate(problem) => {
            let name = if *problem == CertificateProblem::ToInstall { NEW_CUSTOMER_CA } else { assets::CUSTOMER_CA };
            world.instance.spoil_issuing_certificate(*problem == CertificateProblem::Foreign, name);
            true
        }
        WorldChange::Road(stages) => stages.iter().all(|stage| account::complete_stage(world, *stage).is_some()),
        WorldChange::HasKey(words) => keys::stage(world, words, change.server.as_deref()),
        WorldChange::HasFile { name, text } => world.put_file(MachineId::Instance, name, Some(text.clone())).is_ok(),
        what => {
            let nodes = world.cluster.nodes().iter().map(|node| node.eni_ip.clone());
            let meant: Vec<String> =
                nodes.filter(|ip| change.server.as_ref().is_none_or(|server| server == ip)).collect();
            // Each is changed, even if another fails.
            meant.iter().filter(|ip| change_hsm(what, ip, world)).count() == meant.len().max(1)
        }
    }
}

/// Changes one HSM.
fn change_hsm(what: &WorldChange, ip: &str, world: &mut World) -> bool {
    let World { cluster, salt, clock, .. } = world;
    match what {
        WorldChange::HasFault(faults) => {
            Fault::find_all(faults).is_some_and(|faults| faults.into_iter().all(|fault| cluster.set_fault(ip, fault)))
        }
        WorldChange::HasUser { user_type, name, with } => parse_user_type(user_type).is_some_and(|user_type| {
            let staged = cluster.change_device(ip, |hsm| match with {
                Condition::Password(password) => hsm.set_user_password(user_type, name, Secret::new(salt, password)),
                Condition::FailedLogins(failures) => hsm.set_login_failures(user_type, name, *failures),
                Condition::Absent => hsm.remove_user(user_type, name),
                Condition::Elsewhere => hsm.log_in_elsewhere(*clock, user_type, name).is_ok(),
                Condition::QuorumKey(key) => hsm.register_quorum_key(user_type, name, PublicKey::new(key)),
            });
            staged == Some(true)
        }),
        WorldChange::TokensExpired => {
            let later = clock.plus_micros(VALIDITY * 1_000_000);
            cluster.change_device(ip, |hsm| hsm.purge_tokens(later)).is_some()
        }
        WorldChange::Lists(_)
        | WorldChange::HasCertificate(_)
        | WorldChange::HasFile { .. }
        | WorldChange::Road(_)
        | WorldChange::HasKey(_)
        | WorldChange::WasTyped(_) => false,
    }
}

/// Types lines in a terminal of another person. Programs that still run at the end keep their device sessions. There
/// are no certificates of devices, so the start of a lab does not depend on what a page has fetched.
fn type_lines(lines: &[String], world: &mut World) {
    let mut session = Session::shell(Client::ELSEWHERE, MachineId::Instance, world);
    for line in lines {
        world.clock = world.clock.plus_micros(TYPING_MICROS);
        session.line(line, world, &mut Console::default());
        for turn in 0..=TURNS_MAX {
            let Some(due) = session.due(world) else { break };
            world.clock = due;
            match turn {
                TURNS_MAX => session.interrupt(world, &mut Console::default()),
                _ => session.tick(world, &mut Console::default()),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        course,
        host::{Flavour, Preset},
    };

    #[test]
    fn a_planned_fault_of_a_step_that_is_over_is_left_out() {
        let lesson = course::built_in("several-hsms").unwrap();
        let fault = "fails changePswd payments 1 invalid-input";
        for over in [false, true] {
            let mut world = Preset::ThreeHsms.world(Flavour::Linux, 1);
            let is_over = |step: &str| over && step == "retry";
            apply_due(&lesson, |after| after == Some("repair"), is_over, &mut world);
            assert_eq!(world.cluster.faults("10.0.1.12").unwrap().has_planned(fault), !over);
        }
    }
}
