//! Follows each runbook in the simulated shell, both correctly and with one thing wrong.
//!
//! Run `cargo test runbooks` for the simulated shell and `make test-programs ONLY=runbooks` for
//! real Bash. When you add a step:
//!
//! - If it has `expect`, add an entry to `mistakes.rs` that makes it fail.
//! - To test its advice, add a row to `static/runbooks/problems.toml`. The test stages the problem,
//!   requires the named step to fail before the next irreversible one, and follows the remedy to
//!   the end. The run then has to match a clean one in its damage, review findings, rules, HSMs,
//!   users, and keys.
//! - If a problem makes a program print an error, name its Reference entry in `lookups.rs`.
//! - `static/runbooks/surprises.toml` lists the problems that learners can meet, and `surprises.rs`
//!   plays each one carefully and carelessly.
//!
//! To find out whether a preflight check is missing, add a kind of drift to `simulation/drift.rs`.
//! The simulated reader follows a remedy only if `on_failure` names it. `HSM_DOJO_TEST_EFFORT=full`
//! tries 200 combinations, and a failure prints the seed that repeats it.

mod final_backup;
mod forms;
mod inputs;
mod learner;
mod leftovers;
mod lookups;
mod marks;
mod mistakes;
mod practice;
mod problems;
mod released;
mod resuming;
mod simulation;
mod surprises;
mod text;

use dojo_base::console::Effect;
use dojo_cluster::cloud::Fault;
use dojo_lab::{Driver, FIRST_TERMINAL, Lab, TerminalId, staging};
use dojo_lesson::{Change, ReviewCheck, ReviewStatus, WorldChange};
use dojo_runbook::{Runbook, RunbookStep, Values};
use dojo_test_lab::review_check;
use dojo_world::review::Review;

use self::mistakes::{MISTAKES, Mistake};
use crate::support::runbook::{Reader, Terminals, all_runbooks, starting_point};

const BUILD: &str = "build-a-cluster";
const CHECK: &str = "check-a-cluster";

#[derive(Clone)]
struct LabTerminals {
    lab: Lab,
    current: TerminalId,
    second: Option<TerminalId>,
    local: Option<TerminalId>,
}

/// Sets a fault on the last HSM of the first cluster.
fn set_fault(lab: &mut Lab, fault: Fault) {
    let mut world = lab.world().clone();
    let production = match world.cluster.account_mut() {
        Some(account) => &mut account.clusters[0].cluster,
        None => world.cluster.current_mut(),
    };
    let address = production.nodes().last().unwrap().eni_ip.clone();
    assert!(production.set_fault(&address, fault));
    lab.set_world(world);
}

impl LabTerminals {
    fn take_down_hsm(&mut self) {
        set_fault(&mut self.lab, Fault::Unreachable);
    }
}

impl Terminals for LabTerminals {
    fn enter(&mut self, line: &str) -> String {
        let mut output = String::new();
        for effect in Driver::line(&self.lab, self.current, line).finish(&mut self.lab) {
            match effect {
                Effect::Print(text) => output += &text.plain(),
                Effect::Prompt(prompt) => output += &prompt.text,
                Effect::NotSimulated(notice) => panic!("{line}: {notice}"),
                _ => {}
            }
        }
        output
    }

    fn switch(&mut self, terminal: dojo_runbook::Terminal) {
        self.current = match terminal {
            dojo_runbook::Terminal::First => FIRST_TERMINAL,
            dojo_runbook::Terminal::Local => self.local.unwrap(),
            _ => *self.second.get_or_insert_with(|| self.lab.open_shell()),
        };
    }
}

fn stage(lab: &mut Lab, action: WorldChange) {
    let change = Change {
        after: None,
        until: None,
        server: None,
        since: None,
        action,
    };
    let mut world = lab.world().clone();
    staging::apply(&change, &mut world).unwrap();
    lab.set_world(world);
}

/// Returns a reader who has the runbook's prerequisites and is on their local computer.
fn new_reader(runbook: &Runbook) -> Reader<LabTerminals> {
    let is_build = runbook.id == BUILD;
    let (mut terminal, values) = starting_point(&runbook.id);
    // A terminal that's opened before connecting stays on the local computer.
    let local = (is_build || runbook.id == "mutual-tls").then(|| terminal.lab.open_shell());
    let terminals = LabTerminals {
        lab: terminal.lab,
        current: FIRST_TERMINAL,
        second: None,
        local,
    };
    let mut reader = Reader::new(terminals, runbook.flavour);
    reader.values.extend(values);
    reader
}

/// Makes `mistake` in the first of `steps`, and returns the result of the last one.
fn perform_with(
    mistake: Mistake,
    mut reader: Reader<LabTerminals>,
    steps: &[&RunbookStep],
) -> Result<String, String> {
    let mut steps = steps.iter();
    match mistake {
        Mistake::Skip | Mistake::Hurry => {
            // Later steps still need the skipped step's variables.
            let mut skipped = (*steps.next().unwrap()).clone();
            skipped
                .entries
                .retain(|entry| matches!(entry, dojo_runbook::Entry::Variables(_)));
            _ = reader.perform(&skipped);
            if matches!(mistake, Mistake::Hurry) {
                reader.polls = 1;
            }
        }
        Mistake::Typo(from, to) => reader.typo = Some((from, to)),
        Mistake::Before(lines) => _ = reader.type_lines(lines),
        Mistake::Lists(address) => {
            let action = WorldChange::SetConfiguredHsms(vec![address.into()]);
            stage(&mut reader.terminals.lab, action);
        }
        Mistake::HsmDown => reader.terminals.take_down_hsm(),
    }
    let mut result = Ok(String::new());
    for step in steps {
        result = reader.perform(step);
        reader.typo = None;
    }
    result
}

