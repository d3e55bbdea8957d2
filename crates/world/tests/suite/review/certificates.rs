//! Tests for the review's checks of certificate lifetimes and the CA key.

use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_test_lab::review_check;
use dojo_world::Preset;

use super::{build, finding, status};
use crate::support::{Terminal, clusters::ClusterPlan};

#[test]
fn mistakes_are_reported_as_fixable_before_initialization() {
    let mut terminal = build(&ClusterPlan::DANGEROUS.until_signed());
    for check in [ReviewCheck::CaLifetime, ReviewCheck::CertificateLifetime] {
        let finding = finding(&terminal, check);
        assert_eq!(finding.status, ReviewStatus::MustFix, "{check}");
        assert!(!finding.needs_new_cluster, "{check}");
    }

    // A newer CA doesn't count if it isn't the one that signed the cluster certificate.
    terminal
        .play(&["openssl req -new -x509 -days 3652 -key customerCA.key -subj /CN=A -out a.crt"]);
    assert_eq!(
        finding(&terminal, ReviewCheck::CaLifetime).title,
        "The CA certificate in `/home/ec2-user/customerCA.crt` expires in 30 days"
    );

    for (days, expected) in [
        (365, ReviewStatus::MustFix),
        (730, ReviewStatus::Warning),
        (3652, ReviewStatus::Passed),
    ] {
        terminal.play(&[format!(
            "openssl req -new -x509 -days {days} -key customerCA.key -subj /CN=Ours \
             -out ca{days}.crt"
        )]);
        assert_eq!(
            status(&terminal, ReviewCheck::CaLifetime),
            expected,
            "{days}"
        );
    }
}

#[test]
fn unreadable_trust_anchor_is_a_warning() {
    let mut world = Terminal::sandbox(Preset::Single).lab.world().clone();
    // This is a valid DER sequence, but it isn't a certificate.
    world
        .cluster
        .current_mut()
        .trust("-----BEGIN CERTIFICATE-----\nMAMCAQA=\n-----END CERTIFICATE-----\n");
    let finding = review_check(ReviewCheck::CaLifetime, &world);
    assert_eq!(finding.title, "The review couldn't read the CA certificate");
    assert_eq!(finding.status, ReviewStatus::Warning);
}

#[test]
fn encrypted_ca_key_on_the_client_is_a_warning() {
    let mut terminal = build(&ClusterPlan::DANGEROUS.commands());
    terminal.play(&[
        "openssl pkey -in customerCA.key -aes256 -passout pass:abcd1234 -out notes.pem",
        "rm customerCA.key",
    ]);
    assert_eq!(status(&terminal, ReviewCheck::CaKey), ReviewStatus::Warning);
}

#[test]
fn unrelated_key_on_the_client_passes_even_if_encrypted() {
    let mut terminal = build(&ClusterPlan::SAFE.commands());
    terminal.play(&[
        "openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out unrelated.key",
    ]);
    assert_eq!(status(&terminal, ReviewCheck::CaKey), ReviewStatus::Passed);
    terminal.play(&["openssl pkey -in unrelated.key -aes256 -passout pass:abcd1234 -out ca.key"]);
    assert_eq!(status(&terminal, ReviewCheck::CaKey), ReviewStatus::Passed);
}

#[test]
fn every_certificate_in_the_chain_and_its_key_are_checked() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    terminal.play(&[
        "new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'",
        "$new -days 3652 -subj /CN=Issuing -keyout a.key -out a.crt; rm a.key",
        "$new -days 30 -subj /CN=Root -keyout b.key -out b.crt; cat a.crt b.crt > chain.crt",
    ]);
    let mut world = terminal.lab.world().clone();
    let chain = world
        .instance
        .read_file("/home/ec2-user/chain.crt")
        .unwrap();
    world
        .cluster
        .current_mut()
        .trust(str::from_utf8(chain).unwrap());

    let lifetime = review_check(ReviewCheck::CaLifetime, &world);
    assert_eq!(
        lifetime.title,
        "The CA certificate for Root expires in 30 days"
    );
    assert_eq!(lifetime.status, ReviewStatus::MustFix);
    assert!(lifetime.fix.contains("Non-extractable keys can't move"));
    assert!(
        review_check(ReviewCheck::CaKey, &world)
            .risk
            .contains("b.key")
    );
}

#[test]
fn real_files_are_judged_by_the_real_clock_and_are_not_searched() {
    const YEAR_SECONDS: u64 = 365 * 86_400;
    let mut world = build(&ClusterPlan::SAFE.commands()).lab.world().clone();
    world.real_time = Some(world.clock.unix_micros() / 1_000_000 + 10 * YEAR_SECONDS);
    for (check, expected) in [
        (ReviewCheck::CaLifetime, ReviewStatus::MustFix),
        (ReviewCheck::CertificateLifetime, ReviewStatus::MustFix),
        (ReviewCheck::CaKey, ReviewStatus::NotApplicable),
    ] {
        assert_eq!(review_check(check, &world).status, expected, "{check}");
    }
}
