//! `DescribeRouteTables`. Routes can't be changed, so a simulated VPC's follow from its subnets.

use serde_json::{Value, json};

use super::{Listing, filters, vpcs};
use crate::service::{
    Call,
    account::derived_id,
    call::{ApiResult, not_simulated},
    network::{ACCOUNT, SUBNETS, Subnet, Vpc},
};

const LISTING: Listing = Listing {
    selectors: &[("RouteTableIds", "RouteTableId")],
    not_found_code: "InvalidRouteTableID.NotFound",
    noun: "routeTable ID",
    filters: filters::ROUTE_TABLES,
};

pub(crate) fn describe(call: &mut Call) -> ApiResult {
    let network = &call.account.network;
    let mut tables = Vec::new();
    let mut unknown = Vec::new();
    for vpc in vpcs::in_region(call) {
        let id = &vpc.placement.vpc;
        let copied = (network.route_tables.iter()).filter(|table| table["VpcId"] == **id);
        if copied.clone().next().is_some() {
            tables.extend(copied.cloned());
        } else if vpc.placement.is_placeholder(call.salt)
            || network.subnets_in_vpc(id).any(|subnet| subnet.is_imported)
        {
            unknown.push(id);
        } else {
            tables.extend(simulated_tables(call, vpc));
        }
    }

    let mut filters = call.get("Filters").as_array().into_iter().flatten();
    let wanted = filters.find(|filter| filter["Name"] == "vpc-id");
    let is_wanted = |id: &&String| {
        let values = wanted.and_then(|filter| filter["Values"].as_array());
        values.is_none_or(|values| values.iter().any(|value| value == *id))
    };
    if unknown.iter().any(is_wanted) {
        return Err(not_simulated(
            "route tables for subnets that came without them",
        ));
    }
    Ok(json!({ "RouteTables": LISTING.select(call, tables)? }))
}

/// Returns the main table, and one with an internet gateway if any subnet is public.
fn simulated_tables(call: &Call, vpc: &Vpc) -> Vec<Value> {
    let vpc_id = &vpc.placement.vpc;
    let is_standard = |subnet: &Subnet| {
        SUBNETS.iter().any(|standard| {
            let in_region = format!("{} {}", call.region, standard.id);
            subnet.id == standard.id || subnet.id == derived_id("subnet", &in_region, call.salt)
        })
    };
    let table = |is_public: bool| {
        let id = derived_id("rtb", &format!("{vpc_id} {is_public}"), call.salt);
        let association = |subnet: Option<&String>| {
            let mut association = json!({
                "Main": subnet.is_none(),
                "RouteTableAssociationId": derived_id("rtbassoc", subnet.unwrap_or(&id), call.salt),
                "RouteTableId": id,
            });
            if let Some(subnet) = subnet {
                association["SubnetId"] = subnet.as_str().into();
            }
            association["AssociationState"] = json!({ "State": "associated" });
            association
        };
        // As on AWS, a new subnet uses the main table without being associated with it.
        let subnets = (call.account.network.subnets_in_vpc(vpc_id))
            .filter(|it| it.is_public() == is_public && (is_public || is_standard(it)));
        let main = (!is_public).then_some(None);
        let associations: Vec<_> = (main.into_iter().chain(subnets.map(|it| Some(&it.id))))
            .map(association)
            .collect();

        let route = |destination: String, gateway: String, origin: &str| {
            json!({
                "DestinationCidrBlock": destination,
                "GatewayId": gateway,
                "Origin": origin,
                "State": "active",
            })
        };
        let mut routes = vec![route(
            vpc.cidr.to_string(),
            "local".into(),
            "CreateRouteTable",
        )];
        if is_public {
            let gateway = derived_id("igw", vpc_id, call.salt);
            routes.push(route("0.0.0.0/0".into(), gateway, "CreateRoute"));
        }
        (!associations.is_empty()).then(|| {
            json!({
                "Associations": associations,
                "PropagatingVgws": [],
                "RouteTableId": id,
                "Routes": routes,
                "Tags": [],
                "VpcId": vpc_id,
                "OwnerId": ACCOUNT,
            })
        })
    };
    [false, true].into_iter().filter_map(table).collect()
}
