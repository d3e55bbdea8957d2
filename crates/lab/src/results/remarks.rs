//! What an instructor should know about a result, although it is no fault of the file.

use dojo_base::text::visible;
use time::Date;

use super::{Entry, ResultFile, VERSION};

/// Seconds by which the last input of an examination may be late. The page looks at its clock now and then.
const GRACE: i64 = 30;

/// Returns the remarks on a result, a sentence or two for each.
pub fn remarks(result: &ResultFile) -> Vec<String> {
    let mut remarks = Vec::new();
    if result.version != VERSION {
        remarks.push(format!(
            "This result was saved with HSM Dojo {}. You're using {VERSION}.",
            result.version
        ));
    }
    let Some((counts, counting)) = result
        .counting()
        .map(|index| (index, &result.attempts[index]))
    else {
        return remarks;
    };
    if let Some(minutes) = counting
        .start
        .exam
        .filter(|minutes| seconds(counting) > i64::from(*minutes) * 60 + GRACE)
    {
        remarks.push(format!(
            "Attempt {} exceeded the {minutes}-minute time limit.",
            counts + 1
        ));
    }
    let others = result
        .attempts
        .iter()
        .enumerate()
        .filter(|(index, _)| *index != counts);
    remarks.extend(others.filter_map(|(index, entry)| {
        Some(format!(
            "Attempt {} {}.",
            index + 1,
            beside(result, entry, counting)?
        ))
    }));
    remarks
        .iter()
        .map(|remark| visible(remark).into_owned())
        .collect()
}

/// Returns what is to be said of an attempt that does not count.
fn beside(result: &ResultFile, entry: &Entry, counting: &Entry) -> Option<String> {
    let is_exam = counting.start.exam.is_some();
    let is_during = |time: &String| (&counting.began..=&counting.ended).contains(&time);
    match entry.gap() {
        _ if is_exam && entry.is_way_of(counting) => Some(
            "is the same exam attempt, continued separately in a second browser tab or from a saved lab".to_owned(),
        ),
        _ if is_exam && entry.start.exam.is_some() => Some("is a retake of the exam and doesn't count".to_owned()),
        _ if is_exam && (is_during(&entry.began) || is_during(&entry.ended)) => {
            Some("is a practice attempt made during the exam".to_owned())
        }
        Some(why) => Some(format!("wasn't replayed because it {why}")),
        None if entry.version != result.version => {
            Some(format!("was recorded with HSM Dojo {} and wasn't verified", entry.version))
        }
        None => None,
    }
}

/// Returns the seconds from the beginning of an attempt to its last input.
fn seconds(entry: &Entry) -> i64 {
    unix_seconds(&entry.ended)
        .zip(unix_seconds(&entry.began))
        .map_or(0, |(ended, began)| ended - began)
}

/// Reads a time as a browser writes it. The crate `time` is built without its parser.
fn unix_seconds(text: &str) -> Option<i64> {
    let part = |start: usize| text.get(start..start + 2)?.parse::<u8>().ok();
    let date = Date::from_calendar_date(
        text.get(..4)?.parse().ok()?,
        part(5)?.try_into().ok()?,
        part(8)?,
    )
    .ok()?;
    Some(
        date.with_hms(part(11)?, part(14)?, part(17)?)
            .ok()?
            .assume_utc()
            .unix_timestamp(),
    )
}
