//! State files with many keys and backups, through the `hsm-dojo` command: they always reopen, and damage is reported.

use std::fs;

use hsm_dojo::{
    host::{Flavour, Preset, World},
    lab::{ChunkReader, Fault, LoadError, SavedLab},
    saved,
};
use serde_json::json;

use crate::support::{
    aws_shell::Shell,
    native::{Native, Run, Talk, run},
};

/// A format 3 journal with 65 keys, a backup of them, and a third HSM that is still being created.
const FORMAT_3: &str = include_str!("../../samples/backups_3.txt");
/// The same world in format 4, with a key store, a deleted cluster, an unsupported call, and a fourth HSM on its way.
const FORMAT_4: &str = include_str!("../../samples/backups_4.txt");
/// A lab as a format 3 bundle, with 65 keys, a backup of them, and an HSM that is still being created.
const BUNDLE: &str = include_str!("../../samples/bundle_3.txt");
const CLUSTER: &str = "cluster-al5vqoyqeiv";

fn dojo(native: &Native, line: &str) -> Run {
    let mut command = native.dojo(&line.split(' ').collect::<Vec<_>>());
    command.envs([
        ("HSM_DOJO_STATE", "world"),
        ("CLOUDHSM_ROLE", "crypto-user"),
        ("CLOUDHSM_PIN", "alice:password1"),
    ]);
    run(command, "")
}

#[track_caller]
fn ok(native: &Native, line: &str) -> String {
    let run = dojo(native, line);
    assert_eq!(run.status, Some(0), "{line}: {}{}", run.out, run.words);
    run.out
}

fn wait(native: &Native) {
    assert_eq!(
        run(native.dojo(&["--state", "world"]), "sleep 900\n").status,
        Some(0)
    );
}

fn key_count(native: &Native) -> u64 {
    saved::parse(&ok(native, "cli key list")).unwrap()["data"]["total_key_count"]
        .as_u64()
        .unwrap()
}

fn restore_newest_backup(native: &Native) -> Run {
    let backup = ok(
        native,
        "aws cloudhsmv2 describe-backups --query Backups[0].BackupId --output text",
    );
    let create = "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids subnet-fd54af9b";
    dojo(
        native,
        &format!(
            "{create} --source-backup-id {} --query Cluster.ClusterId --output text",
            backup.trim()
        ),
    )
}

fn contents(native: &Native) -> String {
    fs::read_to_string(native.path("world")).unwrap()
}

/// Opens [`FORMAT_3`] and saves it in the current format.
fn migrated() -> Native {
    let native = Native::new();
    native.put("world", FORMAT_3);
    wait(&native);
    native
}

#[test]
fn a_backup_from_format_3_restores_keys_that_have_since_been_deleted() {
    let native = migrated();
    assert_eq!(
        ok(
            &native,
            "aws cloudhsmv2 describe-clusters --query length(Clusters[0].Hsms)"
        ),
        "3\n"
    );
    assert_eq!(key_count(&native), 65);
    ok(&native, "cli key delete --filter attr.label=k7");
    let has_key = || run(native.dojo(&["check", "world", "key label=k7"]), "").status == Some(0);
    assert!(!has_key());

    let restored = restore_newest_backup(&native);
    assert_eq!(restored.status, Some(0), "{}", restored.words);
    wait(&native);
    let id = restored.out.trim();
    ok(
        &native,
        &format!("aws cloudhsmv2 create-hsm --availability-zone us-west-2a --cluster-id {id}"),
    );
    wait(&native);
    assert!(has_key());
}

#[test]
fn a_saved_journal_of_format_4_opens_with_everything_in_it() {
    let native = Native::new();
    native.put("world", FORMAT_4);
    let states = "aws cloudhsmv2 describe-clusters --query Clusters[].State --output text";
    assert_eq!(ok(&native, states), "UPDATE_IN_PROGRESS\tDELETED\n");
    wait(&native);
    assert_eq!(
        ok(
            &native,
            "aws cloudhsmv2 describe-clusters --query length(Clusters[0].Hsms)"
        ),
        "4\n"
    );
    assert_eq!(key_count(&native), 65);
    let key = ok(
        &native,
        "aws kms list-keys --query Keys[0].KeyId --output text",
    );
    let describe = format!(
        "aws kms describe-key --key-id {} --query KeyMetadata.KeyState --output text",
        key.trim()
    );
    assert_eq!(ok(&native, &describe), "PendingDeletion\n");
    assert!(
        dojo(&native, "check world all-simulated")
            .words
            .contains("aws s3")
    );
    assert_eq!(restore_newest_backup(&native).status, Some(0));
}

#[test]
fn a_saved_bundle_opens_whole_and_as_the_parts_that_a_browser_keeps() {
    let whole = SavedLab::read(BUNDLE).unwrap();
    assert_eq!(whole.world().cluster.nodes()[1].hsm().keys().len(), 65);
    assert_eq!(whole.world().account().unwrap().backups.len(), 2);

    let mut head = saved::parse(BUNDLE).unwrap();
    let chunks = head.as_object_mut().unwrap().remove("chunks").unwrap();
    let head = saved::write(&head);
    assert_eq!(SavedLab::read(&head).unwrap_err(), LoadError::InParts);
    let mut reader = ChunkReader::new(|key| chunks[key.as_str()].as_str().map(str::to_owned));
    assert!(SavedLab::read_parts(&head, &mut reader).unwrap().save() == whole.save());

    let damaged = SavedLab::read(&BUNDLE.replace("k64", "x64"));
    assert!(
        matches!(damaged, Err(LoadError::Damaged(_))),
        "{:?}",
        damaged.err()
    );
}

