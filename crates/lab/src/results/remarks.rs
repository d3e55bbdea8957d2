//! Notes for the instructor about anything unusual in a result, such as a retaken exam.

use dojo_base::text::escape_control;
use time::Date;

use super::{AttemptEntry, ResultFile, VERSION};

/// The grace period for input that arrives after an exam's time limit. The web app checks the limit
/// only periodically, so it can accept input slightly late.
const GRACE_SECONDS: i64 = 30;

/// Returns notes for the instructor about anything unusual in a result. They don't affect the
/// verdict.
pub fn remarks(result: &ResultFile) -> Vec<String> {
    let mut remarks = Vec::new();
    if result.version != VERSION {
        remarks.push(format!(
            "This result was saved with HSM Dojo {}. You're using {VERSION}.",
            result.version
        ));
    }
    let Some(graded_index) = result.graded_index() else {
        return remarks;
    };

    let graded = &result.attempts[graded_index];
    if let Some(minutes) = graded.start.exam
        && duration_seconds(graded) > i64::from(minutes) * 60 + GRACE_SECONDS
    {
        remarks.push(format!(
            "Attempt {} exceeded the {minutes}-minute time limit.",
            graded_index + 1
        ));
    }

    for (index, attempt) in result.attempts.iter().enumerate() {
        if index != graded_index
            && let Some(remark) = ungraded_remark(result, attempt, graded)
        {
            remarks.push(format!("Attempt {} {remark}.", index + 1));
        }
    }

    remarks
        .iter()
        .map(|remark| escape_control(remark).into_owned())
        .collect()
}

/// Describes anything notable about an ungraded attempt. The text is written to follow a subject
/// such as "Attempt 2".
fn ungraded_remark(
    result: &ResultFile,
    attempt: &AttemptEntry,
    graded: &AttemptEntry,
) -> Option<String> {
    if graded.start.exam.is_some()
        && let Some(remark) = relation_to_exam(attempt, graded)
    {
        return Some(remark.to_owned());
    }
    if let Some(reason) = attempt.gap_reason() {
        return Some(format!("wasn't replayed because it {reason}"));
    }
    if attempt.version != result.version {
        return Some(format!(
            "was recorded with HSM Dojo {} and wasn't verified",
            attempt.version
        ));
    }
    None
}

fn relation_to_exam(attempt: &AttemptEntry, exam: &AttemptEntry) -> Option<&'static str> {
    // ISO 8601 timestamps in UTC sort chronologically as strings.
    let exam_period = &exam.began..=&exam.ended;

    if attempt.is_same_attempt(exam) {
        Some(
            "is the same exam attempt, continued separately in a second browser tab or from a \
             saved lab",
        )
    } else if attempt.start.exam.is_some() {
        Some("is a retake of the exam and doesn't count")
    } else if exam_period.contains(&&attempt.began) || exam_period.contains(&&attempt.ended) {
        Some("is a practice attempt made during the exam")
    } else {
        None
    }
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
