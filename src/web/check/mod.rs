//! The page that reviews a real cluster from the saved output of read-only commands. It loads on
//! demand with `Chunk::Teaching`.

mod files;
mod markdown;
mod model;
mod next_steps;
mod report;

use yew::prelude::*;

use super::{
    addresses, browser,
    effects::after_render,
    elements::{self, back_link, link},
    pages::runbook::RunbookCommands,
};

/// The ID of the lesson whose runbook saves the files.
const RUNBOOK: &str = "review-cluster";

const LEAD: &str = "Run a few read-only commands on your cluster, and add the files that they save \
    to get a readiness review. The files stay in your browser, and HSM Dojo never contacts AWS.";

pub(super) fn page() -> Html {
    html! { <CheckPage /> }
}

#[function_component]
fn CheckPage() -> Html {
    let model = model::use_model();
    let rerender = use_force_update();
    use_effect_with(model.finished_count, {
        let target = model.focus;
        move |_| after_render(move || target.into_iter().for_each(browser::focus))
    });

    let checked = model.outcome.checked();
    let header = html! {
        <header class="page-header">
            { back_link(addresses::RUNBOOKS, "Runbooks") }
            <h1>{ "Check a cluster" }</h1>
            <p class="lead no-print">{ LEAD }</p>
        </header>
    };
    let body = html! {
        <div class="check-layout">
            { checked.map(report::render) }
            <div class="check-side">
                { next_steps::render(checked, rerender) }
                { files::render(&model) }
            </div>
            { commands(checked.is_none()) }
        </div>
    };
    elements::page("check page-wide", vec![header, body])
}

fn commands(is_open: bool) -> Html {
    html! {
        <section class="section no-print">
            <h2>{ "Save the files" }</h2>
            <p>
                { "These commands change nothing and collect no secrets. They need Client SDK 5. The " }
                { link(&addresses::runbook_hash(RUNBOOK), "full runbook") }
                { " also has the IAM policy and what to do if a step fails." }
            </p>
            <details open={is_open}>
                <summary>{ "Commands" }</summary>
                <RunbookCommands id={RUNBOOK} />
            </details>
        </section>
    }
}
