//! Tests the `hsm-dojo` command's options, help, man page, and shell completions, which are all
//! generated from one table.

use std::collections::BTreeSet;

use dojo_classroom::results;
use dojo_lab::course;

use super::helpers::{assert_status, run_dojo};
use crate::support::{
    assert_contains, assert_not_contains,
    native::{CMU_CONFIG_PATH, NativeEnv, run},
};

fn generate(format: &str) -> String {
    let result = run(NativeEnv::new().dojo(&["--generate", format]), "");
    assert_eq!(result.stderr, "", "{format}");
    assert_eq!(result.status, Some(0), "{format}");
    result.stdout
}

fn help(args: &[&str]) -> String {
    let result = run(NativeEnv::new().dojo(args), "");
    assert_eq!(result.stderr, "", "{args:?}");
    assert_eq!(result.status, Some(0), "{args:?}");
    result.stdout
}

/// Returns the commands that `hsm-dojo --help` lists, including the simulated tools.
fn commands() -> Vec<String> {
    let overview = help(&["--help"]);
    let lists = overview
        .split("\n\n")
        .filter(|list| list.starts_with("Simulated tools:") || list.starts_with("Commands:"));
    lists
        .flat_map(|list| list.lines().skip(1))
        .map(|row| row.split_whitespace().next().unwrap().to_owned())
        .collect()
}

/// Concatenates the help pages of every command and topic that `hsm-dojo --help` lists, except
/// `all`, which repeats the others.
fn reachable_pages() -> String {
    let overview = help(&["--help"]);
    let (_, topics) = overview.split_once("topics:").unwrap();
    let topics = topics
        .split_whitespace()
        .map(|topic| topic.trim_end_matches([',', '.']).to_owned());
    commands()
        .into_iter()
        .chain(topics)
        .filter(|name| name != "all")
        .map(|name| help(&["help", &name]))
        .collect()
}

fn man_page_text() -> String {
    generate("man")
        .replace("\\fB", "")
        .replace("\\fR", "")
        .replace("\\-", "-")
        .replace("\\(aq", "'")
}

/// Returns the long options that appear in `text`, without their leading dashes.
fn long_options(text: &str) -> BTreeSet<&str> {
    text.split(|c: char| !c.is_ascii_lowercase() && c != '-')
        .filter_map(|word| word.strip_prefix("--"))
        .filter(|name| !name.is_empty())
        .collect()
}

#[test]
fn overview_fits_on_one_screen() {
    let overview = help(&["--help"]);
    assert!(overview.lines().count() <= 40, "{overview}");
    assert!(overview.lines().all(|line| line.len() <= 80), "{overview}");

    for args in [
        &["-h"][..],
        &["help"],
        &["help", "help"],
        &["help", "--help"],
        &["--preset", "single", "--help"],
    ] {
        assert_eq!(help(args), overview, "{args:?}");
    }
}

#[test]
fn every_help_page_fits_in_80_columns() {
    for line in (reachable_pages() + &help(&["help", "all"])).lines() {
        assert!(line.len() <= 80, "{line}");
    }
}

#[test]
fn help_and_man_page_cover_commands_options_variables_and_statuses() {
    // The shell completions are generated from the parser, so they list everything that it accepts.
    let completions = generate("bash");
    let accepted = bash_completions("hsm-dojo ''");
    let commands = accepted
        .split_whitespace()
        .filter(|word| !word.starts_with('-'));
    let source = concat!(
        include_str!("../../../crates/cli/src/args/environment.rs"),
        include_str!("../../../crates/store/src/environment.rs")
    );
    let variables = source
        .split('"')
        .filter(|word| word.starts_with("HSM_DOJO_") || word.starts_with("AWS_"))
        .filter(|word| !word.contains(' '))
        .chain(["CLOUDHSM_ROLE", "CLOUDHSM_PIN"]);
    let expected: Vec<_> = commands
        .map(|name| format!("hsm-dojo {name} "))
        .chain(variables.map(str::to_owned))
        .collect();
    assert!(expected.len() >= 27, "{expected:?}");

    let pages = help(&["--help"]) + &reachable_pages();
    let man_page = man_page_text();
    for text in [&pages, &man_page] {
        for term in &expected {
            assert!(text.contains(term), "{term}");
        }
        let documented = long_options(text);
        for option in long_options(&completions) {
            assert!(documented.contains(option), "--{option} isn't documented");
        }
    }

    for status in ["1", "2", "3", "69", "128+N"] {
        assert!(pages.contains(&format!("\n  {status}  ")), "{status}");
        assert!(man_page.contains(&format!(".TP\n{status}\n")), "{status}");
    }
}

