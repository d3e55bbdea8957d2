//! The production readiness review, which checks the cluster against AWS's best practices.
//!
//! `docs/reference/best-practices.md` has the source and threshold for each check. A check reads only
//! the [`evidence`], and reports each problem that it can prove. It passes only if it reported none
//! and everything that it read was known.
//!
//! # Adding a check
//!
//! 1. Record the check's source and thresholds in that reference page, and cite it in `guidance.rs`.
//! 2. Add a `ReviewCheck` variant, unless an existing check is about the same thing. The released
//!    IDs can't change.
//! 3. Write the check in `checks/`. Give each `Issue` a risk, a fix, and one `Problem` for each user,
//!    key, or other subject, so that rehearsals and the damage check notice a new one. If it needs a
//!    new fact, add a part to `evidence/mod.rs`, and read it in `evidence/simulated/` and in
//!    `crates/import/src/shown/`.
//! 4. Test each status that the check can return in `crates/world/tests/suite/review/`, plant its
//!    problem in `crates/import/tests/suite/planted/`, and update the totals in
//!    `tests/suite/native/review.rs` and `tests/suite/lessons/production_course.rs`. If a well-built
//!    cluster doesn't pass the check, update `crates/runbook/tests/suite/runbooks/mod.rs` and the
//!    text of the `review-cluster` lesson. A new must-fix finding also counts as damage in every
//!    built-in exercise.
//! 5. Describe the problem in `docs/production.md`. Then run `cargo test -- review runbooks`.

mod checks;
pub mod evidence;
mod finding;
mod guidance;
mod inventory;
mod issue;
pub(crate) mod problems;

use dojo_base::{clock::LabTime, text::pluralize};
use dojo_cluster::cloud::Cluster;
use dojo_lesson::{ReviewCheck, ReviewStatus};
use strum::VariantArray;

use self::evidence::{Dating, Description, Evidence, Provenance, Settings};
pub use self::{
    checks::list_names,
    evidence::KNOWN_PASSWORDS,
    finding::{COULD_BE_WORSE, CommandGroup, Finding, Need},
    guidance::Guidance,
    inventory::{Inventory, List},
    problems::new_findings,
};
use crate::World;

/// The results of all of the checks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Review {
    /// Each check with its result, most urgent first.
    pub findings: Vec<(ReviewCheck, Finding)>,
    /// The cluster's state as AWS spells it.
    state: String,
    settings: Option<Settings>,
    imported_at: Option<LabTime>,
    as_of: LabTime,
    dating: Option<Dating>,
    is_sample: bool,
}

impl Review {
    /// Reviews the current cluster in `world`.
    pub fn of(world: &World) -> Self {
        Self::of_cluster(world, world.cluster.current())
    }

    /// Reviews `cluster`, which must be one of the clusters in `world`.
    pub fn of_cluster(world: &World, cluster: &Cluster) -> Self {
        let evidence = Evidence::of(world, cluster);
        let mut findings: Vec<_> = <ReviewCheck as VariantArray>::VARIANTS
            .iter()
            .map(|&check| (check, Finding::of(check, &evidence)))
            .collect();
        let original = Evidence::as_imported(world, cluster);
        for (check, finding) in &mut findings {
            finding.is_fixed = finding.is_changed
                && finding.status == ReviewStatus::Passed
                && Finding::of(*check, &original).is_problem();
        }
        findings.sort_by_key(|(_, it)| (it.status, it.need.map_or(u8::MAX, |need| need as u8)));
        let (description, _) = evidence.inquire(|it| it.description().one().cloned());
        let (state, settings) =
            description.map_or_default(|it: Description| (it.reported_state, it.settings));
        let provenance = world.import.as_ref().and_then(|it| it.provenance());
        let latest = provenance.and_then(Provenance::latest);
        Self {
            findings,
            state,
            settings,
            as_of: (world.import.as_ref()).map_or(world.clock, |import| {
                latest.map_or(import.at, |(time, _)| time)
            }),
            dating: latest.map(|(_, dating)| dating),
            is_sample: world.is_sample_copy(),
            imported_at: world.import.as_ref().map(|import| import.at),
        }
    }

    /// Returns the cluster's ID, HSM type, and mode, or `None` if there's no cluster.
    pub fn subject(&self) -> Option<String> {
        let it = self.settings.as_ref()?;
        Some(format!("{} ({}, {} mode)", it.id, it.hsm_type, it.mode))
    }

    /// Returns the cluster's settings, or `None` if there's no cluster.
    pub fn settings(&self) -> Option<&Settings> {
        self.settings.as_ref()
    }

    /// Returns the cluster's state as AWS spells it.
    pub fn state(&self) -> &str {
        &self.state
    }

    /// Returns when a real cluster's newest file was saved, or else when the files were imported.
    /// For a simulated cluster, it's the lab's time.
    pub fn as_of(&self) -> LabTime {
        self.as_of
    }

    /// Returns what [`Self::as_of`] is the time of, or `None` if no file has a time.
    pub fn dating(&self) -> Option<Dating> {
        self.dating
    }

    /// Returns when the files were imported, if this is a review of a real cluster's copy.
    pub fn imported_at(&self) -> Option<LabTime> {
        self.imported_at
    }

    /// Returns `true` if the files are the built-in sample, which describes no real cluster.
    pub const fn is_sample(&self) -> bool {
        self.is_sample
    }

    /// Returns how many checks have `status`.
    pub fn count(&self, status: ReviewStatus) -> usize {
        self.findings
            .iter()
            .filter(|(_, finding)| finding.status == status)
            .count()
    }

