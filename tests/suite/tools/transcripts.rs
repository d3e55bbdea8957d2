//! Tests CMU's exact output against the AWS activation page and the transcripts in the reference.

use dojo_base::console::Effect;
use dojo_cluster::hsm::Client;
use dojo_lab::{Driver, FIRST_TERMINAL, Input, Lab, Start, TerminalId};
use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::support::{Terminal, read_instance_file};

/// The CAUTION box, from the blank line before it through the confirmation prompt
/// (`docs/reference/cmu.md` §6.1).
const BOX: &str = "
*************************CAUTION********************************
This is a CRITICAL operation, should be done on all nodes in the
cluster. AWS does NOT synchronize these changes automatically with the
nodes on which this operation is not executed or failed, please
ensure this operation is executed on all nodes in the cluster.
****************************************************************

Do you want to continue(y/n)?";

const STARTUP: &str = "\
Connecting to the server(s), it may take time
depending on the server(s) load, please wait...

Connecting to server 'server1': hostname '10.0.1.12', port 2225...
Connected to server 'server1': hostname '10.0.1.12', port 2225.
E2E enabled on server 0(server1)
";

const USERS_BEFORE: &str = "\
Users on server 0(server1):
Number of users found:2

    User Id             User Type       User Name                          MofnPubKey    LoginFailureCnt         2FA
         1              PRECO           admin                                    NO               0               NO
         2              AU              app_user                                 NO               0               NO
";

const USERS_AFTER: &str = "\
Users on server 0(server1):
Number of users found:2

    User Id             User Type       User Name                          MofnPubKey    LoginFailureCnt         2FA
         1              CO              admin                                    NO               0               NO
         2              AU              app_user                                 NO               0               NO
";

/// Starts CMU, types `lines`, and returns the screen from the first prompt onward.
fn cmu_screen(preset: Preset, lines: &[&str]) -> String {
    let mut terminal = Terminal::cmu(preset);
    terminal.play(lines);
    terminal.screen
}

/// Returns the expected screen for the cluster activation session in [`ACTIVATION_INPUT`]. `start`
/// is the command line that launches CMU.
fn activation(start: &str) -> String {
    format!(
        "{start}\n{STARTUP}\
         aws-cloudhsm>listUsers\n{USERS_BEFORE}\
         aws-cloudhsm>loginHSM PRECO admin password\n\n\
         loginHSM success on server 0(server1)\n\
         aws-cloudhsm>changePswd PRECO admin NewPassword1\n{BOX}y\n\
         Changing password for admin(PRECO) on 1 nodes\n\
         changePswd success on server 0(server1)\n\
         aws-cloudhsm>listUsers\n{USERS_AFTER}\
         aws-cloudhsm>quit\n\n\
         disconnecting from servers, please wait...\n"
    )
}

const ACTIVATION_INPUT: &[&str] = &[
    "listUsers",
    "loginHSM PRECO admin password",
    "changePswd PRECO admin NewPassword1",
    "y",
    "listUsers",
    "quit",
];

#[test]
fn the_activation_page_on_linux() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let start = "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";
    terminal.play(&[start]);
    terminal.play(ACTIVATION_INPUT);
    let prompt = "[ec2-user@ip-10-0-0-10 ~]$ ";
    assert_eq!(
        terminal.screen,
        format!("{prompt}{}{prompt}", activation(start))
    );
    assert_eq!(terminal.cluster_state(), "ACTIVE");
}

#[test]
fn the_activation_page_on_windows() {
    let mut terminal = Terminal::lesson("activate-windows");
    terminal.play(&["^connect"]);
    assert_eq!(terminal.prompt(), r"C:\Program Files\Amazon\CloudHSM>");
    terminal.screen.clear();
    let start =
        r"cloudhsm_mgmt_util.exe C:\ProgramData\Amazon\CloudHSM\data\cloudhsm_mgmt_util.cfg";
    terminal.play(&[start]);
    terminal.play(ACTIVATION_INPUT);
    // cmd prints a blank line before its prompt (`docs/reference/host.md` §16).
    assert_eq!(
        terminal.screen,
        format!(
            "{}\nC:\\Program Files\\Amazon\\CloudHSM>",
            activation(start)
        )
    );
}

