//! Judges how a surprise ended, and explains it.

use dojo_lab::{
    Lab,
    course::{Progress, StepState},
};
use dojo_lesson::{Goal, plain_sentence};

use super::{
    Surprise, first_missing, job,
    tables::{Problem, Requirement, Response},
};
use crate::{Runbook, RunbookStep};

const NOTHING_HIDDEN: &str = "Nothing. About one surprise in four hides no problem.";

const NO_LOOKUP: &str =
    "You didn't first look up whether the listed address belongs to a cluster that still exists.";

const COST_OF_STOPPING: &str = "Stopping is always safer than guessing. But the job would have to be \
    rescheduled, and AWS would keep billing you for any HSMs until then.";

/// How a surprise ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// Nothing was hidden, and the job is done.
    Finished,
    /// No problem was overlooked, but the job isn't done.
    Unfinished,
    /// The learner dealt with the problem, and the job is done.
    Recovered,
    /// The learner stopped at a failed check whose advice was to stop.
    RightlyStopped,
    /// The learner stopped before any check had failed, or at one that they could have fixed.
    StoppedNeedlessly,
    /// The learner continued past the problem.
    Missed,
}

impl Outcome {
    /// Returns the usual heading for an ending with this outcome.
    pub const fn heading(self) -> &'static str {
        match self {
            Self::Finished => "The job is done",
            Self::Unfinished => "The job isn't done",
            Self::Recovered => "You recovered",
            Self::RightlyStopped => "You were right to stop",
            Self::StoppedNeedlessly => "You stopped needlessly",
            Self::Missed => "You missed a problem",
        }
    }
}

/// What to tell the learner at the end of a surprise.
#[derive(Debug)]
pub struct Debrief<'a> {
    /// The verdict.
    pub outcome: Outcome,
    /// The verdict in words.
    pub heading: &'static str,
    /// Each paragraph's heading and text, which marks code with backticks.
    pub sections: Vec<(&'static str, String)>,
    /// The step at which a different decision would have changed a poor outcome.
    pub turning_point: Option<&'a RunbookStep>,
}

/// Returns `None` unless `lab` is a surprise that has ended.
pub fn debrief<'a>(runbook: &'a Runbook, lab: &Lab) -> Option<Debrief<'a>> {
    let surprise = Surprise::of(lab).filter(|_| lab.current_step().is_none())?;
    let progress = lab.progress()?;
    let find = |id: &str| runbook.steps().find(|step| step.id == id);
    let stop = (lab.steps().into_iter())
        .find(|(step, state)| {
            *state == StepState::Skipped && !step.optional && !progress.predates(step.since)
        })
        .and_then(|(step, _)| find(&step.id));
    let missing = first_missing(runbook, lab).map(|it| it.step);

    let Some(problem) = surprise.problem() else {
        return Some(without_problem(stop, missing));
    };
    let unhandled = (problem.handled.as_ref()).filter(|it| !job::is_met(it, &problem.id, lab));
    let encounter = Encounter {
        problem,
        step: find(&problem.noticed_by)?,
        stop,
        is_handled: unhandled.is_none(),
        unmet: unhandled.map_or_default(|it| describe_unmet(it, lab)),
        progress,
    };
    let outcome = encounter.outcome(missing.is_none());
    Some(Debrief {
        outcome,
        heading: match outcome {
            Outcome::Missed if progress.is_marked_failed(&problem.noticed_by) => {
                "You saw a problem, but mishandled it"
            }
            Outcome::StoppedNeedlessly if encounter.stopped_too_early() => {
                "You stopped without checking"
            }
            _ => outcome.heading(),
        },
        sections: encounter.sections(outcome, missing.is_none()),
        turning_point: match outcome {
            Outcome::Missed => Some(encounter.step),
            Outcome::StoppedNeedlessly => stop,
            Outcome::Unfinished => missing,
            _ => None,
        },
    })
}

