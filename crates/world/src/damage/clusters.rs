//! Matches each cluster with its later state, and reports lost clusters and HSMs.

use std::{borrow::Cow, collections::BTreeSet};

use dojo_base::iter::Gather;
use dojo_base::text::pluralize;
use dojo_cluster::{
    cloud::{Cluster, ClusterState, Node},
    hsm::Hsm,
    service::{ClusterRecord, HsmPhase},
};
use dojo_lesson::DamageKind;

use super::{Comparison, Damage, NeededItem};
use crate::{World, resources::clusters};

/// One cluster in both states of a [`Comparison`].
pub(crate) struct ClusterPair<'a> {
    pub(super) worlds: Comparison<'a>,
    pub(super) id: &'a str,
    /// `None` if the cluster is newer than the first state.
    pub(super) before: Option<&'a Cluster>,
    /// The cluster or its replacement, or `None` if it's gone.
    pub(super) after: Option<&'a Cluster>,
}

/// Lists the clusters that existed at first or that a goal needs. In an account that started out
/// empty, that includes the one being built.
pub(super) fn pairs(worlds: Comparison<'_>) -> Vec<ClusterPair<'_>> {
    let mut ids: BTreeSet<_> = clusters(worlds.before).map(Cluster::id).gather();
    ids.extend(worlds.needs.iter().map(|need| need.cluster.as_str()));
    if ids.is_empty() {
        let current = worlds.after.cluster.current().id();
        ids.extend(find(worlds.after, current).map(Cluster::id));
    }
    ids.into_iter()
        .map(|id| {
            let before = find(worlds.before, id);
            let after = find(worlds.after, id).or_else(|| replacement(worlds, before));
            ClusterPair {
                worlds,
                id,
                before,
                after,
            }
        })
        .collect()
}

fn find<'a>(world: &'a World, id: &str) -> Option<&'a Cluster> {
    clusters(world).find(|cluster| cluster.id() == id)
}

/// Finds the new cluster that took a deleted one's place. Only a restored backup can replace a
/// cluster that was active.
fn replacement<'a>(worlds: Comparison<'a>, deleted: Option<&Cluster>) -> Option<&'a Cluster> {
    let was_active = deleted.is_some_and(|cluster| cluster.state() == ClusterState::Active);
    clusters(worlds.after)
        .filter(|cluster| find(worlds.before, cluster.id()).is_none())
        .filter(|cluster| !was_active || is_restored(worlds.after, cluster))
        .last()
}

pub(super) fn is_restored(world: &World, cluster: &Cluster) -> bool {
    world
        .record_of(cluster)
        .is_some_and(ClusterRecord::is_restored)
}

/// Lists the Availability Zone of each HSM, including those that AWS is creating or replacing.
pub(super) fn hsm_zones<'a>(world: &'a World, cluster: &'a Cluster) -> Vec<&'a str> {
    let pending = world
        .record_of(cluster)
        .into_iter()
        .flat_map(|record| &record.pending_hsms)
        .filter(|hsm| !matches!(hsm.phase, HsmPhase::Degraded | HsmPhase::Deleting(_)))
        .map(|hsm| hsm.zone.as_str());
    cluster
        .nodes()
        .iter()
        .map(|node| node.availability_zone.as_str())
        .chain(pending)
        .collect()
}

