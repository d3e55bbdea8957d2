//! Records the options used to create a simulated environment, so that it can be recreated.

use dojo_base::clock::LabTime;
use dojo_cluster::{cloud::HSMS_MAX, kmu::Wording, service::network::SubnetList};
use dojo_lab::Start;
use dojo_machine::Flavour;
use dojo_world::{Preset, World};
use serde::{Deserialize, Serialize};

/// The options used to create a world (a simulated environment).
///
/// A state file stores them so that later commands can check their own options against them, and so
/// that `:reset` can recreate the world.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Origin {
    /// The world's starting state, chosen with `--preset`.
    pub preset: Preset,
    /// The operating system of the emulated machines.
    pub flavour: Flavour,
    /// The seed for all of the world's randomness.
    pub seed: u64,
    /// HSM IP addresses taken from the user's own configuration file. If this is empty, the world
    /// uses the preset's addresses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<String>,
    /// Whether simulated time ignores real time and advances only through activity in the lab. This
    /// is set when the user specifies a seed.
    #[serde(default)]
    pub fixed_clock: bool,
    /// The world's simulated start time, or `None` to use the start of its era.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub begins: Option<LabTime>,
    /// Whether the client software starts out as freshly installed, with no HSMs configured.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unconfigured: bool,
    /// The user's own subnets, which are added to the standard ones.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subnets: Option<SubnetList>,
    /// The version of its messages that KMU prints, chosen with `--kmu-wording`.
    #[serde(default, skip_serializing_if = "dojo_base::saved::is_default")]
    pub kmu_wording: Wording,
    /// A PEM certificate for the cluster to trust instead of the built-in CA certificate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trust_anchor: Option<String>,
    /// A cluster ID to use instead of the one derived from the seed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster_id: Option<String>,
}

impl Origin {
    /// Extracts the world creation options from a lab's `start` settings.
    pub fn from_start(start: &Start) -> Self {
        let Start {
            preset,
            flavour,
            seed,
            fixed_clock,
            begins,
            ..
        } = *start;
        Self {
            preset,
            flavour,
            seed,
            fixed_clock,
            begins,
            ..Self::default()
        }
    }

    /// Returns the [`Start`] for a sandbox with these options.
    pub fn start(&self) -> Start {
        Start {
            fixed_clock: self.fixed_clock,
            begins: self.begins,
            ..Start::sandbox(self.preset, self.flavour, self.seed)
        }
    }

    /// Builds the world in its initial state.
    ///
    /// The `activation` and `new-client` presets start with a precrypto officer (PRECO), which only
    /// a cluster's first HSM can have. If there are multiple HSM addresses, those presets are
    /// replaced with `three-hsms`, whose cluster is already active.
    pub fn world(&self) -> World {
        let with_addresses =
            |preset: Preset| preset.world_at(self.flavour, self.seed, &self.addresses);
        let mut world = match (self.addresses.len(), self.preset) {
            (0, preset) => preset.world(self.flavour, self.seed),
            (2.., Preset::Activation | Preset::NewClient) => with_addresses(Preset::ThreeHsms),
            (_, preset) => with_addresses(preset),
        };

        world.kmu_wording = self.kmu_wording;
        if let Some(time) = self.begins {
            world.set_start_time(time);
        }
        if let Some(id) = &self.cluster_id {
            world.cluster.current_mut().set_id(id);
        }
        if let Some(pem) = &self.trust_anchor {
            world.set_trust_anchor(pem);
        }
        if let Some(subnets) = &self.subnets {
            world.ensure_account();
            if let Some(account) = world.cluster.account_mut() {
                account.import_subnets(subnets, &world.salt);
            }
        }
        if self.unconfigured {
            world.unconfigure();
        }
        world
    }

    /// Uses the HSM addresses from the user's configuration file instead of the preset's.
    ///
    /// Does nothing if the preset already has an HSM at every address, or if it starts with an
    /// empty account. Duplicates and addresses beyond the cluster's HSM limit are ignored.
    pub fn adopt_addresses(&mut self, configured: &[String]) {
        let world = self.preset.world(self.flavour, self.seed);
        let has_hsm = |host: &String| world.cluster.current().hsm_at(host).is_some();
        if self.preset.empty_account_era().is_some() || configured.iter().all(has_hsm) {
            return;
        }

        for host in configured {
            if !self.addresses.contains(host) && self.addresses.len() < HSMS_MAX {
                self.addresses.push(host.clone());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use dojo_cluster::{cloud::ClusterState, hsm::UserType};

    use super::*;

    #[test]
    fn one_address_awaits_activation_and_several_form_active_cluster() {
        for (preset, hosts, officer, state) in [
            (
                Preset::Activation,
                &["10.9.0.1"][..],
                UserType::Preco,
                ClusterState::Initialized,
            ),
            (
                Preset::Activation,
                &["10.9.0.1", "10.9.0.2", "10.9.0.1"],
                UserType::Co,
                ClusterState::Active,
            ),
            (
                Preset::Activation,
                &["10.0.1.12"],
                UserType::Preco,
                ClusterState::Initialized,
            ),
            (
                Preset::OldCluster,
                &["10.9.0.1", "10.9.0.2"],
                UserType::Pco,
                ClusterState::Active,
            ),
        ] {
            let mut origin = Origin {
                preset,
                seed: 1,
                ..Origin::default()
            };
            let configured: Vec<_> = hosts.iter().map(|host| (*host).to_owned()).collect();
            origin.adopt_addresses(&configured);

            let world = origin.world();
            let distinct = hosts.iter().collect::<BTreeSet<_>>().len();
            assert_eq!(world.cluster.current().state(), state, "{hosts:?}");
            assert_eq!(world.cluster.current().nodes().len(), distinct);
            for node in world.cluster.current().nodes() {
                assert_eq!(node.hsm().users()[0].user_type(), officer, "{hosts:?}");
            }
            assert!(
                world.is_cmu_configured(world.cluster.current()),
                "{hosts:?}"
            );
        }
    }
}
