//! Tests that a file in the wrong encoding or format produces the real tool's error, plus one
//! notice that explains the cause.

use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::{
    support::{
        CMU_START_COMMANDS,
        aws_shell::Shell,
        key_tools::{CLI, KMU},
        read_instance_file,
        world_builder::{HOME, write_file},
    },
    tools::{
        quorum::with_token,
        signing::{public_key, signature},
    },
};

const TRUST_ANCHOR: &str = "/opt/cloudhsm/etc/customerCA.crt";
const REGISTER: &str = "user change-quorum token-sign register";

fn with_bom(text: &[u8]) -> Vec<u8> {
    [b"\xef\xbb\xbf", text].concat()
}

/// Encodes ASCII text as UTF-16LE with a byte-order mark, as Windows PowerShell's `>` does.
fn utf_16(text: &[u8]) -> Vec<u8> {
    [0xff, 0xfe]
        .into_iter()
        .chain(text.iter().flat_map(|byte| [*byte, 0]))
        .collect()
}

fn der(text: &[u8]) -> Vec<u8> {
    pem::parse(text).unwrap().into_contents()
}

/// Replaces the label in a PEM file's `BEGIN` and `END` lines.
fn relabeled(text: &[u8], label: &str) -> Vec<u8> {
    pem::encode(&pem::Pem::new(label, der(text))).into_bytes()
}

/// Writes a file to the home directory and clears earlier notices.
fn write_home_file(shell: &mut Shell, name: &str, bytes: &[u8]) {
    let mut world = shell.0.lab.world().clone();
    write_file(&mut world, &format!("{HOME}/{name}"), bytes);
    shell.0.lab.set_world(world);
    shell.0.notices.clear();
}

/// Asserts that there's exactly one new notice and that it begins with `start`.
#[track_caller]
fn assert_notice(shell: &mut Shell, start: &str) {
    let notices = std::mem::take(&mut shell.0.notices);
    assert_eq!(notices.len(), 1, "expected {start:?}, got {notices:?}");
    assert!(
        notices[0].starts_with(start),
        "expected {start:?}, got {notices:?}"
    );
}

/// Returns invalid public key files as `(contents, expected notice prefix)` pairs.
fn bad_public_keys() -> [(Vec<u8>, &'static str); 4] {
    let key = public_key(1);
    [
        (utf_16(&key), "key is in UTF-16."),
        (der(&key), "key is in DER format"),
        (
            relabeled(&key, "CERTIFICATE"),
            "key is a certificate (BEGIN CERTIFICATE).",
        ),
        (
            key[..200].to_vec(),
            "key doesn't contain a complete public key",
        ),
    ]
}

#[test]
fn cloudhsm_cli_explains_rejected_public_keys() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "alice");
    let import = "key import pem --path key --label imported --key-type-class";
    shell.register_quorum_key("alice");
    for (bytes, notice) in bad_public_keys() {
        write_home_file(&mut shell, "key", &bytes);
        let error = shell.error(&format!("{import} rsa-public"));
        assert_notice(&mut shell, notice);
        assert!(error.contains("public key"), "{error}");
        shell.error(&format!(
            "{REGISTER} --public-key key --signed-token signed"
        ));
        assert_notice(&mut shell, notice);
    }
    write_home_file(
        &mut shell,
        "key",
        &relabeled(&public_key(1), "RSA PUBLIC KEY"),
    );
    shell.error(&format!("{import} rsa-public"));
    assert_notice(&mut shell, "key is a public key in PKCS #1 format");

    write_home_file(&mut shell, "key", &with_bom(&public_key(1)));
    shell.error(&format!("{import} ec-public"));
    assert_notice(&mut shell, "key doesn't contain a supported EC public key.");
    shell.data(&format!("{import} rsa-public"));
    assert_eq!(shell.0.notices, [""; 0]);

    shell.data(
        "key generate-asymmetric-pair ec --curve secp256r1 --public-label p --private-label s",
    );
    shell.data("key generate-file --encoding pem --path key --filter attr.label=p");
    shell.error(&format!(
        "{REGISTER} --public-key key --signed-token signed"
    ));
    assert_notice(
        &mut shell,
        "key is an EC key. The HSM only accepts 2048-bit RSA keys",
    );
}

