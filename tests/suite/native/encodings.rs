//! Tests the encodings that commands accept in a user's files.

use super::helpers::{assert_status, run_dojo};
use crate::support::{
    assert_contains,
    native::{NativeEnv, run},
};

/// Returns `text` in UTF-8 without and with a byte order mark, and in both kinds of UTF-16.
fn unicode(text: &str) -> [Vec<u8>; 4] {
    let marked = format!("\u{feff}{text}");
    let utf16 = |to_bytes: fn(u16) -> [u8; 2]| marked.encode_utf16().flat_map(to_bytes).collect();
    [
        text.into(),
        marked.as_str().into(),
        utf16(u16::to_le_bytes),
        utf16(u16::to_be_bytes),
    ]
}

fn windows_1252(text: &str) -> Vec<u8> {
    text.chars().map(|c| u8::try_from(c).unwrap()).collect()
}

#[test]
fn files_are_read_as_unicode_and_others_get_advice() {
    let subnets = r#"{"Subnets":
        [{"Note":"café","SubnetId":"subnet-0123abcd","VpcId":"vpc-0123abcd","AvailabilityZone":"us-east-1a",
        "CidrBlock":"10.9.0.0/24"}]}"#;
    let init = [
        "init",
        "world",
        "--preset",
        "empty-account",
        "--subnets",
        "file",
    ];
    for (args, text, expected) in [
        (&["rehearse", "file"][..], "```\ncat café\n```\n", "café"),
        (
            &["lesson", "check", "file"],
            "host = \"linux\"\n\"café\" = 1\nformat = 2\n",
            "café",
        ),
        (
            &["verify", "file"],
            "{\"program\":\"hsm-dojo\",\n\"kind\":\"task\",\"name\":\"café\"}",
            "the file is a task, not a result",
        ),
        (&init, subnets, "Created"),
    ] {
        let output_for = |bytes| {
            let native = NativeEnv::new();
            native.write_file("file", bytes);
            let output = run_dojo(&native, args);
            output.stdout + &output.stderr
        };
        for bytes in unicode(text) {
            assert_contains(&output_for(bytes), expected);
        }
        let output = output_for(windows_1252(text));
        assert_contains(&output, "line 2 isn't valid UTF-8 or UTF-16 text");
        assert_contains(&output, "Save it as UTF-8");
    }
}

#[test]
fn log_is_explained_in_any_of_the_encodings() {
    let log = "café: CKR_PIN_INCORRECT\r\n";
    let native = NativeEnv::new();
    for bytes in unicode(log).into_iter().chain([windows_1252(log)]) {
        let output = run(native.dojo(&["explain"]), bytes);
        assert_status(&output, 0);
        assert_contains(&output.stdout, "error/ckr-pin-incorrect");
    }
}
