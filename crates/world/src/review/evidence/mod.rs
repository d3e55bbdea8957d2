//! What's known about a cluster, which is the only input to the review's checks.
//!
//! In a simulated environment, each [`Part`] is read from the [`World`]. For a copy of a real
//! cluster, it's what the files showed, plus whatever has changed on the copy since. So a check never
//! sees what the copy made up, and still sees what the copy left out.

mod holdings;
mod inquiry;
mod items;
mod part;
mod provenance;
mod simulated;
mod topics;

use std::cell::OnceCell;

use dojo_base::clock::LabTime;
use dojo_cluster::{aws_cli::NetworkChange, cloud::Cluster};
use serde::{Deserialize, Serialize};

pub use self::{
    holdings::{Export, Half, Key, Member, Role},
    items::*,
    part::{Gap, Part},
    provenance::{Command, Dating, InputFile, Provenance, SAMPLE_FILE, Source},
    simulated::KNOWN_PASSWORDS,
    topics::Topic,
};
pub(super) use self::{inquiry::Inquiry, simulated::Failure};
pub(crate) use self::{inquiry::Notes, simulated::with_known_passwords};
use self::{inquiry::Reading, simulated::Scene};
use crate::{Import, World};

/// What a part describes, which decides where it comes from for a cluster that's created on a copy.
#[derive(Clone, Copy)]
enum Scope {
    Account,
    Cluster,
    /// The certificates and clients, which a backup on the copy makes up.
    Contents,
    /// Like `Contents`, for what can differ between HSMs.
    Hsms,
}

