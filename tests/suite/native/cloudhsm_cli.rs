//! Tests CloudHSM CLI as a standalone tool: on a pseudoterminal, through pipes, and sharing a state
//! file with CMU. The `scripts` module covers activating a cluster with pexpect and `jq`.

use dojo_cluster::hsm::UserType;
use serde_json::{Value, json};

use super::helpers::assert_status;
use crate::support::{
    assert_contains, assert_occurrences,
    native::{NativeEnv, RunOutput, run},
    pty::PtyTerminal,
};

const PROMPT: &str = "aws-cloudhsm > ";
const ENTER_PASSWORD: &str = "Enter password:";
const CONFIRM_PASSWORD: &str = "Confirm password:";

/// Runs CloudHSM CLI against a state file named `world`. Adds `variables` to the environment and
/// sends `input` to standard input.
fn run_cli_with(
    native: &NativeEnv,
    variables: &[(&str, &str)],
    input: &str,
    args: &[&str],
) -> RunOutput {
    let mut command = native.command(native.path("cloudhsm-cli"), args);
    command
        .env("HSM_DOJO_STATE", "world")
        .envs(variables.iter().copied());
    run(command, input)
}

fn run_cli(native: &NativeEnv, args: &[&str]) -> RunOutput {
    run_cli_with(native, &[], "", args)
}

fn split_args(line: &str) -> Vec<&str> {
    line.split(' ').collect()
}

/// Asserts that a command's `error_code` and exit status both equal `code`, then returns the `data`
/// field of its JSON output.
fn response_data(result: &RunOutput, code: i32) -> Value {
    let response: Value = serde_json::from_str(&result.stdout)
        .unwrap_or_else(|error| panic!("{error}: {}", result.stdout));
    assert_eq!(response["error_code"], json!(code), "{}", result.stdout);
    assert_status(result, code);
    response["data"].clone()
}

fn expect_success(result: &RunOutput) -> Value {
    response_data(result, 0)
}

fn expect_error(result: &RunOutput) -> String {
    response_data(result, 1).as_str().unwrap().to_owned()
}

/// Runs `user list` and returns each user's name along with the value of `field`.
fn list_users(native: &NativeEnv, field: &str) -> Vec<(String, String)> {
    let data = expect_success(&run_cli(native, &["user", "list"]));
    let text = |user: &Value, name: &str| user[name].as_str().unwrap().to_owned();
    data["users"]
        .as_array()
        .unwrap()
        .iter()
        .map(|user| (text(user, "username"), text(user, field)))
        .collect()
}

fn pair(name: &str, value: &str) -> (String, String) {
    (name.to_owned(), value.to_owned())
}

/// Returns what a terminal shows for `user list` on a new cluster, up to the next prompt.
fn expected_user_list(admin_role: &str) -> String {
    let user = |name: &str, role: &str| {
        format!(
            r#"      {{
        "username": "{name}",
        "role": "{role}",
        "locked": "false",
        "mfa": [],
        "cluster-coverage": "full"
      }}"#
        )
    };
    let users = [
        user("admin", admin_role),
        user("app_user", "internal(APPLIANCE_USER)"),
    ]
    .join(",\n");
    let text = format!(
        r#"{{
  "error_code": 0,
  "data": {{
    "users": [
{users}
    ]
  }}
}}
{PROMPT}"#
    );
    text.replace('\n', "\r\n")
}

