//! The outcome that a result file reports for one attempt.

use std::{collections::BTreeMap, iter};

use dojo_lab::{
    GoalResult, Lab, Outcome,
    course::{Achievement, Counter, Tally},
};
use dojo_lesson::{Lesson, ReviewCheck, ReviewStatus, Step};
use dojo_world::review::check_label;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use strum::VariantArray;

use super::migrate;

/// The outcome that a result file reports for one attempt. It's verified by replaying the attempt's
/// recorded inputs.
///
/// The time and counts stop increasing once the lesson is complete.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Claim {
    /// Whether every required step was completed.
    pub complete: bool,
    /// The number of required steps that were completed.
    pub reached: usize,
    /// The number of required steps in the lesson.
    pub steps: usize,
    /// The title of the first incomplete required step, or `None` if none remain.
    pub stopped_at: Option<String>,
    /// Elapsed simulated time, in seconds. It advances only while the lab is open.
    pub seconds: usize,
    /// The number of commands that the learner entered.
    pub commands: usize,
    /// How many times the learner asked for a hint.
    pub hints: usize,
    /// The titles of the steps where the learner used **Show me**, even if they later undid it.
    pub shown: Vec<String>,
    /// The number of commands that the learner rolled back with undo.
    pub undone: usize,
    /// How many times the learner chose **I'm done** before the step's goal was met.
    pub checked_early: usize,
    /// The mistakes that the coach recognized, grouped by their takeaway.
    pub mistakes: Vec<Mistake>,
    /// Stable IDs for the steps and coach notes in `stopped_at`, `shown`, and `mistakes`. Results
    /// from the first release don't have them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ids: Option<ClaimIds>,
    /// A task's goal conditions, a repair drill's problems, or the required steps of a lesson that
    /// has more than one. Results from the first release don't have them. Verification adds an
    /// unaided lesson's requirements.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub goals: Vec<GoalResult>,
    /// The status of each readiness review check at completion, by check ID. Only an exercise that
    /// requires a passing review has them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub review: BTreeMap<String, ReviewStatus>,
    /// How much help the learner had, if the attempt is complete. Older results don't have this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub achievement: Option<Achievement>,
}

/// The IDs of the steps and coach notes in a [`Claim`]. Unlike titles and takeaways, they stay the
/// same when a lesson is reworded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClaimIds {
    /// The ID of the first incomplete required step, or `None` if they were all completed.
    pub stopped_at: Option<String>,
    /// The IDs of the steps where the learner used **Show me**.
    pub shown: Vec<String>,
    /// How many times each mistake was made, keyed by coach note ID.
    pub mistakes: BTreeMap<String, usize>,
}

/// A mistake that the learner made one or more times during an attempt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mistake {
    /// A one-sentence takeaway, from the coach note that flagged the mistake.
    pub teaches: String,
    /// How many times the learner triggered a coach note with this takeaway.
    pub times: usize,
}

impl Claim {
    /// Summarizes the current attempt in `lab`, which is running `lesson`.
    pub fn of_lab(lesson: &Lesson, lab: &Lab) -> Self {
        Self::new(lesson, lab.revision(), &lab.outcome())
    }

    /// Summarizes the outcome of an attempt that began at `revision` of `lesson`. Steps that were
    /// added later don't count.
    pub fn new(lesson: &Lesson, revision: u32, outcome: &Outcome) -> Self {
        let Outcome {
            tally,
            completed_steps,
            goals,
            repairs,
            ..
        } = outcome;
        let mut required: Vec<_> = lesson.required_steps(revision).collect();
        // A scenario exam is only about the repair, which is the last step.
        let is_scenario_exam = !repairs.is_empty() && !lesson.is_repair_drill();
        if is_scenario_exam {
            required = required.pop().into_iter().collect();
        }

        // An attempt stays complete even if the learner undoes steps afterward, unless it's an exam
        // that ends with one of its task's goals unmet.
        let was_completed = tally.get(Counter::Completed) > 0;
        let is_done = |step: &Step| {
            (was_completed || completed_steps.contains(&step.id))
                && goals.iter().all(|goal| goal.met)
        };
        let incomplete: Vec<_> = required.iter().filter(|step| !is_done(step)).collect();
        let goals = if lesson.is_repair_drill() || is_scenario_exam {
            let repair_goal = |goal: &GoalResult| GoalResult {
                met: goal.met || was_completed,
                ..goal.clone()
            };
            repairs.iter().map(repair_goal).collect()
        } else if required.len() > 1 {
            let step_goal = |step: &&Step| GoalResult::goal(&step.title, is_done(step));
            required.iter().map(step_goal).collect()
        } else {
            goals.clone()
        };
        let demonstrated: Vec<_> = lesson
            .steps
            .iter()
            .filter(|step| tally.get(Counter::ShowMeLines(&step.id)) > 0)
            .collect();

        let mistakes = dojo_view::mistakes(lesson, tally)
            .into_iter()
            .map(|(teaches, times)| Mistake { teaches, times })
            .collect();
        let mistake_ids = lesson
            .coach
            .iter()
            .filter(|note| note.takeaway.is_some())
            .map(|note| (note.id.clone(), tally.get(Counter::Note(&note.id))))
            .filter(|(_, times)| *times > 0)
            .collect();

        Self {
            complete: incomplete.is_empty(),
            reached: required.len() - incomplete.len(),
            steps: required.len(),
            stopped_at: incomplete.first().map(|step| step.title.clone()),
            seconds: tally.get(Counter::Millis) / 1_000,
            commands: tally.get(Counter::Commands),
            hints: tally.get(Counter::Hints),
            shown: demonstrated.iter().map(|step| step.title.clone()).collect(),
            undone: tally.get(Counter::Undone),
            checked_early: tally.get(Counter::FailedChecks),
            mistakes,
            ids: Some(ClaimIds {
                stopped_at: incomplete.first().map(|step| step.id.clone()),
                shown: demonstrated.iter().map(|step| step.id.clone()).collect(),
                mistakes: mistake_ids,
            }),
            goals,
            review: recorded_review(tally),
            achievement: incomplete
                .is_empty()
                .then(|| Achievement::of(lesson, tally)),
        }
    }

