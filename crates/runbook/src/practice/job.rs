//! Works out from the lab's state whether a runbook's job was done.

use dojo_lab::{Lab, course::Scene};

use super::{
    Surprise,
    tables::{self, Requirement},
    values,
};
use crate::{Runbook, RunbookStep};

/// The practice labs' revision that began to remember results that don't last, such as a test
/// cluster.
pub(super) const REVISION: u32 = 4;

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
    if let Some(checkpoint) = requirement.checkpoint(owner) {
        let progress = lab.progress();
        return progress
            .is_some_and(|it| it.predates(Some(REVISION)) || it.has_passed(&checkpoint));
    }

    let world = lab.world();
    let account = world.effective_account();
    let id = values::production(&account, lab).map(|record| record.cluster.id());
    let mut scene = Scene::new(world, None);
    if let Some(production) = world.cluster.all().find(|it| Some(it.id()) == id) {
        scene.cluster = production;
    }
    requirement.goal.is_met(&scene, &|_| false)
}
