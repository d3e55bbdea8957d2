//! Measures the time and peak memory of one `hsm-dojo` command as the number of keys and backups in
//! its state file grows. See `docs/benchmarks.md` for the results.
//!
//! The target is that 50 backups add no more than 20% to the cost of a command that doesn't use
//! them.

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
    io::Write,
    path::{Path, PathBuf},
    process::{Command, Stdio},
    rc::Rc,
};

use dojo_cluster::hsm::{Class, Key};
use dojo_machine::Flavour;
use dojo_test_support::executable;
use dojo_world::Preset;
use serde_json::json;

use self::cost::Cost;

const KEY_COUNTS: [usize; 3] = [10, 1_000, 16_666];
const BACKUPS: usize = 50;
const MAX_RATIO: f64 = 1.2;
const COMMANDS: [&str; 3] = [
    "aws cloudhsmv2 describe-clusters",
    "cli user list",
    "cli key list",
];
const RUNS: usize = 61;

fn main() {
    let args: Vec<String> = env::args().collect();
    if let Some((state, line)) = cost::request(&args) {
        return cost::report(|| run(state, line, ""));
    }
    // Only `cargo bench` passes `--bench`. Skip the slow run under `cargo test --all-targets`.
    if !args.iter().any(|arg| arg == "--bench") {
        return;
    }

    println!(
        "{:>6}  {:33} {:>20} {:>20}  ratio",
        "keys",
        "command",
        "no backups",
        format!("{BACKUPS} backups")
    );
    for keys in KEY_COUNTS {
        let directory = tempfile::tempdir().unwrap();
        let states = [0, BACKUPS].map(|backups| create_state(directory.path(), keys, backups));
        for line in COMMANDS {
            // Alternating between the two files spreads any background load evenly.
            let runs: Vec<_> = (0..RUNS)
                .map(|_| states.each_ref().map(|state| Cost::measure(state, line)))
                .collect();
            let [without, with] =
                [0, 1].map(|index| Cost::median(runs.iter().map(|run| run[index])));
            let ratio = with.millis / without.millis;
            let verdict = if ratio <= MAX_RATIO { "" } else { "  MISSED" };
            println!("{keys:>6}  {line:33} {without} {with}  {ratio:5.2}{verdict}");
        }
    }
}

/// Runs `hsm-dojo` on a state file as the crypto user `alice`, and returns its stdout.
fn run(state: &Path, line: &str, input: &str) -> String {
    let mut child = Command::new(executable())
        .args(line.split_whitespace())
        .env_clear()
        .env("HSM_DOJO_STATE", state)
        .envs([
            ("HSM_DOJO_SEED", "1"),
            ("CLOUDHSM_ROLE", "crypto-user"),
            ("CLOUDHSM_PIN", "alice:password1"),
        ])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    child
        .stdin
        .take()
        .unwrap()
        .write_all(input.as_bytes())
        .unwrap();

    let output = child.wait_with_output().unwrap();
    let stdout = String::from_utf8(output.stdout).unwrap();
    assert!(output.status.success(), "{line}: {stdout}");
    stdout
}

/// Creates a state file for a two-HSM cluster with `keys` AES keys and `backups` backups. One key
/// is modified before each pair of backups, so that the backups aren't all identical.
fn create_state(directory: &Path, keys: usize, backups: usize) -> PathBuf {
    let state = directory.join(format!("backups-{backups}"));
    let mut world = Preset::ActiveCluster.world(Flavour::Linux, 1);
    world.cluster.account_mut().unwrap().backups.clear();

    // Copying one key is much quicker than generating thousands.
    let sample = Preset::Keys.world(Flavour::Linux, 1);
    let is_template = |key: &&Rc<Key>| key.class == Class::Secret && key.is_owned_by("alice");
    let template = sample.cluster.current().nodes()[0]
        .hsm()
        .keys()
        .iter()
        .find(is_template)
        .unwrap();
    for (number, handle) in (world.cluster.current().next_key_handle()..)
        .take(keys)
        .enumerate()
    {
        let key = Rc::new(Key {
            handle,
            label: format!("key-{number}"),
            shared_with: Vec::new(),
            ..Key::clone(template)
        });
        for hsm in world.cluster.current_mut().hsms_mut() {
            assert!(hsm.put_key(&key));
        }
    }
    fs::write(
        &state,
        json!({ "program": "hsm-dojo", "kind": "world", "format": 1, "world": world }).to_string(),
    )
    .unwrap();

    // Each round produces two backups: one from creating an HSM and one from deleting it.
    let cluster = format!("--cluster-id {}", world.cluster.current().id());
    for round in 0..backups / 2 {
        let key = format!("--filter attr.label=key-{}", round * 64 % keys);
        run(
            &state,
            &format!("cli key set-attribute {key} --name id --value 0x{round:02x}"),
            "",
        );
        let create = format!("aws cloudhsmv2 create-hsm {cluster} --availability-zone us-west-2a");
        let hsm = run(
            &state,
            &format!("{create} --query Hsm.HsmId --output text"),
            "",
        );
        run(&state, "", "sleep 900\n");
        run(
            &state,
            &format!("aws cloudhsmv2 delete-hsm {cluster} --hsm-id {hsm}"),
            "",
        );
        run(&state, "", "sleep 900\n");
    }
    assert_eq!(
        run(
            &state,
            "aws cloudhsmv2 describe-backups --query length(Backups)",
            ""
        ),
        format!("{backups}\n")
    );

    // Grow the audit logs until saves switch to the append-only format, as they do for any state
    // file that's been in use for a while.
    for _ in 0..30 {
        run(&state, "cli user list", "");
    }
    state
}
