//! The parts of the AWS CLI's responses that an import uses. Other fields, including a cluster's
//! `PreCoPassword`, are never kept.

use std::{collections::BTreeMap, net::IpAddr};

use dojo_base::clock::LabTime;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use x509_cert::der::DateTime;

/// One response's items.
pub(crate) struct Page<T> {
    pub items: Vec<T>,
    /// Whether the response says that there are more items.
    pub has_more: bool,
    pub scope: Option<Scope>,
}

/// What a command asked for, if it listed everything in a VPC or a Region.
#[derive(Clone, Default)]
pub(crate) struct Scope {
    pub vpc: Option<String>,
    /// `None` if the command used the default Region.
    pub region: Option<String>,
}

impl Scope {
    /// Reads the last line of `typed`. Returns `None` unless it's an `aws` command that leaves nothing
    /// else out.
    pub(crate) fn of(typed: &str) -> Option<Self> {
        let line = typed.lines().rfind(|line| !line.trim().is_empty())?;
        let line = line.replace(['"', '\''], "");
        let mut words = line.split_whitespace().skip_while(|word| *word != "aws");
        words.nth(2)?;
        let mut scope = Self::default();
        while let Some(option) = words.next() {
            match option {
                "--no-cli-pager" => {}
                "--output" | "--profile" => _ = words.next(),
                "--region" => scope.region = Some(words.next()?.to_owned()),
                "--filters" => {
                    let vpc = words.next()?.strip_prefix("Name=vpc-id,Values=")?;
                    scope.vpc = Some(vpc.to_owned());
                }
                _ => return None,
            }
        }
        Some(scope)
    }
}

#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Cluster {
    pub cluster_id: String,
    pub state: String,
    pub hsm_type: String,
    pub mode: Option<String>,
    pub hsms: Vec<Hsm>,
    pub subnet_mapping: BTreeMap<String, String>,
    pub vpc_id: String,
    pub security_group: Option<String>,
    pub source_backup_id: Option<String>,
    #[serde(default)]
    pub backup_retention_policy: Value,
    #[serde(default)]
    pub create_timestamp: Value,
    #[serde(default)]
    pub certificates: Certificates,
    #[serde(default)]
    pub tag_list: Vec<Tag>,
}

impl Cluster {
    pub(crate) fn retention_days(&self) -> Option<u16> {
        let value = &self.backup_retention_policy["Value"];
        match value.as_str() {
            Some(text) => text.parse().ok(),
            None => value.as_u64()?.try_into().ok(),
        }
    }

    pub(crate) fn is_hsm1(&self) -> bool {
        self.hsm_type == "hsm1.medium"
    }

    pub(crate) fn active_hsms(&self) -> impl Iterator<Item = &Hsm> {
        self.hsms.iter().filter(|hsm| hsm.is_active())
    }

    pub(crate) fn has_hsm_at(&self, address: &str) -> bool {
        self.hsm_at(address).is_some()
    }

    pub(crate) fn hsm_at(&self, address: &str) -> Option<&Hsm> {
        let address = address.parse::<IpAddr>().ok()?;
        (self.hsms.iter()).find(|hsm| hsm.addresses().any(|it| it == address))
    }
}

#[derive(Default, Deserialize, PartialEq)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Certificates {
    pub cluster_certificate: Option<String>,
}

#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Hsm {
    pub hsm_id: String,
    pub availability_zone: String,
    pub state: String,
    pub eni_ip: Option<String>,
    #[serde(rename = "EniIpV6")]
    pub eni_ipv6: Option<String>,
    pub eni_id: Option<String>,
}

impl Hsm {
    pub(crate) fn is_active(&self) -> bool {
        self.state == "ACTIVE"
    }

    pub(crate) fn addresses(&self) -> impl Iterator<Item = IpAddr> {
        (self.eni_ip.iter().chain(&self.eni_ipv6)).filter_map(|it| it.parse().ok())
    }
}

