//! The page where someone rehearses their own runbook. It loads on demand with `Chunk::Teaching`.

mod assumptions;
mod editor;
mod files;
mod handle;
mod lab_view;
mod launch;
mod opening;
mod report;
mod resume;
mod start;
mod steps;
mod values;

use std::rc::Rc;

use dojo_cluster::assets::Certificates;
use yew::prelude::*;

use self::handle::{Handle, Model, Run, Session};
pub(super) use self::start::{forget_start, set_start};
use super::{
    browser,
    elements::{status, text_node},
    storage, teaching,
    ui::{ConfirmButton, Variant},
};

/// The ID of the button that the user most likely wants next.
const NEXT_ACTION: &str = "rehearse-next";

pub(super) fn page(certificates: Option<Rc<Certificates>>) -> Html {
    teaching::set_certificates(certificates);
    html! { <RehearsePage /> }
}

#[function_component]
fn RehearsePage() -> Html {
    let handle = Handle::new(use_mut_ref(Model::load), use_force_update());
    let on_mount = handle.clone();
    use_effect_with((), move |()| {
        super::check::follow_other_tabs();
        on_mount.resume();
    });
    let after_render = handle.clone();
    use_effect(move || after_render.move_focus());

    let model = handle.model();
    let Some(session) = &model.session else {
        return match model.waiting() {
            Some(record) => start::question(&handle, record),
            None => opening::render(&handle),
        };
    };
    let report = session.report();
    let on_close = handle.clone();
    let runbook = html! {
        <div class="rehearse-runbook">
            <header class="rehearse-header">
                <div class="row">
                    <h1>{ text_node(&session.name) }</h1>
                    if session.state.is_none() {
                        { assumptions::dialog(&handle, session) }
                    }
                    { values::dialog(&handle, session) }
                    { launch::dialog(&handle, session) }
                    { files::dialog(&handle, session) }
                    { report::dialog(session, &report, model.is_busy()) }
                    { close_button(Callback::from(move |()| on_close.close())) }
                </div>
                if let Some(state) = &session.state {
                    <p class="help">{ text_node(&format!("Starts from {state}.")) }</p>
                }
                { report::totals(&report, model.is_busy()) }
                { status(model.feedback.clone()) }
            </header>
            if model.is_asking {
                { resume::render(&handle, session) }
            }
            { steps::render(&handle, session, &report) }
            { report::conclusion(&handle, &report, model.selected) }
        </div>
    };
    let lab = html! { <lab_view::LabView session={Rc::clone(session)} /> };
    html! {
        <main id="main" tabindex="-1" class="page rehearse" onkeydown={|event| switch_side(&event)}>
            { runbook }{ lab }
        </main>
    }
}

fn close_button(on_confirm: Callback<()>) -> Html {
    html! {
        <ConfirmButton
            label="Close runbook"
            variant={Variant::Quiet}
            question="Close this runbook?"
            consequence="This removes it and your edits from this browser. To keep your edits, download them from the report first."
            confirm_label="Remove runbook"
            {on_confirm}
        />
    }
}

/// Makes F6 move between the steps and the transcript, as it moves between a lab's panes.
fn switch_side(event: &KeyboardEvent) {
    if event.key() == "F6" && storage::settings().is("keys", "on") {
        event.prevent_default();
        if browser::focus_is_within("rehearse-lab") {
            browser::focus(NEXT_ACTION);
        } else {
            browser::focus_first(".rehearse-lab .terminal");
        }
    }
}
