//! One state file for every native command: found by option, environment or installation, shared by several processes,
//! on pipes and on pseudoterminals. Also strict mode, output as JSON, and runs that leave equal bytes.

use std::{
    ffi::OsStr,
    fs,
    io::{Read, Write},
    os::unix::{
        ffi::OsStrExt,
        fs::{MetadataExt, symlink},
    },
    path::Path,
    process::{Command, Stdio},
    rc::Rc,
};

use hsm_dojo::{course, hsm::Opcode};
use serde_json::Value;

use crate::support::{
    native::{CONFIG, Native, PROGRAM, PROMPT, Run, Talk, run},
    pty::{MAIN, QUIT, START, Terminal},
};

/// Exit status for what is not simulated.
const NOT_SIMULATED: Option<i32> = Some(69);

/// A folder with a world of three HSMs in the file `world`, and links to it in the folder `bin`.
fn installed() -> Native {
    let native = Native::new();
    for args in [
        &["init", "world", "--preset", "three-hsms"][..],
        &["install", "bin", "--state", "world"],
    ] {
        let done = dojo(&native, args);
        assert_eq!(
            (done.out.as_str(), done.status),
            ("", Some(0)),
            "{}",
            done.words
        );
    }
    native
}

fn dojo(native: &Native, args: &[&str]) -> Run {
    run(native.dojo(args), "")
}

/// A program of the folder `bin` without any environment variable, as `env -i` starts it.
fn bare(native: &Native, program: &str, args: &[&str]) -> Command {
    let mut command = native.command("/usr/bin/env", &["-i", program]);
    command.args(args);
    command
}

fn objects(text: &str) -> Vec<Value> {
    text.lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect()
}

/// The addresses that the utility connects to, in their order.
fn servers(native: &Native) -> Vec<String> {
    let out = run(bare(native, "bin/cloudhsm_mgmt_util", &[CONFIG]), "quit\n").out;
    let connected = out
        .lines()
        .filter_map(|line| line.strip_prefix("Connected to server '"));
    connected
        .map(|line| line.split('\'').next().unwrap().to_owned())
        .collect()
}

#[test]
fn one_file_serves_every_command() {
    let native = installed();
    assert_eq!(servers(&native), ["10.0.2.9", "10.0.3.11", "10.0.1.12"]);
    let configured = run(bare(&native, "bin/configure", &["-a", "10.0.3.11"]), "");
    let updating = |file: &str| format!("Updating server config in /opt/cloudhsm/etc/{file}.cfg\n");
    let both = updating("cloudhsm_client") + &updating("cloudhsm_mgmt_util");
    assert_eq!(
        (configured.out, configured.words.as_str(), configured.status),
        (both, "", Some(0))
    );
    assert_eq!(servers(&native), ["10.0.3.11"]);
    let shell = format!("sudo /opt/cloudhsm/bin/configure --cmu 10.0.1.12\ncat {CONFIG}\nexit\n");
    let shell = run(native.dojo(&["--state", "world"]), shell);
    assert!(
        shell.out.contains("\"hostname\": \"10.0.1.12\"") && shell.status == Some(0),
        "{}",
        shell.words
    );
    assert_eq!(servers(&native), ["10.0.1.12", "10.0.2.9", "10.0.3.11"]);
    let create = "loginHSM CO admin co12345\ncreateUser CU alice password1\ny\nquit\n";
    assert_eq!(
        run(native.dojo(&["cmu", "--state", "world", CONFIG]), create).status,
        Some(0)
    );
    for args in [
        &["users", "world", "10.0.3.11"][..],
        &["--state", "world", "users", "10.0.3.11"],
    ] {
        assert!(
            dojo(&native, args)
                .out
                .contains("10.0.3.11            3  CU     alice\n"),
            "{args:?}"
        );
    }
    assert_eq!(
        dojo(&native, &["fault", "--state", "world", "10.0.2.9", "slow"]).words,
        "hsm-dojo: 10.0.2.9 is slow.\n"
    );
    let cmu = format!(
        "/opt/cloudhsm/bin/cloudhsm_mgmt_util {CONFIG}\nlistUsers\nquit\n:fault\n:audit create_user\nexit\n"
    );
    let shell = run(native.dojo(&["--state", "world"]), cmu);
    assert_eq!(
        (shell.out.matches("alice").count(), shell.status),
        (3, Some(0)),
        "{}",
        shell.out
    );
    assert!(
        shell.words.contains("10.0.2.9   slow\n") && shell.words.matches("alice (CU)").count() == 3
    );
    for args in [
        &["bin/configure-cli", "-a", "10.0.3.11"][..],
        &["bin/cloudhsm-cli", "user", "list"],
    ] {
        let done = run(bare(&native, args[0], &args[1..]), "");
        assert_eq!(
            (done.out.contains("alice"), done.status),
            (args[0] == "bin/cloudhsm-cli", Some(0)),
            "{args:?}"
        );
    }
    assert!(
        native.world().cluster.clients().is_empty(),
        "nobody is left"
    );
    let mut environment = native.dojo(&["audit"]);
    environment.env("HSM_DOJO_STATE", "world");
    assert_eq!(
        run(environment, "").out.matches("CN_CREATE_USER").count(),
        3
    );
}

