//! Starts a rehearsal from a state file or a real cluster's copy instead of an inferred world.
//!
//! That world is kept only in memory. A saved rehearsal has its name, and waits until it's back.

use std::{cell::RefCell, rc::Rc};

use dojo_base::text_file::decode_text;
use dojo_lab::save::state_file::read_world;
use dojo_world::World;
use yew::{platform::spawn_local, prelude::*};

use super::Handle;
use crate::web::{
    addresses, browser,
    elements::{back_link, link, page, page_header, status, text_element},
    storage::RehearsalRecord,
    ui::{Button, DropZone, Variant},
};

pub(super) struct Given {
    /// A file name, or a phrase that can follow "starts from."
    pub name: String,
    pub world: World,
}

thread_local! {
    static GIVEN: RefCell<Option<Rc<Given>>> = const { RefCell::new(None) };
}

pub(super) fn given() -> Option<Rc<Given>> {
    GIVEN.with_borrow(Clone::clone)
}

pub(super) fn given_name() -> Option<String> {
    given().map(|it| it.name.clone())
}

/// Makes the next rehearsal start from `world`. The page asks before it changes a saved one.
pub(crate) fn set_start(name: String, world: World) {
    GIVEN.set(Some(Rc::new(Given { name, world })));
}

/// Drops the world that [`set_start`] provided.
pub(crate) fn forget_start() {
    GIVEN.set(None);
}

/// Renders the opening page's choice of starting point.
pub(super) fn choice(handle: &Handle) -> Html {
    html! {
        <section class="section">
            <h2>{ "Starting point" }</h2>
            if let Some(name) = given_name() {
                { text_element("p", "", &format!("The rehearsal will start from {name}.")) }
                <p><Button label="Infer it from the commands instead" onclick={on_forget(handle)} /></p>
            } else {
                <p>
                    { "HSM Dojo infers a cluster from the runbook's commands. To use your own instead, " }
                    { link(addresses::CHECK, "check a cluster") }
                    { " or open a state file from the hsm-dojo command." }
                </p>
                <p>{ state_picker(handle) }</p>
            }
        </section>
    }
}

/// Renders the page for a saved rehearsal that started from something other than the given world.
pub(super) fn question(handle: &Handle, record: &RehearsalRecord) -> Html {
    let runbook = &record.name;
    let earlier = record.state.as_deref().unwrap_or("an inferred cluster");
    let (on_restart, on_close) = (handle.clone(), handle.clone());
    let on_restart = Callback::from(move |_| on_restart.restart());
    let close = super::close_button(Callback::from(move |()| on_close.close()));
    let (lead, actions) = match given_name() {
        Some(name) => (
            format!(
                "Your rehearsal of {runbook} started from {earlier}. You can start it over from \
                 {name} with the same edits and values, or close it to rehearse another runbook."
            ),
            html! {
                <>
                    <Button label="Start over" variant={Variant::Primary} onclick={on_restart} />
                    <Button label="Keep the earlier starting point" onclick={on_forget(handle)} />
                </>
            },
        ),
        None => (
            format!(
                "Your rehearsal of {runbook} started from {earlier}, which isn't saved with it. To \
                 resume, open the state file or check the cluster again."
            ),
            html! {
                <>
                    { state_picker(handle) }
                    <Button label="Check a cluster" href={addresses::CHECK} />
                    <Button label="Start over on an inferred cluster" onclick={on_restart} />
                </>
            },
        ),
    };
    page(
        "",
        vec![
            back_link(addresses::RUNBOOKS, "Runbooks"),
            page_header("Choose a starting point", &lead),
            html! { <div class="row">{ actions }{ close }</div> },
            status(handle.model().feedback.clone()),
        ],
    )
}

fn on_forget(handle: &Handle) -> Callback<MouseEvent> {
    let handle = handle.clone();
    Callback::from(move |_| {
        forget_start();
        handle.reload();
    })
}

fn state_picker(handle: &Handle) -> Html {
    let handle = handle.clone();
    let on_files = move |files: Vec<web_sys::File>| {
        let handle = handle.clone();
        spawn_local(async move {
            let name = files[0].name();
            let bytes = browser::read_bytes(&files[0]).await;
            match bytes.and_then(|bytes| read_world(&decode_text(&bytes)?)) {
                Ok(world) => {
                    set_start(name, world);
                    handle.reload();
                }
                Err(reason) => handle.show_error(format!("Couldn't open {name}: {reason}.")),
            }
        });
    };
    html! { <DropZone label="Open a state file" compact=true {on_files} /> }
}
