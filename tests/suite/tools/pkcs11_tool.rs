//! Tests the emulated `pkcs11-tool`. The expected output is what OpenSC 0.23.0 prints when it loads
//! `libcloudhsm_pkcs11.so`.

use dojo_base::clock::{Era, LabTime};
use dojo_lab::{FIRST_TERMINAL, Input};

use crate::support::Terminal;

const LESSON: &str = "connect-an-application";
const TOOL: &str = "pkcs11-tool --module /opt/cloudhsm/lib/libcloudhsm_pkcs11.so";
const ALICE: &str = "--token-label hsm1 --pin alice:password1";
const PIN_PROMPT: &str = "Please enter User PIN: ";

fn configured() -> Terminal {
    Terminal::before(LESSON, "generate")
}

/// Runs a shell command and returns its output.
fn output(terminal: &mut Terminal, line: &str) -> String {
    terminal.screen.clear();
    terminal.play(&[line]);
    let (_, printed) = terminal.screen.split_once('\n').unwrap();
    printed.trim_end_matches(&terminal.prompt()).to_owned()
}

fn tool(terminal: &mut Terminal, arguments: &str) -> String {
    output(terminal, &format!("{TOOL} {arguments}"))
}

#[test]
fn lists_the_slot() {
    assert_eq!(
        tool(&mut configured(), "--list-slots"),
        "Available slots:
Slot 0 (0x2000000000000001): hsm1
  token label        : hsm1
  token manufacturer : Marvell Semiconductors, Inc.
  token model        : LS2
  token flags        : login required, rng, token initialized
  hardware version   : 5.3
  firmware version   : 10.23
  serial num         : 5.3G1953-ICM0012
  pin min/max        : 8/32
"
    );
}

#[test]
fn generates_lists_and_deletes_a_key() {
    let terminal = &mut configured();
    let description = "\
Secret Key Object; AES length 32
warning: PKCS11 function C_GetAttributeValue(VALUE) failed: rv = CKR_ATTRIBUTE_SENSITIVE (0x11)

  label:      orders
  ID:         0a
  Usage:      encrypt, decrypt, verify
  Access:     sensitive, always sensitive, never extractable, local
";
    let generate = "--keygen --key-type AES:32 --private --sensitive --label orders --id a";
    assert_eq!(
        tool(terminal, &format!("{ALICE} {generate}")),
        format!("Key generated:\n{description}")
    );
    let list = format!("{ALICE} --list-objects");
    assert_eq!(tool(terminal, &list), description);
    assert_eq!(tool(terminal, "--token-label hsm1 --list-objects"), "");

    tool(terminal, &format!("{ALICE} -b --type secrkey --id 0a"));
    assert_eq!(tool(terminal, &list), "");
}

#[test]
fn openssl_verifies_signatures_of_short_and_long_files() {
    let terminal = &mut Terminal::before(LESSON, "sign");
    terminal.play(&[
        "export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1",
        "/opt/cloudhsm/bin/cloudhsm-cli key generate-file --encoding pem --path public.pem \
         --filter attr.label=invoices attr.class=public-key",
    ]);
    for lines in [1, 1000] {
        terminal.play(&[format!("seq {lines} > data")]);
        tool(
            terminal,
            &format!("{ALICE} -s -m SHA256-RSA-PKCS -i data -o sig"),
        );
        let verify = "openssl dgst -sha256 -verify public.pem -signature sig data";
        assert_eq!(output(terminal, verify), "Verified OK\n");
        let verify = format!("{ALICE} --verify -m SHA256-RSA-PKCS -i data --signature-file sig");
        assert!(tool(terminal, &verify).ends_with("Signature is valid\n"));
    }
}

#[test]
fn two_commands_on_one_line_generate_different_keys() {
    let generate = format!(
        "{TOOL} {ALICE} -k --key-type EC:prime256v1 --private 2> /dev/null | grep EC_POINT:"
    );
    let points = output(&mut configured(), &format!("{generate}; {generate}"));
    let points: Vec<_> = points.lines().collect();
    assert_eq!(points.len(), 2);
    assert_ne!(points[0], points[1]);
}

#[test]
fn prompted_pin_is_hidden_and_the_command_runs_once() {
    let terminal = &mut configured();
    tool(
        terminal,
        "-k --key-type EC:secp384r1 --private --label once",
    );
    assert_eq!(terminal.prompt(), PIN_PROMPT);
    terminal.save_and_reload();
    terminal.play(&["alice:password1"]);

    assert!(!terminal.screen.contains("password1"));
    assert_eq!(terminal.screen.matches("Logging in to").count(), 1);
    let list = format!("{ALICE} -O --type privkey 2> /dev/null | grep -c once");
    assert_eq!(tool(terminal, &list), "1\n");
}

#[test]
fn prompted_pin_is_not_saved_while_a_key_is_being_generated() {
    let terminal = &mut configured();
    tool(terminal, "-k --key-type rsa:2048 --private");
    let pin = Input::Line("bob:password1".to_owned());
    terminal.lab.apply(LabTime::default(), FIRST_TERMINAL, pin);
    let saved = terminal.lab.save();
    assert!(saved.contains("\"line\":\"bob:"));
    assert!(!saved.contains("bob:password1"));
}

