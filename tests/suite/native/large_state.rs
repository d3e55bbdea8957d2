//! Tests that state files with many keys and backups always reopen, and that damage is reported.

use std::fs;

use dojo_base::saved;
use dojo_cluster::cloud::Fault;
use dojo_lab::save::{LoadError, SavedLab, chunks::ChunkReader};
use dojo_machine::Flavour;
use dojo_world::{Preset, World};
use serde_json::json;

use super::helpers::{assert_status, run_dojo};
use crate::support::{
    assert_contains,
    aws_shell::Shell,
    native::{NativeEnv, PipedProcess, RunOutput, run},
};

/// A format 3 state file with 65 keys, a backup of those keys, and a third HSM that's still being
/// created.
const FORMAT_3: &str = include_str!("../../samples/backups_3.txt");
/// The world from [`FORMAT_3`], saved in format 4. It also has a KMS key store, a deleted cluster,
/// a recorded call to an unsimulated AWS service, and a fourth HSM that's still being created.
const FORMAT_4: &str = include_str!("../../samples/backups_4.txt");
/// A lab saved as a format 3 bundle (one file that includes all of its chunks). It has 65 keys, a
/// backup of them, and an HSM that's being created.
const BUNDLE: &str = include_str!("../../samples/bundle_3.txt");
const CLUSTER: &str = "cluster-al5vqoyqeiv";

/// Runs `hsm-dojo` against a state file named `world`, with `alice`'s CloudHSM CLI credentials in
/// the environment.
fn run_as_alice(native: &NativeEnv, line: &str) -> RunOutput {
    let mut command = native.dojo(&line.split(' ').collect::<Vec<_>>());
    command.envs([
        ("HSM_DOJO_STATE", "world"),
        ("CLOUDHSM_ROLE", "crypto-user"),
        ("CLOUDHSM_PIN", "alice:password1"),
    ]);
    run(command, "")
}

#[track_caller]
fn run_ok(native: &NativeEnv, line: &str) -> String {
    let result = run_as_alice(native, line);
    assert_eq!(
        result.status,
        Some(0),
        "{line}: {}{}",
        result.stdout,
        result.stderr
    );
    result.stdout
}

/// Advances simulated time by 15 minutes so that pending AWS operations finish.
fn advance_clock(native: &NativeEnv) {
    assert_status(&run(native.dojo(&["--state", "world"]), "sleep 900\n"), 0);
}

fn key_count(native: &NativeEnv) -> u64 {
    saved::parse(&run_ok(native, "cli key list")).unwrap()["data"]["total_key_count"]
        .as_u64()
        .unwrap()
}

fn restore_newest_backup(native: &NativeEnv) -> RunOutput {
    let backup = run_ok(
        native,
        "aws cloudhsmv2 describe-backups --query Backups[0].BackupId --output text",
    );
    let create = "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS \
                  --subnet-ids subnet-fd54af9b";
    run_as_alice(
        native,
        &format!(
            "{create} --source-backup-id {} --query Cluster.ClusterId --output text",
            backup.trim()
        ),
    )
}

fn read_state_file(native: &NativeEnv) -> String {
    fs::read_to_string(native.path("world")).unwrap()
}

/// Opens [`FORMAT_3`] and saves it in the current format.
fn migrated_world() -> NativeEnv {
    let native = NativeEnv::new();
    native.write_file("world", FORMAT_3);
    advance_clock(&native);
    native
}

#[test]
fn format_3_backup_restores_deleted_keys() {
    let native = migrated_world();
    assert_eq!(
        run_ok(
            &native,
            "aws cloudhsmv2 describe-clusters --query length(Clusters[0].Hsms)"
        ),
        "3\n"
    );
    assert_eq!(key_count(&native), 65);
    run_ok(&native, "cli key delete --filter attr.label=k7");
    let has_key = || run_dojo(&native, &["check", "world", "key label=k7"]).status == Some(0);
    assert!(!has_key());

    let restored = restore_newest_backup(&native);
    assert_status(&restored, 0);
    advance_clock(&native);
    let id = restored.stdout.trim();
    run_ok(
        &native,
        &format!("aws cloudhsmv2 create-hsm --availability-zone us-west-2a --cluster-id {id}"),
    );
    advance_clock(&native);
    assert!(has_key());
}