/// Names the parts of a requirement that aren't met, or else the requirement as a whole.
fn describe_unmet(requirement: &Requirement, lab: &Lab) -> Vec<String> {
    let parts = match &requirement.goal {
        Goal::AllOf(parts) => parts.as_slice(),
        _ => &[],
    };
    let unmet = parts.iter().filter(|part| !lab.production_meets(part));
    let mut sentences: Vec<_> = unmet
        .filter_map(Goal::first_message)
        .map(plain_sentence)
        .collect();
    if sentences.is_empty() {
        sentences.push(requirement.missing.clone());
    }
    sentences
}

fn without_problem<'a>(
    stop: Option<&'a RunbookStep>,
    missing: Option<&'a RunbookStep>,
) -> Debrief<'a> {
    let mut sections = vec![("What was hidden", NOTHING_HIDDEN.to_owned())];
    let outcome = match (stop, missing) {
        (Some(step), _) => {
            let action = format!(
                "You stopped at step {}. If a check failed, the cause was in what you entered or \
                 left out.",
                step.number
            );
            sections.push(("What you did", action));
            sections.push(("On a real cluster", COST_OF_STOPPING.to_owned()));
            Outcome::StoppedNeedlessly
        }
        (None, Some(_)) => Outcome::Unfinished,
        (None, None) => Outcome::Finished,
    };
    Debrief {
        outcome,
        heading: outcome.heading(),
        sections,
        turning_point: stop.or(missing),
    }
}

/// What the learner did about a hidden problem.
struct Encounter<'a, 'p> {
    problem: &'static Problem,
    /// The step that shows the problem.
    step: &'a RunbookStep,
    /// The step at which the learner stopped.
    stop: Option<&'a RunbookStep>,
    /// Whether the problem was fixed or, where the advice is to stop, nothing was harmed.
    is_handled: bool,
    /// What's still wrong, if it wasn't handled.
    unmet: Vec<String>,
    progress: &'p Progress,
}

impl Encounter<'_, '_> {
    fn is_checked_off(&self) -> bool {
        self.progress.done().contains(&self.step.id)
    }

    /// Returns `true` for a lab that didn't remember what was run, where the step has to stand in.
    fn lacks_evidence(&self) -> bool {
        self.progress.predates(Some(job::EVIDENCE_REVISION))
    }

    fn ran_check(&self) -> bool {
        (self.problem.check()).is_some_and(|it| self.progress.has_passed(&it))
            || (self.lacks_evidence() && self.progress.last_typed_in(&self.step.id))
    }

    fn ran_lookup(&self) -> bool {
        (self.problem.lookup()).is_none_or(|it| self.progress.has_passed(&it))
            || (self.lacks_evidence() && self.progress.is_marked_failed(&self.step.id))
    }

    /// Returns `true` if the learner stopped before they could know that anything was wrong.
    fn stopped_too_early(&self) -> bool {
        let is_guess =
            self.problem.outcome == Response::Stop && self.is_handled && !self.ran_lookup();
        !self.is_checked_off() && (!self.ran_check() || is_guess)
    }

    fn outcome(&self, is_job_done: bool) -> Outcome {
        let is_dealt_with = self.is_handled && self.ran_lookup();
        match self.problem.outcome {
            _ if self.stopped_too_early() => Outcome::StoppedNeedlessly,
            Response::Stop if self.is_handled && !self.is_checked_off() => Outcome::RightlyStopped,
            Response::Stop => Outcome::Missed,
            Response::Recover if !is_dealt_with && self.is_checked_off() => Outcome::Missed,
            Response::Recover if self.stop.is_some() => Outcome::StoppedNeedlessly,
            Response::Recover if is_job_done => Outcome::Recovered,
            Response::Recover => Outcome::Unfinished,
        }
    }

