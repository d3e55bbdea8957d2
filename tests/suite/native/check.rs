//! Tests `hsm-dojo check` with assertions about the cluster that are true, false, or malformed.

use super::helpers::{assert_status, run_dojo};
use crate::support::native::{CMU_CONFIG_PATH, NativeEnv, run};

#[test]
fn reports_only_the_false_facts() {
    let native = NativeEnv::installed("--preset out-of-sync");
    native.bash_ok(&format!(
        "cloudhsm_mgmt_util {CMU_CONFIG_PATH} <<<'loginHSM CU example_user wrong-1'"
    ));

    let mut true_facts = Vec::new();
    for (true_fact, false_fact) in [
        ("state ACTIVE", "state INITIALIZED"),
        ("cluster-state is ACTIVE", "not state ACTIVE"),
        ("user admin", "user nobody on any"),
        ("user Example_User on any", "user example_user on all"),
        (
            "user example_user type crypto-user on 10.0.2.9",
            "user example_user type CO on 10.0.2.9",
        ),
        ("user admin type admin", "user admin type CU"),
        ("not user nobody", "not user example_user"),
        (
            "no-other-users admin example_officer example_user",
            "no-other-users admin",
        ),
        ("officers 2", "officers 3"),
        (
            "password admin is co12345",
            "password example_officer is password1",
        ),
        ("not user nobody on all", "not user example_user on all"),
        ("not locked ADMIN", "not locked amdin on any"),
        (
            "servers-agree ids name admin",
            "servers-agree passwords name exampel_user",
        ),
        ("not locked admin", "locked admin on any"),
        (
            "failures example_user least 1 on 10.0.2.9",
            "failures example_user least 2 on any",
        ),
        ("servers-agree passwords name admin", "servers-agree users"),
        (
            "not key-registered admin for quorum",
            "key-registered admin for login",
        ),
        ("m-value 3 is 1", "m-value 3 is 2"),
        ("enough-approvers", "not enough-approvers"),
        ("not officer-logged-in", "officer-logged-in on any"),
        ("not production-ready", "production-ready"),
        ("hsms 2+", "hsms 1"),
        ("zones 2+", "zones 4+"),
        ("clusters 1", "clusters 0"),
        ("not cluster-deleted", "cluster-deleted"),
        ("not ingress 0.0.0.0/0", "ingress 10.0.0.0/16"),
        ("no-ingress 0.0.0.0/0", "not no-ingress 10.0.0.0/16"),
        ("group-attached", "group-attached sg-typo"),
        ("retention 90", "retention 91+"),
        ("backups 0 state deleted", "backups 1+ state protected"),
        ("not key-store payments", "key-store payments"),
        ("healthy", "not healthy"),
        ("configured", "not configured"),
        ("cli-configured", "not cli-configured"),
        ("certificate-right", "not certificate-right"),
        ("all-simulated", "not all-simulated"),
    ] {
        let result = run_dojo(&native, &["check", "w.json", true_fact, false_fact]);
        let failures: Vec<_> = result
            .stdout
            .lines()
            .map(|line| line.split(" (").next().unwrap())
            .collect();
        assert_eq!(
            failures,
            [format!("check failed: {false_fact}")],
            "{}",
            result.stderr
        );
        assert_status(&result, 1);
        let is_unknown_name = result.stdout.contains(" named ") || result.stdout.contains(" ID ");
        assert!(
            is_unknown_name || result.stderr.contains("Found "),
            "{false_fact}"
        );
        true_facts.push(true_fact);
    }

    let all_true = run_dojo(&native, &[&["check", "w.json"], &true_facts[..]].concat());
    assert_eq!(all_true.stdout, "");
    assert_eq!(all_true.stderr, "");
    assert_status(&all_true, 0);

    // The table above must cover every fact listed in `hsm-dojo help check`.
    let help = native.bash_ok("hsm-dojo help check");
    let usage_lines = help
        .lines()
        .skip_while(|line| !line.starts_with("  state "))
        .take_while(|line| !line.is_empty());
    for name in usage_lines.filter_map(|line| line.strip_prefix("  ")?.split(' ').next()) {
        assert!(
            true_facts
                .iter()
                .any(|fact| fact.trim_start_matches("not ").starts_with(name)),
            "no test case covers {name}"
        );
    }
}

#[test]
fn names_the_hsms_on_which_a_fact_is_false() {
    let native = NativeEnv::installed("--preset out-of-sync");
    let partly_true = native.bash("hsm-dojo check w.json 'user example_user'");
    assert_eq!(
        partly_true.stdout,
        "check failed: user example_user (fails on 10.0.3.11)\n"
    );
}