#[test]
fn links_find_their_world_by_every_way_to_start_them() {
    let native = installed();
    symlink("bin/cloudhsm_mgmt_util", native.path("second_hop")).unwrap();
    fs::create_dir(native.path("other")).unwrap();
    symlink("../second_hop", native.path("other/cloudhsm_mgmt_util")).unwrap();
    let absolute = native.path("bin/cloudhsm_mgmt_util");
    for program in [
        "bin/cloudhsm_mgmt_util",
        absolute.to_str().unwrap(),
        "./other/cloudhsm_mgmt_util",
    ] {
        let out = run(bare(&native, program, &[CONFIG]), "quit\n").out;
        assert!(
            out.contains("E2E enabled on server 2(10.0.1.12)"),
            "{program}: {out}"
        );
    }
    let mut by_path = native.command("sh", &["-c", &format!("cloudhsm_mgmt_util {CONFIG}")]);
    by_path.env_remove("HSM_DOJO_SEED").env(
        "PATH",
        format!("{}:/usr/bin:/bin", native.path("bin").display()),
    );
    assert!(run(by_path, "quit\n").out.contains("server 2(10.0.1.12)"));
    let mut other = bare(
        &native,
        "HSM_DOJO_STATE=elsewhere",
        &["bin/cloudhsm_mgmt_util", CONFIG],
    );
    assert!(
        run(other, "quit\n").out.contains("server 0(server1)"),
        "the environment comes first"
    );
    assert!(native.path("elsewhere").is_file());
    other = native.command(native.path("cloudhsm_mgmt_util"), &[CONFIG]);
    assert!(
        run(other, "quit\n").out.contains("server 0(server1)"),
        "a link elsewhere has no world"
    );
}

#[test]
fn an_installation_has_its_own_preset_and_can_be_made_again() {
    let native = Native::new();
    let install = [
        "install",
        "bin",
        "--state",
        "later",
        "--preset",
        "old-cluster",
        "--seed",
        "9",
        "--strict",
    ];
    for _ in 0..2 {
        assert_eq!(dojo(&native, &install).status, Some(0));
    }
    let first = run(
        bare(&native, "bin/cloudhsm_mgmt_util", &[CONFIG]),
        "listUsers\n",
    );
    assert!(first.out.contains("PCO"), "{}", first.out);
    assert_eq!(
        run(bare(&native, "bin/configure", &["--ssl"]), "").status,
        NOT_SIMULATED
    );
    assert!(
        dojo(&native, &["init", "later"])
            .words
            .contains("(preset old-cluster, host linux, seed 9)")
    );
    // The folder may move with its state file.
    let text = fs::read_to_string(native.path("bin/hsm-dojo.json")).unwrap();
    let path: Value = serde_json::from_str(&text).unwrap();
    let state = path["settings"]["state"].as_str().unwrap();
    native.put("bin/hsm-dojo.json", text.replace(state, "../later"));
    fs::create_dir(native.path("moved")).unwrap();
    fs::rename(native.path("bin"), native.path("moved/bin")).unwrap();
    fs::rename(native.path("later"), native.path("moved/later")).unwrap();
    assert!(
        run(
            bare(&native, "moved/bin/cloudhsm_mgmt_util", &[CONFIG]),
            "listUsers\n"
        )
        .out
        .contains("PCO")
    );
}

#[test]
fn an_installation_replaces_nothing_and_a_damaged_one_is_reported() {
    let native = installed();
    for (text, words) in [
        ("{", "EOF"),
        ("[]", "hsm-dojo.json"),
        (
            r#"{"program":"hsm-dojo","kind":"installation","format":2,"settings":{}}"#,
            "hsm-dojo.json",
        ),
        (
            r#"{"program":"hsm-dojo","kind":"world","format":1,"settings":{"state":"world"}}"#,
            "this settings file isn't in a format",
        ),
    ] {
        native.put("bin/hsm-dojo.json", text);
        let run = run(bare(&native, "bin/configure", &["-a", "10.0.2.9"]), "");
        assert_eq!((run.out.as_str(), run.status), ("", Some(1)), "{text}");
        assert!(
            run.words.starts_with("hsm-dojo: bin/hsm-dojo.json: ") && run.words.contains(words),
            "{}",
            run.words
        );
    }
    fs::create_dir(native.path("real")).unwrap();
    let refused = |made: &str| {
        let refused = dojo(&native, &["install", "real", "--state", "world"]);
        assert!(
            refused.status == Some(1) && refused.words.contains("can't overwrite this file"),
            "{}",
            refused.words
        );
        assert!(
            refused.words.contains(&format!("real/{made}: ")),
            "{}",
            refused.words
        );
        assert_eq!(fs::read_dir(native.path("real")).unwrap().count(), 1);
        fs::remove_file(native.path("real").join(made)).unwrap();
    };
    native.put("real/configure", "the real one");
    refused("configure");
    symlink("/bin/true", native.path("real/cloudhsm_mgmt_util")).unwrap();
    refused("cloudhsm_mgmt_util");
    native.put("real/hsm-dojo.json", "shopping list");
    refused("hsm-dojo.json");
    for (args, words) in [
        (&["install", "--state", "world"][..], "one directory"),
        (&["install", "a", "b", "--state", "world"], "one directory"),
        (&["install", "a"], "missing a state file"),
    ] {
        let refused = dojo(&native, args);
        assert!(
            refused.status == Some(2) && refused.words.contains(words),
            "{args:?}: {}",
            refused.words
        );
    }
    assert!(!native.path("a").exists());
}

const CLI_PROMPT: &str = "aws-cloudhsm > ";
/// A command that is not simulated, and what is said about it.
const LATER: &str = "quorum token-sign set-timeout --generated 5";
const KNOWN: &str = "HSM Dojo doesn't simulate quorum token-sign set-timeout";

