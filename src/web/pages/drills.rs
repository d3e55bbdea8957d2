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
        ui::{Button, Card},
    },
};

const MAX_RECENT_RESULTS: usize = 5;

const INTRO: &str = "Each drill generates a different broken cluster. Coverage drills use CloudHSM \
    CLI, and the others use CMU.";

#[derive(PartialEq, Properties)]
pub struct DrillsProps {
    pub progress: Rc<SavedProgress>,
}

/// A link to a drill at each level, followed by the learner's recent results.
///
/// The drills are random unless the learner enters a drill number. Random drills get short numbers
/// so that they're easy to share.
#[function_component]
pub fn Drills(DrillsProps { progress }: &DrillsProps) -> Html {
    // Memoize the seed so that the links to random drills don't change between renders.
    let seed = use_memo((), |()| browser::seed());
    let number_text = use_state_eq(String::new);
    let number = number_text.parse().ok();
    let help = match number {
        Some(_) => {
            "Choose the level you were assigned. The same number gives a different drill at each \
             level."
        }
        None if number_text.is_empty() => "To repeat a drill or share one, enter its number first.",
        None => "That isn't a valid drill number, so you'll get a random drill.",
    };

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
            <p class="muted">{ INTRO }</p>
            <p class="row">{ for drill_links(number, *seed) }</p>
            <label class="field drill-number">
                <span>{ "Drill number (optional)" }</span>
                <input type="text" inputmode="numeric" autocomplete="off" {oninput} />
            </label>
            <p class="help" role="status">{ help }</p>
            if !results.is_empty() {
                <h3>{ "Recent results" }</h3>
                <ul class="bullet-list" aria-label="Recent results">{ for results }</ul>
            }
        </Card>
    }
}

fn drill_links(number: Option<u32>, seed: u64) -> Vec<Html> {
    let link = |id: DrillId, label: String| {
        html! { <Button {label} href={lesson_hash(&id.to_string())} /> }
    };

    let mut links = Vec::new();
    for level in Level::ALL {
        let id = match number {
            Some(number) => DrillId {
                level: Some(level),
                number,
            },
            None => DrillId::random(level, seed),
        };
        let (initial, rest) = level.name().split_at(1);
        links.push(link(id, initial.to_uppercase() + rest));
    }
    if let Some(number) = number {
        let id = DrillId {
            level: None,
            number,
        };
        links.push(link(id, format!("Drill {number} (no level)")));
    }
    links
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
