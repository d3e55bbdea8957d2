//! Tests for the journal format, run through the `StateFile` API.

mod amendments;
mod backups;
mod torn;

use std::{fs, path::PathBuf};

use dojo_cluster::{hsm::UserType, secret::Secret};
use dojo_machine::{Flavour, MachineId};
use dojo_world::Preset;
use tempfile::TempDir;

use super::*;
use crate::{
    FileError, SharedWorld, State, StateError,
    migrate::{format_2, format_3},
    state_file::StateFile,
};

const IPS: [&str; 3] = ["10.0.2.9", "10.0.3.11", "10.0.1.12"];

/// A temporary directory with one state file. Each call to `file` simulates a separate process
/// opening it.
struct Directory {
    _directory: TempDir,
    path: PathBuf,
}

impl Directory {
    fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        Self {
            path: directory.path().join("world"),
            _directory: directory,
        }
    }

    fn file(&self) -> StateFile {
        StateFile::open(&self.path).unwrap()
    }

    fn size(&self) -> u64 {
        fs::metadata(&self.path).unwrap().len()
    }

    fn is_journal(&self) -> bool {
        fs::read(&self.path).unwrap().starts_with(HEADER.as_bytes())
    }

    fn read(&self) -> World {
        read(&self.file())
    }
}

fn read(file: &StateFile) -> World {
    match file.read().unwrap() {
        Some(State::World(shared)) => shared.world,
        other => panic!("{other:?}"),
    }
}

fn save(file: &StateFile, world: &World) {
    let state = State::World(Box::new(SharedWorld::new(world.clone(), None)));
    file.lock().unwrap().save(&state).unwrap();
}

fn new_world() -> World {
    Preset::ThreeHsms.world(Flavour::Linux, 1)
}

/// Adds `records` records to an HSM's audit log. The count must be even, because the records come
/// in login and logout pairs.
fn add_records(world: &mut World, ip: &str, records: usize) {
    for _ in 0..records / 2 {
        world.clock = world.clock.plus_micros(1);
        let at = world.clock;
        world.cluster.current_mut().update_hsm(ip, |hsm| {
            hsm.log_in_elsewhere(at, UserType::Co, "admin").unwrap();
            hsm.log_out_elsewhere(at);
        });
    }
}

fn log_lengths(world: &World) -> Vec<usize> {
    world
        .cluster
        .current()
        .nodes()
        .iter()
        .map(|node| node.hsm().audit_log().len())
        .collect()
}

#[test]
fn world_becomes_journal_once_log_is_long_and_round_trips() {
    let directory = Directory::new();
    let mut world = new_world();
    let file = directory.file();
    for (records, is_journal) in [
        (0, false),
        (20, false),
        (80, true),
        (2, true),
        (500, true),
        (64, true),
    ] {
        for ip in IPS {
            add_records(&mut world, ip, records);
        }
        save(&file, &world);
        assert_eq!(directory.is_journal(), is_journal);
        assert!(read(&file) == world);
        assert!(directory.read() == world);
    }

    save(&file, &new_world());
    assert!(!directory.is_journal());
    assert!(directory.read() == new_world());
}

#[test]
fn save_size_does_not_grow_with_log() {
    let directory = Directory::new();
    let mut world = new_world();
    let file = directory.file();
    let mut appended = Vec::new();
    let mut compactions = 0;
    for round in 0..600 {
        add_records(&mut world, IPS[round % 3], 16);
        // Don't measure the early rounds, since the file may not be a journal yet.
        if round <= 100 {
            save(&file, &world);
            continue;
        }
        let before = directory.size();
        save(&file, &world);
        match directory.size().checked_sub(before) {
            Some(bytes) => appended.push(bytes),
            None => compactions += 1,
        }
    }

    let first = &appended[..50];
    let last = &appended[appended.len() - 50..];
    let allowed_bytes = first.iter().max().unwrap() * 11 / 10;
    assert!(
        *last.iter().max().unwrap() <= allowed_bytes,
        "{first:?} {last:?}"
    );
    assert!(
        (1..=40).contains(&compactions),
        "the file should be compacted occasionally, but was compacted {compactions} times"
    );

    let text = fs::read_to_string(&directory.path).unwrap();
    let log_bytes = text
        .lines()
        .filter(|line| line.starts_with("{\"key\":"))
        .map(str::len)
        .sum::<usize>() as u64;
    assert!(
        directory.size() < 2 * log_bytes.max(GROWTH_BYTES_MIN) + (1 << 16),
        "the file has {} bytes for {log_bytes} bytes of log",
        directory.size()
    );
    assert_eq!(directory.read(), world);
}