    /// Returns `true` if nothing must be fixed. There can still be warnings.
    pub fn is_ready(&self) -> bool {
        self.count(ReviewStatus::MustFix) == 0
    }

    /// Returns `true` if a check lacked something about a real cluster, or if a call that wasn't
    /// simulated could have changed its result.
    pub fn is_inconclusive(&self) -> bool {
        let mut gaps = self.findings.iter().flat_map(|(_, it)| &it.gaps);
        gaps.any(|gap| self.imported_at.is_some() || gap.is_from_unsimulated_call)
    }

    /// Returns how many checks were skipped for lack of data.
    fn undecided_count(&self) -> usize {
        let findings = self.findings.iter().map(|(_, finding)| finding);
        (findings.filter(|it| !it.is_problem() && !it.gaps.is_empty())).count()
    }

    /// Returns the review's conclusion, with no final period.
    pub fn headline(&self) -> String {
        let verdict = self.verdict();
        if self.imported_at.is_none() {
            return verdict.to_owned();
        }
        let total = self.findings.len();
        let made = total - self.undecided_count();
        let state = &self.state;
        let verdict = match self.is_ready() {
            true => format!("AWS reported the cluster as {state}. {verdict}"),
            false if state == "ACTIVE" => verdict.to_owned(),
            false => {
                format!("AWS reported the cluster as {state}, and it isn't ready for production")
            }
        };
        if self.is_sample {
            return verdict.replace("Your cluster", "The sample cluster");
        }
        format!("{verdict}. Your files were enough for {made} of the {total} checks")
    }

    fn verdict(&self) -> &'static str {
        if !self.is_ready() && self.state == "ACTIVE" {
            "Your cluster is ACTIVE, but it isn't ready for production"
        } else if !self.is_ready() {
            "You don't have a cluster that's ready for production yet"
        } else if self.undecided_count() > 0 {
            "The review found nothing that you must fix, but it couldn't check everything"
        } else if self.count(ReviewStatus::Warning) > 0 {
            "Your cluster passes the review, with warnings"
        } else {
            "Your cluster passes the review"
        }
    }

    /// Returns a label for each status that at least one check has, such as `2 to fix`. Checks that
    /// have nothing to check are counted only for a real cluster, and undecided ones never are.
    pub fn totals(&self) -> Vec<(ReviewStatus, String)> {
        let total = |status, label: fn(usize) -> String| {
            let count = self.count(status);
            (count > 0).then(|| (status, label(count)))
        };
        let idle = self.count(ReviewStatus::NotApplicable) - self.undecided_count();
        [
            total(ReviewStatus::MustFix, |count| format!("{count} to fix")),
            total(ReviewStatus::Warning, |count| pluralize(count, "warning")),
            total(ReviewStatus::Passed, |count| format!("{count} passed")),
            (idle > 0 && self.imported_at.is_some()).then(|| {
                (
                    ReviewStatus::NotApplicable,
                    format!("{idle} with nothing to check"),
                )
            }),
        ]
        .into_iter()
        .flatten()
        .collect()
    }
}

/// Returns the label that learners see for a status, such as `Must fix`.
pub const fn status_label(status: ReviewStatus) -> &'static str {
    match status {
        ReviewStatus::MustFix => "Must fix",
        ReviewStatus::Warning => "Warning",
        ReviewStatus::Passed => "Passed",
        ReviewStatus::NotApplicable => "Skipped",
    }
}

/// Returns a check's name for a list that doesn't include the finding.
pub const fn check_label(check: ReviewCheck) -> &'static str {
    match check {
        ReviewCheck::Activated => "Activation",
        ReviewCheck::PrivateSubnets => "Private subnets",
        ReviewCheck::TwoZones => "Availability Zones",
        ReviewCheck::SecurityGroups => "Security groups",
        ReviewCheck::CaLifetime => "CA certificate lifetime",
        ReviewCheck::CertificateLifetime => "Cluster certificate lifetime",
        ReviewCheck::CaKey => "CA key storage",
        ReviewCheck::Passwords => "Passwords",
        ReviewCheck::SecondAdmin => "Second admin",
        ReviewCheck::Approvers => "Quorum approvers",
        ReviewCheck::UsersInSync => "User synchronization",
        ReviewCheck::KeysInSync => "Key synchronization",
        ReviewCheck::KeyAvailability => "Key availability check",
        ReviewCheck::BackupRetention => "Backup retention",
        ReviewCheck::DistinctPasswords => "Separate admin passwords",
        ReviewCheck::AdminQuorum => "Admin quorum",
        ReviewCheck::MutualTls => "Mutual TLS",
        ReviewCheck::SurvivesFailure => "Surviving a failure",
        ReviewCheck::ClientsConnect => "Client connections",
        ReviewCheck::LockedUsers => "Locked-out users",
        ReviewCheck::Backups => "Backups",
        ReviewCheck::PasswordStrength => "Password strength",
        ReviewCheck::ClientKeys => "Mutual TLS key files",
        ReviewCheck::HsmHealth => "HSM health",
        ReviewCheck::KeyExport => "Key export",
        ReviewCheck::KeyPurpose => "Key purpose",
        ReviewCheck::KeyAlgorithms => "Key algorithms",
        ReviewCheck::KeyLabels => "Key labels",
    }
}

/// Runs one check on `cluster`, which must be one of the clusters in `world`.
pub fn run(check: ReviewCheck, world: &World, cluster: &Cluster) -> Finding {
    Finding::of(check, &Evidence::of(world, cluster))
}
