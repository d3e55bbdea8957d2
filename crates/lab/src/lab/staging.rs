//! Applies a lesson's or drill's scripted changes to a preset world.
//!
//! Most changes are applied directly and leave no audit events. Scripted commands and logins from other clients are
//! logged as usual.

use std::fmt;

use dojo_base::{clock::LabTime, console::Console};
use dojo_cluster::{
    assets,
    cloud::Fault,
    hsm::{Client, Hsm, HsmError, PublicKey, UserType, VALIDITY},
    hsm_text::{parse_user_type, user_type_word},
    secret::{Salt, Secret},
};
use dojo_lesson::{CertificateProblem, Stage};

use crate::{
    course::{Change, Condition, Lesson, WorldChange},
    host::{ClientFiles, MachineId, Session, World, account, keys},
};

/// Simulated time between scripted commands, in microseconds.
const TYPING_MICROS: u64 = 20_000_000;

/// How many ticks a scripted command gets before it's interrupted. A custom lesson could contain an infinite loop.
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
    let due = lesson
        .changes
        .iter()
        .filter(|change| is_due(change.after.as_deref()));
    for change in due.filter(|change| !change.until.as_deref().is_some_and(&is_over)) {
        // The learner may have removed the HSM or user that a later change is about. The lesson continues without it.
        _ = apply(change, world);
    }
}

/// Ends what is left of the planned faults that belong to steps that are reached.
pub(super) fn end_planned(lesson: &Lesson, is_reached: impl Fn(&str) -> bool, world: &mut World) {
    for change in lesson
        .changes
        .iter()
        .filter(|change| change.until.as_deref().is_some_and(&is_reached))
    {
        if let (WorldChange::HasFault(fault), Some(server)) = (&change.what, &change.server) {
            world.cluster.end_fault(server, fault);
        }
    }
}

/// Why a lesson's change couldn't be made.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StagingError {
    /// The change is for every HSM, but the cluster has none.
    NoHsms,
    /// The cluster has no HSM at this address.
    NoHsmAt(String),
    /// This text doesn't describe a fault.
    InvalidFault(String),
    /// This text isn't a user type.
    InvalidUserType(String),
    /// The change is about a user who doesn't exist.
    NoSuchUser(UserType, String),
    /// The user with this name exists but can't log in.
    LoginRejected(String),
    /// This text doesn't describe a key.
    InvalidKey(String),
    /// The key that this text describes has no owner on an HSM, or the HSM is full.
    KeyRejected(String),
    /// Something that this stage builds on is missing.
    Stage(Stage),
    /// The file at this path couldn't be written.
    File(String),
}

impl fmt::Display for StagingError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoHsms => f.write_str("this scenario has no HSM to apply the change to"),
            Self::NoHsmAt(address) => write!(f, "there's no HSM at {address}"),
            Self::InvalidFault(text) => write!(
                f,
                "\"{text}\" isn't a valid fault (use \"slow\", \"unreachable\", \"healthy\", or a planned fault that \
                 starts with \"fails\" or \"drops\")"
            ),
            Self::InvalidUserType(text) => write!(
                f,
                "type: the value must be \"CO\" or \"CU\", not \"{text}\""
            ),
            Self::NoSuchUser(user_type, name) => write!(
                f,
                "the {} user \"{name}\" doesn't exist; create the user with an earlier change that sets a password",
                user_type_word(*user_type)
            ),
            Self::LoginRejected(name) => {
                write!(
                    f,
                    "\"{name}\" can't log in; the user is locked out, already logged in, or the appliance user"
                )
            }
            Self::InvalidKey(text) => write!(
                f,
                "key: couldn't create a key from \"{text}\"; check that the value has the form \"MATERIAL LABEL OWNER \
                 NAME=VALUE\""
            ),
            Self::KeyRejected(text) => write!(
                f,
                "key: couldn't create a key from \"{text}\"; check that the owner exists and that the HSM isn't full"
            ),
            Self::Stage(stage) => write!(
                f,
                "road: this scenario can't complete the \"{stage}\" stage; check that the stages it depends on come first"
            ),
            Self::File(path) => write!(f, "file: couldn't write \"{path}\" on the client instance"),
        }
    }
}

impl std::error::Error for StagingError {}