#[test]
fn truncated_save_falls_back_to_previous_save() {
    let directory = Directory::new();
    let mut before = new_world();
    add_records(&mut before, IPS[0], 100);
    save(&directory.file(), &before);
    let size = directory.size();
    let mut after = before.clone();
    add_records(&mut after, IPS[0], 64);

    // Modify the world read from the file, as a real command would.
    let file = directory.file();
    let mut world = read(&file);
    add_records(&mut world, IPS[0], 64);
    save(&file, &world);
    assert!(world == after);
    let bytes = fs::read(&directory.path).unwrap();
    assert!(bytes.len() as u64 > size, "the save should be appended");

    for end in (size..bytes.len() as u64)
        .step_by(997)
        .chain([size, bytes.len() as u64 - 1])
    {
        fs::write(&directory.path, &bytes[..usize::try_from(end).unwrap()]).unwrap();
        let file = directory.file();
        let mut world = read(&file);
        assert_eq!(world, before, "truncated at {end}");

        add_records(&mut world, IPS[0], 64);
        save(&file, &world);
        assert_eq!(
            directory.read(),
            after,
            "the next save should replace the partial one"
        );
    }
}

#[test]
fn alternating_processes_lose_no_records() {
    let directory = Directory::new();
    let mut expected = new_world();
    save(&directory.file(), &expected);
    let processes = [
        directory.file(),
        directory.file().recent_records_only(),
        directory.file().recent_records_only(),
    ];
    for round in 0..120 {
        let file = if round % 7 == 0 {
            &directory.file().recent_records_only()
        } else {
            &processes[round % 3]
        };
        let mut world = read(file);
        assert_eq!(log_lengths(&world), log_lengths(&expected), "{round}");
        for world in [&mut world, &mut expected] {
            add_records(world, IPS[round % 2], 10);
        }
        save(file, &world);
    }
    assert_eq!(directory.read(), expected);
    assert_eq!(read(&processes[0]), expected);

    let recent = read(&directory.file().recent_records_only());
    let log = recent.cluster.current().hsm_at(IPS[0]).unwrap().audit_log();
    assert!(log.get(0).is_none(), "old records shouldn't be in memory");
    assert!(log.len() > 600);
}

#[test]
fn rewound_and_diverged_logs_round_trip() {
    let directory = Directory::new();
    let mut world = new_world();
    let file = directory.file();
    let mut states = Vec::new();
    for _ in 0..6 {
        states.push(world.clone());
        add_records(&mut world, IPS[1], 50);
        save(&file, &world);
    }

    for index in [5, 2, 4, 1, 5, 0, 3] {
        save(&file, &states[index]);
        assert_eq!(read(&file), states[index], "{index}");
        assert_eq!(directory.read(), states[index], "{index}");

        let mut diverged = states[index].clone();
        add_records(&mut diverged, IPS[1], 150);
        add_records(&mut diverged, IPS[2], 80);
        save(&file, &diverged);
        assert_eq!(read(&file), diverged, "{index}");
        assert_eq!(directory.read(), diverged, "{index}");
    }
}

#[test]
fn replacement_hsm_gets_its_own_log() {
    let directory = Directory::new();
    let mut world = new_world();
    let file = directory.file();
    for ip in IPS {
        add_records(&mut world, ip, 150);
    }
    save(&file, &world);

    let mut world = read(&file);
    world.cluster.current_mut().remove(IPS[0]);
    world.add_hsm().unwrap();
    let added_ip = world.cluster.current().nodes()[2].eni_ip.clone();
    save(&file, &world);

    for _ in 0..3 {
        let mut current = read(&file);
        assert_eq!(current, world);
        add_records(&mut current, &added_ip, 90);
        save(&file, &current);
        world = current;
    }
    assert_eq!(directory.read(), world);
}

#[test]
fn file_overwritten_with_older_copy_is_reread() {
    let directory = Directory::new();
    let mut world = new_world();
    let file = directory.file();
    add_records(&mut world, IPS[0], 100);
    save(&file, &world);
    let copy = fs::read(&directory.path).unwrap();

    let original = read(&file);
    let mut changed = original.clone();
    add_records(&mut changed, IPS[0], 100);
    save(&file, &changed);

    fs::write(&directory.path, copy).unwrap();
    let mut restored = read(&file);
    assert_eq!(restored, original);

    restored.clock = restored.clock.plus_micros(1_000_000);
    add_records(&mut restored, IPS[0], 100);
    save(&file, &restored);
    assert_eq!(read(&file), restored);
    assert_eq!(directory.read(), restored);
}

