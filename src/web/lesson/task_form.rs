//! `Make a task`, beside the terminal of a sandbox. The task begins as the lab was then, and the instructor goes on in
//! the lab to solve it.

use std::rc::Rc;

use dojo_base::saved;
use yew::prelude::*;

use super::{HandOut, task_goal::Goal};
use crate::{
    authoring::{Draft, HIDDEN},
    web::{
        browser,
        effects::when_drawn,
        elements::{button, field, group, quiet_button, status, text_element},
        state::{LabHandle, ScreenHistory},
        storage::{self, TaskStart},
    },
};

/// Element ids of the heading of the form, and of what has the button that opens it.
const TITLE: &str = "task-title";
const CLOSED: &str = "task-closed";

/// Returns the button, or the form once it was pressed. A lab that is not stored is too large for a task.
pub fn task_form(handle: &LabHandle) -> Html {
    html! { if handle.address().is_stored() { <TaskForm handle={handle.clone()} /> } }
}

#[derive(Clone, PartialEq, Properties)]
struct FormProps {
    handle: LabHandle,
}

/// A task that is being made.
#[derive(Clone)]
struct Making {
    draft: Draft,
    start: Rc<TaskStart>,
    /// Rises with each change.
    revision: u64,
}

/// Returns the present state of a lab as the start of a task, and stores it.
fn take_start(handle: &LabHandle) -> Rc<TaskStart> {
    let screens = storage::screens_text(&handle.model().screens(), ScreenHistory::default());
    let start = TaskStart {
        lab: handle.model().lab().clone(),
        screens: saved::parse(&screens).unwrap_or_default(),
    };
    storage::save_task_start(handle.address(), &start);
    Rc::new(start)
}

#[function_component]
fn TaskForm(FormProps { handle }: &FormProps) -> Html {
    let address = handle.address();
    let state = use_state(|| {
        storage::read_draft(address).map(|(draft, start)| Making {
            draft,
            start: Rc::new(start),
            revision: 0,
        })
    });
    let setter = state.setter();
    let keep = Callback::from(move |making: Making| {
        storage::save_draft(address, &making.draft);
        setter.set(Some(Making {
            revision: making.revision + 1,
            ..making
        }));
    });
    let Some(making) = &*state else {
        let handle = handle.clone();
        let open = keep.reform(move |_| {
            when_drawn(|| browser::focus(TITLE));
            Making {
                draft: Draft::default(),
                start: take_start(&handle),
                revision: 0,
            }
        });
        let what = text_element(
            "span",
            "help",
            "Turn this lab into an exercise for learners.",
        );
        return html! { <p id={CLOSED} tabindex="-1" class="row">{ button("Create task", open) }{ what }</p> };
    };
    let (before, start) = (making.clone(), Rc::clone(&making.start));
    let change = keep.reform(move |draft| Making {
        draft,
        ..before.clone()
    });
    let draft = making.draft.clone();
    let on_minutes = change.reform(move |minutes| Draft {
        minutes,
        ..draft.clone()
    });
    let draft = making.draft.clone();
    let make = Callback::from(move |()| {
        draft
            .task(&start.lab, Some(start.screens.clone()))
            .map(Rc::new)
    });
    let setter = state.setter();
    let discard = Callback::from(move |_| {
        if gloo::dialogs::confirm(
            "Discard this draft? Your lab and any tasks you've already shared won't be affected.",
        ) {
            storage::remove_draft(address);
            setter.set(None);
            when_drawn(|| browser::focus(CLOSED));
        }
    });
    html! {
        <section class="form task" aria-labelledby={TITLE}>
            <h2 id={TITLE} tabindex="-1">{ "Your task" }</h2>
            { texts(&making.draft, &change) }
            { beginning(handle, making, &keep) }
            { hidden(&making.draft, &change) }
            <Goal handle={handle.clone()} start={making.start.lab.world().clone()} draft={making.draft.clone()} {change} />
            <h3>{ "Share the task" }</h3>
            <HandOut {make} revision={making.revision} first={making.draft.minutes.clone()} {on_minutes} />
            { text_element("p", "help", "Anyone with the task file or link can inspect it to see the goal, the \
                faults, and the files in the lab.") }
            { group("p", "row", vec![quiet_button("Discard draft", None, discard)]) }
        </section>
    }
}

fn texts(draft: &Draft, change: &Callback<Draft>) -> Html {
    let (for_title, for_text) = (draft.clone(), draft.clone());
    let oninput = change.reform(move |event: InputEvent| Draft {
        text: browser::event_value(&event),
        ..for_text.clone()
    });
    html! {
        <>
            { field("Title", &draft.title, change.reform(move |title| Draft { title, ..for_title.clone() })) }
            <label class="field">
                <span>{ "Instructions (include any passwords the learner needs)" }</span>
                <textarea rows="5" ~defaultValue={&*draft.text} {oninput} />
            </label>
        </>
    }
}

/// Returns where the task begins, with the button that moves that.
fn beginning(handle: &LabHandle, making: &Making, keep: &Callback<Making>) -> Html {
    let [then, now] = [making.start.lab.world(), handle.model().lab().world()];
    let said = match (&then.cluster, &then.instance) == (&now.cluster, &now.instance) {
        true => "Learners will start the task with the lab as it is now.",
        false => {
            "Learners will start the task with the lab as it was earlier, without your latest changes."
        }
    };
    let (handle, making) = (handle.clone(), making.clone());
    let again = keep.reform(move |_| Making {
        start: take_start(&handle),
        ..making.clone()
    });
    let again = group("p", "row", vec![button("Start from current state", again)]);
    group(
        "fieldset",
        "",
        vec![
            text_element("legend", "", "Starting point"),
            status(said),
            again,
        ],
    )
}

fn hidden(draft: &Draft, change: &Callback<Draft>) -> Html {
    let choice = |(id, title): (&'static str, &'static str)| {
        let (checked, mut toggled) = (draft.hides(id), draft.clone());
        toggled.hidden.retain(|other| other != id);
        toggled.hidden.extend((!checked).then(|| id.to_owned()));
        let onchange = change.reform(move |_| toggled.clone());
        html! { <label class="choice"><input type="checkbox" {checked} {onchange} />{ title }</label> }
    };
    let choices = group("div", "row", HIDDEN.map(choice).into());
    group(
        "fieldset",
        "",
        vec![text_element("legend", "", "Hide from learners"), choices],
    )
}
