//! The help, the man page and the completions, which come from the same table as the options of `hsm-dojo`.

use std::collections::BTreeSet;

use crate::support::native::{Native, run};

/// Returns what `--generate` prints.
fn generated(text: &str) -> String {
    let run = run(Native::new().dojo(&["--generate", text]), "");
    assert_eq!((run.words.as_str(), run.status), ("", Some(0)), "{text}");
    run.out
}

/// Runs a request for help, which must succeed without printing to standard error.
fn help(args: &[&str]) -> String {
    let run = run(Native::new().dojo(args), "");
    assert_eq!((run.words.as_str(), run.status), ("", Some(0)), "{args:?}");
    run.out
}

/// Returns the commands that the overview lists, including the simulated tools.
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

/// Returns the page of every command and topic that the overview mentions, except `all`, which repeats the others.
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

/// Returns the man page with its escapes removed.
fn man_page_text() -> String {
    generated("man")
        .replace("\\fB", "")
        .replace("\\fR", "")
        .replace("\\-", "-")
        .replace("\\(aq", "'")
}

/// Returns the long options that a text names.
fn options(text: &str) -> BTreeSet<&str> {
    let is_part = |letter: char| letter.is_ascii_lowercase() || letter == '-';
    let names = text
        .split(|letter| !is_part(letter))
        .filter_map(|word| word.strip_prefix("--"));
    names.filter(|name| !name.is_empty()).collect()
}

