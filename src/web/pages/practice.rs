//! The Practice page: troubleshooting scenarios listed by their error message, drills,
//! surprises, and a link to the learner's tasks.

use dojo_lab::course::{self, Achievement, Entry};
use dojo_reference::guides::HelpTopic;
use yew::prelude::*;

use super::{ScenarioSearch, drills::Drills, footer::footer, surprises::Surprises};
use crate::web::{
    addresses::{self, lesson_hash},
    browser,
    deferred::{self, Chunk},
    elements::{page, page_header},
    lesson::achievement_badge,
    loading,
    storage::{self, SavedProgress},
    ui::{Badge, Button, Card, EmptyState, Icon, Tone},
};

const LEAD: &str = "Diagnose a broken cluster on your own, without step-by-step instructions.";

/// The Practice page. It reads the learner's progress once, when it's first rendered.
#[function_component]
pub fn Practice() -> Html {
    let progress = use_memo((), |()| storage::read_progress().0);
    let query = use_state_eq(String::new);
    let set_query = query.setter();
    let oninput = move |event: InputEvent| set_query.set(browser::event_value(&event));

    let ScenarioSearch { ids, answers } = use_search(&query);
    let matches: Vec<_> = scenarios()
        .filter(|scenario| ids.contains(&scenario.id) || matches_query(scenario, &query))
        .collect();
    let sections = matches.chunk_by(|a, b| a.section_title() == b.section_title());
    let groups = sections.map(|scenarios| {
        let cards = scenarios
            .iter()
            .map(|scenario| scenario_card(scenario, "h4", &progress));
        html! {
            <>
                <h3 class="eyebrow">{ scenarios[0].section_title() }</h3>
                <ul class="card-grid scenario-cards" role="list">{ for cards }</ul>
            </>
        }
    });
    let contents = html! {
        <>
            <Drills progress={progress.clone()} />
            <Surprises />
            <section class="section">
                <div class="section-header">
                    <h2>{ "Troubleshooting scenarios" }</h2>
                    <input
                        type="search"
                        aria-label="Search by error message"
                        placeholder="Search by error message"
                        autocomplete="off"
                        spellcheck="false"
                        {oninput}
                    />
                </div>
                <p class="visually-hidden" role="status">
                    { dojo_base::text::pluralize(matches.len(), "scenario") }
                    if !answers.is_empty() {
                        { format!(", and {} from the reference", answers.len()) }
                    }
                </p>
                if !answers.is_empty() {
                    <h3 class="eyebrow">{ "From the reference" }</h3>
                    <ul class="card-grid reference-cards" role="list">{ for answers }</ul>
                }
                if matches.is_empty() {
                    <EmptyState icon={Icon::Search} title="No scenario matches that message">
                        <p><a href={addresses::REFERENCE}>{ "Browse the reference" }</a></p>
                    </EmptyState>
                } else {
                    { for groups }
                }
            </section>
            <Card tag="section" class="action-card">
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
        vec![
            page_header("Practice", LEAD),
            contents,
            footer(HelpTopic::Practice),
        ],
    )
}

/// Searches the reference, and renders again if the search has to load first.
#[hook]
fn use_search(query: &str) -> ScenarioSearch {
    let update = use_force_update();
    let is_search = !query.trim().is_empty();
    let pages = deferred::learner_pages();
    use_effect_with(is_search && pages.is_none(), move |is_waiting| {
        if *is_waiting {
            loading::fetch(Chunk::Rest, Box::new(move || update.force_update()));
        }
    });
    match pages {
        Some(pages) if is_search => (pages.search_scenarios)(query),
        _ => ScenarioSearch::default(),
    }
}

/// Iterates over the troubleshooting scenarios, each of which has one mistake to fix.
pub(super) fn scenarios() -> impl Iterator<Item = &'static Entry> {
    course::catalog()
        .iter()
        .filter(|entry| entry.is_repair_drill())
}

/// Returns `true` if `query` is part of the scenario's text, or is a longer pasted message that
/// contains the scenario's error. This works before the reference has loaded.
fn matches_query(scenario: &Entry, query: &str) -> bool {
    let query = query.trim().to_lowercase();
    let symptom = scenario.symptom.map(str::to_lowercase);
    symptom.is_some_and(|symptom| symptom.contains(&query) || query.contains(&symptom))
        || scenario.title.to_lowercase().contains(&query)
        || scenario.summary.to_lowercase().contains(&query)
}

/// Renders a scenario's card. `heading` is the element for its title, such as `h3`.
pub(crate) fn scenario_card(
    scenario: &Entry,
    heading: &'static str,
    progress: &SavedProgress,
) -> Html {
    let symptom = scenario.symptom.unwrap_or_default();
    let achievement = progress.lesson(scenario.id).achievement();
    let ellipsis = symptom.starts_with(char::is_lowercase).then_some("…");
    html! {
        <Card
            key={scenario.id}
            tag="li"
            class="scenario-card with-arrow"
            title={scenario.title}
            {heading}
            href={lesson_hash(scenario.id)}
        >
            <code translate="no" class="symptom">{ ellipsis }{ symptom }</code>
            <p class="row">
                if let Some(label) = scenario.tool() {
                    <Badge {label} />
                }
                if achievement == Some(Achievement::Watched) {
                    { achievement_badge(Achievement::Watched) }
                } else if achievement.is_some() {
                    <Badge label="Solved" tone={Tone::Success} />
                } else {
                    <Badge label={format!("{} min", scenario.minutes)} />
                }
            </p>
        </Card>
    }
}