    fn sections(&self, outcome: Outcome, is_job_done: bool) -> Vec<(&'static str, String)> {
        let mut sections = vec![
            ("What was hidden", format!("{}.", self.problem.title)),
            ("Which output showed it", self.evidence()),
            ("What you did", self.action(outcome)),
        ];
        let cost = self.problem.cost.clone();
        // The cost is that of leaving the problem alone, which a learner who saw it may not have done.
        let was_seen = self.progress.is_marked_failed(&self.step.id);
        sections.push(match outcome {
            Outcome::Missed if !was_seen && !is_job_done => ("On a real cluster", cost),
            Outcome::StoppedNeedlessly => ("On a real cluster", COST_OF_STOPPING.to_owned()),
            _ => ("If you ignore it on a real cluster", cost),
        });
        if matches!(outcome, Outcome::Missed | Outcome::StoppedNeedlessly) {
            sections.extend(self.advice().map(|text| ("What the runbook advises", text)));
        }
        sections
    }

    /// Returns the part of the step's advice that's about this problem: from the sentence that has
    /// it to the next one that starts another case.
    fn advice(&self) -> Option<String> {
        let text = self.step.on_failure.as_deref()?;
        let Some(found) = text.find(&self.problem.advice) else {
            return Some(text.to_owned());
        };
        let start = text[..found].rfind(". ").map_or(0, |at| at + 2);
        let after = found + self.problem.advice.trim_end_matches('.').len();
        let end = text[after..]
            .find(". If ")
            .map_or(text.len(), |at| after + at + 1);
        Some(text[start..end].to_owned())
    }

    fn evidence(&self) -> String {
        let RunbookStep { number, title, .. } = self.step;
        let start = format!("With this problem, step {number}, \"{title},\"");
        match (&self.problem.shows, &self.step.expected) {
            (Some(shown), Some(expected)) => {
                format!("{start} prints `{shown}` instead of `{expected}`.")
            }
            (Some(shown), None) => format!("{start} prints `{shown}`."),
            (None, Some(expected)) => format!("{start} doesn't print `{expected}`."),
            (None, None) => format!("{start} fails."),
        }
    }

    fn action(&self, outcome: Outcome) -> String {
        let number = self.step.number;
        let stop = self.stop.map_or(number, |step| step.number);
        match outcome {
            Outcome::StoppedNeedlessly if self.stopped_too_early() && self.ran_check() => {
                format!("You stopped at step {stop} on a guess. {NO_LOOKUP}")
            }
            Outcome::StoppedNeedlessly if self.stopped_too_early() => {
                format!("You stopped at step {stop}, before you had run the check that shows it.")
            }
            Outcome::StoppedNeedlessly if self.is_handled && self.ran_lookup() => {
                format!("You dealt with the problem, but then stopped at step {stop}.")
            }
            Outcome::StoppedNeedlessly => {
                format!("You stopped at step {stop}, although its advice has a way forward.")
            }
            Outcome::RightlyStopped => format!("You stopped at step {stop}, as its advice says."),
            Outcome::Missed => self.oversight(),
            Outcome::Unfinished => "You dealt with the problem, but left other work undone.".into(),
            Outcome::Finished | Outcome::Recovered => {
                "You dealt with the problem, and finished the job.".into()
            }
        }
    }

    fn oversight(&self) -> String {
        let number = self.step.number;
        let mut sentences = vec![if !self.is_checked_off() {
            format!("You stopped at step {number}, but only after you had changed something.")
        } else if self.progress.is_marked_failed(&self.step.id) {
            format!("You marked step {number} as failed, and then checked it off.")
        } else {
            format!("You checked off step {number} without marking it as failed.")
        }];
        sentences.extend(self.unmet.iter().cloned());
        if self.is_checked_off() && !self.ran_lookup() {
            sentences.push(NO_LOOKUP.to_owned());
        }
        let later_stop = self.stop.filter(|_| self.is_checked_off());
        sentences.extend(later_stop.map(|it| format!("You stopped at step {}.", it.number)));
        sentences.join(" ")
    }
}
