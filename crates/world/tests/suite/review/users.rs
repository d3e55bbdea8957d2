//! Tests for the review's checks of admins, quorums, lockouts, and user synchronization.

use dojo_cluster::hsm::UserType;
use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_test_lab::review_check;
use dojo_world::Preset;

use super::{finding, status};
use crate::support::Terminal;

#[test]
fn locked_admin_does_not_count_as_a_second_admin() {
    let mut terminal = Terminal::cmu(Preset::Single);
    terminal.play(&[
        "^as-admin",
        "createUser CO deputy Own-Passw0rd",
        "y",
        "logoutHSM",
    ]);
    assert_eq!(
        status(&terminal, ReviewCheck::SecondAdmin),
        ReviewStatus::Passed
    );
    terminal.play(&["loginHSM CO deputy wrong-one"; 6]);
    assert_eq!(
        status(&terminal, ReviewCheck::SecondAdmin),
        ReviewStatus::MustFix
    );
}

#[test]
fn quorum_needs_a_spare_approver() {
    let mut terminal = Terminal::lesson("quorum-in-use");
    assert_eq!(
        status(&terminal, ReviewCheck::Approvers),
        ReviewStatus::Passed
    );

    // Each lockout leaves one fewer approver.
    terminal.play(&["^connect", "^start"]);
    let mut titles = Vec::new();
    for officer in 1..=5 {
        terminal.attempt(&vec![format!("loginHSM CO officer{officer} wrong-one"); 7]);
        titles.push(finding(&terminal, ReviewCheck::Approvers).title);
    }
    titles.dedup();
    assert!(
        titles.ends_with(&[
            "A quorum has no spare approver".to_owned(),
            "A quorum doesn't have enough approvers".to_owned(),
        ]),
        "{titles:?}"
    );

    // The key `payments` requires two approvals, but none of its users has a signing key.
    let finding = finding(&Terminal::sandbox(Preset::Keys), ReviewCheck::Approvers);
    assert_eq!(finding.status, ReviewStatus::MustFix);
    assert!(finding.risk.contains("`payments"), "{}", finding.risk);
}

#[test]
fn users_that_differ_between_hsms_are_named() {
    let finding = finding(
        &Terminal::sandbox(Preset::OutOfSync),
        ReviewCheck::UsersInSync,
    );
    assert_eq!(finding.status, ReviewStatus::MustFix);
    assert!(
        finding
            .risk
            .ends_with("This affects `example_officer` and `example_user`.")
    );
}

#[test]
fn admin_quorum_warning_ends_when_approvals_are_required() {
    let mut terminal = Terminal::before("quorum-first-time", "set-m");
    assert_eq!(
        status(&terminal, ReviewCheck::AdminQuorum),
        ReviewStatus::Warning
    );
    terminal.play_solution("set-m");
    assert_eq!(
        status(&terminal, ReviewCheck::AdminQuorum),
        ReviewStatus::Passed
    );
}

#[test]
fn user_who_is_locked_out_of_one_hsm_is_a_warning() {
    let mut world = Terminal::sandbox(Preset::Keys).lab.world().clone();
    for (failures, expected) in [(1, ReviewStatus::Passed), (9, ReviewStatus::Warning)] {
        world.cluster.current_mut().update_hsm("10.0.2.10", |hsm| {
            hsm.set_login_failures(UserType::Cu, "alice", failures)
        });
        assert_eq!(
            review_check(ReviewCheck::LockedUsers, &world).status,
            expected
        );
    }
}
