//! Checks passwords, admins, quorums, and whether the HSMs agree on them.

use std::collections::BTreeSet;

use dojo_base::text::pluralize;
use dojo_cluster::{
    cloud::{Cluster, ClusterState, Node},
    hsm::{Hsm, Service, User, UserType},
    secret::{Salt, Secret},
};
use dojo_lesson::ReviewStatus;

use super::{Finding, Problem, list_names};
use crate::World;

/// The HSM's default password, the examples in AWS's guide and HSM Dojo's lessons, and a few
/// common choices. Passwords are stored as digests, so the review can only compare them with a
/// list.
pub const KNOWN_PASSWORDS: [&str; 20] = [
    "password",
    "Password",
    "password1",
    "password2",
    "password3",
    "password4",
    "password5",
    "Password1",
    "password123",
    "Password123",
    "NewPassword",
    "YourPassword",
    "co12345",
    "cu12345",
    "1234567",
    "12345678",
    "123456789",
    "admin123",
    "changeme",
    "cloudhsm",
];

/// Returns the HSMs whose users the review checks, which is none of them before activation.
pub(super) fn active_nodes(cluster: &Cluster) -> &[Node] {
    if cluster.state() == ClusterState::Active {
        cluster.nodes()
    } else {
        &[]
    }
}

/// Names the users who were given a default, placeholder, or well-known password.
pub(crate) fn with_known_passwords<'a>(
    salt: &Salt,
    hsms: impl IntoIterator<Item = &'a Hsm>,
) -> BTreeSet<&'a str> {
    let known = KNOWN_PASSWORDS.map(|password| Secret::new(salt, password));
    hsms.into_iter()
        .flat_map(Hsm::users)
        .filter(|user| user.user_type() != UserType::Au)
        .filter(|user| {
            user.has_placeholder_password() || known.iter().any(|known| user.has_password(known))
        })
        .map(|user| user.name())
        .collect()
}

pub(super) fn passwords(world: &World, cluster: &Cluster) -> Finding {
    let nodes = active_nodes(cluster);
    if nodes.is_empty() {
        return Finding::not_applicable("There are no passwords to check yet");
    }

    let names = with_known_passwords(&world.salt, nodes.iter().map(Node::hsm));
    if names.is_empty() {
        return Finding::passed("No user has a default, placeholder, or well-known password");
    }
    let problems = Problem::each(ReviewStatus::MustFix, names.iter().copied(), |name| {
        format!("`{name}` has a default, placeholder, or well-known password")
    });
    Finding::counting(
        problems,
        "A user has a password that's easy to guess",
        "users have passwords that are easy to guess",
    )
    .risk(format!(
        "Default, placeholder, and example passwords are the first ones that an attacker \
             tries. This affects {}.",
        list_names(names)
    ))
    .fix(
        "Set a long, random password with `user change-password` (`changePswd` in CMU). Record it \
         before you enter it. Stop any application that logs in as that user until it has the new \
         password.",
    )
}

pub(super) fn second_admin(cluster: &Cluster) -> Finding {
    let count_admins = |hsm: &Hsm| usable_users(hsm).filter(|user| is_admin(user)).count();
    let fewest = active_nodes(cluster)
        .iter()
        .map(|node| count_admins(node.hsm()))
        .min();
    match fewest {
        None => Finding::not_applicable("There are no admins to count yet"),
        Some(0) => Finding::must_fix("No admin can log in")
            .risk("Only an admin can create, delete, or unlock users. AWS can't do it for you.")
            .fix(
                "If an admin is still logged in, reset an admin password from that session now. If \
                 only some HSMs are affected, replace them. Otherwise, create a new cluster from a \
                 backup that was made before the lockout.",
            ),
        Some(1) => Finding::must_fix("Only one admin can log in")
            .risk(
                "If that password is lost or the admin is locked out, no one can manage users \
                 again, not even AWS.",
            )
            .fix(
                "Create a second admin on every HSM with `user create --role admin` (`createUser \
                 CO` in CMU), and have a different person hold its password.",
            ),
        Some(count) => Finding::passed(format!("{count} admins can log in")),
    }
}

