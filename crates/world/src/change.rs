//! Changes that the simulator makes to a cluster without going through a tool: injecting faults,
//! logging users in from another session, and adding or removing HSMs. A running tool notices a
//! change the next time it uses the HSM.

use dojo_cluster::{
    cloud::{ClusterState, Fault, HSMS_MAX, Node},
    hsm::{Card, HsmError, UserType},
    hsm_text::user_type_name,
    service::{ClusterIndex, HsmPhase},
};
use serde::{Deserialize, Serialize};

use super::{
    preset::{generate_id, hsm_placement},
    world::World,
};

/// A simulated change to one HSM.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum NodeChange {
    /// Applies these fault settings in order. A setting can clear a fault as well as inject one.
    Faults(Vec<Fault>),
    /// Logs a user in from another session, as if someone else were using the HSM.
    LogIn {
        /// The type of user to log in, such as a crypto officer.
        user_type: UserType,
        /// The name of an existing user. No password is needed.
        name: String,
    },
    /// Ends the simulated login from another session.
    LogOut,
    /// Removes the HSM from the cluster.
    Remove,
    /// Makes the HSM fail, so that AWS replaces it with a new one at the same IP address.
    Replace,
}

/// Why a requested HSM change had no effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unchanged {
    /// `true` if the HSM was already in the requested state, `false` if the change is impossible.
    pub already_in_state: bool,
    /// Why nothing changed, worded for the user and without a final period.
    pub reason: String,
}

impl Unchanged {
    fn impossible(why: impl Into<String>) -> Self {
        Self {
            already_in_state: false,
            reason: why.into(),
        }
    }
}

impl World {
    /// Like [`Self::change_hsm_in`], for the current cluster.
    pub fn change_hsm(&mut self, address: &str, change: NodeChange) -> Result<String, Unchanged> {
        self.change_hsm_in(self.cluster.current_index(), address, change)
    }

    /// Returns `true` if the learner has to add HSMs with the AWS CLI, so [`Self::add_hsm`] fails.
    pub fn adds_hsms_with_aws_cli(&self) -> bool {
        self.account().is_some_and(|account| account.has_role)
    }

    /// Like [`Self::add_hsm_to`], for the current cluster.
    pub fn add_hsm(&mut self) -> Result<String, Unchanged> {
        self.add_hsm_to(self.cluster.current_index())
    }

    /// Applies `change` to the HSM at `address`. Returns a description of the HSM's new state,
    /// without a final period.
    ///
    /// # Errors
    /// Fails if there's no such HSM, if `change` logs in a user that the HSM rejects, or if the HSM
    /// is already in the requested state.
    pub fn change_hsm_in(
        &mut self,
        index: ClusterIndex,
        address: &str,
        change: NodeChange,
    ) -> Result<String, Unchanged> {
        match self.pending_phase(index, address) {
            Some(HsmPhase::Replacing(_)) => {
                return Err(Unchanged {
                    already_in_state: matches!(change, NodeChange::Replace),
                    reason: format!(
                        "AWS is replacing {address}. Poll 'aws cloudhsmv2 describe-clusters' until \
                         it's ACTIVE"
                    ),
                });
            }
            Some(phase) => {
                return Err(Unchanged::impossible(format!(
                    "{address} is {}, and faults are simulated only on an HSM that accepts \
                     connections. To replace it, use delete-hsm and create-hsm",
                    phase.description()
                )));
            }
            None => {}
        }

        let now = self.clock;
        let cluster = &mut self.cluster[index];
        let Some(old_faults) = cluster.faults(address).cloned() else {
            return Err(Unchanged::impossible(format!(
                "there is no HSM at {address}"
            )));
        };

        let (description, changed) = match change {
            NodeChange::Faults(faults) => {
                let mut new_faults = old_faults.clone();
                for fault in faults {
                    new_faults.set(fault);
                }
                let description = new_faults.describe(address);
                let changed = old_faults != new_faults && cluster.set_faults(address, new_faults);
                (description, changed)
            }
            NodeChange::LogIn { user_type, name } => {
                let role = user_type_name(user_type);
                let outcome =
                    cluster.update_hsm(address, |hsm| hsm.log_in_elsewhere(now, user_type, &name));
                if let Some(Err(error)) = &outcome
                    && matches!(
                        error,
                        HsmError::NoSuchUser | HsmError::LoginFailure | HsmError::NotPermitted
                    )
                {
                    return Err(Unchanged::impossible(format!(
                        "{role} {name} can't log in to {address} ({})",
                        error.id()
                    )));
                }
                (
                    format!("{role} {name} is logged in to {address} from another session"),
                    outcome == Some(Ok(())),
                )
            }
            NodeChange::LogOut => {
                let changed =
                    cluster.update_hsm(address, |hsm| hsm.log_out_elsewhere(now)) == Some(true);
                (
                    format!("{address} has no users logged in from another session"),
                    changed,
                )
            }
            NodeChange::Replace => (self.replace_hsm(index, address)?, true),
            NodeChange::Remove => {
                if let Some(account) = self.cluster.account_mut() {
                    account.archive_log(address, now);
                }
                (
                    format!("{address} was removed from the cluster"),
                    self.cluster[index].remove(address),
                )
            }
        };

        if changed {
            Ok(description)
        } else {
            Err(Unchanged {
                already_in_state: true,
                reason: description,
            })
        }
    }

