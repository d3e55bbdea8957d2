//! The lab page, which owns the lab's state and lays out the lesson, terminal, and cluster panes.

use std::rc::Rc;

use dojo_cluster::assets::Certificates;
use dojo_lab::Input;
use dojo_lesson::Lesson;
use dojo_view::Settings;
use yew::prelude::*;

use super::{
    auto_connect::use_auto_connect,
    panes::{Pane, pane_buttons, use_selected_pane},
    shortcuts::use_shortcuts,
    splitters::{Side, splitter},
};
use crate::web::{
    addresses::LabAddress,
    browser,
    deferred::{self, Chunk},
    effects::{use_demonstration, use_reveal, use_wake_timer},
    elements::text_element,
    lesson::{
        demonstration_status, lesson_pane, notes, sandbox_pane, step_banner, step_status,
        use_typed_hint,
    },
    panel::cluster_panel,
    state::{Action, LabHandle, Model},
    storage::{self, OpenedRecord},
    terminal::terminals,
};

/// Properties for [`Workspace`], the lab page's top-level component.
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct WorkspaceProps {
    /// The lab to open. Changes after the first render are ignored, so give the component a new
    /// `key` to open a different lab.
    pub address: LabAddress,
    /// Whether the task editor takes the place of the sandbox pane.
    #[prop_or_default]
    pub in_task_editor: bool,
    /// The lab's built-in lesson, or `None` for a sandbox, task, or custom lesson.
    pub lesson: Option<Rc<Lesson>>,
    /// The HSMs' certificates, or `None` until they've been fetched.
    pub certificates: Option<Rc<Certificates>>,
    /// The next chunk to load. This property exists only to re-render the page as each chunk loads.
    pub next_chunk: Option<Chunk>,
    /// The loading or error message to show while input is waiting for a chunk.
    pub placeholder: Html,
    /// The learner's current settings.
    pub settings: Settings,
    /// Receives the new settings when a control on this page changes one.
    pub on_settings_change: Callback<Settings>,
    /// Tells the parent component whether the learner is in an unfinished lesson.
    pub in_lesson: UseStateSetter<bool>,
}

/// The page for a lesson, task, or sandbox. It opens the lab and keeps it running and saved.
#[function_component]
pub(crate) fn Workspace(props: &WorkspaceProps) -> Html {
    let address = props.address;
    let (handle, record) = use_lab(
        address,
        &props.lesson,
        props.settings,
        &props.on_settings_change,
    );
    use_certificates(&handle, &props.certificates);
    use_in_lesson(&handle, props.in_lesson.clone());
    let automatic_steps = usize::from(use_auto_connect(&handle));
    use_wake_timer(&handle);
    use_demonstration(&handle);
    use_typed_hint(&handle);

    let pane = use_selected_pane(address, props.in_task_editor, &handle);
    use_reveal(&handle, pane.class(), automatic_steps);
    let show_pane = {
        let pane = pane.setter();
        Callback::from(move |selected: Pane| pane.set(selected))
    };
    use_shortcuts(&handle, *pane, &show_pane);

    let lab = handle.model().lab();
    let lesson = lab.lesson();
    let editor = deferred::instructor_pages().filter(|_| props.in_task_editor);
    let (title, left_label, left_pane) = match (lesson, editor) {
        (Some(lesson), _) => match deferred::practice_pages(lab) {
            Some(pages) => (&*lesson.title, "Runbook", (pages.practice_pane)(&handle)),
            None => (
                &*lesson.title,
                "Lesson",
                lesson_side(&handle, lesson, &show_pane),
            ),
        },
        (None, Some(pages)) => ("Create a task", "Task", (pages.task_editor)(&handle)),
        (None, None) => ("Sandbox", "Preset", sandbox_pane(&handle)),
    };
    let mode_class = if lesson.is_some() {
        "in-lesson"
    } else {
        "in-sandbox"
    };
    let notes_class = handle.model().has_callouts().then_some("has-notes");
    // A lesson can feature one tab of the cluster panel, such as the audit log. That tab
    // stays on screen in projector view.
    let featured_section = lesson
        .and_then(|lesson| lesson.featured_view.as_deref())
        .filter(|section| !lab.conceals(section));
    html! {
        <main
            id="main"
            tabindex="-1"
            class={classes!("workspace", mode_class, pane.class(), notes_class)}
            data-shows={featured_section.unwrap_or_default().to_owned()}
        >
            { text_element("h1", "visually-hidden fallback-heading", title) }
            { step_status(&handle) }
            { pane_buttons(left_label, *pane, &show_pane) }
            { left_pane }
            { splitter(&handle, Side::Left) }
            <div id="pane-terminal" class="pane pane-terminal">
                { for terminal_pane_contents(&handle, &show_pane, &props.placeholder) }
            </div>
            { splitter(&handle, Side::Right) }
            { cluster_panel(&handle) }
            { deferred::saving(&handle, &record) }
            { deferred::job_runner(&handle) }
        </main>
    }
}

