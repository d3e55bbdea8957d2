//! Faults on AWS's side, as a script sees them.

use crate::support::{
    assert_contains,
    native::{NativeEnv, assert_status},
};

const HSM: &str = "hsm-dojo aws --state w.json cloudhsmv2 --output text";
const REPLACE: &str = "hsm-dojo fault w.json 10.0.2.10 replace";

fn usage_error(native: &NativeEnv, script: &str) -> String {
    let result = native.bash(script);
    assert_status(&result, 2);
    result.stderr
}

/// Returns the state, HSM ID, and network interface of the HSM at 10.0.2.10.
fn poll(native: &NativeEnv) -> Vec<String> {
    let query = "Clusters[0].Hsms[?EniIp=='10.0.2.10'].[State,HsmId,EniId]";
    let output = native.bash_ok(&format!("{HSM} describe-clusters --query \"{query}\""));
    output.split_whitespace().map(str::to_owned).collect()
}

#[test]
fn a_replacement_has_a_new_id_and_the_same_interface_users_and_keys() {
    let native = NativeEnv::installed("--preset keys");
    let list = "CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1 cloudhsm-cli key list -v";
    let keys = native.bash_ok(list);
    for _ in 0..2 {
        let old = poll(&native);
        native.bash_ok(&format!("{REPLACE} && {REPLACE}"));
        assert_contains(&native.bash(list).stdout, "at least 2 HSMs");
        assert_eq!(poll(&native), ["DEGRADED", &old[1], &old[2]]);
        poll(&native);

        let new = poll(&native);
        assert_eq!(new[0], "ACTIVE");
        assert_ne!(new[1], old[1]);
        assert_eq!(new[2], old[2]);
        assert_eq!(native.bash_ok(list), keys);
    }
}

#[test]
fn deleting_a_failed_hsm_cancels_its_replacement() {
    let native = NativeEnv::installed("--preset active-cluster");
    native.bash_ok(&format!(
        "{REPLACE}
         id=$({HSM} describe-clusters --query Clusters[].ClusterId)
         {HSM} delete-hsm --cluster-id $id --eni-ip 10.0.2.10
         echo 'sleep 600' | hsm-dojo --state w.json"
    ));
    assert!(poll(&native).is_empty());
}

#[test]
fn an_hsm_is_not_replaced_before_activation() {
    let native = NativeEnv::installed("--preset activation");
    assert_contains(
        &usage_error(&native, "hsm-dojo fault w.json 10.0.1.12 replace"),
        "ACTIVE cluster",
    );
}

#[test]
fn the_aws_cli_retries_twice() {
    let native = NativeEnv::installed("--preset active-cluster");
    native.bash_ok("hsm-dojo fault w.json api throttles describe-clusters 5");
    native.bash_ok(&format!("{HSM} describe-backups"));
    let result = native.bash(&format!("{HSM} describe-clusters"));
    assert_eq!(result.status, Some(254));
    assert_contains(
        &result.stderr,
        "(ThrottlingException) when calling the DescribeClusters operation \
         (reached max retries: 2): Rate exceeded",
    );
    assert_contains(
        &native.bash_ok("hsm-dojo fault w.json"),
        "throttles DescribeClusters 2",
    );
    assert_eq!(poll(&native)[0], "ACTIVE");
    assert!(
        !native
            .bash_ok("hsm-dojo fault w.json")
            .contains("throttles")
    );
}

#[test]
fn a_server_error_affects_kms_but_not_sts_until_it_is_cleared() {
    let native = NativeEnv::installed("--preset single");
    native.bash_ok("hsm-dojo fault w.json api fails 99");
    native.bash_ok("hsm-dojo aws --state w.json sts get-caller-identity");
    let list = "hsm-dojo aws --state w.json kms list-keys";
    assert_contains(&native.bash(list).stderr, "KMSInternalException");
    native.bash_ok(&format!("hsm-dojo fault w.json api healthy; {list}"));
}

#[test]
fn a_bad_api_fault_names_the_problem() {
    let native = NativeEnv::installed("--preset single");
    for (arguments, expected) in [
        ("", "api healthy"),
        ("slow 1", "api throttles"),
        ("fails 0", "valid count"),
        ("fails 99999999999", "valid count"),
        ("fails CreateHms 1", "CreateHsm"),
        ("fails DescribeSubnets 1", "DescribeSubnets"),
    ] {
        assert_contains(
            &usage_error(&native, &format!("hsm-dojo fault w.json api {arguments}")),
            expected,
        );
    }
}

#[test]
fn the_cluster_can_change_during_a_replacement() {
    let native = NativeEnv::installed("--preset three-hsms");
    native.bash_ok(
        "for change in add '10.0.1.11 replace' add; do hsm-dojo fault w.json $change; done",
    );
    assert_contains(
        &native.bash_ok("hsm-dojo fault w.json"),
        "10.0.1.11  being replaced",
    );
    assert_contains(
        &usage_error(&native, "hsm-dojo fault w.json 10.0.1.11 healthy"),
        "AWS is replacing",
    );
    let repeated_ids = "hsm-dojo status w.json | grep -o 'hsm-[a-z0-9]*' | sort | uniq -d";
    assert_eq!(native.bash_ok(repeated_ids), "");
    native.bash_ok(
        "CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345 \
             cloudhsm-cli user create --username late --role crypto-user --password password1
         echo 'sleep 600' | hsm-dojo --state w.json
         hsm-dojo check w.json 'user late on 10.0.1.11'",
    );
}