#[test]
fn cloudhsm_cli_explains_rejected_token_files() {
    let mut shell = Shell::cli(Preset::Keys, "alice");
    shell.register_quorum_key("alice");
    let signed = shell.read_file("signed");
    let with_comma = String::from_utf8(signed.clone())
        .unwrap()
        .replace("\"2.0\",", "\"2.0\",,");
    let sign =
        "crypto sign ecdsa --hash-function sha256 --data YWJj --key-filter attr.label=payments";
    for (bytes, notice) in [
        (with_bom(&signed), "token begins with a byte-order mark."),
        (utf_16(&signed), "token is in UTF-16."),
        (
            with_comma.into_bytes(),
            "token isn't valid JSON: key must be a string at line 2 column 20.",
        ),
        (
            b"{}".to_vec(),
            "token is valid JSON, but it isn't the kind of token file this command expects",
        ),
        (Vec::new(), "token is empty."),
    ] {
        write_home_file(&mut shell, "token", &bytes);
        for command in [
            format!("{REGISTER} --public-key alice.pub --signed-token"),
            format!("{sign} --approval"),
        ] {
            assert_eq!(
                shell.error(&format!("{command} token")),
                dojo_cluster::inferred::CLI_BAD_TOKEN_FILE
            );
            assert_notice(&mut shell, notice);
        }
    }
}

#[test]
fn every_tool_explains_a_rejected_trust_anchor() {
    let mut clean = Shell::new(Preset::Keys, Flavour::Linux);
    clean.ok("sudo service cloudhsm-client start");
    let certificate = read_instance_file(clean.0.lab.world(), TRUST_ANCHOR).unwrap();
    let mut admin = Shell::cli(Preset::ActiveCluster, "admin");
    for (bytes, cause) in [
        (with_bom(&certificate), "begins with a byte-order mark."),
        (utf_16(&certificate), "is in UTF-16."),
        (der(&certificate), "is in DER format"),
        (
            relabeled(&certificate, "CERTIFICATE REQUEST"),
            "is a certificate signing request",
        ),
    ] {
        let configure = "sudo /opt/cloudhsm/bin/configure --cmu 10.0.1.10";
        for line in [
            &format!("{CLI} user list"),
            CMU_START_COMMANDS[0],
            KMU,
            configure,
        ] {
            let mut shell = clean.clone();
            write_home_file(&mut shell, "anchor", &bytes);
            shell.ok(&format!("sudo cp anchor {TRUST_ANCHOR}"));
            shell.run(line);
            assert_notice(&mut shell, &format!("{TRUST_ANCHOR} {cause}"));
        }
        // Like OpenSSL, `register-trust-anchor` ignores a byte-order mark, so skip that case.
        if !cause.contains("byte-order mark") {
            write_home_file(&mut admin, "anchor", &bytes);
            admin.error("cluster mtls register-trust-anchor --path anchor");
            assert_notice(&mut admin, &format!("anchor {cause}"));
        }
    }
}

#[test]
fn cmu_explains_rejected_keys_and_signatures() {
    let mut shell = Shell(with_token());
    let register = |shell: &mut Shell| {
        shell.run("registerQuorumPubKey CO officer1 token token.sig key");
        let printed = shell.run("y");
        assert!(printed.contains("registerQuorumPubKey failed"), "{printed}");
    };
    write_home_file(&mut shell, "token", b"token");
    write_home_file(&mut shell, "token.sig", &signature(1, b"token"));
    for (bytes, notice) in bad_public_keys() {
        write_home_file(&mut shell, "key", &bytes);
        register(&mut shell);
        assert_notice(&mut shell, notice);
    }
    write_home_file(&mut shell, "key", &public_key(1));
    write_home_file(&mut shell, "token.sig", &utf_16(&signature(1, b"token")));
    register(&mut shell);
    assert_notice(&mut shell, "token.sig was saved as text");

    let approval = b"Multi Token File Path = officer1.token;\n\
                     Token File Path = ;\nNumber of Approvals = 1;\nApprover Type = 2;\n\
                     Approver Name = officer1;\nApproval File = token.sig;\n";
    for (bytes, notice) in [
        (
            with_bom(approval),
            "approval begins with a byte-order mark.",
        ),
        (utf_16(approval), "approval is in UTF-16."),
        (approval.to_vec(), "token.sig was saved as text"),
    ] {
        write_home_file(&mut shell, "approval", &bytes);
        assert!(shell.run("approveToken approval").contains("failed"));
        assert_notice(&mut shell, notice);
    }
}

#[test]
fn cmu_explains_a_rejected_two_factor_file() {
    let mut shell = Shell::cmu("admin");
    shell.run("createUser CO kim password1 -2fa authdata");
    shell.run("y");
    let authdata = with_bom(&shell.read_file("authdata"));
    write_home_file(&mut shell, "authdata", &authdata);
    assert!(shell.run("").contains("createUser failed"));
    assert_notice(&mut shell, "authdata begins with a byte-order mark.");
}

#[test]
fn kmu_explains_a_modulus_file_that_cannot_match() {
    let mut shell = Shell::kmu("alice");
    for (bytes, notice) in [
        (utf_16(b"c0ffee"), "modulus is in UTF-16."),
        (public_key(1), "modulus is a key or"),
    ] {
        write_home_file(&mut shell, "modulus", &bytes);
        shell.run("findKey -m modulus");
        assert_notice(&mut shell, notice);
    }
}
