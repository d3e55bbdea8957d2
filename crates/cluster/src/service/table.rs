//! The operations, with their members as the AWS CLI names them (`docs/reference/road-from-an-empty-account.md` 3.2).

use dojo_base::clock::Era;

use self::Shape::{List, Map, Structure, Structures, Switch, Text};
use super::{
    Call, backups,
    call::{Answer, capitalized},
    clusters, ec2, hsms, initialize, kms, tags,
};

/// An operation.
pub struct Operation {
    /// The command of its service, such as `cloudhsmv2`.
    pub service: &'static str,
    /// Its subcommand, such as `create-cluster`.
    pub name: &'static str,
    /// Its members, in the order of the model.
    pub members: &'static [Member],
    /// The member of the reply that comes in pages.
    pub paged: Option<&'static str>,
    /// The first era that has it.
    pub since: Era,
    /// Carries it out.
    pub run: fn(&mut Call) -> Answer,
}

/// A member of a request.
#[derive(Clone, Copy)]
pub struct Member {
    /// Its option, without the hyphens in front.
    pub name: &'static str,
    /// Its value.
    pub shape: Shape,
    /// The request needs it.
    pub is_required: bool,
    /// The first era that has it.
    pub since: Era,
}

/// The value of a member.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Shape {
    /// A text.
    Text,
    /// A number.
    Number,
    /// True, or false after `--no-`.
    Switch,
    /// Texts.
    List,
    /// An object with texts of any names.
    Map,
    /// An object with members of these names.
    Structure(&'static [&'static str]),
    /// Such objects.
    Structures(&'static [&'static str]),
}

impl Operation {
    /// Returns its name in the API, such as `CreateCluster`.
    pub fn title(&self) -> String {
        title(self.name)
    }
}

/// Returns the name in the API for that of a subcommand or an option.
pub fn title(name: &str) -> String {
    name.split('-').map(capitalized).collect()
}

/// Returns true for a word that has the form of a Region.
pub fn is_region(word: &str) -> bool {
    let parts: Vec<&str> = word.split('-').collect();
    let is_name = |part: &&str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_lowercase());
    matches!(&parts[..], [names @ .., number] if names.len() > 1 && names.iter().all(is_name) && number.parse::<u8>().is_ok())
}

/// Returns a member that may be left out.
pub const fn optional(name: &'static str, shape: Shape) -> Member {
    Member { name, shape, is_required: false, since: Era::Y2023 }
}

const fn required(name: &'static str, shape: Shape) -> Member {
    Member { is_required: true, ..optional(name, shape) }
}

const fn newer(name: &'static str, shape: Shape) -> Member {
    Member { since: Era::Y2026, ..optional(name, shape) }
}

const fn hsm(name: &'static str, members: &'static [Member], run: fn(&mut Call) -> Answer) -> Operation {
    Operation { service: "cloudhsmv2", name, members, paged: None, since: Era::Y2023, run }
}

const fn newer_hsm(name: &'static str, members: &'static [Member], run: fn(&mut Call) -> Answer) -> Operation {
    Operation { since: Era::Y2026, ..hsm(name, members, run) }
}

const fn ec2(name: &'static str, members: &'static [Member], run: fn(&mut Call) -> Answer) -> Operation {
    Operation { service: "ec2", ..hsm(name, members, run) }
}

const fn kms(name: &'static str, members: &'static [Member], run: fn(&mut Call) -> Answer) -> Operation {
    Operation { service: "kms", ..hsm(name, members, run) }
}

const fn paged(list: &'static str, operation: Operation) -> Operation {
    Operation { paged: Some(list), ..operation }
}

const CLUSTER: Member = required("cluster-id", Text);
const STORE: Member = required("custom-key-store-id", Text);
const STORE_PASSWORD: Member = optional("key-store-password", Text);
const BACKUP: Member = required("backup-id", Text);
const RESOURCE: Member = required("resource-id", Text);
const ARN: Member = optional("resource-arn", Text);
const TAGS: Member = optional("tag-list", Structures(&["Key", "Value"]));
const RETENTION: Member = optional("backup-retention-policy", Structure(&["Type", "Value"]));
const FILTERS: Member = optional("filters", Structures(&["Name", "Values"]));
const RULE: &[Member] = &[
    required("group-id", Text),
    optional("ip-permissions", Structures(&["IpProtocol", "FromPort", "ToPort", "UserIdGroupPairs", "IpRanges"])),
    optional("protocol", Text),
    optional("port", Text),
    optional("cidr", Text),
    optional("source-group", Text),
];

