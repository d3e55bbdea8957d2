//! Tests for the review's overall result, and for which cluster it reviews.

use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_world::{Preset, review::Review};

use super::{build, checks_with, finding, run_fix, status};
use crate::support::{Terminal, clusters::ClusterPlan};

#[test]
fn well_built_cluster_is_warned_only_about_optional_protections() {
    let terminal = build(&ClusterPlan::SAFE.commands());
    let review = Review::of(terminal.lab.world());
    assert_eq!(
        review.headline(),
        "Your cluster passes the review, with warnings",
        "{review:#?}"
    );
    assert_eq!(
        checks_with(&terminal, ReviewStatus::Warning),
        ["admin-quorum", "mutual-tls"]
    );
    assert_eq!(
        checks_with(&terminal, ReviewStatus::NotApplicable),
        [
            "approvers",
            "keys-in-sync",
            "client-keys",
            "key-export",
            "key-purpose",
            "key-algorithms",
            "key-labels"
        ]
    );
}

#[test]
fn dangerous_cluster_gets_every_relevant_finding() {
    let mut terminal = build(&ClusterPlan::DANGEROUS.commands());
    assert_eq!(
        checks_with(&terminal, ReviewStatus::MustFix),
        [
            "private-subnets",
            "two-zones",
            "security-groups",
            "ca-lifetime",
            "certificate-lifetime",
            "ca-key",
            "passwords",
            "second-admin",
        ]
    );

    let findings = Review::of(terminal.lab.world()).findings;
    let permanent: Vec<_> = findings
        .iter()
        .filter(|(_, finding)| finding.needs_new_cluster)
        .map(|(check, _)| check.to_string())
        .collect();
    assert_eq!(permanent, ["ca-lifetime", "certificate-lifetime"]);
    for (check, finding) in findings.iter().filter(|(_, finding)| finding.is_problem()) {
        assert!(!finding.risk.is_empty(), "{check}");
        assert!(!finding.fix.is_empty(), "{check}");
    }
    assert_eq!(
        finding(&terminal, ReviewCheck::CaLifetime).title,
        "The CA certificate expires in 30 days"
    );

    for check in [ReviewCheck::SecurityGroups, ReviewCheck::TwoZones] {
        run_fix(&mut terminal, check);
        assert_eq!(status(&terminal, check), ReviewStatus::Passed, "{check}");
    }

    // Hiding the key doesn't help.
    terminal.play(&[
        "openssl pkey -in customerCA.key -outform DER -out ca.bin",
        "{ echo '-----BEGIN X-----'; echo '!'; echo '-----END X-----'; cat customerCA.key; } \
         > /tmp/notes.txt; rm customerCA.key",
    ]);
    let risk = finding(&terminal, ReviewCheck::CaKey).risk;
    assert!(risk.contains("ca.bin"), "{risk}");
    assert!(
        finding(&terminal, ReviewCheck::CaKey)
            .risk
            .contains("/tmp/notes.txt")
    );
}

#[test]
fn cluster_must_exist_and_be_active() {
    for preset in [Preset::EmptyAccount, Preset::Activation] {
        let terminal = Terminal::sandbox(preset);
        assert_eq!(checks_with(&terminal, ReviewStatus::MustFix), ["activated"]);
    }
}

#[test]
fn review_moves_to_the_replacement_when_a_cluster_is_deleted() {
    let create = "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids";
    let mut terminal = build(&[
        format!("{create} subnet-0e358c43 subnet-49a1bc00 > bad"),
        format!("{create} subnet-fd54af9b subnet-49a1bc00 > good; sleep 300"),
    ]);
    assert_eq!(
        status(&terminal, ReviewCheck::PrivateSubnets),
        ReviewStatus::MustFix
    );
    terminal.play(&["aws cloudhsmv2 delete-cluster --cluster-id {cluster} > deleted"]);
    assert_eq!(
        status(&terminal, ReviewCheck::PrivateSubnets),
        ReviewStatus::Passed
    );
}
