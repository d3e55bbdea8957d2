//! `DescribeVpcEndpointServices`, which scripts use to find the zones that offer CloudHSM.

use serde_json::json;

use crate::service::{
    Call,
    account::derived_id,
    call::{ApiResult, not_simulated, strings},
    describe::without_nulls,
};

pub(crate) fn describe(call: &mut Call) -> ApiResult {
    let name = format!("com.amazonaws.{}.cloudhsmv2", call.region);
    if !asks_only_for(call, &name) {
        return Err(not_simulated(format!(
            "searching for VPC endpoint services. Use only --service-names {name}"
        )));
    }
    let network = &call.account.network;
    let zones = network.zones(call.region);
    let zone_ids: Vec<_> = zones.iter().map(|zone| network.zone_id(zone)).collect();
    let dns_name = format!("cloudhsmv2.{}.amazonaws.com", call.region);
    Ok(json!({
        "ServiceNames": [name],
        "ServiceDetails": [without_nulls(json!({
            "ServiceName": name,
            "ServiceId": derived_id("vpce-svc", &name, call.salt),
            "ServiceType": [{ "ServiceType": "Interface" }],
            "AvailabilityZones": zones,
            "AvailabilityZoneIds": call.after_2023(zone_ids),
            "ServiceRegion": call.after_2023(call.region),
            "BaseEndpointDnsNames": [format!("cloudhsmv2.{}.vpce.amazonaws.com", call.region)],
            "PrivateDnsName": dns_name,
            "PrivateDnsNames": [{ "PrivateDnsName": dns_name }],
            "PrivateDnsNameVerificationState": "verified",
            "SupportedIpAddressTypes": ["ipv4"],
            "VpcEndpointPolicySupported": true,
            "Owner": "amazon",
            "AcceptanceRequired": false,
            "ManagesVpcEndpoints": false,
            "Tags": [],
        }))],
    }))
}

/// AWS would answer any broader request with services that the simulator doesn't know.
fn asks_only_for(call: &Call, service: &str) -> bool {
    let mut names = strings(call.get("ServiceNames"));
    for filter in call.get("Filters").as_array().into_iter().flatten() {
        if filter["Name"] != "service-name" {
            return false;
        }
        names.extend(strings(&filter["Values"]));
    }
    !names.is_empty()
        && names.iter().all(|name| *name == service)
        && call.get("ServiceRegions").is_null()
}
