//! The rehearsal's totals, verdict, and downloads.

use std::rc::Rc;

use dojo_classroom::exchange_file::file_stem;
use dojo_rehearsal::{Finding, Report, Section, Source, Status, Verdict};
use dojo_world::Preset;
use yew::prelude::*;

use super::{Handle, NEXT_ACTION, Run, Session};
use crate::web::{
    browser,
    elements::{marked_up, text_element},
    lesson::system_name,
    ui::{Badge, Button, Callout, Dialog, Tone, Variant, open_dialog},
};

const DIALOG_ID: &str = "rehearse-report";

pub(super) const fn tone(status: Status) -> Tone {
    match status {
        Status::Ran => Tone::Success,
        Status::Failed => Tone::Danger,
        Status::NotSimulated | Status::Inconclusive => Tone::Warning,
        Status::ToDo | Status::Manual | Status::Skipped => Tone::Neutral,
    }
}

pub(super) fn totals(report: &Report, is_busy: bool) -> Html {
    let badges = report
        .total_labels()
        .map(|(status, label)| html! { <Badge {label} tone={tone(status)} /> });
    html! {
        <p class="row rehearse-totals">
            <>{ for badges }</>
            if is_busy {
                <Badge label="Running…" tone={Tone::Info} />
            }
        </p>
    }
}

pub(super) fn finding_callout(finding: &Finding) -> Html {
    let title = format!("Line {}: {}", finding.line, finding.status.label());
    html! {
        <Callout tone={tone(finding.status)} {title}>
            <p>{ marked_up(&finding.explanation) }</p>
            if !finding.output.is_empty() {
                { text_element("pre", "rehearse-output", &finding.output) }
            }
        </Callout>
    }
}

fn verdict_callout(report: &Report) -> Html {
    let (verdict, text) = report.verdict();
    let tone = match verdict {
        Verdict::Succeeded if report.new_harm().is_empty() => Tone::Success,
        Verdict::Succeeded | Verdict::Inconclusive => Tone::Warning,
        Verdict::Failed => Tone::Danger,
    };
    html! { <Callout {tone}><p>{ marked_up(&text) }</p></Callout> }
}

/// Renders the verdict once every step is finished.
pub(super) fn conclusion(handle: &Handle, report: &Report, selected: usize) -> Html {
    let checks = report.unaccepted_checks();
    let accept = (!checks.is_empty()).then(|| {
        let handle = handle.clone();
        let onclick = move |_| {
            handle.change(Run::Nothing, |session| {
                session.accepted.extend(&checks);
                Ok(())
            });
        };
        html! { <Button label="Accept" name="Accept these problems" {onclick} /> }
    });
    let id = (selected >= report.steps.len()).then_some(AttrValue::from(NEXT_ACTION));
    let variant = if id.is_some() {
        Variant::Primary
    } else {
        Variant::Secondary
    };
    html! {
        if !report.totals.contains_key(&Status::ToDo) {
            <div class="form rehearse-conclusion">
                { verdict_callout(report) }
                <p class="row">
                    <Button {id} {variant} label="Open the report" onclick={|_| open_dialog(DIALOG_ID)} />
                    { accept }
                </p>
            </div>
        }
    }
}

pub(super) fn dialog(session: &Rc<Session>, report: &Report, is_busy: bool) -> Html {
    let download = |write: fn(&Session)| {
        let session = Rc::clone(session);
        Callback::from(move |_| write(&session))
    };
    let (label, on_corrected) = if session.rehearsal.source() == Source::Runbook {
        ("Download corrected runbook", download(download_runbook))
    } else {
        ("Download corrected script", download(download_script))
    };
    let actions = html! { <Button label="Close" onclick={|_| browser::close_dialog(DIALOG_ID)} /> };
    html! {
        <>
            <Button label="Report" onclick={|_| open_dialog(DIALOG_ID)} />
            <Dialog id={DIALOG_ID} title="Rehearsal report" {actions}>
                <div class="form">
                    { verdict_callout(report) }
                    <p class="row">
                        <Button label="Download report" variant={Variant::Primary} onclick={download(download_report)} />
                        <Button {label} onclick={on_corrected} />
                    </p>
                    if !is_busy {
                        { for report.sections().iter().map(section) }
                    }
                </div>
            </Dialog>
        </>
    }
}

fn markdown_name(session: &Session, suffix: &str) -> String {
    let stem = file_stem(session.name.trim_end_matches(".md"));
    format!("{stem}-{suffix}.md")
}

fn download_report(session: &Session) {
    let preset = session
        .choices()
        .preset()
        .map_or("Inferred from the commands", Preset::title);
    let system = system_name(session.rehearsal.starting_world().instance.flavour);
    let start = format!("{} ({system})", session.state.as_deref().unwrap_or(preset));
    let text = session.report().to_markdown(&session.name, &start);
    browser::download(&markdown_name(session, "report"), &text);
}

fn download_runbook(session: &Session) {
    let text = session.rehearsal.corrected_markdown();
    browser::download(&markdown_name(session, "corrected"), &text);
}

fn download_script(session: &Session) {
    // Pasted text is named as if it were Markdown.
    let name = match session.name.strip_suffix(".md") {
        Some(stem) if session.rehearsal.source() == Source::BashScript => format!("{stem}.sh"),
        Some(stem) => format!("{stem}.txt"),
        None => session.name.clone(),
    };
    browser::download_with_exact_name(&name, &session.rehearsal.corrected_markdown());
}

fn section(section: &Section) -> Html {
    let items = section.items.iter().map(|item| {
        html! {
            <>
                { text_element("dt", "muted", &item.label) }
                <dd>
                    if !item.command.is_empty() {
                        { text_element("pre", "command", &item.command) }
                    }
                    if !item.output.is_empty() {
                        { text_element("pre", "rehearse-output muted", &item.output) }
                    }
                    <p>{ marked_up(&item.text) }</p>
                </dd>
            </>
        }
    });
    html! { <><h3>{ section.title }</h3><dl class="report-items">{ for items }</dl></> }
}
