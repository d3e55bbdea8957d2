//! Scripts of `examples/scripts` in a pipeline, each with a twin that has one slip that people make. The script
//! passes, and the twin fails: by its own exit status, or by the check that follows it.

use std::fs;

use crate::{native::own_ca::with_certificates, support::real_programs};

/// The variables of all scripts. `aws` is named by its path for Python, whose version managers change `PATH`.
const VARIABLES: &str = "export AWS=$PWD/bin/aws CMU=$PWD/bin/cloudhsm_mgmt_util CLI=$PWD/bin/cloudhsm-cli \
    CONFIGURE_CLI=$PWD/bin/configure-cli CONFIGURE=$PWD/bin/configure CLOUDHSM_ETC=$PWD/etc POLL=0 CA_PASSPHRASE=Ginkakuji9 \
    CO_PASSWORD=co12345 ADMIN_PASSWORD=Kiyomizu7 \
    SECOND_PASSWORD=Kiyomizu8 USER_PASSWORD=password1 NEW_PASSWORD=password2 PASSWORD=password1 \
    OFFICERS=officer1:password1,officer2:password2 ADMINS=officer1:password1,officer2:password2
    printf 'name,role,password\\r\\nalice,crypto-user,password1\\r\\nbob,admin,password2' >users.csv";

/// Runs a script and its twin, each in a new world of these options. `call` has `$RUN` in place of the script.
/// Returns what the twin has printed on standard error.
#[track_caller]
fn pair(
    name: &str,
    options: &str,
    call: &str,
    facts: &str,
    (right, wrong): (&str, &str),
) -> String {
    let (program, need) = match name.rsplit('.').next() {
        Some("expect") => ("expect -nN -f", "expect"),
        Some("py") => ("python3", "pexpect"),
        _ => ("bash", "jq"),
    };
    real_programs::need(need);
    let script = fs::read_to_string(format!(
        "{}/examples/scripts/{name}",
        env!("CARGO_MANIFEST_DIR")
    ))
    .unwrap();
    assert!(script.contains(right), "{name} lacks {right}");
    let [_, words] = [
        (script.clone(), true),
        (script.replacen(right, wrong, 1), false),
    ]
    .map(|(text, passes)| {
        let native = with_certificates();
        native.put("script", text);
        native.ok(&format!(
            "hsm-dojo init w.json {options}; hsm-dojo install bin --state w.json --strict --aws"
        ));
        let run = native.bash(&format!(
            "set -e; {VARIABLES}; RUN='{program} script'; {call}; hsm-dojo check w.json {facts}"
        ));
        assert_eq!(
            run.status == Some(0),
            passes,
            "{name}, right: {passes}\n{}{}",
            run.out,
            run.words
        );
        let is_broken = [
            "SyntaxError",
            "NameError",
            "syntax error",
            "command not found",
        ]
        .iter()
        .any(|words| run.words.contains(words));
        assert!(
            !is_broken,
            "{name} fails for the wrong reason: {}",
            run.words
        );
        run.words
    });
    words
}

const NEW: &str = "--preset new-client --trust-anchor ours.crt";
const THREE: &str = "--preset three-hsms";

#[test]
fn a_new_client_needs_each_of_its_steps() {
    let call = "$RUN ours.crt 10.0.1.12";
    for slip in [
        ("cp \"$certificate\"", "true \"$certificate\""),
        ("cp \"$certificate\"", "cp theirs.crt"),
        ("-a \"$address\" ", ""),
    ] {
        pair(
            "cli-new-client.sh",
            NEW,
            call,
            "'state ACTIVE' 'password admin is Kiyomizu7'",
            slip,
        );
    }
}

#[test]
fn a_play_may_run_twice() {
    let call = "export ADMIN_PASSWORD=co12345; $RUN example_user; $RUN example_user | grep -x 'changed: 0'";
    let slip = (" and .\"cluster-coverage\" == \"full\"", "");
    pair(
        "cli-play.sh",
        "--preset out-of-sync",
        call,
        "'user example_user on all'",
        slip,
    );
    let call = "$RUN alice; $RUN alice | grep -x 'changed: 0'";
    pair(
        "cli-play.sh",
        "",
        call,
        "'state ACTIVE' 'user alice'",
        ("\"unactivated-admin\"", "\"admin\""),
    );
}

#[test]
fn a_list_of_users_may_end_without_a_line_break() {
    let facts = "'user alice type crypto-user' 'password alice is password1' 'user bob type admin'";
    for slip in [(" || [ -n \"$name\" ]", ""), ("tr -d '\\r'", "cat")] {
        pair(
            "cli-users-csv.sh",
            THREE,
            "ADMIN_PASSWORD=co12345 $RUN users.csv",
            facts,
            slip,
        );
    }
}

