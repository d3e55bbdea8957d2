//! What AWS's responses show about the cluster, its backups, key stores, and certificates.

use dojo_cluster::cloud::ClusterState;
use dojo_world::review::evidence::{
    Backup, Certificate, Description, Hsm, KeyStore, Part, Settings, Subnet,
};

use super::{from_files, gap_if};
use crate::{aws, certificates::to_pem, facts::Facts, plain, recognize::Kind};

fn from_description<T>(facts: &Facts, items: impl IntoIterator<Item = T>) -> Part<T> {
    from_files(facts, Kind::Clusters, [facts.cluster_file], items)
}

pub(super) fn description(facts: &Facts) -> Part<Description> {
    let cluster = facts.cluster;
    let description = Description {
        state: facts.state,
        // A headline isn't escaped.
        reported_state: (cluster.state.chars().take(40))
            .filter(|it| it.is_ascii_uppercase() || *it == '_')
            .collect(),
        settings: Some(Settings {
            id: cluster.cluster_id.clone(),
            region: facts.region.to_owned(),
            hsm_type: cluster.hsm_type.clone(),
            mode: facts.mode().unwrap_or(Settings::UNKNOWN_MODE).to_owned(),
            security_group: cluster.security_group.clone(),
            is_backed_up: facts.state == ClusterState::Active,
        }),
    };
    from_description(facts, [description])
}

pub(super) fn hsms(facts: &Facts) -> Part<Hsm> {
    let hsms = facts.cluster.hsms.iter().filter(|it| it.state != "DELETED");
    let hsms = hsms.map(|hsm| Hsm {
        id: hsm.hsm_id.clone(),
        zone: hsm.availability_zone.clone(),
        addresses: hsm.addresses().map(|it| it.to_string()).collect(),
        state: plain(&hsm.state),
    });
    from_description(facts, hsms)
}

pub(super) fn subnets(facts: &Facts) -> Part<Subnet> {
    let subnets = (facts.cluster.subnet_mapping.iter()).map(|(zone, id)| Subnet {
        id: id.clone(),
        zone: zone.clone(),
    });
    from_description(facts, subnets)
}

pub(super) fn retention_days(facts: &Facts) -> Part<u16> {
    let days = facts.cluster.retention_days();
    from_description(facts, days).incomplete(gap_if(
        days.is_none(),
        "The cluster's description has no backup retention policy",
        "Save `describe-clusters` again with a current version of the AWS CLI.",
    ))
}

pub(super) fn backups(facts: &Facts) -> Part<Backup> {
    /// More than a daily backup makes in the longest retention period, in each of two Regions.
    const LISTED_MAX: usize = 1_000;

    let backups = &facts.backups;
    let items = backups
        .best(LISTED_MAX)
        .iter()
        .map(|(backup, region)| Backup {
            id: backup.backup_id.clone(),
            region: (*region).to_owned(),
            created: aws::time(&backup.create_timestamp).unwrap_or_default(),
            is_ready: backup.backup_state == "READY",
            is_deleted: backup.backup_state == "PENDING_DELETION",
        });
    from_files(facts, Kind::Backups, backups.files.iter().copied(), items).incomplete(gap_if(
        !backups.is_complete,
        "The files don't list all of the cluster's backups",
        "Add the full output of `aws cloudhsmv2 describe-backups` for the cluster's Region, and for \
         any Region that has copies.",
    ))
    .incomplete(gap_if(
        backups.count() > LISTED_MAX,
        &format!("Only {LISTED_MAX} of the backups are listed"),
        "Read the rest in the output of `aws cloudhsmv2 describe-backups`.",
    ))
}

pub(super) fn key_stores(facts: &Facts) -> Part<KeyStore> {
    let stores = facts.key_stores().map(|store| KeyStore {
        id: store.id().to_owned(),
        name: plain(&store.custom_key_store_name),
        has_failed: store.has_failed(),
        error: store.connection_error_code.as_deref().map(plain),
    });
    // A key store needs this user.
    let has_no_kms_user = facts.users.is_some()
        && !facts.is_cli_ambiguous
        && (facts.users().iter()).all(|user| user.name != dojo_cluster::service::KMS_USER);
    from_files(
        facts,
        Kind::KeyStores,
        facts.key_stores.files.iter().copied(),
        stores,
    )
    .incomplete(gap_if(
        !facts.key_stores.is_complete && !has_no_kms_user,
        "The files don't show whether the cluster has a custom key store",
        "Add the output of `aws kms describe-custom-key-stores`.",
    ))
}

pub(super) fn disconnected_stores(facts: &Facts) -> Part<String> {
    let stores = (facts.key_stores())
        .filter(|it| (it.connection_state.iter()).any(|state| state.starts_with("DISCONNECT")));
    let files = facts.key_stores.files.iter().copied();
    from_files(
        facts,
        Kind::KeyStores,
        files,
        stores.map(|it| it.id().to_owned()),
    )
}

fn read(certificates: &[dojo_base::crypto::x509::Certificate]) -> Vec<Certificate> {
    let read = Certificate::read_all(&to_pem(certificates)).collect::<Vec<_>>();
    (read.into_iter().map(|it| Certificate {
        name: plain(&it.name),
        ..it
    }))
    .collect()
}

pub(super) fn certificate(facts: &Facts) -> Part<Certificate> {
    from_description(facts, read(facts.certificate.as_slice())).incomplete(gap_if(
        facts.certificate.is_none(),
        "The cluster's description has no readable cluster certificate",
        "Check the certificate's expiration date with `openssl x509 -noout -enddate`.",
    ))
}

pub(super) fn ca_chain(facts: &Facts) -> Part<Certificate> {
    let Some(ca) = &facts.ca else {
        return super::unknown(
            "No file has the CA certificate that signed the cluster's certificate",
            "Add `customerCA.crt` from a client instance.",
        );
    };
    from_files(
        facts,
        Kind::Certificates,
        ca.files.iter().copied(),
        read(&ca.links),
    )
    .incomplete(gap_if(
        !ca.is_verified,
        "The CA certificate couldn't be verified up to a root",
        "Add a file that has the whole chain, or check each CA's expiration date with `openssl \
             x509 -noout -enddate`.",
    ))
    .with_gaps(gap_if(
        ca.has_alternatives,
        "The files have several certificates for one CA, and don't show which the cluster has",
        "Keep only the one that the cluster was initialized with.",
    ))
}
