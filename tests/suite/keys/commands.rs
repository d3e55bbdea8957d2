//! Keys with CloudHSM CLI: who may do what, quorum, availability, bad input, the largest number, and the key store.

use std::{collections::BTreeMap, rc::Rc};

use hsm_dojo::{
    host::{Flavour, NodeChange, Preset},
    hsm::{Key, Opcode, User},
    lab::{ChunkReader, ChunkWriter, FIRST_TERMINAL, Input, Lab, SavedLab},
    view,
};
use serde_json::Value;

use crate::support::{
    Terminal,
    aws_shell::Shell,
    key_tools::{CLI, CONFIGURE, HSMS, KMU},
    load,
    native::Native,
};

const AES: &str = "key generate-symmetric aes --key-length-bytes 32 --label";
const INVALID: &str = "Invalid input data/params";
const DENIED: &str = "This operation is not permitted for this user";
const ATTRIBUTES: &str = "The attributes of the key do not permit this operation";
const UNAVAILABLE: &str =
    "Cannot perform the requested key operation as the key must be available on at least 2 HSMs.";

fn sign(label: &str) -> String {
    format!("crypto sign ecdsa --hash-function sha384 --data YWJj --key-filter attr.label={label}")
}

pub(super) fn set(label: &str, name: &str, value: &str) -> String {
    format!("key set-attribute --filter attr.label={label} --name {name} --value {value}")
}

fn wrap(payload: &str, with: &str) -> String {
    format!(
        "key wrap aes-zero-pad --payload-filter attr.label={payload} --wrapping-filter attr.label={with}"
    )
}

fn share(label: &str, user: &str) -> String {
    format!("key share --filter attr.label={label} --username {user} --role crypto-user")
}

fn count(shell: &mut Shell, filter: &str) -> Value {
    shell.data(&format!("key list {filter}"))["total_key_count"].take()
}

#[test]
fn labels_of_every_kind_come_back_in_valid_json() {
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
            shell.data(&format!("{AES} '{label}'"))["key"]["attributes"]["label"],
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
            shell.error(&format!("{AES} {label}")),
            "Key label must not exceed 127 bytes"
        );
        assert_eq!(shell.error(&set("a,b", "label", &label)), INVALID);
    }
    shell.data(&set("a,b", "label", "three more words"));
    shell.shown("'three more words'");
}

#[test]
fn filters_take_every_spelling_and_lists_have_pages() {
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
    for wrong in [
        "label=a",
        "attr.label",
        "attr.colour=red",
        "attr.sign=yes",
        "attr.id=0x1",
        "key-reference=b",
        "key-reference=0x",
        "key-reference=99999999999999999999",
    ] {
        let printed = shell.run(&format!("key list --filter {wrong}"));
        assert!(
            printed.starts_with(&format!(
                "error: invalid value '{wrong}' for '--filter [<FILTER>...]': "
            )),
            "{printed}"
        );
    }
    let (mut seen, mut next) = (Vec::new(), Some("0".to_owned()));
    while let Some(token) = next {
        let page = shell.data(&format!("key list --max-items 3 --starting-token {token}"));
        seen.extend(page["matched_keys"].as_array().unwrap().clone());
        next = page["next_token"].as_str().map(str::to_owned);
    }
    assert_eq!(Value::from(seen), shell.data("key list")["matched_keys"]);
    assert_eq!(
        shell.data("key list --starting-token 4294967295 --max-items 4294967295")["returned_key_count"],
        0
    );
    shell.become_("admin");
    assert_eq!(
        shell.data("key list -v")["matched_keys"][9].to_string(),
        r#"{"key-reference":"0x000000000000000f","attributes":{"label":"releases"}}"#
    );
}

