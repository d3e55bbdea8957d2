//! Summary of an attempt at a lesson, shown when the lesson is complete.

use crate::{
    course::{Counter, Lesson, StepState, Tally},
    lab::Lab,
};

/// Summary of a complete attempt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Summary {
    /// Names and values, such as `Commands` and `7`.
    pub facts: Vec<(&'static str, String)>,
    /// What the mistakes teach, each sentence with how often it applied.
    pub mistakes: Vec<(String, usize)>,
}

impl Summary {
    /// Returns what the mistakes teach as sentences. One that was made repeatedly ends with "(2 times)".
    pub fn lessons(&self) -> impl Iterator<Item = String> {
        self.mistakes.iter().map(|(teaches, times)| match times {
            1 => (*teaches).to_owned(),
            _ => format!("{teaches} ({times} times)"),
        })
    }
}

/// Returns the summary of a complete attempt; `None` while the lesson is not complete.
pub fn summary(lab: &Lab) -> Option<Summary> {
    let (lesson, tally) = (lab.lesson()?, lab.tally());
    if !lab.is_complete() {
        return None;
    }
    let titles = |selects: &dyn Fn(&str, StepState) -> bool| {
        let steps = lab
            .steps()
            .into_iter()
            .filter(|(step, state)| selects(&step.id, *state));
        steps
            .map(|(step, _)| step.title.as_str())
            .collect::<Vec<_>>()
            .join("; ")
    };
    let counted = |what| match tally.of(what) {
        0 => String::new(),
        count => count.to_string(),
    };
    let facts = [
        ("Time", time_words(tally.of(Counter::Millis))),
        ("Commands", counted(Counter::Commands)),
        ("Hints", counted(Counter::Hints)),
        ("Failed \"I'm done\" checks", counted(Counter::Checks)),
        ("Undos", counted(Counter::TakenBack)),
        (
            "Completed by \"Show me\"",
            titles(&|id, state| state == StepState::Done && tally.of(Counter::Shown(id)) > 0),
        ),
        ("Skipped", titles(&|_, state| state == StepState::Skipped)),
    ];
    let facts = facts
        .into_iter()
        .filter(|(_, value)| !value.is_empty())
        .collect();
    Some(Summary {
        facts,
        mistakes: mistakes(lesson, tally),
    })
}

/// Returns what the mistakes of an attempt teach, each sentence with how often it applied.
pub fn mistakes(lesson: &Lesson, tally: &Tally) -> Vec<(String, usize)> {
    let mut mistakes: Vec<(String, usize)> = Vec::new();
    for note in &lesson.coach {
        let times = tally.of(Counter::Note(&note.id));
        let Some(teaches) = note.teaches.as_ref().filter(|_| times > 0) else {
            continue;
        };
        // Several notes may teach the same.
        match mistakes.iter_mut().find(|(said, _)| said == teaches) {
            Some((_, all)) => *all = all.saturating_add(times),
            None => mistakes.push((teaches.clone(), times)),
        }
    }
    mistakes
}

/// Returns a number with what it counts, such as `2 hints`.
pub fn counted(count: usize, one: &str) -> String {
    format!("{count} {one}{}", if count == 1 { "" } else { "s" })
}

/// Returns a time as a stopwatch shows it, in minutes and seconds.
pub fn clock_words(seconds: usize) -> String {
    format!("{}:{:02}", seconds / 60, seconds % 60)
}

/// Returns a time in words.
pub fn time_words(millis: usize) -> String {
    match millis / 60_000 {
        0 => "less than a minute".to_owned(),
        1 => "1 minute".to_owned(),
        minutes => format!("{minutes} minutes"),
    }
}