/// Names the users who are locked out on any HSM.
fn locked_out(cluster: &Cluster) -> BTreeSet<&str> {
    active_nodes(cluster)
        .iter()
        .map(Node::hsm)
        .flat_map(|hsm| hsm.users().iter().filter(|user| hsm.is_locked(user)))
        .map(|user| user.name())
        .collect()
}

pub(super) fn locked(cluster: &Cluster) -> Finding {
    if active_nodes(cluster).is_empty() {
        return Finding::not_applicable("There are no users to check for lockouts yet");
    }
    let names = locked_out(cluster);
    if names.is_empty() {
        return Finding::passed("No user is locked out");
    }
    let problems = Problem::each(ReviewStatus::Warning, names.iter().copied(), |name| {
        format!("The user `{name}` is locked out")
    });
    Finding::counting(problems, "A user is locked out", "users are locked out")
        .risk(format!(
            "A lockout on even one HSM can keep a person or an application from logging in. This \
             affects {}.",
            list_names(names)
        ))
        .fix(
            "Stop whatever is sending the wrong password. Then have an admin reset it with `user \
             change-password` (`changePswd` in CMU), and update everything that logs in as that \
             user.",
        )
}

fn is_admin(user: &User) -> bool {
    user.user_type().is_officer()
}

/// Iterates over the users who aren't locked out.
fn usable_users(hsm: &Hsm) -> impl Iterator<Item = &User> {
    let users = hsm.users().iter().map(AsRef::as_ref);
    users.filter(|user| !hsm.is_locked(user))
}

/// Something that requires more than one approval.
struct Quorum {
    /// What the quorum protects, written to follow "the quorum for".
    subject: String,
    required: usize,
    /// How many users who could approve have registered a key and aren't locked out.
    approvers: usize,
    /// The status if there are exactly enough approvers.
    status_without_spare: ReviewStatus,
}

impl Quorum {
    fn problem(&self) -> Option<Problem> {
        let severity = self.required.checked_sub(self.approvers)?;
        let (status, problem) = match severity {
            0 => (self.status_without_spare, "has no spare approver"),
            _ => (ReviewStatus::MustFix, "doesn't have enough approvers"),
        };
        let title = format!("The quorum for {} {problem}", self.subject);
        Some(Problem {
            severity,
            ..Problem::new(status, &self.subject, title)
        })
    }
}

fn quorums(hsm: &Hsm) -> Vec<Quorum> {
    let approvers: Vec<_> = usable_users(hsm)
        .filter(|user| user.has_quorum_key())
        .collect();

    let for_services = hsm.services().iter().map(|&service| Quorum {
        subject: match service {
            Service::Users => "managing users",
            Service::Quorum => "changing quorum settings",
            _ => "managing the cluster",
        }
        .to_owned(),
        required: hsm.m_value(service) as usize,
        approvers: approvers.iter().filter(|user| is_admin(user)).count(),
        status_without_spare: ReviewStatus::MustFix,
    });
    let names: BTreeSet<_> = approvers
        .iter()
        .map(|user| (user.name().to_ascii_lowercase(), user.id()))
        .collect();
    let with_name = |name: &String| {
        let name = name.to_ascii_lowercase();
        names.range((name.clone(), 0)..=(name, u32::MAX))
    };
    let protected_keys = hsm
        .keys()
        .iter()
        .filter(|key| key.quorum.usage.max(key.quorum.management) > 1);
    let for_keys = protected_keys.map(|key| Quorum {
        subject: format!("the key `{}`", key.label),
        required: key.quorum.usage.max(key.quorum.management) as usize,
        approvers: (key.shared_with.iter().chain([&key.owner]))
            .flat_map(with_name)
            .collect::<BTreeSet<_>>()
            .len(),
        status_without_spare: ReviewStatus::Warning,
    });
    for_services
        .chain(for_keys)
        .filter(|quorum| quorum.required > 1)
        .collect()
}

