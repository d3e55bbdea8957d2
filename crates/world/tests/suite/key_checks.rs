//! Tests for the review's checks of key attributes and labels.

use dojo_lesson::{
    ReviewCheck::{self, KeyAlgorithms, KeyExport, KeyLabels, KeyPurpose},
    ReviewStatus::{NotApplicable, Passed, Warning},
};
use dojo_test_lab::review_check;
use dojo_world::{
    Preset,
    review::{Finding, Review, new_findings},
};

use crate::support::{Terminal, assert_contains, assert_not_contains};

const CHECKS: [ReviewCheck; 4] = [KeyExport, KeyPurpose, KeyAlgorithms, KeyLabels];

fn run_as(terminal: &mut Terminal, user: &str, command: &str) {
    terminal.play(&[format!(
        "CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN={user}:password1 /opt/cloudhsm/bin/cloudhsm-cli \
         {command} > /dev/null"
    )]);
}

fn generate(terminal: &mut Terminal, user: &str, label: &str, attributes: &str) {
    let command = format!(
        "key generate-symmetric aes --key-length-bytes 32 --label {label} --attributes {attributes}"
    );
    run_as(terminal, user, &command);
}

fn finding(terminal: &Terminal, check: ReviewCheck) -> Finding {
    review_check(check, terminal.lab.world())
}

#[test]
fn well_kept_keys_pass_and_no_keys_is_not_a_pass() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    for check in CHECKS {
        assert_eq!(finding(&terminal, check).status, NotApplicable, "{check}");
    }
    generate(
        &mut terminal,
        "alice",
        "sealed",
        "extractable=false decrypt=true",
    );
    generate(
        &mut terminal,
        "alice",
        "guarded",
        "wrap-with-trusted=true wrap=true",
    );
    run_as(
        &mut terminal,
        "alice",
        "key generate-asymmetric-pair ec --curve secp256r1 --public-label pair --private-label pair \
         --private-attributes extractable=false",
    );
    for check in CHECKS {
        assert_eq!(finding(&terminal, check).status, Passed, "{check}");
    }
}

#[test]
fn each_problem_is_one_warning_that_lists_its_keys_and_has_no_command() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    let was_ready = Review::of(terminal.lab.world()).is_ready();
    generate(&mut terminal, "alice", "loose", "encrypt=true");
    generate(&mut terminal, "bob", "kek", "wrap=true decrypt=true");
    generate(&mut terminal, "bob", "sealed", "extractable=false");

    let export = finding(&terminal, KeyExport);
    assert_eq!(
        (export.status, export.keys.len(), &export.command),
        (Warning, 2, &None)
    );
    assert_contains(&export.risk, "`loose` and `kek`");
    assert_contains(&export.fix, "can't undo");
    let purpose = finding(&terminal, KeyPurpose);
    assert_eq!((purpose.status, purpose.keys.len()), (Warning, 1));
    assert_contains(&purpose.risk, "`kek`");
    assert_eq!(Review::of(terminal.lab.world()).is_ready(), was_ready);
}

#[test]
fn a_label_is_ambiguous_only_for_a_user_who_sees_both_keys() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    generate(&mut terminal, "alice", "data", "encrypt=true");
    generate(&mut terminal, "bob", "data", "encrypt=true");
    assert_eq!(finding(&terminal, KeyLabels).status, Passed);

    let share = "key share --filter attr.label=data --username bob --role crypto-user";
    run_as(&mut terminal, "alice", share);
    let labels = finding(&terminal, KeyLabels);
    assert_eq!((labels.status, labels.keys.len()), (Warning, 2));
}

#[test]
fn another_exportable_key_is_a_new_finding_of_its_own() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    generate(&mut terminal, "alice", "old", "encrypt=true");
    let before = terminal.lab.world().clone();
    generate(&mut terminal, "alice", "new", "encrypt=true");

    let [(_, found)] = &new_findings(&before, terminal.lab.world())[..] else {
        panic!("expected one finding");
    };
    assert_contains(&found.title, "`new`");
    assert_not_contains(&found.title, "`old`");
}
