//! The Practice page's section for generated drills.

use std::rc::Rc;

use yew::prelude::*;

use crate::{
    course::{
        Exercise,
        drill::{self, DrillId, Level},
    },
    view,
    web::{
        addresses::lesson_hash,
        browser,
        storage::{AttemptSummary, SavedProgress},
        ui::{Button, Card, Segmented, Variant},
    },
};

const MAX_RECENT_RESULTS: usize = 5;

/// Each level's label and description, in the same order as [`Level::ALL`].
const LEVELS: [(&str, &str); Level::ALL.len()] = [
    (
        "Easy",
        "Use CMU to fix one problem that shows up in the list of users.",
    ),
    ("Medium", "Use CMU to find and fix two problems."),
    ("Hard", "Use CMU to find and fix three or four problems."),
    (
        "Coverage",
        "Use CloudHSM CLI to repair users that differ between HSMs.",
    ),
    (
        "Quorum",
        "Use CMU to find out why the HSMs reject a colleague's approval.",
    ),
];

const NUMBER_HELP: &str = "Each drill generates a different broken cluster. The same level and \
    number always give the same one.";

const INVALID_NUMBER: &str = "That isn't a valid drill number, so you'll get a random drill.";

#[derive(PartialEq, Properties)]
pub struct DrillsProps {
    pub progress: Rc<SavedProgress>,
}

/// A form for starting a drill, followed by the learner's recent results.
///
/// The drills are random unless the learner enters a drill number. Random drills get short numbers
/// so that they're easy to share.
#[function_component]
pub fn Drills(DrillsProps { progress }: &DrillsProps) -> Html {
    // Memoize the seed so that the link to a random drill doesn't change between renders.
    let seed = use_memo((), |()| browser::seed());
    let number_text = use_state_eq(String::new);
    let level = use_state_eq(|| Level::Easy);
    let number = number_text.parse().ok();
    let id = match number {
        Some(number) => DrillId {
            level: Some(*level),
            number,
        },
        None => DrillId::random(*level, *seed),
    };
    let is_invalid = number.is_none() && !number_text.is_empty();

    let options: Vec<_> = Level::ALL
        .into_iter()
        .zip(LEVELS)
        .map(|(level, (label, _))| (level.name(), label))
        .collect();
    let set_level = level.setter();
    let on_change = move |name| set_level.set(Level::from_name(name).unwrap_or(Level::Easy));
    let set_number_text = number_text.setter();
    let oninput = move |event: InputEvent| {
        set_number_text.set(browser::event_value(&event).trim().to_owned());
    };
    let results: Vec<_> = progress
        .results()
        .filter_map(|(id, attempt)| recent_result(id, attempt))
        .take(MAX_RECENT_RESULTS)
        .collect();
    html! {
        <Card tag="section" class="drills" heading="h2" title="Drills">
            <p class="muted">{ NUMBER_HELP }</p>
            <div class="drill-form">
                <Segmented id="level" name="Level" {options} value={level.name()} {on_change} />
                <label class="field drill-number">
                    <span>{ "Drill number (optional)" }</span>
                    <input
                        type="text"
                        inputmode="numeric"
                        placeholder="Random"
                        autocomplete="off"
                        {oninput}
                    />
                </label>
                <Button
                    label="Start drill"
                    variant={Variant::Primary}
                    href={lesson_hash(&id.to_string())}
                />
            </div>
            <p class="help" role="status">
                { LEVELS[*level as usize].1 }
                if is_invalid {
                    { " " }{ INVALID_NUMBER }
                }
            </p>
            { number.map(unleveled_link) }
            if !results.is_empty() {
                <h3>{ "Recent results" }</h3>
                <ul class="bullet-list" aria-label="Recent results">{ for results }</ul>
            }
        </Card>
    }
}

/// Renders a link to a drill that was assigned by its number alone.
fn unleveled_link(number: u32) -> Html {
    let id = DrillId {
        level: None,
        number,
    };
    html! {
        <p class="help">
            { "Were you given a number without a level? " }
            <a href={lesson_hash(&id.to_string())}>{ format!("Open drill {number}") }</a>
        </p>
    }
}

/// Renders an item for the list of recent results, or returns `None` if `id` isn't a drill.
fn recent_result(id: &str, attempt: &AttemptSummary) -> Option<Html> {
    let exercise = Exercise::find(id).filter(|exercise| drill::is_template(exercise.entry.id))?;
    let time = view::format_minutes(attempt.millis);
    let commands = view::pluralize(attempt.commands, "command");
    let hints = view::pluralize(attempt.hints, "hint");
    let show_me = if attempt.was_demonstrated {
        ", used \"Show me\""
    } else {
        ""
    };
    Some(html! {
        <li>
            <a href={lesson_hash(id)}>{ exercise.title().into_owned() }</a>
            { format!(": {time}, {commands}, {hints}{show_me}") }
        </li>
    })
}
