//! The table of simulated API operations, with their parameters and constraints as defined in AWS's
//! public service models (`docs/reference/cluster-setup.md` §11.1).
//!
//! The table is client-independent. Each client, such as the AWS CLI, derives its options and
//! validation from it.
//!
//! # Adding an operation
//!
//! 1. Add a row with the parameters and constraints from AWS's model, and write the operation's
//!    handler. `tests/suite/aws/constraints.rs` tests each constraint by sending a request that
//!    violates it.
//! 2. If the handler reads the contents of a backup, add the operation to `may_read_backups` in the
//!    crate's `aws_cli/mod.rs`.
//!
//! To call an operation from other code, use `service::invoke`, which applies the same validation
//! for every client.

use dojo_base::clock::Era;

use super::{
    Call, backups,
    call::ApiResult,
    clusters, ec2, hsms, initialize, kms, logs,
    shapes::{self, INTEGER, STRING, STRINGS, cloudhsm, integer, string},
    tags,
};
pub use super::{
    model::{Bounds, Member, Pattern, Shape, kebab_case},
    network::is_region,
    operation::{Operation, Service},
    pages::Paging,
};

/// Shorthand for [`Member::optional`].
pub const fn optional(name: &'static str, shape: Shape) -> Member {
    Member::optional(name, shape)
}

const fn required(name: &'static str, shape: Shape) -> Member {
    Member::required(name, shape)
}

type Handler = fn(&mut Call) -> ApiResult;

const fn hsm(name: &'static str, members: &'static [Member], run: Handler) -> Operation {
    Operation {
        service: Service::CloudHsm,
        name,
        members,
        paging: None,
        since: Era::Y2023,
        run,
    }
}

const fn ec2(name: &'static str, members: &'static [Member], run: Handler) -> Operation {
    Operation {
        service: Service::Ec2,
        ..hsm(name, members, run)
    }
}

const fn kms(name: &'static str, members: &'static [Member], run: Handler) -> Operation {
    Operation {
        service: Service::Kms,
        ..hsm(name, members, run)
    }
}

const fn logs(name: &'static str, members: &'static [Member], run: Handler) -> Operation {
    Operation {
        service: Service::Logs,
        ..hsm(name, members, run)
    }
}

impl Operation {
    const fn added_after_2023(self) -> Self {
        Self {
            since: Era::Y2026,
            ..self
        }
    }

    /// Marks the operation as paginated. The arguments set the [`Paging`] fields of the same names.
    const fn paginated(
        self,
        items: &'static str,
        item_id: &'static str,
        default_limit: Option<usize>,
    ) -> Self {
        let paging = match self.service {
            Service::Kms => Paging {
                items,
                input_token: "Marker",
                output_token: "NextMarker",
                limit: "Limit",
                more_results: Some("Truncated"),
                default_limit,
                item_id,
            },
            Service::Logs => Paging {
                items,
                input_token: "nextToken",
                output_token: "nextToken",
                limit: "limit",
                more_results: None,
                default_limit,
                item_id,
            },
            _ => Paging {
                items,
                input_token: "NextToken",
                output_token: "NextToken",
                limit: "MaxResults",
                more_results: None,
                default_limit,
                item_id,
            },
        };
        Self {
            paging: Some(paging),
            ..self
        }
    }
}

const CLUSTER_ID: Member = required("ClusterId", cloudhsm::CLUSTER_ID);
const BACKUP_ID: Member = required("BackupId", cloudhsm::BACKUP_ID);
const RESOURCE_ID: Member = required("ResourceId", cloudhsm::RESOURCE_ID);
const RESOURCE_ARN: Member = optional("ResourceArn", cloudhsm::ARN);
const TAG_LIST: Member = optional("TagList", cloudhsm::TAGS);
const RETENTION_POLICY: Member = optional("BackupRetentionPolicy", cloudhsm::RETENTION_POLICY);
const FILTERS: Member = optional("Filters", cloudhsm::FILTERS);
const NEXT_TOKEN: Member = optional("NextToken", cloudhsm::NEXT_TOKEN);

const DRY_RUN: Member = optional("DryRun", Shape::Boolean);
const EC2_FILTERS: Member = optional("Filters", shapes::ec2::FILTERS);
const EC2_NEXT_TOKEN: Member = optional("NextToken", STRING);
const EC2_MAX_RESULTS: Member = optional("MaxResults", integer(5, 1_000));

