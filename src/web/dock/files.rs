//! The tab of the machines' files: the simulator lets the learner read, edit, upload and download them.

use dojo_base::program::FileFailure;
use dojo_machine::files::{Contents, Entry};
use web_sys::{HtmlTextAreaElement, KeyboardEvent};
use yew::prelude::*;

use super::controls::{on_click, search};
use crate::{
    host::{Machine, MachineId},
    lab::{Editing, FILE_MAX, Input},
    view,
    web::{
        browser,
        effects::{focus_after_drawing, then_focus},
        elements::{button, group, text_element, text_node, toggle},
        state::{
            Action, LabHandle,
            dock::{DockChange, DockTab},
        },
    },
};

/// Id of the field in which a file is edited.
pub const EDITOR: &str = "file-text";

/// Id of the button that starts editing.
const EDIT: &str = "file-edit";

/// Id of the heading with the path of the open file.
const TITLE: &str = "file-title";

/// Id of the tab, which is always there.
const TAB: &str = "tab-files";

/// Returns what is in the tab.
pub fn panel(handle: &LabHandle) -> Vec<Html> {
    if let Some(editing) = handle.model().lab().editing(handle.terminal_id()) {
        return edited_by_program(handle, &editing);
    }
    let machine = machine(handle);
    let state = handle.model().dock();
    let choice = |id: MachineId, label| {
        toggle(
            label,
            machine.id == id,
            on_click(handle, DockChange::FilesMachine(id)),
        )
    };
    let machines = vec![
        choice(MachineId::Laptop, "Local computer"),
        choice(MachineId::Instance, "Client instance"),
    ];
    let mut parts = vec![group("div", "row", machines)];
    match view::file(machine, &state.files_open) {
        Some(entry) => parts.extend(opened(handle, machine, entry)),
        None => {
            parts.push(text_element(
                "p",
                "",
                "In this tab, you can edit any file, regardless of who owns it, and you can undo your changes. \
                 Passwords that you put in a file are saved as plain text.",
            ));
            parts.push(group(
                "div",
                "row",
                vec![search(handle, "Search files"), upload(handle, machine.id)],
            ));
            for (folder, rows) in view::listing(machine, state.search(DockTab::Files)) {
                parts.push(text_element("h3", "", &folder));
                let item = |row: &view::FileRow| {
                    let open = change_and_focus(
                        handle,
                        DockChange::OpenFile(machine.id, row.path.clone()),
                        TITLE,
                    );
                    group(
                        "li",
                        "",
                        vec![button(&row.entry.name, open), details(row.entry)],
                    )
                };
                parts.push(group("ul", "files", rows.iter().map(item).collect()));
            }
        }
    }
    parts
}

/// Returns the machine whose files are shown: the chosen one, or the one that the terminal is on.
fn machine(handle: &LabHandle) -> &Machine {
    let here = if handle.model().is_connected() {
        MachineId::Instance
    } else {
        MachineId::Laptop
    };
    handle
        .model()
        .lab()
        .world()
        .machine(handle.model().dock().files_machine.unwrap_or(here))
}

/// Returns owner, mode and size of a file.
fn details(entry: &Entry) -> Html {
    text_element(
        "span",
        "soft",
        &format!("{} {:o}, {} bytes", entry.owner, entry.mode, entry.size()),
    )
}

/// Returns an open file with its buttons.
fn opened(handle: &LabHandle, machine: &Machine, entry: &Entry) -> Vec<Html> {
    let state = handle.model().dock();
    let path = &state.files_open;
    let mut controls = vec![control(
        "",
        "All files",
        change_and_focus(handle, DockChange::OpenFile(machine.id, String::new()), TAB),
    )];
    let contents = match &entry.contents {
        Contents::Folder | Contents::Program { .. } => {
            Err("This file is a program, so you can't view or edit it.")
        }
        file => std::str::from_utf8(file.bytes())
            .map_err(|_| "This is a binary file, so it can't be displayed."),
    };
    let contents = match contents {
        Ok(contents) => contents,
        Err(why) => {
            return vec![
                title(path),
                group("div", "row", controls),
                text_element("p", "", why),
            ];
        }
    };
    let body = if state.files_editing {
        controls.push(control("", "Save", save(handle, machine.id)));
        controls.push(control(
            "",
            "Cancel",
            change_and_focus(handle, DockChange::EditFile(false), EDIT),
        ));
        // The same path on another machine is another file with another text.
        editor(
            format!("{:?} {path}", machine.id),
            path,
            contents,
            None,
            None,
        )
    } else {
        let (name, raw) = (entry.name.clone(), contents.to_owned());
        controls.push(control(
            EDIT,
            "Edit",
            change_and_focus(handle, DockChange::EditFile(true), EDITOR),
        ));
        controls.push(control(
            "",
            "Download",
            Callback::from(move |_| browser::download(&name, &raw)),
        ));
        controls.push(control("", "Delete", remove(handle, machine.id)));
        html! { <pre class="file" tabindex="0" aria-label="File contents">{ text_node(contents) }</pre> }
    };
    vec![
        title(path),
        details(entry),
        group("div", "row", controls),
        body,
    ]
}

