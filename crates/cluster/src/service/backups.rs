//! Backups, and the operations on them and on their policies (`docs/reference/lifecycle.md` 12).

use dojo_base::clock::LabTime;
use serde_json::{Value, json};

use super::{
    Account, Backup, Call,
    call::{Answer, Stop, invalid, no_resource},
    describe::timestamp,
    network::REGION,
    progress::{BACK_UP, BACKUP_KEPT},
    tags,
};
use crate::{cloud::ClusterState, inferred, inferred::fill, secret::Salt};

impl Account {
    /// Makes a backup of a cluster, if that is active and has an HSM.
    pub(super) fn back_up(&mut self, index: usize, now: LabTime, salt: &Salt) {
        let record = &self.clusters[index];
        let cluster = record
            .cluster
            .backed_up(now)
            .filter(|_| record.cluster.state() == ClusterState::Active);
        let Some(cluster) = cluster else { return };
        let backup = Backup {
            region: REGION.to_owned(),
            cluster: cluster.into(),
            hsm_type: record.hsm_type.clone(),
            mode: record.mode.clone(),
            created: now,
            copied: None,
            due: Some(now.plus_micros(BACK_UP)),
            ends: None,
            never_expires: false,
            tags: record.tags.clone(),
            policy: None,
            id: self.new_id("backup", salt),
        };
        self.backups.push(backup);
    }
}

impl Call<'_> {
    /// Finds a backup of the Region by its identifier or its ARN.
    pub(super) fn find_backup(&self, name: &str) -> Option<usize> {
        let is_meant = |backup: &Backup| {
            backup.region == self.region && (backup.id == name || backup.arn() == name)
        };
        self.account.backups.iter().position(is_meant)
    }

    /// Returns the index of the backup that a member names.
    fn backup(&self, option: &str) -> Result<usize, Stop> {
        let name = self.text(option).unwrap_or_default();
        self.find_backup(name).ok_or_else(|| no_resource(name))
    }

    /// The same for a backup that has to be in a state.
    fn backup_in(&self, option: &str, state: &str) -> Result<usize, Stop> {
        let index = self.backup(option)?;
        let backup = &self.account.backups[index];
        match backup.state_word() == state {
            true => Ok(index),
            false => Err(invalid(
                "wrong-state",
                fill(
                    inferred::API_BACKUP_STATE,
                    &[("id", &backup.id), ("state", state)],
                ),
            )),
        }
    }

    /// The same for a backup that can be used.
    pub(super) fn ready_backup(&self, option: &str) -> Result<usize, Stop> {
        self.backup_in(option, "READY")
    }

    fn change_backup(&mut self, index: usize, change: impl FnOnce(&mut Backup)) -> Answer {
        change(&mut self.account.backups[index]);
        Ok(json!({ "Backup": self.describe_backup(&self.account.backups[index]) }))
    }
}

pub(super) fn describe(call: &mut Call) -> Answer {
    call.check_filters(&[
        "backupIds",
        "sourceBackupIds",
        "clusterIds",
        "states",
        "neverExpires",
    ])?;
    // No other account shares a backup with this one.
    let (region, shared) = (call.region, call.get("Shared") == true);
    let is_here = |backup: &Backup| backup.region == region && !shared;
    call.approach(
        call.account
            .backups
            .iter()
            .filter(|backup| is_here(backup))
            .filter_map(|backup| backup.due)
            .min(),
    );
    let is_meant = |backup: &&Backup| {
        let never = if backup.never_expires {
            ["True", "true"]
        } else {
            ["False", "false"]
        };
        let source = backup.copied.as_ref().map_or("", |(.., id)| id);
        let values = [
            ("backupIds", backup.id.as_str()),
            ("sourceBackupIds", source),
            ("clusterIds", backup.cluster.id()),
            ("states", backup.state_word()),
            ("neverExpires", never[0]),
            ("neverExpires", never[1]),
        ];
        is_here(backup) && call.passes(&values)
    };
    let mut found: Vec<Value> = call
        .account
        .backups
        .iter()
        .filter(is_meant)
        .map(|one| call.describe_backup(one))
        .collect();
    if call.get("SortAscending") != true {
        found.reverse();
    }
    Ok(json!({ "Backups": found }))
}

pub(super) fn delete(call: &mut Call) -> Answer {
    let end = call.after(BACKUP_KEPT);
    call.change_backup(call.ready_backup("BackupId")?, |backup| {
        backup.ends = Some(end)
    })
}

pub(super) fn restore(call: &mut Call) -> Answer {
    call.change_backup(call.backup_in("BackupId", "PENDING_DELETION")?, |backup| {
        backup.ends = None
    })
}

pub(super) fn modify(call: &mut Call) -> Answer {
    let never_expires = call.get("NeverExpires") == true;
    call.change_backup(call.ready_backup("BackupId")?, |backup| {
        backup.never_expires = never_expires
    })
}

pub(super) fn copy(call: &mut Call) -> Answer {
    let source = call.account.backups[call.ready_backup("BackupId")?].clone();
    let region = call.text("DestinationRegion").unwrap_or_default();
    if region == call.region || !super::table::is_region(region) {
        return Err(invalid(
            "region",
            fill(inferred::API_REGION, &[("region", region)]),
        ));
    }
    let reply = json!({
        "CreateTimestamp": timestamp(source.created),
        "SourceRegion": source.region,
        "SourceBackup": source.id,
        "SourceCluster": source.cluster.id(),
    });
    let copy = Backup {
        tags: if call.request.contains_key("TagList") {
            tags::changed(call, Vec::new())?
        } else {
            source.tags.clone()
        },
        id: call.account.new_id("backup", call.salt),
        region: region.to_owned(),
        copied: Some((*call.clock, source.region.clone(), source.id.clone())),
        due: Some(call.after(BACK_UP)),
        policy: None,
        ..source
    };
    call.account.backups.push(copy);
    Ok(json!({ "DestinationBackup": reply }))
}

pub(super) fn put_policy(call: &mut Call) -> Answer {
    let (index, policy) = (
        call.ready_backup("ResourceArn")?,
        call.text("Policy").unwrap_or_default(),
    );
    if !dojo_base::saved::parse(policy).is_ok_and(|policy| policy.get("Statement").is_some()) {
        return Err(invalid("policy", inferred::API_POLICY));
    }
    call.account.backups[index].policy = Some(policy.to_owned());
    Ok(json!({ "ResourceArn": call.account.backups[index].arn(), "Policy": policy }))
}

pub(super) fn get_policy(call: &mut Call) -> Answer {
    let policy = &call.account.backups[call.backup("ResourceArn")?].policy;
    Ok(policy
        .as_ref()
        .map_or_else(|| json!({}), |policy| json!({ "Policy": policy })))
}

pub(super) fn delete_policy(call: &mut Call) -> Answer {
    let index = call.backup("ResourceArn")?;
    let backup = &mut call.account.backups[index];
    let policy = backup
        .policy
        .take()
        .ok_or_else(|| no_resource(&backup.arn()))?;
    Ok(json!({ "ResourceArn": backup.arn(), "Policy": policy }))
}
