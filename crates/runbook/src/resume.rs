//! Says how to continue a runbook after its shell has closed.

use super::{Entry, Runbook, RunbookStep};

/// The title of the section that restores a reader's values.
pub const RESUME_TITLE: &str = "Resume in a new shell";

/// Introduces [`Runbook::resume_block`].
pub const RESUME_INTRODUCTION: &str = "After a break or a dropped connection, check that this block \
    has every value that you've set so far. The others can stay as placeholders. Then run this block \
    in each new terminal. If you need the client instance, connect as in step 1, and run the block \
    again there.";

impl Runbook {
    /// Returns the entry that sets every shell variable in the runbook.
    pub fn resume_block(&self) -> Entry {
        let mut variables = self.variables();
        variables.retain(|variable| variable.default_value().is_none());
        Entry::Variables(variables)
    }

    /// Returns the earlier steps to repeat in a new shell before `step`, because it needs the tool
    /// or login that they start.
    pub fn steps_to_repeat(&self, step: &RunbookStep) -> Vec<&RunbookStep> {
        let is_needed = |earlier: &&RunbookStep| {
            let last = earlier.lasts_through.as_deref();
            let last = self.steps().find(|it| Some(it.id.as_str()) == last);
            earlier.number < step.number && last.is_some_and(|last| step.number <= last.number)
        };
        self.steps().filter(is_needed).collect()
    }

    /// Says where to continue after the [resume block](Self::resume_block), one sentence per case.
    pub fn resume_instructions(&self) -> Vec<String> {
        let repeats: Vec<(usize, Vec<usize>)> = self
            .steps()
            .map(|step| {
                let earlier = self.steps_to_repeat(step).into_iter();
                (step.number, earlier.map(|it| it.number).collect())
            })
            .collect();
        let mut sentences = vec![
            "Continue at the first step that you haven't finished. If it was interrupted, read \
             its \"If it fails\" advice before you run it again."
                .to_owned(),
        ];
        for run in repeats.chunk_by(|(_, one), (_, next)| one == next) {
            let (place, earlier) = match run {
                [(only, earlier)] => (format!("step {only}"), earlier),
                [(first, earlier), .., (last, _)] => {
                    (format!("any step from {first} through {last}"), earlier)
                }
                [] => continue,
            };
            if let Some(earlier) = super::name_steps(earlier) {
                sentences.push(format!("To continue at {place}, first repeat {earlier}."));
            }
        }
        sentences
    }
}
