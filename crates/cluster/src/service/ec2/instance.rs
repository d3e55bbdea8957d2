//! Describes the lab's EC2 client instance for the `DescribeInstances` response.

use serde_json::{Value, json};

use super::{interfaces, merged, private_dns_name_options, tags};
use crate::service::{
    Call,
    account::derived_id,
    describe::{timestamp, without_nulls},
    network::{ACCOUNT, INSTANCE, REGION, SUBNETS, VPC},
};

pub(super) fn describe(call: &Call) -> Value {
    let account = &*call.account;
    let subnet = &SUBNETS[3];
    let address = &account.instance_address;
    let dns_name = interfaces::private_dns_name(address, REGION);
    let groups = interfaces::describe_groups(account, &account.instance_groups);
    let profile = json!({
        "Arn": format!("arn:aws:iam::{ACCOUNT}:instance-profile/cloudhsm-client"),
        "Id": "AIPAEXAMPLEPROFILE123",
    });
    let launch_time = timestamp(account.era.start_time());
    let interface_id = derived_id("eni", INSTANCE, call.salt);
    let interface = without_nulls(json!({
        "Attachment": {
            "AttachTime": launch_time,
            "AttachmentId": derived_id("eni-attach", INSTANCE, call.salt),
            "DeleteOnTermination": true,
            "DeviceIndex": 0,
            "Status": "attached",
            "NetworkCardIndex": 0,
        },
        "Description": "",
        "Groups": groups,
        "Ipv6Addresses": [],
        "MacAddress": interfaces::mac_address(call, &interface_id),
        "NetworkInterfaceId": interface_id,
        "OwnerId": ACCOUNT,
        "PrivateDnsName": dns_name,
        "PrivateIpAddress": address,
        "PrivateIpAddresses": [{
            "Primary": true,
            "PrivateDnsName": dns_name,
            "PrivateIpAddress": address,
        }],
        "SourceDestCheck": true,
        "Status": "in-use",
        "SubnetId": subnet.id,
        "VpcId": VPC,
        "InterfaceType": "interface",
        "Operator": call.after_2023(json!({ "Managed": false })),
    }));

    let instance = json!({
        "InstanceId": INSTANCE,
        "InstanceType": "t2.micro",
        "LaunchTime": launch_time,
        "Placement": without_nulls(json!({
            "AvailabilityZone": subnet.zone,
            "AvailabilityZoneId": call.after_2023(call.account.network.zone_id(subnet.zone)),
            "GroupName": "",
            "Tenancy": "default",
        })),
        "PrivateDnsName": dns_name,
        "PrivateIpAddress": address,
        "State": { "Code": 16, "Name": "running" },
        "SubnetId": subnet.id,
        "VpcId": VPC,
        "Architecture": "x86_64",
        "IamInstanceProfile": account.has_role.then_some(profile),
        "NetworkInterfaces": [interface],
        "SecurityGroups": groups,
        "SourceDestCheck": true,
        "Tags": tags::describe(call, INSTANCE),
    });
    without_nulls(merged(instance, launch_settings(call)))
}

/// Returns made-up values for the settings that don't affect the simulation.
fn launch_settings(call: &Call) -> Value {
    json!({
        "AmiLaunchIndex": 0,
        "ImageId": derived_id("ami", INSTANCE, call.salt),
        "KeyName": "cloudhsm-client",
        "Monitoring": { "State": "disabled" },
        "ProductCodes": [],
        "StateTransitionReason": "",
        "ClientToken": "",
        "EbsOptimized": false,
        "EnaSupport": true,
        "Hypervisor": "xen",
        "RootDeviceType": "ebs",
        "SriovNetSupport": "simple",
        "VirtualizationType": "hvm",
        "CpuOptions": { "CoreCount": 1, "ThreadsPerCore": 1 },
        "CapacityReservationSpecification": { "CapacityReservationPreference": "open" },
        "HibernationOptions": { "Configured": false },
        "MetadataOptions": {
            "State": "applied",
            "HttpTokens": "required",
            "HttpPutResponseHopLimit": 2,
            "HttpEndpoint": "enabled",
            "HttpProtocolIpv6": "disabled",
            "InstanceMetadataTags": "disabled",
        },
        "EnclaveOptions": { "Enabled": false },
        "BootMode": "legacy-bios",
        "CurrentInstanceBootMode": "legacy-bios",
        "UsageOperationUpdateTime": timestamp(call.account.era.start_time()),
        "PrivateDnsNameOptions": private_dns_name_options(),
        "MaintenanceOptions": { "AutoRecovery": "default" },
        "NetworkPerformanceOptions": call.after_2023(json!({ "BandwidthWeighting": "default" })),
        "Operator": call.after_2023(json!({ "Managed": false })),
    })
}
