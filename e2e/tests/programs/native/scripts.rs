//! Runs the scripts in `examples/scripts`, which were written for the real tools.
//!
//! Each script runs unmodified, and the tools that it starts share one state file.

use std::{
    fs,
    path::{Path, PathBuf},
};

use dojo_cluster::hsm::{Hsm, UserType};
use dojo_e2e::real_programs;

use crate::support::{
    native::{NativeEnv, RunOutput, assert_status, lesson_listing, run, set_environment},
    root,
};

struct Interpreter {
    extension: &'static str,
    /// The interpreter program, followed by any arguments that precede the script's path.
    command: &'static [&'static str],
    /// The software that these scripts need. [`real_programs::require`] checks that it's installed.
    dependencies: &'static [&'static str],
}

const INTERPRETERS: [Interpreter; 3] = [
    Interpreter {
        extension: "expect",
        // `-nN` keeps `expect` from reading startup files.
        command: &["expect", "-nN", "-f"],
        dependencies: &["expect"],
    },
    Interpreter {
        extension: "py",
        command: &["python3"],
        dependencies: &["pexpect", "openssl"],
    },
    Interpreter {
        extension: "sh",
        command: &["sh"],
        dependencies: &[],
    },
];

/// A temporary directory with one state file, created from `preset`, that all scripts share.
struct SharedWorld {
    native: NativeEnv,
    preset: &'static str,
}

impl SharedWorld {
    fn new(preset: &'static str) -> Self {
        Self {
            native: NativeEnv::new(),
            preset,
        }
    }

    /// Runs a script from `examples/scripts` and asserts that it used no unsupported features.
    fn run(&self, name: &str, args: &[&str], env: &[(&str, &str)]) -> RunOutput {
        let extension = Path::new(name).extension().unwrap().to_str().unwrap();
        let interpreter = INTERPRETERS
            .iter()
            .find(|interpreter| interpreter.extension == extension)
            .unwrap();
        for dependency in interpreter.dependencies {
            real_programs::require(dependency);
        }

        let script = root().join("examples/scripts").join(name);
        let (program, options) = interpreter.command.split_first().unwrap();
        let mut command = self.native.command(program, options);
        set_environment(&mut command)
            .arg(script)
            .args(args)
            .env("CMU", self.native.path("cloudhsm_mgmt_util"))
            .env("CLI", self.native.path("cloudhsm-cli"))
            .env("HSM_DOJO_STATE", "world")
            .env("HSM_DOJO_PRESET", self.preset)
            .envs(env.iter().copied());

        let result = run(command, "");
        if self.native.path("world").exists() {
            self.native.bash_ok("hsm-dojo check world all-simulated");
        }
        result
    }

    /// Runs a script and asserts that it prints exactly `lines` and exits with `status`.
    fn assert_output(
        &self,
        name: &str,
        args: &[&str],
        env: &[(&str, &str)],
        lines: &[&str],
        status: i32,
    ) {
        let result = self.run(name, args, env);
        let printed: Vec<_> = result.stdout.lines().collect();
        assert_eq!(printed, lines, "{name} {args:?}: {}", result.stderr);
        assert_eq!(
            result.status,
            Some(status),
            "{name} {args:?}: {}",
            result.stderr
        );
    }

    fn map_hsms<T>(&self, inspect: impl Fn(&Hsm) -> T) -> Vec<T> {
        self.native
            .world()
            .cluster
            .current()
            .nodes()
            .iter()
            .map(|node| inspect(node.hsm()))
            .collect()
    }
}

fn usernames(hsm: &Hsm) -> Vec<String> {
    hsm.users()
        .iter()
        .map(|user| user.name().to_owned())
        .collect()
}

const CO_PASSWORD: (&str, &str) = ("CO_PASSWORD", "co12345");

#[test]
fn every_script_is_tested_and_reads_its_tool_path_from_a_variable() {
    let tests = ["scripts.rs", "broken_scripts.rs"]
        .map(|name| {
            fs::read_to_string(root().join("e2e/tests/programs/native").join(name)).unwrap()
        })
        .concat();
    let scripts: Vec<PathBuf> = fs::read_dir(root().join("examples/scripts"))
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .collect();
    for (interpreter, count) in INTERPRETERS.iter().zip([2, 8, 10]) {
        let extension = interpreter.extension;
        let matching = scripts
            .iter()
            .filter(|script| script.extension().is_some_and(|actual| actual == extension));
        assert_eq!(matching.count(), count, "{extension}");
    }

    for script in scripts.iter().filter(|script| script.is_file()) {
        let name = script.file_name().unwrap().to_str().unwrap();
        let text = fs::read_to_string(script).unwrap();
        assert!(tests.contains(&format!("{name:?}")), "no test runs {name}");

        let (variable, tool) = if name.starts_with("cli-") {
            ("CLI", "cloudhsm-cli")
        } else {
            ("CMU", "cloudhsm_mgmt_util")
        };
        assert!(text.contains(variable), "{name}");
        assert!(
            text.contains(&format!("/opt/cloudhsm/bin/{tool}")),
            "{name}"
        );
        assert!(
            !text.to_lowercase().contains("dojo"),
            "{name} shouldn't mention the simulator"
        );
    }
}

