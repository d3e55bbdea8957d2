//! A saved action stays with its step, even if a later release finds other steps. What isn't saved
//! is asked for again.

use std::collections::BTreeSet;

use dojo_machine::Flavour;
use dojo_rehearsal::{
    Action::{self, Run, Skip},
    Choices, Input, Interface, Launch, Plan, Rehearsal,
};
use dojo_world::Preset;

use crate::{block, finish, set, world};

fn restore(source: &str, actions: &[Action]) -> Rehearsal {
    let plan = Plan {
        source: source.into(),
        actions: actions.into(),
        ..Plan::default()
    };
    let actions = plan.original_actions().unwrap();
    let mut rehearsal = Rehearsal::new(plan, world(Preset::Single, Flavour::Linux)).unwrap();
    rehearsal.restore_actions(&actions);
    rehearsal
}

#[test]
fn the_first_releases_actions_skip_the_same_steps() {
    let blocks = ["pwd", "id", "rm -f a", "ls"].map(block).concat();
    for (start, saved, expected) in [
        (
            "- `aws cloudhsmv2 describe-clusters`\n\n",
            &[Run, Run, Skip, Run][..],
            &[Run, Run, Run, Skip, Run][..],
        ),
        (
            "1. Look: `aws cloudhsmv2 describe-clusters`\n\n# Next\n\n",
            &[Skip, Run],
            &[Skip, Run],
        ),
        ("- `aws cloudhsmv2 describe-clusters`\n\n", &[], &[]),
    ] {
        let mut rehearsal = restore(&format!("{start}{blocks}"), saved);
        assert_eq!(rehearsal.to_save().plan.actions, expected, "{start}");
        let by_offset = rehearsal.to_save().actions;
        rehearsal.restore_actions(&by_offset);
        assert_eq!(rehearsal.to_save().plan.actions, expected, "{start}");
    }
}

/// Runs a script that has a variable, a password, and a file, and opens what's saved of it.
fn reloaded() -> Rehearsal {
    let plan = Plan {
        source: "#!/bin/bash\necho ${APP_USER:-fallback}\n\necho $TEAM\n\n: $API_TOKEN\n".into(),
        ..Plan::default()
    };
    let mut rehearsal = Rehearsal::infer(plan, Choices::default(), 1).unwrap();
    rehearsal.set_launch(full_launch()).unwrap();
    set(&mut rehearsal, "API_TOKEN", "Private-4");
    let saved = finish(rehearsal).to_save();
    assert!(!format!("{saved:?}").contains("Private"), "{saved:?}");
    assert_eq!(saved.launch, Launch::default());
    Rehearsal::infer(saved.plan, Choices::default(), 1).unwrap()
}

fn full_launch() -> Launch {
    let variables = [("APP_USER", "Private-1"), ("TEAM", "Private-2")];
    Launch {
        environment: variables
            .map(|(name, value)| (name.into(), value.into()))
            .into(),
        files: [("ca.key".into(), b"Private-3".into())].into(),
        interface: Interface::Page,
        ..Launch::default()
    }
}

#[test]
fn what_is_not_saved_is_requested_once_by_name() {
    let mut rehearsal = reloaded();
    let all = BTreeSet::from([
        Input::Value("apitoken".into()),
        Input::Variable("APP_USER".into()),
        Input::Variable("TEAM".into()),
        Input::File("ca.key".into()),
    ]);
    assert_eq!(rehearsal.missing_inputs(), all);
    assert_eq!(rehearsal.to_save().plan.unsaved, all);

    set(&mut rehearsal, "API_TOKEN", "Private-4");
    set(&mut rehearsal, "TEAM", "Private-2");
    assert_eq!(rehearsal.missing_inputs().len(), 2);
    rehearsal.set_launch(full_launch()).unwrap();
    assert_eq!(rehearsal.missing_inputs(), BTreeSet::new());
    assert_eq!(rehearsal.requested_inputs(), all);

    rehearsal.drop_missing_inputs();
    assert_eq!(rehearsal.planned_position(), 3);
    assert_eq!(rehearsal.to_save().plan.unsaved, all);
}

#[test]
fn dropping_an_input_forgets_it_and_the_steps_that_need_it() {
    let mut rehearsal = reloaded();
    set(&mut rehearsal, "TEAM", "Private-2");
    rehearsal.drop_missing_inputs();
    assert_eq!(rehearsal.missing_inputs(), BTreeSet::new());
    assert_eq!(rehearsal.planned_position(), 2);
    let kept = BTreeSet::from([Input::Variable("TEAM".into())]);
    assert_eq!(rehearsal.to_save().plan.unsaved, kept);
}
