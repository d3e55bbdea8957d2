//! Commands and options of the real tools either work, or say that they are not simulated.

use std::fs;

use crate::support::{
    native::{CONFIG, Native},
    real_programs,
};

const ADMIN: &str = "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345";

fn reference(name: &str) -> String {
    fs::read_to_string(format!(
        "{}/docs/reference/{name}.md",
        env!("CARGO_MANIFEST_DIR")
    ))
    .unwrap()
}

/// Returns the lines in the table of section 16, each with what HSM Dojo does.
fn listed() -> Vec<(String, String)> {
    let text = reference("cloudhsm-cli");
    let rows = text
        .split_once("\n## 16. ")
        .unwrap()
        .1
        .lines()
        .filter_map(|line| line.strip_prefix("| `"));
    let row = |row: &str| {
        (
            row.split('`').next().unwrap().to_owned(),
            row.rsplit('|').nth(1).unwrap().trim().to_owned(),
        )
    };
    rows.map(row).collect()
}

#[test]
fn every_line_of_the_reference_works_or_says_that_it_does_not() {
    let native = Native::installed("--preset single --cluster-id cluster-1234abcdefg");
    assert!(listed().len() > 30);
    for (line, does) in listed() {
        let run = |strict| native.bash(&format!("{ADMIN}; HSM_DOJO_STRICT={strict} {line}"));
        let strict = run(1);
        if does == "refused" {
            let answer: serde_json::Value = serde_json::from_str(&strict.out)
                .unwrap_or_else(|_| panic!("{line}: {}", strict.words));
            assert_eq!(
                (&answer["error_code"], strict.words.as_str(), strict.status),
                (&1.into(), "", Some(1)),
                "{line}"
            );
            continue;
        }
        if does == "works" {
            assert_eq!(
                (strict.words.as_str(), strict.status),
                ("", Some(0)),
                "{line}: {}",
                strict.out
            );
            continue;
        }
        let lenient = run(0);
        assert_eq!(
            (strict.status, lenient.status),
            (Some(69), Some(1)),
            "{line}: {}",
            strict.words
        );
        for run in [strict, lenient] {
            assert!(
                run.out.is_empty() && run.words.starts_with("hsm-dojo: "),
                "{line}: {}{}",
                run.out,
                run.words
            );
            assert!(!run.words.contains("error"), "{line}: {}", run.words);
        }
    }
}

#[test]
fn the_table_has_every_published_option_of_configure_cli() {
    let (text, lines) = (reference("cloudhsm-cli"), listed());
    let syntax = text
        .split_once("configure-[ pkcs11")
        .unwrap()
        .1
        .split_once("```")
        .unwrap()
        .0;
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
fn every_command_of_cmu_works_or_ends_a_strict_run() {
    let native = Native::installed("--preset single");
    let text = reference("cmu");
    let headings = text
        .lines()
        .filter_map(|line| line.strip_prefix("### 9.")?.split_once(' '))
        .map(|(_, rest)| rest);
    let names: Vec<_> = headings.filter(|rest| !rest.contains(' ')).collect();
    assert!(names.len() > 20, "{names:?}");
    for name in names {
        let run = native.bash(&format!(
            "HSM_DOJO_STRICT=1 cloudhsm_mgmt_util {CONFIG} <<<$'server 0\\n{name}'"
        ));
        let expected = if hsm_dojo::cmu::COMMANDS
            .iter()
            .any(|command| command.name == name)
        {
            0
        } else {
            69
        };
        assert!(
            run.status == Some(expected) && !run.out.contains("Invalid command"),
            "{name}: {}",
            run.out
        );
    }
}

#[test]
fn one_option_does_not_cancel_a_call() {
    real_programs::need("jq");
    let native = Native::installed("--preset new-client");
    native.ok(
        "hsm-dojo certificate w.json >etc/customerCA.crt; configure-cli -a 10.0.1.12 --disable-key-availability-check",
    );
    native.ok(
        "jq -e .clusters[0].cluster.options.disable_key_availability_check etc/cloudhsm-cli.cfg",
    );
    native.ok("cloudhsm-cli cluster activate --password Kiyomizu7");
    for (line, option) in [
        ("configure-cli -a 10.7.7.7 --endpoint x", "--endpoint"),
        ("configure --ssl --pkey k --cert c -a 10.7.7.7", "--ssl"),
    ] {
        let run = native.bash(line);
        assert!(
            run.status == Some(0)
                && run
                    .words
                    .contains(&format!("{option}. The other options still apply.")),
            "{}",
            run.words
        );
        assert_eq!(
            native.bash(&format!("HSM_DOJO_STRICT=1 {line}")).status,
            Some(69)
        );
    }
    native.ok("grep 10.7.7.7 etc/cloudhsm-cli.cfg; grep 10.7.7.7 etc/cloudhsm_mgmt_util.cfg");
}

#[test]
fn replicate_copies_a_user_to_the_hsms_that_lack_it() {
    let native = Native::installed("--preset out-of-sync --cluster-id cluster-1234abcdefg");
    let replicate = |name: &str| {
        format!(
            "cloudhsm-cli user replicate --username {name} --role crypto-user --source-cluster-id cluster-1234abcdefg \
             --destination-cluster-id cluster-1234abcdefg"
        )
    };
    assert!(
        native
            .bash(&replicate("example_user"))
            .out
            .contains("User is not logged in")
    );
    assert!(
        native
            .bash(&format!("{ADMIN}; {}", replicate("nobody")))
            .out
            .contains("Specified user does not exist")
    );
    native.ok("hsm-dojo fault w.json 10.0.3.11 'fails syncUser 1 max-users'");
    let failed = native.bash(&format!("{ADMIN}; {}", replicate("example_user")));
    assert!(
        failed.status == Some(1)
            && failed
                .out
                .contains("User replicate failed on 1 of 3 connections"),
        "{}",
        failed.out
    );
    let answer = native.ok(&format!("{ADMIN}; {}", replicate("example_user")));
    let user = serde_json::json!({"username": "example_user", "role": "crypto-user", "locked": "false", "mfa": [], "quorum": [], "cluster-coverage": "full"});
    let data = serde_json::json!({"user": user, "message": "Successfully replicated user"});
    assert_eq!(
        answer,
        format!("{:#}\n", serde_json::json!({"error_code": 0, "data": data}))
    );
    native.ok("hsm-dojo check w.json 'password example_user is password1 on all'");
}

#[test]
fn every_kind_of_unsupported_call_is_recorded() {
    for (call, listed) in [
        ("hsm-dojo aws s3 ls", "aws s3"),
        (
            "hsm-dojo cli interactive <<<'user list --config other.cfg'",
            "user list --config",
        ),
        (
            "hsm-dojo kmu singlecmd importPrivateKey",
            "importPrivateKey",
        ),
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
            let native = Native::installed("--preset keys");
            native.ok(&format!(
                "export HSM_DOJO_STATE=w.json; HSM_DOJO_STRICT={strict} {call} 2>/dev/null || true"
            ));
            let checked = native.bash("hsm-dojo check w.json all-simulated");
            assert_eq!(checked.out, "check failed: all-simulated\n", "{call}");
            assert_eq!(checked.status, Some(1), "{call}");
            assert!(
                checked
                    .words
                    .starts_with("hsm-dojo: 1 call wasn't simulated"),
                "{call}: {}",
                checked.words
            );
            assert!(checked.words.contains(listed), "{call}: {}", checked.words);
        }
    }
}

