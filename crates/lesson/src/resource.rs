//! Identifies the clusters, users, and keys in a task's starting state. Names aren't enough,
//! because a learner could delete something and create a replacement with the same name.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// One specific cluster, user, or key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Resource {
    /// The ID of the cluster, or of the cluster that contains the user or key.
    pub cluster: String,
    /// What the resource is, and what distinguishes it from a replacement.
    pub kind: ResourceKind,
}

/// The kinds of [`Resource`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ResourceKind {
    /// The cluster itself.
    Cluster,
    /// An HSM user. An HSM never reuses a user ID, so a replacement has a different one.
    User {
        /// The username.
        name: String,
        /// The user's ID on each of the cluster's HSMs, keyed by HSM ID. The value is `None` for an
        /// HSM that didn't have the user.
        ids: BTreeMap<String, Option<u32>>,
    },
    /// A token key.
    Key {
        /// The key's label. It's only for display, because a key can be relabeled.
        label: String,
        /// The key's handle.
        handle: u32,
        /// When the key was created, in microseconds of simulated time.
        created: u64,
    },
}

impl Resource {
    /// Names the resource for people, as in `user bob` or `key payroll`.
    pub fn name(&self) -> String {
        match &self.kind {
            ResourceKind::Cluster => format!("cluster {}", self.cluster),
            ResourceKind::User { name, .. } => format!("user {name}"),
            ResourceKind::Key { label, handle, .. } if label.is_empty() => {
                format!("key {handle:#x}")
            }
            ResourceKind::Key { label, .. } => format!("key {label}"),
        }
    }
}