/// Declares each part once. A copy can change the ones in `changing`, but not those in `fixed`.
macro_rules! parts {
    (
        changing { $($(#[$doc:meta])* $name:ident: $item:ty, $scope:ident;)* }
        fixed { $($(#[$fixed_doc:meta])* $fixed:ident: $fixed_item:ty;)* }
    ) => {
        /// What the files show about a real cluster.
        #[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
        #[serde(default)]
        pub struct Shown {
            $($(#[$doc])* pub $name: Part<$item>,)*
            $($(#[$fixed_doc])* pub $fixed: Part<$fixed_item>,)*
            /// The crypto users whose key lists are proven to be complete, in lowercase.
            pub listed_key_owners: Vec<String>,
            /// Whether the files describe each of the cluster's subnets.
            pub has_every_subnet: bool,
            /// The files themselves.
            pub provenance: Provenance,
        }

        /// What the copy had when it was made, wherever that isn't exactly what the files show.
        #[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
        #[serde(default)]
        struct Copied {
            $(#[serde(skip_serializing_if = "Option::is_none")] $name: Option<Vec<$item>>,)*
        }

        impl Copied {
            fn of(scene: &Scene, shown: &Shown) -> Self {
                Self { $($name: Some(scene.$name().items).filter(|it| *it != shown.$name.items),)* }
            }
        }

        #[derive(Default)]
        struct Parts {
            $($name: OnceCell<Part<$item>>,)*
            $($fixed: OnceCell<Part<$fixed_item>>,)*
        }

        impl<'e> Inquiry<'e, '_> {
            $(pub(in crate::review) fn $name(&self) -> Reading<'_, 'e, $item> {
                let Evidence { scene, record, parts, ignores_changes } = self.evidence;
                self.read(parts.$name.get_or_init(|| match record {
                    None => scene.$name(),
                    Some(record) if *ignores_changes => record.shown.$name.clone(),
                    Some(record) => record.part(
                        (&record.shown.$name, record.copied.$name.as_deref()),
                        scene.$name(),
                        Scope::$scope,
                        scene.cluster,
                    ),
                }))
            })*

            $(pub(in crate::review) fn $fixed(&self) -> Reading<'_, 'e, $fixed_item> {
                let Evidence { scene, record, parts, .. } = self.evidence;
                self.read(match record {
                    None => parts.$fixed.get_or_init(|| scene.$fixed()),
                    Some(record) => &record.shown.$fixed,
                })
            })*
        }
    };
}

parts! {
    changing {
        /// The cluster's state and settings.
        description: Description, Cluster;
        /// The HSMs, in any state.
        hsms: Hsm, Cluster;
        /// The HSMs that don't respond.
        silence: Silence, Hsms;
        /// The cluster's subnets.
        subnets: Subnet, Cluster;
        /// How many days backups are kept.
        retention_days: u16, Cluster;
        /// The backups, oldest first.
        backups: Backup, Cluster;
        /// The custom key stores.
        key_stores: KeyStore, Cluster;
        /// The IDs of the custom key stores that are disconnected.
        disconnected_stores: String, Cluster;
        /// The security groups.
        groups: Group, Account;
        /// The inbound rules of every group in `groups`.
        rules: Rule, Account;
        /// The certificate that the owner signed.
        certificate: Certificate, Contents;
        /// The CAs from the one that signed it up to the root.
        ca_chain: Certificate, Contents;
        /// The users.
        users: User, Hsms;
        /// The users again, as `user list` shows them.
        members: Member, Hsms;
        /// The token keys.
        keys: Key, Hsms;
        /// The halves of the RSA key pairs.
        rsa_pairs: Half, Hsms;
        /// The admins' quorums.
        admin_quorums: AdminQuorum, Hsms;
        /// Whether the cluster has any keys.
        has_keys: bool, Hsms;
        /// The keys that have a quorum.
        key_quorums: KeyQuorum, Hsms;
        /// The keys that aren't the same on every HSM.
        uneven_keys: UnevenKey, Hsms;
        /// Where mutual TLS is enforced.
        enforcement: Extent, Hsms;
        /// The mutual TLS trust anchors.
        anchors: Anchor, Hsms;
        /// The clients that list HSMs.
        clients: Client, Contents;
        /// The clients that turn the key availability check off.
        unprotected_clients: Config, Contents;
    }
    fixed {
        /// The reference and label of each key that's listed, but isn't described in `keys`.
        unexamined_keys: (u64, String);
        /// Whether each subnet is public.
        routing: Routing;
        /// The VPC's IPv4 and IPv6 CIDR blocks.
        vpc_blocks: String;
        /// The instances.
        instances: Instance;
        /// Where each CA's private key is.
        ca_keys: CaKey;
        /// The users who have a default, placeholder, or well-known password.
        known_passwords: String;
        /// The users whose password follows a pattern.
        predictable_passwords: String;
        /// The admins' passwords.
        admin_passwords: AdminPassword;
        /// The ways that users differ which `user list` doesn't show.
        hidden_differences: (String, Difference);
        /// The installed clients whose configuration file is invalid.
        malformed_configs: Config;
        /// The hosts where CloudHSM CLI tried to connect, and reached no HSM.
        cut_off_hosts: String;
        /// The certificates that the clients need for mutual TLS, including their trust anchors.
        client_certificates: Certificate;
        /// The clients' private keys for mutual TLS.
        client_keys: ClientKey;
    }
}

/// The evidence that a copy of a real cluster saves.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Record {
    cluster_id: String,
    shown: Shown,
    copied: Copied,
}

impl Record {
    /// `copy` must be exactly as it was made from the files.
    pub(crate) fn new(shown: Shown, copy: &World) -> Self {
        let cluster = copy.cluster.current();
        Self {
            cluster_id: cluster.id().to_owned(),
            copied: Copied::of(&Scene::new(copy, cluster, true), &shown),
            shown,
        }
    }

    fn part<T: part::Item>(
        &self,
        (shown, copied): (&Part<T>, Option<&[T]>),
        current: Part<T>,
        scope: Scope,
        cluster: &Cluster,
    ) -> Part<T> {
        match scope {
            // An earlier release didn't record this part, so nothing on the copy is known to be real.
            _ if *shown == Part::default() => shown.clone(),
            Scope::Cluster if cluster.id() != self.cluster_id => current.changed(),
            Scope::Contents | Scope::Hsms if cluster.id() != self.cluster_id => {
                Part::unknown(Gap::new(
                    "The files describe a different cluster",
                    "Once this cluster exists on AWS, save its files and import them.",
                ))
            }
            Scope::Hsms if let Some(gap) = self.gap_after_deletion(cluster) => {
                Part::unknown(gap).changed()
            }
            _ => shown.updated(copied.unwrap_or(&shown.items), &current.items),
        }
    }
}

/// What's known about one cluster. Each part is worked out when a check first reads it.
pub(crate) struct Evidence<'w> {
    scene: Scene<'w>,
    record: Option<&'w Record>,
    parts: Parts,
    ignores_changes: bool,
}

impl<'w> Evidence<'w> {
    /// `cluster` must be one of the clusters in `world`.
    pub(crate) fn of(world: &'w World, cluster: &'w Cluster) -> Self {
        let record = world.import.as_deref().and_then(Import::record);
        Self {
            scene: Scene::new(world, cluster, record.is_some()),
            record,
            parts: Parts::default(),
            ignores_changes: false,
        }
    }

    /// Like [`Self::of`], but a copy has only what its files showed.
    pub(super) fn as_imported(world: &'w World, cluster: &'w Cluster) -> Self {
        Self {
            ignores_changes: true,
            ..Self::of(world, cluster)
        }
    }

    pub(super) fn import(&self) -> Option<&'w Import> {
        self.scene.world.import.as_deref()
    }
}

impl Inquiry<'_, '_> {
    /// Returns when the files were imported, if this is about a copy of a real cluster.
    pub(in crate::review) fn imported_at(&self) -> Option<LabTime> {
        Some(self.evidence.import()?.at)
    }

    /// Returns the ID of the backup that the cluster was restored from. A copy has the real one.
    pub(in crate::review) fn source_backup(&self) -> Option<&str> {
        self.evidence.scene.source_backup()
    }

    /// Returns when the backups were listed: the lab's time, unless this is a real cluster.
    pub(in crate::review) fn backups_listed_at(&self) -> LabTime {
        let sources = self
            .evidence
            .record
            .iter()
            .flat_map(|it| &it.shown.backups.sources);
        let saved = sources.filter_map(|source| source.saved).min();
        (saved.or(self.imported_at())).unwrap_or(self.evidence.scene.world.clock)
    }

    /// Returns the time to judge a certificate by. A user's `own` may be dated by the real clock or
    /// by the lab's, so it gets whichever is later.
    pub(in crate::review) fn now(&self, is_own: bool) -> LabTime {
        let Scene { world, cluster, .. } = self.evidence.scene;
        let is_own = is_own || cluster.custom_trust_anchor().is_some();
        let real_time = world.real_time.filter(|_| is_own);
        real_time.map_or(world.clock, |seconds| {
            world.clock.max(LabTime::from_unix_seconds(seconds))
        })
    }

    /// Notes a gap if a call that wasn't simulated could have made `change`.
    pub(in crate::review) fn depend_on(&self, change: NetworkChange) {
        if self.evidence.scene.world.unsupported.includes(change) {
            let effect = match change {
                NetworkChange::Routing => "made a subnet public",
                NetworkChange::Firewall => "changed a security group",
            };
            self.cannot_tell(Gap {
                is_from_unsimulated_call: true,
                ..Gap::new(
                    format!("A call that wasn't simulated might have {effect}"),
                    "",
                )
            });
        }
    }

    /// Starts `client` while the HSMs at `offline` are down. Returns `None`, and notes a gap, if
    /// anything that it depends on is unknown. Files never show all of that, such as its permissions.
    pub(in crate::review) fn start(
        &self,
        client: &Client,
        offline: &[&str],
    ) -> Option<Result<(), Failure>> {
        let result = match self.evidence.record {
            Some(_) => Err(Gap::manual(
                "The files don't show whether each client can connect",
                "On every client instance, confirm that each application starts, and that its \
                 configuration lists current HSMs in at least two Availability Zones.",
            )),
            None => self.evidence.scene.start(client, offline),
        };
        result.map_err(|gap| self.cannot_tell(gap)).ok()
    }

    /// Notes a gap if an HSM has a fault that hasn't happened yet, which starting a client ignores.
    pub(in crate::review) fn depend_on_future_faults(&self) {
        let mut nodes = self.evidence.scene.cluster.nodes().iter();
        if nodes.any(|node| node.faults().has_scheduled()) {
            self.cannot_tell(Gap::new("An HSM's scheduled fault wasn't tested", ""));
        }
    }
}