/// Checks that every step passes, and that each step with a pass condition fails after each of its
/// mistakes. Returns the lab at the end.
fn follow(runbook: &Runbook) -> Lab {
    let steps: Vec<_> = runbook.steps().collect();
    let mut reader = new_reader(runbook);
    let mut snapshots = Vec::new();
    let mut problems = Vec::new();
    for (index, step) in steps.iter().enumerate() {
        let name = format!("{}/{}", runbook.id, step.id);
        snapshots.push(reader.clone());
        let output = reader
            .perform(step)
            .unwrap_or_else(|output| panic!("{name}: {output}"));
        assert!(!output.contains("error occurred"), "{name}: {output}");
        if step.expected.is_none() {
            continue;
        }

        let mut cases: Vec<_> = MISTAKES
            .iter()
            .filter(|(check, ..)| *check == step.id)
            .filter_map(|(_, at, mistake)| {
                Some((steps.iter().position(|step| step.id == *at)?, *mistake))
            })
            .collect();
        assert!(!cases.is_empty(), "{name} needs an entry in mistakes.rs");
        let mut commands = step
            .entries
            .iter()
            .filter_map(|entry| entry.code(&Values::new(), runbook.flavour));
        if commands.any(|command| command.contains("aws ")) {
            // A check must not pass just because AWS didn't answer.
            cases.push((index, Mistake::Typo("aws ", "false ")));
        }
        for (start, mistake) in cases {
            if let Ok(output) =
                perform_with(mistake, snapshots[start].clone(), &steps[start..=index])
            {
                problems.push(format!("{name} passed after {mistake:?}: {output}"));
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
    reader.terminals.lab
}

#[test]
fn build_runbook_ends_with_a_cluster_that_survives_a_failure() {
    let lab = follow(&Runbook::find(BUILD).unwrap());
    for (check, finding) in Review::of(lab.world()).findings {
        let expected = match check {
            ReviewCheck::AdminQuorum | ReviewCheck::MutualTls => ReviewStatus::Warning,
            ReviewCheck::Approvers | ReviewCheck::ClientKeys => ReviewStatus::NotApplicable,
            _ => ReviewStatus::Passed,
        };
        assert_eq!(finding.status, expected, "{check}: {finding:?}");
    }
}

#[test]
fn heavy_mutual_tls_runbook_ends_with_enforcement_on() {
    let lab = follow(&Runbook::find("mutual-tls").unwrap());
    let finding = review_check(ReviewCheck::MutualTls, lab.world());
    assert_eq!(finding.status, ReviewStatus::Passed);
}

#[test]
fn upgrade_runbook_leaves_a_working_client() {
    let lab = follow(&Runbook::find("upgrade-client").unwrap());
    let finding = review_check(ReviewCheck::SurvivesFailure, lab.world());
    assert_eq!(finding.status, ReviewStatus::Passed);
}

#[test]
fn heavy_pause_runbook_brings_the_cluster_back() {
    let lab = follow(&Runbook::find("pause-cluster").unwrap());
    let finding = review_check(ReviewCheck::SurvivesFailure, lab.world());
    assert_eq!(finding.status, ReviewStatus::Passed);
}

#[test]
fn heavy_recovery_runbook_replicates_the_newer_keys() {
    let lab = follow(&Runbook::find("recover-in-another-region").unwrap());
    let standby = &lab.world().account().unwrap().clusters[1].cluster;
    assert!(
        standby.nodes()[0]
            .hsm()
            .keys()
            .iter()
            .any(|key| key.label == "invoices")
    );
}

#[test]
fn heavy_other_runbooks_do_their_jobs() {
    let tested_above = [
        BUILD,
        "mutual-tls",
        "upgrade-client",
        "recover-in-another-region",
        "pause-cluster",
    ];
    for runbook in all_runbooks()
        .iter()
        .filter(|runbook| !tested_above.contains(&runbook.id.as_str()))
    {
        let lab = follow(runbook);
        let status = |check| review_check(check, lab.world()).status;
        match runbook.id.as_str() {
            "tear-down" => assert_eq!(status(ReviewCheck::Activated), ReviewStatus::MustFix),
            "back-up-and-restore" => {
                assert_eq!(status(ReviewCheck::SurvivesFailure), ReviewStatus::Passed);
                assert!(lab.progress().unwrap().done().contains("use-key"));
            }
            "review-cluster" => assert_eq!(status(ReviewCheck::Activated), ReviewStatus::Passed),
            id => {
                assert!(lab.is_complete(), "{id}");
                assert_eq!(status(ReviewCheck::DistinctPasswords), ReviewStatus::Passed);
            }
        }
    }
}

#[test]
fn every_mistake_applies_to_a_runbook() {
    let runbooks = all_runbooks();
    for (check, at, _) in MISTAKES {
        let applies = |runbook: &Runbook| {
            let mut steps = runbook.steps().skip_while(|step| step.id != *at);
            steps.any(|step| step.id == *check && step.expected.is_some())
        };
        assert!(runbooks.iter().any(applies), "{check} after {at}");
    }
}
