//! Tests for journals with keys, backups, and multiple clusters. Each command should parse only the
//! data it needs, and every save should reopen correctly.

use std::{fs, rc::Rc};

use dojo_base::console::Effect;
use dojo_cluster::{
    hsm::{Key, UserType},
    secret::Secret,
};
use dojo_lab::{
    Driver, FIRST_TERMINAL, Lab, Start,
    save::{SavedLab, chunks::ChunkReader},
};
use proptest::{prelude::*, test_runner::RngSeed};

use super::*;

const CLI: &str =
    "CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1 /opt/cloudhsm/bin/cloudhsm-cli";

fn lab_in(world: &World) -> Lab {
    let mut lab = Lab::new(
        Start::sandbox(Preset::ActiveCluster, Flavour::Linux, 1),
        None,
    );
    lab.set_world(world.clone());
    lab
}

fn world_with_keys(count: u32) -> World {
    let mut world = Preset::ActiveCluster.world(Flavour::Linux, 1);
    shell(
        &mut world,
        &format!("{CLI} key generate-symmetric aes --key-length-bytes 32 --label first"),
    );
    add_keys(&mut world, count);
    world
}

/// Adds `count` keys to every HSM in the current cluster. They're copies of an existing key,
/// because generating keys is slow.
fn add_keys(world: &mut World, count: u32) {
    let Some(template) = world
        .cluster
        .current()
        .nodes()
        .first()
        .and_then(|node| node.hsm().keys().first().cloned())
    else {
        return;
    };
    let first = world.cluster.current().next_key_handle();
    for handle in first..first + count {
        let key = Rc::new(Key {
            handle,
            label: format!("key-{handle}"),
            ..Key::clone(&template)
        });
        for hsm in world.cluster.current_mut().hsms_mut() {
            hsm.put_key(&key);
        }
    }
}

fn shell(world: &mut World, line: &str) -> String {
    let mut lab = lab_in(world);
    let effects = Driver::line(&lab, FIRST_TERMINAL, line).finish(&mut lab);
    *world = lab.world().clone();
    effects
        .iter()
        .filter_map(|effect| match effect {
            Effect::Print(text) => Some(text.plain()),
            _ => None,
        })
        .collect()
}

/// Builds a `$(aws ...)` substitution that looks up `list[position].field`, such as
/// `Backups[0].BackupId`.
fn pick(list: &str, field: &str, position: i8) -> String {
    let operation = list.to_lowercase();
    format!(
        "$(aws cloudhsmv2 describe-{operation} --query '{list}[{position}].{field}' --output text)"
    )
}

fn create_hsm(cluster: i8) -> String {
    let id = pick("Clusters", "ClusterId", cluster);
    format!("aws cloudhsmv2 create-hsm --cluster-id {id} --availability-zone us-west-2a")
}

fn delete_hsm(cluster: i8) -> String {
    let id = pick("Clusters", "ClusterId", cluster);
    format!(
        "aws cloudhsmv2 delete-hsm --cluster-id {id} --hsm-id {}",
        pick("Clusters", "Hsms[-1].HsmId", cluster)
    )
}

fn restore(backup: i8) -> String {
    format!(
        "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS \
         --subnet-ids subnet-fd54af9b --source-backup-id {}",
        pick("Backups", "BackupId", backup)
    )
}

/// Adds an HSM and deletes it again, which creates two backups.
fn back_up_twice(world: &mut World) {
    shell(
        world,
        &format!("{}; sleep 900; {}; sleep 900", create_hsm(0), delete_hsm(0)),
    );
}

/// Forces a compaction by repeatedly saving a padded copy of the world, then saves the original.
fn compact(file: &StateFile) {
    let original = File::open(file.path()).unwrap();
    let world = read(file);
    let mut padded = world.clone();
    padded
        .put_file(MachineId::Instance, "large", Some("x".repeat(600_000)))
        .unwrap();
    let is_replaced = (0..10).any(|_| {
        save(file, &padded);
        original.metadata().unwrap().nlink() == 0
    });
    assert!(is_replaced);
    save(file, &world);
}

fn backup_count(world: &World) -> usize {
    world.account().unwrap().backups.len()
}

fn has_parsed_keys(world: &World) -> bool {
    world
        .cluster
        .current()
        .nodes()
        .iter()
        .any(|node| node.hsm().key_list().contents().parsed().is_some())
}

fn has_parsed_backup_list(world: &World) -> bool {
    world
        .account()
        .unwrap()
        .backups
        .contents()
        .parsed()
        .is_some()
}

fn has_parsed_backup_contents(world: &World) -> bool {
    let mut backups = world.account().unwrap().backups.to_vec();
    backups
        .iter_mut()
        .any(|backup| backup.image_mut().detach().parsed().is_some())
}