#[test]
fn three_servers_connect_and_respond_in_order() {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    terminal.play(&[
        "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg",
        "loginHSM CO admin -hpswd",
        "co12345",
        "changePswd CO admin newPassword",
        "y",
        "logoutHSM",
    ]);
    let expected = format!(
        "\
Connecting to the server(s), it may take time
depending on the server(s) load, please wait...

Connecting to server '10.0.2.9': hostname '10.0.2.9', port 2225...
Connected to server '10.0.2.9': hostname '10.0.2.9', port 2225.
E2E enabled on server 0(10.0.2.9)

Connecting to server '10.0.3.11': hostname '10.0.3.11', port 2225...
Connected to server '10.0.3.11': hostname '10.0.3.11', port 2225.
E2E enabled on server 1(10.0.3.11)

Connecting to server '10.0.1.12': hostname '10.0.1.12', port 2225...
Connected to server '10.0.1.12': hostname '10.0.1.12', port 2225.
E2E enabled on server 2(10.0.1.12)
aws-cloudhsm>loginHSM CO admin -hpswd
Enter password: \n
loginHSM success on server 0(10.0.2.9)
loginHSM success on server 1(10.0.3.11)
loginHSM success on server 2(10.0.1.12)
aws-cloudhsm>changePswd CO admin newPassword
{BOX}y
Changing password for admin(CO) on 3 nodes
changePswd success on server 0(10.0.2.9)
changePswd success on server 1(10.0.3.11)
changePswd success on server 2(10.0.1.12)
aws-cloudhsm>logoutHSM

logoutHSM success on server 0(10.0.2.9)
logoutHSM success on server 1(10.0.3.11)
logoutHSM success on server 2(10.0.1.12)
aws-cloudhsm>"
    );
    let (_, screen) = terminal.screen.split_once(".cfg\n").unwrap();
    assert_eq!(screen, expected);
}

#[test]
fn login_and_password_change_failures() {
    // Based on `docs/reference/transcripts/failures.txt`.
    let screen = cmu_screen(
        Preset::Single,
        &[
            "loginHSM CO admin wrongpass",
            "loginHSM CU nobody password1",
            "loginHSM CO admin co12345",
            "changePswd CU nobody password1",
            "y",
            "A",
        ],
    );
    let expected = format!(
        "\
aws-cloudhsm>loginHSM CO admin wrongpass

loginHSM failed: HSM Error: RET_USER_LOGIN_FAILURE
loginHSM failed on server 0(10.0.2.9)
aws-cloudhsm>loginHSM CU nobody password1

loginHSM failed: HSM Error: This user doesn't exist
loginHSM failed on server 0(10.0.2.9)
aws-cloudhsm>loginHSM CO admin co12345

loginHSM success on server 0(10.0.2.9)
aws-cloudhsm>changePswd CU nobody password1
{BOX}y
Changing password for nobody(CU) on 1 nodes
changePswd failed: HSM Error: This user doesn't exist
Changing password on node 0(10.0.2.9) failed

Retry/Ignore/Abort?(R/I/A):A
aws-cloudhsm>"
    );
    assert_eq!(screen, expected);
}

#[test]
fn confirmation_repeats_until_y_or_n() {
    // Based on `docs/reference/transcripts/confirm-answers.txt` and `docs/reference/cmu.md` §6.3.
    let screen = cmu_screen(
        Preset::Activation,
        &[
            "changePswd PRECO admin NewPassword1",
            "x",
            "",
            "Y",
            " y ",
            "a",
            "changePswd PRECO admin NewPassword1",
            "n",
        ],
    );
    let reprompt = "Invalid option, please type 'y' or 'n'\n\nDo you want to continue(y/n)?";
    let expected = format!(
        "aws-cloudhsm>changePswd PRECO admin NewPassword1\n\
         {BOX}x\n{reprompt}\n{reprompt}Y\n{reprompt} y \n\
         Changing password for admin(PRECO) on 1 nodes\n\
         changePswd failed: HSM Error: No user is logged in to do this operation\n\
         Changing password on node 0(server1) failed\n\n\
         Retry/Ignore/Abort?(R/I/A):a\n\
         aws-cloudhsm>changePswd PRECO admin NewPassword1\n{BOX}n\naws-cloudhsm>"
    );
    assert_eq!(screen, expected);
}

