//! Describes the state of one HSM: its users, logins, quorum settings, and faults.

use std::rc::Rc;

use dojo_base::text::pluralize;
use dojo_cluster::{
    cloud::Node,
    hsm::{Client, Hsm, Service, User, UserType},
};
use dojo_lab::Lab;

use crate::pulse;

/// The suffix for a login that doesn't come from one of the lab's terminals.
const ELSEWHERE: &str = " elsewhere";

/// Describes an HSM in plain text, including its logins, lockouts, faults, and latest audit event.
pub fn hsm_description(lab: &Lab, node: &Node) -> String {
    let hsm = node.hsm();
    let users = pluralize(hsm.users().len(), "user");
    let mut text = format!(
        "{} ({}, {}): {users}",
        node.eni_ip,
        hsm.id(),
        node.availability_zone
    );

    for user in hsm.users().iter().filter(|user| is_logged_in(hsm, user)) {
        text += &format!(
            ", {} logged in{}",
            user.name(),
            login_origins_in_full(lab, hsm, user)
        );
    }
    for user in hsm.users().iter().filter(|user| hsm.is_locked(user)) {
        text += &format!(", {} locked out", user.name());
    }
    if let Some(fault) = slow_or_unreachable(node) {
        text += &format!(", {fault}");
    }
    if let Some(quorum) = quorum_status(hsm) {
        text += &format!(", {quorum}");
    }
    text + ". Last event: " + pulse::last_event_label(hsm) + "."
}

/// Picks up to `limit` users to display. Users who are logged in or locked out come first, followed
/// by officers and then everyone else.
pub fn important_users(hsm: &Hsm, limit: usize) -> Vec<&User> {
    let rank = |user: &User| {
        if is_highlighted(hsm, user) {
            0
        } else if matches!(user.user_type(), UserType::Cu | UserType::Au) {
            2
        } else {
            1
        }
    };

    let mut users = Vec::new();
    for current_rank in 0..3 {
        let remaining = limit - users.len();
        users.extend(
            hsm.users()
                .iter()
                .map(Rc::as_ref)
                .filter(|user| rank(user) == current_rank)
                .take(remaining),
        );
    }
    users
}

/// Summarizes an HSM's quorum state, or returns `None` if it doesn't use quorum authentication.
///
/// The summary shows the first of these that applies: the newest quorum token's approvals, the
/// highest M value (required approvals) if it's above 1, or the number of registered quorum keys.
pub(super) fn quorum_status(hsm: &Hsm) -> Option<String> {
    if let Some(token) = hsm.tokens().last() {
        return Some(format!(
            "token {}: {} of {} approvals",
            token.id(),
            token.approvers().len(),
            hsm.required_approvals(token)
        ));
    }

    let keys = hsm
        .users()
        .iter()
        .filter(|user| user.has_quorum_key())
        .count();
    let minimum = Service::ALL
        .into_iter()
        .map(|service| hsm.m_value(service))
        .max()
        .unwrap_or(1);
    if minimum > 1 {
        Some(format!("quorum: {minimum} of {keys}"))
    } else if keys > 0 {
        Some(pluralize(keys, "quorum key"))
    } else {
        None
    }
}

pub(super) fn is_highlighted(hsm: &Hsm, user: &User) -> bool {
    hsm.is_locked(user) || is_logged_in(hsm, user)
}

pub(super) fn is_logged_in(hsm: &Hsm, user: &User) -> bool {
    hsm.logged_in_users().any(|other| other.id() == user.id())
}

/// Returns the terminal numbers where `user` is logged in. The list is empty if the lab has only
/// one terminal, because the number would be redundant.
fn login_terminals(lab: &Lab, hsm: &Hsm, user: &User) -> Vec<String> {
    if lab.terminals().count() < 2 {
        return Vec::new();
    }
    hsm.sessions()
        .filter(|(client, logged_in)| *client != Client::ELSEWHERE && *logged_in == Some(user))
        .map(|(client, _)| client.0.to_string())
        .collect()
}

/// Returns a short suffix that says where a user is logged in. For example, ` (T1, T2) elsewhere`
/// means terminals 1 and 2, plus a simulated session on another machine.
pub(super) fn login_origins(lab: &Lab, hsm: &Hsm, user: &User) -> String {
    let terminals = login_terminals(lab, hsm, user);
    let mut origins = String::new();
    if !terminals.is_empty() {
        origins += &format!(" (T{})", terminals.join(", T"));
    }
    if hsm.logged_in_elsewhere() == Some(user) {
        origins += ELSEWHERE;
    }
    origins
}

/// Returns an unabbreviated suffix that says where `user` is logged in, such as
/// ` from terminal 1 and terminal 2 and elsewhere`.
fn login_origins_in_full(lab: &Lab, hsm: &Hsm, user: &User) -> String {
    let terminals = login_terminals(lab, hsm, user).join(" and terminal ");
    let is_elsewhere = hsm.logged_in_elsewhere() == Some(user);
    match (terminals.is_empty(), is_elsewhere) {
        (true, false) => String::new(),
        (true, true) => ELSEWHERE.to_owned(),
        (false, false) => format!(" from terminal {terminals}"),
        (false, true) => format!(" from terminal {terminals} and{ELSEWHERE}"),
    }
}

fn slow_or_unreachable(node: &Node) -> Option<&'static str> {
    let faults = node.faults();
    if !faults.is_reachable() {
        Some("unreachable")
    } else if faults.is_slow() {
        Some("slow")
    } else {
        None
    }
}
