//! The notes of the coach and of the simulator, apart from the output of the tools.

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

/// Shown while a command waits for the worker, and the worker is missing.
const STUCK: &str = "This command needs HSM Dojo's cryptography module, which hasn't loaded or isn't working. Your \
    work is safe. HSM Dojo will keep trying to load the module, and the command will continue once it's ready. To \
    cancel the command, press Ctrl-C in the terminal. If this message doesn't go away, reload the page.";

/// Returns the notes, with `instead` where something waits for what has not come. The region is always there, and not
/// read as a whole, so that each note is announced once when it comes.
pub fn notes(handle: &LabHandle, instead: &Html) -> Html {
    // Without assistance, the result of the lesson has what the coach would have said.
    let unassisted = handle.settings().is("assist", "off");
    let is_shown = |note: &&Note| !(unassisted && matches!(note.kind, NoteKind::Coach { .. }));
    let mut notes: Vec<_> = handle
        .model()
        .notes()
        .iter()
        .filter(is_shown)
        .map(|note| view(handle, note))
        .collect();
    if handle.model().is_waiting_for_chunk() {
        let body = group("div", "note-body", vec![instead.clone()]);
        notes.push(keyed("waits", group("div", "note notice late", vec![body])));
    }
    if handle.model().is_stuck() {
        let body = group("div", "note-body", vec![text_element("p", "", STUCK)]);
        notes.push(keyed("stuck", group("div", "note warning", vec![body])));
    }
    html! {
        <div class="notes" role="status" aria-atomic="false" aria-label="Coach tips and notifications">
            { for notes }
        </div>
    }
}

fn view(handle: &LabHandle, note: &Note) -> Html {
    let (class, body) = match &note.kind {
        NoteKind::Notice(said) => ("note notice", vec![text_element("p", "", said)]),
        NoteKind::Warning(said) => ("note warning", vec![text_element("p", "", said)]),
        NoteKind::Demonstrating(title) => (
            "note notice",
            vec![text_element("p", "", &demonstrating(title))],
        ),
        NoteKind::OtherTab => ("note warning", other_tab(handle)),
        NoteKind::NoWay(why) => ("note notice", vec![prose(handle, why)]),
        NoteKind::Coach {
            text,
            mistake,
            dead_end,
        } => (
            if *mistake {
                "note coach mistake"
            } else {
                "note coach"
            },
            coach(handle, text, *dead_end),
        ),
    };
    let dismiss = Callback::from({
        let (handle, id) = (handle.clone(), note.id);
        move |_| {
            handle.act(Action::Dismiss(id));
            browser::focus_terminal(handle.terminal_id());
        }
    });
    let dismiss = quiet_button("×", Some("Dismiss message".to_owned()), dismiss);
    keyed(
        &note.id.to_string(),
        group("div", class, vec![group("div", "note-body", body), dismiss]),
    )
}

fn demonstrating(title: &str) -> String {
    format!("Demonstrating \"{title}\". Press any key to stop.")
}

fn other_tab(handle: &LabHandle) -> Vec<Html> {
    let go_on = {
        let handle = handle.clone();
        Callback::from(move |_| {
            handle.act(Action::TakeOver);
            browser::focus_terminal(handle.terminal_id());
        })
    };
    let words = "This lab was changed in another tab or window. To avoid overwriting those changes, this tab has \
        stopped saving. Choose \"Load other version\" to switch to the work from the other tab. Choose \"Keep this \
        version\" to continue here and save the other tab's work as a recovery copy, which you can find in Settings.";
    let reload = button("Load other version", Callback::from(|_| browser::reload()));
    vec![
        text_element("p", "", words),
        group(
            "div",
            "row",
            vec![reload, button("Keep this version", go_on)],
        ),
    ]
}

fn coach(handle: &LabHandle, text: &Document, dead_end: bool) -> Vec<Html> {
    let mut parts = vec![text_element("p", "eyebrow", "Coach"), prose(handle, text)];
    if dead_end {
        let mut ways = Vec::new();
        if handle.model().lab().undo_labels().next().is_some() {
            ways.push(way_out(handle, "Undo last command", Input::Undo));
        }
        ways.push(way_out(handle, "Start over", Input::Reset));
        parts.push(group("div", "row", ways));
    }
    parts
}

fn way_out(handle: &LabHandle, label: &'static str, input: Input) -> Html {
    let handle = handle.clone();
    let onclick = Callback::from(move |_| {
        handle.input(input.clone());
        browser::focus_terminal(handle.terminal_id());
    });
    button(label, onclick)
}
