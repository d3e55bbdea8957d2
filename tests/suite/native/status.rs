//! `hsm-dojo status`.

use std::fs;

use serde_json::{Value, json};

use crate::support::{assert_contains, native::NativeEnv};

fn status(native: &NativeEnv) -> Value {
    serde_json::from_str(&native.bash_ok("hsm-dojo status w.json --json")).unwrap()
}

#[test]
fn reports_faults_and_unsimulated_calls_without_changing_the_file() {
    let native = NativeEnv::installed("--preset non-fips-cluster");
    assert_eq!(status(&native)["all_simulated"], true);
    native.bash_ok(
        "hsm-dojo aws --state w.json s3 ls || true
         hsm-dojo fault w.json 10.0.1.10 slow
         hsm-dojo fault w.json 10.0.2.10 replace
         hsm-dojo fault w.json api fails 2",
    );
    let before = fs::read(native.path("w.json")).unwrap();
    let report = status(&native);
    for (pointer, expected) in [
        ("/all_simulated", json!(false)),
        ("/api_faults", json!(["fails 2"])),
        ("/backups/0/cluster", report["clusters"][0]["id"].clone()),
        ("/clusters/0/mode", json!("NON_FIPS")),
        ("/clusters/0/hsms/0/users", json!(5)),
        ("/clusters/0/hsms/0/faults", json!(["slow"])),
        ("/clusters/0/hsms/1/state", json!("DEGRADED")),
    ] {
        assert_eq!(report.pointer(pointer), Some(&expected), "{pointer}");
    }
    assert_contains(
        &native.bash_ok("hsm-dojo status w.json"),
        "10.0.1.10  users: 5  keys: 0  faults: slow\n",
    );
    assert_eq!(fs::read(native.path("w.json")).unwrap(), before);
}

#[test]
fn an_empty_account_is_not_an_error_but_a_missing_file_is() {
    let native = NativeEnv::installed("--preset empty-account");
    assert_eq!(status(&native)["clusters"], json!([]));
    assert_ne!(native.bash("hsm-dojo status typo.json").status, Some(0));
    assert!(!native.path("typo.json").exists());
}
