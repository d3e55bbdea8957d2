//! Grades each learner's result. The class page, the CSV export, and `hsm-dojo verify` all report
//! these grades, so that they can't disagree.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use dojo_lab::{GoalResult, course::Achievement};

use super::{
    AttemptEntry, CheckedResult, ClassReport, ExamEnd, GradeOverride, Warning, WarningKind,
    exam_warnings, lesson_record, remarks::warnings_in,
};

/// One learner's grade for one exercise. Only a verified result that isn't a copy has a score, a
/// time, and goals.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Grade {
    /// The result's index in the slice that was passed to [`grades`].
    pub index: usize,
    /// The overall result.
    pub outcome: GradeOutcome,
    /// The learner's best verified achievement in any attempt at any version of the lesson.
    pub best_achievement: Option<Achievement>,
    /// How much help the learner had, if the graded attempt is complete and recorded this.
    /// Practicing the exercise again doesn't lower it.
    pub achievement: Option<Achievement>,
    /// The number of goals met and the total. See [`Claim::score`](super::Claim::score).
    pub score: Option<(usize, usize)>,
    /// The learner's points, out of the total in `score`. Each goal is worth one, but an attempt
    /// that broke a safeguard can't get them all. A copy has none.
    pub points: Option<usize>,
    /// The status of each goal in the graded attempt.
    pub goals: Vec<GoalResult>,
    /// How long the graded attempt took. See [`AttemptEntry::elapsed_seconds`].
    pub seconds: Option<usize>,
    /// How the exam ended, if the graded attempt is an exam and this was recorded.
    pub exam_end: Option<ExamEnd>,
    /// The reasons to take a closer look, most serious first.
    pub warnings: Vec<Warning>,
    /// The instructor's own grade. It doesn't affect the other fields.
    pub grade_override: Option<GradeOverride>,
}

/// The overall result of an exercise, ordered from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum GradeOutcome {
    /// The learner met every goal, even if time ran out before they submitted the exam.
    Complete,
    /// The exam's time ran out before the learner met every goal.
    TimedOut,
    /// The learner stopped without meeting every goal.
    Incomplete,
    /// This version of HSM Dojo couldn't replay the result.
    NotVerified,
    /// The same attempt was submitted under another name, and a file can't prove who did the work.
    Copy,
    /// The file was edited or failed verification.
    NotAccepted,
}

impl GradeOutcome {
    /// Returns the outcome that an attempt reports, without verifying it.
    pub fn of(attempt: &AttemptEntry) -> Self {
        if attempt.claim.complete {
            Self::Complete
        } else if attempt.timed_out() {
            Self::TimedOut
        } else {
            Self::Incomplete
        }
    }

    /// Returns the name in JSON and CSV output. Scripts depend on these, so don't change them.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Complete => "complete",
            Self::TimedOut => "timed-out",
            Self::Incomplete => "incomplete",
            Self::NotVerified => "not-verified",
            Self::Copy => "copy",
            Self::NotAccepted => "not-accepted",
        }
    }

    /// Returns a word or two for display.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Complete => "Complete",
            Self::TimedOut => "Timed out",
            Self::Incomplete => "Incomplete",
            Self::NotVerified => "Not verified",
            Self::Copy => "On hold",
            Self::NotAccepted => "Not accepted",
        }
    }
}

impl Grade {
    /// Returns the instructor's points if they overrode the grade, and otherwise the computed ones.
    pub fn final_points(&self) -> Option<usize> {
        self.grade_override
            .as_ref()
            .map(|it| it.points)
            .or(self.points)
    }

    /// Formats [`Self::final_points`], along with any part of a point.
    pub fn final_points_text(&self) -> Option<String> {
        let overridden = self.grade_override.as_ref().map(GradeOverride::points_text);
        overridden.or_else(|| Some(self.points?.to_string()))
    }

