//! Converts clusters, HSMs, and backups to JSON for API responses. Fields appear in the same order
//! as in AWS's service model (`docs/reference/cluster-setup.md` §3.3).

use dojo_base::clock::{Era, LabTime};
use serde_json::{Map, Value, json};

use super::{Backup, Call, ClusterRecord, HsmPhase, account::Tags, network::ACCOUNT};
use crate::{assets, cloud::ClusterState};

/// Removes an object's null members, because AWS omits members that have no value.
pub(super) fn without_nulls(mut object: Value) -> Value {
    if let Some(members) = object.as_object_mut() {
        members.retain(|_, value| !value.is_null());
    }
    object
}

/// Formats a time the way AWS CLI version 2 prints it. The service has millisecond precision.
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

impl ClusterRecord {
    /// Returns the `ClusterCertificate`. A preset's cluster has the built-in one, unless its trust
    /// anchor was replaced, because only that CA could sign a new one.
    pub(crate) fn reported_certificate(&self) -> Option<&str> {
        let cluster = &self.cluster;
        let is_built_in = cluster.state().is_claimed() && cluster.custom_trust_anchor().is_none();
        cluster
            .certificate()
            .or(is_built_in.then_some(assets::CLUSTER_CERTIFICATE))
    }

    /// Returns the cluster's `State` as the API reports it.
    pub fn state_name(&self) -> &'static str {
        match self.cluster.state() {
            ClusterState::Active if self.next_change().is_some() => "UPDATE_IN_PROGRESS",
            ClusterState::Deleted => "DELETED",
            state => state.word(),
        }
    }
}

impl Backup {
    /// Returns the `BackupState` as the API reports it.
    pub fn state_name(&self) -> &'static str {
        match (self.deletion_time, self.due) {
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
    /// Returns `Some(value)`, or `None` in a 2023 lab. Use this to omit response members that AWS
    /// added after 2023.
    pub(super) fn after_2023<T>(&self, value: T) -> Option<T> {
        (self.account.era >= Era::Y2026).then_some(value)
    }

    /// Builds the API's `Cluster` object. Set `include_tags` to `false` for `CreateCluster`, whose
    /// response omits the tags.
    pub(super) fn describe_cluster(&self, record: &ClusterRecord, include_tags: bool) -> Value {
        let cluster = &record.cluster;
        let state = cluster.state();

        // Usable HSMs have no `HsmPhase`, so pass `Uninitialized` to report them as `ACTIVE`.
        let usable_hsms = cluster.nodes().iter().map(|node| {
            let id = node.hsm().id();
            self.describe_hsm(
                record,
                id,
                &node.availability_zone,
                &node.eni_ip,
                HsmPhase::Uninitialized,
            )
        });
        let pending_hsms = record
            .pending_hsms
            .iter()
            .map(|hsm| self.describe_hsm(record, &hsm.id, &hsm.zone, &hsm.address, hsm.phase));
        let hsms: Value = usable_hsms.chain(pending_hsms).collect();

        let subnet_mapping: Map<_, _> = self
            .account
            .network
            .subnets_of(record)
            .map(|subnet| (subnet.zone.clone(), subnet.id.clone().into()))
            .collect();
        let certificates = match (state, record.identity()) {
            (ClusterState::Uninitialized, Some(identity)) => json!({
                "ClusterCsr": identity.csr,
                "HsmCertificate": identity.hsm,
                "AwsHardwareCertificate": identity.aws_hardware,
                "ManufacturerHardwareCertificate": identity.manufacturer_hardware,
            }),
            (ClusterState::InitializeInProgress, _) => json!({}),
            _ => without_nulls(json!({ "ClusterCertificate": record.reported_certificate() })),
        };
        let state_message =
            (state == ClusterState::DeleteInProgress).then_some("The cluster is being deleted.");

        without_nulls(json!({
            "BackupPolicy": "DEFAULT",
            "BackupRetentionPolicy": { "Type": "DAYS", "Value": record.retention_days.to_string() },
            "ClusterId": cluster.id(),
            "CreateTimestamp": timestamp(record.created),
            "Hsms": hsms,
            "HsmType": record.hsm_type,
            "SecurityGroup": (state != ClusterState::CreateInProgress)
                .then_some(&record.security_group),
            "SourceBackupId": record.source_backup,
            "State": self.reported_state(record),
            "StateMessage": state_message,
            "SubnetMapping": subnet_mapping,
            "VpcId": record.placement.vpc,
            "NetworkType": self.after_2023(&record.network_type),
            "Certificates": certificates,
            "TagList": include_tags.then(|| tag_list(&record.tags)),
            "Mode": self.after_2023(&record.mode),
        }))
    }

    /// Builds the API's `Hsm` object. The network interface and IP address are omitted while the
    /// HSM is being created.
    pub(super) fn describe_hsm(
        &self,
        record: &ClusterRecord,
        id: &str,
        zone: &str,
        address: &str,
        phase: HsmPhase,
    ) -> Value {
        let has_address = !matches!(phase, HsmPhase::Creating(_));
        let state_message = match phase {
            HsmPhase::Uninitialized if self.account.era < Era::Y2026 => Some("HSM created."),
            HsmPhase::Degraded => {
                Some("HSM creation failed. Please delete this HSM and try again.")
            }
            _ => None,
        };
        without_nulls(json!({
            "AvailabilityZone": zone,
            "ClusterId": record.cluster.id(),
            "SubnetId": self.account.network.subnet_in(record, zone).map(|subnet| &subnet.id),
            "EniId": has_address.then(|| self.account.interface_id(id, address, self.salt)),
            "EniIp": has_address.then_some(address),
            "HsmId": id,
            "HsmType": self.after_2023(&record.hsm_type),
            "State": phase.state_name(),
            "StateMessage": state_message,
        }))
    }

    pub(super) fn describe_backup(&self, backup: &Backup) -> Value {
        let copied = backup.copied.as_ref();
        without_nulls(json!({
            "BackupId": backup.id,
            "BackupArn": self.after_2023(backup.arn()),
            "BackupState": backup.state_name(),
            "ClusterId": copied.is_none().then(|| backup.cluster.id()),
            "CreateTimestamp": timestamp(backup.created),
            "CopyTimestamp": copied.map(|(time, ..)| timestamp(*time)),
            "NeverExpires": backup.never_expires,
            "SourceRegion": copied.map(|(_, region, _)| region),
            "SourceBackup": copied.map(|(.., id)| id),
            "SourceCluster": copied.map(|_| backup.cluster.id()),
            "DeleteTimestamp": backup.deletion_time.map(timestamp),
            "TagList": tag_list(&backup.tags),
            "HsmType": self.after_2023(&backup.hsm_type),
            "Mode": self.after_2023(&backup.mode),
        }))
    }
}
