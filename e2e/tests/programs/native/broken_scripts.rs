//! Checks that the simulator catches common mistakes in automation scripts.
//!
//! Each test runs a script from `examples/scripts` twice: as written, and with one mistake
//! introduced. The original must pass. The broken copy must either fail by itself or fail the
//! `hsm-dojo check` that follows it.

use std::fs;

use dojo_e2e::real_programs;

use super::custom_ca::with_certificates;
use crate::support::root;

/// Shell commands that set every script's variables and create `users.csv`. `AWS` is an absolute
/// path because a Python version manager can reorder `PATH` and put the real `aws` first.
const SETUP: &str = "export AWS=$PWD/bin/aws CMU=$PWD/bin/cloudhsm_mgmt_util \
    CLI=$PWD/bin/cloudhsm-cli CONFIGURE_CLI=$PWD/bin/configure-cli CONFIGURE=$PWD/bin/configure \
    CLOUDHSM_ETC=$PWD/etc POLL=0 CA_PASSPHRASE=Ginkakuji9 CO_PASSWORD=co12345 \
    ADMIN_PASSWORD=Kiyomizu7 SECOND_PASSWORD=Kiyomizu8 USER_PASSWORD=password1 \
    NEW_PASSWORD=password2 PASSWORD=password1 \
    OFFICERS=officer1:password1,officer2:password2 ADMINS=officer1:password1,officer2:password2
    printf 'name,role,password\\r\\nalice,crypto-user,password1\\r\\nbob,admin,password2' \
    >users.csv";

/// Bash and Python error messages that mean a script failed for an unintended reason.
const INTERPRETER_ERRORS: [&str; 4] = [
    "SyntaxError",
    "NameError",
    "syntax error",
    "command not found",
];

/// Asserts that the script `name` passes as written but fails once the first occurrence of
/// `original` is changed to `replacement`. Returns the broken script's standard error.
///
/// Each run creates a state file with `hsm-dojo init <options>`, executes the shell command `call`,
/// and checks the `hsm-dojo check` conditions in `facts`. Within `call`, `$RUN` expands to the
/// command that runs the script.
#[track_caller]
fn assert_catches_mistake(
    name: &str,
    options: &str,
    call: &str,
    facts: &str,
    (original, replacement): (&str, &str),
) -> String {
    let (program, dependency) = match name.rsplit('.').next() {
        Some("expect") => ("expect -nN -f", "expect"),
        Some("py") => ("python3", "pexpect"),
        _ => ("bash", "jq"),
    };
    real_programs::require(dependency);

    let path = format!("{}/examples/scripts/{name}", root().display());
    let script = fs::read_to_string(path).unwrap();
    assert!(
        script.contains(original),
        "{name} doesn't contain {original}"
    );

    let run_script = |text: &str, should_pass: bool| {
        let native = with_certificates();
        native.write_file("script", text);
        native.bash_ok(&format!(
            "hsm-dojo init w.json {options}; hsm-dojo install bin --state w.json --strict --aws"
        ));

        let result = native.bash(&format!(
            "set -e; {SETUP}; RUN='{program} script'; {call}; hsm-dojo check w.json {facts}"
        ));
        let passed = result.status == Some(0);
        assert_eq!(
            passed, should_pass,
            "{name}:\n{}{}",
            result.stdout, result.stderr
        );
        for error in INTERPRETER_ERRORS {
            assert!(
                !result.stderr.contains(error),
                "{name} failed for the wrong reason: {}",
                result.stderr
            );
        }
        result.stderr
    };
    run_script(&script, true);
    run_script(&script.replacen(original, replacement, 1), false)
}

const NEW_CLIENT: &str = "--preset new-client --trust-anchor ours.crt";
const THREE_HSMS: &str = "--preset three-hsms";

#[test]
fn new_client_needs_every_setup_step() {
    let call = "$RUN ours.crt 10.0.1.12";
    for mistake in [
        ("cp \"$certificate\"", "true \"$certificate\""),
        ("cp \"$certificate\"", "cp theirs.crt"),
        ("-a \"$address\" ", ""),
    ] {
        assert_catches_mistake(
            "cli-new-client.sh",
            NEW_CLIENT,
            call,
            "'state ACTIVE' 'password admin is Kiyomizu7'",
            mistake,
        );
    }
}

#[test]
fn playbook_is_idempotent() {
    let call = "export ADMIN_PASSWORD=co12345; $RUN example_user; $RUN example_user | \
                grep -x 'changed: 0'";
    let mistake = (" and .\"cluster-coverage\" == \"full\"", "");
    assert_catches_mistake(
        "cli-play.sh",
        "--preset out-of-sync",
        call,
        "'user example_user on all'",
        mistake,
    );

    let call = "$RUN alice; $RUN alice | grep -x 'changed: 0'";
    assert_catches_mistake(
        "cli-play.sh",
        "",
        call,
        "'state ACTIVE' 'user alice'",
        ("\"unactivated-admin\"", "\"admin\""),
    );
}

#[test]
fn csv_import_must_handle_line_endings() {
    let facts = "'user alice type crypto-user' 'password alice is password1' 'user bob type admin'";
    for mistake in [(" || [ -n \"$name\" ]", ""), ("tr -d '\\r'", "cat")] {
        assert_catches_mistake(
            "cli-users-csv.sh",
            THREE_HSMS,
            "ADMIN_PASSWORD=co12345 $RUN users.csv",
            facts,
            mistake,
        );
    }
}

