//! The Files tab, where the learner can view, edit, upload, and download files on either machine.

use dojo_base::bytes::to_hex;
use dojo_lab::{FILE_MAX, Input};
use dojo_machine::{
    Machine, MachineId,
    files::{Contents, Entry},
};
use sha2::{Digest, Sha256};
use yew::prelude::*;

use super::{
    controls::{change_on_click, search_field, show_error},
    editor::{EDITOR_ID, TITLE_ID, file_button, file_title, text_area},
};
use crate::web::{
    browser, deferred,
    effects::{focus_after_render, then_focus},
    elements::{button, group, literal, text_element, text_node},
    state::{
        Action, LabHandle,
        panel::{PanelChange, PanelTab},
    },
    ui::{ConfirmButton, DropZone, EmptyState, Feedback, Icon, Segmented},
};

const EDIT_BUTTON_ID: &str = "file-edit";

/// The ID of the Files tab's button. It's always rendered, so it's a safe focus target.
const TAB_ID: &str = "tab-files";

const INTRO: &str = "In this tab, you can edit any file, regardless of who owns it, and you can \
    undo your changes. Passwords that you put in a file are saved as plain text.";

/// Renders the contents of the Files tab.
pub(super) fn render(handle: &LabHandle) -> Vec<Html> {
    if let Some(editing) = handle.model().lab().editing(handle.terminal_id())
        && let Some(pages) = deferred::learner_pages()
    {
        return (pages.program_editor)(handle, &editing);
    }

    let machine = selected_machine(handle);
    let mut children = vec![machine_picker(handle, machine.id)];
    match dojo_view::file(machine, &handle.model().panel().files_open) {
        Some(entry) => children.extend(file_viewer(handle, machine, entry)),
        None => children.extend(file_list(handle, machine)),
    }
    children
}

fn machine_picker(handle: &LabHandle, selected: MachineId) -> Html {
    let value = match selected {
        MachineId::Laptop => "laptop",
        MachineId::Instance => "instance",
    };
    let options = vec![
        ("laptop", "Local computer"),
        ("instance", "Client instance"),
    ];
    let handle = handle.clone();
    let on_change = move |value| {
        let machine = if value == "laptop" {
            MachineId::Laptop
        } else {
            MachineId::Instance
        };
        let change = unless_draft(&handle, PanelChange::FilesMachine(machine));
        handle.dispatch(Action::Panel(change));
    };
    html! { <Segmented id="files-machine" name="Machine" {options} {value} {on_change} /> }
}

/// Returns `change`, which closes the open file, or a message instead if that would drop a draft.
fn unless_draft(handle: &LabHandle, change: PanelChange) -> PanelChange {
    let state = handle.model().panel();
    let is_open = dojo_view::file(selected_machine(handle), &state.files_open).is_some();
    if is_open && state.files_draft.is_some() {
        return PanelChange::Status(Feedback::error("Save or cancel your changes first."));
    }
    change
}

/// Returns the machine selected in the Files tab, defaulting to the first terminal's machine.
fn selected_machine(handle: &LabHandle) -> &Machine {
    let model = handle.model();
    let default = if model.is_connected() {
        MachineId::Instance
    } else {
        MachineId::Laptop
    };
    let id = model.panel().files_machine.unwrap_or(default);
    model.lab().world().machine(id)
}

fn file_list(handle: &LabHandle, machine: &Machine) -> Vec<Html> {
    let controls = vec![
        search_field(handle, "Search files"),
        upload_button(handle, machine.id),
    ];
    let mut children = vec![group("div", "row", controls)];

    let query = handle.model().panel().search(PanelTab::Files);
    let listing = dojo_view::listing(machine, query);
    if listing.is_empty() {
        children.push(html! { <EmptyState icon={Icon::Search} title="No files match" /> });
    }
    for (directory, rows) in listing {
        let items = rows.iter().map(|row| {
            let open = PanelChange::OpenFile(machine.id, row.path.clone());
            let open_button = button(&row.entry.name, change_and_focus(handle, open, TITLE_ID));
            html! { <li translate="no">{ open_button }{ metadata(row.entry) }</li> }
        });
        children.push(literal("h3", "", &directory));
        children.push(group("ul", "files", items.collect()));
    }
    children.push(text_element("p", "help", INTRO));
    children
}

fn metadata(entry: &Entry) -> Html {
    let text = format!("{} {:o}, {} bytes", entry.owner, entry.mode, entry.size());
    text_element("span", "muted", &text)
}

fn file_viewer(handle: &LabHandle, machine: &Machine, entry: &Entry) -> Vec<Html> {
    let state = handle.model().panel();
    let path = &state.files_open;
    let close = unless_draft(handle, PanelChange::OpenFile(machine.id, String::new()));
    let on_close = change_and_focus(handle, close, TAB_ID);
    let mut buttons = vec![file_button(None, "All files", on_close)];

    let contents = match text_contents(entry) {
        Ok(contents) => contents,
        Err(message) => {
            return vec![
                file_title(path),
                group("div", "row", buttons),
                text_element("p", "", message),
            ];
        }
    };

    let body = if state.files_editing {
        let on_cancel = change_and_focus(handle, PanelChange::EditFile(false), EDIT_BUTTON_ID);
        let digest = to_hex(&Sha256::digest(contents));
        let is_stale = state.files_base.as_ref().is_some_and(|it| *it != digest);
        buttons.push(save_button(is_stale, on_save(handle, machine.id)));
        buttons.push(file_button(None, "Cancel", on_cancel));

        // The key includes the machine, because both machines can have a file at the same path.
        let key = format!("{:?} {path}", machine.id);
        let text = state.files_draft.as_deref().unwrap_or(contents);
        let handle = handle.clone();
        let oninput = Callback::from(move |event: InputEvent| {
            let draft = PanelChange::FileDraft(browser::event_value(&event), Some(digest.clone()));
            handle.dispatch(Action::Panel(draft));
        });
        text_area(key, path, text, None, Some(oninput))
    } else {
        let on_edit = change_and_focus(handle, PanelChange::EditFile(true), EDITOR_ID);
        let name = entry.name.clone();
        let text = handle.model().lab().recall(contents);
        let on_download = Callback::from(move |_| browser::download(&name, &text));
        buttons.push(file_button(Some(EDIT_BUTTON_ID), "Edit", on_edit));
        buttons.push(file_button(None, "Download", on_download));
        buttons.push(file_button(None, "Delete", on_delete(handle, machine.id)));

        html! {
            <pre translate="no" class="file" tabindex="0" aria-label="File contents">{ text_node(&handle.model().lab().recall(contents)) }</pre>
        }
    };
    vec![
        file_title(path),
        metadata(entry),
        group("div", "row", buttons),
        body,
    ]
}

