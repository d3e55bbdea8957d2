//! Tests the rules for importing, exporting, wrapping, and signing with KMU in the emulated shell.

use dojo_cluster::hsm::{Flag, Opcode};

use crate::support::aws_shell::Shell;

/// Logs in to KMU with the AES session key 16, a 16-byte file `raw`, and a file `out`.
fn session(user: &str) -> Shell {
    let mut shell = Shell::kmu(user);
    shell.run("genSymKey -t 31 -s 16 -sess -l ferry");
    shell.upload_file("raw", "0123456789abcdef");
    shell.upload_file("out", "untouched");
    shell
}

#[track_caller]
fn assert_rejected(shell: &mut Shell, command: &str, expected: &str) {
    let before = shell.keys();
    shell.0.notices.clear();
    let output = shell.run(command) + &shell.0.notices.concat();
    assert!(output.contains(expected), "{command}: {output}");
    assert!(!output.contains("SUCCESS"), "{command}: {output}");
    assert_eq!(shell.keys(), before, "{command}");
    assert_eq!(shell.read_file("out"), b"untouched", "{command}");
}

#[test]
fn key_restrictions_apply() {
    let denied = dojo_cluster::inferred::KEY_USE_DENIED;
    for (user, command, expected) in [
        ("alice", "exSymKey -k 6 -w 16 -out out", denied),
        ("alice", "wrapKey -k 6 -w 16 -out out", denied),
        ("alice", "exportPrivateKey -k 9 -w 7 -out out", denied),
        ("alice", "imSymKey -f raw -t 31 -l x -w 6", denied),
        ("alice", "imSymKey -f raw -t 31 -l x -w 7", denied),
        ("carol", "exSymKey -k 13 -w 16 -out out", denied),
        ("bob", "exportPrivateKey -k 9 -w 16 -out out", "0xc6"),
        (
            "bob",
            "sign -f raw -k 11 -m 17 -out out",
            "RET_MXN_AUTH_FAILED",
        ),
    ] {
        assert_rejected(&mut session(user), command, expected);
    }
}

#[test]
fn invalid_input_changes_nothing() {
    let mut shell = session("alice");
    for (command, expected) in [
        ("exportPubKey -k 9 -out out", "is a private key"),
        ("exSymKey -k 9 -w 16 -out out", "is a private key"),
        ("exSymKey -k 7 -w 8 -out out", "isn't an AES key"),
        (
            "exSymKey -k 7 -w 16 -wk raw -out out",
            "raw bytes of key 16",
        ),
        ("exSymKey -k 7 -w 16 -m 5 -out out", "Syntax"),
        ("exportPubKey -k 8 -out /absent/x", "/absent/x"),
        ("imSymKey -f out -t 31 -l x -w 16", "9 bytes long"),
        ("imSymKey -f raw -t 31 -l x -w 16 -u 1", "0xf1"),
        ("importPrivateKey -f raw -l x -w 16", "0xf1"),
        ("importPubKey -f raw -l x", "0xf1"),
        ("unWrapKey -f raw -w 16 -noheader", "requires -l"),
        ("unWrapKey -f raw -w 16 -noheader -l x -kc 4 -kt 31", "0xf1"),
        ("sign -f absent -k 9 -m 1 -out out", "absent"),
        ("sign -f raw -k 9 -m 17 -out out", "0xf1"),
        ("sign -f raw -k 4711 -m 1 -out out", "0xa8"),
        ("sign -f raw -k 4294967305 -m 1 -out out", "Syntax"),
    ] {
        assert_rejected(&mut shell, command, expected);
    }
    shell.run("logoutHSM");
    assert_rejected(&mut shell, "exportPubKey -k 8 -out out", "No user");
}

#[test]
fn unsimulated_options_get_a_notice() {
    let mut shell = session("alice");
    for command in [
        "wrapKey -k 7 -w 16 -out out -m 10",
        "wrapKey -k 7 -w 16 -out out -noheader -i 00",
        "exSymKey -k 7 -w 4 -out out",
        "unWrapKey -f raw -w 16",
        "unWrapKey -f raw -w 16 -noheader -l x -kc 3 -kt 1",
        "sign -f raw -k 9 -m 10 -out out",
    ] {
        assert_rejected(&mut shell, command, "doesn't simulate");
    }
}

#[test]
fn header_restores_attributes_and_each_operation_is_logged_once() {
    let mut shell = session("alice");
    shell.run("wrapKey -k 7 -w 16 -out out");
    shell.run("unWrapKey -f out -w 16 -nex -u 5");
    for keys in shell.keys() {
        let [original, copy] =
            [7, 17].map(|handle| keys.iter().find(|key| key.handle == handle).unwrap());
        assert_eq!(copy.material, original.material);
        assert_eq!(copy.label, original.label);
        assert_eq!(copy.shared_with, ["carol"]);
        for flag in [Flag::Decrypt, Flag::Extractable, Flag::Local] {
            assert!(!copy.has(flag), "{flag:?}");
        }
    }
    for opcode in [Opcode::WrapKey, Opcode::UnwrapKey] {
        let events = shell
            .0
            .cluster()
            .nodes()
            .iter()
            .flat_map(|node| node.hsm().audit_log().iter());
        assert_eq!(events.filter(|event| event.opcode == opcode).count(), 1);
    }
}

#[test]
fn only_the_halves_of_an_imported_pair_can_share_an_id() {
    let mut shell = session("alice");
    shell.run("exportPrivateKey -k 9 -w 16 -out private");
    shell.run("exportPubKey -k 8 -out public");
    shell.run("exportPubKey -k 10 -out unrelated");
    shell.run("importPrivateKey -f private -l x -id 42 -w 16");
    assert_rejected(&mut shell, "importPubKey -f unrelated -l x -id 42", "0xf1");
    let import = "importPubKey -f public -l x -id 42";
    let output = shell.run(import);
    assert!(output.contains("Public Key Handle"), "{output}");
    assert_rejected(&mut shell, import, "0xf1");
}