/// Makes a change.
///
/// # Errors
/// The first problem. A change that's meant for several HSMs is still made on those where it's possible.
pub fn apply(change: &Change, world: &mut World) -> Result<(), StagingError> {
    match &change.what {
        WorldChange::WasTyped(lines) => type_lines(lines, world),
        WorldChange::Lists(addresses) => {
            let addresses: Vec<&str> = addresses.iter().map(String::as_str).collect();
            for (path, text) in world.instance.configurations_for(&addresses) {
                put_file(path, text, world)?;
            }
        }
        WorldChange::HasCertificate(problem) => {
            let name = if *problem == CertificateProblem::ToInstall {
                NEW_CUSTOMER_CA
            } else {
                assets::CUSTOMER_CA
            };
            world
                .instance
                .spoil_issuing_certificate(*problem == CertificateProblem::Foreign, name);
        }
        WorldChange::Road(stages) => {
            for stage in stages {
                account::complete_stage(world, *stage).ok_or(StagingError::Stage(*stage))?;
            }
        }
        WorldChange::HasFile { name, text } => put_file(name, text.clone(), world)?,
        WorldChange::HasKey(words) => {
            let keys = keys::from_description(words, world)
                .ok_or_else(|| StagingError::InvalidKey(words.clone()))?;
            on_each_hsm(change, world, |address, world| {
                let is_added = world
                    .cluster
                    .change_device(address, |hsm| keys.iter().all(|key| hsm.put_key(key)));
                if is_added == Some(true) {
                    Ok(())
                } else {
                    Err(StagingError::KeyRejected(words.clone()))
                }
            })?;
        }
        WorldChange::HasFault(text) => {
            let faults =
                Fault::find_all(text).ok_or_else(|| StagingError::InvalidFault(text.clone()))?;
            on_each_hsm(change, world, |address, world| {
                let is_set = faults
                    .iter()
                    .all(|fault| world.cluster.set_fault(address, fault.clone()));
                if is_set {
                    Ok(())
                } else {
                    Err(StagingError::InvalidFault(text.clone()))
                }
            })?;
        }
        WorldChange::HasUser {
            user_type,
            name,
            with,
        } => {
            let user_type = parse_user_type(user_type)
                .ok_or_else(|| StagingError::InvalidUserType(user_type.clone()))?;
            on_each_hsm(
                change,
                world,
                |address,
                 World {
                     cluster,
                     salt,
                     clock,
                     ..
                 }| {
                    let changed = cluster.change_device(address, |hsm| {
                        change_user(hsm, user_type, name, with, salt, *clock)
                    });
                    changed.unwrap_or_else(|| Err(StagingError::NoHsmAt(address.to_owned())))
                },
            )?;
        }
        WorldChange::TokensExpired => on_each_hsm(change, world, |address, world| {
            let later = world.clock.plus_micros(VALIDITY * 1_000_000);
            world
                .cluster
                .change_device(address, |hsm| hsm.purge_tokens(later));
            Ok(())
        })?,
    }
    Ok(())
}

fn put_file(path: &str, text: String, world: &mut World) -> Result<(), StagingError> {
    world
        .put_file(MachineId::Instance, path, Some(text))
        .map_err(|_| StagingError::File(path.to_owned()))
}

/// Calls `act` with the address of every HSM that the change is for, even after one fails.
fn on_each_hsm(
    change: &Change,
    world: &mut World,
    mut act: impl FnMut(&str, &mut World) -> Result<(), StagingError>,
) -> Result<(), StagingError> {
    let all = world.cluster.nodes().iter().map(|node| node.eni_ip.clone());
    let addresses: Vec<_> = all
        .filter(|ip| change.server.as_ref().is_none_or(|server| server == ip))
        .collect();
    if addresses.is_empty() {
        return Err(change
            .server
            .clone()
            .map_or(StagingError::NoHsms, StagingError::NoHsmAt));
    }
    let results: Vec<_> = addresses
        .iter()
        .map(|address| act(address, world))
        .collect();
    results.into_iter().collect()
}

fn change_user(
    hsm: &mut Hsm,
    user_type: UserType,
    name: &str,
    condition: &Condition,
    salt: &Salt,
    now: LabTime,
) -> Result<(), StagingError> {
    let exists = match condition {
        Condition::Password(password) => {
            hsm.set_user_password(user_type, name, Secret::new(salt, password))
        }
        Condition::FailedLogins(failures) => hsm.set_login_failures(user_type, name, *failures),
        Condition::Absent => hsm.remove_user(user_type, name),
        Condition::QuorumKey(key) => hsm.register_quorum_key(user_type, name, PublicKey::new(key)),
        Condition::Elsewhere => match hsm.log_in_elsewhere(now, user_type, name) {
            Ok(()) => true,
            Err(HsmError::NoSuchUser) => false,
            Err(_) => return Err(StagingError::LoginRejected(name.to_owned())),
        },
    };
    if exists {
        Ok(())
    } else {
        Err(StagingError::NoSuchUser(user_type, name.to_owned()))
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
            apply_due(
                &lesson,
                |after| after == Some("repair"),
                is_over,
                &mut world,
            );
            assert_eq!(
                world
                    .cluster
                    .faults("10.0.1.12")
                    .unwrap()
                    .has_planned(fault),
                !over
            );
        }
    }
}
