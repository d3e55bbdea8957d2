//! The Users tab. In a cluster with several HSMs, it highlights users that differ between them.

use dojo_cluster::hsm::UserType;
use dojo_view::{RoleNames, UserCell, UserRow};
use yew::prelude::*;

use super::controls::{row_count, search_field, search_text};
use crate::web::{
    elements::{group, literal, table, text_element, text_node, toggle},
    state::LabHandle,
    ui::{Badge, EmptyState, Icon, Tone},
};

/// The target number of table cells per page. With more HSMs, each page shows fewer users.
const CELLS_PER_PAGE: usize = 1_000;
const MIN_PAGE_SIZE: usize = 25;
const MAX_PAGE_SIZE: usize = 200;

/// The search field appears when an HSM has more users than this.
const SEARCH_THRESHOLD: usize = 8;

/// The table uses narrow columns when there are more HSMs than this.
const DENSE_THRESHOLD: usize = 4;

/// The number of columns before the first HSM's column: the name and the type.
const LEADING_COLUMNS: usize = 2;

/// Renders the contents of the Users tab.
pub(super) fn render(handle: &LabHandle) -> Vec<Html> {
    let lab = handle.model().lab();
    let nodes = lab.world().cluster.current().nodes();
    let query = search_text(handle);
    let users = dojo_view::users(lab.world().cluster.current(), query);

    let page_size = (CELLS_PER_PAGE / nodes.len().max(1)).clamp(MIN_PAGE_SIZE, MAX_PAGE_SIZE);
    let limit = page_size.saturating_mul(handle.model().panel().extra_pages + 1);
    let visible = &users[..users.len().min(limit)];
    let is_searchable = !query.is_empty()
        || nodes
            .iter()
            .any(|node| node.hsm().users().len() > SEARCH_THRESHOLD);
    let names = RoleNames::of(lab.world());

    let mut children = Vec::new();
    if is_searchable {
        children.push(search_field(handle, "Search users"));
    }
    match nodes {
        [] => children.push(html! {
            <EmptyState icon={Icon::User} title="No users yet">
                <p>{ "Users appear here once the cluster is initialized and has an HSM." }</p>
            </EmptyState>
        }),
        [_] => {
            let table = single_hsm_table(visible, names);
            children.push(group("div", "hsm", vec![table]));
        }
        _ => {
            let addresses: Vec<_> = nodes.iter().map(|node| node.eni_ip.as_str()).collect();
            children.extend(comparison(handle, visible, &addresses, names));
        }
    }
    if is_searchable {
        children.push(row_count(
            handle,
            visible.len(),
            users.len(),
            "user",
            "Show more",
        ));
    }
    for node in nodes {
        let description = dojo_view::hsm_description(lab, node);
        children.push(literal("p", "hsm-description", &description));
    }
    children
}

fn single_hsm_table(users: &[UserRow], names: RoleNames) -> Html {
    let rows = users.iter().map(|user| {
        let Some(cell) = user.cells.iter().flatten().next() else {
            return Vec::new();
        };
        let mut name = vec![literal("span", "", user.name)];
        name.extend(badges(cell));
        vec![
            text_element("td", "", &cell.id.to_string()),
            type_cell(user, names),
            group("td", "user-name", name),
            text_element("td", "user-failures", &failed_logins(cell)),
        ]
    });
    table(
        &["ID", names.heading(), "Name", "Failed logins"],
        rows.collect(),
    )
}

fn comparison(
    handle: &LabHandle,
    users: &[UserRow],
    addresses: &[&str],
    names: RoleNames,
) -> [Html; 2] {
    let row_per_hsm = handle.settings().is("table", "hsms");
    let is_dense = addresses.len() > DENSE_THRESHOLD;
    // The table can be wider than the panel, so make it focusable to allow keyboard scrolling.
    let table = html! {
        <div
            class={classes!("hsm", "scroll-x", is_dense.then_some("dense"))}
            tabindex="0"
            role="region"
            aria-label="Users on each HSM"
        >
            { comparison_table(users, addresses, row_per_hsm, names) }
        </div>
    };

    let other_layout = if row_per_hsm { "users" } else { "hsms" };
    let handle = handle.clone();
    let onclick = Callback::from(move |_| handle.change_setting("table", other_layout));
    let transpose_button = toggle("One row per HSM", row_per_hsm, onclick);
    let caption = text_element("span", "muted", "User ID on each HSM");
    [
        group("p", "row table-header", vec![caption, transpose_button]),
        table,
    ]
}

