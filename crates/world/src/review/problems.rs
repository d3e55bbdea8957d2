//! Splits a finding into separate problems, so that a new one stands out even if the check was
//! already failing.

use std::collections::BTreeSet;

use dojo_cluster::cloud::Cluster;
use dojo_lesson::ClientKind;

pub(crate) use super::users::with_known_passwords;
use dojo_lesson::{ReviewCheck, ReviewStatus};

use super::{
    Finding, Review, backups, clients, examine, hardening, keys, password_strength, users,
};
use crate::World;

/// One thing that has to be fixed, or that gets a warning.
pub(crate) struct Problem {
    /// The affected user, key, client, or quorum. Empty if the check doesn't tell its problems apart.
    pub subject: String,
    /// What's wrong, with no final period.
    pub title: String,
    pub needs_new_cluster: bool,
    status: ReviewStatus,
    /// Ranks problems that have the same subject and status. A quorum's is how many approvers it's
    /// missing.
    severity: usize,
}

impl Problem {
    /// Returns `true` if `other` is about the same subject, and is no worse.
    pub fn covers(&self, other: &Self) -> bool {
        self.subject == other.subject
            && (self.status < other.status
                || self.status == other.status && self.severity >= other.severity)
    }

    /// Returns `true` if both have no subject and are equally urgent, but differ in more than a number.
    fn is_another_kind_than(&self, other: &Self) -> bool {
        let wording = |title: &str| title.replace(|c: char| c.is_ascii_digit(), "");
        self.subject.is_empty()
            && self.status == other.status
            && wording(&self.title) != wording(&other.title)
    }
}

/// Returns what the review finds in the current cluster of `after` that it didn't in `before`, most
/// urgent first. If only part of a finding is new, each new problem gets a finding of its own.
pub fn new_findings(before: &World, after: &World) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (check, finding) in Review::of(after).findings {
        let mut problems = split(check, &finding, after, after.cluster.current());
        if problems.is_empty() {
            continue;
        }
        let count = problems.len();
        let cluster = before.cluster.current();
        let earlier = split(check, &examine(check, before, cluster), before, cluster);
        problems.retain(|new| {
            !earlier
                .iter()
                .any(|old| old.covers(new) && !old.is_another_kind_than(new))
        });
        if problems.len() == count {
            findings.push(finding);
            continue;
        }
        // Each HSM has its own copy of a quorum.
        let mut seen = BTreeSet::new();
        problems.retain(|problem| seen.insert(problem.title.clone()));
        findings.extend(problems.into_iter().map(|problem| Finding {
            status: problem.status,
            title: problem.title,
            ..finding.clone()
        }));
    }
    findings.sort_by_key(|finding| finding.status);
    findings
}

/// Lists the problems that make `check` a must-fix finding for `cluster`.
pub(crate) fn must_fix(check: ReviewCheck, world: &World, cluster: &Cluster) -> Vec<Problem> {
    let finding = examine(check, world, cluster);
    if finding.status != ReviewStatus::MustFix {
        return Vec::new();
    }
    let mut problems = split(check, &finding, world, cluster);
    problems.retain(|problem| problem.status == ReviewStatus::MustFix);
    problems
}

/// Lists the problems behind `finding`, which is the result of `check` for `cluster`.
fn split(check: ReviewCheck, finding: &Finding, world: &World, cluster: &Cluster) -> Vec<Problem> {
    if !finding.is_problem() {
        return Vec::new();
    }
    let problem = |(subject, title)| Problem {
        subject,
        title,
        needs_new_cluster: false,
        status: finding.status,
        severity: 0,
    };
    let parts: Vec<_> = match check {
        ReviewCheck::Approvers => quorums(cluster),
        ReviewCheck::BackupRetention => vec![Problem {
            severity: backups::retention_shortfall(&world.effective_account(), cluster),
            ..problem(("retention".to_owned(), finding.title.clone()))
        }],
        _ => subjects(check, world, cluster)
            .into_iter()
            .map(problem)
            .collect(),
    };
    if !parts.is_empty() {
        return parts;
    }
    vec![Problem {
        needs_new_cluster: finding.needs_new_cluster,
        ..problem((String::new(), finding.title.clone()))
    }]
}

/// Returns each user, key, or client that fails `check`, with a title that names it.
fn subjects(check: ReviewCheck, world: &World, cluster: &Cluster) -> Vec<(String, String)> {
    match check {
        ReviewCheck::Passwords => {
            let hsms = cluster.nodes().iter().map(|node| node.hsm());
            titled(with_known_passwords(&world.salt, hsms), |name| {
                format!("`{name}` has a default, placeholder, or well-known password")
            })
        }
        ReviewCheck::PasswordStrength => titled(
            password_strength::guessable(&world.salt, cluster).unwrap_or_default(),
            |name| format!("The password for `{name}` follows a predictable pattern"),
        ),
        ReviewCheck::DistinctPasswords => {
            let groups = hardening::admins_by_password(cluster).into_iter();
            titled(groups.filter(|names| names.len() > 1).flatten(), |name| {
                format!("`{name}` shares a password with another admin")
            })
        }
        ReviewCheck::LockedUsers => titled(users::locked_out(cluster), |name| {
            format!("The user `{name}` is locked out")
        }),
        ReviewCheck::UsersInSync => titled(users::out_of_sync(cluster), |name| {
            format!("The user `{name}` differs between HSMs")
        }),
        ReviewCheck::KeysInSync => titled(
            [keys::missing_somewhere(cluster), keys::differing(cluster)].concat(),
            |label| format!("The key `{label}` isn't the same on every HSM"),
        ),
        ReviewCheck::ClientsConnect => clients::failing(world, cluster)
            .into_iter()
            .map(ClientKind::from)
            .map(|client| {
                let title = format!("{} can't connect to the cluster", client.title());
                (client.to_string(), title)
            })
            .collect(),
        _ => Vec::new(),
    }
}

fn titled<'a>(
    names: impl IntoIterator<Item = &'a str>,
    title: impl Fn(&str) -> String,
) -> Vec<(String, String)> {
    let names = names.into_iter();
    names.map(|name| (name.to_owned(), title(name))).collect()
}

fn quorums(cluster: &Cluster) -> Vec<Problem> {
    users::each_quorum(cluster)
        .filter(|quorum| quorum.approvers <= quorum.required)
        .map(|quorum| {
            let severity = quorum.required - quorum.approvers;
            let problem = match severity {
                0 => "has no spare approver",
                _ => "doesn't have enough approvers",
            };
            Problem {
                title: format!("The quorum for {} {problem}", quorum.subject),
                status: users::check_quorum(&quorum).status,
                subject: quorum.subject,
                needs_new_cluster: false,
                severity,
            }
        })
        .collect()
}
