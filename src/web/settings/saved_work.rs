//! The "Your work" section of the Settings dialog, which handles export, import, and recovery
//! copies.

use std::cmp::Reverse;

use yew::prelude::*;

use super::importing::{ImportButton, import_contents};
use crate::web::{
    browser,
    elements::{button, group, list, text_element},
    state::{LabHandle, ScreenHistory},
    storage::{self, BrowserStorage, RecoveryCopy},
    ui::{Button, Card, ConfirmButton, Feedback, Status},
};

const STORAGE_HELP: &str = "Your work is saved in this browser and isn't sent anywhere unless you \
    opened HSM Dojo from a learning platform. Browsers can delete a site's saved data. For \
    example, Safari deletes it if you don't visit the site for seven days. Before you take a long \
    break, choose \"Export everything.\"";

/// Renders the export and import buttons, followed by any recovery copies.
///
/// When the learner imports a file, the result is shown in `status`. If the import succeeds,
/// `on_import` is also emitted.
pub(crate) fn saved_work_section(
    status: &UseStateHandle<Option<Feedback>>,
    in_lab: bool,
    on_import: &Callback<()>,
) -> Html {
    let on_result = {
        let (status, on_import) = (status.setter(), on_import.clone());
        Callback::from(move |result: Result<String, String>| {
            if result.is_ok() {
                on_import.emit(());
            }
            status.set(Some(result.map_or_else(Feedback::error, Feedback::success)));
        })
    };
    let mut buttons = vec![button(
        "Export everything",
        Callback::from(|_| export_everything()),
    )];
    if in_lab {
        buttons.push(button("Export this lab", Callback::from(|_| export_lab())));
    }
    buttons.push(html! { <ImportButton on_result={&on_result} /> });

    let mut children = vec![
        text_element("h3", "", "Your work"),
        text_element("p", "help", STORAGE_HELP),
        group("div", "row", buttons),
        text_element("p", "help", storage::EXPORT_WARNING),
        html! { <Status feedback={(**status).clone()} /> },
    ];

    let mut copies = BrowserStorage::open()
        .map(|storage| storage.recovery_copies())
        .unwrap_or_default();
    copies.sort_by_cached_key(|copy| Reverse(copy.date()));
    if !copies.is_empty() {
        let items = copies
            .iter()
            .map(|copy| recovery_copy_item(copy, status, &on_result));
        children.push(text_element("h3", "", "Recovery copies"));
        children.push(list("ul", "cards", "Recovery copies", items.collect()));
    }
    group("section", "settings-group saving", children)
}

fn recovery_copy_item(
    copy: &RecoveryCopy,
    status: &UseStateHandle<Option<Feedback>>,
    on_result: &Callback<Result<String, String>>,
) -> Html {
    let title = copy.subject();
    let date = copy
        .date()
        .map_or("Date unknown".to_owned(), |date| browser::local_time(&date));
    let kilobytes = copy.length.div_ceil(1000);
    let description = format!("{date}, {}, {kilobytes} KB", copy.reason.description());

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
            storage::retry_saving();
            rerender(&status);
        }
    };
    let on_restore = {
        let copy = copy.clone();
        on_result.reform(move |_| {
            match copy
                .contents()
                .and_then(|contents| import_contents(&contents))
            {
                Ok(_) => {
                    Ok("Restored. Anything that it replaced is now a recovery copy.".to_owned())
                }
                Err(error) => Err(format!("Couldn't restore the copy: {error}.")),
            }
        })
    };
    html! {
        <Card key={&*copy.key} tag="li" heading="h4" title={title.clone()}>
            { text_element("p", "muted", &description) }
            <div class="row">
                if copy.is_restorable() {
                    <Button label="Restore" name={format!("Restore {title}")} onclick={on_restore} />
                }
                <Button label="Download" name={format!("Download {title}")} onclick={on_download} />
                <ConfirmButton
                    label="Delete"
                    name={format!("Delete {title}")}
                    question="Permanently delete this recovery copy?"
                    consequence={format!("{title}: {description}")}
                    confirm_label="Delete copy"
                    {on_confirm}
                />
            </div>
        </Card>
    }
}

/// Refreshes the list of recovery copies. Setting `status` to its current value forces a render.
pub(crate) fn rerender(status: &UseStateHandle<Option<Feedback>>) {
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
    // This also merges other tabs' progress into any that's only in memory.
    storage::retry_saving();
    let open_lab = storage::current_lab();
    let mut records = storage::in_memory();
    let open_address = open_lab.as_ref().map(LabHandle::address);
    for unsaved in storage::all_unsaved() {
        if unsaved.address.is_storable() && Some(unsaved.address) != open_address {
            let screens = storage::serialize_screens(&unsaved.screens, ScreenHistory::default());
            records.push((storage::lab_key(unsaved.address), unsaved.lab.save()));
            records.push((storage::screens_key(unsaved.address), screens));
        }
    }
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
