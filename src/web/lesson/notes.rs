//! Coach notes and simulator notices, which appear below the terminal so that they can't be
//! mistaken for a tool's output.

use yew::prelude::*;

use super::prose::prose;
use crate::{
    course::Document,
    lab::Input,
    web::{
        browser,
        elements::{button, group, keyed, quiet_button, text_element},
        state::{Action, LabHandle, Note, NoteKind},
    },
};

/// The notice shown while a command is waiting for an unresponsive cryptography worker.
const WORKER_UNAVAILABLE: &str = "This command needs HSM Dojo's cryptography module, which hasn't \
    loaded or isn't working. Your work is safe. HSM Dojo will keep trying to load the module, and \
    the command will continue once it's ready. To cancel the command, press Ctrl-C in the \
    terminal. If this message doesn't go away, reload the page.";

const OTHER_TAB_WARNING: &str = "This lab was changed in another tab or window. To avoid \
    overwriting those changes, this tab has stopped saving. Choose \"Load other version\" to \
    switch to the work from the other tab. Choose \"Keep this version\" to continue here and save \
    the other tab's work as a recovery copy, which you can find in Settings.";

/// Renders the coach notes, notices, and warnings. `placeholder` is the loading message to show
/// while the learner's input is waiting for part of the app to download.
///
/// The live region is always present and isn't atomic, so screen readers announce each note once.
pub fn notes(handle: &LabHandle, placeholder: &Html) -> Html {
    let model = handle.model();
    // When assistance is off, the coach's advice appears in the lesson summary instead.
    let hide_coach = handle.settings().is("assist", "off");
    let mut notes: Vec<_> = model
        .notes()
        .iter()
        .filter(|note| !(hide_coach && matches!(note.kind, NoteKind::Coach { .. })))
        .map(|note| dismissible_note(handle, note))
        .collect();

    if model.is_waiting_for_chunk() {
        let body = group("div", "note-body", vec![placeholder.clone()]);
        notes.push(keyed(
            "waits",
            group("div", "note notice delayed", vec![body]),
        ));
    }
    if model.is_stuck() {
        let message = text_element("p", "", WORKER_UNAVAILABLE);
        let body = group("div", "note-body", vec![message]);
        notes.push(keyed("stuck", group("div", "note warning", vec![body])));
    }
    html! {
        <div
            class="notes"
            role="status"
            aria-atomic="false"
            aria-label="Coach tips and notifications"
        >
            { for notes }
        </div>
    }
}

fn dismissible_note(handle: &LabHandle, note: &Note) -> Html {
    let (class, body) = match &note.kind {
        NoteKind::Notice(message) => ("note notice", vec![text_element("p", "", message)]),
        NoteKind::Warning(message) => ("note warning", vec![text_element("p", "", message)]),
        NoteKind::Demonstrating(title) => {
            let message = format!("Demonstrating \"{title}\". Press any key to stop.");
            ("note notice", vec![text_element("p", "", &message)])
        }
        NoteKind::OtherTab => ("note warning", other_tab_warning(handle)),
        NoteKind::DemonstrationBlocked(reason) => ("note notice", vec![prose(handle, reason)]),
        NoteKind::Coach {
            text,
            mistake,
            dead_end,
        } => {
            let class = if *mistake {
                "note coach mistake"
            } else {
                "note coach"
            };
            (class, coach_note(handle, text, *dead_end))
        }
    };

    let on_dismiss = act_and_focus_terminal(handle, Action::Dismiss(note.id));
    let children = vec![
        group("div", "note-body", body),
        quiet_button("×", Some("Dismiss message".to_owned()), on_dismiss),
    ];
    keyed(&note.id.to_string(), group("div", class, children))
}

fn other_tab_warning(handle: &LabHandle) -> Vec<Html> {
    let on_keep = act_and_focus_terminal(handle, Action::TakeOver);
    let buttons = vec![
        button("Load other version", Callback::from(|_| browser::reload())),
        button("Keep this version", on_keep),
    ];
    vec![
        text_element("p", "", OTHER_TAB_WARNING),
        group("div", "row", buttons),
    ]
}

/// Renders the body of a coach note. `is_dead_end` means that no command can fix the learner's
/// mistake, so the note also offers to undo or start over.
fn coach_note(handle: &LabHandle, text: &Document, is_dead_end: bool) -> Vec<Html> {
    let mut children = vec![text_element("p", "eyebrow", "Coach"), prose(handle, text)];
    if is_dead_end {
        let mut buttons = Vec::new();
        if handle.model().lab().undo_labels().next().is_some() {
            let on_undo = act_and_focus_terminal(handle, Action::Input(Input::Undo));
            buttons.push(button("Undo last command", on_undo));
        }
        let on_reset = act_and_focus_terminal(handle, Action::Input(Input::Reset));
        buttons.push(button("Start over", on_reset));
        children.push(group("div", "row", buttons));
    }
    children
}

fn act_and_focus_terminal(handle: &LabHandle, action: Action) -> Callback<MouseEvent> {
    let handle = handle.clone();
    Callback::from(move |_| {
        handle.dispatch(action.clone());
        browser::focus_terminal(handle.terminal_id());
    })
}
