//! Tests which backups "Wait for the final backup" accepts.

use super::learner::Learner;
use crate::support::assert_contains;

#[test]
fn only_a_backup_that_follows_the_deletion_is_final() {
    for (runbook, deletion) in [
        ("tear-down", "delete-hsms"),
        ("pause-cluster", "pause-hsms"),
    ] {
        let mut learner = Learner::new(runbook);
        let [deletion, empty, wait] = [deletion, "wait-for-empty-cluster", "wait-for-final-backup"]
            .map(|id| learner.find(id));
        let earlier: Vec<_> = learner.runbook.steps().cloned().collect();
        for step in &earlier[..deletion.number - 1] {
            learner.pass(step);
        }
        let recorded = newest_backup(&learner);
        // The simulator takes no daily backups, so adding an HSM stands in for one.
        learner.type_lines(
            "aws cloudhsmv2 create-hsm --cluster-id $CLUSTER_ID --availability-zone us-west-2a
             sleep 900",
        );
        let daily = newest_backup(&learner);
        assert_ne!(daily, recorded);
        // The lab would otherwise fill in the daily backup's ID.
        learner.replacements = vec![(daily.clone(), recorded)];

        let mut rejected = learner.clone();
        (rejected.replacements).push(("aws cloudhsmv2 delete-hsm".into(), "echo".into()));
        rejected.pass(&deletion);
        rejected.reconnect();
        let output = rejected.attempt(&wait).expect_err(runbook);
        assert_contains(&output, &format!("Not yet: {daily} READY"));

        // Repeating the deletion mustn't make the final backup look like an earlier one.
        for step in [&deletion, &deletion, &empty, &deletion, &wait] {
            learner.reconnect();
            learner.pass(step);
        }
    }
}

fn newest_backup(learner: &Learner) -> String {
    let account = learner.lab.world().effective_account();
    let originals = account.backups.iter().filter(|it| it.source_id().is_none());
    let newest = originals.max_by_key(|it| it.created());
    newest.unwrap().id.clone()
}