const VPC_ID: Member = required("VpcId", STRING);
const SUBNET_ID: Member = required("SubnetId", STRING);
const RESOURCES: Member = required("Resources", STRINGS);
const TAG_SPECIFICATIONS: Member = optional("TagSpecifications", shapes::ec2::TAG_SPECIFICATIONS);

const fn ipv6(name: &'static str, shape: Shape) -> Member {
    optional(name, shape).needs("IPv6 addresses")
}

const fn ipam(name: &'static str, shape: Shape) -> Member {
    optional(name, shape).needs("IP Address Manager (IPAM) pools")
}

const fn subnet_attribute(name: &'static str, shape: Shape) -> Member {
    optional(name, shape).needs("subnet attributes other than MapPublicIpOnLaunch")
}

/// Returns the request members for adding or removing inbound rules. `extra` is the one member that
/// differs between the two operations.
const fn ingress_members(extra: Member) -> [Member; 11] {
    [
        optional("CidrIp", STRING),
        optional("FromPort", INTEGER),
        optional("GroupId", STRING),
        optional("GroupName", STRING).needs(shapes::ec2::DEFAULT_VPC),
        optional("IpPermissions", shapes::ec2::IP_PERMISSIONS),
        optional("IpProtocol", STRING),
        optional("SourceSecurityGroupName", STRING).needs(shapes::ec2::DEFAULT_VPC),
        optional("SourceSecurityGroupOwnerId", STRING).needs(shapes::ec2::DEFAULT_VPC),
        optional("ToPort", INTEGER),
        extra,
        DRY_RUN,
    ]
}

const fn instance_attribute(name: &'static str, shape: Shape) -> Member {
    optional(name, shape).needs("changes to instance attributes other than security groups")
}

const STORE_ID: Member = required("CustomKeyStoreId", shapes::kms::STORE_ID);
const STORE_CLUSTER: Member = optional("CloudHsmClusterId", shapes::kms::CLUSTER_ID);
const STORE_PASSWORD: Member = optional("KeyStorePassword", shapes::kms::PASSWORD);
const KEY_ID: Member = required("KeyId", string(1, 2_048));
const LIMIT: Member = optional("Limit", integer(1, 1_000));
const MARKER: Member = optional("Marker", shapes::kms::MARKER);
const RESOURCE_OWNERS: Member = optional(
    "ResourceOwners",
    Shape::List {
        item: &Shape::Enum(&["SELF", "OTHER_ACCOUNTS_VIA_RAM"]),
        length: Bounds::between(1, 2),
    },
)
.added_after_2023()
.needs("listing KMS keys by owner");
const XKS_ENDPOINT: Member = external("XksProxyUriEndpoint", shapes::kms::XKS_ENDPOINT);
const XKS_PATH: Member = external("XksProxyUriPath", shapes::kms::XKS_PATH);
const XKS_SERVICE_NAME: Member = external(
    "XksProxyVpcEndpointServiceName",
    shapes::kms::XKS_SERVICE_NAME,
);
const XKS_SERVICE_OWNER: Member = external(
    "XksProxyVpcEndpointServiceOwner",
    shapes::kms::XKS_SERVICE_OWNER,
)
.added_after_2023();
const XKS_CREDENTIAL: Member = external(
    "XksProxyAuthenticationCredential",
    shapes::kms::XKS_CREDENTIAL,
);
const XKS_CONNECTIVITY: Member = external("XksProxyConnectivity", shapes::kms::XKS_CONNECTIVITY);

/// Creates an optional request member for external key stores (XKS), which aren't simulated.
const fn external(name: &'static str, shape: Shape) -> Member {
    optional(name, shape).needs(kms::EXTERNAL_KEY_STORES)
}