    /// Summarizes the readiness review, as in `15 passed, 2 skipped, 1 warning (Mutual TLS)`.
    pub fn review_summary(&self) -> Option<String> {
        let totals: Vec<_> = [
            ReviewStatus::Passed,
            ReviewStatus::NotApplicable,
            ReviewStatus::Warning,
            ReviewStatus::MustFix,
        ]
        .into_iter()
        .filter_map(|wanted| {
            let labels: Vec<_> = self
                .review
                .iter()
                .filter(|(_, status)| **status == wanted)
                .map(|(id, _)| id.parse().map_or("Unknown check", check_label))
                .collect();
            let count = labels.len();
            let labels = labels.join(", ");
            (count > 0).then(|| match wanted {
                ReviewStatus::Passed => format!("{count} passed"),
                ReviewStatus::NotApplicable => format!("{count} skipped"),
                ReviewStatus::Warning => {
                    format!(
                        "{} ({labels})",
                        dojo_base::text::pluralize(count, "warning")
                    )
                }
                ReviewStatus::MustFix => format!("{count} to fix ({labels})"),
            })
        })
        .collect();
        (!totals.is_empty()).then(|| totals.join(", "))
    }

    /// Describes the first difference between this claim and `replayed`, or returns `None` if they
    /// agree.
    ///
    /// Wording is never compared, because a lesson may have been reworded since the result was
    /// saved. A claim without IDs is compared on completion and counts alone.
    pub(super) fn contradiction(&self, replayed: &Self) -> Option<String> {
        let replayed: BTreeMap<_, _> = replayed.comparable().into_iter().collect();
        self.comparable().into_iter().find_map(|(name, claimed)| {
            let found = replayed.get(name).unwrap_or(&Value::Null);
            (claimed != *found).then(|| {
                format!("{name}: the file says {claimed}, but the replay produces {found}")
            })
        })
    }

    /// Like [`Self::contradiction`], for a claim that another build recorded. That build may have
    /// had other review checks, other coach notes, and stricter goals. The review isn't compared,
    /// notes are compared only if both builds evidently know them, and the replay can do better.
    ///
    /// Exploiting that gains nothing, because a verified claim is replaced with the replayed one.
    pub(super) fn contradiction_across_builds(
        &self,
        replayed: &Self,
        lesson: &Lesson,
    ) -> Option<String> {
        let mut claimed = self.clone();
        let mut replayed = replayed.clone();
        claimed.review.clear();
        replayed.review.clear();

        if let (Some(claimed_ids), Some(replayed_ids)) = (&mut claimed.ids, &mut replayed.ids) {
            let known = &mut claimed_ids.mistakes;
            known.retain(|id, _| lesson.coach.iter().any(|note| note.id == *id));
            replayed_ids.mistakes.retain(|id, _| known.contains_key(id));
            claimed.mistakes.clear();
            replayed.mistakes.clear();
        }
        if replayed.improves_on(&claimed) {
            return None;
        }
        claimed.contradiction(&replayed)
    }