#[test]
fn interactive_activation_matches_the_aws_guide() {
    let activated =
        "{\r\n  \"error_code\": 0,\r\n  \"data\": \"Cluster activation successful\"\r\n}\r\n";

    let mut terminal = PtyTerminal::new("cloudhsm-cli", &["interactive"]);
    terminal.expect(PROMPT);
    terminal.type_line("user list", &expected_user_list("unactivated-admin"));
    terminal.type_line("cluster activate", ENTER_PASSWORD);
    terminal.type_hidden("Kiyomizu7", CONFIRM_PASSWORD);
    terminal.type_hidden("Kiyomizu7", &format!("{activated}{PROMPT}"));
    terminal.type_line("user list", &expected_user_list("admin"));
    terminal.type_line("quit", "");
    terminal.expect_exit(0);
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "other systems echo Ctrl-D")]
fn handles_ctrl_c_and_ctrl_d_at_every_prompt() {
    let activate = ["cluster", "activate"];
    // Each case lists the arguments, the lines to type first, what Ctrl-C echoes, the prompt after
    // Ctrl-D (empty if the tool exits), and the exit status after Ctrl-D.
    for (args, lines, echo, next_prompt, status) in [
        (&["interactive"][..], &[][..], "^C", "", 0),
        (&["interactive"], &["cluster activate"], "", PROMPT, 0),
        (
            &["interactive"],
            &["cluster activate", "Kiyomizu7"],
            "",
            PROMPT,
            0,
        ),
        (&activate, &[], "", "", 1),
        (&activate, &["Kiyomizu7"], "", "", 1),
    ] {
        let start_at_prompt = || {
            let mut terminal = PtyTerminal::new("cloudhsm-cli", args);
            terminal.expect(if args == activate {
                ENTER_PASSWORD
            } else {
                PROMPT
            });
            for line in lines {
                match *line {
                    "cluster activate" => terminal.type_line(line, ENTER_PASSWORD),
                    password => terminal.type_hidden(password, CONFIRM_PASSWORD),
                }
            }
            terminal
        };

        let mut interrupted = start_at_prompt();
        interrupted.press_ctrl('c', &format!("{echo}\r\n"));
        interrupted.expect_exit(130);

        let mut closed = start_at_prompt();
        let is_hidden = echo.is_empty();
        let newline = if is_hidden { "\r\n" } else { "" };
        closed.press_ctrl('d', &format!("{newline}{next_prompt}"));
        if !next_prompt.is_empty() {
            closed.press_ctrl('d', "");
        }
        closed.expect_exit(status);
    }
}

#[test]
fn password_prompts_go_to_stderr() {
    let native = NativeEnv::new();
    native.bash_ok("hsm-dojo init world");
    let activated = run_cli_with(
        &native,
        &[],
        "Kiyomizu7\nKiyomizu7\n",
        &["cluster", "activate"],
    );
    assert_eq!(
        activated.stdout,
        "{\n  \"error_code\": 0,\n  \"data\": \"Cluster activation successful\"\n}\n"
    );
    assert_eq!(
        activated.stderr,
        format!("{ENTER_PASSWORD}\n{CONFIRM_PASSWORD}\n")
    );

    let lines = "login --username admin --role admin\nKiyomizu7\nnonsense\nquit\n";
    let interactive = run_cli_with(&native, &[], lines, &["interactive"]);
    let logged_in = r#"{
  "error_code": 0,
  "data": {
    "username": "admin",
    "role": "admin"
  }
}
"#;
    assert_eq!(
        interactive.stdout,
        format!("{PROMPT}{logged_in}{PROMPT}{PROMPT}")
    );
    assert!(interactive.stderr.starts_with(&format!(
        "{ENTER_PASSWORD}\nerror: unrecognized subcommand 'nonsense'\n"
    )));
}

#[test]
fn usage_errors_go_to_stderr() {
    let native = NativeEnv::new();
    native.bash_ok("hsm-dojo init world");
    for (line, message) in [
        ("nonsense", "error: unrecognized subcommand 'nonsense'"),
        ("user", "Usage: cloudhsm-cli user <COMMAND>"),
        (
            "login --role admin",
            "error: the following required arguments were not provided:",
        ),
        (
            "user list --nonsense",
            "error: unexpected argument '--nonsense' found",
        ),
    ] {
        let result = run_cli(&native, &split_args(line));
        assert_eq!(result.stdout, "", "{line}");
        assert_eq!(result.status, Some(2), "{line}");
        assert!(result.stderr.contains(message), "{line}: {}", result.stderr);
        assert!(
            !result.stderr.contains("hsm-dojo"),
            "{line}: {}",
            result.stderr
        );
    }

    for line in [
        "--help",
        "help user create",
        "user list --help",
        "--version",
    ] {
        let help = run_cli(&native, &split_args(line));
        assert_eq!(help.stderr, "", "{line}");
        assert_eq!(help.status, Some(0), "{line}");
        assert!(!help.stdout.is_empty(), "{line}");
    }

    let configure = |args: &[&str]| run(native.command(native.path("configure-cli"), args), "");
    let result = configure(&["update", "-a", "10.0.1.12"]);
    assert_eq!(result.stdout, "");
    assert_status(&result, 2);
    assert!(
        result
            .stderr
            .starts_with("error: unrecognized subcommand 'update'"),
        "{}",
        result.stderr
    );

    let unknown_cluster = configure(&["--cluster-id", "cluster-1"]);
    assert_eq!(unknown_cluster.stdout, "");
    assert_status(&unknown_cluster, 1);
    assert!(
        unknown_cluster
            .stderr
            .starts_with("hsm-dojo: This lab has only one cluster, cluster-"),
        "{}",
        unknown_cluster.stderr
    );
}

