//! Offers the working copy for the sandbox or a rehearsal.

use std::rc::Rc;

use dojo_world::World;
use yew::prelude::*;

use super::model::Checked;
use crate::web::{
    addresses::{self, LabAddress},
    browser,
    elements::{link_button, marked_up},
    rehearse,
    storage::ClusterCopy,
    ui::{Button, ConfirmButton, Variant},
};

pub(super) const ID: &str = "check-copy";

const OPEN: &str = "Open in the sandbox";
const SAVED: &str = "Opening the copy saves it in this browser, apart from your other sandboxes, \
    unless it's too large.";

/// The copy that this browser already has.
pub(super) struct Earlier {
    address: LabAddress,
    name: String,
}

impl Earlier {
    pub(super) fn read(address: LabAddress) -> Self {
        let world = ClusterCopy::read_world(address);
        let name = world.as_ref().map_or("the earlier copy".to_owned(), name);
        Self { address, name }
    }
}

/// Returns a phrase that says what `world` is a copy of.
fn name(world: &World) -> String {
    if world.is_sample_copy() {
        "the copy of the sample".to_owned()
    } else {
        format!("the copy of {}", world.cluster.current().id())
    }
}

pub(super) fn render(checked: Option<&Rc<Checked>>, earlier: Option<&Earlier>) -> Html {
    // Another cluster's copy mustn't pass for this report's.
    let same = earlier.filter(|it| checked.is_none_or(|checked| name(&checked.world) == it.name));
    html! {
        if checked.is_some() || same.is_some() {
            <section id={ID} class="card no-print" tabindex="-1" aria-labelledby="check-copy-title">
                <h2 id="check-copy-title" class="card-title">{ "Try a fix on a copy" }</h2>
                { checked.map(|checked| offer(checked, earlier)) }
                if let Some(Earlier { address, name }) = same {
                    <p>{ link_button(Variant::Secondary, &address.hash(), &format!("Return to {name}")) }</p>
                }
            </section>
        }
    }
}

fn offer(checked: &Rc<Checked>, earlier: Option<&Earlier>) -> Html {
    let on_open = {
        let checked = Rc::clone(checked);
        Callback::from(move |()| {
            browser::navigate(&ClusterCopy::store(checked.world.clone()).hash());
        })
    };
    let on_rehearse = {
        let checked = Rc::clone(checked);
        move |_| {
            rehearse::set_start(name(&checked.world), checked.world.clone());
            browser::navigate(addresses::REHEARSE);
        }
    };
    let stand_ins =
        (checked.summary.stand_ins.iter()).map(|it| html! { <li>{ marked_up(it) }</li> });
    html! {
        <>
            <p>{ "The copy is simulated, so nothing that you do there affects a real cluster." }</p>
            <p class="row">
                if let Some(Earlier { name, .. }) = earlier {
                    <ConfirmButton
                        label={OPEN}
                        question="Replace the earlier copy?"
                        consequence={format!("This removes {name}, and your work in it.")}
                        confirm_label="Replace the copy"
                        on_confirm={on_open}
                    />
                } else {
                    <Button label={OPEN} onclick={on_open.reform(|_| ())} />
                }
                <Button label="Rehearse a runbook" onclick={on_rehearse} />
            </p>
            <p class="help">{ SAVED }</p>
            <details>
                <summary>{ "What's made up in the copy" }</summary>
                <ul class="bullet-list">{ for stand_ins }</ul>
            </details>
        </>
    }
}
