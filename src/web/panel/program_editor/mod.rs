//! The editor that opens in the Files tab when a terminal runs `vi`, `nano`, or `notepad`.
//!
//! The emulated program saves the file, with the permissions of the user who started it.

mod modal;
mod plain;
mod text_area;

use dojo_base::{console::EditRequest, program::FileFailure};
use dojo_lab::Input;
use yew::prelude::*;

use self::{
    modal::{ModalEditor, Program},
    plain::Exit,
};
use super::editor::{EDITOR_ID, file_button, file_title};
use crate::web::{browser, effects::after_render, elements::group, state::LabHandle};

/// Renders the editor for a file that a program in the terminal has opened.
pub(crate) fn program_editor(handle: &LabHandle, editing: &EditRequest) -> Vec<Html> {
    let session = handle.model().lab().session(handle.terminal_id());
    let program = session.and_then(|session| Program::named(session.program()));
    let is_plain = match handle.settings().value("editor") {
        "auto" => browser::is_touch_screen(),
        value => value == "plain",
    };

    let mut children = vec![file_title(&editing.path)];
    match program {
        Some(program) if !is_plain => children.push(html! {
            <ModalEditor
                key={format!("{} {}", handle.terminal_id(), editing.path)}
                handle={handle.clone()}
                editing={editing.clone()}
                {program}
            />
        }),
        _ => {
            let on_save = {
                let handle = handle.clone();
                Callback::from(move |_| plain::close(&handle, Exit::Save))
            };
            let switch = program.map(|program| (program.switch_label(), "real"));
            children.push(toolbar(handle, on_save, switch));
            children.extend(plain::render(handle, editing, program == Some(Program::Vi)));
        }
    }
    children
}

/// Renders the buttons above the text. `switch` is the label and the value of the `editor` setting
/// for the button that switches to the other kind of editor.
fn toolbar(
    handle: &LabHandle,
    on_save: Callback<MouseEvent>,
    switch: Option<(&'static str, &'static str)>,
) -> Html {
    let on_discard = {
        let handle = handle.clone();
        Callback::from(move |_| finish(&handle, None))
    };
    let mut buttons = vec![
        file_button(None, "Save", on_save),
        file_button(None, "Discard", on_discard),
    ];
    if let Some((label, value)) = switch {
        let handle = handle.clone();
        let on_switch = Callback::from(move |_| {
            handle.change_setting("editor", value);
            after_render(|| browser::focus(EDITOR_ID));
        });
        buttons.push(file_button(None, label, on_switch));
    }
    group("div", "row", buttons)
}

/// Tells the program to save `contents` and quit, or to quit without saving if it's `None`. If the
/// program can't save the file, it reports the error and the editor stays open.
fn finish(handle: &LabHandle, contents: Option<String>) {
    let contents = contents.map(String::into_bytes).ok_or(FileFailure);
    handle.input(Input::File(contents));
}
