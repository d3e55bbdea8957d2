//! Shows the AWS operation or long `sleep` that's in progress, and lets the learner skip the wait.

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
    let lab = handle.model().lab();
    let real_millis = |(_, due): &(String, LabTime)| {
        let simulated_micros = due.micros().saturating_sub(lab.world().clock.micros());
        simulated_micros / delay_speedup(handle) / 1_000
    };
    let change = dojo_view::pending_change(lab.world());
    let timer = change
        .as_ref()
        .map(|change| (change.1, real_millis(change)));
    // Skipping only the shorter of two waits would leave the learner waiting.
    let pending = dojo_view::long_sleep(lab, handle.terminal().id)
        .filter(|sleep| real_millis(sleep) >= MIN_WAIT_MILLIS)
        .into_iter()
        .chain(change)
        .max_by_key(|(_, due)| *due);
    let handle = handle.clone();
    let wait_until = Callback::from(move |due| handle.input(Input::WaitUntil(due)));
    html! { <PendingChange {pending} {timer} {wait_until} /> }
}

#[derive(PartialEq, Properties)]
struct PendingChangeProps {
    /// The wait's description and finish time, or `None` if nothing is pending.
    pending: Option<(String, LabTime)>,
    /// When the AWS operation completes, in simulated time and in wall-clock milliseconds from now.
    timer: Option<(LabTime, u64)>,
    /// Advances the lab's clock.
    wait_until: Callback<LabTime>,
}

#[function_component]
fn PendingChange(props: &PendingChangeProps) -> Html {
    let on_timeout = props.wait_until.clone();
    use_effect_with((props.timer, props.pending.clone()), move |(timer, _)| {
        let timer = timer.map(|(due, millis)| {
            let delay = u32::try_from(millis.max(MIN_WAIT_MILLIS)).unwrap_or(u32::MAX);
            Timeout::new(delay, move || on_timeout.emit(due))
        });
        move || drop(timer)
    });

    let is_pending = props.pending.is_some();
    let message = props.pending.as_ref().map_or("", |(message, _)| message);
    let due = props
        .pending
        .as_ref()
        .map(|(_, due)| *due)
        .unwrap_or_default();
    let onclick = then_focus(
        props.wait_until.reform(move |_| due),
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