impl<'a> ClusterPair<'a> {
    pub(super) fn needs(&self) -> impl Iterator<Item = &'a NeededItem> {
        self.worlds
            .needs
            .iter()
            .filter(|need| need.cluster == self.id)
            .map(|need| &need.item)
    }

    /// Returns the name that a lesson uses for the cluster, since it can't know the ID.
    pub(super) fn subject(&self) -> &'static str {
        let is_restored = match self.before {
            Some(cluster) => is_restored(self.worlds.before, cluster),
            None => self
                .worlds
                .needs
                .iter()
                .any(|need| need.cluster == self.id && need.is_restored),
        };
        if is_restored { "restored" } else { "original" }
    }

    /// Returns `true` if the exercise intends all damage of this `kind` to `subject`.
    pub(super) fn intends(&self, kind: DamageKind, subject: &str) -> bool {
        let intended = self.worlds.intended.unwrap_or_default();
        intended.iter().any(|it| it.matches(kind, subject))
    }

    /// Returns `true` for a cluster that the learner creates and is meant to delete again.
    pub(super) fn is_throwaway(&self) -> bool {
        self.before.is_none() && self.intends(DamageKind::Cluster, self.subject())
    }

    /// Returns the HSMs in the first state, or the backup of a cluster that was paused then or has
    /// been restored since.
    pub(super) fn original_hsms(&self) -> Vec<&'a Hsm> {
        let source = || self.worlds.after.account()?.restored_from(self.after?);
        self.before
            .map_or_else(|| source().into_iter().collect(), hsms_or_backup)
    }

    /// Returns the HSMs that have the cluster's users and keys now. For a paused or deleted cluster,
    /// that's its last backup. Returns `None` if there's nothing left to examine.
    pub(super) fn surviving_hsms(&self) -> Option<Vec<Cow<'a, Hsm>>> {
        if let Some(cluster) = self.after {
            let hsms: Vec<_> = hsms_or_backup(cluster)
                .into_iter()
                .map(Cow::Borrowed)
                .collect();
            return (!hsms.is_empty()).then_some(hsms);
        }
        let backups = &self.worlds.after.account()?.backups;
        let last = backups.iter().rfind(|backup| {
            backup.cluster_id() == self.before.map_or("", Cluster::id)
                && backup.source_id().is_none()
        })?;
        Some(vec![Cow::Owned(last.contents().clone_source()?.clone())])
    }

    pub(super) fn hardware_damage(&self) -> Option<Damage> {
        // Until a cluster is initialized, deleting it or its HSM is the usual way to fix a mistake.
        let is_disposable = self
            .after
            .or(self.before)
            .is_none_or(|cluster| !cluster.state().is_claimed());
        let (kind, description) = self.hardware_loss()?;
        let is_expected =
            is_disposable || (kind == DamageKind::Hsm && self.has_lost_only_failed_hsms());
        Some(Damage::new(kind, self.subject(), description).provisional_if(is_expected))
    }

    /// Deleting a failed HSM is the first half of replacing it.
    fn has_lost_only_failed_hsms(&self) -> bool {
        let Some((before, after)) = self.before.zip(self.after) else {
            return false;
        };
        let nodes = before.nodes().iter();
        let mut lost = nodes
            .filter(|node| after.hsm_at(&node.eni_ip).is_none())
            .peekable();
        lost.peek().is_some() && lost.all(|node| !node.faults().is_reachable())
    }

    fn hardware_loss(&self) -> Option<(DamageKind, String)> {
        let Some(cluster) = self.after else {
            return Some((
                DamageKind::Cluster,
                format!("The cluster `{}` was deleted.", self.id),
            ));
        };
        let before = self
            .before
            .map(|cluster| hsm_zones(self.worlds.before, cluster))
            .unwrap_or_default();
        let after = hsm_zones(self.worlds.after, cluster);
        let expected = self.needs().fold(before.len(), |most, item| match item {
            NeededItem::Hsms(count) => most.max(*count),
            _ => most,
        });
        let zone_count = |zones: &[&str]| zones.iter().copied().gather::<BTreeSet<_>>().len();

        let id = cluster.id();
        if after.is_empty() && expected > 0 {
            Some((
                DamageKind::LastHsm,
                format!("The last HSM in `{id}` was deleted, so nothing can use the cluster."),
            ))
        } else if after.len() < expected {
            let left = pluralize(after.len(), "HSM");
            Some((
                DamageKind::Hsm,
                format!("`{id}` is down to {left} from {expected}."),
            ))
        } else if zone_count(&after) < zone_count(&before) {
            Some((
                DamageKind::Hsm,
                format!("`{id}` has HSMs in fewer Availability Zones than it did."),
            ))
        } else {
            None
        }
    }
}

fn hsms_or_backup(cluster: &Cluster) -> Vec<&Hsm> {
    match cluster.nodes() {
        [] => cluster.clone_source().into_iter().collect(),
        nodes => nodes.iter().map(Node::hsm).collect(),
    }
}