#[test]
fn format_4_journal_opens_with_all_its_data() {
    let native = NativeEnv::new();
    native.write_file("world", FORMAT_4);
    let describe_states = "aws cloudhsmv2 describe-clusters --query Clusters[].State --output text";
    assert_eq!(
        run_ok(&native, describe_states),
        "UPDATE_IN_PROGRESS\tDELETED\n"
    );

    advance_clock(&native);
    assert_eq!(
        run_ok(
            &native,
            "aws cloudhsmv2 describe-clusters --query length(Clusters[0].Hsms)"
        ),
        "4\n"
    );
    assert_eq!(key_count(&native), 65);

    let key = run_ok(
        &native,
        "aws kms list-keys --query Keys[0].KeyId --output text",
    );
    let describe = format!(
        "aws kms describe-key --key-id {} --query KeyMetadata.KeyState --output text",
        key.trim()
    );
    assert_eq!(run_ok(&native, &describe), "PendingDeletion\n");

    let result = run_as_alice(&native, "check world all-simulated");
    assert_contains(&result.stderr, "aws s3");
    assert_status(&restore_newest_backup(&native), 0);
}

#[test]
fn bundle_opens_whole_or_as_separate_chunks() {
    let whole = SavedLab::read(BUNDLE).unwrap();
    assert_eq!(
        whole.world().cluster.current().nodes()[1]
            .hsm()
            .keys()
            .len(),
        65
    );
    assert_eq!(whole.world().account().unwrap().backups.len(), 2);

    let mut head = saved::parse(BUNDLE).unwrap();
    let chunks = head.as_object_mut().unwrap().remove("chunks").unwrap();
    let head = saved::write(&head);
    assert_eq!(SavedLab::read(&head).unwrap_err(), LoadError::MissingChunks);
    let mut reader = ChunkReader::new(|key| chunks[key.as_str()].as_str().map(str::to_owned));
    let from_chunks = SavedLab::read_chunked(&head, &mut reader).unwrap();
    assert_eq!(from_chunks.save(), whole.save());

    let damaged = SavedLab::read(&BUNDLE.replace("k64", "x64"));
    assert!(
        matches!(damaged, Err(LoadError::Corrupted(_))),
        "{:?}",
        damaged.err()
    );
}

