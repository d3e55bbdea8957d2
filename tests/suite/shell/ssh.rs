//! Tests connecting from the laptop to the Linux instance with `ssh`.

use super::helpers::{PROMPT, last_output};
use crate::support::{Terminal, assert_contains};

#[test]
fn connects_disconnects_and_reconnects() {
    let mut terminal = Terminal::lesson("activate-linux");
    assert_eq!(terminal.prompt(), "learner@laptop:~$ ");
    terminal.play(&["ls", "ssh -i cloudhsm-client.pem ec2-user@10.0.0.10"]);
    assert_eq!(
        terminal.prompt(),
        "Are you sure you want to continue connecting (yes/no/[fingerprint])? "
    );
    terminal.play(&["maybe"]);
    assert_eq!(
        terminal.prompt(),
        "Please type 'yes', 'no' or the fingerprint: "
    );
    terminal.play(&["yes"]);
    let banner = "
       __|  __|_  )
       _|  (     /   Amazon Linux 2 AMI
      ___|\\___|___|

https://aws.amazon.com/amazon-linux-2/
[ec2-user@ip-10-0-0-10 ~]$ ";
    assert!(terminal.screen.ends_with(banner), "{}", terminal.screen);
    assert!(
        !terminal.screen.contains("Last login"),
        "the first login shouldn't report an earlier one"
    );

    terminal.screen.clear();
    terminal.play(&["exit"]);
    assert_eq!(
        terminal.screen,
        "exit\nlogout\nConnection to 10.0.0.10 closed.\nlearner@laptop:~$ "
    );

    terminal.screen.clear();
    terminal.play(&["ssh -i cloudhsm-client.pem ec2-user@10.0.0.10"]);
    assert_contains(
        &terminal.screen,
        "\nLast login: Fri May 12 14:02:11 2023 from 203.0.113.25\n",
    );
    assert!(
        !terminal.screen.contains("authenticity"),
        "the host key should already be trusted"
    );
}

#[test]
fn key_path_is_relative_to_the_current_directory() {
    let mut terminal = Terminal::lesson("activate-linux");
    terminal.play(&["cd /", "ssh -i cloudhsm-client.pem ec2-user@10.0.0.10"]);
    assert_contains(
        &terminal.screen,
        "Warning: Identity file cloudhsm-client.pem not accessible",
    );

    terminal.play(&[
        "^C",
        "ssh -i home/learner/cloudhsm-client.pem ec2-user@10.0.0.10",
        "yes",
    ]);
    assert_eq!(terminal.prompt(), PROMPT);
}

#[test]
fn errors_match_real_ssh() {
    let denied = "Permission denied (publickey,gssapi-keyex,gssapi-with-mic).\nlearner@laptop:~$ ";
    for (lines, expected_suffix) in [
        (&["ssh ec2-user@10.0.0.10", "yes"][..], denied),
        (&["ssh -i nope.pem ec2-user@10.0.0.10", "yes"], denied),
        (
            &["ssh -i cloudhsm-client.pem admin@10.0.0.10", "yes"],
            denied,
        ),
        (
            &["ssh -i cloudhsm-client.pem ec2-user@10.0.0.10", "no"],
            "Host key verification failed.\nlearner@laptop:~$ ",
        ),
        (
            &["ssh -i cloudhsm-client.pem ec2-user@10.0.0.10", "^C"],
            "^C\nlearner@laptop:~$ ",
        ),
        (
            &["ssh ec2-user@10.0.0.99"],
            "ssh: connect to host 10.0.0.99 port 22: Connection timed out\nlearner@laptop:~$ ",
        ),
        (
            &["ssh ec2-user@nowhere"],
            "ssh: Could not resolve hostname nowhere: Name or service not known\n\
             learner@laptop:~$ ",
        ),
        (
            &["ssh"],
            "destination [command [argument ...]]\nlearner@laptop:~$ ",
        ),
    ] {
        let mut terminal = Terminal::lesson("activate-linux");
        terminal.play(lines);
        assert!(
            terminal.screen.ends_with(expected_suffix),
            "{lines:?}: {}",
            terminal.screen
        );
    }
}

#[test]
fn rejects_a_key_file_that_other_users_can_read() {
    let ssh = "ssh -i cloudhsm-client.pem ec2-user@10.0.0.10";
    let mut terminal = Terminal::lesson("activate-linux");
    let output = last_output(
        &mut terminal,
        &["chmod 640 cloudhsm-client.pem", ssh, "yes"],
    );
    assert!(
        output.contains("\nPermissions 0640 for 'cloudhsm-client.pem' are too open.\n"),
        "{output}"
    );
    assert!(
        output.ends_with(
            "bad permissions\nPermission denied (publickey,gssapi-keyex,gssapi-with-mic).\n"
        ),
        "{output}"
    );

    terminal.play(&["chmod 600 cloudhsm-client.pem", ssh]);
    assert_eq!(terminal.prompt(), PROMPT);
}