#[test]
fn the_terminal_shows_the_output_of_the_utility_and_marked_notices() {
    let native = Rc::new(installed());
    fs::remove_file(native.path("world")).unwrap();
    let mut terminal = Terminal::on(Rc::clone(&native), "bin/cloudhsm_mgmt_util", &[CONFIG]);
    terminal.expect(&format!("{START}{MAIN}"));
    terminal.type_line("quit", QUIT);
    terminal.ended(0);
    let mut cli = Terminal::on(Rc::clone(&native), "bin/cloudhsm-cli", &["interactive"]);
    cli.expect(CLI_PROMPT);
    cli.type_line(
        LATER,
        &format!(
            "hsm-dojo: {KNOWN} in CloudHSM CLI. Nothing was sent to the \
        cluster.\r\n{CLI_PROMPT}"
        ),
    );
    cli.type_line("quit", "");
    cli.ended(0);
    let mut ssl = Terminal::on(
        Rc::clone(&native),
        "bin/configure",
        &["--ssl", "--pkey", "a", "--cert", "b"],
    );
    ssl.expect("hsm-dojo: HSM Dojo doesn't simulate configure --ssl. Nothing was changed.\r\n");
    ssl.ended(1);
    native.put("bom.cfg", "\u{feff}{}");
    let mut marked = Terminal::on(Rc::clone(&native), "bin/cloudhsm_mgmt_util", &["bom.cfg"]);
    marked.expect("Failed to parse bom.cfg\r\nhsm-dojo: bom.cfg begins with a byte-order mark.");
    marked.expect(" Save it as UTF-8 without a byte-order mark.\r\n");
    marked.ended(1);
    // Standard error that leads elsewhere has the notices.
    let mut apart = Terminal::on(
        Rc::clone(&native),
        "/bin/sh",
        &["-c", "exec bin/cloudhsm-cli interactive 2>notices"],
    );
    apart.expect(CLI_PROMPT);
    apart.type_line(LATER, CLI_PROMPT);
    apart.type_line("quit", "");
    apart.ended(0);
    let notices = fs::read_to_string(native.path("notices")).unwrap();
    assert!(
        notices.starts_with(&format!("hsm-dojo: {KNOWN}")),
        "{notices}"
    );
}

#[test]
fn utilities_on_terminals_share_the_world_of_their_installation() {
    let native = Rc::new(installed());
    fs::remove_file(native.path("world")).unwrap();
    let script = format!("exec env -i bin/cloudhsm_mgmt_util {CONFIG}");
    let start = || {
        let mut terminal = Terminal::on(Rc::clone(&native), "/bin/sh", &["-c", &script]);
        terminal.expect(&format!("{START}{MAIN}"));
        terminal
    };
    let (mut one, mut two) = (start(), start());
    one.type_line(
        "loginHSM PRECO admin password",
        &format!("\r\nloginHSM success on server 0(server1)\r\n{MAIN}"),
    );
    two.type_line("loginHSM CO admin password", "");
    two.session
        .exp_string(&format!(
            "This user doesn't exist\r\nloginHSM failed on server 0(server1)\r\n{MAIN}"
        ))
        .unwrap();
    one.session
        .send_line("changePswd PRECO admin Kiyomizu7")
        .unwrap();
    one.session.exp_string("(y/n)?").unwrap();
    one.session.send_line("y").unwrap();
    one.session
        .exp_string(&format!(
            "changePswd success on server 0(server1)\r\n{MAIN}"
        ))
        .unwrap();
    two.type_line(
        "loginHSM CO admin Kiyomizu7",
        &format!("\r\nloginHSM success on server 0(server1)\r\n{MAIN}"),
    );
    for mut terminal in [one, two] {
        terminal.type_line("quit", QUIT);
        terminal.ended(0);
    }
}

#[test]
fn a_link_of_another_name_says_what_it_is() {
    let native = installed();
    symlink(PROGRAM, native.path("bin/pkpspeed")).unwrap();
    let other = run(bare(&native, "bin/pkpspeed", &["singlecmd"]), "quit\n");
    assert_eq!((other.out.as_str(), other.status), ("", NOT_SIMULATED));
    assert_eq!(
        other.words,
        "hsm-dojo: pkpspeed is a link to hsm-dojo, but HSM Dojo doesn't simulate that tool, so nothing was run. \
         Simulated tools: cloudhsm_mgmt_util, configure, cloudhsm-cli, configure-cli, key_mgmt_util, aws.\n"
    );
    let copy = native.copy_program("renamed");
    assert_eq!(
        run(native.command(copy, &["--version"]), "").status,
        Some(0),
        "a copy, not a link"
    );
}

#[test]
fn init_begins_a_world_once() {
    let native = Native::new();
    let init = |args: &[&str]| dojo(&native, &[&["init"], args].concat());
    let first = init(&[
        "world", "--preset", "single", "--seed", "4", "--host", "windows",
    ]);
    assert_eq!(
        (first.words.as_str(), first.status),
        (
            "hsm-dojo: Created an environment (preset single, host windows, seed 4) in world. The cluster ID \
             is cluster-j7j2kg7yb2m.\n",
            Some(0)
        )
    );
    let bytes = || fs::read(native.path("world")).unwrap();
    let before = bytes();
    let again = init(&["--state", "world"]);
    assert!(
        again.status == Some(1) && again.words.contains("--force to overwrite it"),
        "{}",
        again.words
    );
    assert_eq!(bytes(), before);
    for args in [
        &["users", "world", "--preset", "activation"][..],
        &["--state", "world", "--seed", "5"],
        &["cmu", "--state", "world", "--host", "linux", CONFIG],
        &["fault", "world", "10.0.2.9", "slow", "--seed", "5"],
        &["--lesson", "users", "--state", "world"],
    ] {
        let other = dojo(&native, args);
        assert_eq!(
            (other.out.as_str(), other.status),
            ("", Some(2)),
            "{args:?}"
        );
        assert!(
            other
                .words
                .contains("an environment (preset single, host windows, seed 4)"),
            "{}",
            other.words
        );
    }
    assert_eq!(bytes(), before);
    assert_eq!(
        dojo(
            &native,
            &["users", "world", "--preset", "single", "--seed", "4"]
        )
        .status,
        Some(0)
    );
    assert_eq!(init(&["world", "--force"]).status, Some(0));
    assert_ne!(bytes(), before);
    native.put("world", "");
    assert!(init(&["world"]).words.contains("empty"));
    assert_eq!(init(&["world", "--force"]).status, Some(0));
    native.put("foreign", "shopping list\n");
    assert_eq!(init(&["foreign", "--force"]).status, Some(1));
    assert_eq!(
        fs::read_to_string(native.path("foreign")).unwrap(),
        "shopping list\n"
    );
    assert_eq!(init(&[]).status, Some(2));
    assert_eq!(init(&["a", "b"]).status, Some(2));
    let begun = dojo(
        &native,
        &[
            "fault",
            "new",
            "10.0.3.11",
            "slow",
            "--preset",
            "three-hsms",
        ],
    );
    assert_eq!(
        (
            begun.status,
            dojo(&native, &["fault", "new"]).out.matches("slow").count()
        ),
        (Some(0), 1)
    );
    assert_eq!(
        dojo(&native, &["users", "shown", "--preset", "single"])
            .out
            .lines()
            .count(),
        2
    );
    assert!(!native.path("shown").exists(), "nothing was changed");
}