#[test]
fn replacing_hsms_does_not_store_the_keys_again() {
    let native = migrated_world();
    for _ in 0..3 {
        let create = format!(
            "aws cloudhsmv2 create-hsm --cluster-id {CLUSTER} --availability-zone us-west-2a"
        );
        let hsm = run_ok(
            &native,
            &format!("{create} --query Hsm.HsmId --output text"),
        );
        advance_clock(&native);
        run_ok(
            &native,
            &format!(
                "aws cloudhsmv2 delete-hsm --cluster-id {CLUSTER} --hsm-id {}",
                hsm.trim()
            ),
        );
        advance_clock(&native);
    }

    assert_eq!(
        run_ok(
            &native,
            "aws cloudhsmv2 describe-backups --query length(Backups)"
        ),
        "8\n"
    );
    assert_eq!(
        read_state_file(&native).matches(r#""label":"k7""#).count(),
        1
    );
    assert_eq!(key_count(&native), 65);
}

#[test]
fn opens_oversized_files_from_earlier_versions() {
    // Earlier versions wrote huge files because they duplicated thousands of keys. Pad the samples
    // with whitespace to simulate such files.
    let padding = " ".repeat(saved::BYTES_MAX);
    let pad = |text: &str| text.replacen(r#""salt":"#, &format!(r#"{padding}"salt":"#), 1);
    let (prefix, world_bytes) = FORMAT_3.rsplit_once(r#""state":"#).unwrap();
    let world_bytes: usize = world_bytes.trim_end_matches("}\n").parse().unwrap();
    let journal = format!(
        "{}\"state\":{}}}\n",
        pad(prefix),
        world_bytes + padding.len()
    );

    let native = NativeEnv::new();
    run_ok(&native, "init world --preset keys");
    let single_document = pad(&read_state_file(&native));
    let result = run(
        native.dojo(&["--lesson", "users", "--state", "lab"]),
        "pwd\n",
    );
    assert_status(&result, 0);
    let lab = pad(&fs::read_to_string(native.path("lab")).unwrap());

    for text in [journal, single_document, lab] {
        assert!(text.len() > saved::BYTES_MAX);
        native.write_file("world", text);
        advance_clock(&native);
        assert!(read_state_file(&native).len() < 1_000_000);
        assert_contains(&run_ok(&native, "users world"), "admin");
    }
}

#[test]
fn tool_keeps_working_when_its_file_changes_format() {
    // Earlier versions saved the world as one JSON document, no matter how many backups it had.
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    for _ in 0..4 {
        shell.ok("aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2a");
        shell.ok("sleep 900");
    }

    let mut world = shell.0.lab.world().clone();
    let single_document = |world: &World| {
        json!({ "program": "hsm-dojo", "kind": "world", "format": 1, "world": world }).to_string()
    };
    let native = NativeEnv::new();
    native.write_file("world", single_document(&world));
    run_ok(&native, "fault world 10.0.1.10 slow");
    assert!(
        read_state_file(&native).lines().count() > 1,
        "the file should now be a journal"
    );
    world
        .cluster
        .current_mut()
        .set_fault("10.0.1.10", Fault::Slow);

    let mut command = native.dojo(&["aws", "configure"]);
    command.env("HSM_DOJO_STATE", "world");
    // The tool opens the journal but doesn't load the backups yet. While it waits at a prompt,
    // overwrite the file with the single-document format.
    let mut process = PipedProcess::start_with_prompt(command, "AWS Access Key ID [None]: ");
    native.write_file("world", single_document(&world));
    process.send("", "AWS Secret Access Key [None]: ");
}

/// Asserts that a command reported a corrupted state file and that users can still be listed.
#[track_caller]
fn assert_reports_damage(native: &NativeEnv, result: &RunOutput) {
    assert_status(result, 1);
    assert_eq!(result.stdout, "");
    assert_contains(&result.stderr, "this state file is corrupted");
    assert_contains(&run_ok(native, "users world"), "alice");
}

#[test]
fn damaged_keys_block_only_commands_that_use_keys() {
    let native = migrated_world();
    let damaged = read_state_file(&native).replace(r#""label":"k7""#, r#""label":"x7""#);
    native.write_file("world", &damaged);

    for line in [
        "cli key list",
        "cli key generate-symmetric aes --key-length-bytes 32 --label new",
    ] {
        assert_reports_damage(&native, &run_as_alice(&native, line));
    }
    let check = run_dojo(&native, &["check", "world", "key label=k1"]);
    assert_reports_damage(&native, &check);
    run_ok(&native, "cli user list");
    run_ok(&native, "aws cloudhsmv2 describe-clusters");

    // The failed commands left the damaged data untouched, so undoing the edit restores every key.
    native.write_file(
        "world",
        read_state_file(&native).replace(r#""label":"x7""#, r#""label":"k7""#),
    );
    assert_eq!(key_count(&native), 65);
}

#[test]
fn damaged_backup_blocks_only_its_restore() {
    let native = migrated_world();
    native.write_file(
        "world",
        read_state_file(&native).replace(r#""chunk":{"devices":[{"#, r#""chunk":{"devices":[["#),
    );
    assert_eq!(key_count(&native), 65);
    assert_reports_damage(&native, &restore_newest_backup(&native));
    assert_eq!(
        run_ok(
            &native,
            "aws cloudhsmv2 describe-clusters --query length(Clusters)"
        ),
        "1\n"
    );
}
