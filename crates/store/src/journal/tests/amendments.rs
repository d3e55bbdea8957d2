//! Saves that record only a change to session keys.

use dojo_cluster::hsm::{Key, KeyOperation, Lifetime, Operation, SessionHandle, Source};

use super::*;
use crate::migrate::FORMAT_4_HEADER;

const IP: &str = "10.0.1.10";

/// Returns a journal in which a crypto user is logged in, and the process that saved it.
fn logged_in() -> (Directory, StateFile, World) {
    let mut world = Preset::Keys.world(Flavour::Linux, 1);
    add_records(&mut world, IP, 64);
    let at = world.clock;
    world.cluster.current_mut().update_hsm(IP, |hsm| {
        hsm.log_in_elsewhere(at, UserType::Cu, "alice").unwrap();
    });
    let directory = Directory::new();
    let file = directory.file();
    save(&file, &world);
    (directory, file, world)
}

fn perform(world: &mut World, operation: KeyOperation) {
    world.clock = world.clock.plus_micros(1);
    let at = world.clock;
    world.cluster.current_mut().update_hsm(IP, |hsm| {
        hsm.perform_elsewhere(at, &Operation::Key(operation))
            .unwrap();
    });
}

fn create_session_key(world: &mut World) -> u32 {
    let hsm = world.cluster.current().hsm_at(IP).unwrap();
    let handle = hsm.next_key_handle();
    let key = Key {
        handle,
        lifetime: Lifetime::Session(SessionHandle::CURRENT),
        ..Key::clone(&hsm.keys()[0])
    };
    perform(world, KeyOperation::Create(&[key], Source::Generated));
    handle
}

#[test]
fn processes_see_each_others_session_keys_and_audit_records() {
    let (directory, first, mut expected) = logged_in();
    let files = [first, directory.file().recent_records_only()];
    let size = directory.size();
    for step in 0..150 {
        let file = &files[step / 5 % 2];
        let mut world = read(file);
        for world in [&mut world, &mut expected] {
            if step % 3 == 2 {
                let older = world.cluster.current().next_key_handle() - 2;
                perform(world, KeyOperation::Delete(older));
            } else {
                create_session_key(world);
            }
        }
        save(file, &world);
        assert!(directory.read() == expected, "step {step}");
    }
    let bytes_per_save = (directory.size() - size) / 150;
    assert!(bytes_per_save < 2_000, "{bytes_per_save}");
}

#[test]
fn a_format_4_file_is_converted_by_its_next_save() {
    let changes: [fn(&mut World); 2] = [
        |world| _ = create_session_key(world),
        |world| add_records(world, IP, 1),
    ];
    for change in changes {
        let (directory, _, mut expected) = logged_in();
        let text = fs::read_to_string(&directory.path).unwrap();
        fs::write(&directory.path, text.replacen(HEADER, FORMAT_4_HEADER, 1)).unwrap();

        let file = directory.file().recent_records_only();
        let mut world = read(&file);
        change(&mut world);
        change(&mut expected);
        save(&file, &world);
        assert!(
            fs::read_to_string(&directory.path)
                .unwrap()
                .starts_with(HEADER)
        );
        assert!(directory.read() == expected);
    }
}

#[test]
fn a_change_that_comes_with_a_session_key_is_saved_too() {
    let (directory, file, mut world) = logged_in();
    create_session_key(&mut world);
    world.record_unsupported("something else");
    save(&file, &world);
    assert!(directory.read() == world);
}

#[test]
fn an_interrupted_amendment_is_ignored_and_then_overwritten() {
    let (directory, file, mut world) = logged_in();
    create_session_key(&mut world);
    save(&file, &world);
    let before = world.clone();
    let size = directory.size() as usize;
    create_session_key(&mut world);
    save(&file, &world);
    let bytes = fs::read(&directory.path).unwrap();

    let mut torn = bytes.clone();
    torn[size + 50..size + 100].fill(0);
    let truncated = [size + 1, size + 100, bytes.len() - 1].map(|length| &bytes[..length]);
    for interrupted in truncated.into_iter().chain([&torn[..]]) {
        fs::write(&directory.path, interrupted).unwrap();
        let file = directory.file();
        let mut reread = read(&file);
        assert!(reread == before);
        create_session_key(&mut reread);
        save(&file, &reread);
        assert!(fs::read(&directory.path).unwrap() == bytes);
    }
}

#[test]
fn a_damaged_amendment_is_an_error() {
    let (directory, file, mut world) = logged_in();
    create_session_key(&mut world);
    save(&file, &world);
    let text = fs::read_to_string(&directory.path).unwrap();
    assert_corrupted(
        &directory,
        &[
            text.replace("\"delta\"", "\"other\""),
            text.replace("\"amends\":\"", "\"amends\":\"x"),
            text.replace("\"removed\":[]", "\"removed\":[1]"),
            format!("{text}{}\n", text.lines().last().unwrap()),
        ],
    );
}

#[test]
fn a_format_5_file_from_a_killed_application_opens() {
    let directory = Directory::new();
    fs::write(
        &directory.path,
        include_str!("../../../../../tests/samples/session_keys_5.txt"),
    )
    .unwrap();
    let world = directory.read();
    let hsms = || {
        world
            .cluster
            .current()
            .nodes()
            .iter()
            .map(|node| node.hsm())
    };
    let labels: Vec<_> = hsms()
        .flat_map(|hsm| hsm.keys())
        .map(|key| &key.label)
        .collect();
    assert_eq!(labels, ["kept"]);
    let key_events = hsms()
        .flat_map(|hsm| hsm.audit_log().iter())
        .filter(|event| event.keys.is_some());
    assert_eq!(key_events.count(), 69);
}
