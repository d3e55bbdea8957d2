//! Renders a runbook's steps.

use yew::prelude::*;

use super::Sheet;
use crate::{
    runbook::{Entry, RunbookPart, RunbookStep},
    web::{
        elements::{group, marked_up, text_node},
        lesson::CopyableCode,
        ui::{Callout, Tone},
    },
};

pub(super) fn element_id(step: &RunbookStep) -> String {
    format!("runbook-{}", step.id)
}

pub(super) fn part_section(part: &RunbookPart, sheet: &Sheet) -> Html {
    let steps = |heading| {
        part.steps
            .iter()
            .map(move |step| step_section(step, heading, sheet))
    };
    match &part.title {
        Some(title) => html! {
            <section class="runbook-part">
                <h2>{ text_node(title) }</h2>
                { for steps("h3") }
            </section>
        },
        None => steps("h2").collect(),
    }
}

fn step_section(step: &RunbookStep, heading: &'static str, sheet: &Sheet) -> Html {
    let title = text_node(&format!("{}. {}", step.number, step.title));
    html! {
        <section class="card runbook-step" id={element_id(step)} tabindex="-1">
            { group(heading, "runbook-title", vec![sheet.checkbox(&step.id, title)]) }
            if let Some(caution) = step.caution() {
                <Callout tone={Tone::Warning} title="You can't undo this step.">
                    { paragraph(&caution) }
                </Callout>
            }
            { step.text.as_deref().map(paragraph) }
            { for step.secrets.iter().map(|secret| paragraph(&secret.instruction())) }
            { for step.entries.iter().map(|entry| entry_html(entry, sheet)) }
            { step.pass_condition().map(|text| note("Passes if", &text)) }
            { step.on_failure.as_ref().map(|text| note("If it fails", text)) }
            if let Some(href) = step.guide.clone() {
                <p class="runbook-guide">
                    <a {href} target="_blank" rel="noopener noreferrer">
                        { "AWS documentation" }
                        <span class="visually-hidden">{ format!(" for step {} (opens in a new tab)", step.number) }</span>
                    </a>
                </p>
            }
        </section>
    }
}

fn entry_html(entry: &Entry, sheet: &Sheet) -> Html {
    html! {
        <>
            { entry.instruction().as_deref().map(paragraph) }
            if let Entry::Variables(variables) = entry {
                <div class="runbook-fields no-print">
                    { for variables.iter().map(|variable| sheet.field(variable)) }
                </div>
            }
            if let Some(code) = sheet.code(entry) {
                <CopyableCode {code} />
            }
        </>
    }
}

fn note(label: &'static str, text: &str) -> Html {
    html! { <div class="runbook-note"><strong>{ label }</strong>{ paragraph(text) }</div> }
}

fn paragraph(text: &str) -> Html {
    html! { <p>{ marked_up(text) }</p> }
}
