//! The facts that a [`Part`](super::Part) can list. A copy of a real cluster saves them.

use std::collections::BTreeSet;

use dojo_base::clock::LabTime;
use dojo_cluster::{cloud::ClusterState, hsm::Service, service::network};
use serde::{Deserialize, Serialize};

use super::part::Item;
use crate::{probe::Component, trust::CertificateInfo};

/// What AWS says about the cluster itself.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Description {
    /// How far the cluster has been set up.
    pub state: ClusterState,
    /// The state as AWS spells it, such as `DEGRADED`.
    pub reported_state: String,
    /// `None` if the cluster was deleted or never created.
    pub settings: Option<Settings>,
}

/// The settings of a cluster that exists.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Settings {
    /// The cluster ID.
    pub id: String,
    /// The cluster's Region.
    pub region: String,
    /// The HSM type as the API spells it.
    pub hsm_type: String,
    /// `FIPS`, `NON_FIPS`, or [`Self::UNKNOWN_MODE`].
    pub mode: String,
    /// The ID of the cluster's security group, unless AWS is still creating it.
    pub security_group: Option<String>,
    /// Whether the backup that follows activation is due to exist.
    pub is_backed_up: bool,
}

impl Settings {
    /// The mode of a real cluster whose files don't show it.
    pub const UNKNOWN_MODE: &str = "unknown";
}

/// An HSM as AWS reports it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Hsm {
    /// The HSM ID.
    pub id: String,
    /// The Availability Zone.
    pub zone: String,
    /// Its IPv4 address, and then its IPv6 address if it has one.
    pub addresses: Vec<String>,
    /// The state as AWS spells it.
    pub state: String,
}

impl Hsm {
    /// Returns the HSM's first IP address.
    pub fn address(&self) -> &str {
        self.addresses.first().unwrap_or(&self.id)
    }
}

/// The `ACTIVE` HSMs that don't respond.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Silence {
    /// How many there are.
    pub count: usize,
    /// Their IP addresses, if those are known. CloudHSM CLI lists only serial numbers.
    pub addresses: Vec<String>,
}

/// One of the cluster's subnets.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Subnet {
    /// The subnet ID.
    pub id: String,
    /// The Availability Zone.
    pub zone: String,
}

/// Whether a subnet is public.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Routing {
    /// The subnet ID.
    pub subnet: String,
    /// The subnet's `Name` tag.
    pub name: Option<String>,
    /// What its route table says.
    pub exposure: Exposure,
    /// The table's routes to other networks, each as `DESTINATION to TARGET`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub other_routes: Vec<String>,
}

/// What a subnet's route table says.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Exposure {
    /// There's no route to an internet gateway.
    Private,
    /// There's a route to an internet gateway.
    Public,
    /// The VPC's main table has such a route, and a list that could have been filtered gives the
    /// subnet no other.
    PublicByDefault,
    /// The subnet assigns public IP addresses, and came without its route table, through `--subnets`
    /// or from version 0.2.0.
    AssignsPublicAddresses,
    /// The subnet no longer exists, although the cluster still lists it.
    Deleted,
}

/// A security group.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Group {
    /// The group ID.
    pub id: String,
    /// Whether it's a VPC's default group.
    pub is_default: bool,
}

/// An inbound rule, whose source can also be an IPv6 range or a prefix list.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Rule {
    /// The ID of its security group.
    pub group: String,
    /// What it allows.
    pub traffic: network::Rule,
}

/// An EC2 instance that isn't terminated.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Instance {
    /// The instance ID, or `None` for the simulated client instance.
    pub id: Option<String>,
    /// The IDs of its security groups.
    pub groups: Vec<String>,
    /// Its private IPv4 addresses, and its IPv6 addresses.
    pub addresses: Vec<String>,
    /// Whether it was presented as a client, whatever the rules admit.
    pub is_client: bool,
    /// Whether it's known to have both a public IP address and a route to the internet.
    pub is_on_internet: bool,
}

/// An X.509 certificate.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Certificate {
    /// The subject's common name.
    pub name: String,
    /// The file on the client instance, or `None` if the cluster stores the certificate.
    pub path: Option<String>,
    /// When it expires, as a Unix time in seconds, or `None` if it can't be parsed.
    pub expires: Option<u64>,
}

