//! The top of the report, which is also its first printed page.

use std::rc::Rc;

use dojo_view::report::{NO_FINDINGS, Problem, Report};
use yew::prelude::*;

use super::{
    files,
    model::{self, Checked},
    next_steps,
    report::{finding_id, section_id},
};
use crate::web::{
    addresses, browser,
    elements::{description_list, list, marked_up, text_element, text_node},
    panel::status_tone,
    ui::{Badge, Button, Variant},
};

/// `remove` is the control that removes everything.
pub(super) fn render(checked: &Rc<Checked>, remove: Html) -> Html {
    let report = &checked.report;
    let totals = (report.totals.iter()).map(
        |(status, label)| html! { <Badge label={label.clone()} tone={status_tone(*status)} /> },
    );
    let remarks = report.remarks.iter().map(|it| text_element("p", "", it));
    html! {
        <header class="check-summary">
            <h1 id="check-report-title">{ &report.title }</h1>
            <div class="row no-print">{ actions(checked) }{ remove }</div>
            <div class="card check-identity">{ description_list(&report.identity) }<>{ for remarks }</></div>
            <section class="card">
                <h2 class="card-title">{ "Summary" }</h2>
                <p class="row">{ format!("{} checks:", report.check_count) }<>{ for totals }</></p>
                { findings(report) }
                if report.open_sections().next().is_some() {
                    <p class="row">
                        { "Also read:" }
                        for title in report.open_sections() {
                            { jump(section_id(title), text_node(title)) }
                        }
                    </p>
                }
            </section>
        </header>
    }
}

fn actions(checked: &Rc<Checked>) -> Html {
    let download = |name: &'static str, extension: &'static str, text: fn(&Report) -> String| {
        let checked = Rc::clone(checked);
        move |_| {
            let name = format!("{name}-{}.{extension}", checked.report.file_stem);
            browser::download(&name, &text(&checked.report));
        }
    };
    html! {
        <>
            <Button
                label="Download Markdown"
                variant={Variant::Primary}
                onclick={download("review", "md", Report::markdown)}
            />
            <Button label="Download keys as CSV" onclick={download("keys", "csv", Report::keys_csv)} />
            <Button label="Print" onclick={|_| browser::print()} />
            <Button label="Try fixes on a copy" onclick={|_| browser::focus(next_steps::ID)} />
            if checked.world.is_sample_copy() {
                <Button label="Check your own cluster" onclick={|_| model::remove_all()} />
            } else {
                <Button label="Add files" onclick={|_| browser::focus(files::ID)} />
            }
        </>
    }
}

fn findings(report: &Report) -> Html {
    let Some(first) = report.problems.first() else {
        return text_element("p", "", NO_FINDINGS);
    };
    let line = |(number, Problem { finding, .. }): (usize, &Problem)| {
        html! {
            <li>
                <span>{ number }{ "." }</span>
                <Badge label={finding.label()} tone={status_tone(finding.status)} />
                { jump(finding_id(number), marked_up(&finding.title)) }
            </li>
        }
    };
    html! {
        <>
            { list("ol", "check-lines", "Summary of findings", (1..).zip(&report.problems).map(line).collect()) }
            <p>
                <strong>{ "Start with 1. " }</strong>
                { marked_up(&format!("{} {}", first.risk, first.finding.fix)) }
            </p>
        </>
    }
}

/// Links to another part of the page. The URL's fragment is the route, so it mustn't change.
fn jump(id: String, label: Html) -> Html {
    let onclick = move |event: MouseEvent| {
        event.prevent_default();
        browser::focus_at_top(&id);
    };
    html! { <a href={addresses::CHECK} {onclick}>{ label }</a> }
}
