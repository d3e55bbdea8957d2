//! Stand-ins for subnets that are known only by ID, for `hsm-dojo serve --any-subnet`.
//!
//! A placeholder's Availability Zone is a guess. If a later request contradicts the guess, the
//! subnet moves, as long as it has no HSMs.

use std::net::Ipv4Addr;

use ipnet::Ipv4Net;

use super::{Placement, Subnet, Vpc, region_of};
use crate::{
    secret::Salt,
    service::{Call, account::derived_id, call::strings},
};

const VPC_CIDR: Ipv4Net = Ipv4Net::new_assert(Ipv4Addr::new(172, 30, 0, 0), 16);

fn placeholder_vpc_id(region: &str, salt: &Salt) -> String {
    derived_id("vpc", &format!("placeholders in {region}"), salt)
}

impl Placement {
    /// Returns `true` for the made-up VPC whose subnets are known only by ID.
    pub fn is_placeholder(&self, salt: &Salt) -> bool {
        self.vpc == placeholder_vpc_id(&self.region, salt)
    }
}

impl Call<'_> {
    /// Adds or moves placeholders to suit the request. Discard the changes if the request fails.
    pub fn accept_unknown_subnets(&mut self, operation: &str) {
        match operation {
            "CreateCluster" => self.place_cluster_subnets(),
            "CreateHsm" => self.place_hsm_subnet(),
            _ => None,
        };
    }

    fn placeholder_vpc(&self) -> Placement {
        Placement {
            region: self.region.to_owned(),
            vpc: placeholder_vpc_id(self.region, self.salt),
        }
    }

    /// Gives each requested subnet its own Availability Zone, or returns `None` if it can't.
    fn place_cluster_subnets(&mut self) -> Option<()> {
        let vpc = self.placeholder_vpc();
        let mut ids = strings(self.get("SubnetIds"));
        let account = &mut *self.account;
        account.set_up_region(self.region, self.salt);
        // Forget the guesses that no cluster depends on anymore.
        account.network.subnets.retain(|subnet| {
            subnet.placement != vpc
                || account
                    .clusters
                    .iter()
                    .any(|record| record.subnets.contains(&subnet.id))
        });

        let mut free_zones = account.network.zones(self.region);
        ids.retain(|id| {
            account
                .network
                .subnet(id)
                .is_none_or(|known| !free_zones.remove(&known.zone))
        });
        for id in ids {
            let zone = free_zones.pop_first()?;
            match self.account.network.subnet(id) {
                Some(_) => self.move_placeholder(id, &zone)?,
                None => self.add_placeholder(id, zone)?,
            }
        }
        Some(())
    }

    /// Moves one of the cluster's subnets to the requested Availability Zone if it has none there.
    fn place_hsm_subnet(&mut self) -> Option<()> {
        let zone = self
            .get_str("AvailabilityZone")
            .filter(|zone| region_of(zone) == Some(self.region))?;
        let ids = self.account.clusters[self.cluster().ok()?].subnets.clone();
        ids.iter().find_map(|id| self.move_placeholder(id, zone))
    }

    fn add_placeholder(&mut self, id: &str, zone: String) -> Option<()> {
        let placement = self.placeholder_vpc();
        if self.account.network.vpc(&placement.vpc).is_none() {
            let vpc = Vpc {
                placement: placement.clone(),
                cidr: VPC_CIDR,
            };
            self.account.add_vpc(vpc, self.salt);
        }
        let network = &mut self.account.network;
        let mut blocks = VPC_CIDR.subnets(24).ok()?;
        let cidr = blocks.find(|block| !network.overlaps(&placement.vpc, *block))?;
        network.subnets.push(Subnet {
            id: id.to_owned(),
            placement,
            zone,
            cidr,
            assigns_public_addresses: false,
            is_default: false,
            is_imported: false,
            has_gateway: None,
        });
        Some(())
    }

    /// Returns `None` unless `id` is a placeholder that every cluster can let move to `zone`.
    fn move_placeholder(&mut self, id: &str, zone: &str) -> Option<()> {
        let network = &self.account.network;
        let index = network.subnets.iter().position(|subnet| subnet.id == id)?;
        let subnet = &network.subnets[index];
        let can_move = subnet.placement == self.placeholder_vpc()
            && self
                .clusters()
                .filter(|record| record.subnets.contains(&subnet.id))
                .all(|record| {
                    network.subnet_in(record, zone).is_none()
                        && record.hsm_locations().all(|hsm| hsm.zone != subnet.zone)
                });
        can_move.then(|| zone.clone_into(&mut self.account.network.subnets[index].zone))
    }
}
