//! Tests for the clap parsers that are built from command tables.

use dojo_base::arguments::{BinName, CommandSpec, EarlyExit, Matches, Opt, Value, parse};
use dojo_cluster::cloudhsm_cli::{line, table};

/// A sample tool with features that CloudHSM CLI's tables lack, such as top-level options.
static SAMPLE: CommandSpec = CommandSpec {
    subcommands: &[CommandSpec {
        name: "add-cluster",
        about: "Add a cluster",
        ..CommandSpec::PLAIN
    }],
    ..SIMPLE
};

const SIMPLE: CommandSpec = CommandSpec {
    name: "configure-sample",
    version: "1.2.3",
    options: &[
        Opt {
            name: "a",
            value: Value::OneOrMore("ENI IP address"),
            help: "Addresses of the HSMs",
            ..Opt::PLAIN
        },
        Opt {
            name: "ca",
            value: Value::One("certificate/file"),
            help: "Name of the file",
            ..Opt::PLAIN
        },
        Opt {
            name: "log-level",
            value: Value::One("error | warn | info"),
            possible_values: &["error", "warn", "info"],
            help: "What is written to the log",
            ..Opt::PLAIN
        },
        Opt {
            name: "check",
            help: "Check whether keys are available",
            ..Opt::PLAIN
        },
    ],
    ..CommandSpec::PLAIN
};

fn parse_line(root: &'static CommandSpec, text: &str) -> Result<Matches, EarlyExit> {
    parse(root, &line::words(text).unwrap(), BinName::Hidden)
}

fn usage_error(root: &'static CommandSpec, text: &str) -> String {
    let exit = parse_line(root, text)
        .err()
        .unwrap_or_else(|| panic!("{text:?} was accepted"));
    assert_eq!(exit.status, 2, "{text}");
    exit.text
}

/// Returns `path`, followed by the path of every command nested under `command`.
fn command_paths(command: &'static CommandSpec, path: &str) -> Vec<String> {
    let mut paths = vec![path.to_owned()];
    for subcommand in command.subcommands {
        paths.extend(command_paths(
            subcommand,
            &format!("{path} {}", subcommand.name),
        ));
    }
    paths
}

#[test]
fn options_are_listed_in_the_order_typed_with_their_values() {
    let matches = parse_line(
        &SAMPLE,
        "--check -a 10.0.0.1 10.0.0.2 --log-level=warn add-cluster",
    )
    .unwrap();
    assert_eq!(matches.command(), "add-cluster");
    assert_eq!(
        matches.option_names().collect::<Vec<_>>(),
        ["check", "a", "log-level"]
    );
    assert_eq!(matches.get_all("a"), ["10.0.0.1", "10.0.0.2"]);
    assert_eq!(matches.get("log-level"), Some("warn"));
    assert_eq!(matches.get("check"), None);
    assert!(!matches.has("ca"));
}

#[test]
fn subcommand_keeps_parent_options() {
    let matches = parse_line(
        &table::ROOT,
        "login --username alice --role admin mfa-token-sign --token /tmp/x",
    )
    .unwrap();
    assert_eq!(matches.command(), "login mfa-token-sign");
    assert_eq!(matches.get("username"), Some("alice"));
    assert_eq!(matches.get("token"), Some("/tmp/x"));
}

#[test]
fn every_constraint_in_a_table_is_enforced() {
    let change_mfa = "user change-mfa token-sign --username a --role admin";
    for (text, message) in [
        (
            "user lst".to_owned(),
            "unrecognized subcommand 'lst'\n\n  tip: a similar subcommand exists: 'list'",
        ),
        (
            "user create --username alice".to_owned(),
            "required arguments were not provided:\n  --role <ROLE>",
        ),
        (
            "user create --username alice --role CU".to_owned(),
            "invalid value 'CU' for '--role <ROLE>'",
        ),
        (
            "user create --username a --username b --role admin".to_owned(),
            "cannot be used multiple times",
        ),
        (
            change_mfa.to_owned(),
            "required arguments were not provided",
        ),
        (
            format!("{change_mfa} --deregister --token x"),
            "'--deregister' cannot be used with '--token",
        ),
        (
            "key list --max-items many".to_owned(),
            "invalid value 'many' for '--max-items",
        ),
    ] {
        let error = usage_error(&table::ROOT, &text);
        assert!(error.contains(message), "{text}: {error}");
        assert!(
            error.ends_with("\n\nFor more information, try '--help'.\n"),
            "{text}: {error}"
        );
    }
}

#[test]
fn usage_lines_name_the_tool_only_in_a_shell() {
    let usage = |name| {
        let help = parse(&SAMPLE, &["add-cluster".to_owned(), "-h".to_owned()], name)
            .err()
            .unwrap()
            .text;
        help.lines()
            .find(|line| line.starts_with("Usage:"))
            .unwrap()
            .to_owned()
    };
    assert_eq!(usage(BinName::Shown), "Usage: configure-sample add-cluster");
    assert_eq!(usage(BinName::Hidden), "Usage: add-cluster");
}

/// In a debug build, this also runs clap's own consistency checks on every table entry.
#[test]
fn every_command_has_help_and_a_version() {
    for root in [&table::ROOT, &table::PROGRAM, &SAMPLE, &SIMPLE] {
        for path in command_paths(root, "") {
            let [short, long, version] = ["-h", "--help", "-V"]
                .map(|flag| parse_line(root, &format!("{path} {flag}")).err().unwrap());
            assert_eq!(short, long, "{path}");
            assert_eq!(long.status, 0, "{path}");
            assert!(
                long.text.to_lowercase().contains("usage:"),
                "{path}: {}",
                long.text
            );
            assert!(
                version.text.ends_with(&format!(" {}\n", root.version)),
                "{path}: {}",
                version.text
            );
        }
    }
}
