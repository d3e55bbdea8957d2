//! The separate problems behind a finding, so that a new one stands out even if the check was
//! already failing.

use std::collections::{BTreeMap, BTreeSet};

use dojo_cluster::cloud::ClusterState;
use dojo_lesson::{ReviewCheck, ReviewStatus};
use strum::VariantArray;

use super::{Finding, evidence::Evidence, issue::Issue};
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

/// Returns what the review finds in `after` that it didn't in `before`, most urgent first. It follows
/// the current cluster of `before` if that was active, and finds nothing once it has been deleted. If
/// only part of an issue is new, each new problem gets a finding of its own.
pub fn new_findings(before: &World, after: &World) -> Vec<(ReviewCheck, Finding)> {
    let original = before.cluster.current();
    let was_active = original.state() == ClusterState::Active;
    let same = (after.cluster.all()).find(|it| was_active && it.id() == original.id());
    let before = Evidence::of(before, original);
    let after = Evidence::of(after, same.unwrap_or(after.cluster.current()));
    let (exists, _) =
        after.inquire(|it| it.description().find(|it| it.settings.is_some()).is_some());
    if !exists {
        return Vec::new();
    }
    let mut issues = Vec::new();
    for &check in <ReviewCheck as VariantArray>::VARIANTS {
        let found = Finding::of(check, &after).issues;
        if found.is_empty() {
            continue;
        }
        let mut earlier = BTreeMap::<_, Vec<_>>::new();
        for problem in problems(check, &before) {
            (earlier.entry(problem.subject.clone()).or_default()).push(problem);
        }
        for mut issue in found {
            let count = issue.problems.len();
            issue.problems.retain(|new| {
                let alike = earlier.get(&new.subject).into_iter().flatten();
                let mut covering = alike.filter(|old| old.covers(new));
                !covering.any(|old| old.status != new.status || old.kind == new.kind)
            });
            if issue.problems.len() == count {
                issues.push((check, issue));
                continue;
            }
            issue.keys.clear();
            let problems = std::mem::take(&mut issue.problems).into_iter();
            issues.extend(problems.map(|problem| {
                (
                    check,
                    Issue {
                        status: problem.status,
                        title: problem.title.clone(),
                        problems: vec![problem],
                        ..issue.clone()
                    },
                )
            }));
        }
    }
    issues.sort_by_key(|(_, issue)| issue.status);
    (issues
        .into_iter()
        .map(|(check, issue)| (check, Finding::from_issues(vec![issue]))))
    .collect()
}

fn problems(check: ReviewCheck, evidence: &Evidence) -> impl Iterator<Item = Problem> {
    let issues = Finding::of(check, evidence).issues.into_iter();
    issues.flat_map(|issue| issue.problems)
}

/// Lists the problems that make `check` a must-fix finding, with only the first for each subject.
pub(crate) fn must_fix(check: ReviewCheck, evidence: &Evidence) -> Vec<Problem> {
    let mut seen = BTreeSet::new();
    problems(check, evidence)
        .filter(|it| it.status == ReviewStatus::MustFix && seen.insert(it.subject.clone()))
        .collect()
}
