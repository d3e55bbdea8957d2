//! Works out from a lesson's goals which users, keys, and HSMs the lesson depends on.

use dojo_cluster::cloud::HSMS_MAX;
use dojo_lesson::{
    AwsFact, ClusterOrigin, DamageKind, EventPattern, Fact, Goal, Lesson, Milestone, Step,
};
use dojo_world::{
    account,
    damage::{Damage, Need, NeededItem},
    keys,
};

use crate::course::Scene;

/// How many private subnets a production cluster has, each in its own Availability Zone.
const ZONE_COUNT: usize = 3;

/// An item in the given cluster, or in the current one.
type Mention = (Option<ClusterOrigin>, NeededItem);

/// Lists the things that `step`'s goal asks for and that exist in `scene`.
pub(super) fn of_step(step: &Step, scene: &Scene) -> Vec<Need> {
    mentions(&step.goal)
        .into_iter()
        .filter_map(|(origin, item)| {
            let cluster = match origin {
                Some(origin) => account::find_cluster(scene.world, origin)?,
                None => scene.cluster,
            };
            let item = match item {
                NeededItem::User(name) if name.starts_with('@') => {
                    NeededItem::SecondAdmin(scene.resolve_username(&name).to_owned())
                }
                other => other,
            };
            Need::new(scene.world, cluster, item)
        })
        .collect()
}

/// Returns `true` if any of the lesson's goals asks for the key with this label.
pub(super) fn uses_key(lesson: &Lesson, label: &str) -> bool {
    lesson
        .steps
        .iter()
        .flat_map(|step| mentions(&step.goal))
        .any(|(_, item)| matches!(item, NeededItem::Key(other) if other == label))
}

/// Returns `true` if `step`'s goal asks for the user with this name.
pub(super) fn uses_user(step: &Step, name: &str) -> bool {
    mentions(&step.goal)
        .iter()
        .any(|(_, item)| matches!(item, NeededItem::User(other) if other == name))
}

/// Returns `true` if `damage` is a key that became non-extractable, and no goal has to export it.
pub(super) fn only_makes_key_safer(lesson: &Lesson, damage: &Damage) -> bool {
    let Some(label) = damage.subject().strip_suffix(" extractable") else {
        return false;
    };
    let exports_key = |pattern: &&EventPattern| {
        ["key-wrapped", "key-saved"].contains(&pattern.name.as_str())
            && (pattern.fields.iter()).all(|(field, value)| field != "label" || value == label)
    };
    let goals = lesson.steps.iter().flat_map(Step::conditions);
    damage.kind() == DamageKind::KeyAttribute
        && !goals
            .flat_map(Goal::event_patterns)
            .any(|it| exports_key(&it))
}

fn mentions(goal: &Goal) -> Vec<Mention> {
    match goal {
        Goal::AllOf(goals) | Goal::AnyOf(goals) => goals.iter().flat_map(mentions).collect(),
        Goal::NoneOf(_) => Vec::new(),
        Goal::WithMessage(goal, _) => mentions(goal),
        Goal::Fact(fact) => in_fact(fact).into_iter().collect(),
        Goal::Event(pattern) => pattern
            .fields
            .iter()
            .filter_map(|(field, value)| match field.as_str() {
                "user" | "by" => Some((None, NeededItem::User(value.clone()))),
                "label" => Some((None, NeededItem::Key(value.clone()))),
                _ => None,
            })
            .collect(),
    }
}

fn in_fact(fact: &Fact) -> Option<Mention> {
    let item = match fact {
        Fact::OfCluster(origin, fact) => return Some((Some(*origin), in_fact(fact)?.1)),
        Fact::MilestoneOf(origin, milestone) => {
            return Some((Some(*origin), hsms_for(*milestone)?));
        }
        Fact::Milestone(milestone) => hsms_for(*milestone)?,
        Fact::Aws(AwsFact::Hsms { count, .. } | AwsFact::Zones(count)) => {
            NeededItem::Hsms((0..=HSMS_MAX).find(|&number| count.contains(number))?)
        }
        Fact::UserExists { name, .. }
        | Fact::PasswordIs { name, .. }
        | Fact::LoggedInAs { name, .. }
        | Fact::KeyRegistered { name, .. } => NeededItem::User(name.clone()),
        Fact::Officers { min: 2.., .. } => NeededItem::User("@deputy".to_owned()),
        Fact::PublicKeyOf { label, .. } => NeededItem::Key(label.clone()),
        Fact::KeyWith { attributes, .. } => {
            let conditions = keys::split_conditions(attributes);
            let label = conditions
                .iter()
                .find_map(|condition| condition.strip_prefix("label="))?;
            NeededItem::Key(label.to_owned())
        }
        _ => return None,
    };
    Some((None, item))
}

fn hsms_for(milestone: Milestone) -> Option<NeededItem> {
    Some(NeededItem::Hsms(match milestone {
        Milestone::HsmOrdered | Milestone::HsmReady => 1,
        Milestone::TwoZones => 2,
        Milestone::EveryZone => ZONE_COUNT,
        _ => return None,
    }))
}
