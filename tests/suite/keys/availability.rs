//! Tests for key availability across HSMs: session keys, the availability check, synchronization,
//! and partial failures.

use dojo_base::{clock::LabTime, console::Effect};
use dojo_cluster::hsm::Key;
use dojo_lab::{FIRST_TERMINAL, Input};
use dojo_world::{NodeChange, Preset};
use serde_json::Value;

use crate::{
    keys::common::{GENERATE_AES, INVALID, set_attribute, share, sign, wrap},
    support::{
        aws_shell::Shell,
        key_tools::{CLI, CONFIGURE, HSM_ADDRESSES, KMU},
        load_lab, run_job,
    },
};

const UNAVAILABLE: &str =
    "Cannot perform the requested key operation as the key must be available on at least 2 HSMs.";

fn remove_hsm(address: &str) -> Input {
    Input::Fault {
        address: address.to_owned(),
        change: NodeChange::Remove,
    }
}

#[test]
fn session_key_exists_on_one_hsm_until_logout() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "alice");
    for label in ["short", "kept"] {
        shell.data(&format!("{GENERATE_AES} {label} --session"));
    }
    let key_counts: Vec<_> = shell.keys().iter().map(Vec::len).collect();
    assert_eq!(key_counts, [2, 0]);

    shell.run_in_second_terminal(&[&format!(
        "CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1 {CLI} key list \
         | jq .data.total_key_count > n"
    )]);
    assert_eq!(shell.read_file("n"), b"0\n");

    shell.data(&set_attribute("kept", "token", "true"));
    shell.switch_user("alice");
    for keys in shell.keys() {
        assert_eq!(keys.len(), 1);
        assert_eq!(keys[0].label, "kept");
    }
}

#[test]
fn key_is_unavailable_until_it_is_synchronized_to_a_second_hsm() {
    let mut shell = Shell::cli(Preset::Keys, "carol");
    shell.inject_faults(HSM_ADDRESSES[1], "fails syncKey 1 max-keys");
    assert!(
        shell
            .error(&format!("{GENERATE_AES} lost"))
            .starts_with(UNAVAILABLE),
        "a new key that reaches only one HSM should be rolled back"
    );

    shell.run("quit");
    shell.ok(&format!("{CONFIGURE} --disable-key-availability-check"));
    shell.start_cli("carol");
    shell.inject_faults(
        HSM_ADDRESSES[1],
        "fails syncKey 2 max-keys; fails deleteKey 1 max-keys",
    );
    let pair = "key generate-asymmetric-pair ec --curve secp384r1 --public-label p \
        --private-label alone --private-attributes sign=true";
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
        shell.describe_key("backup-2022")["key-info"]["cluster-coverage"],
        "inconsistent",
        "synchronization shouldn't restore a partially deleted key"
    );

    shell.0.apply(remove_hsm(HSM_ADDRESSES[0]));
    assert!(shell.error("key list").starts_with(UNAVAILABLE));
    shell.data(&format!("{GENERATE_AES} short --session"));
}

#[test]
fn partial_share_or_attribute_change_is_inconsistent_until_repeated() {
    let mut shell = Shell::cli(Preset::Keys, "alice");
    shell.inject_faults(
        HSM_ADDRESSES[1],
        "fails shareKey 1 max-keys; fails setAttribute 1 max-keys",
    );
    for (coverage, decrypt) in [
        ("inconsistent", Value::from("inconsistent")),
        ("full", Value::from(false)),
    ] {
        shell.json(&share("card-data", "bob"));
        shell.json(&set_attribute("card-data", "decrypt", "false"));
        let key = shell.describe_key("card-data");
        assert_eq!(key["key-info"]["shared-users"][0]["key-coverage"], coverage);
        assert_eq!(key["attributes"]["decrypt"], decrypt);

        let (rows, _) = dojo_view::keys(shell.0.lab.world().cluster.current(), "card", 9);
        assert_eq!(rows[0].is_out_of_sync, coverage == "inconsistent");
    }
}

