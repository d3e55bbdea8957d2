//! The separate problems behind a finding, so that a new one stands out even if the check was
//! already failing.

use std::collections::BTreeSet;

use dojo_cluster::cloud::Cluster;
use dojo_lesson::{ReviewCheck, ReviewStatus};
use strum::VariantArray;

pub(crate) use super::users::with_known_passwords;
use super::{Finding, blind_spots::sees_only_stand_ins, examine};
use crate::World;

/// One thing that has to be fixed, or that gets a warning.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Problem {
    /// The affected user, key, client, or quorum. Empty if the check doesn't tell its problems apart.
    /// Saved labs refer to damage by this text.
    pub subject: String,
    /// What's wrong, with no final period.
    pub title: String,
    pub needs_new_cluster: bool,
    pub(super) status: ReviewStatus,
    /// Which of its check's problems this is, if there's no subject.
    pub(super) kind: String,
    /// Ranks problems that have the same subject and status. A quorum's is how many approvers it's
    /// missing.
    pub(super) severity: usize,
}

impl Problem {
    pub(super) fn new(status: ReviewStatus, subject: &str, title: String) -> Self {
        Self {
            subject: subject.to_owned(),
            title,
            needs_new_cluster: false,
            status,
            kind: String::new(),
            severity: 0,
        }
    }

    /// Returns one problem for each of `subjects`, with a title that names it.
    pub(super) fn each<'a>(
        status: ReviewStatus,
        subjects: impl IntoIterator<Item = &'a str>,
        title: fn(&str) -> String,
    ) -> Vec<Self> {
        let problem = |subject| Self::new(status, subject, title(subject));
        subjects.into_iter().map(problem).collect()
    }

    /// Returns `true` if `other` is about the same subject, and is no worse.
    pub(crate) fn covers(&self, other: &Self) -> bool {
        self.subject == other.subject
            && (self.status < other.status
                || self.status == other.status && self.severity >= other.severity)
    }
}

/// Returns what the review finds in the current cluster of `after` that it didn't in `before`, most
/// urgent first. If only part of a finding is new, each new problem gets a finding of its own.
pub fn new_findings(before: &World, after: &World) -> Vec<Finding> {
    let mut findings = Vec::new();
    for &check in <ReviewCheck as VariantArray>::VARIANTS {
        if sees_only_stand_ins(check, after) {
            continue;
        }
        let finding = examine(check, after, after.cluster.current());
        if !finding.is_problem() {
            continue;
        }
        let earlier = examine(check, before, before.cluster.current()).problems;
        let mut problems = finding.problems.clone();
        problems.retain(|new| {
            let mut covering = earlier.iter().filter(|old| old.covers(new));
            !covering.any(|old| old.status != new.status || old.kind == new.kind)
        });
        if problems.len() == finding.problems.len() {
            findings.push(finding);
            continue;
        }
        // Each HSM has its own copy of a quorum.
        let mut seen = BTreeSet::new();
        problems.retain(|problem| seen.insert(problem.title.clone()));
        findings.extend(problems.into_iter().map(|problem| Finding {
            status: problem.status,
            title: problem.title.clone(),
            problems: vec![problem],
            ..finding.clone()
        }));
    }
    findings.sort_by_key(|finding| finding.status);
    findings
}

/// Lists the problems that make `check` a must-fix finding for `cluster`.
pub(crate) fn must_fix(check: ReviewCheck, world: &World, cluster: &Cluster) -> Vec<Problem> {
    if sees_only_stand_ins(check, world) {
        return Vec::new();
    }
    let mut problems = examine(check, world, cluster).problems;
    problems.retain(|problem| problem.status == ReviewStatus::MustFix);
    problems
}
