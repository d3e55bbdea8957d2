//! Offers the working copy for the sandbox or a rehearsal, and removes it again.

use std::rc::Rc;

use yew::prelude::*;

use super::{files, model::Checked};
use crate::web::{
    addresses, browser,
    elements::{link_button, marked_up},
    rehearse,
    storage::ClusterCopy,
    ui::{Button, Callout, ConfirmButton, Tone, Variant},
};

const OPEN: &str = "Open in the sandbox";
const SAVED: &str = "Opening the copy saves it in this browser, apart from your other sandboxes.";
const TOO_LARGE: &str = "This copy is too large to save. You can use it until you reload or close \
    this tab.";

pub(super) fn render(checked: Option<&Rc<Checked>>, rerender: UseForceUpdateHandle) -> Html {
    let earlier = ClusterCopy::existing();
    let on_remove = move |()| {
        ClusterCopy::remove();
        rehearse::forget_start();
        rerender.force_update();
        browser::focus(files::ID);
    };
    html! {
        if checked.is_some() || earlier.is_some() {
            <section class="card no-print">
                <h2 class="card-title">{ "Try a fix on a copy" }</h2>
                { checked.map(|checked| offer(checked, earlier.is_some())) }
                if let Some(address) = earlier {
                    <p>{ "This browser has the copy that you opened earlier." }</p>
                    <p class="row">
                        { link_button(Variant::Secondary, &address.hash(), "Return to the copy") }
                        <ConfirmButton
                            label="Remove the copy"
                            variant={Variant::Quiet}
                            question="Remove the copy of your cluster?"
                            consequence="This removes the copy and your work in it from this browser."
                            confirm_label="Remove"
                            on_confirm={on_remove}
                        />
                    </p>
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
            let name = format!("the copy of {}", checked.copy.cluster_id());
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
