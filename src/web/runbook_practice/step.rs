//! A runbook's step, with buttons that run its commands in the lab.

use dojo_base::console::PromptKind;
use dojo_lab::Input;
use dojo_runbook::{
    Entry, RESUME_TITLE, Runbook, RunbookPart, RunbookStep, Terminal,
    practice::{self, Prompt, Turn},
};
use yew::prelude::*;

use super::{
    decision,
    terminals::{is_showing, switch_button},
};
use crate::web::{
    browser,
    effects::then_focus,
    elements::text_node,
    lesson::{STEP_FOCUS_TARGETS, code_block, code_with_action},
    pages::runbook::{
        resume,
        step::{caution, outcomes, paragraph},
    },
    state::{Action, LabHandle},
    ui::{Button, Callout, Icon, Tone, Variant},
};

const NOT_READY: &str = "The terminal isn't ready for a command. Answer its prompt, wait for the \
    command to finish, or press Ctrl-C.";

const WRONG_TERMINAL: &str = "That command belongs in another terminal. Switch to it with the button \
    above the command.";

pub(super) fn current(handle: &LabHandle, runbook: &Runbook, id: &str) -> Option<Html> {
    let (part, step) = runbook.parts.iter().find_map(|part| {
        let step = part.steps.iter().find(|step| step.id == id)?;
        Some((part, step))
    })?;
    let lab = handle.model().lab();
    // A surprise shows the advice only after the learner has judged the output.
    let shown = RunbookStep {
        on_failure: step.on_failure.clone().filter(|_| lab.surprise().is_none()),
        ..step.clone()
    };
    Some(html! {
        <section class="current-step" aria-labelledby="current-step-title">
            if let Some(title) = &part.title {
                <span class="eyebrow">{ text_node(title) }</span>
            }
            <div class="step-header">
                <h2 id="current-step-title" tabindex="-1">{ text_node(&step.title) }</h2>
            </div>
            if let Some(condition) = &part.condition {
                <Callout tone={Tone::Info}>
                    <p>{ condition }{ " In the lab, you can practice it anyway." }</p>
                    <p>{ skip_button(handle, part) }</p>
                </Callout>
            }
            { instructions(handle, runbook, &shown) }
            { decision::advice(lab, step) }
            { decision::buttons(handle, runbook, step) }
        </section>
    })
}

pub(super) fn resume_details(handle: &LabHandle, runbook: &Runbook) -> Html {
    let code = practice::resume_code(runbook, handle.model().lab());
    let block = code.map(|code| code_with_action(handle, &code, run_button(handle, &code, None)));
    html! {
        <details>
            <summary>{ RESUME_TITLE }</summary>
            <div class="prose">{ resume::instructions(runbook, block) }</div>
        </details>
    }
}

fn skip_button(handle: &LabHandle, part: &RunbookPart) -> Html {
    let ids: Vec<_> = part.steps.iter().map(|step| step.id.clone()).collect();
    let handle = handle.clone();
    let skip = Callback::from(move |_| {
        for id in &ids {
            handle.input(Input::Skip(id.clone()));
        }
    });
    html! { <Button label="Skip this part" onclick={then_focus(skip, STEP_FOCUS_TARGETS)} /> }
}

pub(super) fn instructions(handle: &LabHandle, runbook: &Runbook, step: &RunbookStep) -> Html {
    let turns = practice::turns(runbook, step, handle.model().lab());
    html! {
        <div class="prose">
            { caution(step) }
            { step.text.as_deref().map(paragraph) }
            if let Some(note) = practice::note(step) {
                <Callout tone={Tone::Neutral} class="lab-note">{ paragraph(note) }</Callout>
            }
            { for turns.iter().map(|turn| turn_html(handle, turn)) }
            { outcomes(step) }
        </div>
    }
}

fn turn_html(handle: &LabHandle, turn: &Turn) -> Html {
    html! {
        <>
            if let Some(owner) = &turn.owner {
                <h3>{ "As " }<code translate="no">{ text_node(owner) }</code></h3>
            }
            { for turn.secrets.iter().map(|secret| paragraph(&secret.instruction())) }
            { for turn.prompts.iter().map(|prompt| prompt_html(handle, prompt)) }
        </>
    }
}

fn prompt_html(handle: &LabHandle, prompt: &Prompt) -> Html {
    let code = prompt.code.as_deref().map(|code| {
        if prompt.has_password {
            code_block(handle, code)
        } else {
            code_with_action(handle, code, run_button(handle, code, prompt.terminal))
        }
    });
    html! {
        <>
            { prompt.instruction.as_deref().map(paragraph) }
            if let Entry::Switch(terminal) = prompt.entry {
                { switch_button(handle, terminal) }
            }
            { code }
        </>
    }
}

/// Pastes `code` into the active terminal, unless the step names another `terminal`, or the code would
/// be taken for a password or an answer.
fn run_button(handle: &LabHandle, code: &str, terminal: Option<Terminal>) -> Html {
    let name = format!("Run: {}", code.lines().next().unwrap_or_default());
    let code = code.to_owned();
    let handle = handle.clone();
    let onclick = move |_| {
        if terminal.is_some_and(|terminal| !is_showing(&handle, terminal)) {
            return handle.dispatch(Action::Notify(WRONG_TERMINAL));
        }
        // Inserting nothing brings the terminal into view on a narrow screen.
        handle.dispatch(Action::Insert(Vec::new()));
        let prompt = handle.terminal().screen.prompt();
        if prompt.is_some_and(|prompt| prompt.kind == PromptKind::Command) {
            handle.dispatch(Action::Submit(vec![code.clone()]));
        } else if prompt.is_none_or(|prompt| prompt.kind != PromptKind::Hidden) {
            // At a password prompt, inserting has already shown a notice.
            handle.dispatch(Action::Notify(NOT_READY));
        }
        browser::focus_terminal(handle.terminal_id());
    };
    html! { <Button label="Run" {name} icon={Icon::Terminal} variant={Variant::Quiet} {onclick} /> }
}
