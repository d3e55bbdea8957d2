//! Tests that listing keys and saving the lab still work when the cluster has many keys.

use std::{collections::BTreeMap, fs, rc::Rc};

use dojo_cluster::hsm::Key;
use dojo_lab::{
    Lab,
    save::{
        SavedLab,
        chunks::{ChunkReader, ChunkWriter},
    },
};
use dojo_world::{Preset, World};
use serde_json::Value;

use crate::{
    keys::common::{GENERATE_AES, count, set_attribute, share},
    support::{Terminal, aws_shell::Shell, load_lab, native::NativeEnv},
};

/// Adds copies of the first key in the `keys` preset until each HSM has `total` keys.
fn fill_with_keys(world: &mut World, total: u32) {
    // The preset's ten keys use handles 6 through 15.
    const FIRST_HANDLE: u32 = 6;
    const FIRST_FREE_HANDLE: u32 = 16;

    let template = Rc::clone(&world.cluster.current().nodes()[0].hsm().keys()[0]);
    for handle in FIRST_FREE_HANDLE..FIRST_HANDLE + total {
        let key = Rc::new(Key {
            handle,
            label: format!("key-{handle}"),
            ..Key::clone(&template)
        });
        for hsm in world.cluster.current_mut().hsms_mut() {
            assert!(hsm.put_key(&key));
        }
    }
}

fn lab_with_keys(total: u32) -> Lab {
    let lab = Terminal::sandbox(Preset::Keys).lab;
    let mut saved: Value = serde_json::from_str(&lab.save()).unwrap();
    let mut world = lab.world().clone();
    fill_with_keys(&mut world, total);
    saved["state"]["world"] = serde_json::to_value(world).unwrap();
    load_lab(&saved.to_string()).unwrap()
}

#[test]
fn full_hsm_lists_its_keys_and_saves_incrementally() {
    let mut shell = Shell(Terminal::from_lab(lab_with_keys(3_299)));
    shell.start_cli("alice");

    let mut writer = ChunkWriter::default();
    let mut stored = BTreeMap::new();
    // Saves the lab, checks that it reads back, and returns the number of bytes written.
    let mut save = |lab: &Lab| {
        let saved = lab.save_chunked(&mut writer);
        let new_chunks: Vec<_> = saved
            .chunks
            .iter()
            .filter(|key| !stored.contains_key(*key))
            .cloned()
            .collect();
        for key in &new_chunks {
            stored.insert(key.clone(), writer.text(key).unwrap());
        }
        let reloaded = SavedLab::read_chunked(
            &saved.head,
            &mut ChunkReader::new(|key| stored.get(key).cloned()),
        )
        .unwrap();
        assert_eq!(reloaded.save(), lab.save());
        saved.head.len()
            + new_chunks
                .iter()
                .map(|key| stored[key].len())
                .sum::<usize>()
    };
    let full_size = save(&shell.0.lab);

    assert_eq!(
        shell.error(
            "key generate-asymmetric-pair ec --curve secp256r1 --public-label a --private-label b"
        ),
        "Maximum number of keys reached"
    );
    shell.data(&format!("{GENERATE_AES} last"));
    assert_eq!(
        shell.error(&format!("{GENERATE_AES} more")),
        "Maximum number of keys reached"
    );
    shell.data(&set_attribute("key-1000", "sign", "false"));
    let incremental_size = save(&shell.0.lab);
    assert!(
        incremental_size * 10 < full_size,
        "{incremental_size} of {full_size}"
    );
    assert!(full_size < 1_000_000, "{full_size}");

    assert_eq!(count(&mut shell, ""), 3_297);
    assert_eq!(
        count(&mut shell, "--filter attr.sign=false attr.key-type=aes"),
        1
    );
    let (rows, total) = dojo_view::keys(shell.0.lab.world().cluster.current(), "", 50);
    assert_eq!(rows.len(), 50);
    assert_eq!(total, 3_300);
    let (_, matching) = dojo_view::keys(shell.0.lab.world().cluster.current(), "KEY-100", 50);
    assert_eq!(matching, 11);
}

#[test]
fn asymmetric_keys_have_a_lower_limit_that_spares_saved_keys() {
    const PAIR: &str =
        "key generate-asymmetric-pair ec --curve secp256r1 --public-label a --private-label b";
    let with_asymmetric_keys = |total: u32| {
        let mut shell = Shell(Terminal::sandbox(Preset::ActiveCluster));
        shell.start_cli("alice");
        shell.data(PAIR);
        let mut world = shell.0.lab.world().clone();
        let template = Rc::clone(&world.cluster.current().nodes()[0].hsm().keys()[1]);
        for handle in (1..=total - 2).map(|offset| template.handle + offset) {
            let key = Rc::new(Key {
                handle,
                ..Key::clone(&template)
            });
            for hsm in world.cluster.current_mut().hsms_mut() {
                assert!(hsm.put_key(&key));
            }
        }
        let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
        terminal.lab.set_world(world);
        terminal.save_and_reload();
        let mut shell = Shell(terminal);
        shell.start_cli("alice");
        shell
    };

    let mut shell = with_asymmetric_keys(3_331);
    shell.data(PAIR);
    assert_eq!(shell.error(PAIR), "Maximum number of keys reached");

    let mut shell = with_asymmetric_keys(3_400);
    assert_eq!(shell.error(PAIR), "Maximum number of keys reached");
    shell.data(&format!("{GENERATE_AES} symmetric"));
    for node in shell.0.cluster().nodes() {
        assert_eq!(node.hsm().keys().len(), 3_401);
    }
}

#[test]
fn scripts_share_many_keys_through_a_state_file() {
    let native = NativeEnv::installed("--preset keys");
    let kmu = "key_mgmt_util singlecmd loginHSM -u CU -s alice -p";
    assert!(
        native
            .bash_ok(&format!("{kmu} password1 findKey -l card-data"))
            .contains("\nCommand: findKey -l card-data\n\nTotal number of keys present 1\n")
    );
    assert_eq!(
        native.bash(&format!("{kmu} wrong-1 findKey")).status,
        Some(1)
    );

    native.bash_ok(
        "{ echo loginHSM -u CU -s alice -p password1; for n in $(seq 300); do echo genSymKey -t 31 \
         -s 32 -l k$n; done; } | key_mgmt_util",
    );
    let size = || fs::metadata(native.path("w.json")).unwrap().len();
    let as_alice = "export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1; cloudhsm-cli";
    let before = size();
    native.bash_ok(&format!("{as_alice} {}", share("k150", "bob")));
    assert!(
        size() - before < before / 4,
        "a save should append only one page of keys, but the file grew from {before} to {} bytes",
        size()
    );

    let listing = native.bash_ok(&format!("{as_alice} key list"));
    let listing: Value = serde_json::from_str(&listing).unwrap();
    assert_eq!(listing["data"]["total_key_count"], 307);
    native.bash_ok(
        "hsm-dojo check w.json 'key label=k150,shared=bob' 'not key label=k151,shared=bob'",
    );
    assert_eq!(
        native
            .bash("hsm-dojo check w.json 'not key colour=red'")
            .status,
        Some(2)
    );
}