/// Renders a row for each user and a column for each HSM, or the reverse if `row_per_hsm` is set.
fn comparison_table(
    users: &[UserRow],
    addresses: &[&str],
    row_per_hsm: bool,
    names: RoleNames,
) -> Html {
    let total_rows = users.len() + 1;
    let total_columns = addresses.len() + LEADING_COLUMNS;
    let (height, width) = if row_per_hsm {
        (total_columns, total_rows)
    } else {
        (total_rows, total_columns)
    };

    let mut rows = Vec::with_capacity(height);
    for y in 0..height {
        let mut cells = Vec::with_capacity(width);
        for x in 0..width {
            let (row, column) = if row_per_hsm { (x, y) } else { (y, x) };
            cells.push(match row {
                0 => header_cell(column, addresses, names),
                _ => user_cell(&users[row - 1], column, addresses, names),
            });
        }
        rows.push(group("tr", "", cells));
    }

    let body = group("tbody", "", rows.split_off(1));
    group("table", "", vec![group("thead", "", rows), body])
}

fn header_cell(column: usize, addresses: &[&str], names: RoleNames) -> Html {
    match column {
        0 => text_element("th", "", "Name"),
        1 => text_element("th", "", names.heading()),
        _ => {
            let address = addresses[column - LEADING_COLUMNS];
            group("th", "address", vec![literal("span", "", address)])
        }
    }
}

fn user_cell(user: &UserRow, column: usize, addresses: &[&str], names: RoleNames) -> Html {
    match column {
        0 => {
            let differences = text_element("span", "mismatch-note", &user.differences(addresses));
            group(
                "th",
                "user-name",
                vec![literal("span", "", user.name), differences],
            )
        }
        1 => type_cell(user, names),
        _ => hsm_cell(user, &user.cells[column - LEADING_COLUMNS]),
    }
}

/// Renders a user's ID and status on one HSM. `cell` is `None` if that HSM doesn't have the user.
fn hsm_cell(user: &UserRow, cell: &Option<UserCell>) -> Html {
    let class = if user.is_out_of_sync(cell) {
        "mismatch"
    } else {
        ""
    };
    let Some(cell) = cell else {
        return html! { <td class={classes!(class, "missing")}><Badge label="missing" tone={Tone::Warning} /></td> };
    };

    let mut children = vec![text_node(&cell.id.to_string())];
    children.extend(badges(cell));
    if cell.failures > 0 {
        let label = failed_logins(cell) + " failed";
        children.push(html! { <Badge {label} tone={Tone::Warning} /> });
    }
    group("td", class, children)
}

fn badges(cell: &UserCell) -> Vec<Html> {
    let mut badges = Vec::new();
    if cell.logged_in {
        badges.push(html! { <Badge label="logged in" tone={Tone::Success} /> });
    }
    if cell.two_factor {
        badges.push(html! { <Badge label="2FA" icon={Icon::Key} /> });
    } else if cell.quorum_key {
        badges.push(html! { <Badge label="quorum key" icon={Icon::Key} /> });
    }
    if cell.locked {
        badges.push(html! { <Badge label="locked" tone={Tone::Danger} /> });
    }
    badges
}

/// Formats a user's failed login count and the lockout threshold, such as "2 of 6".
fn failed_logins(cell: &UserCell) -> String {
    format!("{} of {}", cell.failures, cell.lockout_threshold)
}

/// Renders a user's type, with the equivalent CloudHSM CLI role next to it if both tools exist.
fn type_cell(user: &UserRow, names: RoleNames) -> Html {
    let mut children = vec![literal(
        "span",
        "",
        &user.types(|user_type| names.name(user_type)),
    )];
    if names == RoleNames::Both {
        children.push(literal(
            "span",
            "cell-caption",
            &user.types(|user_type| RoleNames::Cli.name(user_type)),
        ));
    }

    let is_preco = user
        .cells
        .iter()
        .flatten()
        .any(|cell| cell.user_type == UserType::Preco);
    let class = if is_preco {
        "user-type preco"
    } else {
        "user-type"
    };
    group("td", class, children)
}
