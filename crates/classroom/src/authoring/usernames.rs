//! Finds the usernames in a lesson's goals that are probably typos.

use std::collections::BTreeSet;

use dojo_lesson::{Fact, Goal, WorldChange, did_you_mean, loader::LoadedLesson};
use dojo_world::World;

/// Describes each user in a goal whom neither `start` nor the lesson's tests have, with the line.
/// Inside `not`, such a goal is met from the start, so no test fails.
pub(super) fn unknown(authored: &LoadedLesson, start: &World) -> Vec<(usize, String)> {
    let lesson = &authored.lesson;
    let tests = (authored.step_tests.iter()).flat_map(|it| [&it.alternatives, &it.near_misses]);
    let scripts = (tests.chain([&authored.note_examples, &authored.situation_examples]))
        .flatten()
        .chain(lesson.steps.iter().map(|step| &step.solution))
        .chain(authored.routes.iter().map(|route| &route.lines));
    let staged = lesson
        .changes
        .iter()
        .flat_map(|change| match &change.action {
            WorldChange::RunLines(lines) => lines.as_slice(),
            WorldChange::SetUser { name, .. } => std::slice::from_ref(name),
            _ => &[],
        });
    let words = (scripts.flatten().chain(staged))
        .flat_map(|line| line.split(|c: char| !c.is_alphanumeric() && c != '_'));
    let hsms = start.cluster.all().flat_map(|cluster| cluster.nodes());
    let users: Vec<_> = (hsms.flat_map(|node| node.hsm().users()))
        .map(|user| user.name())
        .collect();
    // Activation creates the first admin.
    let known: BTreeSet<_> = (words.chain(users.iter().copied()).chain(["admin"]))
        .map(str::to_lowercase)
        .collect();

    let mut problems = Vec::new();
    for condition in authored
        .conditions
        .iter()
        .filter(|it| it.field.ends_with(".goal"))
    {
        for name in names_in(&condition.goal) {
            if !known.contains(&name.to_lowercase()) && !name.contains(['{', '*', '@']) {
                let suggestion = did_you_mean(name, users.iter().copied());
                let message = format!(
                    "goal: the user \"{name}\" isn't in the starting state or in any test{suggestion}"
                );
                problems.push((condition.line, message));
            }
        }
    }
    problems
}

fn names_in(goal: &Goal) -> BTreeSet<&str> {
    let fields = goal.event_patterns().into_iter().flat_map(|it| &it.fields);
    let in_events = fields.filter_map(|(field, value)| {
        (["user", "by"].contains(&field.as_str())).then_some(value.as_str())
    });
    let in_facts = goal.facts().into_iter().filter_map(username);
    in_facts.chain(in_events).collect()
}

fn username(fact: &Fact) -> Option<&str> {
    match fact {
        Fact::UserExists { name, .. }
        | Fact::UserId { name, .. }
        | Fact::LockedOut { name, .. }
        | Fact::Failures { name, .. }
        | Fact::LoggedInElsewhere { name, .. }
        | Fact::LoggedInAs { name, .. }
        | Fact::PasswordIs { name, .. }
        | Fact::KeyRegistered { name, .. } => Some(name),
        Fact::OfCluster(_, fact) => username(fact),
        _ => None,
    }
}
