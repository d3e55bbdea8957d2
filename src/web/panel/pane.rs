//! The cluster panel's layout and header.

use dojo_cluster::cloud::ClusterState;
use yew::prelude::*;

use super::{
    audit::use_audit_auto_scroll,
    controls::change_on_click,
    pending::pending_change,
    tabs::{tab_list, tab_panels},
};
use crate::web::{
    deferred,
    effects::use_has_appeared,
    state::{LabHandle, panel::PanelChange},
    ui::{Badge, Button, Icon, Status, Tone, Variant},
};

/// Renders the cluster panel: its tabs, the cluster's state, and any pending AWS operation.
pub fn cluster_panel(handle: &LabHandle) -> Html {
    let has_every_tab = deferred::learner_pages().is_some();
    html! { <ClusterPanel handle={handle.clone()} {has_every_tab} /> }
}

#[derive(PartialEq, Properties)]
struct ClusterPanelProps {
    /// Causes a render when the remaining tabs have loaded.
    has_every_tab: bool,
    handle: LabHandle,
}

/// The tab's contents come a moment late, so that the lesson and the prompt appear sooner. The tab
/// list can't, because a screen reader would take its selected tab for the focus.
#[function_component]
fn ClusterPanel(ClusterPanelProps { handle, .. }: &ClusterPanelProps) -> Html {
    let state = handle.model().panel();
    // An editor needs more room than the other tabs.
    let is_editing = handle.model().lab().editing(handle.terminal_id()).is_some();
    // An open editor takes the focus, so it can't wait.
    let has_appeared = use_has_appeared() || is_editing;
    use_audit_auto_scroll(handle, has_appeared);

    // A short window can shrink the panel to its header. A click there reopens it until the next
    // command.
    let lines = handle.terminal().submitted_lines();
    let requested_at = use_state_eq(|| None);
    let is_requested = *requested_at == Some(lines);
    let on_request = move |_| requested_at.set(Some(lines));

    let is_expanded = state.expanded || is_editing;
    let lab = handle.model().lab();
    let badge =
        (!lab.conceals("state")).then(|| state_badge(lab.world().cluster.current().state()));
    let icon = if is_expanded {
        Icon::ChevronDown
    } else {
        Icon::ChevronUp
    };
    let class = classes!(
        "pane",
        "pane-cluster",
        is_expanded.then_some("expanded"),
        is_requested.then_some("requested")
    );

    html! {
        <aside
            id="pane-cluster"
            tabindex="-1"
            {class}
            aria-label="Cluster"
        >
            <div class="cluster-header" onclick={on_request}>
                <h2>{ "Cluster" }</h2>
                { tab_list(handle) }
                { badge }
                <Button
                    class="expand-button"
                    name="Expand cluster panel"
                    title="Expand or shrink this panel"
                    {icon}
                    variant={Variant::Quiet}
                    pressed={is_expanded}
                    onclick={change_on_click(handle, PanelChange::Expand(!is_expanded))}
                />
            </div>
            if has_appeared {
                { pending_change(handle) }
                <Status name="Cluster panel messages" feedback={state.status.clone()} />
                { for tab_panels(handle) }
            }
        </aside>
    }
}

pub(crate) fn state_badge(state: ClusterState) -> Html {
    html! {
        <span
            class="cluster-state"
            role="status"
            aria-live="off"
            aria-label="Cluster state"
            translate="no"
        >
            { state_label(state) }
        </span>
    }
}

pub(super) fn state_label(state: ClusterState) -> Html {
    let (tone, icon) = match state {
        ClusterState::Active => (Tone::Success, None),
        ClusterState::Deleted => (Tone::Neutral, None),
        ClusterState::Uninitialized | ClusterState::Initialized => {
            (Tone::Warning, Some(Icon::Info))
        }
        _ => (Tone::Info, Some(Icon::Clock)),
    };
    html! { <Badge label={state.word()} {tone} {icon} /> }
}
