//! A lab's clusters, with or without an AWS account.

use std::{
    ops::{Index, IndexMut},
    rc::Rc,
};

use super::Account;
use crate::cloud::{Cluster, ClusterState, Fault};

/// All of a lab's clusters.
///
/// The clusters belong to an [`Account`]. A lab that starts with a ready-made cluster has no
/// account until the learner first uses `aws`. Until then, the cluster is stored on its own.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Clusters {
    account: Option<Rc<Account>>,
    /// Holds the ready-made cluster until an account exists, then [`Cluster::none`]. This is the
    /// current cluster if there's no account or the account has no clusters.
    standalone: Cluster,
    /// Whether the client instance has an IAM role. Once there's an account, it decides instead.
    has_role: bool,
}

impl From<Cluster> for Clusters {
    fn from(standalone: Cluster) -> Self {
        Self {
            account: None,
            standalone,
            has_role: false,
        }
    }
}

impl From<Account> for Clusters {
    fn from(account: Account) -> Self {
        Self {
            account: Some(Rc::new(account)),
            standalone: Cluster::none(),
            has_role: false,
        }
    }
}

/// A cluster's position in [`Clusters`]. It's valid until a cluster is removed, so anything that
/// outlives a command has to keep an ID or IP address instead.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClusterIndex(usize);

impl Index<ClusterIndex> for Clusters {
    type Output = Cluster;

    fn index(&self, index: ClusterIndex) -> &Cluster {
        self.account()
            .and_then(|account| account.clusters.get(index.0))
            .map_or(&self.standalone, |record| &record.cluster)
    }
}

impl IndexMut<ClusterIndex> for Clusters {
    fn index_mut(&mut self, index: ClusterIndex) -> &mut Cluster {
        self.account
            .as_mut()
            .and_then(|account| Rc::make_mut(account).clusters.get_mut(index.0))
            .map_or(&mut self.standalone, |record| &mut record.cluster)
    }
}

impl Clusters {
    /// Counts the operations that scheduled faults have yet to reject, on all HSMs.
    pub fn scheduled_failures(&self) -> u64 {
        self.all()
            .flat_map(Cluster::nodes)
            .flat_map(|node| node.faults().list())
            .map(|fault| match fault {
                Fault::Fails { times, .. } => u64::from(*times),
                _ => 0,
            })
            .sum()
    }

    /// Returns the cluster to use when the user hasn't named one, or [`Cluster::none`] if there
    /// are no clusters. Call this once, where a request starts, and pass the result along.
    pub fn current(&self) -> &Cluster {
        &self[self.current_index()]
    }

    /// Returns the state of the [current](Self::current) cluster.
    pub fn state(&self) -> ClusterState {
        self.current().state()
    }

    /// Returns a mutable reference to the [current](Self::current) cluster.
    pub fn current_mut(&mut self) -> &mut Cluster {
        let index = self.current_index();
        &mut self[index]
    }

    /// Returns the position of the [current](Self::current) cluster.
    pub fn current_index(&self) -> ClusterIndex {
        ClusterIndex(self.account().map_or(0, |account| account.selected))
    }

    /// Finds the cluster whose ID is `id`.
    pub fn index_of(&self, id: &str) -> Option<ClusterIndex> {
        self.position(|cluster| cluster.id() == id)
    }