#[test]
fn replacing_hsms_does_not_store_the_keys_again() {
    let native = migrated();
    for _ in 0..3 {
        let create = format!(
            "aws cloudhsmv2 create-hsm --cluster-id {CLUSTER} --availability-zone us-west-2a"
        );
        let hsm = ok(
            &native,
            &format!("{create} --query Hsm.HsmId --output text"),
        );
        wait(&native);
        ok(
            &native,
            &format!(
                "aws cloudhsmv2 delete-hsm --cluster-id {CLUSTER} --hsm-id {}",
                hsm.trim()
            ),
        );
        wait(&native);
    }
    assert_eq!(
        ok(
            &native,
            "aws cloudhsmv2 describe-backups --query length(Backups)"
        ),
        "8\n"
    );
    assert_eq!(contents(&native).matches(r#""label":"k7""#).count(), 1);
    assert_eq!(key_count(&native), 65);
}

#[test]
fn files_that_an_earlier_version_saved_over_its_own_limit_open() {
    // Whitespace stands in for the thousands of repeated keys that made such files so large.
    let padding = " ".repeat(saved::BYTES_MAX);
    let pad = |text: &str| text.replacen(r#""salt":"#, &format!(r#"{padding}"salt":"#), 1);
    let (rest, world_bytes) = FORMAT_3.rsplit_once(r#""state":"#).unwrap();
    let world_bytes: usize = world_bytes.trim_end_matches("}\n").parse().unwrap();
    let journal = format!("{}\"state\":{}}}\n", pad(rest), world_bytes + padding.len());

    let native = Native::new();
    ok(&native, "init world --preset keys");
    let one_text = pad(&contents(&native));
    assert_eq!(
        run(
            native.dojo(&["--lesson", "users", "--state", "lab"]),
            "pwd\n"
        )
        .status,
        Some(0)
    );
    let lab = pad(&fs::read_to_string(native.path("lab")).unwrap());

    for text in [journal, one_text, lab] {
        assert!(text.len() > saved::BYTES_MAX);
        native.put("world", text);
        wait(&native);
        assert!(contents(&native).len() < 1_000_000);
        assert!(ok(&native, "users world").contains("admin"));
    }
}

#[test]
fn a_tool_keeps_working_when_its_file_changes_format() {
    // Earlier versions saved any number of backups in one text.
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    for _ in 0..4 {
        shell.ok("aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2a");
        shell.ok("sleep 900");
    }
    let mut world = shell.0.lab.world().clone();
    let one_text = |world: &World| {
        json!({ "program": "hsm-dojo", "kind": "world", "format": 1, "world": world }).to_string()
    };
    let native = Native::new();
    native.put("world", one_text(&world));
    ok(&native, "fault world 10.0.1.10 slow");
    assert!(
        contents(&native).lines().count() > 1,
        "the file is now a journal"
    );
    world.cluster.set_fault("10.0.1.10", Fault::Slow);

    let mut command = native.dojo(&["aws", "configure"]);
    command.env("HSM_DOJO_STATE", "world");
    // The tool waits at a prompt with backups that it hasn't loaded, while the old format comes back.
    let mut talk = Talk::start_at(command, "AWS Access Key ID [None]: ");
    native.put("world", one_text(&world));
    talk.ask("", "AWS Secret Access Key [None]: ");
}

#[track_caller]
fn assert_reports_damage(native: &Native, run: impl FnOnce() -> Run) {
    let run = run();
    assert_eq!(run.status, Some(1), "{}", run.words);
    assert_eq!(run.out, "");
    assert!(
        run.words.contains("this state file is corrupted"),
        "{}",
        run.words
    );
    assert!(ok(native, "users world").contains("alice"));
}

#[test]
fn damaged_keys_stop_exactly_the_commands_that_use_keys() {
    let native = migrated();
    let damaged = contents(&native).replace(r#""label":"k7""#, r#""label":"x7""#);
    native.put("world", &damaged);
    for line in [
        "cli key list",
        "cli key generate-symmetric aes --key-length-bytes 32 --label new",
    ] {
        assert_reports_damage(&native, || dojo(&native, line));
    }
    assert_reports_damage(&native, || {
        run(native.dojo(&["check", "world", "key label=k1"]), "")
    });
    ok(&native, "cli user list");
    ok(&native, "aws cloudhsmv2 describe-clusters");

    // Nothing was built on the damaged page, so repairing it brings every key back.
    native.put(
        "world",
        contents(&native).replace(r#""label":"x7""#, r#""label":"k7""#),
    );
    assert_eq!(key_count(&native), 65);
}

#[test]
fn a_damaged_backup_stops_only_its_restore() {
    let native = migrated();
    native.put(
        "world",
        contents(&native).replace(r#""chunk":{"devices":[{"#, r#""chunk":{"devices":[["#),
    );
    assert_eq!(key_count(&native), 65);
    assert_reports_damage(&native, || restore_newest_backup(&native));
    assert_eq!(
        ok(
            &native,
            "aws cloudhsmv2 describe-clusters --query length(Clusters)"
        ),
        "1\n"
    );
}