#[test]
fn wrong_sizes_curves_and_data_are_refused() {
    let mut shell = Shell::cli(Preset::Keys, "alice");
    let pair = "key generate-asymmetric-pair";
    let (labels, policy) = (
        "--public-label a --private-label b",
        "This operation violates the current configured/FIPS policies",
    );
    shell.put_text(
        "broken",
        "-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----\n",
    );
    shell
        .data("key generate-file --encoding pem --path ec.pem --filter attr.label=payments-public");
    let unwrap = "key unwrap aes-zero-pad --filter attr.label=transport --label a --key-type-class";
    let wrapped = shell.data(&format!("{} ", wrap("statements", "transport")))["wrapped_key_data"]
        .as_str()
        .unwrap()
        .to_owned();
    for (line, words) in [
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
            format!("{pair} rsa {labels} --modulus-size-bits 1024 --public-exponent 65537"),
            INVALID,
        ),
        (
            format!("{pair} rsa {labels} --modulus-size-bits 8192 --public-exponent 65537"),
            INVALID,
        ),
        (
            format!("{pair} rsa {labels} --modulus-size-bits 2048 --public-exponent 65538"),
            INVALID,
        ),
        (format!("{pair} ec {labels} --curve ed25519"), policy),
        (
            format!("{pair} ml-dsa {labels} --mldsa-algorithm ML-DSA-44"),
            policy,
        ),
        (
            format!("{AES} a --attributes token=true"),
            "Token key attribute cannot be supplied via optional attributes",
        ),
        (
            format!("{AES} a --attributes trusted=true"),
            "Attribute trusted cannot be set to the value true by the user for this operation",
        ),
        (
            format!("{AES} a --share-crypto-users nobody"),
            "Specified user does not exist",
        ),
        (format!("{AES} a --share-crypto-users bob BOB"), INVALID),
        (format!("{AES} a --share-crypto-users alice"), INVALID),
        (
            format!("{AES} a --share-crypto-users bob --session"),
            INVALID,
        ),
        (
            format!("{AES} a --manage-key-quorum-value 1 --use-key-quorum-value 2"),
            "The manage key and use key quorum values must be set to a value greater than 1",
        ),
        (
            format!("{AES} a --manage-key-quorum-value 2 --use-key-quorum-value 2"),
            "Invalid quorum value provided.",
        ),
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
        (format!("{unwrap} aes --data ''"), INVALID),
        (format!("{unwrap} aes --data AAAAAAAAAAA="), INVALID),
        (format!("{unwrap} aes --data '*'"), "Invalid Base64 data"),
        (format!("{unwrap} aes --data {wrapped}"), INVALID),
        (format!("{unwrap} ec-private --data {wrapped}"), INVALID),
        (
            format!("{unwrap} rsa-private --data {}", &wrapped[32..]),
            INVALID,
        ),
        (sign("statements"), INVALID),
        (sign("card-data"), INVALID),
        (sign("payments-public"), ATTRIBUTES),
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
        (wrap("card-data", "transport"), ATTRIBUTES),
        (wrap("statements", "card-data"), ATTRIBUTES),
        (wrap("statements-public", "transport"), INVALID),
        (
            wrap("statements", "statements-public").replace("aes-zero-pad", "rsa-pkcs"),
            INVALID,
        ),
        (
            wrap("statements", "transport").replace("aes-zero-pad", "aes-gcm --tag-length-bits 8"),
            INVALID,
        ),
    ] {
        assert_eq!(shell.error(&line), words, "{line}");
    }
    assert!(
        shell
            .run(&format!("{pair} ec {labels} --curve p256"))
            .starts_with("error: invalid value 'p256' for '--curve <CURVE>'\n  [possible")
    );
    let alone = shell.run(&format!("{AES} a --manage-key-quorum-value 2"));
    assert!(alone.starts_with(
        "error: the following required arguments were not provided:\n  --use-key-quorum-value <USE_KEY_QUORUM_VALUE>\n"
    ));
    shell.data(&format!("{unwrap} rsa-private --data {wrapped}"));
}

/// The column `Set` of `docs/reference/cloudhsm-cli-keys.md` 9, for both values on both kinds of devices.
#[test]
fn each_attribute_is_changed_by_whom_the_table_says() {
    let text = include_str!("../../../docs/reference/cloudhsm-cli-keys.md");
    let rows = text
        .split_once("| Attribute | Default | Set |")
        .unwrap()
        .1
        .lines()
        .skip(2)
        .take_while(|row| !row.is_empty());
    let rows: Vec<Vec<_>> = rows
        .map(|row| {
            row.split('|')
                .map(|cell| cell.trim().trim_matches('`'))
                .collect()
        })
        .collect();
    for preset in [Preset::Keys, Preset::ActiveCluster] {
        let (mut start, mut flags) = (Shell::cli(preset, "alice"), 0);
        let made = start.data(&format!("{AES} k"));
        for (name, who) in rows.iter().map(|row| (row[1], row[3])) {
            let Some(now) = made["key"]["attributes"][name].as_bool() else {
                continue;
            };
            let (mut shell, other) = (start.clone(), (!now).to_string());
            let is_newer = preset == Preset::ActiveCluster;
            flags += 1;
            if who == "yes" || who == "to false" || who.contains("hsm2m") && is_newer {
                shell.data(&set("k", name, &other));
                assert_eq!(shell.shown("k")["attributes"][name], !now, "{name}");
                let goes_back = !who.starts_with("to false") && name != "wrap-with-trusted";
                assert_eq!(
                    shell.json(&set("k", name, &now.to_string()))["error_code"] == 0,
                    goes_back,
                    "{name}"
                );
            } else if name == "trusted" {
                assert_eq!(shell.error(&set("k", name, &other)), DENIED);
            } else {
                let words = format!(
                    "Attribute {name} cannot be set to the value {other} by the user for this operation"
                );
                assert_eq!(shell.error(&set("k", name, &other)), words);
            }
        }
        assert_eq!(flags, 18);
        start.data(&set("k", "destroyable", "false"));
        assert_eq!(start.error("key delete --filter attr.label=k"), ATTRIBUTES);
        start.data(&set("k", "modifiable", "false"));
        start.error(&set("k", "destroyable", "true"));
    }
}

