//! The text editor in the Files tab.
//!
//! The editor also stands in for terminal editors such as `vim` and `nano`. In that case, the
//! emulated program saves the file with the permissions of the user who started it.

use dojo_base::program::FileFailure;
use web_sys::{HtmlTextAreaElement, KeyboardEvent};
use yew::prelude::*;

use super::controls::show_error;
use crate::{
    lab::{EditRequest, Input},
    web::{
        browser,
        elements::{group, text_element, text_node},
        state::{Action, LabHandle},
        ui::Button,
    },
};

/// The element ID of the file editor's text area.
pub const EDITOR_ID: &str = "file-text";

/// The ID of the heading that shows the open file's path.
pub const TITLE_ID: &str = "file-title";

const VIM_HELP: &str = "Unlike in vim, you don't need to press \"i\" before you type. To save and \
    quit, type \":wq\" on a new line at the end of the file and press Enter. To quit without \
    saving, use \":q!\" instead.";

const NANO_HELP: &str = "Press Ctrl-S or Ctrl-O to save and close the editor. If you haven't \
    changed anything, you can press Ctrl-X to close the editor.";

/// What to do with unsaved changes when closing the editor that stands in for a program like `vim`.
#[derive(Clone, Copy)]
enum Exit {
    Save,
    Discard,
    /// Closes the editor only if there are no unsaved changes.
    IfUnchanged,
}

/// Renders the editor for a file that a program in the terminal has opened.
pub fn program_editor(handle: &LabHandle, editing: &EditRequest) -> Vec<Html> {
    let exit_button = |label, exit| {
        let handle = handle.clone();
        file_button(None, label, Callback::from(move |_| close(&handle, exit)))
    };
    let buttons = vec![
        exit_button("Save", Exit::Save),
        exit_button("Discard", Exit::Discard),
    ];

    let is_vim = handle
        .model()
        .lab()
        .session(handle.terminal_id())
        .is_some_and(|session| session.program() == "vim");
    let help = if is_vim { VIM_HELP } else { NANO_HELP };

    let onkeydown = on_key_down(handle, is_vim);
    let oninput = {
        let handle = handle.clone();
        Callback::from(move |event: InputEvent| {
            handle.dispatch(Action::Draft(browser::event_value(&event)));
        })
    };
    let path = &editing.path;
    let key = format!("{} {path}", handle.terminal_id());
    let text = editing.draft.as_ref().unwrap_or(&editing.text);
    vec![
        file_title(path),
        group("div", "row", buttons),
        text_element("p", "muted", help),
        text_area(key, path, text, Some(onkeydown), Some(oninput)),
    ]
}

/// Renders the editor's text area with `text` as its initial contents. The learner's edits are kept
/// until `key` changes.
pub fn text_area(
    key: String,
    path: &str,
    text: &str,
    onkeydown: Option<Callback<KeyboardEvent>>,
    oninput: Option<Callback<InputEvent>>,
) -> Html {
    html! {
        <textarea
            {key}
            id={EDITOR_ID}
            aria-label={format!("Contents of {path}")}
            spellcheck="false"
            autocapitalize="off"
            autocomplete="off"
            defaultvalue={text.to_owned()}
            {onkeydown}
            {oninput}
        />
    }
}

/// Renders the open file's path as a heading that can receive focus.
pub fn file_title(path: &str) -> Html {
    html! { <h3 id={TITLE_ID} tabindex="-1">{ text_node(path) }</h3> }
}

/// Renders a button for the toolbar above an open file.
///
/// The button is keyed so that Yew doesn't reuse its element for a different button. Otherwise, a
/// double-click could trigger two different actions.
pub fn file_button(
    id: Option<&'static str>,
    label: &'static str,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! { <Button key={label} {id} {label} {onclick} /> }
}

/// Sends the edited text to the program that opened the editor, or tells it to quit without saving.
///
/// If the program can't save the file, it reports the error and the editor stays open.
fn close(handle: &LabHandle, exit: Exit) {
    let Some(field) = browser::element(EDITOR_ID) else {
        return;
    };
    let Some(editing) = handle.model().lab().editing(handle.terminal_id()) else {
        return;
    };

    let text = browser::field_value(&field);
    let contents = match exit {
        Exit::Save => Ok(text.into_bytes()),
        Exit::IfUnchanged if text != browser::normalize_newlines(&editing.text) => {
            let message = "You have unsaved changes. Choose \"Save\" or \"Discard.\"";
            show_error(handle, message.to_owned());
            return;
        }
        Exit::Discard | Exit::IfUnchanged => Err(FileFailure),
    };
    handle.input(Input::File(contents));
}

/// Returns a key handler for saving and exiting. It accepts `nano`'s shortcuts no matter which
/// program opened the editor. If `is_vim` is set, it also accepts commands such as `:wq` typed at
/// the end of the text.
fn on_key_down(handle: &LabHandle, is_vim: bool) -> Callback<KeyboardEvent> {
    let handle = handle.clone();
    Callback::from(move |event: KeyboardEvent| {
        let Some(field) = event.target_dyn_into::<HtmlTextAreaElement>() else {
            return;
        };
        let selection_start = field.selection_start().ok().flatten();
        let caret = field.selection_end().ok().flatten();

        let exit = match (event.ctrl_key(), event.key().as_str()) {
            (true, "s" | "o") => Exit::Save,
            // Ctrl-X exits only if nothing is selected. Otherwise, it cuts the selection as usual.
            (true, "x") if selection_start == caret => Exit::IfUnchanged,
            (false, "Enter") if is_vim && caret == Some(field.text_length()) => {
                let text = field.value();
                let Some((contents, exit)) = strip_vim_command(&text) else {
                    return;
                };
                field.set_value(contents);
                handle.dispatch(Action::Draft(contents.to_owned()));
                exit
            }
            _ => return,
        };
        event.prevent_default();
        close(&handle, exit);
    })
}

/// Removes a trailing `vim` command from `text`, returning the remaining text and how to exit.
///
/// Most commands must be on their own line. `:wq`, `:wq!`, and `:q!` can also follow other text,
/// because people are used to typing them right after pressing Escape.
fn strip_vim_command(text: &str) -> Option<(&str, Exit)> {
    const COMMANDS: [(&str, Exit); 7] = [
        (":wq", Exit::Save),
        (":wq!", Exit::Save),
        (":x", Exit::Save),
        (":w", Exit::Save),
        ("ZZ", Exit::Save),
        (":q", Exit::IfUnchanged),
        (":q!", Exit::Discard),
    ];
    COMMANDS.into_iter().find_map(|(command, exit)| {
        let contents = text.strip_suffix(command)?;
        let is_on_own_line = contents.is_empty() || contents.ends_with('\n');
        let can_follow_text = matches!(command, ":wq" | ":wq!" | ":q!");
        (is_on_own_line || can_follow_text).then_some((contents, exit))
    })
}
