//! Tests the `key` commands of CloudHSM CLI: labels, filters, attributes, and invalid input.

use dojo_machine::Flavour;
use dojo_world::Preset;
use serde_json::Value;

use crate::{
    keys::common::{DENIED, GENERATE_AES, INVALID, count, set_attribute, sign, wrap},
    support::{Terminal, aws_shell::Shell, key_tools::CONFIGURE, load_lab},
};

const WRONG_ATTRIBUTES: &str = "The attributes of the key do not permit this operation";
const GENERATE_PAIR: &str = "key generate-asymmetric-pair";
const PAIR_LABELS: &str = "--public-label a --private-label b";
const UNWRAP: &str =
    "key unwrap aes-zero-pad --filter attr.label=transport --label a --key-type-class";

#[test]
fn unusual_labels_round_trip_through_json() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "alice");
    let long = "x".repeat(127);
    for label in [
        "two words",
        "a,b",
        "a=b",
        "",
        "Schlüssel 鍵",
        "\"quoted\" \\",
        "\u{1b}[2J",
        "<b>{0}",
        &long,
    ] {
        assert_eq!(
            shell.data(&format!("{GENERATE_AES} '{label}'"))["key"]["attributes"]["label"],
            label
        );
        assert_eq!(
            count(&mut shell, &format!("--filter 'attr.label={label}'")),
            1,
            "{label}"
        );
    }

    for label in ["x".repeat(128), "ü".repeat(64)] {
        assert_eq!(
            shell.error(&format!("{GENERATE_AES} {label}")),
            "Key label must not exceed 127 bytes"
        );
        assert_eq!(shell.error(&set_attribute("a,b", "label", &label)), INVALID);
    }

    shell.data(&set_attribute("a,b", "label", "three more words"));
    shell.describe_key("'three more words'");
}

#[test]
fn key_list_filters_and_paginates() {
    let mut shell = Shell::cli(Preset::Keys, "alice");
    for (filter, expected) in [
        ("", 7),
        ("--filter", 7),
        ("--filter key-reference=11", 1),
        ("--filter key-reference=0xb", 1),
        ("--filter=key-reference=0X000000000000000B", 1),
        ("--filter key-reference=0x10000000b", 0),
        ("--filter key-reference=12", 0),
        ("--filter attr.class=public-key", 3),
        ("--filter attr.class=public-key attr.key-type=ec", 2),
        (
            "--filter attr.class=public-key --filter attr.curve=prime256v1",
            1,
        ),
        (
            "--filter attr.modulus-size-bits=2048 attr.sign=true attr.id=0x",
            1,
        ),
        ("--filter attr.label=Card-data", 0),
    ] {
        assert_eq!(count(&mut shell, filter), expected, "{filter}");
    }

    for bad_filter in [
        "label=a",
        "attr.label",
        "attr.colour=red",
        "attr.sign=yes",
        "attr.id=0x1",
        "key-reference=b",
        "key-reference=0x",
        "key-reference=99999999999999999999",
    ] {
        let printed = shell.run(&format!("key list --filter {bad_filter}"));
        assert!(
            printed.starts_with(&format!(
                "error: invalid value '{bad_filter}' for '--filter [<FILTER>...]': "
            )),
            "{printed}"
        );
    }

    let mut paged_keys = Vec::new();
    let mut next_token = Some("0".to_owned());
    while let Some(token) = next_token {
        let page = shell.data(&format!("key list --max-items 3 --starting-token {token}"));
        paged_keys.extend(page["matched_keys"].as_array().unwrap().clone());
        next_token = page["next_token"].as_str().map(str::to_owned);
    }
    assert_eq!(
        Value::from(paged_keys),
        shell.data("key list")["matched_keys"]
    );
    assert_eq!(
        shell.data(
            "key list --starting-token 4294967295 \
             --max-items 4294967295"
        )["returned_key_count"],
        0
    );

    shell.switch_user("admin");
    assert_eq!(
        shell.data("key list -v")["matched_keys"][9].to_string(),
        r#"{"key-reference":"0x000000000000000f","attributes":{"label":"releases"}}"#
    );
}

