//! Tests `hsm-dojo fault`, and the `--json` output of `fault`, `users`, and `--list`.

use std::{fs, os::unix::fs::MetadataExt};

use dojo_lab::course;
use serde_json::json;

use super::helpers::{assert_status, parse_json_lines, run_dojo, three_hsm_installation};
use crate::support::native::run;

#[test]
fn setting_an_existing_fault_succeeds_without_writing() {
    let native = three_hsm_installation();
    let inode = || fs::metadata(native.path("world")).unwrap().ino();
    for (change, message) in [
        (&["healthy"][..], "10.0.2.9 is healthy."),
        (&["slow"], "10.0.2.9 is slow."),
        (
            &["login", "CO", "admin"],
            "CO admin is logged in to 10.0.2.9 from another session.",
        ),
    ] {
        let args = [&["fault", "world", "10.0.2.9"], change].concat();
        run_dojo(&native, &args);
        let before = inode();
        let again = run_dojo(&native, &args);
        assert_eq!(again.stderr, format!("hsm-dojo: {message}\n"));
        assert_status(&again, 0);
        assert_eq!(
            inode(),
            before,
            "the state file shouldn't be rewritten: {message}"
        );
    }

    let unknown_user = run_dojo(
        &native,
        &["fault", "world", "10.0.2.9", "login", "CO", "nobody"],
    );
    assert_status(&unknown_user, 2);
}

#[test]
fn prints_faults_users_and_lists_as_json() {
    let native = three_hsm_installation();
    run_dojo(
        &native,
        &["fault", "world", "10.0.3.11", "fails", "2", "user-missing"],
    );
    run_dojo(
        &native,
        &[
            "fault",
            "world",
            "10.0.3.11",
            "slow;",
            "drops",
            "done",
            "createUser",
        ],
    );
    run_dojo(
        &native,
        &["fault", "world", "10.0.1.12", "login", "CO", "admin"],
    );

    let faults = parse_json_lines(&run_dojo(&native, &["fault", "world", "--json"]).stdout);
    let conditions: Vec<_> = faults.iter().map(|hsm| hsm["conditions"].clone()).collect();
    let planned = json!(["slow", "fails 2 user-missing", "drops done createUser"]);
    assert_eq!(
        conditions,
        [json!(["healthy"]), planned, json!(["healthy"])]
    );
    assert_eq!(
        faults[2]["elsewhere"],
        json!({"type": "CO", "name": "admin"})
    );
    assert_eq!(
        faults[0]["hsm"],
        native.world().cluster.current().nodes()[0].hsm().id()
    );

    let result = run_dojo(&native, &["fault", "world", "10.0.3.11", "slow", "--json"]);
    assert_status(&result, 2);

    run_dojo(&native, &["fault", "world", "10.0.3.11", "healthy"]);
    run(
        native.cmu_with_state_file(),
        "loginHSM CO admin wrong-one\n".repeat(6),
    );
    let users =
        parse_json_lines(&run_dojo(&native, &["users", "--state", "world", "--json"]).stdout);
    assert_eq!(users.len(), 6);
    let locked: Vec<_> = users.iter().filter(|user| user["locked"] == true).collect();
    assert_eq!(locked.len(), 3);
    for user in locked {
        assert_eq!(user["name"], "admin");
        assert_eq!(user["login_failures"], 6);
    }

    let list = parse_json_lines(&run_dojo(&native, &["--list", "--json"]).stdout);
    let count = |kind: &str| list.iter().filter(|entry| entry["kind"] == kind).count();
    assert_eq!(count("lesson"), course::catalog().len());
    assert_eq!(count("preset"), 14);

    assert_status(&run_dojo(&native, &["users", "world", "10.9.9.9"]), 2);
    assert_status(&run_dojo(&native, &["users", "world", "10.0.2.9", "x"]), 2);
    assert_status(&run_dojo(&native, &["users", "missing"]), 1);
}
