//! Offers the working copy for the sandbox or a rehearsal.

use std::rc::Rc;

use yew::prelude::*;

use super::model::Checked;
use crate::web::{
    addresses, browser,
    elements::{link_button, marked_up},
    rehearse,
    storage::ClusterCopy,
    ui::{Button, Callout, ConfirmButton, Tone, Variant},
};

pub(super) const ID: &str = "check-copy";

/// Starts the name that a saved rehearsal has for the copy that it started from.
pub(super) const COPY_NAME_PREFIX: &str = "the copy of ";

const OPEN: &str = "Open in the sandbox";
const SAVED: &str = "Opening the copy saves it in this browser, apart from your other sandboxes.";
const TOO_LARGE: &str = "This copy is too large to save. You can use it until you reload or close \
    this tab.";

pub(super) fn render(checked: Option<&Rc<Checked>>) -> Html {
    let earlier = ClusterCopy::existing();
    html! {
        if checked.is_some() || earlier.is_some() {
            <section id={ID} class="card no-print" tabindex="-1" aria-labelledby="check-copy-title">
                <h2 id="check-copy-title" class="card-title">{ "Try a fix on a copy" }</h2>
                { checked.map(|checked| offer(checked, earlier.is_some())) }
                if let Some(address) = earlier {
                    <p>{ "This browser has the copy that you opened earlier." }</p>
                    <p>{ link_button(Variant::Secondary, &address.hash(), "Return to the copy") }</p>
                }
            </section>
        }
    }
}

fn offer(checked: &Rc<Checked>, replaces_earlier: bool) -> Html {
    let on_open = {
        let checked = Rc::clone(checked);
        Callback::from(move |()| browser::navigate(&checked.copy.store().hash()))
    };
    let on_rehearse = {
        let checked = Rc::clone(checked);
        move |_| {
            let name = format!("{COPY_NAME_PREFIX}{}", checked.copy.cluster_id());
            rehearse::set_start(name, checked.copy.world().clone());
            browser::navigate(addresses::REHEARSE);
        }
    };
    let stand_ins =
        (checked.summary.stand_ins.iter()).map(|it| html! { <li>{ marked_up(it) }</li> });
    html! {
        <>
            <p>{ "The copy is simulated, so nothing that you do there affects your cluster." }</p>
            <p class="row">
                if replaces_earlier {
                    <ConfirmButton
                        label={OPEN}
                        question="Replace the earlier copy?"
                        consequence="This removes the copy that you opened earlier, and your work in it."
                        confirm_label="Replace the copy"
                        on_confirm={on_open}
                    />
                } else {
                    <Button label={OPEN} onclick={on_open.reform(|_| ())} />
                }
                <Button label="Rehearse a runbook" onclick={on_rehearse} />
            </p>
            if checked.copy.is_storable() {
                <p class="help">{ SAVED }</p>
            } else {
                <Callout tone={Tone::Warning}><p>{ TOO_LARGE }</p></Callout>
            }
            <details>
                <summary>{ "What's made up in the copy" }</summary>
                <ul class="bullet-list">{ for stand_ins }</ul>
            </details>
        </>
    }
}
