//! The AWS account diagram: nested frames for the account, its VPC, and the Availability Zones.
//!
//! It also shows any pending change, such as an HSM being created, and lets the learner skip the
//! wait.

use gloo::timers::callback::Timeout;
use yew::prelude::*;

use crate::{
    lab::Input,
    view::{self, AccountView, Zone},
    web::{
        effects::{delay_speedup, then_focus},
        elements::{group, text_element, text_node},
        state::{Action, LabHandle},
    },
};

/// The minimum time that a pending change stays on screen, even if simulated delays are turned off.
const MIN_WAIT_MILLIS: u64 = 3_000;

/// Renders the account diagram, or nothing if the lab hasn't used an AWS account yet.
pub fn account_diagram(handle: &LabHandle) -> Html {
    let world = handle.model().lab().world();
    let Some(view) = view::account(world) else {
        return Html::default();
    };
    // Key management labs start with the cluster already set up, so hide this diagram to leave more
    // room for the HSMs, unless a change is pending.
    if handle.model().lab().start().preset.is_for_key_management() && view.pending.is_none() {
        return Html::default();
    }

    let due = view.pending.as_ref().map(|(_, due)| *due);
    let wait_millis = due.map(|due| {
        let simulated_micros = due.micros().saturating_sub(world.clock.micros());
        simulated_micros / delay_speedup(handle) / 1_000
    });
    let handle = handle.clone();
    let finish_wait = Callback::from(move |()| {
        if let Some(due) = due {
            handle.dispatch(Action::Input(Input::WaitUntil(due)));
        }
    });
    html! { <Account {view} {wait_millis} {finish_wait} /> }
}

#[derive(PartialEq, Properties)]
struct AccountProps {
    view: AccountView,
    /// Wall-clock time until the pending change completes, or `None` if nothing is pending.
    wait_millis: Option<u64>,
    /// Skips the wait by advancing the lab's clock until the pending change completes.
    finish_wait: Callback<()>,
}

#[function_component]
fn Account(props: &AccountProps) -> Html {
    let view = &props.view;
    let on_timeout = props.finish_wait.clone();
    use_effect_with(
        (props.wait_millis, view.pending.clone()),
        move |(wait_millis, _)| {
            let timer = wait_millis.map(|millis| {
                let delay = u32::try_from(millis.max(MIN_WAIT_MILLIS)).unwrap_or(u32::MAX);
                Timeout::new(delay, move || on_timeout.emit(()))
            });
            move || drop(timer)
        },
    );

    let mut children = vec![
        text_element("p", "frame-title", &view.title),
        network_frame(view),
        activation_checklist(view),
    ];
    for cluster in &view.other_clusters {
        children.push(text_element("p", "cluster-id", cluster));
    }

    let pending_message = view.pending.as_ref().map_or("", |(message, _)| message);
    let onclick = then_focus(
        props.finish_wait.reform(|_| ()),
        ["account", "pane-cluster"],
    );
    html! {
        <section id="account" tabindex="0" class="account" aria-label="Account">
            { for children }
            <p class="pending">
                <span role="status">{ text_node(pending_message) }</span>
                if view.pending.is_some() {
                    <button type="button" {onclick}>{ "Skip the wait" }</button>
                }
            </p>
        </section>
    }
}

fn network_frame(view: &AccountView) -> Html {
    let cluster_id = view.cluster.as_deref().unwrap_or("No cluster yet");
    let mut children = vec![
        text_element("p", "frame-title", &view.network),
        text_element("p", "cluster-id", cluster_id),
        group("ul", "zones", view.zones.iter().map(zone_frame).collect()),
    ];
    if let Some(are_open) = view.ports_are_open {
        let state = if are_open { "open" } else { "closed" };
        let label = format!("Security group: {state} to client traffic");
        children.push(text_element("p", &format!("ports {state}"), &label));
    }
    group("div", "network", children)
}

fn zone_frame(zone: &Zone) -> Html {
    let suffix = zone.name.rsplit('-').next().unwrap_or_default();
    let mut children = vec![text_element("span", "frame-title", &format!("AZ {suffix}"))];
    for state in &zone.hsms {
        children.push(text_element(
            "span",
            &format!("hsm {state}"),
            &format!("HSM: {state}"),
        ));
    }
    let class = if zone.is_used { "used" } else { "" };
    group("li", class, children)
}

fn activation_checklist(view: &AccountView) -> Html {
    let items = view.milestones.iter().map(|&(name, is_done)| {
        let class = if is_done { "done" } else { "" };
        let state = if is_done { ": done" } else { ": not yet" };
        let state_label = text_element("span", "visually-hidden", state);
        group("li", class, vec![text_node(name), state_label])
    });
    group("ol", "activation-checklist", items.collect())
}
