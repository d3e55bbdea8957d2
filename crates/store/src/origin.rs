//! How a world began. Its file remembers it, so that the options can be compared with it and `:reset` can begin again.

use dojo_base::clock::LabTime;
use dojo_cluster::cloud::HSMS_MAX;
use dojo_lab::{
    host::{Flavour, Preset, World},
    lab::Start,
};
use serde::{Deserialize, Serialize};

/// How a world began.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Origin {
    /// The preset.
    pub preset: Preset,
    /// Flavour of the machines.
    pub flavour: Flavour,
    /// Seed of everything random.
    pub seed: u64,
    /// The addresses of a configuration from outside; empty for those of the preset.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<String>,
    /// True if the seed was given. Lab time then moves only by what happens in the lab, and not with real time.
    #[serde(default)]
    pub fixed_clock: bool,
    /// When it began; `None` for the earliest time of its era.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub begins: Option<LabTime>,
    /// The client is as its packages bring it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unconfigured: bool,
    /// The certificate that the cluster trusts in place of that of the lab, in PEM.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trust_anchor: Option<String>,
    /// The id of the cluster in place of the one that follows from the seed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster_id: Option<String>,
}

impl Origin {
    /// Returns how the world of a lab began.
    pub fn of_lab(start: &Start) -> Self {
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

    /// Returns the start of a lab without a lesson.
    pub fn start(&self) -> Start {
        Start {
            fixed_clock: self.fixed_clock,
            begins: self.begins,
            ..Start::sandbox(self.preset, self.flavour, self.seed)
        }
    }

    /// Returns the world at its beginning. A precrypto officer exists on the first HSM of a cluster only, so several
    /// addresses give the active cluster of `three-hsms` in place of `activation`.
    pub fn world(&self) -> World {
        let at = |preset: Preset| preset.world_at(self.flavour, self.seed, &self.addresses);
        let mut world = match (self.addresses.len(), self.preset) {
            (0, preset) => preset.world(self.flavour, self.seed),
            (2.., Preset::Activation | Preset::NewClient) => at(Preset::ThreeHsms),
            (_, preset) => at(preset),
        };
        self.begins
            .into_iter()
            .for_each(|time| world.begin_at(time));
        self.cluster_id
            .iter()
            .for_each(|id| world.cluster.set_id(id));
        self.trust_anchor.iter().for_each(|pem| world.trust(pem));
        if self.unconfigured {
            world.unconfigure();
        }
        world
    }

    /// Takes the addresses of a configuration from outside, if the preset does not have all of them.
    pub fn adopt(&mut self, configured: &[String]) {
        let world = self.preset.world(self.flavour, self.seed);
        if self.preset.empty_in().is_some()
            || configured
                .iter()
                .all(|host| world.cluster.at(host).is_some())
        {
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
    fn one_new_address_is_activated_and_several_are_an_active_cluster() {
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
            origin.adopt(
                &hosts
                    .iter()
                    .map(|host| (*host).to_owned())
                    .collect::<Vec<_>>(),
            );
            let world = origin.world();
            let distinct = hosts.iter().collect::<BTreeSet<_>>().len();
            assert_eq!(world.cluster.state(), state, "{hosts:?}");
            assert_eq!(world.cluster.nodes().len(), distinct);
            assert!(
                world
                    .cluster
                    .nodes()
                    .iter()
                    .all(|node| node.hsm().users()[0].user_type() == officer),
                "{hosts:?}"
            );
            assert!(world.is_configured(), "{hosts:?}");
        }
    }
}
