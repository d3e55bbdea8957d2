//! Applies a lesson's or drill's scripted changes to the environment that its preset creates.
//!
//! Most changes are applied directly and leave no audit events. Scripted commands and logins from
//! other clients are logged as usual.

use std::fmt;

use dojo_base::{clock::LabTime, console::Console};
use dojo_cluster::{
    assets,
    cloud::Fault,
    hsm::{Client, Hsm, HsmError, PublicKey, TOKEN_LIFETIME_SECONDS, UserType},
    hsm_text::{parse_user_type, user_type_name},
    secret::{Salt, Secret},
};
use dojo_lesson::{CertificateProblem, Change, Lesson, Stage, UserState, WorldChange};
use dojo_machine::MachineId;
use dojo_world::{ClientFiles, NodeChange, Session, World, keys, registry};

use crate::course::Scene;

/// Simulated time between scripted commands, in microseconds.
const TYPING_MICROS: u64 = 20_000_000;

/// The maximum number of timer ticks before a scripted command is interrupted. This guards against
/// an infinite loop in a custom lesson.
const TICKS_MAX: usize = 100;

/// The file name that current AWS documentation uses for the issuing certificate
/// (`docs/reference/cloudhsm-cli.md` §14).
const NEW_CUSTOMER_CA: &str = "customerRootCA.crt";

/// Applies each of the lesson's scripted changes that `is_due` selects.
///
/// `is_due` receives the ID of the step that triggers a change, or `None` if the change happens at
/// the start of the lesson. A change is skipped if `is_completed` returns `true` for the ID of its
/// `until` step, which is the step that would end it, or if it's newer than `revision`.
pub(super) fn apply_due(
    lesson: &Lesson,
    revision: u32,
    is_due: impl Fn(Option<&str>) -> bool,
    is_completed: impl Fn(&str) -> bool,
    world: &mut World,
) {
    for change in &lesson.changes {
        if change.since <= Some(revision)
            && is_due(change.after.as_deref())
            && !change.until.as_deref().is_some_and(&is_completed)
        {
            // The learner may have removed the HSM or user that the change refers to. The lesson
            // continues without the change.
            _ = apply(change, world);
        }
    }
}

/// Applies the lesson's scripted changes that no step triggers.
pub(super) fn apply_at_start(lesson: &Lesson, revision: u32, world: &mut World) {
    apply_due(lesson, revision, |after| after.is_none(), |_| false, world);
}

/// Clears each of the lesson's scripted faults whose `until` step has been completed.
pub(super) fn clear_step_faults(
    lesson: &Lesson,
    is_completed: impl Fn(&str) -> bool,
    world: &mut World,
) {
    for change in &lesson.changes {
        if change.until.as_deref().is_some_and(&is_completed)
            && let WorldChange::SetFault(fault) = &change.action
            && let Some(server) = &change.server
        {
            world.cluster.current_mut().clear_fault(server, fault);
        }
    }
}

/// Why a lesson's scripted change couldn't be applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StagingError {
    /// The change targets every HSM, but the cluster has none.
    NoHsms,
    /// The change needs an active cluster.
    NotActive,
    /// The cluster has no HSM at the requested IP address. Holds the address.
    NoHsmAt(String),
    /// A fault description couldn't be parsed or applied. Holds the description.
    InvalidFault(String),
    /// A user type wasn't recognized. Holds the unrecognized text.
    InvalidUserType(String),
    /// The change refers to a user who doesn't exist. Holds `(user type, name)`.
    NoSuchUser(UserType, String),
    /// The user exists but can't log in. Holds the user's name.
    LoginRejected(String),
    /// A key description is invalid. Holds the description.
    InvalidKey(String),
    /// An HSM rejected the key because its owner doesn't exist or the HSM is full. Contains the key
    /// description.
    KeyRejected(String),
    /// A cluster setup stage couldn't be completed because a prerequisite is missing. Holds the
    /// stage.
    Stage(Stage),
    /// A file couldn't be written. Holds its path.
    File(String),
}

