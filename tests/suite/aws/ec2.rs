//! Tests the EC2 API: filters, dry runs, security group rules, and response fields.

use dojo_base::clock::Era;
use dojo_cluster::service::table::{OPERATIONS, Service};
use dojo_machine::Flavour;
use dojo_world::Preset;
use serde_json::Value;

use crate::support::{self, aws_shell::Shell, native::NativeEnv};

const AUTHORIZE: &str = "aws ec2 authorize-security-group-ingress --group-id sg-1a7d3e58";
const REVOKE: &str = "aws ec2 revoke-security-group-ingress --group-id sg-1a7d3e58";

/// Lists the default security group's inbound rules, one per line, except the two initial rules.
fn added_rules(shell: &mut Shell) -> String {
    let columns = "[IpProtocol, FromPort, ToPort, IpRanges[0].CidrIp, IpRanges[0].Description]";
    shell.ok(&format!(
        "aws ec2 describe-security-groups --output text \
         --query 'SecurityGroups[0].IpPermissions[2:].{columns}'"
    ))
}

#[test]
fn filters_select_by_attribute_tag_and_wildcard() {
    let mut shell = Shell::empty_account();
    for (operation, filters, count) in [
        ("subnets", "'Name=tag:Name,Values=private-?'", 3),
        (
            "subnets",
            "'Name=tag:Name,Values=private-?' Name=availabilityZone,Values=us-west-2a,us-west-2b",
            2,
        ),
        ("subnets", "Name=tag-key,Values=Name", 4),
        ("subnets", "'Name=tag:Other,Values=*'", 0),
        (
            "vpcs",
            "Name=owner-id,Values=111122223333 Name=state,Values=available",
            1,
        ),
        (
            "instances",
            "Name=instance.group-name,Values=default Name=instance-state-code,Values=16",
            1,
        ),
        ("instances", "Name=instance-type,Values=m5.large", 0),
        (
            "security-groups",
            "Name=ip-permission.from-port,Values=3389",
            1,
        ),
        (
            "security-groups",
            "Name=ip-permission.from-port,Values=443",
            0,
        ),
        (
            "security-groups",
            "Name=egress.ip-permission.cidr,Values=0.0.0.0/0",
            1,
        ),
    ] {
        let printed = shell.ok(&format!(
            "aws ec2 describe-{operation} --filters {filters} --query 'length(*[])'"
        ));
        assert_eq!(printed, format!("{count}\n"), "{filters}");
    }

    let error = shell.aws_error("aws ec2 describe-vpcs --filters Name=color,Values=red");
    assert_eq!(
        error,
        "InvalidParameterValue: The filter 'color' is invalid"
    );
}

#[test]
fn dry_run_changes_nothing() {
    let mut shell = Shell::empty_account();
    let rule = format!("{AUTHORIZE} --protocol tcp --port 443 --cidr 10.0.0.0/8");
    let error = shell.aws_error(&format!("{rule} --dry-run"));
    assert!(error.starts_with("DryRunOperation"), "{error}");
    shell.ok(&format!("{rule} --no-dry-run"));
    assert_eq!(added_rules(&mut shell), "tcp\t443\t443\t10.0.0.0/8\tNone\n");
}

#[test]
fn rules_accept_every_syntax() {
    let mut shell = Shell::empty_account();
    shell.ok(&format!(
        "{AUTHORIZE} --protocol icmp --port -1 --cidr 10.0.0.0/8"
    ));
    shell.ok(&format!("{AUTHORIZE} --protocol 50 --cidr 10.1.2.3/16"));
    shell.ok(&format!(
        "{AUTHORIZE} --ip-protocol udp --from-port 53 --to-port 54 --cidr-ip 10.0.0.0/8"
    ));
    let described =
        "IpProtocol=tcp,FromPort=80,ToPort=80,IpRanges=[{CidrIp=10.0.0.0/8,Description=web}]";
    shell.ok(&format!("{AUTHORIZE} --ip-permissions '{described}'"));
    let expected = [
        "icmp\t-1\t-1\t10.0.0.0/8\tNone\n",
        "50\tNone\tNone\t10.1.0.0/16\tNone\n",
        "udp\t53\t54\t10.0.0.0/8\tNone\n",
        "tcp\t80\t80\t10.0.0.0/8\tweb\n",
    ];
    assert_eq!(added_rules(&mut shell), expected.concat());

    let reopened = support::load_lab(&shell.0.lab.save()).unwrap();
    assert_eq!(reopened.world().account(), shell.0.lab.world().account());

    let without_description = "--protocol tcp --port 80 --cidr 10.0.0.0/8";
    let error = shell.aws_error(&format!("{AUTHORIZE} {without_description}"));
    assert!(error.starts_with("InvalidPermission.Duplicate"), "{error}");
    shell.ok(&format!("{REVOKE} {without_description}"));
    assert_eq!(added_rules(&mut shell), expected[..3].concat());
}

