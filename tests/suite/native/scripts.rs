//! The scripts of `examples/scripts`, which were written for the real tools. Each runs unchanged, and its tools are
//! processes that share one state file.

use std::{
    fs,
    path::{Path, PathBuf},
};

use hsm_dojo::hsm::{Hsm, UserType};

use crate::support::{
    native::{Native, Run, run, shown},
    real_programs,
    real_programs::surround,
};

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// The interpreters of the scripts by file extension, with what they need. `expect` reads no settings of its user.
const INTERPRETERS: [(&str, &[&str], &[&str]); 3] = [
    ("expect", &["expect", "-nN", "-f"], &["expect"]),
    ("py", &["python3"], &["pexpect", "openssl"]),
    ("sh", &["sh"], &[]),
];

/// A shared world, in which scripts run.
struct SharedWorld {
    native: Native,
    preset: &'static str,
}

impl SharedWorld {
    fn new(preset: &'static str) -> Self {
        Self {
            native: Native::new(),
            preset,
        }
    }

    /// Runs a script with arguments and environment variables. Returns its output and its status.
    fn run(&self, name: &str, args: &[&str], settings: &[(&str, &str)]) -> Run {
        let end = Path::new(name).extension().unwrap().to_str().unwrap();
        let (_, program, needs) = INTERPRETERS
            .iter()
            .find(|(other, ..)| *other == end)
            .unwrap();
        needs.iter().for_each(|need| real_programs::need(need));
        let script = root().join("examples/scripts").join(name);
        let mut command = self.native.command(program[0], &program[1..]);
        surround(&mut command).arg(script).args(args);
        command
            .env("CMU", self.native.path("cloudhsm_mgmt_util"))
            .env("CLI", self.native.path("cloudhsm-cli"));
        command
            .env("HSM_DOJO_STATE", "world")
            .env("HSM_DOJO_PRESET", self.preset);
        command.envs(settings.iter().copied());
        let outcome = run(command, "");
        if self.native.path("world").exists() {
            self.native.ok("hsm-dojo check world all-simulated");
        }
        outcome
    }

    /// Runs a script that must print these lines and end with this status.
    fn expect(
        &self,
        name: &str,
        args: &[&str],
        settings: &[(&str, &str)],
        lines: &[&str],
        status: i32,
    ) {
        let run = self.run(name, args, settings);
        let printed: Vec<_> = run.out.lines().collect();
        assert_eq!(
            (printed.as_slice(), run.status),
            (lines, Some(status)),
            "{name} {args:?}: {}",
            run.words
        );
    }

    /// Returns a value for each HSM of the world.
    fn hsms<T>(&self, ask: impl Fn(&Hsm) -> T) -> Vec<T> {
        self.native
            .world()
            .cluster
            .nodes()
            .iter()
            .map(|node| ask(node.hsm()))
            .collect()
    }
}

const OFFICER: (&str, &str) = ("CO_PASSWORD", "co12345");

#[test]
fn every_script_has_a_test_and_takes_its_tool_from_a_variable() {
    let tests = ["scripts.rs", "wrong_scripts.rs"]
        .map(|name| fs::read_to_string(root().join("tests/suite/native").join(name)).unwrap())
        .concat();
    let scripts: Vec<PathBuf> = fs::read_dir(root().join("examples/scripts"))
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .collect();
    for ((end, ..), count) in INTERPRETERS.iter().zip([2, 8, 10]) {
        let of_kind = scripts
            .iter()
            .filter(|script| script.extension().is_some_and(|other| other == *end));
        assert_eq!(of_kind.count(), count, "{end}");
    }
    for script in scripts.iter().filter(|script| script.is_file()) {
        let (name, text) = (
            script.file_name().unwrap().to_str().unwrap(),
            fs::read_to_string(script).unwrap(),
        );
        assert!(tests.contains(&format!("{name:?}")), "{name} is not run");
        let (variable, tool) = if name.starts_with("cli-") {
            ("CLI", "cloudhsm-cli")
        } else {
            ("CMU", "cloudhsm_mgmt_util")
        };
        assert!(
            text.contains(variable) && text.contains(&format!("/opt/cloudhsm/bin/{tool}")),
            "{name}"
        );
        assert!(
            !text.to_lowercase().contains("dojo"),
            "{name} knows of the simulator"
        );
    }
}

