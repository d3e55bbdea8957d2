//! Follows each runbook with a new shell between its steps, and resumes a paused cluster.

use dojo_runbook::{Runbook, RunbookStep, Values};

use super::{BUILD, all_runbooks, learner::Learner};
use crate::support::{assert_contains, effort, runbook::unmarked_markdown};

#[test]
fn every_runbook_can_be_finished_with_a_new_shell_for_each_step() {
    for runbook in effort::quick_sample(all_runbooks(), 4) {
        let mut learner = Learner::new(&runbook.id);
        for step in runbook.steps() {
            if step.number > 1 {
                learner.reconnect();
            }
            for earlier in runbook.steps_to_repeat(step) {
                learner.pass(earlier);
            }
            learner.pass(step);
        }
    }
}

#[test]
fn the_markdown_says_which_steps_to_repeat() {
    let markdown = unmarked_markdown(&Runbook::find("activate-linux").unwrap(), &Values::new());
    for sentence in [
        "To continue at any step from 5 through 7, first repeat step 4.",
        "To continue at step 8, first repeat steps 4 and 7.",
        "To continue at any step from 11 through 13, first repeat steps 4 and 10.",
    ] {
        assert_contains(&markdown, sentence);
    }
}

#[test]
fn the_resume_block_has_the_values_so_far_and_placeholders_for_the_rest() {
    let values = Values::from([("AWS_REGION".into(), "eu-west-1".into())]);
    let markdown = unmarked_markdown(&Runbook::find(BUILD).unwrap(), &values);
    let (_, section) = markdown.split_once("## Resume in a new shell").unwrap();
    assert_contains(section, "export AWS_REGION='eu-west-1'\n");
    assert_contains(section, "CLUSTER_ID=\"<production cluster's ID>\"\n");
}

/// Returns a learner who has paused the cluster, and the steps that resume it.
fn paused() -> (Learner, Vec<RunbookStep>) {
    let mut learner = Learner::new("pause-cluster");
    let mut steps: Vec<_> = learner.runbook.steps().cloned().collect();
    let later = steps.split_off(learner.find("stay-paused").number);
    for step in &steps {
        learner.pass(step);
    }
    (learner, later)
}

#[test]
fn another_admin_can_resume_a_paused_cluster() {
    let (mut learner, steps) = paused();
    learner.replacements = vec![
        ("--username admin".into(), "--username deputy".into()),
        ("Kiyomizu7".into(), "Nanzenji4".into()),
    ];
    for step in &steps {
        learner.pass(step);
    }
    assert_contains(
        &learner.type_lines("cat resumed.txt"),
        r#"{"not_tested":"admin"}"#,
    );
}

#[test]
fn a_paused_cluster_needs_a_backup() {
    let (mut learner, steps) = paused();
    learner.type_lines(
        "backups=$(aws cloudhsmv2 describe-backups --output text --query Backups[].BackupId)
         for id in $backups; do aws cloudhsmv2 delete-backup --backup-id $id > /dev/null; done",
    );
    assert_contains(&learner.attempt(&steps[0]).unwrap_err(), "has no backup");

    learner.type_lines(
        "for id in $backups; do aws cloudhsmv2 restore-backup --backup-id $id > /dev/null; done",
    );
    for step in &steps {
        learner.pass(step);
    }
}
