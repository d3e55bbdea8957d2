//! The AWS account in a [`World`]: the facts that lessons check, the setup they stage, and the passage of time.

mod facts;
mod staging;

use std::rc::Rc;

use dojo_base::clock::Era;
use dojo_cluster::{
    cloud::Cluster,
    hsm::{Client, Hsm},
    service::{Account, identity},
};

pub use self::facts::is_signed;
pub(crate) use self::{
    facts::{fill, has_reached},
    staging::complete_stage,
};
use super::World;

/// The root certificates that the guide has people download: the name of each file, and of its text.
pub const ROOTS: [(&str, &str); 3] = [
    ("AWS_CloudHSM_Root-G1", "aws root"),
    ("liquid_security_certificate", "hsm1.medium root"),
    ("mrvl-rsa-LS2-AR-v1", "hsm2m.medium root"),
];

/// Returns the PEM text of one of the [`ROOTS`], given its file name.
pub(super) fn root(file: &str) -> Option<&'static str> {
    let (_, name) = ROOTS.iter().find(|(stem, _)| file.strip_suffix(".crt") == Some(stem))?;
    Some(identity::text(name))
}

impl World {
    /// Returns the era that determines software versions.
    pub fn era(&self) -> Era {
        self.instance.era
    }

    /// Completes the changes of the account that are due.
    pub fn settle(&mut self) {
        if self.account.as_ref().is_some_and(|account| account.is_due(&self.cluster, self.clock)) {
            let (now, salt) = (self.clock, self.salt.clone());
            self.change_account(|account| account.settle(now, &salt));
        }
    }

    /// Changes the account, with all of its clusters in their records. Returns `None` where there is no account.
    pub(super) fn change_account<T>(&mut self, act: impl FnOnce(&mut Account) -> T) -> Option<T> {
        Some(Rc::make_mut(self.account.as_mut()?).with(&mut self.cluster, act))
    }

    /// Takes another cluster of the account in hand, if that passes a test.
    pub(super) fn turn_to(&mut self, is_meant: impl Fn(&Cluster) -> bool) {
        let Some(account) = self.account.as_ref().filter(|_| !is_meant(&self.cluster)) else { return };
        if let Some(index) = account.clusters.iter().position(|record| is_meant(&record.cluster)) {
            self.change_account(|account| account.at_hand = index);
        }
    }

    /// The same for the cluster that has an HSM at one of these addresses.
    pub(super) fn turn_to_hosts(&mut self, hosts: &[impl AsRef<str>]) {
        self.turn_to(|cluster| hosts.iter().any(|host| cluster.at(host.as_ref()).is_some()));
    }

    /// Returns the cluster that has an HSM at an address, or else the one at hand.
    pub(super) fn cluster_at(&self, address: &str) -> &Cluster {
        let mut others = self.account.iter().flat_map(|account| &account.clusters).map(|record| &record.cluster);
        others.find(|cluster| cluster.at(address).is_some()).unwrap_or(&self.cluster)
    }

    /// Ends the device sessions of clients that are not `alive`. [`Client::ELSEWHERE`] is no process, and keeps its
    /// sessions.
    pub fn drop_lost_clients(&mut self, alive: impl Fn(Client) -> bool) {
        let now = self.clock;
        self.cluster.drop_lost_clients(now, &alive);
        let has_lost = |cluster: &Cluster| cluster.clients().into_iter().any(|client| !alive(client));
        if self.account.iter().flat_map(|account| &account.clusters).any(|record| has_lost(&record.cluster)) {
            others_mut(&mut self.account).for_each(|cluster| cluster.drop_lost_clients(now, &alive));
        }
    }

    /// Returns the devices of all clusters, so that a saver can detach and attach chunks of their logs.
    pub fn devices_mut(&mut self) -> impl Iterator<Item = &mut Hsm> {
        [&mut self.cluster].into_iter().chain(others_mut(&mut self.account)).flat_map(Cluster::devices_mut)
    }
}

/// Returns the clusters of an account that are not at hand.
pub(super) fn others_mut(account: &mut Option<Rc<Account>>) -> impl Iterator<Item = &mut Cluster> {
    account.iter_mut().flat_map(|account| &mut Rc::make_mut(account).clusters).map(|record| &mut record.cluster)
}