/// Returns invalid key generation commands, each paired with its expected error message.
fn invalid_generate_commands() -> Vec<(String, &'static str)> {
    let policy = "This operation violates the current configured/FIPS policies";
    vec![
        (
            "key generate-symmetric aes --label a --key-length-bytes 20".to_owned(),
            INVALID,
        ),
        (
            "key generate-symmetric aes --label a --key-length-bytes 4294967295".to_owned(),
            INVALID,
        ),
        (
            "key generate-symmetric generic-secret --label a --key-length-bytes 0".to_owned(),
            INVALID,
        ),
        (
            "key generate-symmetric generic-secret --label a --key-length-bytes 801".to_owned(),
            INVALID,
        ),
        (
            format!(
                "{GENERATE_PAIR} rsa {PAIR_LABELS} --modulus-size-bits 1024 --public-exponent 65537"
            ),
            INVALID,
        ),
        (
            format!(
                "{GENERATE_PAIR} rsa {PAIR_LABELS} --modulus-size-bits 8192 --public-exponent 65537"
            ),
            INVALID,
        ),
        (
            format!(
                "{GENERATE_PAIR} rsa {PAIR_LABELS} --modulus-size-bits 2048 --public-exponent 65538"
            ),
            INVALID,
        ),
        (
            format!("{GENERATE_PAIR} ec {PAIR_LABELS} --curve ed25519"),
            policy,
        ),
        (
            format!("{GENERATE_PAIR} ml-dsa {PAIR_LABELS} --mldsa-algorithm ML-DSA-44"),
            policy,
        ),
        (
            format!("{GENERATE_AES} a --attributes token=true"),
            "Token key attribute cannot be supplied via optional attributes",
        ),
        (
            format!("{GENERATE_AES} a --attributes trusted=true"),
            "Attribute trusted cannot be set to the value true by the user for this operation",
        ),
        (
            format!("{GENERATE_AES} a --share-crypto-users nobody"),
            "Specified user does not exist",
        ),
        (
            format!("{GENERATE_AES} a --share-crypto-users bob BOB"),
            INVALID,
        ),
        (
            format!("{GENERATE_AES} a --share-crypto-users alice"),
            INVALID,
        ),
        (
            format!("{GENERATE_AES} a --share-crypto-users bob --session"),
            INVALID,
        ),
        (
            format!("{GENERATE_AES} a --manage-key-quorum-value 1 --use-key-quorum-value 2"),
            "The manage key and use key quorum values must be set to a value greater than 1",
        ),
        (
            format!("{GENERATE_AES} a --manage-key-quorum-value 2 --use-key-quorum-value 2"),
            "Invalid quorum value provided.",
        ),
    ]
}