#[test]
fn cluster_activated_by_one_tool_works_with_the_other() {
    let native = NativeEnv::new();
    expect_success(&run_cli(
        &native,
        &split_args("cluster activate --password Kiyomizu7"),
    ));
    let create = "loginHSM CO admin Kiyomizu7\ncreateUser CU alice password1\ny\nquit\n";
    let result = run(native.cmu_with_state_file(), create);
    assert_contains(&result.stdout, "createUser success on server 0(server1)");
    let roles = [
        pair("admin", "admin"),
        pair("alice", "crypto-user"),
        pair("app_user", "internal(APPLIANCE_USER)"),
    ];
    assert_eq!(list_users(&native, "role"), roles);

    let native = NativeEnv::new();
    let activate = "loginHSM PRECO admin password\nchangePswd PRECO admin Kiyomizu7\ny\nquit\n";
    assert_contains(
        &run(native.cmu_with_state_file(), activate).stdout,
        "changePswd success",
    );
    let again = run_cli(
        &native,
        &split_args("cluster activate --password Kiyomizu8"),
    );
    assert_eq!(expect_error(&again), "Cluster has already been activated");

    let admin = [
        ("CLOUDHSM_ROLE", "admin"),
        ("CLOUDHSM_PIN", "admin:Kiyomizu7"),
    ];
    let create = split_args("user create --username bob --role crypto-user --password password1");
    assert_eq!(
        expect_success(&run_cli_with(&native, &admin, "", &create)),
        json!({"username": "bob", "role": "crypto-user"})
    );
    let result = run(
        native.cmu_with_state_file(),
        "loginHSM CU bob password1\nquit\n",
    );
    assert_contains(&result.stdout, "loginHSM success");
    assert!(
        native.world().cluster.current().clients().is_empty(),
        "every client should have disconnected"
    );
}

#[test]
fn lockout_in_one_tool_applies_to_the_other() {
    let native = NativeEnv::new();
    expect_success(&run_cli(
        &native,
        &split_args("cluster activate --password Kiyomizu7"),
    ));
    let admin = [
        ("CLOUDHSM_ROLE", "admin"),
        ("CLOUDHSM_PIN", "admin:Kiyomizu7"),
    ];
    for name in ["alice", "bob"] {
        let create = [
            "user",
            "create",
            "--username",
            name,
            "--role",
            "crypto-user",
            "--password",
            "password1",
        ];
        expect_success(&run_cli_with(&native, &admin, "", &create));
    }

    run(
        native.cmu_with_state_file(),
        "loginHSM CU alice wrong12\n".repeat(6),
    );
    let bad_login = split_args("login --username bob --role crypto-user --password wrong123");
    for _ in 0..6 {
        assert_eq!(
            expect_error(&run_cli(&native, &bad_login)),
            "Incorrect authentication credentials."
        );
    }

    let locked = [
        pair("admin", "false"),
        pair("alice", "true"),
        pair("bob", "true"),
        pair("app_user", "false"),
    ];
    assert_eq!(list_users(&native, "locked"), locked);
    let lines = "loginHSM CU bob password1\nloginHSM CU alice password1\nquit\n";
    let output = run(native.cmu_with_state_file(), lines).stdout;
    assert_occurrences(&output, "loginHSM failed: ", 2);
    assert_occurrences(&output, "success", 0);

    let change =
        split_args("user change-password --username alice --role crypto-user --password password2");
    expect_success(&run_cli_with(&native, &admin, "", &change));
    let result = run(
        native.cmu_with_state_file(),
        "loginHSM CU alice password2\nquit\n",
    );
    assert_contains(&result.stdout, "loginHSM success");
}

