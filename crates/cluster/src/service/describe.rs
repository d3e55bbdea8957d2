//! Clusters, HSMs and backups as the API shows them. The order of members is that of the service model
//! (`docs/reference/road-from-an-empty-account.md` 3.3).

use dojo_base::clock::{Era, LabTime};
use serde_json::{Map, Value, json};

use super::{
    Backup, Call, Phase, Record,
    account::{Tags, derived_id},
    network::{ACCOUNT, Subnet, VPC},
};
use crate::cloud::ClusterState;

/// Returns an object without its members that are null.
pub(super) fn present(mut object: Value) -> Value {
    object
        .as_object_mut()
        .into_iter()
        .for_each(|members| members.retain(|_, value| !value.is_null()));
    object
}

/// Returns a time as version 2 of the AWS CLI prints it. The service keeps milliseconds.
pub(super) fn timestamp(time: LabTime) -> String {
    match time.subsecond_micros() / 1_000 {
        0 => time.format("%FT%T+00:00"),
        millis => format!("{}.{millis:03}000+00:00", time.format("%FT%T")),
    }
}

pub(super) fn tag_list(tags: &Tags) -> Value {
    tags.iter()
        .map(|(key, value)| json!({ "Key": key, "Value": value }))
        .collect()
}

impl Record {
    /// Returns the state that the API prints.
    pub(super) fn state_word(&self) -> &'static str {
        match self.cluster.state() {
            ClusterState::Active if self.pending().is_some() => "UPDATE_IN_PROGRESS",
            ClusterState::Deleted => "DELETED",
            state => state.word(),
        }
    }
}

impl Backup {
    pub(super) fn state_word(&self) -> &'static str {
        match (self.ends, self.due) {
            (Some(_), _) => "PENDING_DELETION",
            (None, Some(_)) => "CREATE_IN_PROGRESS",
            (None, None) => "READY",
        }
    }

    pub(super) fn arn(&self) -> String {
        format!(
            "arn:aws:cloudhsm:{}:{ACCOUNT}:backup/{}",
            self.region, self.id
        )
    }
}

impl Call<'_> {
    /// Returns `None` in a 2023 lab, for a response member that was added to the API later.
    pub(super) fn since_2024<T>(&self, value: T) -> Option<T> {
        (self.account.era >= Era::Y2026).then_some(value)
    }

    /// Describes a cluster. The reply to its creation has no tags.
    pub(super) fn describe_cluster(&self, record: &Record, has_tags: bool) -> Value {
        let (cluster, state) = (&record.cluster, record.cluster.state());
        let nodes = cluster.nodes().iter().map(|node| {
            (
                node.hsm().id(),
                &node.availability_zone,
                &node.eni_ip,
                Phase::Unclaimed,
            )
        });
        let slots = record
            .slots
            .iter()
            .map(|slot| (slot.id.as_str(), &slot.zone, &slot.address, slot.phase));
        let hsms: Value = nodes
            .chain(slots)
            .map(|(id, zone, address, phase)| self.describe_hsm(record, id, zone, address, phase))
            .collect();
        let subnets = record.subnets.iter().filter_map(|id| Subnet::find(id));
        let certificates = match (state, record.identity()) {
            (ClusterState::Uninitialized, Some(identity)) => json!({
                "ClusterCsr": identity.request,
                "HsmCertificate": identity.hsm,
                "AwsHardwareCertificate": identity.aws_hardware,
                "ManufacturerHardwareCertificate": identity.manufacturer_hardware,
            }),
            (ClusterState::InitializeInProgress, _) => json!({}),
            _ => present(json!({ "ClusterCertificate": cluster.certificate() })),
        };
        present(json!({
            "BackupPolicy": "DEFAULT",
            "BackupRetentionPolicy": { "Type": "DAYS", "Value": record.retention_days.to_string() },
            "ClusterId": cluster.id(),
            "CreateTimestamp": timestamp(record.created),
            "Hsms": hsms,
            "HsmType": record.hsm_type,
            "SecurityGroup": (state != ClusterState::CreateInProgress).then_some(&record.group),
            "SourceBackupId": record.source_backup,
            "State": record.state_word(),
            "StateMessage": (state == ClusterState::DeleteInProgress).then_some("The cluster is being deleted."),
            "SubnetMapping": subnets.map(|subnet| (subnet.zone.to_owned(), subnet.id.into())).collect::<Map<_, _>>(),
            "VpcId": VPC,
            "NetworkType": self.since_2024(&record.network_type),
            "Certificates": certificates,
            "TagList": has_tags.then(|| tag_list(&record.tags)),
            "Mode": self.since_2024(&record.mode),
        }))
    }

    /// Describes an HSM. It has no address before it is ready.
    pub(super) fn describe_hsm(
        &self,
        record: &Record,
        id: &str,
        zone: &str,
        address: &str,
        phase: Phase,
    ) -> Value {
        let has_address = !matches!(phase, Phase::Creating(_));
        present(json!({
            "AvailabilityZone": zone,
            "ClusterId": record.cluster.id(),
            "SubnetId": record.subnet_in(zone).map(|subnet| subnet.id),
            "EniId": has_address.then(|| derived_id("eni", id, self.salt)),
            "EniIp": has_address.then_some(address),
            "HsmId": id,
            "HsmType": self.since_2024(&record.hsm_type),
            "State": phase.word(),
            "StateMessage": match phase {
                Phase::Unclaimed if self.account.era < Era::Y2026 => Some("HSM created."),
                Phase::Degraded => Some("HSM creation failed. Please delete this HSM and try again."),
                _ => None,
            },
        }))
    }

    pub(super) fn describe_backup(&self, backup: &Backup) -> Value {
        let copied = backup.copied.as_ref();
        present(json!({
            "BackupId": backup.id,
            "BackupArn": self.since_2024(backup.arn()),
            "BackupState": backup.state_word(),
            "ClusterId": copied.is_none().then(|| backup.cluster.id()),
            "CreateTimestamp": timestamp(backup.created),
            "CopyTimestamp": copied.map(|(time, ..)| timestamp(*time)),
            "NeverExpires": backup.never_expires,
            "SourceRegion": copied.map(|(_, region, _)| region),
            "SourceBackup": copied.map(|(.., id)| id),
            "SourceCluster": copied.map(|_| backup.cluster.id()),
            "DeleteTimestamp": backup.ends.map(timestamp),
            "TagList": tag_list(&backup.tags),
            "HsmType": self.since_2024(&backup.hsm_type),
            "Mode": self.since_2024(&backup.mode),
        }))
    }
}
