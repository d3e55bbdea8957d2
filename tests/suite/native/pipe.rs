//! Tests standalone CMU with its input and output piped, the way a script runs it.

use rustix::process::{Pid, Signal, kill_process};

use dojo_cluster::inferred::{UNKNOWN_COMMAND, fill};

use super::helpers::assert_status;
use crate::support::{
    assert_contains,
    native::{CMU_CONFIG_PATH, CMU_PROMPT, NativeEnv, PipedProcess, run},
};

const BANNER: &str = "\
Connecting to the server(s), it may take time
depending on the server(s) load, please wait...

Connecting to server 'server1': hostname '10.0.1.12', port 2225...
Connected to server 'server1': hostname '10.0.1.12', port 2225.
E2E enabled on server 0(server1)
";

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

fn unknown_command(word: &str) -> String {
    fill(UNKNOWN_COMMAND, &[("word", word)])
}

#[test]
fn activation_prints_the_exact_transcript() {
    let native = NativeEnv::new();
    let result = run(native.cmu(CMU_CONFIG_PATH), ACTIVATION_INPUT);
    assert_eq!(result.stdout, ACTIVATION_OUTPUT);
    assert_eq!(result.stderr, "");
    assert_status(&result, 0);
}

#[test]
fn accepts_subcommand_windows_path_and_other_line_endings() {
    let native = NativeEnv::new();
    let windows_path = r"C:\ProgramData\Amazon\CloudHSM\data\cloudhsm_mgmt_util.cfg";
    for command in [
        native.dojo(&["cmu", CMU_CONFIG_PATH]),
        native.dojo(&["cmu", windows_path]),
        native.cmu(windows_path),
    ] {
        assert_eq!(
            run(command, ACTIVATION_INPUT.replace('\n', "\r\n")).stdout,
            ACTIVATION_OUTPUT
        );
    }

    let no_final_newline = run(native.cmu(CMU_CONFIG_PATH), ACTIVATION_INPUT.trim_end());
    assert_eq!(no_final_newline.stdout, ACTIVATION_OUTPUT);
    assert_status(&no_final_newline, 0);
}

#[test]
fn end_of_input_exits_at_every_prompt() {
    let native = NativeEnv::new();
    let quit = "\ndisconnecting from servers, please wait...\n";
    let login =
        format!("{BANNER}{CMU_PROMPT}\nloginHSM success on server 0(server1)\n{CMU_PROMPT}");
    let caution_start = ACTIVATION_OUTPUT.find("\n****").unwrap();
    let caution_end = ACTIVATION_OUTPUT.find("Changing").unwrap();
    let caution = &ACTIVATION_OUTPUT[caution_start..caution_end];
    for (input, expected) in [
        ("", format!("{BANNER}{CMU_PROMPT}{quit}")),
        (
            "loginHSM PRECO admin -hpswd\n",
            format!("{BANNER}{CMU_PROMPT}Enter password: \n{CMU_PROMPT}{quit}"),
        ),
        (
            "loginHSM PRECO admin password\nchangePswd PRECO admin -hpswd\nx",
            format!("{login}Enter new password: \nRe-enter new password: \n{CMU_PROMPT}{quit}"),
        ),
        (
            "loginHSM PRECO admin password\nchangePswd PRECO admin NewPassword1\n",
            format!("{login}{caution}\n{CMU_PROMPT}{quit}"),
        ),
    ] {
        let result = run(native.cmu(CMU_CONFIG_PATH), input);
        assert_eq!(result.stdout, expected, "{input:?}");
        assert_eq!(result.status, Some(0), "{input:?}");
    }

    let short_password = "loginHSM PRECO admin password\nchangePswd PRECO admin short\ny\n";
    let retry = run(native.cmu(CMU_CONFIG_PATH), short_password);
    assert!(
        retry.stdout.ends_with(&format!(
            "\nRetry/Ignore/Abort?(R/I/A):\n{CMU_PROMPT}{quit}"
        )),
        "{}",
        retry.stdout
    );
    assert_status(&retry, 0);
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "needs /proc")]
fn signal_ignored_at_startup_stays_ignored() {
    let native = NativeEnv::new();
    let script = format!("trap '' HUP; exec ./cloudhsm_mgmt_util {CMU_CONFIG_PATH}");
    let cmu = PipedProcess::start(native.command("sh", &["-c", &script]));
    kill_process(Pid::from_child(&cmu.child), Signal::HUP).unwrap();
    cmu.quit();
}

#[test]
fn handles_control_characters_and_long_lines() {
    let native = NativeEnv::new();
    let long_line = "x".repeat(4095);
    let mut input = "\x1b[2Jfoo \x07\nloginHSM CO \u{9b}31m x\n"
        .as_bytes()
        .to_vec();
    input.extend(long_line.as_bytes());
    input.extend(b"\nlistUsers\n");

    let result = run(native.cmu(CMU_CONFIG_PATH), input);
    assert!(
        !result
            .stdout
            .contains(|c: char| c.is_control() && c != '\n'),
        "{:?}",
        result.stdout
    );
    assert_contains(&result.stdout, &unknown_command("^[[2Jfoo"));
    assert_contains(&result.stdout, &unknown_command(&long_line));
    assert_contains(&result.stdout, "Number of users found:2");
    assert_status(&result, 0);
}

#[test]
fn tab_does_not_separate_arguments() {
    let native = NativeEnv::new();
    let lines = "loginHSM\tPRECO admin password\nlistUsers\t\nloginHSM PRECO admin password\n\
                 changePswd PRECO admin NewPassword1\ny\t\ny\nquit\n";
    let output = run(native.cmu(CMU_CONFIG_PATH), lines).stdout;
    for response in [
        &unknown_command("loginHSM\tPRECO"),
        &unknown_command("listUsers\t"),
        "(y/n)?Invalid option, please",
    ] {
        assert_eq!(output.matches(response).count(), 1, "{response}: {output}");
    }
    assert_contains(&output, "changePswd success");
}