#[test]
fn shells_and_utilities_work_on_one_world_at_the_same_time() {
    let native = installed();
    let mut talk = Talk::start(native.shared());
    talk.ask("loginHSM CO admin co12345", PROMPT);
    let cmu = format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {CONFIG}\nlistUsers\nquit\n");
    assert!(
        run(native.dojo(&["--state", "world"]), &cmu)
            .out
            .contains("Number of users found:2")
    );
    let shell = |lines: &str| run(native.dojo(&["--state", "world"]), lines);
    let undone = shell(":fault 10.0.2.9 slow\n:undo\n:fault 10.0.2.9 slow\n");
    assert!(
        undone.words.contains("Undone: 10.0.2.9 is slow"),
        "{}",
        undone.words
    );
    assert!(
        talk.ask("listUsers", PROMPT).contains("app_user"),
        "its session is still there"
    );

    // What another process has done since cannot be taken back.
    let mut command = native.dojo(&["--state", "world"]);
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let mut lines = child.stdin.take().unwrap();
    let mut words = child.stderr.take().unwrap();
    writeln!(lines, ":fault 10.0.3.11 slow").unwrap();
    let mut said = [0; 40];
    words.read_exact(&mut said).unwrap();
    talk.ask("createUser CU alice password1", "(y/n)?");
    talk.ask("y", PROMPT);
    writeln!(lines, ":undo\n:fault").unwrap();
    drop(lines);
    let mut rest = String::new();
    words.read_to_string(&mut rest).unwrap();
    assert_eq!(child.wait().unwrap().code(), Some(0));
    assert!(
        rest.contains("There's nothing to undo.") && rest.contains("10.0.3.11  slow"),
        "{rest}"
    );
    assert!(dojo(&native, &["users", "world"]).out.contains("alice"));
    talk.quit();

    let again = shell(":reset\n:fault\n:undo\n:fault\n:redo\n");
    let healthy = |words: &str| words.matches("healthy").count();
    assert_eq!(
        (healthy(&again.words), again.words.matches("slow").count()),
        (4, 2),
        "{}",
        again.words
    );
    assert!(
        !dojo(&native, &["users", "world"]).out.contains("alice"),
        "a world begins again as its file says"
    );
}

#[test]
fn a_lab_is_a_state_file_for_every_command_too() {
    let native = Native::new();
    run(
        native.dojo(&["--lesson", "users", "--state", "lab"]),
        ":connect\n",
    );
    let mut utility = native.utility(CONFIG);
    utility.env("HSM_DOJO_STATE", "lab");
    let create = "loginHSM CO admin co12345\ncreateUser CU dave password1\ny\nquit\n";
    let created = run(utility, create);
    assert!(
        created.out.contains("createUser success"),
        "{}",
        created.out
    );
    assert!(dojo(&native, &["users", "lab"]).out.contains("dave"));
    assert_eq!(
        dojo(&native, &["configure", "--state", "lab", "-a", "10.0.2.9"]).status,
        Some(0)
    );
    let steps = run(native.dojo(&["--state", "lab"]), ":steps\n");
    let first = &course::built_in("users").unwrap().steps[0].title;
    assert!(
        steps.words.contains(&format!("done  {first}")),
        "it is still the lesson: {}",
        steps.words
    );
    // A shell keeps its lab for itself.
    let mut shell = native.dojo(&["--state", "lab"]);
    let mut child = shell
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    child.stdout.as_mut().unwrap().read_exact(&mut [0]).unwrap();
    let busy = dojo(&native, &["cmu", "--state", "lab", CONFIG]);
    assert!(
        busy.status == Some(1)
            && busy.words.contains(
                "another hsm-dojo process is using this \
        file"
            ),
        "{}",
        busy.words
    );
    drop(child.stdin.take());
    assert_eq!(child.wait().unwrap().code(), Some(0));
}

#[test]
fn worlds_of_earlier_versions_open_with_every_command() {
    let native = Native::new();
    let saved =
        fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/samples/saved.txt"))
            .unwrap();
    let start = |text: &str| serde_json::from_str::<Value>(text).unwrap()["start"].clone();
    let worlds: Vec<_> = saved
        .lines()
        .filter_map(|line| line.strip_prefix("world "))
        .collect();
    for text in &worlds {
        native.put("world", text);
        assert_eq!(dojo(&native, &["users", "world"]).status, Some(0));
        let shell = run(native.dojo(&["--state", "world"]), ":reset\npwd\n");
        assert_eq!(shell.status, Some(0), "{}", shell.words);
        let knows = !shell
            .words
            .contains("doesn't record the environment's initial settings");
        assert_eq!(knows, start(text).is_object(), "{}", shell.words);
        let utility = run(native.shared(), "quit\n");
        assert!(
            !utility.words.contains("state file") && utility.status < Some(2),
            "{}",
            utility.words
        );
        assert_eq!(
            start(&fs::read_to_string(native.path("world")).unwrap()),
            start(text)
        );
    }
    assert!(worlds.iter().any(|text| start(text).is_object()) && worlds.len() > 3);
}

