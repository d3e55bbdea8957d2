//! A runbook, which the reader can follow on screen, print, or download as Markdown.

mod conflict;
mod contents;
mod draft;
mod removed;
pub(crate) mod resume;
mod sheet;
pub(crate) mod step;
mod surprise;

use std::rc::Rc;

use gloo::events::EventListener;
use yew::prelude::*;

pub(crate) use self::surprise::{SurpriseButton, SurpriseOffer};
use dojo_lab::course::{Exercise, practice::has_surprises};
use dojo_runbook::{CHECK_RUNBOOK, IAM_POLICY_NOTICE, RESUME_TITLE, Runbook, SIGN_OFF};

use self::{draft::Draft, sheet::Sheet};
use super::not_found;
use crate::web::{
    addresses, browser,
    elements::{button, group, link_button, marked_up, page, page_header},
    lesson::CopyableCode,
    storage::{ClusterCopy, RunbookRecord},
    ui::{Button, Callout, Dialog, Tone, Variant, open_dialog},
};

const LEAD: &str = "Every command in order, with a pass condition for each check. The values that \
    you fill in and the boxes that you check stay in this browser.";

const CLEAR_DIALOG: &str = "clear-runbook";

/// Renders the runbook for the built-in lesson or course `id`.
pub(crate) fn runbook(id: &str) -> Html {
    match Runbook::find(id) {
        Some(runbook) => html! { <RunbookPage key={id} runbook={Rc::new(runbook)} /> },
        None => not_found(&browser::hash()),
    }
}

#[derive(PartialEq, Properties)]
struct RunbookPageProps {
    runbook: Rc<Runbook>,
}

#[function_component]
fn RunbookPage(RunbookPageProps { runbook }: &RunbookPageProps) -> Html {
    let draft = use_mut_ref(|| Draft::open(Rc::clone(runbook)));
    let rerender = use_force_update();
    let sheet = Sheet::new(Rc::clone(runbook), draft, rerender.clone());
    use_effect_with((), {
        let sheet = sheet.clone();
        move |()| {
            let listener = ClusterCopy::on_removal(move || {
                if sheet.runbook.id == CHECK_RUNBOOK {
                    RunbookRecord::remove(CHECK_RUNBOOK);
                    sheet.update(|draft| *draft = Draft::open(Rc::clone(&sheet.runbook)));
                }
            });
            move || drop(listener)
        }
    });
    use_effect_with((), move |()| {
        let listener = web_sys::window()
            .map(|window| EventListener::new(&window, "storage", move |_| rerender.force_update()));
        move || drop(listener)
    });

    let prerequisites = runbook.prerequisites.iter().map(|item| {
        html! { <li>{ sheet.checkbox(&item.id, marked_up(&item.text)) }</li> }
    });
    let sign_off = SIGN_OFF.map(|label| {
        html! { <div class="handwritten"><span>{ label }</span><span class="rule" /></div> }
    });

    let body = html! {
        <div class="runbook-layout">
            { contents::render(&sheet) }
            <div class="runbook-body">
                <Callout tone={Tone::Info}><p>{ runbook.notice() }</p></Callout>
                <section>
                    <h2>{ "Before you start" }</h2>
                    <p>{ runbook.practice_advice() }</p>
                    <p>{ runbook.conventions() }</p>
                    <ul class="checklist" role="list">{ for prerequisites }</ul>
                    if let Some(code) = runbook.iam_policy {
                        <p>{ IAM_POLICY_NOTICE }</p>
                        <CopyableCode {code} />
                    }
                </section>
                <>{ for runbook.parts.iter().map(|part| step::part_section(part, &sheet)) }</>
                { check_link(&runbook.id) }
                { resume_section(&sheet) }
                <section>
                    <h2>{ "Sign-off" }</h2>
                    <div class="sign-off">{ for sign_off }</div>
                </section>
                { related_runbooks(&runbook.id) }
            </div>
        </div>
    };
    let warning = html! {
        if let Some(warning) = &runbook.warning {
            <Callout tone={Tone::Warning}><p>{ marked_up(warning) }</p></Callout>
        }
    };
    let header = page_header(&format!("Runbook: {}", runbook.title), LEAD);
    page(
        "runbook page-wide",
        vec![
            header,
            conflict::render(&sheet).unwrap_or_default(),
            changed_steps(&sheet).unwrap_or_default(),
            removed::render(&sheet).unwrap_or_default(),
            warning,
            actions(&sheet),
            body,
            clear_dialog(&sheet),
        ],
    )
}

