//! `serve --ec2-endpoint`: does in the user's EC2 emulator what CloudHSM does in the real EC2. It
//! looks up a new cluster's subnets, and creates and deletes the cluster's security group.

mod client;

use dojo_cluster::service::network::SecurityGroup;
use dojo_cluster::service::{
    Account, Call, ClusterRecord,
    network::{HSM_PORTS, SubnetList},
};
use roxmltree::Node;
use serde_json::{Value, json};

use self::client::{CallError, failure, items, text};
pub(crate) use self::client::{Emulator, parse_url};
use super::error::Error;
use crate::terminal::screen;

impl Emulator {
    /// Imports the subnets in a `CreateCluster` request. The service rejects any that aren't found.
    pub(super) fn import_subnets(&self, call: &mut Call) -> Result<(), Error> {
        let ids: Vec<&str> = call
            .request
            .get("SubnetIds")
            .and_then(Value::as_array)
            .into_iter()
            .flatten()
            .filter_map(Value::as_str)
            .filter(|id| {
                call.account
                    .network
                    .subnet(id)
                    .is_none_or(|subnet| subnet.is_imported)
            })
            .collect();
        if ids.is_empty() {
            return Ok(());
        }

        let names: Vec<_> = (1..=ids.len())
            .map(|number| format!("Filter.1.Value.{number}"))
            .collect();
        let mut filter = vec![("Filter.1.Name", "subnet-id")];
        filter.extend(names.iter().map(String::as_str).zip(ids.iter().copied()));
        let subnets: Vec<_> = self.call(call.region, "DescribeSubnets", &filter, |root| {
            items(root, "subnetSet").map(subnet_json).collect()
        })?;

        let mut found = SubnetList::default();
        if !subnets.is_empty() {
            found
                .add(&json!({ "Subnets": subnets }).to_string())
                .map_err(|problem| {
                    failure(format!("Can't use the EC2 emulator's subnets: {problem}."))
                })?;
        }
        call.account.refresh_subnets(&ids, &found, call.salt);
        Ok(())
    }

    /// Creates or deletes a security group after `operation` has succeeded with `response`.
    pub(super) fn update_group(
        &self,
        operation: &str,
        response: &Value,
        account: &mut Account,
    ) -> Result<(), Error> {
        let record = account.clusters.iter_mut().find(|record| {
            response["Cluster"]["ClusterId"] == record.cluster.id()
                && account
                    .network
                    .subnets_of(record)
                    .all(|subnet| subnet.is_imported)
        });
        match (operation, record) {
            ("CreateCluster", Some(record)) => record.security_group = self.create_group(record)?,
            ("DeleteCluster", Some(record)) => {
                self.delete_group(&record.placement.region, &record.security_group)?;
            }
            ("CreateCluster", None) => screen::print_notice(
                "This cluster uses HSM Dojo's built-in subnets, so its security group isn't in the \
                 EC2 emulator.",
            ),
            _ => {}
        }
        Ok(())
    }

    /// Returns the group's ID. A group that already has the cluster's name is reused, because a
    /// cluster ID repeats after a failed request or a reset with the same seed.
    fn create_group(&self, record: &ClusterRecord) -> Result<String, CallError> {
        let region = &record.placement.region;
        let vpc = &record.placement.vpc;
        let name = format!("cloudhsm-{}-sg", record.cluster.id());
        let group_id = |node: Node| text(node, "groupId").map(str::to_owned);

        let filters = [
            ("Filter.1.Name", "group-name"),
            ("Filter.1.Value.1", &name),
            ("Filter.2.Name", "vpc-id"),
            ("Filter.2.Value.1", vpc),
        ];
        let existing = self.call(region, "DescribeSecurityGroups", &filters, |root| {
            Some(items(root, "securityGroupInfo").find_map(group_id))
        })?;
        let description = SecurityGroup::description(&name);
        let settings = [
            ("GroupDescription", description.as_str()),
            ("GroupName", &name),
            ("VpcId", vpc),
        ];
        let id = match existing {
            Some(id) => id,
            None => self.call(region, "CreateSecurityGroup", &settings, group_id)?,
        };

        // A group left behind would keep the user from deleting the VPC.
        self.set_rules(region, &id)
            .inspect_err(|_| _ = self.delete_group(region, &id))?;
        Ok(id)
    }

    /// Allows only the HSM ports between the group's members (`docs/reference/lifecycle.md` §8.1).
    fn set_rules(&self, region: &str, id: &str) -> Result<(), CallError> {
        let hsm_ports = [
            ("GroupId", id),
            ("IpPermissions.1.IpProtocol", "tcp"),
            ("IpPermissions.1.FromPort", &HSM_PORTS.0.to_string()),
            ("IpPermissions.1.ToPort", &HSM_PORTS.1.to_string()),
            ("IpPermissions.1.Groups.1.GroupId", id),
        ];
        for action in [
            "AuthorizeSecurityGroupIngress",
            "AuthorizeSecurityGroupEgress",
        ] {
            self.change(region, action, &hsm_ports, "InvalidPermission.Duplicate")?;
        }
        // A new group has the second rule only if its VPC has IPv6.
        for everywhere in [
            ("IpPermissions.1.IpRanges.1.CidrIp", "0.0.0.0/0"),
            ("IpPermissions.1.Ipv6Ranges.1.CidrIpv6", "::/0"),
        ] {
            let all_traffic = [
                ("GroupId", id),
                ("IpPermissions.1.IpProtocol", "-1"),
                everywhere,
            ];
            self.change(
                region,
                "RevokeSecurityGroupEgress",
                &all_traffic,
                "InvalidPermission.NotFound",
            )?;
        }
        Ok(())
    }

    fn delete_group(&self, region: &str, id: &str) -> Result<(), CallError> {
        match self.change(
            region,
            "DeleteSecurityGroup",
            &[("GroupId", id)],
            "InvalidGroup.NotFound",
        ) {
            Err(error) if error.code.as_deref() == Some("DependencyViolation") => {
                screen::print_notice(&format!(
                    "Kept the security group {id}, which is still in use."
                ));
                Ok(())
            }
            result => result,
        }
    }

    /// Makes a change, treating the error code `already_done` as success.
    fn change(
        &self,
        region: &str,
        action: &str,
        parameters: &[(&str, &str)],
        already_done: &str,
    ) -> Result<(), CallError> {
        match self.call(region, action, parameters, |_| Some(())) {
            Err(error) if error.code.as_deref() == Some(already_done) => Ok(()),
            result => result,
        }
    }
}

/// Converts a subnet to the AWS CLI's format, which [`SubnetList`] reads.
fn subnet_json(subnet: Node) -> Option<Value> {
    Some(json!({
        "SubnetId": text(subnet, "subnetId")?,
        "VpcId": text(subnet, "vpcId")?,
        "AvailabilityZone": text(subnet, "availabilityZone")?,
        "AvailabilityZoneId": text(subnet, "availabilityZoneId"),
        "CidrBlock": text(subnet, "cidrBlock"),
        "DefaultForAz": text(subnet, "defaultForAz") == Some("true"),
        "MapPublicIpOnLaunch": text(subnet, "mapPublicIpOnLaunch") == Some("true"),
    }))
}