    /// Returns `true` if this replay keeps everything that `claimed` earned, and either earns more or
    /// completes the lesson at another point.
    fn improves_on(&self, claimed: &Self) -> bool {
        let goals = || claimed.goals.iter().zip(&self.goals);
        // A ticket's goals are listed only by replay.
        let keeps_goals = claimed.goals.is_empty()
            || (claimed.goals.len() == self.goals.len()
                && goals().all(|(before, now)| now.met || !before.met));
        let keeps_credit = self.steps == claimed.steps
            && self.reached >= claimed.reached
            && self.complete >= claimed.complete
            && self.achievement >= claimed.achievement
            && keeps_goals;

        // The counts stop at completion, so accepting the work sooner can only lower them.
        let counts = |claim: &Self| [claim.seconds, claim.commands, claim.hints, claim.undone];
        let took_no_more = iter::zip(counts(self), counts(claimed)).all(|(now, was)| now <= was);
        let is_better = self.reached > claimed.reached
            || goals().any(|(before, now)| now.met && !before.met)
            || (self.complete
                && (counts(self) != counts(claimed) || self.checked_early < claimed.checked_early));
        keeps_credit && (took_no_more || migrate::only_waited(claimed, self)) && is_better
    }

    /// Returns the name and value of each field that doesn't depend on the lesson's wording.
    fn comparable(&self) -> Vec<(&'static str, Value)> {
        let mut fields = vec![
            ("complete", json!(self.complete)),
            ("reached", json!(self.reached)),
            ("steps", json!(self.steps)),
            ("seconds", json!(self.seconds)),
            ("commands", json!(self.commands)),
            ("hints", json!(self.hints)),
            ("shown", json!(self.shown.len())),
            ("undone", json!(self.undone)),
            ("checked_early", json!(self.checked_early)),
            ("mistakes", json!(self.mistake_count())),
        ];
        fields.extend(self.ids.as_ref().map(|ids| ("ids", json!(ids))));
        fields.extend(self.achievement.map(|it| ("achievement", json!(it))));
        fields.push(("review", json!(self.review)));
        if !self.goals.is_empty() {
            let goals = self
                .goals
                .iter()
                .map(|goal| json!({ "met": goal.met, "safeguard": goal.safeguard }));
            fields.push(("goals", goals.collect()));
        }
        fields
    }

    /// Returns how many goals were met and how many there are, not counting safeguards. An exercise
    /// that doesn't list its goals is scored by its steps.
    pub fn score(&self) -> (usize, usize) {
        if self.goals.is_empty() {
            return (self.reached, self.steps);
        }
        let scored = self.goals.iter().filter(|goal| !goal.safeguard);
        (
            scored.clone().filter(|goal| goal.met).count(),
            scored.count(),
        )
    }

    /// Returns one point for each goal that was met, but less than the total if a safeguard was
    /// broken.
    pub fn points(&self) -> usize {
        let (met, total) = self.score();
        if self.broken_safeguards() == 0 {
            met
        } else {
            met.min(total.saturating_sub(1))
        }
    }

    /// Returns the number of safeguards that the learner broke.
    pub fn broken_safeguards(&self) -> usize {
        GoalResult::count_broken(&self.goals)
    }

    /// Returns a short status, such as `Complete` or `3 of 5 steps`.
    pub fn status(&self) -> String {
        match (self.complete, self.steps) {
            (true, _) if !self.shown.is_empty() => "Complete (used \"Show me\")".to_owned(),
            (true, _) if self.achievement == Some(Achievement::Unaided) => {
                "Complete (unaided)".to_owned()
            }
            (true, _) => "Complete".to_owned(),
            (false, 1) => "Incomplete".to_owned(),
            (false, steps) => format!("{} of {steps} steps", self.reached),
        }
    }

    /// Returns the total number of mistakes, including repeats.
    pub fn mistake_count(&self) -> usize {
        self.mistakes
            .iter()
            .fold(0, |count, mistake| count.saturating_add(mistake.times))
    }

    /// Formats the time and counts, as in `4 min 5 s, 12 commands, 1 hint, 0 mistakes`.
    pub fn stats(&self) -> String {
        let counts = [
            dojo_base::text::pluralize(self.commands, "command"),
            dojo_base::text::pluralize(self.hints, "hint"),
            dojo_base::text::pluralize(self.mistake_count(), "mistake"),
        ]
        .join(", ");
        let undone = if self.undone > 0 {
            format!(", {} undone", self.undone)
        } else {
            String::new()
        };
        format!(
            "{}, {counts}{undone}",
            dojo_view::format_duration(self.seconds)
        )
    }
}

fn recorded_review(tally: &Tally) -> BTreeMap<String, ReviewStatus> {
    let mut statuses = BTreeMap::new();
    for &check in ReviewCheck::VARIANTS {
        for &status in ReviewStatus::VARIANTS {
            if tally.get(Counter::Review(check, status)) > 0 {
                statuses.insert(check.to_string(), status);
            }
        }
    }
    statuses
}