    /// Returns the number of safeguards that were broken in the graded attempt.
    pub fn broken_safeguards(&self) -> usize {
        GoalResult::count_broken(&self.goals)
    }

    /// Returns `true` if a warning is about the learner's work. The version that saved the file
    /// isn't: if that keeps the result from replaying, there's a second warning.
    pub fn needs_review(&self) -> bool {
        self.warnings
            .iter()
            .any(|warning| warning.kind != WarningKind::OtherVersion)
    }

    /// Returns the kinds of warnings that the grade has, without duplicates.
    pub fn warning_kinds(&self) -> Vec<WarningKind> {
        let mut kinds: Vec<_> = self.warnings.iter().map(|warning| warning.kind).collect();
        kinds.dedup();
        kinds
    }
}

/// Indexes the results for one exercise, so that grading doesn't compare every pair of them.
#[derive(Default)]
struct Cohort<'a> {
    members: Vec<&'a CheckedResult>,
    by_name: BTreeMap<String, Vec<usize>>,
    by_seed: BTreeMap<u64, BTreeSet<usize>>,
    /// The number of verified exams that had each time limit.
    time_limits: BTreeMap<u32, usize>,
}

impl<'a> Cohort<'a> {
    fn add(&mut self, checked: &'a CheckedResult) {
        let position = self.members.len();
        self.members.push(checked);
        let name = checked.result.name.to_lowercase();
        self.by_name.entry(name).or_default().push(position);
        for attempt in &checked.result.attempts {
            let seed = attempt.start.seed;
            self.by_seed.entry(seed).or_default().insert(position);
        }
        if let Some(minutes) = time_limit(checked).filter(|_| checked.is_verified()) {
            *self.time_limits.entry(minutes).or_default() += 1;
        }
    }

    /// Returns the other results that share a name or a random seed with `member`.
    fn similar_to(&self, member: &CheckedResult) -> Vec<&'a CheckedResult> {
        let attempts = member.result.attempts.iter();
        let positions: BTreeSet<_> = attempts
            .flat_map(|attempt| &self.by_seed[&attempt.start.seed])
            .chain(&self.by_name[&member.result.name.to_lowercase()])
            .collect();
        positions
            .into_iter()
            .map(|&position| self.members[position])
            .filter(|other| !std::ptr::eq(*other, member))
            .collect()
    }
}

fn time_limit(checked: &CheckedResult) -> Option<u32> {
    checked.result.graded()?.start.exam
}

/// Grades a class's results, sorted by learner. A file that [`ClassReport`] skips as a duplicate
/// gets no grade.
pub fn grades(results: &[CheckedResult]) -> Vec<Grade> {
    let included: Vec<_> = ClassReport::new(results).included_results().collect();
    let mut cohorts: BTreeMap<_, Cohort<'_>> = BTreeMap::new();
    for checked in included.iter().map(|&index| &results[index]) {
        let exercise = &checked.result.exercise;
        cohorts.entry(exercise).or_default().add(checked);
    }
    let mut grades: Vec<_> = included
        .iter()
        .map(|&index| {
            let checked = &results[index];
            grade(index, checked, &cohorts[&checked.result.exercise])
        })
        .collect();
    lesson_record::combine(results, &mut grades);
    exam_warnings::add(results, &mut grades);
    grades
}