#[test]
fn failed_logins_lock_the_user_out() {
    let terminal = &mut configured();
    for _ in 0..6 {
        tool(terminal, "-O --pin alice:not-her-password");
    }
    let printed = tool(terminal, &format!("{ALICE} -O"));
    assert!(printed.contains("C_Login failed: rv = CKR_PIN_LOCKED (0xa4)"));
}

#[test]
fn errors_name_their_cause() {
    let terminal = &mut Terminal::before(LESSON, "sign");
    for (arguments, message, status) in [
        ("--module /nope.so -L", "/nope.so: cannot open shared", 1),
        ("--module /etc/passwd -L", "invalid ELF header", 1),
        ("--token-label x -O", "No slot with token named \"x\"", 1),
        ("--slot-index 3 -O", "Slot with index 3 (counting", 1),
        ("-s --id 07", "error: Private key not found", 1),
        ("-s -m FOO", "Unknown PKCS11 mechanism \"FOO\"", 1),
        ("-s -i nope", "Cannot open nope: No such file", 1),
        ("-s -i /dev/null -o /x", "open /x: Permission denied", 1),
        ("-k --key-type rsa:99999999999999", "VALUE_INVALID", 1),
        ("-y privkey -d 01 -e 02", "CKR_FUNCTION_NOT_SUPPORTED", 1),
        (
            "--verify -i /dev/null --signature-file /etc/passwd",
            "C_VerifyUpdate failed",
            1,
        ),
        ("-O --id zz", "Invalid ID \"zz\"", 2),
        ("--bogus", "unrecognized option '--bogus'", 2),
    ] {
        let printed = tool(terminal, &format!("{ALICE} {arguments}; echo $?"));
        assert!(printed.contains(message), "{arguments}: {printed}");
        assert!(printed.ends_with(&format!("\n{status}\n")), "{printed}");
    }
}

#[test]
fn unsupported_options_get_a_notice() {
    let terminal = &mut Terminal::before(LESSON, "sign");
    for arguments in ["--encrypt", "-r", "-s -m SHA256-RSA-PKCS-PSS", "-s"] {
        terminal.notices.clear();
        tool(terminal, &format!("{ALICE} {arguments}"));
        assert!(terminal.notices[0].contains("doesn't simulate pkcs11-tool"));
    }
}

#[test]
fn dnf_installs_and_removes_several_packages_at_once() {
    let terminal = &mut configured();
    let removed = output(terminal, "sudo dnf remove -y opensc cloudhsm-pkcs11 opensc");
    assert!(removed.contains("Remove   2 Packages"), "{removed}");
    assert_eq!(
        output(terminal, "ls /opt/cloudhsm/lib; rpm -qa | grep -c opensc"),
        "0\n"
    );

    output(terminal, "sudo dnf install -y opensc ./*.rpm");
    assert!(tool(terminal, "-L").starts_with("Available slots:"));
}

#[test]
fn commands_work_as_the_reference_lists_them() {
    let terminal = &mut configured();
    assert!(dojo_view::reference_tools(terminal.lab.world()).contains(&"pkcs11-tool"));
    let rows = dojo_view::commands("pkcs11-tool", Era::Y2026, "");
    assert_eq!(rows[0].name, "pkcs11-tool --show-info");

    terminal.play(&["echo text > FILE"]);
    for row in rows {
        let id = if row.name.ends_with("--keygen") {
            "03"
        } else {
            "01"
        };
        let line = row
            .syntax
            .replace("--login", ALICE)
            .replace("<KEY_TYPE>", "EC:prime256v1")
            .replace("<MECHANISM>", "ECDSA-SHA256")
            .replace("<TYPE>", "privkey")
            .replace("<ID>", id)
            .replace(['<', '>', '[', ']'], "");
        let printed = output(terminal, &format!("{line}; echo status $?"));
        assert!(printed.ends_with("status 0\n"), "{line}: {printed}");
    }
}

#[test]
fn completes_options_and_their_values() {
    let terminal = configured();
    for (arguments, expected) in [
        ("--list-o", &["--list-objects"][..]),
        ("-l --lo", &[]),
        ("--label --type --lo", &["--login"]),
        ("-y p", &["privkey", "pubkey"]),
        ("--key-type EC:p", &["EC:prime256v1"]),
        ("--mechanism ECDSA-SHA3", &["ECDSA-SHA384"]),
        ("--mechanism mech", &[]),
        ("--pin ", &[]),
        (
            "--module /opt/cloudhsm/lib/libcloudhsm_p",
            &["/opt/cloudhsm/lib/libcloudhsm_pkcs11.so"],
        ),
    ] {
        let line = format!("pkcs11-tool {arguments}");
        assert_eq!(
            terminal.lab.complete(FIRST_TERMINAL, &line),
            expected,
            "{line}"
        );
    }
}

#[test]
fn reads_numbers_as_the_real_tool_does() {
    let terminal = &mut configured();
    for (text, index) in [
        ("1x", 1),
        ("010", 8),
        ("0X1f", 31),
        ("-2", u64::MAX - 1),
        ("99999999999999999999", u64::MAX),
    ] {
        let printed = tool(terminal, &format!("--slot-index {text} --list-objects"));
        let expected = format!("Slot with index {index} (counting from 0) is not available.");
        assert!(printed.starts_with(&expected), "{text}: {printed}");
    }

    let generate = "--keygen --key-type AES:0x20 --private --sensitive; echo status $?";
    let printed = tool(terminal, &format!("{ALICE} {generate}"));
    assert!(printed.ends_with("status 127\n"), "{printed}");
}