#[test]
fn the_overview_fits_on_one_screen() {
    let overview = help(&["--help"]);
    assert!(
        overview.lines().count() <= 40 && overview.lines().all(|line| line.len() <= 80),
        "{overview}"
    );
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
fn every_command_option_variable_and_exit_status_is_in_the_help_and_the_man_page() {
    // The completions list whatever the parser accepts.
    let completions = generated("bash");
    let accepted = completed("hsm-dojo ''");
    let commands = accepted
        .split_whitespace()
        .filter(|word| !word.starts_with('-'));
    let source = include_str!("../../../crates/cli/src/args/environment.rs");
    let variables = source
        .split('"')
        .filter(|word| word.starts_with("HSM_DOJO_") || word.starts_with("AWS_"));
    let variables = variables
        .filter(|word| !word.contains(' '))
        .chain(["CLOUDHSM_ROLE", "CLOUDHSM_PIN"]);
    let expected: Vec<_> = commands
        .map(|name| format!("hsm-dojo {name} "))
        .chain(variables.map(str::to_owned))
        .collect();
    assert!(expected.len() >= 27, "{expected:?}");
    let (pages, man_page) = (help(&["--help"]) + &reachable_pages(), man_page_text());
    for text in [&pages, &man_page] {
        for words in &expected {
            assert!(text.contains(words), "{words}");
        }
        assert_eq!(
            options(&completions)
                .difference(&options(text))
                .collect::<Vec<_>>(),
            Vec::<&&str>::new()
        );
    }
    for status in ["1", "2", "3", "69", "128+N"] {
        assert!(
            pages.contains(&format!("\n  {status}  "))
                && man_page.contains(&format!(".TP\n{status}\n")),
            "{status}"
        );
    }
}

#[test]
fn the_man_page_says_what_the_help_says() {
    let (page, pages) = (generated("man"), reachable_pages());
    assert!(page.starts_with(".TH HSM\\-DOJO 1 "), "{page}");
    for line in page.lines().filter(|line| line.starts_with(['.', '\''])) {
        let request = line.split(' ').next().unwrap();
        assert!(
            [".TH", ".SH", ".SS", ".TP", ".PP", ".nf", ".fi"].contains(&request),
            "man would not print {line:?}"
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
        assert!(page.contains(&format!("\n.SH {section}\n")), "{section}");
    }
    let text = man_page_text();
    assert_eq!(options(&text), options(&pages));
    let is_in_page =
        |word: &str| word == "Usage" || text.contains(word) || text.contains(&word.to_uppercase());
    let missing: Vec<_> = pages
        .split_whitespace()
        .filter(|word| !is_in_page(word.trim_end_matches([':', ',', '.'])))
        .collect();
    assert!(missing.is_empty(), "{missing:?}");
}

/// Returns what bash offers for the last of some words.
fn completed(words: &str) -> String {
    let native = Native::new();
    native.put("completions", generated("bash"));
    let script = format!(
        "source completions && function=$(complete -p hsm-dojo | sed 's/.* -F \\([^ ]*\\).*/\\1/') && COMP_WORDS=({words}) \
         && COMP_CWORD=$((${{#COMP_WORDS[@]}} - 1)) && \
         $function hsm-dojo \"${{COMP_WORDS[-1]}}\" \"${{COMP_WORDS[-2]}}\" && echo \"${{COMPREPLY[*]}}\""
    );
    let run = run(native.command("bash", &["--norc", "-c", &script]), "");
    assert_eq!((run.words.as_str(), run.status), ("", Some(0)), "{words}");
    run.out
}

#[test]
fn bash_completes_options_their_values_and_subcommands() {
    for (words, offered) in [
        ("hsm-dojo --pre", "--preset\n"),
        ("hsm-dojo --preset thr", "three-hsms\n"),
        ("hsm-dojo --lesson two", "two-factor\n"),
        ("hsm-dojo --generate pow", "powershell\n"),
        ("hsm-dojo in", "init install\n"),
        ("hsm-dojo init --fo", "--force\n"),
        ("hsm-dojo cmu --stri", "--strict\n"),
    ] {
        assert_eq!(completed(words), offered, "{words}");
    }
    for shell in ["zsh", "fish", "powershell"] {
        assert!(generated(shell).contains("real-time"), "{shell}");
    }
}

#[test]
fn a_typo_gets_a_suggestion() {
    for (line, meant) in [
        ("instal bin", "install"),
        ("help chekc", "check"),
        ("help enviroment", "environment"),
        ("--stirct", "--strict"),
        ("init w --trust-ancor ca.crt", "--trust-anchor"),
        ("--preset three-hsm", "three-hsms"),
    ] {
        let wrong = run(Native::new().dojo(&line.split(' ').collect::<Vec<_>>()), "");
        assert!(
            wrong.status == Some(2) && wrong.words.contains(&format!("Did you mean {meant}?")),
            "{}",
            wrong.words
        );
    }
    assert!(
        !run(Native::new().dojo(&["xyz"]), "")
            .words
            .contains("Did you mean")
    );
}

#[test]
fn every_command_has_its_own_help_with_an_example() {
    for command in commands() {
        let page = help(&["help", &command]);
        assert!(
            page.contains(&format!("Example:\n  hsm-dojo {command} ")),
            "{page}"
        );
    }
    // The simulated tools answer `--help` themselves.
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
        assert!(
            page == help(&[command, "-h"]) && page == help(&[command, "w", "--help"]),
            "{command}"
        );
    }
    assert_eq!(help(&["help", "cloudhsm-cli"]), help(&["help", "cli"]));
}

#[test]
fn the_help_for_install_names_every_link_it_creates() {
    let native = Native::new();
    native.ok("hsm-dojo install bin --state world --aws");
    let page = help(&["help", "install"]);
    let words: Vec<_> = page
        .split([' ', '\n', '/'])
        .map(|word| word.trim_matches([',', '.', '\'']))
        .collect();
    for name in native.bash("ls bin").out.lines() {
        assert!(words.contains(&name), "{name}: {page}");
    }
}

#[test]
fn an_unknown_format_or_help_topic_is_a_usage_error() {
    for (args, valid) in [
        (["--generate", "csh"], "man, bash, zsh, fish, powershell"),
        (["help", "xyz"], "exit-status"),
    ] {
        let unknown = run(Native::new().dojo(&args), "");
        assert_eq!((unknown.out.as_str(), unknown.status), ("", Some(2)));
        assert!(unknown.words.contains(valid), "{}", unknown.words);
    }
}
