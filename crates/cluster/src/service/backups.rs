//! API operations for backups and their resource policies (`docs/reference/lifecycle.md` §12).

use dojo_base::{clock::LabTime, reason::Reason};
use serde_json::{Value, json};

use super::{
    Account, Backup, Call,
    call::{ApiResult, Stop, invalid_request, resource_not_found},
    describe::timestamp,
    network::is_region,
    progress::{BACK_UP, BACKUP_RECOVERY_PERIOD},
    tags,
};
use crate::{cloud::ClusterState, inferred, inferred::fill, secret::Salt};

impl Account {
    /// Starts a backup of the cluster at `index`. Does nothing unless the cluster is active and has
    /// an HSM.
    pub(super) fn back_up(&mut self, index: usize, now: LabTime, salt: &Salt) {
        let record = &self.clusters[index];
        if record.cluster.state() != ClusterState::Active {
            return;
        }
        let Some(cluster) = record.cluster.to_backup(now) else {
            return;
        };

        let backup = Backup {
            region: record.placement.region.clone(),
            cluster: cluster.into(),
            hsm_type: record.hsm_type.clone(),
            mode: record.mode.clone(),
            created: now,
            copied: None,
            due: Some(now.plus_micros(BACK_UP)),
            deletion_time: None,
            never_expires: false,
            tags: record.tags.clone(),
            policy: None,
            id: self.new_id("backup", salt),
        };
        self.backups.push(backup);
    }
}

impl Call<'_> {
    /// Returns the index of the backup in the request's Region whose ID or ARN is `name`.
    pub(super) fn find_backup(&self, name: &str) -> Option<usize> {
        self.account.backups.iter().position(|backup| {
            backup.region == self.region && (backup.id == name || backup.arn() == name)
        })
    }

    /// Returns the index of the backup whose ID or ARN is in the request parameter `member`.
    fn backup(&self, member: &str) -> Result<usize, Stop> {
        let name = self.get_str(member).unwrap_or_default();
        self.find_backup(name)
            .ok_or_else(|| resource_not_found(name))
    }

    /// Returns the index of the backup named in the request parameter `member`. Fails unless the
    /// backup is in `state`.
    fn backup_in_state(&self, member: &str, state: &str) -> Result<usize, Stop> {
        let index = self.backup(member)?;
        let backup = &self.account.backups[index];
        if backup.state_name() != state {
            let message = fill(
                inferred::API_BACKUP_STATE,
                &[("id", &backup.id), ("state", state)],
            );
            return Err(invalid_request(Reason::WrongState, message));
        }
        Ok(index)
    }

    pub(super) fn ready_backup(&self, member: &str) -> Result<usize, Stop> {
        self.backup_in_state(member, "READY")
    }

    fn backup_response(&self, index: usize) -> Value {
        json!({ "Backup": self.describe_backup(&self.account.backups[index]) })
    }
}

pub(super) fn describe(call: &mut Call) -> ApiResult {
    call.check_filters(&[
        "backupIds",
        "sourceBackupIds",
        "clusterIds",
        "states",
        "neverExpires",
    ])?;

    // `Shared` asks for backups that other accounts have shared. The simulation has only one
    // account, so there are never any.
    let wants_shared = call.get("Shared") == true;
    let region = call.region;
    let is_visible = |backup: &Backup| backup.region == region && !wants_shared;

    let next_ready = call
        .account
        .backups
        .iter()
        .filter(|backup| is_visible(backup))
        .filter_map(|backup| backup.due)
        .min();
    call.advance_clock_toward(next_ready);

    let mut backups: Vec<Value> = call
        .account
        .backups
        .iter()
        .filter(|backup| is_visible(backup) && backup_matches(call, backup))
        .map(|backup| call.describe_backup(backup))
        .collect();
    if call.get("SortAscending") != true {
        backups.reverse();
    }
    Ok(json!({ "Backups": backups }))
}