    /// Finds a cluster that has an HSM at any of `addresses`.
    pub(crate) fn index_by_address<'a>(
        &self,
        addresses: impl Iterator<Item = &'a str> + Clone,
    ) -> Option<ClusterIndex> {
        self.position(|cluster| {
            addresses
                .clone()
                .any(|address| cluster.hsm_at(address).is_some())
        })
    }

    /// If several clusters match, this prefers the current one and then the oldest.
    fn position(&self, is_wanted: impl Fn(&Cluster) -> bool) -> Option<ClusterIndex> {
        if is_wanted(self.current()) {
            return Some(self.current_index());
        }
        self.account()?
            .clusters
            .iter()
            .position(|record| is_wanted(&record.cluster))
            .map(ClusterIndex)
    }

    /// Records that a tool used a cluster.
    pub(crate) fn note_activity(&mut self, index: ClusterIndex) {
        // The comparison avoids copying an account that an undo snapshot shares.
        if index != self.current_index()
            && let Some(account) = self.account_mut()
        {
            account.note_activity(index.0);
        }
    }

    /// Returns the AWS account, or `None` if the lab started with a ready-made cluster and the
    /// learner hasn't used the AWS CLI yet.
    pub fn account(&self) -> Option<&Account> {
        self.account.as_deref()
    }

    /// Returns a mutable reference to the account, if there is one. The account is cloned first if
    /// an undo snapshot shares it.
    pub fn account_mut(&mut self) -> Option<&mut Account> {
        self.account.as_mut().map(Rc::make_mut)
    }

    /// Returns `true` if the client instance has an IAM role, which lets it call AWS without an
    /// access key.
    pub fn has_role(&self) -> bool {
        self.account()
            .map_or(self.has_role, |account| account.has_role)
    }

    /// Gives the client instance an IAM role.
    pub fn grant_role(&mut self) {
        match self.account_mut() {
            Some(account) => account.has_role = true,
            None => self.has_role = true,
        }
    }

    /// Iterates over every cluster, starting with the current one. The save format depends on this
    /// order.
    pub fn all(&self) -> impl Iterator<Item = &Cluster> {
        let others = self
            .account()
            .into_iter()
            .flat_map(Account::other_records)
            .map(|record| &record.cluster);
        [self.current()].into_iter().chain(others)
    }

    /// Iterates mutably over every cluster, starting with the current one.
    pub fn all_mut(&mut self) -> impl Iterator<Item = &mut Cluster> {
        let mut others = Vec::new();
        let mut selected = &mut self.standalone;
        if let Some(account) = self.account.as_mut().map(Rc::make_mut) {
            for (index, record) in account.clusters.iter_mut().enumerate() {
                if index == account.selected {
                    selected = &mut record.cluster;
                } else {
                    others.push(&mut record.cluster);
                }
            }
        }
        [selected].into_iter().chain(others)
    }

    /// Returns the cluster that has an HSM at `address`.
    pub fn with_hsm_at(&self, address: &str) -> Option<&Cluster> {
        self.all().find(|cluster| cluster.hsm_at(address).is_some())
    }

    /// Makes `id` the current cluster. Does nothing if there's no such cluster.
    pub fn select_id(&mut self, id: &str) {
        if let Some(index) = self.index_of(id) {
            self.note_activity(index);
        }
    }

    /// Makes a cluster that has an HSM at any of `addresses` current, if there is one.
    pub fn select_by_address<'a>(&mut self, addresses: impl Iterator<Item = &'a str> + Clone) {
        if let Some(index) = self.index_by_address(addresses) {
            self.note_activity(index);
        }
    }

    /// Returns separate copies of the current cluster and the account, for saving. The save format
    /// stores the current cluster outside the account and [`Cluster::none`] in its record.
    pub fn to_saved(&self) -> (Cluster, Option<Account>) {
        let mut account = self.account().cloned();
        let selected = match account.as_mut().and_then(Account::selected_record_mut) {
            Some(record) => std::mem::replace(&mut record.cluster, Cluster::none()),
            None => self.standalone.clone(),
        };
        (selected, account)
    }

    /// Reassembles the clusters from the two parts returned by [`Clusters::to_saved`].
    pub fn from_saved(selected: Cluster, account: Option<Account>) -> Self {
        let mut clusters = Self {
            account: account.map(Rc::new),
            standalone: Cluster::none(),
            has_role: false,
        };
        *clusters.current_mut() = selected;
        clusters
    }
}
