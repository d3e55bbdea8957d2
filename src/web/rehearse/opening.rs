//! Asks for the runbook to rehearse.

use yew::{platform::spawn_local, prelude::*};

use super::Handle;
use crate::{
    host::{Flavour, Preset},
    rehearsal::{Plan, SAMPLE},
    web::{
        addresses, browser,
        elements::{back_link, page, page_header, status},
        storage::RehearsalRecord,
        ui::{Button, DropZone, Variant},
    },
};

const LEAD: &str = "Run your own Markdown runbook on the emulated machines, one step at a time. \
    It's saved in this browser and never uploaded. Remove any real passwords first.";
const PASTE_ID: &str = "rehearse-paste";

pub(super) fn render(handle: &Handle) -> Html {
    let on_files = {
        let handle = handle.clone();
        move |files: Vec<web_sys::File>| {
            let handle = handle.clone();
            spawn_local(async move {
                let name = files[0].name();
                match browser::read_exchange_file(&files[0]).await {
                    Ok(source) => handle.open(new_record(&name, source)),
                    Err(reason) => handle.show_error(format!("Couldn't open {name}: {reason}.")),
                }
            });
        }
    };
    let open = |name: &'static str, source: fn() -> String| {
        let handle = handle.clone();
        Callback::from(move |_| handle.open(new_record(name, source())))
    };
    let on_paste = open("runbook.md", || {
        browser::element(PASTE_ID)
            .map(|field| browser::field_value(&field))
            .unwrap_or_default()
    });
    let form = html! {
        <div class="form">
            <DropZone label="Open a Markdown file" accept=".md,.mdx,.markdown,.txt" {on_files} />
            <label class="field">
                <span>{ "Or paste Markdown" }</span>
                <textarea id={PASTE_ID} class="rehearse-code" rows="7" spellcheck="false" />
            </label>
            <p class="row">
                <Button label="Rehearse pasted text" variant={Variant::Primary} onclick={on_paste} />
                <Button label="Try a sample with mistakes" onclick={open("sample.md", || SAMPLE.into())} />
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
        ],
    )
}

/// Starts from the preset that suits the earliest stage that the runbook mentions.
fn new_record(name: &str, source: String) -> RehearsalRecord {
    let preset = [
        ("create-cluster", Preset::EmptyAccount),
        ("cluster activate", Preset::Activation),
        ("PRECO", Preset::Activation),
        ("loginHSM", Preset::ThreeHsms),
    ]
    .into_iter()
    .find_map(|(command, preset)| source.contains(command).then_some(preset));
    let is_for_windows = source.contains(r"C:\") && !source.contains("/opt/");
    RehearsalRecord {
        name: name.to_owned(),
        preset: preset.unwrap_or(Preset::ActiveCluster),
        flavour: if is_for_windows {
            Flavour::Windows
        } else {
            Flavour::Linux
        },
        plan: Plan {
            source,
            ..Plan::default()
        },
    }
}
