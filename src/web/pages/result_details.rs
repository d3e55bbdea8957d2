//! The printable view of a result file, shown to both learners and instructors.

use dojo_base::text::escape_control;
use dojo_classroom::results::{self, AttemptEntry, GradeOutcome, ResultFile};
use dojo_lab::{GoalResult, course::Achievement};
use yew::prelude::*;

use crate::web::{
    browser,
    elements::{bullet_list, description_list, group, list, text_element},
    ui::{Badge, Card, Icon, Tone},
};

/// The maximum number of items to render in each list. A result file is untrusted, so its lists
/// could be arbitrarily long.
const MAX_ITEMS: usize = 500;

/// Renders the details of each attempt, starting with the graded one, and then the
/// learner's name and the exercise.
pub(crate) fn result_details(result: &ResultFile) -> Html {
    let exercise = format!("{} ({})", result.title, result.exercise);
    let file_details = description_list(&[
        ("Name", escape(&result.name)),
        ("Date", escape(&browser::local_time(&result.date))),
        ("Exercise", escape(&exercise)),
        ("HSM Dojo version", escape(&result.version)),
    ]);

    // Mistakes are counted by the coach, and a task has none.
    let counts_mistakes = result
        .custom_lesson
        .as_ref()
        .is_none_or(|custom| !custom.lesson().coach.is_empty());
    let mut children = Vec::new();
    let graded = result.graded_index();
    let others = (0..result.attempts.len()).filter(|index| Some(*index) != graded);
    for index in graded.into_iter().chain(others).take(MAX_ITEMS) {
        let attempt = &result.attempts[index];
        let mark_as_graded = graded == Some(index) && result.attempts.len() > 1;
        children.push(attempt_section(
            index + 1,
            attempt,
            mark_as_graded,
            counts_mistakes,
        ));
    }
    children.push(group("div", "file-details", vec![file_details]));
    group("div", "result-details", children)
}

fn attempt_section(
    number: usize,
    attempt: &AttemptEntry,
    mark_as_graded: bool,
    counts_mistakes: bool,
) -> Html {
    let claim = &attempt.claim;
    let exam_suffix = match attempt.start.exam {
        Some(minutes) => format!(" ({minutes}-minute exam)"),
        None => String::new(),
    };
    let graded_suffix = if mark_as_graded {
        " (this attempt counts)"
    } else {
        ""
    };
    let header = html! {
        <div class="row">
            <h2 class="card-title">{ format!("Attempt {number}{exam_suffix}{graded_suffix}") }</h2>
            { verdict_badge(attempt) }
        </div>
    };

    let mut children = vec![header];
    if let Some(step) = claim.stopped_at.as_ref().filter(|_| claim.steps > 1) {
        let text = format!("Stopped at: {}", escape(step));
        children.push(text_element("p", "", &text));
    }
    children.extend(goal_list(&claim.goals));
    children.push(statistics(attempt, counts_mistakes));
    if !claim.mistakes.is_empty() {
        let mistakes = claim.mistakes.iter().take(MAX_ITEMS).map(|mistake| {
            let count = dojo_base::text::pluralize(mistake.times, "time");
            format!("{} ({count})", escape(&mistake.teaches))
        });
        children.push(bullet_list(mistakes));
    }
    children.extend(command_history(attempt));
    html! { <Card tag="section" class="attempt">{ for children }</Card> }
}

/// Renders a badge that says whether an attempt completed the exercise.
pub(crate) fn verdict_badge(attempt: &AttemptEntry) -> Html {
    let outcome = GradeOutcome::of(attempt);
    if outcome != GradeOutcome::Complete {
        return outcome_badge(outcome);
    }
    html! { <Badge label={attempt.claim.status()} tone={Tone::Success} /> }
}

/// Renders a badge with a grade's overall result.
pub(crate) fn outcome_badge(outcome: GradeOutcome) -> Html {
    let icon = (outcome == GradeOutcome::TimedOut).then_some(Icon::Clock);
    html! { <Badge label={outcome.label()} tone={outcome_tone(outcome)} {icon} /> }
}

