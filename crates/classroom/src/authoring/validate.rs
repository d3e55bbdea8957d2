//! Validates the parts of a custom lesson that the loader can't check, such as IP addresses.
//!
//! Without these checks, a typo would silently produce a goal that can never be met or a scripted
//! change that's never applied. Error messages are written for the lesson's author.

use dojo_cluster::{
    cloud::Fault,
    hsm::{Opcode, Service, is_valid_user_name},
};
use dojo_lab::staging::{self, StagingError};
use dojo_lesson::{
    Change, EventPattern, Fact, Goal, Quantifier, Stream, WorldChange, did_you_mean,
};
use dojo_world::{World, keys};

/// Checks that the IP addresses, faults, and names in `goal` are valid. Doesn't evaluate the goal.
pub(super) fn check_goal(goal: &Goal, world: &World) -> Result<(), String> {
    match goal {
        Goal::AllOf(goals) | Goal::AnyOf(goals) | Goal::NoneOf(goals) => {
            goals.iter().try_for_each(|goal| check_goal(goal, world))
        }
        Goal::WithMessage(goal, _) => check_goal(goal, world),
        Goal::Fact(fact) => check_fact(fact, world),
        Goal::Event(pattern) => check_event(pattern, world),
    }
}

/// Checks a change's IP address and username, then applies it to `world`.
pub(super) fn apply_change(change: &Change, world: &mut World) -> Result<(), String> {
    if let Some(server) = &change.server {
        check_address(server, world)?;
    }
    if let WorldChange::SetUser { name, .. } = &change.action
        && !is_valid_user_name(name.strip_prefix('@').unwrap_or(name))
    {
        return Err(format!("\"{name}\" isn't a valid username"));
    }
    staging::apply(change, world).map_err(|error| error.to_string())
}

fn check_fact(fact: &Fact, world: &World) -> Result<(), String> {
    match fact {
        Fact::KeyWith { attributes, .. } => keys::validate_conditions(attributes)?,
        Fact::FaultPlanned { fault, address: at } => {
            check_fault(fault)?;
            check_address(at, world)?;
        }
        Fact::OfCluster(_, fact) => check_fact(fact, world)?,
        Fact::TopProgram(name) => check_program(name)?,
        Fact::MValue { service, .. } if Service::from_number((*service).into()).is_none() => {
            return Err(format!(
                "there's no quorum service {service} (use 3 for user management or 4 for quorum \
                 settings)"
            ));
        }
        _ => {}
    }

    if let Some(Quantifier::At(address)) = fact.on() {
        check_address(address, world)?;
    }
    Ok(())
}

fn check_event(pattern: &EventPattern, world: &World) -> Result<(), String> {
    if pattern.stream == Stream::AuditLog && Opcode::from_name(&pattern.name).is_none() {
        return Err(format!(
            "there's no audit log opcode named \"{}\"{}",
            pattern.name,
            did_you_mean(&pattern.name, Opcode::ALL.map(Opcode::name))
        ));
    }

    for (field, value) in &pattern.fields {
        match field.as_str() {
            "address" => check_address(value, world)?,
            "program" => check_program(value)?,
            _ => {}
        }
    }
    Ok(())
}

/// Checks that there's an HSM at `address`. Accepts any address if the world has an AWS account,
/// because the learner can then create more HSMs.
fn check_address(address: &str, world: &World) -> Result<(), String> {
    let nodes = world.cluster.current().nodes();
    let addresses: Vec<_> = nodes.iter().map(|node| node.eni_ip.as_str()).collect();
    if addresses.contains(&address) || world.account().is_some() {
        return Ok(());
    }
    Err(format!(
        "there's no HSM at {address} (this preset's HSMs are at {})",
        addresses.join(", ")
    ))
}

fn check_fault(fault: &str) -> Result<(), String> {
    match Fault::parse_list(fault) {
        Some(_) => Ok(()),
        None => Err(StagingError::InvalidFault(fault.to_owned()).to_string()),
    }
}

/// Rejects a tool's abbreviation, such as `cmu`, because lessons must use the executable's name.
fn check_program(name: &str) -> Result<(), String> {
    if matches!(name.to_lowercase().as_str(), "cmu" | "cli" | "kmu") {
        return Err(format!(
            "there's no program named \"{name}\" (use \"cloudhsm_mgmt_util\", \"cloudhsm-cli\", or \
             \"key_mgmt_util\")"
        ));
    }
    Ok(())
}
