//! The report, as a document that prints well.

use std::rc::Rc;

use dojo_view::report::{
    BY_HAND_TITLE, NEEDS_DATA_TITLE, Problem, Question, Report, SCOPE, SCRIPT_NOTES_TITLE,
};
use dojo_world::review::check_label;
use yew::prelude::*;

use super::{
    model::Checked,
    summary,
    table::{BATCH, ReportTable},
};
use crate::web::{
    elements::{list, marked_up},
    panel::FindingRow,
};

pub(super) const ID: &str = "check-report";

pub(super) fn finding_id(number: usize) -> String {
    format!("check-finding-{number}")
}

pub(super) fn section_id(title: &str) -> String {
    format!("check-{}", title.to_lowercase().replace([' ', '\''], "-"))
}

/// `remove` is the control that removes everything.
pub(super) fn render(checked: &Rc<Checked>, remove: Html) -> Html {
    let report = &checked.report;
    let notes = (report.script_notes.iter()).map(|note| html! { <li>{ marked_up(note) }</li> });
    let tables = (0..report.tables.len())
        .map(|index| html! { <ReportTable checked={Rc::clone(checked)} index={Some(index)} /> });
    html! {
        <article id={ID} class="check-report" tabindex="-1" aria-labelledby="check-report-title">
            { summary::render(checked, remove) }
            { findings(report) }
            { section(NEEDS_DATA_TITLE, "", report.needs_data.iter().map(missing).collect()) }
            { section(SCRIPT_NOTES_TITLE, "", notes.collect()) }
            { section(BY_HAND_TITLE, "check-by-hand", report.by_hand.iter().map(by_hand).collect()) }
            <ReportTable checked={Rc::clone(checked)} index={None} />
            <>{ for tables }</>
            <p class="muted">{ SCOPE }</p>
        </article>
    }
}

fn findings(report: &Report) -> Html {
    let row = |(number, problem): (usize, &Problem)| {
        let Problem { check, keys, .. } = problem;
        let rest = match keys.len().saturating_sub(BATCH) {
            0 => String::new(),
            count => format!(", and {count} more that are in the downloads"),
        };
        FindingRow {
            check: *check,
            finding: &problem.finding,
            id: Some(finding_id(number)),
            heading: Some(format!("{number}. {}", check_label(*check))),
            risk: problem.risk.clone(),
            keys: keys[..keys.len().min(BATCH)].join(", ") + &rest,
            evidence: problem.evidence.clone(),
        }
        .render()
    };
    html! {
        if !report.problems.is_empty() {
            <section class="card review">
                <h2 class="card-title">{ "Findings" }</h2>
                { list("ul", "findings", "Findings", (1..).zip(&report.problems).map(row).collect()) }
            </section>
        }
    }
}

fn section(title: &'static str, class: &'static str, items: Vec<Html>) -> Html {
    html! {
        if !items.is_empty() {
            <section id={section_id(title)} class="card" tabindex="-1">
                <h2 class="card-title">{ title }</h2>
                <ul class={classes!("bullet-list", class)}>{ for items }</ul>
            </section>
        }
    }
}

fn missing(question: &Question) -> Html {
    html! {
        <li>
            <strong>{ marked_up(&question.reason) }{ ". " }</strong>
            { marked_up(&question.advice) }
            <span class="muted">{ format!(" Affects: {}.", question.checks.join(", ")) }</span>
        </li>
    }
}

fn by_hand(question: &Question) -> Html {
    html! {
        <li><strong>{ question.checks.join(", ") }{ ": " }</strong>{ marked_up(&question.advice) }</li>
    }
}
