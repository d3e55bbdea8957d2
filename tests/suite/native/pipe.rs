//! Tests standalone CMU with its input and output piped, the way a script runs it.

use rustix::process::{Pid, Signal, kill_process};

use super::helpers::{assert_contains, assert_status};
use crate::support::native::{CONFIG, Native, PROMPT, Talk, run};

const BANNER: &str = "\
Connecting to the server(s), it may take time
depending on the server(s) load, please wait...

Connecting to server 'server1': hostname '10.0.1.12', port 2225...
Connected to server 'server1': hostname '10.0.1.12', port 2225.
E2E enabled on server 0(server1)
";

/// The CMU commands that activate a new cluster.
pub(super) const ACTIVATION_INPUT: &str = "listUsers\nloginHSM PRECO admin password\n\
                                           changePswd PRECO admin NewPassword1\ny\nlistUsers\n\
                                           quit\n";

/// CMU's output for [`ACTIVATION_INPUT`]. A pipe doesn't echo input, so each response starts on the
/// same line as its prompt.
pub(super) const ACTIVATION_OUTPUT: &str = "\
Connecting to the server(s), it may take time
depending on the server(s) load, please wait...

Connecting to server 'server1': hostname '10.0.1.12', port 2225...
Connected to server 'server1': hostname '10.0.1.12', port 2225.
E2E enabled on server 0(server1)
aws-cloudhsm>Users on server 0(server1):
Number of users found:2

    User Id             User Type       User Name                          MofnPubKey    LoginFailureCnt         2FA
         1              PRECO           admin                                    NO               0               NO
         2              AU              app_user                                 NO               0               NO
aws-cloudhsm>
loginHSM success on server 0(server1)
aws-cloudhsm>
*************************CAUTION********************************
This is a CRITICAL operation, should be done on all nodes in the
cluster. AWS does NOT synchronize these changes automatically with the
nodes on which this operation is not executed or failed, please
ensure this operation is executed on all nodes in the cluster.
****************************************************************

Do you want to continue(y/n)?Changing password for admin(PRECO) on 1 nodes
changePswd success on server 0(server1)
aws-cloudhsm>Users on server 0(server1):
Number of users found:2

    User Id             User Type       User Name                          MofnPubKey    LoginFailureCnt         2FA
         1              CO              admin                                    NO               0               NO
         2              AU              app_user                                 NO               0               NO
aws-cloudhsm>
disconnecting from servers, please wait...
";

#[test]
fn activation_prints_the_exact_transcript() {
    let native = Native::new();
    let result = run(native.utility(CONFIG), ACTIVATION_INPUT);
    assert_eq!(result.out, ACTIVATION_OUTPUT);
    assert_eq!(result.words, "");
    assert_status(&result, 0);
}

#[test]
fn accepts_subcommand_windows_path_and_other_line_endings() {
    let native = Native::new();
    let windows_path = r"C:\ProgramData\Amazon\CloudHSM\data\cloudhsm_mgmt_util.cfg";
    for command in [
        native.dojo(&["cmu", CONFIG]),
        native.dojo(&["cmu", windows_path]),
        native.utility(windows_path),
    ] {
        assert_eq!(
            run(command, ACTIVATION_INPUT.replace('\n', "\r\n")).out,
            ACTIVATION_OUTPUT
        );
    }

    let no_final_newline = run(native.utility(CONFIG), ACTIVATION_INPUT.trim_end());
    assert_eq!(no_final_newline.out, ACTIVATION_OUTPUT);
    assert_status(&no_final_newline, 0);
}

#[test]
fn end_of_input_exits_at_every_prompt() {
    let native = Native::new();
    let quit = "\ndisconnecting from servers, please wait...\n";
    let login = format!("{BANNER}{PROMPT}\nloginHSM success on server 0(server1)\n{PROMPT}");
    let caution_start = ACTIVATION_OUTPUT.find("\n****").unwrap();
    let caution_end = ACTIVATION_OUTPUT.find("Changing").unwrap();
    let caution = &ACTIVATION_OUTPUT[caution_start..caution_end];
    for (input, expected) in [
        ("", format!("{BANNER}{PROMPT}{quit}")),
        (
            "loginHSM PRECO admin -hpswd\n",
            format!("{BANNER}{PROMPT}Enter password: \n{PROMPT}{quit}"),
        ),
        (
            "loginHSM PRECO admin password\nchangePswd PRECO admin -hpswd\nx",
            format!("{login}Enter new password: \nRe-enter new password: \n{PROMPT}{quit}"),
        ),
        (
            "loginHSM PRECO admin password\nchangePswd PRECO admin NewPassword1\n",
            format!("{login}{caution}\n{PROMPT}{quit}"),
        ),
    ] {
        let result = run(native.utility(CONFIG), input);
        assert_eq!(result.out, expected, "{input:?}");
        assert_eq!(result.status, Some(0), "{input:?}");
    }

    let short_password = "loginHSM PRECO admin password\nchangePswd PRECO admin short\ny\n";
    let retry = run(native.utility(CONFIG), short_password);
    assert!(
        retry
            .out
            .ends_with(&format!("\nRetry/Ignore/Abort?(R/I/A):\n{PROMPT}{quit}")),
        "{}",
        retry.out
    );
    assert_status(&retry, 0);
}

#[test]
fn signal_ignored_at_startup_stays_ignored() {
    let native = Native::new();
    let script = format!("trap '' HUP; exec ./cloudhsm_mgmt_util {CONFIG}");
    let cmu = Talk::start(native.command("sh", &["-c", &script]));
    kill_process(Pid::from_child(&cmu.child), Signal::HUP).unwrap();
    cmu.quit();
}

#[test]
fn handles_control_characters_and_long_lines() {
    let native = Native::new();
    let long_line = "x".repeat(4095);
    let mut input = "\x1b[2Jfoo \x07\nloginHSM CO \u{9b}31m x\n"
        .as_bytes()
        .to_vec();
    input.extend(long_line.as_bytes());
    input.extend(b"\nlistUsers\n");

    let result = run(native.utility(CONFIG), input);
    assert!(
        !result.out.contains(|c: char| c.is_control() && c != '\n'),
        "{:?}",
        result.out
    );
    assert_contains(&result.out, "Invalid command: ^[[2Jfoo\n");
    assert_contains(&result.out, &format!("Invalid command: {long_line}\n"));
    assert_contains(&result.out, "Number of users found:2");
    assert_status(&result, 0);
}

#[test]
fn tab_does_not_separate_arguments() {
    let native = Native::new();
    let lines = "loginHSM\tPRECO admin password\nlistUsers\t\nloginHSM PRECO admin password\n\
                 changePswd PRECO admin NewPassword1\ny\t\ny\nquit\n";
    let output = run(native.utility(CONFIG), lines).out;
    for response in [
        "Invalid command: loginHSM\tPRECO\n",
        "Invalid command: listUsers\t\n",
        "(y/n)?Invalid option, please",
    ] {
        assert_eq!(output.matches(response).count(), 1, "{response}: {output}");
    }
    assert_contains(&output, "changePswd success");
}
