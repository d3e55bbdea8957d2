//! Tests for the report about a real cluster.

use dojo_view::report::Report;
use dojo_world::review::{Review, check_label};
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
        "**Warning:** A key can both wrap and decrypt",
        "allows traffic from `10.0.0.0/8`",
        "**Warning:** Mutual TLS isn't enforced",
        "requires 2 approvals, and only 2 users can approve",
        "| `departed` | Admin | No | Yes |",
        "**Must fix:** An HSM isn't responding",
        "Some HSMs lack `tokenizer`",
        "This affects `old_batch`",
        "cloudhsm-pkcs11.cfg` | `10.0.1.12` | **Off** |",
        "Backups are kept for only 14 days",
        "The CA certificate expires in 3 years",
        "| `batch` | **Not examined** |",
        "7 listed, including 1 that couldn't be examined.",
        "| CA | Example HSM CA | 2030-01-08 |",
        "- `aws ec2 describe-security-groups` at 2026-09-14 14:28:",
        "**Guidance:** AWS CloudHSM User Guide, the cluster's security group (https://",
        "or it will cut them off.**\n\n    aws ec2 revoke-security-group-ingress",
        "There's no full key list from `old_batch` and `tokenizer`",
    ] {
        assert_contains(&markdown, text);
    }
}

#[test]
fn every_check_appears_and_the_counts_add_up() {
    for files in [only(sample()), Files::example()] {
        let report = report(&files);
        let problems = report.problems.iter().map(|it| check_label(it.check));
        let questions = report.needs_data.iter().chain(&report.by_hand);
        let others = report.tables.iter().find(|it| it.title == "Other checks");
        let named: Vec<_> = (problems.chain(questions.flat_map(|it| it.checks.clone())))
            .chain(others.unwrap().rows.iter().map(|row| &*row[0].text))
            .collect();
        let review = Review::of(&files.import().unwrap().world);
        for (check, _) in &review.findings {
            assert!(named.contains(&check_label(*check)), "{check}");
        }
        let counts = report
            .totals
            .iter()
            .map(|it| it.1.split(' ').next().unwrap());
        let total: usize = counts.map(|it| it.parse::<usize>().unwrap()).sum();
        assert_eq!(total, review.findings.len());
    }
}

#[test]
fn a_missing_input_is_explained_once() {
    let markdown = report(&only(sample())).markdown();
    assert_eq!(markdown.matches("didn't reach every HSM").count(), 1);
    assert_eq!(markdown.matches("no full key list").count(), 1);
}

#[test]
fn the_summary_links_to_every_finding_and_each_piece_of_evidence_is_in_the_file() {
    let report = report(&only(sample()));
    let markdown = report.markdown();
    let summary = markdown.split("## Findings").next().unwrap();
    for (number, problem) in (1..).zip(&report.problems) {
        assert_contains(summary, &format!("](#{number}-"));
        assert_contains(&markdown, &format!("### {number}. "));
        assert!(!problem.evidence.is_empty(), "{}", problem.check);
        for line in &problem.evidence {
            assert_contains(&sample(), line.split('`').nth(1).unwrap());
        }
    }
}

#[test]
fn a_key_that_is_not_on_every_hsm_is_marked_in_the_table_and_the_csv() {
    let text = sample();
    let label = text.find("\"label\": \"kek\"").unwrap();
    let label = label + 1 + text[label + 1..].find("\"label\": \"kek\"").unwrap();
    let coverage = "\"cluster-coverage\": \"full\"";
    let start = text[..label].rfind(coverage).unwrap();
    let rest = text[start..].replacen("full", "inconsistent", 1);
    let report = report(&only(text[..start].to_owned() + &rest));

    let marked = report
        .keys
        .rows
        .iter()
        .filter(|row| !row[8].text.is_empty());
    assert_eq!(Vec::from_iter(marked.map(|row| &*row[0].text)), ["kek"]);
    assert_contains(
        &report.keys_csv(),
        r#""keys-in-sync key-export key-purpose""#,
    );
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
                Event::Start(Tag::Link { dest_url, .. }) if dest_url.starts_with('#') => {}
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
