//! Summarizes the learner's attempt once a lesson is complete.

use dojo_lab::{
    Lab,
    course::{Counter, StepState, Tally},
};
use dojo_lesson::Lesson;

use super::format_minutes;

/// The statistics and mistakes from a completed attempt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Summary {
    /// The attempt's statistics as `(label, value)` pairs, such as `("Commands", "7")`. Zero counts
    /// and empty lists are omitted.
    pub stats: Vec<(&'static str, String)>,
    /// The learner's mistakes, as `(takeaway, number of occurrences)` pairs.
    pub mistakes: Vec<(String, usize)>,
}

impl Summary {
    /// Formats the takeaway from each mistake, adding a suffix such as `(2 times)` for repeats.
    pub fn takeaways(&self) -> impl Iterator<Item = String> {
        self.mistakes.iter().map(|(takeaway, times)| match times {
            1 => takeaway.clone(),
            _ => format!("{takeaway} ({times} times)"),
        })
    }
}

/// Summarizes the current attempt. Returns `None` if there's no lesson or it isn't complete yet.
pub fn summary(lab: &Lab) -> Option<Summary> {
    let lesson = lab.lesson()?;
    if !lab.is_complete() {
        return None;
    }
    let tally = lab.tally();

    let mut demonstrated = Vec::new();
    let mut skipped = Vec::new();
    for (step, state) in lab.steps() {
        if state == StepState::Done && tally.get(Counter::ShowMeLines(&step.id)) > 0 {
            demonstrated.push(step.title.as_str());
        } else if state == StepState::Skipped {
            skipped.push(step.title.as_str());
        }
    }

    let nonzero = |counter| match tally.get(counter) {
        0 => String::new(),
        count => count.to_string(),
    };
    let mut stats = vec![
        ("Time", format_minutes(tally.get(Counter::Millis))),
        ("Commands", nonzero(Counter::Commands)),
        ("Hints", nonzero(Counter::Hints)),
        ("Failed \"I'm done\" checks", nonzero(Counter::FailedChecks)),
        ("Undos", nonzero(Counter::Undone)),
        ("Completed by \"Show me\"", demonstrated.join("; ")),
        ("Skipped", skipped.join("; ")),
    ];
    stats.retain(|(_, value)| !value.is_empty());

    Some(Summary {
        stats,
        mistakes: mistakes(lesson, tally),
    })
}

/// Returns an attempt's mistakes as `(takeaway, number of occurrences)` pairs. Coach notes with the
/// same takeaway are combined.
pub fn mistakes(lesson: &Lesson, tally: &Tally) -> Vec<(String, usize)> {
    let mut mistakes: Vec<(String, usize)> = Vec::new();
    for note in &lesson.coach {
        let Some(takeaway) = &note.takeaway else {
            continue;
        };
        let times = tally.get(Counter::Note(&note.id));
        if times == 0 {
            continue;
        }

        match mistakes
            .iter_mut()
            .find(|(existing, _)| existing == takeaway)
        {
            Some((_, total)) => *total = total.saturating_add(times),
            None => mistakes.push((takeaway.clone(), times)),
        }
    }
    mistakes
}
