//! Tests `hsm-dojo install`, including how the symlinked tools find their settings.

use std::{fs, os::unix::fs::symlink, rc::Rc};

use serde_json::Value;

use dojo_cluster::inferred::{CONFIG_UNREADABLE, fill};

use super::helpers::{
    EXIT_NOT_SIMULATED, UNSIMULATED_COMMAND, UNSIMULATED_NOTICE, assert_status,
    command_without_env, run_dojo, three_hsm_installation,
};
use crate::support::{
    assert_contains,
    native::{CMU_CONFIG_PATH, NativeEnv, run},
    pty::{CMU_BANNER, MAIN_PROMPT, PtyTerminal, QUIT_OUTPUT},
};

const CLI_PROMPT: &str = "aws-cloudhsm > ";

const NEW_FILE_NOTICE: &str = r"(?s)hsm-dojo: Started a new state file.*?preset\.\r\n";

#[test]
fn links_find_their_state_file_however_they_are_started() {
    let native = three_hsm_installation();
    symlink("bin/cloudhsm_mgmt_util", native.path("second_hop")).unwrap();
    fs::create_dir(native.path("other")).unwrap();
    symlink("../second_hop", native.path("other/cloudhsm_mgmt_util")).unwrap();
    let absolute = native.path("bin/cloudhsm_mgmt_util");
    for program in [
        "bin/cloudhsm_mgmt_util",
        absolute.to_str().unwrap(),
        "./other/cloudhsm_mgmt_util",
    ] {
        let output = run(
            command_without_env(&native, program, &[CMU_CONFIG_PATH]),
            "quit\n",
        )
        .stdout;
        assert!(
            output.contains("E2E enabled on server 2(10.0.1.12)"),
            "{program}: {output}"
        );
    }

    let mut by_path = native.command(
        "sh",
        &["-c", &format!("cloudhsm_mgmt_util {CMU_CONFIG_PATH}")],
    );
    by_path.env_remove("HSM_DOJO_SEED").env(
        "PATH",
        format!("{}:/usr/bin:/bin", native.path("bin").display()),
    );
    assert_contains(&run(by_path, "quit\n").stdout, "server 2(10.0.1.12)");

    let with_variable = command_without_env(
        &native,
        "HSM_DOJO_STATE=elsewhere",
        &["bin/cloudhsm_mgmt_util", CMU_CONFIG_PATH],
    );
    assert!(
        run(with_variable, "quit\n")
            .stdout
            .contains("server 0(server1)"),
        "HSM_DOJO_STATE should override the installation's settings"
    );
    assert!(native.path("elsewhere").is_file());

    let outside_link = native.command(native.path("cloudhsm_mgmt_util"), &[CMU_CONFIG_PATH]);
    assert!(
        run(outside_link, "quit\n")
            .stdout
            .contains("server 0(server1)"),
        "a link outside the installation shouldn't use its state file"
    );
}

#[test]
fn installation_keeps_its_preset_and_can_be_reinstalled_or_moved() {
    let native = NativeEnv::new();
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
        assert_status(&run_dojo(&native, &install), 0);
    }

    let first = run(
        command_without_env(&native, "bin/cloudhsm_mgmt_util", &[CMU_CONFIG_PATH]),
        "listUsers\n",
    );
    assert_contains(&first.stdout, "PCO");
    let result = run(
        command_without_env(&native, "bin/configure", &["--ssl"]),
        "",
    );
    assert_status(&result, EXIT_NOT_SIMULATED);
    let result = run_dojo(&native, &["init", "later"]);
    assert_contains(&result.stderr, "(preset old-cluster, host linux, seed 9)");

    // The installation still works after it's moved together with its state file.
    let text = fs::read_to_string(native.path("bin/hsm-dojo.json")).unwrap();
    let file: Value = serde_json::from_str(&text).unwrap();
    let state = file["settings"]["state"].as_str().unwrap();
    native.write_file("bin/hsm-dojo.json", text.replace(state, "../later"));
    fs::create_dir(native.path("moved")).unwrap();
    fs::rename(native.path("bin"), native.path("moved/bin")).unwrap();
    fs::rename(native.path("later"), native.path("moved/later")).unwrap();
    let moved = run(
        command_without_env(&native, "moved/bin/cloudhsm_mgmt_util", &[CMU_CONFIG_PATH]),
        "listUsers\n",
    );
    assert_contains(&moved.stdout, "PCO");
}

