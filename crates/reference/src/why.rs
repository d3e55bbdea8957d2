//! Decides when to explain a failed command.

use std::collections::BTreeMap;

use dojo_lab::Lab;

use crate::{Diagnosis, diagnose};

/// Explains the lab's most recent error. The caller counts a hint if
/// [`Lab::withholds_explanations`] is `true`.
pub fn why(lab: &Lab) -> Option<Diagnosis> {
    let failure = lab.last_failure()?;
    diagnose(failure.events(), &failure.scene())
}

/// Tells a learner who typed `:why` what it cost them.
pub const WHY_IS_A_HINT: &str = "In this exercise, asking why counts as a hint.";

/// Returns the message for a learner who typed `:why` when [`why`] has no explanation.
pub fn no_explanation(lab: &Lab) -> &'static str {
    if lab.is_exam() {
        "Errors aren't explained during an exam."
    } else {
        "There's no recent CloudHSM error to explain."
    }
}

/// Volunteers each cause once.
#[derive(Clone, Debug, Default)]
pub struct Explainer {
    /// The number of the command that each cause first explained, by entry and cause ID.
    first_seen: BTreeMap<(&'static str, &'static str), u64>,
}

impl Explainer {
    /// Returns the explanation to show unasked for the latest command, if any. The result stays the
    /// same until the next command.
    pub fn volunteer(&mut self, lab: &Lab) -> Option<Diagnosis> {
        let number = lab.unexplained_failure()?.number();
        let hides_answer = lab
            .current_step()
            .is_some_and(|step| !step.hidden_views.is_empty());
        if lab.withholds_explanations() || hides_answer {
            return None;
        }
        let diagnosis = why(lab)?;
        let cause = (diagnosis.entry.id.as_str(), diagnosis.cause.id.as_str());
        (*self.first_seen.entry(cause).or_insert(number) == number).then_some(diagnosis)
    }
}