#[test]
fn the_commands_in_the_examples_readme_pass() {
    real_programs::need("jq");
    let readme = fs::read_to_string(root().join("examples/README.md")).unwrap();
    let commands: Vec<_> = readme
        .lines()
        .filter_map(|line| line.strip_prefix("    "))
        .collect();
    assert!(commands.last().unwrap().contains("all-simulated"));
    let native = Native::new();
    std::os::unix::fs::symlink(root().join("examples/scripts"), native.path("scripts")).unwrap();
    native.ok(&commands.join("\n"));
}

#[test]
fn expect_creates_a_user_and_sees_each_refusal() {
    let world = SharedWorld::new("three-hsms");
    let settings = [OFFICER, ("USER_PASSWORD", "password1")];
    let double = "HSM Error: This user is already created";
    let rest = [
        format!("alice again: {double}"),
        "short password: min pswd len 7 and max pswd len 32".to_owned(),
        "unknown user type: invalid user type".to_owned(),
    ];
    for first in ["alice: created", &format!("alice: {double}")] {
        let lines: Vec<&str> = std::iter::once(first)
            .chain(rest.iter().map(String::as_str))
            .collect();
        world.expect("users.expect", &["alice"], &settings, &lines, 0);
    }
    assert_eq!(world.hsms(|hsm| hsm.users().len()), [3, 3, 3]);
    let wrong = world.run(
        "users.expect",
        &["bob"],
        &[("CO_PASSWORD", "wrong"), settings[1]],
    );
    assert_eq!(
        (wrong.words.as_str(), wrong.status),
        ("login failed\n", Some(1))
    );
    assert_eq!(world.hsms(|hsm| hsm.users()[0].login_failures()), [1, 1, 1]);
}

#[test]
fn expect_locks_a_user_out_and_unlocks() {
    for (preset, tries, wrong) in [("single", "5", "6"), ("old-cluster", "20", "21")] {
        let world = SharedWorld::new(preset);
        world.expect(
            "create-users.sh",
            &["bob"],
            &[OFFICER, ("USER_PASSWORD", "password1")],
            &["bob: created"],
            0,
        );
        let settings = [
            OFFICER,
            ("USER_PASSWORD", "password1"),
            ("NEW_PASSWORD", "password2"),
            ("TRIES", tries),
        ];
        let counted = format!("failed login attempts: {wrong}");
        let lines = [
            &counted,
            "login with correct password: denied",
            "failed login attempts: 0",
            "login with \
            new password: success",
        ];
        world.expect("lockout.expect", &["bob"], &settings, &lines, 0);
    }
}

#[test]
fn pexpect_repairs_hsms_that_are_out_of_sync() {
    let world = SharedWorld::new("out-of-sync");
    let copied = "CU example_user: copied from server 0 to server 1";
    world.expect(
        "repair.py",
        &[],
        &[OFFICER],
        &[copied, "3 servers, users match"],
        0,
    );
    let settings = [OFFICER, ("NEW_PASSWORD", "password9")];
    let set = "CO example_officer: password set on every HSM";
    world.expect(
        "repair.py",
        &["CO", "example_officer"],
        &settings,
        &[set, "3 servers, users match"],
        0,
    );
    let officer = |hsm: &Hsm| hsm.user(UserType::Co, "example_officer").cloned();
    let officers = world.hsms(officer);
    assert!(
        officers.iter().all(|officer| *officer == officers[0]),
        "the same password, too"
    );
    assert_eq!(
        world.hsms(|hsm| hsm.user(UserType::Cu, "example_user").map(|user| user.id())),
        [Some(4); 3]
    );
}