/// Returns the field in which a text is edited.
fn editor(
    key: String,
    path: &str,
    text: &str,
    onkeydown: Option<Callback<KeyboardEvent>>,
    oninput: Option<Callback<InputEvent>>,
) -> Html {
    html! {
        <textarea {key} id={EDITOR} aria-label={format!("Contents of {path}")} spellcheck="false"
            autocapitalize="off" autocomplete="off" defaultvalue={text.to_owned()} {onkeydown} {oninput} />
    }
}

/// How the learner ends the editor of a program.
#[derive(Clone, Copy)]
enum End {
    /// The program saves the text.
    Save,
    /// The file stays as it is.
    Leave,
    /// The same, unless the text has changes.
    LeaveUnchanged,
}

/// Returns the file that a program of the terminal edits here, such as `vim`. The program saves it, with the rights of
/// its user.
fn edited_by_program(handle: &LabHandle, Editing { path, text, draft }: &Editing) -> Vec<Html> {
    let button = |label, how| {
        let handle = handle.clone();
        control("", label, Callback::from(move |_| end(&handle, how)))
    };
    let is_vim = handle
        .model()
        .lab()
        .session(handle.terminal_id())
        .is_some_and(|session| session.program() == "vim");
    let keys = if is_vim {
        "Unlike in vim, you don't need to press \"i\" before you type. To save and quit, type \":wq\" on a new line at \
         the end of the file and press Enter. To quit without saving, use \":q!\" instead."
    } else {
        "Press Ctrl-S or Ctrl-O to save and close the editor. If you haven't changed anything, you can press Ctrl-X to \
         close the editor."
    };
    let keep = {
        let handle = handle.clone();
        Callback::from(move |event: InputEvent| {
            handle.act(Action::Draft(browser::event_value(&event)))
        })
    };
    let text = draft.as_ref().unwrap_or(text);
    vec![
        title(path),
        group(
            "div",
            "row",
            vec![button("Save", End::Save), button("Discard", End::Leave)],
        ),
        text_element("p", "soft", keys),
        editor(
            format!("{} {path}", handle.terminal_id()),
            path,
            text,
            Some(on_editor_key(handle, is_vim)),
            Some(keep),
        ),
    ]
}

/// Ends the editor of a program. The program says why a file cannot be saved, and its editor stays open.
fn end(handle: &LabHandle, how: End) {
    let Some((field, editing)) =
        browser::element(EDITOR).zip(handle.model().lab().editing(handle.terminal_id()))
    else {
        return;
    };
    let typed = browser::field_value(&field);
    let text = match how {
        End::Save => Some(typed.into_bytes()),
        End::LeaveUnchanged if typed != browser::as_in_field(&editing.text) => {
            return say(
                handle,
                "You have unsaved changes. Choose \"Save\" or \"Discard.\"".to_owned(),
            );
        }
        End::Leave | End::LeaveUnchanged => None,
    };
    handle.input(Input::File(text.ok_or(FileFailure)));
}

/// Returns what the keys of `nano` do in the editor of any program, and the last line in that of `vim`.
fn on_editor_key(handle: &LabHandle, is_vim: bool) -> Callback<KeyboardEvent> {
    let handle = handle.clone();
    Callback::from(move |event: KeyboardEvent| {
        let Some(field) = event.target_dyn_into::<HtmlTextAreaElement>() else {
            return;
        };
        let (start, caret) = (
            field.selection_start().ok().flatten(),
            field.selection_end().ok().flatten(),
        );
        let how = match (event.ctrl_key(), &*event.key()) {
            (true, "s" | "o") => End::Save,
            // With a selection, the browser cuts it.
            (true, "x") if start == caret => End::LeaveUnchanged,
            (false, "Enter") if is_vim && caret == Some(field.text_length()) => {
                let text = field.value();
                let Some((before, how)) = vim_command(&text) else {
                    return;
                };
                field.set_value(before);
                handle.act(Action::Draft(before.to_owned()));
                how
            }
            _ => return,
        };
        event.prevent_default();
        end(&handle, how);
    })
}