fn backup_matches(call: &Call, backup: &Backup) -> bool {
    let source_id = backup.copied.as_ref().map_or("", |(.., id)| id);
    let capitalized = if backup.never_expires {
        "True"
    } else {
        "False"
    };
    let lowercase = if backup.never_expires {
        "true"
    } else {
        "false"
    };
    call.matches_filters(&[
        ("backupIds", backup.id.as_str()),
        ("sourceBackupIds", source_id),
        ("clusterIds", backup.cluster.id()),
        ("states", backup.state_name()),
        ("neverExpires", capitalized),
        ("neverExpires", lowercase),
    ])
}

pub(super) fn delete(call: &mut Call) -> ApiResult {
    let index = call.ready_backup("BackupId")?;
    call.account.backups[index].deletion_time = Some(call.time_after(BACKUP_RECOVERY_PERIOD));
    Ok(call.backup_response(index))
}

/// Handles `RestoreBackup`, which cancels a pending deletion. It doesn't create a cluster.
pub(super) fn restore(call: &mut Call) -> ApiResult {
    let index = call.backup_in_state("BackupId", "PENDING_DELETION")?;
    call.account.backups[index].deletion_time = None;
    Ok(call.backup_response(index))
}

pub(super) fn modify(call: &mut Call) -> ApiResult {
    let index = call.ready_backup("BackupId")?;
    call.account.backups[index].never_expires = call.get("NeverExpires") == true;
    Ok(call.backup_response(index))
}

pub(super) fn copy(call: &mut Call) -> ApiResult {
    let source = call.account.backups[call.ready_backup("BackupId")?].clone();
    let region = call.get_str("DestinationRegion").unwrap_or_default();
    // An account exists in only one of AWS's partitions.
    let partition =
        |region: &str| ["cn-", "eusc-", "us-gov-"].map(|prefix| region.starts_with(prefix));
    if region == call.region || !is_region(region) || partition(region) != partition(call.region) {
        return Err(invalid_request(
            Reason::Region,
            fill(inferred::API_REGION, &[("region", region)]),
        ));
    }

    let destination = json!({
        "CreateTimestamp": timestamp(source.created),
        "SourceRegion": source.region,
        "SourceBackup": source.id,
        "SourceCluster": source.cluster.id(),
    });
    let tags = if call.request.contains_key("TagList") {
        tags::merge_requested(call, Vec::new())?
    } else {
        source.tags.clone()
    };
    let copy = Backup {
        tags,
        id: call.account.new_id("backup", call.salt),
        region: region.to_owned(),
        copied: Some((*call.clock, source.region.clone(), source.id.clone())),
        due: Some(call.time_after(BACK_UP)),
        policy: None,
        ..source
    };
    call.account.backups.push(copy);
    Ok(json!({ "DestinationBackup": destination }))
}

pub(super) fn put_policy(call: &mut Call) -> ApiResult {
    let index = call.ready_backup("ResourceArn")?;
    let policy = call.get_str("Policy").unwrap_or_default();
    if !dojo_base::saved::parse(policy).is_ok_and(|policy| policy.get("Statement").is_some()) {
        return Err(invalid_request(Reason::Policy, inferred::API_POLICY));
    }
    call.account.backups[index].policy = Some(policy.to_owned());
    Ok(json!({ "ResourceArn": call.account.backups[index].arn(), "Policy": policy }))
}

pub(super) fn get_policy(call: &mut Call) -> ApiResult {
    if call.get_str("ResourceArn").is_none() {
        let message = "ResourceArn must not be null.";
        return Err(invalid_request(Reason::Malformed, message));
    }
    let index = call.backup("ResourceArn")?;
    let policy = call.account.backups[index].policy.as_deref();
    Ok(json!({ "Policy": policy.unwrap_or("{}") }))
}

pub(super) fn delete_policy(call: &mut Call) -> ApiResult {
    let index = call.backup("ResourceArn")?;
    let backup = &mut call.account.backups[index];
    let policy = backup
        .policy
        .take()
        .ok_or_else(|| resource_not_found(&backup.arn()))?;
    Ok(json!({ "ResourceArn": backup.arn(), "Policy": policy }))
}
