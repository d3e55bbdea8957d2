//! The "Create task" form in the sandbox pane.
//!
//! Opening the form captures the lab's state as the task's starting point. The instructor then
//! solves the task in the same lab to define its goal.

use std::rc::Rc;

use dojo_base::saved;
use yew::prelude::*;

use super::{ShareForm, task_goal::GoalEditor};
use crate::{
    authoring::{Draft, HIDEABLE},
    web::{
        browser,
        effects::after_render,
        elements::{button, group, text_element, text_field},
        state::{LabHandle, ScreenHistory},
        storage::{self, TaskStart},
        ui::{ConfirmButton, Variant},
    },
};

const TITLE_ID: &str = "task-title";

/// The ID of the row with the "Create task" button. The row is focused when the form closes.
const CLOSED_FORM_ID: &str = "task-closed";

const VISIBILITY_WARNING: &str = "Anyone with the task file or link can inspect it to see the \
    goal, the faults, and the files in the lab.";

/// Renders the task creation form, or the button that opens it. Renders nothing if the lab is too
/// large to save.
pub fn task_form(handle: &LabHandle) -> Html {
    html! {
        if handle.address().is_storable() {
            <TaskForm handle={handle.clone()} />
        }
    }
}

#[derive(Clone, PartialEq, Properties)]
struct TaskFormProps {
    handle: LabHandle,
}

#[derive(Clone)]
struct FormState {
    draft: Draft,
    start: Rc<TaskStart>,
    /// Increases with every edit, so that the share form can tell when its link is outdated.
    revision: u64,
}

/// Captures the lab's current state as the task's starting point and saves it to storage.
fn capture_start(handle: &LabHandle) -> Rc<TaskStart> {
    let screens = storage::serialize_screens(&handle.model().screens(), ScreenHistory::default());
    let start = TaskStart {
        lab: handle.model().lab().clone(),
        screens: saved::parse(&screens).unwrap_or_default(),
    };
    storage::save_task_start(handle.address(), &start);
    Rc::new(start)
}

#[function_component]
fn TaskForm(TaskFormProps { handle }: &TaskFormProps) -> Html {
    let address = handle.address();
    let state = use_state(|| {
        storage::read_draft(address).map(|(draft, start)| FormState {
            draft,
            start: Rc::new(start),
            revision: 0,
        })
    });
    let set_state = state.setter();
    let save = Callback::from(move |form: FormState| {
        storage::save_draft(address, &form.draft);
        set_state.set(Some(FormState {
            revision: form.revision + 1,
            ..form
        }));
    });
    let Some(form) = &*state else {
        return closed_form(handle, &save);
    };

    let on_change = {
        let form = form.clone();
        save.reform(move |draft| FormState {
            draft,
            ..form.clone()
        })
    };
    let on_minutes_change = {
        let draft = form.draft.clone();
        on_change.reform(move |minutes| Draft {
            minutes,
            ..draft.clone()
        })
    };
    let build_task = {
        let draft = form.draft.clone();
        let start = Rc::clone(&form.start);
        Callback::from(move |()| {
            draft
                .build_task(&start.lab, Some(start.screens.clone()))
                .map(Rc::new)
        })
    };
    let set_state = state.setter();
    let on_confirm = move |()| {
        storage::remove_draft(address);
        set_state.set(None);
        after_render(|| browser::focus(CLOSED_FORM_ID));
    };

    html! {
        <section class="form task" aria-labelledby={TITLE_ID}>
            <h2 id={TITLE_ID} tabindex="-1">{ "Your task" }</h2>
            { text_fields(&form.draft, &on_change) }
            { starting_point(handle, form, &save) }
            { hide_checkboxes(&form.draft, &on_change) }
            <GoalEditor
                handle={handle.clone()}
                start={form.start.lab.world().clone()}
                draft={form.draft.clone()}
                {on_change}
            />
            <h3>{ "Share the task" }</h3>
            <ShareForm
                build={build_task}
                revision={form.revision}
                initial_minutes={form.draft.minutes.clone()}
                {on_minutes_change}
            />
            { text_element("p", "help", VISIBILITY_WARNING) }
            <div class="row">
                <ConfirmButton
                    label="Discard draft"
                    variant={Variant::Quiet}
                    question="Discard this draft?"
                    consequence="Your lab and any tasks you've already shared won't be affected."
                    confirm_label="Discard"
                    {on_confirm}
                />
            </div>
        </section>
    }
}

fn closed_form(handle: &LabHandle, save: &Callback<FormState>) -> Html {
    let handle = handle.clone();
    let onclick = save.reform(move |_| {
        after_render(|| {
            browser::scroll_into_view(TITLE_ID);
            browser::focus(TITLE_ID);
        });
        FormState {
            draft: Draft::default(),
            start: capture_start(&handle),
            revision: 0,
        }
    });
    html! {
        <p id={CLOSED_FORM_ID} tabindex="-1" class="row">
            { button("Create task", onclick) }
            { text_element("span", "help", "Turn this setup into a task for learners.") }
        </p>
    }
}

fn text_fields(draft: &Draft, on_change: &Callback<Draft>) -> Html {
    let on_title_change = {
        let draft = draft.clone();
        on_change.reform(move |title| Draft {
            title,
            ..draft.clone()
        })
    };
    let oninput = {
        let draft = draft.clone();
        on_change.reform(move |event: InputEvent| Draft {
            text: browser::event_value(&event),
            ..draft.clone()
        })
    };
    html! {
        <>
            { text_field("Title", &draft.title, on_title_change) }
            <label class="field">
                <span>{ "Instructions (include any passwords the learner needs)" }</span>
                <textarea rows="5" ~defaultValue={&*draft.text} {oninput} />
            </label>
        </>
    }
}

/// Shows whether the task's starting point matches the lab, with a button to capture it again.
fn starting_point(handle: &LabHandle, form: &FormState, save: &Callback<FormState>) -> Html {
    let start = form.start.lab.world();
    let current = handle.model().lab().world();
    let message = if start.cluster == current.cluster && start.instance == current.instance {
        "Learners will start the task with the lab as it is now."
    } else {
        "Learners will start the task with the lab as it was earlier, without your latest changes."
    };

    let handle = handle.clone();
    let form = form.clone();
    let onclick = save.reform(move |_| FormState {
        start: capture_start(&handle),
        ..form.clone()
    });
    let children = vec![
        text_element("legend", "", "Starting point"),
        html! { <p role="status">{ message }</p> },
        group(
            "p",
            "row",
            vec![button("Start from current state", onclick)],
        ),
    ];
    group("fieldset", "", children)
}

fn hide_checkboxes(draft: &Draft, on_change: &Callback<Draft>) -> Html {
    let checkboxes = HIDEABLE.map(|(id, label)| {
        let checked = draft.hides(id);
        let mut toggled = draft.clone();
        toggled.hidden.retain(|hidden_id| hidden_id != id);
        if !checked {
            toggled.hidden.push(id.to_owned());
        }

        let onchange = on_change.reform(move |_| toggled.clone());
        html! {
            <label class="choice"><input type="checkbox" {checked} {onchange} />{ label }</label>
        }
    });
    let children = vec![
        text_element("legend", "", "Hide from learners"),
        group("div", "row", checkboxes.into()),
    ];
    group("fieldset", "", children)
}