#[test]
fn command_parses_only_keys_and_backups_it_uses() {
    let directory = Directory::new();
    let mut world = world_with_keys(100);
    back_up_twice(&mut world);
    save(&directory.file(), &world);

    // Each case is a command and whether it parses `[keys, backup list, backup contents]`.
    let cases = [
        (
            "aws cloudhsmv2 describe-clusters".to_owned(),
            [false, false, false],
        ),
        (format!("{CLI} user list"), [false, false, false]),
        (format!("{CLI} key list"), [true, false, false]),
        (
            "aws cloudhsmv2 describe-backups".to_owned(),
            [false, true, false],
        ),
        (
            format!("{}; sleep 900", create_hsm(0)),
            [false, true, false],
        ),
        (restore(-1), [false, true, true]),
    ];
    for (line, expected) in cases {
        let file = directory.file();
        let before = read(&file);
        let mut after = before.clone();
        let output = shell(&mut after, &line);
        assert!(output.starts_with('{'), "{line}: {output}");
        save(&file, &after);
        let parsed = [
            has_parsed_keys(&before),
            has_parsed_backup_list(&before),
            has_parsed_backup_contents(&before),
        ];
        assert_eq!(parsed, expected, "{line}");
    }
}

#[test]
fn backups_share_pages_with_live_keys_and_are_read_only_when_needed() {
    let directory = Directory::new();
    let mut world = world_with_keys(640);
    let bytes_read = |world: &World| {
        fs::remove_file(&directory.path).ok();
        save(&directory.file(), world);

        let scope = Scope {
            old_records: false,
            backup_contents: false,
        };
        let mut journal = Journal::default();
        journal
            .read(&File::open(&directory.path).unwrap(), scope)
            .unwrap();

        let last = journal.last.unwrap();
        let chunk_bytes: u64 = last.footer.spans.iter().map(|(_, length)| length).sum();
        last.lines.len() as u64 + chunk_bytes
    };

    let read_without = bytes_read(&world);
    let size_without = directory.size();
    for _ in 0..26 {
        back_up_twice(&mut world);
    }
    assert_eq!(
        backup_count(&world),
        53,
        "no backup should be dropped to make room"
    );

    let read_with = bytes_read(&world);
    assert!(
        read_with < read_without * 6 / 5,
        "{read_without} bytes without backups, {read_with} with them"
    );
    assert!(
        directory.size() < 2 * size_without,
        "{size_without} bytes without backups, {} with them",
        directory.size()
    );
}

#[test]
fn compaction_keeps_keys_that_exist_only_in_backup() {
    let directory = Directory::new();
    let mut expected = world_with_keys(100);
    back_up_twice(&mut expected);
    for hsm in expected.cluster.current_mut().hsms_mut() {
        hsm.remove_keys(|key| key.handle > 20);
    }
    save(&directory.file(), &expected);
    compact(&directory.file().recent_records_only());
    assert!(saved::write(&directory.read()) == saved::write(&expected));
}

#[test]
fn oversized_change_is_rejected_and_file_stays_usable() {
    let directory = Directory::new();
    for keys in [0, 100] {
        let before = world_with_keys(keys);
        save(&directory.file(), &before);
        let bytes = fs::read(&directory.path).unwrap();
        let file = directory.file().with_size_limit(directory.size() + 5_000);

        let mut too_large = read(&file);
        add_keys(&mut too_large, 40);
        let rejected = file
            .lock()
            .unwrap()
            .save(&State::World(Box::new(SharedWorld::new(too_large, None))));
        assert!(
            matches!(
                rejected,
                Err(FileError {
                    error: StateError::WouldBeTooLarge,
                    ..
                })
            ),
            "{rejected:?}"
        );
        assert!(fs::read(&directory.path).unwrap() == bytes);

        // A small change still fits within the size limit, but only if the file is compacted.
        let mut small = read(&file);
        assert!(small == before);
        add_keys(&mut small, 1);
        save(&file, &small);
        assert!(saved::write(&directory.read()) == saved::write(&small));
    }
}

#[derive(Clone, Debug)]
enum Step {
    AddKeys(u32),
    DeleteKeys(u32),
    AddUsers(u32),
    ChangePassword(u8),
    Shell(String),
}

