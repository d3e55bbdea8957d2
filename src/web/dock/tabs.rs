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
        dock::{DockChange, DockTab},
    },
};

/// Returns the stable name that's used in a tab's element IDs, such as `users` in `tab-users`.
const fn tab_id(tab: DockTab) -> &'static str {
    match tab {
        DockTab::Users => "users",
        DockTab::Keys => "keys",
        DockTab::Audit => "audit",
        DockTab::Files => "files",
        DockTab::Commands => "commands",
        DockTab::Faults => "faults",
    }
}

const fn tab_title(tab: DockTab) -> &'static str {
    match tab {
        DockTab::Users => "Users",
        DockTab::Keys => "Keys",
        DockTab::Audit => "Audit log",
        DockTab::Files => "Files",
        DockTab::Commands => "Commands",
        DockTab::Faults => "Faults",
    }
}

fn tab_contents(handle: &LabHandle, tab: DockTab) -> Vec<Html> {
    match tab {
        DockTab::Users => users::render(handle),
        DockTab::Keys => keys::render(handle),
        DockTab::Audit => audit::render(handle),
        DockTab::Files => files::render(handle),
        DockTab::Commands => commands::render(handle),
        DockTab::Faults => faults::render(handle),
    }
}

/// Returns the tabs to show. The Faults tab appears only if the lab offers faults, and the Keys tab
/// usually doesn't appear until there's a key.
fn available_tabs(handle: &LabHandle) -> Vec<DockTab> {
    let lab = handle.model().lab();
    let selected = handle.model().dock().tab;
    let is_available = |tab: &DockTab| match tab {
        DockTab::Faults => lab.offers_faults(),
        DockTab::Keys => {
            *tab == selected || lab.start().preset.is_furnished() || lab.world().cluster.has_keys()
        }
        _ => true,
    };
    DockTab::ALL.into_iter().filter(is_available).collect()
}

/// Renders the row of tab buttons, which supports the arrow keys, Home, and End.
pub fn tab_list(handle: &LabHandle) -> Html {
    let selected = handle.model().dock().tab;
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
        handle.act(Action::Dock(DockChange::Tab(tabs[next])));
        browser::focus(&format!("tab-{}", tab_id(tabs[next])));
    });
    html! {
        <div class="dock-tabs" role="tablist" aria-label="Cluster details" {onkeydown}>
            { for buttons }
        </div>
    }
}

fn tab_button(handle: &LabHandle, tab: DockTab, is_selected: bool) -> Html {
    let id = tab_id(tab);
    html! {
        <button
            type="button"
            role="tab"
            id={format!("tab-{id}")}
            aria-controls={format!("panel-{id}")}
            aria-selected={bool_attribute(is_selected)}
            tabindex={if is_selected { "0" } else { "-1" }}
            onclick={change_on_click(handle, DockChange::Tab(tab))}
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

fn tab_panel(handle: &LabHandle, tab: DockTab) -> Html {
    let id = tab_id(tab);
    let lab = handle.model().lab();
    let state = handle.model().dock();
    let is_selected = tab == state.tab;
    // Keep an open editor in the DOM while another tab is selected, so unsaved edits aren't lost.
    let has_open_editor = tab == DockTab::Files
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
            class="dock-panel"
            role="tabpanel"
            id={format!("panel-{id}")}
            aria-labelledby={format!("tab-{id}")}
            hidden={!is_selected}
        >
            { for keyed_children }
        </div>
    }
}