#[test]
fn examples_readme_commands_succeed() {
    real_programs::require("jq");
    let readme = fs::read_to_string(root().join("examples/README.md")).unwrap();
    let commands: Vec<_> = readme
        .lines()
        .filter_map(|line| line.strip_prefix("    "))
        .collect();
    assert!(commands.last().unwrap().contains("--check"));

    let native = NativeEnv::new();
    std::os::unix::fs::symlink(root().join("examples/scripts"), native.path("scripts")).unwrap();
    native.bash_ok(&commands.join("\n"));
}

#[test]
fn expect_creates_a_user_and_reports_each_error() {
    let world = SharedWorld::new("three-hsms");
    let env = [CO_PASSWORD, ("USER_PASSWORD", "password1")];
    let duplicate_error = "HSM Error: This user is already created";
    let rest = [
        format!("alice again: {duplicate_error}"),
        "short password: min pswd len 7 and max pswd len 32".to_owned(),
        "unknown user type: invalid user type".to_owned(),
    ];
    for first in ["alice: created", &format!("alice: {duplicate_error}")] {
        let lines: Vec<&str> = std::iter::once(first)
            .chain(rest.iter().map(String::as_str))
            .collect();
        world.assert_output("users.expect", &["alice"], &env, &lines, 0);
    }
    assert_eq!(world.map_hsms(|hsm| hsm.users().len()), [3, 3, 3]);

    let bad_login = world.run(
        "users.expect",
        &["bob"],
        &[("CO_PASSWORD", "wrong"), env[1]],
    );
    assert_eq!(bad_login.stderr, "login failed\n");
    assert_status(&bad_login, 1);
    assert_eq!(
        world.map_hsms(|hsm| hsm.users()[0].login_failures()),
        [1, 1, 1]
    );
}

#[test]
fn expect_locks_and_unlocks_a_user() {
    for (preset, tries, failures) in [("single", "5", "6"), ("old-cluster", "20", "21")] {
        let world = SharedWorld::new(preset);
        world.assert_output(
            "create-users.sh",
            &["bob"],
            &[CO_PASSWORD, ("USER_PASSWORD", "password1")],
            &["bob: created"],
            0,
        );

        let env = [
            CO_PASSWORD,
            ("USER_PASSWORD", "password1"),
            ("NEW_PASSWORD", "password2"),
            ("TRIES", tries),
        ];
        let failures_line = format!("failed login attempts: {failures}");
        let lines = [
            &failures_line,
            "login with correct password: denied",
            "failed login attempts: 0",
            "login with new password: success",
        ];
        world.assert_output("lockout.expect", &["bob"], &env, &lines, 0);
    }
}

#[test]
fn pexpect_repairs_hsms_that_are_out_of_sync() {
    let world = SharedWorld::new("out-of-sync");
    let copied = "CU example_user: copied from server 0 to server 1";
    world.assert_output(
        "repair.py",
        &[],
        &[CO_PASSWORD],
        &[copied, "3 servers, users match"],
        0,
    );

    let env = [CO_PASSWORD, ("NEW_PASSWORD", "password9")];
    let password_set = "CO example_officer: password set on every HSM";
    world.assert_output(
        "repair.py",
        &["CO", "example_officer"],
        &env,
        &[password_set, "3 servers, users match"],
        0,
    );

    let officer = |hsm: &Hsm| hsm.user(UserType::Co, "example_officer").cloned();
    let officers = world.map_hsms(officer);
    assert!(
        officers.iter().all(|officer| *officer == officers[0]),
        "the officer should be identical on every HSM, including the password"
    );
    assert_eq!(
        world.map_hsms(|hsm| hsm.user(UserType::Cu, "example_user").map(|user| user.id())),
        [Some(4); 3]
    );
}