#[test]
fn a_share_is_for_use_and_ends_with_its_user() {
    let mut shell = Shell::cli(Preset::Keys, "bob");
    shell.data(&sign("statements").replace("ecdsa", "rsa-pkcs"));
    shell.data(&wrap("webhook", "transport"));
    for line in [
        "key delete --filter attr.label=statements",
        &share("statements", "carol"),
        &set("statements", "sign", "false"),
        &wrap("statements", "transport"),
    ] {
        assert_eq!(shell.error(line), DENIED, "{line}");
    }
    shell.become_("admin");
    assert_eq!(
        shell.error("user delete --username bob --role crypto-user"),
        "User owns keys and cannot be deleted"
    );
    assert_eq!(shell.error(&format!("{AES} a")), DENIED);
    (1..=7).for_each(|number| {
        _ = shell.data(&format!(
            "user create --username u{number} --role crypto-user --password password1"
        ))
    });
    shell.become_("alice");
    (1..=6).for_each(|number| _ = shell.data(&share("transport", &format!("u{number}"))));
    assert_eq!(shell.error(&share("transport", "u7")), INVALID);
    shell.become_("admin");
    shell.data("user delete --username u1 --role crypto-user");
    shell.data("user create --username u1 --role crypto-user --password password1");
    shell.become_("u1");
    assert_eq!(count(&mut shell, "--filter attr.label=transport"), 0);
}

#[test]
fn a_session_key_lives_on_one_hsm_until_its_login_ends() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "alice");
    ["short", "kept"]
        .into_iter()
        .for_each(|label| _ = shell.data(&format!("{AES} {label} --session")));
    assert_eq!(
        shell.keys().iter().map(Vec::len).collect::<Vec<_>>(),
        [2, 0]
    );
    shell.beside(&[&format!(
        "CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1 {CLI} key list | jq .data.total_key_count > n"
    )]);
    assert_eq!(shell.file("n"), b"0\n");
    shell.data(&set("kept", "token", "true"));
    shell.become_("alice");
    assert!(
        shell
            .keys()
            .iter()
            .all(|keys| keys.len() == 1 && keys[0].label == "kept")
    );
}

#[test]
fn a_key_needs_two_hsms_and_the_service_copies_it() {
    let mut shell = Shell::cli(Preset::Keys, "carol");
    shell.fault(HSMS[1], "fails syncKey 1 max-keys");
    assert!(
        shell.error(&format!("{AES} lost")).starts_with(UNAVAILABLE),
        "a key that stays alone is deleted again"
    );
    shell.run("quit");
    shell.ok(&format!("{CONFIGURE} --disable-key-availability-check"));
    shell.start_cli("carol");
    shell.fault(
        HSMS[1],
        "fails syncKey 2 max-keys; fails deleteKey 1 max-keys",
    );
    let pair = "key generate-asymmetric-pair ec --curve secp384r1 --public-label p --private-label alone --private-attributes sign=true";
    assert_eq!(
        shell.data(pair)["private_key"]["key-info"]["cluster-coverage"],
        "inconsistent"
    );
    shell.data(&sign("alone"));
    assert_eq!(
        shell.json("key delete --filter attr.label=backup-2022")["error_code"],
        1
    );
    shell.run("quit");
    shell.ok(&format!("{CONFIGURE} --enable-key-availability-check"));
    shell.start_cli("carol");
    assert!(shell.error(&sign("alone")).starts_with(UNAVAILABLE));
    shell.0.apply(Input::WaitUntil(
        shell.0.lab.world().clock.plus_micros(20 * 60_000_000),
    ));
    shell.data(&sign("alone"));
    assert_eq!(
        shell.shown("backup-2022")["key-info"]["cluster-coverage"],
        "inconsistent",
        "it is not brought back"
    );
    shell.0.apply(Input::Fault {
        address: HSMS[0].to_owned(),
        change: NodeChange::Remove,
    });
    assert!(shell.error("key list").starts_with(UNAVAILABLE));
    shell.data(&format!("{AES} short --session"));
}

