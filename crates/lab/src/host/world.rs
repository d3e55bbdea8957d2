//! What all terminals of a lab share: the cluster with its account, the machines and the clock.

use std::rc::Rc;

use dojo_base::clock::LabTime;
use dojo_cluster::{
    assets::{self, Certificates},
    client::SDK_PORT,
    cloud::{Cluster, ClusterState, Node},
    secret::Salt,
    service::{Account, Clusters},
};
use dojo_machine::{Machine, MachineId, files::FileError};
use serde::{Deserialize, Serialize};

use super::{ClientFiles, ClientPaths, UnsupportedCalls};

/// The simulated environment of a lab.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "SavedWorld", into = "SavedWorld")]
pub struct World {
    /// Salt of the lab's secrets.
    pub salt: Salt,
    /// Lab time.
    pub clock: LabTime,
    /// The clusters and their AWS account. This dereferences to the current cluster.
    pub cluster: Clusters,
    /// The learner's own computer.
    pub laptop: Machine,
    /// The client instance.
    pub instance: Machine,
    /// Its files are as they were written. Earlier versions, whose records lack this field, saved a mask in place of
    /// what they took for a password.
    pub whole: bool,
    /// The calls that got a "not simulated" notice.
    pub unsupported: UnsupportedCalls,
    /// The texts of the devices' certificates. A lab lends them while programs run; they are no part of the state.
    pub certificates: Option<Rc<Certificates>>,
    /// What [`Lab::set_real_time`](crate::lab::Lab::set_real_time) was given. Like the certificates, it's only set
    /// while programs run.
    pub real_time: Option<u64>,
}

/// The saved form of a [`World`], which stores the current cluster outside its account.
#[derive(Serialize, Deserialize)]
struct SavedWorld {
    salt: Salt,
    clock: LabTime,
    cluster: Cluster,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    account: Option<Account>,
    laptop: Machine,
    instance: Machine,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    whole: bool,
    #[serde(default, skip_serializing_if = "UnsupportedCalls::is_empty")]
    unsupported: UnsupportedCalls,
}

impl From<World> for SavedWorld {
    fn from(
        World {
            salt,
            clock,
            cluster,
            laptop,
            instance,
            whole,
            unsupported,
            ..
        }: World,
    ) -> Self {
        let (cluster, account) = cluster.to_saved();
        Self {
            salt,
            clock,
            cluster,
            account,
            laptop,
            instance,
            whole,
            unsupported,
        }
    }
}

impl From<SavedWorld> for World {
    fn from(saved: SavedWorld) -> Self {
        let SavedWorld {
            salt,
            clock,
            cluster,
            account,
            mut laptop,
            mut instance,
            whole,
            unsupported,
        } = saved;
        // A machine saves only the names of its built-in certificates and keys.
        laptop.files.attach_assets(assets::installed);
        instance.files.attach_assets(assets::installed);
        let cluster = Clusters::from_saved(cluster, account);
        Self {
            salt,
            clock,
            cluster,
            laptop,
            instance,
            whole,
            unsupported,
            certificates: None,
            real_time: None,
        }
    }
}

impl World {
    /// Returns a machine.
    pub fn machine(&self, id: MachineId) -> &Machine {
        match id {
            MachineId::Laptop => &self.laptop,
            MachineId::Instance => &self.instance,
        }
    }

    /// Returns a machine, to be changed.
    pub(super) fn machine_mut(&mut self, id: MachineId) -> &mut Machine {
        match id {
            MachineId::Laptop => &mut self.laptop,
            MachineId::Instance => &mut self.instance,
        }
    }

    /// Returns about how many bytes it has in memory that an earlier or later state of it does not share.
    pub fn bytes_apart(&self, other: &Self) -> usize {
        let nodes = self.cluster.nodes().iter().zip(other.cluster.nodes());
        let devices = nodes.filter(|(one, other)| !one.shares_device(other));
        self.laptop.files.bytes_apart(&other.laptop.files)
            + self.instance.files.bytes_apart(&other.instance.files)
            + devices
                .map(|(one, other)| one.hsm().bytes_apart(other.hsm()))
                .sum::<usize>()
    }

    /// Returns true when the configuration of the utility on the client instance lists every HSM of the cluster, and
    /// nothing else.
    pub fn is_configured(&self) -> bool {
        let (hosts, nodes) = (self.instance.configured_hosts(), self.cluster.nodes());
        hosts.len() == nodes.len() && nodes.iter().all(|node| hosts.contains(&node.eni_ip))
    }

    /// Returns true when the configuration of CloudHSM CLI on the client instance lists an HSM of the cluster, and
    /// names its trust anchor.
    pub fn is_cli_configured(&self) -> bool {
        let Some((servers, trust_anchor)) = self.instance.cli_configuration() else {
            return false;
        };
        let is_listed = |node: &Node| {
            servers
                .iter()
                .any(|server| server.hostname == node.eni_ip && server.port == SDK_PORT)
        };
        self.cluster.nodes().iter().any(is_listed) && self.has_trust_anchor(&trust_anchor)
    }

    /// Returns true when the issuing certificate on the client instance is the trust anchor of every HSM.
    pub fn has_right_certificate(&self) -> bool {
        self.has_trust_anchor(self.instance.flavour.customer_ca())
    }

    /// Returns true when the file at a path of the client instance is the trust anchor of every HSM.
    pub fn has_trust_anchor(&self, path: &str) -> bool {
        let has_owner = !self.cluster.nodes().is_empty()
            || self.cluster.state() == ClusterState::Active
            || self.account().is_none();
        has_owner
            && self
                .instance
                .bytes(path)
                .is_some_and(|file| self.cluster.is_owned_by(file))
    }

    /// Puts text into a file of a machine, or removes the file, regardless of its owner. A relative path begins at the
    /// learner's home there.
    ///
    /// # Errors
    /// As [`Files::write`](dojo_machine::files::Files::write).
    pub fn put_file(
        &mut self,
        id: MachineId,
        written: &str,
        text: Option<String>,
    ) -> Result<(), FileError> {
        let clock = self.clock;
        let machine = self.machine_mut(id);
        let path = machine.files.style().resolve(&machine.home, written);
        match text {
            Some(text) => machine
                .files
                .write(&path, text.into_bytes(), &machine.user, clock),
            None => machine.files.remove(&path),
        }
    }

    /// Returns true if the learner's home on the client instance has a file with this text. If there is another file
    /// called `newer`, it must not have been written since.
    pub fn has_file(&self, name: &str, text: &str, newer: Option<&str>) -> bool {
        let Machine {
            files, home, user, ..
        } = &self.instance;
        let find = |name| files.find(&files.style().resolve(home, name), user).ok();
        find(name).is_some_and(|file| {
            let has_text = String::from_utf8_lossy(file.contents.bytes()).contains(text);
            has_text
                && newer
                    .and_then(find)
                    .is_none_or(|newer| newer.modified <= file.modified)
        })
    }
}
