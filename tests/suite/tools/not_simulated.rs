//! Tests that each command and option of the real tools either works or reports that it isn't
//! simulated, and that unsupported calls are recorded for `hsm-dojo check`.

use std::fs;

use crate::support::native::{CMU_CONFIG_PATH, NativeEnv};

const ADMIN: &str = "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345";

/// A tool's exit status when it's asked to use an unsupported feature and `HSM_DOJO_STRICT` is set.
const NOT_SIMULATED: i32 = 69;

fn reference(name: &str) -> String {
    fs::read_to_string(format!(
        "{}/docs/reference/{name}.md",
        env!("CARGO_MANIFEST_DIR")
    ))
    .unwrap()
}

/// Parses the table in `docs/reference/cloudhsm-cli.md` §16 into command lines and their documented
/// outcomes, such as `works`.
fn documented_commands() -> Vec<(String, String)> {
    let text = reference("cloudhsm-cli");
    let (_, section) = text.split_once("\n## 16. ").unwrap();
    section
        .lines()
        .filter_map(|line| line.strip_prefix("| `"))
        .map(|row| {
            let command = row.split('`').next().unwrap();
            let outcome = row.rsplit('|').nth(1).unwrap().trim();
            (command.to_owned(), outcome.to_owned())
        })
        .collect()
}

#[test]
fn heavy_documented_commands_work_or_report_not_simulated() {
    let native = NativeEnv::installed("--preset single --cluster-id cluster-1234abcdefg");
    assert!(documented_commands().len() > 30);
    for (line, outcome) in documented_commands() {
        let run = |strict| native.bash(&format!("{ADMIN}; HSM_DOJO_STRICT={strict} {line}"));
        let strict = run(1);
        if outcome == "refused" {
            let response: serde_json::Value = serde_json::from_str(&strict.stdout)
                .unwrap_or_else(|_| panic!("{line}: {}", strict.stderr));
            assert_eq!(response["error_code"], 1, "{line}");
            assert_eq!(strict.stderr, "", "{line}");
            assert_eq!(strict.status, Some(1), "{line}");
            continue;
        }
        if outcome == "works" {
            assert_eq!(strict.stderr.as_str(), "", "{line}: {}", strict.stdout);
            assert_eq!(strict.status, Some(0), "{line}: {}", strict.stdout);
            continue;
        }

        let lenient = run(0);
        assert_eq!(
            strict.status,
            Some(NOT_SIMULATED),
            "{line}: {}",
            strict.stderr
        );
        assert_eq!(lenient.status, Some(1), "{line}: {}", strict.stderr);
        for run in [strict, lenient] {
            assert!(
                run.stdout.is_empty(),
                "{line}: {}{}",
                run.stdout,
                run.stderr
            );
            assert!(
                run.stderr.starts_with("hsm-dojo: "),
                "{line}: {}{}",
                run.stdout,
                run.stderr
            );
            assert!(!run.stderr.contains("error"), "{line}: {}", run.stderr);
        }
    }
}

#[test]
fn reference_table_covers_every_configure_cli_option() {
    let text = reference("cloudhsm-cli");
    let lines = documented_commands();
    let (_, rest) = text.split_once("configure-[ pkcs11").unwrap();
    let (syntax, _) = rest.split_once("```").unwrap();
    for option in syntax
        .split(['[', ']', ' ', '\n'])
        .filter(|word| word.starts_with("--"))
    {
        assert!(
            lines
                .iter()
                .any(|(line, _)| line.starts_with("configure-cli ") && line.contains(option)),
            "{option}"
        );
    }
}

#[test]
fn every_cmu_command_works_or_fails_in_strict_mode() {
    let native = NativeEnv::installed("--preset single");
    let text = reference("cmu");
    let headings = text
        .lines()
        .filter_map(|line| line.strip_prefix("### 9.")?.split_once(' '))
        .map(|(_, rest)| rest);
    let names: Vec<_> = headings.filter(|rest| !rest.contains(' ')).collect();
    assert!(names.len() > 20, "{names:?}");

    for name in names {
        let run = native.bash(&format!(
            "HSM_DOJO_STRICT=1 cloudhsm_mgmt_util {CMU_CONFIG_PATH} <<<$'server 0\\n{name}'"
        ));
        let is_simulated = dojo_cluster::cmu::COMMANDS
            .iter()
            .any(|command| command.name == name);
        let expected = if is_simulated { 0 } else { NOT_SIMULATED };
        assert!(run.status == Some(expected), "{name}: {}", run.stdout);
        assert!(
            !run.stdout.contains("Invalid command"),
            "{name}: {}",
            run.stdout
        );
    }
}

