//! The tab of the users: a table of one HSM, or of all HSMs with what differs between them.

use dojo_cluster::{
    cloudhsm_cli, cloudhsm_cli::role_word, hsm::UserType, hsm_text::user_type_word,
};
use yew::prelude::*;

use super::controls::{more, search, search_text};
use crate::{
    view,
    view::{UserCell, UserRow},
    web::{
        elements::{group, table, text_element, text_node, toggle},
        state::LabHandle,
    },
};

/// Cells that are drawn at once. The number of rows follows from it, within bounds.
const CELLS: usize = 1_000;
const ROWS_MIN: usize = 25;
const ROWS_MAX: usize = 200;

/// Number of users above which there is a search field.
const FIND_FROM: usize = 8;

/// Number of HSMs above which their columns are narrow.
const DENSE_FROM: usize = 4;

/// Returns what is in the tab.
pub fn panel(handle: &LabHandle) -> Vec<Html> {
    let world = handle.model().lab().world();
    let nodes = world.cluster.nodes();
    let rows = view::users(world, search_text(handle));
    let step = (CELLS / nodes.len().max(1)).clamp(ROWS_MIN, ROWS_MAX);
    let shown = rows
        .len()
        .min(step.saturating_mul(handle.model().dock().more + 1));
    let many = !search_text(handle).is_empty()
        || nodes
            .iter()
            .any(|node| node.hsm().users().len() > FIND_FROM);
    let addresses: Vec<_> = nodes.iter().map(|node| node.eni_ip.as_str()).collect();
    let by_hsm = handle.settings().is("table", "hsms");
    let has_roles = view::installed_tools(world).contains(&cloudhsm_cli::PROGRAM);
    let mut parts = Vec::new();
    if many {
        parts.push(search(handle, "Search users"));
    }
    parts.push(match nodes {
        [] => text_element("p", "", "Users appear here once the cluster is initialized and has an HSM."),
        [_] => group("div", "hsm", vec![one(&rows[..shown], has_roles)]),
        // The table may be wider than the pane. With the focus on it, keys scroll it.
        _ => html! {
            <div class={classes!("hsm", "over", (nodes.len() > DENSE_FROM).then_some("dense"))} tabindex="0" role="region"
                aria-label="Users on each HSM">
                { all(&rows[..shown], &addresses, by_hsm, has_roles) }
            </div>
        },
    });
    if nodes.len() > 1 {
        let turn = handle.clone();
        let onclick =
            Callback::from(move |_| turn.choose("table", if by_hsm { "users" } else { "hsms" }));
        parts.push(group(
            "p",
            "row",
            vec![toggle("One row per HSM", by_hsm, onclick)],
        ));
    }
    if many {
        parts.push(more(handle, shown, rows.len(), "user", "Show more"));
    }
    parts.extend(nodes.iter().map(|node| {
        text_element(
            "p",
            "facts",
            &view::hsm_description(handle.model().lab(), node),
        )
    }));
    parts
}

/// Returns the users of the only HSM.
fn one(rows: &[UserRow], has_roles: bool) -> Html {
    let row = |row: &UserRow| {
        let Some(cell) = row.cells.iter().flatten().next() else {
            return Vec::new();
        };
        vec![
            text_element("td", "", &cell.id.to_string()),
            types(row, has_roles),
            marked("user-name", row.name, Some(cell)),
            text_element("td", "user-failures", &failures(cell)),
        ]
    };
    table(
        &["ID", "Type", "Name", "Failed logins"],
        rows.iter().map(row).collect(),
    )
}

/// Returns the users of all HSMs, with a row for each user or a row for each HSM.
fn all(rows: &[UserRow], addresses: &[&str], by_hsm: bool, has_roles: bool) -> Html {
    let (lines, columns) = (rows.len() + 1, addresses.len() + 2);
    let (height, width) = if by_hsm {
        (columns, lines)
    } else {
        (lines, columns)
    };
    let mut parts = Vec::with_capacity(height);
    for y in 0..height {
        let mut cells = Vec::with_capacity(width);
        for x in 0..width {
            let (row, column) = if by_hsm { (x, y) } else { (y, x) };
            cells.push(cell(
                row.checked_sub(1).map(|row| &rows[row]),
                column,
                addresses,
                has_roles,
            ));
        }
        parts.push(group("tr", "", cells));
    }
    let body = parts.split_off(1);
    group(
        "table",
        "",
        vec![group("thead", "", parts), group("tbody", "", body)],
    )
}

/// Returns a cell of the table: of the heads without a user, else of a user.
fn cell(row: Option<&UserRow>, column: usize, addresses: &[&str], has_roles: bool) -> Html {
    match (row, column) {
        (None, 0) => text_element("th", "", "Name"),
        (None, 1) => text_element("th", "", "Type"),
        (None, column) => group(
            "th",
            "address",
            vec![text_element("span", "", addresses[column - 2])],
        ),
        (Some(row), 0) => {
            let differs = text_element("span", "differs", &row.differences(addresses));
            group("th", "user-name", vec![text_node(row.name), differs])
        }
        (Some(row), 1) => types(row, has_roles),
        (Some(row), column) => on_one(row, &row.cells[column - 2]),
    }
}

fn on_one(row: &UserRow, cell: &Option<UserCell>) -> Html {
    let class = if row.is_odd(cell) { "odd" } else { "" };
    match cell {
        Some(found) => marked(class, &found.id.to_string(), Some(found)),
        None => marked(class, "–", None),
    }
}

/// Returns a cell with the marks of a user. Beside a name, the failures have a column of their own.
fn marked(class: &str, begin: &str, cell: Option<&UserCell>) -> Html {
    let mut parts = vec![text_node(begin)];
    match cell {
        Some(cell) => {
            if cell.logged_in {
                parts.push(text_element("span", "mark logged-in", "logged in"));
            }
            if cell.two_factor {
                parts.push(text_element("span", "mark key", "2FA"));
            } else if cell.quorum_key {
                parts.push(text_element("span", "mark key", "quorum key"));
            }
            if cell.locked {
                parts.push(text_element("span", "mark locked", "locked"));
            }
            if cell.failures > 0 && class != "user-name" {
                parts.push(text_element(
                    "span",
                    "mark failures",
                    &(failures(cell) + " failed"),
                ));
            }
        }
        None => parts.push(text_element("span", "visually-hidden", "missing")),
    }
    group("td", class, parts)
}

fn failures(cell: &UserCell) -> String {
    format!("{} of {}", cell.failures, cell.failures_lock)
}

/// Returns the word of CloudHSM CLI for a type, without the long one in brackets that the appliance user has.
fn role(user_type: UserType) -> &'static str {
    role_word(user_type).split('(').next().unwrap_or_default()
}

/// Returns the cell with the type of a user. Where CloudHSM CLI is installed, its word for the same type is below.
fn types(row: &UserRow, has_roles: bool) -> Html {
    let is_preco = row
        .cells
        .iter()
        .flatten()
        .any(|cell| cell.user_type == UserType::Preco);
    let mut parts = vec![text_node(&row.types(user_type_word))];
    if has_roles {
        parts.push(text_element("span", "role", &row.types(role)));
    }
    group(
        "td",
        if is_preco {
            "user-type preco"
        } else {
            "user-type"
        },
        parts,
    )
}