#[test]
fn password_prompts_come_before_the_caution_box() {
    let screen = cmu_screen(
        Preset::Activation,
        &[
            "loginHSM PRECO admin password",
            "changePswd PRECO admin -hpswd",
            "NewPassword1",
            "NewPassword2",
            "changePswd PRECO admin -hpswd",
            "NewPassword1",
            "NewPassword1",
            "y",
        ],
    );
    let expected = format!(
        "aws-cloudhsm>loginHSM PRECO admin password\n\nloginHSM success on server 0(server1)\n\
         aws-cloudhsm>changePswd PRECO admin -hpswd\n\
         Enter new password: \nRe-enter new password: \nPasswords do not match\n\
         aws-cloudhsm>changePswd PRECO admin -hpswd\n\
         Enter new password: \nRe-enter new password: \n{BOX}y\n\
         Changing password for admin(PRECO) on 1 nodes\n\
         changePswd success on server 0(server1)\n\
         aws-cloudhsm>"
    );
    assert_eq!(screen, expected);
}

#[test]
fn failure_on_one_server_leaves_the_others_changed() {
    // Servers that succeeded keep the change, and Retry resumes at the server that failed
    // (`docs/reference/cmu.md` §6.5).
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    let config = r#"{"servers": [{"name": "10.0.3.11", "hostname": "10.0.3.11"}]}"#;
    let mut effects = terminal.lab.open_cmu(2, Client(2), &["one.cfg".to_owned()]);
    run_until_idle(&mut terminal.lab, 2, &mut effects, ("one.cfg", config));
    terminal
        .play(&["/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg"]);
    terminal.play(&["loginHSM CO admin co12345"]);

    // The second terminal changes the password on server 1 only.
    for line in [
        "loginHSM CO admin co12345",
        "changePswd CO admin another1",
        "y",
        "quit",
    ] {
        let at = terminal.lab.world().clock;
        terminal.lab.apply(at, 2, Input::Line(line.into()));
    }

    terminal.screen.clear();
    terminal.play(&["logoutHSM", "loginHSM CO admin co12345"]);
    let expected = "\
logoutHSM\n
logoutHSM success on server 0(10.0.2.9)
logoutHSM success on server 1(10.0.3.11)
logoutHSM success on server 2(10.0.1.12)
aws-cloudhsm>loginHSM CO admin co12345\n
loginHSM success on server 0(10.0.2.9)
loginHSM failed: HSM Error: RET_USER_LOGIN_FAILURE
loginHSM failed on server 1(10.0.3.11)
loginHSM success on server 2(10.0.1.12)
aws-cloudhsm>";
    assert_eq!(terminal.screen, expected);

    terminal.screen.clear();
    terminal.play(&["changePswd CO admin newPassword", "y", "R", "I"]);
    let failed = "changePswd failed: HSM Error: No user is logged in to do this operation\n\
                  Changing password on node 1(10.0.3.11) failed\n\n";
    let expected = format!(
        "changePswd CO admin newPassword\n\
         {BOX}y\nChanging password for admin(CO) on 3 nodes\n\
         changePswd success on server 0(10.0.2.9)\n\
         {failed}Retry/Ignore/Abort?(R/I/A):R\n\
         {failed}Retry/Ignore/Abort?(R/I/A):I\n\
         changePswd success on server 2(10.0.1.12)\naws-cloudhsm>"
    );
    assert_eq!(terminal.screen, expected);
}

#[test]
fn retry_ignore_and_abort_on_three_servers() {
    let mut terminal = Terminal::cmu(Preset::ThreeHsms);
    terminal.play(&[
        "changePswd CO admin newPassword",
        "y",
        "?",
        "r",
        "i",
        "I",
        "R",
        "i",
    ]);
    let failed = |i: usize, name: &str| {
        format!(
            "changePswd failed: HSM Error: No user is logged in to do this operation\n\
             Changing password on node {i}({name}) failed\n\nRetry/Ignore/Abort?(R/I/A):"
        )
    };
    let first = failed(0, "10.0.2.9");
    let second = failed(1, "10.0.3.11");
    let third = failed(2, "10.0.1.12");
    let expected = format!(
        "aws-cloudhsm>changePswd CO admin newPassword\n\
         {BOX}y\nChanging password for admin(CO) on 3 nodes\n{first}?\n\
         Retry/Ignore/Abort?(R/I/A):r\n{first}i\n{second}I\n{third}R\n{third}i\naws-cloudhsm>"
    );
    assert_eq!(terminal.screen, expected);
}

