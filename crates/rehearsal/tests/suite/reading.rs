//! Turning Markdown into steps, and writing corrections back.

use std::collections::BTreeMap;

use dojo_rehearsal::{Correction, Document, Kind, Place, SAMPLE, Step};
use dojo_test_lab::{effort, fuzz};
use proptest::prelude::*;

use crate::block;

fn steps(source: &str) -> Vec<Step> {
    Document::parse(source, &BTreeMap::new()).unwrap().steps
}

/// Ways to write a block, with `CODE` for its one line.
const FORMS: [&str; 10] = [
    "```bash\nCODE\n```",
    "~~~\nCODE\n~~~",
    "Text.\n\n    CODE",
    "1. Text.\n\n   ```\n   CODE\n   ```",
    "1. Text.\n\n       CODE",
    "> ```\n> CODE\n> ```",
    "<details>\n```\nCODE\n```\n</details>",
    "<Tab>\n    ```\n    CODE\n    ```\n</Tab>",
    "<pre>\nCODE\n</pre>",
    "1. Run `CODE` now.",
];

proptest! {
    #![proptest_config(effort::proptest_config(100))]

    #[test]
    fn every_block_is_found_and_can_be_rewritten(forms in prop::collection::vec(prop::sample::select(&FORMS[..]), 1..8), newline in "\r?\n") {
        let write = |word: &str| -> Vec<_> { (0..forms.len()).map(|index| format!("echo {word}{index}")).collect() };
        let sections: Vec<_> = forms.iter().zip(write("é")).map(|(form, code)| format!("## Part\n\n{}\n", form.replace("CODE", &code))).collect();
        let source = sections.join("\n").replace('\n', &newline);
        let codes = |source: &str| -> Vec<_> { steps(source).into_iter().map(|step| step.code).collect() };
        prop_assert_eq!(codes(&source), write("é"));
        for step in steps(&source) {
            prop_assert_eq!(step.kind, Kind::Commands);
            prop_assert!(source.lines().nth(step.line - 1).unwrap().contains(&step.code));
        }

        let corrections = write("new").into_iter().map(|code| Correction { code, kind: Kind::Commands, place: Place::First });
        let corrected = Document::parse(&source, &steps(&source).iter().map(Step::offset).zip(corrections).collect()).unwrap();
        prop_assert_eq!(codes(&corrected.rewritten(0..forms.len())), write("new"));
    }

    #[test]
    fn damaged_runbooks_do_not_panic(edits in prop::collection::vec((0..SAMPLE.len(), "[-<>`'\"$\\\\#{}() \t\r\né1.]{1,6}"), 0..40)) {
        let mut bytes = SAMPLE.as_bytes().to_vec();
        for (at, text) in edits {
            bytes.splice(at..at, text.bytes());
        }
        fuzz::runbook(&bytes);
    }
}

#[test]
fn ambiguous_blocks_are_marked_as_guesses() {
    for (language, code, kind, is_guess) in [
        ("", "listUsers", Kind::Commands, false),
        ("text", "$ deploy\nDone", Kind::Commands, false),
        ("", "deploy --now", Kind::Commands, true),
        ("", "Number of users found:2", Kind::Output, true),
        ("bash", "{\n  \"State\": \"ACTIVE\"\n}", Kind::Output, true),
        ("yaml", "key: value", Kind::Manual, false),
    ] {
        let step = &steps(&format!("```{language}\n{code}\n```"))[0];
        assert_eq!((step.kind, step.is_guess), (kind, is_guess), "{code}");
    }
}

#[test]
fn limits_are_errors() {
    let error = |source: String| Document::parse(&source, &BTreeMap::new()).unwrap_err();
    assert_eq!(steps(&block("ls").repeat(2_000)).len(), 2_000);
    assert!(error(block("ls").repeat(2_001)).contains("2,000 steps"));
    assert!(error("a".repeat(1_000_001)).contains("1 MB"));
    assert!(error(block(&"ls\n".repeat(5_001))).contains("5,000 commands"));
}

#[test]
fn commands_can_be_added_to_a_manual_step() {
    let correction = Correction {
        code: "pwd".into(),
        kind: Kind::Commands,
        place: Place::First,
    };
    let document = Document::parse(
        "1. Look.\n2. Leave.\n",
        &[("1. Look.".len(), correction)].into(),
    )
    .unwrap();
    assert_eq!(
        document.rewritten([0]),
        "1. Look.\n   ```shell\n   pwd\n   ```\n2. Leave.\n"
    );
}

#[test]
fn other_formats_are_named() {
    for (bytes, name) in [
        (&b"%PDF-1.7"[..], "pdftotext"),
        (b"PK\x03\x04word/document.xml", "Word"),
        (b"{\\rtf1 ls}", "RTF"),
        (b"<!DOCTYPE html>", "HTML"),
        (b"{code}\nls\n{code}", "Jira"),
        (b"caf\xe9", "Windows-1252"),
    ] {
        assert!(
            dojo_rehearsal::decode(bytes).unwrap_err().contains(name),
            "{name}"
        );
    }
    assert_eq!(dojo_rehearsal::decode(b"\xff\xfeH\0i\0").unwrap(), "Hi");
    assert!(Document::parse("<ol><li>quit</li></ol>", &BTreeMap::new()).is_err());
}
