//! The page of a lab: lesson or sandbox, terminal, and cluster.

use std::rc::Rc;

use dojo_cluster::assets::Certificates;
use yew::prelude::*;

use super::{
    keys::use_keys,
    panes::{Pane, pane_buttons, use_pane},
    splitters::splitter,
};
use crate::{
    course::Lesson,
    lab::Input,
    view::Settings,
    web::{
        addresses::LabAddress,
        browser,
        deferred::Part,
        dock::{dock, use_follow},
        effects::{jobs, use_demonstration, use_reveal, use_waking},
        elements::text_element,
        lesson::{demonstration, lesson_pane, notes, sandbox_pane, step_now, step_status},
        state::{Action, LabHandle, Model},
        storage,
        storage::OpenedRecord,
        terminal::terminals,
    },
};

/// The properties of the page.
#[derive(Clone, PartialEq, Properties)]
pub struct WorkspaceProps {
    /// The address of the lab.
    pub address: LabAddress,
    /// Its lesson, if the catalogue has that.
    pub lesson: Option<Rc<Lesson>>,
    /// The texts of the devices' certificates; `None` until they have been fetched.
    pub certificates: Option<Rc<Certificates>>,
    /// The part of the program that comes next. The page is drawn again with each.
    pub missing: Option<Part>,
    /// What is shown in place of a part that has not come.
    pub instead: Html,
    /// The settings of the page.
    pub settings: Settings,
    /// Called when the learner changes them.
    pub choose: Callback<Settings>,
    /// Is told whether the learner is in a lesson that is not complete.
    pub in_lesson: UseStateSetter<bool>,
}

/// The panes of a lab.
#[function_component]
pub fn Workspace(
    WorkspaceProps {
        address,
        lesson,
        certificates,
        instead,
        settings,
        choose,
        in_lesson,
        ..
    }: &WorkspaceProps,
) -> Html {
    let address = *address;
    let (handle, record) = use_lab(address, lesson, *settings, choose);
    use_certificates(&handle, certificates);
    use_in_lesson(&handle, in_lesson.clone());
    use_waking(&handle);
    use_demonstration(&handle);
    use_follow(&handle);
    let pane = use_pane(address, &handle);
    use_reveal(&handle, *pane == Pane::Lesson);
    let show = {
        let setter = pane.setter();
        Callback::from(move |pane: Pane| setter.set(pane))
    };
    use_keys(&handle, *pane, &show);
    let lesson = handle.model().lab().lesson();
    let kind = if lesson.is_some() {
        "in-lesson"
    } else {
        "in-sandbox"
    };
    let shows = lesson.and_then(|lesson| lesson.shows.as_deref());
    let shows = shows.filter(|part| !handle.model().lab().conceals(part));
    html! {
        <main id="main" tabindex="-1" class={classes!("workspace", kind, pane.class())}
            data-shows={shows.unwrap_or_default().to_owned()}>
            { text_element("h1", "visually-hidden heading-elsewhere", lesson.map_or("Sandbox", |lesson| &lesson.title)) }
            { step_status(&handle) }
            { pane_buttons(address, *pane, &show) }
            { lesson_or_sandbox(&handle, &show) }
            { splitter(&handle, 0) }
            <div id="pane-terminal" class="pane pane-terminal">{ for terminal(&handle, &show, instead) }</div>
            { splitter(&handle, 1) }
            { dock(&handle) }
            { storage::saving(&handle, &record) }
            { jobs(&handle) }
        </main>
    }
}

fn lesson_or_sandbox(handle: &LabHandle, show: &Callback<Pane>) -> Html {
    let Some(lesson) = handle.model().lab().lesson() else {
        return sandbox_pane(handle);
    };
    let connect = {
        let (handle, show) = (handle.clone(), show.clone());
        Callback::from(move |()| {
            handle.input(Input::Connect);
            show.emit(Pane::Terminal);
            browser::focus_terminal(handle.terminal_id());
        })
    };
    lesson_pane(handle, lesson, &connect)
}

fn terminal(handle: &LabHandle, show: &Callback<Pane>, instead: &Html) -> Vec<Html> {
    let show_lesson = {
        let (handle, show) = (handle.clone(), show.clone());
        Callback::from(move |()| {
            handle.choose("view", "all");
            show.emit(Pane::Lesson);
        })
    };
    vec![
        step_now(handle, &show_lesson),
        terminals(handle),
        notes(handle, instead),
        demonstration(handle),
        text_element("p", "foot", "Use made-up passwords here, never real ones."),
    ]
}

/// Hands the lab the texts of the devices' certificates once they are there.
#[hook]
fn use_certificates(handle: &LabHandle, certificates: &Option<Rc<Certificates>>) {
    let handle = handle.clone();
    use_effect_with(certificates.clone(), move |certificates| {
        certificates
            .iter()
            .for_each(|certificates| handle.act(Action::SetCertificates(Rc::clone(certificates))));
    });
}

/// Tells the app whether a lesson is under way.
#[hook]
fn use_in_lesson(handle: &LabHandle, in_lesson: UseStateSetter<bool>) {
    let lab = handle.model().lab();
    use_effect_with(
        lab.lesson().is_some() && !lab.is_complete(),
        move |is_under_way| {
            in_lesson.set(*is_under_way);
            move || in_lesson.set(false)
        },
    );
}

/// Opens the lab when the page is first drawn. Also returns what is known of its record.
#[hook]
fn use_lab(
    address: LabAddress,
    lesson: &Option<Rc<Lesson>>,
    settings: Settings,
    choose: &Callback<Settings>,
) -> (LabHandle, OpenedRecord) {
    let record = use_mut_ref(OpenedRecord::default);
    let model = use_reducer(|| {
        let opened = storage::open_lab(address, lesson.clone());
        *record.borrow_mut() = opened.record;
        Model::open(
            opened.lab,
            opened.screens,
            &opened.left,
            opened.warnings,
            browser::micros(),
        )
    });
    let record = record.borrow().clone();
    (
        LabHandle::new(address, model, settings, choose.clone()),
        record,
    )
}