fn config(native: &Native, name: &str, hosts: &[&str]) {
    let server = |host: &&str| serde_json::json!({"name": host, "hostname": host, "port": 2225, "enable": "yes"});
    native.put(
        name,
        serde_json::json!({"servers": hosts.iter().map(server).collect::<Vec<_>>()}).to_string(),
    );
}

#[test]
fn a_configuration_shapes_a_new_world_and_no_other() {
    let native = Native::new();
    config(&native, "one.cfg", &["192.0.2.1"]);
    config(
        &native,
        "four.cfg",
        &["192.0.2.1", "192.0.2.2", "192.0.2.3", "192.0.2.4"],
    );
    let one = run(
        native.utility("one.cfg"),
        "loginHSM PRECO admin password\nquit\n",
    );
    assert!(
        one.out.contains("loginHSM success on server 0(192.0.2.1)"),
        "{}",
        one.out
    );
    let four = run(
        native.dojo(&["cmu", "--state", "world", "four.cfg"]),
        "loginHSM CO admin co12345\nquit\n",
    );
    assert!(
        four.out.contains("loginHSM success on server 3(192.0.2.4)") && !four.out.contains("PRECO"),
        "{}",
        four.out
    );
    assert_eq!(native.world().cluster.state().word(), "ACTIVE");
    // In the world that now exists, an address without an HSM times out.
    let own = run(native.dojo(&["cmu", "--state", "world", CONFIG]), "quit\n");
    assert!(
        own.out.contains("E2E enabled on server 3(192.0.2.4)"),
        "its own configuration has them: {}",
        own.out
    );
    config(&native, "other.cfg", &["192.0.2.1", "198.51.100.7"]);
    let other = run(
        native.dojo(&["cmu", "--state", "world", "other.cfg"]),
        "quit\n",
    );
    assert!(other.out.ends_with(
        "Connection to server 198.51.100.7(198.51.100.7) on port 2225 failed:Connection timed out\n\
         Connection to one of servers failed, exiting...\n"
    ));
    assert_eq!(other.status, Some(1));
    assert_eq!(
        other.words,
        "hsm-dojo: The configuration file other.cfg on this computer lists 198.51.100.7, but there's no HSM at that \
         IP address. The cluster's HSMs are at 192.0.2.1, 192.0.2.2, 192.0.2.3, 192.0.2.4.\n"
    );
    assert_eq!(native.world().cluster.nodes().len(), 4);
    let reset = run(native.dojo(&["--state", "world"]), ":reset\n:fault\n");
    assert!(
        reset.words.contains("192.0.2.4  healthy"),
        "it begins again with these addresses: {}",
        reset.words
    );
}

#[test]
fn a_hostname_that_is_none_is_an_error_of_the_file() {
    let native = Native::new();
    for host in ["", " ", "10.0.1", "10.0.1.12\n", "http://10.0.1.12"] {
        config(&native, "bad.cfg", &["10.0.1.12", host]);
        let bad = run(
            native.dojo(&["cmu", "--state", "world", "bad.cfg"]),
            "listUsers\n",
        );
        assert_eq!(
            (bad.out.as_str(), bad.status),
            ("Failed to parse bad.cfg\n", Some(1)),
            "{host:?}"
        );
        assert_eq!(native.world().cluster.nodes().len(), 1, "{host:?}");
    }
}

#[test]
fn only_a_missing_configuration_is_called_missing() {
    let native = installed();
    dojo(&native, &["fault", "world", "10.0.3.11", "unreachable"]);
    let unreachable = run(native.shared(), "listUsers\n");
    assert!(
        unreachable.out.contains("failed:Connection timed out") && unreachable.status == Some(1)
    );
    assert_eq!(unreachable.words, "", "the configuration is there");
    run(bare(&native, "bin/configure", &["-a", "10.9.9.9"]), "");
    let unknown = run(native.shared(), "listUsers\n").words;
    assert!(
        unknown.contains("etc/cloudhsm_mgmt_util.cfg on this computer lists 10.9.9.9"),
        "{unknown}"
    );
    let mut missing = native.utility("/opt/cloudhsm/etc/none.cfg");
    missing.env("HSM_DOJO_STATE", "world");
    let missing = run(missing, "listUsers\n").words;
    assert!(
        missing.contains("Can't find the configuration file /opt/cloudhsm/etc/none.cfg"),
        "{missing}"
    );
    assert!(
        missing.contains(&format!("The lab's configuration file is {CONFIG}.")),
        "{missing}"
    );
    let spoilt = format!("sudo cp /opt/cloudhsm/etc/client.crt {CONFIG}\n");
    assert_eq!(
        run(native.dojo(&["--state", "world"]), spoilt).status,
        Some(0)
    );
    let spoilt = run(native.shared(), "").words;
    assert!(spoilt.contains(
        "etc/cloudhsm_mgmt_util.cfg on this computer isn't a valid configuration file: "
    ));
    native.put(
        "port.cfg",
        r#"{"servers": [{"name": "a", "hostname": "10.0.2.9", "port": "2225"}]}"#,
    );
    let port = run(native.utility("port.cfg"), "");
    assert_eq!(port.out, "Failed to parse port.cfg\n");
    assert!(port.words.contains("servers.0.port"), "{}", port.words);
}

