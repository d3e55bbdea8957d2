//! Manages the AWS account in a [`World`]. This module checks cluster setup milestones for lessons,
//! completes setup stages before a lesson starts, and finishes pending AWS operations as time
//! passes.

mod ca_files;
mod facts;
mod kept_files;
mod placeholders;
mod staging;

use std::borrow::Cow;

use dojo_base::clock::Era;
use dojo_cluster::{
    cloud::{Cluster, ClusterState},
    hsm::{Client, Hsm},
    service::{Account, Backup, ClusterRecord, KeyStore, network::REGION},
};
use dojo_lesson::ClusterOrigin;

pub use self::facts::is_signed;
pub(crate) use self::facts::{certifies_hsm_key, is_customer_ca};
pub use self::staging::create_key_store;
pub(crate) use self::staging::{complete_first_stage, create_kms_key};
pub use self::{
    ca_files::{first_pem_block, has_certificate, has_private_key, is_mtls_root_key},
    facts::{has_local_file, has_reached, is_set},
    kept_files::{save_identity_certificates, save_offline_ca},
    placeholders::{placeholder_value, placeholder_value_of},
    staging::complete_stage,
};
use super::{World, registry};

/// The root certificates that AWS's guide tells users to download, as `(file stem, asset name)`
/// pairs. Pass the asset name to `identity::pem` to get the certificate.
pub const ROOTS: [(&str, &str); 3] = [
    ("AWS_CloudHSM_Root-G1", "aws root"),
    ("liquid_security_certificate", "hsm1.medium root"),
    ("mrvl-rsa-LS2-AR-v1", "hsm2m.medium root"),
];

/// Returns the PEM text of a certificate in [`ROOTS`]. `file` is its file name, including `.crt`.
pub(super) fn root_certificate(file: &str) -> Option<&'static str> {
    let (_, name) = ROOTS
        .iter()
        .find(|(stem, _)| file.strip_suffix(".crt") == Some(stem))?;
    registry::identity_pem(name)
}

/// Returns the cluster with the given `origin`, or `None` if the account has no such cluster.
pub fn find_cluster(world: &World, origin: ClusterOrigin) -> Option<&Cluster> {
    let clusters = &world.account()?.clusters;
    let record = if origin == ClusterOrigin::Newest {
        clusters.last()?
    } else {
        clusters
            .iter()
            .filter(|record| record.is_restored() == (origin == ClusterOrigin::Restored))
            .min_by_key(|record| record.cluster.state() == ClusterState::DeleteInProgress)?
    };
    Some(&record.cluster)
}

impl World {
    /// Returns the simulated time period, which determines the software versions in use.
    pub fn era(&self) -> Era {
        self.instance.era
    }

    /// Returns the AWS account, or `None` if the preset defines only a cluster and the learner
    /// hasn't run `aws` yet.
    pub fn account(&self) -> Option<&Account> {
        self.cluster.account()
    }

    /// Creates the account for a cluster that doesn't have one yet.
    pub(super) fn implied_account(&self) -> Account {
        let cluster = Cluster::clone(self.cluster.current());
        let mut account = Account::with_cluster(cluster, &self.instance.address, &self.salt);
        account.has_role = self.cluster.has_role();
        account
    }

    /// Returns the account as an `aws` command would find it now.
    pub fn effective_account(&self) -> Cow<'_, Account> {
        let mut account = self
            .account()
            .map_or_else(|| Cow::Owned(self.implied_account()), Cow::Borrowed);
        // Unlike clusters and HSMs, backups otherwise become ready only when a request arrives.
        if account
            .backups
            .iter()
            .any(|backup| backup.due.is_some_and(|due| due <= self.clock))
        {
            account.to_mut().settle(self.clock, &self.salt);
        }
        account
    }

    /// Returns the cluster whose ID is `id`, as long as it has HSMs.
    pub fn cluster_with_hsms(&self, id: &str) -> Option<&Cluster> {
        self.cluster
            .all()
            .find(|cluster| cluster.id() == id && !cluster.nodes().is_empty())
    }

    /// Puts the cluster in an AWS account, unless it already has one.
    pub fn ensure_account(&mut self) {
        if self.account().is_none() {
            self.cluster = self.implied_account().into();
        }
    }

    /// Returns the AWS record for `cluster`, or `None` if there's no account yet.
    pub fn record_of(&self, cluster: &Cluster) -> Option<&ClusterRecord> {
        self.account()?.record_of(cluster)
    }

    /// Iterates over the account's backups in every Region, oldest first.
    fn backups(&self) -> impl DoubleEndedIterator<Item = &Backup> {
        self.account()
            .into_iter()
            .flat_map(|account| account.backups.iter())
    }

    /// Iterates over the backups that a cluster in the lab's Region can be created from.
    fn ready_backups(&self) -> impl DoubleEndedIterator<Item = &Backup> {
        self.backups()
            .filter(|backup| backup.region == REGION && backup.is_ready())
    }

    /// Iterates over the undeleted backups in the lab's Region that aren't the original cluster's,
    /// newest first.
    pub fn test_backups(&self) -> impl Iterator<Item = &Backup> {
        self.test_backups_anywhere()
            .filter(|backup| backup.region == REGION)
    }

    fn test_backups_anywhere(&self) -> impl Iterator<Item = &Backup> {
        let mut records = self
            .account()
            .into_iter()
            .flat_map(|account| &account.clusters);
        let original = records.find(|record| !record.is_restored());
        self.backups().rev().filter(move |backup| {
            backup.deletion_time.is_none()
                && original.is_some_and(|record| record.cluster.id() != backup.cluster_id())
        })
    }

    fn newest_key_store(&self) -> Option<&KeyStore> {
        self.account()?.key_stores.last()
    }

    /// Completes the pending AWS operations that are due at the current lab time.
    pub fn settle(&mut self) {
        if self
            .account()
            .is_some_and(|account| account.is_due(self.clock))
            && let Some(account) = self.cluster.account_mut()
        {
            account.settle(self.clock, &self.salt);
        }
    }

    /// Ends the HSM sessions of every client for which `alive` returns `false`. Sessions that
    /// simulate another person's login ([`Client::ELSEWHERE`]) have no process, so they stay open.
    pub fn drop_lost_clients(&mut self, alive: impl Fn(Client) -> bool) {
        for cluster in self.cluster.all_mut() {
            cluster.drop_lost_clients(self.clock, &alive);
        }
    }

    /// Iterates over the HSMs in every cluster. Used to detach each HSM's data when a lab is saved
    /// in chunks, and to reattach it when the lab is loaded.
    pub fn hsms_mut(&mut self) -> impl Iterator<Item = &mut Hsm> {
        self.cluster.all_mut().flat_map(Cluster::hsms_mut)
    }
}
