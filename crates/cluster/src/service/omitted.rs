//! The response fields that AWS returns and the simulator never does
//! (`docs/reference/road-from-an-empty-account.md` 11.6).
//!
//! Fields that AWS would also leave out for the lab's resources, such as `OutpostArn`, aren't listed.

use dojo_base::clock::Era::{self, Y2023, Y2026};

use super::operation::Operation;

const INSTANCE: &str = "Reservations.Instances";
const INTERFACE: &str = "Reservations.Instances.NetworkInterfaces";

/// Each row has an operation, the first era whose service model has the fields, the path to the structure that holds
/// them, and their names.
const OMITTED: &[(&str, Era, &str, &str)] = &[
    ("AuthorizeSecurityGroupIngress", Y2026, "SecurityGroupRules", "SecurityGroupRuleArn"),
    ("DescribeAvailabilityZones", Y2023, "AvailabilityZones", "GroupName"),
    ("DescribeAvailabilityZones", Y2026, "AvailabilityZones", "Geography GroupLongName SubGeography"),
    (
        "DescribeInstances",
        Y2023,
        INSTANCE,
        "AmiLaunchIndex BlockDeviceMappings BootMode CapacityReservationSpecification ClientToken CpuOptions
        CurrentInstanceBootMode EbsOptimized EnaSupport EnclaveOptions HibernationOptions Hypervisor ImageId KeyName
        MaintenanceOptions MetadataOptions Monitoring PlatformDetails PrivateDnsNameOptions ProductCodes
        PublicDnsName PublicIpAddress RootDeviceName RootDeviceType SriovNetSupport StateTransitionReason
        UsageOperation UsageOperationUpdateTime VirtualizationType",
    ),
    ("DescribeInstances", Y2026, INSTANCE, "NetworkPerformanceOptions Operator"),
    ("DescribeInstances", Y2023, INTERFACE, "Association Attachment MacAddress PrivateIpAddresses"),
    ("DescribeInstances", Y2026, INTERFACE, "Operator"),
    ("DescribeInstances", Y2023, "Reservations.Instances.Placement", "GroupName"),
    ("DescribeSecurityGroups", Y2023, "SecurityGroups", "Description"),
    ("DescribeSubnets", Y2023, "Subnets", "MapCustomerOwnedIpOnLaunch PrivateDnsNameOptionsOnLaunch"),
    ("DescribeSubnets", Y2026, "Subnets", "BlockPublicAccessStates"),
    ("DescribeVpcs", Y2023, "Vpcs", "DhcpOptionsId"),
    ("DescribeVpcs", Y2026, "Vpcs", "BlockPublicAccessStates"),
    ("RevokeSecurityGroupIngress", Y2026, "", "RevokedSecurityGroupRules"),
];

/// The row for what AWS returns only for a Windows instance.
const OMITTED_ON_WINDOWS: (&str, Era, &str, &str) =
    ("DescribeInstances", Y2023, INSTANCE, "Platform");

impl Operation {
    /// Returns the fields of the real response that aren't simulated. Each is a path of member names from the top of
    /// the response, passing through any lists on the way.
    pub fn omitted_fields(&self, era: Era, has_windows_instance: bool) -> Vec<Vec<&'static str>> {
        let rows = OMITTED
            .iter()
            .chain(has_windows_instance.then_some(&OMITTED_ON_WINDOWS));
        let rows = rows
            .filter(|(name, since, ..)| *name == self.name && (*since == Y2023 || era == Y2026));
        let mut paths = Vec::new();
        for (_, _, parent, fields) in rows {
            for field in fields.split_whitespace() {
                paths.push(parent.split_terminator('.').chain([field]).collect());
            }
        }
        paths
    }
}
