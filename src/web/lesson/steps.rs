//! The list of a lesson's steps. The learner can expand a completed step to read it again.

use dojo_lab::course::StepState;
use dojo_lesson::Step;
use web_sys::Element;
use yew::prelude::*;

use super::prose::lesson_prose;
use crate::web::{
    elements::{group, list, text_element, text_node},
    state::LabHandle,
    ui::{Badge, Callout, Tone},
};

/// The ID of the step list's heading, which "All steps" scrolls to.
pub(crate) const STEP_LIST_ID: &str = "all-steps";

/// The IDs of the elements to focus after the current step changes: the new step's title, or the
/// summary's if no steps are left.
pub(crate) const STEP_FOCUS_TARGETS: [&str; 2] = ["current-step-title", "lesson-result-title"];

/// Renders a step's instructions for the list.
#[derive(Clone, Copy)]
pub(crate) struct StepBody {
    pub render: fn(&LabHandle, &Step) -> Html,
    /// Whether the learner can also read a step that they haven't completed.
    pub is_always_available: bool,
}

/// A list keeps the same renderer for as long as it's shown.
impl PartialEq for StepBody {
    fn eq(&self, other: &Self) -> bool {
        self.is_always_available == other.is_always_available
    }
}

pub(crate) fn step_list(handle: &LabHandle) -> Html {
    let body = StepBody {
        render: |handle, step| {
            html! { <>{ step_instructions(handle, step) }{ explanation(handle, step) }</> }
        },
        is_always_available: false,
    };
    step_list_with(handle, body)
}

pub(crate) fn step_list_with(handle: &LabHandle, body: StepBody) -> Html {
    let steps = handle.model().lab().credited_steps();
    let items = steps
        .into_iter()
        .map(|(step, state)| step_item(handle, step, state, body));
    html! {
        <>
            <h2 id={STEP_LIST_ID} class="eyebrow" tabindex="-1">{ "All steps" }</h2>
            { list("ol", "steps", "Steps", items.collect()) }
        </>
    }
}

/// Confirms the step that the learner just completed, and explains its output.
pub(crate) fn last_step_result(handle: &LabHandle) -> Html {
    let lab = handle.model().lab();
    // The summary already confirms the last step, and a step that took no commands, such as an
    // automatic connection, needs no confirmation.
    let is_obvious = lab.is_complete() || lab.tally().has_no_activity();
    dojo_view::last_completed_step(lab)
        .filter(|step| step.explanation.is_some() || !is_obvious)
        .map(|step| step_result(handle, step))
        .unwrap_or_default()
}

pub(super) fn step_result(handle: &LabHandle, step: &Step) -> Html {
    html! {
        <Callout tone={Tone::Success} class="step-result">
            if let Some(explanation) = explanation(handle, step) {
                <details open=true>
                    <summary>
                        { text_element("span", "callout-title", &done_title(step)) }
                        <span class="explain">{ " Explain" }</span>
                    </summary>
                    { explanation }
                </details>
            } else {
                { text_element("p", "callout-title", &done_title(step)) }
            }
        </Callout>
    }
}

/// Renders the instructions for steps that were completed ahead of time, which the learner would
/// otherwise miss.
pub(super) fn steps_completed_early(handle: &LabHandle) -> Html {
    let steps = handle.model().lab().steps_completed_early();
    steps
        .into_iter()
        .map(|step| {
            html! {
                <Callout tone={Tone::Success} class="completed-early" title={done_title(step)}>
                    { explanation(handle, step) }
                    <details>
                        <summary>{ dojo_view::COMPLETED_EARLY_HEADING }</summary>
                        { step_instructions(handle, step) }
                    </details>
                </Callout>
            }
        })
        .collect()
}

/// Renders the instructions for a step that the learner completed while a question was hiding it.
pub(super) fn unseen_step(handle: &LabHandle) -> Option<Html> {
    let step = dojo_view::last_completed_step(handle.model().lab())
        .filter(|step| handle.model().unseen_step() == Some(&step.id))?;
    Some(html! {
        <details class="completed-early">
            <summary>{ "Instructions for the step that you just completed" }</summary>
            { step_instructions(handle, step) }
        </details>
    })
}

fn done_title(step: &Step) -> String {
    format!("Done: {}", step.title)
}

pub(super) fn explanation(handle: &LabHandle, step: &Step) -> Option<Html> {
    Some(lesson_prose(handle, step.explanation.as_ref()?))
}

fn step_instructions(handle: &LabHandle, step: &Step) -> Html {
    html! {
        <>
            if let Some(reason) = &step.irreversible {
                <Callout tone={Tone::Warning} class="irreversible">
                    <p>{ text_node(reason) }</p>
                </Callout>
            }
            { lesson_prose(handle, &step.text) }
        </>
    }
}

fn step_item(handle: &LabHandle, step: &Step, state: StepState, body: StepBody) -> Html {
    let is_current = state == StepState::Current;
    let state_suffix = match state {
        StepState::Done => ", completed",
        StepState::Skipped => ", skipped",
        StepState::Todo | StepState::Current => "",
    };
    let state_label = text_element("span", "visually-hidden", state_suffix);
    let title = group(
        "span",
        "step-title",
        vec![text_node(&step.title), state_label],
    );

    let mut children = Vec::new();
    if state == StepState::Done || (body.is_always_available && !is_current) {
        children.push(html! {
            <ExpandableStep handle={handle.clone()} id={step.id.clone()} {title} {body} />
        });
    } else {
        children.push(title);
    }
    if step.optional {
        children.push(html! { <Badge label="Optional" /> });
    }
    if step.irreversible.is_some() && state != StepState::Done {
        children.push(html! { <Badge label="Can't be undone" tone={Tone::Warning} /> });
    }

    html! {
        <li
            key={&*step.id}
            data-step={step.id.clone()}
            data-state={state.name()}
            aria-current={is_current.then_some("step")}
        >
            { for children }
        </li>
    }
}

#[derive(Clone, PartialEq, Properties)]
struct ExpandableStepProps {
    handle: LabHandle,
    id: String,
    title: Html,
    body: StepBody,
}

/// Lessons can be long, so a step's instructions are rendered only while it's expanded.
#[function_component]
fn ExpandableStep(
    ExpandableStepProps {
        handle,
        id,
        title,
        body,
    }: &ExpandableStepProps,
) -> Html {
    let is_open = use_state_eq(|| false);
    let set_open = is_open.setter();
    let ontoggle = move |event: Event| {
        let details: Element = event.target_unchecked_into();
        set_open.set(details.has_attribute("open"));
    };

    let steps = handle.model().lab().steps();
    let open_step = steps
        .into_iter()
        .find(|(step, _)| *is_open && step.id == *id);
    let instructions = open_step.map(|(step, _)| (body.render)(handle, step));
    html! {
        <details {ontoggle}>
            <summary>{ title.clone() }</summary>
            { instructions }
        </details>
    }
}
