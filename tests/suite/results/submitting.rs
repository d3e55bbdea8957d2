//! What a learner is told before they submit an exam.

use dojo_lab::Input;
use dojo_world::Preset;

use crate::support::{Terminal, assert_contains, learner::Learner};

const FINAL_STATE: &str = "You'll be graded on the lab as it is now.";

fn notes(learner: &Learner) -> String {
    dojo_view::submission_notes(&learner.lab).join(" ")
}

#[test]
fn only_steps_that_are_graded_are_counted() {
    for id in ["drill-medium-4711", "activate-linux-unaided", "repair-zone"] {
        assert_eq!(notes(&Learner::start(id, 1, Some(30))), FINAL_STATE, "{id}");
    }
    let mut guided = Learner::start("activate-linux", 1, Some(30));
    assert_eq!(
        notes(&guided),
        "5 unfinished steps will count as incomplete."
    );
    guided.play(&["^connect"]);
    assert_eq!(
        notes(&guided),
        "4 unfinished steps will count as incomplete."
    );

    let quorum = Learner::start("drill-quorum-1", 1, Some(30));
    assert_contains(&notes(&quorum), "will count as incomplete.");
}

#[test]
fn an_aws_operation_is_mentioned_until_it_finishes() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    let notes = |terminal: &Terminal| dojo_view::submission_notes(&terminal.lab).join(" ");
    terminal.play(&["sleep 900"]);
    assert_eq!(notes(&terminal), "");

    terminal.play(&[
        "export AWS_ACCESS_KEY_ID=made-up AWS_SECRET_ACCESS_KEY=made-up AWS_REGION=us-west-2",
        "aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2a > hsm",
    ]);
    assert_contains(&notes(&terminal), "The HSM will be ready in about");
    assert!(!notes(&terminal).contains("deletion"));
    let (_, due) = dojo_view::pending_change(terminal.lab.world()).unwrap();
    terminal.apply(Input::WaitUntil(due));
    assert!(!notes(&terminal).contains("The HSM will be ready"));

    terminal.play(&[
        "sleep 900",
        "ID=$(aws cloudhsmv2 describe-backups --query 'Backups[0].BackupId' --output text)",
        "aws cloudhsmv2 copy-backup-to-region --backup-id $ID --destination-region us-east-1 > out",
    ]);
    assert_contains(&notes(&terminal), "A backup is still being");
    terminal.play(&["sleep 900"]);
    assert_eq!(notes(&terminal), "");

    terminal.play(&["aws cloudhsmv2 delete-hsm --cluster-id {cluster} --eni-ip 10.0.1.12 > out"]);
    assert_contains(&notes(&terminal), "A deletion counts as soon as it starts");
}
