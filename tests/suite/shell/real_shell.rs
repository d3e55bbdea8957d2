//! Lines of bash, run on the client instance: the same output, errors and status as those of the real programs.
//!
//! `real_shell/` records what these answer, in the form that `real_shell/record.rs` describes. No program of this
//! machine is started here: `tests/oracle` compares them with the record, and renews it. Each file has a test of its
//! own.

use std::{collections::BTreeSet, fs};

use hsm_dojo::{
    host::{Flavour, Preset},
    lab::{Effect, FIRST_TERMINAL, Input, Lab, Start},
};
use record::{Answer, Case, Entry};

use crate::support;

pub mod record;

/// Time that a line may take in the lab, in wakes. A line without end is stopped then.
const WAKES: usize = 200;

/// Returns what the client instance answers to a line.
fn in_the_lab(line: &str) -> Answer {
    let mut lab = Lab::new(Start::sandbox(Preset::Activation, Flavour::Linux, 1), None);
    lab.run_jobs_with(Some(support::run_job));
    let mut run = |line: &str| {
        let mut shown = String::new();
        let mut effects = lab.apply(
            lab.world().clock,
            FIRST_TERMINAL,
            Input::Line(line.to_owned()),
        );
        for _ in 0..WAKES {
            let mut due = None;
            for effect in effects {
                match effect {
                    Effect::Print(text) => shown += &text.plain(),
                    Effect::NotSimulated(text) => shown += &format!("[{text}]\n"),
                    Effect::WakeAt(at) => due = Some(at),
                    _ => {}
                }
            }
            let Some(due) = due else { return shown };
            effects = lab.apply(due, FIRST_TERMINAL, Input::Tick);
        }
        shown + "[it does not end]\n"
    };
    let output = line.split('\n').map(&mut run).collect();
    Answer {
        output,
        status: run("echo $?").trim_end().to_owned(),
    }
}

/// Makes a test for each file, and one that finds a forgotten file.
macro_rules! files {
    ($($name:ident)*) => {
        $(#[test]
        fn $name() {
            compare(stringify!($name));
        })*

        #[test]
        fn no_file_is_forgotten() {
            let found = record::files().into_iter().map(|file| file.file_stem().unwrap().to_str().unwrap().to_owned());
            let tested = [$(stringify!($name).to_owned()),*];
            assert_eq!(found.collect::<BTreeSet<_>>(), tested.into());
        }
    };
}

files!(grammar jq lang openssl scripts system text);

fn compare(name: &str) {
    let files = record::files();
    let file = files
        .iter()
        .find(|file| file.file_stem().unwrap() == name)
        .unwrap();
    let text = fs::read_to_string(file).unwrap();
    let entries = record::read(&text);
    let written = record::write(&entries);
    let other = text
        .lines()
        .zip(written.lines())
        .find(|(line, written)| line != written);
    assert_eq!(
        other,
        None,
        "{}: a line is not in the form that `record.rs` describes",
        file.display()
    );
    let cases = entries.iter().filter_map(|entry| {
        if let Entry::Case(case) = entry {
            Some(case)
        } else {
            None
        }
    });
    let wrong: Vec<String> = cases.filter_map(difference).collect();
    assert!(
        wrong.is_empty(),
        "{} lines differ:\n{}",
        wrong.len(),
        wrong.join("\n")
    );
}

fn difference(Case { line, answer, .. }: &Case) -> Option<String> {
    let Some(answer) = answer else {
        return Some(format!(
            "{line}\n  has no record yet; `make oracle RENEW=1` asks the real programs"
        ));
    };
    let shown = in_the_lab(line);
    (record::plain(&shown) != record::plain(answer)).then(|| {
        format!(
            "{line}\n  is     {}\n{}  should {}\n{}",
            shown.status, shown.output, answer.status, answer.output
        )
    })
}
