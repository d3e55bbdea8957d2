//! Tests copying files between the local computer and the client instance.

use crate::support::{Terminal, assert_contains};

const SCP: &str = "scp -i cloudhsm-client.pem";

fn laptop() -> Terminal {
    let mut terminal = Terminal::before("install-and-configure", "install");
    terminal.play(&["exit", "H=ec2-user@10.0.0.10"]);
    terminal
}

#[test]
fn round_trip_keeps_the_bytes_and_the_mode() {
    let mut terminal = laptop();
    terminal.play(&[
        r"printf 'a\0\377' > file; chmod 600 file; mkdir back",
        &format!("{SCP} file $H: && {SCP} -qP22 $H:~/file back && cmp file back/file; echo =$?"),
        "ls -l back",
    ]);
    assert_contains(&terminal.screen, "=0\n");
    assert_contains(&terminal.screen, "-rw-------");
    assert_eq!(terminal.screen.matches("100%").count(), 1);
}

#[test]
fn copy_continues_after_a_reload_at_the_host_key_prompt() {
    let mut terminal = Terminal::lesson("install-and-configure");
    terminal.play(&[format!("{SCP} ec2-user@10.0.0.10:customerCA.crt ca")]);
    terminal.save_and_reload();
    terminal.play(&["yes", "cat ca"]);
    assert_contains(&terminal.screen, "BEGIN CERTIFICATE");
}

#[test]
fn failures_name_their_cause_and_copy_nothing() {
    for (arguments, message) in [
        ("$H:missing x", "scp: missing: No such file"),
        ("$H:roots x", "Is a directory"),
        ("$H:/root/file x", "Permission denied"),
        ("cloudhsm-client.pem $H:/etc/", "Permission denied"),
        ("$H:customerCA.{key,crt} x", "Not a directory"),
        (
            "root@10.0.0.10:customerCA.key x",
            "Permission denied (publickey",
        ),
        ("-P 2222 $H:customerCA.key x", "timed out"),
        ("$H:customerCA.key", "usage: scp"),
        ("-é", "usage: scp"),
        ("-o", "usage: scp"),
        ("-r $H:roots x", "scp -r"),
        ("$H:*.key x", "remote wildcard"),
        ("cloudhsm-client.pem x", "within one machine"),
    ] {
        let mut terminal = laptop();
        terminal.play(&[format!("{SCP} {arguments} || test -e x; echo =$?")]);
        assert_contains(&terminal.screen, "=1\n");
        assert_contains(&(terminal.screen + &terminal.notices.concat()), message);
    }
}
