//! What a learner should know before they submit an exam.

use dojo_base::text::pluralize;
use dojo_cluster::service::Account;
use dojo_lab::{Lab, course::StepState};

use crate::pending_change;

/// Says what would be graded if the exam ended now, and what AWS hasn't finished yet. The sentences
/// never reveal whether work that's graded at submission is right.
pub fn submission_notes(lab: &Lab) -> Vec<String> {
    let mut notes = grading(lab);
    let world = lab.world();
    if let Some((change, _)) = pending_change(world) {
        let effect = if world.account().is_some_and(Account::is_deleting) {
            "A deletion counts as soon as it starts if you had to keep what you're deleting, but a"
        } else {
            "A"
        };
        notes.push(format!(
            "An AWS operation is still in progress. {change} {effect} goal that needs the operation \
             to finish isn't met yet. To finish it now, cancel and choose \"Skip the wait.\""
        ));
    } else if (world.account().and_then(Account::last_due_time))
        .is_some_and(|due| due > world.clock)
    {
        notes.push(
            "A backup is still being created or copied. If your work needs it, cancel and check \
             that it's READY."
                .to_owned(),
        );
    }
    notes
}

fn grading(lab: &Lab) -> Vec<String> {
    let Some(lesson) = lab.lesson() else {
        return Vec::new();
    };
    let (at_submission, as_completed): (Vec<_>, Vec<_>) = (lab.credited_steps().into_iter())
        .filter(|(step, _)| !step.optional && step.since <= Some(lab.revision()))
        .partition(|(step, _)| lesson.ends_on_confirmation(step));
    // The steps before a repair only suggest where to look.
    if lesson.is_repair_drill() || lab.is_scenario_exam() || as_completed.is_empty() {
        return vec!["You'll be graded on the lab as it is now.".to_owned()];
    }

    let mut notes = Vec::new();
    let unfinished = as_completed
        .iter()
        .filter(|(_, state)| *state != StepState::Done);
    if let count @ 1.. = unfinished.count() {
        let steps = pluralize(count, "unfinished step");
        notes.push(format!("{steps} will count as incomplete."));
    }
    if !at_submission.is_empty() {
        notes.push("The last step will be graded on the lab as it is now.".to_owned());
    }
    notes
}
