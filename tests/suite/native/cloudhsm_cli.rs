//! CloudHSM CLI as a native program: on a pseudoterminal, in pipes, and beside CMU on one state file. `scripts` has the
//! activation by `pexpect`, and by single commands with `jq`.

use hsm_dojo::hsm::{Hsm, UserType};
use serde_json::{Value, json};

use crate::support::{
    native::{Native, Run, run},
    pty::Terminal,
};

const PROMPT: &str = "aws-cloudhsm > ";
const ENTER: &str = "Enter password:";
const CONFIRM: &str = "Confirm password:";

/// The tool on the world in the file `world`, with some variables and input.
fn cli_with(native: &Native, variables: &[(&str, &str)], input: &str, args: &[&str]) -> Run {
    let mut command = native.command(native.path("cloudhsm-cli"), args);
    command
        .env("HSM_DOJO_STATE", "world")
        .envs(variables.iter().copied());
    run(command, input)
}

fn cli(native: &Native, args: &[&str]) -> Run {
    cli_with(native, &[], "", args)
}

/// The words of a command that are written with blanks between them.
fn words(line: &str) -> Vec<&str> {
    line.split(' ').collect()
}

/// Returns the data of a command that has succeeded.
fn data(run: &Run) -> Value {
    let answer: Value =
        serde_json::from_str(&run.out).unwrap_or_else(|error| panic!("{error}: {}", run.out));
    assert_eq!(
        (&answer["error_code"], run.status),
        (&json!(0), Some(0)),
        "{}",
        run.out
    );
    answer["data"].clone()
}

/// Returns the reason of a command that was refused.
fn refusal(run: &Run) -> String {
    let answer: Value =
        serde_json::from_str(&run.out).unwrap_or_else(|error| panic!("{error}: {}", run.out));
    assert_eq!(
        (&answer["error_code"], run.status),
        (&json!(1), Some(1)),
        "{}",
        run.out
    );
    answer["data"].as_str().unwrap().to_owned()
}

/// A member of each user in `user list`.
fn users(native: &Native, member: &str) -> Vec<(String, String)> {
    let listed = data(&cli(native, &["user", "list"]));
    let text = |user: &Value, name: &str| user[name].as_str().unwrap().to_owned();
    listed["users"]
        .as_array()
        .unwrap()
        .iter()
        .map(|user| (text(user, "username"), text(user, member)))
        .collect()
}

fn pair(name: &str, value: &str) -> (String, String) {
    (name.to_owned(), value.to_owned())
}

#[test]
fn the_activation_by_hand_matches_the_page_exactly() {
    let listed = |role: &str| {
        let user = |name: &str, role: &str| {
            format!(
                "      {{\n        \"username\": \"{name}\",\n        \"role\": \"{role}\",\n        \"locked\": \"false\",\n        \
                 \"mfa\": [],\n        \"cluster-coverage\": \"full\"\n      }}"
            )
        };
        let users = [
            user("admin", role),
            user("app_user", "internal(APPLIANCE_USER)"),
        ]
        .join(",\n");
        let text = format!(
            "{{\n  \"error_code\": 0,\n  \"data\": {{\n    \"users\": [\n{users}\n    ]\n  }}\n}}\n{PROMPT}"
        );
        text.replace('\n', "\r\n")
    };
    let activated =
        "{\r\n  \"error_code\": 0,\r\n  \"data\": \"Cluster activation successful\"\r\n}\r\n";
    let mut terminal = Terminal::new("cloudhsm-cli", &["interactive"]);
    terminal.expect(PROMPT);
    terminal.type_line("user list", &listed("unactivated-admin"));
    terminal.type_line("cluster activate", ENTER);
    terminal.type_hidden("Kiyomizu7", CONFIRM);
    terminal.type_hidden("Kiyomizu7", &format!("{activated}{PROMPT}"));
    terminal.type_line("user list", &listed("admin"));
    terminal.type_line("quit", "");
    terminal.ended(0);
}