/// Every simulated AWS API operation, sorted by service and name.
pub static OPERATIONS: &[Operation] = &[
    hsm(
        "CopyBackupToRegion",
        &[
            required("DestinationRegion", cloudhsm::REGION),
            BACKUP_ID,
            TAG_LIST,
        ],
        backups::copy,
    ),
    CREATE_CLUSTER,
    CREATE_HSM,
    hsm("DeleteBackup", &[BACKUP_ID], backups::delete),
    hsm("DeleteCluster", &[CLUSTER_ID], clusters::delete),
    hsm(
        "DeleteHsm",
        &[
            CLUSTER_ID,
            optional("HsmId", cloudhsm::HSM_ID),
            optional("EniId", cloudhsm::ENI_ID),
            optional("EniIp", cloudhsm::IP_ADDRESS),
        ],
        hsms::delete,
    ),
    hsm(
        "DeleteResourcePolicy",
        &[RESOURCE_ARN],
        backups::delete_policy,
    )
    .added_after_2023(),
    hsm(
        "DescribeBackups",
        &[
            NEXT_TOKEN,
            optional("MaxResults", integer(1, 50)),
            FILTERS,
            optional("Shared", Shape::Boolean).added_after_2023(),
            optional("SortAscending", Shape::Boolean),
        ],
        backups::describe,
    )
    .paginated("Backups", "/BackupId", Some(50)),
    hsm(
        "DescribeClusters",
        &[FILTERS, NEXT_TOKEN, optional("MaxResults", integer(1, 25))],
        clusters::describe,
    )
    .paginated("Clusters", "/ClusterId", Some(25)),
    hsm("GetResourcePolicy", &[RESOURCE_ARN], backups::get_policy).added_after_2023(),
    hsm(
        "InitializeCluster",
        &[
            CLUSTER_ID,
            required("SignedCert", cloudhsm::CERTIFICATE),
            required("TrustAnchor", cloudhsm::CERTIFICATE),
        ],
        initialize::initialize,
    ),
    hsm(
        "ListTags",
        &[
            RESOURCE_ID,
            NEXT_TOKEN,
            optional("MaxResults", integer(1, 100)),
        ],
        tags::list,
    )
    .paginated("TagList", "/Key", Some(100)),
    hsm(
        "ModifyBackupAttributes",
        &[BACKUP_ID, required("NeverExpires", Shape::Boolean)],
        backups::modify,
    ),
    hsm(
        "ModifyCluster",
        &[
            optional("HsmType", cloudhsm::HSM_TYPE)
                .added_after_2023()
                .needs("migration to another HSM type"),
            RETENTION_POLICY,
            CLUSTER_ID,
        ],
        clusters::modify,
    ),
    hsm(
        "PutResourcePolicy",
        &[RESOURCE_ARN, optional("Policy", string(1, 20_000))],
        backups::put_policy,
    )
    .added_after_2023(),
    hsm("RestoreBackup", &[BACKUP_ID], backups::restore),
    hsm(
        "TagResource",
        &[RESOURCE_ID, required("TagList", cloudhsm::TAGS)],
        tags::tag,
    ),
    hsm(
        "UntagResource",
        &[RESOURCE_ID, required("TagKeyList", cloudhsm::TAG_KEYS)],
        tags::untag,
    ),
    ec2(
        "AuthorizeSecurityGroupIngress",
        &ingress_members(TAG_SPECIFICATIONS.needs("tags on security group rules")),
        ec2::authorize,
    ),
    ec2(
        "CreateSubnet",
        &[
            TAG_SPECIFICATIONS,
            optional("AvailabilityZone", STRING),
            optional("AvailabilityZoneId", STRING),
            optional("CidrBlock", STRING),
            ipv6("Ipv6CidrBlock", STRING),
            optional("OutpostArn", STRING).needs("AWS Outposts"),
            VPC_ID,
            ipv6("Ipv6Native", Shape::Boolean),
            ipam("Ipv4IpamPoolId", STRING),
            ipam("Ipv4NetmaskLength", INTEGER),
            ipam("Ipv6IpamPoolId", STRING),
            ipam("Ipv6NetmaskLength", INTEGER),
            DRY_RUN,
        ],
        ec2::subnets::create,
    ),
    ec2(
        "CreateTags",
        &[DRY_RUN, RESOURCES, required("Tags", shapes::ec2::TAGS)],
        ec2::tags::create,
    ),
    ec2(
        "CreateVpc",
        &[
            optional("CidrBlock", STRING),
            ipv6("Ipv6Pool", STRING),
            ipv6("Ipv6CidrBlock", STRING),
            ipam("Ipv4IpamPoolId", STRING),
            ipam("Ipv4NetmaskLength", INTEGER),
            ipam("Ipv6IpamPoolId", STRING),
            ipam("Ipv6NetmaskLength", INTEGER),
            ipv6("Ipv6CidrBlockNetworkBorderGroup", STRING),
            optional("VpcEncryptionControl", STRING)
                .added_after_2023()
                .needs("VPC encryption controls"),
            TAG_SPECIFICATIONS,
            DRY_RUN,
            optional(
                "InstanceTenancy",
                Shape::Enum(&["default", "dedicated", "host"]),
            ),
            optional("AmazonProvidedIpv6CidrBlock", Shape::Boolean),
        ],
        ec2::vpcs::create,
    ),
    ec2("DeleteSubnet", &[SUBNET_ID, DRY_RUN], ec2::subnets::delete),
    ec2(
        "DeleteTags",
        &[DRY_RUN, RESOURCES, optional("Tags", shapes::ec2::TAGS)],
        ec2::tags::delete,
    ),
    ec2("DeleteVpc", &[VPC_ID, DRY_RUN], ec2::vpcs::delete),
    ec2(
        "DescribeAvailabilityZones",
        &[
            optional("ZoneNames", STRINGS),
            optional("ZoneIds", STRINGS),
            optional("AllAvailabilityZones", Shape::Boolean),
            DRY_RUN,
            EC2_FILTERS,
        ],
        ec2::describe_zones,
    ),
    ec2(
        "DescribeInstances",
        &[
            optional("InstanceIds", STRINGS),
            optional("IncludeManagedResources", Shape::Boolean).added_after_2023(),
            DRY_RUN,
            EC2_FILTERS,
            EC2_NEXT_TOKEN,
            optional("MaxResults", INTEGER),
        ],
        ec2::describe_instances,
    )
    .paginated("Reservations", "/Instances/0/InstanceId", None),
    ec2(
        "DescribeNetworkInterfaces",
        &[
            EC2_NEXT_TOKEN,
            EC2_MAX_RESULTS,
            optional("IncludeManagedResources", Shape::Boolean).added_after_2023(),
            DRY_RUN,
            optional("NetworkInterfaceIds", STRINGS),
            EC2_FILTERS,
        ],
        ec2::interfaces::describe,
    )
    .paginated("NetworkInterfaces", "/NetworkInterfaceId", None),
    ec2(
        "DescribeRouteTables",
        &[
            EC2_NEXT_TOKEN,
            EC2_MAX_RESULTS,
            DRY_RUN,
            optional("RouteTableIds", STRINGS),
            EC2_FILTERS,
        ],
        ec2::routes::describe,
    )
    .paginated("RouteTables", "/RouteTableId", None),
    ec2(
        "DescribeSecurityGroups",
        &[
            optional("GroupIds", STRINGS),
            optional("GroupNames", STRINGS),
            EC2_NEXT_TOKEN,
            EC2_MAX_RESULTS,
            DRY_RUN,
            EC2_FILTERS,
        ],
        ec2::describe_groups,
    )
    .paginated("SecurityGroups", "/GroupId", None),
    ec2(
        "DescribeSubnets",
        &[
            EC2_FILTERS,
            optional("SubnetIds", STRINGS),
            EC2_NEXT_TOKEN,
            EC2_MAX_RESULTS,
            DRY_RUN,
        ],
        ec2::subnets::describe,
    )
    .paginated("Subnets", "/SubnetId", None),
    ec2(
        "DescribeVpcEndpointServices",
        &[
            DRY_RUN,
            optional("ServiceNames", STRINGS),
            EC2_FILTERS,
            EC2_MAX_RESULTS,
            EC2_NEXT_TOKEN,
            optional("ServiceRegions", STRINGS).added_after_2023(),
        ],
        ec2::endpoint_services::describe,
    )
    .paginated("ServiceDetails", "/ServiceId", None),
    ec2(
        "DescribeVpcs",
        &[
            EC2_FILTERS,
            optional("VpcIds", STRINGS),
            EC2_NEXT_TOKEN,
            EC2_MAX_RESULTS,
            DRY_RUN,
        ],
        ec2::vpcs::describe,
    )
    .paginated("Vpcs", "/VpcId", None),
    MODIFY_INSTANCE_ATTRIBUTE,
    ec2(
        "ModifySubnetAttribute",
        &[
            subnet_attribute(
                "AssignIpv6AddressOnCreation",
                shapes::ec2::BOOLEAN_ATTRIBUTE,
            ),
            optional("MapPublicIpOnLaunch", shapes::ec2::BOOLEAN_ATTRIBUTE),
            SUBNET_ID,
            subnet_attribute("MapCustomerOwnedIpOnLaunch", shapes::ec2::BOOLEAN_ATTRIBUTE),
            subnet_attribute("CustomerOwnedIpv4Pool", STRING),
            subnet_attribute("EnableDns64", shapes::ec2::BOOLEAN_ATTRIBUTE),
            subnet_attribute(
                "PrivateDnsHostnameTypeOnLaunch",
                Shape::Enum(&["ip-name", "resource-name"]),
            ),
            subnet_attribute(
                "EnableResourceNameDnsARecordOnLaunch",
                shapes::ec2::BOOLEAN_ATTRIBUTE,
            ),
            subnet_attribute(
                "EnableResourceNameDnsAAAARecordOnLaunch",
                shapes::ec2::BOOLEAN_ATTRIBUTE,
            ),
            subnet_attribute("EnableLniAtDeviceIndex", INTEGER),
            subnet_attribute("DisableLniAtDeviceIndex", shapes::ec2::BOOLEAN_ATTRIBUTE),
        ],
        ec2::subnets::modify,
    ),
    ec2(
        "ModifyVpcAttribute",
        &[
            optional("EnableDnsHostnames", shapes::ec2::BOOLEAN_ATTRIBUTE),
            optional("EnableDnsSupport", shapes::ec2::BOOLEAN_ATTRIBUTE),
            VPC_ID,
            optional(
                "EnableNetworkAddressUsageMetrics",
                shapes::ec2::BOOLEAN_ATTRIBUTE,
            )
            .needs("network address usage metrics"),
        ],
        ec2::vpcs::modify,
    ),
    ec2(
        "RevokeSecurityGroupIngress",
        &ingress_members(optional("SecurityGroupRuleIds", STRINGS)),
        ec2::revoke,
    ),
    kms("CancelKeyDeletion", &[KEY_ID], kms::keys::cancel_deletion),
    kms("ConnectCustomKeyStore", &[STORE_ID], kms::stores::connect),
    kms(
        "CreateCustomKeyStore",
        &[
            required("CustomKeyStoreName", shapes::kms::STORE_NAME),
            STORE_CLUSTER,
            optional("TrustAnchorCertificate", string(1, 5_000)),
            STORE_PASSWORD,
            optional("CustomKeyStoreType", shapes::kms::STORE_TYPE),
            XKS_ENDPOINT,
            XKS_PATH,
            XKS_SERVICE_NAME,
            XKS_SERVICE_OWNER,
            XKS_CREDENTIAL,
            XKS_CONNECTIVITY,
        ],
        kms::stores::create,
    ),
    kms(
        "CreateKey",
        &[
            optional("Policy", shapes::kms::POLICY).needs("key policies"),
            optional("Description", string(0, 8_192)),
            optional("KeyUsage", shapes::kms::KEY_USAGE),
            optional(
                "CustomerMasterKeySpec",
                shapes::kms::CUSTOMER_MASTER_KEY_SPEC,
            ),
            optional("KeySpec", shapes::kms::KEY_SPEC),
            optional("Origin", shapes::kms::ORIGIN),
            optional("CustomKeyStoreId", shapes::kms::STORE_ID),
            optional("BypassPolicyLockoutSafetyCheck", Shape::Boolean),
            optional("Tags", shapes::kms::TAGS),
            optional("MultiRegion", Shape::Boolean),
            external("XksKeyId", shapes::kms::XKS_KEY_ID),
        ],
        kms::keys::create,
    ),
    kms("DeleteCustomKeyStore", &[STORE_ID], kms::stores::delete),
    kms(
        "DescribeCustomKeyStores",
        &[
            optional("CustomKeyStoreId", shapes::kms::STORE_ID),
            optional("CustomKeyStoreName", shapes::kms::STORE_NAME),
            LIMIT,
            MARKER,
        ],
        kms::stores::describe,
    )
    .paginated("CustomKeyStores", "/CustomKeyStoreId", None),
    kms(
        "DescribeKey",
        &[
            KEY_ID,
            optional("GrantTokens", shapes::kms::GRANT_TOKENS).needs("grants"),
        ],
        kms::keys::describe,
    ),
    kms("DisableKey", &[KEY_ID], kms::keys::disable),
    kms(
        "DisconnectCustomKeyStore",
        &[STORE_ID],
        kms::stores::disconnect,
    ),
    kms("EnableKey", &[KEY_ID], kms::keys::enable),
    kms(
        "GetKeyPolicy",
        &[KEY_ID, optional("PolicyName", string(1, 128))],
        kms::keys::get_policy,
    ),
    kms(
        "ListKeys",
        &[LIMIT, MARKER, RESOURCE_OWNERS],
        kms::keys::list,
    )
    .paginated("Keys", "/KeyId", Some(100)),
    kms(
        "ListResourceTags",
        &[KEY_ID, LIMIT, MARKER],
        kms::keys::list_tags,
    )
    .paginated("Tags", "/TagKey", Some(50)),
    kms(
        "ScheduleKeyDeletion",
        &[KEY_ID, optional("PendingWindowInDays", integer(1, 365))],
        kms::keys::schedule_deletion,
    ),
    kms(
        "UpdateCustomKeyStore",
        &[
            STORE_ID,
            optional("NewCustomKeyStoreName", shapes::kms::STORE_NAME),
            STORE_PASSWORD,
            STORE_CLUSTER,
            XKS_ENDPOINT,
            XKS_PATH,
            XKS_SERVICE_NAME,
            XKS_SERVICE_OWNER,
            XKS_CREDENTIAL,
            XKS_CONNECTIVITY,
        ],
        kms::stores::update,
    ),
    logs(
        "DescribeLogGroups",
        logs::members::DESCRIBE_GROUPS,
        logs::describe_groups,
    )
    .paginated("logGroups", "/logGroupName", Some(50)),
    logs(
        "DescribeLogStreams",
        logs::members::DESCRIBE_STREAMS,
        logs::describe_streams,
    )
    .paginated("logStreams", "/logStreamName", Some(50)),
    FILTER_LOG_EVENTS,
    Operation {
        service: Service::Sts,
        ..hsm("GetCallerIdentity", &[], ec2::caller_identity)
    },
];

