//! Finds a runbook's values in a practice lab.

use dojo_cluster::service::{
    Account, Backup, ClusterRecord,
    network::{ACCOUNT, INSTANCE, REGION},
};
use dojo_lab::Lab;

use super::setup;
use crate::{Runbook, Values, library};

/// Returns the values that exist so far. An ID appears once the learner has created its resource.
pub(super) fn current(runbook: &Runbook, lab: &Lab) -> Values {
    let mut values = library::practice_labs().values.clone();
    values.extend(
        setup(&runbook.id)
            .into_iter()
            .flat_map(|it| it.values.clone()),
    );

    let account = lab.world().effective_account();
    let newest = |is_wanted: fn(&ClusterRecord) -> bool| {
        account.live_records().filter(|it| is_wanted(it)).last()
    };
    let production = lab.production(&account);
    let test = newest(|it| it.is_restored() && it.placement.region == REGION);
    let standby = newest(|it| it.placement.region != REGION);
    let cluster_id = |record: Option<&ClusterRecord>| record.map(|it| it.cluster.id().to_owned());

    // The steps after a deletion still name the deleted cluster, whose ID remains in its backups.
    let mut backed_up = (account.backups.iter())
        .filter(|it| it.region == REGION)
        .map(|it| it.cluster_id().to_owned());
    let production_id = cluster_id(production).or_else(|| backed_up.next());
    let test_id =
        cluster_id(test).or_else(|| backed_up.rfind(|id| Some(id) != production_id.as_ref()));
    let is_production = |backup: &Backup| Some(backup.cluster_id()) == production_id.as_deref();
    let hsms = production.map_or(&[][..], |it| it.cluster.nodes());
    let is_usable = |it: &Backup| it.region == REGION && is_production(it) && it.is_ready();
    // Deleting the HSMs takes backups, which the runbook has to tell from an earlier one.
    let backup = if hsms.is_empty() {
        let oldest = account.backups.iter().find(|it| is_usable(it));
        oldest.map(|it| it.id.clone())
    } else {
        newest_backup(&account, is_usable)
    };
    let test_backup = newest_backup(&account, |it| it.region == REGION && !is_production(it));
    let copy = newest_backup(&account, |it| it.region != REGION);

    let found = [
        ("ACCOUNT_ID", Some(ACCOUNT.to_owned())),
        ("AWS_REGION", Some(REGION.to_owned())),
        ("INSTANCE_ID", Some(INSTANCE.to_owned())),
        ("CLIENT_IP", Some(account.instance_address.clone())),
        ("PRIVATE_IP", Some(account.instance_address.clone())),
        ("CLUSTER_ID", production_id),
        ("HSM_IP", hsms.first().map(|hsm| hsm.eni_ip.clone())),
        ("TEST_CLUSTER_ID", test_id),
        ("STANDBY_ID", cluster_id(standby)),
        ("BACKUP_ID", backup),
        ("TEST_BACKUP_ID", test_backup),
        ("COPY_ID", copy),
    ];
    for (name, value) in found {
        values.extend(value.map(|value| (name.to_owned(), value)));
    }

    let is_standby = runbook.variables().iter().any(|it| it.name == "STANDBY_ID");
    let subnets = (account.network.subnets.iter())
        .filter(|it| !it.is_public() && (it.placement.region != REGION) == is_standby);
    for (subnet, number) in subnets.zip(1..) {
        values.insert(format!("SUBNET_{number}"), subnet.id.clone());
    }
    values
}

fn newest_backup(account: &Account, is_wanted: impl Fn(&Backup) -> bool) -> Option<String> {
    let backups = account.backups.iter();
    backups
        .filter(|it| it.deletion_time.is_none() && is_wanted(it))
        .max_by_key(|it| it.created())
        .map(|it| it.id.clone())
}