#[test]
fn password_rules_are_checked_after_the_confirmation() {
    for password in ["short1", &"x".repeat(33)] {
        let screen = cmu_screen(
            Preset::Activation,
            &[
                "loginHSM PRECO admin password",
                &format!("changePswd PRECO admin {password}"),
                "y",
                "A",
            ],
        );
        assert!(
            screen.ends_with(
                "Changing password for admin(PRECO) on 1 nodes\n\
                 changePswd failed: min pswd len 7 and max pswd len 32\n\
                 Changing password on node 0(server1) failed\n\n\
                 Retry/Ignore/Abort?(R/I/A):A\naws-cloudhsm>"
            ),
            "{screen}"
        );
    }

    for password in ["seven77", &"x".repeat(32)] {
        let change = format!("changePswd PRECO admin {password}");
        let screen = cmu_screen(
            Preset::Activation,
            &["loginHSM PRECO admin password", &change, "y"],
        );
        assert!(
            screen.ends_with("changePswd success on server 0(server1)\naws-cloudhsm>"),
            "{screen}"
        );
    }
}

#[test]
fn login_checks_lockout_and_user_type() {
    let login_failure = "\n\nloginHSM failed: HSM Error: RET_USER_LOGIN_FAILURE\n\
                         loginHSM failed on server 0(server1)\n";
    let mut terminal = Terminal::cmu(Preset::Activation);
    terminal.play(&["loginHSM PRECO admin wrong"; 6]);
    terminal.play(&["loginHSM PRECO admin password"]);
    assert_eq!(terminal.screen.matches(login_failure).count(), 7);

    terminal.screen.clear();
    terminal.play(&["listUsers"]);
    let row = "         1              PRECO           admin                                    NO               6               NO\n";
    assert!(terminal.screen.contains(row), "{}", terminal.screen);

    for word in ["preco", "AU", "XX"] {
        let screen = cmu_screen(
            Preset::Activation,
            &[&format!("loginHSM {word} admin password")],
        );
        assert!(screen.ends_with(
            "\n\nloginHSM failed: invalid user type\nloginHSM failed on server 0(server1)\n\
             aws-cloudhsm>"
        ));
    }

    let screen = cmu_screen(Preset::Single, &["loginHSM PCO ADMIN co12345"]);
    assert!(
        screen.ends_with("\n\nloginHSM success on server 0(10.0.2.9)\naws-cloudhsm>"),
        "PCO means CO: {screen}"
    );
}

#[test]
fn logout_needs_a_login_and_preco_changes_only_its_own_password() {
    let screen = cmu_screen(Preset::Activation, &["logoutHSM"]);
    let expected = "\n\nlogoutHSM failed: HSM Error: No user is logged in to do this operation\n\
                    logoutHSM failed on server 0(server1)\n";
    assert!(screen.contains(expected), "{screen}");

    let change = "changePswd CO admin NewPassword1";
    let screen = cmu_screen(
        Preset::Activation,
        &["loginHSM PRECO admin password", change, "y", "A"],
    );
    assert!(
        screen.contains("changePswd failed: HSM Error: This user doesn't exist\n"),
        "{screen}"
    );
}

#[test]
fn blank_unknown_and_malformed_commands() {
    for (line, output) in [
        ("", ""),
        ("   ", ""),
        (
            "foo bar",
            "Invalid command: foo\nType 'help' for the list of commands\n",
        ),
        (
            "exit",
            "Invalid command: exit\nType 'help' for the list of commands\n",
        ),
        (
            "ex now",
            "Invalid command: ex\nType 'help' for the list of commands\n",
        ),
        (
            "list",
            "Ambiguous command: list\nlistUsers\nlistAttributes\nlistTokens\n",
        ),
        ("listUsers now", "Usage: listUsers\n"),
        (
            "loginHSM CO",
            "Usage: loginHSM <user-type> <user-name> <password |-hpswd> \
             [-2fa </path/to/authdata>]\n",
        ),
        (
            "LISTUSERS x",
            "Invalid command: LISTUSERS\nType 'help' for the list of commands\n",
        ),
        (
            "\u{1b}[2J x",
            "Invalid command: ^[[2J\nType 'help' for the list of commands\n",
        ),
    ] {
        let echo = line.replace('\u{1b}', "^[");
        assert_eq!(
            cmu_screen(Preset::Activation, &[line]),
            format!("aws-cloudhsm>{echo}\n{output}aws-cloudhsm>"),
            "{line:?}"
        );
    }
}

