//! The tab of the keys: who has each, what it may do, and where it is.

use dojo_cluster::hsm::{Class, Flag};
use yew::prelude::*;

use super::controls::{more, search, search_text};
use crate::{
    view::{self, KeyRow},
    web::{
        elements::{group, table, text_element, text_node},
        state::LabHandle,
    },
};

/// Rows that are drawn at once.
const ROWS: usize = 50;

/// Number of keys above which there is a search field.
const FIND_FROM: usize = 8;

/// Returns what is in the tab.
pub fn panel(handle: &LabHandle) -> Vec<Html> {
    let (find, most) = (
        search_text(handle),
        ROWS.saturating_mul(handle.model().dock().more + 1),
    );
    let (rows, total) = view::keys(handle.model().lab().world(), find, most);
    if total == 0 && find.is_empty() {
        return vec![text_element(
            "p",
            "",
            "There are no keys on the HSMs yet. Log in as a crypto user to generate one.",
        )];
    }
    let many = !find.is_empty() || total > FIND_FROM;
    let mut parts: Vec<_> = many
        .then(|| search(handle, "Search keys"))
        .into_iter()
        .collect();
    parts.push(group(
        "div",
        "key-table",
        vec![table(
            &["Key", "Users", "Usage"],
            rows.iter().map(cells).collect(),
        )],
    ));
    parts.extend(many.then(|| more(handle, rows.len(), total, "key", "Show more")));
    parts
}

fn cells(row: &KeyRow) -> Vec<Html> {
    let (key, below) = (row.key, |text: &str| text_element("span", "role", text));
    let place = text_element(
        "span",
        if row.is_odd { "differs" } else { "role" },
        &row.place,
    );
    let mut users = vec![text_node(&key.owner)];
    users.extend((key.class == Class::Public).then(|| below("all crypto users")));
    users.extend(
        (!key.shared.is_empty()).then(|| below(&format!("shared with {}", key.shared.join(", ")))),
    );
    users.extend(
        (key.quorum.usage > 1)
            .then(|| below(&format!("signing requires {} approvals", key.quorum.usage))),
    );
    let mut uses = vec![text_node(&if row.uses.is_empty() {
        "none".to_owned()
    } else {
        row.uses.join(", ")
    })];
    uses.extend(key.has(Flag::Trusted).then(|| below("trusted")));
    uses.extend((!row.leaves.is_empty()).then(|| below(row.leaves)));
    vec![
        group(
            "td",
            "",
            vec![
                text_node(&key.label),
                below(&row.kind),
                below(&row.handle),
                place,
            ],
        ),
        group("td", "", users),
        group("td", "", uses),
    ]
}
