//! `hsm-dojo rehearse`.

use std::collections::BTreeSet;

use dojo_cluster::secret::Salt;

use crate::support::{effort, native::NativeEnv, root};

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

/// Returns a statement that's nested up to `depth` deep. `functions` gets any that it defines.
fn statement(
    random: &mut impl FnMut(usize) -> usize,
    depth: usize,
    functions: &mut Vec<String>,
) -> String {
    const COMMANDS: [&str; 6] = [
        "cloudhsm-cli user list",
        "cloudhsm-cli user create --username payments --role crypto-user --password Made-up-1",
        "cloudhsm-cli user delete --username bob --role crypto-user",
        "cloudhsm-cli user delete --username nobody --role crypto-user",
        "echo working",
        "test -d /nowhere",
    ];
    const FORMS: [&str; 11] = [
        "@ || true",
        "{ @; } || @",
        "{ @; } && @",
        "@ || exit 1",
        "if @; then @; fi",
        "if ! { @; }; then @; else @; fi",
        "for round in 1 2; do @; done",
        "while @; do @; break; done",
        "{ @; @; }",
        "( @; @ )",
        "call",
    ];
    if depth == 0 || random(4) == 0 {
        return COMMANDS[random(COMMANDS.len())].to_owned();
    }
    let form = FORMS[random(FORMS.len())];
    if form == "call" {
        let body = [(); 2]
            .map(|()| statement(random, depth - 1, functions))
            .join("\n");
        let name = format!("step{}", functions.len());
        functions.push(format!("{name}() {{\n{body}\n}}\n"));
        return name;
    }
    let mut parts = form.split('@');
    let first = parts.next().unwrap().to_owned();
    parts.fold(first, |text, part| {
        text + &statement(random, depth - 1, functions) + part
    })
}

#[test]
fn the_verdict_on_a_script_agrees_with_real_bash() {
    let mut verdicts = BTreeSet::new();
    for seed in effort::quick_sample((0..40).collect::<Vec<u64>>(), 8) {
        let mut draws = 0;
        let mut random = |bound: usize| {
            draws += 1;
            usize::from(Salt::from_seed(seed).random_bytes(&draws.to_string())[0]) % bound
        };
        let mut functions = Vec::new();
        let body = [(); 2]
            .map(|()| statement(&mut random, 3, &mut functions))
            .join("\n");
        let script = format!(
            "#!/bin/bash\nset -e\nexport CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345\n\
             cloudhsm-cli user list\n{}{body}\n",
            functions.concat()
        );
        let output = NativeEnv::new().bash(&format!(
            r#"cat > real.sh <<'END'
{script}END
            sed 's,cloudhsm-cli,/opt/cloudhsm/bin/&,g' real.sh > rehearsed.sh
            hsm-dojo init lab --preset active-cluster > /dev/null
            hsm-dojo install tools --state lab > /dev/null
            hsm-dojo rehearse rehearsed.sh --state lab --dry-run >&2; echo -n $?
            PATH=$PWD/tools:$PATH bash real.sh > /dev/null 2>&1 && echo -n 0 || echo -n 1"#
        ));
        assert!(
            ["00", "11"].contains(&&*output.stdout),
            "{}\n{script}\n{}",
            output.stdout,
            output.stderr
        );
        verdicts.insert(output.stdout);
    }
    assert_eq!(verdicts.len(), 2);
}

#[test]
fn only_a_script_takes_arguments_and_a_supplied_name_is_never_silently_unused() {
    let output = NativeEnv::new().bash(
        r#"printf '#!/bin/bash\n[ "$0 $1 $EUID ${TEAM:-none}" = "s.sh -x 0 red" ] || exit 1\n' > s.sh
        hsm-dojo rehearse s.sh --root --set TEAM=red --set OTHER=1 -- -x > /dev/null; echo -n $?
        hsm-dojo rehearse s.sh --root --set TEAM=blue -- -x > /dev/null; echo -n $?
        echo '    pwd' > r.md; hsm-dojo rehearse r.md -- -x 2> /dev/null; echo -n $?"#,
    );
    assert_eq!(output.stdout, "012");
    assert!(output.stderr.contains("OTHER") && !output.stderr.contains("TEAM"));
}
