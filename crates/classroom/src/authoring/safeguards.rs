//! The safeguards against locking out admins, deleting HSMs, and changing keys.

use std::collections::BTreeSet;

use dojo_cluster::{
    hsm::{Attribute, UserType},
    service::ClusterRecord,
};
use dojo_lab::{Lab, course::Scene};
use dojo_lesson::{AwsFact, Fact, Goal, Quantifier, Resource};
use dojo_world::{World, keys, resources};

use super::{
    key_settings::{CHOSEN_FLAGS, setting},
    originals::key_name,
};

/// One attribute or share that every copy of a key has in a task's starting state.
struct KeySetting {
    /// How a list of exceptions refers to the setting, such as `sign on payroll`.
    name: String,
    /// The setting as a key condition, such as `sign=true`.
    condition: String,
}

pub(super) fn no_lockouts(start: &World, exceptions: &str) -> Result<Goal, String> {
    let mut admins = unlocked_admins(start);
    remove_exceptions(&mut admins, exceptions)?;
    Ok(Goal::NoneOf(
        admins
            .iter()
            .map(|name| Goal::Fact(locked_out(name)))
            .collect(),
    ))
}

pub(super) fn hsms_kept(start: &World, exceptions: &str) -> Result<Goal, String> {
    let mut ids = hsm_ids(start);
    remove_exceptions(&mut ids, exceptions)?;
    let facts = ids.into_iter().map(|id| Fact::Aws(AwsFact::HsmExists(id)));
    Ok(Goal::AllOf(facts.map(Goal::Fact).collect()))
}

pub(super) fn no_key_changes(start: &World, exceptions: &str) -> Result<Goal, String> {
    let keys = key_settings(start);
    let mut protected = keys
        .iter()
        .flat_map(|(_, settings)| settings)
        .map(|setting| setting.name.clone())
        .collect();
    remove_exceptions(&mut protected, exceptions)?;

    let goals = keys.into_iter().filter_map(|(key, settings)| {
        let conditions: Vec<_> = settings
            .into_iter()
            .filter(|setting| protected.contains(&setting.name))
            .map(|setting| setting.condition)
            .collect();
        let attributes = conditions.join(" ");
        (!conditions.is_empty()).then_some(Goal::Fact(Fact::KeyUnchanged { key, attributes }))
    });
    Ok(Goal::AllOf(goals.collect()))
}

/// Names the admins who were unlocked in `start` and are locked out on an HSM in `later`.
pub(super) fn lockouts(start: &World, later: &World) -> Vec<String> {
    unlocked_admins(start)
        .into_iter()
        .filter(|name| is_locked_out(later, name))
        .collect()
}

pub(super) fn deleted_hsms(start: &World, later: &World) -> Vec<String> {
    hsm_ids(start)
        .difference(&hsm_ids(later))
        .cloned()
        .collect()
}

/// Lists what changed on the original keys, as exceptions for [`no_key_changes`].
pub(super) fn key_changes(start: &World, later: &World) -> Vec<String> {
    changed_settings(start, later)
        .into_iter()
        .map(|(_, setting)| setting.name)
        .collect()
}

/// Describes the harm that a task's conditions neither ask for nor forbid. The list is empty if the
/// task has the damage check, and for any other exercise.
pub(crate) fn ungraded_task_changes(lab: &Lab) -> Vec<String> {
    if lab.lesson().is_some_and(|lesson| lesson.damage.is_some()) {
        return Vec::new();
    }
    let Some((scene, goal)) = lab.task_start().zip(lab.task_goal()) else {
        return Vec::new();
    };
    let start = scene.world;
    let end = &*super::originals::with_starting_cluster(start, lab.world());
    let facts = facts_in(goal);

    let mut admins = lockouts(start, end);
    admins.retain(|admin| {
        !facts.iter().any(
            |fact| matches!(fact, Fact::LockedOut { name, .. } if name.eq_ignore_ascii_case(admin)),
        )
    });
    let mut hsms = deleted_hsms(start, end);
    hsms.retain(|hsm| {
        !facts
            .iter()
            .any(|fact| matches!(fact, Fact::Aws(AwsFact::HsmExists(id)) if id == hsm))
    });
    let settings: Vec<_> = changed_settings(start, end)
        .into_iter()
        .filter(|(key, setting)| !facts.iter().any(|fact| checks_setting(fact, key, setting)))
        .map(|(_, setting)| setting.name)
        .collect();

    [
        ("Locked out an admin", admins),
        ("Deleted an HSM", hsms),
        ("Changed a key", settings),
    ]
    .into_iter()
    .filter(|(_, names)| !names.is_empty())
    .map(|(action, names)| {
        format!(
            "{action} ({}). This task doesn't grade that.",
            names.join(", ")
        )
    })
    .collect()
}