#[test]
fn compaction_keeps_newest_records_of_very_long_log() {
    let directory = Directory::new();
    let mut world = new_world();
    let file = directory.file();
    let records_kept = LOG_CHUNKS_KEPT * 64;
    add_records(&mut world, IPS[0], records_kept + 10_000);
    save(&file, &world);
    let chunk_count = || chunk_lines(&fs::read(&directory.path).unwrap(), 0).count();
    assert_eq!(chunk_count(), LOG_CHUNKS_KEPT);

    // A process that hasn't read the old records can compact the file too.
    let recent_only = directory.file().recent_records_only();
    let mut peak = 0;
    while chunk_count() > peak {
        peak = chunk_count();
        for _ in 0..40 {
            let mut recent = read(&recent_only);
            for world in [&mut recent, &mut world] {
                add_records(world, IPS[0], 2);
                world
                    .put_file(MachineId::Instance, "large", Some("x".repeat(60_000)))
                    .unwrap();
            }
            save(&recent_only, &recent);
        }
    }
    assert!(peak > LOG_CHUNKS_KEPT, "{peak}");
    assert!(chunk_count() <= LOG_CHUNKS_KEPT + 1, "{}", chunk_count());

    let reopened = directory.read();
    let log = reopened
        .cluster
        .current()
        .hsm_at(IPS[0])
        .unwrap()
        .audit_log();
    assert_eq!(log_lengths(&reopened), log_lengths(&world));
    assert!(log.iter().count() >= records_kept);
    assert!(log.iter().count() < records_kept + 128);
    assert_eq!(
        log.last(),
        world
            .cluster
            .current()
            .hsm_at(IPS[0])
            .unwrap()
            .audit_log()
            .last()
    );

    let newest = log.since(log.len() - records_kept);
    assert_eq!(newest.count(), records_kept);
}

