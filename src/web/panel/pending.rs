//! Shows the AWS operation that's in progress, such as an HSM being created, and lets the learner
//! skip the wait.

use dojo_base::clock::LabTime;
use dojo_lab::Input;
use gloo::timers::callback::Timeout;
use yew::prelude::*;

use crate::web::{
    effects::{delay_speedup, then_focus},
    elements::safe_text,
    state::LabHandle,
    ui::{Button, Icon},
};

/// The minimum time that a pending change stays on screen, even if simulated delays are turned off.
const MIN_WAIT_MILLIS: u64 = 3_000;

/// Renders the bar for the pending change. The bar also runs the timer that completes the change,
/// so it must be rendered no matter which tab is selected.
pub(crate) fn pending_change(handle: &LabHandle) -> Html {
    let world = handle.model().lab().world();
    let pending = dojo_view::pending_change(world);
    let due = pending.as_ref().map(|(_, due)| *due);
    let wait_millis = due.map(|due| {
        let simulated_micros = due.micros().saturating_sub(world.clock.micros());
        simulated_micros / delay_speedup(handle) / 1_000
    });
    let handle = handle.clone();
    let finish_wait = Callback::from(move |()| {
        if let Some(due) = due {
            handle.input(Input::WaitUntil(due));
        }
    });
    html! { <PendingChange {pending} {wait_millis} {finish_wait} /> }
}

#[derive(PartialEq, Properties)]
struct PendingChangeProps {
    /// The change's description and finish time, or `None` if nothing is pending.
    pending: Option<(String, LabTime)>,
    /// Wall-clock time until the change completes.
    wait_millis: Option<u64>,
    /// Skips the wait by advancing the lab's clock until the change completes.
    finish_wait: Callback<()>,
}

#[function_component]
fn PendingChange(props: &PendingChangeProps) -> Html {
    let on_timeout = props.finish_wait.clone();
    use_effect_with(
        (props.wait_millis, props.pending.clone()),
        move |(wait_millis, _)| {
            let timer = wait_millis.map(|millis| {
                let delay = u32::try_from(millis.max(MIN_WAIT_MILLIS)).unwrap_or(u32::MAX);
                Timeout::new(delay, move || on_timeout.emit(()))
            });
            move || drop(timer)
        },
    );

    let is_pending = props.pending.is_some();
    let message = props.pending.as_ref().map_or("", |(message, _)| message);
    let onclick = then_focus(
        props.finish_wait.reform(|_| ()),
        ["skip-wait", "pane-cluster"],
    );
    html! {
        <div class={classes!("pending-change", is_pending.then_some("is-pending"))}>
            { is_pending.then(|| Icon::Clock.render()) }
            <span class="pending-message">{ safe_text(message) }</span>
            if is_pending {
                <Button id="skip-wait" label="Skip the wait" {onclick} />
            }
        </div>
    }
}
