//! Stages each problem in `static/runbooks/problems.toml`, and follows the printed advice.

use std::collections::BTreeMap;

use dojo_cluster::cloud::Fault;
use dojo_runbook::{
    RunbookStep,
    practice::{Action, Problem, Response, problems},
};
use dojo_world::{World, review::Review};

use super::{BUILD, all_runbooks, learner::Learner, leftovers, lookups, set_fault, stage};
use crate::support::assert_contains;

const STANDBY: &str = "recover-in-another-region";

pub(super) fn act(learner: &mut Learner, actions: &[Action]) {
    for action in actions {
        match action {
            Action::Change(change) => stage(&mut learner.lab, change.clone()),
            Action::Type(lines) => println!("{}", learner.type_lines(&lines.join("\n"))),
            Action::Switch(terminal) => learner.switch(*terminal),
            Action::Step(id) => learner.pass(&learner.find(id)),
            Action::Fault(fault) => set_fault(&mut learner.lab, Fault::parse(fault).unwrap()),
            Action::Reconnect {} => learner.reconnect(),
        }
    }
}

/// Returns the steps from `first` on, except for the parts that most readers skip.
fn steps_from(learner: &Learner, first: &str) -> Vec<RunbookStep> {
    let runbook = &learner.runbook;
    let first = learner.find(first).number;
    (runbook.parts.iter())
        .filter(|part| part.condition.is_none())
        .flat_map(|part| &part.steps)
        .filter(|step| step.number >= first)
        .cloned()
        .collect()
}

/// Returns the first step that fails after the problem is staged.
fn run_into(problem: &Problem, learner: &mut Learner) -> RunbookStep {
    act(learner, problem.stage(learner.runbook.flavour));
    learner.replacements.extend(problem.mistype.clone());
    let mut irreversible = Vec::new();
    for step in steps_from(learner, &problem.at) {
        let result = learner.attempt(&step);
        learner.replacements.clear();
        if let Err(output) = result {
            assert_eq!(step.id, problem.noticed_by, "{output}");
            assert_contains(&output, problem.shows.as_deref().unwrap_or_default());
            lookups::assert_explained(problem, &output);
            assert_eq!(irreversible, problem.too_late_for.as_slice());
            return step;
        }
        if step.irreversible.is_some() {
            irreversible.push(step.id);
        }
    }
    panic!("no step failed");
}

/// Follows the advice, and returns the world at the end of the runbook unless the advice is to stop.
fn follow_advice(problem: &Problem, mut learner: Learner) -> Option<World> {
    let remedy = problem.remedy(learner.runbook.flavour);
    let failed = run_into(problem, &mut learner);
    assert_contains(failed.on_failure.as_ref().unwrap(), &problem.advice);
    if problem.outcome == Response::Stop {
        assert_contains(&problem.advice.to_lowercase(), "stop");
        assert!(remedy.is_empty() && problem.continue_at.is_none());
        return None;
    }

    act(&mut learner, remedy);
    let next = problem.continue_at.as_ref().unwrap_or(&problem.noticed_by);
    for step in steps_from(&learner, next) {
        learner.pass(&step);
    }
    if learner.runbook.id == BUILD {
        assert!(Review::of(learner.lab.world()).is_ready());
    }
    Some(learner.lab.world().clone())
}

/// Checks each of the runbook's problems against one run in which nothing goes wrong.
fn check_all(id: &str) {
    let mut learner = Learner::new(id);
    let start = learner.lab.world().clone();
    let mut remaining: Vec<_> = problems().iter().collect();
    remaining.retain(|problem| problem.runbooks.iter().any(|it| it == id));
    let mut recovered = Vec::new();
    for step in steps_from(&learner, "connect") {
        for problem in remaining.extract_if(.., |problem| problem.at == step.id) {
            // This identifies the problem if it panics.
            println!("{id}: {}", problem.id);
            recovered.extend(follow_advice(problem, learner.clone()).map(|end| (problem, end)));
        }
        learner.pass(&step);
    }
    assert!(remaining.is_empty(), "{id} has no step {}", remaining[0].at);

    let clean = leftovers::describe(&start, learner.lab.world());
    let mut differences = Vec::new();
    for (problem, end) in recovered {
        let found = leftovers::differences(&clean, &leftovers::describe(&start, &end));
        differences.extend(found.iter().map(|it| format!("{id}: {} {it}", problem.id)));
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

#[test]
fn heavy_the_build_runbook_handles_its_problems() {
    check_all(BUILD);
}

#[test]
fn heavy_the_standby_runbook_handles_its_problems() {
    check_all(STANDBY);
}

#[test]
fn heavy_the_other_runbooks_handle_their_problems() {
    for runbook in all_runbooks() {
        if ![BUILD, STANDBY].contains(&&*runbook.id) {
            check_all(&runbook.id);
        }
    }
}

#[test]
fn a_trust_anchor_with_a_private_mode_is_installed_readable() {
    let mut learner = Learner::new("activate-cloudhsm-cli-linux");
    learner.pass(&learner.find("connect"));
    learner.type_lines("chmod 700 ~/customerCA.crt");
    for step in steps_from(&learner, "confirm-cluster") {
        learner.pass(&step);
    }
}

#[test]
fn every_runbook_has_at_least_two_problems() {
    let mut counts: BTreeMap<_, _> = all_runbooks().into_iter().map(|it| (it.id, 0)).collect();
    let mut ids = Vec::new();
    for problem in problems() {
        assert!(!problem.title.is_empty() && !problem.cost.is_empty());
        assert!(!ids.contains(&&problem.id), "{} appears twice", problem.id);
        for runbook in &problem.runbooks {
            *counts.get_mut(runbook).expect(runbook) += 1;
        }
        ids.push(&problem.id);
    }
    assert!(counts.values().all(|count| *count >= 2), "{counts:?}");
}
