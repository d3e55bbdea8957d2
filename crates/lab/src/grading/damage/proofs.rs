//! Works out what a goal's events prove, so that it can be tested again when the work is judged.
//!
//! When a scenario or ticket is judged, the clients and keys that its events proved are probed
//! again, so a repair that was undone doesn't count.

use dojo_lesson::{ClientKind, ClusterOrigin, EventPattern, Goal, Step};
use dojo_world::{
    World, account,
    damage::{Need, NeededItem},
};

/// Lists what must have worked at some point if `step`'s goal and checkpoints are met.
pub(super) fn of_step(step: &Step, revision: u32, world: &World) -> Vec<Need> {
    let checkpoints = step.required_checkpoints(revision).map(|it| &it.goal);
    let mut needs = Vec::new();
    for event in checkpoints.chain([&step.goal]).flat_map(required_events) {
        let cluster = match field(event, "address") {
            Some("{restored address}") => account::find_cluster(world, ClusterOrigin::Restored),
            _ => Some(world.cluster.current()),
        };
        if let Some(cluster) = cluster {
            let items = proved_by(event).into_iter();
            needs.extend(items.map(|item| Need::proven(world, cluster, item)));
        }
    }
    needs
}

/// Lists the events that every way of meeting `goal` includes.
fn required_events(goal: &Goal) -> Vec<&EventPattern> {
    match goal {
        Goal::AllOf(goals) => goals.iter().flat_map(required_events).collect(),
        Goal::WithMessage(goal, _) => required_events(goal),
        Goal::Event(pattern) => vec![pattern],
        Goal::AnyOf(_) | Goal::NoneOf(_) | Goal::Fact(_) => Vec::new(),
    }
}

fn proved_by(event: &EventPattern) -> Vec<NeededItem> {
    let uses_keys = match event.name.as_str() {
        "program-started" => false,
        "key-signed" | "key-generated" => true,
        _ => return Vec::new(),
    };
    let client = match field(event, "program") {
        Some("cloudhsm-cli") => Some(ClientKind::Cli),
        Some("pkcs11") => Some(ClientKind::Pkcs11),
        None if uses_keys => None,
        _ => return Vec::new(),
    };
    let mut items = vec![NeededItem::Client {
        name: client.map(|client| client.to_string()),
        uses_keys,
    }];
    if let Some((label, user)) = field(event, "label").zip(field(event, "by")) {
        items.push(NeededItem::UsableKey {
            label: label.to_owned(),
            user: user.to_owned(),
            signs: event.name == "key-signed",
        });
    }
    items
}

fn field<'a>(event: &'a EventPattern, name: &str) -> Option<&'a str> {
    let (_, value) = event.fields.iter().find(|(field, _)| field == name)?;
    Some(value)
}