impl fmt::Display for StagingError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoHsms => f.write_str("this preset has no HSM to apply the change to"),
            Self::NotActive => f.write_str("this change needs an active cluster"),
            Self::NoHsmAt(address) => write!(f, "there's no HSM at {address}"),
            Self::InvalidFault(text) => write!(
                f,
                "\"{text}\" isn't a valid fault (use \"slow\", \"unreachable\", \"healthy\", or a \
                 planned fault that starts with \"fails\" or \"drops\")"
            ),
            Self::InvalidUserType(text) => write!(
                f,
                "type: the value must be \"CO\" or \"CU\", not \"{text}\""
            ),
            Self::NoSuchUser(user_type, name) => write!(
                f,
                "the {} user \"{name}\" doesn't exist; create the user with an earlier change that \
                 sets a password",
                user_type_name(*user_type)
            ),
            Self::LoginRejected(name) => {
                write!(
                    f,
                    "\"{name}\" can't log in; the user is locked out, already logged in, or the \
                     appliance user"
                )
            }
            Self::InvalidKey(text) => write!(
                f,
                "key: couldn't create a key from \"{text}\"; check that the value has the form \
                 \"MATERIAL LABEL OWNER NAME=VALUE\""
            ),
            Self::KeyRejected(text) => write!(
                f,
                "key: couldn't create a key from \"{text}\"; check that the owner exists and that \
                 the HSM isn't full"
            ),
            Self::Stage(stage) => write!(
                f,
                "road: this preset can't complete the \"{stage}\" stage; check that the stages \
                 it depends on come first"
            ),
            Self::File(path) => write!(f, "file: couldn't write \"{path}\" on the client instance"),
        }
    }
}

impl std::error::Error for StagingError {}

/// Applies one scripted change to a world.
///
/// # Errors
/// Returns the first error that occurs. A change that targets several HSMs is still applied to the
/// ones where it succeeds.
pub fn apply(change: &Change, world: &mut World) -> Result<(), StagingError> {
    match &change.action {
        WorldChange::RunLines(lines) => drop(run_script(lines, world, &mut Console::default())),
        WorldChange::SetConfiguredHsms(addresses) => {
            let addresses: Vec<&str> = addresses.iter().map(String::as_str).collect();
            for (path, text) in world.instance.configurations_for(&addresses) {
                put_file(path, text, world)?;
            }
        }
        WorldChange::BreakCertificate(problem) => {
            let name = if *problem == CertificateProblem::ToInstall {
                NEW_CUSTOMER_CA
            } else {
                assets::CUSTOMER_CA
            };
            world
                .instance
                .break_issuing_certificate(*problem == CertificateProblem::Foreign, name);
        }
        WorldChange::CompleteSetup(stages) => {
            for stage in stages {
                registry::complete_stage(world, *stage).ok_or(StagingError::Stage(*stage))?;
            }
        }
        WorldChange::MoveHsm(new_address) => on_each_hsm(change, world, |address, world| {
            world.cluster.current_mut().move_hsm(address, new_address);
            Ok(())
        })?,
        WorldChange::ReplaceHsm => on_each_hsm(change, world, |address, world| {
            let outcome = world.change_hsm(address, NodeChange::Replace);
            outcome.map(drop).map_err(|_| StagingError::NotActive)
        })?,
        WorldChange::GrantRole => world.cluster.grant_role(),
        WorldChange::UseCurrentVersions => keys::upgrade_to_2026(world),
        WorldChange::WriteFile { name, text } => put_file(name, text.clone(), world)?,
        WorldChange::CreateKey(description) => {
            create_key(description, change, world)?;
        }
        WorldChange::SetFault(text) => {
            let faults =
                Fault::parse_list(text).ok_or_else(|| StagingError::InvalidFault(text.clone()))?;
            on_each_hsm(change, world, |address, world| {
                let is_set = faults.iter().all(|fault| {
                    world
                        .cluster
                        .current_mut()
                        .set_fault(address, fault.clone())
                });
                if is_set {
                    Ok(())
                } else {
                    Err(StagingError::InvalidFault(text.clone()))
                }
            })?;
        }
        WorldChange::SetUser {
            user_type,
            name,
            state,
        } => {
            let user_type = parse_user_type(user_type)
                .ok_or_else(|| StagingError::InvalidUserType(user_type.clone()))?;
            let name = &Scene::new(world, None).resolve_username(name).to_owned();
            on_each_hsm(change, world, |address, world| {
                let result = world.cluster.current_mut().update_hsm(address, |hsm| {
                    change_user(hsm, user_type, name, state, &world.salt, world.clock)
                });
                result.unwrap_or_else(|| Err(StagingError::NoHsmAt(address.to_owned())))
            })?;
        }
        WorldChange::ExpireTokens => on_each_hsm(change, world, |address, world| {
            let later = world.clock.plus_micros(TOKEN_LIFETIME_SECONDS * 1_000_000);
            world
                .cluster
                .current_mut()
                .update_hsm(address, |hsm| hsm.purge_tokens(later));
            Ok(())
        })?,
    }
    Ok(())
}

