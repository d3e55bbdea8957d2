//! The list of steps, with the selected one expanded.

use dojo_rehearsal::{Action, Correction, Kind, Place, Report, Status, Step, StepReport};
use yew::prelude::*;

use super::{
    Handle, NEXT_ACTION, Run, Session,
    editor::{Editor, PLACES},
    report::{finding_callout, tone},
    values,
};
use crate::web::{
    elements::{list, marked_up, text_element},
    ui::{Badge, Button, Callout, Tone, Variant},
};

pub(super) fn render(handle: &Handle, session: &Session, report: &Report) -> Html {
    let selected = handle.model().selected;
    let items = session
        .rehearsal
        .steps()
        .iter()
        .zip(&report.steps)
        .enumerate()
        .map(|(index, (step, result))| {
            let contents = if index == selected {
                card(handle, session, step, result)
            } else {
                row(handle, step, result)
            };
            html! { <li key={index}>{ contents }</li> }
        });
    list("ol", "rehearse-steps", "Runbook steps", items.collect())
}

fn badges(step: &Step, status: Status) -> Html {
    let (label, tone) = match (status, step.kind) {
        (Status::ToDo, _) if step.is_on_request => ("On request", Tone::Neutral),
        (Status::ToDo, _) if step.irreversible.is_some() => ("Can't be undone", Tone::Warning),
        (Status::ToDo, Kind::Manual) => ("Manual", Tone::Neutral),
        (Status::ToDo, Kind::Output) => ("Sample output", Tone::Neutral),
        _ => (status.label(), tone(status)),
    };
    html! {
        <>
            if step.is_guess {
                <Badge label="Guess" tone={Tone::Info} />
            }
            <Badge {label} {tone} />
        </>
    }
}

fn row(handle: &Handle, step: &Step, result: &StepReport) -> Html {
    let index = result.number - 1;
    // Selecting another step would discard an edit in progress.
    let disabled = handle.model().is_editing;
    let handle = handle.clone();
    html! {
        <button type="button" class="rehearse-row" {disabled} onclick={move |_| handle.select(index, false)}>
            <span class="muted">{ result.number }</span>
            <span class="rehearse-title">
                { marked_up(&step.title) }
                { step.first_command().map(|text| text_element("code", "rehearse-command", text)) }
            </span>
            { badges(step, result.status) }
        </button>
    }
}

fn card(handle: &Handle, session: &Session, step: &Step, result: &StepReport) -> Html {
    let index = result.number - 1;
    let paragraphs = step
        .text
        .lines()
        .filter(|text| text.trim_end_matches(['.', ':']) != step.title);
    let line = format!("Line {}", step.line);
    let place = PLACES
        .iter()
        .find(|(place, _)| *place == step.place && *place != Place::First);
    html! {
        <section class="card rehearse-step" aria-labelledby="rehearse-step-title">
            <div class="row">
                <h2 id="rehearse-step-title" class="rehearse-title">
                    { result.number }{ ". " }{ marked_up(&step.title) }
                </h2>
                if line != step.title {
                    <span class="help">{ line }</span>
                }
                if let Some((_, label)) = place {
                    <Badge label={*label} />
                }
                { badges(step, result.status) }
            </div>
            <>{ for paragraphs.map(|text| html! { <p>{ marked_up(text) }</p> }) }</>
            if !step.code.is_empty() && !handle.model().is_editing {
                { code(step) }
            }
            if let Some(reason) = step.irreversible {
                <Callout tone={Tone::Warning} title="On a real cluster, you can't undo this step.">
                    <p>{ reason }</p>
                </Callout>
            }
            <>{ for result.findings.iter().map(finding_callout) }</>
            <>{ for result.notes.iter().map(|note| html! { <p class="help">{ marked_up(note) }</p> }) }</>
            if handle.model().is_editing {
                { editor(handle, step, index, index <= session.rehearsal.planned_position()) }
            } else {
                { values::fields(handle, session, "step", &session.rehearsal.placeholders([index])) }
                { actions(handle, session, step, result) }
            }
        </section>
    }
}

/// Renders a step's code, with its sample output set apart so that it isn't taken for the result.
fn code(step: &Step) -> Html {
    let lines = step.code_lines();
    let runs = lines.chunk_by(|one, next| one.1 == next.1).map(|run| {
        let text: Vec<_> = run.iter().map(|(line, _)| *line).collect();
        let is_sample = run[0].1;
        html! {
            <div class={classes!(is_sample.then_some("sample-output"))}>
                if is_sample {
                    <p class="code-note">{ "Sample output from the runbook" }</p>
                }
                { text_element("pre", "", &text.join("\n")) }
            </div>
        }
    });
    html! { <div class="code-block">{ for runs }</div> }
}

fn editor(handle: &Handle, step: &Step, index: usize, can_run: bool) -> Html {
    let initial = Correction {
        code: step.code.clone(),
        kind: if step.code.is_empty() {
            Kind::Commands
        } else {
            step.kind
        },
        place: step.place,
    };
    let (save_label, run) = if can_run {
        ("Save and run", Run::One(Action::Run))
    } else {
        ("Save", Run::Saved)
    };
    let on_save = {
        let handle = handle.clone();
        move |correction| handle.change(run, |session| session.rehearsal.correct(index, correction))
    };
    let handle = handle.clone();
    html! { <Editor {initial} {save_label} {on_save} on_cancel={move |_| handle.select(index, false)} /> }
}

fn actions(handle: &Handle, session: &Session, step: &Step, result: &StepReport) -> Html {
    let index = result.number - 1;
    let rehearsal = &session.rehearsal;
    let go_on = |run| {
        let handle = handle.clone();
        Callback::from(move |_| handle.change(run, |_| Ok(())))
    };
    let from_here = |run| {
        let handle = handle.clone();
        Callback::from(move |_| {
            handle.change(run, |session| {
                session.rehearsal.rewind(index);
                Ok(())
            });
        })
    };
    let edit = {
        let handle = handle.clone();
        Callback::from(move |_| handle.select(index, true))
    };
    let run = (
        if step.kind == Kind::Commands {
            "Run step"
        } else {
            "Continue"
        },
        from_here(Run::One(Action::Run)),
    );
    let skip = ("Skip", from_here(Run::One(Action::Skip)));
    let undo = ("Undo from here", from_here(Run::Saved));
    let mut buttons = match result.status {
        Status::ToDo if index < rehearsal.planned_position() => {
            vec![("Resume", go_on(Run::Saved)), undo]
        }
        Status::ToDo if index > rehearsal.planned_position() => vec![("Edit", edit)],
        Status::ToDo if step.is_on_request => vec![skip, run, ("Edit", edit)],
        Status::ToDo => vec![run, ("Edit", edit), skip],
        Status::Skipped if step.kind == Kind::Commands => vec![run, ("Edit", edit), undo],
        Status::Ran | Status::Manual | Status::Skipped => vec![("Edit", edit), undo],
        _ => vec![("Edit and retry", edit), skip, undo],
    };
    if rehearsal.default_action().is_some() {
        buttons.push(("Run the rest", go_on(Run::UntilFailure)));
    }
    let disabled = handle.model().is_busy();
    let buttons = buttons
        .into_iter()
        .enumerate()
        .map(|(position, (label, onclick))| {
            if position == 0 {
                html! {
                    <Button id={NEXT_ACTION} variant={Variant::Primary} {label} {disabled} {onclick} />
                }
            } else {
                html! { <Button {label} {disabled} {onclick} /> }
            }
        });
    html! { <p class="row">{ for buttons }</p> }
}
