//! Checks the values in a lesson that only its world can judge. A wrong one would make a goal that never holds, or a
//! change that never comes, and nothing would say so.

use dojo_cluster::{
    cloud::Fault,
    hsm::{Opcode, Service, is_user_name},
};

use crate::{
    course::{Change, Fact, Goal, Quantifier, Stream, WorldChange},
    host::{World, keys},
    lab::staging::{self, StagingError},
};

/// Checks that a world has an HSM. One with an account may get others.
fn address(address: &str, world: &World) -> Result<(), String> {
    let known: Vec<_> = world
        .cluster
        .nodes()
        .iter()
        .map(|node| node.eni_ip.as_str())
        .collect();
    match known.contains(&address) || world.account().is_some() {
        true => Ok(()),
        false => Err(format!(
            "there's no HSM at {address} (this scenario's HSMs are at {})",
            known.join(", ")
        )),
    }
}

fn fault(words: &str) -> Result<(), String> {
    Fault::find_all(words)
        .map(drop)
        .ok_or_else(|| StagingError::InvalidFault(words.to_owned()).to_string())
}

fn program(name: &str) -> Result<(), String> {
    match ["cmu", "cli", "kmu"].contains(&&*name.to_lowercase()) {
        true => Err(format!(
            "there's no program named \"{name}\" (use \"cloudhsm_mgmt_util\", \"cloudhsm-cli\", or \"key_mgmt_util\")"
        )),
        false => Ok(()),
    }
}

/// Checks the addresses, faults and names in a goal.
pub(super) fn goal(checked: &Goal, world: &World) -> Result<(), String> {
    match checked {
        Goal::AllOf(goals) | Goal::AnyOf(goals) | Goal::NoneOf(goals) => {
            goals.iter().try_for_each(|part| goal(part, world))
        }
        Goal::Worded(part, _) => goal(part, world),
        Goal::Holds(held) => fact(held, world),
        Goal::Happened(event)
            if event.stream == Stream::AuditLog && Opcode::find(&event.name).is_none() =>
        {
            Err(format!(
                "there's no audit log opcode named \"{}\"",
                event.name
            ))
        }
        Goal::Happened(event) => {
            event
                .fields
                .iter()
                .try_for_each(|(field, value)| match field.as_str() {
                    "address" => address(value, world),
                    "program" => program(value),
                    _ => Ok(()),
                })
        }
    }
}

fn fact(fact: &Fact, world: &World) -> Result<(), String> {
    match fact {
        Fact::KeyWith { words, .. } => keys::check(words)?,
        Fact::Planned { fault: words, at } => fault(words).and(address(at, world))?,
        Fact::TopProgram(name) => program(name)?,
        Fact::MValue { service, .. } if Service::find((*service).into()).is_none() => {
            return Err(format!(
                "there's no quorum service {service} (use 3 for user management or 4 for quorum settings)"
            ));
        }
        _ => {}
    }
    match fact.on() {
        Some(Quantifier::At(at)) => address(at, world),
        _ => Ok(()),
    }
}

/// Makes a change.
///
/// # Errors
/// Why it cannot be made.
pub(super) fn change(change: &Change, world: &mut World) -> Result<(), String> {
    change
        .server
        .iter()
        .try_for_each(|server| address(server, world))?;
    if let WorldChange::HasUser { name, .. } = &change.what
        && !is_user_name(name)
    {
        return Err(format!("\"{name}\" isn't a valid username"));
    }
    staging::apply(change, world).map_err(|error| error.to_string())
}