/// Every operation, by service and name.
pub static OPERATIONS: &[Operation] = &[
    hsm("copy-backup-to-region", &[required("destination-region", Text), BACKUP, TAGS], backups::copy),
    hsm(
        "create-cluster",
        &[
            RETENTION,
            required("hsm-type", Text),
            optional("source-backup-id", Text),
            required("subnet-ids", List),
            newer("network-type", Text),
            TAGS,
            newer("mode", Text),
        ],
        clusters::create,
    ),
    hsm("create-hsm", &[CLUSTER, required("availability-zone", Text), optional("ip-address", Text)], hsms::create),
    hsm("delete-backup", &[BACKUP], backups::delete),
    hsm("delete-cluster", &[CLUSTER], clusters::delete),
    hsm(
        "delete-hsm",
        &[CLUSTER, optional("hsm-id", Text), optional("eni-id", Text), optional("eni-ip", Text)],
        hsms::delete,
    ),
    newer_hsm("delete-resource-policy", &[ARN], backups::delete_policy),
    paged(
        "Backups",
        hsm(
            "describe-backups",
            &[optional("filters", Map), newer("shared", Switch), optional("sort-ascending", Switch)],
            backups::describe,
        ),
    ),
    paged("Clusters", hsm("describe-clusters", &[optional("filters", Map)], clusters::describe)),
    newer_hsm("get-resource-policy", &[ARN], backups::get_policy),
    hsm(
        "initialize-cluster",
        &[CLUSTER, required("signed-cert", Text), required("trust-anchor", Text)],
        initialize::initialize,
    ),
    paged("TagList", hsm("list-tags", &[RESOURCE], tags::list)),
    hsm("modify-backup-attributes", &[BACKUP, required("never-expires", Switch)], backups::modify),
    hsm("modify-cluster", &[newer("hsm-type", Text), RETENTION, CLUSTER], clusters::modify),
    newer_hsm("put-resource-policy", &[ARN, optional("policy", Text)], backups::put_policy),
    hsm("restore-backup", &[BACKUP], backups::restore),
    hsm("tag-resource", &[RESOURCE, Member { is_required: true, ..TAGS }], tags::tag),
    hsm("untag-resource", &[RESOURCE, required("tag-key-list", List)], tags::untag),
    ec2("authorize-security-group-ingress", RULE, ec2::authorize),
    ec2("describe-availability-zones", &[optional("zone-names", List), FILTERS], ec2::describe_zones),
    paged(
        "Reservations",
        ec2("describe-instances", &[optional("instance-ids", List), FILTERS], ec2::describe_instances),
    ),
    paged(
        "SecurityGroups",
        ec2(
            "describe-security-groups",
            &[optional("group-ids", List), optional("group-names", List), FILTERS],
            ec2::describe_groups,
        ),
    ),
    paged("Subnets", ec2("describe-subnets", &[FILTERS, optional("subnet-ids", List)], ec2::describe_subnets)),
    paged("Vpcs", ec2("describe-vpcs", &[FILTERS, optional("vpc-ids", List)], ec2::describe_vpcs)),
    ec2("modify-instance-attribute", &[required("instance-id", Text), optional("groups", List)], ec2::modify_instance),
    ec2("revoke-security-group-ingress", RULE, ec2::revoke),
    kms("connect-custom-key-store", &[STORE], kms::connect),
    kms(
        "create-custom-key-store",
        &[
            required("custom-key-store-name", Text),
            optional("cloud-hsm-cluster-id", Text),
            optional("trust-anchor-certificate", Text),
            STORE_PASSWORD,
        ],
        kms::create,
    ),
    // Keys outside of a key store are not simulated, so it needs one here.
    kms("create-key", &[optional("description", Text), optional("origin", Text), STORE], kms::create_key),
    kms("delete-custom-key-store", &[STORE], kms::delete),
    kms(
        "describe-custom-key-stores",
        &[Member { is_required: false, ..STORE }, optional("custom-key-store-name", Text)],
        kms::describe,
    ),
    kms("disconnect-custom-key-store", &[STORE], kms::disconnect),
    kms("update-custom-key-store", &[STORE, optional("new-custom-key-store-name", Text), STORE_PASSWORD], kms::update),
    Operation { service: "sts", ..hsm("get-caller-identity", &[], ec2::caller_identity) },
];
