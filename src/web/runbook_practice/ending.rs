//! The end of a practice run: whether the job was done, a surprise's debrief, what changed, and the
//! readiness review.

use dojo_cluster::cloud::ClusterState;
use dojo_lab::{Input, course::practice::has_surprises};
use dojo_rehearsal::changes_between;
use dojo_runbook::{
    Runbook, RunbookStep,
    practice::{self, Debrief, Missing, Outcome},
};
use dojo_world::{World, review::Review};
use yew::prelude::*;

use crate::web::{
    addresses,
    effects::then_focus,
    elements::{button, link_button, marked_up},
    lesson::STEP_FOCUS_TARGETS,
    pages::runbook::SurpriseButton,
    panel::review_report,
    state::{Action, LabHandle},
    ui::{Button, Icon, Variant},
};

#[derive(PartialEq, Properties)]
pub(super) struct EndingProps {
    pub handle: LabHandle,
    pub runbook: Runbook,
}

#[function_component]
pub(super) fn Ending(EndingProps { handle, runbook }: &EndingProps) -> Html {
    let lab = handle.model().lab();
    let missing = practice::first_missing(runbook, lab);
    let debrief = practice::debrief(runbook, lab);
    let outcome = match (&debrief, &missing) {
        (Some(debrief), _) => debrief.outcome,
        (None, Some(_)) => Outcome::Unfinished,
        (None, None) => Outcome::Finished,
    };
    let (heading, body) = match &debrief {
        Some(it) => (
            it.heading,
            after_surprise(handle, runbook, it, missing.as_ref()),
        ),
        None => (
            outcome.heading(),
            after_practice(handle, runbook, missing.as_ref()),
        ),
    };
    let (icon, class) = match outcome {
        Outcome::Finished | Outcome::Recovered | Outcome::RightlyStopped => {
            (Icon::CheckCircle, None)
        }
        Outcome::Unfinished | Outcome::StoppedNeedlessly | Outcome::Missed => {
            (Icon::Warning, Some("fell-short"))
        }
    };
    html! {
        <section class={classes!("lesson-summary", class)}>
            <h2 id="lesson-result-title" class="spoken" tabindex="-1">
                { icon.render() }{ heading }
            </h2>
            { body }
        </section>
    }
}

fn after_practice(handle: &LabHandle, runbook: &Runbook, missing: Option<&Missing>) -> Html {
    let world = handle.model().lab().world();
    let hash = addresses::runbook_hash(&runbook.id);
    let on_retry = then_focus(handle.on_click_input(Input::Reset), STEP_FOCUS_TARGETS);
    html! {
        <>
            if let Some(missing) = missing {
                <p class="spoken">{ describe(missing) }</p>
                <p class="row">
                    { go_back(handle, missing.step) }
                    { link_button(Variant::Secondary, &hash, "Open the runbook") }
                </p>
            } else {
                <p class="spoken">
                    { "On a real cluster, use the runbook with your own values and passwords." }
                </p>
                <p class="row">
                    { link_button(Variant::Primary, &hash, "Open the runbook") }
                    if has_surprises(&runbook.id) {
                        <SurpriseButton runbook={runbook.id.clone()} />
                    }
                    { button("Practice again", on_retry) }
                </p>
            }
            <Changes handle={handle.clone()} />
            if world.cluster.all().any(|it| it.state() == ClusterState::Active) {
                { review_report(&Review::of(world)) }
            } else {
                <p>{ "There's no active cluster to review." }</p>
            }
        </>
    }
}

fn after_surprise(
    handle: &LabHandle,
    runbook: &Runbook,
    debrief: &Debrief,
    missing: Option<&Missing>,
) -> Html {
    let section = |(heading, text): &(&str, String)| {
        html! { <div><h3>{ *heading }</h3><p>{ marked_up(text) }</p></div> }
    };
    let job = match (missing, debrief.outcome) {
        (Some(_), Outcome::RightlyStopped) => html! { "The job isn't done, and it shouldn't be." },
        (Some(missing), Outcome::Unfinished) => describe(missing),
        (Some(missing), _) => marked_up(&format!("The job isn't done. {}", missing.text)),
        (None, Outcome::Finished) => {
            html! { "The lab has everything that these steps should leave." }
        }
        (None, Outcome::Missed) => {
            html! { "You reached the end, but the problem wasn't handled safely." }
        }
        (None, _) => html! { "The job is done." },
    };
    let variant = match debrief.turning_point {
        Some(_) => Variant::Secondary,
        None => Variant::Primary,
    };
    html! {
        <>
            <p class="spoken">{ job }</p>
            <div class="debrief spoken">{ for debrief.sections.iter().map(section) }</div>
            <p class="row step-decision">
                { debrief.turning_point.map(|step| go_back(handle, step)) }
                <SurpriseButton runbook={runbook.id.clone()} label="Try another surprise" {variant} />
            </p>
        </>
    }
}

fn describe(Missing { step, text, .. }: &Missing) -> Html {
    marked_up(&format!(
        "{text} See step {}, \"{}.\"",
        step.number, step.title
    ))
}

/// Undoes everything since `step`. A reload keeps only the latest commands, so it may have to start
/// over instead.
fn go_back(handle: &LabHandle, step: &RunbookStep) -> Html {
    let undos = handle.model().lab().undos_to(&step.id);
    let (label, action) = match undos.and_then(|count| i32::try_from(count).ok()) {
        Some(count) => (
            format!("Go back to step {}", step.number),
            Action::UndoRedo(-count),
        ),
        None => ("Try this one again".to_owned(), Action::Input(Input::Reset)),
    };
    let onclick = then_focus(handle.on_click(action), STEP_FOCUS_TARGETS);
    html! { <Button {label} icon={Icon::Undo} variant={Variant::Primary} {onclick} /> }
}

#[derive(PartialEq, Properties)]
struct ChangesProps {
    handle: LabHandle,
}

#[function_component]
fn Changes(ChangesProps { handle }: &ChangesProps) -> Html {
    let lab = handle.model().lab();
    let start = use_memo((), |()| lab.starting_world());
    changes(&start, lab.world())
}

fn changes(before: &World, after: &World) -> Html {
    let changes = changes_between(before, after);
    let item = |(sign, text): &(&str, String)| {
        let verb = match *sign {
            "+" => "Added",
            "-" => "Removed",
            _ => "Changed",
        };
        html! { <li>{ marked_up(&format!("{verb} {text}")) }</li> }
    };
    html! {
        <div class="prose practice-changes">
            <h3>{ "What changed" }</h3>
            if changes.is_empty() {
                <p>{ "The clusters, users, and keys are as they were at the start." }</p>
            } else {
                <ul>{ for changes.iter().map(item) }</ul>
            }
        </div>
    }
}
