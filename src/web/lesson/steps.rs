//! The list of a lesson's steps. The learner can expand a completed step to read it again.

use web_sys::Element;
use yew::prelude::*;

use super::prose::lesson_prose;
use crate::{
    course::{Step, StepState},
    lab::Input,
    view,
    web::{
        effects::then_focus,
        elements::{group, list, quiet_button, text_element, text_node},
        state::LabHandle,
    },
};

/// The IDs of the elements to focus after the current step changes: the new step's title, or the
/// lesson pane if no steps are left.
pub const STEP_FOCUS_TARGETS: [&str; 2] = ["current-step-title", "pane-lesson"];

pub fn step_list(handle: &LabHandle) -> Html {
    let steps = handle.model().lab().steps();
    let items = steps
        .into_iter()
        .map(|(step, state)| step_item(handle, step, state));
    list("ol", "steps", "Steps", items.collect())
}

/// Renders the instructions for steps that were completed ahead of time, which the learner would
/// otherwise miss.
pub fn steps_completed_early(handle: &LabHandle) -> Html {
    let steps = handle.model().lab().steps_completed_early();
    steps
        .into_iter()
        .map(|step| {
            let children = vec![
                text_element("h2", "", &step.title),
                text_element("p", "help", view::COMPLETED_EARLY_HEADING),
                step_instructions(handle, step),
            ];
            group("section", "completed-early", children)
        })
        .collect()
}

fn step_instructions(handle: &LabHandle, step: &Step) -> Html {
    let warning = step
        .irreversible
        .iter()
        .map(|reason| text_element("p", "irreversible", reason));
    warning.chain([lesson_prose(handle, &step.text)]).collect()
}

fn step_item(handle: &LabHandle, step: &Step, state: StepState) -> Html {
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
    if state == StepState::Done {
        children.push(html! {
            <CompletedStep handle={handle.clone()} id={step.id.clone()} {title} />
        });
    } else {
        children.push(title);
    }
    if step.optional {
        children.push(text_element("span", "tag", "optional"));
    }
    if step.irreversible.is_some() && state != StepState::Done {
        children.push(text_element("span", "tag irreversible", "can't be undone"));
    }
    if step.optional && is_current {
        let on_skip = handle.on_click_input(Input::Skip(step.id.clone()));
        let onclick = then_focus(on_skip, STEP_FOCUS_TARGETS);
        children.push(quiet_button("Skip", None, onclick));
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
struct CompletedStepProps {
    handle: LabHandle,
    id: String,
    title: Html,
}

/// An expandable completed step. Lessons can be long, so its instructions are rendered only while
/// it's expanded.
#[function_component]
fn CompletedStep(CompletedStepProps { handle, id, title }: &CompletedStepProps) -> Html {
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
    let instructions = open_step.map(|(step, _)| {
        let label = text_element("p", "eyebrow", "Step instructions");
        Html::from_iter([label, step_instructions(handle, step)])
    });
    html! {
        <details {ontoggle}>
            <summary>{ title.clone() }</summary>
            { instructions }
        </details>
    }
}
