//! The production readiness review, which checks the cluster against AWS's best practices.
//!
//! `docs/reference/best-practices.md` has the source and threshold for each check. The review reads
//! only the [`World`], so it gives the same answer however the cluster got into its state.
//!
//! # Adding a check
//!
//! 1. Record the check's source and thresholds in that reference page.
//! 2. Add a `ReviewCheck` variant, unless an existing check is about the same thing. The released
//!    IDs can't change.
//! 3. Write the check in this module, and call it from `examine`. It returns a `Finding` for the
//!    cluster that it's given, with one `Problem` for each user, key, or other subject, so that
//!    rehearsals and the damage check notice a new one. Give every finding a risk and a fix, using
//!    `fix_with_new_cluster` if the existing cluster can't be fixed. If the simulator might only
//!    have guessed the data, add a case to `blind_spots.rs`.
//! 4. Test each status that the check can return in `crates/world/tests/suite/review.rs`, and
//!    update the totals in `tests/suite/native/review.rs` and
//!    `tests/suite/lessons/production_course.rs`. If a well-built cluster doesn't pass the check,
//!    update `crates/runbook/tests/suite/runbooks/mod.rs` and the text of the `review-cluster`
//!    lesson. A new must-fix finding also counts as damage in every built-in exercise.
//! 5. Describe the problem in `docs/production.md`. Then run `cargo test -- review runbooks`.

mod backups;
mod blind_spots;
mod certificates;
mod client_certificates;
mod clients;
mod hardening;
mod keys;
mod network;
mod password_strength;
pub(crate) mod problems;
mod resilience;
mod users;

use dojo_base::{clock::LabTime, text::pluralize};
use dojo_cluster::cloud::{Cluster, ClusterState};
use dojo_lesson::{ReviewCheck, ReviewStatus};
pub use problems::new_findings;
use strum::VariantArray;
pub use users::KNOWN_PASSWORDS;

use self::problems::Problem;
use crate::World;

/// How many names a finding lists before it only counts the rest.
const LISTED_NAMES_MAX: usize = 5;

/// The result of one check. Its text marks code with backticks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// Whether the check passed, and if not, how urgent the problem is.
    pub status: ReviewStatus,
    /// What the check found, with no final period.
    pub title: String,
    /// What can go wrong. Empty unless there's a problem.
    pub risk: String,
    /// How to fix the problem. In a copy of a real cluster, a skipped finding says how to make the
    /// check instead. Otherwise, this is empty.
    pub fix: String,
    /// A shell command that fixes the problem or starts to, if there's a suitable one.
    pub command: Option<String>,
    /// Whether this cluster can't be fixed, so it has to be replaced.
    pub needs_new_cluster: bool,
    /// The names of the files that the finding is based on, in a copy of a real cluster.
    pub evidence: Vec<String>,
    /// Empty unless there's a problem.
    problems: Vec<Problem>,
}

impl Finding {
    /// Creates a finding that's as urgent as the worst of `problems`, and passes if there are none.
    fn of(problems: Vec<Problem>, title: impl Into<String>) -> Self {
        let worst = problems.iter().map(|problem| problem.status).min();
        Self {
            status: worst.unwrap_or(ReviewStatus::Passed),
            title: title.into(),
            risk: String::new(),
            fix: String::new(),
            command: None,
            needs_new_cluster: false,
            evidence: Vec::new(),
            problems,
        }
    }

    /// Creates a finding whose title is either `one`, or the number of `problems` and then `many`.
    fn counting(problems: Vec<Problem>, one: &str, many: &str) -> Self {
        match problems.len() {
            1 => Self::of(problems, one),
            count => Self::of(problems, format!("{count} {many}")),
        }
    }

    /// Creates a finding with one problem, which has no subject.
    fn single(status: ReviewStatus, title: impl Into<String>) -> Self {
        let title = title.into();
        let problem = Problem::new(status, "", title.clone());
        Self::of(vec![problem], &title).kind(&title)
    }

    fn must_fix(title: impl Into<String>) -> Self {
        Self::single(ReviewStatus::MustFix, title)
    }

    fn warning(title: impl Into<String>) -> Self {
        Self::single(ReviewStatus::Warning, title)
    }

    fn passed(title: impl Into<String>) -> Self {
        Self::of(Vec::new(), title)
    }

    fn not_applicable(title: impl Into<String>) -> Self {
        Self {
            status: ReviewStatus::NotApplicable,
            ..Self::passed(title)
        }
    }

