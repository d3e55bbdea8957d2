//! Renders a runbook's steps.

use dojo_runbook::{CHANGED_STEP, Entry, RunbookPart, RunbookStep};
use yew::prelude::*;

use super::Sheet;
use crate::web::{
    browser,
    elements::{group, marked_up, safe_text, text_node},
    lesson::CopyableCode,
    ui::{Button, Callout, Tone},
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
                if let Some(condition) = &part.condition {
                    <Callout tone={Tone::Info}><p><strong>{ condition }</strong></p></Callout>
                }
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
            { changed_notice(step, sheet) }
            { caution(step) }
            { instructions(step, sheet) }
            { outcomes(step) }
        </section>
    }
}

pub(super) fn instructions(step: &RunbookStep, sheet: &Sheet) -> Html {
    html! {
        <>
            { step.text.as_deref().map(paragraph) }
            { for step.secrets.iter().map(|secret| paragraph(&secret.instruction())) }
            { for step.entries.iter().map(|entry| entry_html(entry, sheet)) }
        </>
    }
}

fn changed_notice(step: &RunbookStep, sheet: &Sheet) -> Option<Html> {
    if !sheet.needs_another_look(step) {
        return None;
    }
    let replaced: Html = (sheet.replaced_values(step))
        .map(|(name, value)| {
            html! {
                <p>
                    { format!("When you checked it, {name} was ") }
                    <code translate="no">{ safe_text(value) }</code>{ "." }
                </p>
            }
        })
        .collect();
    let name = format!("Confirm step {}", step.number);
    let (id, element) = (step.id.clone(), element_id(step));
    let sheet = sheet.clone();
    let onclick = move |_| {
        sheet.update(|draft| draft.approve(&id));
        browser::focus(&element);
    };
    Some(html! {
        <Callout tone={Tone::Warning} class="runbook-changed" title="Needs another look">
            <p>{ CHANGED_STEP }</p>
            { replaced }
            <p class="no-print"><Button label="Confirm step" {name} {onclick} /></p>
        </Callout>
    })
}

pub(crate) fn caution(step: &RunbookStep) -> Option<Html> {
    let caution = step.caution()?;
    Some(html! {
        <Callout tone={Tone::Warning} title="You can't undo this step.">
            { paragraph(&caution) }
        </Callout>
    })
}

/// Renders the pass condition, what to do after a failure, and the link to AWS's page.
pub(crate) fn outcomes(step: &RunbookStep) -> Html {
    html! {
        <>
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
        </>
    }
}

fn entry_html(entry: &Entry, sheet: &Sheet) -> Html {
    html! {
        <>
            { entry.instruction(sheet.values()).as_deref().map(paragraph) }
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

pub(crate) fn paragraph(text: &str) -> Html {
    html! { <p>{ marked_up(text) }</p> }
}
