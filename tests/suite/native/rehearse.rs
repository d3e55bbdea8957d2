//! `hsm-dojo rehearse`.

use std::collections::BTreeSet;

use dojo_base::text_file;
use dojo_cluster::secret::Salt;

use crate::support::{
    assert_contains, assert_not_contains, effort,
    native::{NativeEnv, assert_status},
    root,
};

#[test]
fn exit_status_tells_the_results_apart() {
    let output = NativeEnv::new().bash(
        r#"for code in pwd 'cat /tmp' 'echo <a>' 'terraform apply' 'Just text'; do
            echo "    $code" > r.md; hsm-dojo rehearse r.md > /dev/null; echo -n $?
        done"#,
    );
    assert_eq!(output.stdout, "01233");
}

#[test]
fn missing_values_are_all_listed_and_nothing_is_saved() {
    let output = NativeEnv::new().bash(
        "echo '    echo <team> {{PASSWORD}}' > r.md
        hsm-dojo init lab; cp lab before
        hsm-dojo rehearse r.md --state lab --save --json; cmp lab before",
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
        hsm-dojo init lab
        hsm-dojo rehearse r.md --state lab --save --set new=Own-Passw0rd --json | tail -1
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
fn by_default_it_reports_its_changes_without_saving_them() {
    let output = NativeEnv::new().bash(
        r"printf '    %s\n' 'loginHSM PRECO admin password' 'changePswd PRECO admin Own-Passw0rd' > r.md
        hsm-dojo init lab > /dev/null; cp lab before
        hsm-dojo rehearse r.md --state lab | grep -c 'INITIALIZED -> ACTIVE'
        cmp lab before && echo same",
    );
    assert_eq!(output.stdout, "1\nsame\n");
}

#[test]
fn options_decide_what_is_assumed_and_what_counts() {
    let output = NativeEnv::new().bash(
        r"printf '    %s\n' 'loginHSM CU app Own-Passw0rd' 'quit' 'kubectl get pods' > r.md
        hsm-dojo init lab --preset single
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
fn heavy_the_verdict_on_a_script_agrees_with_real_bash() {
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
            PATH=$PWD/tools:$PATH bash -x real.sh > real.out 2>&1 && echo -n 0 || echo -n 1
            tr -d '\n' < real.out | grep -o 'error_code": 1,[^}}]*' | grep -qv 'already exists' &&
              echo -n ' after an unexcused error'
            grep -q 'error_code": 1' real.out && echo -n '.'
            grep -q '^+* cloudhsm-cli user [cd]' real.out || echo -n ' with no change'"#
        ));
        let verdict = output.stdout[..2].to_owned();
        // The script never creates a user that it deletes, so only creating one twice is excused.
        let allowed: &[&str] = match &output.stdout[2..] {
            "" => &["00", "11"],
            " with no change" => &["00", "30", "11"],
            "." => &["00", "30", "11"],
            _ => &["10", "30", "11"],
        };
        assert!(
            allowed.contains(&&*verdict),
            "{}\n{script}\n{}",
            output.stdout,
            output.stderr
        );
        verdicts.insert(verdict);
    }
    assert!(verdicts.contains("00") && verdicts.contains("11"));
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

/// Runs `hsm-dojo rehearse r.md` with `options`, which must be rejected with `message`.
#[track_caller]
fn assert_rejected(native: &NativeEnv, options: &str, message: &str) {
    let output = native.bash(&format!("hsm-dojo rehearse r.md {options}"));
    assert_status(&output, 2);
    assert_eq!(output.stdout, "");
    assert_contains(&output.stderr, message);
    assert_not_contains(&output.stderr, "Secret");
}

#[test]
fn every_assumption_applies() {
    let native = NativeEnv::new();
    native.write_file("r.md", "    cloudhsm-cli user list\n");
    let output = native.bash(
        "hsm-dojo rehearse r.md --assume cluster=active --assume hsms=1 --assume path=yes \
         --assume hsms=1 --host linux --assume host=linux",
    );
    assert_status(&output, 0);
    assert_eq!(output.stderr, "");
    assert_contains(&output.stdout, "`hsms=1`");
    assert_contains(&output.stdout, "`path=yes`");
}

#[test]
fn values_that_contradict_each_other_are_rejected() {
    let native = NativeEnv::new();
    native.write_file("r.md", "    echo <team name>\n");
    native.bash_ok("hsm-dojo init lab --preset single");
    for (options, message) in [
        ("--assume hsms=1 --assume hsms=2", r#"values for "hsms""#),
        ("--assume hsms=9 --assume path=yes", "one of 1, 2, 3"),
        ("--assume hsms=", r#"needs a value for "hsms""#),
        ("--assume host=linux --host windows", "--host and --assume"),
        ("--assume hsms=1 --preset single", "preset determines"),
        ("--set A=Secret1 --set A=Secret2", r#"values for "A""#),
        (
            "--set TeamName=Secret1 --set team-name=Secret2",
            r#"values for "team name""#,
        ),
        ("--state lab --preset keys", "preset single"),
        ("--state lab --seed 2", "seed 1"),
        ("--state lab --host windows", "host linux"),
    ] {
        assert_rejected(&native, options, message);
    }
}

#[test]
fn an_option_that_has_no_effect_gets_a_notice() {
    let native = NativeEnv::new();
    native.write_file("r.md", "    pwd\n");
    for (options, ignored) in [
        ("--dry-run", "--dry-run"),
        ("--strict", "--strict"),
        ("--assume cluster=none --assume hsms=3", "--assume hsms=3"),
    ] {
        let output = native.bash(&format!("hsm-dojo rehearse r.md {options}"));
        assert_status(&output, 0);
        assert_contains(&output.stderr, &format!("Ignored {ignored},"));
        assert_eq!(output.stderr.matches("Ignored").count(), 1, "{options}");
    }
}

#[test]
fn only_the_state_option_selects_a_state_file() {
    let native = NativeEnv::new();
    native.write_file(
        "r.md",
        "    loginHSM PRECO admin password\n    changePswd PRECO admin Own-Passw0rd\n",
    );
    native.bash_ok("hsm-dojo init lab; cp lab before");
    let rehearse = |options| {
        native.bash(&format!(
            "HSM_DOJO_STATE=lab hsm-dojo rehearse r.md {options}"
        ))
    };

    let ignored = rehearse("");
    assert_status(&ignored, 0);
    assert_contains(&ignored.stderr, "ignores HSM_DOJO_STATE");
    assert_eq!(ignored.stdout, native.bash_ok("hsm-dojo rehearse r.md"));
    assert_status(&rehearse("--dry-run"), 2);
    native.bash_ok("cmp lab before");

    assert_eq!(rehearse("--state lab --save").stderr, "");
    native.bash_ok("hsm-dojo check lab 'state ACTIVE'");
}

#[test]
fn a_script_finds_the_users_files_in_the_home_directory() {
    let native = NativeEnv::new();
    native.bash_ok(r"mkdir data; echo alice > data/users.txt; printf '\xff\0\xfe' > key.bin");
    native.write_file("check.sh", "[ \"$TEAM\" = red ] || exit 1\n");
    native.write_file(
        "s.sh",
        "#!/bin/bash\nset -e\ngrep -x alice ~/users.txt\n[ $(wc -c < key.bin) -eq 3 ]\n\
         source ./check.sh\n",
    );
    let output = native.bash(
        "hsm-dojo rehearse s.sh --set TEAM=red \
         --file data/users.txt --file key.bin --file check.sh --file key.bin",
    );
    assert_status(&output, 0);
    assert_eq!(output.stderr, "");
}

#[test]
fn the_users_files_are_never_saved() {
    let native = NativeEnv::new();
    native.write_file("r.md", "    cat pin.txt notes.txt\n    touch made\n");
    native.write_file("pin.txt", "alice:Made-up-1\n");
    native.write_file("notes.txt", "Made-up-2\n");
    native.bash_ok(
        "hsm-dojo init lab; hsm-dojo --state lab <<< 'echo original > notes.txt'
        hsm-dojo rehearse r.md --state lab --save --file pin.txt --file notes.txt",
    );
    let saved = native.bash_ok("hsm-dojo --state lab <<< 'ls ma*; cat notes.txt'");
    assert_contains(&saved, "made\n");
    assert_contains(&saved, "original");
    assert_not_contains(&native.bash_ok("cat lab"), "Made-up");
}

#[test]
fn saving_needs_a_state_file_that_exists() {
    let native = NativeEnv::new();
    native.write_file("r.md", "    pwd\n");
    native.bash_ok("hsm-dojo init lab");
    for (options, message) in [
        ("--state lba", "lba: this state file is missing"),
        ("--state lba --save", "lba: this state file is missing"),
        ("--save", "--save needs --state"),
        (
            "--state lab --save --dry-run",
            "can't be used with --dry-run",
        ),
    ] {
        assert_rejected(&native, options, message);
    }
    assert!(!native.path("lba").exists());
}

#[test]
fn a_file_that_cannot_be_copied_is_rejected() {
    let native = NativeEnv::new();
    native.write_file("r.md", "    pwd\n");
    native.write_file("large", vec![0; text_file::BYTES_MAX + 1]);
    native.bash_ok("mkdir data; touch a data/a; mkfifo pipe");
    for (options, message) in [
        ("--file missing", "--file missing: the file can't be read"),
        ("--file data", "--file data: this is a directory"),
        ("--file pipe", "--file pipe: this is a pipe or a device"),
        ("--file /dev/zero", "this is a pipe or a device"),
        ("--file large", "--file large: the file is too large"),
        ("--file a --file data/a", "data/a: a has the same name"),
    ] {
        assert_rejected(&native, options, message);
    }
}
