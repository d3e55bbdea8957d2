//! Compares a rehearsal's verdict on a script with real Bash running the installed tools.

use dojo_e2e::real_programs;

use super::custom_ca::with_certificates;
use crate::support::{
    assert_contains,
    native::{NativeEnv, RunOutput, assert_status},
    root,
};

const ENVIRONMENT: [&str; 7] = [
    "CA_PASSPHRASE=Ginkakuji9",
    "CLOUDHSM_ROLE=admin",
    "CLOUDHSM_PIN=admin:co12345",
    "ADMIN_PASSWORD=Kiyomizu7",
    "CO_PASSWORD=co12345",
    "SECOND_PASSWORD=Kiyomizu8",
    "USER_PASSWORD=Kiyomizu9",
];

const TOOLS: &str = "AWS=$PWD/bin/aws CMU=$PWD/bin/cloudhsm_mgmt_util CLI=$PWD/bin/cloudhsm-cli \
    CONFIGURE_CLI=$PWD/bin/configure-cli CONFIGURE=$PWD/bin/configure CLOUDHSM_ETC=$PWD/etc POLL=0";

/// Replaces `sleep` in real Bash, so that a script fails instead of polling forever.
const POLL_LIMIT: &str =
    "sleep() { (( (polls = ${polls:-0} + 1) < 100 )) || exit 1; }; export -f sleep";

fn example(name: &str) -> String {
    std::fs::read_to_string(root().join("examples/scripts").join(name)).unwrap()
}

/// Rehearses `script.sh`. `start` has the options that choose the starting point.
fn rehearse(native: &NativeEnv, start: &str, arguments: &str) -> RunOutput {
    let options = ENVIRONMENT.map(|it| format!("--set {it}")).join(" ");
    native.bash(&format!(
        "hsm-dojo rehearse script.sh {start} --root {options} -- {arguments}"
    ))
}

/// Runs `script.sh` from the same state in a rehearsal and then in real Bash.
fn run_both_ways(native: &NativeEnv, init: &str, arguments: &str) -> [RunOutput; 2] {
    let variables = ENVIRONMENT.join(" ");
    native.bash_ok(&format!(
        "hsm-dojo init w.json --force --seed 1 {init}; test -d bin || hsm-dojo install bin --state w.json --aws"
    ));
    let rehearsed = rehearse(native, "--state w.json --dry-run", arguments);
    let real = native.bash(&format!(
        "{POLL_LIMIT}
        PATH=$PWD/bin:$PATH {TOOLS} {variables} bash script.sh {arguments} </dev/null"
    ));
    [rehearsed, real]
}

/// Asserts that `script.sh` gets the same verdict both ways. Returns `true` if it succeeds.
fn agreed_result(native: &NativeEnv, init: &str, arguments: &str) -> bool {
    let [rehearsed, real] = run_both_ways(native, init, arguments);
    let succeeded = real.status == Some(0);
    assert_eq!(
        rehearsed.status,
        Some(i32::from(!succeeded)),
        "{arguments}\n{}{}\n{}{}",
        rehearsed.stdout,
        rehearsed.stderr,
        real.stdout,
        real.stderr
    );
    succeeded
}

#[test]
fn the_examples_get_the_verdict_that_bash_gives() {
    real_programs::require("jq");
    let (subnet, zone) = ("subnet-fd54af9b", "us-west-2a");
    for (name, init, arguments, succeeds) in [
        ("activate.sh", "--preset activation", "", true),
        ("activate.sh", "--preset single", "", false),
        ("create-users.sh", "--preset single", "carol dave", true),
        ("create-users.sh", "--preset single", "bad-name", false),
        ("cli-activate.sh", "--preset activation", "carol", true),
        ("cli-activate.sh", "--preset activation", "bad-name", false),
        ("cli-play.sh", "--preset activation", "carol dave", true),
        ("cli-play.sh", "--preset activation", "bad-name", false),
        ("cli-road.sh", "--preset empty-account", "carol", true),
        (
            "cli-road-jq.sh",
            "--preset empty-account",
            &format!("carol {subnet} subnet-49a1bc00"),
            true,
        ),
        (
            "cli-road-resume.sh",
            "--preset empty-account",
            &format!("carol {subnet} {zone}"),
            true,
        ),
    ] {
        let native = with_certificates();
        native.write_file("script.sh", example(name));
        assert_eq!(agreed_result(&native, init, arguments), succeeds, "{name}");
    }
}

/// Returns each line of `script` that calls its polling function, with the script that's left
/// without that line.
fn without_each_wait(script: &str) -> impl Iterator<Item = (&str, String)> {
    let is_wait = |line: &str| {
        matches!(
            line.split_whitespace().next(),
            Some("wait_for" | "wait_until")
        )
    };
    let waits = script
        .lines()
        .enumerate()
        .filter(move |(_, line)| is_wait(line));
    waits.map(|(index, wait)| {
        let mut lines: Vec<_> = script.lines().collect();
        lines.remove(index);
        (wait.trim(), lines.join("\n") + "\n")
    })
}