fn create_key(description: &str, change: &Change, world: &mut World) -> Result<(), StagingError> {
    let (key, store) = match description.rsplit_once(" store=") {
        Some((key, store)) => (key, Some(store)),
        None => (description, None),
    };
    let keys = keys::from_description(key, world)
        .ok_or_else(|| StagingError::InvalidKey(description.to_owned()))?;
    if let Some(store) = store {
        let [key] = keys.as_slice() else {
            return Err(StagingError::InvalidKey(description.to_owned()));
        };
        return registry::create_kms_key(world, store, key)
            .ok_or_else(|| StagingError::KeyRejected(description.to_owned()));
    }
    on_each_hsm(change, world, |address, world| {
        let is_added = world
            .cluster
            .current_mut()
            .update_hsm(address, |hsm| keys.iter().all(|key| hsm.put_key(key)));
        if is_added == Some(true) {
            Ok(())
        } else {
            Err(StagingError::KeyRejected(description.to_owned()))
        }
    })
}

fn put_file(path: &str, text: String, world: &mut World) -> Result<(), StagingError> {
    world
        .put_file(MachineId::Instance, path, Some(text))
        .map_err(|_| StagingError::File(path.to_owned()))
}

/// Calls `action` with the IP address of every HSM that `change` targets, even after a call fails.
fn on_each_hsm(
    change: &Change,
    world: &mut World,
    mut action: impl FnMut(&str, &mut World) -> Result<(), StagingError>,
) -> Result<(), StagingError> {
    let addresses: Vec<_> = world
        .cluster
        .current()
        .nodes()
        .iter()
        .map(|node| node.eni_ip.clone())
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
        .map(|address| action(address, world))
        .collect();
    results.into_iter().collect()
}

fn change_user(
    hsm: &mut Hsm,
    user_type: UserType,
    name: &str,
    condition: &UserState,
    salt: &Salt,
    now: LabTime,
) -> Result<(), StagingError> {
    let exists = match condition {
        UserState::Password(password) => {
            hsm.set_user_password(user_type, name, Secret::new(salt, password))
        }
        UserState::FailedLogins(failures) => hsm.set_login_failures(user_type, name, *failures),
        UserState::Absent => hsm.remove_user(user_type, name),
        UserState::QuorumKey(key) => hsm.register_quorum_key(user_type, name, PublicKey::new(key)),
        UserState::LoggedInElsewhere => match hsm.log_in_elsewhere(now, user_type, name) {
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

/// Runs commands on the client instance as if someone else had typed them. Programs that are still
/// running afterward keep their HSM sessions.
///
/// The commands have no access to the HSMs' certificates. The web app downloads those separately,
/// and a lab's starting state must not depend on whether they've arrived yet.
pub(crate) fn run_script(lines: &[String], world: &mut World, console: &mut Console) -> Session {
    let mut session = Session::shell(Client::ELSEWHERE, MachineId::Instance, world);
    for line in lines {
        world.clock = world.clock.plus_micros(TYPING_MICROS);
        session.line(line, world, console);
        for tick in 0..=TICKS_MAX {
            let Some(due) = session.wake_time(world) else {
                break;
            };
            world.clock = due;
            if tick == TICKS_MAX {
                session.interrupt(world, console);
            } else {
                session.tick(world, console);
            }
        }
    }
    session
}

#[cfg(test)]
mod tests {
    use dojo_machine::Flavour;
    use dojo_world::Preset;

    use super::*;
    use crate::course;

    #[test]
    fn skips_fault_whose_step_is_already_completed() {
        let lesson = course::built_in("several-hsms").unwrap();
        let fault = "fails changePswd payments 1 invalid-input";
        for retry_completed in [false, true] {
            let mut world = Preset::ThreeHsms.world(Flavour::Linux, 1);
            let is_completed = |step: &str| retry_completed && step == "retry";
            apply_due(
                &lesson,
                0,
                |after| after == Some("repair"),
                is_completed,
                &mut world,
            );

            let faults = world.cluster.current().faults("10.0.1.12").unwrap();
            assert_eq!(faults.contains_any(fault), !retry_completed);
        }
    }
}