#[test]
fn an_interrupt_and_the_end_of_input_are_answered_at_every_prompt() {
    let activate = ["cluster", "activate"];
    // The answer to Ctrl-C, then what Ctrl-D leads to, and the status after it.
    for (args, lines, echo, after, status) in [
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
        let at_prompt = || {
            let mut terminal = Terminal::new("cloudhsm-cli", args);
            terminal.expect(if args == activate { ENTER } else { PROMPT });
            for line in lines {
                match *line {
                    "cluster activate" => terminal.type_line(line, ENTER),
                    entry => terminal.type_hidden(entry, CONFIRM),
                }
            }
            terminal
        };
        let mut interrupted = at_prompt();
        interrupted.press('c', &format!("{echo}\r\n"));
        interrupted.ended(130);
        let mut ended = at_prompt();
        let is_hidden = echo.is_empty();
        ended.press(
            'd',
            &format!("{}{after}", if is_hidden { "\r\n" } else { "" }),
        );
        if !after.is_empty() {
            ended.press('d', "");
        }
        ended.ended(status);
    }
}

#[test]
fn standard_output_has_only_json_where_passwords_are_asked_for() {
    let native = Native::new();
    let activated = cli_with(
        &native,
        &[],
        "Kiyomizu7\nKiyomizu7\n",
        &["cluster", "activate"],
    );
    assert_eq!(
        activated.out,
        "{\n  \"error_code\": 0,\n  \"data\": \"Cluster activation successful\"\n}\n"
    );
    assert_eq!(activated.words, format!("{ENTER}\n{CONFIRM}\n"));
    let lines = "login --username admin --role admin\nKiyomizu7\nnonsense\nquit\n";
    let interactive = cli_with(&native, &[], lines, &["interactive"]);
    let logged_in = "{\n  \"error_code\": 0,\n  \"data\": {\n    \"username\": \"admin\",\n    \"role\": \"admin\"\n  }\n}\n";
    assert_eq!(
        interactive.out,
        format!("{PROMPT}{logged_in}{PROMPT}{PROMPT}")
    );
    assert!(interactive.words.starts_with(&format!(
        "{ENTER}\nerror: unrecognized subcommand 'nonsense'\n"
    )));
}

#[test]
fn errors_of_the_command_line_go_to_standard_error() {
    let native = Native::new();
    for (line, text) in [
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
        let wrong = cli(&native, &words(line));
        assert_eq!((wrong.out.as_str(), wrong.status), ("", Some(2)), "{line}");
        assert!(
            wrong.words.contains(text) && !wrong.words.contains("hsm-dojo"),
            "{line}: {}",
            wrong.words
        );
    }
    for line in [
        "--help",
        "help user create",
        "user list --help",
        "--version",
    ] {
        let help = cli(&native, &words(line));
        assert_eq!((help.words.as_str(), help.status), ("", Some(0)), "{line}");
        assert!(!help.out.is_empty(), "{line}");
    }
    let configure = |args: &[&str]| run(native.command(native.path("configure-cli"), args), "");
    let wrong = configure(&["update", "-a", "10.0.1.12"]);
    assert_eq!((wrong.out.as_str(), wrong.status), ("", Some(2)));
    assert!(
        wrong
            .words
            .starts_with("error: unrecognized subcommand 'update'"),
        "{}",
        wrong.words
    );
    let cluster = configure(&["--cluster-id", "cluster-1"]);
    assert_eq!((cluster.out.as_str(), cluster.status), ("", Some(1)));
    assert!(
        cluster
            .words
            .starts_with("hsm-dojo: This lab has only one cluster, cluster-"),
        "{}",
        cluster.words
    );
}

#[test]
fn a_cluster_is_activated_with_one_tool_and_used_with_the_other() {
    let native = Native::new();
    data(&cli(
        &native,
        &words("cluster activate --password Kiyomizu7"),
    ));
    let create = "loginHSM CO admin Kiyomizu7\ncreateUser CU alice password1\ny\nquit\n";
    assert!(
        run(native.shared(), create)
            .out
            .contains("createUser success on server 0(server1)")
    );
    let roles = [
        pair("admin", "admin"),
        pair("alice", "crypto-user"),
        pair("app_user", "internal(APPLIANCE_USER)"),
    ];
    assert_eq!(users(&native, "role"), roles);

    let native = Native::new();
    let activate = "loginHSM PRECO admin password\nchangePswd PRECO admin Kiyomizu7\ny\nquit\n";
    assert!(
        run(native.shared(), activate)
            .out
            .contains("changePswd success")
    );
    let again = cli(&native, &words("cluster activate --password Kiyomizu8"));
    assert_eq!(refusal(&again), "Cluster has already been activated");
    let admin = [
        ("CLOUDHSM_ROLE", "admin"),
        ("CLOUDHSM_PIN", "admin:Kiyomizu7"),
    ];
    let create = words("user create --username bob --role crypto-user --password password1");
    assert_eq!(
        data(&cli_with(&native, &admin, "", &create)),
        json!({"username": "bob", "role": "crypto-user"})
    );
    assert!(
        run(native.shared(), "loginHSM CU bob password1\nquit\n")
            .out
            .contains("loginHSM success")
    );
    assert!(
        native.world().cluster.clients().is_empty(),
        "nobody is left"
    );
}

