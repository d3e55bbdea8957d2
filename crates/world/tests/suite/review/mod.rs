//! Tests for the production readiness review and the chain of trust, with their shared helpers.

mod availability;
mod backups;
mod certificates;
mod clients;
mod keys;
mod mutual_tls;
mod network;
mod new_findings;
mod passwords;
mod trust_chain;
mod unseen_changes;
mod users;
mod verdict;

use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_test_lab::review_check;
use dojo_world::{
    Preset,
    review::{Finding, Review},
};

use crate::support::Terminal;

fn finding(terminal: &Terminal, check: ReviewCheck) -> Finding {
    review_check(check, terminal.lab.world())
}

fn status(terminal: &Terminal, check: ReviewCheck) -> ReviewStatus {
    finding(terminal, check).status
}

fn checks_with(terminal: &Terminal, wanted: ReviewStatus) -> Vec<String> {
    let findings = Review::of(terminal.lab.world()).findings;
    findings
        .into_iter()
        .filter(|(_, finding)| finding.status == wanted)
        .map(|(check, _)| check.to_string())
        .collect()
}

fn build(lines: &[String]) -> Terminal {
    let mut terminal = Terminal::sandbox(Preset::EmptyAccount);
    terminal.play(lines);
    terminal
}

/// Runs the command that a finding suggests, and waits for it to take effect.
fn run_fix(terminal: &mut Terminal, check: ReviewCheck) {
    let command = finding(terminal, check).command.unwrap();
    terminal.play(&[&format!("{command} > /dev/null"), "sleep 900"]);
}