#[test]
fn a_share_or_an_attribute_that_reaches_one_hsm_is_inconsistent_until_it_is_given_again() {
    let mut shell = Shell::cli(Preset::Keys, "alice");
    shell.fault(
        HSMS[1],
        "fails shareKey 1 max-keys; fails setAttribute 1 max-keys",
    );
    for expected in [
        ("inconsistent".into(), "inconsistent".into()),
        (Value::from("full"), Value::from(false)),
    ] {
        shell.json(&share("card-data", "bob"));
        shell.json(&set("card-data", "decrypt", "false"));
        let mut key = shell.shown("card-data");
        assert_eq!(
            (
                key["key-info"]["shared-users"][0]["key-coverage"].take(),
                key["attributes"]["decrypt"].take()
            ),
            expected
        );
        assert_eq!(
            view::keys(shell.0.lab.world(), "card", 9).0[0].is_odd,
            expected.0 == "inconsistent"
        );
    }
}

#[test]
fn the_last_hsm_may_go_and_the_page_may_reload_at_every_wait() {
    let lines = [
        "key generate-asymmetric-pair rsa --modulus-size-bits 2048 --public-exponent 65537 --public-label a --private-label b".to_owned(),
        wrap("statements", "transport").replace("aes-zero-pad", "aes-gcm --tag-length-bits 128 --path out"),
        sign("statements").replace("ecdsa", "rsa-pkcs"),
        "key generate-file --encoding pem --path out --filter attr.label=statements-public".to_owned(),
    ];
    let start = Shell::cli(Preset::Keys, "alice");
    for line in lines {
        let whole = start.clone().run(&line);
        for removes in [false, true] {
            let (mut lab, mut printed, mut input) = (
                start.0.lab.clone(),
                String::new(),
                Some(Input::Line(line.clone())),
            );
            let mut waits = 0;
            while let Some(next) = input.take() {
                lab = if waits < 3 {
                    load(&lab.save()).unwrap()
                } else {
                    lab
                };
                lab.run_jobs_with(None);
                for effect in lab.apply(hsm_dojo::clock::LabTime::default(), FIRST_TERMINAL, next) {
                    match effect {
                        hsm_dojo::lab::Effect::Print(text) => printed += &text.plain(),
                        hsm_dojo::lab::Effect::RunJob(job) => {
                            input = Some(Input::Job(job.clone(), crate::support::run_job(&job)))
                        }
                        _ => {}
                    }
                }
                waits += 1;
                for address in HSMS.iter().filter(|_| removes && waits == 1) {
                    lab.apply(
                        hsm_dojo::clock::LabTime::default(),
                        FIRST_TERMINAL,
                        Input::Fault {
                            address: (*address).to_owned(),
                            change: NodeChange::Remove,
                        },
                    );
                }
            }
            let expected = if removes {
                "{\n  \"error_code\": 1,\n  \"data\": \"HSM is disconnected\"\n}\n"
            } else {
                &whole
            };
            assert_eq!((printed.as_str(), waits > 1), (expected, true), "{line}");
        }
    }
}

#[test]
fn a_command_may_have_several_lines() {
    let mut shell = Shell::cli(Preset::Keys, "alice");
    shell
        .0
        .play(&["key list \\", "    --filter attr.class=public-key \\"]);
    shell.0 = Terminal::of(load(&shell.0.lab.save()).unwrap());
    assert_eq!(shell.data("    attr.key-type=rsa")["total_key_count"], 1);
    assert_eq!(
        shell.run("login --password secret \\"),
        "error: Invalid quoting\n"
    );
}

#[test]
fn fips_mode_refuses_a_weak_hash_function_unless_it_is_told() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "alice");
    let made = shell.data("key generate-asymmetric-pair ec --curve secp384r1 --public-label p --private-label k --private-attributes sign=true");
    let attributes = &made["private_key"]["attributes"];
    assert!(
        attributes["ec-point"]
            .as_str()
            .unwrap()
            .starts_with("0x046104")
            && attributes["key-length-bytes"] == 185
    );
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
fn the_session_of_the_manual_works_as_it_is_written() {
    let (_, session) = include_str!("../../../docs/keys.md")
        .split_once("## A signing key for payments")
        .unwrap();
    let blocks = session
        .split("\n\n")
        .filter(|block| block.starts_with("    "));
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    let mut last = Value::Null;
    for block in blocks {
        let for_each = [
            block.replace("alice", "carol"),
            block.replace("alice", "bob"),
            block.replace("logout", ""),
        ];
        let typed = if block.contains("service registration") {
            for_each.join("\n")
        } else {
            block.to_owned()
        };
        for line in typed.lines().map(str::trim).filter(|line| !line.is_empty()) {
            match line.strip_prefix("$ ") {
                Some(line) => shell.beside(&[line]),
                None if line.starts_with(CLI) => _ = shell.run(line),
                None => {
                    last = shell.data(
                        &line.replace("SIGNATURE", last["signature"].as_str().unwrap_or_default()),
                    )
                }
            }
        }
    }
    assert_eq!(last["total_key_count"], 1);
    assert_eq!(last["matched_keys"][0]["attributes"]["label"], "payouts-2");
}

