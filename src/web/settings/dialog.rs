//! The Settings dialog, whose form is generated from the [`SETTINGS`] table.

use dojo_classroom::results::VERSION;
use dojo_view::{SETTINGS, Setting, SettingGroup, Settings};
use yew::prelude::*;

use super::saved_work::{rerender, saved_work_section};
use crate::web::{
    addresses::Route,
    browser, deferred,
    elements::{group, primary_button, text_element},
    storage,
    ui::{self, Button, ConfirmButton, Dialog, Feedback, Icon, Segmented, Variant},
};

const DIALOG_ID: &str = "settings";

const SHORTCUTS: [(&str, &str); 15] = [
    ("↑ ↓", "Browse command history"),
    (
        "Ctrl-R",
        "Search command history. Enter runs the match, and Esc lets you edit it.",
    ),
    ("Alt-.", "Insert the previous command's last argument"),
    (
        "Tab",
        "Complete a command, option, or path. To move keyboard focus out of the terminal input, \
         press Shift-Tab, or press Tab on an empty line.",
    ),
    ("Ctrl-C", "Interrupt the command, or copy the selected text"),
    ("Ctrl-D", "Send end of input (EOF)"),
    ("Ctrl-L", "Clear the screen"),
    ("Ctrl-A, Ctrl-E", "Move to the start or end of the line"),
    ("Alt-B, Alt-F", "Move back or forward one word"),
    ("Ctrl-U, Ctrl-K", "Cut to the start or end of the line"),
    (
        "Alt-Backspace, Alt-D",
        "Cut the previous or next word. Avoid Ctrl-W, which closes the tab in most browsers.",
    ),
    ("Ctrl-Y", "Paste the text that you cut"),
    (
        "F6, Shift-F6",
        "Move between the current step, the terminal, and the cluster panel (unless app keyboard \
         shortcuts are off)",
    ),
    ("Alt-N", "Switch to the next terminal (except on macOS)"),
    (
        "Any letter",
        "Jump to the terminal when you aren't in a text field (unless app keyboard shortcuts are \
         off)",
    ),
];

const ERASE_WARNING: &str = "This permanently erases your progress, labs, settings, and recovery \
    copies from this browser. You can restore them only from a file that you exported earlier.";

/// The app state and callbacks that the Settings dialog needs.
pub(crate) struct SettingsDialog<'a> {
    /// The learner's current settings.
    pub settings: Settings,
    /// Receives the new settings when the learner changes one.
    pub on_change: &'a Callback<Settings>,
    /// The status message that reports the result of an import.
    pub status: &'a UseStateHandle<Option<Feedback>>,
    /// Whether a lab is open, in which case the dialog offers to export it.
    pub in_lab: bool,
    /// Whether the app is cached for offline use, or `None` if this build has no offline mode.
    pub works_offline: Option<bool>,
    /// Reloads the current page's data from storage after an import.
    pub on_import: &'a Callback<()>,
}

/// Renders the Settings button and dialog. The dialog shows `placeholder` until its contents load.
pub(crate) fn settings_dialog(dialog: &SettingsDialog<'_>, placeholder: &Html) -> Html {
    let status = dialog.status.clone();
    let onclick = Callback::from(move |_| {
        ui::open_dialog(DIALOG_ID);
        rerender(&status);
    });
    let body = match deferred::learner_pages() {
        // The form is large and reads storage, so rendering it with every page would be slow.
        _ if !browser::is_showing_dialog(DIALOG_ID) => Vec::new(),
        Some(pages) => (pages.settings)(dialog),
        None => vec![placeholder.clone()],
    };
    let actions = primary_button("Done", Callback::from(|_| close()));
    html! {
        <>
            <Button
                label="Settings"
                icon={Icon::Sliders}
                class="settings-button"
                variant={Variant::Quiet}
                {onclick}
            />
            <Dialog id={DIALOG_ID} class="settings" title="Settings" {actions}>{ for body }</Dialog>
        </>
    }
}

/// Closes the Settings dialog. Does nothing if it's already closed.
pub fn close() {
    browser::close_dialog(DIALOG_ID);
}

/// Renders the body of the Settings dialog.
///
/// Call this only through [`deferred`]. A direct call would pull its code into the app's initial
/// download.
pub(crate) fn dialog_contents(dialog: &SettingsDialog<'_>) -> Vec<Html> {
    let mut sections = Vec::new();
    for group in SettingGroup::ALL {
        let rows = SETTINGS
            .iter()
            .filter(|setting| setting.group == group)
            .map(|setting| setting_row(setting, dialog.settings, dialog.on_change));
        sections.push(html! {
            <section class="settings-group"><h3>{ group.title() }</h3>{ for rows }</section>
        });
    }
    sections.extend([
        shortcut_reference(),
        saved_work_section(dialog.status, dialog.in_lab, dialog.on_import),
        erase_section(),
        about_section(dialog.works_offline),
    ]);
    sections
}

fn setting_row(
    setting: &'static Setting,
    settings: Settings,
    on_change: &Callback<Settings>,
) -> Html {
    html! {
        <div class="setting">
            <div>
                <p class="setting-title">{ setting.title }</p>
                if !setting.help.is_empty() {
                    <p class="help">{ setting.help }</p>
                }
            </div>
            <Segmented
                id={setting.id}
                name={setting.title}
                options={setting.sorted_options()}
                value={settings.value(setting.id)}
                on_change={on_change.reform(move |value| settings.with(setting.id, value))}
            />
        </div>
    }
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

fn erase_section() -> Html {
    let on_confirm = |()| {
        storage::erase();
        browser::restart_at_home();
    };
    html! {
        <div class="setting">
            <p class="help">{ "Remove all of HSM Dojo's data from this browser." }</p>
            <ConfirmButton
                label="Erase everything"
                question="Erase everything?"
                consequence={ERASE_WARNING}
                confirm_label="Erase everything now"
                {on_confirm}
            />
        </div>
    }
}

fn about_section(works_offline: Option<bool>) -> Html {
    let help = Route::parse(&browser::hash()).help_hash();
    html! {
        <section class="settings-group">
            <h3>{ "About" }</h3>
            <div class="setting">
                <div>
                    <p class="setting-title">{ format!("HSM Dojo {VERSION}") }</p>
                    <p class="help">
                        { "Results record this version. The part after the plus sign is a digest \
                           of the simulator's source code." }
                    </p>
                </div>
                <a href={help} onclick={|_| close()}>{ "Help for this page" }</a>
            </div>
            { works_offline.map(offline_row) }
        </section>
    }
}

fn offline_row(is_ready: bool) -> Html {
    let (title, help) = if is_ready {
        (
            "Ready to work offline.",
            "This browser has a copy of the whole app, including every lesson.",
        )
    } else {
        (
            "No offline copy yet.",
            "The app saves one after it has loaded. That takes HTTPS and a browser that allows \
             service workers.",
        )
    };
    html! { <div><p class="setting-title">{ title }</p><p class="help">{ help }</p></div> }
}