pub(crate) const FILTER_LOG_EVENTS: Operation = logs(
    "FilterLogEvents",
    logs::members::FILTER_EVENTS,
    logs::filter_events,
)
.paginated("events", "/eventId", Some(10_000));

// These three have names so that the web app can build a cluster without downloading the others.
/// The `CreateCluster` operation.
pub const CREATE_CLUSTER: Operation = hsm(
    "CreateCluster",
    &[
        RETENTION_POLICY,
        required("HsmType", cloudhsm::HSM_TYPE),
        optional("SourceBackupId", cloudhsm::BACKUP_ID_OR_ARN),
        required("SubnetIds", cloudhsm::SUBNET_IDS),
        optional("NetworkType", Shape::Enum(&["IPV4", "DUALSTACK"])).added_after_2023(),
        TAG_LIST,
        optional("Mode", Shape::Enum(&["FIPS", "NON_FIPS"])).added_after_2023(),
    ],
    clusters::create,
);

/// The `CreateHsm` operation.
pub const CREATE_HSM: Operation = hsm(
    "CreateHsm",
    &[
        CLUSTER_ID,
        required("AvailabilityZone", cloudhsm::ZONE),
        optional("IpAddress", cloudhsm::IP_ADDRESS),
    ],
    hsms::create,
);

