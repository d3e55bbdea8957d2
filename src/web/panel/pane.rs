//! The cluster panel's layout and header.

use yew::prelude::*;

use super::{
    account::account_diagram,
    controls::{change_on_click, concealed_placeholder},
    diagram::cluster_diagram,
    tabs::{tab_list, tab_panels},
};
use crate::web::{
    elements::{bool_attribute, text_node},
    state::{
        LabHandle,
        panel::{PanelChange, PanelTab},
    },
};

/// Renders the cluster panel, including its diagrams and tabs.
pub fn cluster_panel(handle: &LabHandle) -> Html {
    let state = handle.model().panel();
    // Only the Users tab fits in a narrow panel, so expand the panel for the other tabs unless the
    // learner has chosen a width.
    let is_wide = state.wide.unwrap_or(state.tab != PanelTab::Users);

    // Render both the narrow and the wide diagram. The style sheet shows the one that fits.
    let diagrams = concealed_placeholder(handle, "picture").unwrap_or_else(|| {
        Html::from_iter([
            cluster_diagram(handle, false),
            cluster_diagram(handle, true),
        ])
    });
    let status = html! {
        <p class="panel-status" role="status" aria-label="Cluster panel messages">
            { text_node(&state.status) }
        </p>
    };
    let mut children = vec![
        header(handle, is_wide),
        diagrams,
        account_diagram(handle),
        tab_list(handle),
        status,
    ];
    children.extend(tab_panels(handle));

    let class = if is_wide {
        "pane pane-cluster wide"
    } else if state.tab == PanelTab::Users && handle.model().lab().conceals("users") {
        "pane pane-cluster is-concealed"
    } else {
        "pane pane-cluster"
    };
    html! {
        <aside id="pane-cluster" tabindex="-1" {class} aria-label="Cluster">{ for children }</aside>
    }
}

fn header(handle: &LabHandle, is_wide: bool) -> Html {
    let state = handle.model().lab().world().cluster.state().word();
    let class = format!("cluster-state {}", state.to_ascii_lowercase());
    html! {
        <div class="cluster-head">
            <h2>{ "Cluster" }</h2>
            <span {class} role="status" aria-label="Cluster state">{ state }</span>
            <button
                type="button"
                class="quiet expand-button"
                aria-pressed={bool_attribute(is_wide)}
                title="Expand or shrink this panel"
                aria-label="Expand cluster panel"
                onclick={change_on_click(handle, PanelChange::Wide(!is_wide))}
            >
                { if is_wide { "›‹" } else { "‹›" } }
            </button>
        </div>
    }
}
