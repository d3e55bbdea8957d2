//! Tests `hsm-dojo run`: its lab, its exit status, and its isolation from real accounts.

use std::{
    fs,
    os::{fd::OwnedFd, unix::net::UnixStream},
    path::Path,
};

use rustix::{
    fs::{Access, access},
    process::{Pid, Signal, kill_process},
};
use serde_json::json;

use super::{
    helpers::assert_status,
    stub_aws::{Computer, EMULATOR, REAL},
};
use crate::support::{
    assert_contains, assert_not_contains, http,
    native::{PipedProcess, RunOutput},
};

/// Runs `script` in a lab. `prefix` is the command line up to `--`.
fn run_script(computer: &Computer, prefix: &str, script: &str) -> RunOutput {
    computer.0.write_file("script", script);
    computer.bash(&format!("{prefix} -- bash -e script"))
}

#[track_caller]
fn output_of(computer: &Computer, prefix: &str, script: &str) -> String {
    let result = run_script(computer, prefix, script);
    assert_status(&result, 0);
    result.stdout
}

#[test]
fn ordinary_mistakes_reach_neither_the_real_aws_nor_its_credentials() {
    let computer = Computer::new();
    computer.0.write_file(
        "startup",
        format!("export AWS_ACCESS_KEY_ID={REAL} PATH=$HOME/path:$PATH"),
    );
    let result = run_script(
        &computer,
        &format!(
            r#"aws() {{ path/aws {REAL}; }}; export -f aws
            BASH_ENV=$PWD/startup ENV=startup ZDOTDIR=/{REAL} TF_AWS_WEB_IDENTITY_TOKEN={REAL} \
            JAVA_TOOL_OPTIONS='-Xmx1g -Daws.accessKeyId={REAL} "-Daws.profile=my {REAL}"' \
            MAVEN_OPTS='-Daws.secretAccessKey="a {REAL}" -Dlaws.path=kept' hsm-dojo run"#
        ),
        r#"delete='cloudhsmv2 delete-cluster --cluster-id cluster-abcdefghijk'
        for aws in aws 'sudo aws' 'sudo -E aws' 'sudo -iu root aws' 'sudo PATH=path aws' \
            "env -i PATH=$PATH aws" 'aws --profile prod' 'aws --region eu-west-1' \
            'env -u AWS_ENDPOINT_URL -u AWS_ENDPOINT_URL_CLOUDHSM_V2 aws' \
            'aws --endpoint-url http://127.0.0.1:9' 'hsm-dojo run -- aws'
        do
            $aws $delete 2>&1 || true
            $aws s3 rm s3://backups --recursive || true
        done
        env; sudo env; sudo -E env
        cat "$AWS_CONFIG_FILE" "$AWS_SHARED_CREDENTIALS_FILE" || true"#,
    );
    assert_status(&result, 3);
    assert_eq!(result.stdout.matches("DeleteCluster").count(), 11);
    assert_not_contains(&result.stdout, "ENV=");
    assert_contains(&result.stdout, "JAVA_TOOL_OPTIONS=-Xmx1g ");
    assert_contains(&result.stdout, " -Dlaws.path=kept\n");
    assert_not_contains(&(result.stdout + &result.stderr), REAL);
    // Only the call that named its own endpoint left the lab.
    assert_eq!(
        computer.reached(),
        format!("practice --endpoint-url {EMULATOR} s3 rm s3://backups --recursive\n")
    );
    computer.assert_no_lab_is_left();
}

#[test]
fn a_socket_does_not_make_bash_read_the_callers_startup_file() {
    let computer = Computer::new();
    computer.0.write_file(".bashrc", format!("echo {REAL}"));
    let (socket, _peer) = UnixStream::pair().unwrap();
    let mut command = computer.command("env -u SHLVL hsm-dojo run -- bash -c 'echo ran'");
    let output = command.stdin(OwnedFd::from(socket)).output().unwrap();
    assert_eq!(String::from_utf8_lossy(&output.stdout), "ran\n");
}

#[test]
fn the_callers_endpoint_gets_only_other_services() {
    let computer = Computer::new();
    let output = output_of(
        &computer,
        &format!(
            "AWS_ENDPOINT_URL={EMULATOR} AWS_ENDPOINT_URL_CLOUDHSM_V2={EMULATOR} \
             AWS_ENDPOINT_URL_STS={EMULATOR} hsm-dojo run"
        ),
        r#"test "$AWS_ENDPOINT_URL_CLOUDHSM_V2" = "$HSM_DOJO_ENDPOINT"
        aws cloudhsmv2 describe-clusters; aws ec2 describe-instances
        aws ssm get-parameter; aws sts get-caller-identity"#,
    );
    assert_contains(&output, "ClusterId");
    assert_contains(&output, "InstanceId");
    let option = format!("practice --endpoint-url {EMULATOR}");
    assert_eq!(
        computer.reached(),
        format!("{option} ssm get-parameter\n{option} sts get-caller-identity\n")
    );
}

