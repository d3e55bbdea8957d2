//! Searches for each line of the errors that the cases print, because people often paste only one.

use std::collections::{BTreeMap, BTreeSet};

use dojo_reference::{Article, Body, search};
use regex_lite::Regex;

use super::{appears_in, cases, script};

/// Maps each line that reports an error to the entries that explain it in at least one case.
fn error_lines() -> BTreeMap<String, BTreeSet<&'static str>> {
    let reports_error = Regex::new(concat!(
        r"(?i)error|fail|denied|invalid|incorrect|unable|refused",
        r"|cannot|\bnot\b|n't\b|\bno\b|unknown",
    ))
    .unwrap();
    // Any program could print these lines, so on their own they must not match an entry.
    let is_shared =
        Regex::new(r#"^("error_code": \d+,?|(Failed to open|Invalid command:) \S+)$"#).unwrap();
    let mut lines = BTreeMap::<_, BTreeSet<_>>::new();
    for (heading, commands) in script::blocks(&cases()) {
        let (_, start) = heading.split_once(" in ").unwrap();
        let (Some(diagnosis), output) = script::run(start, commands) else {
            continue;
        };
        // The first line is the command.
        for line in output.lines().skip(1).map(str::trim) {
            if reports_error.is_match(line) && !is_shared.is_match(line) {
                let entries = lines.entry(line.to_owned()).or_default();
                entries.insert(&*diagnosis.entry.id);
            }
        }
    }
    lines
}

#[test]
fn heavy_every_error_line_finds_its_entry() {
    let lines = error_lines();
    assert!(lines.contains_key("Failed to create client ssl ctx"));
    let mut missed = Vec::new();
    for (line, entries) in lines {
        // A line that accompanies many errors can have an entry of its own.
        let explains = |article: &&Article| match article.body {
            Body::Error(entry) => {
                entries.contains(&*entry.id)
                    || entry.wordings.iter().any(|it| appears_in(it, &line))
            }
            _ => false,
        };
        let mut found = search(&line, &|_| true);
        found.truncate(3);
        if !found.iter().any(explains) {
            let found: Vec<_> = found.into_iter().map(Article::path).collect();
            missed.push(format!("{line}\n    {entries:?} isn't in {found:?}"));
        }
    }
    assert!(missed.is_empty(), "{}", missed.join("\n"));
}
