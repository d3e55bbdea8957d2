//! A result as people read and print it.

use dojo_base::text::visible;
use yew::prelude::*;

use crate::{
    results::{self, Entry, ResultFile},
    view,
    web::{
        browser,
        elements::{facts, group, points, text_element},
    },
};

/// Attempts that are drawn, and lines of each. A file may have any number.
const DRAWN_MAX: usize = 500;

/// Returns a result: whose it is, and each attempt.
pub fn sheet(result: &ResultFile) -> Html {
    let shown = |text: &str| visible(text).into_owned();
    let head = facts(&[
        ("Name", shown(&result.name)),
        ("Date", shown(&browser::local_time(&result.date))),
        (
            "Exercise",
            shown(&format!("{} ({})", result.title, result.exercise)),
        ),
        ("HSM Dojo version", shown(&result.version)),
    ]);
    let counts = |index| result.counting() == Some(index) && result.attempts.len() > 1;
    let attempts = result
        .attempts
        .iter()
        .enumerate()
        .take(DRAWN_MAX)
        .map(|(index, entry)| attempt(index + 1, entry, counts(index)));
    group(
        "div",
        "handed",
        [head].into_iter().chain(attempts).collect(),
    )
}

fn attempt(
    number: usize,
    entry @ Entry {
        claim,
        began,
        ended,
        start,
        ..
    }: &Entry,
    counts: bool,
) -> Html {
    let shown = |text: &str| visible(text).into_owned();
    let exam = start
        .exam
        .map(|minutes| format!(" ({minutes}-minute exam)"));
    let title = format!(
        "Attempt {number}{}: {}{}",
        exam.unwrap_or_default(),
        claim.words(),
        if counts { " (this attempt counts)" } else { "" }
    );
    let all = facts(&[
        ("Started", shown(&browser::local_time(began))),
        ("Last activity", shown(&browser::local_time(ended))),
        ("Time", format!("{} min", view::clock_words(claim.seconds))),
        ("Commands", claim.commands.to_string()),
        ("Hints", claim.hints.to_string()),
        ("Undos", claim.undone.to_string()),
        ("Mistakes", claim.mistake_count().to_string()),
        (
            "Failed \"I'm done\" checks",
            if claim.checked_early > 0 {
                claim.checked_early.to_string()
            } else {
                String::new()
            },
        ),
        (
            "Used \"Show me\" on",
            if claim.shown.is_empty() {
                "none".to_owned()
            } else {
                shown(&claim.shown.join("; "))
            },
        ),
        (
            "Stopped at",
            shown(
                claim
                    .stopped_at
                    .as_deref()
                    .filter(|_| claim.steps > 1)
                    .unwrap_or_default(),
            ),
        ),
    ]);
    let mut parts = vec![text_element("h2", "", &title), all];
    if !claim.mistakes.is_empty() {
        let mistakes = claim.mistakes.iter().take(DRAWN_MAX);
        parts.push(points(mistakes.map(|one| {
            format!(
                "{} ({})",
                shown(&one.teaches),
                view::counted(one.times, "time")
            )
        })));
    }
    let lines = results::typed_lines(entry);
    let mut typed: String = lines
        .iter()
        .take(DRAWN_MAX)
        .map(|(time, line)| format!("{time:>6}  {line}\n"))
        .collect();
    if lines.len() > DRAWN_MAX {
        typed += &format!(
            "See the result file for {}.",
            view::counted(lines.len() - DRAWN_MAX, "more line")
        );
    }
    if !lines.is_empty() {
        parts.push(group(
            "details",
            "",
            vec![
                text_element("summary", "", "Command history"),
                text_element("pre", "", &typed),
            ],
        ));
    }
    group("section", "attempt", parts)
}