    /// Returns why the HSM at `address` doesn't accept connections, if only the API knows about it.
    pub fn pending_phase(&self, index: ClusterIndex, address: &str) -> Option<HsmPhase> {
        let pending = &self.record_of(&self.cluster[index])?.pending_hsms;
        Some(pending.iter().find(|hsm| hsm.address == address)?.phase)
    }

    fn replace_hsm(&mut self, index: ClusterIndex, address: &str) -> Result<String, Unchanged> {
        if self.cluster[index].state() != ClusterState::Active {
            return Err(Unchanged::impossible(
                "replacing an HSM is simulated only in an ACTIVE cluster",
            ));
        }
        self.ensure_account();
        let id = self
            .cluster
            .account_mut()
            .and_then(|account| account.replace_hsm(address, self.clock, &self.salt))
            .ok_or_else(|| Unchanged::impossible(format!("there is no HSM at {address}")))?;
        Ok(format!(
            "{address} has failed, and AWS will replace it with {id} in a few minutes. To speed \
             that up, poll 'aws cloudhsmv2 describe-clusters'"
        ))
    }

    /// Adds an HSM restored from a backup of the cluster's first HSM. Returns a message that gives
    /// the new IP address and has no final period. As in a real cluster, the client's configuration
    /// isn't updated (`docs/reference/lifecycle.md` §5.5).
    ///
    /// # Errors
    /// Fails if the cluster is full or not yet active, or if the learner is expected to add HSMs
    /// with the AWS CLI.
    pub fn add_hsm_to(&mut self, index: ClusterIndex) -> Result<String, Unchanged> {
        if self.adds_hsms_with_aws_cli() {
            return Err(Unchanged::impossible(
                "in this AWS account, you add HSMs with 'aws cloudhsmv2 create-hsm'",
            ));
        }
        let cluster = &self.cluster[index];
        // An empty cluster needn't be active, so an HSM removed before activation can be replaced.
        if cluster.state() != ClusterState::Active && !cluster.nodes().is_empty() {
            return Err(Unchanged::impossible(
                "the cluster must be ACTIVE before you can add another HSM",
            ));
        }

        let address = self
            .restore_hsm(index)
            .ok_or_else(|| Unchanged::impossible("the cluster has no room for another HSM"))?;
        Ok(format!(
            "{address} was added from a backup, but it isn't in any client configuration file yet"
        ))
    }

    /// Adds a copy of the first HSM and returns the copy's IP address. If the cluster is empty,
    /// copies the most recently removed HSM. Returns `None` if the cluster is full or there's
    /// nothing to copy.
    fn restore_hsm(&mut self, index: ClusterIndex) -> Option<String> {
        let cluster = &self.cluster[index];
        let source = cluster.clone_source()?;
        let nodes = cluster.nodes();
        if nodes.len() >= HSMS_MAX {
            return None;
        }

        let is_taken = |ip: &str| {
            cluster.hsm_at(ip).is_some()
                || self.account().is_some_and(|account| account.has_hsm_at(ip))
        };
        let (ip, zone) = (nodes.len()..)
            .map(hsm_placement)
            .find(|(ip, _)| !is_taken(ip))?;

        let pending = self
            .record_of(cluster)
            .map_or(&[][..], |record| &record.pending_hsms);
        // A world doesn't store its seed, so derive the new ID from the time and the cluster ID.
        let id = (nodes.len() as u64..)
            .map(|number| generate_id(self.clock.micros(), cluster.id(), number))
            .map(|suffix| format!("hsm-{suffix}"))
            .filter(|id| pending.iter().all(|hsm| hsm.id != *id))
            .find(|id| nodes.iter().all(|node| node.hsm().id() != id))?;
        let cards: Vec<_> = nodes.iter().map(|node| node.hsm().card()).collect();
        let highest_node_id = nodes.iter().map(|node| node.hsm().node_id()).max();

        let hsm = source
            .restored(id, Card::next_free(&cards), self.clock)
            .with_node_id(highest_node_id.map_or(0, |highest| highest.saturating_add(1)));
        self.cluster[index].add(Node::new(&ip, zone, hsm));
        Some(ip)
    }
}
