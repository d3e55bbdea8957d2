//! Explains the latest command's error, or offers to.

use dojo_lab::{FailedCommand, Input};
use dojo_reference::{Cause, Diagnosis, Explainer};
use yew::prelude::*;

use crate::web::{
    addresses, browser,
    elements::marked_up,
    state::{Action, Help, LabHandle},
    ui::{Button, Callout, Icon, Tone, Variant},
};

/// Renders the explanation. Call it only through `deferred`, because it needs the error catalog.
pub(crate) fn why(handle: &LabHandle) -> Html {
    // Yew panics if it inserts a note before an empty component whose next sibling was just
    // removed, so the component needs an element of its own.
    html! { <div key="why"><Why handle={handle.clone()} /></div> }
}

#[derive(PartialEq, Properties)]
struct WhyProps {
    handle: LabHandle,
}

#[function_component]
fn Why(WhyProps { handle }: &WhyProps) -> Html {
    let explainer = use_mut_ref(Explainer::default);
    // These hold the number of the command that the learner asked about or dismissed.
    let asked = use_state(|| None);
    let dismissed = use_state(|| None);

    let request = handle.model().request_for(Help::Why);
    use_typed_request(handle, request, &asked, &dismissed);

    let lab = handle.model().lab();
    // `:why` also explains an earlier error, or one that the coach has commented on.
    let failure = match request {
        Some(_) => lab.last_failure(),
        None => lab.unexplained_failure(),
    };
    let number = failure.map(FailedCommand::number);
    if number.is_none() || number == *dismissed {
        return Html::default();
    }
    let Some(diagnosis) = dojo_reference::why(lab) else {
        return Html::default();
    };
    let remember = |state: &UseStateHandle<Option<u64>>, is_hint: bool| {
        let state = state.setter();
        let handle = handle.clone();
        Callback::from(move |_| {
            state.set(number);
            if is_hint {
                handle.dispatch(Action::Input(Input::Hint));
            }
            browser::focus_terminal(handle.model().active_terminal());
        })
    };

    let is_volunteered =
        !handle.settings().is("assist", "off") && explainer.borrow_mut().volunteer(lab).is_some();
    if !is_volunteered && number != *asked {
        let is_hint = lab.withholds_explanations();
        let label = if is_hint {
            "Explain this error (counts as a hint)"
        } else {
            "Explain this error"
        };
        return html! {
            <p class="why-offer">
                <Button {label} variant={Variant::Secondary} onclick={remember(&asked, is_hint)} />
            </p>
        };
    }

    let onclick = remember(&dismissed, false);
    let actions = html! {
        <Button name="Dismiss explanation" icon={Icon::Close} variant={Variant::Quiet} {onclick} />
    };
    let href = addresses::reference_hash(&format!("error/{}", diagnosis.entry.id));
    let more = html! { <a {href}>{ "More about this error" }</a> };
    let body = if diagnosis.possibilities.is_empty() {
        html! { <p><strong>{ "Why? " }</strong>{ advice(diagnosis.cause) }{ " " }{ more }</p> }
    } else {
        let items = diagnosis
            .possibilities
            .iter()
            .map(|cause| html! { <li>{ advice(cause) }</li> });
        html! {
            <>
                <p><strong>{ "Why? " }</strong>{ Diagnosis::UNCERTAIN }</p>
                <ul>{ for items }</ul>
                <p>{ more }</p>
            </>
        }
    };
    html! { <Callout tone={Tone::Info} class="note why" {actions}>{ body }</Callout> }
}

/// Responds to `:why` as if the learner had chosen "Explain this error."
#[hook]
fn use_typed_request(
    handle: &LabHandle,
    request: Option<u64>,
    asked: &UseStateHandle<Option<u64>>,
    dismissed: &UseStateHandle<Option<u64>>,
) {
    let (handle, asked, dismissed) = (handle.clone(), asked.clone(), dismissed.clone());
    use_effect_with(request, move |request| {
        let lab = handle.model().lab();
        if request.is_none() {
            return;
        }
        if dojo_reference::why(lab).is_none() {
            return handle.dispatch(Action::Notify(dojo_reference::no_explanation(lab)));
        }
        let number = lab.last_failure().map(FailedCommand::number);
        if lab.withholds_explanations() && *asked != number {
            handle.dispatch(Action::Input(Input::Hint));
            handle.dispatch(Action::Notify(dojo_reference::WHY_IS_A_HINT));
        }
        asked.set(number);
        dismissed.set(None);
    });
}

fn advice(cause: &Cause) -> Html {
    html! {
        <>
            { marked_up(&format!("{} {}", cause.cause, cause.fix)) }
            if let Some(caution) = &cause.caution {
                <strong>{ " Caution: " }</strong>{ marked_up(caution) }
            }
        </>
    }
}
