//! Lines at the prompt of CloudHSM CLI: their words are those of the crate `shlex`. The help texts and errors
//! are those of the reference.

use std::fs;

use hsm_dojo::{
    arguments::{CommandSpec, Name, parse},
    cloudhsm_cli::{line, table},
    text::Text,
};
use proptest::prelude::*;

use crate::support::effort;

#[test]
fn completion_offers_what_may_follow_in_the_commands_that_hsm_dojo_has() {
    for (line, offered) in [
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
        assert_eq!(line::complete(line), offered, "{line}");
    }
}

proptest! {
    #![proptest_config(effort::property(3_000))]

    #[test]
    fn the_words_of_a_line_are_those_of_shlex(line in "[ab#$\"'\\\\ \t`é-]{0,16}") {
        prop_assert_eq!(line::words(&line).ok(), shlex::split(&line), "{}", line);
    }

    #[test]
    fn any_line_is_echoed_as_it_was_typed_and_completed(line in "(login|user|help)? ?[a-u#\"'\\\\ =é-]{0,30}\r?") {
        line::complete(&line);
        let text = Text::typed(&line, line::passwords(&line));
        prop_assert_eq!(text.plain(), line);
    }
}

/// Returns every command below one, with the words that lead to it.
fn commands(command: &'static CommandSpec, path: &str) -> Vec<(String, &'static CommandSpec)> {
    let below = |sub: &'static CommandSpec| {
        let path = format!("{path} {}", sub.name);
        [(path.clone(), sub)]
            .into_iter()
            .chain(commands(sub, &path))
            .collect::<Vec<_>>()
    };
    command.commands.iter().flat_map(below).collect()
}

/// The blocks with a usage in a section of the reference, without the line that asks for the help and without blanks at
/// the ends of lines.
fn published(section: &str, next: &str) -> Vec<String> {
    let path = format!(
        "{}/docs/reference/cloudhsm-cli.md",
        env!("CARGO_MANIFEST_DIR")
    );
    let reference = fs::read_to_string(path).unwrap();
    let (_, section) = reference.split_once(&format!("\n## {section}")).unwrap();
    let (section, _) = section.split_once(&format!("\n## {next}")).unwrap();
    let lines = |block: &str| {
        let lines = block
            .lines()
            .filter(|line| !line.starts_with("aws-cloudhsm >"))
            .map(str::trim_end);
        lines.collect::<Vec<_>>().join("\n").trim_end().to_owned()
    };
    let blocks = section.split("\n```\n").skip(1).step_by(2);
    blocks
        .filter(|block| block.to_lowercase().contains("usage:"))
        .map(lines)
        .collect()
}

/// Returns what is printed in place of running a command.
fn answer(line: &str) -> String {
    let parsed = parse(&table::ROOT, &line::words(line).unwrap(), Name::Hidden);
    parsed.err().unwrap().text.trim_end().to_owned()
}

#[test]
fn the_help_texts_are_those_of_the_reference_and_name_the_options_of_the_table() {
    let mut published = published("6. ", "7. ");
    let about_keys = include_str!("../../../docs/reference/cloudhsm-cli-keys.md");
    for (path, command) in commands(&table::ROOT, "") {
        let Some(help) = command.help else { continue };
        match published.iter().position(|text| text == help) {
            Some(position) => _ = published.remove(position),
            None => assert!(
                about_keys.contains(help),
                "the reference has no such text for{path}: {help}"
            ),
        }
        assert!(help.starts_with(&format!("{}\n", command.about)), "{path}");
        // The published help of these two is older than the services for keys and clusters.
        let is_older = path.ends_with("token-sign generate") || path.ends_with("set-quorum-value");
        for option in command
            .options
            .iter()
            .filter(|option| !is_older || !["service", "filter"].contains(&option.name))
        {
            // One help writes its filter in a form of its own.
            let written = if path.ends_with("ml-dsa") {
                format!("--{}", option.name)
            } else {
                option.to_string()
            };
            assert!(help.contains(&written), "{path}: {option}");
            assert!(
                option.possible.iter().all(|value| help.contains(value)),
                "{path}: {option}"
            );
        }
        // An option is at the start of its line.
        let named = help
            .lines()
            .filter_map(|line| line.trim_start().strip_prefix("--"));
        for name in named.map(|line| line.split(' ').next().unwrap_or(line)) {
            assert!(
                command.options.iter().any(|option| option.name == name),
                "{path}: --{name}"
            );
        }
    }
    assert_eq!(published, [answer("help")], "texts without a command");
}

#[test]
fn errors_are_those_of_the_reference() {
    assert_eq!(
        published("10. ", "11. "),
        [answer("foo"), answer("login --username alice")]
    );
}
