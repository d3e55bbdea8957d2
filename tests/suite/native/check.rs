//! `hsm-dojo check`: facts that hold, facts that do not, and words that are no fact.

use crate::support::native::{CONFIG, Native, run};

#[test]
fn each_fact_holds_where_it_is_so_and_only_there() {
    let native = Native::installed("--preset out-of-sync");
    native.ok(&format!(
        "cloudhsm_mgmt_util {CONFIG} <<<'loginHSM CU example_user wrong-1'"
    ));
    let mut tried = Vec::new();
    for (holds, fails) in [
        ("state ACTIVE", "state INITIALIZED"),
        ("cluster-state is ACTIVE", "not state ACTIVE"),
        ("user admin", "user nobody on any"),
        ("user Example_User on any", "user example_user on all"),
        (
            "user example_user type crypto-user on 10.0.2.9",
            "user example_user type CO on 10.0.2.9",
        ),
        ("user admin type admin", "user admin type CU"),
        ("not user nobody", "not user example_user"),
        (
            "no-other-users admin example_officer example_user",
            "no-other-users admin",
        ),
        ("officers 2", "officers 3"),
        (
            "password admin is co12345",
            "password example_officer is password1",
        ),
        ("not user nobody on all", "not user example_user on all"),
        ("not locked ADMIN", "not locked amdin on any"),
        (
            "servers-agree ids name admin",
            "servers-agree passwords name exampel_user",
        ),
        ("not locked admin", "locked admin on any"),
        (
            "failures example_user least 1 on 10.0.2.9",
            "failures example_user least 2 on any",
        ),
        ("servers-agree passwords name admin", "servers-agree users"),
        (
            "not key-registered admin for quorum",
            "key-registered admin for login",
        ),
        ("m-value 3 is 1", "m-value 3 is 2"),
        ("enough-approvers", "not enough-approvers"),
        ("not officer-logged-in", "officer-logged-in on any"),
        ("healthy", "not healthy"),
        ("configured", "not configured"),
        ("cli-configured", "not cli-configured"),
        ("certificate-right", "not certificate-right"),
        ("all-simulated", "not all-simulated"),
    ] {
        let checked = run(native.dojo(&["check", "w.json", holds, fails]), "");
        let lines: Vec<_> = checked
            .out
            .lines()
            .map(|line| line.split(" (").next().unwrap())
            .collect();
        assert_eq!(
            (lines, checked.status),
            (vec![&*format!("check failed: {fails}")], Some(1)),
            "{}",
            checked.words
        );
        tried.push(holds);
    }
    let all = run(
        native.dojo(&[&["check", "w.json"], &tried[..]].concat()),
        "",
    );
    assert_eq!(
        (all.out.as_str(), all.words.as_str(), all.status),
        ("", "", Some(0))
    );
    let help = native.ok("hsm-dojo help check");
    let forms = help
        .lines()
        .skip_while(|line| !line.starts_with("  state "))
        .take_while(|line| !line.is_empty());
    for name in forms.filter_map(|line| line.strip_prefix("  ")?.split(' ').next()) {
        assert!(
            tried
                .iter()
                .any(|fact| fact.trim_start_matches("not ").starts_with(name)),
            "{name} is not tried"
        );
    }
    let partly = native.bash("hsm-dojo check w.json 'user example_user'");
    assert_eq!(
        partly.out,
        "check failed: user example_user (fails on 10.0.3.11)\n"
    );
}

#[test]
fn a_refused_user_is_no_user() {
    let native = Native::installed("--preset single");
    let checked = native.bash(
        "hsm-dojo fault w.json 10.0.2.9 'fails createUser alice 1 max-users'
        CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345 cloudhsm-cli user create --username alice --role crypto-user \
            --password Kiyomizu8 >/dev/null
        hsm-dojo check w.json 'user alice on all'",
    );
    assert_eq!(
        (checked.out.as_str(), checked.status),
        ("check failed: user alice on all\n", Some(1))
    );
}

