//! The list of steps with the state of each. What is done can be read again.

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

/// Ids of what gets the focus when the current step changes: the step, or without one the lesson with its result.
pub const CURRENT_STEP: [&str; 2] = ["current-step-title", "pane-lesson"];

/// Returns the steps of a lesson.
pub fn steps(handle: &LabHandle) -> Html {
    let steps = handle.model().lab().steps();
    list(
        "ol",
        "steps",
        "Steps",
        steps
            .into_iter()
            .map(|(step, state)| item(handle, step, state))
            .collect(),
    )
}

/// Returns the texts of the steps that have ticked without having been the current one.
pub fn done_ahead(handle: &LabHandle) -> Html {
    let one = |step: &Step| {
        let head = [
            text_element("h2", "", &step.title),
            text_element("p", "help", view::AHEAD),
        ];
        group(
            "section",
            "ahead",
            head.into_iter().chain([step_prose(handle, step)]).collect(),
        )
    };
    handle
        .model()
        .lab()
        .steps_done_ahead()
        .into_iter()
        .map(one)
        .collect()
}

/// Returns the text of a step that is done, with its warning.
fn step_prose(handle: &LabHandle, step: &Step) -> Html {
    let warning = step
        .irreversible
        .iter()
        .map(|why| text_element("p", "irreversible", why));
    warning.chain([lesson_prose(handle, &step.text)]).collect()
}

fn item(handle: &LabHandle, step: &Step, state: StepState) -> Html {
    let current = state == StepState::Current;
    let said = match state {
        StepState::Done => ", completed",
        StepState::Skipped => ", skipped",
        StepState::Todo | StepState::Current => "",
    };
    let title = group(
        "span",
        "step-title",
        vec![
            text_node(&step.title),
            text_element("span", "visually-hidden", said),
        ],
    );
    let mut parts = vec![match state {
        StepState::Done => html! { <Again handle={handle.clone()} id={step.id.clone()} {title} /> },
        _ => title,
    }];
    if step.optional {
        parts.push(text_element("span", "tag", "optional"));
    }
    if step.irreversible.is_some() && state != StepState::Done {
        parts.push(text_element("span", "tag irreversible", "can't be undone"));
    }
    if step.optional && current {
        let skip = then_focus(
            handle.on_click_input(Input::Skip(step.id.clone())),
            CURRENT_STEP,
        );
        parts.push(quiet_button("Skip", None, skip));
    }
    html! {
        <li key={&*step.id} data-step={step.id.clone()} data-state={state.word()} aria-current={current.then_some("step")}>
            { for parts }
        </li>
    }
}

#[derive(Clone, PartialEq, Properties)]
struct AgainProps {
    handle: LabHandle,
    id: String,
    title: Html,
}

/// A step that is done. Its text is drawn only while it is open, because a lesson has many.
#[function_component]
fn Again(AgainProps { handle, id, title }: &AgainProps) -> Html {
    let is_open = use_state_eq(|| false);
    let setter = is_open.setter();
    let ontoggle = move |event: Event| {
        setter.set(
            event
                .target_unchecked_into::<Element>()
                .has_attribute("open"),
        )
    };
    let lab = handle.model().lab();
    let step = lab
        .steps()
        .into_iter()
        .find(|(step, _)| is_open.then_some(id) == Some(&step.id));
    let text = step.map(|(step, _)| {
        let label = text_element("p", "eyebrow", "Step instructions");
        [label, step_prose(handle, step)]
            .into_iter()
            .collect::<Html>()
    });
    html! { <details {ontoggle}><summary>{ title.clone() }</summary>{ text }</details> }
}