#[test]
fn pexpect_rotates_passwords_and_deletes() {
    let world = SharedWorld::new("three-hsms");
    let settings = [
        OFFICER,
        ("USER_PASSWORD", "password1"),
        ("NEW_PASSWORD", "password2"),
    ];
    world.expect(
        "create-users.sh",
        &["alice", "bob"],
        &settings,
        &["alice: created", "bob: created"],
        0,
    );
    let missing = "nobody: no such user";
    world.expect(
        "rotate.py",
        &["alice", "nobody", "bob"],
        &settings,
        &["alice: changed", missing, "bob: changed"],
        1,
    );
    let short = [OFFICER, ("NEW_PASSWORD", "short")];
    world.expect(
        "rotate.py",
        &["alice"],
        &short,
        &["alice: the new password is too short or too long"],
        1,
    );
    let lines = ["bob: deleted", "bob: not deleted"];
    world.expect(
        "rotate.py",
        &["--delete", "bob", "bob"],
        &settings,
        &lines,
        1,
    );
    assert_eq!(
        world.hsms(|hsm| hsm
            .users()
            .iter()
            .map(|user| user.name().to_owned())
            .collect::<Vec<_>>()),
        [
            ["admin", "app_user", "alice"],
            ["admin", "app_user", "alice"],
            ["admin", "app_user", "alice"]
        ]
    );
}

#[test]
fn here_documents_activate_a_cluster_and_fill_it() {
    let world = SharedWorld::new("activation");
    let settings = [
        ("CO_PASSWORD", "Kiyomizu7"),
        ("SECOND_PASSWORD", "Kiyomizu8"),
        ("USER_PASSWORD", "password1"),
    ];
    world.expect(
        "activate.sh",
        &[],
        &settings,
        &["successful crypto officer logins: 2"],
        0,
    );
    let again = world.run("activate.sh", &[], &settings);
    assert_eq!(
        (again.words.as_str(), again.status),
        ("this cluster is already activated\n", Some(1))
    );
    world.expect(
        "create-users.sh",
        &["alice"],
        &settings,
        &["alice: created"],
        0,
    );
    let lines = ["Alice: already exists", "bob: created"];
    world.expect("create-users.sh", &["Alice", "bob"], &settings, &lines, 0);
    let names = |hsm: &Hsm| {
        hsm.users()
            .iter()
            .map(|user| user.name().to_owned())
            .collect::<Vec<_>>()
    };
    assert_eq!(
        world.hsms(names),
        [["admin", "app_user", "officer2", "alice", "bob"]]
    );
}

#[test]
fn pexpect_activates_a_cluster_with_hidden_passwords() {
    let world = SharedWorld::new("activation");
    let settings = [
        ("ADMIN_PASSWORD", "Kiyomizu7"),
        ("SECOND_PASSWORD", "Kiyomizu8"),
    ];
    let lines = [
        "admin: admin",
        "admin2: admin",
        "app_user: internal(APPLIANCE_USER)",
    ];
    world.expect("cli-activate.py", &[], &settings, &lines, 0);
    let again = world.run("cli-activate.py", &[], &settings);
    let reason = "cluster activate: Cluster has already been activated\n";
    assert_eq!((again.words.as_str(), again.status), (reason, Some(1)));
}