#[test]
fn the_status_is_the_commands_and_then_the_checks() {
    let computer = Computer::new();
    for (line, status) in [
        ("-- cloudhsm-cli user list", 0),
        ("--check 'state ACTIVE' --check 'user admin' -- sh -c :", 0),
        ("--check 'user nobody' --check 'state ACTIVE' -- sh -c :", 1),
        ("--preset empty-account --check 'clusters 0' -- sh -c :", 0),
        ("--check 'user nobody' -- sh -c 'exit 42'", 42),
        ("-- sh -c 'kill $$'", 143),
        ("-- sh -c 'aws s3 ls; :'", 3),
        ("--check 'state ACTIVE' -- sh -c 'aws s3 ls; :'", 3),
        ("--allow-unsimulated -- sh -c 'aws s3 ls; :'", 0),
        ("-- sh -c 'sudo --chroot / ls; :'", 3),
        ("-- no-such-command", 127),
        ("--state new --check 'hsms 2' -- sh -c :", 0),
        ("-- sh -c 'test $ENV = test'", 0),
        ("--check 'usr admin' -- sh -c 'exit 42'", 2),
        ("--", 2),
        ("ls", 2),
    ] {
        let result = computer.bash(&format!("ENV=test hsm-dojo run {line}"));
        assert_eq!(result.status, Some(status), "{line}: {}", result.stderr);
    }
    computer.ok("hsm-dojo check new 'state ACTIVE'");
    computer.assert_no_lab_is_left();
}

#[test]
fn sudo_resets_the_environment_and_keeps_the_user() {
    let output = output_of(
        &Computer::new(),
        "hsm-dojo run",
        r#"export A=a B=b; show='echo "$A,$B,$AWS_DEFAULT_REGION"'
        test "$(sudo -u somebody "$(command -v id)" -u)" = "$(id -u)"
        sudo sh -c 'test "$SUDO_USER"'
        sudo -v; sudo sh -c "$show"; sudo -n B=c sh -c "$show"
        sudo --preserve-env=A -- sh -c "$show"; sudo -E sh -c "$show""#,
    );
    assert_eq!(output, ",,\n,c,\na,,\na,b,us-west-2\n");
}

#[test]
fn the_endpoint_serves_the_lab_until_a_signal_ends_the_command() {
    let computer = Computer::new();
    computer.0.write_file(
        "script",
        r#"trap 'exit 7' TERM; echo ready; read; echo "$AWS_ENDPOINT_URL"
        while :; do sleep 0.1; done"#,
    );
    let command = computer.command("exec hsm-dojo run -- bash script");
    let mut process = PipedProcess::start_with_prompt(command, "ready\n");
    let url = process.send("", "\n");
    let response = http::call(&url, "DescribeClusters", &json!({}));
    assert_eq!(response["Clusters"][0]["State"], "ACTIVE");

    kill_process(Pid::from_child(&process.child), Signal::TERM).unwrap();
    assert_eq!(process.child.wait().unwrap().code(), Some(7));
    computer.assert_no_lab_is_left();
}

#[cfg(target_os = "linux")]
#[test]
fn a_background_process_can_finish_or_else_is_stopped_and_named() {
    let computer = Computer::new();
    let result = run_script(
        &computer,
        "hsm-dojo run",
        "sleep 600 > /dev/null 2>&1 & echo $!; exec > >(sleep 0.3; cat > log); echo last",
    );
    assert_status(&result, 0);
    let pid = result.stdout.trim();
    assert!(!Path::new("/proc").join(pid).exists());
    assert_contains(&result.stderr, &format!("Stopped sleep (process {pid})"));
    assert_eq!(computer.ok("cat log"), "last\n");
}

#[cfg(target_os = "linux")]
#[test]
fn killing_the_run_stops_the_command_and_its_children() {
    let computer = Computer::new();
    computer.0.write_file(
        "script",
        "trap '' TERM; sleep 600 & kill -KILL $RUN; wait; echo outlived",
    );
    // This returns only when no process has the output open.
    let result = computer.bash("RUN=$$ exec hsm-dojo run -- bash script");
    assert_eq!(result.stdout, "");
    assert_contains(&result.stderr, "Stopped sleep");
}