fn changed_steps(sheet: &Sheet) -> Option<Html> {
    let numbers: Vec<_> = (sheet.runbook.steps())
        .filter(|step| sheet.needs_another_look(step))
        .map(|step| step.number.to_string())
        .collect();
    (!numbers.is_empty()).then(|| {
        html! {
            <Callout tone={Tone::Warning} title="Steps or values have changed">
                <p>{ format!("Your check marks are still here, but these steps need another look: {}.", numbers.join(", ")) }</p>
            </Callout>
        }
    })
}

fn actions(sheet: &Sheet) -> Html {
    let id = &sheet.runbook.id;
    let practice = addresses::practice_hash(id);
    let file_name = format!("runbook-{id}.md");
    let surprise = html! {
        if has_surprises(id) {
            <SurpriseButton runbook={id.clone()} />
        }
    };
    let sheet = sheet.clone();
    let on_download = Callback::from(move |_| {
        let markdown =
            sheet
                .runbook
                .to_markdown(sheet.values(), &|key| sheet.is_checked(key), &|step| {
                    sheet.needs_another_look(step)
                });
        browser::download(&file_name, &markdown);
    });
    let buttons = vec![
        link_button(Variant::Primary, &practice, "Practice in the lab"),
        surprise,
        button("Print", Callback::from(|_| browser::print())),
        button("Download Markdown", on_download),
        button(
            "Clear runbook",
            Callback::from(|_| open_dialog(CLEAR_DIALOG)),
        ),
        link_button(Variant::Quiet, addresses::WORKSHEET, "Password worksheet"),
    ];
    group("p", "row", buttons)
}

fn clear_dialog(sheet: &Sheet) -> Html {
    let sheet = sheet.clone();
    let on_clear = move |_| {
        sheet.update(|draft| draft.replace(RunbookRecord::default()));
        browser::close_dialog(CLEAR_DIALOG);
    };
    let actions = html! {
        <>
            <Button label="Cancel" onclick={|_| browser::close_dialog(CLEAR_DIALOG)} />
            <Button label="Clear" variant={Variant::Primary} onclick={on_clear} />
        </>
    };
    html! {
        <Dialog id={CLEAR_DIALOG} title="Clear this runbook?" {actions}>
            <p>{ "This removes your values and check marks. To keep a record, download or print the runbook first." }</p>
        </Dialog>
    }
}

fn resume_section(sheet: &Sheet) -> Html {
    let code = sheet.code(&sheet.runbook.resume_block());
    let block = code.map(|code| html! { <CopyableCode {code} /> });
    html! {
        <section id={resume::ELEMENT_ID} class="runbook-resume" tabindex="-1">
            <h2>{ RESUME_TITLE }</h2>
            { resume::instructions(&sheet.runbook, block) }
        </section>
    }
}

/// Follows a runbook that leaves the reader with an active cluster, or with the files to check one.
fn check_link(id: &str) -> Option<Html> {
    let applies = matches!(id, "build-a-cluster" | "review-cluster") || id.starts_with("activate-");
    applies.then(|| {
        html! {
            <section class="no-print">
                <h2>{ "Check the result" }</h2>
                <p>
                    { "To see whether your cluster is ready for production, go to " }
                    <a href={addresses::CHECK}>{ "Check a cluster" }</a>
                    { ". It needs Client SDK 5." }
                </p>
            </section>
        }
    })
}

fn related_runbooks(id: &str) -> Option<Html> {
    let related: &[&str] = match id {
        "build-a-cluster" => &["back-up-and-restore", "tear-down"],
        "activate-linux" => &["activate-cloudhsm-cli-linux"],
        "activate-windows" => &["activate-cloudhsm-cli-windows"],
        _ => return None,
    };
    let links = related.iter().filter_map(|id| {
        let title = Exercise::find(id)?.title();
        Some(html! { <li><a href={addresses::runbook_hash(id)}>{ title }</a></li> })
    });
    Some(html! {
        <section class="no-print">
            <h2>{ "Related runbooks" }</h2>
            <ul>{ for links }</ul>
        </section>
    })
}