#[test]
fn man_page_matches_help() {
    let man_page = generate("man");
    let help_pages = reachable_pages();
    assert!(man_page.starts_with(".TH HSM\\-DOJO 1 "), "{man_page}");
    for line in man_page
        .lines()
        .filter(|line| line.starts_with(['.', '\'']))
    {
        let request = line.split(' ').next().unwrap();
        assert!(
            [".TH", ".SH", ".SS", ".TP", ".PP", ".nf", ".fi"].contains(&request),
            "man would treat this line as a request and not print it: {line:?}"
        );
    }

    for section in [
        "SYNOPSIS",
        "DESCRIPTION",
        "OPTIONS",
        "ENVIRONMENT",
        "EXIT STATUS",
        "FILES",
        "EXAMPLES",
    ] {
        assert!(
            man_page.contains(&format!("\n.SH {section}\n")),
            "{section}"
        );
    }

    let text = man_page_text();
    assert_eq!(long_options(&text), long_options(&help_pages));
    let is_in_man_page =
        |word: &str| word == "Usage" || text.contains(word) || text.contains(&word.to_uppercase());
    let missing: Vec<_> = help_pages
        .split_whitespace()
        .filter(|word| !is_in_man_page(word.trim_end_matches([':', ',', '.'])))
        .collect();
    assert!(missing.is_empty(), "{missing:?}");
}

/// Returns Bash's completions for the last word of a command line.
fn bash_completions(line: &str) -> String {
    let native = NativeEnv::new();
    native.write_file("completions", generate("bash"));
    let script = format!(
        "source completions && function=$(complete -p hsm-dojo | \
         sed 's/.* -F \\([^ ]*\\).*/\\1/') && COMP_WORDS=({line}) && \
         COMP_CWORD=$((${{#COMP_WORDS[@]}} - 1)) && \
         $function hsm-dojo \"${{COMP_WORDS[COMP_CWORD]}}\" \
         \"${{COMP_WORDS[COMP_CWORD-1]}}\" && \
         echo \"${{COMPREPLY[*]}}\""
    );
    let result = run(native.command("bash", &["--norc", "-c", &script]), "");
    assert_eq!(result.stderr, "", "{line}");
    assert_eq!(result.status, Some(0), "{line}");
    result.stdout
}

#[test]
fn bash_completes_options_values_and_subcommands() {
    for (line, expected) in [
        ("hsm-dojo --pre", "--preset\n"),
        ("hsm-dojo --preset thr", "three-hsms\n"),
        ("hsm-dojo --lesson two", "two-factor\n"),
        ("hsm-dojo --generate pow", "powershell\n"),
        ("hsm-dojo in", "init install\n"),
        ("hsm-dojo init --fo", "--force\n"),
        ("hsm-dojo cmu --stri", "--strict\n"),
    ] {
        assert_eq!(bash_completions(line), expected, "{line}");
    }

    for shell in ["zsh", "fish", "powershell"] {
        assert!(generate(shell).contains("real-time"), "{shell}");
    }
}

#[test]
fn suggests_corrections_for_typos() {
    for (line, suggestion) in [
        ("instal bin", "install"),
        ("help chekc", "check"),
        ("help enviroment", "environment"),
        ("--stirct", "--strict"),
        ("init w --trust-ancor ca.crt", "--trust-anchor"),
        ("--preset three-hsm", "three-hsms"),
    ] {
        let args: Vec<_> = line.split(' ').collect();
        let result = run(NativeEnv::new().dojo(&args), "");
        assert_status(&result, 2);
        assert_contains(&result.stderr, &format!("Did you mean {suggestion}?"));
    }

    let result = run(NativeEnv::new().dojo(&["xyz"]), "");
    assert_not_contains(&result.stderr, "Did you mean");
}

#[test]
fn every_command_has_help_with_an_example() {
    for command in commands() {
        let page = help(&["help", &command]);
        assert_contains(&page, &format!("Example:\n  hsm-dojo {command} "));
    }

    // The simulated tools are left out because they handle `--help` themselves.
    for command in [
        "init",
        "install",
        "certificate",
        "check",
        "audit",
        "users",
        "fault",
        "verify",
        "lesson",
    ] {
        let page = help(&["help", command]);
        assert_eq!(page, help(&[command, "-h"]), "{command}");
        assert_eq!(page, help(&[command, "w", "--help"]), "{command}");
    }

    assert_eq!(help(&["help", "cloudhsm-cli"]), help(&["help", "cli"]));
}

