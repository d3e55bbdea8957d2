//! What the learner is working on now: the previous step's result, and then the current step or the
//! ending.

use dojo_lab::course::StepState;
use dojo_lesson::Step;
use yew::prelude::*;

use super::{
    current_step::current_step,
    damage::damage_report,
    steps::{STEP_FOCUS_TARGETS, last_step_result, step_result, steps_completed_early},
};
use crate::web::{
    deferred,
    effects::{reveal_current_step, then_focus},
    state::LabHandle,
    ui::{Button, Callout, Icon, Tone, Variant},
};

/// Renders the current work, unless a question has to come first. `connect` is the shortcut that
/// connects to the client instance.
pub(super) fn current_work(handle: &LabHandle, connect: Html) -> Html {
    let pages = deferred::learner_pages();
    let work =
        html! { <CurrentWork handle={handle.clone()} {connect} has_ending={pages.is_some()} /> };
    match pages {
        Some(pages) => (pages.ask_before)(handle, work),
        None => work,
    }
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
    let is_accepted = use_state_eq(|| false);
    let last_offered = use_mut_ref(|| None);
    if !lab.is_complete() {
        is_accepted.set(false);
        last_offered.take();
    } else if let Some(step) = offered {
        last_offered.replace(Some(step.id.clone()));
    }

    // An offered step is the latest to be completed, even if it isn't last in the lesson.
    let completed_offer = lab.steps().into_iter().find(|(step, state)| {
        *state == StepState::Done && last_offered.borrow().as_ref() == Some(&step.id)
    });
    let set_accepted = is_accepted.setter();
    let on_accept = Callback::from(move |_| {
        set_accepted.set(true);
        reveal_current_step();
    });
    let offer = offered
        .filter(|_| !*is_accepted)
        .map(|step| offer(step, on_accept));
    html! {
        <>
            if let Some((step, _)) = completed_offer {
                { step_result(handle, step) }
            } else {
                { last_step_result(handle) }
            }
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