#[cfg(target_os = "linux")]
#[test]
fn stopping_a_process_that_holds_the_output_is_not_a_pass() {
    let computer = Computer::new();
    computer
        .0
        .write_file("logger", "exec > >(sleep 600); echo lost");
    computer
        .0
        .write_file("daemon", "sleep 600 > /dev/null 2>&1 &");
    let statuses = computer.ok(
        r#"status() { hsm-dojo run "${@:2}" > /dev/null; echo "$1 $?"; }
        set +e
        status logger -- bash logger &
        status false-check --check 'hsms 9' -- bash logger &
        status daemon -- bash daemon &
        wait"#,
    );
    let mut statuses: Vec<_> = statuses.lines().collect();
    statuses.sort_unstable();
    assert_eq!(statuses, ["daemon 0", "false-check 1", "logger 3"]);
}

#[cfg(target_os = "linux")]
#[test]
fn the_next_run_removes_a_killed_runs_lab_and_keeps_its_configuration() {
    let computer = Computer::new();
    let kill = r#"echo edited > "${PATH%%:*}/../etc/customerCA.crt"; kill -KILL $RUN; sleep 600"#;
    computer.0.write_file("script", kill);
    for option in ["", "--state w"] {
        computer.bash(&format!("RUN=$$ exec hsm-dojo run {option} -- bash script"));
        assert_eq!(computer.ok("ls tmp").lines().count(), 1);
    }
    let unrelated = computer.0.path("tmp/hsm-dojo-mine");
    fs::create_dir(&unrelated).unwrap();
    computer.ok("hsm-dojo run -- sh -c :");
    fs::remove_dir(unrelated).unwrap();
    computer.assert_no_lab_is_left();
    let show = r#"cat "${PATH%%:*}/../etc/customerCA.crt""#;
    assert_eq!(
        output_of(&computer, "hsm-dojo run --state w", show),
        "edited\n"
    );
}

#[test]
fn a_run_that_passes_lists_its_own_rejections_without_their_arguments() {
    let computer = Computer::new();
    computer.0.write_file(
        "other",
        "cloudhsm-cli cluster activate --password Kiyomizu7 || :",
    );
    let result = run_script(
        &computer,
        "hsm-dojo run --preset active-cluster --state w",
        r#"exec > /dev/null 2>&1
        for _ in 1 2; do CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Guessed9 cloudhsm-cli key list || :; done
        env -i PATH="$PATH" aws cloudhsmv2 delete-cluster --cluster-id cluster-abcdefghijk || :
        hsm-dojo run --state w -- bash other"#,
    );
    assert_status(&result, 0);
    let lines: Vec<_> = result.stderr.lines().collect();
    assert_eq!(lines.len(), 3, "{}", result.stderr);
    assert_contains(lines[0], "3 rejected calls");
    assert_contains(lines[1], "cloudhsm-cli key list: ");
    assert_contains(lines[1], "(2 times)");
    assert_contains(lines[2], "aws delete-cluster: ");
    for argument in ["Guessed9", "abcdefghijk"] {
        assert_not_contains(&result.stderr, argument);
    }
}

#[test]
fn only_this_runs_unsimulated_calls_count() {
    let computer = Computer::new();
    let other = "hsm-dojo run --state w -- sh -c 'aws s3 ls; :' || :";
    for (script, status) in [
        ("env -i PATH=$PATH aws s3 ls || :", 3),
        (":", 0),
        (other, 0),
        ("hsm-dojo aws --state elsewhere s3 ls || :", 0),
        ("hsm-dojo aws s3 ls || :", 3),
    ] {
        let result = run_script(&computer, "hsm-dojo run --state w", script);
        assert_eq!(result.status, Some(status), "{script}: {}", result.stderr);
    }
    computer.ok("hsm-dojo run --state w --check all-simulated -- sh -c :");
    assert_status(&computer.bash("hsm-dojo check w all-simulated"), 1);
}

#[test]
fn a_state_file_keeps_the_librarys_log() {
    let computer = Computer::new();
    let script = r#"echo Kept >> "${PATH%%:*}/../run/cloudhsm-pkcs11.log.today"; false"#;
    let errors = |prefix| run_script(&computer, prefix, script).stderr;
    assert_contains(&errors("hsm-dojo run"), "add --state FILE");
    assert_not_contains(&errors("hsm-dojo run --state w"), "add --state");
    assert_eq!(computer.ok("cat cloudhsm-pkcs11.log.today"), "Kept\n");
}

#[test]
fn the_recommended_cluster_has_a_second_admin() {
    let check = "--check 'user deputy type admin' --check 'officers 2'";
    Computer::new().ok(&format!(
        "hsm-dojo run --preset recommended-cluster {check} -- sh -c :"
    ));
}

