//! Exports a class's results as CSV, with one row per attempt or one row per grade.

use dojo_lab::course::Achievement;
use dojo_view::spreadsheet::write;

use super::{
    AttemptEntry, CheckedResult, ExamEnd, ExerciseSummary, Grade, GradeOverride, grades, remarks,
};

/// The column names. Instructors' scripts and spreadsheets depend on these.
const HEADERS: [&str; 23] = [
    "name",
    "exercise",
    "title",
    "check",
    "attempt",
    "counts",
    "exam_minutes",
    "began",
    "ended",
    "complete",
    "steps_reached",
    "steps",
    "stopped_at",
    "seconds",
    "commands",
    "hints",
    "shown",
    "undone",
    "checked_early",
    "mistakes",
    "mistakes_teach",
    "file",
    "remarks",
];

/// The columns that describe the grade. They follow [`HEADERS`], and they're empty for an attempt
/// that isn't graded, so that each one can be totaled without filtering.
const GRADE_HEADERS: [&str; 15] = [
    "result",
    "goals_met",
    "goals_total",
    "met_goals",
    "missed_goals",
    "elapsed_seconds",
    "exam_end",
    "warnings",
    "warning_details",
    "safeguards_broken",
    "points",
    "override_points",
    "override_reason",
    "final_points",
    "achievement",
];

/// The columns of the gradebook, which is meant for people rather than scripts.
const GRADEBOOK_HEADERS: [&str; 14] = [
    "Learner",
    "Exercise",
    "Result",
    "Points",
    "Goals met",
    "Total goals",
    "Safeguards broken",
    "Seconds",
    "Warnings",
    "File",
    "Override points",
    "Override reason",
    "Final points",
    "Achievement",
];

/// Formats results as CSV, starting with a byte order mark so that spreadsheets detect UTF-8.
/// Duplicate result files are skipped, as they are in the class report.
pub fn csv(results: &[CheckedResult]) -> String {
    let mut rows = Vec::new();
    for grade in grades(results) {
        let checked = &results[grade.index];
        for (index, entry) in checked.result.attempts.iter().enumerate() {
            let grade_cells = if checked.result.graded_index() == Some(index) {
                grade_cells(&grade, entry)
            } else {
                Default::default()
            };
            rows.push([&row(checked, index, entry)[..], &grade_cells].concat());
        }
    }
    write(&[&HEADERS[..], &GRADE_HEADERS].concat(), rows)
}

/// Formats one exercise's grades as CSV, with a row for each learner. `exercise` must be a summary
/// of `results`.
pub fn gradebook_csv(results: &[CheckedResult], exercise: &ExerciseSummary) -> String {
    let rows = exercise.grades.iter().map(|grade| {
        let checked = &results[grade.index];
        vec![
            checked.result.name.clone(),
            exercise.title.clone(),
            grade.outcome.label().to_owned(),
            number(grade.points),
            number(grade.score.map(|(met, _)| met)),
            number(grade.score.map(|(_, total)| total)),
            number(grade.score.map(|_| grade.broken_safeguards())),
            number(grade.seconds),
            join(grade.warnings.iter().map(|warning| &*warning.message)),
            checked.file.clone(),
            grade
                .grade_override
                .as_ref()
                .map_or_default(GradeOverride::points_text),
            override_reason(grade),
            grade.final_points_text().unwrap_or_default(),
            grade.achievement.map_or("", Achievement::label).to_owned(),
        ]
    });
    write(&GRADEBOOK_HEADERS, rows)
}

fn row(checked: &CheckedResult, index: usize, entry: &AttemptEntry) -> [String; HEADERS.len()] {
    let CheckedResult {
        file,
        result,
        verdict,
        ..
    } = checked;
    let claim = &entry.claim;
    let takeaways: Vec<_> = claim
        .mistakes
        .iter()
        .map(|mistake| mistake.teaches.as_str())
        .collect();

    [
        result.name.clone(),
        result.exercise.clone(),
        result.title.clone(),
        verdict.name().to_owned(),
        (index + 1).to_string(),
        yes_or_no(result.graded_index() == Some(index)),
        entry
            .start
            .exam
            .map(|minutes| minutes.to_string())
            .unwrap_or_default(),
        entry.began.clone(),
        entry.ended.clone(),
        // A result that was edited or failed verification never counts as complete, because
        // instructors may total this column without looking at the verdict.
        yes_or_no(claim.complete && !verdict.is_invalid()),
        claim.reached.to_string(),
        claim.steps.to_string(),
        claim.stopped_at.clone().unwrap_or_default(),
        claim.seconds.to_string(),
        claim.commands.to_string(),
        claim.hints.to_string(),
        claim.shown.join(" | "),
        claim.undone.to_string(),
        claim.checked_early.to_string(),
        claim.mistake_count().to_string(),
        takeaways.join(" | "),
        file.clone(),
        remarks(result).join(" "),
    ]
}

fn grade_cells(grade: &Grade, attempt: &AttemptEntry) -> [String; GRADE_HEADERS.len()] {
    // The row describes one attempt, which may not be the learner's best.
    let achievement = grade.score.and(attempt.claim.achievement);
    let goals = |met: bool| {
        let matching = grade
            .goals
            .iter()
            .filter(|goal| goal.met == met && (!goal.safeguard || goal.is_broken_safeguard()));
        join(matching.map(|goal| goal.text.as_str()))
    };

    [
        grade.outcome.name().to_owned(),
        number(grade.score.map(|(met, _)| met)),
        number(grade.score.map(|(_, total)| total)),
        goals(true),
        goals(false),
        number(grade.seconds),
        grade
            .exam_end
            .map(ExamEnd::name)
            .unwrap_or_default()
            .to_owned(),
        join(grade.warning_kinds().iter().map(|kind| kind.name())),
        join(grade.warnings.iter().map(|warning| &*warning.message)),
        number(grade.score.map(|_| grade.broken_safeguards())),
        number(grade.points),
        grade
            .grade_override
            .as_ref()
            .map_or_default(GradeOverride::points_text),
        override_reason(grade),
        grade.final_points_text().unwrap_or_default(),
        achievement.map_or("", Achievement::name).to_owned(),
    ]
}

fn override_reason(grade: &Grade) -> String {
    grade
        .grade_override
        .as_ref()
        .map(|it| it.reason.clone())
        .unwrap_or_default()
}

pub(super) fn number(value: Option<usize>) -> String {
    value.map(|value| value.to_string()).unwrap_or_default()
}

fn join<'a>(items: impl Iterator<Item = &'a str>) -> String {
    items.collect::<Vec<_>>().join(" | ")
}

fn yes_or_no(value: bool) -> String {
    if value { "yes" } else { "no" }.to_owned()
}
