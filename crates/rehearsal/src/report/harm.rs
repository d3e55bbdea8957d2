//! Finds the harm that keeps a rehearsal from passing although its commands succeeded.

use dojo_cluster::cloud::ClusterState;
use dojo_lesson::{DamageKind, ReviewCheck, ReviewStatus};
use dojo_world::{
    damage::{Comparison, Damage},
    review::{self, Finding},
};

use super::Report;
use crate::Status;

/// A rehearsal's passwords are made up, so these say nothing about the real ones.
const ABOUT_PASSWORDS: [ReviewCheck; 3] = [
    ReviewCheck::Passwords,
    ReviewCheck::DistinctPasswords,
    ReviewCheck::PasswordStrength,
];

impl Report<'_> {
    /// Lets the rehearsal succeed even if the document causes these checks' problems.
    #[must_use]
    pub fn accepting(self, accepted: Vec<ReviewCheck>) -> Self {
        Self { accepted, ..self }
    }

    pub(super) fn new_findings(&self) -> &[(ReviewCheck, Finding)] {
        let before = self.rehearsal.starting_world();
        (self.new_findings)
            .get_or_init(|| review::new_findings(before, &self.rehearsal.final_world()))
    }

    pub(super) fn damage(&self) -> &[Damage] {
        let before = self.rehearsal.starting_world();
        (self.damage).get_or_init(|| Comparison::new(before, &self.rehearsal.final_world()).full())
    }

    /// Returns each must-fix problem that the document has caused, with its check.
    pub fn new_harm(&self) -> Vec<(ReviewCheck, &str)> {
        let findings = self.new_findings().iter();
        let must_fix = findings.filter(|(_, it)| it.status == ReviewStatus::MustFix);
        let mut harm: Vec<_> = must_fix.map(|(check, it)| (*check, &*it.title)).collect();
        // The review can't tell whether a real cluster's clients connect, but its copy can.
        if !harm
            .iter()
            .any(|(check, _)| *check == ReviewCheck::ClientsConnect)
            && !self.has_moved_clients()
        {
            let outages = (self.damage().iter()).filter(|it| it.kind() == DamageKind::Application);
            let titles = outages.map(|it| it.description().trim_end_matches('.'));
            harm.extend(titles.map(|title| (ReviewCheck::ClientsConnect, title)));
        }
        harm
    }

    /// Returns `true` if the clients now use a cluster that the document created, as after a failover.
    fn has_moved_clients(&self) -> bool {
        let (before, after) = (
            self.rehearsal.starting_world(),
            self.rehearsal.lab().world(),
        );
        let mut created =
            (after.cluster.all()).filter(|it| before.cluster.index_of(it.id()).is_none());
        created.any(|it| {
            review::run(ReviewCheck::ClientsConnect, after, it).status == ReviewStatus::Passed
        })
    }

    /// Returns the checks that are all that keeps the rehearsal from passing, until the user accepts
    /// them.
    pub fn unaccepted_checks(&self) -> Vec<ReviewCheck> {
        if self.totals.contains_key(&Status::ToDo)
            || self.has_doubt()
            || self.rehearsal.starting_world().cluster.current().state() != ClusterState::Active
        {
            return Vec::new();
        }
        let mut checks: Vec<_> = self.new_harm().into_iter().map(|it| it.0).collect();
        checks.retain(|it| !ABOUT_PASSWORDS.contains(it) && !self.accepted.contains(it));
        checks.dedup();
        checks
    }
}
