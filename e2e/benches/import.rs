//! Measures the time and peak memory of `hsm-dojo init --from` and `review --from` for a cluster at
//! AWS's limits, and at a tenth of them. See `docs/benchmarks.md`.
//!
//! The target is linear growth: ten times the cluster should cost at most ten times as much.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "this benchmark runs processes, times them, and prints a report"
)]

#[path = "support/cost.rs"]
mod cost;

use std::{
    env, fs,
    path::{Path, PathBuf},
    process::Command,
};

use dojo_test_support::{executable, root};
use serde_json::{Value, json};

use self::cost::Cost;

/// The numbers of HSMs, users, and keys.
const SIZES: [(usize, usize, usize); 2] = [(3, 102, 1_667), (28, 1_024, 16_666)];
const MAX_RATIO: f64 = 10.0;
const RUNS: usize = 5;
const LINES: [&str; 2] = [
    "init copy.json --from files --force",
    "review --from files --markdown",
];

/// The attributes that the two halves of a key pair have in common.
const PAIR_ATTRIBUTES: [&str; 3] = ["check-value", "ec-point", "modulus"];

fn main() {
    let args: Vec<String> = env::args().collect();
    if let Some((directory, line)) = cost::request(&args) {
        return cost::report(|| run(directory, line));
    }
    // Only `cargo bench` passes `--bench`. Skip the slow run under `cargo test --all-targets`.
    if !args.iter().any(|arg| arg == "--bench") {
        return;
    }

    println!("HSMs  users   keys {:>9} {:>20}", "files", "cost");
    let [small, large] = SIZES.map(|(hsms, users, keys)| {
        let directory = tempfile::tempdir().unwrap();
        let files = directory.path().join("files");
        write_cluster(&files, hsms, users, keys);
        let sizes = fs::read_dir(files).unwrap();
        let bytes: u64 = sizes.map(|it| it.unwrap().metadata().unwrap().len()).sum();
        let megabytes = bytes as f64 / 1e6;
        let costs = LINES.map(|line| {
            let cost = Cost::median((0..RUNS).map(|_| Cost::measure(directory.path(), line)));
            println!("{hsms:>4} {users:>6} {keys:>6} {megabytes:6.1} MB {cost}  {line}");
            cost
        });

        let status = run(directory.path(), "status copy.json");
        let counts = format!("users: {users}  keys: {keys}\n");
        assert_eq!(status.matches(&counts).count(), hsms, "{status}");
        let csv = run(directory.path(), "review --from files --csv");
        assert_eq!(csv.lines().count(), keys + 1);
        costs
    });
    for (line, (small, large)) in LINES.iter().zip(small.iter().zip(&large)) {
        for (name, ratio) in [
            ("time", large.millis / small.millis),
            ("memory", large.megabytes / small.megabytes),
        ] {
            let verdict = if ratio <= MAX_RATIO { "" } else { "  MISSED" };
            println!("{line}: {name} ratio {ratio:.1}{verdict}");
        }
    }
}

/// Runs `hsm-dojo` in `directory`, and returns its stdout.
fn run(directory: &Path, line: &str) -> String {
    let output = Command::new(executable())
        .args(line.split_whitespace())
        .env_clear()
        .current_dir(directory)
        .output()
        .unwrap();
    let stderr = String::from_utf8_lossy(&output.stderr);
    // The sample has a problem that must be fixed.
    let expected = i32::from(line.starts_with("review"));
    assert_eq!(output.status.code(), Some(expected), "{line}: {stderr}");
    String::from_utf8(output.stdout).unwrap()
}

fn sample_directory() -> PathBuf {
    root().join("examples/own-cluster/files")
}

fn sample(name: &str) -> Value {
    serde_json::from_slice(&fs::read(sample_directory().join(name)).unwrap()).unwrap()
}

fn write(directory: &Path, name: &str, value: &Value) {
    fs::write(directory.join(name), format!("{value:#}\n")).unwrap();
}

