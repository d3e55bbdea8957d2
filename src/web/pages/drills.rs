//! The Practice page's section for generated drills.

use std::rc::Rc;

use dojo_lab::course::{
    Exercise,
    drill::{self, DrillId, Level},
};
use yew::prelude::*;

use crate::web::{
    addresses::lesson_hash,
    browser,
    storage::{AttemptSummary, SavedProgress},
    ui::{Button, Card, Segmented, Variant},
};

const MAX_RECENT_RESULTS: usize = 5;

/// What the learner does in each [`Level::topic`].
const TASKS: [(&str, &str); 6] = [
    ("easy", "fix one problem that shows up in the list of users"),
    ("medium", "find and fix two problems"),
    ("hard", "find and fix three or four problems"),
    ("activation", "activate a cluster when one thing is wrong"),
    ("coverage", "repair users that differ between HSMs"),
    (
        "quorum",
        "find out why the HSMs reject a colleague's approval",
    ),
];

/// One of the things that distinguish levels. It's empty if a level doesn't have that choice.
type Facet = fn(Level) -> &'static str;

/// The ID, label, and value of each choice. Each one limits the options of those after it.
const CHOICES: [(&str, &str, Facet); 3] = [
    ("drill-topic", "Topic", Level::subject),
    ("level", "Difficulty", |level| {
        level.difficulty().unwrap_or_default()
    }),
    ("drill-tool", "Tool", Level::tool),
];

const NUMBER_HELP: &str = "Each drill generates a different broken cluster. The same choices and \
    number always give the same one.";

const INVALID_NUMBER: &str = "That isn't a valid drill number, so you'll get a random drill.";

#[derive(PartialEq, Properties)]
pub(crate) struct DrillsProps {
    pub progress: Rc<SavedProgress>,
}

/// A form for starting a drill, followed by the learner's recent results.
///
/// The drills are random unless the learner enters a drill number. Random drills get short numbers
/// so that they're easy to share.
#[function_component]
pub(crate) fn Drills(DrillsProps { progress }: &DrillsProps) -> Html {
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

    let description = TASKS
        .iter()
        .find(|(topic, _)| *topic == level.topic())
        .map(|(_, task)| format!("Use {} to {task}.", level.tool()));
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
                { level_picker(&level) }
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
                { description }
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

fn level_picker(level: &UseStateHandle<Level>) -> Html {
    let current = **level;
    let mut candidates = Level::ALL.to_vec();
    let mut pickers = Vec::new();
    for (id, name, facet) in CHOICES {
        let mut options = Vec::new();
        for option in candidates.iter().map(|&it| (facet(it), facet(it))) {
            if !options.contains(&option) {
                options.push(option);
            }
        }
        let levels = candidates.clone();
        let set_level = level.setter();
        let on_change = move |chosen: &'static str| {
            let matching = levels.iter().copied().filter(|&it| facet(it) == chosen);
            let closest = matching.min_by_key(|it| it.tool() != current.tool());
            set_level.set(closest.unwrap_or(current));
        };
        let value = facet(current);
        if !value.is_empty() {
            pickers.push(html! {
                <div key={id} class="field drill-choice">
                    <span aria-hidden="true">{ name }</span>
                    <Segmented {id} {name} {options} {value} {on_change} />
                </div>
            });
        }
        candidates.retain(|&it| facet(it) == value);
    }
    pickers.into_iter().collect()
}

/// Renders a link to a drill that was assigned by its number alone.
fn unleveled_link(number: u32) -> Html {
    let id = DrillId {
        level: None,
        number,
    };
    html! {
        <p class="help">
            { "Were you given a number without a topic? " }
            <a href={lesson_hash(&id.to_string())}>{ format!("Open drill {number}") }</a>
        </p>
    }
}

/// Renders an item for the list of recent results, or returns `None` if `id` isn't a drill.
fn recent_result(id: &str, attempt: &AttemptSummary) -> Option<Html> {
    let exercise = Exercise::find(id).filter(|exercise| drill::is_template(exercise.entry.id))?;
    let time = dojo_view::format_minutes(attempt.millis);
    let commands = dojo_base::text::pluralize(attempt.commands, "command");
    let hints = dojo_base::text::pluralize(attempt.hints, "hint");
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
