//! Tests commands and options that exist on a real machine but aren't available in the simulator.
//! They must produce a notice instead of made-up output.

use dojo_world::Preset;

use super::helpers::{PROMPT, bash, cmd, windows_terminal};
use crate::support::Terminal;

#[test]
fn unsupported_command_produces_a_notice_and_no_output() {
    for line in [
        "openssl crl",
        "vi",
        "/opt/cloudhsm/bin/client_info",
        "sudo -l",
        "ls -s",
        "ls --help",
        "mv -T a b",
        "top",
        "wget https://example.com",
        "man ls",
    ] {
        let mut terminal = Terminal::sandbox(Preset::Activation);
        terminal.play(&[line]);
        assert_eq!(
            terminal.screen,
            format!("{PROMPT}{line}\n{PROMPT}"),
            "an unsupported command should print nothing"
        );
        assert_eq!(terminal.notices.len(), 1, "{line}");
    }
}

#[test]
fn message_explains_why_a_command_is_unavailable() {
    for (line, notice) in [
        (
            "ls --help",
            "HSM Dojo doesn't simulate ls --help. Nothing was run.",
        ),
        (
            "ls -li",
            "HSM Dojo doesn't simulate ls -i. Nothing was run.",
        ),
        (
            "ssh ec2-user@10.0.0.10",
            "ssh is only available on your local computer, but you're currently on the",
        ),
        (
            "sudo ssh 10.0.0.10",
            "ssh is only available on your local computer, but you're currently on the",
        ),
        (
            "sftp x y",
            "HSM Dojo doesn't simulate the sftp command. Nothing was run. \
             Run help to list the available commands.",
        ),
        ("help", "You can run: ., :, [, alias, "),
    ] {
        let mut terminal = Terminal::sandbox(Preset::Activation);
        terminal.play(&[line]);
        assert_eq!(terminal.screen, format!("{PROMPT}{line}\n{PROMPT}"));
        let notices = &terminal.notices;
        assert_eq!(notices.len(), 1, "{notices:?}");
        assert!(notices[0].contains(notice), "{notices:?}");
    }

    let mut windows = windows_terminal();
    windows.play(&["MSTSC /v:10.0.0.11"]);
    assert!(
        windows.notices[0].contains("MSTSC is only available on your local computer"),
        "{:?}",
        windows.notices
    );

    let mut laptop = Terminal::lesson("activate-linux");
    laptop.screen.clear();
    laptop.play(&["logout", "exit"]);
    assert_eq!(
        laptop.screen,
        "logout\nbash: logout: not login shell: use `exit'\nlearner@laptop:~$ exit\nexit\n\
         learner@laptop:~$ "
    );
}

/// A command that exists on the real machine must never be reported as unknown
/// (`docs/reference/host.md` §5 and 14.4).
#[test]
fn commands_are_recognized_only_on_their_own_operating_system() {
    let linux_commands = "mv rm mkdir chmod chown echo head tail wc grep cut rev tr sed tee diff \
                          base64 xxd od sha256sum jq whoami id hostname date sleep which env \
                          printenv history ping nc unzip vi vim nano man help aws openssl yum";
    for name in linux_commands.split_whitespace() {
        let mut terminal = Terminal::sandbox(Preset::Activation);
        terminal.play(&[&format!("{name} x")]);
        assert!(!terminal.screen.contains("command not found"), "{name}");
    }
    for name in ["move", "del", "ren", "certutil", "net.exe", "aws"] {
        assert!(
            !cmd(&format!("{name} x")).contains("not recognized"),
            "{name}"
        );
    }

    assert!(cmd("openssl version").starts_with("'openssl' is not recognized"));
    assert_eq!(
        bash("certutil -decode a"),
        "-bash: certutil: command not found\n"
    );
}

#[test]
fn notices_fit_on_two_lines() {
    // An 80-column terminal has 70 columns left after the `hsm-dojo: ` prefix.
    const TWO_LINES: usize = 140;
    for line in [
        "bc",
        "shred a",
        "aws s3 ls",
        "aws ec2 run-instances",
        "aws kms list-grants",
        "aws configure sso",
        "openssl s_server",
    ] {
        let mut terminal = Terminal::sandbox(Preset::EmptyAccount);
        terminal.play(&[line]);
        let notice = terminal.notices.concat();
        assert!((1..=TWO_LINES).contains(&notice.len()), "{line}: {notice}");
    }
}