/// Writes the sample cluster's files to `directory`, enlarged to the given size.
fn write_cluster(directory: &Path, hsms: usize, users: usize, keys: usize) {
    fs::create_dir(directory).unwrap();
    for entry in fs::read_dir(sample_directory()).unwrap() {
        let entry = entry.unwrap();
        if !entry.file_name().to_string_lossy().starts_with("keys") {
            fs::copy(entry.path(), directory.join(entry.file_name())).unwrap();
        }
    }
    write_hsms(directory, hsms);
    let owners = write_users(directory, users);
    write_keys(directory, &owners, keys);
}

fn write_hsms(directory: &Path, count: usize) {
    let mut output = sample("clusters.json");
    let hsms = output["Clusters"][0]["Hsms"].as_array_mut().unwrap();
    for number in hsms.len()..count {
        let mut hsm = hsms[number % 2].clone();
        let (network, _) = hsm["EniIp"].as_str().unwrap().rsplit_once('.').unwrap();
        hsm["EniIp"] = json!(format!("{network}.{}", 100 + number));
        hsm["EniId"] = json!(format!("eni-{number:017x}"));
        // An HSM ID can't contain 0 or 1.
        let letters = format!("{number:011b}").replace('0', "a").replace('1', "b");
        hsm["HsmId"] = json!(format!("hsm-{letters}"));
        hsms.push(hsm);
    }
    write(directory, "clusters.json", &output);

    let mut info = sample("hsm-info.json");
    let row = |number| json!({ "serial-number": format!("5.3G1953-ICM{number:06}") });
    info["data"]["hsms"] = (0..count).map(row).collect();
    write(directory, "hsm-info.json", &info);
}

/// Adds crypto users until there are `count` users, and returns every crypto user's name.
fn write_users(directory: &Path, count: usize) -> Vec<String> {
    let is_crypto_user = |user: &&Value| user["role"] == "crypto-user";
    let mut output = sample("users.json");
    let users = output["data"]["users"].as_array_mut().unwrap();
    let mut user = users.iter().find(is_crypto_user).unwrap().clone();
    for number in users.len()..count {
        user["username"] = json!(format!("app_{number}"));
        users.push(user.clone());
    }
    let owners = users.iter().filter(is_crypto_user);
    let names = owners.map(|user| user["username"].as_str().unwrap().to_owned());
    let names = names.collect();
    write(directory, "users.json", &output);
    names
}

/// Repeats the sample's AES key, EC key pair, and RSA key pair, giving each set to the next owner.
fn write_keys(directory: &Path, owners: &[String], count: usize) {
    let keys_in = |name| {
        sample(name)["data"]["matched_keys"]
            .as_array()
            .unwrap()
            .clone()
    };
    let mut templates = keys_in("keys-billing.json");
    templates.retain(|key| key["attributes"]["class"] == "secret-key");
    let invoices = keys_in("keys-invoices.json").into_iter();
    templates.extend(invoices.filter(|key| key["attributes"]["class"] != "secret-key"));

    let mut all = Vec::new();
    let mut lists = vec![Vec::new(); owners.len()];
    for (number, template) in templates.iter().cycle().take(count).enumerate() {
        let set = number / templates.len();
        let owner = set % owners.len();
        let reference = format!("0x{:016x}", number + 6);
        let label = format!("key-{number}");
        all.push(json!({ "key-reference": reference, "attributes": { "label": label } }));

        let mut key = template.clone();
        key["key-reference"] = json!(reference);
        key["attributes"]["label"] = json!(label);
        key["key-info"]["key-owners"][0]["username"] = json!(owners[owner]);
        key["key-info"]["shared-users"] = json!([]);
        for name in PAIR_ATTRIBUTES {
            if let Some(Value::String(hex)) = key["attributes"].get_mut(name) {
                let end = hex.len() - 2;
                hex.replace_range(end - 4..end, &format!("{set:04x}"));
            }
        }
        lists[owner].push(key);
    }

    let list = |keys: &[Value]| {
        let count = keys.len();
        let data =
            json!({ "matched_keys": keys, "total_key_count": count, "returned_key_count": count });
        json!({ "error_code": 0, "data": data })
    };
    write(directory, "keys.json", &list(&all));
    for (owner, keys) in owners.iter().zip(&lists) {
        write(directory, &format!("keys-{owner}.json"), &list(keys));
    }
}
