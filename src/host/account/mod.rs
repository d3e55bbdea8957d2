//! The account of a world: what lessons ask of it, how they stage it, and how time reaches it.
//!
//! The page has the code for this only in its last part, so the first screen calls it through [`code`]. An account is
//! empty until that part has come: only `aws`, staging and saved labs fill it, and all three wait for it.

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
use super::{Preset, World, keys};

/// The code for accounts, and for the keys of presets and lessons.
pub struct AccountCode {
    /// Completes the changes that are due.
    pub settle: fn(&mut World),
    /// Returns true if the road has come so far, as the fact `road` names it.
    pub holds: fn(&World, &str) -> bool,
    /// Returns what stands for a name in braces in a lesson.
    pub fill: fn(&World, &str) -> Option<String>,
    /// Does a part of the road, as a change of a lesson names it. Returns false where that is not possible.
    pub stage: fn(&mut World, &str) -> bool,
    /// Returns the text of a root certificate by the name of its file.
    pub root: fn(&str) -> Option<&'static str>,
    /// Ends the sessions of lost clients on the clusters that are not at hand.
    pub drop_lost_clients: fn(&mut World, &dyn Fn(Client) -> bool),
    /// Completes the world of a preset that [needs it](Preset::is_furnished).
    pub furnish: fn(&mut World, Preset),
    /// Returns true if a device has a key that fits some words.
    pub has_key: fn(&Hsm, &str) -> bool,
    /// Gives all HSMs, or the one at an address, a key. Returns false where that is not possible.
    pub stage_key: fn(&mut World, &str, Option<&str>) -> bool,
    /// Returns a few words on the keys of each HSM.
    pub key_summaries: fn(&Cluster) -> Vec<String>,
}

/// That code.
pub static ACCOUNT_CODE: AccountCode = AccountCode {
    settle,
    holds: facts::holds,
    fill: facts::fill,
    stage: staging::stage,
    root,
    drop_lost_clients,
    furnish: keys::furnish,
    has_key: keys::has_key,
    stage_key: keys::stage,
    key_summaries: keys::summaries,
};

/// Returns the code for accounts, once it is there.
#[cfg(not(in_parts))]
pub fn code() -> Option<&'static AccountCode> {
    Some(&ACCOUNT_CODE)
}

/// Returns the code for accounts, once it is there.
#[cfg(in_parts)]
pub fn code() -> Option<&'static AccountCode> {
    LOADED.get()
}

#[cfg(target_arch = "wasm32")]
thread_local! {
    static LOADED: std::cell::Cell<Option<&'static AccountCode>> = const { std::cell::Cell::new(None) };
}

/// Makes the code for accounts known. A program that is not in parts has it anyway.
#[cfg(target_arch = "wasm32")]
pub fn register() {
    LOADED.set(Some(&ACCOUNT_CODE));
}

/// The root certificates that the guide has people download: the name of each file, and of its text.
pub const ROOTS: [(&str, &str); 3] = [
    ("AWS_CloudHSM_Root-G1", "aws root"),
    ("liquid_security_certificate", "hsm1.medium root"),
    ("mrvl-rsa-LS2-AR-v1", "hsm2m.medium root"),
];

fn root(file: &str) -> Option<&'static str> {
    let (_, name) = ROOTS.iter().find(|(stem, _)| file.strip_suffix(".crt") == Some(stem))?;
    Some(identity::text(name))
}

fn settle(world: &mut World) {
    if world.account.as_ref().is_some_and(|account| account.is_due(&world.cluster, world.clock)) {
        let (now, salt) = (world.clock, world.salt.clone());
        world.change_account(|account| account.settle(now, &salt));
    }
}

fn drop_lost_clients(world: &mut World, alive: &dyn Fn(Client) -> bool) {
    let now = world.clock;
    let has_lost = |cluster: &Cluster| cluster.clients().into_iter().any(|client| !alive(client));
    if world.account.iter().flat_map(|account| &account.clusters).any(|record| has_lost(&record.cluster)) {
        world.other_clusters_mut().for_each(|cluster| cluster.drop_lost_clients(now, alive));
    }
}

impl World {
    /// Returns the time in which it plays.
    pub fn era(&self) -> Era {
        self.instance.era
    }

    /// Completes the changes of the account that are due.
    pub fn settle(&mut self) {
        if let Some(code) = code().filter(|_| self.account.is_some()) {
            (code.settle)(self);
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

    fn other_clusters_mut(&mut self) -> impl Iterator<Item = &mut Cluster> {
        others_mut(&mut self.account)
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
