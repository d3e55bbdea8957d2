//! The Practice page: troubleshooting scenarios listed by their error message, drills, and a link
//! to the learner's tasks.

use yew::prelude::*;

use super::{drills::Drills, footer::footer};
use crate::{
    course::{self, Entry},
    view,
    web::{
        addresses::{self, lesson_hash},
        browser,
        elements::{page, page_header},
        storage::{self, SavedProgress},
        ui::{Badge, Button, Card, EmptyState, Icon, Tone},
    },
};

const LEAD: &str = "Diagnose a broken cluster on your own, without step-by-step instructions.";

/// The Practice page. It reads the learner's progress once, when it's first rendered.
#[function_component]
pub fn Practice() -> Html {
    let progress = use_memo((), |()| storage::read_progress().0);
    let query = use_state_eq(String::new);
    let set_query = query.setter();
    let oninput = move |event: InputEvent| set_query.set(browser::event_value(&event));

    let cards: Vec<_> = scenarios()
        .filter(|scenario| matches_query(scenario, &query))
        .map(|scenario| scenario_card(scenario, &progress))
        .collect();
    let contents = html! {
        <>
            <section class="section">
                <div class="section-header">
                    <h2>{ "Troubleshooting scenarios" }</h2>
                    <input
                        type="search"
                        aria-label="Search by error message"
                        placeholder="Paste an error message"
                        autocomplete="off"
                        spellcheck="false"
                        {oninput}
                    />
                </div>
                <p class="visually-hidden" role="status">
                    { view::pluralize(cards.len(), "scenario") }
                </p>
                if cards.is_empty() {
                    <EmptyState icon={Icon::Search} title="No scenario matches that message">
                        <p>{ "Try a shorter part of the message, without IDs or file names." }</p>
                    </EmptyState>
                } else {
                    <ul class="card-grid scenario-cards" role="list">{ for cards }</ul>
                }
            </section>
            <Drills progress={progress.clone()} />
            <Card tag="section" class="continue-card">
                <div>
                    <h2 class="card-title">{ "Have a task from your instructor?" }</h2>
                    <p class="help">{ "Open its file, or return to a task that you started." }</p>
                </div>
                <Button label="Your tasks" icon={Icon::File} href={addresses::TASKS} />
            </Card>
        </>
    };
    page(
        "page-wide",
        vec![page_header("Practice", LEAD), contents, footer()],
    )
}

/// Iterates over the troubleshooting scenarios, each of which has one mistake to fix.
pub fn scenarios() -> impl Iterator<Item = &'static Entry> {
    course::catalog()
        .iter()
        .filter(|entry| entry.is_repair_drill())
}

/// Returns `true` if `query` is part of the scenario's text, or is a longer pasted message that
/// contains the scenario's error.
fn matches_query(scenario: &Entry, query: &str) -> bool {
    let query = query.trim().to_lowercase();
    let symptom = scenario.symptom.map(str::to_lowercase);
    symptom.is_some_and(|symptom| symptom.contains(&query) || query.contains(&symptom))
        || scenario.title.to_lowercase().contains(&query)
        || scenario.summary.to_lowercase().contains(&query)
}

pub fn scenario_card(scenario: &Entry, progress: &SavedProgress) -> Html {
    let header = html! { <code class="symptom">{ scenario.symptom }</code> };
    html! {
        <Card
            key={scenario.id}
            tag="li"
            class="scenario-card"
            title={scenario.title}
            href={lesson_hash(scenario.id)}
            {header}
        >
            if progress.lesson(scenario.id).complete {
                <Badge label="Solved" tone={Tone::Success} />
            } else {
                <Badge label={format!("{} min", scenario.minutes)} />
            }
        </Card>
    }
}
