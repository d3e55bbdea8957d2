//! The dialog that puts the user's own files in the home directory.

use dojo_machine::files::QUOTA;
use yew::{platform::spawn_local, prelude::*};

use super::{Handle, Session};
use crate::web::{
    browser,
    elements::{list, literal, status},
    ui::{Button, Dialog, DropZone, Variant, open_dialog},
};

const DIALOG_ID: &str = "rehearse-files";
const DONE_ID: &str = "rehearse-files-done";
const LEAD: &str = "These files go in the home directory on the client instance. Adding or \
    removing one starts the rehearsal over.";
const HELP: &str = "The files are never uploaded, and only their names are saved. Use test keys \
    and certificates instead of real ones.";

pub(super) fn dialog(handle: &Handle, session: &Session) -> Html {
    let files = session.rehearsal.launch().files.keys();
    let items: Vec<_> = files.map(|name| item(handle, name)).collect();
    let actions = html! {
        <Button id={DONE_ID} label="Done" onclick={|_| browser::close_dialog(DIALOG_ID)} />
    };
    html! {
        <>
            <Button label="Add files" onclick={|_| open_dialog(DIALOG_ID)} />
            <Dialog id={DIALOG_ID} title="Your files" {actions}>
                <fieldset class="form" disabled={handle.model().is_busy()}>
                    <p>{ LEAD }</p>
                    { status(handle.model().feedback.clone()) }
                    <DropZone label="Add your own files" multiple=true on_files={on_files(handle)} />
                    if !items.is_empty() {
                        { list("ul", "rehearse-steps", "Added files", items) }
                    }
                    <p class="help">{ HELP }</p>
                </fieldset>
            </Dialog>
        </>
    }
}

fn item(handle: &Handle, name: &str) -> Html {
    let onclick = {
        let (handle, name) = (handle.clone(), name.to_owned());
        move |_| {
            browser::focus(DONE_ID);
            handle.change_launch(|launch| {
                launch.files.remove(&name);
                Ok(())
            });
        }
    };
    html! {
        <li class="row" key={name}>
            { literal("span", "rehearse-title", name) }
            <Button label="Remove" name={format!("Remove {name}")} variant={Variant::Quiet} {onclick} />
        </li>
    }
}

/// Adds all of the chosen files, or none of them.
pub(super) fn on_files(handle: &Handle) -> Callback<Vec<web_sys::File>> {
    let handle = handle.clone();
    Callback::from(move |files: Vec<_>| {
        let handle = handle.clone();
        spawn_local(async move {
            match read(&files).await {
                Err(message) => handle.show_error(message),
                Ok(_) if handle.model().is_busy() => {
                    handle.show_error("Add the files after the steps finish running.".to_owned());
                }
                Ok(files) => handle.change_launch(|launch| {
                    launch.files.extend(files);
                    Ok(())
                }),
            }
        });
    })
}

async fn read(files: &[web_sys::File]) -> Result<Vec<(String, Vec<u8>)>, String> {
    let mut contents = Vec::new();
    let mut size = 0.0;
    for file in files {
        let name = file.name();
        size += file.size();
        if size > QUOTA as f64 {
            return Err(format!(
                "Couldn't add {name} because the lab holds only {} MB of files. Choose smaller files.",
                QUOTA >> 20
            ));
        }
        let bytes = browser::read_bytes(file)
            .await
            .map_err(|reason| format!("Couldn't add {name}: {reason}."))?;
        contents.push((name, bytes));
    }
    Ok(contents)
}
