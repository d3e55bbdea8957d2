//! The settings dialog. Its form is made from the table of settings.

use yew::prelude::*;

use super::saved_work::{redraw, saving_controls};
use crate::{
    view::{SETTINGS, Setting, Settings},
    web::{
        browser, deferred,
        elements::{button, group, primary_button, text_element},
        storage,
    },
};

const DIALOG: &str = "settings";

/// What the dialog shows and changes.
pub struct SettingsDialog<'a> {
    /// The settings of the page.
    pub settings: Settings,
    /// Called when the learner changes them.
    pub choose: &'a Callback<Settings>,
    /// What became of a file.
    pub said: &'a UseStateHandle<String>,
    /// A lab is open.
    pub in_lab: bool,
    /// Draws the page again from its records.
    pub reopen: &'a Callback<()>,
}

/// Returns the button that opens the dialog, and the dialog, with `instead` in place of what has not come. A native
/// dialog keeps the focus inside and gives it back.
pub fn settings_dialog(dialog: &SettingsDialog<'_>, instead: &Html) -> Html {
    let said = dialog.said.clone();
    let open = Callback::from(move |_| {
        redraw(&said);
        browser::open_dialog(DIALOG);
    });
    let mut parts = vec![html! { <h2 id="settings-title">{ "Settings" }</h2> }];
    parts.push(group(
        "div",
        "dialog-body",
        deferred::learner_pages()
            .map_or_else(|| vec![instead.clone()], |pages| (pages.settings)(dialog)),
    ));
    let done = primary_button("Done", Callback::from(|_| close()));
    parts.push(group("p", "row", vec![done]));
    let button = html! { <button type="button" class="quiet" aria-haspopup="dialog" onclick={open}>{ "Settings" }</button> };
    let dialog =
        html! { <dialog id={DIALOG} aria-labelledby="settings-title">{ for parts }</dialog> };
    [button, dialog].into_iter().collect()
}

pub fn contents(dialog: &SettingsDialog<'_>) -> Vec<Html> {
    let fields = SETTINGS
        .iter()
        .map(|setting| field(setting, dialog.settings, dialog.choose));
    let more = [
        keyboard(),
        saving_controls(dialog.said, dialog.in_lab, dialog.reopen),
        erase(),
    ];
    fields.chain(more).collect()
}

/// Returns the list of the keys of the terminal and of the page.
fn keyboard() -> Html {
    const KEYS: [(&str, &str); 10] = [
        ("↑ ↓", "Browse command history"),
        ("Ctrl-R", "Search command history"),
        (
            "Tab",
            "Complete a command or path. To move keyboard focus out of the terminal input, press Shift-Tab, or press \
             Tab on an empty line.",
        ),
        ("Ctrl-C", "Interrupt the command, or copy the selected text"),
        ("Ctrl-D", "Send end of input (EOF)"),
        ("Ctrl-L", "Clear the screen"),
        ("Ctrl-A, Ctrl-E", "Move to the start or end of the line"),
        (
            "Ctrl-U, Ctrl-K, Ctrl-W",
            "Delete to the start of the line, delete to the end of the line, or delete the previous word",
        ),
        (
            "F6, Shift-F6",
            "Move to the next or previous panel (unless app keyboard shortcuts are off)",
        ),
        (
            "Any letter",
            "Jump to the terminal when you aren't in a text field (unless app keyboard shortcuts are off)",
        ),
    ];
    let row = |(keys, what): &(&str, &str)| {
        [
            group("dt", "", vec![text_element("kbd", "", keys)]),
            text_element("dd", "", what),
        ]
    };
    let rows = group("dl", "keys", KEYS.iter().flat_map(row).collect());
    group(
        "details",
        "",
        vec![
            text_element("summary", "", "Keyboard shortcut reference"),
            rows,
        ],
    )
}

/// Returns the button that erases everything that this app has stored, inside a closed section.
fn erase() -> Html {
    let onclick = Callback::from(|_| {
        storage::erase();
        browser::restart_at_home();
    });
    let words = "This permanently erases your progress, labs, settings, and recovery copies from this browser. You \
        can restore them only from a file that you exported earlier.";
    let button = group("p", "row", vec![button("Erase everything now", onclick)]);
    group(
        "details",
        "",
        vec![
            text_element("summary", "", "Erase everything"),
            text_element("p", "", words),
            button,
        ],
    )
}

/// Closes the dialog.
pub fn close() {
    browser::close_dialog(DIALOG);
}

fn field(setting: &'static Setting, settings: Settings, choose: &Callback<Settings>) -> Html {
    let option = |&(word, title): &(&'static str, &'static str)| {
        let onchange = choose.reform(move |_| settings.with(setting.id, word));
        html! {
            <label key={word} class="choice">
                <input type="radio" name={setting.id} value={word} checked={settings.is(setting.id, word)} {onchange} />
                { title }
            </label>
        }
    };
    let mut parts = vec![text_element("legend", "", setting.title)];
    if !setting.help.is_empty() {
        parts.push(text_element("p", "help", setting.help));
    }
    parts.push(group(
        "div",
        "row",
        setting.options.iter().map(option).collect(),
    ));
    group("fieldset", "", parts)
}