#[test]
fn help_lists_and_describes_the_commands() {
    let names = "help\ninfo\nserver\nquit\nloginHSM\nlogoutHSM\nlistUsers\ncreateUser\ndeleteUser\n\
                 changePswd\nenable_e2e\ngetHSMInfo\nfindAllKeys\ngetKeyInfo\ngetAttribute\n\
                 listAttributes\nsetAttribute\nshareKey\nsyncKey\nsyncUser\ngetCert\n\
                 registerQuorumPubKey\ngetToken\napproveToken\nlistTokens\ndelToken\ngetMValue\n\
                 setMValue\n";
    assert_eq!(
        cmu_screen(Preset::Activation, &["help"]),
        format!("aws-cloudhsm>help\n{names}aws-cloudhsm>")
    );

    for name in names.lines() {
        let screen = cmu_screen(Preset::Activation, &[&format!("help {name}")]);
        assert!(
            screen.starts_with(&format!("aws-cloudhsm>help {name}\n{name}")),
            "{screen}"
        );
        assert!(screen.contains("\nDescription\n***********\n"), "{screen}");
    }

    // AWS doesn't publish this help text, so it comes from Oracle's version of the same utility
    // (`docs/reference/cmu.md` §9.1).
    let help = "help [Command]\nDescription\n***********\n\
                Lists all commands or syntax for specific command.\n";
    assert_eq!(
        cmu_screen(Preset::Activation, &["help help"]),
        format!("aws-cloudhsm>help help\n{help}aws-cloudhsm>")
    );

    let unknown = "Invalid command: exit\nType 'help' for the list of commands\n";
    assert_eq!(
        cmu_screen(Preset::Activation, &["help exit"]),
        format!("aws-cloudhsm>help exit\n{unknown}aws-cloudhsm>")
    );
    assert!(cmu_screen(Preset::Activation, &["help quit"]).ends_with(
        "\nquit\nDescription\n***********\nDisconnects from the servers and ends the utility.\n\
         aws-cloudhsm>"
    ));
    assert!(
        cmu_screen(Preset::Activation, &["help loginHSM"]).contains("\nArguments\n*********\n")
    );
}

#[test]
fn startup_rejects_bad_arguments_and_config_files() {
    let program = "/opt/cloudhsm/bin/cloudhsm_mgmt_util";
    for (arguments, output) in [
        ("", "Usage: cloudhsm_mgmt_util <config file>\n"),
        (" a b", "Usage: cloudhsm_mgmt_util <config file>\n"),
        (" nope.cfg", "Failed to parse nope.cfg\n"),
        (" /opt/cloudhsm/etc", "Failed to parse /opt/cloudhsm/etc\n"),
        (
            " /opt/cloudhsm/etc/customerCA.crt",
            "Failed to parse /opt/cloudhsm/etc/customerCA.crt\n",
        ),
        (
            " /opt/cloudhsm/etc/cloudhsm_client.cfg",
            "Failed to parse /opt/cloudhsm/etc/cloudhsm_client.cfg\n",
        ),
    ] {
        let mut terminal = Terminal::sandbox(Preset::Activation);
        terminal.play(&[&format!("{program}{arguments}")]);
        let prompt = "[ec2-user@ip-10-0-0-10 ~]$ ";
        assert_eq!(
            terminal.screen,
            format!("{prompt}{program}{arguments}\n{output}{prompt}")
        );
    }
}

/// Drives a standalone CMU until it prompts or exits, and returns the accumulated `effects`.
///
/// Serves `text` when CMU requests the file `name`. Other files come from the client instance.
fn run_until_idle<'a>(
    lab: &mut Lab,
    terminal: TerminalId,
    effects: &'a mut Vec<Effect>,
    (name, text): (&str, &str),
) -> &'a [Effect] {
    let mut driver = Driver::after(terminal, std::mem::take(effects));
    while let Some(more) = driver.step(lab) {
        // Drop the request that this step answered.
        effects.pop();
        effects.extend(more);
        if let Some(Effect::ReadFile(path)) = effects.last() {
            let file = if path == name {
                Ok(text.as_bytes().to_vec())
            } else {
                read_instance_file(lab.world(), path)
            };
            driver.send(lab.world().clock, Input::File(file));
        }
    }
    effects
}