#[test]
fn check_lists_unsupported_calls_even_when_it_passes() {
    let native = Native::installed("--preset single");
    native.ok("hsm-dojo --state w.json <<<'man ls; man ls; man cat'");
    let checked = native.bash("hsm-dojo check w.json 'state ACTIVE'");
    assert_eq!((checked.out.as_str(), checked.status), ("", Some(0)));
    assert_eq!(
        checked.words,
        "hsm-dojo: 3 calls weren't simulated, so the real tools may produce a different result:\nhsm-dojo:     HSM \
         Dojo doesn't include the man page for ls. (2 times)\nhsm-dojo:     HSM Dojo doesn't include the man page for \
         cat.\n"
    );
}

#[test]
fn calls_beyond_the_list_are_still_counted() {
    let native = Native::installed("--preset single");
    native.ok("hsm-dojo --state w.json <<<'for n in $(seq 50); do date -d day$n; done; true'");
    let words = native.bash("hsm-dojo check w.json healthy").words;
    assert!(words.starts_with("hsm-dojo: 50 calls"), "{words}");
    assert!(words.ends_with("and 30 more\n"), "{words}");
}

#[test]
fn a_lab_keeps_its_unsupported_calls_until_they_are_undone() {
    let native = Native::new();
    native.ok("hsm-dojo --lesson users --state lab.json <<<$':connect\\nman ls\\n:undo'");
    native.ok("hsm-dojo check lab.json all-simulated");
    native.ok("hsm-dojo --state lab.json <<<'man ls'; hsm-dojo aws --state lab.json s3 ls || true");
    let checked = native.bash("hsm-dojo check lab.json all-simulated");
    assert_eq!(checked.status, Some(1));
    assert!(
        checked.words.starts_with("hsm-dojo: 2 calls"),
        "{}",
        checked.words
    );
}

#[test]
fn the_record_holds_no_password() {
    let native = Native::installed("--preset single");
    native.ok(&format!(
        "{ADMIN}; cloudhsm-cli user create --username ann --role crypto-user --password swordfish"
    ));
    native.ok("export HSM_DOJO_STATE=w.json
        hsm-dojo aws configure swordfish || true
        hsm-dojo aws configure Kiyomizu7 || true
        hsm-dojo aws secretsmanager create-secret --secret-string opensesame || true
        hsm-dojo <<<'curl https://ann:opensesame@example.invalid/' || true");
    assert!(
        native
            .bash("hsm-dojo check w.json healthy")
            .words
            .starts_with("hsm-dojo: 4 calls")
    );
    let saved = fs::read_to_string(native.path("w.json")).unwrap();
    for password in ["swordfish", "Kiyomizu7", "opensesame"] {
        assert!(!saved.contains(password), "{password}");
    }
}

#[test]
fn a_link_to_an_unsupported_tool_is_recorded() {
    let native = Native::installed("--preset single");
    assert_eq!(
        native
            .bash("ln -s \"$(command -v hsm-dojo)\" bin/pkpspeed; bin/pkpspeed")
            .status,
        Some(69)
    );
    let checked = native.bash("hsm-dojo check w.json all-simulated");
    assert_eq!(checked.status, Some(1));
    assert!(
        checked.words.contains("doesn't simulate pkpspeed."),
        "{}",
        checked.words
    );
}