/// Returns the text before a command of `vim` at its end, and what the command does. After Escape, people type `:wq`
/// and `:q!` right behind their text.
fn vim_command(text: &str) -> Option<(&str, End)> {
    const COMMANDS: [(&str, End); 7] = [
        (":wq", End::Save),
        (":wq!", End::Save),
        (":x", End::Save),
        (":w", End::Save),
        ("ZZ", End::Save),
        (":q", End::LeaveUnchanged),
        (":q!", End::Leave),
    ];
    COMMANDS.into_iter().find_map(|(command, how)| {
        let before = text.strip_suffix(command)?;
        let is_line = before.is_empty() || before.ends_with('\n');
        (is_line || matches!(command, ":wq" | ":wq!" | ":q!")).then_some((before, how))
    })
}

/// Returns the path of the open file. It gets the focus when the file is opened.
fn title(path: &str) -> Html {
    html! { <h3 id={TITLE} tabindex="-1">{ text_node(path) }</h3> }
}

/// Returns a button in the row of an open file. It has a key, so that its element does not become another button of the
/// row, and a double click does not do two things.
fn control(id: &'static str, label: &'static str, onclick: Callback<MouseEvent>) -> Html {
    html! { <button key={label} type="button" id={(!id.is_empty()).then_some(id)} {onclick}>{ label }</button> }
}

/// Returns a click handler that changes the pane, which removes the button, and moves the focus to another element.
fn change_and_focus(
    handle: &LabHandle,
    change: DockChange,
    to: &'static str,
) -> Callback<MouseEvent> {
    then_focus(on_click(handle, change), [to, TAB])
}

/// Saves the text in the editor. If the lab refuses it, the editor stays open.
fn save(handle: &LabHandle, machine: MachineId) -> Callback<MouseEvent> {
    let handle = handle.clone();
    Callback::from(move |_| {
        let Some(editor) = browser::element(EDITOR) else {
            return;
        };
        let before = handle.model().lab().last_snapshot();
        put(&handle, machine, Some(browser::field_value(&editor)));
        if handle.model().lab().last_snapshot() != before {
            handle.act(Action::Dock(DockChange::EditFile(false)));
        }
        focus_after_drawing([EDIT, EDITOR]);
    })
}

/// Removes the open file. If the lab refuses that, it stays open.
fn remove(handle: &LabHandle, machine: MachineId) -> Callback<MouseEvent> {
    let handle = handle.clone();
    Callback::from(move |_| {
        put(&handle, machine, None);
        focus_after_drawing([TITLE, TAB]);
    })
}

/// Replaces the text of the open file, or removes the file.
fn put(handle: &LabHandle, machine: MachineId, text: Option<String>) {
    handle.input(Input::PutFile {
        machine,
        path: handle.model().dock().files_open.clone(),
        text,
    });
}

/// Returns the button that uploads a text file to the learner's home on a machine.
fn upload(handle: &LabHandle, machine: MachineId) -> Html {
    let handle = handle.clone();
    let onchange = Callback::from(move |event: Event| {
        let Some(file) = browser::chosen_file(&event) else {
            return;
        };
        let (handle, path) = (handle.clone(), file.name());
        if file.size() > FILE_MAX as u64 {
            return say(
                &handle,
                format!("{path} is too large to upload. The limit is {FILE_MAX} bytes."),
            );
        }
        browser::read_text(&file, move |text| {
            match text.filter(|text| !text.contains(['\0', '\u{fffd}'])) {
                Some(text) => handle.input(Input::PutFile {
                    machine,
                    path,
                    text: Some(text),
                }),
                None => say(
                    &handle,
                    format!("Couldn't upload {path}. You can only upload text files."),
                ),
            }
        });
    });
    html! {
        <label class="button">
            { "Upload" }<input type="file" class="visually-hidden" aria-label="Upload a text file" {onchange} />
        </label>
    }
}

fn say(handle: &LabHandle, words: String) {
    handle.act(Action::Dock(DockChange::Say(words)));
}
