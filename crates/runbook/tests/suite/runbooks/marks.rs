//! Tests what a saved check mark means after a value or a step changes.

use std::collections::BTreeSet;

use dojo_runbook::{Entry, Prerequisite, ReplacedValues, Runbook, RunbookStep, Values, migrate};
use serde_json::json;

use super::all_runbooks;

fn step(runbook: &str, id: &str) -> RunbookStep {
    let runbook = Runbook::find(runbook).unwrap();
    runbook.steps().find(|step| step.id == id).unwrap().clone()
}

#[test]
fn every_check_box_in_a_runbook_has_its_own_id() {
    for runbook in all_runbooks() {
        let mut ids: BTreeSet<_> = runbook.steps().map(|step| step.id.as_str()).collect();
        for Prerequisite { id, .. } in &runbook.prerequisites {
            assert!(!id.contains(' ') && ids.insert(id), "{}: {id}", runbook.id);
        }
    }
}

#[test]
fn a_mark_that_was_saved_as_a_prerequisites_text_becomes_its_id() {
    let saved = json!([
        "connect",
        "The cluster's state is `INITIALIZED`, and it has one HSM."
    ]);
    assert_eq!(
        json!(migrate::read_marks(saved).unwrap()),
        json!(["ae0ae445", "connect"])
    );
}

#[test]
fn check_marks_apply_only_to_the_cluster_that_they_were_made_for() {
    let (one, two) = ("cluster-aaaaaaaaaaa", "cluster-bbbbbbbbbbb");
    for (id, name, old, new, kept) in [
        ("tear-down", "CLUSTER_ID", one, two, Some(0)),
        (
            "tear-down",
            "CLUSTER_ID",
            " cluster-bbbbbbbbbbb ",
            two,
            None,
        ),
        ("tear-down", "CLUSTER_ID", "", two, None),
        ("tear-down", "CLUSTER_ID", one, "cluster-aaaaaaaaaaa!", None),
        ("tear-down", "HSM_IP", "10.0.0.1", "10.0.0.2", None),
        (
            "activate-windows",
            "HSM_IP",
            "10.0.0.1",
            "10.0.0.2",
            Some(0),
        ),
        ("back-up-and-restore", "TEST_CLUSTER_ID", one, two, Some(8)),
    ] {
        let runbook = Runbook::find(id).unwrap();
        let ids = || runbook.steps().map(|step| step.id.clone());
        let [old, new] = [old, new].map(|value| Values::from([(name.into(), value.into())]));
        let expected: BTreeSet<_> = ids().take(kept.unwrap_or(usize::MAX)).collect();
        assert_eq!(
            runbook.valid_marks(&ids().collect(), &old, &new),
            expected,
            "{id} {old:?}"
        );
    }
}

/// Checks every step, gives `name` each of `values` in turn, and returns what's been replaced.
fn replaced_after(runbook: &str, name: &str, values: &[&str]) -> ReplacedValues {
    let runbook = Runbook::find(runbook).unwrap();
    let marks = runbook.steps().map(|step| step.id.clone()).collect();
    let with = |value: &str| Values::from([(name.into(), value.into())]);
    values
        .windows(2)
        .fold(ReplacedValues::new(), |replaced, pair| {
            runbook.replaced_values(&marks, &replaced, &with(pair[0]), &with(pair[1]))
        })
}

#[test]
fn a_step_remembers_the_value_that_it_was_checked_with() {
    for (values, expected) in [
        (&["a", "b"][..], Some("a")),
        (&["a", "b", "c"], Some("a")),
        (&["a", ""], Some("a")),
        (&["a", "", "b"], Some("a")),
        (&["", "a", "b"], Some("a")),
        (&["", "a"], None),
        (&["a", " a "], None),
        (&["a", "b", "a"], None),
    ] {
        let replaced = replaced_after("build-a-cluster", "ACCOUNT_ID", values);
        let used = replaced.get("check-account").map(|it| &*it["ACCOUNT_ID"]);
        assert_eq!(used, expected, "{values:?}");
        assert!(!replaced.contains_key("connect"));
    }
}

#[test]
fn a_value_affects_every_step_that_uses_it() {
    for (runbook, name, values, id, is_affected) in [
        (
            "build-a-cluster",
            "SUBNET_2",
            ["a", "b"],
            "check-subnets",
            true,
        ),
        (
            "build-a-cluster",
            "SUBNET_2",
            ["a", "b"],
            "create-cluster",
            true,
        ),
        (
            "build-a-cluster",
            "SUBNET_2",
            ["a", "b"],
            "check-account",
            false,
        ),
        ("tear-down", "AWS_REGION", ["a", "b"], "check-target", true),
        ("activate-windows", "CLIENT_IP", ["a", "b"], "connect", true),
        (
            "build-a-cluster",
            "SECOND_ADMIN_NAME",
            ["", "ana"],
            "create-deputy",
            true,
        ),
        (
            "build-a-cluster",
            "SECOND_ADMIN_NAME",
            ["", "deputy"],
            "create-deputy",
            false,
        ),
        (
            "tear-down",
            "KEY_OWNER",
            ["ana", "ben"],
            "list-own-keys",
            false,
        ),
    ] {
        step(runbook, id);
        let replaced = replaced_after(runbook, name, &values);
        assert_eq!(replaced.contains_key(id), is_affected, "{name} in {id}");
    }
}

#[test]
fn a_mark_approves_the_commands_and_the_pass_condition() {
    let original = step("tear-down", "check-target");
    let approved = original.fingerprint();
    let has_changed = |edit: fn(&mut RunbookStep)| {
        let mut step = original.clone();
        edit(&mut step);
        step.has_changed_since(Some(&approved))
    };
    assert!(has_changed(|step| step
        .entries
        .push(Entry::Command("true".into()))));
    assert!(has_changed(|step| step.expected = Some("OK".into())));
    assert!(has_changed(
        |step| step.meaning = Some("It proves more.".into())
    ));
    assert!(!has_changed(|step| {
        step.number += 1;
        step.title.push('!');
        step.text = None;
        step.on_failure = None;
    }));

    let mut manual = step("tear-down", "reduce-permissions");
    let approved = manual.fingerprint();
    manual.text = Some("Do something else.".into());
    assert!(manual.has_changed_since(Some(&approved)));
}

#[test]
fn a_mark_without_a_fingerprint_approves_the_steps_first_release() {
    for (runbook, id, has_changed) in [
        ("recover-in-another-region", "check-standby-keys", true),
        ("tear-down", "check-secrets", true),
        ("tear-down", "reduce-permissions", true),
        ("tear-down", "take-inventory", true),
        ("back-up-and-restore", "configure-for-production", true),
        ("tear-down", "preflight", true),
        ("tear-down", "delete-hsms", true),
        ("tear-down", "wait-for-final-backup", true),
        ("tear-down", "delete-cluster", false),
        ("build-a-cluster", "initialize", false),
        ("activate-linux", "start-cmu", false),
        ("activate-windows", "start-cmu", false),
    ] {
        assert_eq!(
            step(runbook, id).has_changed_since(None),
            has_changed,
            "{id}"
        );
    }
}

#[test]
fn a_download_keeps_the_mark_and_flags_the_changed_step() {
    let runbook = Runbook::find("tear-down").unwrap();
    let markdown = runbook.to_markdown(&Values::new(), &|_| true, &|step| step.number == 1);
    assert!(markdown.contains("- [x] Done\n\n> **Needs another look.**"));
    assert_eq!(markdown.matches("Needs another look").count(), 1);
}
