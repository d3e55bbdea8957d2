//! Journals in which a power failure, or something else, left a block of NUL bytes.

use super::*;

const BLOCK_BYTES: usize = 512;

/// Makes a change whose save has an audit log chunk, a page of users, a world line, and a footer.
fn change(world: &mut World, round: usize) {
    add_records(world, IPS[0], 64);
    let password = Secret::new(&world.salt, &format!("password{round}"));
    world.cluster.current_mut().update_hsm(IPS[1], |hsm| {
        hsm.set_user_password(UserType::Cu, "user_70", password)
    });
}

/// Saves a world three times, and returns the world and the file's size after each save.
fn three_saves(directory: &Directory) -> [(World, usize); 3] {
    let mut world = new_world();
    let password = Secret::new(&world.salt, "password");
    world.cluster.current_mut().update_hsm(IPS[1], |hsm| {
        *hsm = hsm.clone().with_crypto_users(100, &password);
    });
    let file = directory.file();
    [0, 1, 2].map(|round| {
        change(&mut world, round);
        save(&file, &world);
        (world.clone(), directory.size() as usize)
    })
}

fn without_blocks(bytes: &[u8], starts: &[usize]) -> String {
    let mut bytes = bytes.to_vec();
    for &start in starts {
        let end = bytes.len().min(start + BLOCK_BYTES);
        bytes[start..end].fill(0);
    }
    String::from_utf8(bytes).unwrap()
}

/// Returns the offset of the footer that ends at `end`.
fn footer_start(bytes: &[u8], end: usize) -> usize {
    bytes[..end - 1]
        .iter()
        .rposition(|it| *it == b'\n')
        .unwrap()
        + 1
}

#[test]
fn a_torn_append_opens_at_the_previous_save_and_is_then_replaced() {
    let directory = Directory::new();
    let [_, (before, start), (after, end)] = three_saves(&directory);
    let bytes = fs::read(&directory.path).unwrap();
    let footer = footer_start(&bytes, end);

    let in_footer = [footer - 1, footer, footer + 20, end - 1];
    for block in (start..end).step_by(3 * BLOCK_BYTES).chain(in_footer) {
        fs::write(&directory.path, without_blocks(&bytes, &[block])).unwrap();
        assert!(directory.read() == before, "block at {block}");

        let file = directory.file().recent_records_only();
        let mut world = read(&file);
        change(&mut world, 2);
        save(&file, &world);
        assert!(directory.read() == after, "block at {block}");
        assert!(!fs::read(&directory.path).unwrap().contains(&0));
    }
}

#[test]
fn damage_before_the_last_append_is_an_error() {
    let directory = Directory::new();
    let [_, (_, start), (_, end)] = three_saves(&directory);
    let bytes = fs::read(&directory.path).unwrap();
    let earlier_footer = footer_start(&bytes, start);
    let last_footer = footer_start(&bytes, end);
    let shared_page = str::from_utf8(&bytes).unwrap().find("user_10").unwrap();
    let last_world = last_footer - 2 * BLOCK_BYTES;

    let damaged = [
        &[shared_page][..],
        &[shared_page, last_world],
        &[earlier_footer - 2 * BLOCK_BYTES, last_world],
        &[earlier_footer - 1, last_world],
        &[earlier_footer - 1, last_footer - 1],
    ];
    assert_corrupted(&directory, &damaged.map(|it| without_blocks(&bytes, it)));
}

#[test]
fn losing_an_earlier_footer_undoes_nothing() {
    let directory = Directory::new();
    let [_, (_, start), (after, _)] = three_saves(&directory);
    let bytes = fs::read(&directory.path).unwrap();
    let block = footer_start(&bytes, start) + 10 - BLOCK_BYTES;
    fs::write(&directory.path, without_blocks(&bytes, &[block])).unwrap();
    assert!(directory.read() == after);
}