#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Tag {
    pub key: String,
    #[serde(default)]
    pub value: String,
}

#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Backup {
    pub backup_id: String,
    pub backup_state: String,
    pub backup_arn: Option<String>,
    pub cluster_id: Option<String>,
    pub source_cluster: Option<String>,
    pub source_region: Option<String>,
    pub source_backup: Option<String>,
    #[serde(default)]
    pub create_timestamp: Value,
    #[serde(default)]
    pub copy_timestamp: Value,
    #[serde(default)]
    pub never_expires: bool,
}

#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Subnet {
    pub subnet_id: String,
    pub vpc_id: String,
    pub availability_zone: String,
    pub cidr_block: Option<String>,
    pub map_public_ip_on_launch: bool,
    #[serde(default)]
    pub default_for_az: bool,
    #[serde(default)]
    pub tags: Vec<Tag>,
}

#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Vpc {
    pub vpc_id: String,
    pub cidr_block: String,
    #[serde(default)]
    pub cidr_block_association_set: Vec<Block>,
    #[serde(default)]
    pub ipv6_cidr_block_association_set: Vec<Block>,
}

#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Block {
    #[serde(alias = "Ipv6CidrBlock")]
    pub cidr_block: String,
    #[serde(default, alias = "Ipv6CidrBlockState")]
    pub cidr_block_state: Value,
}

/// Returns `true` unless `state`, such as `{"State": "disassociated"}`, says that an association has
/// ended or failed.
pub(crate) fn is_associated(state: &Value) -> bool {
    (state["State"].as_str()).is_none_or(|state| state.starts_with("associat"))
}

#[derive(Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct RouteTable {
    pub route_table_id: String,
    pub vpc_id: String,
    pub associations: Vec<Value>,
    pub routes: Vec<Value>,
}

impl RouteTable {
    pub(crate) fn has_association(&self, test: impl Fn(&Value) -> bool) -> bool {
        (self.associations.iter()).any(|it| is_associated(&it["AssociationState"]) && test(it))
    }

    /// Describes each route that isn't local or to an internet gateway, as `DESTINATION to TARGET`.
    pub(crate) fn other_routes(&self) -> Vec<String> {
        let describe = |route: &Value| {
            let members = || route.as_object().into_iter().flatten();
            let (_, destination) = members().find(|(name, _)| name.starts_with("Destination"))?;
            let is_target = |name: &str| {
                !name.starts_with("Destination")
                    && name != "InstanceOwnerId"
                    && (name.ends_with("Id") || name.ends_with("Arn"))
            };
            let target = members().find(|(name, _)| is_target(name))?.1.as_str()?;
            (target != "local" && !target.starts_with("igw-")).then_some(crate::plain(&format!(
                "{} to {target}",
                destination.as_str()?
            )))
        };
        self.routes.iter().filter_map(describe).collect()
    }

    pub(crate) fn has_internet_gateway(&self) -> bool {
        self.routes.iter().any(|route| {
            (route["GatewayId"].as_str()).is_some_and(|id| id.starts_with("igw-"))
                && route["State"] != "blackhole"
        })
    }
}

#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct SecurityGroup {
    pub group_id: String,
    pub group_name: String,
    pub owner_id: Option<String>,
    pub vpc_id: Option<String>,
    pub ip_permissions: Vec<Permission>,
}

#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Permission {
    pub ip_protocol: String,
    pub from_port: Option<i32>,
    pub to_port: Option<i32>,
    pub ip_ranges: Vec<Range>,
    pub user_id_group_pairs: Vec<GroupReference>,
    #[serde(default)]
    pub ipv6_ranges: Vec<Range>,
    #[serde(default)]
    pub prefix_list_ids: Vec<Value>,
}

#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Range {
    #[serde(alias = "CidrIpv6")]
    pub cidr_ip: String,
}

#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct GroupReference {
    #[serde(default)]
    pub group_id: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Reservation {
    pub instances: Vec<Instance>,
}

