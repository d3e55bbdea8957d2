//! Headings and other lesson text that the web app and the `hsm-dojo` command share.

use dojo_lab::{
    Lab,
    course::{Achievement, Entry, Exercise, StepState},
};
use dojo_lesson::{Block, Document, Step};

/// The heading for a hint that explains why the current step's solution won't work right now.
pub const SITUATION_HEADING: &str = "Where things stand";

/// The message shown in place of a view that would give away the current step's answer.
pub const CONCEALED_MESSAGE: &str = "This could give away the answer. It'll appear later.";

/// The heading for the unmet parts of a step's goal.
pub const MISSING_HEADING: &str = "This step isn't done yet:";

/// The heading above the instructions for a step that the learner completed before reaching it.
pub const COMPLETED_EARLY_HEADING: &str =
    "You completed this step early. Here are its instructions for reference:";

/// The heading for a completed drill's list of what was wrong with the cluster.
pub const FINDINGS_HEADING: &str = "What was wrong";

/// The heading for a completed troubleshooting scenario's debrief.
pub const DIAGNOSIS_HEADING: &str = "How an expert would diagnose it";

/// The heading for a completed lesson's main points.
pub const RECAP_HEADING: &str = "What you learned";

/// The heading for the takeaways from the learner's mistakes in a completed lesson.
pub const MISTAKES_HEADING: &str = "Takeaways from your mistakes";

/// Introduces the [`offered_step`].
pub const OPTIONAL_STEP_OFFER: &str = "If you like, try an optional step:";

/// Formats the current step's position, such as `Step 2 of 6`. Returns `None` if no steps remain.
pub fn step_position(lab: &Lab) -> Option<String> {
    let steps = lab.steps();
    let index = steps
        .iter()
        .position(|(_, state)| *state == StepState::Current)?;
    if lab.is_task() || lab.is_unaided() {
        return Some("Task".to_owned());
    }
    Some(format!("Step {} of {}", index + 1, steps.len()))
}

/// Returns the optional step that's still open in a completed lesson. The ending comes first and
/// offers this step.
pub fn offered_step(lab: &Lab) -> Option<&Step> {
    lab.current_step()
        .filter(|_| lab.is_complete() && !lab.is_runbook_practice())
}

/// Returns the progress bar's value and maximum. It's full once the required steps are done.
pub fn step_progress(lab: &Lab) -> (usize, usize) {
    let steps = lab.steps();
    if offered_step(lab).is_some() {
        return (steps.len(), steps.len());
    }
    let finished = steps
        .iter()
        .filter(|(_, state)| matches!(state, StepState::Done | StepState::Skipped));
    (finished.count(), steps.len())
}

/// Returns the heading that announces that the lab's lesson or task is complete.
pub fn completion_heading(lab: &Lab) -> &'static str {
    if lab.is_exam() {
        "No steps left"
    } else if lab.is_task() {
        "Task complete"
    } else if lab.is_runbook_practice() {
        "Practice ended"
    } else if !lab.announced_damage().is_empty() {
        "Finished with damage"
    } else {
        "Lesson complete"
    }
}

/// Says why a finished attempt earned its [`Achievement`], unless that's the usual result.
pub fn achievement_reason(lab: &Lab) -> Option<&'static str> {
    match lab.achievement()? {
        Achievement::Watched => {
            Some("\"Show me\" did some of the work. Try again without it to earn Completed.")
        }
        Achievement::Completed if lab.is_unaided() => {
            Some("You used a hint or undid a command. Try again without them to earn Unaided.")
        }
        Achievement::Completed => None,
        Achievement::Unaided => Some("You did this without instructions, hints, or undo."),
    }
}

/// Returns the unaided version of the lab's lesson, if it's a built-in lesson that has one.
pub fn unaided_version(lab: &Lab) -> Option<&'static Entry> {
    Exercise::find(&lab.lesson()?.id)?.entry.unaided
}

/// Returns the drill to offer after the lab's lesson, if there is one.
pub fn next_drill(lab: &Lab) -> Option<Exercise> {
    let entry = Exercise::find(&lab.lesson()?.id)?.entry;
    entry.drill().filter(|_| !lab.is_exam())
}

/// Returns the step whose explanation belongs above the current step: the last one that the learner
/// completed in order. Steps that were completed early are shown separately, in full.
pub fn last_completed_step(lab: &Lab) -> Option<&Step> {
    let early = lab.steps_completed_early();
    lab.steps()
        .into_iter()
        .filter(|(_, state)| *state == StepState::Done)
        .map(|(step, _)| step)
        .rfind(|step| early.iter().all(|other| other.id != step.id))
}

/// Splits a step's instructions before the first command, which is where a warning belongs. If
/// there's no command, the split comes after the first paragraph.
pub fn split_at_command(Document(mut lead): Document) -> (Document, Document) {
    let command = lead
        .iter()
        .position(|block| matches!(block, Block::Code(_)));
    let rest = lead.split_off(command.unwrap_or(lead.len().min(1)));
    (Document(lead), Document(rest))
}