#[test]
fn changing_one_of_many_users_appends_one_page() {
    let directory = Directory::new();
    let mut world = Preset::Big.world(Flavour::Linux, 1);
    let file = directory.file();
    save(&file, &world);
    let json_bytes = saved::write(&world).len() as u64;
    assert!(
        directory.size() < json_bytes / 15,
        "identical pages should be written once: {} of {json_bytes} bytes",
        directory.size()
    );

    let addresses: Vec<_> = world
        .cluster
        .current()
        .nodes()
        .iter()
        .map(|node| node.eni_ip.clone())
        .collect();
    let page_count = || {
        fs::read_to_string(&directory.path)
            .unwrap()
            .matches(r#""chunk":{"users":"#)
            .count()
    };
    let other_process = directory.file();
    for (round, targets) in [&addresses[..], &addresses[3..5]].into_iter().enumerate() {
        let before = page_count();
        let password = Secret::new(&world.salt, &format!("password{round}"));
        for ip in targets {
            world.cluster.current_mut().update_hsm(ip, |hsm| {
                hsm.set_user_password(UserType::Cu, "user_700", password.clone())
            });
        }
        save(&file, &world);
        assert_eq!(page_count(), before + 1);
        assert!(read(&other_process) == world);
        assert!(read(&file) == world);
    }
}

/// Writes each of `texts` to the state file, then checks that reading the file reports corruption
/// and doesn't modify it.
#[track_caller]
fn assert_corrupted(directory: &Directory, texts: &[String]) {
    for text in texts {
        fs::write(&directory.path, text).unwrap();
        let result = directory.file().read();
        let is_corrupted = matches!(
            &result,
            Err(FileError {
                error: StateError::Corrupted(_),
                ..
            })
        );
        assert!(is_corrupted, "{}", &text[text.len().saturating_sub(300)..]);
        assert!(fs::read_to_string(&directory.path).unwrap() == *text);
    }
}

/// Returns two broken copies of a journal. Both lack the world line, and the first also lacks the
/// footer.
fn with_missing_lines(text: &str) -> [String; 2] {
    let lines: Vec<&str> = text.lines().collect();
    let chunks = &lines[..lines.len() - 2];
    let footer = &lines[lines.len() - 1..];
    [
        chunks.join("\n") + "\n",
        [chunks, footer].concat().join("\n") + "\n",
    ]
}

#[test]
fn rejects_corrupted_journal() {
    let directory = Directory::new();
    let mut world = new_world();
    add_records(&mut world, IPS[0], 200);
    let password = Secret::new(&world.salt, "password1");
    world.cluster.current_mut().update_hsm(IPS[1], |hsm| {
        *hsm = hsm.clone().with_crypto_users(100, &password);
    });
    save(&directory.file(), &world);

    let text = fs::read_to_string(&directory.path).unwrap();
    let changes = [
        ("\"log_chunks\":4", "\"log_chunks\":99999999999"),
        (",{}],\"account", "],\"account"),
        ("\"spans\":[[", "\"spans\":[[1"),
        ("\"spans\":[[", "\"spans\":[[0,99999999999],["),
        ("{\"users\":[\"", "{\"users\":[\"0"),
        (
            "\"account\":{}",
            "\"account\":{\"backups\":[\"00\",{\"count\":1}]}",
        ),
        ("\"compacted_bytes\":", "\"compacted_bytes\":-"),
        ("\"world_bytes\":", "\"world_bytes\":9"),
        ("\"name\":\"user_70\"", "\"name\":\"user_07\""),
        ("\"sequence\":70,", "\"sequence\":71,"),
    ];
    assert_corrupted(
        &directory,
        &changes.map(|(from, to)| text.replace(from, to)),
    );
    assert_corrupted(&directory, &[HEADER.to_owned()]);
    assert_corrupted(&directory, &with_missing_lines(&text));

    let newer = text.replacen("\"format\":5", "\"format\":8", 1);
    fs::write(&directory.path, newer).unwrap();
    let result = StateFile::open(&directory.path);
    assert!(
        matches!(
            result,
            Err(FileError {
                error: StateError::NewerFormat(8),
                ..
            })
        ),
        "{result:?}"
    );
}

#[test]
fn corrupted_footer_does_not_fall_back_to_previous_save() {
    let directory = Directory::new();
    let file = directory.file();
    let mut world = new_world();
    for _ in 0..2 {
        add_records(&mut world, IPS[0], 100);
        save(&file, &world);
    }
    let text = fs::read_to_string(&directory.path).unwrap();
    assert_corrupted(&directory, &[format!("{}?\n", text.trim_end())]);
}

#[test]
fn rejects_corrupted_format_3_journal() {
    let directory = Directory::new();
    let text = include_str!("../../../../tests/samples/backups_3.txt");
    let changes = [
        ("\",2],[", "\",99999999999],["),
        ("\"key_pages\":[[", "\"key_pages\":[[1"),
        ("\"key_pages\":[[", "\"key_pages\":[[0,99999999999],["),
        ("\"keys\":[[0,1]", "\"keys\":[[0,2]"),
        ("\"users\":[[],[]]", "\"users\":[[]]"),
        ("\"sequence\":70,", "\"sequence\":71,"),
    ];
    assert_corrupted(
        &directory,
        &changes.map(|(from, to)| text.replace(from, to)),
    );
    assert_corrupted(&directory, &[format_3::HEADER.to_owned()]);
}

#[test]
fn rejects_corrupted_format_2_journal() {
    let directory = Directory::new();
    let text = include_str!("../../../../tests/samples/long_log.txt");
    let changes = [
        ("\"sealed\":[[0,1]", "\"sealed\":[[0,99999999999]"),
        ("\"sealed\":[[0,1]", "\"sealed\":["),
        ("\"chunk\":0,", "\"chunk\":99999999999,"),
        ("\"chunk\":0,", "\"chunk\":\"0\","),
        ("\"sequence\":7,", ""),
    ];
    assert_corrupted(
        &directory,
        &changes.map(|(from, to)| text.replace(from, to)),
    );
    assert_corrupted(&directory, &[format_2::HEADER.to_owned()]);
}

#[test]
fn small_world_alternates_between_appending_and_rewriting_processes() {
    let directory = Directory::new();
    let appending = directory.file().recent_records_only().always_appending();
    let mut expected = Preset::Keys.world(Flavour::Linux, 1);
    save(&directory.file(), &expected);

    for step in 0..6 {
        let rewriting = directory.file().recent_records_only();
        let appends = step % 3 != 2;
        let file = if appends { &appending } else { &rewriting };
        let before = fs::read(&directory.path).unwrap();
        let mut world = read(file);
        for world in [&mut world, &mut expected] {
            add_records(world, "10.0.1.10", 1);
        }
        save(file, &world);

        assert_eq!(directory.is_journal(), appends, "step {step}");
        let was_appended = fs::read(&directory.path).unwrap().starts_with(&before);
        assert_eq!(was_appended, step % 3 == 1, "step {step}");
        // Serializing compares the keys themselves, and not their digests.
        assert_eq!(saved::write(&directory.read()), saved::write(&expected));
    }
}
