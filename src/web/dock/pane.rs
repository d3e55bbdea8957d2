//! The cluster pane as a whole.

use yew::prelude::*;

use super::{
    controls::{concealed, on_click},
    picture::picture,
    tabs::{panels, tab_list},
};
use crate::web::{
    elements::{bool_attribute, button_with, element, group, text_element, text_node},
    state::{
        LabHandle,
        dock::{DockChange, DockTab},
    },
};

const KEYS: &[&str] = &["id", "tabindex", "class", "aria-label"];

/// Returns the pane, with `instead` in place of what has not come. The notes have it where something waits for that.
pub fn dock(handle: &LabHandle, instead: &Html) -> Html {
    let dock = handle.model().dock();
    // Only the tab of the users fits into a narrow pane.
    let wide = dock.wide.unwrap_or(dock.tab != DockTab::Users);
    let mut parts = vec![
        head(handle, wide),
        // The style sheet knows the width of the pane, and shows one of the two.
        concealed(handle, "picture")
            .unwrap_or_else(|| [picture(handle, false), picture(handle, true)].into_iter().collect()),
        tab_list(handle),
        element(
            "p",
            &["class", "role", "aria-label"],
            &["said", "status", "Cluster pane notices"],
            vec![text_node(&dock.said)],
        ),
    ];
    let said_elsewhere = Html::default();
    parts.extend(panels(handle, if handle.model().waits_for_part() { &said_elsewhere } else { instead }));
    let class = match wide {
        true => "pane pane-cluster wide",
        false if dock.tab == DockTab::Users && handle.model().lab().conceals("users") => {
            "pane pane-cluster is-concealed"
        }
        false => "pane pane-cluster",
    };
    element("aside", KEYS, &["pane-cluster", "-1", class, "Cluster"], parts)
}

/// Returns the state of the cluster, and the button that makes the pane wide.
fn head(handle: &LabHandle, wide: bool) -> Html {
    let word = handle.model().lab().world().cluster.state().word();
    let class = format!("cluster-state {}", word.to_ascii_lowercase());
    let widen = button_with(
        &["type", "class", "aria-pressed", "title", "aria-label"],
        &["quiet widen", bool_attribute(wide), "More room for this pane", "Wide cluster pane"],
        if wide { "›‹" } else { "‹›" },
        on_click(handle, DockChange::Wide(!wide)),
    );
    let state =
        element("span", &["class", "role", "aria-label"], &[&class, "status", "Cluster state"], vec![text_node(word)]);
    group("div", "cluster-head", vec![text_element("h2", "", "Cluster"), state, widen])
}
