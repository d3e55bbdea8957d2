//! Tests for key sharing and for keys that require quorum approval.

use dojo_cluster::{hsm::Opcode, hsm_text::RawRecord};
use dojo_machine::Flavour;
use dojo_world::Preset;
use serde_json::Value;

use crate::{
    keys::common::{DENIED, GENERATE_AES, INVALID, count, set_attribute, share, sign, wrap},
    support::{aws_shell::Shell, key_tools::CLI},
};

#[test]
fn sharing_allows_only_use_and_ends_when_the_user_is_deleted() {
    let mut shell = Shell::cli(Preset::Keys, "bob");
    shell.data(&sign("statements").replace("ecdsa", "rsa-pkcs"));
    shell.data(&wrap("webhook", "transport"));
    for line in [
        "key delete --filter attr.label=statements",
        &share("statements", "carol"),
        &set_attribute("statements", "sign", "false"),
        &wrap("statements", "transport"),
    ] {
        assert_eq!(shell.error(line), DENIED, "{line}");
    }

    shell.switch_user("admin");
    assert_eq!(
        shell.error("user delete --username bob --role crypto-user"),
        "User owns keys and cannot be deleted"
    );
    assert_eq!(shell.error(&format!("{GENERATE_AES} a")), DENIED);
    for number in 1..=7 {
        shell.data(&format!(
            "user create --username u{number} --role crypto-user --password password1"
        ));
    }

    shell.switch_user("alice");
    for number in 1..=6 {
        shell.data(&share("transport", &format!("u{number}")));
    }
    assert_eq!(shell.error(&share("transport", "u7")), INVALID);

    shell.switch_user("admin");
    shell.data("user delete --username u1 --role crypto-user");
    shell.data("user create --username u1 --role crypto-user --password password1");
    shell.switch_user("u1");
    assert_eq!(count(&mut shell, "--filter attr.label=transport"), 0);
}

#[test]
fn signing_key_walkthrough_in_the_manual_works() {
    let (_, walkthrough) = include_str!("../../../docs/keys.md")
        .split_once("## A signing key for payments")
        .unwrap();
    let blocks = walkthrough
        .split("\n\n")
        .filter(|block| block.starts_with("    "));

    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    let mut response = Value::Null;
    for block in blocks {
        // The manual shows registration only for alice, but all three users have to register.
        let script = if block.contains("service registration") {
            [
                block.replace("alice", "carol"),
                block.replace("alice", "bob"),
                block.replace("logout", ""),
            ]
            .join("\n")
        } else {
            block.to_owned()
        };
        for line in script
            .lines()
            .map(str::trim)
            .filter(|line| !line.is_empty())
        {
            if let Some(shell_command) = line.strip_prefix("$ ") {
                shell.run_in_second_terminal(&[shell_command]);
            } else if line.starts_with(CLI) {
                shell.run(line);
            } else {
                let signature = response["signature"].as_str().unwrap_or_default();
                response = shell.data(&line.replace("SIGNATURE", signature));
            }
        }
    }
    assert_eq!(response["total_key_count"], 1);
    assert_eq!(
        response["matched_keys"][0]["attributes"]["label"],
        "payouts-2"
    );
}

/// Generates a quorum token for the key named `label` and has `users` approve it. `service` is
/// `usage` or `management`. `label` is also used as the token's file name.
fn approve_token(shell: &mut Shell, service: &str, label: &str, users: &[&str]) {
    shell.data(&format!(
        "quorum token-sign generate --service key-{service} --token {label} \
         --filter attr.label={label}"
    ));
    shell.approve(label, users);
}