#[test]
fn unsupported_option_does_not_block_the_other_options() {
    let native = NativeEnv::installed("--preset new-client");
    native.bash_ok(
        "hsm-dojo certificate w.json >etc/customerCA.crt; configure-cli -a 10.0.1.12 \
         --disable-key-availability-check",
    );
    let config = fs::read(native.path("etc/cloudhsm-cli.cfg")).unwrap();
    let config: serde_json::Value = serde_json::from_slice(&config).unwrap();
    let options = &config["clusters"][0]["cluster"]["options"];
    assert_eq!(options["disable_key_availability_check"], true);
    native.bash_ok("cloudhsm-cli cluster activate --password Kiyomizu7");

    for (line, option) in [
        ("configure-cli -a 10.7.7.7 --endpoint x", "--endpoint"),
        ("configure --ssl --pkey k --cert c -a 10.7.7.7", "--ssl"),
    ] {
        let run = native.bash(line);
        assert_eq!(run.status, Some(1), "{}", run.stderr);
        assert!(
            run.stderr
                .contains(&format!("{option}. The other options still apply.")),
            "{}",
            run.stderr
        );
        assert_eq!(
            native.bash(&format!("HSM_DOJO_STRICT=1 {line}")).status,
            Some(NOT_SIMULATED)
        );
    }
    native.bash_ok("grep 10.7.7.7 etc/cloudhsm-cli.cfg; grep 10.7.7.7 etc/cloudhsm_mgmt_util.cfg");
}

#[test]
fn replicate_copies_a_user_to_the_hsms_that_lack_it() {
    let native = NativeEnv::installed("--preset out-of-sync --cluster-id cluster-1234abcdefg");
    let replicate = |name: &str| {
        format!(
            "cloudhsm-cli user replicate --username {name} --role crypto-user \
             --source-cluster-id cluster-1234abcdefg --destination-cluster-id cluster-1234abcdefg"
        )
    };
    assert!(
        native
            .bash(&replicate("example_user"))
            .stdout
            .contains("User is not logged in")
    );
    assert!(
        native
            .bash(&format!("{ADMIN}; {}", replicate("nobody")))
            .stdout
            .contains("Specified user does not exist")
    );

    native.bash_ok("hsm-dojo fault w.json 10.0.3.11 'fails syncUser 1 max-users'");
    let failed = native.bash(&format!("{ADMIN}; {}", replicate("example_user")));
    assert!(failed.status == Some(1), "{}", failed.stdout);
    assert!(
        failed
            .stdout
            .contains("User replicate failed on 1 of 3 connections"),
        "{}",
        failed.stdout
    );

    let response = native.bash_ok(&format!("{ADMIN}; {}", replicate("example_user")));
    let user = serde_json::json!({
        "username": "example_user",
        "role": "crypto-user",
        "locked": "false",
        "mfa": [],
        "quorum": [],
        "cluster-coverage": "full",
    });
    let data = serde_json::json!({"user": user, "message": "Successfully replicated user"});
    assert_eq!(
        response,
        format!("{:#}\n", serde_json::json!({"error_code": 0, "data": data}))
    );
    native.bash_ok("hsm-dojo check w.json 'password example_user is password1 on all'");
}

#[test]
fn heavy_every_kind_of_unsupported_call_is_recorded() {
    for (call, summary) in [
        ("hsm-dojo aws s3 ls", "aws s3"),
        (
            "hsm-dojo cli interactive <<<'user list --config other.cfg'",
            "user list --config",
        ),
        ("hsm-dojo kmu singlecmd genDSAKeyPair", "genDSAKeyPair"),
        ("configure --ssl --pkey k --cert c", "configure --ssl"),
        ("configure-cli --endpoint x", "configure-cli --endpoint"),
        ("hsm-dojo <<<'man ls 2>/dev/null | cat'", "man page for ls"),
        (
            r#"hsm-dojo <<<"echo aa | grep '\(a\)\1'""#,
            "grep backreferences",
        ),
        (
            "hsm-dojo <<<'openssl genrsa 999'",
            "openssl genrsa with a key size of 999 bits",
        ),
    ] {
        for strict in [0, 1] {
            let native = NativeEnv::installed("--preset keys");
            native.bash_ok(&format!(
                "export HSM_DOJO_STATE=w.json; HSM_DOJO_STRICT={strict} {call} 2>/dev/null || true"
            ));

            let checked = native.bash("hsm-dojo check w.json all-simulated");
            assert_eq!(checked.stdout, "check failed: all-simulated\n", "{call}");
            assert_eq!(checked.status, Some(1), "{call}");
            assert!(
                checked
                    .stderr
                    .starts_with("hsm-dojo: 1 call wasn't simulated"),
                "{call}: {}",
                checked.stderr
            );
            assert!(
                checked.stderr.contains(summary),
                "{call}: {}",
                checked.stderr
            );
        }
    }
}