impl Step {
    fn apply(&self, world: &mut World) {
        let password = |number: u8| Secret::new(&world.salt, &format!("password{number}"));
        match self {
            Self::AddKeys(count) => add_keys(world, *count),
            Self::DeleteKeys(divisor) => {
                for hsm in world.cluster.current_mut().hsms_mut() {
                    hsm.remove_keys(|key| key.handle > 6 && key.handle % divisor == 0);
                }
            }
            Self::AddUsers(count) => {
                let password = password(1);
                for hsm in world.cluster.current_mut().hsms_mut() {
                    *hsm = hsm.clone().with_crypto_users(*count, &password);
                }
            }
            Self::ChangePassword(number) => {
                let password = password(*number);
                // Changing just one HSM makes its pages differ from the others'.
                if let Some(hsm) = world.cluster.current_mut().hsms_mut().next() {
                    hsm.set_user_password(UserType::Cu, "bob", password);
                }
            }
            Self::Shell(line) => drop(shell(world, line)),
        }
    }
}

fn step() -> impl Strategy<Value = Step> {
    let cluster = -1..=1_i8;
    let backup = -2..=1_i8;
    let on_backup = |operation: &'static str| {
        backup.clone().prop_map(move |position| {
            format!(
                "aws cloudhsmv2 {operation} --backup-id {}",
                pick("Backups", "BackupId", position)
            )
        })
    };
    let line = prop_oneof![
        4 => cluster.clone().prop_map(create_hsm),
        2 => cluster.clone().prop_map(delete_hsm),
        1 => cluster.prop_map(|position| {
            let id = pick("Clusters", "ClusterId", position);
            format!("aws cloudhsmv2 delete-cluster --cluster-id {id}")
        }),
        2 => backup.clone().prop_map(restore),
        1 => on_backup("delete-backup"),
        1 => on_backup("copy-backup-to-region --destination-region us-east-1"),
        2 => Just(format!("{CLI} key generate-symmetric aes --key-length-bytes 32 --label new")),
    ];
    let wait = prop_oneof![2 => Just("true"), 6 => Just("sleep 900"), 1 => Just("sleep 8d")];
    prop_oneof![
        2 => (1..70_u32).prop_map(Step::AddKeys),
        1 => (2..9_u32).prop_map(Step::DeleteKeys),
        1 => (1..70_u32).prop_map(Step::AddUsers),
        1 => (2..9_u8).prop_map(Step::ChangePassword),
        8 => (line, wait).prop_map(|(line, wait)| Step::Shell(format!("{line}; {wait}"))),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 4,
        max_shrink_iters: 50,
        rng_seed: RngSeed::Fixed(40),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    /// After each step, compares the reloaded world with a reference world, `expected`. The test
    /// never saves `expected`, because its lazily parsed values would then be compared by digest
    /// instead of by content.
    #[test]
    fn heavy_every_step_reopens_from_state_file_browser_chunks_and_lab_file(
        steps in prop::collection::vec((step(), 0..3_usize, prop::bool::weighted(0.2)), 15..25),
    ) {
        let directory = Directory::new();
        let mut expected = world_with_keys(0);
        save(&directory.file(), &world_with_keys(0));
        let long_running = [directory.file(), directory.file().recent_records_only()];
        let mut writer = ChunkWriter::default();

        // Every case starts by restoring a second cluster from a backup with several pages of keys.
        let setup = [
            Step::AddKeys(70),
            Step::Shell(create_hsm(0) + "; sleep 900"),
            Step::Shell(restore(0)),
        ]
        .map(|step| (step, 2, false));
        let setup_steps = setup.len();

        for (number, (step, process, compacts)) in setup.into_iter().chain(steps).enumerate() {
            if number == setup_steps {
                prop_assert_eq!(expected.account().unwrap().clusters.len(), 2);
            }

            // Like `hsm-dojo`, read backup contents only for a command that can restore a backup.
            let restores = matches!(&step, Step::Shell(line) if line.contains("create-cluster") || line.contains("create-hsm"));
            let mut one_shot = directory.file().recent_records_only();
            if restores {
                one_shot = one_shot.with_backup_contents();
            }
            let file = match process {
                0 => &long_running[0],
                1 if !restores => &long_running[1],
                _ => &one_shot,
            };

            let mut world = read(file);
            step.apply(&mut world);
            save(file, &world);
            step.apply(&mut expected);
            if compacts {
                compact(file);
            }

            let reopened = directory.read();
            prop_assert!(reopened == expected, "state file, after {:?}", step);

            let lab = lab_in(&reopened);
            let chunked = lab.save_chunked(&mut writer);
            writer.retain(&chunked.chunks);
            let mut reader = ChunkReader::new(|key| writer.text(key));
            let from_chunks = SavedLab::read_chunked(&chunked.head, &mut reader).unwrap();
            prop_assert!(*from_chunks.world() == expected, "browser chunks, after {:?}", step);

            let from_file = SavedLab::read(&lab.save()).unwrap();
            prop_assert!(*from_file.world() == expected, "lab file, after {:?}", step);
        }
    }
}
