//! Compares what the real programs of this machine answer with the record in `tests/suite/shell/real_shell/`.
//!
//! Without an argument it shows what differs, and fails if a difference has no reason. With `--renew` it also writes
//! the answers and versions of this machine into the record. A case with a reason keeps what it has.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests"
)]

use std::{
    env, fs,
    path::Path,
    process::{Command, ExitCode, Stdio},
};

use record::{Answer, Case, Entry, Program};

#[path = "../suite/shell/real_shell/record.rs"]
mod record;

fn main() -> ExitCode {
    let arguments: Vec<String> = env::args().skip(1).collect();
    let renew = match &*arguments.iter().map(String::as_str).collect::<Vec<&str>>() {
        [] => false,
        ["--renew"] => true,
        _ => {
            eprintln!("usage: oracle [--renew]");
            return ExitCode::from(2);
        }
    };
    let wrong: usize = record::files()
        .iter()
        .map(|file| compare(file, renew))
        .sum();
    println!(
        "{wrong} {}",
        if renew {
            "could not be renewed"
        } else {
            "differ without a reason, or are missing"
        }
    );
    if wrong == 0 {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}

/// Compares a file, and renews it if asked to. Returns how many of its cases are wrong afterwards; a missing program
/// counts as one.
fn compare(file: &Path, renew: bool) -> usize {
    println!("{}", file.file_name().unwrap_or_default().display());
    let mut entries = record::read(&fs::read_to_string(file).unwrap());
    let mut cases = 0;
    let mut missing = false;
    for entry in &mut entries {
        match entry {
            Entry::Program(program) => {
                let is_missing = !is_there(program, renew);
                cases += usize::from(is_missing);
                missing |= is_missing;
            }
            Entry::Heading(_) => {}
            Entry::Case(_) if missing => {}
            Entry::Case(case) => cases += usize::from(!is_right(case, renew)),
        }
    }
    if renew && !missing {
        fs::write(file, record::write(&entries)).unwrap();
    }
    cases
}

/// Shows a program that is missing here, or has another version than that of the record.
fn is_there(Program { name, version }: &mut Program, renew: bool) -> bool {
    if answer(&format!("type {name}")).status != "0" {
        println!("  {name} is missing on this machine, so the file is not compared");
        return false;
    }
    let option = match &**name {
        "awk" => "-W version",
        "openssl" => "version",
        _ => "--version",
    };
    let here = answer(&format!("{name} {option}"))
        .output
        .lines()
        .next()
        .unwrap_or_default()
        .to_owned();
    if *version != here {
        println!("  {name} of the record:     {version}\n  {name} of this machine:  {here}");
    }
    if renew {
        *version = here;
    }
    true
}

/// Shows a case that this machine answers in another way. A difference is right if it has a reason, or is renewed.
fn is_right(case: &mut Case, renew: bool) -> bool {
    let here = answer(&case.line);
    let is_same = case
        .answer
        .as_ref()
        .is_some_and(|answer| record::plain(answer) == record::plain(&here));
    match (&case.reason, &case.answer) {
        _ if is_same => {}
        (Some(reason), Some(_)) => println!("  differs ({reason}): {}", case.line),
        (_, answer) => {
            let recorded = answer
                .as_ref()
                .map_or_else(|| "nothing yet\n".to_owned(), shown);
            println!(
                "  {}\n    the record has {recorded}    this machine has {}",
                case.line,
                shown(&here)
            );
        }
    }
    let is_renewed = renew && case.reason.is_none();
    if is_renewed {
        case.answer = Some(here);
    }
    is_same || is_renewed || (case.reason.is_some() && case.answer.is_some())
}

fn shown(Answer { output, status }: &Answer) -> String {
    let lines: String = output
        .lines()
        .map(|line| format!("      {line}\n"))
        .collect();
    format!("status {status} and\n{lines}")
}

/// Returns what the real bash answers to a line, in an empty folder. Nothing of the caller's surroundings counts.
fn answer(line: &str) -> Answer {
    // Not where the caller has temporary files: a blank in the path would count.
    let folder = tempfile::tempdir_in("/tmp").unwrap();
    // What ends a shell that runs a script does not end one at which somebody sits.
    let script = "exec 2>&1
        umask 022
        if type -P gawk > /dev/null; then awk() { (exec -a awk gawk \"$@\"); }; fi
        ( eval \"$LINE\" )
        echo \"status $?\"";
    let output = Command::new("bash")
        .args(["--norc", "--noprofile", "-c", script])
        .current_dir(folder.path())
        .env_clear()
        .envs([
            ("PATH", "/usr/bin:/bin"),
            ("LC_ALL", "C.UTF-8"),
            ("TZ", "UTC"),
        ])
        .env("HOME", folder.path())
        .env("LINE", line)
        .stdin(Stdio::null())
        .output()
        .expect("bash is missing");
    let output = String::from_utf8_lossy(&output.stdout);
    let (output, status) = output
        .rsplit_once("status ")
        .unwrap_or_else(|| panic!("{line} has ended the shell: {output}"));
    Answer {
        output: output.to_owned(),
        status: status.trim_end().to_owned(),
    }
}
