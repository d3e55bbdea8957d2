//! The Teach page's list of the tasks that the instructor has created.

use std::rc::Rc;

use dojo_base::text::escape_control;
use dojo_classroom::authoring::{Draft, Handout};
use dojo_machine::Flavour;
use dojo_world::Preset;
use yew::prelude::*;

use crate::web::{
    addresses::LabAddress,
    browser,
    elements::{list, page, status, text_element},
    lesson::{ShareOutcome, create_link, link_field, parse_time_limit},
    storage::DraftId,
    ui::{Button, Card, ConfirmButton, Feedback, Variant},
};

const UNREADABLE: &str =
    "Couldn't read this task's starting state. It may be from a newer version.";

/// Redirects to the task editor with an empty draft.
#[function_component]
pub fn NewTask() -> Html {
    use_effect_with((), |()| {
        let address = LabAddress::Sandbox {
            preset: Preset::ThreeHsms,
            flavour: Flavour::Linux,
        };
        if !DraftId::all().is_empty() {
            DraftId::unused(address).select();
        }
        browser::replace(&address.task_editor_hash());
    });
    page("", Vec::new())
}

#[function_component]
pub(crate) fn TaskList() -> Html {
    let rerender = use_force_update();
    let on_change = Callback::from(move |()| rerender.force_update());
    let cards: Vec<_> = DraftId::all()
        .into_iter()
        .filter_map(|id| {
            let draft = id.draft()?;
            Some(html! { <TaskCard key={id.key("text")} {id} {draft} on_change={&on_change} /> })
        })
        .collect();
    html! {
        if !cards.is_empty() {
            <section class="form">
                <h2>{ "Tasks you've created" }</h2>
                { list("ul", "cards task-list", "Tasks you've created", cards) }
            </section>
        }
    }
}

#[derive(PartialEq, Properties)]
struct TaskCardProps {
    id: DraftId,
    draft: Draft,
    on_change: Callback<()>,
}

#[function_component]
fn TaskCard(
    TaskCardProps {
        id,
        draft,
        on_change,
    }: &TaskCardProps,
) -> Html {
    let id = *id;
    let outcome = use_state_eq(ShareOutcome::default);
    let title = match draft.title.trim() {
        "" => "Untitled task".to_owned(),
        title => escape_control(title).into_owned(),
    };
    let purpose = match parse_time_limit(&draft.minutes) {
        Ok(_) if draft.criteria.is_empty() || draft.check_instructions().is_err() => {
            "Unfinished".to_owned()
        }
        Ok(Some(minutes)) => format!("{minutes}-minute exam"),
        Ok(None) => "Practice".to_owned(),
        Err(_) => "Invalid time limit".to_owned(),
    };
    let summary = format!("{purpose} · {}", id.address.start(0).preset.title());

    let on_edit = Callback::from(move |_| {
        id.select();
        browser::navigate(&id.address.task_editor_hash());
    });
    let set_outcome = outcome.setter();
    let on_duplicate = on_change.reform(move |_| {
        if id.duplicate(" (copy)").is_none() {
            set_outcome.set(Feedback::error(UNREADABLE).into());
        }
    });
    let set_outcome = outcome.setter();
    let on_copy = Callback::from(move |_| copy_link(id, set_outcome.clone()));
    let action = |label: &'static str, onclick: Callback<MouseEvent>| {
        html! { <Button {label} name={format!("{label}: {title}")} {onclick} /> }
    };
    html! {
        <Card tag="li" title={title.clone()}>
            { text_element("p", "muted", &summary) }
            <div class="row">
                { action("Edit", on_edit) }
                { action("Duplicate", on_duplicate) }
                { action("Copy link", on_copy) }
                <ConfirmButton
                    label="Delete"
                    name={format!("Delete: {title}")}
                    variant={Variant::Quiet}
                    question={format!("Delete \"{title}\"?")}
                    consequence="Links and files that you've shared will keep working, but you \
                        won't be able to edit the task."
                    confirm_label="Delete task"
                    on_confirm={on_change.reform(move |()| id.remove())}
                />
            </div>
            { status(outcome.feedback.clone()) }
            { outcome.link.as_deref().map(link_field) }
        </Card>
    }
}

fn handout(id: DraftId) -> Result<Handout, String> {
    let (draft, start) = id.read().ok_or(UNREADABLE)?;
    Ok(Handout {
        custom_lesson: Rc::new(draft.build_task(&start.lab, Some(start.screens))?),
        exam_minutes: parse_time_limit(&draft.minutes)?,
    })
}

/// Copies the task's link. If that fails, or if the link needs an explanation, shows it instead.
fn copy_link(id: DraftId, set_outcome: UseStateSetter<ShareOutcome>) {
    let outcome = match handout(id) {
        Ok(handout) => create_link(&handout),
        Err(error) => Feedback::error(error).into(),
    };
    match outcome.link.clone().filter(|link| link.starts_with("http")) {
        Some(link) => browser::copy(&link, move |is_copied| {
            set_outcome.set(if is_copied {
                Feedback::success("Link copied.").into()
            } else {
                outcome
            });
        }),
        None => set_outcome.set(outcome),
    }
}
