//! Tests `aws logs`, which reads the HSMs' audit logs.

use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::support::{assert_contains, aws_shell::Shell, native::NativeEnv};

const GROUP: &str =
    "g=$(aws logs describe-log-groups --query 'logGroups[0].logGroupName' --output text)";
const DELETE_HSM: &str = "aws cloudhsmv2 delete-hsm --cluster-id ${g##*/} --eni-ip 10.0.1.10";
/// An installation has no `aws` by default, so a script would otherwise find the real one.
const SIMULATED_AWS: &str = r#"aws() { hsm-dojo aws "$@"; }; export HSM_DOJO_STATE=$PWD/w.json"#;
const AS_ADMIN: &str = "CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345";

fn after_deleting_bob() -> Shell {
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    shell.ok(GROUP);
    shell.ok(&format!(
        "{AS_ADMIN} /opt/cloudhsm/bin/cloudhsm-cli user delete --username bob --role crypto-user"
    ));
    shell
}

#[test]
fn filters_include_the_streams_of_deleted_hsms() {
    let mut shell = after_deleting_bob();
    shell.ok(DELETE_HSM);
    for (options, count) in [
        ("CN_DELETE_USER --page-size 1", "2"),
        ("CN_DELETE_USER --end-time 1", "0"),
        ("CN_DELETE_USER --log-stream-name-prefix x", "0"),
        ("cn_delete_user", "0"),
        ("'CN_DELETE_USER -bob'", "0"),
        ("'?nothing ?\"USER (0xa1)\"'", "2"),
    ] {
        let search = "aws logs filter-log-events --log-group-name $g --query 'length(events)'";
        let output = shell.ok(&format!("{search} --filter-pattern {options}"));
        assert_eq!(output.trim(), count, "{options}");
    }
    let list = "aws logs describe-log-streams --log-group-name $g --query 'length(logStreams)'";
    assert_eq!(shell.ok(list).trim(), "2");
}

#[test]
fn tail_starts_ten_minutes_ago_by_default() {
    let mut shell = after_deleting_bob();
    assert_contains(&shell.ok("aws logs tail $g"), "000+00:00 hsm-");
    shell.ok("sleep 700");
    assert_eq!(shell.ok("aws logs tail $g").trim(), "");
    for since in ["1h", "2026-09-14T00:00:00Z"] {
        assert_contains(
            &shell.ok(&format!("aws logs tail $g --since {since}")),
            "CN_DELETE_USER",
        );
    }
}

#[test]
fn errors_are_distinct_from_what_is_not_simulated() {
    let mut shell = after_deleting_bob();
    for (arguments, expected) in [
        ("", 252),
        ("$g --format long", 252),
        ("missing", 254),
        ("$g --region us-east-1", 254),
        ("$g --follow", 127),
        ("$g --since yesterday", 127),
        ("$g --filter-pattern %a%", 127),
        ("$g --filter-pattern '?a b'", 127),
        ("$g --filter-pattern '[a, b]'", 127),
    ] {
        let (output, status) = shell.run_with_status(&format!("aws logs tail {arguments}"));
        assert_eq!(status, expected, "{arguments}: {output}");
    }
}

#[test]
fn state_file_gives_every_record_or_a_notice() {
    let native = NativeEnv::installed("--preset active-cluster");
    let search = "aws logs tail $g --since 1d --filter-pattern CN_DELETE_USER 2>&1";
    let output = native.bash_ok(&format!(
        "{SIMULATED_AWS}; {GROUP}
         {AS_ADMIN} cloudhsm-cli user delete --username bob --role crypto-user
         for i in $(seq 70); do echo login --username admin --role admin --password co12345
         echo logout; done | cloudhsm-cli interactive >/dev/null; {search}"
    ));
    assert_eq!(output.matches("CN_DELETE_USER").count(), 2);
    assert!(!output.contains("incomplete"));
    let output = native.bash_ok(&format!(
        "{SIMULATED_AWS}; {GROUP}; {DELETE_HSM}; {search} || true"
    ));
    assert_contains(&output, "might be incomplete");
}
