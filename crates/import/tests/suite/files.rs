//! Recognizing files, and rejecting the ones that can't be trusted.

use std::fs;

use dojo_base::saved;
use dojo_import::Importer;
use dojo_world::review::Review;
use serde_json::{Deserializer, Value, json};

use crate::{
    example::Files,
    support::{assert_contains, assert_not_contains, root},
};

#[test]
fn reads_what_powershell_saves_under_any_name() {
    let files = Files::example();
    let convert = |(index, bytes): (usize, &Vec<u8>)| {
        let text = format!("\u{feff}{}", String::from_utf8_lossy(bytes)).replace('\n', "\r\n");
        let utf16 = text.encode_utf16().flat_map(u16::to_le_bytes);
        (format!("{index:02}.txt"), utf16.collect())
    };
    let converted = Files(files.0.values().enumerate().map(convert).collect());
    let [old, new] = [files, converted].map(|it| it.import().unwrap());
    assert_eq!(new.summary.skipped, []);
    assert!(old.world.cluster == new.world.cluster);
}

#[test]
fn rejects_files_that_it_cannot_trust() {
    let example = Files::example();
    let users = &example.0["users.json"];
    let other_ca = dojo_cluster::assets::installed("customerCA.crt").unwrap();
    let cases: [(&[u8], &str); 7] = [
        (&users[..users.len() / 2], "is truncated"),
        (b"", "is empty"),
        (br#"{"error_code": 1, "data": "No user"}"#, "failed command"),
        (b"\nAn error occurred (AccessDenied)", "failed command"),
        (b"-----BEGIN EC PRIVATE KEY-----\nAA", "private key"),
        (b"Users on server 0(10.0.1.12):\n", "Client SDK 5"),
        (br#"{"error_code":0,"data":{"user":3}}"#, "contradicts"),
    ];
    for (bytes, expected) in cases {
        let error = example.clone().with("x", bytes).error();
        assert_contains(&error, "`x`");
        assert_contains(&error, expected);
    }
    for files in [
        example.clone().with("customerCA.crt", other_ca),
        example
            .clone()
            .set("clusters.json", "/Clusters/0/VpcId", "vpc-12345678"),
        example
            .clone()
            .set("users.json", "/data/users/4/username", "other"),
        example.set(
            "cloudhsm-cli.cfg",
            "/clusters/0/cluster/cluster_id",
            "cluster-b",
        ),
    ] {
        assert_contains(&files.error(), "from different clusters");
    }
}

#[test]
fn skips_unrelated_files_and_keeps_no_secret() {
    let files = Files::example()
        .with("credentials", "[default]\naws_secret_access_key = hunter2")
        .with("photo", [0xff, 0xd8, 0, 1])
        .set("clusters.json", "/Clusters/0/PreCoPassword", "hunter2");
    let imported = files.import().unwrap();
    let skipped: Vec<_> = imported.summary.skipped.iter().map(|it| &it.0).collect();
    assert_eq!(skipped, ["credentials", "photo"]);
    assert_not_contains(&saved::write(&imported.world), "hunter2");
}

fn pointers(json: &Value, pointer: &str) -> Vec<String> {
    let names: Vec<_> = match json {
        Value::Object(members) => members.keys().cloned().collect(),
        Value::Array(items) => (0..items.len().min(2)).map(|it| it.to_string()).collect(),
        _ => return vec![pointer.to_owned()],
    };
    let below = |name: String| {
        let child = json.pointer(&format!("/{name}")).unwrap();
        pointers(child, &format!("{pointer}/{name}"))
    };
    names.into_iter().flat_map(below).collect()
}

#[test]
fn no_value_causes_a_panic_or_reaches_a_command() {
    const HOSTILE: &str = "$(é)";
    let example = Files::example();
    for name in [
        "clusters.json",
        "security-groups.json",
        "users.json",
        "backups.json",
    ] {
        let original = example.json(name);
        for pointer in pointers(&original, "") {
            let mut json = original.clone();
            let value = json.pointer_mut(&pointer).unwrap();
            *value = value
                .as_str()
                .map_or(json!(u64::MAX), |it| json!(format!("{it}{HOSTILE}")));
            let Ok(imported) = example.clone().with(name, json.to_string()).import() else {
                continue;
            };
            let findings = Review::of(&imported.world).findings.into_iter();
            let commands = findings.filter_map(|(_, finding)| finding.command);
            for command in commands.chain(imported.summary.missing.into_iter().map(|it| it.1)) {
                assert_not_contains(&command, HOSTILE);
            }
        }
    }

    let files = example.set("users.json", "/data/users/1/username", "../a b");
    let world = files.import().unwrap().world;
    assert!(world.home_file("../a b.key").is_none());
    assert!(world.home_file("other-users.key").is_some());
}

#[test]
fn reads_the_responses_in_the_reference() {
    let mut read = 0;
    for entry in fs::read_dir(root().join("docs/reference")).unwrap() {
        let text = fs::read_to_string(entry.unwrap().path()).unwrap_or_default();
        for (start, _) in text.match_indices("\n{") {
            let mut documents = Deserializer::from_str(&text[start..]).into_iter::<Value>();
            let Some(Ok(json)) = documents.next() else {
                continue;
            };
            if json.get("error_code").is_some_and(|code| code != 0) {
                continue;
            }
            let mut importer = Importer::default();
            let result = importer.add("response", json.to_string().as_bytes(), None);
            assert_eq!(result, Ok(()), "{json}");
            if json["Clusters"][0].is_object() {
                Review::of(&importer.build(None, 1, 0).unwrap().world);
                read += 1;
            }
        }
    }
    assert!(read >= 2, "{read}");
}