#[test]
fn pexpect_rotates_passwords_and_deletes_users() {
    let world = SharedWorld::new("three-hsms");
    let env = [
        CO_PASSWORD,
        ("USER_PASSWORD", "password1"),
        ("NEW_PASSWORD", "password2"),
    ];
    world.assert_output(
        "create-users.sh",
        &["alice", "bob"],
        &env,
        &["alice: created", "bob: created"],
        0,
    );

    let missing = "nobody: no such user";
    world.assert_output(
        "rotate.py",
        &["alice", "nobody", "bob"],
        &env,
        &["alice: changed", missing, "bob: changed"],
        1,
    );

    let short = [CO_PASSWORD, ("NEW_PASSWORD", "short")];
    world.assert_output(
        "rotate.py",
        &["alice"],
        &short,
        &["alice: the new password is too short or too long"],
        1,
    );

    let lines = ["bob: deleted", "bob: not deleted"];
    world.assert_output("rotate.py", &["--delete", "bob", "bob"], &env, &lines, 1);
    assert_eq!(
        world.map_hsms(usernames),
        [
            ["admin", "app_user", "alice"],
            ["admin", "app_user", "alice"],
            ["admin", "app_user", "alice"]
        ]
    );
}

#[test]
fn here_documents_activate_a_cluster_and_create_users() {
    let world = SharedWorld::new("activation");
    let env = [
        ("CO_PASSWORD", "Kiyomizu7"),
        ("SECOND_PASSWORD", "Kiyomizu8"),
        ("USER_PASSWORD", "password1"),
    ];
    world.assert_output(
        "activate.sh",
        &[],
        &env,
        &["successful crypto officer logins: 2"],
        0,
    );

    let second_run = world.run("activate.sh", &[], &env);
    assert_eq!(second_run.stderr, "this cluster is already activated\n");
    assert_status(&second_run, 1);

    world.assert_output("create-users.sh", &["alice"], &env, &["alice: created"], 0);
    let lines = ["Alice: already exists", "bob: created"];
    world.assert_output("create-users.sh", &["Alice", "bob"], &env, &lines, 0);
    assert_eq!(
        world.map_hsms(usernames),
        [["admin", "app_user", "officer2", "alice", "bob"]]
    );
}

#[test]
fn pexpect_activates_a_cluster_with_hidden_passwords() {
    let world = SharedWorld::new("activation");
    let env = [
        ("ADMIN_PASSWORD", "Kiyomizu7"),
        ("SECOND_PASSWORD", "Kiyomizu8"),
    ];
    let lines = [
        "admin: admin",
        "admin2: admin",
        "app_user: internal(APPLIANCE_USER)",
    ];
    world.assert_output("cli-activate.py", &[], &env, &lines, 0);

    let second_run = world.run("cli-activate.py", &[], &env);
    let reason = "cluster activate: Cluster has already been activated\n";
    assert_eq!(second_run.stderr, reason);
    assert_status(&second_run, 1);
}

#[test]
fn single_commands_activate_a_cluster_and_jq_parses_the_output() {
    real_programs::require("jq");
    let world = SharedWorld::new("activation");
    let env = [
        ("ADMIN_PASSWORD", "Kiyomizu7"),
        ("USER_PASSWORD", "password1"),
    ];
    let lines = [
        "Cluster activation successful",
        "alice: created",
        "admin: admin, full",
        "alice: crypto-user, full",
        "app_user: internal(APPLIANCE_USER), full",
    ];
    world.assert_output("cli-activate.sh", &["alice"], &env, &lines, 0);

    let second_run = world.run("cli-activate.sh", &["bob"], &env);
    assert_eq!(second_run.stderr, "Cluster has already been activated\n");
    assert_status(&second_run, 1);
}

#[test]
fn here_documents_leave_out_of_sync_hsms_unchanged() {
    let world = SharedWorld::new("out-of-sync");
    world
        .native
        .bash_ok("hsm-dojo init world --preset out-of-sync");
    let result = world.run(
        "create-users.sh",
        &["example_user"],
        &[CO_PASSWORD, ("USER_PASSWORD", "password1")],
    );
    assert_status(&result, 1);
    assert_eq!(
        result.stderr,
        "example_user: exists on only some HSMs; synchronize the user first\n"
    );
}

