//! A runbook, which the learner can print or download as Markdown.

use yew::prelude::*;

use super::not_found;
use crate::{
    course::Lesson,
    host::Flavour,
    runbook::{NOTICE, Runbook, RunbookPart, RunbookStep, SIGN_OFF},
    web::{
        addresses, browser,
        elements::{
            button, group, link_button, marked_up, page, page_header, primary_button, text_element,
            text_node,
        },
        lesson::{block_html, list_item, plain_code},
        ui::{Callout, Tone, Variant},
    },
};

const LEAD: &str = "Every command in order, with the output to look for and what to do if a step \
    fails. Take it with you when you do this on a real cluster.";

pub fn runbook(lesson: &Lesson) -> Html {
    match Runbook::of(lesson) {
        Some(runbook) => {
            let practice = addresses::lesson_hash(&lesson.id);
            runbook_page(&runbook, &lesson.id, &practice, Html::default())
        }
        None => not_found(&browser::hash()),
    }
}

/// Renders `runbook`, followed by `related`. `id` is the lesson's or course's ID, and `practice` is
/// the URL where the reader can rehearse the procedure.
pub fn runbook_page(runbook: &Runbook, id: &str, practice: &str, related: Html) -> Html {
    let file_name = format!("runbook-{id}.md");
    let markdown = runbook.to_markdown();
    let on_download = Callback::from(move |_| browser::download(&file_name, &markdown));
    let buttons = vec![
        primary_button("Print", Callback::from(|_| browser::print())),
        button("Download Markdown", on_download),
        link_button(Variant::Quiet, addresses::WORKSHEET, "Password worksheet"),
        link_button(Variant::Quiet, practice, "Practice in the lab"),
    ];

    let prerequisites = runbook.prerequisites.iter().map(|item| list_item(item));
    let parts = runbook
        .parts
        .iter()
        .map(|part| part_section(part, runbook.flavour));
    let sign_off = SIGN_OFF.map(|label| {
        html! { <div class="handwritten"><span>{ label }</span><span class="rule" /></div> }
    });
    let contents = html! {
        <>
            <Callout tone={Tone::Info}><p>{ NOTICE }</p></Callout>
            <section>
                <h2>{ "Before you start" }</h2>
                <ul class="checklist" role="list">{ for prerequisites }</ul>
            </section>
            { for parts }
            <section>
                <h2>{ "Sign-off" }</h2>
                <div class="sign-off">{ for sign_off }</div>
            </section>
            { related }
        </>
    };
    let header = page_header(&format!("Runbook: {}", runbook.title), LEAD);
    page(
        "runbook",
        vec![header, group("p", "row", buttons), contents],
    )
}

fn part_section(part: &RunbookPart, flavour: Flavour) -> Html {
    let steps = |heading| {
        part.steps
            .iter()
            .map(move |step| step_section(step, heading, flavour))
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

fn step_section(step: &RunbookStep, heading: &'static str, flavour: Flavour) -> Html {
    let secrets = step
        .secrets
        .iter()
        .map(|secret| instruction(&secret.instruction()));
    let entries = step.entries.iter().flat_map(|entry| {
        let code = entry.code(flavour).map(|code| plain_code(&code));
        [entry.instruction().as_deref().map(instruction), code]
    });

    html! {
        <section class="card runbook-step">
            { text_element(heading, "runbook-title", &format!("{}. {}", step.number, step.title)) }
            if let Some(reason) = &step.irreversible {
                <Callout tone={Tone::Warning} title="You can't undo this step.">
                    <p>{ text_node(reason) }</p>
                </Callout>
            }
            { for secrets }
            { for entries.flatten() }
            if let Some(expected) = &step.expected {
                <div class="runbook-note">
                    <strong>{ "Look for" }</strong>
                    <p>{ text_element("code", "", expected) }</p>
                </div>
            }
            if let Some(advice) = &step.on_failure {
                <div class="runbook-note">
                    <strong>{ "If it fails" }</strong>
                    <div class="prose">{ for advice.0.iter().map(block_html) }</div>
                </div>
            }
        </section>
    }
}

fn instruction(text: &str) -> Html {
    html! { <p>{ marked_up(text) }</p> }
}
