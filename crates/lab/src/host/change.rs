//! Changes that the simulator itself makes to the HSMs of a cluster: faults, logins from elsewhere, HSMs that are added
//! and removed. A tool notices a change when it next uses the HSM.

use dojo_cluster::{
    cloud::{ClusterState, Fault},
    hsm::{HsmError, UserType},
    hsm_text::user_type_word,
};
use serde::{Deserialize, Serialize};

use super::world::World;

/// A change of one HSM.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum NodeChange {
    /// It gets these faults one after the other, or is healthy again.
    Faults(Vec<Fault>),
    /// A user logs in from elsewhere.
    LogIn {
        /// The user's type.
        user_type: UserType,
        /// The user's name.
        name: String,
    },
    /// The user who is logged in from elsewhere logs out.
    LogOut,
    /// It is removed from the cluster.
    Remove,
}

/// Why nothing has changed, as a sentence without a full stop.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unchanged {
    /// The state that the sentence describes is the one that was asked for.
    pub is_so_already: bool,
    /// The sentence.
    pub why: String,
}

impl World {
    /// Changes the HSM at an address, and returns its new state as a sentence without a full stop.
    ///
    /// # Errors
    /// The state is like that already, or the change is impossible.
    pub fn change_hsm(&mut self, address: &str, change: NodeChange) -> Result<String, Unchanged> {
        let (at, cluster) = (self.clock, &mut self.cluster);
        let impossible = |why: String| {
            Err(Unchanged {
                is_so_already: false,
                why,
            })
        };
        let Some(before) = cluster.faults(address).cloned() else {
            return impossible(format!("there is no HSM at {address}"));
        };
        let (state, changed) = match change {
            NodeChange::Faults(faults) => {
                let mut now = before.clone();
                faults.into_iter().for_each(|fault| now.set(fault));
                (
                    now.describe(address),
                    before != now && cluster.set_faults(address, now),
                )
            }
            NodeChange::LogIn { user_type, name } => {
                let word = user_type_word(user_type);
                let outcome = cluster
                    .change_device(address, |hsm| hsm.log_in_elsewhere(at, user_type, &name));
                if let Some(Err(
                    error
                    @ (HsmError::NoSuchUser | HsmError::LoginFailure | HsmError::NotPermitted),
                )) = outcome
                {
                    return impossible(format!(
                        "{word} {name} can't log in to {address} ({})",
                        error.id()
                    ));
                }
                (
                    format!("{word} {name} is logged in to {address} from another session"),
                    outcome == Some(Ok(())),
                )
            }
            NodeChange::LogOut => {
                let changed =
                    cluster.change_device(address, |hsm| hsm.log_out_elsewhere(at)) == Some(true);
                (
                    format!("{address} has no users logged in from another session"),
                    changed,
                )
            }
            NodeChange::Remove => (
                format!("{address} was removed from the cluster"),
                cluster.remove(address),
            ),
        };
        if changed {
            Ok(state)
        } else {
            Err(Unchanged {
                is_so_already: true,
                why: state,
            })
        }
    }

    /// Adds an HSM from a backup of the first one, and returns a sentence without a full stop that says where it is.
    /// The configuration of the client instance does not list it (`docs/reference/lifecycle.md` 5.5).
    ///
    /// # Errors
    /// The change is impossible.
    pub fn add_hsm(&mut self) -> Result<String, Unchanged> {
        let impossible = |why: &str| Unchanged {
            is_so_already: false,
            why: why.to_owned(),
        };
        if self.account().is_some_and(|account| account.has_role) {
            return Err(impossible(
                "in this AWS account, you add HSMs with 'aws cloudhsmv2 create-hsm'",
            ));
        }
        // A cluster that lost its only HSM before activation gets one in the same state.
        if self.cluster.state() != ClusterState::Active && !self.cluster.nodes().is_empty() {
            return Err(impossible(
                "the cluster must be ACTIVE before you can add another HSM",
            ));
        }
        let address = self
            .restore_hsm()
            .ok_or_else(|| impossible("the cluster has no room for another HSM"))?;
        Ok(format!(
            "{address} was added from a backup, but it isn't in any client configuration file yet"
        ))
    }
}