#[test]
fn a_strict_run_ends_at_what_is_not_simulated() {
    let native = installed();
    let lines = &format!("nonsense\nuser list extra\n{LATER}\nuser list\n")[..];
    let tool = || native.dojo(&["cli", "--state", "world", "interactive"]);
    let in_shell = format!("/opt/cloudhsm/bin/cloudhsm-cli interactive\n{lines}");
    let strict = |mut command: Command| {
        command.env("HSM_DOJO_STRICT", "1");
        command
    };
    for (command, input, words) in [
        (
            native.dojo(&["cli", "--state", "world", "--strict", "interactive"]),
            lines,
            KNOWN,
        ),
        (strict(tool()), lines, KNOWN),
        (
            native.dojo(&["--strict", "--state", "world"]),
            &in_shell,
            KNOWN,
        ),
        (
            strict(native.dojo(&["--preset", "single"])),
            "nosuch\nopenssl crl\nls\n",
            "doesn't simulate openssl crl",
        ),
        (
            strict(native.dojo(&[])),
            "x=(1 2)\nls\n",
            "doesn't simulate arrays in Bash",
        ),
        (
            strict(native.dojo(&[])),
            "ls -s\nls\n",
            "doesn't simulate ls -s",
        ),
        (
            strict(native.dojo(&[])),
            "ssh x\nls\n",
            "ssh is only available on your local computer",
        ),
        (
            strict(native.dojo(&["--host", "windows"])),
            "tree\ndir\n",
            "doesn't simulate the tree command",
        ),
        (
            native.dojo(&["configure", "--strict", "--ssl"]),
            "",
            "configure --ssl",
        ),
        (
            strict(native.dojo(&["--lesson", "users"])),
            ":connect\nopenssl crl\n:steps\n",
            "doesn't simulate openssl",
        ),
    ] {
        let ended = run(command, input);
        assert_eq!(
            ended.status, NOT_SIMULATED,
            "{words}: {} {}",
            ended.out, ended.words
        );
        let last = ended.words.lines().last().unwrap();
        assert!(
            last.contains(words) && !ended.out.contains("\"users\""),
            "{words}: {}",
            ended.words
        );
    }
    assert!(
        native.world().cluster.clients().is_empty(),
        "no session is left open"
    );
    let mut lenient = tool();
    lenient.env("HSM_DOJO_STRICT", "0");
    assert_eq!(run(lenient, lines).status, Some(0));
    let known = run(
        strict(native.shared()),
        "nonsense\nloginHSM CO admin wrong-one\nlistUsers\nquit\n",
    );
    assert_eq!(
        known.status,
        Some(0),
        "what the real tool refuses, too, does not end the run: {}",
        known.words
    );
}

#[test]
fn a_fault_that_is_set_already_is_no_error_and_writes_nothing() {
    let native = installed();
    let file = || fs::metadata(native.path("world")).unwrap().ino();
    for (change, words) in [
        (&["healthy"][..], "10.0.2.9 is healthy."),
        (&["slow"], "10.0.2.9 is slow."),
        (
            &["login", "CO", "admin"],
            "CO admin is logged in to 10.0.2.9 from another session.",
        ),
    ] {
        let args = [&["fault", "world", "10.0.2.9"], change].concat();
        dojo(&native, &args);
        let before = file();
        let again = dojo(&native, &args);
        assert_eq!(
            (again.words, again.status),
            (format!("hsm-dojo: {words}\n"), Some(0))
        );
        assert_eq!(file(), before, "the file is replaced: {words}");
    }
    let wrong = dojo(
        &native,
        &["fault", "world", "10.0.2.9", "login", "CO", "nobody"],
    );
    assert_eq!(wrong.status, Some(2), "{}", wrong.words);
}

#[test]
fn faults_users_and_lists_can_be_had_as_json() {
    let native = installed();
    dojo(
        &native,
        &["fault", "world", "10.0.3.11", "fails", "2", "user-missing"],
    );
    dojo(
        &native,
        &[
            "fault",
            "world",
            "10.0.3.11",
            "slow;",
            "drops",
            "done",
            "createUser",
        ],
    );
    dojo(
        &native,
        &["fault", "world", "10.0.1.12", "login", "CO", "admin"],
    );
    let faults = objects(&dojo(&native, &["fault", "world", "--json"]).out);
    let conditions: Vec<_> = faults.iter().map(|hsm| hsm["conditions"].clone()).collect();
    let planned = serde_json::json!(["slow", "fails 2 user-missing", "drops done createUser"]);
    assert_eq!(
        conditions,
        [
            serde_json::json!(["healthy"]),
            planned,
            serde_json::json!(["healthy"])
        ]
    );
    assert_eq!(
        faults[2]["elsewhere"],
        serde_json::json!({"type": "CO", "name": "admin"})
    );
    assert_eq!(
        faults[0]["hsm"],
        native.world().cluster.nodes()[0].hsm().id()
    );
    assert_eq!(
        dojo(&native, &["fault", "world", "10.0.3.11", "slow", "--json"]).status,
        Some(2)
    );
    dojo(&native, &["fault", "world", "10.0.3.11", "healthy"]);
    run(native.shared(), "loginHSM CO admin wrong-one\n".repeat(6));
    let users = objects(&dojo(&native, &["users", "--state", "world", "--json"]).out);
    assert_eq!(users.len(), 6);
    let locked: Vec<_> = users.iter().filter(|user| user["locked"] == true).collect();
    assert!(
        locked.len() == 3
            && locked
                .iter()
                .all(|user| user["name"] == "admin" && user["login_failures"] == 6)
    );
    let list = objects(&dojo(&native, &["--list", "--json"]).out);
    let ids = |kind: &str| list.iter().filter(|entry| entry["kind"] == kind).count();
    assert_eq!(
        (ids("lesson"), ids("preset")),
        (course::catalogue().len(), 12)
    );
    assert_eq!(
        dojo(&native, &["users", "world", "10.9.9.9"]).status,
        Some(2)
    );
    assert_eq!(
        dojo(&native, &["users", "world", "10.0.2.9", "x"]).status,
        Some(2)
    );
    assert_eq!(dojo(&native, &["users", "missing"]).status, Some(1));
}