#[test]
fn rule_can_be_revoked_by_id() {
    let mut shell = Shell::empty_account();
    let query = "--query SecurityGroupRules[0].SecurityGroupRuleId --output text";
    shell.ok(&format!(
        "id=$({AUTHORIZE} --protocol tcp --port 443 --cidr 10.0.0.0/8 {query})"
    ));
    let revoke = format!("{REVOKE} --security-group-rule-ids $id");
    shell.ok(&revoke);
    assert_eq!(added_rules(&mut shell), "");
    let error = shell.aws_error(&revoke);
    assert!(
        error.starts_with("InvalidSecurityGroupRuleId.NotFound"),
        "{error}"
    );
}

#[test]
fn incomplete_and_conflicting_rules_are_rejected() {
    let mut shell = Shell::empty_account();
    for (options, status) in [
        ("--protocol gre --cidr 10.0.0.0/8", 252),
        ("--protocol 256 --cidr 10.0.0.0/8", 252),
        ("--protocol tcp --port ssh --cidr 10.0.0.0/8", 252),
        ("--protocol tcp --ip-permissions IpProtocol=tcp", 252),
        ("--protocol tcp --cidr 10.0.0.0/8", 254),
        ("--protocol tcp --port 65536 --cidr 10.0.0.0/8", 254),
        ("--protocol tcp --port 22", 254),
        ("--protocol all --cidr 10.0.0.0/8 --cidr-ip 10.0.0.0/8", 254),
        (
            "--ip-permissions \
             'IpProtocol=-1,IpRanges=[{CidrIp=10.0.0.0/8}],Ipv6Ranges=[{CidrIpv6=::/0}]'",
            127,
        ),
        (
            "--protocol all --source-group sg-1a7d3e58 --group-owner 444455556666",
            127,
        ),
    ] {
        assert_eq!(
            shell.run_with_status(&format!("{AUTHORIZE} {options}")).1,
            status,
            "{options}"
        );
    }
    assert_eq!(added_rules(&mut shell), "");
}

#[test]
fn rejected_rule_or_group_list_is_explained() {
    let mut shell = Shell::empty_account();
    let modify = "aws ec2 modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d";
    for (line, message, cause) in [
        (
            format!("{AUTHORIZE} --protocol tcp --port 90-80 --cidr 10.0.0.0/8"),
            "'90-80'",
            "lower port first in a port range: 80-90",
        ),
        (
            format!("{AUTHORIZE} --protocol tcp --port 22"),
            "specify a source",
            "--cidr or --source-group",
        ),
        (
            format!("{REVOKE} --protocol tcp --cidr 10.0.0.0/8"),
            "specify a port",
            "Add --port",
        ),
        (
            format!("{AUTHORIZE} --port 22 --cidr 10.0.0.0/8"),
            "specify a protocol",
            "Add --protocol",
        ),
        (
            format!("{modify} --groups"),
            "specify a security group",
            "at least one security group",
        ),
    ] {
        let error = shell.aws_error(&line);
        assert!(error.contains(message), "{line}: {error}");
        let notice = shell.0.notices.pop().unwrap();
        assert!(notice.contains(cause), "{line}: {notice}");
    }
}

