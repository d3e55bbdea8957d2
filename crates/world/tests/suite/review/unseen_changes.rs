//! Tests that the review skips a check after a change that it couldn't see.

use dojo_base::saved;
use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_test_lab::review_check;
use dojo_world::Preset;

use super::status;
use crate::support::Terminal;

#[test]
fn check_is_skipped_after_a_change_that_it_could_not_see() {
    for (line, check) in [
        (
            "aws ec2 modify-subnet-attribute --subnet-id subnet-49a1bc00 --map-public-ip-on-launch",
            ReviewCheck::PrivateSubnets,
        ),
        (
            "aws --debug ec2 authorize-security-group-ingress",
            ReviewCheck::SecurityGroups,
        ),
        ("aws ec2 create-route", ReviewCheck::PrivateSubnets),
        (
            "aws ec2 authorize-security-group-ingress --group-id {group} --ip-permissions \
             'IpProtocol=tcp,FromPort=2223,ToPort=2225,Ipv6Ranges=[{CidrIpv6=::/0}]'",
            ReviewCheck::SecurityGroups,
        ),
        (
            "echo broken | sudo tee /opt/cloudhsm/etc/cloudhsm-cli.cfg",
            ReviewCheck::KeyAvailability,
        ),
    ] {
        let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
        terminal.play(&["aws ec2 describe-nat-gateways; aws route53 list-hosted-zones"]);
        assert_eq!(status(&terminal, check), ReviewStatus::Passed, "{line}");
        terminal.play(&[line]);
        assert_eq!(
            status(&terminal, check),
            ReviewStatus::NotApplicable,
            "{line}"
        );
    }
}

#[test]
fn missed_change_in_an_older_saved_world_still_counts() {
    for (log, expected) in [
        (r#"{"listed":[],"unlisted":1}"#, ReviewStatus::NotApplicable),
        (
            r#"{"listed":[{"summary":"aws ec2 create-route.","count":1}],"unlisted":0}"#,
            ReviewStatus::NotApplicable,
        ),
        (
            r#"{"listed":[{"summary":"aws s3.","count":1}],"unlisted":0}"#,
            ReviewStatus::Passed,
        ),
    ] {
        let mut world = Terminal::sandbox(Preset::ActiveCluster).lab.world().clone();
        world.unsupported = saved::read(log).unwrap();
        for _ in 0..2 {
            assert_eq!(
                review_check(ReviewCheck::PrivateSubnets, &world).status,
                expected,
                "{log}"
            );
            world.record_unsupported("A new notice about a subnet.");
            world = saved::read(&saved::write(&world)).unwrap();
        }
    }
}
