//! Asks for the passwords, variables, and files that a saved rehearsal lacks.

use dojo_rehearsal::{Input, Rehearsal};
use yew::prelude::*;

use super::{Handle, NEXT_ACTION, Run, Session, files, values};
use crate::web::{
    browser,
    elements::{list, literal},
    ui::{Badge, Button, DropZone, Tone, Variant},
};

const SCOPE: &str = "resume";
/// The ID of the Resume button while an open step has [`NEXT_ACTION`].
const RESUME_ID: &str = "rehearse-resume";
const LEAD: &str =
    "Passwords, environment variables, and your files aren't saved. Enter them again to resume.";

/// Returns the ID of the element to focus for a missing input.
pub(super) fn focus_id(rehearsal: &Rehearsal, input: &Input) -> String {
    let field = match input {
        Input::Value(key) => (rehearsal.placeholder(key)).map(|it| values::field_id(SCOPE, it)),
        Input::Variable(name) => Some(variable_id(name)),
        Input::File(_) => None,
    };
    field.unwrap_or_else(|| NEXT_ACTION.into())
}

fn variable_id(name: &str) -> String {
    format!("{SCOPE}-variable-{name}")
}

pub(super) fn render(handle: &Handle, session: &Session) -> Html {
    let rehearsal = &session.rehearsal;
    let (mut fields, mut files) = (Vec::new(), Vec::new());
    for input in rehearsal.requested_inputs() {
        match &input {
            Input::Value(key) => {
                let placeholder = rehearsal.placeholder(key);
                fields.extend(placeholder.map(|it| values::field(handle, session, SCOPE, it)));
            }
            Input::Variable(name) => fields.push(variable_field(handle, rehearsal, name)),
            Input::File(name) => files.push(file_item(rehearsal, name)),
        }
    }
    let (id, variant) = if handle.model().has_open_step() {
        (RESUME_ID, Variant::Secondary)
    } else {
        (NEXT_ACTION, Variant::Primary)
    };
    let (on_resume, on_drop) = (handle.clone(), handle.clone());
    let on_drop = move |_| {
        on_drop.change(Run::Saved, |session| {
            session.rehearsal.drop_missing_inputs();
            Ok(())
        });
    };
    html! {
        <section class="card rehearse-step" aria-labelledby="rehearse-resume-title">
            <h2 id="rehearse-resume-title" class="rehearse-title">{ "Resume the rehearsal" }</h2>
            <p>{ LEAD }</p>
            if !fields.is_empty() {
                { values::form(fields, id) }
            }
            if !files.is_empty() {
                { list("ul", "form rehearse-steps", "Files to add again", files) }
                <DropZone label="Add the files again" multiple=true on_files={files::on_files(handle)} />
            }
            <p class="row">
                <Button {id} {variant} label="Resume" onclick={move |_| on_resume.resume()} />
                <Button label="Resume without the rest" onclick={on_drop} />
            </p>
        </section>
    }
}

fn variable_field(handle: &Handle, rehearsal: &Rehearsal, name: &str) -> Html {
    let onchange = {
        let (handle, name) = (handle.clone(), name.to_owned());
        move |event: Event| {
            handle.change_launch(|launch| {
                match browser::event_value(&event) {
                    value if value.is_empty() => launch.environment.remove(&name),
                    value => launch.environment.insert(name.clone(), value),
                };
                Ok(())
            });
        }
    };
    let value = rehearsal.launch().environment.get(name);
    html! {
        <label class="field" key={variable_id(name)}>
            { literal("span", "", name) }
            <input
                type="text"
                id={variable_id(name)}
                autocomplete="off"
                autocapitalize="off"
                spellcheck="false"
                value={value.cloned().unwrap_or_default()}
                {onchange}
            />
        </label>
    }
}

fn file_item(rehearsal: &Rehearsal, name: &str) -> Html {
    let (label, tone) = if rehearsal.launch().files.contains_key(name) {
        ("Added", Tone::Success)
    } else {
        ("Missing", Tone::Warning)
    };
    html! { <li class="row">{ literal("span", "rehearse-title", name) }<Badge {label} {tone} /></li> }
}
