//! Splits a must-fix finding into separate problems, so that a new one stands out even if the check
//! was already failing.

use dojo_cluster::cloud::Cluster;
use dojo_lesson::ClientKind;

pub(crate) use super::users::with_known_passwords;
use super::{ReviewCheck, ReviewStatus, clients, examine, users};
use crate::host::World;

/// One thing that has to be fixed.
pub(crate) struct MustFix {
    /// The affected user, client, or quorum. Empty if the check doesn't tell its problems apart.
    pub subject: String,
    /// What's wrong, with no final period.
    pub title: String,
    pub needs_new_cluster: bool,
    /// Ranks problems that have the same subject. A quorum's is how many approvers it's missing.
    pub severity: usize,
}

impl MustFix {
    fn new(subject: impl Into<String>, title: String) -> Self {
        Self {
            subject: subject.into(),
            title,
            needs_new_cluster: false,
            severity: 0,
        }
    }
}

/// Lists the problems that make `check` a must-fix finding for `cluster`.
pub(crate) fn list(check: ReviewCheck, world: &World, cluster: &Cluster) -> Vec<MustFix> {
    let finding = examine(check, world, cluster);
    if finding.status != ReviewStatus::MustFix {
        return Vec::new();
    }
    let parts: Vec<_> = match check {
        ReviewCheck::Passwords => {
            let hsms = cluster.nodes().iter().map(|node| node.hsm());
            let describe =
                |name| format!("`{name}` has a default, placeholder, or well-known password");
            with_known_passwords(&world.salt, hsms)
                .into_iter()
                .map(|name| MustFix::new(name, describe(name)))
                .collect()
        }
        ReviewCheck::UsersInSync => users::out_of_sync(cluster)
            .into_iter()
            .map(|name| MustFix::new(name, format!("The user `{name}` differs between HSMs")))
            .collect(),
        ReviewCheck::Approvers => users::each_quorum(cluster)
            .filter(|quorum| users::check_quorum(quorum).status == ReviewStatus::MustFix)
            .map(|quorum| {
                let severity = quorum.required.saturating_sub(quorum.approvers);
                let problem = match severity {
                    0 => "has no spare approver",
                    _ => "doesn't have enough approvers",
                };
                let title = format!("The quorum for {} {problem}", quorum.subject);
                MustFix {
                    severity,
                    ..MustFix::new(quorum.subject, title)
                }
            })
            .collect(),
        ReviewCheck::ClientsConnect => clients::failing(world, cluster)
            .into_iter()
            .map(ClientKind::from)
            .map(|client| {
                let title = format!("{} can't connect to the cluster", client.title());
                MustFix::new(client.to_string(), title)
            })
            .collect(),
        _ => Vec::new(),
    };
    if !parts.is_empty() {
        return parts;
    }
    vec![MustFix {
        needs_new_cluster: finding.needs_new_cluster,
        ..MustFix::new("", finding.title)
    }]
}
