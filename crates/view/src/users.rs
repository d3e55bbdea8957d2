//! The table of users, which has a row per user and a column per HSM so that differences stand out.

use dojo_cluster::{
    cloud::Cluster,
    hsm::{Hsm, User, UserType},
};

use super::hsm::is_logged_in;

/// The maximum number of HSMs to list by IP address when describing an out-of-sync user. If more
/// HSMs differ, the description gives only a count.
const MAX_LISTED_HSMS: usize = 3;

/// A user's state on one HSM.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UserCell {
    /// The user's ID on this HSM. The same user may have a different ID on another HSM.
    pub id: u32,
    /// The user's type on this HSM. Activation changes the precrypto officer (PRECO) to a crypto
    /// officer (CO) one HSM at a time, so the type can differ between HSMs.
    pub user_type: UserType,
    /// The number of failed logins since the last successful one.
    pub failures: u32,
    /// The number of consecutive failed logins that locks the user out.
    pub lockout_threshold: u32,
    /// Whether too many failed logins have locked the user out of this HSM.
    pub locked: bool,
    /// Whether the user is logged in on any session, including one outside the lab's terminals.
    pub logged_in: bool,
    /// Whether the user has registered a public key for quorum authentication.
    pub quorum_key: bool,
    /// Whether the user needs two-factor authentication to log in.
    pub two_factor: bool,
}

/// A user's state across the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UserRow<'a> {
    /// The username, with the capitalization used on the first HSM that has the user.
    pub name: &'a str,
    /// One cell per HSM, in cluster order. A cell is `None` if that HSM doesn't have the user.
    pub cells: Vec<Option<UserCell>>,
    user_type: UserType,
}

impl UserRow<'_> {
    /// Lists the user's distinct types, such as `CO`, or `PRECO, CO` partway through activation.
    /// `type_name` supplies the name for each type, since CMU and CloudHSM CLI use different names.
    pub fn types(&self, type_name: impl Fn(UserType) -> &'static str) -> String {
        let mut names = Vec::new();
        for cell in self.cells.iter().flatten() {
            let name = type_name(cell.user_type);
            if !names.contains(&name) {
                names.push(name);
            }
        }
        names.join(", ")
    }

    /// Describes how the user differs between HSMs, or returns an empty string if they all agree.
    /// The baseline is the first HSM that has the user. `addresses` has each HSM's IP address, in
    /// cluster order.
    pub fn differences(&self, addresses: &[&str]) -> String {
        let Some(first) = self.first_cell() else {
            return String::new();
        };

        let mut differences = Vec::new();
        let mut report = |label: &str, differs: &dyn Fn(Option<&UserCell>) -> bool| {
            let affected: Vec<_> = self
                .cells
                .iter()
                .zip(addresses)
                .filter(|(cell, _)| differs(cell.as_ref()))
                .map(|(_, address)| *address)
                .collect();
            if !affected.is_empty() {
                differences.push(format!("{label} {}", list_hsms(&affected)));
            }
        };

        report("missing on", &|cell| cell.is_none());
        report("different ID on", &|cell| {
            cell.is_some_and(|cell| cell.id != first.id)
        });
        report("different type on", &|cell| {
            cell.is_some_and(|cell| cell.user_type != first.user_type)
        });
        if first.quorum_key {
            report("no quorum key on", &|cell| {
                cell.is_some_and(|cell| !cell.quorum_key)
            });
        } else {
            report("has a quorum key on", &|cell| {
                cell.is_some_and(|cell| cell.quorum_key)
            });
        }
        if first.two_factor {
            report("no 2FA on", &|cell| {
                cell.is_some_and(|cell| !cell.two_factor)
            });
        } else {
            report("has 2FA on", &|cell| {
                cell.is_some_and(|cell| cell.two_factor)
            });
        }
        // If the user is locked out of every HSM, the HSMs agree, so don't report it.
        if !self.cells.iter().flatten().all(|cell| cell.locked) {
            report("locked out on", &|cell| {
                cell.is_some_and(|cell| cell.locked)
            });
        }
        differences.join("; ")
    }

    /// Returns `true` if `cell` is `None` (the user is missing from that HSM) or differs from the
    /// row's first nonempty cell. Logins and failure counts aren't compared.
    pub fn is_out_of_sync(&self, cell: &Option<UserCell>) -> bool {
        let Some(cell) = cell else {
            return true;
        };
        let Some(first) = self.first_cell() else {
            return true;
        };
        cell.id != first.id
            || cell.user_type != first.user_type
            || cell.locked != first.locked
            || cell.quorum_key != first.quorum_key
            || cell.two_factor != first.two_factor
    }

    fn first_cell(&self) -> Option<&UserCell> {
        self.cells.iter().flatten().next()
    }

    fn represents(&self, user: &User) -> bool {
        let is_officer =
            |user_type: UserType| user_type.is_officer() || user_type == UserType::Preco;
        let same_type = self.user_type == user.user_type()
            || (is_officer(self.user_type) && is_officer(user.user_type()));
        same_type && self.name.eq_ignore_ascii_case(user.name())
    }
}

fn list_hsms(addresses: &[&str]) -> String {
    if addresses.len() <= MAX_LISTED_HSMS {
        addresses.join(", ")
    } else {
        format!("{} HSMs", addresses.len())
    }
}

/// Returns the users whose names contain `query` (ignoring case), in the order the HSMs list them.
///
/// Users with the same name but different types get separate rows. Officers with the same name
/// share a row, because activation turns the precrypto officer (PRECO) into a crypto officer (CO).
pub fn users<'a>(cluster: &'a Cluster, query: &str) -> Vec<UserRow<'a>> {
    let nodes = cluster.nodes();
    let query = query.trim().to_ascii_lowercase();

    let mut rows: Vec<UserRow> = Vec::new();
    for (column, node) in nodes.iter().enumerate() {
        let hsm = node.hsm();
        let mut search_start = 0;
        for user in hsm.users() {
            if !query.is_empty() && !user.name().to_ascii_lowercase().contains(&query) {
                continue;
            }

            // HSMs usually list the same users in the same order, so start searching just after
            // the previous match and wrap around.
            let existing = (search_start..rows.len())
                .chain(0..search_start)
                .find(|&row| rows[row].cells[column].is_none() && rows[row].represents(user));
            let row = existing.unwrap_or_else(|| {
                rows.push(UserRow {
                    name: user.name(),
                    cells: vec![None; nodes.len()],
                    user_type: user.user_type(),
                });
                rows.len() - 1
            });
            rows[row].cells[column] = Some(cell(hsm, user));
            search_start = row + 1;
        }
    }
    rows
}

fn cell(hsm: &Hsm, user: &User) -> UserCell {
    UserCell {
        id: user.id(),
        user_type: user.user_type(),
        failures: user.login_failures(),
        lockout_threshold: hsm.policy().login_failures_max.saturating_add(1),
        locked: hsm.is_locked(user),
        logged_in: is_logged_in(hsm, user),
        quorum_key: user.has_quorum_key(),
        two_factor: user.has_two_factor(),
    }
}