/// Returns invalid commands for importing or using a key, each paired with its expected error
/// message. `wrapped` is a wrapped RSA private key in Base64.
fn invalid_import_and_use_commands(wrapped: &str) -> Vec<(String, &'static str)> {
    vec![
        (
            "key import pem --label a --key-type-class rsa-public --path broken".to_owned(),
            "Invalid public key",
        ),
        (
            "key import pem --label a --key-type-class rsa-public --path ec.pem".to_owned(),
            "Invalid public key",
        ),
        (
            "key import pem --label a --key-type-class ec-public --path none".to_owned(),
            "Could not read file at location none",
        ),
        (format!("{UNWRAP} aes --data ''"), INVALID),
        (format!("{UNWRAP} aes --data AAAAAAAAAAA="), INVALID),
        (format!("{UNWRAP} aes --data '*'"), "Invalid Base64 data"),
        (format!("{UNWRAP} aes --data {wrapped}"), INVALID),
        (format!("{UNWRAP} ec-private --data {wrapped}"), INVALID),
        (
            format!("{UNWRAP} rsa-private --data {}", &wrapped[32..]),
            INVALID,
        ),
        (sign("statements"), INVALID),
        (sign("card-data"), INVALID),
        (sign("payments-public"), WRONG_ATTRIBUTES),
        (
            sign("statements").replace(
                "ecdsa",
                "rsa-pkcs-pss --mgf mgf1-sha384 --salt-length 4294967295",
            ),
            INVALID,
        ),
        (
            sign("statements").replace("ecdsa", "rsa-pkcs-pss --mgf mgf1-sha1 --salt-length 1"),
            "The mask generation function must use the same hash function",
        ),
        (wrap("card-data", "transport"), WRONG_ATTRIBUTES),
        (wrap("statements", "card-data"), WRONG_ATTRIBUTES),
        (wrap("statements-public", "transport"), INVALID),
        (
            wrap("statements", "statements-public").replace("aes-zero-pad", "rsa-pkcs"),
            INVALID,
        ),
        (
            wrap("statements", "transport").replace("aes-zero-pad", "aes-gcm --tag-length-bits 8"),
            INVALID,
        ),
    ]
}

#[test]
fn invalid_sizes_curves_and_data_are_rejected() {
    let mut shell = Shell::cli(Preset::Keys, "alice");
    shell.upload_file(
        "broken",
        "-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----\n",
    );
    shell
        .data("key generate-file --encoding pem --path ec.pem --filter attr.label=payments-public");
    let response = shell.data(&format!("{} ", wrap("statements", "transport")));
    let wrapped = response["wrapped_key_data"].as_str().unwrap();

    let cases = [
        invalid_generate_commands(),
        invalid_import_and_use_commands(wrapped),
    ];
    for (line, message) in cases.concat() {
        assert_eq!(shell.error(&line), message, "{line}");
    }

    let printed = shell.run(&format!("{GENERATE_PAIR} ec {PAIR_LABELS} --curve p256"));
    assert!(
        printed.starts_with("error: invalid value 'p256' for '--curve <CURVE>'\n  [possible"),
        "{printed}"
    );
    let printed = shell.run(&format!("{GENERATE_AES} a --manage-key-quorum-value 2"));
    assert!(printed.starts_with(
        "error: the following required arguments were not provided:\n  \
         --use-key-quorum-value <USE_KEY_QUORUM_VALUE>\n"
    ));

    shell.data(&format!("{UNWRAP} rsa-private --data {wrapped}"));
}

/// On both HSM types, tries to toggle each Boolean attribute and then restore it. The "Set" column
/// in `docs/reference/cloudhsm-cli-keys.md` §9 says which attributes should be settable.
#[test]
fn attributes_are_settable_as_documented() {
    let reference = include_str!("../../../docs/reference/cloudhsm-cli-keys.md");
    let (_, table) = reference
        .split_once("| Attribute | Default | Set |")
        .unwrap();
    let rows: Vec<Vec<_>> = table
        .lines()
        .skip(2)
        .take_while(|row| !row.is_empty())
        .map(|row| {
            row.split('|')
                .map(|cell| cell.trim().trim_matches('`'))
                .collect()
        })
        .collect();

    for preset in [Preset::Keys, Preset::ActiveCluster] {
        let is_hsm2m = preset == Preset::ActiveCluster;
        let mut start = Shell::cli(preset, "alice");
        let generated = start.data(&format!("{GENERATE_AES} k"));
        let mut boolean_count = 0;
        for (name, rule) in rows.iter().map(|row| (row[1], row[3])) {
            let Some(initial) = generated["key"]["attributes"][name].as_bool() else {
                continue;
            };
            boolean_count += 1;

            let mut shell = start.clone();
            let flipped = (!initial).to_string();
            if rule == "yes" || rule == "to false" || (rule.contains("hsm2m") && is_hsm2m) {
                shell.data(&set_attribute("k", name, &flipped));
                assert_eq!(
                    shell.describe_key("k")["attributes"][name],
                    !initial,
                    "{name}"
                );
                let is_reversible = !rule.starts_with("to false") && name != "wrap-with-trusted";
                let response = shell.json(&set_attribute("k", name, &initial.to_string()));
                assert_eq!(response["error_code"] == 0, is_reversible, "{name}");
            } else if name == "trusted" {
                assert_eq!(shell.error(&set_attribute("k", name, &flipped)), DENIED);
            } else {
                let message = format!(
                    "Attribute {name} cannot be set to the value {flipped} by the user for this \
                     operation"
                );
                assert_eq!(shell.error(&set_attribute("k", name, &flipped)), message);
            }
        }
        assert_eq!(boolean_count, 18);

        start.data(&set_attribute("k", "destroyable", "false"));
        assert_eq!(
            start.error("key delete --filter attr.label=k"),
            WRONG_ATTRIBUTES
        );
        start.data(&set_attribute("k", "modifiable", "false"));
        start.error(&set_attribute("k", "destroyable", "true"));
    }
}

