//! Exports a class's results as CSV, with one row per attempt.

use csv::{QuoteStyle, Terminator, WriterBuilder};
use dojo_base::text::{escape_bidi, escape_control};

use super::{AttemptEntry, CheckedResult, ClassReport, remarks};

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

/// Characters that make a spreadsheet treat a cell as a formula, including their full-width forms.
const FORMULA_PREFIXES: [char; 8] = ['=', '+', '-', '@', '＝', '＋', '－', '＠'];

/// Formats results as CSV, starting with a byte order mark so that spreadsheets detect UTF-8.
/// Duplicate result files are skipped, as they are in the class report.
pub fn csv(results: &[CheckedResult]) -> String {
    // In some locales, spreadsheets treat an unquoted semicolon as a separator. Quote every field.
    let mut writer = WriterBuilder::new()
        .quote_style(QuoteStyle::Always)
        .terminator(Terminator::CRLF)
        .from_writer(Vec::new());

    // Writing to a `Vec` can't fail, so it's safe to ignore errors.
    _ = writer.write_record(HEADERS);
    for checked in ClassReport::new(results)
        .included_results()
        .map(|index| &results[index])
    {
        for (index, entry) in checked.result.attempts.iter().enumerate() {
            let cells = row(checked, index, entry).map(|cell| escape_cell(&cell));
            _ = writer.write_record(cells);
        }
    }

    let bytes = writer.into_inner().unwrap_or_default();
    "\u{feff}".to_owned() + &String::from_utf8_lossy(&bytes)
}

fn row(checked: &CheckedResult, index: usize, entry: &AttemptEntry) -> [String; HEADERS.len()] {
    let CheckedResult {
        file,
        result,
        verdict,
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

fn yes_or_no(value: bool) -> String {
    if value { "yes" } else { "no" }.to_owned()
}

/// Prevents formula injection by putting an apostrophe before anything that looks like a formula.
///
/// The text after each semicolon is checked too, because some spreadsheets split there even inside
/// quotes.
fn escape_cell(cell: &str) -> String {
    let mut escaped = String::new();
    for segment in escape_bidi(&escape_control(cell)).split_inclusive(';') {
        let content = segment.trim_start_matches(|c: char| c.is_whitespace() || c == '"');
        if content.starts_with(FORMULA_PREFIXES) {
            escaped.push('\'');
        }
        escaped.push_str(segment);
    }
    escaped
}
