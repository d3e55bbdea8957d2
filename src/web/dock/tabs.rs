//! The list of tabs below the drawing, and their panels.

use web_sys::KeyboardEvent;
use yew::prelude::*;

use super::{
    audit, commands,
    controls::{concealed, on_click},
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

/// How a tab is named and drawn.
struct Tab {
    /// Stable name, from which the ids of its elements are made.
    id: &'static str,
    /// Its title.
    title: &'static str,
}

/// Returns what is in the panel of a tab.
fn contents(handle: &LabHandle, tab: DockTab) -> Vec<Html> {
    match tab {
        DockTab::Users => users::panel(handle),
        DockTab::Keys => keys::panel(handle),
        DockTab::Audit => audit::panel(handle),
        DockTab::Files => files::panel(handle),
        DockTab::Commands => commands::panel(handle),
        DockTab::Faults => faults::panel(handle),
    }
}

const fn tab(tab: DockTab) -> Tab {
    match tab {
        DockTab::Users => Tab {
            id: "users",
            title: "Users",
        },
        DockTab::Keys => Tab {
            id: "keys",
            title: "Keys",
        },
        DockTab::Audit => Tab {
            id: "audit",
            title: "Audit log",
        },
        DockTab::Files => Tab {
            id: "files",
            title: "Files",
        },
        DockTab::Commands => Tab {
            id: "commands",
            title: "Commands",
        },
        DockTab::Faults => Tab {
            id: "faults",
            title: "Faults",
        },
    }
}

/// Returns the tabs of a lab. Lessons do not have that of the faults. That of the keys comes with the first key.
fn tabs(handle: &LabHandle) -> Vec<DockTab> {
    let (lab, current) = (handle.model().lab(), handle.model().dock().tab);
    let is_there = |tab: &DockTab| match tab {
        DockTab::Faults => lab.offers_faults(),
        DockTab::Keys => {
            *tab == current || lab.start().preset.is_furnished() || lab.world().cluster.has_keys()
        }
        _ => true,
    };
    DockTab::ALL.into_iter().filter(is_there).collect()
}

/// Returns the list of tabs.
pub fn tab_list(handle: &LabHandle) -> Html {
    let (current, tabs) = (handle.model().dock().tab, tabs(handle));
    let buttons: Vec<_> = tabs
        .iter()
        .map(|tab| tab_button(handle, *tab, *tab == current))
        .collect();
    let keys = handle.clone();
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        let index = tabs
            .iter()
            .position(|tab| *tab == current)
            .unwrap_or_default();
        let Some(next) = neighbour(&event.key(), index, tabs.len()) else {
            return;
        };
        event.prevent_default();
        keys.act(Action::Dock(DockChange::Tab(tabs[next])));
        browser::focus(&format!("tab-{}", tab(tabs[next]).id));
    });
    html! {
        <div class="dock-tabs" role="tablist" aria-label="Cluster details" {onkeydown}>{ for buttons }</div>
    }
}

fn tab_button(handle: &LabHandle, of: DockTab, is_shown: bool) -> Html {
    let Tab { id, title, .. } = tab(of);
    html! {
        <button type="button" role="tab" id={format!("tab-{id}")} aria-controls={format!("panel-{id}")}
            aria-selected={bool_attribute(is_shown)} tabindex={if is_shown { "0" } else { "-1" }}
            onclick={on_click(handle, DockChange::Tab(of))}>
            { title }
        </button>
    }
}

/// Returns the index of the tab that a key leads to.
fn neighbour(key: &str, current: usize, count: usize) -> Option<usize> {
    let last = count - 1;
    Some(match key {
        "ArrowLeft" => current.checked_sub(1).unwrap_or(last),
        "ArrowRight" => (current + 1) % count,
        "Home" => 0,
        "End" => last,
        _ => return None,
    })
}

/// Renders the panels. Hidden ones stay empty, which keeps rendering fast.
pub fn panels(handle: &LabHandle) -> impl Iterator<Item = Html> {
    tabs(handle).into_iter().map(|tab| panel(handle, tab))
}

fn panel(handle: &LabHandle, of: DockTab) -> Html {
    let (Tab { id, .. }, dock) = (tab(of), handle.model().dock());
    let is_shown = of == dock.tab;
    // The field of a file that is being edited stays while another tab is shown.
    let is_edited =
        || dock.files_editing || handle.model().lab().editing(handle.terminal_id()).is_some();
    let is_kept = of == DockTab::Files && is_edited();
    let children = match concealed(handle, id) {
        Some(why) if is_shown => vec![why],
        None if is_shown || is_kept => contents(handle, of),
        _ => Vec::new(),
    };
    // Yew compares elements without keys from the last one on. A search field above a list that it shortens would be
    // made anew, and lose the focus.
    let with_key = |(index, child): (usize, Html)| {
        if child.has_key() {
            child
        } else {
            keyed(&index.to_string(), child)
        }
    };
    html! {
        <div class="dock-panel" role="tabpanel" id={format!("panel-{id}")} aria-labelledby={format!("tab-{id}")}
            hidden={!is_shown}>
            { for children.into_iter().enumerate().map(with_key) }
        </div>
    }
}
