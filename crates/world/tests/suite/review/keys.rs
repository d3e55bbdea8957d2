//! Tests for the review's checks of key synchronization and key availability.

use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_test_lab::review_check;
use dojo_world::Preset;

use super::{finding, status};
use crate::support::Terminal;

#[test]
fn key_that_is_missing_from_an_hsm_is_a_warning() {
    let mut world = Terminal::sandbox(Preset::Keys).lab.world().clone();
    assert_eq!(
        review_check(ReviewCheck::KeysInSync, &world).status,
        ReviewStatus::Passed
    );

    world.cluster.current_mut().update_hsm("10.0.2.10", |hsm| {
        hsm.remove_keys(|key| key.label == "webhook");
    });
    let finding = review_check(ReviewCheck::KeysInSync, &world);
    assert_eq!(finding.status, ReviewStatus::Warning);
    assert!(finding.risk.ends_with("This affects `webhook`."));
}

#[test]
fn key_that_is_shared_on_only_one_hsm_is_a_warning() {
    let mut world = Terminal::sandbox(Preset::Keys).lab.world().clone();
    world.cluster.current_mut().update_hsm("10.0.2.10", |hsm| {
        let mut key = hsm.keys()[0].clone();
        std::rc::Rc::make_mut(&mut key)
            .shared_with
            .push("carol".into());
        hsm.remove_keys(|other| other.handle == key.handle);
        hsm.put_key(&key);
    });
    let finding = review_check(ReviewCheck::KeysInSync, &world);
    assert_eq!(finding.title, "Some keys differ between HSMs");
}

#[test]
fn key_availability_check_must_be_on() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    let configure = "/opt/cloudhsm/bin/configure-cli";
    terminal.play(&[format!("sudo {configure} --disable-key-availability-check")]);
    assert_eq!(
        status(&terminal, ReviewCheck::KeyAvailability),
        ReviewStatus::MustFix
    );
    terminal.play(&[format!("sudo {configure} --enable-key-availability-check")]);
    assert_eq!(
        status(&terminal, ReviewCheck::KeyAvailability),
        ReviewStatus::Passed
    );
}

#[test]
fn key_availability_check_must_be_on_for_applications_too() {
    let mut terminal = Terminal::before("connect-an-application", "generate");
    terminal.play(&["sudo /opt/cloudhsm/bin/configure-pkcs11 --disable-key-availability-check"]);
    let before = finding(&terminal, ReviewCheck::KeyAvailability);
    assert_eq!(before.status, ReviewStatus::MustFix);
    terminal.play(&[&before.command.unwrap()]);
    assert_eq!(
        finding(&terminal, ReviewCheck::KeyAvailability).status,
        ReviewStatus::Passed
    );
}
