//! Tests for the review's checks of subnets and security groups.

use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_world::{Preset, review::Review};

use super::{build, finding, run_fix, status};
use crate::support::Terminal;

#[test]
fn subnets_decide_whether_a_new_cluster_is_needed() {
    let create = |subnets: &str| {
        build(&[format!(
            "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids \
             {subnets} > /dev/null"
        )])
    };
    assert!(finding(&create("subnet-fd54af9b"), ReviewCheck::TwoZones).needs_new_cluster);

    let mut terminal = create("subnet-0e358c43 subnet-49a1bc00 subnet-6f950334");
    assert_eq!(
        status(&terminal, ReviewCheck::PrivateSubnets),
        ReviewStatus::Warning
    );
    terminal.play(&[
        "sleep 300",
        "aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2a > hsm",
    ]);
    let finding = finding(&terminal, ReviewCheck::PrivateSubnets);
    assert_eq!(finding.status, ReviewStatus::MustFix);
    assert!(!finding.needs_new_cluster);
}

#[test]
fn security_group_rules_are_rated_by_who_they_let_in() {
    use ReviewStatus::{MustFix, Passed, Warning};
    for (rule, expected) in [
        (
            "{group} --protocol tcp --port 2223 --source-group sg-1a7d3e58",
            Warning,
        ),
        (
            "sg-1a7d3e58 --protocol tcp --port 22 --cidr 128.0.0.0/1",
            MustFix,
        ),
        (
            "{group} --protocol tcp --port 2223 --cidr 10.0.0.10/32",
            Passed,
        ),
        ("{group} --protocol tcp --port 443 --cidr 0.0.0.0/0", Passed),
        (
            "{group} --protocol tcp --port 2225 --cidr 10.0.0.0/16",
            Warning,
        ),
        (
            "{group} --protocol tcp --port 2000-3000 --cidr 10.0.0.0/8",
            MustFix,
        ),
        (
            "{group} --protocol tcp --port 2223 --cidr 198.51.100.7/32",
            MustFix,
        ),
        (
            "{group} --protocol tcp --port 2223 --cidr 10.1.0.10/32",
            Passed,
        ),
        (
            "{group} --protocol tcp --port 2223 --cidr 10.1.0.0/24",
            MustFix,
        ),
        (
            "{group} --protocol tcp --port 2223 --cidr 172.32.0.1/32",
            MustFix,
        ),
        (
            "sg-1a7d3e58 --protocol tcp --port 22 --cidr 52.0.0.0/8",
            Warning,
        ),
        (
            "sg-1a7d3e58 --protocol tcp --port 22 --cidr 10.0.0.0/8",
            Passed,
        ),
        (
            "sg-1a7d3e58 --protocol tcp --port 22 --cidr 203.0.113.0/24",
            Passed,
        ),
        ("{group} --protocol all --cidr 0.0.0.0/0", MustFix),
        (
            "sg-1a7d3e58 --protocol tcp --port 22 --cidr 0.0.0.0/0",
            MustFix,
        ),
    ] {
        let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
        let command = format!("aws ec2 authorize-security-group-ingress --group-id {rule} > rule");
        terminal.play(&[command]);
        assert_eq!(
            status(&terminal, ReviewCheck::SecurityGroups),
            expected,
            "{rule}"
        );
        if expected != Passed {
            run_fix(&mut terminal, ReviewCheck::SecurityGroups);
            assert_eq!(
                status(&terminal, ReviewCheck::SecurityGroups),
                Passed,
                "{rule}"
            );
        }
    }
}

#[test]
fn route_tables_agree_with_the_review() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    for (subnet, gateways) in [
        ("subnet-fd54af9b", "local\n"),
        ("subnet-0e358c43", "local\tigw-"),
    ] {
        terminal.play(&[format!(
            "aws ec2 describe-route-tables --filters Name=association.subnet-id,Values={subnet} \
             --query 'RouteTables[].Routes[].GatewayId' --output text > gateways"
        )]);
        let output = terminal.lab.world().home_file("gateways").unwrap();
        assert!(output.starts_with(gateways.as_bytes()), "{subnet}");
    }
}

#[test]
fn hsm_in_any_public_subnet_must_be_fixed() {
    for zone in ["us-west-2a", "us-west-2b"] {
        let mut terminal = Terminal::sandbox(Preset::EmptyAccount);
        terminal.play(&[
            "vpc=$(aws ec2 describe-subnets --output text --query 'Subnets[0].VpcId')",
            "second=$(aws ec2 create-subnet --vpc-id $vpc --cidr-block 10.0.9.0/24 \
             --availability-zone us-west-2b --output text --query Subnet.SubnetId)",
            "aws ec2 modify-subnet-attribute --subnet-id $second --map-public-ip-on-launch",
            "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode NON_FIPS \
             --subnet-ids subnet-0e358c43 $second > cluster; sleep 300",
            &format!(
                "aws cloudhsmv2 create-hsm --cluster-id {{cluster}} --availability-zone {zone} >a"
            ),
        ]);
        assert_eq!(
            finding(&terminal, ReviewCheck::PrivateSubnets).title,
            "An HSM is in a public subnet. The cluster includes a public subnet",
            "{zone}"
        );
        let review = Review::of(terminal.lab.world());
        assert!(review.subject().unwrap().ends_with("NON_FIPS mode)"));
    }
}