fn lesson_side(handle: &LabHandle, lesson: &Lesson, show_pane: &Callback<Pane>) -> Html {
    let on_connect = {
        let handle = handle.clone();
        let show_pane = show_pane.clone();
        Callback::from(move |()| {
            handle.input(Input::Connect);
            show_pane.emit(Pane::Terminal);
            browser::focus_terminal(handle.terminal_id());
        })
    };
    lesson_pane(handle, lesson, &on_connect)
}

fn terminal_pane_contents(
    handle: &LabHandle,
    show_pane: &Callback<Pane>,
    placeholder: &Html,
) -> Vec<Html> {
    let show_lesson = {
        let handle = handle.clone();
        let show_pane = show_pane.clone();
        Callback::from(move |()| {
            handle.change_setting("view", "all");
            show_pane.emit(Pane::Lesson);
        })
    };
    vec![
        step_banner(handle, &show_lesson),
        terminals(handle),
        notes(handle, placeholder),
        demonstration_status(handle),
        terminal_footer(handle),
    ]
}

/// A notice about skipped time goes here, because it's frequent and needs no response.
fn terminal_footer(handle: &LabHandle) -> Html {
    let skipped_time = (handle.model().notes().iter()).find_map(|note| note.kind.skipped_time());
    html! {
        <p class="terminal-footer">
            <span>{ "Use made-up passwords here, never real ones." }</span>
            { skipped_time.map(|text| text_element("span", "skipped-time", text)) }
        </p>
    }
}

#[hook]
fn use_certificates(handle: &LabHandle, certificates: &Option<Rc<Certificates>>) {
    let handle = handle.clone();
    use_effect_with(certificates.clone(), move |certificates| {
        if let Some(certificates) = certificates {
            handle.dispatch(Action::SetCertificates(Rc::clone(certificates)));
        }
    });
}

/// Tells the parent component whether a lesson is in progress, so that an app update doesn't
/// interrupt the lesson.
#[hook]
fn use_in_lesson(handle: &LabHandle, in_lesson: UseStateSetter<bool>) {
    let lab = handle.model().lab();
    let is_in_progress = lab.lesson().is_some() && !lab.is_complete();
    use_effect_with(is_in_progress, move |&is_in_progress| {
        in_lesson.set(is_in_progress);
        move || in_lesson.set(false)
    });
}

/// Opens the lab on the first render. Returns the lab's handle and the state of its storage entry
/// at that time. The entry's state determines whether and when the lab is saved.
#[hook]
fn use_lab(
    address: LabAddress,
    lesson: &Option<Rc<Lesson>>,
    settings: Settings,
    on_settings_change: &Callback<Settings>,
) -> (LabHandle, OpenedRecord) {
    let record = use_mut_ref(OpenedRecord::default);
    let model = use_reducer(|| {
        let opened = storage::open_lab(address, lesson.clone());
        *record.borrow_mut() = opened.record;
        let mut model = Model::open(
            opened.lab,
            opened.screens,
            &opened.screen_history,
            opened.warnings,
            browser::micros(),
        );
        if let Some(code) = deferred::saved_labs() {
            (code.input.restore)(address, &mut model);
        }
        model
    });

    let record = record.borrow().clone();
    let handle = LabHandle::new(address, model, settings, on_settings_change.clone());
    (handle, record)
}