/// What a run of several programs leaves: the state file, its audit log, and everything that was printed.
fn leavings(seed: &[&str]) -> (Vec<u8>, String, String) {
    let native = Native::new();
    let mut printed = String::new();
    let mut play = |mut command: Command, input: &str| {
        command.env_remove("HSM_DOJO_SEED");
        printed += &run(command, input).out;
    };
    play(
        native.dojo(&[&["init", "world", "--preset", "three-hsms"], seed].concat()),
        "",
    );
    play(native.dojo(&["install", "bin", "--state", "world"]), "");
    let lines = "loginHSM CO admin co12345\ncreateUser CU alice password1\ny\nlistUsers\nquit\n";
    for _ in 0..2 {
        play(bare(&native, "bin/cloudhsm_mgmt_util", &[CONFIG]), lines);
    }
    // So many that older states are in the file, too.
    for _ in 0..30 {
        play(
            bare(&native, "bin/cloudhsm_mgmt_util", &[CONFIG]),
            "loginHSM CO admin co12345\nquit\n",
        );
    }
    play(
        native.dojo(&["fault", "world", "10.0.3.11", "fails", "1", "busy"]),
        "",
    );
    play(bare(&native, "bin/configure", &["--cmu", "10.0.3.11"]), "");
    let shell = format!(
        "sudo cp {CONFIG} /home/ec2-user/x.cfg\nls -l\n/opt/cloudhsm/bin/cloudhsm_mgmt_util x.cfg\nloginHSM CO admin wrong\nquit\n"
    );
    play(native.dojo(&["--state", "world"]), &shell);
    play(native.dojo(&["fault", "world", "add"]), "");
    let mut audit = native.dojo(&["audit", "world", "--json"]);
    audit.env_remove("HSM_DOJO_SEED");
    let log = run(audit, "").out;
    (fs::read(native.path("world")).unwrap(), log, printed)
}

#[test]
fn two_equal_runs_leave_equal_bytes() {
    let first = leavings(&["--seed", "7"]);
    assert!(
        first.1.contains(Opcode::CreateUser.name()) && first.2.contains("alice"),
        "{}",
        first.1
    );
    let second = leavings(&["--seed", "7"]);
    assert!(first.0 == second.0, "the state files differ");
    assert_eq!((&first.1, &first.2), (&second.1, &second.2));
    assert_ne!(first.1, leavings(&["--seed", "8"]).1);
    assert_ne!(first.1, leavings(&[]).1);
}

#[test]
fn a_seed_fixes_the_drill_and_the_clock_of_a_lab() {
    let lab = |name: &str| {
        let native = Native::new();
        run(
            native.dojo(&["--drill", "--seed", "5", "--state", name]),
            ":connect\nls\n:hint\n",
        );
        fs::read(native.path(name)).unwrap()
    };
    assert_eq!(lab("lab"), lab("lab"));
}

#[test]
fn a_lab_remembers_that_its_clock_is_fixed() {
    let lab = || {
        let native = Native::new();
        run(
            native.dojo(&["--lesson", "users", "--state", "lab"]),
            ":connect\n",
        );
        let mut again = native.dojo(&["--state", "lab"]);
        again.env_remove("HSM_DOJO_SEED");
        run(again, "ls\npwd\nls\n");
        fs::read(native.path("lab")).unwrap()
    };
    assert!(lab() == lab());
}

#[test]
fn a_shell_without_a_lesson_begins_a_world_that_others_can_share() {
    let native = Native::new();
    let mut command = native.dojo(&["--state", "world"]);
    let mut shell = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    shell.stdout.as_mut().unwrap().read_exact(&mut [0]).unwrap();
    let utility = run(native.shared(), "loginHSM PRECO admin password\nquit\n");
    assert!(
        utility.out.contains("loginHSM success"),
        "{}",
        utility.words
    );
    drop(shell.stdin.take());
    assert_eq!(shell.wait().unwrap().code(), Some(0));
}

#[test]
fn a_lab_that_is_just_being_made_is_busy() {
    let native = Native::new();
    run(native.dojo(&["--lesson", "users", "--state", "other"]), "");
    let lock = fs::File::create(native.path("lab.lock")).unwrap();
    lock.lock().unwrap();
    let mut command = native.dojo(&["fault", "lab", "10.0.2.9", "slow", "--preset", "single"]);
    let child = command.stderr(Stdio::piped()).spawn().unwrap();
    fs::rename(native.path("other"), native.path("lab")).unwrap();
    let output = child.wait_with_output().unwrap();
    let words = String::from_utf8(output.stderr).unwrap();
    assert!(
        words.contains("contains the lesson users")
            || words.contains("another hsm-dojo process is using this file"),
        "{words}"
    );
}