/// Removes the example's waits one at a time, and asserts that no copy that fails in real Bash
/// passes a rehearsal, whether that starts from a state file or a preset. Returns the waits whose
/// removal fails in real Bash.
fn required_waits(name: &str, init: &str, arguments: &str) -> Vec<String> {
    real_programs::require("jq");
    let with_script = |script: &str| {
        let native = with_certificates();
        native.write_file("script.sh", script);
        native
    };
    let original = example(name);
    let native = with_script(&original);
    assert!(agreed_result(&native, init, arguments), "{name}");
    assert_status(&rehearse(&native, init, arguments), 0);

    let mut required = Vec::new();
    let mut false_passes = Vec::new();
    for (wait, script) in without_each_wait(&original) {
        let native = with_script(&script);
        let [from_state, real] = run_both_ways(&native, init, arguments);
        if real.status == Some(0) {
            continue;
        }
        required.push(wait.to_owned());
        let from_preset = rehearse(&native, init, arguments);
        for (start, rehearsed) in [("--state", from_state), (init, from_preset)] {
            if !matches!(rehearsed.status, Some(1 | 3)) {
                false_passes.push(format!(
                    "{name} without `{wait}`, with {start}:\n{}{}\nBash:\n{}",
                    rehearsed.stdout, rehearsed.stderr, real.stderr
                ));
            }
        }
    }
    assert!(false_passes.is_empty(), "{}", false_passes.join("\n"));
    required
}

#[test]
fn cli_setup_does_not_pass_without_a_wait_that_it_needs() {
    let required = required_waits("cli-road.sh", "--preset empty-account", "carol");
    assert_contains(&required.join("\n"), "'Clusters[].Hsms[].State' ACTIVE");
}

#[test]
fn cmu_setup_does_not_pass_without_a_wait_that_it_needs() {
    let arguments = "carol subnet-fd54af9b us-west-2a";
    let required = required_waits("road.sh", "--preset empty-account-2023", arguments);
    assert_contains(&required.join("\n"), "State UNINITIALIZED");
}

#[test]
fn a_second_hsm_does_not_pass_without_the_wait_after_activation() {
    let arguments = "carol subnet-fd54af9b subnet-49a1bc00";
    let required = required_waits("cli-road-jq.sh", "--preset empty-account", arguments);
    assert_contains(&required.join("\n"), r#"wait_until '.State == "ACTIVE"'"#);
}

#[test]
fn generated_scripts_get_the_verdict_that_bash_gives() {
    let readers = [
        r#"name=${1:?usage}"#,
        r#"[ $# -eq 1 ] || exit 2; name=$1"#,
        r#"for name; do :; done"#,
    ];
    let traps = [
        "",
        r#"trap 'cli user delete --username "$name" --role crypto-user' EXIT"#,
        r#"undo() { cli user delete --username "$name" --role admin; }; trap undo EXIT"#,
    ];
    let guards = [
        r#"main "$@""#,
        r#"if [[ ${BASH_SOURCE[0]} == "$0" ]]; then main "$@"; fi"#,
        r#"cd "$(dirname "$0")" && main "$@"; exit"#,
    ];
    let native = with_certificates();
    let mut successes = 0;
    // Every pair of choices appears together once.
    for (first, second) in (0..3).flat_map(|first| (0..3).map(move |second| (first, second))) {
        let script = format!(
            "#!/bin/bash\nset -euo pipefail\n\
             cli() {{ \"${{CLI:-/opt/cloudhsm/bin/cloudhsm-cli}}\" \"$@\"; }}\n\n\
             main() {{\n  {}\n  {}\n  \
             cli user create --username \"$name\" --role crypto-user --password \"$USER_PASSWORD\"\n\
             }}\n\n{}\n",
            readers[first],
            traps[second],
            guards[(first + second) % 3]
        );
        native.write_file("script.sh", &script);
        for name in ["newcomer", "bad-name"] {
            successes += usize::from(agreed_result(&native, "--preset active-cluster", name));
        }
    }
    assert_eq!(successes, 6);
}

#[test]
fn no_example_is_blamed_when_it_gets_nothing_but_its_passwords() {
    let native = NativeEnv::new();
    let options = ENVIRONMENT.map(|it| format!("--set {it}"));
    let passwords: Vec<_> = options
        .into_iter()
        .filter(|it| it.contains("PASS"))
        .collect();
    for entry in std::fs::read_dir(root().join("examples/scripts")).unwrap() {
        let path = entry.unwrap().path();
        let is_bash = path.extension().is_some_and(|it| it == "sh");
        let rehearse = format!("hsm-dojo rehearse '{}' --seed 1", path.display());
        assert_eq!(native.bash(&rehearse).status, Some(2), "{rehearse}");
        let result = native.bash(&format!("{rehearse} {}", passwords.join(" ")));
        let allowed: &[i32] = if is_bash { &[0, 3] } else { &[2] };
        assert!(
            allowed.contains(&result.status.unwrap()),
            "{rehearse}\n{}",
            result.stdout
        );
    }
}
