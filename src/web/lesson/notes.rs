//! Coach notes and simulator notices, which appear below the terminal so that they can't be
//! mistaken for a tool's output.

use dojo_lab::Input;
use dojo_lesson::Document;
use yew::prelude::*;

use super::{damage, prose::prose};
use crate::web::{
    browser, deferred,
    elements::{button, group, text_element},
    state::{Action, LabHandle, Note, NoteKind},
    ui::{Button, Callout, Icon, Tone, Variant},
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

const OTHER_TAB_IN_EXAM: &str = "You continued this exam in another tab, and that's the work that \
    counts. This tab won't accept commands until you choose \"Load other version.\"";

/// Renders the coach notes, notices, and warnings. `placeholder` is the loading message to show
/// while the learner's input is waiting for part of the app to download.
///
/// `step_status` announces the notes, so this region doesn't.
pub fn notes(handle: &LabHandle, placeholder: &Html) -> Html {
    let model = handle.model();
    let (coach_notes, others): (Vec<_>, Vec<_>) = model
        .notes()
        .iter()
        .filter(|note| note.kind.skipped_time().is_none())
        .partition(|note| matches!(note.kind, NoteKind::Coach { .. }));
    let mut notes: Vec<_> = others
        .into_iter()
        .map(|note| render_note(handle, note, 0))
        .collect();

    // The coach shows one note at a time. When assistance is off, its advice appears in the lesson
    // summary instead.
    if let Some((first, waiting)) = coach_notes.split_first()
        && !handle.settings().is("assist", "off")
    {
        notes.push(render_note(handle, first, waiting.len()));
    }
    notes.extend(deferred::learner_pages().map(|pages| (pages.why)(handle)));
    if model.is_waiting_for_chunk() {
        notes.push(html! {
            <Callout key="waits" tone={Tone::Info} icon={Icon::Clock} class="note notice delayed">
                { placeholder.clone() }
            </Callout>
        });
    }
    if model.is_stuck() {
        notes.push(html! {
            <Callout key="stuck" tone={Tone::Warning} class="note warning">
                <p>{ WORKER_UNAVAILABLE }</p>
            </Callout>
        });
    }
    html! {
        <div
            class="notes"
            role="status"
            aria-live="off"
            aria-label="Coach tips and notifications"
        >
            { for notes }
        </div>
    }
}

/// Renders a note with the button that dismisses it. `waiting` is the number of coach notes that
/// will follow this one.
fn render_note(handle: &LabHandle, note: &Note, waiting: usize) -> Html {
    let paragraph = |text: &str| vec![text_element("p", "", text)];
    let (tone, class, body) = match &note.kind {
        NoteKind::Notice(message) => (Tone::Info, "notice", paragraph(message)),
        NoteKind::Warning(message) => (Tone::Warning, "warning", paragraph(message)),
        NoteKind::Demonstrating(title) => {
            let message = format!("Demonstrating \"{title}\". Press any key to stop.");
            (Tone::Info, "notice", paragraph(&message))
        }
        NoteKind::OtherTab => (Tone::Warning, "warning", other_tab_warning(handle)),
        NoteKind::DemonstrationBlocked(text) => (Tone::Info, "notice", vec![prose(handle, text)]),
        NoteKind::Coach {
            text,
            mistake,
            dead_end,
        } => {
            let body = coach_note(handle, text, *dead_end);
            if *mistake {
                (Tone::Warning, "coach mistake", body)
            } else {
                (Tone::Info, "coach", body)
            }
        }
    };
    let title = matches!(note.kind, NoteKind::Coach { .. }).then_some("Coach");

    let onclick = act_and_focus_terminal(handle, Action::Dismiss(note.id));
    let actions = if matches!(note.kind, NoteKind::Demonstrating(_)) {
        button("Stop", handle.on_click(Action::StopDemonstration))
    } else if note.kind == NoteKind::OtherTab {
        Html::default()
    } else if waiting > 0 {
        button(&format!("Next tip ({waiting} more)"), onclick)
    } else {
        html! {
            <Button name="Dismiss message" icon={Icon::Close} variant={Variant::Quiet} {onclick} />
        }
    };
    html! {
        <Callout key={note.id} {tone} class={classes!("note", class)} {title} {actions}>
            { for body }
        </Callout>
    }
}

fn other_tab_warning(handle: &LabHandle) -> Vec<Html> {
    let mut buttons = vec![button(
        "Load other version",
        Callback::from(|_| browser::reload()),
    )];
    // Going back to this tab's version of an exam would be a way to undo commands.
    let warning = if handle.model().lab().is_exam() {
        OTHER_TAB_IN_EXAM
    } else {
        buttons.push(button(
            "Keep this version",
            act_and_focus_terminal(handle, Action::TakeOver),
        ));
        OTHER_TAB_WARNING
    };
    vec![text_element("p", "", warning), group("div", "row", buttons)]
}

/// Renders the body of a coach note. `is_dead_end` means that no command can fix the learner's
/// mistake, so the note also offers to undo or start over.
fn coach_note(handle: &LabHandle, text: &Document, is_dead_end: bool) -> Vec<Html> {
    let mut children = vec![prose(handle, text)];
    if is_dead_end {
        let mut buttons = Vec::new();
        let lab = handle.model().lab();
        if let Some((commands @ 2.., _)) =
            dojo_view::damage_report(lab).and_then(|report| report.cause)
        {
            buttons.push(button(
                damage::GO_BACK,
                act_and_focus_terminal(handle, damage::undo(commands)),
            ));
        } else if lab.undo_labels().next().is_some() {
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