/// Starts a standalone CMU with `config` as its configuration file. Returns its output and, if it
/// exited, its exit status.
fn start_with_config(config: &str) -> (String, Option<i32>) {
    let mut lab = Lab::new(Start::sandbox(Preset::Single, Flavour::Linux, 1), None);
    let mut effects = lab.open_cmu(FIRST_TERMINAL, Client(7), &["my.cfg".to_owned()]);
    let effects = run_until_idle(&mut lab, FIRST_TERMINAL, &mut effects, ("my.cfg", config));

    let mut printed = String::new();
    let mut status = None;
    for effect in effects {
        match effect {
            Effect::Print(text) => printed += &text.plain(),
            Effect::Exit(code) => status = Some(*code),
            _ => {}
        }
    }
    if status.is_some() {
        assert!(
            lab.world().cluster.current().clients().is_empty(),
            "CMU should close its sessions when it exits"
        );
    }
    (printed, status)
}

#[test]
fn cmu_exits_if_any_server_is_unreachable() {
    // See `docs/reference/host.md` §11.1 and `docs/reference/cmu.md` §3.5.
    let servers = concat!(
        r#"{"servers": [{"name": "a", "hostname": "10.0.2.9"}, "#,
        r#"{"name": "b", "hostname": "10.0.9.9"}]}"#,
    );
    let expected = "\
Connecting to the server(s), it may take time
depending on the server(s) load, please wait...

Connecting to server 'a': hostname '10.0.2.9', port 2225...
Connected to server 'a': hostname '10.0.2.9', port 2225.
E2E enabled on server 0(a)

Connecting to server 'b': hostname '10.0.9.9', port 2225...
Connection to server 10.0.9.9(10.0.9.9) on port 2225 failed:Connection timed out
Connection to one of servers failed, exiting...
";
    assert_eq!(start_with_config(servers), (expected.to_owned(), Some(1)));

    let port = r#"{"servers": [{"name": "a", "hostname": "10.0.2.9", "port": 2223}]}"#;
    let (printed, status) = start_with_config(port);
    assert!(printed.ends_with(
        "\nConnection to server 10.0.2.9(10.0.2.9) on port 2223 failed:Connection refused\n\
         Connection to one of servers failed, exiting...\n"
    ));
    assert_eq!(status, Some(1));
}

#[test]
fn ctrl_c_exits_cmu_at_every_prompt() {
    for lines in [
        &[][..],
        &["loginHSM PRECO admin -hpswd"],
        &["changePswd PRECO admin NewPassword1"],
        &["changePswd PRECO admin NewPassword1", "y"],
        &["changePswd PRECO admin -hpswd", "NewPassword1"],
    ] {
        let mut terminal = Terminal::cmu(Preset::Activation);
        terminal.play(lines);
        terminal.play(&["^C"]);
        assert!(
            terminal.screen.ends_with("^C\n[ec2-user@ip-10-0-0-10 ~]$ "),
            "{lines:?}: {}",
            terminal.screen
        );
        assert_eq!(terminal.cluster_state(), "INITIALIZED");
        assert!(terminal.lab.world().cluster.current().clients().is_empty());
    }
}

#[test]
fn ctrl_d_quits_or_cancels_at_every_prompt() {
    for (lines, suffix) in [
        (
            &[][..],
            "aws-cloudhsm>\ndisconnecting from servers, please wait...\n\
             [ec2-user@ip-10-0-0-10 ~]$ ",
        ),
        (
            &["loginHSM PRECO admin -hpswd"],
            "Enter password: \naws-cloudhsm>",
        ),
        (
            &["changePswd PRECO admin NewPassword1"],
            "Do you want to continue(y/n)?\naws-cloudhsm>",
        ),
        (
            &["changePswd PRECO admin NewPassword1", "y"],
            "Retry/Ignore/Abort?(R/I/A):\naws-cloudhsm>",
        ),
    ] {
        let mut terminal = Terminal::cmu(Preset::Activation);
        terminal.play(lines);
        terminal.play(&["^D"]);
        assert!(
            terminal.screen.ends_with(suffix),
            "{lines:?}: {}",
            terminal.screen
        );
    }
}