#[test]
fn users_that_one_tool_has_locked_are_locked_for_the_other() {
    let native = Native::new();
    data(&cli(
        &native,
        &words("cluster activate --password Kiyomizu7"),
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
        data(&cli_with(&native, &admin, "", &create));
    }
    run(native.shared(), "loginHSM CU alice wrong12\n".repeat(6));
    let wrong = words("login --username bob --role crypto-user --password wrong123");
    for _ in 0..6 {
        assert_eq!(
            refusal(&cli(&native, &wrong)),
            "Incorrect authentication credentials."
        );
    }
    let locked = [
        pair("admin", "false"),
        pair("alice", "true"),
        pair("bob", "true"),
        pair("app_user", "false"),
    ];
    assert_eq!(users(&native, "locked"), locked);
    let lines = "loginHSM CU bob password1\nloginHSM CU alice password1\nquit\n";
    let out = run(native.shared(), lines).out;
    assert_eq!(
        (
            out.matches("loginHSM failed: ").count(),
            out.matches("success").count()
        ),
        (2, 0),
        "{out}"
    );
    let change =
        words("user change-password --username alice --role crypto-user --password password2");
    data(&cli_with(&native, &admin, "", &change));
    assert!(
        run(native.shared(), "loginHSM CU alice password2\nquit\n")
            .out
            .contains("loginHSM success")
    );
}

#[test]
fn a_single_command_needs_whole_and_right_variables() {
    let native = Native::new();
    data(&cli(
        &native,
        &words("cluster activate --password Kiyomizu7"),
    ));
    let create = words("user create --username bob --role crypto-user --password password1");
    let (role, pin) = ("CLOUDHSM_ROLE", "CLOUDHSM_PIN");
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
        let refused = cli_with(&native, variables, "", &create);
        assert_eq!(refusal(&refused), reason, "{variables:?}");
    }
    let user = |hsm: &Hsm| hsm.user(UserType::Cu, "bob").is_some();
    assert!(
        !native
            .world()
            .cluster
            .nodes()
            .iter()
            .any(|node| user(node.hsm()))
    );
}

#[test]
fn a_configuration_without_an_hsm_of_the_world_is_explained() {
    let native = Native::new();
    let configure = |args: &[&str]| {
        let mut command = native.command(native.path("configure-cli"), args);
        command.env("HSM_DOJO_STATE", "world");
        let done = run(command, "");
        assert_eq!(
            (done.out.as_str(), done.words.as_str(), done.status),
            ("", "", Some(0))
        );
    };
    configure(&["-a", "10.0.9.9"]);
    let failed = cli(&native, &["user", "list"]);
    assert_eq!((failed.out.as_str(), failed.status), ("", Some(1)));
    assert_eq!(
        failed.words,
        "Failed to initialize hsm1 context\nhsm-dojo: The configuration file /opt/cloudhsm/etc/cloudhsm-cli.cfg in \
         the lab lists 10.0.9.9, but there's no HSM at that IP address. The cluster's only HSM is at 10.0.1.12.\n"
    );
    configure(&["-a", "10.0.9.9", "10.0.1.12"]);
    assert_eq!(users(&native, "role").len(), 2);
    let refused = cli(&native, &words("cluster activate --password short"));
    assert_eq!(
        refusal(&refused),
        "Password must be between 8 and 32 characters"
    );
    assert_eq!(refused.words, "", "one HSM is enough");
}

#[test]
fn what_is_not_simulated_ends_a_strict_run() {
    let native = Native::new();
    for (variables, status) in [(&[][..], 1), (&[("HSM_DOJO_STRICT", "1")], 69)] {
        let later = cli_with(
            &native,
            variables,
            "",
            &words("quorum token-sign set-timeout --generated 5"),
        );
        assert_eq!((later.out.as_str(), later.status), ("", Some(status)));
        assert!(
            later
                .words
                .starts_with("hsm-dojo: HSM Dojo doesn't simulate quorum"),
            "{}",
            later.words
        );
    }
}