/// What the officer of a payment company does, with each mistake on the way.
#[test]
fn users_keys_shares_quorum_and_rotation() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "admin");
    shell.data("user create --username billing --role crypto-user --password password1");
    for user in ["billing", "carol", "bob", "alice"] {
        shell.become_(user);
        shell.register(user);
    }
    let pair = |label: &str| {
        format!(
            "key generate-asymmetric-pair ec --curve secp384r1 --public-label {label}.pub --private-label {label} \
             --private-attributes sign=true --share-crypto-users bob carol --manage-private-key-quorum-value 3 \
             --use-private-key-quorum-value 2"
        )
    };
    ["2026", "2027"]
        .into_iter()
        .for_each(|label| _ = shell.data(&pair(label)));
    let token = |shell: &mut Shell, service: &str, label: &str, users: &[&str]| {
        shell.data(&format!(
            "quorum token-sign generate --service key-{service} --token {label} --filter attr.label={label}"
        ));
        shell.approve(label, users);
    };
    let (approved, bad_pair) = (
        sign("2026") + " --approval 2026",
        "Invalid username-signature pair for quorum authorization",
    );
    assert_eq!(shell.error(&sign("2026")), "Quorum Failed");
    for (service, users, words) in [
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
        token(&mut shell, service, "2026", users);
        assert_eq!(shell.error(&approved), words, "{users:?}");
    }
    assert_eq!(
        shell.error(&share("2026", "billing")),
        "Quorum Failed",
        "that approval counts only with its file"
    );
    token(&mut shell, "usage", "2027", &["bob", "carol"]);
    assert_eq!(
        shell.error(&(sign("2026") + " --approval 2027")),
        "Quorum Failed"
    );
    token(&mut shell, "usage", "2026", &["bob", "carol"]);
    shell.data(&approved);
    assert_eq!(shell.error(&approved), bad_pair);
    token(&mut shell, "management", "2027", &["alice", "bob", "carol"]);
    shell.data(&(share("2027", "billing") + " --approval 2027"));
    // The old key is put away under a key that needs approvals itself, and comes back once.
    shell.data(&format!("{AES} archive --attributes wrap=true unwrap=true --share-crypto-users bob --manage-key-quorum-value 2 --use-key-quorum-value 2"));
    token(&mut shell, "management", "2026", &["alice", "bob", "carol"]);
    let put_away = wrap("2026", "archive") + " --path old --payload-approval 2026";
    assert_eq!(shell.error(&put_away), "Quorum Failed");
    token(&mut shell, "management", "archive", &["alice", "bob"]);
    shell.data(&(put_away + " --wrapping-approval archive"));
    let check = shell.shown("2026")["attributes"]["check-value"].take();
    shell.data("key delete --filter attr.label=2026");
    token(&mut shell, "management", "archive", &["alice", "bob"]);
    let back = "key unwrap aes-zero-pad --filter attr.label=archive --data-path old --key-type-class ec-private --label back --approval archive";
    assert_eq!(shell.data(back)["key"]["attributes"]["check-value"], check);
    assert_eq!(shell.error(back), bad_pair);
    let log = shell.0.lab.world().cluster.nodes()[0].hsm().audit_log();
    let done = |opcode| {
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
    assert_eq!(opcodes.map(done), [2, 1, 1, 1, 1, 1]);
    let first = log
        .iter()
        .find(|event| event.opcode == Opcode::GenerateKeyPair)
        .unwrap();
    let details = "Log type\t\t: MGMT_KEY_DETAILS_LOG (1)\nPriv/Secret Key Handle\t: 7\nPublic Key Handle\t: 6\n";
    assert!(
        hsm_dojo::hsm_text::RawRecord(first)
            .to_string()
            .ends_with(details)
    );
}

