//! Notes for the instructor about anything unusual in a result, such as a retaken exam.

use dojo_lab::{Start, course::Exercise};
use time::Date;

use super::{AttemptEntry, ResultFile, VERSION, Warning, WarningKind};

/// The grace period for input that arrives after an exam's time limit. The web app checks the limit
/// only periodically, so it can accept input slightly late.
const GRACE_SECONDS: i64 = 30;

/// Returns notes for the instructor about anything unusual in a result. They don't affect the
/// verdict.
pub fn remarks(result: &ResultFile) -> Vec<String> {
    warnings_in(result)
        .into_iter()
        .map(|warning| warning.message)
        .collect()
}

/// Like [`remarks`], but also says what kind of note each one is.
pub(super) fn warnings_in(result: &ResultFile) -> Vec<Warning> {
    let mut warnings = Vec::new();
    if result.version != VERSION {
        let message = format!(
            "This result was saved with HSM Dojo {}. You're using {VERSION}.",
            result.version
        );
        warnings.push(Warning::new(WarningKind::OtherVersion, &message));
    }
    let Some(graded_index) = result.graded_index() else {
        return warnings;
    };

    let graded = &result.attempts[graded_index];
    if let Some(minutes) = graded.start.exam
        && duration_seconds(graded) > i64::from(minutes) * 60 + GRACE_SECONDS
    {
        let message = format!(
            "Attempt {} exceeded the {minutes}-minute time limit.",
            graded_index + 1
        );
        warnings.push(Warning::new(WarningKind::OverTime, &message));
    }

    for (index, attempt) in result.attempts.iter().enumerate() {
        if index == graded_index {
            continue;
        }
        let findings = [
            relation_to_exam(attempt, graded),
            reason_unverified(result, index),
        ];
        for (kind, text) in findings.into_iter().flatten() {
            warnings.push(Warning::new(
                kind,
                &format!("Attempt {} {text}.", index + 1),
            ));
        }
    }
    let mut related = result.related.iter();
    warnings.extend(
        related.find_map(|it| other_version_during(result, &it.start, &it.began, &it.ended)),
    );
    warnings
}

/// Warns if an attempt at another version of the lesson was made during `result`'s graded exam.
pub(super) fn other_version_during(
    result: &ResultFile,
    start: &Start,
    began: &str,
    ended: &str,
) -> Option<Warning> {
    result
        .graded()
        .filter(|exam| exam.is_exam_during(began, ended))?;
    let title = Exercise::find(start.lesson.as_deref()?)?.title();
    let message = format!("The learner worked on \"{title}\" during the exam.");
    Some(Warning::new(WarningKind::PracticedDuring, &message))
}

/// Explains why an ungraded attempt wasn't verified, if it wasn't. The text is written to follow a
/// subject such as "Attempt 2".
fn reason_unverified(result: &ResultFile, index: usize) -> Option<(WarningKind, String)> {
    if result.replayed.contains(&index) {
        return None;
    }
    let attempt = &result.attempts[index];
    let text = match attempt.gap_reason() {
        Some(reason) => format!("wasn't replayed because it {reason}"),
        None if attempt.version != result.version => format!(
            "was recorded with HSM Dojo {} and wasn't verified",
            attempt.version
        ),
        None => return None,
    };
    Some((WarningKind::UnverifiedAttempt, text))
}

/// Describes how an ungraded attempt could have affected the graded one, if that's an exam.
fn relation_to_exam(attempt: &AttemptEntry, exam: &AttemptEntry) -> Option<(WarningKind, String)> {
    exam.start.exam?;

    let (kind, text) = if attempt.is_same_attempt(exam) {
        (
            WarningKind::SecondTab,
            "is the same exam attempt, continued separately in a second browser tab or from a \
             saved lab",
        )
    } else if attempt.start.exam.is_some() {
        (
            WarningKind::Retake,
            "is a retake of the exam and doesn't count",
        )
    } else if exam.is_exam_during(&attempt.began, &attempt.ended) {
        (
            WarningKind::PracticedDuring,
            "is a practice attempt made during the exam",
        )
    } else if attempt.began < exam.began {
        (
            WarningKind::PracticedBefore,
            "is a practice attempt made before the exam",
        )
    } else {
        return None;
    };
    let (points, graded_points) = (attempt.claim.points(), exam.claim.points());
    if kind == WarningKind::SecondTab && points > graded_points {
        return Some((
            kind,
            format!(
                "{text}. It scored {points} and the graded attempt scored {graded_points}, so consider \
             overriding the grade"
            ),
        ));
    }
    Some((kind, text.to_owned()))
}

/// Returns the wall-clock time from an attempt's start to its last input, or 0 if either timestamp
/// is invalid.
fn duration_seconds(attempt: &AttemptEntry) -> i64 {
    match (unix_seconds(&attempt.began), unix_seconds(&attempt.ended)) {
        (Some(start), Some(end)) => end - start,
        _ => 0,
    }
}

/// Parses a timestamp such as `2026-01-31T09:30:00.000Z`. This is done by hand because the `time`
/// crate is built without its parser.
fn unix_seconds(timestamp: &str) -> Option<i64> {
    let two_digits = |start: usize| timestamp.get(start..start + 2)?.parse::<u8>().ok();

    let year = timestamp.get(..4)?.parse().ok()?;
    let month = two_digits(5)?.try_into().ok()?;
    let day = two_digits(8)?;
    let hour = two_digits(11)?;
    let minute = two_digits(14)?;
    let second = two_digits(17)?;

    let date = Date::from_calendar_date(year, month, day).ok()?;
    let time = date.with_hms(hour, minute, second).ok()?;
    Some(time.assume_utc().unix_timestamp())
}