/// The `ModifyInstanceAttribute` operation.
pub const MODIFY_INSTANCE_ATTRIBUTE: Operation = ec2(
    "ModifyInstanceAttribute",
    &[
        instance_attribute("SourceDestCheck", shapes::ec2::BOOLEAN_ATTRIBUTE),
        instance_attribute("EnclaveOptions", shapes::ec2::ENCLAVE_OPTIONS).added_after_2023(),
        instance_attribute("DisableApiStop", shapes::ec2::BOOLEAN_ATTRIBUTE),
        DRY_RUN,
        required("InstanceId", STRING),
        instance_attribute("Attribute", shapes::ec2::ATTRIBUTE_NAME),
        instance_attribute("Value", STRING),
        instance_attribute("BlockDeviceMappings", shapes::ec2::BLOCK_DEVICE_MAPPINGS),
        instance_attribute("DisableApiTermination", shapes::ec2::BOOLEAN_ATTRIBUTE),
        instance_attribute("InstanceType", shapes::ec2::STRING_ATTRIBUTE),
        instance_attribute("Kernel", shapes::ec2::STRING_ATTRIBUTE),
        instance_attribute("Ramdisk", shapes::ec2::STRING_ATTRIBUTE),
        instance_attribute("UserData", shapes::ec2::BLOB_ATTRIBUTE),
        instance_attribute(
            "InstanceInitiatedShutdownBehavior",
            shapes::ec2::STRING_ATTRIBUTE,
        ),
        optional("Groups", STRINGS),
        instance_attribute("EbsOptimized", shapes::ec2::BOOLEAN_ATTRIBUTE),
        instance_attribute("SriovNetSupport", shapes::ec2::STRING_ATTRIBUTE),
        instance_attribute("EnaSupport", shapes::ec2::BOOLEAN_ATTRIBUTE),
    ],
    ec2::modify_instance,
);

/// The options of `aws logs tail`. It isn't in [`OPERATIONS`], because only the AWS CLI has it.
pub static LOGS_TAIL: Operation = logs("Tail", logs::members::TAIL, logs::filter_events);
