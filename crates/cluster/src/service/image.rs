//! The contents of a backup (a cluster image), which can be saved separately from the account.

use dojo_base::saved::Lazy;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::{Account, Backup};
use crate::{
    cloud::{Cluster, ClusterState},
    hsm::Hsm,
};

/// The maximum number of backups to store inline in a save instead of as separate chunks.
///
/// A few backups are cheap to rewrite, and they compress better inline. Each separate chunk also
/// adds a digest to the save, which would push a finished lesson over SCORM 1.2's storage limit.
const INLINE_BACKUPS_MAX: usize = 4;

/// The contents of a backup: the cluster's certificates and the users and keys of its first HSM.
///
/// The contents are needed only to restore the backup, so an image read from a state file stays
/// unparsed until then. It serializes as the [`Cluster`] it holds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterImage {
    id: String,
    contents: Lazy<Cluster>,
}

impl ClusterImage {
    /// Returns the ID of the cluster that was backed up.
    pub fn id(&self) -> &str {
        &self.id
    }

    /// Returns a copy of the backed-up cluster. The copy starts with no HSMs.
    pub fn restore(&self) -> Cluster {
        self.contents.get().clone()
    }

    /// Removes and returns the backup's contents so that they can be saved separately. The image
    /// keeps only the cluster ID.
    pub fn detach(&mut self) -> Lazy<Cluster> {
        let id_only = Cluster::empty(&self.id, ClusterState::Deleted);
        std::mem::replace(&mut self.contents, Lazy::new(id_only))
    }

    /// Reattaches the contents removed by [`ClusterImage::detach`].
    pub fn attach(&mut self, contents: Lazy<Cluster>) {
        self.contents = contents;
    }
}

impl From<Cluster> for ClusterImage {
    fn from(cluster: Cluster) -> Self {
        Self {
            id: cluster.id().to_owned(),
            contents: Lazy::new(cluster),
        }
    }
}

impl Serialize for ClusterImage {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.contents.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for ClusterImage {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Cluster::deserialize(deserializer).map(Self::from)
    }
}

impl Backup {
    /// Returns the cluster as it was when the backup was made.
    pub fn contents(&self) -> Cluster {
        self.cluster.restore()
    }

    /// Returns the backup's cluster image so that it can be detached and saved separately.
    pub fn image_mut(&mut self) -> &mut ClusterImage {
        &mut self.cluster
    }
}

impl Account {
    /// Returns the HSM in the backup that `cluster` was restored from, if that backup still exists.
    pub fn restored_from(&self, cluster: &Cluster) -> Option<&Hsm> {
        let id = self.record_of(cluster)?.source_backup.as_ref()?;
        let backup = self.backups.iter().find(|backup| backup.id == *id)?;
        backup.cluster.contents.get().clone_source()
    }

    /// Iterates over the snapshots that pending HSMs will be restored from.
    pub fn pending_snapshots_mut(&mut self) -> impl Iterator<Item = &mut Hsm> {
        self.clusters
            .iter_mut()
            .flat_map(|record| &mut record.pending_hsms)
            .filter_map(|hsm| hsm.source.as_mut())
    }

    /// Returns `true` if the backups or pending HSMs hold too much data to rewrite on every save.
    pub fn has_bulky_backups(&self) -> bool {
        let is_bulky = |image: &ClusterImage| match image.contents.parsed() {
            Some(cluster) => cluster.clone_source().is_some_and(Hsm::exceeds_one_page),
            None => true,
        };
        let mut pending = self
            .clusters
            .iter()
            .flat_map(|record| &record.pending_hsms)
            .filter_map(|hsm| hsm.source.as_ref());

        self.backups.len() > INLINE_BACKUPS_MAX
            || self
                .backups
                .contents()
                .parsed()
                .is_none_or(|backups| backups.iter().any(|backup| is_bulky(&backup.cluster)))
            || pending.any(Hsm::exceeds_one_page)
    }
}
