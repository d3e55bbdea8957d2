//! The Keys tab, which shows who can use each key, what it can be used for, and which HSMs have it.

use dojo_cluster::hsm::{Class, Flag};
use dojo_view::KeyRow;
use yew::prelude::*;

use super::controls::{row_count, search_field, search_text};
use crate::web::{
    elements::{group, literal, table, text_element, text_node},
    state::LabHandle,
    ui::{EmptyState, Icon},
};

/// The number of keys shown initially. Each click on "Show more" adds this many more.
const PAGE_SIZE: usize = 50;

/// The search field appears when there are more keys than this.
const SEARCH_THRESHOLD: usize = 8;

/// Renders the contents of the Keys tab.
pub(super) fn render(handle: &LabHandle) -> Vec<Html> {
    let query = search_text(handle);
    let limit = PAGE_SIZE.saturating_mul(handle.model().panel().extra_pages + 1);
    let (rows, total) =
        dojo_view::keys(handle.model().lab().world().cluster.current(), query, limit);
    if total == 0 && query.is_empty() {
        return vec![html! {
            <EmptyState icon={Icon::Key} title="No keys yet">
                <p>{ "Log in as a crypto user to generate one." }</p>
            </EmptyState>
        }];
    }

    let cells = rows.iter().map(|row| {
        vec![
            html! { <th scope="row" translate="no">{ text_node(&row.key.label) }</th> },
            text_element("td", "", &row.kind),
            literal("td", "key-handle", &row.handle),
            users_cell(row),
            usage_cell(row),
            location_cell(row),
        ]
    });
    let headers = ["Label", "Type", "Handle", "Owner", "Usage", "Location"];
    let key_table = table(&headers, cells.collect());
    let container = group("div", "key-table", vec![key_table]);
    if query.is_empty() && total <= SEARCH_THRESHOLD {
        return vec![container];
    }
    vec![
        search_field(handle, "Search keys"),
        container,
        row_count(handle, rows.len(), total, "key", "Show more"),
    ]
}

fn location_cell(row: &KeyRow) -> Html {
    html! {
        if row.is_out_of_sync {
            <td class="mismatch-text">{ Icon::Warning.render() }{ text_node(&row.location) }</td>
        } else {
            <td>{ text_node(&row.location) }</td>
        }
    }
}

fn users_cell(row: &KeyRow) -> Html {
    let key = row.key;
    let mut children = vec![literal("span", "", &key.owner)];
    if key.class == Class::Public {
        children.push(caption("all crypto users"));
    }
    if !key.shared_with.is_empty() {
        children.push(caption(&format!(
            "shared with {}",
            key.shared_with.join(", ")
        )));
    }
    if key.quorum.usage > 1 {
        let quorum = format!("signing requires {} approvals", key.quorum.usage);
        children.push(caption(&quorum));
    }
    group("td", "key-owner", children)
}

fn usage_cell(row: &KeyRow) -> Html {
    let uses = if row.uses.is_empty() {
        "none".to_owned()
    } else {
        row.uses.join(", ")
    };
    let mut children = vec![text_node(&uses)];
    if row.key.has(Flag::Trusted) {
        children.push(caption("trusted"));
    }
    if !row.extractability.is_empty() {
        children.push(caption(row.extractability));
    }
    group("td", "", children)
}

fn caption(text: &str) -> Html {
    text_element("span", "cell-caption", text)
}
