//! The command reference for the AWS CLI, generated from the table of API operations.

use dojo_base::clock::Era;
use dojo_cluster::service::table::{LOGS_TAIL, Member, OPERATIONS, Operation, Shape, kebab_case};

use super::CommandRow;

/// Returns a row for each simulated operation that exists in `era`.
pub(super) fn rows(era: Era) -> impl Iterator<Item = CommandRow> {
    OPERATIONS
        .iter()
        .chain([&LOGS_TAIL])
        .filter(move |operation| operation.exists_in(era))
        .map(move |operation| row(operation, era))
}

fn row(operation: &Operation, era: Era) -> CommandRow {
    let name = format!("aws {} {}", operation.service.name(), operation.command());
    let mut members: Vec<_> = operation
        .members
        .iter()
        .filter(|member| member.exists_in(era) && member.missing_feature.is_none())
        .filter(|member| !is_paging(operation, member))
        .collect();
    members.sort_by_key(|member| !member.is_required);

    let mut syntax = name.clone();
    if let Some(operand) = operation.operand() {
        syntax += &format!(" <{operand}>");
    }
    let mut params = Vec::new();
    for member in members {
        let mut option = format!("--{}", kebab_case(member.name));
        if member.shape != Shape::Boolean {
            option += " <value>";
        }
        if member.is_required {
            syntax += &format!(" {option}");
        } else {
            syntax += &format!(" [{option}]");
        }
        if let Shape::Enum(values) = member.shape {
            params.push((option, values.join(", ")));
        }
    }
    CommandRow {
        name,
        syntax,
        description: description(operation.name),
        params,
    }
}

/// Returns `true` for the members that the AWS CLI fills in itself when it fetches every page.
fn is_paging(operation: &Operation, member: &Member) -> bool {
    operation
        .paging
        .as_ref()
        .is_some_and(|paging| [paging.input_token, paging.limit].contains(&member.name))
}

fn description(operation: &str) -> &'static str {
    match operation {
        "CopyBackupToRegion" => "Copy a backup to another Region",
        "CreateCluster" => "Create an empty cluster, or restore one from a backup",
        "CreateHsm" => "Add an HSM to a cluster",
        "DeleteBackup" => "Schedule a backup for deletion",
        "DeleteCluster" => "Delete a cluster that has no HSMs",
        "DeleteHsm" => "Remove an HSM from a cluster",
        "DeleteResourcePolicy" => "Stop sharing a backup with other accounts",
        "DescribeBackups" => "List backups",
        "DescribeClusters" => "List clusters with their state, HSMs, and certificates",
        "GetResourcePolicy" => "Show the policy that shares a backup",
        "InitializeCluster" => "Claim a cluster with its signed certificate and your trust anchor",
        "ListTags" => "List the tags on a cluster or backup",
        "ModifyBackupAttributes" => "Exempt a backup from the retention policy, or stop doing so",
        "ModifyCluster" => "Change how long a cluster's backups are kept",
        "PutResourcePolicy" => "Share a backup with other accounts",
        "RestoreBackup" => "Cancel a backup's scheduled deletion",
        "TagResource" => "Add tags to a cluster or backup",
        "UntagResource" => "Remove tags from a cluster or backup",
        "AuthorizeSecurityGroupIngress" => "Add an inbound rule to a security group",
        "CreateSubnet" => "Create a subnet in a VPC",
        "CreateTags" => "Add tags to VPCs, subnets, or other EC2 resources",
        "CreateVpc" => "Create a VPC",
        "DeleteSubnet" => "Delete a subnet that has no HSMs",
        "DeleteTags" => "Remove tags from EC2 resources",
        "DeleteVpc" => "Delete a VPC that has no subnets",
        "DescribeAvailabilityZones" => "List the Region's Availability Zones",
        "DescribeInstances" => "Show the client instance and its security groups",
        "DescribeNetworkInterfaces" => "List the network interfaces of the HSMs and the client",
        "DescribeSecurityGroups" => "List security groups and their rules",
        "DescribeRouteTables" => "List route tables",
        "DescribeSubnets" => "List subnets",
        "DescribeVpcEndpointServices" => "List the Availability Zones that offer CloudHSM",
        "DescribeVpcs" => "List VPCs",
        "ModifyInstanceAttribute" => "Replace the client instance's security groups",
        "ModifySubnetAttribute" => "Choose whether a subnet assigns public IP addresses",
        "ModifyVpcAttribute" => "Change a VPC's DNS settings",
        "RevokeSecurityGroupIngress" => "Remove an inbound rule from a security group",
        "CancelKeyDeletion" => "Cancel a KMS key's scheduled deletion",
        "ConnectCustomKeyStore" => "Have AWS KMS log in to a key store's cluster",
        "CreateCustomKeyStore" => "Create a key store that's backed by a cluster",
        "CreateKey" => "Create a KMS key",
        "DeleteCustomKeyStore" => "Delete a disconnected key store that has no KMS keys",
        "DescribeCustomKeyStores" => "List key stores and their connection state",
        "DescribeKey" => "Show a KMS key's details",
        "DisableKey" => "Disable a KMS key",
        "DisconnectCustomKeyStore" => "Have AWS KMS log out of a key store's cluster",
        "EnableKey" => "Enable a KMS key",
        "GetKeyPolicy" => "Show a KMS key's policy",
        "ListKeys" => "List KMS keys",
        "ListResourceTags" => "List the tags on a KMS key",
        "ScheduleKeyDeletion" => "Schedule a KMS key for deletion",
        "UpdateCustomKeyStore" => "Change a key store's name, password, or cluster",
        "DescribeLogGroups" => "List the clusters' audit log groups",
        "DescribeLogStreams" => "List a cluster's audit log streams, one for each HSM",
        "FilterLogEvents" => "Search a cluster's audit logs",
        "Tail" => "Print a cluster's recent audit records",
        "GetCallerIdentity" => "Show the account and identity that the AWS CLI is using",
        _ => "",
    }
}