#[test]
fn the_kms_keeps_the_password_of_its_user_to_itself() {
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    let create = "aws kms create-custom-key-store --custom-key-store-name s --cloud-hsm-cluster-id {cluster} \
        --key-store-password password1 --trust-anchor-certificate file:///opt/cloudhsm/etc/customerCA.crt";
    assert!(
        shell
            .refused(&create.replace("file://", ""))
            .starts_with("IncorrectTrustAnchorException")
    );
    shell.ok(create);
    assert!(
        shell
            .refused(&create.replace("name s", "name t"))
            .starts_with("CloudHsmClusterInUseException")
    );
    let call =
        |name: &str| format!("aws kms {name}-custom-key-store --custom-key-store-id {{store}}");
    let connect = |shell: &mut Shell| {
        // Disconnecting fails if the key store is already disconnected.
        assert_eq!(
            shell.ok(&format!(
                "{} 2>/dev/null; {}",
                call("disconnect"),
                call("connect")
            )),
            ""
        );
        shell.ok("aws kms describe-custom-key-stores --output text --query 'CustomKeyStores[].[ConnectionState,ConnectionErrorCode]'")
    };
    assert_eq!(connect(&mut shell), "FAILED\tUSER_NOT_FOUND\n");
    assert!(
        shell
            .refused(&call("connect"))
            .starts_with("CustomKeyStoreInvalidStateException")
    );
    shell.ok("export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345");
    let user = |command: &str| {
        format!("{CLI} user {command} --username kmsuser --role crypto-user --password password1")
    };
    shell.data(&user("create"));
    let as_kmsuser =
        format!("CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=kmsuser:password1 {CLI} key list -v");
    shell.data(&as_kmsuser);
    assert_eq!(connect(&mut shell), "CONNECTED\tNone\n");
    assert_eq!(
        shell.error(&as_kmsuser),
        "Incorrect authentication credentials."
    );
    assert_eq!(
        shell.error(&user("change-password")),
        "User is currently logged in"
    );
    let key = "aws kms create-key --origin AWS_CLOUDHSM --custom-key-store-id {store} --output text --query KeyMetadata.Arn";
    let arn = shell.ok(key);
    assert_eq!(
        connect(&mut shell),
        "CONNECTED\tNone\n",
        "it knows the password that it chose"
    );
    shell.ok(&call("disconnect"));
    shell.data(&user("change-password"));
    let made = &shell.data(&as_kmsuser)["matched_keys"][0];
    assert_eq!(
        (
            &made["attributes"]["label"],
            &made["key-info"]["cluster-coverage"]
        ),
        (&arn.trim().into(), &"full".into())
    );
    let uses = [
        "encrypt",
        "decrypt",
        "wrap",
        "unwrap",
        "sign",
        "verify",
        "extractable",
    ];
    assert_eq!(
        uses.map(|name| made["attributes"][name] == true),
        [true, true, true, true, false, false, false]
    );
    assert_eq!(connect(&mut shell), "FAILED\tINVALID_CREDENTIALS\n");
    shell.ok(&format!(
        "{}; {} --key-store-password password1",
        call("disconnect"),
        call("update")
    ));
    assert!(
        shell
            .refused(&call("delete"))
            .starts_with("CustomKeyStoreHasCMKsException")
    );
    assert_eq!(connect(&mut shell), "CONNECTED\tNone\n");
    shell.ok(&format!(
        "aws cloudhsmv2 delete-hsm --cluster-id {{cluster}} --eni-ip {}",
        HSMS[1]
    ));
    assert!(
        shell.refused(key).ends_with(
            "CloudHSM cluster must contain active HSMs in at least two Availability Zones"
        )
    );
}

/// Gives each HSM of a world of the preset `keys` copies of its first key, up to so many keys.
pub fn fill(world: &mut hsm_dojo::host::World, count: u32) {
    let first = Rc::clone(&world.cluster.nodes()[0].hsm().keys()[0]);
    for handle in 16..6 + count {
        let key = Rc::new(Key {
            handle,
            label: format!("key-{handle}"),
            ..Key::clone(&first)
        });
        world
            .cluster
            .devices_mut()
            .for_each(|hsm| assert!(hsm.put_key(&key)));
    }
}

/// Returns a lab of the preset `keys` with so many keys.
fn lab_with(count: u32) -> Lab {
    let lab = Terminal::sandbox(Preset::Keys).lab;
    let (mut saved, mut world) = (
        serde_json::from_str::<Value>(&lab.save()).unwrap(),
        lab.world().clone(),
    );
    fill(&mut world, count);
    saved["state"]["world"] = serde_json::to_value(world).unwrap();
    load(&saved.to_string()).unwrap()
}

