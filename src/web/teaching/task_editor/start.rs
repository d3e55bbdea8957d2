//! The task editor's first step, which captures the lab as the task's starting state.

use std::rc::Rc;

use dojo_base::saved;
use yew::prelude::*;

use super::{Step, Work};
use crate::web::{
    browser,
    elements::text_element,
    lesson::{preset_section, tools},
    state::{Action, LabHandle, ScreenHistory},
    storage::{self, TaskStart},
    ui::{Button, Callout, ConfirmButton, Tone, Variant},
};

const HELP: &str = "Use the terminal to create the problem that learners will solve. For example, \
    create a user that shouldn't exist, or break an HSM in the Faults tab. This lab is the same \
    one as your sandbox for this preset.";

pub(super) fn start_step(
    handle: &LabHandle,
    work: Option<&Work>,
    save: &Callback<Work>,
    go_to: &Callback<Step>,
) -> Html {
    let capture = {
        let (handle, work, save) = (handle.clone(), work.cloned(), save.clone());
        go_to.reform(move |()| {
            save.emit(Work {
                draft: work
                    .as_ref()
                    .map(|work| work.draft.clone())
                    .unwrap_or_default(),
                start: capture_start(&handle),
                revision: work.as_ref().map_or(0, |work| work.revision),
            });
            Step::Instructions
        })
    };
    let actions = match work {
        _ if !handle.address().is_storable() => html! {
            <p class="help">{ "To create a task, choose a smaller preset." }</p>
        },
        None => html! {
            <Button
                label="Capture starting state"
                variant={Variant::Primary}
                onclick={capture.reform(|_| ())}
            />
        },
        Some(work) => html! {
            <>
                <Button
                    label="Continue"
                    variant={Variant::Primary}
                    onclick={go_to.reform(|_| Step::Instructions)}
                />
                <ConfirmButton
                    label="Capture again"
                    question="Replace the starting state?"
                    consequence="Learners will start with the lab as it is now, including \
                        anything you've done to solve the task."
                    confirm_label="Replace"
                    on_confirm={capture}
                />
                { reset_button(handle, &work.start) }
            </>
        },
    };
    html! {
        <>
            { text_element("p", "", HELP) }
            { work.map(|work| captured_note(handle, work)).unwrap_or_default() }
            { preset_section(handle, true) }
            { tools(handle) }
            <div class="task-actions">{ actions }</div>
        </>
    }
}

/// Says whether the task's starting state still matches the lab.
fn captured_note(handle: &LabHandle, work: &Work) -> Html {
    let start = work.start.lab.world();
    let current = handle.model().lab().world();
    let message = if start.cluster == current.cluster && start.instance == current.instance {
        "Learners will start with the lab as it is now."
    } else {
        "Learners will start with the lab as you captured it, without your later changes."
    };
    html! {
        <Callout tone={Tone::Success} title="Starting state captured"><p>{ message }</p></Callout>
    }
}

fn capture_start(handle: &LabHandle) -> Rc<TaskStart> {
    let screens = storage::serialize_screens(&handle.model().screens(), ScreenHistory::default());
    let start = TaskStart {
        lab: handle.model().lab().clone(),
        screens: saved::parse(&screens).unwrap_or_default(),
    };
    Rc::new(start)
}

/// Tasks in the same preset share a lab, so it may hold another task's work.
fn reset_button(handle: &LabHandle, start: &Rc<TaskStart>) -> Html {
    let (handle, start) = (handle.clone(), Rc::clone(start));
    let on_confirm = move |()| {
        let file = storage::lab_file(&start.lab.save(), Some(&saved::write(&start.screens)));
        storage::prepare_for_import();
        let result = storage::read_file(&file).and_then(|contents| {
            storage::import(&contents).map_err(|error| error.advice().to_owned())
        });
        match result {
            Ok(_) => browser::reload(),
            Err(error) => {
                handle.dispatch(Action::Warn(format!("Couldn't reset the lab: {error}.")));
            }
        }
    };
    html! {
        <ConfirmButton
            label="Load starting state"
            question="Return the lab to the task's starting state?"
            consequence="You can then solve the task again. The lab as it is now is kept as a \
                recovery copy in Settings."
            confirm_label="Load"
            {on_confirm}
        />
    }
}
