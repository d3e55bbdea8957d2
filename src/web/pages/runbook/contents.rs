//! A runbook's table of contents, which also shows how far the reader has gotten.

use dojo_runbook::{RESUME_TITLE, RunbookPart, RunbookStep};
use yew::prelude::*;

use super::{Sheet, resume, step::element_id};
use crate::web::browser;

pub(super) fn render(sheet: &Sheet) -> Html {
    let runbook = &sheet.runbook;
    html! {
        <nav class="runbook-contents no-print" aria-label="Contents">
            <h2>{ "Contents" }</h2>
            <p class="help">{ progress(runbook.steps(), sheet) }{ " steps checked" }</p>
            { for runbook.parts.iter().map(|part| part_list(part, sheet)) }
            <button type="button" onclick={go_to(resume::ELEMENT_ID.to_owned())}>{ RESUME_TITLE }</button>
        </nav>
    }
}

fn progress<'a>(steps: impl Iterator<Item = &'a RunbookStep>, sheet: &Sheet) -> String {
    let marks: Vec<_> = steps.map(|step| sheet.is_checked(&step.id)).collect();
    format!(
        "{} of {}",
        marks.iter().filter(|mark| **mark).count(),
        marks.len()
    )
}

fn part_list(part: &RunbookPart, sheet: &Sheet) -> Html {
    let list = html! { <ol>{ for part.steps.iter().map(|step| item(step, sheet)) }</ol> };
    match &part.title {
        Some(title) => html! {
            <details>
                <summary>{ title }{ " " }<small>{ progress(part.steps.iter(), sheet) }</small></summary>
                { list }
            </details>
        },
        None => list,
    }
}

/// Handles a button that stands in for a link, because the URL's fragment selects the page.
fn go_to(id: String) -> Callback<MouseEvent> {
    Callback::from(move |_| {
        browser::focus(&id);
        browser::scroll_into_view(&id);
    })
}

fn item(step: &RunbookStep, sheet: &Sheet) -> Html {
    html! {
        <li>
            <button type="button" onclick={go_to(element_id(step))}>
                { format!("{}. {}", step.number, step.title) }
                if sheet.needs_another_look(step) {
                    { " (needs another look)" }
                } else if sheet.is_checked(&step.id) {
                    <span role="img" aria-label="checked">{ " ✓" }</span>
                }
            </button>
        </li>
    }
}