const fn outcome_tone(outcome: GradeOutcome) -> Tone {
    match outcome {
        GradeOutcome::Complete => Tone::Success,
        GradeOutcome::TimedOut => Tone::Warning,
        GradeOutcome::Incomplete => Tone::Danger,
        GradeOutcome::NotVerified | GradeOutcome::Copy | GradeOutcome::NotAccepted => Tone::Neutral,
    }
}

/// Lists the goals that were met and missed. A safeguard is listed only if it was broken.
fn goal_list(goals: &[GoalResult]) -> Option<Html> {
    let items: Vec<_> = goals
        .iter()
        .filter(|goal| !goal.safeguard || goal.is_broken_safeguard())
        .take(MAX_ITEMS)
        .map(|goal| {
            let (label, tone) = match (goal.met, goal.safeguard) {
                (true, _) => ("Met", Tone::Success),
                (false, false) => ("Missed", Tone::Danger),
                (false, true) => ("Broken", Tone::Danger),
            };
            let text = text_element("span", "", &escape(&goal.text));
            html! { <li><Badge {label} {tone} />{ text }</li> }
        })
        .collect();
    (!items.is_empty()).then(|| list("ul", "goal-list", "Goals", items))
}

fn statistics(attempt: &AttemptEntry, counts_mistakes: bool) -> Html {
    let claim = &attempt.claim;
    let failed_checks = if claim.checked_early > 0 {
        claim.checked_early.to_string()
    } else {
        String::new()
    };
    let mistakes = if counts_mistakes {
        claim.mistake_count().to_string()
    } else {
        String::new()
    };
    // Exams don't have hints or undo.
    let practice_count = |count: usize| match attempt.start.exam {
        Some(_) if count == 0 => String::new(),
        _ => count.to_string(),
    };

    let ending = match attempt.exam_end {
        Some(end) if end.timed_out => "Time ran out",
        Some(_) => "Submitted",
        None => "",
    };

    // `description_list` omits rows with an empty value.
    description_list(&[
        ("Started", escape(&browser::local_time(&attempt.began))),
        (
            "Last activity",
            escape(&browser::local_time(&attempt.ended)),
        ),
        (
            "Time",
            dojo_view::format_duration(attempt.elapsed_seconds()),
        ),
        (
            "Achievement",
            claim.achievement.map_or("", Achievement::label).to_owned(),
        ),
        ("Exam ended", ending.to_owned()),
        ("Commands", claim.commands.to_string()),
        ("Hints", practice_count(claim.hints)),
        ("Undos", practice_count(claim.undone)),
        ("Mistakes", mistakes),
        (
            "Readiness review",
            claim.review_summary().unwrap_or_default(),
        ),
        ("Failed \"I'm done\" checks", failed_checks),
        ("Used \"Show me\" on", escape(&claim.shown.join("; "))),
    ])
}

/// Renders a collapsible log of what the learner typed, or returns `None` if they typed nothing.
fn command_history(attempt: &AttemptEntry) -> Option<Html> {
    let lines = results::input_transcript(attempt);
    if lines.is_empty() {
        return None;
    }

    let mut log: String = lines
        .iter()
        .take(MAX_ITEMS)
        .map(|(time, line)| format!("{time:>6}  {line}\n"))
        .collect();
    if lines.len() > MAX_ITEMS {
        let remaining = dojo_base::text::pluralize(lines.len() - MAX_ITEMS, "more line");
        log += &format!("See the result file for {remaining}.");
    }
    let children = vec![
        text_element("summary", "", "Command history"),
        text_element("pre", "", &log),
    ];
    Some(group("details", "", children))
}

/// Makes control characters visible, because a result file's contents are untrusted.
fn escape(text: &str) -> String {
    escape_control(text).into_owned()
}
