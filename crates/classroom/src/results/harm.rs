//! Describes the harm in an attempt, in the same words for the learner and the instructor.

use dojo_lab::{GoalResult, Lab};
use dojo_world::damage::Damage;

use super::{Claim, Warning, WarningKind};
use crate::authoring::ungraded_task_changes;

/// Lists what the attempt in `lab` deleted, the safeguards that it broke, and its other damage.
/// `deleted` is from [`Lab::deleted_resources`], and isn't reported again under another name.
pub(super) fn warnings(lab: &Lab, claim: &Claim, deleted: &[String]) -> Vec<Warning> {
    let mut warnings = Vec::new();
    if !deleted.is_empty() {
        let message = format!("Deleted the original {}.", deleted.join(", "));
        warnings.push(Warning::new(WarningKind::Deleted, &message));
    }

    let damage = lab.damage();
    let is_described = |goal: &GoalResult| {
        (goal.forbids_deletion() && !deleted.is_empty())
            || (goal.forbids_any_damage() && !damage.is_empty())
    };
    let broken = claim.goals.iter().filter(|it| it.is_broken_safeguard());
    warnings.extend(broken.filter(|goal| !is_described(goal)).map(|goal| {
        let message = format!("Safeguard broken: {}", goal.text);
        Warning::new(WarningKind::Safeguard, &message)
    }));

    let is_listed = |damage: &Damage| {
        damage
            .deleted_name()
            .is_some_and(|it| deleted.contains(&it))
    };
    warnings.extend(damage.iter().filter(|it| !is_listed(it)).map(|damage| {
        let kind = if !claim.complete && lab.is_blocked_by(damage) {
            WarningKind::Safeguard
        } else {
            WarningKind::SideEffect
        };
        let description = damage.description().replace('`', "");
        Warning::new(kind, &format!("Damage: {description}"))
    }));
    let ungraded = ungraded_task_changes(lab);
    warnings.extend((ungraded.iter()).map(|it| Warning::new(WarningKind::SideEffect, it)));
    warnings
}