#[test]
fn each_region_has_its_own_network() {
    let native = NativeEnv::installed("--preset empty-account");
    let run = |line: &str| {
        native.bash(&format!(
            "HSM_DOJO_STRICT=1 hsm-dojo aws --state w.json {line} --region us-east-1"
        ))
    };
    let create = "cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids";
    let rule = "ec2 authorize-security-group-ingress --protocol all --cidr 10.0.0.0/8 --group-id";
    for (line, status) in [
        ("cloudhsmv2 describe-clusters", 0),
        ("cloudhsmv2 describe-backups", 0),
        ("kms list-keys", 0),
        ("ec2 describe-instances", 0),
        ("ec2 describe-availability-zones", 0),
        ("ec2 describe-vpcs", 0),
        ("ec2 describe-security-groups --group-names default", 0),
        (&format!("{create} subnet-11111111"), 254),
        ("ec2 describe-subnets --subnet-ids subnet-fd54af9b", 254),
        (&format!("{create} subnet-fd54af9b"), 254),
        (&format!("{rule} sg-1a7d3e58"), 254),
    ] {
        assert_eq!(run(line).status, Some(status), "{line}");
    }
    native.bash_ok("hsm-dojo check w.json all-simulated");
}

#[test]
fn responses_have_the_fields_that_scripts_use() {
    let mut shell = Shell::active();
    assert_eq!(
        shell.query_cluster("Hsms[].AvailabilityZone"),
        "us-west-2a\tus-west-2b"
    );
    let instance = "Reservations[0].Instances[0]";
    for (operation, query, expected) in [
        (
            "subnets",
            "Subnets[].AvailableIpAddressCount",
            "250\t250\t251\t250",
        ),
        (
            "subnets --filters Name=availability-zone-id,Values=usw2-az2",
            "Subnets[].SubnetId",
            "subnet-49a1bc00",
        ),
        (
            "availability-zones --zone-ids usw2-az3",
            "AvailabilityZones[].[ZoneName, ZoneType]",
            "us-west-2c\tavailability-zone",
        ),
        (
            "vpcs",
            "Vpcs[].CidrBlockAssociationSet[].CidrBlock",
            "10.0.0.0/16",
        ),
        (
            "security-groups",
            "length(SecurityGroups[0].IpPermissions[0].Ipv6Ranges)",
            "0",
        ),
        (
            "instances",
            &format!("{instance}.NetworkInterfaces[0].Groups[0].GroupId"),
            "sg-1a7d3e58",
        ),
        (
            "instances",
            &format!("{instance}.PrivateDnsName"),
            "ip-10-0-0-10.us-west-2.compute.internal",
        ),
        (
            "instances",
            &format!("{instance}.starts_with(LaunchTime, `\"2026-\"`)"),
            "True",
        ),
    ] {
        let printed = shell.ok(&format!(
            "aws ec2 describe-{operation} --query '{query}' --output text"
        ));
        assert_eq!(printed.trim_end(), expected, "{query}");
    }
}

#[test]
fn query_for_an_omitted_field_gets_a_notice_and_sends_no_request() {
    let mut shell = Shell::empty_account();
    let rule = format!("{AUTHORIZE} --protocol tcp --port 443 --cidr 10.0.0.0/8");
    for (line, field) in [
        (
            "aws ec2 describe-instances --query Reservations[].Instances[].PublicIpAddress",
            "PublicIpAddress",
        ),
        (
            "aws ec2 describe-network-interfaces --query 'NetworkInterfaces[?RequesterId].VpcId'",
            "RequesterId",
        ),
        (
            &format!("{rule} --query SecurityGroupRules[0].SecurityGroupRuleArn"),
            "SecurityGroupRuleArn",
        ),
    ] {
        assert_eq!(shell.run_with_status(line), (String::new(), 127), "{line}");
        let notice = shell.0.notices.pop().unwrap();
        assert!(
            notice.contains(&format!("doesn't simulate the {field} field")),
            "{notice}"
        );
    }
    assert_eq!(added_rules(&mut shell), "");

    for query in [
        "Subnets[0].OutpostArn",
        "Subnets[0].Nonsense",
        "Subnets[0].ImageId",
    ] {
        assert_eq!(
            shell.ok(&format!("aws ec2 describe-subnets --query {query}")),
            "null\n",
            "{query}"
        );
    }

    let mut shell_2023 = Shell::new(Preset::EmptyAccount2023, Flavour::Linux);
    assert_eq!(
        shell_2023.ok("aws ec2 describe-vpcs --query Vpcs[0].BlockPublicAccessStates"),
        "null\n"
    );
}