fn grade(index: usize, checked: &CheckedResult, cohort: &Cohort<'_>) -> Grade {
    let classmates = &cohort.similar_to(checked);
    let is_copy = classmates.iter().any(|other| is_same_work(checked, other));
    let attempt = checked
        .result
        .graded()
        .filter(|_| checked.is_verified() && !is_copy);
    let outcome = if checked.verdict.is_invalid() {
        GradeOutcome::NotAccepted
    } else if !checked.is_verified() {
        GradeOutcome::NotVerified
    } else if is_copy {
        GradeOutcome::Copy
    } else {
        attempt.map_or(GradeOutcome::Incomplete, GradeOutcome::of)
    };

    let mut warnings = warnings_in(&checked.result);
    if !checked.is_verified() {
        let message = checked.verdict.to_string();
        warnings.push(Warning::new(WarningKind::NotVerified, &message));
    }
    warnings.extend_from_slice(&checked.harm);
    warnings.extend(extra_time(checked, cohort));
    warnings.extend(compare(checked, classmates, outcome));
    warnings.sort_by_key(|warning| warning.kind);

    Grade {
        index,
        outcome,
        achievement: attempt.and_then(|attempt| attempt.claim.achievement),
        best_achievement: attempt.and_then(|attempt| attempt.claim.achievement),
        score: attempt.map(|attempt| attempt.claim.score()),
        points: attempt.map(|attempt| attempt.claim.points()),
        goals: attempt.map_or_else(Vec::new, |attempt| attempt.claim.goals.clone()),
        seconds: attempt.map(AttemptEntry::elapsed_seconds),
        exam_end: attempt.and_then(|attempt| attempt.exam_end),
        warnings,
        grade_override: checked.grade_override.clone(),
    }
}

/// Returns `true` if `other` is someone else's verified result for the same graded attempt.
fn is_same_work(checked: &CheckedResult, other: &CheckedResult) -> bool {
    let attempts = checked.result.graded().zip(other.result.graded());
    other.is_verified()
        && !other.is_from(&checked.result.name)
        && attempts.is_some_and(|(ours, theirs)| ours.is_same_attempt(theirs))
}

/// Warns if the exam's time limit is longer than the class's most common one. The limit is part of
/// the exam's link, so a learner can change it.
fn extra_time(checked: &CheckedResult, cohort: &Cohort<'_>) -> Option<Warning> {
    let minutes = time_limit(checked)?;
    let mut counts = cohort.time_limits.clone();
    *counts.entry(minutes).or_default() += usize::from(!checked.is_verified());
    // A tie goes to the shorter limit.
    let (usual, _) = counts
        .into_iter()
        .min_by_key(|(_, count)| Reverse(*count))?;

    (minutes > usual).then(|| {
        let message = format!(
            "This exam had a {minutes}-minute time limit, but other learners had a {usual}-minute \
             limit."
        );
        Warning::new(WarningKind::ExtraTime, &message)
    })
}

/// Returns the warnings that come from comparing a result with others for the same exercise.
fn compare(
    checked: &CheckedResult,
    classmates: &[&CheckedResult],
    outcome: GradeOutcome,
) -> Vec<Warning> {
    let (namesakes, others): (Vec<&CheckedResult>, Vec<_>) = classmates
        .iter()
        .partition(|other| other.is_from(&checked.result.name));
    let mut warnings = Vec::new();

    let same_browser: Vec<_> = others
        .iter()
        .copied()
        .filter(|other| other.shares_lab(checked))
        .collect();
    if !same_browser.is_empty() {
        let names: Vec<_> = same_browser
            .iter()
            .map(|other| other.result.name.as_str())
            .collect();
        let mut message = format!(
            "Attempts from the same browser were also submitted by {}.",
            names.join(", ")
        );
        // ISO 8601 timestamps in UTC sort chronologically as strings.
        let is_later_copy = |other: &&CheckedResult| {
            other.verdict.is_invalid() || other.result.date > checked.result.date
        };
        if checked.is_verified() && same_browser.iter().all(is_later_copy) {
            message += " This is the earliest verified file.";
        }
        if outcome == GradeOutcome::Copy {
            message += " To grade this work, find out who did it and remove the other files.";
        }
        warnings.push(Warning::new(WarningKind::Copy, &message));
    }

    if let Some(namesake) = namesakes.first() {
        let message = format!(
            "Another result for this exercise has the same name ({}).",
            namesake.file
        );
        warnings.push(Warning::new(WarningKind::SameName, &message));
    }
    warnings
}
