//! Tests for the report about a real cluster.

use dojo_view::report::Report;
use dojo_world::review::Review;
use pulldown_cmark::{Event, Options, Parser, Tag};
use serde_json::json;

use crate::{
    collection::{only, sample},
    example::Files,
    support::assert_contains,
};

fn report(files: &Files) -> Report {
    let world = files.import().unwrap().world;
    Report::of(&world, world.cluster.current(), &Review::of(&world))
}

#[test]
fn every_planted_risk_can_be_read_from_the_report() {
    let markdown = report(&only(sample())).markdown();
    for text in [
        "- **Account:** 111122223333",
        "- **Collected:** 2026-09-14 14:28 UTC",
        "non-FIPS mode, so the HSMs' FIPS 140 validation doesn't apply",
        "| `ca-2024` | EC P-384, private | sign | `issuing_ca` | `old_batch, reports` | **Any wrapping key** | None |",
        "### Warning: A key can both wrap and decrypt",
        "allows traffic from `10.0.0.0/8`",
        "### Warning: Mutual TLS isn't enforced",
        "requires 2 approvals, and only 2 users can approve",
        "| `departed` | Admin | No | Yes |",
        "### Must fix: An HSM isn't responding",
        "Some HSMs lack `tokenizer`",
        "This affects `old_batch`",
        "cloudhsm-pkcs11.cfg` | `10.0.1.12` | **Off** |",
        "Backups are kept for only 14 days",
        "The CA certificate expires in 3 years",
        "| `batch` | **Not examined** |",
        "There's no full key list from `old_batch` and `tokenizer`",
    ] {
        assert_contains(&markdown, text);
    }
}

#[test]
fn every_check_appears_exactly_once() {
    for files in [only(sample()), Files::example()] {
        let report = report(&files);
        let questions = report.needs_data.iter().chain(&report.by_hand);
        let others = report.tables.iter().find(|it| it.title == "Other checks");
        let count = report.problems.len()
            + questions.map(|it| it.checks.len()).sum::<usize>()
            + others.unwrap().rows.len();
        assert_eq!(
            count,
            Review::of(&files.import().unwrap().world).findings.len()
        );
    }
}

#[test]
fn labels_stay_text_in_the_markdown_and_the_csv() {
    for label in [
        "=cmd|' /C calc'!A0",
        "<img src=x> ![a](http://example.com)",
        "a` | `` <b>\n# heading\\|",
    ] {
        let text = sample().replace("\"kek\"", &json!(label).to_string());
        let report = report(&only(text));
        let markdown = report.markdown();
        let mut labels = Vec::new();
        for event in Parser::new_ext(&markdown, Options::ENABLE_TABLES) {
            match event {
                Event::Html(_)
                | Event::InlineHtml(_)
                | Event::Start(Tag::Image { .. } | Tag::Link { .. }) => {
                    panic!("{label}: {event:?}")
                }
                Event::Code(code) => labels.push(code.into_string()),
                _ => {}
            }
        }
        assert!(
            labels.contains(&label.replace('\n', "^J")),
            "{label}: {labels:?}"
        );
        assert!(!report.keys_csv().contains("\"="), "{label}");
    }
}

#[test]
fn the_csv_has_every_key_and_says_that_the_list_is_incomplete() {
    let csv = report(&only(sample())).keys_csv();
    let rows: Vec<_> = csv.lines().skip(1).collect();
    assert_eq!(rows.len(), 7);
    assert!(rows.iter().all(|row| row.ends_with(r#","no""#)), "{csv}");
    assert_contains(
        &csv,
        r#""kek","secret","AES-128","decrypt sign verify wrap","payments","","any-wrapping-key""#,
    );
    assert_contains(&csv, r#""key-export key-purpose""#);
}
