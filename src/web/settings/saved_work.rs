//! Export and import of saved work, and the list of the texts in quarantine.

use yew::prelude::*;

use crate::web::{
    browser, elements,
    elements::{group, text_element, text_node},
    state::LabHandle,
    storage,
    storage::{BrowserStorage, Quarantined},
};

/// Size in MB of the largest file that is opened: more than a browser stores for a page.
const MEGABYTES_MAX: u64 = 12;

/// Returns the buttons to save and to open files, and the list of the texts in quarantine. `in_lab` is true where a lab
/// is open; `reopen` draws the page again from its records. What became of a file is `said`.
pub fn saving_controls(said: &UseStateHandle<String>, in_lab: bool, reopen: &Callback<()>) -> Html {
    let mut parts = vec![
        text_element("h3", "", "Your work"),
        text_element(
            "p",
            "help",
            "Your work is saved in this browser and isn't sent anywhere unless you opened HSM Dojo from a learning \
             platform. Browsers can delete a site's saved data. For example, Safari deletes it if you don't visit the \
             site for seven days. Before you take a long break, choose \"Export everything.\"",
        ),
        text_element("p", "help", storage::READABLE),
        group("div", "row", buttons(said, in_lab, reopen)),
        html! { <p role="status">{ text_node(said) }</p> },
    ];
    let quarantined = BrowserStorage::open()
        .map(|storage| storage.quarantined())
        .unwrap_or_default();
    if !quarantined.is_empty() {
        let rows = quarantined.iter().map(|text| row(text, said));
        parts.push(text_element("h3", "", "Recovery copies"));
        parts.push(html! { <ul role="list" aria-label="Recovery copies">{ for rows }</ul> });
    }
    group("section", "saving", parts)
}

fn buttons(said: &UseStateHandle<String>, in_lab: bool, reopen: &Callback<()>) -> Vec<Html> {
    let (say, reopen) = (said.setter(), reopen.clone());
    let open = move |event: Event| open_file(&event, &say, &reopen);
    let mut buttons = vec![
        html! {
            <label class="button">
                <input type="file" class="visually-hidden" accept=".json" onchange={open} />
                { "Import file" }
            </label>
        },
        elements::button("Export everything", Callback::from(|_| save_everything())),
    ];
    if in_lab {
        buttons.insert(
            0,
            elements::button("Export this lab", Callback::from(|_| save_lab())),
        );
    }
    buttons
}

fn row(quarantined: &Quarantined, said: &UseStateHandle<String>) -> Html {
    let (title, kilobytes) = (quarantined.title(), quarantined.length.div_ceil(1000));
    let words = format!("{title}: {}, {kilobytes} KB", quarantined.reason.words());
    let name = quarantined.name.clone();
    let download = Callback::from(move |_| {
        if let Ok(Some(text)) = BrowserStorage::open().and_then(|storage| storage.read(&name)) {
            browser::download(&format!("{name}.json"), &text);
        }
    });
    let (name, said, question) = (
        quarantined.name.clone(),
        said.clone(),
        format!("Permanently delete this recovery copy? {words}"),
    );
    let delete = Callback::from(move |_| {
        if gloo::dialogs::confirm(&question) {
            _ = BrowserStorage::open().and_then(|storage| storage.remove(&name));
            redraw(&said);
        }
    });
    let button = |(label, onclick)| {
        let title = AttrValue::from(title.to_owned());
        html! { <button type="button" {onclick}>{ label }<span class="visually-hidden">{ title }</span></button> }
    };
    let buttons = [("Download ", download), ("Delete ", delete)].map(button);
    group(
        "li",
        "",
        vec![
            text_element("p", "", &words),
            group("div", "row", buttons.into()),
        ],
    )
}

/// Draws the list again.
pub fn redraw(said: &UseStateHandle<String>) {
    said.set((**said).clone());
}

fn save_lab() {
    if let Some(handle) = storage::save_now() {
        let text = storage::lab_file(&handle.model().lab().save(), Some(&screens(&handle)));
        let text = storage::with_attempts(text, handle.model().lab());
        browser::download(&format!("hsm-dojo-{}.json", handle.address().name()), &text);
    }
}

/// Saves the stored records, and the open lab even where the browser does not store it.
fn save_everything() {
    let (handle, mut open) = (storage::save_now(), storage::in_memory());
    if let Some(handle) = handle {
        open.push((
            storage::lab_key(handle.address()),
            handle.model().lab().save(),
        ));
        open.push((storage::screens_key(handle.address()), screens(&handle)));
    }
    browser::download("hsm-dojo-everything.json", &storage::everything_file(open));
}

fn screens(handle: &LabHandle) -> String {
    storage::screens_text(&handle.model().screens(), handle.model().left())
}

fn open_file(event: &Event, say: &UseStateSetter<String>, reopen: &Callback<()>) {
    let Some(file) = browser::chosen_file(event) else {
        return;
    };
    let (say, reopen, name) = (say.clone(), reopen.clone(), file.name());
    let finish = move |outcome: Result<String, String>| {
        if outcome.is_ok() {
            reopen.emit(());
        }
        say.set(outcome.unwrap_or_else(|why| format!("Couldn't import {name}: {why}.")));
    };
    // A file that is too large is not read at all.
    if file.size() > MEGABYTES_MAX * 1_000_000 {
        return finish(Err(format!(
            "the file is larger than the {MEGABYTES_MAX} MB limit"
        )));
    }
    browser::read_text(&file, move |text| {
        finish(
            text.ok_or_else(|| "your browser couldn't read the file".to_owned())
                .and_then(|text| import_text(&text)),
        );
    });
}

/// Imports the text of a file. Returns what to tell the learner.
///
/// # Errors
/// Why nothing has changed.
pub fn import_text(text: &str) -> Result<String, String> {
    let contents = storage::read_file(text)?;
    // A late write would overwrite what is imported, and an unsaved lab would hide it.
    storage::hand_over();
    match storage::import(&contents) {
        Ok(Some(address)) => {
            browser::go(&address.hash());
            Ok("File imported. If the import replaced one of your labs, you can find the previous version in Settings, \
                under \"Recovery copies.\"".to_owned())
        }
        Ok(None) => {
            Ok("Import complete. Any labs that were replaced or couldn't be opened are saved as recovery copies in \
                Settings."
                .to_owned())
        }
        Err(error) => Err(format!("{}. Nothing was lost", error.advice())),
    }
}
