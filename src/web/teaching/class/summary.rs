//! The class's overall numbers and most common mistakes for one exercise.

use dojo_base::text::escape_control;
use dojo_classroom::results::{CommonMistake, ExerciseSummary};
use yew::prelude::*;

use crate::web::{
    elements::{group, text_element},
    ui::{Callout, Card, ProgressBar, Tone},
};

/// How many common mistakes are shown initially. The rest are collapsed.
const VISIBLE_MISTAKES: usize = 5;

const ON_HOLD_HELP: &str = "The same attempt was submitted under more than one name. A learner may \
    have copied it or corrected their name. Find out who did the work, then choose Details and \
    remove each file that shouldn't count. The remaining file gets the grade.";

pub(super) fn statistics(exercise: &ExerciseSummary) -> Html {
    let verified = exercise.verified();
    let excluded = exercise.grades.len() - verified;
    html! {
        <div class="class-statistics">
            <Card title="Completed">
                <p class="statistic">{ format!("{} of {verified}", exercise.completed()) }</p>
                if excluded > 0 {
                    <p class="muted">
                        { "Excludes " }{ dojo_base::text::pluralize(excluded, "unverified or copied file") }
                    </p>
                }
            </Card>
            <Card title="Need a closer look">
                <p class="statistic">{ exercise.needing_review() }</p>
            </Card>
            if let Some((goal, misses)) = exercise.most_missed_goal() {
                <Card class="most-missed" title="Most missed goal">
                    { text_element("p", "missed-goal", &escape_control(goal)) }
                    <div class="progress-row">
                        <ProgressBar name="Learners who missed it" value={misses} max={verified} />
                        <span class="muted">{ format!("Missed by {misses} of {verified}") }</span>
                    </div>
                </Card>
            }
        </div>
    }
}

/// Asks the instructor to resolve any copies, which have no grade until then.
pub(crate) fn on_hold_notice(exercise: &ExerciseSummary) -> Html {
    let count = exercise.on_hold();
    html! {
        if count > 0 {
            <Callout tone={Tone::Warning} title={format!("{count} results are on hold")}>
                <p>{ ON_HOLD_HELP }</p>
            </Callout>
        }
    }
}

pub(crate) fn common_mistakes(exercise: &ExerciseSummary) -> Html {
    let item = |mistake: &CommonMistake| {
        let learners = format!(
            "{} of {}: {}",
            mistake.learners.len(),
            exercise.verified(),
            mistake.learners.join(", ")
        );
        let children = vec![
            text_element("p", "", &escape_control(&mistake.text)),
            text_element("p", "muted", &escape_control(&learners)),
        ];
        group("li", "", children)
    };
    let list = |mistakes: &[CommonMistake]| {
        group("ul", "divided-list", mistakes.iter().map(item).collect())
    };
    let mistakes = &exercise.mistakes;
    let (first, rest) = mistakes.split_at(mistakes.len().min(VISIBLE_MISTAKES));

    html! {
        <Card tag="section" title="Common mistakes">
            if first.is_empty() {
                <p>{ "No mistakes recorded." }</p>
            } else {
                <p class="muted">{ "Mistakes are described in the words that learners see." }</p>
                { list(first) }
            }
            if !rest.is_empty() {
                <details>
                    <summary>{ format!("{} more", rest.len()) }</summary>
                    { list(rest) }
                </details>
            }
        </Card>
    }
}