#[test]
fn single_command_mode_requires_valid_login_variables() {
    let native = NativeEnv::new();
    expect_success(&run_cli(
        &native,
        &split_args("cluster activate --password Kiyomizu7"),
    ));

    let create = split_args("user create --username bob --role crypto-user --password password1");
    let role = "CLOUDHSM_ROLE";
    let pin = "CLOUDHSM_PIN";
    let missing = |name: &str| format!("Environment variable {name} is missing or invalid");
    for (variables, reason) in [
        (&[][..], "User is not logged in".to_owned()),
        (&[(role, ""), (pin, "")], "User is not logged in".to_owned()),
        (&[(role, "admin")], missing(pin)),
        (&[(pin, "admin:Kiyomizu7")], missing(role)),
        (&[(role, "CO"), (pin, "admin:Kiyomizu7")], missing(role)),
        (&[(role, "admin"), (pin, "Kiyomizu7")], missing(pin)),
        (
            &[(role, "admin"), (pin, "admin:wrong123")],
            "Incorrect authentication credentials.".to_owned(),
        ),
        (
            &[(role, "crypto-user"), (pin, "admin:Kiyomizu7")],
            "Incorrect authentication credentials.".to_owned(),
        ),
    ] {
        let result = run_cli_with(&native, variables, "", &create);
        assert_eq!(expect_error(&result), reason, "{variables:?}");
    }

    for node in native.world().cluster.current().nodes() {
        assert!(node.hsm().user(UserType::Cu, "bob").is_none());
    }
}

#[test]
fn explains_config_that_lists_no_existing_hsm() {
    let native = NativeEnv::new();
    native.bash_ok("hsm-dojo init world");
    let configure = |args: &[&str]| {
        let mut command = native.command(native.path("configure-cli"), args);
        command.env("HSM_DOJO_STATE", "world");
        let result = run(command, "");
        assert_eq!(result.stdout, "");
        assert_eq!(result.stderr, "");
        assert_status(&result, 0);
    };

    configure(&["-a", "10.0.9.9"]);
    let failed = run_cli(&native, &["user", "list"]);
    assert_eq!(failed.stdout, "");
    assert_status(&failed, 1);
    assert_eq!(
        failed.stderr,
        "Failed to initialize hsm1 context\n\
         hsm-dojo: The configuration file /opt/cloudhsm/etc/cloudhsm-cli.cfg in the lab lists \
         10.0.9.9, but there's no HSM at that IP address. \
         The cluster's only HSM is at 10.0.1.12.\n"
    );

    configure(&["-a", "10.0.9.9", "10.0.1.12"]);
    assert_eq!(list_users(&native, "role").len(), 2);
    let rejected = run_cli(&native, &split_args("cluster activate --password short"));
    assert_eq!(
        expect_error(&rejected),
        "Password must be between 8 and 32 characters"
    );
    assert_eq!(
        rejected.stderr, "",
        "one valid HSM address should be enough to avoid a notice"
    );
}

#[test]
fn unsimulated_command_exits_with_69_in_strict_mode() {
    let native = NativeEnv::new();
    native.bash_ok("hsm-dojo init world");
    for (variables, status) in [(&[][..], 1), (&[("HSM_DOJO_STRICT", "1")], 69)] {
        let result = run_cli_with(
            &native,
            variables,
            "",
            &split_args("quorum token-sign set-timeout --generated 5"),
        );
        assert_eq!(result.stdout, "");
        assert_status(&result, status);
        assert!(
            result
                .stderr
                .starts_with("hsm-dojo: HSM Dojo doesn't simulate quorum"),
            "{}",
            result.stderr
        );
    }
}
