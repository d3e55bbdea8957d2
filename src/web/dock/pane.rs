//! The cluster pane as a whole.

use yew::prelude::*;

use super::{
    account::account,
    controls::{concealed, on_click},
    picture::picture,
    tabs::{panels, tab_list},
};
use crate::web::{
    elements::{bool_attribute, text_node},
    state::{
        LabHandle,
        dock::{DockChange, DockTab},
    },
};

/// Renders the cluster panel.
pub fn dock(handle: &LabHandle) -> Html {
    let dock = handle.model().dock();
    // Only the tab of the users fits into a narrow pane.
    let wide = dock.wide.unwrap_or(dock.tab != DockTab::Users);
    let mut parts = vec![
        head(handle, wide),
        // The style sheet knows the width of the pane, and shows one of the two.
        concealed(handle, "picture").unwrap_or_else(|| {
            [picture(handle, false), picture(handle, true)]
                .into_iter()
                .collect()
        }),
        account(handle),
        tab_list(handle),
        html! { <p class="said" role="status" aria-label="Cluster panel messages">{ text_node(&dock.said) }</p> },
    ];
    parts.extend(panels(handle));
    let class = match wide {
        true => "pane pane-cluster wide",
        false if dock.tab == DockTab::Users && handle.model().lab().conceals("users") => {
            "pane pane-cluster is-concealed"
        }
        false => "pane pane-cluster",
    };
    html! { <aside id="pane-cluster" tabindex="-1" {class} aria-label="Cluster">{ for parts }</aside> }
}

/// Returns the state of the cluster, and the button that makes the pane wide.
fn head(handle: &LabHandle, wide: bool) -> Html {
    let word = handle.model().lab().world().cluster.state().word();
    let class = format!("cluster-state {}", word.to_ascii_lowercase());
    html! {
        <div class="cluster-head">
            <h2>{ "Cluster" }</h2>
            <span {class} role="status" aria-label="Cluster state">{ word }</span>
            <button type="button" class="quiet widen" aria-pressed={bool_attribute(wide)}
                title="Expand or shrink this panel" aria-label="Expand cluster panel"
                onclick={on_click(handle, DockChange::Wide(!wide))}>
                { if wide { "›‹" } else { "‹›" } }
            </button>
        </div>
    }
}
