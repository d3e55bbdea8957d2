//! The network interfaces of the client instance and the HSMs.

use serde_json::{Value, json};

use super::{Listing, filters, tags};
use crate::service::{
    Account, Call,
    call::ApiResult,
    describe::without_nulls,
    network::{ACCOUNT, INSTANCE, REGION, SUBNETS, VPC},
};

pub(super) struct Interface<'a> {
    /// The ID of the instance or HSM that the interface is attached to.
    owner: &'a str,
    pub address: &'a str,
    zone: &'a str,
    pub subnet: Option<&'a str>,
    pub vpc: &'a str,
    groups: &'a [String],
}

impl Interface<'_> {
    pub(super) fn id(&self, call: &Call) -> String {
        call.account
            .interface_id(self.owner, self.address, call.salt)
    }

    fn describe(&self, call: &Call) -> Value {
        let id = self.id(call);
        let dns_name = private_dns_name(self.address, call.region);
        let description = match self.owner {
            INSTANCE => String::new(),
            hsm => format!("CloudHsm ENI {hsm}"),
        };
        without_nulls(json!({
            "AvailabilityZone": self.zone,
            "Description": description,
            "Groups": describe_groups(call.account, self.groups),
            "InterfaceType": "interface",
            "Ipv6Addresses": [],
            "MacAddress": mac_address(call, &id),
            "NetworkInterfaceId": id,
            "OwnerId": ACCOUNT,
            "PrivateDnsName": dns_name,
            "PrivateIpAddress": self.address,
            "PrivateIpAddresses": [{
                "Primary": true,
                "PrivateDnsName": dns_name,
                "PrivateIpAddress": self.address,
            }],
            "SourceDestCheck": true,
            "Status": "in-use",
            "SubnetId": self.subnet,
            "TagSet": tags::describe(call, &id).unwrap_or_else(|| json!([])),
            "VpcId": self.vpc,
            "Operator": call.after_2023(json!({ "Managed": false })),
            "AvailabilityZoneId": call.after_2023(call.account.network.zone_id(self.zone)),
        }))
    }
}

pub(super) fn in_region<'a>(call: &'a Call) -> impl Iterator<Item = Interface<'a>> {
    let account = &*call.account;
    let [.., public_subnet] = &SUBNETS;
    let client = (call.region == REGION).then(|| Interface {
        owner: INSTANCE,
        address: &account.instance_address,
        zone: public_subnet.zone,
        subnet: Some(public_subnet.id),
        vpc: VPC,
        groups: &account.instance_groups,
    });
    let hsms = call.clusters().flat_map(move |record| {
        record.hsm_locations().map(move |hsm| Interface {
            owner: hsm.id,
            address: hsm.address,
            zone: hsm.zone,
            subnet: account
                .network
                .subnet_in(record, hsm.zone)
                .map(|subnet| subnet.id.as_str()),
            vpc: &record.placement.vpc,
            groups: std::slice::from_ref(&record.security_group),
        })
    });
    client.into_iter().chain(hsms)
}

pub(super) fn private_dns_name(address: &str, region: &str) -> String {
    let host = address.replace('.', "-");
    match region {
        "us-east-1" => format!("ip-{host}.ec2.internal"),
        _ => format!("ip-{host}.{region}.compute.internal"),
    }
}

pub(super) fn mac_address(call: &Call, interface_id: &str) -> String {
    let [a, b, c, d, e, ..] = call.salt.random_bytes(&format!("MAC of {interface_id}"));
    format!("02:{a:02x}:{b:02x}:{c:02x}:{d:02x}:{e:02x}")
}

pub(super) fn describe_groups(account: &Account, ids: &[String]) -> Value {
    ids.iter()
        .filter_map(|id| account.groups.iter().find(|group| group.id == *id))
        .map(|group| json!({ "GroupId": group.id, "GroupName": group.name }))
        .collect()
}

pub(crate) fn describe(call: &mut Call) -> ApiResult {
    let listing = Listing {
        selectors: &[("NetworkInterfaceIds", "NetworkInterfaceId")],
        not_found_code: "InvalidNetworkInterfaceID.NotFound",
        noun: "networkInterface ID",
        filters: filters::INTERFACES,
    };
    let interfaces = in_region(call)
        .map(|interface| interface.describe(call))
        .collect();
    Ok(json!({ "NetworkInterfaces": listing.select(call, interfaces)? }))
}