#[test]
fn what_is_no_fact_never_passes() {
    let native = Native::installed("--preset single");
    for (facts, cause) in [
        ("", "missing a condition"),
        ("''", "the condition is empty"),
        ("not", "the condition is empty"),
        ("user admin", "requires the \"name\" field"),
        ("'not usr admin'", "Did you mean user?"),
        ("'not state active'", "Did you mean ACTIVE?"),
        ("'not user admin on 10.9.9.9'", "there's no HSM at 10.9.9.9"),
        ("'not user admin type officer'", "unknown type"),
        ("'not user admin,bob'", "isn't a valid username"),
        ("'no-other-users admin on all'", "isn't a valid username"),
        ("'not user admin on'", "expected 'user NAME"),
        ("'not m-value 7 is 2'", "unknown service"),
        ("'not logged-in'", "unknown condition"),
        ("'not key label=card data'", "a second pair of quotes"),
        ("'not key label=a,b'", "put quotes around it"),
        ("'not key label=\"card data'", "a closing quote is missing"),
        ("'not key label=\"card data\"x'", "must be followed by"),
        ("'officers many'", "a number greater than 0"),
    ] {
        let refused = native.bash(&format!("hsm-dojo check w.json {facts}"));
        assert!(
            refused.status == Some(2) && refused.words.contains(cause),
            "{facts}: {}",
            refused.words
        );
    }
}

const ALICE: [(&str, &str); 2] = [
    ("CLOUDHSM_ROLE", "crypto-user"),
    ("CLOUDHSM_PIN", "alice:password1"),
];
const ADMIN: [(&str, &str); 2] = [
    ("CLOUDHSM_ROLE", "admin"),
    ("CLOUDHSM_PIN", "admin:co12345"),
];

fn cli(native: &Native, login: [(&str, &str); 2], arguments: &[&str]) {
    let mut command = native.command(native.path("bin/cloudhsm-cli"), arguments);
    command.envs(login);
    let outcome = run(command, "");
    assert_eq!(
        outcome.status,
        Some(0),
        "{arguments:?}: {}{}",
        outcome.out,
        outcome.words
    );
}

fn generate_key(native: &Native, label: &str) {
    cli(
        native,
        ALICE,
        &[
            "key",
            "generate-symmetric",
            "aes",
            "--label",
            label,
            "--key-length-bytes",
            "32",
        ],
    );
}

#[track_caller]
fn assert_holds(native: &Native, fact: &str, expected: bool) {
    let checked = run(native.dojo(&["check", "w.json", fact]), "");
    assert_eq!(
        checked.status,
        Some(i32::from(!expected)),
        "{fact}: {}{}",
        checked.out,
        checked.words
    );
}

#[test]
fn any_key_label_can_be_named() {
    let native = Native::installed("--preset active-cluster");
    for label in [
        "card data",
        " a  b ",
        "a,count=2",
        "a=b on all",
        r#"it's "x" \"#,
        "clé\u{3000}鍵",
        "a\tb\nc",
        "plain",
    ] {
        let fact = format!(
            "key label=\"{}\",owner=alice on all",
            label.replace('\\', r"\\").replace('"', "\\\"")
        );
        assert_holds(&native, &fact, false);
        generate_key(&native, label);
        assert_holds(&native, &fact, true);
        assert_holds(&native, &format!("not {fact}"), false);
    }
    assert_holds(&native, "key label='card data'", true);
    assert_holds(&native, "key label='card data',count=2", false);
    assert_holds(&native, "key label='card  data'", false);
}

#[test]
fn quotes_that_are_part_of_a_label_stay_literal() {
    let native = Native::installed("--preset active-cluster");
    for label in [r#""x""#, "'open", "bob's"] {
        generate_key(&native, label);
        assert_holds(&native, &format!("key label={label}"), true);
    }
    generate_key(&native, "x");
    generate_key(&native, "x");
    assert_holds(&native, r#"key label="x",count=2"#, false);
    assert_holds(&native, "key label='x',count=2", true);
}

#[test]
fn any_password_and_user_name_can_be_named() {
    let native = Native::installed("--preset single");
    for (name, password) in [("on", "one,two=3"), ("bob", r#""in-quotes""#)] {
        cli(
            &native,
            ADMIN,
            &[
                "user",
                "create",
                "--username",
                name,
                "--role",
                "crypto-user",
                "--password",
                password,
            ],
        );
    }
    assert_holds(&native, "user 'on' on all", true);
    assert_holds(&native, "password 'on' is 'one,two=3'", true);
    assert_holds(&native, "password 'on' is 'one,two'", false);
    assert_holds(&native, r#"password bob is "in-quotes""#, true);
    assert_holds(&native, "password bob is in-quotes", false);
    assert_holds(&native, "password admin is 'co12345'", false);
}