    /// Identifies a problem whose title can change while the problem stays the same.
    fn kind(mut self, kind: &str) -> Self {
        for problem in &mut self.problems {
            kind.clone_into(&mut problem.kind);
        }
        self
    }

    fn risk(mut self, risk: impl Into<String>) -> Self {
        self.risk = risk.into();
        self
    }

    fn fix(mut self, fix: impl Into<String>) -> Self {
        self.fix = fix.into();
        self
    }

    fn fix_with_new_cluster(mut self, fix: impl Into<String>) -> Self {
        self.needs_new_cluster = true;
        for problem in &mut self.problems {
            problem.needs_new_cluster = true;
        }
        self.fix(fix)
    }

    fn command(mut self, command: String) -> Self {
        self.command = Some(command);
        self
    }

    /// Returns `true` for a must-fix finding or a warning.
    pub fn is_problem(&self) -> bool {
        matches!(self.status, ReviewStatus::MustFix | ReviewStatus::Warning)
    }
}

/// The results of all of the checks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Review {
    /// Each check with its result, most urgent first.
    pub findings: Vec<(ReviewCheck, Finding)>,
    state: ClusterState,
    subject: Option<String>,
    /// Whether a check was skipped because the simulator never saw its data.
    has_blind_spot: bool,
    imported_at: Option<LabTime>,
}

impl Review {
    /// Reviews the current cluster in `world`.
    pub fn of(world: &World) -> Self {
        Self::of_cluster(world, world.cluster.current())
    }

    /// Reviews `cluster`, which must be one of the clusters in `world`.
    pub fn of_cluster(world: &World, cluster: &Cluster) -> Self {
        let mut findings: Vec<_> = <ReviewCheck as VariantArray>::VARIANTS
            .iter()
            .map(|&check| (check, run(check, world, cluster)))
            .collect();
        findings.sort_by_key(|(_, finding)| finding.status);
        let has_blind_spot = findings.iter().any(|(check, finding)| {
            finding.status == ReviewStatus::NotApplicable
                && (world.import.is_some()
                    || examine(*check, world, cluster).status == ReviewStatus::Passed)
        });
        Self {
            findings,
            has_blind_spot,
            imported_at: world.import.as_ref().map(|import| import.at),
            state: cluster.state(),
            subject: network::live_record(&world.effective_account(), cluster).map(|record| {
                format!(
                    "{} ({}, {} mode)",
                    record.cluster.id(),
                    record.hsm_type,
                    record.mode()
                )
            }),
        }
    }

    /// Returns the cluster's ID, HSM type, and mode, or `None` if there's no cluster.
    pub fn subject(&self) -> Option<&str> {
        self.subject.as_deref()
    }

    /// Returns when the files were imported, if this is a review of a real cluster's copy.
    pub fn imported_at(&self) -> Option<LabTime> {
        self.imported_at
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

    /// Returns the review's conclusion, with no final period.
    pub fn headline(&self) -> String {
        let verdict = self.verdict();
        if self.imported_at.is_none() {
            return verdict.to_owned();
        }
        let total = self.findings.len();
        let made = total - self.count(ReviewStatus::NotApplicable);
        format!("{verdict}. Your files were enough for {made} of the {total} checks")
    }

    fn verdict(&self) -> &'static str {
        if !self.is_ready() && self.state == ClusterState::Active {
            "Your cluster is ACTIVE, but it isn't ready for production"
        } else if !self.is_ready() {
            "You don't have a cluster that's ready for production yet"
        } else if self.has_blind_spot {
            "The review found nothing that you must fix, but it couldn't check everything"
        } else if self.count(ReviewStatus::Warning) > 0 {
            "Your cluster passes the review, with warnings"
        } else {
            "Your cluster passes the review"
        }
    }