#[test]
fn here_documents_must_answer_every_prompt() {
    let facts = "'state ACTIVE' 'officers 2'";
    assert_catches_mistake(
        "activate.sh",
        "",
        "$RUN",
        facts,
        ("admin $CO_PASSWORD\ny\n", "admin $CO_PASSWORD\n"),
    );

    assert_catches_mistake(
        "create-users.sh",
        THREE_HSMS,
        "$RUN alice",
        "'user alice on all'",
        ("$USER_PASSWORD\ny\"", "$USER_PASSWORD\""),
    );
}

#[test]
fn single_commands_need_exported_login_variables() {
    assert_catches_mistake(
        "cli-activate.sh",
        "",
        "$RUN alice",
        "'user alice'",
        ("export CLOUDHSM_ROLE", "CLOUDHSM_ROLE"),
    );
}

#[test]
fn expect_scripts_must_send_the_right_lines() {
    assert_catches_mistake(
        "users.expect",
        THREE_HSMS,
        "$RUN alice",
        "'user alice type CU on all'",
        (r#"send -- "y\r""#, r#"send -- "n\r""#),
    );

    let call = "CO_PASSWORD=co12345 USER_PASSWORD=password1 TRIES=5 $RUN example_user";
    let keep_one_hsm = "hsm-dojo fault w.json 10.0.3.11 remove; configure -a 10.0.2.9";
    let facts = "'password example_user is password2 on 10.0.2.9'";
    assert_catches_mistake(
        "lockout.expect",
        "--preset out-of-sync",
        &format!("{keep_one_hsm}; {call}"),
        facts,
        ("changePswd CU", "changePswd CO"),
    );
}

#[test]
fn pexpect_scripts_must_send_the_right_lines() {
    assert_catches_mistake(
        "cli-activate.py",
        "",
        "$RUN",
        "'officers 2'",
        ("--role admin", "--role crypto-user"),
    );

    let facts = "'servers-agree users'";
    assert_catches_mistake(
        "repair.py",
        "--preset out-of-sync",
        "$RUN",
        facts,
        (
            "syncUser {user} {destination}",
            "syncUser {destination} {user}",
        ),
    );

    let call =
        "hsm-dojo fault w.json 10.0.3.11 remove; configure --cmu 10.0.2.9; $RUN example_user";
    assert_catches_mistake(
        "rotate.py",
        "--preset out-of-sync",
        call,
        "'password example_user is password2'",
        ("changePswd CU", "changePswd CO"),
    );
}

const EMPTY_ACCOUNT: &str = "--preset empty-account";
/// The `hsm-dojo check` conditions that must be true once cluster setup is complete.
const CLUSTER_READY: &str = "'state ACTIVE' 'user alice type crypto-user on all'";

/// Runs [`assert_catches_mistake`] on a script that sets up a cluster from scratch. Also asserts
/// that the broken copy prints `message`.
#[track_caller]
fn assert_catches_setup_mistake(
    name: &str,
    options: &str,
    call: &str,
    mistake: (&str, &str),
    message: &str,
) {
    let stderr = assert_catches_mistake(name, options, call, CLUSTER_READY, mistake);
    assert!(stderr.contains(message), "{name}: {stderr}");
}

#[test]
fn cluster_setup_needs_the_csr_and_the_security_group() {
    let no_wait = ("wait_for 'Clusters[].Hsms[].State' ACTIVE", "");
    assert_catches_setup_mistake(
        "cli-road.sh",
        EMPTY_ACCOUNT,
        "$RUN alice",
        no_wait,
        "Expecting: CERTIFICATE REQUEST",
    );

    let no_security_group = (" \"$(ask 'Clusters[0].SecurityGroup')\"", "");
    assert_catches_setup_mistake(
        "cli-road.sh",
        EMPTY_ACCOUNT,
        "$RUN alice",
        no_security_group,
        "Failed to initialize hsm1 context",
    );
}

#[test]
fn second_hsm_requires_an_activated_cluster() {
    let call = "$RUN alice subnet-fd54af9b subnet-49a1bc00; \
                test $(hsm-dojo aws --state w.json cloudhsmv2 describe-clusters \
                --query 'length(Clusters[0].Hsms)') = 2";
    let add_hsm_early = ("ask .Certificates", "add_hsm us-west-2b; ask .Certificates");
    let no_wait = ("wait_until '.State == \"ACTIVE\"'", "");
    for mistake in [add_hsm_early, no_wait] {
        assert_catches_setup_mistake(
            "cli-road-jq.sh",
            EMPTY_ACCOUNT,
            call,
            mistake,
            "already contains an HSM but has not yet been fully activated",
        );
    }
}

#[test]
fn resumable_setup_needs_both_certificates() {
    let call = "set -- alice subnet-6f950334 us-west-2c; if ROUNDS=6 $RUN $@; then false; fi; \
                $RUN $@; $RUN $@";
    let same_certificate_twice = (
        "--signed-cert file://cluster.crt",
        "--signed-cert file://ca.crt",
    );
    assert_catches_setup_mistake(
        "cli-road-resume.sh",
        EMPTY_ACCOUNT,
        call,
        same_certificate_twice,
        "does not match the cluster's certificate signing request",
    );
}

#[test]
fn cmu_setup_needs_an_availability_zone() {
    let call = "$RUN alice subnet-fd54af9b us-west-2a";
    let region_as_zone = (
        "--availability-zone \"$zone\"",
        "--availability-zone us-west-2",
    );
    assert_catches_setup_mistake(
        "road.sh",
        "--preset empty-account-2023",
        call,
        region_as_zone,
        "at 'availabilityZone' failed to satisfy constraint",
    );
}

#[test]
fn python_setup_needs_a_cluster_mode() {
    assert_catches_setup_mistake(
        "cli-road.py",
        EMPTY_ACCOUNT,
        "$RUN alice",
        (" --mode FIPS", ""),
        "Mode is a required argument for this hsm type.",
    );
}
