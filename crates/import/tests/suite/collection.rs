//! Tests for reading the file that `check-cluster.sh` saves.

use std::fs;

use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_world::review::{Need, Review};

use crate::{
    example::Files,
    support::{assert_contains, assert_not_contains, root},
};

/// The script's output on a cluster that has many problems, in format 1.
pub(crate) fn sample() -> String {
    fs::read_to_string(root().join("tests/samples/collection_1.txt")).unwrap()
}

pub(crate) fn only(text: impl Into<Vec<u8>>) -> Files {
    Files([("first.txt".to_owned(), text.into())].into())
}

/// Removes the records whose command has `part`.
fn without(text: &str, part: &str) -> String {
    let mut records: Vec<_> = text.split("\ncommand: ").collect();
    records.retain(|record| !record.lines().next().unwrap().contains(part));
    let text = records.join("\ncommand: ");
    text.trim_end().trim_end_matches("end").to_owned() + "\nend\n"
}

fn next_day(text: &str) -> String {
    text.replace("time: 2026-09-14", "time: 2026-09-15")
}

fn statuses(files: &Files) -> Vec<(ReviewCheck, ReviewStatus)> {
    let findings = Review::of(&files.import().unwrap().world)
        .findings
        .into_iter();
    findings.map(|(check, it)| (check, it.status)).collect()
}

#[test]
fn it_reads_the_same_however_it_was_saved() {
    let expected = statuses(&only(sample()));
    let utf16 = "\u{feff}".to_owned() + &sample();
    let variants: [Vec<u8>; 3] = [
        sample().replace('\n', "\r\n").into(),
        format!("\u{feff}{}\n\n", sample()).into(),
        utf16.encode_utf16().flat_map(u16::to_le_bytes).collect(),
    ];
    for variant in variants {
        assert_eq!(statuses(&only(variant)), expected);
    }
}

#[test]
fn a_damaged_or_unknown_file_is_rejected_with_the_cause() {
    let text = sample();
    let key = "|-----BEGIN PRIVATE KEY-----\nstatus: 0";
    for (text, cause) in [
        (text[..text.len() / 2].to_owned(), "is incomplete"),
        (
            text.replace("collection 1", "collection 2"),
            "newer version",
        ),
        (text.replacen("status: 0", key, 1), "has a private key"),
        (text.repeat(2), "corrupted"),
        (
            without(&text, "describe-clusters"),
            "AWS's description of the cluster",
        ),
    ] {
        assert_contains(&only(text).error(), cause);
    }
}

#[test]
fn a_failed_or_interrupted_command_only_leaves_its_checks_needing_data() {
    let routes = "describe-route-tables";
    let (start, rest) = sample()
        .split_once(routes)
        .map(|(a, b)| (a.to_owned(), b.to_owned()))
        .unwrap();
    for ending in ["status: 254", "status: 124", ""] {
        let text = format!("{start}{routes}{}", rest.replacen("status: 0", ending, 1));
        let files = only(text);
        assert_eq!(
            files.finding(ReviewCheck::PrivateSubnets).need,
            Some(Need::Data)
        );
        assert_eq!(
            files.finding(ReviewCheck::Activated).status,
            ReviewStatus::Passed
        );
    }
}

#[test]
fn an_owners_later_file_adds_their_keys_and_replaces_older_answers() {
    let first = without(&sample(), "crypto-user payments");
    assert_eq!(
        only(first.clone()).finding(ReviewCheck::KeyPurpose).need,
        Some(Need::Data)
    );

    let second =
        next_day(&without(&sample(), "crypto-user issuing_ca")).replace("\"14\"", "\"90\"");
    // The order of the names mustn't matter.
    for name in ["a.txt", "z.txt"] {
        let files = only(first.clone()).with(name, second.clone());
        assert_contains(
            &files.finding(ReviewCheck::KeyExport).risk,
            "`ca-2024`, `pan-dek` (2 keys), and `kek`",
        );
        let retention = files.finding(ReviewCheck::BackupRetention);
        assert_eq!(retention.title, "Backups are kept for 90 days");
        assert_eq!(retention.evidence[0].file, name);
    }
}

#[test]
fn a_key_that_was_fixed_between_two_runs_is_no_longer_reported() {
    let fixed = next_day(&sample()).replace("\"extractable\": true", "\"extractable\": false");
    let finding = only(sample())
        .with("second.txt", fixed)
        .finding(ReviewCheck::KeyExport);
    assert!(!finding.is_problem(), "{finding:?}");
}

#[test]
fn files_about_two_clusters_are_never_combined() {
    let other = sample().replace("cluster-jmabkl4s6ro", "cluster-aaaaaaaaaaa");
    assert_contains(
        &only(sample()).with("other.txt", other).error(),
        "one cluster at a time",
    );
}

#[test]
fn the_script_itself_is_skipped() {
    let script = fs::read(root().join("static/runbooks/check-cluster.sh")).unwrap();
    let imported = only(sample())
        .with("check-cluster.sh", script)
        .import()
        .unwrap();
    assert_eq!(imported.summary.skipped[0].0, "check-cluster.sh");
}

#[test]
fn a_missing_attribute_is_never_read_as_off() {
    let text = sample().replace("\"extractable\"", "\"other\"");
    let finding = only(text).finding(ReviewCheck::KeyExport);
    assert_eq!(finding.need, Some(Need::Data));
    assert_contains(&finding.fix, "current version of CloudHSM CLI");
}

#[test]
fn retired_algorithms_get_a_warning() {
    let triple_des = sample().replace("\"key-type\": \"aes\"", "\"key-type\": \"des3\"");
    let finding = only(triple_des).finding(ReviewCheck::KeyAlgorithms);
    assert_eq!(finding.status, ReviewStatus::Warning);
    assert_not_contains(&finding.risk, "ca-2024");

    for (bits, is_retired) in [(1_024, true), (2_048, false)] {
        let rsa = format!("\"key-type\": \"rsa\", \"modulus-size-bits\": {bits}");
        let finding = only(sample().replace("\"key-type\": \"ec\"", &rsa))
            .finding(ReviewCheck::KeyAlgorithms);
        assert_eq!(finding.is_problem(), is_retired, "{bits}");
    }
}
