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

fn ssh_with(arguments: &str) -> Terminal {
    let mut terminal = Terminal::lesson("activate-linux");
    terminal.play(&[format!(
        "ssh -i cloudhsm-client.pem ec2-user@10.0.0.10 {arguments}"
    )]);
    terminal
}

#[test]
fn common_options_connect_without_a_host_key_prompt() {
    for options in [
        "-o StrictHostKeyChecking=no",
        "-tt -p22 -ostricthostkeychecking=accept-new -o BatchMode=yes",
        "-o 'StrictHostKeyChecking no' -o ServerAliveInterval=60 -o IdentitiesOnly=yes",
        "-o StrictHostKeyChecking=no -o StrictHostKeyChecking=yes",
    ] {
        let terminal = ssh_with(options);
        assert_eq!(terminal.prompt(), PROMPT, "{options}");
        assert!(terminal.screen.contains("Permanently added"), "{options}");
        assert!(terminal.notes.is_empty(), "{options}");
    }
}

#[test]
fn options_can_make_the_connection_fail() {
    for (options, error) in [
        ("-o StrictHostKeyChecking=yes", "requested strict checking"),
        ("-o BatchMode=yes", "Host key verification failed."),
        ("-o Port=2222", "port 2222: Connection timed out"),
        ("-o", "usage: ssh"),
        ("-é", "usage: ssh"),
    ] {
        let terminal = ssh_with(options);
        assert!(terminal.screen.contains(error), "{}", terminal.screen);
        assert!(terminal.completed_steps().is_empty(), "{options}");
    }
}

#[test]
fn host_key_is_not_remembered_without_a_known_hosts_file() {
    let mut terminal = ssh_with("-o UserKnownHostsFile=/dev/null -o LogLevel=ERROR");
    terminal.save_and_reload();
    terminal.play(&["yes"]);
    assert_eq!(terminal.prompt(), PROMPT);
    assert!(!terminal.screen.contains("Permanently added"));

    terminal.play(&["exit", "ssh -i cloudhsm-client.pem ec2-user@10.0.0.10"]);
    assert!(terminal.prompt().starts_with("Are you sure"));
}

#[test]
fn other_valid_usage_gets_a_notice_and_is_not_a_mistake() {
    for (arguments, feature) in [
        ("ls -l", "with a remote command"),
        ("-L 2225:10.0.1.12:2225", "-L"),
        ("-tN", "-N"),
        ("-o ProxyJump=bastion", "-o ProxyJump=bastion"),
    ] {
        let terminal = ssh_with(arguments);
        let notice = format!("HSM Dojo doesn't simulate ssh {feature}. Nothing was run.");
        assert_eq!(terminal.notices, [notice]);
        assert!(terminal.notes.is_empty(), "{:?}", terminal.notes);
        assert!(!terminal.screen.contains("usage"), "{arguments}");
    }
}
