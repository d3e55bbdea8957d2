//! The fields for a runbook's placeholders.

use dojo_rehearsal::Placeholder;
use dojo_world::COPY_PASSWORD;
use web_sys::HtmlElement;
use yew::prelude::*;

use super::{Handle, NEXT_ACTION, Run, Session};
use crate::web::{
    browser,
    effects::after_render,
    elements::{marked_up, text_node},
    ui::{Button, Dialog, open_dialog},
};

const DIALOG_ID: &str = "rehearse-values";
const PASSWORD_HELP: &str = "Make up passwords. They aren't saved or put in the report.";
const REMOVED_HELP: &str = "This password was in your runbook or its arguments, so it wasn't \
    saved. Enter it as it was written, or make one up.";

pub(super) fn field_id(scope: &str, placeholder: &Placeholder) -> String {
    format!("{scope}-value-{}", placeholder.key())
}

pub(super) fn dialog(handle: &Handle, session: &Session) -> Html {
    let rehearsal = &session.rehearsal;
    let all = rehearsal.placeholders(rehearsal.indexes());
    let filled = all.len() - rehearsal.missing_values(rehearsal.indexes()).len();
    let actions = html! { <Button label="Done" onclick={|_| browser::close_dialog(DIALOG_ID)} /> };
    html! {
        if !all.is_empty() {
            <Button label={format!("Values ({filled} of {})", all.len())} onclick={|_| open_dialog(DIALOG_ID)} />
            <Dialog id={DIALOG_ID} title="Values" {actions}>
                <p>{ "Changing a value undoes the first step that used it and every step after that. The earlier steps may have to run again." }</p>
                { fields(handle, session, "all", &all) }
            </Dialog>
        }
    }
}

/// Renders a field for each placeholder. `scope` keeps the fields' IDs unique on the page.
pub(super) fn fields(
    handle: &Handle,
    session: &Session,
    scope: &str,
    placeholders: &[&Placeholder],
) -> Html {
    let fields = placeholders
        .iter()
        .map(|it| field(handle, session, scope, it));
    html! {
        if !placeholders.is_empty() {
            { form(fields.collect(), NEXT_ACTION) }
            if placeholders.iter().any(|placeholder| placeholder.is_secret) {
                <p class="help">{ marked_up(&password_help(session)) }</p>
            }
        }
    }
}

fn password_help(session: &Session) -> String {
    match session.rehearsal.starting_world().import {
        Some(_) => format!("On the copy, every user's password starts as `{COPY_PASSWORD}`."),
        None => PASSWORD_HELP.to_owned(),
    }
}

/// Lays out `fields`, in which Enter chooses the button that has the ID `button`.
pub(super) fn form(fields: Vec<Html>, button: &'static str) -> Html {
    html! {
        <div class="runbook-fields" onkeydown={move |event| run_on_enter(&event, button)}>{ for fields }</div>
    }
}

pub(super) fn field(
    handle: &Handle,
    session: &Session,
    scope: &str,
    placeholder: &Placeholder,
) -> Html {
    let offer = session.rehearsal.is_offered(placeholder).then(|| {
        match session.rehearsal.offer(placeholder) {
            Some(value) => format!("Leave blank to use `{value}`."),
            None => "Leave blank to use the lab's value once it exists.".to_owned(),
        }
    });
    let onchange = {
        let (handle, placeholder) = (handle.clone(), placeholder.clone());
        move |event: Event| {
            handle.change(Run::Nothing, |session| {
                session
                    .rehearsal
                    .set_value(&placeholder, &browser::event_value(&event))
            });
        }
    };
    html! {
        <label class="field" key={placeholder.key()}>
            <span>{ text_node(&placeholder.name) }</span>
            <input
                type="text"
                id={field_id(scope, placeholder)}
                autocomplete="off"
                autocapitalize="off"
                spellcheck="false"
                readonly={handle.model().is_busy()}
                value={session.rehearsal.value(placeholder).unwrap_or_default().to_owned()}
                {onchange}
            />
            if let Some(offer) = offer {
                <div class="help">{ marked_up(&offer) }</div>
            } else if placeholder.is_removed_password() {
                <div class="help">{ REMOVED_HELP }</div>
            }
        </label>
    }
}

fn run_on_enter(event: &KeyboardEvent, button: &'static str) {
    if event.key() != "Enter" || event.is_composing() || browser::is_dialog_open() {
        return;
    }
    event.prevent_default();
    // Leaving the field saves its value, which can change what the button does.
    browser::focus(button);
    after_render(move || {
        if let Some(button) = browser::element_as::<HtmlElement>(button) {
            button.click();
        }
    });
}
