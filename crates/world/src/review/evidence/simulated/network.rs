//! Reads the subnets, routes, security groups, and client instance.

use dojo_cluster::service::network;

use super::Scene;
use crate::review::evidence::{Exposure, Gap, Group, Instance, Part, Routing, Rule, Subnet};

impl Scene<'_> {
    fn own_subnets(&self) -> impl Iterator<Item = &network::Subnet> {
        (self.record().into_iter()).flat_map(|record| self.account().network.subnets_of(record))
    }

    fn has_placeholder_subnets(&self) -> bool {
        (self.record()).is_some_and(|record| record.placement.is_placeholder(&self.world.salt))
    }

    pub(in super::super) fn subnets(&self) -> Part<Subnet> {
        let subnets = self.own_subnets().map(|subnet| Subnet {
            id: subnet.id.clone(),
            zone: subnet.zone.clone(),
        });
        Part::known(subnets).with_gaps(self.has_placeholder_subnets().then(|| {
            let reason =
                "The subnets are known only by ID, so their Availability Zones are guesses";
            Gap::new(reason, "")
        }))
    }

    pub(in super::super) fn routing(&self) -> Part<Routing> {
        if self.has_placeholder_subnets() {
            let reason = "The subnets are known only by ID, so they might be public";
            return Part::unknown(Gap::new(reason, ""));
        }
        let routing = |subnet: &network::Subnet| {
            let exposure = match (subnet.is_imported, subnet.is_public()) {
                (false, true) => Exposure::Public,
                (true, true) => Exposure::AssignsPublicAddresses,
                // A copy from version 0.2.0 says for itself whether it had the route tables.
                (true, false) if self.world.import.is_none() => return None,
                (_, false) => Exposure::Private,
            };
            Some(Routing {
                subnet: subnet.id.clone(),
                name: self.account().network.name(&subnet.id).map(str::to_owned),
                exposure,
                other_routes: Vec::new(),
            })
        };
        Part::known(self.own_subnets().filter_map(routing)).incomplete(Some(Gap::new(
            "No subnet assigns public IP addresses, but their route tables weren't imported",
            "",
        )))
    }

    pub(in super::super) fn vpc_blocks(&self) -> Part<String> {
        let vpc = (self.record()).and_then(|it| self.account().network.vpc(&it.placement.vpc));
        Part::known(vpc.map(|vpc| vpc.cidr.to_string()))
    }

    pub(in super::super) fn groups(&self) -> Part<Group> {
        Part::known(self.account().groups.iter().map(|group| Group {
            id: group.id.clone(),
            is_default: group.name == "default",
        }))
    }

    pub(in super::super) fn rules(&self) -> Part<Rule> {
        Part::known(self.account().groups.iter().flat_map(|group| {
            group.rules.iter().map(|rule| Rule {
                group: group.id.clone(),
                traffic: network::Rule {
                    description: None,
                    ..rule.clone()
                },
            })
        }))
    }

    pub(in super::super) fn instances(&self) -> Part<Instance> {
        let account = self.account();
        let is_external = self.has_placeholder_subnets()
            || self.record().is_some_and(|it| it.has_external_client);
        Part::known([Instance {
            id: None,
            groups: account.instance_groups.clone(),
            addresses: vec![account.instance_address.clone()],
            is_client: true,
            is_on_internet: self.world.import.is_none(),
        }])
        .incomplete(is_external.then(|| {
            let reason =
                "The cluster's clients and their security groups are outside the simulator";
            Gap::new(reason, "")
        }))
    }
}
