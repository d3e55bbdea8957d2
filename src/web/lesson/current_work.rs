//! What the learner is working on now: the previous step's result, and then the current step or the
//! ending.

use dojo_lab::course::StepState;
use dojo_lesson::Step;
use yew::prelude::*;

use super::{
    current_step::current_step,
    damage::damage_report,
    steps::{
        STEP_FOCUS_TARGETS, last_step_result, step_result, steps_completed_early, unseen_step,
    },
};
use crate::web::{
    deferred,
    effects::then_focus,
    state::{Action, LabHandle},
    ui::{Button, Callout, Icon, Tone, Variant},
};

/// Renders the current work. `connect` is the shortcut that connects to the client instance.
pub(super) fn current_work(handle: &LabHandle, connect: Html) -> Html {
    let has_ending = deferred::learner_pages().is_some();
    html! { <CurrentWork handle={handle.clone()} {connect} {has_ending} /> }
}

#[derive(PartialEq, Properties)]
struct CurrentWorkProps {
    handle: LabHandle,
    connect: Html,
    /// Causes a render when the ending's code has loaded.
    has_ending: bool,
}

#[function_component]
fn CurrentWork(
    CurrentWorkProps {
        handle, connect, ..
    }: &CurrentWorkProps,
) -> Html {
    let lab = handle.model().lab();
    let offered = dojo_view::offered_step(lab);
    let last_offered = use_mut_ref(|| None);
    if !lab.is_complete() {
        last_offered.take();
    } else if let Some(step) = offered {
        last_offered.replace(Some(step.id.clone()));
    }

    // An offered step is the latest to be completed, even if it isn't last in the lesson.
    let completed_offer = lab.steps().into_iter().find(|(step, state)| {
        *state == StepState::Done && last_offered.borrow().as_ref() == Some(&step.id)
    });
    let previous = match completed_offer {
        Some((step, _)) => step_result(handle, step),
        None => last_step_result(handle),
    };
    let pages = deferred::learner_pages();
    let is_hidden = pages.is_some() && handle.model().hides_step();
    let on_accept = handle.on_click(Action::AcceptOffer);
    let offer = (handle.model().offered_step()).map(|step| offer(step, on_accept));
    html! {
        <>
            { unseen_step(handle) }
            if let Some(pages) = pages {
                { (pages.ask_before)(handle, previous) }
            } else {
                { previous }
            }
            if !is_hidden {
                { steps_completed_early(handle) }
                <span id="step-start" />
                if offer.is_none() {
                    { current_step(handle, connect.clone()) }
                }
                <div id="lesson-result" role="group" aria-label="Lesson result">
                    if lab.is_complete() {
                        { result(handle, offer) }
                    }
                </div>
            }
        </>
    }
}

fn offer(step: &Step, on_accept: Callback<MouseEvent>) -> Html {
    html! {
        <Callout tone={Tone::Info} class="offered-step">
            <p class="spoken">
                { dojo_view::OPTIONAL_STEP_OFFER }{ " " }
                <Button
                    label={step.title.clone()}
                    variant={Variant::Quiet}
                    onclick={then_focus(on_accept, STEP_FOCUS_TARGETS)}
                />
            </p>
        </Callout>
    }
}

fn result(handle: &LabHandle, offer: Option<Html>) -> Html {
    let lab = handle.model().lab();
    let (icon, tone) = if lab.announced_damage().is_empty() {
        (Icon::CheckCircle, None)
    } else {
        (Icon::Warning, Some("damaged"))
    };
    html! {
        <section class="lesson-summary">
            <h2 id="lesson-result-title" class={classes!("spoken", tone)} tabindex="-1">
                { icon.render() }{ dojo_view::completion_heading(lab) }
            </h2>
            { offer }
            // An exam's takeaways could give away answers to others who are still taking it.
            if lab.is_exam() {
                <p class="spoken">{ "Choose \"Submit\" to see your result." }</p>
            } else {
                { damage_report(handle) }
                if let Some(pages) = deferred::learner_pages() {
                    { (pages.ending)(handle) }
                } else {
                    <p class="help">{ "The summary will appear when the rest of the app has loaded." }</p>
                }
            }
        </section>
    }
}