/// Runs `line`, which must start a cryptographic job, and returns its output. Saves and reloads the
/// lab before submitting `line` and before each of the first two job results. If `removes_hsms` is
/// set, removes every HSM while the first job is pending.
fn run_with_reloads(shell: &Shell, line: &str, removes_hsms: bool) -> String {
    let mut lab = shell.0.lab.clone();
    let mut printed = String::new();
    let mut next_input = Some(Input::Line(line.to_owned()));
    let mut input_count = 0;
    while let Some(input) = next_input.take() {
        if input_count < 3 {
            lab = load_lab(&lab.save()).unwrap();
        }
        lab.run_jobs_with(None);
        for effect in lab.apply(LabTime::default(), FIRST_TERMINAL, input) {
            match effect {
                Effect::Print(text) => printed += &text.plain(),
                Effect::RunJob(job) => next_input = Some(Input::Job(job.clone(), run_job(&job))),
                _ => {}
            }
        }
        input_count += 1;

        if removes_hsms && input_count == 1 {
            for address in HSM_ADDRESSES {
                lab.apply(LabTime::default(), FIRST_TERMINAL, remove_hsm(address));
            }
        }
    }
    assert!(input_count > 1, "{line} didn't wait for a job");
    printed
}

#[test]
fn pending_job_survives_a_reload_and_fails_cleanly_without_hsms() {
    let lines = [
        "key generate-asymmetric-pair rsa --modulus-size-bits 2048 --public-exponent 65537 \
         --public-label a --private-label b"
            .to_owned(),
        wrap("statements", "transport")
            .replace("aes-zero-pad", "aes-gcm --tag-length-bits 128 --path out"),
        sign("statements").replace("ecdsa", "rsa-pkcs"),
        "key generate-file --encoding pem --path out --filter attr.label=statements-public"
            .to_owned(),
    ];
    let disconnected = "{\n  \"error_code\": 1,\n  \"data\": \"HSM is disconnected\"\n}\n";
    let start = Shell::cli(Preset::Keys, "alice");
    for line in lines {
        let uninterrupted = start.clone().run(&line);
        assert_eq!(
            run_with_reloads(&start, &line, false),
            uninterrupted,
            "{line}"
        );
        assert_eq!(
            run_with_reloads(&start, &line, true),
            disconnected,
            "{line}"
        );
    }
}

#[test]
fn new_hsm_does_not_get_a_key_deleted_during_its_creation() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "alice");
    for label in ["gone", "kept"] {
        shell.data(&format!("{GENERATE_AES} {label}"));
    }
    shell.run_in_second_terminal(&[
        "aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2c",
    ]);
    shell.data("key delete --filter attr.label=gone");
    shell.run_in_second_terminal(&["sleep 3000"]);

    let labels: Vec<Vec<_>> = shell
        .keys()
        .into_iter()
        .map(|keys| keys.into_iter().map(|key| key.label).collect())
        .collect();
    assert_eq!(labels, [["kept"]; 3]);
}

#[test]
fn failed_key_creation_is_rolled_back_even_if_not_destroyable() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "alice");
    shell.inject_faults(HSM_ADDRESSES[1], "fails syncKey 1 invalid-input");
    let error = shell.error(&format!("{GENERATE_AES} k --attributes destroyable=false"));
    assert!(error.contains("at least 2 HSMs"), "{error}");
}

#[test]
fn session_key_is_invisible_to_other_sessions() {
    let mut shell = Shell::kmu("alice");
    shell.run("genSymKey -t 31 -s 16 -l brief -sess");
    let before = shell.keys();
    assert!(before[0].iter().any(|key| key.handle == 16));

    let kmu = format!("{KMU} singlecmd loginHSM -u CU -s alice -p password1");
    shell.run_in_second_terminal(&[&format!(
        "{kmu} deleteKey -k 16 || {kmu} getKeyInfo -k 6 -p 1 || echo refused > both"
    )]);
    assert_eq!(shell.keys(), before);
    let instance = &shell.0.lab.world().instance;
    assert!(instance.read_file("/home/ec2-user/both").is_some());
}

#[test]
fn share_that_fails_on_one_hsm_can_be_retried() {
    let mut shell = Shell::cli(Preset::Keys, "alice");
    let has_share = |keys: &Vec<Key>| {
        keys.iter()
            .any(|key| key.label == "card-data" && key.is_shared_with("bob"))
    };
    for (line, is_shared) in [
        (share("card-data", "bob"), true),
        (share("card-data", "bob").replace("share", "unshare"), false),
    ] {
        shell.inject_faults(HSM_ADDRESSES[1], "fails shareKey 1 invalid-input");
        assert_eq!(shell.json(&line)["data"], INVALID);
        assert_eq!(
            shell.keys().iter().map(has_share).collect::<Vec<_>>(),
            [is_shared, !is_shared]
        );

        shell.data(&line);
        assert_eq!(
            shell.keys().iter().map(has_share).collect::<Vec<_>>(),
            [is_shared; 2]
        );
    }
}
