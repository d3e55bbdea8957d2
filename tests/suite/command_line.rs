//! The man page and the completions, which come from the same table as the options of `hsm-dojo`.

use std::collections::BTreeSet;

use crate::pipe::{Native, run};

/// Returns what `--generate` prints.
fn generated(text: &str) -> String {
    let run = run(Native::new().dojo(&["--generate", text]), "");
    assert_eq!((run.words.as_str(), run.status), ("", Some(0)), "{text}");
    run.out
}

/// Returns the long options that a text names.
fn options(text: &str) -> BTreeSet<&str> {
    let is_part = |letter: char| letter.is_ascii_lowercase() || letter == '-';
    let names = text.split(|letter| !is_part(letter)).filter_map(|word| word.strip_prefix("--"));
    names.filter(|name| !name.is_empty()).collect()
}

#[test]
fn the_man_page_says_what_the_help_says() {
    let (page, help) = (generated("man"), run(Native::new().dojo(&["--help"]), "").out);
    assert!(page.starts_with(".TH HSM\\-DOJO 1 "), "{page}");
    for line in page.lines().filter(|line| line.starts_with(['.', '\''])) {
        let request = line.split(' ').next().unwrap();
        assert!([".TH", ".SH", ".TP", ".PP", ".nf", ".fi"].contains(&request), "man would not print {line:?}");
    }
    for section in ["SYNOPSIS", "OPTIONS", "FILES", "EXAMPLES"] {
        assert!(page.contains(&format!("\n.SH {section}\n")), "{section}");
    }
    let text = page.replace("\\fB", "").replace("\\fR", "").replace("\\-", "-").replace("\\(aq", "'");
    assert_eq!(options(&text), options(&help));
    let is_in_page = |word: &str| text.contains(word) || text.contains(&word.to_uppercase());
    let missing: Vec<_> =
        help.split_whitespace().filter(|word| !is_in_page(word.trim_end_matches([':', ',', '.']))).collect();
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
        ("--stirct", "--strict"),
        ("init w --trust-ancor ca.crt", "--trust-anchor"),
        ("--preset three-hsm", "three-hsms"),
    ] {
        let wrong = run(Native::new().dojo(&line.split(' ').collect::<Vec<_>>()), "");
        assert!(wrong.status == Some(2) && wrong.words.contains(&format!("Did you mean {meant}?")), "{}", wrong.words);
    }
    assert!(!run(Native::new().dojo(&["xyz"]), "").words.contains("Did you mean"));
}

#[test]
fn every_subcommand_has_a_short_help_with_an_example() {
    let native = Native::new();
    let help = |args: &[&str]| {
        let run = run(native.dojo(args), "");
        assert_eq!((run.words.as_str(), run.status), ("", Some(0)), "{args:?}");
        run.out
    };
    let overview = help(&["help"]);
    assert!(overview == help(&["-h"]) && overview.lines().count() <= 25, "{overview}");
    for command in ["init", "install", "certificate", "check", "audit", "users", "fault"] {
        let own = help(&["help", command]);
        assert!(own == help(&[command, "-h"]) && own == help(&[command, "w", "--help"]), "{command}");
        assert!(own.contains(&format!("Example:\n  hsm-dojo {command} ")) && own.lines().count() < 35, "{own}");
        assert!(overview.contains(&format!("\n  {command} ")) && own.lines().all(|line| line.len() <= 120), "{own}");
    }
    assert!(help(&["help", "cli"]).contains("It is cloudhsm-cli"));
    let unknown = run(native.dojo(&["--generate", "csh"]), "");
    assert_eq!((unknown.out.as_str(), unknown.status), ("", Some(2)));
    assert!(unknown.words.contains("there is man, bash, zsh, fish, powershell"), "{}", unknown.words);
}
