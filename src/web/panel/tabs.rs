//! The cluster panel's tab list and tab panels.

use web_sys::KeyboardEvent;
use yew::prelude::*;

use super::{
    audit, commands,
    controls::{change_on_click, concealed_placeholder},
    faults, files, keys, users,
};
use crate::web::{
    browser,
    elements::{bool_attribute, keyed},
    state::{
        Action, LabHandle,
        panel::{PanelChange, PanelTab},
    },
};

/// Returns the stable name used in a tab's element IDs, such as `users` in `tab-users`.
const fn tab_id(tab: PanelTab) -> &'static str {
    match tab {
        PanelTab::Users => "users",
        PanelTab::Keys => "keys",
        PanelTab::Audit => "audit",
        PanelTab::Files => "files",
        PanelTab::Commands => "commands",
        PanelTab::Faults => "faults",
    }
}

const fn tab_title(tab: PanelTab) -> &'static str {
    match tab {
        PanelTab::Users => "Users",
        PanelTab::Keys => "Keys",
        PanelTab::Audit => "Audit log",
        PanelTab::Files => "Files",
        PanelTab::Commands => "Commands",
        PanelTab::Faults => "Faults",
    }
}

fn tab_contents(handle: &LabHandle, tab: PanelTab) -> Vec<Html> {
    match tab {
        PanelTab::Users => users::render(handle),
        PanelTab::Keys => keys::render(handle),
        PanelTab::Audit => audit::render(handle),
        PanelTab::Files => files::render(handle),
        PanelTab::Commands => commands::render(handle),
        PanelTab::Faults => faults::render(handle),
    }
}

/// Returns the tabs to show. The Faults tab appears only if the lab allows faults. The Keys tab
/// appears if the cluster has keys, the lab is about key management, or the tab is already
/// selected.
fn available_tabs(handle: &LabHandle) -> Vec<PanelTab> {
    let lab = handle.model().lab();
    let selected = handle.model().panel().tab;
    let is_available = |tab: &PanelTab| match tab {
        PanelTab::Faults => lab.allows_faults(),
        PanelTab::Keys => {
            *tab == selected
                || lab.start().preset.is_for_key_management()
                || lab.world().cluster.has_keys()
        }
        _ => true,
    };
    PanelTab::ALL.into_iter().filter(is_available).collect()
}

/// Renders the row of tab buttons, which supports the arrow keys, Home, and End.
pub fn tab_list(handle: &LabHandle) -> Html {
    let selected = handle.model().panel().tab;
    let tabs = available_tabs(handle);
    let buttons: Vec<_> = tabs
        .iter()
        .map(|&tab| tab_button(handle, tab, tab == selected))
        .collect();

    let handle = handle.clone();
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        let index = tabs
            .iter()
            .position(|&tab| tab == selected)
            .unwrap_or_default();
        let Some(next) = index_after_key(&event.key(), index, tabs.len()) else {
            return;
        };
        event.prevent_default();
        handle.dispatch(Action::Panel(PanelChange::Tab(tabs[next])));
        browser::focus(&format!("tab-{}", tab_id(tabs[next])));
    });
    html! {
        <div class="cluster-tabs" role="tablist" aria-label="Cluster details" {onkeydown}>
            { for buttons }
        </div>
    }
}

fn tab_button(handle: &LabHandle, tab: PanelTab, is_selected: bool) -> Html {
    let id = tab_id(tab);
    html! {
        <button
            type="button"
            role="tab"
            id={format!("tab-{id}")}
            aria-controls={format!("panel-{id}")}
            aria-selected={bool_attribute(is_selected)}
            tabindex={if is_selected { "0" } else { "-1" }}
            onclick={change_on_click(handle, PanelChange::Tab(tab))}
        >
            { tab_title(tab) }
        </button>
    }
}

/// Returns the index of the tab that `key` selects, or `None` if it isn't a navigation key.
fn index_after_key(key: &str, current: usize, count: usize) -> Option<usize> {
    let last = count - 1;
    Some(match key {
        "ArrowLeft" => current.checked_sub(1).unwrap_or(last),
        "ArrowRight" => (current + 1) % count,
        "Home" => 0,
        "End" => last,
        _ => return None,
    })
}

/// Renders a panel for each tab. Hidden panels stay empty, which keeps rendering fast.
pub fn tab_panels(handle: &LabHandle) -> impl Iterator<Item = Html> {
    available_tabs(handle)
        .into_iter()
        .map(|tab| tab_panel(handle, tab))
}

fn tab_panel(handle: &LabHandle, tab: PanelTab) -> Html {
    let id = tab_id(tab);
    let lab = handle.model().lab();
    let state = handle.model().panel();
    let is_selected = tab == state.tab;
    // Keep an open editor in the DOM while another tab is selected, so unsaved edits aren't lost.
    let has_open_editor = tab == PanelTab::Files
        && (state.files_editing || lab.editing(handle.terminal_id()).is_some());
    let children = match concealed_placeholder(handle, id) {
        Some(placeholder) if is_selected => vec![placeholder],
        None if is_selected || has_open_editor => tab_contents(handle, tab),
        _ => Vec::new(),
    };

    // Yew matches unkeyed siblings from last to first. Without keys, a search field would be
    // recreated, and lose focus, whenever the number of elements below it changed.
    let keyed_children = children.into_iter().enumerate().map(|(index, child)| {
        if child.has_key() {
            child
        } else {
            keyed(&index.to_string(), child)
        }
    });
    html! {
        <div
            class="cluster-tab-panel"
            role="tabpanel"
            id={format!("panel-{id}")}
            aria-labelledby={format!("tab-{id}")}
            hidden={!is_selected}
        >
            { for keyed_children }
        </div>
    }
}
