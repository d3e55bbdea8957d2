//! The cluster panel's tab list and tab panels.

use yew::prelude::*;

use super::{audit, commands, diagram, faults, files, keys, review, trust, users};
use crate::web::{
    deferred,
    elements::{keyed, text_element},
    state::{
        Action, LabHandle,
        panel::{PanelChange, PanelTab},
    },
    ui::{EmptyState, Icon, Tabs},
};

const fn tab_title(tab: PanelTab) -> &'static str {
    match tab {
        PanelTab::Diagram => "Diagram",
        PanelTab::Trust => "Trust",
        PanelTab::Users => "Users",
        PanelTab::Keys => "Keys",
        PanelTab::Audit => "Audit log",
        PanelTab::Files => "Files",
        PanelTab::Commands => "Commands",
        PanelTab::Review => "Review",
        PanelTab::Faults => "Faults",
    }
}

fn tab_contents(handle: &LabHandle, tab: PanelTab) -> Vec<Html> {
    match tab {
        PanelTab::Diagram => diagram::render(handle),
        _ => match deferred::learner_pages() {
            Some(pages) => (pages.deferred_tab)(handle, tab),
            None => vec![html! { <p class="muted delayed">{ "Loading…" }</p> }],
        },
    }
}

/// Renders the contents of a tab that isn't part of the first download.
pub(crate) fn deferred_tab(handle: &LabHandle, tab: PanelTab) -> Vec<Html> {
    let mut contents = match tab {
        PanelTab::Users => users::render(handle),
        PanelTab::Keys => keys::render(handle),
        PanelTab::Audit => audit::render(handle),
        PanelTab::Files => files::render(handle),
        PanelTab::Faults => faults::render(handle),
        PanelTab::Trust => trust::render(handle),
        PanelTab::Review => review::render(handle),
        _ => commands::render(handle),
    };
    // The review names its own subject.
    if !matches!(tab, PanelTab::Files | PanelTab::Commands | PanelTab::Review)
        && let Some(name) = dojo_view::current_cluster_name(handle.model().lab().world())
    {
        let caption = format!("Showing {name}, the cluster that you used last.");
        contents.insert(0, text_element("p", "help cluster-name", &caption));
    }
    contents
}

/// Returns the tabs to show. The Faults tab appears only if the lab allows faults. The Keys tab
/// appears if the cluster has keys, the lab is about key management, or the tab is already
/// selected. The Trust tab appears if the lab starts before the cluster is active, except in an
/// exam.
fn available_tabs(handle: &LabHandle) -> Vec<PanelTab> {
    let lab = handle.model().lab();
    let selected = handle.model().panel().tab;
    let is_available = |tab: &PanelTab| match tab {
        PanelTab::Faults => lab.allows_faults(),
        PanelTab::Review => lab.offers_review(),
        PanelTab::Trust => PanelTab::offers_trust(lab),
        PanelTab::Keys => {
            *tab == selected
                || lab.start().preset.is_for_key_management()
                || lab.world().cluster.current().has_keys()
        }
        _ => true,
    };
    PanelTab::ALL.into_iter().filter(is_available).collect()
}

pub(crate) fn tab_list(handle: &LabHandle) -> Html {
    let available = available_tabs(handle);
    let tabs: Vec<_> = available
        .iter()
        .map(|&tab| (tab.id(), tab_title(tab)))
        .collect();
    let selected = available
        .iter()
        .position(|&tab| tab == handle.model().panel().tab)
        .unwrap_or_default();
    let handle = handle.clone();
    let on_select =
        move |index: usize| handle.dispatch(Action::Panel(PanelChange::Tab(available[index])));
    html! { <Tabs name="Cluster details" {tabs} {selected} {on_select} /> }
}

/// Renders a panel for each tab. Hidden panels stay empty, which keeps rendering fast.
pub(crate) fn tab_panels(handle: &LabHandle) -> impl Iterator<Item = Html> {
    available_tabs(handle)
        .into_iter()
        .map(|tab| tab_panel(handle, tab))
}

fn tab_panel(handle: &LabHandle, tab: PanelTab) -> Html {
    let id = tab.id();
    let lab = handle.model().lab();
    let state = handle.model().panel();
    let is_selected = tab == state.tab;
    // Keep an open editor in the DOM while another tab is selected, so unsaved edits aren't lost.
    let has_open_editor = tab == PanelTab::Files
        && (state.files_editing || lab.editing(handle.terminal_id()).is_some());
    let children = if !is_selected && !has_open_editor {
        Vec::new()
    } else if lab.conceals(tab.view_name()) {
        vec![html! {
            <EmptyState icon={Icon::EyeOff} title="Hidden for now">
                <p class="concealed">{ dojo_view::CONCEALED_MESSAGE }</p>
            </EmptyState>
        }]
    } else {
        tab_contents(handle, tab)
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