#[test]
fn install_reports_damaged_settings_existing_files_and_bad_arguments() {
    let native = three_hsm_installation();
    for (text, message) in [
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
        native.write_file("bin/hsm-dojo.json", text);
        let result = run(
            command_without_env(&native, "bin/configure", &["-a", "10.0.2.9"]),
            "",
        );
        assert_eq!(result.stdout, "", "{text}");
        assert_eq!(result.status, Some(1), "{text}");
        assert!(
            result.stderr.starts_with("hsm-dojo: bin/hsm-dojo.json: "),
            "{}",
            result.stderr
        );
        assert_contains(&result.stderr, message);
    }

    fs::create_dir(native.path("real")).unwrap();
    let assert_not_overwritten = |name: &str| {
        let result = run_dojo(&native, &["install", "real", "--state", "world"]);
        assert_status(&result, 1);
        assert_contains(&result.stderr, "can't overwrite this file");
        assert_contains(&result.stderr, &format!("real/{name}: "));
        assert_eq!(fs::read_dir(native.path("real")).unwrap().count(), 1);
        fs::remove_file(native.path("real").join(name)).unwrap();
    };
    native.write_file("real/configure", "the real one");
    assert_not_overwritten("configure");
    symlink("/bin/sh", native.path("real/cloudhsm_mgmt_util")).unwrap();
    assert_not_overwritten("cloudhsm_mgmt_util");
    native.write_file("real/hsm-dojo.json", "shopping list");
    assert_not_overwritten("hsm-dojo.json");

    for (args, message) in [
        (&["install", "--state", "world"][..], "one directory"),
        (&["install", "a", "b", "--state", "world"], "one directory"),
        (&["install", "a"], "missing a state file"),
    ] {
        let result = run_dojo(&native, args);
        assert_eq!(result.status, Some(2), "{args:?}: {}", result.stderr);
        assert!(
            result.stderr.contains(message),
            "{args:?}: {}",
            result.stderr
        );
    }
    assert!(!native.path("a").exists());
}

#[test]
fn installation_saves_every_setting() {
    let native = NativeEnv::new();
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
    assert_status(&run(install, ""), 0);

    let text = fs::read_to_string(native.path("bin/hsm-dojo.json")).unwrap();
    let file: Value = serde_json::from_str(&text).unwrap();
    let expected = serde_json::json!({
        "state": "../later",
        "preset": null,
        "seed": 1,
        "host": "windows",
        "strict": true,
        "speed": "1000000000",
    });
    for (name, value) in expected.as_object().unwrap() {
        assert_eq!(&file["settings"][name], value, "{name}");
    }

    let result = run(
        command_without_env(&native, "bin/cloudhsm_mgmt_util", &[r"C:\none.cfg"]),
        "",
    );
    assert_contains(&result.stderr, r"C:\ProgramData");

    // Reinstalling from a renamed executable updates the tool links to point to the new name.
    let copy = native.copy_program("hsm-dojo-0.2");
    let renamed = run(
        native.command(copy, &["install", "bin", "--state", "later"]),
        "",
    );
    assert_status(&renamed, 0);
    assert_eq!(
        fs::read_link(native.path("bin/configure"))
            .unwrap()
            .file_name()
            .unwrap(),
        "hsm-dojo-0.2"
    );
}

#[test]
fn installed_tools_print_output_and_prefixed_notices_on_a_terminal() {
    let native = Rc::new(three_hsm_installation());
    fs::remove_file(native.path("world")).unwrap();
    let mut terminal = PtyTerminal::in_directory(
        Rc::clone(&native),
        "bin/cloudhsm_mgmt_util",
        &[CMU_CONFIG_PATH],
    );
    terminal.session.exp_regex(NEW_FILE_NOTICE).unwrap();
    terminal.expect(&format!("{CMU_BANNER}{MAIN_PROMPT}"));
    terminal.type_line("quit", QUIT_OUTPUT);
    terminal.expect_exit(0);

    let mut cli =
        PtyTerminal::in_directory(Rc::clone(&native), "bin/cloudhsm-cli", &["interactive"]);
    cli.expect(CLI_PROMPT);
    cli.type_line(
        UNSIMULATED_COMMAND,
        &format!(
            "hsm-dojo: {UNSIMULATED_NOTICE} in CloudHSM CLI. Nothing was sent to the cluster.\r\n\
             {CLI_PROMPT}"
        ),
    );
    cli.type_line("quit", "");
    cli.expect_exit(0);

    let mut ssl = PtyTerminal::in_directory(
        Rc::clone(&native),
        "bin/configure",
        &["--ssl", "--pkey", "a", "--cert", "b"],
    );
    ssl.expect("hsm-dojo: HSM Dojo doesn't simulate configure --ssl. Nothing was changed.\r\n");
    ssl.expect_exit(1);

    native.write_file("bom.cfg", "\u{feff}{}");
    let mut with_bom =
        PtyTerminal::in_directory(Rc::clone(&native), "bin/cloudhsm_mgmt_util", &["bom.cfg"]);
    let error = fill(CONFIG_UNREADABLE, &[("path", "bom.cfg")]);
    with_bom.expect(&format!(
        "{error}\r\nhsm-dojo: bom.cfg begins with a byte-order mark."
    ));
    with_bom.expect(" Save it as UTF-8 without a byte-order mark.\r\n");
    with_bom.expect_exit(1);

    // Notices go to standard error, so redirecting it keeps them off the terminal.
    let mut redirected = PtyTerminal::in_directory(
        Rc::clone(&native),
        "/bin/sh",
        &["-c", "exec bin/cloudhsm-cli interactive 2>notices"],
    );
    redirected.expect(CLI_PROMPT);
    redirected.type_line(UNSIMULATED_COMMAND, CLI_PROMPT);
    redirected.type_line("quit", "");
    redirected.expect_exit(0);
    let notices = fs::read_to_string(native.path("notices")).unwrap();
    assert!(
        notices.starts_with(&format!("hsm-dojo: {UNSIMULATED_NOTICE}")),
        "{notices}"
    );
}

