//! The report, as a document that prints well.

use std::rc::Rc;

use dojo_view::report::{Problem, Question, Report, SCOPE, SCRIPT_NOTES_TITLE};
use yew::prelude::*;

use super::{
    files,
    model::{self, Checked},
    next_steps,
    table::{BATCH, ReportTable},
};
use crate::web::{
    browser,
    elements::{description_list, list, marked_up, text_element},
    panel::{finding_row, status_tone},
    ui::{Badge, Button, Callout, Tone, Variant},
};

pub(super) const ID: &str = "check-report";

pub(super) fn render(checked: &Rc<Checked>) -> Html {
    let report = &checked.report;
    let download = |name: &'static str, extension: &'static str, text: fn(&Report) -> String| {
        let checked = Rc::clone(checked);
        move |_| {
            let name = format!("{name}-{}.{extension}", checked.report.file_stem);
            browser::download(&name, &text(&checked.report));
        }
    };
    let totals = (report.totals.iter()).map(
        |(status, label)| html! { <Badge label={label.clone()} tone={status_tone(*status)} /> },
    );
    let remarks = report.remarks.iter().map(|it| text_element("p", "", it));
    let tables = (0..report.tables.len())
        .map(|index| html! { <ReportTable checked={Rc::clone(checked)} index={Some(index)} /> });
    html! {
        <article id={ID} class="check-report" tabindex="-1" aria-labelledby="check-report-title">
            if checked.is_sample {
                <Callout tone={Tone::Info} title="This is a sample">
                    <p>{ "It describes a simulated cluster that was given problems on purpose." }</p>
                    <p><Button label="Check your own cluster" onclick={|_| model::remove_all()} /></p>
                </Callout>
            }
            <header class="section-header">
                <h1 id="check-report-title">{ &report.title }</h1>
                <p class="row no-print">
                    if !checked.is_sample {
                        <Button label="Add files" onclick={|_| browser::focus(files::ID)} />
                    }
                    <Button label="Try fixes on a copy" onclick={|_| browser::focus(next_steps::ID)} />
                    <Button label="Print" onclick={|_| browser::print()} />
                    <Button
                        label="Download Markdown"
                        variant={Variant::Primary}
                        onclick={download("review", "md", Report::markdown)}
                    />
                </p>
            </header>
            <p class="row">{ for totals }</p>
            <div class="card">{ description_list(&report.identity) }<>{ for remarks }</></div>
            { findings(report) }
            { needs_data(report) }
            { by_hand(report) }
            <ReportTable checked={Rc::clone(checked)} index={None}>
                <Button label="Export CSV" onclick={download("keys", "csv", Report::keys_csv)} />
            </ReportTable>
            <>{ for tables }</>
            <p class="muted">{ SCOPE }</p>
        </article>
    }
}

fn findings(report: &Report) -> Html {
    let row = |Problem {
                   check,
                   finding,
                   keys,
               }: &Problem| {
        let rest = match keys.len().saturating_sub(BATCH) {
            0 => String::new(),
            count => format!(", and {count} more that are in the downloads"),
        };
        let names = keys[..keys.len().min(BATCH)].join(", ");
        let extra = html! {
            if !keys.is_empty() {
                <p class="muted">{ "Keys: " }{ marked_up(&(names + &rest)) }</p>
            }
        };
        finding_row(*check, finding, true, extra)
    };
    html! {
        <section class="card review">
            <h2 class="card-title">{ "Findings" }</h2>
            if report.problems.is_empty() {
                <p>{ "The checks that could be made found no problems." }</p>
            } else {
                { list("ul", "findings", "Findings", report.problems.iter().map(row).collect()) }
            }
        </section>
    }
}

fn question(question: &Question, text: &str) -> Html {
    html! { <li><strong>{ question.checks.join(", ") }{ ": " }</strong>{ marked_up(text) }</li> }
}

fn needs_data(report: &Report) -> Html {
    let items =
        (report.needs_data.iter()).map(|it| question(it, &format!("{}. {}", it.reason, it.advice)));
    let notes = (report.script_notes.iter()).map(|note| html! { <li>{ marked_up(note) }</li> });
    html! {
        <>
        if !report.needs_data.is_empty() {
            <section class="card">
                <h2 class="card-title">{ "Needs more data" }</h2>
                <ul class="bullet-list">{ for items }</ul>
            </section>
        }
        if !report.script_notes.is_empty() {
            <section class="card">
                <h2 class="card-title">{ SCRIPT_NOTES_TITLE }</h2>
                <ul class="bullet-list">{ for notes }</ul>
            </section>
        }
        </>
    }
}

fn by_hand(report: &Report) -> Html {
    let items = report.by_hand.iter().map(|it| question(it, &it.advice));
    html! {
        if !report.by_hand.is_empty() {
            <section class="card">
                <h2 class="card-title">{ "Check by hand" }</h2>
                <ul class="bullet-list check-by-hand">{ for items }</ul>
            </section>
        }
    }
}
