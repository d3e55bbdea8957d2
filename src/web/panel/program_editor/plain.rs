//! The plain editor, an ordinary text area. It has no modes, so it suits screen readers and
//! on-screen keyboards.

use dojo_base::console::EditRequest;
use web_sys::{HtmlTextAreaElement, KeyboardEvent};
use yew::prelude::*;

use super::{
    super::{
        controls::show_error,
        editor::{EDITOR_ID, text_area},
    },
    finish,
};
use crate::web::{
    browser,
    elements::text_element,
    state::{Action, LabHandle},
};

const VIM_HELP: &str = "Unlike in vim, you don't need to press \"i\" before you type. To save and \
    quit, type \":wq\" on a new line at the end of the file and press Enter. To quit without \
    saving, use \":q!\" instead.";

const NANO_HELP: &str = "Press Ctrl-S or Ctrl-O to save and close the editor. If you haven't \
    changed anything, you can press Ctrl-X to close the editor.";

/// What to do with unsaved changes when closing the editor that stands in for a program like `vim`.
#[derive(Clone, Copy)]
pub(super) enum Exit {
    Save,
    Discard,
    /// Closes the editor only if there are no unsaved changes.
    IfUnchanged,
}

/// Renders the instructions and the text area.
pub(super) fn render(handle: &LabHandle, editing: &EditRequest, is_vim: bool) -> Vec<Html> {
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
        text_element("p", "muted", help),
        text_area(key, path, text, Some(onkeydown), Some(oninput)),
    ]
}

/// Sends the edited text to the program that opened the editor, or tells it to quit without saving.
///
/// If the program can't save the file, it reports the error and the editor stays open.
pub(super) fn close(handle: &LabHandle, exit: Exit) {
    let Some(field) = browser::element(EDITOR_ID) else {
        return;
    };
    let Some(editing) = handle.model().lab().editing(handle.terminal_id()) else {
        return;
    };

    let text = browser::field_value(&field);
    let contents = match exit {
        Exit::Save => Some(text),
        Exit::IfUnchanged if text != browser::normalize_newlines(&editing.text) => {
            let message = "You have unsaved changes. Choose \"Save\" or \"Discard.\"";
            show_error(handle, message.to_owned());
            return;
        }
        Exit::Discard | Exit::IfUnchanged => None,
    };
    finish(handle, contents);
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
