//! The EC2 commands that can expose a cluster, whether or not they're simulated.

use serde::{Deserialize, Serialize};

use super::arguments;

const ROUTING_COMMANDS: [&str; 13] = [
    "associate-route-table",
    "associate-subnet-cidr-block",
    "attach-internet-gateway",
    "create-default-subnet",
    "create-internet-gateway",
    "create-route",
    "create-route-table",
    "create-subnet",
    "disassociate-route-table",
    "enable-vgw-route-propagation",
    "modify-subnet-attribute",
    "replace-route",
    "replace-route-table-association",
];

const FIREWALL_COMMANDS: [&str; 11] = [
    "associate-security-group-vpc",
    "attach-network-interface",
    "authorize-security-group-egress",
    "authorize-security-group-ingress",
    "create-network-interface",
    "create-security-group",
    "modify-instance-attribute",
    "modify-network-interface-attribute",
    "modify-security-group-rules",
    "revoke-security-group-egress",
    "revoke-security-group-ingress",
];

/// The part of the network that a command changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum NetworkChange {
    /// The settings that make a subnet public or private.
    Routing,
    /// A security group's rules or members.
    Firewall,
}

impl NetworkChange {
    /// Classifies a command by the arguments that follow `aws`.
    pub(super) fn of(arguments: &[String]) -> Option<Self> {
        let (service, command) = arguments::command_name(arguments)?;
        match service.as_str() {
            "ec2" if ROUTING_COMMANDS.contains(&command.as_str()) => Some(Self::Routing),
            "ec2" if FIREWALL_COMMANDS.contains(&command.as_str()) => Some(Self::Firewall),
            _ => None,
        }
    }
}