#[test]
fn check_is_inconclusive_after_unsupported_calls_unless_they_are_allowed() {
    let native = NativeEnv::installed("--preset single");
    native.bash_ok("hsm-dojo --state w.json <<<'man ls; man ls; man cat'");
    for (arguments, status) in [
        ("'state ACTIVE'", 3),
        ("'state INITIALIZED'", 1),
        ("--allow-unsimulated all-simulated", 1),
        ("'not all-simulated'", 0),
    ] {
        let checked = native.bash(&format!("hsm-dojo check w.json {arguments}"));
        assert_eq!(checked.status, Some(status), "{arguments}");
    }

    let checked = native.bash("hsm-dojo check w.json --allow-unsimulated 'state ACTIVE'");
    assert_eq!(checked.stdout.as_str(), "");
    assert_eq!(checked.status, Some(0));
    assert_eq!(
        checked.stderr,
        "hsm-dojo: 3 calls weren't simulated, so the real tools may produce a different result:\n\
         hsm-dojo:     HSM Dojo doesn't include the man page for ls. (2 times)\n\
         hsm-dojo:     HSM Dojo doesn't include the man page for cat.\n"
    );
}

#[test]
fn check_counts_calls_that_it_does_not_list() {
    let native = NativeEnv::installed("--preset single");
    native.bash_ok("hsm-dojo --state w.json <<<'for n in $(seq 50); do date -d day$n; done; true'");
    let report = native
        .bash("hsm-dojo check w.json --allow-unsimulated healthy")
        .stderr;
    assert!(report.starts_with("hsm-dojo: 50 calls"), "{report}");
    assert!(report.ends_with("and 30 more\n"), "{report}");
}

#[test]
fn lab_remembers_unsupported_calls_unless_undone() {
    let native = NativeEnv::new();
    native.bash_ok("hsm-dojo --lesson users --state lab.json <<<$':connect\\nman ls\\n:undo'");
    native.bash_ok("hsm-dojo check lab.json all-simulated");

    native.bash_ok(
        "hsm-dojo --state lab.json <<<'man ls'; hsm-dojo aws --state lab.json s3 ls || true",
    );
    let checked = native.bash("hsm-dojo check lab.json all-simulated");
    assert_eq!(checked.status, Some(1));
    assert!(
        checked.stderr.starts_with("hsm-dojo: 2 calls"),
        "{}",
        checked.stderr
    );
}

#[test]
fn recorded_calls_contain_no_passwords() {
    let native = NativeEnv::installed("--preset single");
    native.bash_ok(&format!(
        "{ADMIN}; cloudhsm-cli user create --username ann --role crypto-user --password swordfish"
    ));
    native.bash_ok(
        "export HSM_DOJO_STATE=w.json
        hsm-dojo aws configure swordfish || true
        hsm-dojo aws configure Kiyomizu7 || true
        hsm-dojo aws secretsmanager create-secret --secret-string opensesame || true
        hsm-dojo <<<'curl https://ann:opensesame@example.invalid/' || true",
    );
    assert!(
        native
            .bash("hsm-dojo check w.json healthy")
            .stderr
            .starts_with("hsm-dojo: 4 calls")
    );

    let saved = fs::read_to_string(native.path("w.json")).unwrap();
    for password in ["swordfish", "Kiyomizu7", "opensesame"] {
        assert!(!saved.contains(password), "{password}");
    }
}

#[test]
fn running_an_unsupported_tool_by_symlink_is_recorded() {
    let native = NativeEnv::installed("--preset single");
    assert_eq!(native.bash("bin/pkpspeed").status, Some(NOT_SIMULATED));
    let checked = native.bash("hsm-dojo check w.json all-simulated");
    assert_eq!(checked.status, Some(1));
    assert!(
        checked.stderr.contains("doesn't simulate pkpspeed."),
        "{}",
        checked.stderr
    );
}