#[test]
fn installed_cmu_processes_on_terminals_share_a_state_file() {
    let native = Rc::new(three_hsm_installation());
    fs::remove_file(native.path("world")).unwrap();
    let script = format!("exec env -i bin/cloudhsm_mgmt_util {CMU_CONFIG_PATH}");
    let start = || PtyTerminal::in_directory(Rc::clone(&native), "/bin/sh", &["-c", &script]);
    let mut first = start();
    first.session.exp_regex(NEW_FILE_NOTICE).unwrap();
    first.expect(&format!("{CMU_BANNER}{MAIN_PROMPT}"));
    let mut second = start();
    second.expect(&format!("{CMU_BANNER}{MAIN_PROMPT}"));

    first.type_line(
        "loginHSM PRECO admin password",
        &format!("\r\nloginHSM success on server 0(server1)\r\n{MAIN_PROMPT}"),
    );
    second.type_line("loginHSM CO admin password", "");
    second
        .session
        .exp_string(&format!(
            "This user doesn't exist\r\nloginHSM failed on server 0(server1)\r\n{MAIN_PROMPT}"
        ))
        .unwrap();

    first
        .session
        .send_line("changePswd PRECO admin Kiyomizu7")
        .unwrap();
    first.session.exp_string("(y/n)?").unwrap();
    first.session.send_line("y").unwrap();
    first
        .session
        .exp_string(&format!(
            "changePswd success on server 0(server1)\r\n{MAIN_PROMPT}"
        ))
        .unwrap();
    second.type_line(
        "loginHSM CO admin Kiyomizu7",
        &format!("\r\nloginHSM success on server 0(server1)\r\n{MAIN_PROMPT}"),
    );

    for mut terminal in [first, second] {
        terminal.type_line("quit", QUIT_OUTPUT);
        terminal.expect_exit(0);
    }
}

#[test]
fn link_named_after_an_unsupported_tool_reports_it() {
    let native = three_hsm_installation();
    let result = run(
        command_without_env(&native, "bin/pkpspeed", &["singlecmd"]),
        "quit\n",
    );
    assert_eq!(result.stdout, "");
    assert_status(&result, EXIT_NOT_SIMULATED);
    assert_eq!(
        result.stderr,
        "hsm-dojo: pkpspeed is a link to hsm-dojo, but HSM Dojo doesn't simulate that tool, so \
         nothing was run. Simulated tools: cloudhsm_mgmt_util, configure, cloudhsm-cli, \
         configure-cli, configure-pkcs11, key_mgmt_util, aws.\n"
    );

    let copy = native.copy_program("renamed");
    assert_eq!(
        run(native.command(copy, &["--version"]), "").status,
        Some(0),
        "a renamed copy should run as hsm-dojo, unlike a link"
    );
}

#[test]
fn reinstalling_adds_missing_links_and_keeps_foreign_programs() {
    let native = NativeEnv::new();
    native.copy_program("older");
    native.bash_ok(
        "mkdir bin; echo mine > bin/cloudhsm_client
         ./older install bin --state w.json
         rm bin/pkpspeed; ln -sf elsewhere bin/client_info
         hsm-dojo install bin --state w.json 2> log
         grep -q 'Kept .*: cloudhsm_client, client_info[.]' log
         test $(cat bin/cloudhsm_client) = mine
         test $(readlink bin/client_info) = elsewhere
         test bin/pkpspeed -ef bin/configure
         test bin/configure-jce -ef bin/configure",
    );
}