#[test]
fn user_check_fails_after_rejected_creation() {
    let native = NativeEnv::installed("--preset single");
    let result = native.bash(
        "hsm-dojo fault w.json 10.0.2.9 'fails createUser alice 1 max-users'
        CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345 cloudhsm-cli user create --username alice \
            --role crypto-user --password Kiyomizu8 >/dev/null
        hsm-dojo check w.json 'user alice on all'",
    );
    assert_eq!(result.stdout, "check failed: user alice on all\n");
    assert_status(&result, 1);
}

#[test]
fn malformed_fact_is_a_usage_error() {
    let native = NativeEnv::installed("--preset single");
    for (facts, message) in [
        ("", "missing a condition"),
        ("''", "the condition is empty"),
        ("not", "the condition is empty"),
        ("user admin", "requires the \"name\" field"),
        ("'not usr admin'", "Did you mean user?"),
        ("'not state active'", "Did you mean ACTIVE?"),
        ("'not user admin on 10.9.9.9'", "there's no HSM at 10.9.9.9"),
        ("'not user admin type officer'", "unknown type"),
        ("'not user admin,bob'", "isn't a valid username"),
        ("'no-other-users admin on all'", "isn't a valid username"),
        ("'not user admin on'", "expected 'user NAME"),
        ("'not m-value 7 is 2'", "unknown service"),
        ("'not logged-in'", "unknown condition"),
        ("'not key label=card data'", "a second pair of quotes"),
        ("'not key label=a,b'", "put quotes around it"),
        ("'not key label=\"card data'", "a closing quote is missing"),
        ("'not key label=\"card data\"x'", "must be followed by"),
        ("'officers many'", "a number greater than 0"),
    ] {
        let result = native.bash(&format!("hsm-dojo check w.json {facts}"));
        assert_eq!(result.status, Some(2), "{facts}: {}", result.stderr);
        assert!(
            result.stderr.contains(message),
            "{facts}: {}",
            result.stderr
        );
    }
}

const ALICE: [(&str, &str); 2] = [
    ("CLOUDHSM_ROLE", "crypto-user"),
    ("CLOUDHSM_PIN", "alice:password1"),
];
const ADMIN: [(&str, &str); 2] = [
    ("CLOUDHSM_ROLE", "admin"),
    ("CLOUDHSM_PIN", "admin:co12345"),
];

/// Runs a CloudHSM CLI command that must succeed, with the `login` environment variables set.
fn run_cli(native: &NativeEnv, login: [(&str, &str); 2], args: &[&str]) {
    let mut command = native.command(native.path("bin/cloudhsm-cli"), args);
    command.envs(login);
    let result = run(command, "");
    assert_eq!(
        result.status,
        Some(0),
        "{args:?}: {}{}",
        result.stdout,
        result.stderr
    );
}

fn generate_key(native: &NativeEnv, label: &str) {
    run_cli(
        native,
        ALICE,
        &[
            "key",
            "generate-symmetric",
            "aes",
            "--label",
            label,
            "--key-length-bytes",
            "32",
        ],
    );
}

#[track_caller]
fn assert_fact(native: &NativeEnv, fact: &str, expected: bool) {
    let expected_status = if expected { 0 } else { 1 };
    let result = run_dojo(native, &["check", "w.json", fact]);
    assert_eq!(
        result.status,
        Some(expected_status),
        "{fact}: {}{}",
        result.stdout,
        result.stderr
    );
}

#[test]
fn quoting_supports_any_key_label() {
    let native = NativeEnv::installed("--preset active-cluster");
    for label in [
        "card data",
        " a  b ",
        "a,count=2",
        "a=b on all",
        r#"it's "x" \"#,
        "clé\u{3000}鍵",
        "a\tb\nc",
        "plain",
    ] {
        let fact = format!(
            "key label=\"{}\",owner=alice on all",
            label.replace('\\', r"\\").replace('"', "\\\"")
        );
        assert_fact(&native, &fact, false);
        generate_key(&native, label);
        assert_fact(&native, &fact, true);
        assert_fact(&native, &format!("not {fact}"), false);
    }

    assert_fact(&native, "key label='card data'", true);
    assert_fact(&native, "key label='card data',count=2", false);
    assert_fact(&native, "key label='card  data'", false);
}