#[test]
fn backslash_continues_a_command_on_the_next_line() {
    let mut shell = Shell::cli(Preset::Keys, "alice");
    shell
        .0
        .play(&["key list \\", "    --filter attr.class=public-key \\"]);
    shell.0 = Terminal::from_lab(load_lab(&shell.0.lab.save()).unwrap());
    assert_eq!(shell.data("    attr.key-type=rsa")["total_key_count"], 1);
    assert_eq!(
        shell.run("login --password secret \\"),
        "error: Invalid quoting\n"
    );
}

#[test]
fn fips_mode_rejects_a_weak_hash_function_unless_configured() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "alice");
    let pair = shell.data(
        "key generate-asymmetric-pair ec --curve secp384r1 --public-label p --private-label k \
         --private-attributes sign=true",
    );
    let attributes = &pair["private_key"]["attributes"];
    let ec_point = attributes["ec-point"].as_str().unwrap();
    assert!(ec_point.starts_with("0x046104"), "{ec_point}");
    assert_eq!(attributes["key-length-bytes"], 185);
    assert_eq!(
        shell.error(&sign("k").replace("384", "256")),
        "Invalid mechanism"
    );

    shell.run("quit");
    shell.ok(&format!(
        "{CONFIGURE} --enable-ecdsa-with-weak-hash-function"
    ));
    shell.start_cli("alice");
    shell.data(&sign("k").replace("384", "256"));
}

#[test]
fn zero_max_items_returns_no_next_token() {
    let page = Shell::cli(Preset::Keys, "alice").data("key list --max-items 0");
    assert_eq!(page["returned_key_count"], 0, "{page}");
    assert!(page.get("next_token").is_none(), "{page}");
}

#[test]
fn continued_line_with_a_password_is_not_saved() {
    let mut shell = Shell::cli(Preset::Keys, "alice");
    shell.0.play(&[
        "key list \\",
        "login --username alice --role crypto-user --password hunter22 \\",
    ]);
    assert!(!shell.0.lab.save().contains("hunter22"));
}

#[test]
fn unwrap_rejects_bad_padding() {
    let mut shell = Shell::cli(Preset::Keys, "alice");
    let options = "--filter attr.label=statements --key-type-class generic-secret --label l --data";
    assert_eq!(
        shell.error(&format!(
            "key unwrap rsa-pkcs {options} {}AQ==",
            "AQID".repeat(85)
        )),
        INVALID
    );
}

#[test]
fn hsms_saved_without_a_type_use_the_cluster_type() {
    let saved = Shell::new(Preset::ActiveCluster, Flavour::Linux)
        .0
        .lab
        .save();
    let without_type = saved.replace(",\"kind\":\"hsm2m\"", "");
    assert_ne!(without_type, saved);

    let mut shell = Shell(Terminal::from_lab(load_lab(&without_type).unwrap()));
    shell.start_cli("admin");
    shell.data("cluster mtls list-trust-anchors");
}
