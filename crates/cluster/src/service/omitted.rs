//! Response fields that AWS returns but the simulator omits
//! (`docs/reference/cluster-setup.md` §11.6).
//!
//! Fields that don't apply to the lab's resources, such as `OutpostArn`, aren't listed, because AWS
//! wouldn't return them either.

use dojo_base::clock::Era::{self, Y2023, Y2026};

use super::operation::Operation;

const INSTANCE: &str = "Reservations.Instances";
const INTERFACE: &str = "Reservations.Instances.NetworkInterfaces";

/// Fields that AWS returns but the simulator omits from one object in an operation's response.
struct Omission {
    operation: &'static str,
    /// The earliest simulated year in which AWS returns these fields.
    since: Era,
    /// The dot-separated path to the object that would contain the fields. It's empty for the top
    /// level of the response.
    parent: &'static str,
    fields: &'static [&'static str],
}

const OMITTED: &[Omission] = &[
    Omission {
        operation: "DescribeLogGroups",
        since: Y2023,
        parent: "logGroups",
        fields: &["storedBytes"],
    },
    Omission {
        operation: "DescribeLogGroups",
        since: Y2026,
        parent: "logGroups",
        fields: &[
            "bearerTokenAuthenticationEnabled",
            "deletionProtectionEnabled",
        ],
    },
    Omission {
        operation: "DescribeLogStreams",
        since: Y2023,
        parent: "logStreams",
        fields: &["uploadSequenceToken"],
    },
    Omission {
        operation: "AuthorizeSecurityGroupIngress",
        since: Y2026,
        parent: "SecurityGroupRules",
        fields: &["SecurityGroupRuleArn"],
    },
    Omission {
        operation: "CreateVpc",
        since: Y2023,
        parent: "Vpc",
        fields: &["Ipv6CidrBlockAssociationSet"],
    },
    Omission {
        operation: "DescribeAvailabilityZones",
        since: Y2026,
        parent: "AvailabilityZones",
        fields: &["Geography", "GroupLongName", "SubGeography"],
    },
    Omission {
        operation: "DescribeInstances",
        since: Y2023,
        parent: INSTANCE,
        fields: &[
            "BlockDeviceMappings",
            "PlatformDetails",
            "PublicDnsName",
            "PublicIpAddress",
            "RootDeviceName",
            "UsageOperation",
        ],
    },
    Omission {
        operation: "DescribeInstances",
        since: Y2023,
        parent: INTERFACE,
        fields: &["Association"],
    },
    Omission {
        operation: "DescribeNetworkInterfaces",
        since: Y2023,
        parent: "NetworkInterfaces",
        fields: &[
            "Association",
            "Attachment",
            "RequesterId",
            "RequesterManaged",
        ],
    },
    Omission {
        operation: "RevokeSecurityGroupIngress",
        since: Y2026,
        parent: "",
        fields: &["RevokedSecurityGroupRules"],
    },
];

/// The fields that AWS returns only for a Windows instance.
const OMITTED_ON_WINDOWS: Omission = Omission {
    operation: "DescribeInstances",
    since: Y2023,
    parent: INSTANCE,
    fields: &["Platform"],
};

impl Operation {
    /// Returns the response fields that AWS includes but the simulator omits. Each field is given
    /// as a path of member names, starting at the top of the response and skipping list indexes.
    pub fn omitted_fields(&self, era: Era, has_windows_instance: bool) -> Vec<Vec<&'static str>> {
        let omissions = OMITTED
            .iter()
            .chain(has_windows_instance.then_some(&OMITTED_ON_WINDOWS))
            .filter(|omission| omission.operation == self.name && era >= omission.since);

        let mut paths = Vec::new();
        for omission in omissions {
            for &field in omission.fields {
                paths.push(
                    omission
                        .parent
                        .split_terminator('.')
                        .chain([field])
                        .collect(),
                );
            }
        }
        paths
    }
}
