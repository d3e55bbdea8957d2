//! Checks the recorded command output in `crates/machine/tests/suite/real_shell/` against the real
//! programs on this computer. Run it with `make oracle`.
//!
//! By default, it prints each difference and fails on any that isn't explained by a `#!` note on
//! the test case. With `--renew`, it also updates the recordings with this computer's output and
//! program versions. Cases with a `#!` note are never updated.
//!
//! `bash_4.txt` needs Bash 4.2, so it's skipped unless `HSM_DOJO_BASH_4` is the absolute path of a
//! directory that has that version's `bash`. The commands in `prompt.txt` run in an interactive shell.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "the oracle runs real programs and prints a report"
)]

use std::{
    env, fs,
    path::Path,
    process::{Command, ExitCode, Stdio},
};

use dojo_test_support::record::{self, Case, Entry, Outcome, Program};

const SYSTEM_PATH: &str = "/usr/bin:/bin";
const BASH_4_VARIABLE: &str = "HSM_DOJO_BASH_4";

fn main() -> ExitCode {
    let args: Vec<String> = env::args().skip(1).collect();
    let renew = match args.as_slice() {
        [] => false,
        [flag] if flag == "--renew" => true,
        _ => {
            eprintln!("usage: oracle [--renew]");
            return ExitCode::from(2);
        }
    };

    let failures: usize = record::files()
        .iter()
        .map(|file| check_file(file, renew))
        .sum();
    if renew {
        println!("{failures} couldn't be updated");
    } else {
        println!("{failures} unexplained differences or missing programs");
    }

    if failures == 0 {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}

/// Checks the recorded cases in `file` against the real programs and returns the number of
/// failures. If `renew` is set, updates the file with the actual results.
///
/// A missing program counts as one failure. The remaining cases are skipped, and the file isn't
/// updated.
fn check_file(file: &Path, renew: bool) -> usize {
    println!("{}", file.file_name().unwrap_or_default().display());
    let path = match env::var(BASH_4_VARIABLE) {
        _ if !file.ends_with("bash_4.txt") => SYSTEM_PATH.to_owned(),
        Ok(directory) => format!("{directory}:{SYSTEM_PATH}"),
        Err(_) => {
            println!("  skipping this file because {BASH_4_VARIABLE} isn't set");
            return 0;
        }
    };
    let mut entries = record::parse(&fs::read_to_string(file).unwrap());
    let run = if file.ends_with("prompt.txt") {
        run_at_prompt
    } else {
        run_in_bash
    };
    let mut failures = 0;
    let mut is_program_missing = false;
    for entry in &mut entries {
        match entry {
            Entry::Program(program) => {
                if !check_program(program, &path, renew) {
                    failures += 1;
                    is_program_missing = true;
                }
            }
            Entry::Case(case) => {
                if !is_program_missing && !check_case(case, run(&case.command, &path), renew) {
                    failures += 1;
                }
            }
            Entry::Heading(_) => {}
        }
    }

    if renew && !is_program_missing {
        fs::write(file, record::serialize(&entries)).unwrap();
    }
    failures
}

/// Returns `true` if the program is installed. Also reports any mismatch between the installed and
/// recorded versions, and updates the recorded version if `renew` is set.
fn check_program(Program { name, version }: &mut Program, path: &str, renew: bool) -> bool {
    if run_in_bash(&format!("type {name}"), path).status != "0" {
        println!("  skipping this file because {name} isn't installed");
        return false;
    }

    let option = match name.as_str() {
        "awk" => "-W version",
        "openssl" => "version",
        _ => "--version",
    };
    let installed = run_in_bash(&format!("{name} {option}"), path)
        .output
        .lines()
        .next()
        .unwrap_or_default()
        .to_owned();
    if *version != installed {
        println!("  recorded {name}:   {version}\n  installed {name}:  {installed}");
    }
    if renew {
        *version = installed;
    }
    true
}

/// Reports any difference between `actual` and the recording. Returns `true` if the result matches,
/// the case gives a reason for the difference, or the recording was updated.
fn check_case(case: &mut Case, actual: Outcome, renew: bool) -> bool {
    let is_match = case
        .expected
        .as_ref()
        .is_some_and(|expected| expected.normalized() == actual.normalized());
    if !is_match {
        report_difference(case, &actual);
    }

    if renew && case.reason.is_none() {
        case.expected = Some(actual);
        return true;
    }
    is_match || (case.reason.is_some() && case.expected.is_some())
}

fn report_difference(case: &Case, actual: &Outcome) {
    let command = &case.command;
    let recorded = match (&case.expected, &case.reason) {
        (Some(_), Some(reason)) => {
            println!("  differs ({reason}): {command}");
            return;
        }
        (Some(expected), None) => format_outcome(expected),
        (None, _) => "nothing yet\n".to_owned(),
    };
    println!(
        "  {command}\n    recorded: {recorded}    actual: {}",
        format_outcome(actual)
    );
}

fn format_outcome(Outcome { output, status }: &Outcome) -> String {
    let lines: String = output
        .lines()
        .map(|line| format!("      {line}\n"))
        .collect();
    format!("status {status}, output:\n{lines}")
}

fn run_in_bash(command: &str, path: &str) -> Outcome {
    // Some errors terminate a script but not an interactive shell. Run the command in a subshell so
    // that its exit status is printed even then.
    let script = "exec 2>&1
        umask 022
        if type -P gawk > /dev/null; then awk() { (exec -a awk gawk \"$@\"); }; fi
        ( eval \"$LINE\" )
        echo \"status $?\"";
    run_script(script, command, path)
}

/// Like [`run_in_bash`], but enters each line in an interactive shell whose prompts are empty.
fn run_at_prompt(command: &str, path: &str) -> Outcome {
    let script = r#"printf '%s\n' 'exec 2>&1; history -c' "$LINE" 'echo "status $?"; exec true' |
        PS1= PS2= HISTCONTROL=ignoredups bash --norc --noediting -i"#;
    run_script(script, command, path)
}

/// Runs `script` in the real Bash, in an empty directory and with a fixed environment. The script gets
/// `command` in `$LINE`, and must end by printing the command's exit status.
fn run_script(script: &str, command: &str, path: &str) -> Outcome {
    // Use `/tmp`, because `$TMPDIR` might contain a space, which could change a case's output.
    let directory = tempfile::tempdir_in("/tmp").unwrap();
    let output = Command::new("bash")
        .args(["--norc", "--noprofile", "-c", script])
        .current_dir(directory.path())
        .env_clear()
        .envs([("PATH", path), ("LC_ALL", "C.UTF-8"), ("TZ", "UTC")])
        .env("HOME", directory.path())
        .env("LINE", command)
        .stdin(Stdio::null())
        .output()
        .expect("Bash should be installed");

    let output = String::from_utf8_lossy(&output.stdout);
    let (output, status) = output
        .rsplit_once("status ")
        .unwrap_or_else(|| panic!("{command} exited the shell: {output}"));
    Outcome {
        output: output.to_owned(),
        status: status.trim_end().to_owned(),
    }
}