#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Instance {
    pub instance_id: String,
    pub private_ip_address: Option<String>,
    pub public_ip_address: Option<String>,
    pub vpc_id: Option<String>,
    pub subnet_id: Option<String>,
    #[serde(default)]
    pub state: Value,
    #[serde(default)]
    pub security_groups: Vec<GroupReference>,
    #[serde(default)]
    pub network_interfaces: Vec<Interface>,
}

impl Instance {
    /// Iterates over the security groups of all of its network interfaces, with repeats.
    pub(crate) fn group_ids(&self) -> impl Iterator<Item = &str> {
        let others = self.network_interfaces.iter().flat_map(|it| &it.groups);
        (self.security_groups.iter().chain(others)).map(|group| group.group_id.as_str())
    }

    /// Iterates over its private IPv4 addresses and its IPv6 addresses, with repeats.
    pub(crate) fn addresses(&self) -> impl Iterator<Item = IpAddr> {
        let listed = (self.network_interfaces.iter())
            .flat_map(|it| it.private_ip_addresses.iter().chain(&it.ipv6_addresses))
            .filter_map(|it| {
                it["PrivateIpAddress"]
                    .as_str()
                    .or(it["Ipv6Address"].as_str())
            });
        (self.private_ip_address.as_deref().into_iter().chain(listed))
            .filter_map(|it| it.parse().ok())
    }
}

#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Interface {
    #[serde(default)]
    groups: Vec<GroupReference>,
    #[serde(default)]
    private_ip_addresses: Vec<Value>,
    #[serde(default)]
    ipv6_addresses: Vec<Value>,
}

#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct KeyStore {
    pub custom_key_store_id: String,
    pub custom_key_store_name: String,
    pub cloud_hsm_cluster_id: Option<String>,
    pub connection_state: Option<String>,
    pub connection_error_code: Option<String>,
    #[serde(default)]
    pub creation_date: Value,
}

impl KeyStore {
    /// Returns the ID if it's safe to put in a command, or else a made-up one.
    pub(crate) fn id(&self) -> &str {
        let id = Some(&*self.custom_key_store_id).filter(|id| is_id(id, "cks"));
        id.unwrap_or("cks-00000000000000000")
    }

    pub(crate) fn has_failed(&self) -> bool {
        self.connection_state.as_deref() == Some("FAILED")
    }
}

/// Returns `true` if `id` is a `kind` of resource ID that's safe to put in a command.
pub(crate) fn is_id(id: &str, kind: &str) -> bool {
    let suffix = id.strip_prefix(kind).and_then(|it| it.strip_prefix('-'));
    suffix.is_some_and(|it| {
        (1..=40).contains(&it.len()) && it.bytes().all(|byte| byte.is_ascii_alphanumeric())
    })
}

pub(crate) fn is_account_id(id: &str) -> bool {
    id.len() == 12 && id.bytes().all(|byte| byte.is_ascii_digit())
}

/// Reads Unix seconds from AWS CLI version 1, or an ISO 8601 time from version 2.
pub(crate) fn time(value: &Value) -> Option<LabTime> {
    if let Some(seconds) = value.as_f64() {
        return Some(LabTime::from_unix_seconds(u64::from(seconds as u32)));
    }
    let (local, rest) = value
        .as_str()?
        .split_at_checked("2026-01-31T00:00:00".len())?;
    let local: DateTime = format!("{local}Z").parse().ok()?;
    let seconds = local.unix_duration().as_secs();
    let offset = |sign| {
        let (hours, minutes) = rest.split_once(sign)?.1.split_once(':')?;
        let [hours, minutes] = [hours, minutes].map(|it| it.parse::<u8>().map(u64::from).ok());
        Some((hours? * 60 + minutes?) * 60)
    };
    let utc = (seconds + offset('-').unwrap_or(0)).saturating_sub(offset('+').unwrap_or(0));
    Some(LabTime::from_unix_seconds(utc.min(u32::MAX.into())))
}
