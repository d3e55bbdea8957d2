//! The checks. Each one sees only an [`Inquiry`], and gives up with `None` if there's no going on
//! without something that's unknown.

mod backups;
mod ca_key;
mod certificates;
mod clients;
mod health;
mod key_attributes;
mod keys;
mod mutual_tls;
mod passwords;
mod quorums;
mod resilience;
mod security_groups;
mod subnets;
mod users;

use dojo_cluster::cloud::ClusterState;
use dojo_lesson::ReviewCheck;

use super::evidence::{Hsm, Inquiry};

/// How many names a finding lists before it only counts the rest.
const LISTED_NAMES_MAX: usize = 5;

/// What a check concludes if it reported no issue and ran into no gap.
pub(super) enum Otherwise {
    Pass(String),
    NothingToCheck(&'static str),
}

fn pass(title: impl Into<String>) -> Option<Otherwise> {
    Some(Otherwise::Pass(title.into()))
}

fn nothing_to_check(title: &'static str) -> Option<Otherwise> {
    Some(Otherwise::NothingToCheck(title))
}

pub(super) fn run(check: ReviewCheck, inquiry: &Inquiry) -> Option<Otherwise> {
    let check = match check {
        ReviewCheck::Activated => health::activated,
        ReviewCheck::PrivateSubnets => subnets::private_subnets,
        ReviewCheck::TwoZones => subnets::two_zones,
        ReviewCheck::SecurityGroups => security_groups::check,
        ReviewCheck::CaLifetime => certificates::ca_lifetime,
        ReviewCheck::CertificateLifetime => certificates::certificate_lifetime,
        ReviewCheck::CaKey => ca_key::check,
        ReviewCheck::Passwords => passwords::known,
        ReviewCheck::SecondAdmin => quorums::second_admin,
        ReviewCheck::Approvers => quorums::approvers,
        ReviewCheck::UsersInSync => users::in_sync,
        ReviewCheck::KeysInSync => keys::in_sync,
        ReviewCheck::KeyAvailability => keys::availability,
        ReviewCheck::BackupRetention => backups::retention,
        ReviewCheck::DistinctPasswords => passwords::distinct,
        ReviewCheck::AdminQuorum => quorums::admin_quorum,
        ReviewCheck::MutualTls => mutual_tls::check,
        ReviewCheck::SurvivesFailure => resilience::survives_failure,
        ReviewCheck::ClientsConnect => clients::connect,
        ReviewCheck::LockedUsers => users::locked,
        ReviewCheck::Backups => backups::exist,
        ReviewCheck::PasswordStrength => passwords::strength,
        ReviewCheck::ClientKeys => mutual_tls::private_keys,
        ReviewCheck::HsmHealth => health::hsms,
        ReviewCheck::KeyExport => key_attributes::export,
        ReviewCheck::KeyPurpose => key_attributes::purpose,
        ReviewCheck::KeyAlgorithms => key_attributes::algorithms,
        ReviewCheck::KeyLabels => key_attributes::labels,
    };
    check(inquiry)
}

/// Returns the `ACTIVE` HSMs, or none of them before activation.
fn active_hsms<'e>(inquiry: &Inquiry<'e, '_>) -> Option<Vec<&'e Hsm>> {
    let is_active = inquiry.description().one()?.state == ClusterState::Active;
    let hsms = inquiry.hsms().complete()?.iter();
    Some((hsms.filter(|hsm| is_active && hsm.state == "ACTIVE")).collect())
}

/// Counts the HSMs whose contents can be checked. A degraded one can still have responded.
fn listed_hsm_count(inquiry: &Inquiry) -> Option<usize> {
    let hsms = inquiry.hsms().all().iter();
    let degraded = hsms.filter(|hsm| hsm.state == "DEGRADED").count();
    match active_hsms(inquiry)?.len() {
        0 if degraded > 0 && inquiry.users().one().is_some() => Some(degraded),
        count => Some(count),
    }
}

/// Like `list`, and formats each name as code.
pub fn list_names<S: AsRef<str>>(names: impl IntoIterator<Item = S>) -> String {
    list(names.into_iter().map(|name| format!("`{}`", name.as_ref())))
}

/// Joins `items` with a serial comma. A long list ends with a count.
fn list(items: impl Iterator<Item = String>) -> String {
    let mut items: Vec<_> = items.collect();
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