#[test]
fn the_largest_number_of_keys_is_listed_and_a_save_costs_one_page() {
    let mut shell = Shell(Terminal::of(lab_with(3_299)));
    shell.start_cli("alice");
    let (mut writer, mut stored) = (ChunkWriter::default(), BTreeMap::new());
    let mut save = |lab: &Lab| {
        let parts = lab.save_parts(&mut writer);
        let new: Vec<_> = parts
            .chunks
            .iter()
            .filter(|key| !stored.contains_key(*key))
            .cloned()
            .collect();
        stored.extend(
            new.iter()
                .map(|key| (key.clone(), writer.text(key).unwrap())),
        );
        let read = SavedLab::read_parts(
            &parts.head,
            &mut ChunkReader::new(|key| stored.get(key).cloned()),
        )
        .unwrap();
        assert!(read.save() == lab.save());
        parts.head.len() + new.iter().map(|key| stored[key].len()).sum::<usize>()
    };
    let all = save(&shell.0.lab);
    assert_eq!(
        shell.error(
            "key generate-asymmetric-pair ec --curve secp256r1 --public-label a --private-label b"
        ),
        "Maximum number of keys reached"
    );
    shell.data(&format!("{AES} last"));
    assert_eq!(
        shell.error(&format!("{AES} more")),
        "Maximum number of keys reached"
    );
    shell.data(&set("key-1000", "sign", "false"));
    let changed = save(&shell.0.lab);
    assert!(changed * 10 < all && all < 1_000_000, "{changed} of {all}");
    assert_eq!(
        (
            count(&mut shell, ""),
            count(&mut shell, "--filter attr.sign=false attr.key-type=aes")
        ),
        (3_297.into(), 1.into())
    );
    let (rows, total) = view::keys(shell.0.lab.world(), "", 50);
    assert_eq!(
        (
            rows.len(),
            total,
            view::keys(shell.0.lab.world(), "KEY-100", 50).1
        ),
        (50, 3_300, 11)
    );
}

#[test]
fn scripts_share_many_keys_through_a_state_file() {
    crate::support::real_programs::need("jq");
    let native = Native::installed("--preset keys");
    let kmu = "key_mgmt_util singlecmd loginHSM -u CU -s alice -p";
    assert!(
        native
            .ok(&format!("{kmu} password1 findKey -l card-data"))
            .contains("\nCommand: findKey -l card-data\n\nTotal number of keys present 1\n")
    );
    assert_eq!(
        native.bash(&format!("{kmu} wrong-1 findKey")).status,
        Some(1)
    );
    native.ok("{ echo loginHSM -u CU -s alice -p password1; for n in $(seq 300); do echo genSymKey -t 31 -s 32 -l k$n; done; } | key_mgmt_util");
    let size = || std::fs::metadata(native.path("w.json")).unwrap().len();
    let as_alice = "export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1; cloudhsm-cli";
    let before = size();
    native.ok(&format!("{as_alice} {}", share("k150", "bob")));
    assert!(
        size() - before < before / 4,
        "a save appends a page of keys: {before}, then {}",
        size()
    );
    assert_eq!(
        native.ok(&format!("{as_alice} key list | jq .data.total_key_count")),
        "307\n"
    );
    native.ok("hsm-dojo check w.json 'key label=k150,shared=bob' 'not key label=k151,shared=bob'");
    assert_eq!(
        native
            .bash("hsm-dojo check w.json 'not key colour=red'")
            .status,
        Some(2)
    );
}

#[test]
fn the_tab_and_the_picture_tell_who_has_a_key_and_where() {
    let mut shell = Shell::kmu("alice");
    shell.fault(HSMS[1], "unreachable");
    shell.run("genSymKey -t 31 -s 16 -l half");
    let (rows, _) = view::keys(shell.0.lab.world(), "", 99);
    let told = |label: &str| {
        let row = rows.iter().find(|row| row.key.label == label).unwrap();
        format!(
            "{}; {}; {}; {}; {}; {}",
            row.handle,
            row.kind,
            row.uses.join(" "),
            row.leaves,
            row.place,
            row.is_odd
        )
    };
    assert_eq!(
        told("payments"),
        "11 (0xb); secp256r1, private; sign; not extractable; on both HSMs; false"
    );
    assert_eq!(
        told("statements-public"),
        "8 (0x8); RSA 2048, public; verify wrap; ; on both HSMs; false"
    );
    assert_eq!(
        told("half"),
        "16 (0x10); AES 128; encrypt decrypt wrap unwrap; extractable; on 10.0.1.10 only; true"
    );
    for wide in [false, true] {
        let cards = view::picture(&shell.0.lab, wide).cards;
        let lines: Vec<_> = cards
            .iter()
            .flat_map(|card| &card.labels)
            .filter(|label| label.text.contains("key"))
            .map(|label| &*label.text)
            .collect();
        assert_eq!(
            lines,
            [
                "11 keys, 6 extractable",
                "key sent",
                "10/11 keys, 5 extractable"
            ]
        );
    }
}

