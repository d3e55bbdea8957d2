//! A saved action stays with its step, even if a later release finds other steps.

use dojo_machine::Flavour;
use dojo_rehearsal::{
    Action::{self, Run, Skip},
    Plan, Rehearsal,
};
use dojo_world::Preset;

use crate::{block, world};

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
