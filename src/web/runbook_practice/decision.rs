//! The buttons that end the current step, and the advice that a surprise holds back until it fails.

use dojo_lab::{Input, Lab};
use dojo_runbook::{Runbook, RunbookStep, practice};
use yew::prelude::*;

use crate::web::{
    effects::{then_focus, then_reveal},
    lesson::STEP_FOCUS_TARGETS,
    pages::runbook::step::paragraph,
    state::LabHandle,
    ui::{Button, Callout, Icon, Tone, Variant},
};

const ADVICE_ID: &str = "step-advice";

const NEXT_MOVE: &str = "Fix the problem and check off this step, or choose \"Stop here.\" Any file \
    that you need is in your home directory on the instance. To repeat an earlier step, expand it in \
    the list below.";

fn is_marked_failed(lab: &Lab, step: &RunbookStep) -> bool {
    lab.progress()
        .is_some_and(|progress| progress.is_marked_failed(&step.id))
}

pub(super) fn advice(lab: &Lab, step: &RunbookStep) -> Option<Html> {
    let text = (step.on_failure.as_ref()).filter(|_| is_marked_failed(lab, step))?;
    Some(html! {
        <div id={ADVICE_ID} tabindex="-1">
            <Callout tone={Tone::Warning} title="If it fails">
                { for cases(text).iter().map(|case| paragraph(case)) }
                <p class="help">{ NEXT_MOVE }</p>
            </Callout>
        </div>
    })
}

/// Starts a new paragraph at each sentence that begins with "If."
fn cases(advice: &str) -> Vec<String> {
    let spaced = advice.replace(". If ", ".\nIf ");
    spaced.lines().map(str::to_owned).collect()
}

pub(super) fn buttons(handle: &LabHandle, runbook: &Runbook, step: &RunbookStep) -> Html {
    let lab = handle.model().lab();
    let then_next = |input| then_focus(handle.on_click_input(input), STEP_FOCUS_TARGETS);
    let not_run = practice::not_run(runbook, step, lab);
    let is_failed = is_marked_failed(lab, step);
    let is_required = lab.current_step().is_some_and(|it| !it.optional);
    let can_fail = lab.surprise().is_some() && is_required && step.on_failure.is_some();
    // A surprise doesn't suggest which decision to make.
    let variant = if not_run.is_some() || can_fail {
        Variant::Secondary
    } else {
        Variant::Primary
    };
    let on_failed = then_reveal(
        then_focus(handle.on_click_input(Input::MarkFailed), [ADVICE_ID; 2]),
        "#step-advice",
    );
    html! {
        <div class="row step-decision">
            <Button
                label="Check off"
                title={not_run.map(AttrValue::Static)}
                icon={Icon::CheckCircle}
                {variant}
                onclick={then_next(Input::CheckOff)}
            />
            if can_fail {
                <Button label="Mark as failed" pressed={is_failed} onclick={on_failed} />
            }
            if is_failed {
                <Button label="Stop here" onclick={then_next(Input::Stop)} />
            }
            if let Some(status) = not_run {
                <span class="help">{ status }</span>
            }
        </div>
    }
}