    /// Returns a label for each status that at least one check has, such as `2 to fix`. Checks that
    /// don't apply aren't counted.
    pub fn totals(&self) -> Vec<(ReviewStatus, String)> {
        let total = |status, label: fn(usize) -> String| {
            let count = self.count(status);
            (count > 0).then(|| (status, label(count)))
        };
        [
            total(ReviewStatus::MustFix, |count| format!("{count} to fix")),
            total(ReviewStatus::Warning, |count| pluralize(count, "warning")),
            total(ReviewStatus::Passed, |count| format!("{count} passed")),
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
    }
}

/// Runs one check on `cluster`, which must be one of the clusters in `world`.
pub fn run(check: ReviewCheck, world: &World, cluster: &Cluster) -> Finding {
    let finding = examine(check, world, cluster);
    debug_assert!(!check.only_warns() || finding.status != ReviewStatus::MustFix);
    blind_spots::apply(finding, check, world, cluster)
}

fn examine(check: ReviewCheck, world: &World, cluster: &Cluster) -> Finding {
    match check {
        ReviewCheck::Activated => activated(cluster),
        ReviewCheck::PrivateSubnets => {
            network::private_subnets(&world.effective_account(), cluster)
        }
        ReviewCheck::TwoZones => network::two_zones(&world.effective_account(), cluster),
        ReviewCheck::SecurityGroups => {
            network::security_groups(&world.effective_account(), cluster)
        }
        ReviewCheck::CaLifetime => certificates::ca_lifetime(world, cluster),
        ReviewCheck::CertificateLifetime => certificates::certificate_lifetime(world, cluster),
        ReviewCheck::CaKey => certificates::ca_key(world, cluster),
        ReviewCheck::Passwords => users::passwords(world, cluster),
        ReviewCheck::SecondAdmin => users::second_admin(cluster),
        ReviewCheck::Approvers => users::approvers(cluster),
        ReviewCheck::UsersInSync => users::in_sync(cluster),
        ReviewCheck::KeysInSync => keys::in_sync(cluster),
        ReviewCheck::KeyAvailability => keys::availability(world, cluster),
        ReviewCheck::BackupRetention => backups::retention(&world.effective_account(), cluster),
        ReviewCheck::DistinctPasswords => hardening::distinct_passwords(cluster),
        ReviewCheck::AdminQuorum => hardening::admin_quorum(cluster),
        ReviewCheck::SurvivesFailure => resilience::survives_failure(world, cluster),
        ReviewCheck::MutualTls => hardening::mutual_tls(world, cluster),
        ReviewCheck::ClientsConnect => clients::connect(world, cluster),
        ReviewCheck::LockedUsers => users::locked(cluster),
        ReviewCheck::Backups => backups::exist(world, cluster),
        ReviewCheck::PasswordStrength => password_strength::check(&world.salt, cluster),
        ReviewCheck::ClientKeys => clients::private_keys(world, cluster),
    }
}

fn activated(cluster: &Cluster) -> Finding {
    match cluster.state() {
        ClusterState::Active => Finding::passed("The cluster is ACTIVE"),
        ClusterState::Deleted | ClusterState::DeleteInProgress => {
            Finding::must_fix("There's no cluster")
                .risk("Applications need an active cluster to store and use keys.")
                .fix("Create a cluster, add an HSM, and then initialize and activate the cluster.")
        }
        ClusterState::Initialized => Finding::must_fix("The cluster hasn't been activated")
            .risk(
                "The HSM still has the default admin password, so anyone who can reach it can make \
                 themselves its admin.",
            )
            .fix("Activate the cluster by setting the first admin password."),
        _ => Finding::must_fix("The cluster hasn't been initialized")
            .risk("No client can connect to a cluster until you've initialized it.")
            .fix(
                "Create one HSM, sign its certificate signing request (CSR), and then initialize \
                 and activate the cluster.",
            ),
    }
}

/// Formats `names` as code in a list with a serial comma. A long list ends with a count.
fn list_names<S: AsRef<str>>(names: impl IntoIterator<Item = S>) -> String {
    let mut items: Vec<_> = names
        .into_iter()
        .map(|name| format!("`{}`", name.as_ref()))
        .collect();
    if items.len() > LISTED_NAMES_MAX + 1 {
        let rest = items.split_off(LISTED_NAMES_MAX);
        items.push(format!("{} more", rest.len()));
    }
    match items.as_slice() {
        [first, second] => format!("{first} and {second}"),
        [rest @ .., last] if !rest.is_empty() => format!("{}, and {last}", rest.join(", ")),
        _ => items.concat(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_names_with_a_serial_comma_and_counts_the_rest() {
        let list = |names: &str| list_names(names.split(' '));
        assert_eq!(list("a"), "`a`");
        assert_eq!(list("a b"), "`a` and `b`");
        assert_eq!(list("a b c"), "`a`, `b`, and `c`");
        assert_eq!(list("a b c d e f g"), "`a`, `b`, `c`, `d`, `e`, and 2 more");
    }
}