#[test]
fn a_world_that_is_removed_stays_so_and_one_that_is_emptied_is_reported() {
    let native = installed();
    let mut command = native.shared();
    let pipes = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    let mut child = pipes.spawn().unwrap();
    // The first letter is printed after the world was used.
    child.stdout.as_mut().unwrap().read_exact(&mut [0]).unwrap();
    fs::remove_file(native.path("world")).unwrap();
    child
        .stdin
        .as_mut()
        .unwrap()
        .write_all(b"listUsers\n")
        .unwrap();
    let output = child.wait_with_output().unwrap();
    let words = String::from_utf8(output.stderr).unwrap();
    assert!(
        output.status.code() == Some(1)
            && words.contains("was deleted while hsm-dojo was using it"),
        "{words}"
    );
    assert!(!native.path("world").exists());

    assert_eq!(run(native.shared(), "quit\n").status, Some(0));
    native.put("world", "");
    let emptied = run(native.shared(), "quit\n");
    assert!(
        emptied.status == Some(1) && emptied.words.contains("used to contain saved state"),
        "{}",
        emptied.words
    );
    assert_eq!(fs::read(native.path("world")).unwrap(), b"");
}

#[test]
fn what_is_refused_makes_no_file() {
    let native = Native::new();
    for (args, status) in [
        (
            &["fault", "new", "10.9.9.9", "slow", "--preset", "single"][..],
            2,
        ),
        (&["--state", ""], 2),
        (&["init", ""], 2),
        (&["init", "missing/new"], 1),
        (&["install", "bin", "--state", ""], 2),
    ] {
        let refused = dojo(&native, args);
        assert!(
            refused.status == Some(status) && refused.words.starts_with("hsm-dojo: "),
            "{args:?} {}",
            refused.words
        );
    }
    let name = OsStr::from_bytes(b"\xff");
    let mut install = native.dojo(&["install", "bin", "--state"]);
    install.arg(name);
    let refused = run(install, "");
    assert!(
        refused.status == Some(1) && refused.words.contains("UTF-8"),
        "{}",
        refused.words
    );
    assert!(native.names().is_empty());
}

#[test]
fn another_preset_or_seed_is_refused_wherever_it_comes_from() {
    let native = installed();
    let before = fs::read(native.path("world")).unwrap();
    for (name, value) in [("HSM_DOJO_PRESET", "single"), ("HSM_DOJO_SEED", "2")] {
        for mut command in [
            native.shared(),
            native.dojo(&["users", "world"]),
            native.dojo(&["--state", "world"]),
        ] {
            command.env(name, value);
            let refused = run(command, "quit\n");
            assert_eq!(
                (refused.out.as_str(), refused.status),
                ("", Some(2)),
                "{name}"
            );
            assert!(
                refused.words.contains(name) && refused.words.contains("three-hsms"),
                "{}",
                refused.words
            );
        }
    }
    for option in [["--preset", "single"], ["--seed", "2"]] {
        let refused = dojo(
            &native,
            &[&["install", "other", "--state", "world"], &option[..]].concat(),
        );
        assert_eq!(refused.status, Some(2), "{option:?}");
    }
    assert!(!native.path("other").exists() && fs::read(native.path("world")).unwrap() == before);
}

#[test]
fn an_installation_keeps_all_settings() {
    let native = Native::new();
    fs::create_dir(native.path("bin")).unwrap();
    let mut install = native.dojo(&[
        "install",
        "bin",
        "--state",
        "bin/../later",
        "--host",
        "windows",
    ]);
    install
        .env("HSM_DOJO_STRICT", "1")
        .env("HSM_DOJO_SPEED", "1e9");
    assert_eq!(run(install, "").status, Some(0));
    let text = fs::read_to_string(native.path("bin/hsm-dojo.json")).unwrap();
    let file: Value = serde_json::from_str(&text).unwrap();
    let expected = serde_json::json!({"state": "../later", "preset": null, "seed": 1, "host": "windows", "strict": true, "speed": "1000000000"});
    for (name, value) in expected.as_object().unwrap() {
        assert_eq!(&file["settings"][name], value, "{name}");
    }
    let strict = run(
        bare(&native, "bin/cloudhsm_mgmt_util", &[r"C:\none.cfg"]),
        "",
    );
    assert!(strict.words.contains(r"C:\ProgramData"), "{}", strict.words);
    // A program under another name takes the folder over.
    let copy = native.copy_program("hsm-dojo-0.2");
    let renamed = run(
        native.command(copy, &["install", "bin", "--state", "later"]),
        "",
    );
    assert_eq!(renamed.status, Some(0), "{}", renamed.words);
    assert_eq!(
        fs::read_link(native.path("bin/configure"))
            .unwrap()
            .file_name()
            .unwrap(),
        "hsm-dojo-0.2"
    );
}

#[test]
fn the_options_are_the_same_for_every_command() {
    let native = Native::new();
    let options = [
        "--state",
        "w",
        "--preset",
        "three-hsms",
        "--seed",
        "3",
        "--host",
        "linux",
        "--strict",
    ];
    for (words, input) in [
        (&["fault", "10.0.2.9", "slow"][..], ""),
        (&["cmu", CONFIG], "quit\n"),
        (&["configure", "-a", "10.0.2.9"], ""),
        (&["users"], ""),
        (&["audit"], ""),
        (&["fault"], ""),
        (&[], "exit\n"),
    ] {
        let (name, rest) = words.split_at(words.len().min(1));
        for args in [
            [name, &options, rest].concat(),
            [&options, name, rest].concat(),
        ] {
            let run = run(native.dojo(&args), input);
            assert_eq!(run.status, Some(0), "{args:?}: {} {}", run.out, run.words);
        }
    }
    assert!(Path::new(&native.path("w")).is_file());
}

#[test]
fn a_world_that_shells_share_has_no_second_terminal() {
    let native = installed();
    let run = run(native.dojo(&["--state", "world"]), ":terminal\nhostname\n");
    assert!(
        run.words.contains("run hsm-dojo with the same state file"),
        "{}",
        run.words
    );
    assert!(run.out.contains("ip-10-0-0-10"), "{}", run.out);
}
