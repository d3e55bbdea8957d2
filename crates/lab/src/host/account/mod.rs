//! The AWS account in a [`World`]: the facts that lessons check, the setup they stage, and the passage of time.

mod facts;
mod staging;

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
    let (_, name) = ROOTS
        .iter()
        .find(|(stem, _)| file.strip_suffix(".crt") == Some(stem))?;
    Some(identity::text(name))
}

impl World {
    /// Returns the era that determines software versions.
    pub fn era(&self) -> Era {
        self.instance.era
    }

    /// Returns the AWS account. A lab that starts with a cluster has none until the learner uses `aws`.
    pub fn account(&self) -> Option<&Account> {
        self.cluster.account()
    }

    /// Completes the changes of the account that are due.
    pub fn settle(&mut self) {
        if self
            .account()
            .is_some_and(|account| account.is_due(self.clock))
            && let Some(account) = self.cluster.account_mut()
        {
            account.settle(self.clock, &self.salt);
        }
    }

    /// Ends the device sessions of clients that are not `alive`. [`Client::ELSEWHERE`] is no process, and keeps its
    /// sessions.
    pub fn drop_lost_clients(&mut self, alive: impl Fn(Client) -> bool) {
        for cluster in self.cluster.all_mut() {
            cluster.drop_lost_clients(self.clock, &alive);
        }
    }

    /// Returns the devices of all clusters, so that a saver can detach and attach chunks of their logs.
    pub fn devices_mut(&mut self) -> impl Iterator<Item = &mut Hsm> {
        self.cluster.all_mut().flat_map(Cluster::devices_mut)
    }
}