impl Certificate {
    /// Parses each certificate in PEM `text`.
    pub fn read_all(text: &str) -> impl Iterator<Item = Self> {
        CertificateInfo::read_all(text, None)
            .into_iter()
            .map(Self::from)
    }
}

impl From<Option<CertificateInfo>> for Certificate {
    fn from(info: Option<CertificateInfo>) -> Self {
        Self {
            expires: info.as_ref().map(|it| it.expires),
            path: info.as_ref().and_then(|it| it.path.clone()),
            name: info.map(|it| it.name).unwrap_or_default(),
        }
    }
}

/// The places that have, or might have, one CA's private key.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CaKey {
    pub(crate) unencrypted_on_instance: Vec<String>,
    pub(crate) unencrypted_on_laptop: Vec<String>,
    pub(crate) encrypted_on_instance: Vec<String>,
    /// Whether one of the encrypted keys is certainly this one.
    pub(crate) is_identified: bool,
}

/// The HSMs that something is true on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Extent {
    /// None of them.
    Nowhere,
    /// Not all of them. CloudHSM CLI doesn't say which.
    Somewhere,
    /// The ones whose positions are these bits.
    Only(u32),
    /// All of them.
    Everywhere,
}

impl Extent {
    /// Returns where both are true.
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        match (self, other) {
            (Self::Nowhere, _) | (_, Self::Nowhere) => Self::Nowhere,
            (Self::Everywhere, extent) | (extent, Self::Everywhere) => extent,
            (Self::Only(a), Self::Only(b)) => Self::Only(a & b),
            _ => Self::Somewhere,
        }
    }

    /// Returns `true` if it's certainly true on the HSM at `position`.
    pub(crate) fn includes(self, position: usize) -> bool {
        match self {
            Self::Only(bits) => bits >> position & 1 == 1,
            extent => extent == Self::Everywhere,
        }
    }
}

/// Everyone who has one username.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct User {
    /// The username.
    pub name: String,
    /// Where they're an admin who isn't locked out.
    pub administers: Extent,
    /// Where they have a quorum key and aren't locked out.
    pub approves: Extent,
    /// Whether they're locked out of any HSM.
    pub is_locked: bool,
    /// What `user list` reports as inconsistent.
    pub differences: BTreeSet<Difference>,
}

/// How a user can differ between HSMs, in the order that AWS says to repair them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Difference {
    /// The user is an admin on some HSMs, and a crypto user on others.
    Role,
    /// The user is missing from some HSMs.
    Coverage,
    /// The MFA key differs.
    Mfa,
    /// The quorum key differs.
    QuorumKey,
    /// The password differs.
    Password,
    /// The user ID differs.
    Id,
}

/// An admin's password.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AdminPassword {
    pub(crate) user: String,
    pub(crate) digest: Option<String>,
}

/// How many approvals something takes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Required {
    /// This many on every HSM.
    Same(u32),
    /// This many on each HSM, in order.
    PerHsm(Vec<u32>),
    /// The HSMs disagree. CloudHSM CLI doesn't say how.
    Inconsistent,
}

/// The quorum for one of the admins' services.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AdminQuorum {
    /// What it protects.
    pub service: Service,
    /// Its minimum value.
    pub required: Required,
}

/// A key that takes more than one approval to use or manage.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct KeyQuorum {
    /// The key reference.
    pub reference: u64,
    /// The key's label.
    pub label: String,
    /// The larger of its two quorum values.
    pub required: Required,
    /// Its owner and the users who share it, with where they do.
    pub users: Vec<(String, Extent)>,
    /// Whether every HSM has the key.
    pub is_everywhere: bool,
}

/// A token key that isn't the same on every HSM.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct UnevenKey {
    /// The key reference.
    pub reference: u64,
    /// The key's label.
    pub label: String,
    /// Whether an HSM lacks it.
    pub is_missing: bool,
    /// Whether its attributes or users differ.
    pub differs: bool,
}