/// Returns a file's text, or a message that explains why it can't be displayed.
fn text_contents(entry: &Entry) -> Result<&str, &'static str> {
    match &entry.contents {
        Contents::Directory | Contents::Program { .. } => {
            Err("This file is a program, so you can't view or edit it.")
        }
        file => std::str::from_utf8(file.bytes())
            .map_err(|_| "This is a binary file, so it can't be displayed."),
    }
}

/// Returns a click handler that applies `change` and then focuses the element `focus_id`. Use it
/// for a button that disappears when clicked.
fn change_and_focus(
    handle: &LabHandle,
    change: PanelChange,
    focus_id: &'static str,
) -> Callback<MouseEvent> {
    then_focus(change_on_click(handle, change), [focus_id, TAB_ID])
}

/// Renders the Save button, which asks first if the file has changed since the edit began.
fn save_button(is_stale: bool, on_save: Callback<()>) -> Html {
    if !is_stale {
        return file_button(None, "Save", on_save.reform(|_| ()));
    }
    html! {
        <ConfirmButton
            key="overwrite"
            label="Save"
            question="Overwrite the newer file?"
            consequence="This file changed after you started editing it. Saving replaces those \
                changes with your text."
            confirm_label="Overwrite"
            on_confirm={on_save}
        />
    }
}

/// Returns a handler that saves the edited text. The editor stays open if the save fails.
fn on_save(handle: &LabHandle, machine: MachineId) -> Callback<()> {
    let handle = handle.clone();
    Callback::from(move |()| {
        let Some(editor) = browser::element(EDITOR_ID) else {
            return;
        };

        // The lab takes an undo snapshot only if it accepts the change, so compare snapshot numbers
        // to find out whether the save succeeded.
        let previous_snapshot = handle.model().lab().next_undo_snapshot();
        put_open_file(&handle, machine, Some(browser::field_value(&editor)));
        if handle.model().lab().next_undo_snapshot() != previous_snapshot {
            handle.dispatch(Action::Panel(PanelChange::EditFile(false)));
        }
        focus_after_render([EDIT_BUTTON_ID, EDITOR_ID]);
    })
}

/// Returns a click handler that deletes the open file. The file stays open if that fails.
fn on_delete(handle: &LabHandle, machine: MachineId) -> Callback<MouseEvent> {
    let handle = handle.clone();
    Callback::from(move |_| {
        put_open_file(&handle, machine, None);
        focus_after_render([TITLE_ID, TAB_ID]);
    })
}

/// Replaces the open file's contents, or deletes the file if `text` is `None`.
fn put_open_file(handle: &LabHandle, machine: MachineId, text: Option<String>) {
    handle.input(Input::PutFile {
        machine,
        path: handle.model().panel().files_open.clone(),
        text,
    });
}

/// Renders a button that uploads a text file to the learner's home directory on `machine`.
fn upload_button(handle: &LabHandle, machine: MachineId) -> Html {
    let handle = handle.clone();
    let on_files = move |files: Vec<web_sys::File>| {
        if let Some(file) = files.into_iter().next() {
            upload(handle.clone(), machine, &file.into());
        }
    };
    html! { <DropZone label="Upload a text file" compact=true {on_files} /> }
}

fn upload(handle: LabHandle, machine: MachineId, file: &gloo::file::File) {
    let path = file.name();
    if file.size() > FILE_MAX as u64 {
        let message = format!("{path} is too large to upload. The limit is {FILE_MAX} bytes.");
        show_error(&handle, message);
        return;
    }

    browser::read_text(file, move |text| match text {
        // A NUL or a replacement character indicates a binary file.
        Some(text) if !text.contains(['\0', char::REPLACEMENT_CHARACTER]) => {
            save_upload(&handle, machine, &path, &text);
        }
        _ => {
            let message = format!("Couldn't upload {path}. You can only upload text files.");
            show_error(&handle, message);
        }
    });
}

fn save_upload(handle: &LabHandle, machine: MachineId, name: &str, text: &str) {
    let read = || {
        let Machine { files, home, .. } = handle.model().lab().world().machine(machine);
        let path = files.style().resolve(home, name);
        files.read(&path, "root").ok().map(<[u8]>::to_vec)
    };
    let is_replacement = read().is_some();
    handle.input(Input::PutFile {
        machine,
        path: name.to_owned(),
        text: Some(text.to_owned()),
    });
    let feedback = if read().as_deref() != Some(text.as_bytes()) {
        Feedback::error(format!("Couldn't upload {name}."))
    } else if is_replacement {
        Feedback::success(format!(
            "Uploaded {name}, replacing the file with that name."
        ))
    } else {
        Feedback::success(format!("Uploaded {name}."))
    };
    handle.dispatch(Action::Panel(PanelChange::Status(feedback)));
}
