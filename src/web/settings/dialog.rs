//! The Settings dialog, whose form is generated from the [`SETTINGS`] table.

use yew::prelude::*;

use super::saved_work::{rerender, saved_work_section};
use crate::{
    view::{SETTINGS, Setting, Settings},
    web::{
        browser, deferred,
        elements::{button, group, primary_button, text_element},
        storage,
    },
};

const DIALOG_ID: &str = "settings";

const SHORTCUTS: [(&str, &str); 10] = [
    ("↑ ↓", "Browse command history"),
    ("Ctrl-R", "Search command history"),
    (
        "Tab",
        "Complete a command or path. To move keyboard focus out of the terminal input, press \
         Shift-Tab, or press Tab on an empty line.",
    ),
    ("Ctrl-C", "Interrupt the command, or copy the selected text"),
    ("Ctrl-D", "Send end of input (EOF)"),
    ("Ctrl-L", "Clear the screen"),
    ("Ctrl-A, Ctrl-E", "Move to the start or end of the line"),
    (
        "Ctrl-U, Ctrl-K, Ctrl-W",
        "Delete to the start of the line, delete to the end of the line, or delete the previous \
         word",
    ),
    (
        "F6, Shift-F6",
        "Move to the next or previous panel (unless app keyboard shortcuts are off)",
    ),
    (
        "Any letter",
        "Jump to the terminal when you aren't in a text field (unless app keyboard shortcuts are \
         off)",
    ),
];

const ERASE_WARNING: &str = "This permanently erases your progress, labs, settings, and recovery \
    copies from this browser. You can restore them only from a file that you exported earlier.";

/// The app state and callbacks that the Settings dialog needs.
pub struct SettingsDialog<'a> {
    /// The learner's current settings.
    pub settings: Settings,
    /// Receives the new settings when the learner changes one.
    pub on_change: &'a Callback<Settings>,
    /// The status message that reports the result of an import.
    pub status: &'a UseStateHandle<String>,
    /// Whether a lab is open, in which case the dialog offers to export it.
    pub in_lab: bool,
    /// Reloads the current page's data from storage after an import.
    pub on_import: &'a Callback<()>,
}

/// Renders the Settings button and dialog. The dialog shows `placeholder` until its contents load.
///
/// This uses a native `<dialog>` so that the browser traps focus and restores it afterward.
pub fn settings_dialog(dialog: &SettingsDialog<'_>, placeholder: &Html) -> Html {
    let status = dialog.status.clone();
    let onclick = Callback::from(move |_| {
        rerender(&status);
        browser::open_dialog(DIALOG_ID);
    });
    let open_button = html! {
        <button type="button" class="quiet" aria-haspopup="dialog" {onclick}>{ "Settings" }</button>
    };

    let body = match deferred::learner_pages() {
        Some(pages) => (pages.settings)(dialog),
        None => vec![placeholder.clone()],
    };
    let done_button = primary_button("Done", Callback::from(|_| close()));
    let children = vec![
        html! { <h2 id="settings-title">{ "Settings" }</h2> },
        group("div", "dialog-body", body),
        group("p", "row", vec![done_button]),
    ];
    let modal = html! {
        <dialog id={DIALOG_ID} aria-labelledby="settings-title">{ for children }</dialog>
    };
    Html::from_iter([open_button, modal])
}

/// Closes the Settings dialog. Does nothing if it's already closed.
pub fn close() {
    browser::close_dialog(DIALOG_ID);
}

/// Renders the body of the Settings dialog.
///
/// Call this only through [`deferred`]. A direct call would pull its code into the app's initial
/// download.
pub fn dialog_contents(dialog: &SettingsDialog<'_>) -> Vec<Html> {
    let fields = SETTINGS
        .iter()
        .map(|setting| radio_group(setting, dialog.settings, dialog.on_change));
    let sections = [
        shortcut_reference(),
        saved_work_section(dialog.status, dialog.in_lab, dialog.on_import),
        erase_section(),
    ];
    fields.chain(sections).collect()
}

fn radio_group(
    setting: &'static Setting,
    settings: Settings,
    on_change: &Callback<Settings>,
) -> Html {
    let options = setting.options.iter().map(|&(value, label)| {
        let checked = settings.is(setting.id, value);
        let onchange = on_change.reform(move |_| settings.with(setting.id, value));
        html! {
            <label key={value} class="choice">
                <input type="radio" name={setting.id} {value} {checked} {onchange} />
                { label }
            </label>
        }
    });

    let mut children = vec![text_element("legend", "", setting.title)];
    if !setting.help.is_empty() {
        children.push(text_element("p", "help", setting.help));
    }
    children.push(group("div", "row", options.collect()));
    group("fieldset", "", children)
}

fn shortcut_reference() -> Html {
    let entries = SHORTCUTS.iter().flat_map(|(keys, description)| {
        [
            group("dt", "", vec![text_element("kbd", "", keys)]),
            text_element("dd", "", description),
        ]
    });
    let children = vec![
        text_element("summary", "", "Keyboard shortcut reference"),
        group("dl", "shortcut-list", entries.collect()),
    ];
    group("details", "", children)
}

/// Renders the button that erases all saved data. It's in a collapsed section to prevent accidents.
fn erase_section() -> Html {
    let onclick = Callback::from(|_| {
        storage::erase();
        browser::restart_at_home();
    });
    let children = vec![
        text_element("summary", "", "Erase everything"),
        text_element("p", "", ERASE_WARNING),
        group("p", "row", vec![button("Erase everything now", onclick)]),
    ];
    group("details", "", children)
}
