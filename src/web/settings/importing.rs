//! Imports an exported file, and asks first if that would replace newer work.

use std::rc::Rc;

use yew::prelude::*;

use crate::web::{
    browser,
    elements::{bullet_list, button},
    storage::{self, Contents},
    ui::{Button, Dialog, DropZone, Variant},
};

/// The size limit for an imported file. It's higher than a browser's local storage quota.
const MAX_IMPORT_MEGABYTES: u64 = 12;

const DIALOG_ID: &str = "confirm-import";

const REPLACE_WARNING: &str = "This browser has work that differs from the file and may be newer. \
    If you import the file, that work is kept as recovery copies.";

/// A file that has been read and validated.
struct ChosenFile {
    name: String,
    contents: Contents,
    newer_work: Vec<String>,
}

impl ChosenFile {
    fn import(&self) -> Result<String, String> {
        import_contents(&self.contents).map_err(|error| failure(&self.name, &error))
    }
}

#[derive(PartialEq, Properties)]
pub(crate) struct ImportButtonProps {
    /// Receives a message for the learner once the import succeeds or fails.
    pub on_result: Callback<Result<String, String>>,
}

#[function_component]
pub(crate) fn ImportButton(ImportButtonProps { on_result }: &ImportButtonProps) -> Html {
    let waiting = use_state(|| None::<Rc<ChosenFile>>);
    use_effect_with(waiting.is_some(), |is_waiting| {
        if *is_waiting {
            browser::open_dialog(DIALOG_ID);
        }
    });

    let on_read = {
        let (set_waiting, on_result) = (waiting.setter(), on_result.clone());
        Callback::from(move |file: Result<ChosenFile, String>| match file {
            Ok(file) if !file.newer_work.is_empty() => set_waiting.set(Some(Rc::new(file))),
            file => on_result.emit(file.and_then(|file| file.import())),
        })
    };
    let on_files = move |files: Vec<web_sys::File>| {
        if let Some(file) = files.into_iter().next() {
            read(&file.into(), on_read.clone());
        }
    };
    let set_waiting = waiting.setter();
    let close = Callback::from(move |()| {
        browser::close_dialog(DIALOG_ID);
        set_waiting.set(None);
    });
    html! {
        <>
            <DropZone label="Import file" accept=".json" compact=true {on_files} />
            if let Some(file) = &*waiting {
                { confirmation(file, &close, on_result) }
            }
        </>
    }
}

fn confirmation(
    file: &Rc<ChosenFile>,
    close: &Callback<()>,
    on_result: &Callback<Result<String, String>>,
) -> Html {
    let onclick = {
        let (file, close) = (Rc::clone(file), close.clone());
        on_result.reform(move |_| {
            close.emit(());
            file.import()
        })
    };
    let actions = html! {
        <>
            { button("Cancel", close.reform(|_| ())) }
            <Button label="Import and replace" variant={Variant::Danger} {onclick} />
        </>
    };
    let on_close = close.reform(|_| ());
    html! {
        <Dialog id={DIALOG_ID} class="confirm" title="Replace your work?" {actions} {on_close}>
            <p>{ REPLACE_WARNING }</p>
            { bullet_list(file.newer_work.clone()) }
        </Dialog>
    }
}

fn read(file: &gloo::file::File, on_read: Callback<Result<ChosenFile, String>>) {
    let name = file.name();
    if file.size() > MAX_IMPORT_MEGABYTES * 1_000_000 {
        let error = format!("the file is larger than the {MAX_IMPORT_MEGABYTES} MB limit");
        return on_read.emit(Err(failure(&name, &error)));
    }
    browser::read_text(file, move |text| {
        let contents = text
            .ok_or_else(|| "your browser couldn't read the file".to_owned())
            .and_then(|text| storage::read_file(&text))
            .map_err(|error| failure(&name, &error));
        on_read.emit(contents.map(|contents| {
            storage::prepare_for_import();
            ChosenFile {
                name,
                newer_work: storage::newer_work(&contents),
                contents,
            }
        }));
    });
}

fn failure(name: &str, error: &str) -> String {
    format!("Couldn't import {name}: {error}.")
}

/// Imports the contents of an exported file and returns a status message for the learner.
///
/// If the file contains a single lab or a task, this also navigates to it.
///
/// # Errors
///
/// Fails if the file is invalid or its records can't be stored. No saved work is lost in that case.
pub fn import_text(text: &str) -> Result<String, String> {
    import_contents(&storage::read_file(text)?)
}

pub(super) fn import_contents(contents: &Contents) -> Result<String, String> {
    // Flush the open lab first. Otherwise, a delayed save could overwrite the imported lab, or an
    // unsaved copy in memory could take precedence over it.
    storage::prepare_for_import();

    let message = match storage::import(contents) {
        Ok(Some(address)) => {
            browser::navigate(&address.hash());
            "File imported. If the import replaced one of your labs, you can find the previous \
             version in Settings, under \"Recovery copies.\""
        }
        Ok(None) => match &storage::unreadable_labs(contents)[..] {
            [] => {
                "Import complete. Any labs that were replaced are saved as recovery copies in \
                 Settings."
            }
            names => {
                return Ok(format!(
                    "Imported everything except these labs, which are corrupted or from a newer \
                     version of HSM Dojo: {}. They're saved as recovery copies in Settings.",
                    names.join(", ")
                ));
            }
        },
        Err(error) => return Err(format!("{}. Nothing was lost", error.advice())),
    };
    Ok(message.to_owned())
}
