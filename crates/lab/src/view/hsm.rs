//! What front ends say about one HSM: a description, its most important users, and whether it answers.

use std::rc::Rc;

use dojo_cluster::{
    cloud::Node,
    hsm::{Client, Hsm, Service, User, UserType},
};

use crate::{
    lab::Lab,
    view::{counted, pulse},
};

/// Words for a login that belongs to no terminal of the lab.
const ELSEWHERE: &str = " elsewhere";

/// Describes an HSM in words.
pub fn hsm_description(lab: &Lab, node: &Node) -> String {
    let hsm = node.hsm();
    let users = counted(hsm.users().len(), "user");
    let mut words = format!(
        "{} ({}, {}): {users}",
        node.eni_ip,
        hsm.id(),
        node.availability_zone
    );
    for user in hsm.users().iter().filter(|user| is_logged_in(hsm, user)) {
        words += &format!(
            ", {} logged in{}",
            user.name(),
            login_origins_in_full(lab, hsm, user)
        );
    }
    for user in hsm.users().iter().filter(|user| hsm.is_locked(user)) {
        words += &format!(", {} locked out", user.name());
    }
    if let Some((_, fault)) = slow_or_unreachable(node) {
        words += &format!(", {fault}");
    }
    if let Some(quorum) = quorum_words(hsm) {
        words += &format!(", {quorum}");
    }
    words + ". Last event: " + pulse::last_words(hsm) + "."
}

/// Returns at most `most` users: first those who are logged in or locked out, then officers, then others.
pub fn important_users(hsm: &Hsm, most: usize) -> Vec<&User> {
    let rank = |user: &User| match user.user_type() {
        _ if hsm.is_locked(user) || is_logged_in(hsm, user) => 0,
        UserType::Cu | UserType::Au => 2,
        _ => 1,
    };
    let mut shown = Vec::new();
    for wanted in 0..3 {
        let room = most - shown.len();
        shown.extend(
            hsm.users()
                .iter()
                .map(Rc::as_ref)
                .filter(|user| rank(user) == wanted)
                .take(room),
        );
    }
    shown
}

/// Returns what an HSM has of a quorum: the approvals of its last token, else the number of approvals that an operation
/// needs, else the number of registered keys; `None` for an HSM without any of it.
pub(super) fn quorum_words(hsm: &Hsm) -> Option<String> {
    let keys = hsm
        .users()
        .iter()
        .filter(|user| user.has_quorum_key())
        .count();
    let m = Service::ALL
        .map(|service| hsm.m_value(service))
        .into_iter()
        .max()
        .unwrap_or(1);
    match hsm.tokens().last() {
        Some(token) => Some(format!(
            "token {}: {} of {} approvals",
            token.id(),
            token.approvers().len(),
            hsm.m_value(token.service())
        )),
        None if m > 1 => Some(format!("quorum: {m} of {keys}")),
        None if keys > 0 => Some(format!(
            "{keys} quorum key{}",
            if keys == 1 { "" } else { "s" }
        )),
        None => None,
    }
}

/// Returns true if the user is logged in on some session.
pub(super) fn is_logged_in(hsm: &Hsm, user: &User) -> bool {
    hsm.logged_in_users().any(|other| other.id() == user.id())
}

/// Returns the numbers of the terminals in which a user is logged in, or nothing if the lab has only one terminal.
fn login_terminals(lab: &Lab, hsm: &Hsm, user: &User) -> Vec<String> {
    if lab.terminals().count() < 2 {
        return Vec::new();
    }
    let inside = |(client, inside): &(Client, Option<&User>)| {
        *client != Client::ELSEWHERE && *inside == Some(user)
    };
    hsm.sessions()
        .filter(inside)
        .map(|(client, _)| client.0.to_string())
        .collect()
}

/// Returns where a user is logged in, short enough for the diagram: ` (T1, T2) elsewhere`.
pub(super) fn login_origins(lab: &Lab, hsm: &Hsm, user: &User) -> String {
    let terminals = login_terminals(lab, hsm, user);
    let here = if terminals.is_empty() {
        String::new()
    } else {
        format!(" (T{})", terminals.join(", T"))
    };
    if hsm.logged_in_elsewhere() == Some(user) {
        here + ELSEWHERE
    } else {
        here
    }
}

/// Returns where a user is logged in, spelled out: ` from terminal 1 and terminal 2 and elsewhere`.
fn login_origins_in_full(lab: &Lab, hsm: &Hsm, user: &User) -> String {
    let terminals = login_terminals(lab, hsm, user).join(" and terminal ");
    match (
        terminals.is_empty(),
        hsm.logged_in_elsewhere() == Some(user),
    ) {
        (true, false) => String::new(),
        (true, true) => ELSEWHERE.to_owned(),
        (false, false) => format!(" from terminal {terminals}"),
        (false, true) => format!(" from terminal {terminals} and{ELSEWHERE}"),
    }
}

/// Returns a sign and words for an HSM that is slow or unreachable; `None` for any other.
pub(super) fn slow_or_unreachable(node: &Node) -> Option<(&'static str, &'static str)> {
    match node.faults() {
        faults if !faults.answers() => Some(("✕", "unreachable")),
        faults if faults.is_slow() => Some(("…", "slow")),
        _ => None,
    }
}