#[test]
fn install_help_lists_every_link() {
    let native = NativeEnv::new();
    native.bash_ok("hsm-dojo install bin --state world --aws");
    let page = help(&["help", "install"]);
    let words: Vec<_> = page
        .split([' ', '\n', '/'])
        .map(|word| word.trim_matches([',', '.', '\'']))
        .collect();
    for name in native.bash("ls bin").stdout.lines() {
        assert!(words.contains(&name), "{name}: {page}");
    }
}

#[test]
fn unknown_format_or_help_topic_is_a_usage_error() {
    for (args, valid_choices) in [
        (["--generate", "csh"], "man, bash, zsh, fish, powershell"),
        (["help", "xyz"], "exit-status"),
    ] {
        let result = run(NativeEnv::new().dojo(&args), "");
        assert_eq!(result.stdout, "");
        assert_status(&result, 2);
        assert_contains(&result.stderr, valid_choices);
    }
}

#[test]
fn reports_invalid_variables_and_options() {
    let native = NativeEnv::new();
    for (name, value) in [
        ("HSM_DOJO_PRESET", "nonsense"),
        ("HSM_DOJO_SEED", "nonsense"),
    ] {
        let mut command = native.cmu(CMU_CONFIG_PATH);
        command.env(name, value);
        let result = run(command, "");
        assert_eq!(result.stdout, "");
        assert_status(&result, 2);
        assert_contains(&result.stderr, name);
        assert_contains(&result.stderr, "nonsense");
    }

    let result = run_dojo(&native, &["--nonsense"]);
    assert_eq!(result.stdout, "");
    assert_status(&result, 2);
    assert_eq!(
        result.stderr,
        "hsm-dojo: invalid option '--nonsense'.\n\
         hsm-dojo: For more information, run 'hsm-dojo --help'.\n"
    );
}

#[test]
fn prints_lesson_list_help_and_version() {
    let native = NativeEnv::new();
    let list = run_dojo(&native, &["--list"]);
    let presets = ["activation", "single", "three-hsms"];
    for id in course::catalog()
        .iter()
        .map(|lesson| lesson.id)
        .chain(presets)
    {
        assert!(
            list.stdout
                .lines()
                .any(|line| line.starts_with(&format!("  {id} "))),
            "{id}: {}",
            list.stdout
        );
    }

    let help = run_dojo(&native, &["help", "all"]);
    for name in [
        "--lesson",
        "--sandbox",
        "--state",
        "HSM_DOJO_STATE",
        "HSM_DOJO_PRESET",
        "HSM_DOJO_SEED",
        ":undo",
    ] {
        assert!(help.stdout.contains(name), "{name}");
    }

    let version = run_dojo(&native, &["--version"]);
    assert_eq!(
        version.stdout,
        format!("hsm-dojo {}\n", env!("CARGO_PKG_VERSION"))
    );

    for result in [list, help, version] {
        assert_eq!(result.stderr, "");
        assert_status(&result, 0);
    }
}

#[test]
fn verbose_version_adds_the_version_that_results_record() {
    let native = NativeEnv::new();
    let short = run_dojo(&native, &["--version"]).stdout;
    for args in [
        ["--version", "--verbose"],
        ["--verbose", "--version"],
        ["-V", "--verbose"],
    ] {
        let result = run_dojo(&native, &args);
        assert_status(&result, 0);
        assert_eq!(
            result.stdout,
            format!("{short}Version in results: {}\n", results::VERSION)
        );
    }
}

#[test]
fn every_command_accepts_the_common_options() {
    let native = NativeEnv::new();
    let options = [
        "--state",
        "w",
        "--preset",
        "three-hsms",
        "--seed",
        "3",
        "--host",
        "linux",
        "--strict",
    ];
    for (command, input) in [
        (&["fault", "10.0.2.9", "slow"][..], ""),
        (&["cmu", CMU_CONFIG_PATH], "quit\n"),
        (&["configure", "-a", "10.0.2.9"], ""),
        (&["users"], ""),
        (&["audit"], ""),
        (&["fault"], ""),
        (&[], "exit\n"),
    ] {
        let (name, rest) = command.split_at(command.len().min(1));
        for args in [
            [name, &options, rest].concat(),
            [&options, name, rest].concat(),
        ] {
            let result = run(native.dojo(&args), input);
            assert_eq!(
                result.status,
                Some(0),
                "{args:?}: {} {}",
                result.stdout,
                result.stderr
            );
        }
    }
    assert!(native.path("w").is_file());
}