pub(super) fn approvers(cluster: &Cluster) -> Finding {
    let nodes = active_nodes(cluster).iter();
    let quorums: Vec<_> = nodes.flat_map(|node| quorums(node.hsm())).collect();
    if quorums.is_empty() {
        return Finding::not_applicable("No quorum is set up");
    }
    let failing = quorums.iter().filter_map(|it| Some((it, it.problem()?)));
    let Some((worst, _)) = failing.clone().min_by_key(|(_, problem)| problem.status) else {
        return Finding::passed("Every quorum has a spare approver");
    };
    let problems = failing.map(|(_, problem)| problem).collect();

    let approvers = match worst.approvers {
        0 => "no one".to_owned(),
        count => format!("only {}", pluralize(count, "user")),
    };
    let counts = format!(
        "The quorum for {} requires {} approvals, and {approvers} can approve.",
        worst.subject, worst.required
    );
    if worst.approvers < worst.required {
        Finding::of(problems, "A quorum doesn't have enough approvers")
            .risk(format!(
                "{counts} Every operation that needs approval will fail."
            ))
            .fix(
                "Have more of the eligible users register a signing key. If the quorum prevents \
                 that, create a new cluster from a backup that still had enough approvers.",
            )
    } else {
        Finding::of(problems, "A quorum has no spare approver")
            .risk(format!(
                "{counts} If one of them loses a signing key, the quorum can never be met again."
            ))
            .fix("Add at least one more approver, and have them register a signing key.")
    }
}

pub(super) fn in_sync(cluster: &Cluster) -> Finding {
    const RISK: &str = "AWS CloudHSM doesn't synchronize users or quorum settings, so commands can \
        succeed on one HSM and fail on another. A new HSM can be copied from either one.";

    let [first, others @ ..] = active_nodes(cluster) else {
        return Finding::not_applicable("There are no HSMs to compare yet");
    };
    if others.is_empty() {
        return Finding::not_applicable("There's no second HSM to compare users with");
    }
    let first = first.hsm();

    let names = out_of_sync(cluster);
    if !names.is_empty() {
        let problems = Problem::each(ReviewStatus::MustFix, names.iter().copied(), |name| {
            format!("The user `{name}` differs between HSMs")
        });
        return Finding::of(problems, "Users differ between HSMs")
            .risk(format!("{RISK} This affects {}.", list_names(names)))
            .fix(
                "Create each missing user again, or finish deleting one who should be gone, and \
                 reset each password that differs to the one that's in use. If a user's IDs \
                 differ, make sure that the HSM that's wrong doesn't have the only copy of a user \
                 or key. Then delete it and add a new one, which is copied from the others.",
            );
    }

    let has_same_quorums = |other: &Node| {
        let is_same = |&service: &Service| first.m_value(service) == other.hsm().m_value(service);
        first.services().iter().all(is_same)
    };
    if !others.iter().all(has_same_quorums) {
        return Finding::must_fix("Quorum settings differ between HSMs")
            .risk(RISK)
            .fix("Set the quorum minimum again while every HSM is reachable.");
    }
    Finding::passed("Every HSM has the same users")
}

/// Names the users who aren't the same on every HSM.
fn out_of_sync(cluster: &Cluster) -> BTreeSet<&str> {
    let mut names = BTreeSet::new();
    if let [first, others @ ..] = active_nodes(cluster) {
        for other in others.iter().map(Node::hsm) {
            names.extend(unmatched_users(first.hsm(), other));
            names.extend(unmatched_users(other, first.hsm()));
        }
    }
    names
}

/// Iterates over the names of the users on `hsm` who are missing or different on `other`.
fn unmatched_users<'a>(hsm: &'a Hsm, other: &'a Hsm) -> impl Iterator<Item = &'a str> {
    let is_same = |a: &User, b: &User| {
        a.id() == b.id()
            && a.is(b.user_type(), b.name())
            && a.shares_password(b)
            && a.quorum_key() == b.quorum_key()
            && a.two_factor() == b.two_factor()
    };
    hsm.users()
        .iter()
        .enumerate()
        .filter(move |(index, user)| {
            // The lists are usually identical, so try the same position before searching.
            let mut candidates = other.users().get(*index).into_iter().chain(other.users());
            !candidates.any(|candidate| is_same(user, candidate))
        })
        .map(|(_, user)| user.name())
}