fn checks_setting(fact: &Fact, resource: &Resource, setting: &KeySetting) -> bool {
    match fact {
        Fact::KeyUnchanged { key, .. } => key == resource,
        Fact::OriginalKeyWith { key, attributes } if key == resource => {
            let (name, _) = setting.condition.split_once('=').unwrap_or_default();
            keys::split_conditions(attributes)
                .iter()
                .any(|condition| match name {
                    "shared" => condition.strip_prefix("un") == Some(&setting.condition),
                    _ => condition.split('=').next() == Some(name),
                })
        }
        _ => false,
    }
}

fn facts_in(goal: &Goal) -> Vec<&Fact> {
    match goal {
        Goal::AllOf(goals) | Goal::AnyOf(goals) | Goal::NoneOf(goals) => {
            goals.iter().flat_map(facts_in).collect()
        }
        Goal::WithMessage(goal, _) => facts_in(goal),
        Goal::Fact(Fact::InCluster(_, fact)) => vec![fact],
        Goal::Fact(fact) => vec![fact],
        Goal::Event(_) => Vec::new(),
    }
}

fn remove_exceptions(names: &mut BTreeSet<String>, exceptions: &str) -> Result<(), String> {
    let exceptions: BTreeSet<_> = exceptions.split(',').map(str::trim).collect();
    for exception in exceptions {
        if !exception.is_empty() && !names.remove(exception) {
            return Err(format!("the starting state has no \"{exception}\""));
        }
    }
    Ok(())
}

fn locked_out(name: &str) -> Fact {
    Fact::LockedOut {
        name: name.to_owned(),
        on: Quantifier::Somewhere,
    }
}

pub(super) fn is_locked_out(world: &World, name: &str) -> bool {
    locked_out(name).is_true(&Scene::new(world, None))
}

pub(super) fn unlocked_admins(world: &World) -> BTreeSet<String> {
    world
        .cluster
        .current()
        .nodes()
        .iter()
        .flat_map(|node| node.hsm().users())
        .filter(|user| {
            !matches!(user.user_type(), UserType::Cu | UserType::Au)
                && !is_locked_out(world, user.name())
        })
        .map(|user| user.name().to_owned())
        .collect()
}

pub(super) fn hsm_ids(world: &World) -> BTreeSet<String> {
    world
        .effective_account()
        .live_records()
        .flat_map(ClusterRecord::active_hsms)
        .map(|(id, _)| id.to_owned())
        .collect()
}

fn changed_settings(start: &World, later: &World) -> Vec<(Resource, KeySetting)> {
    let mut changed = Vec::new();
    for (key, settings) in key_settings(start) {
        let copies: Vec<_> = resources::key_copies(later, &key).collect();
        for setting in settings {
            if !copies
                .iter()
                .all(|(hsm, copy)| keys::meets_conditions(hsm, copy, &setting.condition))
            {
                changed.push((key.clone(), setting));
            }
        }
    }
    changed
}

fn key_settings(start: &World) -> Vec<(Resource, Vec<KeySetting>)> {
    let settings_of = |resource: Resource| {
        let copies: Vec<_> = resources::key_copies(start, &resource).collect();
        let (hsm, key) = *copies.first()?;
        let key_name = key_name(hsm, key);
        let attributes = [Attribute::Label, Attribute::Id]
            .into_iter()
            .chain(CHOSEN_FLAGS.map(Attribute::Flag));
        let settings = attributes
            .filter_map(|attribute| setting(key, attribute))
            .chain(key.shared_with.iter().map(|user| format!("shared={user}")))
            .filter(|condition| {
                copies
                    .iter()
                    .all(|(hsm, copy)| keys::meets_conditions(hsm, copy, condition))
            })
            .map(|condition| {
                let subject = match condition.split_once('=') {
                    Some(("shared", _)) | None => &condition,
                    Some((attribute, _)) => attribute,
                };
                KeySetting {
                    name: format!("{subject} on {key_name}"),
                    condition,
                }
            })
            .collect();
        Some((resource, settings))
    };
    resources::list(start)
        .into_iter()
        .filter_map(settings_of)
        .collect()
}
