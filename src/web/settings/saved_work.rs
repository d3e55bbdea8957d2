//! The "Your work" section of the Settings dialog, which handles export, import, and recovery
//! copies.

use yew::prelude::*;

use crate::web::{
    browser,
    elements::{button, group, list, text_element},
    state::LabHandle,
    storage::{self, BrowserStorage, RecoveryCopy},
    ui::{Button, Card, ConfirmButton, DropZone, Feedback, Status},
};

/// The size limit for an imported file. It's higher than a browser's local storage quota.
const MAX_IMPORT_MEGABYTES: u64 = 12;

const STORAGE_HELP: &str = "Your work is saved in this browser and isn't sent anywhere unless you \
    opened HSM Dojo from a learning platform. Browsers can delete a site's saved data. For \
    example, Safari deletes it if you don't visit the site for seven days. Before you take a long \
    break, choose \"Export everything.\"";

/// Renders the export and import buttons, followed by any recovery copies.
///
/// When the learner imports a file, the result is shown in `status`. If the import succeeds,
/// `on_import` is also emitted.
pub fn saved_work_section(
    status: &UseStateHandle<Option<Feedback>>,
    in_lab: bool,
    on_import: &Callback<()>,
) -> Html {
    let mut children = vec![
        text_element("h3", "", "Your work"),
        text_element("p", "help", STORAGE_HELP),
        group("div", "row", file_buttons(status, in_lab, on_import)),
        text_element("p", "help", storage::EXPORT_WARNING),
        html! { <Status feedback={(**status).clone()} /> },
    ];

    let copies = BrowserStorage::open()
        .map(|storage| storage.recovery_copies())
        .unwrap_or_default();
    if !copies.is_empty() {
        let items = copies.iter().map(|copy| recovery_copy_item(copy, status));
        children.push(text_element("h3", "", "Recovery copies"));
        children.push(list("ul", "cards", "Recovery copies", items.collect()));
    }
    group("section", "settings-group saving", children)
}

fn file_buttons(
    status: &UseStateHandle<Option<Feedback>>,
    in_lab: bool,
    on_import: &Callback<()>,
) -> Vec<Html> {
    let status = status.setter();
    let on_import = on_import.clone();
    let on_files = move |files: Vec<web_sys::File>| {
        if let Some(file) = files.into_iter().next() {
            import_file(&file.into(), &status, &on_import);
        }
    };

    let mut buttons = vec![button(
        "Export everything",
        Callback::from(|_| export_everything()),
    )];
    if in_lab {
        buttons.push(button("Export this lab", Callback::from(|_| export_lab())));
    }
    buttons.push(html! { <DropZone label="Import file" accept=".json" compact=true {on_files} /> });
    buttons
}

fn recovery_copy_item(copy: &RecoveryCopy, status: &UseStateHandle<Option<Feedback>>) -> Html {
    let title = copy.title();
    let kilobytes = copy.length.div_ceil(1000);
    let description = format!("{title}: {}, {kilobytes} KB", copy.reason.description());

    let on_download = {
        let name = copy.key.clone();
        Callback::from(move |_| {
            if let Ok(Some(text)) = BrowserStorage::open().and_then(|storage| storage.read(&name)) {
                browser::download(&format!("{name}.json"), &text);
            }
        })
    };
    let on_confirm = {
        let name = copy.key.clone();
        let status = status.clone();
        move |()| {
            _ = BrowserStorage::open().and_then(|storage| storage.remove(&name));
            rerender(&status);
        }
    };
    html! {
        <Card key={&*copy.key} tag="li">
            { text_element("p", "", &description) }
            <div class="row">
                <Button label="Download" name={format!("Download {title}")} onclick={on_download} />
                <ConfirmButton
                    label="Delete"
                    name={format!("Delete {title}")}
                    question="Permanently delete this recovery copy?"
                    consequence={description.clone()}
                    confirm_label="Delete copy"
                    {on_confirm}
                />
            </div>
        </Card>
    }
}

/// Refreshes the list of recovery copies. Setting `status` to its current value forces a render.
pub fn rerender(status: &UseStateHandle<Option<Feedback>>) {
    status.set((**status).clone());
}

fn export_lab() {
    let Some(handle) = storage::save_now() else {
        return;
    };
    let lab = handle.model().lab();
    let lab_file = storage::lab_file(&lab.save(), Some(&serialize_screens(&handle)));
    let contents = storage::with_attempts(lab_file, lab);
    let name = format!("hsm-dojo-{}.json", handle.address().name());
    browser::download(&name, &contents);
}

/// Downloads all saved work, along with the open lab and any records that exist only in memory.
fn export_everything() {
    let open_lab = storage::save_now();
    let mut records = storage::in_memory();
    if let Some(handle) = open_lab {
        let address = handle.address();
        records.push((storage::lab_key(address), handle.model().lab().save()));
        records.push((storage::screens_key(address), serialize_screens(&handle)));
    }
    let contents = storage::export_everything(records);
    browser::download("hsm-dojo-everything.json", &contents);
}

fn serialize_screens(handle: &LabHandle) -> String {
    storage::serialize_screens(&handle.model().screens(), handle.model().screen_history())
}

fn import_file(
    file: &gloo::file::File,
    status: &UseStateSetter<Option<Feedback>>,
    on_import: &Callback<()>,
) {
    let status = status.clone();
    let on_import = on_import.clone();
    let name = file.name();
    let report = move |result: Result<String, String>| match result {
        Ok(message) => {
            on_import.emit(());
            status.set(Some(Feedback::success(message)));
        }
        Err(error) => status.set(Some(Feedback::error(format!(
            "Couldn't import {name}: {error}."
        )))),
    };

    if file.size() > MAX_IMPORT_MEGABYTES * 1_000_000 {
        let error = format!("the file is larger than the {MAX_IMPORT_MEGABYTES} MB limit");
        report(Err(error));
        return;
    }
    browser::read_text(file, move |text| match text {
        Some(text) => report(import_text(&text)),
        None => report(Err("your browser couldn't read the file".to_owned())),
    });
}

/// Imports the contents of an exported file and returns a status message for the learner.
///
/// If the file contains a single lab or a task, this also navigates to it.
///
/// # Errors
///
/// Fails if the file is invalid or its records can't be stored. No saved work is lost in that case.
pub fn import_text(text: &str) -> Result<String, String> {
    let contents = storage::read_file(text)?;

    // Flush the open lab first. Otherwise, a delayed save could overwrite the imported lab, or an
    // unsaved copy in memory could take precedence over it.
    storage::prepare_for_import();

    let message = match storage::import(&contents) {
        Ok(Some(address)) => {
            browser::navigate(&address.hash());
            "File imported. If the import replaced one of your labs, you can find the previous \
             version in Settings, under \"Recovery copies.\""
        }
        Ok(None) => {
            "Import complete. Any labs that were replaced or couldn't be opened are saved as \
             recovery copies in Settings."
        }
        Err(error) => return Err(format!("{}. Nothing was lost", error.advice())),
    };
    Ok(message.to_owned())
}