#[test]
fn here_documents_answer_each_question() {
    let facts = "'state ACTIVE' 'officers 2'";
    pair(
        "activate.sh",
        "",
        "$RUN",
        facts,
        ("admin $CO_PASSWORD\ny\n", "admin $CO_PASSWORD\n"),
    );
    pair(
        "create-users.sh",
        THREE,
        "$RUN alice",
        "'user alice on all'",
        ("$USER_PASSWORD\ny\"", "$USER_PASSWORD\""),
    );
}

#[test]
fn single_commands_need_their_login() {
    pair(
        "cli-activate.sh",
        "",
        "$RUN alice",
        "'user alice'",
        ("export CLOUDHSM_ROLE", "CLOUDHSM_ROLE"),
    );
}

#[test]
fn expect_sends_the_right_lines() {
    pair(
        "users.expect",
        THREE,
        "$RUN alice",
        "'user alice type CU on all'",
        (r#"send -- "y\r""#, r#"send -- "n\r""#),
    );
    let call = "CO_PASSWORD=co12345 USER_PASSWORD=password1 TRIES=5 $RUN example_user";
    let one = "hsm-dojo fault w.json 10.0.3.11 remove; configure -a 10.0.2.9";
    let facts = "'password example_user is password2 on 10.0.2.9'";
    pair(
        "lockout.expect",
        "--preset out-of-sync",
        &format!("{one}; {call}"),
        facts,
        ("changePswd CU", "changePswd CO"),
    );
}

#[test]
fn pexpect_sends_the_right_lines() {
    pair(
        "cli-activate.py",
        "",
        "$RUN",
        "'officers 2'",
        ("--role admin", "--role crypto-user"),
    );
    let facts = "'servers-agree users'";
    pair(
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
    pair(
        "rotate.py",
        "--preset out-of-sync",
        call,
        "'password example_user is password2'",
        ("changePswd CU", "changePswd CO"),
    );
}

const EMPTY: &str = "--preset empty-account";
const BUILT: &str = "'state ACTIVE' 'user alice type crypto-user on all'";

/// Runs a script of the road, and a twin that must fail with these words.
#[track_caller]
fn road(name: &str, options: &str, call: &str, slip: (&str, &str), words: &str) {
    let said = pair(name, options, call, BUILT, slip);
    assert!(said.contains(words), "{name}: {said}");
}

#[test]
fn the_road_of_the_guide_needs_the_csr_and_the_security_group() {
    let early = ("wait_for 'Clusters[].Hsms[].State' ACTIVE", "");
    road(
        "cli-road.sh",
        EMPTY,
        "$RUN alice",
        early,
        "Expecting: CERTIFICATE REQUEST",
    );
    let closed = (" \"$(ask 'Clusters[0].SecurityGroup')\"", "");
    road(
        "cli-road.sh",
        EMPTY,
        "$RUN alice",
        closed,
        "Failed to initialize hsm1 context",
    );
}

#[test]
fn a_second_hsm_comes_after_the_activation() {
    let call = "$RUN alice subnet-fd54af9b subnet-49a1bc00; test $(hsm-dojo aws --state w.json cloudhsmv2 \
        describe-clusters --query 'length(Clusters[0].Hsms)') = 2";
    let early = ("ask .Certificates", "add_hsm us-west-2b; ask .Certificates");
    road(
        "cli-road-jq.sh",
        EMPTY,
        call,
        early,
        "already contains an HSM but has not yet been fully activated",
    );
}

#[test]
fn a_road_that_stops_goes_on_and_needs_both_certificates() {
    let call = "set -- alice subnet-6f950334 us-west-2c; if ROUNDS=6 $RUN $@; then false; fi; $RUN $@; $RUN $@";
    let same = (
        "--signed-cert file://cluster.crt",
        "--signed-cert file://ca.crt",
    );
    road(
        "cli-road-resume.sh",
        EMPTY,
        call,
        same,
        "does not match the cluster's certificate signing request",
    );
}

#[test]
fn the_road_with_cmu_needs_its_zone() {
    let call = "$RUN alice subnet-fd54af9b us-west-2a";
    let region = (
        "--availability-zone \"$zone\"",
        "--availability-zone us-west-2",
    );
    road(
        "road.sh",
        "--preset empty-account-2023",
        call,
        region,
        "at 'availabilityZone' failed to satisfy constraint",
    );
}

#[test]
fn the_road_in_python_needs_a_mode() {
    road(
        "cli-road.py",
        EMPTY,
        "$RUN alice",
        (" --mode FIPS", ""),
        "Mode is a required argument for this hsm type.",
    );
}
