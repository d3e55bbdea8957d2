//! Tests the journal through the state file API.

mod backups;

use std::{fs, path::PathBuf};

use dojo_cluster::{hsm::UserType, secret::Secret};
use dojo_lab::host::{Flavour, MachineId, Preset};
use tempfile::TempDir;

use super::*;
use crate::{FileError, SharedWorld, State, StateError, state_file::StateFile};

const IPS: [&str; 3] = ["10.0.2.9", "10.0.3.11", "10.0.1.12"];

/// A folder with a state file.
struct Folder {
    _folder: TempDir,
    path: PathBuf,
}

impl Folder {
    fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        Self {
            path: folder.path().join("world"),
            _folder: folder,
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

fn world() -> World {
    Preset::ThreeHsms.world(Flavour::Linux, 1)
}

/// Adds records to the audit log of an HSM: an even number.
fn record(world: &mut World, ip: &str, records: usize) {
    for _ in 0..records / 2 {
        world.clock = world.clock.plus_micros(1);
        let at = world.clock;
        world.cluster.change_device(ip, |hsm| {
            hsm.log_in_elsewhere(at, UserType::Co, "admin").unwrap();
            hsm.log_out_elsewhere(at);
        });
    }
}

fn lengths(world: &World) -> Vec<usize> {
    world
        .cluster
        .nodes()
        .iter()
        .map(|node| node.hsm().audit_log().len())
        .collect()
}

#[test]
fn a_world_with_a_short_log_is_one_text_and_a_long_one_is_read_back_unchanged() {
    let (folder, mut world) = (Folder::new(), world());
    let file = folder.file();
    for (records, is_journal) in [
        (0, false),
        (20, false),
        (80, true),
        (2, true),
        (500, true),
        (64, true),
    ] {
        for ip in IPS {
            record(&mut world, ip, records);
        }
        save(&file, &world);
        assert_eq!(
            (
                folder.is_journal(),
                read(&file) == world,
                folder.read() == world
            ),
            (is_journal, true, true)
        );
    }
    save(&file, &self::world());
    assert_eq!(
        (folder.is_journal(), folder.read() == self::world()),
        (false, true)
    );
}

#[test]
fn the_bytes_of_a_save_do_not_grow_with_the_log() {
    let (folder, mut world) = (Folder::new(), world());
    let file = folder.file();
    let (mut appended, mut rewritten) = (Vec::new(), 0);
    for round in 0..600 {
        record(&mut world, IPS[round % 3], 16);
        let before = if round > 100 { folder.size() } else { u64::MAX };
        save(&file, &world);
        match folder.size().checked_sub(before) {
            Some(bytes) => appended.push(bytes),
            None => rewritten += usize::from(round > 100),
        }
    }
    let (first, last) = (&appended[..50], &appended[appended.len() - 50..]);
    assert!(
        last.iter().max() <= first.iter().max().map(|most| most * 11 / 10).as_ref(),
        "{first:?} {last:?}"
    );
    assert!(
        (1..=40).contains(&rewritten),
        "the file is written anew now and then: {rewritten}"
    );
    let whole = fs::read_to_string(&folder.path).unwrap();
    let log = whole
        .lines()
        .filter(|line| line.starts_with("{\"key\":"))
        .map(str::len)
        .sum::<usize>() as u64;
    assert!(
        folder.size() < 2 * log.max(GROWTH_BYTES_MIN) + (1 << 16),
        "{} for {log}",
        folder.size()
    );
    assert_eq!(folder.read(), world);
}

#[test]
fn a_save_that_is_cut_off_at_any_byte_leaves_the_one_before() {
    let (folder, mut before) = (Folder::new(), world());
    record(&mut before, IPS[0], 100);
    save(&folder.file(), &before);
    let size = folder.size();
    let mut after = before.clone();
    record(&mut after, IPS[0], 64);
    let file = folder.file();
    // As the program does: the world that is changed is the one that was read.
    let mut world = read(&file);
    record(&mut world, IPS[0], 64);
    save(&file, &world);
    assert!(world == after);
    let whole = fs::read(&folder.path).unwrap();
    assert!(whole.len() as u64 > size, "it was appended");
    for end in (size..whole.len() as u64)
        .step_by(997)
        .chain([size, whole.len() as u64 - 1])
    {
        fs::write(&folder.path, &whole[..usize::try_from(end).unwrap()]).unwrap();
        let file = folder.file();
        let mut world = read(&file);
        assert_eq!(world, before, "cut off at {end}");
        record(&mut world, IPS[0], 64);
        save(&file, &world);
        assert_eq!(
            folder.read(),
            after,
            "and the next save removes what is left"
        );
    }
}

#[test]
fn processes_that_take_turns_lose_no_record() {
    let (folder, mut expected) = (Folder::new(), world());
    save(&folder.file(), &expected);
    let processes = [
        folder.file(),
        folder.file().recent_records_only(),
        folder.file().recent_records_only(),
    ];
    for round in 0..120 {
        let file = if round % 7 == 0 {
            &folder.file().recent_records_only()
        } else {
            &processes[round % 3]
        };
        let mut world = read(file);
        assert_eq!(lengths(&world), lengths(&expected), "{round}");
        for world in [&mut world, &mut expected] {
            record(world, IPS[round % 2], 10);
        }
        save(file, &world);
    }
    assert_eq!(folder.read(), expected);
    assert_eq!(read(&processes[0]), expected);
    let recent = read(&folder.file().recent_records_only());
    let log = recent.cluster.at(IPS[0]).unwrap().audit_log();
    assert!(
        log.get(0).is_none() && log.len() > 600,
        "old records are not in memory"
    );
}

#[test]
fn a_log_that_goes_back_is_saved_as_it_is() {
    let (folder, mut world) = (Folder::new(), world());
    let file = folder.file();
    let mut states = Vec::new();
    for _ in 0..6 {
        states.push(world.clone());
        record(&mut world, IPS[1], 50);
        save(&file, &world);
    }
    for index in [5, 2, 4, 1, 5, 0, 3] {
        save(&file, &states[index]);
        assert_eq!(
            (read(&file), folder.read()),
            (states[index].clone(), states[index].clone()),
            "{index}"
        );
        // Another way from there.
        let mut other = states[index].clone();
        record(&mut other, IPS[1], 150);
        record(&mut other, IPS[2], 80);
        save(&file, &other);
        assert_eq!(
            (read(&file), folder.read()),
            (other.clone(), other),
            "{index}"
        );
    }
}

#[test]
fn an_hsm_that_is_removed_and_added_again_begins_a_log_of_its_own() {
    let (folder, mut world) = (Folder::new(), world());
    let file = folder.file();
    for ip in IPS {
        record(&mut world, ip, 150);
    }
    save(&file, &world);
    let mut world = read(&file);
    world.cluster.remove(IPS[0]);
    world.add_hsm().unwrap();
    let added = world.cluster.nodes()[2].eni_ip.clone();
    save(&file, &world);
    for _ in 0..3 {
        let mut now = read(&file);
        assert_eq!(now, world);
        record(&mut now, &added, 90);
        save(&file, &now);
        world = now;
    }
    assert_eq!(folder.read(), world);
}

#[test]
fn a_file_that_was_replaced_by_a_copy_is_read_anew() {
    let (folder, mut world) = (Folder::new(), world());
    let file = folder.file();
    record(&mut world, IPS[0], 100);
    save(&file, &world);
    let copy = fs::read(&folder.path).unwrap();
    let first = read(&file);
    let mut one = first.clone();
    record(&mut one, IPS[0], 100);
    save(&file, &one);
    fs::write(&folder.path, copy).unwrap();
    let mut other = read(&file);
    assert_eq!(other, first);
    other.clock = other.clock.plus_micros(1_000_000);
    record(&mut other, IPS[0], 100);
    save(&file, &other);
    assert_eq!((read(&file), folder.read()), (other.clone(), other));
}

#[test]
fn the_newest_records_of_a_very_long_log_are_kept() {
    let (folder, mut world) = (Folder::new(), world());
    let file = folder.file();
    let bound = LOG_CHUNKS_KEPT * 64;
    record(&mut world, IPS[0], bound + 10_000);
    save(&file, &world);
    let chunks = || chunk_lines(&fs::read(&folder.path).unwrap(), 0).count();
    assert_eq!(chunks(), LOG_CHUNKS_KEPT);
    // A process that has no old records in memory writes the file anew, too.
    let (other, mut most) = (folder.file().recent_records_only(), 0);
    while chunks() > most {
        most = chunks();
        for _ in 0..40 {
            let mut recent = read(&other);
            for world in [&mut recent, &mut world] {
                record(world, IPS[0], 2);
                world
                    .put_file(MachineId::Instance, "large", Some("x".repeat(60_000)))
                    .unwrap();
            }
            save(&other, &recent);
        }
    }
    assert!(
        most > LOG_CHUNKS_KEPT && chunks() <= LOG_CHUNKS_KEPT + 1,
        "{most} {}",
        chunks()
    );
    let read = folder.read();
    let log = read.cluster.at(IPS[0]).unwrap().audit_log();
    assert_eq!(lengths(&read), lengths(&world));
    assert!(log.iter().count() >= bound && log.iter().count() < bound + 128);
    assert_eq!(
        log.last(),
        world.cluster.at(IPS[0]).unwrap().audit_log().last()
    );
    let (rows, _) =
        dojo_lab::view::audit(&read, &dojo_lab::view::AuditFilter::default(), usize::MAX);
    assert!(rows.len() >= bound, "the rest can be shown");
}

#[test]
fn a_change_of_one_user_among_many_appends_one_page() {
    let (folder, mut world) = (Folder::new(), Preset::Big.world(Flavour::Linux, 1));
    let file = folder.file();
    save(&file, &world);
    let whole = saved::write(&world).len() as u64;
    assert!(
        folder.size() < whole / 15,
        "equal pages are written once: {} of {whole}",
        folder.size()
    );
    let addresses: Vec<_> = world
        .cluster
        .nodes()
        .iter()
        .map(|node| node.eni_ip.clone())
        .collect();
    let pages = || {
        fs::read_to_string(&folder.path)
            .unwrap()
            .matches(r#""chunk":{"users":"#)
            .count()
    };
    let other = folder.file();
    for (round, on) in [&addresses[..], &addresses[3..5]].into_iter().enumerate() {
        let (before, password) = (
            pages(),
            Secret::new(&world.salt, &format!("password{round}")),
        );
        for ip in on {
            world.cluster.change_device(ip, |hsm| {
                hsm.set_user_password(UserType::Cu, "user_700", password.clone())
            });
        }
        save(&file, &world);
        assert_eq!(pages(), before + 1);
        assert!(read(&other) == world && read(&file) == world);
    }
}

#[track_caller]
fn assert_refused(folder: &Folder, texts: &[String]) {
    for text in texts {
        fs::write(&folder.path, text).unwrap();
        let refused = folder.file().read();
        let is_damaged = matches!(
            &refused,
            Err(FileError {
                error: StateError::Damaged(_),
                ..
            })
        );
        assert!(is_damaged, "{}", &text[text.len().saturating_sub(300)..]);
        assert!(fs::read_to_string(&folder.path).unwrap() == *text);
    }
}

/// Returns a journal without its last two lines, and without the one before the last.
fn without_lines(text: &str) -> [String; 2] {
    let lines: Vec<&str> = text.lines().collect();
    let (first, last) = (&lines[..lines.len() - 2], &lines[lines.len() - 1..]);
    [
        first.join("\n") + "\n",
        [first, last].concat().join("\n") + "\n",
    ]
}

#[test]
fn a_damaged_file_is_refused_and_left_as_it_is() {
    let (folder, mut world) = (Folder::new(), world());
    record(&mut world, IPS[0], 200);
    let password = Secret::new(&world.salt, "password1");
    world.cluster.change_device(IPS[1], |hsm| {
        *hsm = hsm.clone().with_crypto_users(100, &password)
    });
    save(&folder.file(), &world);
    let text = fs::read_to_string(&folder.path).unwrap();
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
    assert_refused(&folder, &changes.map(|(from, to)| text.replace(from, to)));
    assert_refused(&folder, &[HEADER.to_owned()]);
    assert_refused(&folder, &without_lines(&text));
    fs::write(
        &folder.path,
        text.replacen("\"format\":4", "\"format\":5", 1),
    )
    .unwrap();
    let refused = StateFile::open(&folder.path);
    assert!(
        matches!(
            refused,
            Err(FileError {
                error: StateError::Newer(5),
                ..
            })
        ),
        "{refused:?}"
    );
}

#[test]
fn a_corrupted_footer_is_reported_instead_of_falling_back_to_the_save_before() {
    let folder = Folder::new();
    let file = folder.file();
    let mut world = world();
    for _ in 0..2 {
        record(&mut world, IPS[0], 100);
        save(&file, &world);
    }
    let text = fs::read_to_string(&folder.path).unwrap();
    assert_refused(&folder, &[format!("{}?\n", text.trim_end())]);
}

#[test]
fn a_damaged_file_of_format_3_is_refused_and_left_as_it_is() {
    let folder = Folder::new();
    let text = include_str!("../../../../tests/samples/backups_3.txt");
    let changes = [
        ("\",2],[", "\",99999999999],["),
        ("\"key_pages\":[[", "\"key_pages\":[[1"),
        ("\"key_pages\":[[", "\"key_pages\":[[0,99999999999],["),
        ("\"keys\":[[0,1]", "\"keys\":[[0,2]"),
        ("\"users\":[[],[]]", "\"users\":[[]]"),
        ("\"sequence\":70,", "\"sequence\":71,"),
    ];
    assert_refused(&folder, &changes.map(|(from, to)| text.replace(from, to)));
    assert_refused(&folder, &[format_3::HEADER.to_owned()]);
}

#[test]
fn a_damaged_file_of_format_2_is_refused_and_left_as_it_is() {
    let (folder, text) = (
        Folder::new(),
        include_str!("../../../../tests/samples/long_log.txt"),
    );
    let changes = [
        ("\"sealed\":[[0,1]", "\"sealed\":[[0,99999999999]"),
        ("\"sealed\":[[0,1]", "\"sealed\":["),
        ("\"chunk\":0,", "\"chunk\":99999999999,"),
        ("\"chunk\":0,", "\"chunk\":\"0\","),
        ("\"sequence\":7,", ""),
    ];
    assert_refused(&folder, &changes.map(|(from, to)| text.replace(from, to)));
    assert_refused(&folder, &[format_2::HEADER.to_owned()]);
}
