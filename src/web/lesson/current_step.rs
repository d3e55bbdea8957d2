//! Renders the current step in full in the lesson pane, and as a one-line banner above the terminal.

use dojo_lesson::Step;
use yew::prelude::*;

use super::{
    achievement::unaided_status,
    damage::damage_report,
    hints::{hints, skip_to_buttons},
    prose::{list_item, prose_around},
};
use crate::web::{
    addresses,
    effects::act_and_focus,
    elements::text_node,
    state::{Action, LabHandle},
    ui::{Badge, Button, Callout, Icon, Tone},
};

/// Renders the current step's instructions and hints. `connect_shortcut` goes below the hint
/// buttons, or on its own if no steps are left.
pub(super) fn current_step(handle: &LabHandle, connect_shortcut: Html) -> Html {
    let Some(step) = handle.model().current_step() else {
        return connect_shortcut;
    };
    let lab = handle.model().lab();
    let (lead, rest) = dojo_view::split_at_command(lab.step_text(step, handle.terminal_id()));
    html! {
        <section class="current-step" aria-labelledby="current-step-title">
            <div class="step-header">
                <h2 id="current-step-title" tabindex="-1">{ text_node(&step.title) }</h2>
                if step.optional {
                    <Badge label="Optional" />
                }
                { skip_to_buttons(handle) }
            </div>
            if !lab.is_complete() {
                { damage_report(handle) }
            }
            { prose_around(handle, &lead, before_command(handle, step), &rest) }
            { how_to_finish(handle, step) }
            { unaided_status(lab) }
            { unmet_conditions(handle) }
            { hints(handle) }
            { connect_shortcut }
        </section>
    }
}

/// Renders what the learner needs to see or do just before the step's first command.
fn before_command(handle: &LabHandle, step: &Step) -> Html {
    html! {
        <>
            { step.irreversible.as_deref().map(irreversible_warning) }
            if handle.model().lab().needs_second_terminal() {
                <p>
                    <Button
                        label="Open a second terminal"
                        icon={Icon::Terminal}
                        onclick={act_and_focus(handle, handle.terminal_id(), Action::OpenTerminal)}
                    />
                </p>
            }
        </>
    }
}

/// Says how to finish a step that ends the exercise when the learner says so.
fn how_to_finish(handle: &LabHandle, step: &Step) -> Option<Html> {
    let lab = handle.model().lab();
    let text = if lab.is_exam() {
        "When you're finished, choose \"Submit.\" Your work is checked after the exam ends."
    } else {
        "When you're finished, choose \"I'm done\" to check your work."
    };
    lab.lesson()?
        .ends_on_confirmation(step)
        .then(|| html! { <p class="help">{ text }</p> })
}

/// Lists the parts of the current step's goal that haven't been met.
///
/// The list appears once the learner has attempted the step or chosen "I'm done."
fn unmet_conditions(handle: &LabHandle) -> Html {
    let model = handle.model();
    let sentences = model
        .lab()
        .step_feedback(handle.terminal_id(), model.is_check_requested());
    if sentences.is_empty() {
        return Html::default();
    }

    html! {
        <Callout
            tone={Tone::Neutral}
            icon={Icon::List}
            class="unmet-conditions"
            title={dojo_view::MISSING_HEADING}
        >
            <ul>{ for sentences.iter().map(|sentence| list_item(sentence)) }</ul>
        </Callout>
    }
}

fn irreversible_warning(reason: &str) -> Html {
    html! {
        <Callout
            tone={Tone::Warning}
            class="irreversible"
            title="You can't undo this on a real cluster."
        >
            <p>
                { text_node(reason) }{ " " }
                if reason.contains("password") {
                    // Open a new tab so that the learner doesn't leave the terminal.
                    <a href={addresses::WORKSHEET} target="_blank">
                        { "Password worksheet" }
                        <span class="visually-hidden">{ " (opens in a new tab)" }</span>
                    </a>
                }
            </p>
        </Callout>
    }
}

/// Renders a one-line summary of the current step, for layouts that hide the lesson pane.
///
/// Clicking the banner emits `on_open`. Nothing is rendered in the sandbox.
pub(crate) fn step_banner(handle: &LabHandle, on_open: &Callback<()>) -> Html {
    if handle.model().lab().lesson().is_none() {
        return Html::default();
    }

    let lab = handle.model().lab();
    let step = lab
        .current_step()
        .filter(|_| dojo_view::offered_step(lab).is_none());
    let (position, title) = match step.zip(dojo_view::step_position(lab)) {
        Some((step, position)) => (position, step.title.as_str()),
        None => (
            dojo_view::completion_heading(lab).to_owned(),
            "View your result",
        ),
    };
    html! {
        <button type="button" class="step-banner" onclick={on_open.reform(|_| ())}>
            <span class="eyebrow">{ position }</span>
            { title }
        </button>
    }
}