#[test]
fn single_commands_activate_a_cluster_and_jq_reads_their_answers() {
    real_programs::need("jq");
    let world = SharedWorld::new("activation");
    let settings = [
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
    world.expect("cli-activate.sh", &["alice"], &settings, &lines, 0);
    let again = world.run("cli-activate.sh", &["bob"], &settings);
    assert_eq!(
        (again.words.as_str(), again.status),
        ("Cluster has already been activated\n", Some(1))
    );
}

#[test]
fn here_documents_do_not_touch_hsms_that_are_out_of_sync() {
    let world = SharedWorld::new("out-of-sync");
    let run = world.run(
        "create-users.sh",
        &["example_user"],
        &[OFFICER, ("USER_PASSWORD", "password1")],
    );
    assert_eq!(run.status, Some(1));
    assert_eq!(
        run.words,
        "example_user: exists on only some HSMs; synchronize the user first\n"
    );
}

#[test]
fn the_expect_script_of_the_automation_lesson_ends_with_the_statuses_that_the_lesson_names() {
    let world = SharedWorld::new("three-hsms");
    real_programs::need("expect");
    let script = shown("automation", "proc leave");
    for (script, status) in [
        (script.clone(), 0),
        (script.clone(), 2),
        (script.replace("co12345", "wrong-1"), 1),
    ] {
        world.native.put("session.exp", script);
        let mut command = world.native.command("expect", &["-nN", "session.exp"]);
        surround(&mut command)
            .env("HSM_DOJO_STATE", "world")
            .env("HSM_DOJO_PRESET", world.preset);
        let run = run(command, "");
        assert_eq!(run.status, Some(status), "{}", run.out);
    }
    assert_eq!(
        world.hsms(|hsm| (hsm.users().len(), hsm.users()[0].login_failures())),
        [(3, 1); 3]
    );
}

const OFFICERS: &str = "officer1:password1,officer2:password2";
const PASSWORD: (&str, &str) = ("USER_PASSWORD", "password1");

#[test]
fn python_creates_a_user_that_two_officers_approve() {
    let world = SharedWorld::new("quorum");
    let settings = [("OFFICERS", OFFICERS), PASSWORD];
    let lines = [
        "officer1: registered",
        "officer2: registered",
        "quorum: 2",
        "alice: created",
    ];
    world.expect("quorum.py", &["alice"], &settings, &lines, 0);
    let again = world.run("quorum.py", &["alice"], &settings);
    assert_eq!(
        again.words,
        "createUser failed: HSM Error: This user is already created\n"
    );
    let has = |name: &'static str| move |hsm: &Hsm| hsm.user(UserType::Cu, name).is_some();
    assert_eq!(world.hsms(has("alice")), [true, true]);
    // The keys and the quorum are those of the devices, so the other tool works with them.
    world.expect(
        "cli-quorum.py",
        &["bob"],
        &[("ADMINS", OFFICERS), PASSWORD],
        &["bob: created"],
        0,
    );
    assert_eq!(world.hsms(has("bob")), [true, true]);
}

#[test]
fn python_creates_a_user_that_two_admins_approve() {
    let world = SharedWorld::new("quorum");
    let lines = [
        "officer1: registered",
        "officer2: registered",
        "quorum: 2",
        "alice: created",
    ];
    world.expect(
        "cli-quorum.py",
        &["alice"],
        &[("ADMINS", OFFICERS), PASSWORD],
        &lines,
        0,
    );
    world.expect(
        "quorum.py",
        &["bob"],
        &[("OFFICERS", OFFICERS), PASSWORD],
        &["bob: created"],
        0,
    );
    assert_eq!(world.hsms(|hsm| hsm.users().len()), [9, 9]);
}

#[test]
fn python_logs_in_with_a_second_factor() {
    let world = SharedWorld::new("three-hsms");
    let lines = ["kim: created", "kim: logged in"];
    world.expect(
        "two-factor.py",
        &["kim"],
        &[OFFICER, ("NEW_PASSWORD", "password1")],
        &lines,
        0,
    );
    // The key of one tool is the key of the other.
    world.expect(
        "cli-two-factor.py",
        &["kim", "admin"],
        &[("PASSWORD", "password1")],
        &["kim: logged in"],
        0,
    );
    world.expect(
        "create-users.sh",
        &["bob"],
        &[OFFICER, PASSWORD],
        &["bob: created"],
        0,
    );
    let lines = ["bob: registered", "bob: logged in"];
    world.expect(
        "cli-two-factor.py",
        &["bob", "crypto-user"],
        &[("PASSWORD", "password1")],
        &lines,
        0,
    );
    let refused = world.run(
        "two-factor.py",
        &["kim"],
        &[
            ("CO_NAME", "kim"),
            ("CO_PASSWORD", "password1"),
            ("NEW_PASSWORD", "password1"),
        ],
    );
    assert_eq!(
        refused.words, "loginHSM failed: HSM Error: RET_USER_LOGIN_FAILURE\n",
        "without the second factor"
    );
}

#[test]
fn a_script_can_select_by_date_with_query() {
    let native = Native::installed("--preset active-cluster");
    let count = |condition: &str| {
        let query = format!("length(Clusters[?CreateTimestamp{condition}])");
        native.ok(&format!(
            "hsm-dojo aws --state w.json cloudhsmv2 describe-clusters --query \"{query}\""
        ))
    };
    assert_eq!(count(">='2020-01-01'"), "1\n");
    assert_eq!(count("<'2020-01-01'"), "0\n");
}
