//! The reference's search, as the Practice page uses it.

use dojo_reference::Body;
use yew::prelude::*;

use crate::web::{
    addresses::reference_hash,
    elements::marked_up,
    ui::{Badge, Card, Tone},
};

/// How many entries from the reference appear above the scenarios.
const ANSWERS_MAX: usize = 3;

#[derive(Default)]
pub(crate) struct ScenarioSearch {
    /// The IDs of the matching troubleshooting scenarios.
    pub ids: Vec<&'static str>,
    /// A card for each of the best other matches.
    pub answers: Vec<Html>,
}

/// Call this only through [`deferred`](crate::web::deferred), to keep the catalog out of the first
/// download.
pub(crate) fn search_scenarios(query: &str) -> ScenarioSearch {
    let mut found = ScenarioSearch::default();
    for result in dojo_reference::find_matches(query) {
        let article = result.article();
        match article.body {
            Body::Lesson(entry) if entry.is_repair_drill() => found.ids.push(entry.id),
            _ if found.answers.len() < ANSWERS_MAX => found.answers.push(html! {
                <Card
                    tag="li"
                    heading="h4"
                    title={&*article.title}
                    href={reference_hash(&article.path())}
                >
                    if result.is_similar() {
                        <p><Badge label="Similar match" tone={Tone::Warning} /></p>
                    }
                    <p class="help">{ marked_up(&article.summary) }</p>
                </Card>
            }),
            _ => {}
        }
    }
    found
}
