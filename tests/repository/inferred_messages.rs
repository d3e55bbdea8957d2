//! Checks that inferred messages, which no public source confirms, are defined only in
//! `inferred.rs` and are documented in the reference.

use dojo_cluster::inferred;

use super::helpers::{files_under, read, root};

/// The minimum length of a message fragment that counts as a duplicate. Shorter fragments are too
/// generic.
const MIN_DUPLICATE_LEN: usize = 12;

/// Concatenates every file in `src` and `crates` except `inferred.rs`, with comments and inline
/// unit tests stripped out.
fn code_outside_inferred_rs() -> String {
    let mut code = String::new();
    for directory in ["src", "crates"] {
        for path in files_under(&root().join(directory)) {
            if !path.ends_with("inferred.rs") {
                let source = read(path);
                let without_tests = source.split("#[cfg(test)]\nmod tests").next().unwrap();
                let lines = without_tests.split_inclusive('\n');
                code.extend(lines.filter(|line| !line.trim_start().starts_with("//")));
            }
        }
    }
    code
}

#[test]
fn every_inferred_message_cites_the_reference_and_is_used() {
    let definitions = read("crates/cluster/src/inferred.rs");
    let code = code_outside_inferred_rs();
    for (name, _) in inferred::ALL {
        let (before, _) = definitions.split_once(&format!("    {name} = ")).unwrap();
        let doc = before.lines().next_back().unwrap();
        assert!(
            doc.contains(".md`"),
            "{name} doesn't cite a section of the reference: {doc}"
        );

        // A match doesn't count if it's only the prefix of a longer name.
        let path = format!("inferred::{name}");
        let is_used = code.match_indices(&path).any(|(start, _)| {
            !code[start + path.len()..].starts_with(|c: char| c.is_alphanumeric() || c == '_')
        });
        assert!(is_used, "{name} is never used");
    }
}

#[test]
fn no_inferred_message_is_duplicated_elsewhere() {
    let code = code_outside_inferred_rs()
        // `nc` prints the same system error, and `crates/machine` can't import `inferred.rs`.
        .replacen("(\"Connection refused.\", context)", "", 1)
        // The AWS CLI prints the same message, but its copy comes from Python and isn't inferred.
        .replacen("argument --{}: expected one argument", "", 1)
        // An unrelated Windows `cmd` message starts with the same words as a CloudHSM CLI message.
        .replacen("Environment variable {prefix} not defined", "", 1)
        // These KMU and AWS API messages overlap with inferred ones but have public sources.
        .replace("(-e) is missing or invalid", "")
        .replace("'{id}' was not found.", "");

    for (name, text) in inferred::ALL {
        for piece in text
            .split(['{', '}', '\n'])
            .filter(|piece| piece.len() >= MIN_DUPLICATE_LEN)
        {
            assert!(
                !code.contains(piece),
                "{name}: {piece:?} is repeated in another file"
            );
        }
    }
}

/// Parses the table of CloudHSM CLI messages in `reference`. Returns each message with its evidence
/// tags, such as `[INF]`.
fn message_table(reference: &str) -> Vec<(&str, &str)> {
    let (_, table) = reference.split_once("| Text | Known from |\n").unwrap();
    table
        .lines()
        .take_while(|line| line.starts_with('|'))
        .filter_map(|line| line.strip_prefix("| `")?.split_once("` | "))
        .map(|(text, evidence)| {
            (
                text.trim_matches(['`', ' ']),
                evidence.trim_end_matches(" |"),
            )
        })
        .collect()
}

#[test]
fn cloudhsm_cli_message_table_matches_the_code() {
    let reference = read("docs/reference/cloudhsm-cli.md");
    let table = message_table(&reference);
    assert!(table.len() > 20, "{table:?}");

    let code = code_outside_inferred_rs();
    for (text, evidence) in &table {
        let is_inferred = inferred::ALL.iter().any(|(_, message)| message == text);
        assert_eq!(is_inferred, *evidence == "`[INF]`", "{text}: {evidence}");
        assert!(
            is_inferred || code.contains(&format!("\"{text}")),
            "{text} is in the table but not in the code"
        );
    }

    // Messages about keys have their own table, which the tests in `keys::reference` check.
    let keys_reference = read("docs/reference/cloudhsm-cli-keys.md");
    for (name, text) in inferred::ALL
        .iter()
        .filter(|(name, _)| name.starts_with("CLI_"))
    {
        let is_listed = table.iter().any(|(message, _)| message == text)
            || keys_reference.contains(&format!("| `{text}` |"));
        assert!(is_listed, "{name} is missing from the table");
    }
}
