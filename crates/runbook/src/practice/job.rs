//! Works out from the lab's state whether a runbook's job was done.

use dojo_lab::Lab;

use super::{
    Surprise,
    tables::{self, Requirement},
};
use crate::{Runbook, RunbookStep};

/// The practice labs' revision that began to remember results that don't last, such as a test
/// cluster.
const RESULTS_REVISION: u32 = 4;

/// The revision that began to remember whether a problem's check and lookup were run.
pub(super) const EVIDENCE_REVISION: u32 = 5;

/// A result that the lab doesn't have.
#[derive(Debug)]
pub struct Missing<'a> {
    /// The step that should have produced it.
    pub step: &'a RunbookStep,
    /// A sentence that says what's missing.
    pub text: &'static str,
}

/// Returns the first thing that the runbook should have left behind but didn't.
pub fn first_missing<'a>(runbook: &'a Runbook, lab: &Lab) -> Option<Missing<'a>> {
    let done_earlier = Surprise::of(lab).map_or_else(Vec::new, |it| it.steps_done(runbook));
    runbook
        .steps()
        .filter(|step| !done_earlier.contains(step))
        .find_map(|step| {
            let result = tables::result_of(&step.id)?;
            let text = &result.missing;
            (!is_met(result, &step.id, lab)).then_some(Missing { step, text })
        })
}

/// `owner` is the ID of the step or problem that has the requirement.
pub(super) fn is_met(requirement: &Requirement, owner: &str, lab: &Lab) -> bool {
    let Some(progress) = lab.progress() else {
        return false;
    };
    let checkpoint = requirement.checkpoint(owner);
    if requirement.once {
        return progress.predates(Some(RESULTS_REVISION)) || progress.has_passed(&checkpoint);
    }
    let result = progress.final_result(&checkpoint);
    result.unwrap_or_else(|| lab.production_meets(&requirement.goal))
}