#[test]
fn runs_that_share_a_state_file_can_end_in_either_order() {
    for (early, late) in [("first", "second"), ("second", "first")] {
        let computer = Computer::new();
        computer.0.write_file(
            "script",
            r#": > $1.started; until test -e $1.go; do sleep 0.02; done
            configure-cli -a $2; cat "${PATH%%:*}/../etc/cloudhsm-cli.cfg" > $1.cfg"#,
        );
        computer.ok(&format!(
            r#"start() {{
                hsm-dojo run --state w -- bash -e script "$@" &
                until test -e $1.started; do sleep 0.02; done
            }}
            start first 10.0.1.10; first=$!; start second 10.0.2.10; second=$!
            : > {early}.go; wait ${early}; : > {late}.go; wait ${late}"#
        ));
        computer.assert_no_lab_is_left();
        let show = r#"cat "${PATH%%:*}/../etc/cloudhsm-cli.cfg""#;
        assert_eq!(
            output_of(&computer, "hsm-dojo run --state w", show),
            computer.ok(&format!("cat {late}.cfg"))
        );
    }
}

#[test]
fn only_the_recommended_cluster_keeps_signing_without_its_second_hsm() {
    let script = r#"export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1
        test "$(aws cloudhsmv2 describe-backups --query 'Backups[].BackupState' --output text)" = READY
        cloudhsm-cli key generate-asymmetric-pair ec --curve secp256r1 --public-label verifier \
            --private-label signer --private-attributes sign=true
        for position in 0 4; do hsm-dojo fault "$HSM_DOJO_STATE" $position slow && exit 9; done
        hsm-dojo fault "$HSM_DOJO_STATE" 2 unreachable
        hsm-dojo fault "$HSM_DOJO_STATE" --json
        cloudhsm-cli crypto sign ecdsa --key-filter attr.label=signer --hash-function sha256 --data aGk="#;
    for (preset, status) in [("recommended-cluster", 0), ("active-cluster", 1)] {
        let prefix = format!("hsm-dojo run --preset {preset}");
        let result = run_script(&Computer::new(), &prefix, script);
        assert_status(&result, status);
        let faulty = result.stdout.lines().find(|it| it.contains("unreachable"));
        assert_contains(faulty.unwrap(), "10.0.2.10");
    }
}

#[test]
fn a_nested_run_has_its_own_lab() {
    output_of(
        &Computer::new(),
        "hsm-dojo run --check 'clusters 1'",
        r#"export OUTER=$AWS_ENDPOINT_URL
        hsm-dojo run --preset empty-account --check 'clusters 0' -- sh -ec '
            test "$AWS_ENDPOINT_URL" != "$OUTER"
            test "$(aws cloudhsmv2 describe-clusters --query "length(Clusters)")" = 0'"#,
    );
}

#[test]
fn a_state_file_keeps_its_changes_and_its_installation() {
    let computer = Computer::new();
    computer.ok("hsm-dojo init w --preset new-client; hsm-dojo certificate w > ca.crt");
    output_of(
        &computer,
        "hsm-dojo run --state w",
        r#"configure-cli -a 10.0.1.12; cp ca.crt "${PATH%%:*}/../etc/customerCA.crt""#,
    );
    computer.ok("hsm-dojo check w cli-configured; hsm-dojo install bin --state w");

    output_of(
        &computer,
        "hsm-dojo run --state w",
        "configure-cli -a 10.0.9.9",
    );
    assert_contains(&computer.ok("cat etc/cloudhsm-cli.cfg"), "10.0.9.9");
    computer.assert_no_lab_is_left();
}

#[test]
fn the_lab_is_at_the_real_clients_path_or_a_notice_says_why_not() {
    let names = || {
        let entries = fs::read_dir("/opt").into_iter().flatten();
        let names = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
        names.collect::<Vec<_>>()
    };
    let before = names();
    let result = run_script(
        &Computer::new(),
        "hsm-dojo run --preset new-client --check cli-configured",
        r#"test /opt/cloudhsm/bin -ef "${PATH%%:*}"
        test ! -e ~/.aws/credentials
        hsm-dojo certificate --state "$HSM_DOJO_STATE" > ca.crt
        sudo cp ca.crt /opt/cloudhsm/etc/customerCA.crt
        sudo /opt/cloudhsm/bin/configure-cli -a 10.0.1.12
        /opt/cloudhsm/bin/cloudhsm-cli user list
        test ! -w /opt || echo writable
        ls -A /opt"#,
    );
    assert_eq!(names(), before);
    if result.stderr.contains("private mount namespace") {
        assert_status(&result, 1);
        assert_contains(&result.stderr, "hsm-dojo install /opt/cloudhsm/bin");
    } else {
        assert_status(&result, 0);
        let is_writable = access("/opt", Access::WRITE_OK).is_ok();
        assert_eq!(result.stdout.contains("\nwritable\n"), is_writable);
        for name in before {
            assert_contains(&result.stdout, &format!("\n{name}\n"));
        }
    }
}