/// A mutual TLS trust anchor.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Anchor {
    /// The certificate reference.
    pub reference: u32,
    /// Its certificate, or the longest-lasting one if it's a chain.
    pub certificate: Certificate,
    /// Whether every HSM has it.
    pub is_everywhere: bool,
}

/// A Client SDK program or library.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Program {
    /// One that the simulator has.
    Simulated(Component),
    /// The JCE provider.
    Jce,
    /// The Key Storage Provider.
    Ksp,
}

/// One client's configuration file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Config {
    /// Whose file it is.
    pub program: Program,
    /// The file's path or name.
    pub file: String,
    /// Whether the simulated client instance has this file.
    pub is_simulated: bool,
}

impl Config {
    /// Returns the client's name, as it appears in the middle of a sentence.
    pub(crate) const fn name(&self) -> &'static str {
        match self.program {
            Program::Simulated(component) => component.name(),
            Program::Jce => "the JCE provider",
            Program::Ksp => "the Key Storage Provider",
        }
    }

    pub(crate) const fn configure_tool(&self) -> &'static str {
        match self.program {
            Program::Simulated(component) => component.configure_tool(),
            Program::Jce => "configure-jce",
            Program::Ksp => "configure-ksp",
        }
    }

    /// Returns how to start the client's configuration tool, with its path and any `sudo`.
    pub(crate) fn configure_command(&self, is_on_windows: bool) -> String {
        let tool = self.configure_tool();
        if is_on_windows {
            format!(r#""C:\Program Files\Amazon\CloudHSM\bin\{tool}.exe""#)
        } else {
            format!("sudo /opt/cloudhsm/bin/{tool}")
        }
    }

    pub(crate) fn is_sdk_5(&self) -> bool {
        !matches!(self.program, Program::Simulated(it) if !it.is_sdk_5())
    }
}

/// An installed client that lists HSMs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Client {
    /// Its configuration file.
    pub config: Config,
    /// The enabled servers.
    pub hosts: Vec<String>,
    /// Whether it's certainly meant for this cluster.
    pub is_for_cluster: bool,
    /// Whether it's known to have no certificate for mutual TLS.
    pub lacks_certificate: bool,
    /// Whether it runs on Windows.
    pub is_on_windows: bool,
    /// Whether the file is from a time when the cluster may have had other HSMs.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_outdated: bool,
}

/// A client's private key for mutual TLS.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ClientKey {
    pub(crate) path: String,
    pub(crate) is_world_readable: bool,
}

/// An AWS KMS custom key store that uses the cluster.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct KeyStore {
    /// The key store's ID.
    pub id: String,
    /// The key store's name.
    pub name: String,
    /// Whether its connection state is `FAILED`.
    pub has_failed: bool,
    /// Its `ConnectionErrorCode`.
    pub error: Option<String>,
}

/// A backup of the cluster, or the one that it was restored from.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Backup {
    /// The backup ID.
    pub id: String,
    /// The Region that stores it.
    pub region: String,
    /// When AWS started it.
    pub created: LabTime,
    /// Whether it can be restored now.
    pub is_ready: bool,
    /// Whether it's pending deletion.
    pub is_deleted: bool,
}

macro_rules! keys {
    ($($item:ty => |$it:ident| $key:expr,)*) => {$(
        impl Item for $item {
            fn key(&self) -> String {
                let $it = self;
                $key.to_string()
            }
        }
    )*};
}

keys! {
    Hsm => |it| it.id,
    Subnet => |it| it.id,
    Group => |it| it.id,
    Rule => |it| format!("{} {:?}", it.group, it.traffic),
    Certificate => |it| format!("{} {:?}", it.name, it.expires),
    User => |it| it.name.to_ascii_lowercase(),
    AdminQuorum => |it| it.service.number(),
    KeyQuorum => |it| it.reference,
    UnevenKey => |it| it.reference,
    Anchor => |it| it.reference,
    Config => |it| if it.is_simulated { it.name() } else { &it.file },
    Client => |it| it.config.key(),
    KeyStore => |it| it.id,
    Backup => |it| it.id,
    String => |it| it,
}

impl Item for Description {}
impl Item for Silence {}
impl Item for Extent {}
impl Item for bool {}
impl Item for u16 {}
