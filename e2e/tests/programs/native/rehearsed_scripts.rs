//! Compares a rehearsal's verdict on a script with real Bash running the installed tools.

use dojo_e2e::real_programs;

use super::custom_ca::with_certificates;
use crate::support::{native::NativeEnv, root};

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

/// Runs `script.sh` both ways from the same state. Returns `true` if it succeeds.
fn agreed_result(native: &NativeEnv, init: &str, arguments: &str) -> bool {
    let variables = ENVIRONMENT.join(" ");
    let options = ENVIRONMENT.map(|it| format!("--set {it}")).join(" ");
    native.bash_ok(&format!(
        "hsm-dojo init w.json --force --seed 1 {init}; test -d bin || hsm-dojo install bin --state w.json --aws"
    ));
    let rehearsed = native.bash(&format!(
        "hsm-dojo rehearse script.sh --state w.json --dry-run --root {options} -- {arguments}"
    ));
    let real = native.bash(&format!(
        "PATH=$PWD/bin:$PATH {TOOLS} {variables} bash script.sh {arguments} </dev/null"
    ));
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
        let path = root().join("examples/scripts").join(name);
        native.write_file("script.sh", std::fs::read_to_string(path).unwrap());
        assert_eq!(agreed_result(&native, init, arguments), succeeds, "{name}");
    }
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