#[test]
fn omitted_fields_are_missing_from_structures_that_exist() {
    let mut shell = Shell::empty_account();
    let describe_operations = OPERATIONS
        .iter()
        .filter(|operation| operation.name.starts_with("Describe"))
        .filter(|operation| operation.service == Service::Ec2);
    for operation in describe_operations {
        let mut line = format!("aws ec2 {}", operation.command());
        if operation.name == "DescribeVpcEndpointServices" {
            line += " --service-names com.amazonaws.us-west-2.cloudhsmv2";
        }
        let response: Value = serde_json::from_str(&shell.ok(&line)).unwrap();
        let paths = operation.omitted_fields(Era::Y2026, true);
        let is_complete = [
            "RouteTables",
            "SecurityGroups",
            "Subnets",
            "VpcEndpointServices",
            "Vpcs",
        ]
        .contains(&operation.name.trim_start_matches("Describe"));
        assert_eq!(paths.is_empty(), is_complete, "{}", operation.name);
        for path in paths {
            let (field, parents) = path.split_last().unwrap();
            let parent = parents.iter().fold(&response, |value, name| {
                value[name].get(0).unwrap_or(&value[name])
            });
            assert!(parent.is_object(), "{path:?}");
            assert!(parent.get(field).is_none(), "{path:?}");
        }
    }
}

#[test]
fn fields_that_every_resource_has_are_not_null_in_jq() {
    let mut shell = Shell::empty_account();
    let instance = ".Reservations[0].Instances[0]";
    for (resource, field, start) in [
        ("instances", format!("{instance}.ImageId"), "ami-0"),
        (
            "instances",
            format!("{instance}.MetadataOptions.HttpTokens"),
            "required",
        ),
        (
            "instances",
            format!("{instance}.NetworkInterfaces[0].MacAddress"),
            "02:",
        ),
        (
            "security-groups",
            ".SecurityGroups[0].Description".to_owned(),
            "default VPC",
        ),
        ("vpcs", ".Vpcs[0].DhcpOptionsId".to_owned(), "dopt-0"),
    ] {
        let value = shell.ok(&format!("aws ec2 describe-{resource} | jq -r '{field}'"));
        assert!(value.starts_with(start), "{field}: {value}");
    }
}

#[test]
fn platform_is_null_for_linux_and_not_simulated_for_windows() {
    let line = "aws ec2 describe-instances --region us-west-2 \
        --query Reservations[0].Instances[0].Platform";
    assert_eq!(Shell::empty_account().ok(line), "null\n");

    let (_, status) = Shell::new(Preset::EmptyAccount, Flavour::Windows).run_with_status(line);
    assert_eq!(status, 127);
}

#[test]
fn removing_the_default_group_warns_about_lockout() {
    let mut shell = Shell::empty_account().with_cluster();
    for (groups, expects_warning) in [("sg-1a7d3e58 {group}", false), ("{group}", true)] {
        shell.0.notices.clear();
        shell.ok(&format!(
            "aws ec2 modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d --groups {groups}"
        ));
        let notices = &shell.0.notices;
        let has_warning = notices.iter().any(|notice| notice.contains("locked out"));
        assert_eq!(has_warning, expects_warning);
    }
}

#[test]
fn only_the_cloudhsm_endpoint_service_is_simulated() {
    let mut shell = Shell::empty_account();
    let describe = "aws ec2 describe-vpc-endpoint-services --output text \
        --query [ServiceNames,ServiceDetails[0].AvailabilityZones]";
    let name = "com.amazonaws.us-west-2.cloudhsmv2";
    for option in ["--service-names ", "--filters Name=service-name,Values="] {
        assert_eq!(
            shell.ok(&format!("{describe} {option}{name}")),
            format!("{name}\nus-west-2a\tus-west-2b\tus-west-2c\tus-west-2d\n")
        );
    }
    let names = shell.ok(&format!(
        "{describe} --service-names {name} --output json --query ServiceNames[0]"
    ));
    assert_eq!(names.trim(), format!("{name:?}"));
    for option in ["", "--service-names com.amazonaws.us-west-2.s3"] {
        assert_eq!(
            shell.run_with_status(&format!("{describe} {option}")).1,
            127
        );
    }
}
