//! Tests how CloudHSM CLI splits, completes, and parses a command line, and checks its help text
//! and usage errors against the reference.

use dojo_base::{
    arguments::{BinName, CommandSpec, parse},
    text::Text,
};
use dojo_cluster::cloudhsm_cli::{line, table};
use proptest::prelude::*;

use crate::effort;

#[test]
fn completes_commands_options_and_values() {
    for (line, completions) in [
        (
            "",
            vec![
                "cluster", "login", "logout", "quorum", "user", "key", "crypto", "quit", "help",
            ],
        ),
        ("lo", vec!["login", "logout"]),
        ("cluster ", vec!["activate", "hsm-info", "mtls"]),
        (
            "help user c",
            vec!["create", "change-password", "change-mfa", "change-quorum"],
        ),
        ("help user create ", vec![]),
        (
            "user create --username bob --",
            vec!["--role", "--password", "--approval"],
        ),
        ("user create --role ", vec!["crypto-user", "admin"]),
        ("user create --role cr", vec!["crypto-user"]),
        ("quorum ", vec!["token-sign"]),
        ("foo ", vec![]),
        ("login \"", vec![]),
    ] {
        assert_eq!(line::complete(line), completions, "{line}");
    }
}

proptest! {
    #![proptest_config(effort::proptest_config(3_000))]

    #[test]
    fn word_splitting_matches_shlex(line in "[ab#$\"'\\\\ \t`é-]{0,16}") {
        prop_assert_eq!(line::words(&line).ok(), shlex::split(&line), "{}", line);
    }

    #[test]
    fn any_line_can_be_completed_and_is_echoed_unchanged(
        line in "(login|user|help)? ?[a-u#\"'\\\\ =é-]{0,30}\r?",
    ) {
        line::complete(&line);
        let text = Text::typed(&line, line::password_ranges(&line));
        prop_assert_eq!(text.plain(), line);
    }
}

/// Lists `command`'s subcommands recursively, each with its full path, such as `" user create"`.
fn subcommands(command: &'static CommandSpec, path: &str) -> Vec<(String, &'static CommandSpec)> {
    let mut found = Vec::new();
    for child in command.subcommands {
        let path = format!("{path} {}", child.name);
        found.push((path.clone(), child));
        found.extend(subcommands(child, &path));
    }
    found
}

/// Returns the code blocks in `cloudhsm-cli.md` that contain a usage line, with prompt lines and
/// trailing whitespace removed. `section` and `next` are prefixes of the headings that bound the
/// search.
fn published_usage_blocks(section: &str, next: &str) -> Vec<String> {
    let reference = include_str!("../../../../docs/reference/cloudhsm-cli.md");
    let (_, section) = reference.split_once(&format!("\n## {section}")).unwrap();
    let (section, _) = section.split_once(&format!("\n## {next}")).unwrap();

    let normalize = |block: &str| {
        let lines = block
            .lines()
            .filter(|line| !line.starts_with("aws-cloudhsm >"))
            .map(str::trim_end);
        lines.collect::<Vec<_>>().join("\n").trim_end().to_owned()
    };
    let blocks = section.split("\n```\n").skip(1).step_by(2);
    blocks
        .filter(|block| block.to_lowercase().contains("usage:"))
        .map(normalize)
        .collect()
}

/// Parses `line` and returns the resulting help text or usage error. Panics if the line parses as a
/// runnable command.
fn parser_output(line: &str) -> String {
    let parsed = parse(&table::ROOT, &line::words(line).unwrap(), BinName::Hidden);
    parsed.err().unwrap().text.trim_end().to_owned()
}

#[test]
fn help_matches_the_reference_and_the_command_table() {
    let mut unmatched = published_usage_blocks("6. ", "7. ");
    let keys_reference = include_str!("../../../../docs/reference/cloudhsm-cli-keys.md");
    for (path, command) in subcommands(&table::ROOT, "") {
        let Some(help) = command.help else { continue };
        if let Some(position) = unmatched.iter().position(|text| text == help) {
            unmatched.remove(position);
        } else {
            assert!(
                keys_reference.contains(help),
                "the reference doesn't have the help for{path}: {help}"
            );
        }
        assert!(help.starts_with(&format!("{}\n", command.about)), "{path}");

        // AWS published the help for these two commands before key and cluster quorums existed, so
        // it doesn't fully describe their `--service` and `--filter` options.
        let is_outdated =
            path.ends_with("token-sign generate") || path.ends_with("set-quorum-value");
        for option in command.options {
            if is_outdated && ["service", "filter"].contains(&option.name) {
                continue;
            }
            // The ML-DSA help formats its filter option differently, so match only the name.
            let expected = if path.ends_with("ml-dsa") {
                format!("--{}", option.name)
            } else {
                option.to_string()
            };
            assert!(help.contains(&expected), "{path}: {option}");
            assert!(
                option
                    .possible_values
                    .iter()
                    .all(|value| help.contains(value)),
                "{path}: {option}"
            );
        }

        // Conversely, every option that the help lists must be in the table.
        let documented = help
            .lines()
            .filter_map(|line| line.trim_start().strip_prefix("--"));
        for name in documented.map(|line| line.split(' ').next().unwrap_or(line)) {
            assert!(
                command.options.iter().any(|option| option.name == name),
                "{path}: --{name}"
            );
        }
    }
    assert_eq!(
        unmatched,
        [parser_output("help")],
        "only the top-level help should be left"
    );
}

#[test]
fn usage_errors_match_the_reference() {
    assert_eq!(
        published_usage_blocks("10. ", "11. "),
        [
            parser_output("foo"),
            parser_output("login --username alice")
        ]
    );
}