#[test]
fn quotes_in_a_key_label_match_literally() {
    let native = NativeEnv::installed("--preset active-cluster");
    for label in [r#""x""#, "'open", "bob's"] {
        generate_key(&native, label);
        assert_fact(&native, &format!("key label={label}"), true);
    }

    generate_key(&native, "x");
    generate_key(&native, "x");
    assert_fact(&native, r#"key label="x",count=2"#, false);
    assert_fact(&native, "key label='x',count=2", true);
}

#[test]
fn quoting_supports_any_password_and_username() {
    let native = NativeEnv::installed("--preset single");
    for (name, password) in [("on", "one,two=3"), ("bob", r#""in-quotes""#)] {
        run_cli(
            &native,
            ADMIN,
            &[
                "user",
                "create",
                "--username",
                name,
                "--role",
                "crypto-user",
                "--password",
                password,
            ],
        );
    }

    assert_fact(&native, "user 'on' on all", true);
    assert_fact(&native, "password 'on' is 'one,two=3'", true);
    assert_fact(&native, "password 'on' is 'one,two'", false);
    assert_fact(&native, r#"password bob is "in-quotes""#, true);
    assert_fact(&native, "password bob is in-quotes", false);
    assert_fact(&native, "password admin is 'co12345'", false);
}

#[test]
fn failure_says_what_was_found() {
    let native = NativeEnv::installed("--preset keys");
    for (condition, found) in [
        ("state INITIALIZED", "the state ACTIVE"),
        ("hsms 3", "2 active HSMs (us-west-2a, us-west-2b)"),
        (
            "user alice type admin",
            "alice with the type CU on every HSM",
        ),
        ("not user alice on 10.0.2.10", "CU on 10.0.2.10."),
        ("password alice is wrong", "a different password"),
        (
            "key label=webhook,quorum=5",
            "1 key with label=webhook but not quorum=5",
        ),
        ("retention 7", "90 days"),
        ("ingress 10.0.0.0/16", "tcp 2223-2225 from sg-"),
        ("production-ready", "second-admin"),
    ] {
        let result = run_dojo(&native, &["check", "w.json", condition]);
        assert!(
            result.stderr.contains(found),
            "{condition}: {}",
            result.stderr
        );
    }
}

#[test]
fn name_that_never_existed_fails_with_or_without_not() {
    let native = NativeEnv::installed("--preset keys");
    for (condition, name) in [
        ("hsms 0 zone ", "us-wset-2a"),
        ("hsms 0 zone ", "us-west-2z"),
        ("backups 0 region ", "us-esat-1"),
        ("backups 0 id ", "backup-aaaaaaaaaaa"),
        ("cluster-deleted ", "cluster-aaaaaaaaaaa"),
        ("ingress 0.0.0.0/0 group ", "sg-deadbeef"),
        ("no-ingress ", "sg-deadbeef"),
        ("group-attached ", "sg-deadbeef"),
        ("key unshared=", "bbo"),
        ("key label=webhook,owner=", "alcie"),
    ] {
        for prefix in ["", "not "] {
            let result = run_dojo(
                &native,
                &["check", "w.json", &format!("{prefix}{condition}{name}")],
            );
            assert_status(&result, 1);
            assert!(
                result.stdout.ends_with(&format!(" {name})\n")),
                "{}",
                result.stdout
            );
        }
    }

    let empty = NativeEnv::installed("--preset empty-account");
    assert_status(
        &run_dojo(&empty, &["check", "w.json", "servers-agree users"]),
        1,
    );
}

#[test]
fn deleted_and_empty_things_can_still_be_named() {
    NativeEnv::installed("--preset keys").bash_ok(
        r#"set -e
        export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345
        aws() { hsm-dojo aws --state w.json "$@" --output text; }
        cloudhsm-cli user create --username intern --role crypto-user --password Kiyomizu8
        cloudhsm-cli user delete --username intern --role crypto-user
        if hsm-dojo check w.json 'key unshared=intren'; then exit 1; fi

        vpc=$(aws ec2 create-vpc --cidr-block 10.5.0.0/16 --query Vpc.VpcId)
        group=$(aws ec2 describe-security-groups --filters Name=vpc-id,Values=$vpc \
            --query 'SecurityGroups[0].GroupId')
        aws ec2 delete-vpc --vpc-id $vpc
        cluster=$(aws cloudhsmv2 describe-clusters --query 'Clusters[0].ClusterId')
        aws cloudhsmv2 create-hsm --cluster-id $cluster --availability-zone us-west-2a
        echo 'sleep 900' | hsm-dojo --state w.json
        backup=$(aws cloudhsmv2 describe-backups --query 'Backups[0].BackupId')
        aws cloudhsmv2 delete-backup --backup-id $backup
        echo 'for day in {1..8}; do sleep 86400; done' | hsm-dojo --state w.json
        aws cloudhsmv2 describe-backups

        hsm-dojo check w.json 'key unshared=intern' "no-ingress $group" "not group-attached $group" \
            "backups 0 id $backup state deleted" 'backups 0 region eu-west-1' \
            'hsms 0 zone us-west-2d' 'hsms 0 zone us-east-1f'"#,
    );
}
