//! Asks for the runbook to rehearse.

use dojo_machine::Flavour;
use dojo_rehearsal::{Choices, Plan, SAMPLE, decode};
use dojo_world::Preset;
use yew::{platform::spawn_local, prelude::*};

use super::{Handle, start};
use crate::web::{
    addresses, browser,
    elements::{back_link, page, page_header, status},
    storage::RehearsalRecord,
    ui::{Button, DropZone, Variant},
};

const LEAD: &str = "Run your own runbook on the emulated machines, one step at a time. \
    It's never uploaded. It's saved in this browser without the passwords that HSM Dojo finds, \
    but remove any real ones first.";
const PASTE_ID: &str = "rehearse-paste";

pub(super) fn render(handle: &Handle) -> Html {
    let on_files = {
        let handle = handle.clone();
        move |files: Vec<web_sys::File>| {
            let handle = handle.clone();
            spawn_local(async move {
                let name = files[0].name();
                match browser::read_bytes(&files[0])
                    .await
                    .and_then(|bytes| decode(&bytes))
                {
                    Ok(source) => handle.open(new_record(&name, source)),
                    Err(reason) => handle.show_error(format!("Couldn't open {name}: {reason}.")),
                }
            });
        }
    };
    let on_paste = {
        let handle = handle.clone();
        Callback::from(move |_| {
            let field = browser::element(PASTE_ID);
            let source = field
                .map(|it| browser::field_value(&it))
                .unwrap_or_default();
            match decode(source.as_bytes()) {
                Err(reason) if !source.trim().is_empty() => {
                    handle.show_error(format!("Couldn't open runbook.md: {reason}."));
                }
                _ => handle.open(new_record("runbook.md", source)),
            }
        })
    };
    let on_sample = {
        let handle = handle.clone();
        Callback::from(move |_| handle.open(new_record("sample.md", SAMPLE.into())))
    };
    let form = html! {
        <div class="form">
            <DropZone label="Open a Markdown, text, or script file" accept="" {on_files} />
            <label class="field">
                <span>{ "Or paste its text" }</span>
                <textarea id={PASTE_ID} class="rehearse-code" rows="7" spellcheck="false" />
            </label>
            <p class="row">
                <Button label="Rehearse pasted text" variant={Variant::Primary} onclick={on_paste} />
                <Button label="Try a sample with mistakes" onclick={on_sample} />
            </p>
            { status(handle.model().feedback.clone()) }
        </div>
    };
    page(
        "",
        vec![
            back_link(addresses::RUNBOOKS, "Runbooks"),
            page_header("Rehearse a runbook", LEAD),
            form,
            start::choice(handle),
        ],
    )
}

fn new_record(name: &str, source: String) -> RehearsalRecord {
    RehearsalRecord {
        name: name.to_owned(),
        preset: Preset::default(),
        flavour: Flavour::default(),
        choices: Some(Choices::default()),
        actions: None,
        launch: None,
        state: start::given_name(),
        plan: Plan {
            source,
            ..Plan::default()
        },
    }
}