/// Follows a payment company's signing keys from creation to archiving. Each stage also tests user
/// mistakes.
#[test]
fn quorum_controls_key_use_sharing_and_rotation() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "admin");
    shell.data("user create --username billing --role crypto-user --password password1");
    for user in ["billing", "carol", "bob", "alice"] {
        shell.switch_user(user);
        shell.register_quorum_key(user);
    }
    for label in ["2026", "2027"] {
        shell.data(&format!(
            "key generate-asymmetric-pair ec --curve secp384r1 --public-label {label}.pub \
             --private-label {label} --private-attributes sign=true --share-crypto-users bob carol \
             --manage-private-key-quorum-value 3 --use-private-key-quorum-value 2"
        ));
    }

    let approved = sign("2026") + " --approval 2026";
    let bad_pair = "Invalid username-signature pair for quorum authorization";
    assert_eq!(shell.error(&sign("2026")), "Quorum Failed");
    for (service, users, message) in [
        ("usage", &[][..], "No token signatures provided"),
        (
            "usage",
            &["alice"],
            "Too few quorum approvals: currently 1 approvals, but 2 approvals required",
        ),
        ("usage", &["alice", "alice"], bad_pair),
        ("usage", &["alice", "billing"], bad_pair),
        ("management", &["alice", "bob", "carol"], "Quorum Failed"),
    ] {
        approve_token(&mut shell, service, "2026", users);
        assert_eq!(shell.error(&approved), message, "{users:?}");
    }
    assert_eq!(
        shell.error(&share("2026", "billing")),
        "Quorum Failed",
        "an approval should count only if the command names its token file"
    );

    approve_token(&mut shell, "usage", "2027", &["bob", "carol"]);
    assert_eq!(
        shell.error(&(sign("2026") + " --approval 2027")),
        "Quorum Failed"
    );
    approve_token(&mut shell, "usage", "2026", &["bob", "carol"]);
    shell.data(&approved);
    assert_eq!(shell.error(&approved), bad_pair);

    approve_token(&mut shell, "management", "2027", &["alice", "bob", "carol"]);
    shell.data(&(share("2027", "billing") + " --approval 2027"));

    // Archive the old key under a wrapping key that also needs approval, then restore it. A second
    // restore fails because the first one used up the token.
    shell.data(&format!(
        "{GENERATE_AES} archive --attributes wrap=true unwrap=true --share-crypto-users bob \
         --manage-key-quorum-value 2 --use-key-quorum-value 2"
    ));
    approve_token(&mut shell, "management", "2026", &["alice", "bob", "carol"]);
    let archive = wrap("2026", "archive") + " --path old --payload-approval 2026";
    assert_eq!(shell.error(&archive), "Quorum Failed");
    approve_token(&mut shell, "management", "archive", &["alice", "bob"]);
    shell.data(&(archive + " --wrapping-approval archive"));
    let check_value = shell.describe_key("2026")["attributes"]["check-value"].take();
    shell.data("key delete --filter attr.label=2026");
    approve_token(&mut shell, "management", "archive", &["alice", "bob"]);
    let restore = "key unwrap aes-zero-pad --filter attr.label=archive --data-path old \
        --key-type-class ec-private --label back --approval archive";
    assert_eq!(
        shell.data(restore)["key"]["attributes"]["check-value"],
        check_value
    );
    assert_eq!(shell.error(restore), bad_pair);

    assert_rotation_is_audited(&shell);
}

fn assert_rotation_is_audited(shell: &Shell) {
    let log = shell.0.lab.world().cluster.current().nodes()[0]
        .hsm()
        .audit_log();
    let success_count = |opcode| {
        log.iter()
            .filter(|event| event.opcode == opcode && event.response.code == 0)
            .count()
    };
    let opcodes = [
        Opcode::GenerateKeyPair,
        Opcode::GenerateKey,
        Opcode::ShareObject,
        Opcode::WrapKey,
        Opcode::DestroyObject,
        Opcode::UnwrapKey,
    ];
    assert_eq!(opcodes.map(success_count), [2, 1, 1, 1, 1, 1]);

    let first_pair = log
        .iter()
        .find(|event| event.opcode == Opcode::GenerateKeyPair)
        .unwrap();
    let details = "Log type\t\t: MGMT_KEY_DETAILS_LOG (1)\nPriv/Secret Key Handle\t: 7\n\
        Public Key Handle\t: 6\n";
    assert!(RawRecord(first_pair).to_string().ends_with(details));
}
