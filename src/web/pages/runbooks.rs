//! The Runbooks section, which lists the built-in runbooks and offers to rehearse the user's own.

use dojo_base::text::pluralize;
use dojo_lab::course::{COURSES, catalog};
use dojo_runbook::Runbook;
use yew::prelude::*;

use super::activation::{self, Activation};
use crate::web::{
    addresses,
    elements::{link_button, page, page_header},
    storage::RehearsalRecord,
    ui::{Card, Variant},
};

const LEAD: &str =
    "Test your team's procedure before the day you need it, or start from one of ours.";
const REHEARSE: &str = "Run a Markdown runbook or a vendor's guide against the simulator, and find \
    the steps that would fail. It stays in your browser.";
const CHECK: &str = "Get a readiness review of a real cluster, and rehearse on a copy of it.";

pub(super) fn runbooks() -> Html {
    let ids = COURSES
        .iter()
        .map(|course| course.id)
        .chain(catalog().iter().map(|entry| entry.id));
    let others = ids.filter(|id| Activation::all().all(|it| it.id() != *id));
    let cards = others.filter_map(Runbook::find).map(|runbook| {
        html! {
            <Card tag="li" title={runbook.title.clone()} href={addresses::runbook_hash(&runbook.id)}>
                { summary(&runbook) }
            </Card>
        }
    });
    let label = match RehearsalRecord::read() {
        Some(record) => format!("Continue rehearsing {}", record.name),
        None => "Rehearse a runbook".to_owned(),
    };
    let own = html! {
        <Card tag="section" heading="h2" title="Your own runbook">
            <p>{ REHEARSE }</p>
            <p>{ link_button(Variant::Primary, addresses::REHEARSE, &label) }</p>
        </Card>
    };
    let check = html! {
        <Card tag="section" heading="h2" title="Your own cluster">
            <p>{ CHECK }</p>
            <p>{ link_button(Variant::Secondary, addresses::CHECK, "Check a cluster") }</p>
        </Card>
    };
    let built_in = html! {
        <section class="section">
            <h2>{ "Built-in runbooks" }</h2>
            <p>{ "These were tested on HSM Dojo's simulator, not on AWS." }</p>
            <ActivationCard />
            <ul class="card-grid runbook-cards" role="list">{ for cards }</ul>
        </section>
    };
    page(
        "page-wide",
        vec![page_header("Runbooks", LEAD), own, check, built_in],
    )
}

/// One card for the four activation runbooks.
#[function_component]
fn ActivationCard() -> Html {
    let choice = use_state_eq(Activation::default);
    let id = choice.id();
    let button = link_button(
        Variant::Secondary,
        &addresses::runbook_hash(&id),
        "Open runbook",
    );
    html! {
        <Card class="activation-card" title="Activate a cluster">
            { activation::switches(&choice, button) }
            <div class="runbook-summary" aria-live="polite">
                { Runbook::find(&id).as_ref().map(summary) }
            </div>
        </Card>
    }
}

fn summary(runbook: &Runbook) -> Html {
    html! {
        <>
            <p class="purpose">{ runbook.purpose }</p>
            <p class="help">
                { pluralize(runbook.steps().count(), "step") }
                { format!(", version {}", runbook.version) }
            </p>
        </>
    }
}
