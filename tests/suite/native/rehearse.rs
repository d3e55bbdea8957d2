//! `hsm-dojo rehearse`.

use crate::support::{native::NativeEnv, root};

#[test]
fn exit_status_tells_the_results_apart() {
    let output = NativeEnv::new().bash(
        r#"for code in pwd 'cat nothing' 'echo <a>' 'terraform apply' 'Just text'; do
            echo "    $code" > r.md; hsm-dojo rehearse r.md > /dev/null; echo -n $?
        done"#,
    );
    assert_eq!(output.stdout, "01233");
}

#[test]
fn missing_values_are_all_listed_and_nothing_is_saved() {
    let output = NativeEnv::new().bash(
        "echo '    echo <team> {{PASSWORD}}' > r.md
        hsm-dojo rehearse r.md --state lab --json; test -s lab && echo saved",
    );
    assert_eq!(
        output.stdout.lines().collect::<Vec<_>>(),
        [
            r#"{"kind":"missing-value","name":"team","secret":false}"#,
            r#"{"kind":"missing-value","name":"PASSWORD","secret":true}"#,
        ]
    );
}

#[test]
fn the_state_file_keeps_the_result_but_not_the_password() {
    let output = NativeEnv::new().bash(
        r"printf '    %s\n' 'loginHSM PRECO admin password' 'changePswd PRECO admin <New>' > r.md
        hsm-dojo rehearse r.md --state lab --set new=Own-Passw0rd --json | tail -1
        hsm-dojo check lab 'state ACTIVE' > /dev/null && grep -c Own-Passw0rd lab",
    );
    assert_eq!(
        output.stdout.lines().collect::<Vec<_>>(),
        [
            r#"{"kind":"summary","result":"succeeded","cluster_state":"ACTIVE","values":{"New":"********"},"cloudhsm_commands":{"ran":2,"failed":0,"untested":0}}"#,
            "0",
        ]
    );
}

#[test]
fn windows_encodings_work() {
    let output = NativeEnv::new().bash(
        r"for bytes in '\xff\xfe\t\0l\0s\0\r\0\n\0' '\xef\xbb\xbf\tls\r\n'; do
            printf $bytes > r.md; hsm-dojo rehearse r.md > /dev/null; echo -n $?
        done",
    );
    assert_eq!(output.stdout, "00");
}

#[test]
fn a_dry_run_reports_its_changes_without_saving_them() {
    let output = NativeEnv::new().bash(
        r"printf '    %s\n' 'loginHSM PRECO admin password' 'changePswd PRECO admin Own-Passw0rd' > r.md
        hsm-dojo init lab > /dev/null; cp lab before
        hsm-dojo rehearse r.md --state lab --dry-run | grep -c 'INITIALIZED -> ACTIVE'
        cmp lab before && echo same",
    );
    assert_eq!(output.stdout, "1\nsame\n");
}

#[test]
fn options_decide_what_is_assumed_and_what_counts() {
    let output = NativeEnv::new().bash(
        r"printf '    %s\n' 'kubectl get pods' 'loginHSM CU app Own-Passw0rd' > r.md
        for options in '' --cloudhsm-only '--assume user:app=absent' '--assume colour=red' \
            '--preset single --cloudhsm-only' '--preset single --state lab'; do
            hsm-dojo rehearse r.md $options > /dev/null; echo -n $?
        done",
    );
    assert_eq!(output.stdout, "301201");
}

#[test]
fn the_manuals_example_prints_its_report() {
    let manual = std::fs::read_to_string(root().join("docs/rehearsing.md")).unwrap();
    let fenced = |language| {
        let (_, rest) = manual.split_once(&format!("```{language}\n")).unwrap();
        rest.split("```").next().unwrap()
    };
    let (command, report) = fenced("console").split_once('\n').unwrap();
    let runbook = fenced("markdown");
    let script = format!("cat > add-user.md <<'END'\n{runbook}END\n{}", &command[2..]);
    assert_eq!(NativeEnv::new().bash(&script).stdout, report);
}
