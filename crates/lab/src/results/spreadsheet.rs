//! A class as CSV: a row for each attempt.

use csv::{QuoteStyle, Terminator, WriterBuilder};
use dojo_base::text::{undirected, visible};

use super::{Checked, Class, Entry, remarks};

const HEADS: [&str; 23] = [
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

/// Returns the CSV of a class. Its byte-order mark tells a spreadsheet that it is UTF-8.
pub fn csv(all: &[Checked]) -> String {
    let mut rows = vec![HEADS.map(str::to_owned).to_vec()];
    for checked in Class::of(all).standing().map(|index| &all[index]) {
        let attempts = checked.result.attempts.iter().enumerate();
        rows.extend(attempts.map(|(index, entry)| {
            row(checked, index, entry)
                .iter()
                .map(|cell| as_text(cell))
                .collect()
        }));
    }
    // With quotes around every field, no semicolon begins a new cell in a spreadsheet that expects those.
    let mut writer = WriterBuilder::new()
        .quote_style(QuoteStyle::Always)
        .terminator(Terminator::CRLF)
        .from_writer(Vec::new());
    // Writing to memory does not fail.
    rows.iter().for_each(|row| _ = writer.write_record(row));
    "\u{feff}".to_owned() + &String::from_utf8_lossy(&writer.into_inner().unwrap_or_default())
}

fn row(
    Checked {
        file,
        result,
        verdict,
    }: &Checked,
    index: usize,
    entry: &Entry,
) -> [String; HEADS.len()] {
    let (claim, yes) = (&entry.claim, |holds: bool| {
        if holds { "yes" } else { "no" }.to_owned()
    });
    let teach: Vec<_> = claim
        .mistakes
        .iter()
        .map(|mistake| mistake.teaches.as_str())
        .collect();
    [
        result.name.clone(),
        result.exercise.clone(),
        result.title.clone(),
        verdict.word().to_owned(),
        (index + 1).to_string(),
        yes(result.counting() == Some(index)),
        entry
            .start
            .exam
            .map(|minutes| minutes.to_string())
            .unwrap_or_default(),
        entry.began.clone(),
        entry.ended.clone(),
        // Who counts this column must not count a forgery.
        yes(claim.complete && !verdict.is_wrong()),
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
        teach.join(" | "),
        file.clone(),
        remarks(result).join(" "),
    ]
}

/// Returns a cell that no spreadsheet takes for a formula: with an apostrophe before any sign that begins one. That is
/// also so behind a semicolon, at which some spreadsheets divide a line whatever its quotes.
fn as_text(cell: &str) -> String {
    const SIGNS: [char; 8] = ['=', '+', '-', '@', '＝', '＋', '－', '＠'];
    let part = |part: &str| match part
        .trim_start_matches(|c: char| c.is_whitespace() || c == '"')
        .starts_with(SIGNS)
    {
        true => format!("'{part}"),
        false => part.to_owned(),
    };
    undirected(&visible(cell))
        .split_inclusive(';')
        .map(part)
        .collect()
}
