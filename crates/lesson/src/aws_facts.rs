//! Conditions on the AWS account: its clusters, HSMs, security groups, backups, and key stores.

use std::{fmt, net::Ipv4Addr, str::FromStr};

use serde::{Deserialize, Serialize};
use strum::{Display, EnumString, VariantNames};

/// A condition on the AWS account. Where `cluster` is `None`, it's about the current cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AwsFact {
    /// A cluster has a number of `ACTIVE` HSMs.
    Hsms {
        /// The cluster's ID.
        cluster: Option<String>,
        /// The Availability Zone to count in, or `None` for all of them.
        zone: Option<String>,
        /// The allowed numbers.
        count: Count,
    },
    /// The current cluster has `ACTIVE` HSMs in a number of Availability Zones.
    Zones(Count),
    /// The HSM with this ID is `ACTIVE`. Only tasks use this fact.
    HsmExists(String),
    /// The account has a number of clusters, not counting any that are being deleted.
    Clusters(Count),
    /// The cluster with this ID, or any cluster, is deleted or is being deleted.
    ClusterDeleted(Option<String>),
    /// A cluster with an `ACTIVE` HSM was restored from this backup, or from any. Only tasks use this
    /// fact.
    Restored(Option<String>),
    /// Rules for exactly this source allow all of the traffic.
    Ingress(Traffic),
    /// None of the ports is open to the whole source, whether by one rule or several together.
    NoIngress(Traffic),
    /// The client instance is in the security group with this ID, or in the current cluster's.
    GroupAttached(Option<String>),
    /// A cluster keeps its backups for a number of days.
    Retention {
        /// The cluster's ID.
        cluster: Option<String>,
        /// The allowed numbers.
        days: Count,
    },
    /// The account has a number of matching backups.
    Backups {
        /// The backup's ID. If `region` is set, copies of that backup count too.
        id: Option<String>,
        /// The Region to count in, or `None` for all of them.
        region: Option<String>,
        /// Which backups count.
        state: BackupState,
        /// The allowed numbers.
        count: Count,
    },
    /// An AWS KMS custom key store exists.
    KeyStore {
        /// The key store's name.
        name: String,
        /// The required connection state, or `None` for any.
        state: Option<KeyStoreState>,
    },
    /// The current cluster's security group opens the HSM ports only to its own members.
    MembersOnly,
}

/// An exact or minimum number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Count {
    /// Written as `3`.
    Exactly(u16),
    /// Written as `3+`.
    AtLeast(u16),
}

impl Count {
    /// Returns `true` if `number` is allowed.
    pub fn contains(self, number: usize) -> bool {
        match self {
            Self::Exactly(wanted) => number == usize::from(wanted),
            Self::AtLeast(least) => number >= usize::from(least),
        }
    }
}

impl FromStr for Count {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let minimum = text.strip_suffix('+');
        let number = minimum
            .unwrap_or(text)
            .parse()
            .map_err(|_| format!("\"{text}\" isn't a number such as 3, or a minimum such as 3+"))?;
        Ok(if minimum.is_some() {
            Self::AtLeast(number)
        } else {
            Self::Exactly(number)
        })
    }
}

impl fmt::Display for Count {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::AtLeast(least) => write!(f, "at least {least}"),
            Self::Exactly(number) => write!(f, "{number}"),
        }
    }
}

/// Inbound TCP traffic to a security group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Traffic {
    /// The group's ID, or `None` for the current cluster's group.
    pub group: Option<String>,
    /// A CIDR block or a security group's ID.
    pub source: String,
    /// The first and last port.
    pub ports: (u16, u16),
}

impl Traffic {
    /// Validates a source and a port range such as `22` or `2223-2225`.
    ///
    /// # Errors
    /// Returns a message that names the invalid value.
    pub fn parse(group: Option<String>, source: &str, ports: &str) -> Result<Self, String> {
        let is_cidr = source.split_once('/').is_some_and(|(address, bits)| {
            address.parse::<Ipv4Addr>().is_ok() && bits.parse::<u8>().is_ok_and(|bits| bits <= 32)
        });
        if !is_cidr && !source.starts_with("sg-") {
            return Err(format!(
                "\"{source}\" isn't a CIDR block or a security group ID"
            ));
        }
        let (first, last) = ports.split_once('-').unwrap_or((ports, ports));
        match (first.parse(), last.parse()) {
            (Ok(first), Ok(last)) if first <= last => Ok(Self {
                group,
                source: source.to_owned(),
                ports: (first, last),
            }),
            _ => Err(format!(
                "\"{ports}\" isn't a port or a range such as 2223-2225"
            )),
        }
    }
}

/// The states that a condition can require of a backup.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum BackupState {
    /// The backup is `READY`.
    Ready,
    /// The backup is `READY` and set to never expire.
    Protected,
    /// The backup is `READY` and subject to the retention period.
    Unprotected,
    /// The backup is `PENDING_DELETION`.
    Deleted,
}

/// The states that a condition can require of a key store.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum KeyStoreState {
    /// The key store is `CONNECTED`.
    Connected,
    /// The key store is `DISCONNECTED`, as opposed to `FAILED`.
    Disconnected,
}