#[test]
fn a_key_that_is_deleted_while_an_hsm_is_made_does_not_come_with_it() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "alice");
    ["gone", "kept"]
        .into_iter()
        .for_each(|label| _ = shell.data(&format!("{AES} {label}")));
    shell.beside(&[
        "aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2c",
    ]);
    shell.data("key delete --filter attr.label=gone");
    shell.beside(&["sleep 3000"]);
    let labels: Vec<Vec<_>> = shell
        .keys()
        .into_iter()
        .map(|keys| keys.into_iter().map(|key| key.label).collect())
        .collect();
    assert_eq!(labels, [["kept"]; 3]);
}

#[test]
fn a_key_that_has_not_become_available_goes_even_if_it_is_not_destroyable() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "alice");
    shell.fault(HSMS[1], "fails syncKey 1 invalid-input");
    assert!(
        shell
            .error(&format!("{AES} k --attributes destroyable=false"))
            .contains("at least 2 HSMs")
    );
}

#[test]
fn a_list_of_no_items_has_no_next_page() {
    let page = Shell::cli(Preset::Keys, "alice").data("key list --max-items 0");
    assert!(
        page["returned_key_count"] == 0 && page.get("next_token").is_none(),
        "{page}"
    );
}

#[test]
fn a_continued_line_with_a_password_is_not_saved() {
    let mut shell = Shell::cli(Preset::Keys, "alice");
    shell.0.play(&[
        "key list \\",
        "login --username alice --role crypto-user --password hunter22 \\",
    ]);
    assert!(!shell.0.lab.save().contains("hunter22"));
}

#[test]
fn a_session_key_does_not_exist_for_another_session() {
    let mut shell = Shell::kmu("alice");
    shell.run("genSymKey -t 31 -s 16 -l brief -sess");
    let before = shell.keys();
    assert!(before[0].iter().any(|key| key.handle == 16));
    let other = format!("{KMU} singlecmd loginHSM -u CU -s alice -p password1");
    shell.beside(&[&format!(
        "{other} deleteKey -k 16 || {other} getKeyInfo -k 6 -p 1 || echo refused > both"
    )]);
    assert!(
        before == shell.keys()
            && shell
                .0
                .lab
                .world()
                .instance
                .bytes("/home/ec2-user/both")
                .is_some()
    );
}

#[test]
fn a_blob_with_a_wrong_padding_becomes_no_key() {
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
fn devices_that_were_saved_without_a_kind_get_that_of_their_cluster() {
    let saved = Shell::new(Preset::ActiveCluster, Flavour::Linux)
        .0
        .lab
        .save();
    let earlier = saved.replace(",\"kind\":\"hsm2m\"", "");
    assert_ne!(earlier, saved);
    let mut shell = Shell(Terminal::of(load(&earlier).unwrap()));
    shell.start_cli("admin");
    shell.data("cluster mtls list-trust-anchors");
}

#[test]
fn the_kms_logs_in_on_an_hsm_that_joins() {
    let mut shell = Shell(Terminal::before("key-store", "key"));
    shell.ok("aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2c; sleep 900");
    let nodes = shell.0.lab.world().cluster.nodes().iter();
    let names: Vec<_> = nodes
        .map(|node| node.hsm().logged_in_elsewhere().map(User::name))
        .collect();
    assert_eq!(names, [Some("kmsuser"); 3]);
}

#[test]
fn a_share_that_one_hsm_refuses_is_an_error_and_can_be_completed() {
    let mut shell = Shell::cli(Preset::Keys, "alice");
    let has_share = |keys: &Vec<Key>| {
        keys.iter()
            .any(|key| key.label == "card-data" && key.is_shared_with("bob"))
    };
    for (line, begins) in [
        (share("card-data", "bob"), true),
        (share("card-data", "bob").replace("share", "unshare"), false),
    ] {
        shell.fault(HSMS[1], "fails shareKey 1 invalid-input");
        assert_eq!(shell.json(&line)["data"], INVALID);
        assert_eq!(
            shell.keys().iter().map(has_share).collect::<Vec<_>>(),
            [begins, !begins]
        );
        shell.data(&line);
        assert_eq!(
            shell.keys().iter().map(has_share).collect::<Vec<_>>(),
            [begins; 2]
        );
    }
}