#[test]
fn automation_lesson_expect_script_exits_with_the_documented_statuses() {
    let world = SharedWorld::new("three-hsms");
    real_programs::require("expect");
    let script = lesson_listing("automation", "proc leave");
    for (script, status) in [
        (script.clone(), 0),
        (script.clone(), 2),
        (script.replace("co12345", "wrong-1"), 1),
    ] {
        world.native.write_file("session.exp", script);
        let mut command = world.native.command("expect", &["-nN", "session.exp"]);
        set_environment(&mut command)
            .env("HSM_DOJO_STATE", "world")
            .env("HSM_DOJO_PRESET", world.preset);
        let result = run(command, "");
        assert_status(&result, status);
    }
    assert_eq!(
        world.map_hsms(|hsm| (hsm.users().len(), hsm.users()[0].login_failures())),
        [(3, 1); 3]
    );
}

const OFFICERS: &str = "officer1:password1,officer2:password2";
const USER_PASSWORD: (&str, &str) = ("USER_PASSWORD", "password1");

#[test]
fn python_creates_a_user_with_cmu_quorum_approval() {
    let world = SharedWorld::new("quorum");
    let env = [("OFFICERS", OFFICERS), USER_PASSWORD];
    let lines = [
        "officer1: registered",
        "officer2: registered",
        "quorum: 2",
        "alice: created",
    ];
    world.assert_output("quorum.py", &["alice"], &env, &lines, 0);

    let second_run = world.run("quorum.py", &["alice"], &env);
    assert_eq!(
        second_run.stderr,
        "createUser failed: HSM Error: This user is already created\n"
    );
    let has_user = |name: &'static str| move |hsm: &Hsm| hsm.user(UserType::Cu, name).is_some();
    assert_eq!(world.map_hsms(has_user("alice")), [true, true]);

    // The keys and the quorum value are stored on the HSMs, so CloudHSM CLI can use them too.
    world.assert_output(
        "cli-quorum.py",
        &["bob"],
        &[("ADMINS", OFFICERS), USER_PASSWORD],
        &["bob: created"],
        0,
    );
    assert_eq!(world.map_hsms(has_user("bob")), [true, true]);
}

#[test]
fn python_creates_a_user_with_cli_quorum_approval() {
    let world = SharedWorld::new("quorum");
    let lines = [
        "officer1: registered",
        "officer2: registered",
        "quorum: 2",
        "alice: created",
    ];
    world.assert_output(
        "cli-quorum.py",
        &["alice"],
        &[("ADMINS", OFFICERS), USER_PASSWORD],
        &lines,
        0,
    );
    world.assert_output(
        "quorum.py",
        &["bob"],
        &[("OFFICERS", OFFICERS), USER_PASSWORD],
        &["bob: created"],
        0,
    );
    assert_eq!(world.map_hsms(|hsm| hsm.users().len()), [9, 9]);
}

#[test]
fn python_logs_in_with_a_second_factor() {
    let world = SharedWorld::new("three-hsms");
    let lines = ["kim: created", "kim: logged in"];
    world.assert_output(
        "two-factor.py",
        &["kim"],
        &[CO_PASSWORD, ("NEW_PASSWORD", "password1")],
        &lines,
        0,
    );

    // A key that was registered with CMU also works with CloudHSM CLI.
    world.assert_output(
        "cli-two-factor.py",
        &["kim", "admin"],
        &[("PASSWORD", "password1")],
        &["kim: logged in"],
        0,
    );

    world.assert_output(
        "create-users.sh",
        &["bob"],
        &[CO_PASSWORD, USER_PASSWORD],
        &["bob: created"],
        0,
    );
    let lines = ["bob: registered", "bob: logged in"];
    world.assert_output(
        "cli-two-factor.py",
        &["bob", "crypto-user"],
        &[("PASSWORD", "password1")],
        &lines,
        0,
    );

    let rejected = world.run(
        "two-factor.py",
        &["kim"],
        &[
            ("CO_NAME", "kim"),
            ("CO_PASSWORD", "password1"),
            ("NEW_PASSWORD", "password1"),
        ],
    );
    assert_eq!(
        rejected.stderr, "loginHSM failed: HSM Error: RET_USER_LOGIN_FAILURE\n",
        "the login should fail without the second factor"
    );
}

#[test]
fn aws_query_filters_by_date() {
    let native = NativeEnv::installed("--preset active-cluster");
    let count = |condition: &str| {
        let query = format!("length(Clusters[?CreateTimestamp{condition}])");
        native.bash_ok(&format!(
            "hsm-dojo aws --state w.json cloudhsmv2 describe-clusters --query \"{query}\""
        ))
    };
    assert_eq!(count(">='2020-01-01'"), "1\n");
    assert_eq!(count("<'2020-01-01'"), "0\n");
}
