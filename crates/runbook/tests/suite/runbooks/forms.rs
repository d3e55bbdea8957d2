//! Tests which values a runbook accepts for each variable.

use dojo_machine::Flavour;
use dojo_runbook::{Runbook, Values, Variable};

use super::all_runbooks;
use crate::support::runbook::unmarked_markdown;

fn find(name: &str) -> (Runbook, &'static Variable) {
    let with_variable = |runbook: Runbook| {
        let variable = runbook.variables().into_iter().find(|it| it.name == name)?;
        Some((runbook, variable))
    };
    all_runbooks().into_iter().find_map(with_variable).unwrap()
}

#[test]
fn heavy_valid_values_are_accepted() {
    let checksum = "aB".repeat(32);
    let cases: &[(&str, &[&str])] = &[
        (
            "AWS_REGION",
            &[
                "eu-central-1",
                "us-gov-west-1",
                "cn-northwest-1",
                "us-isob-east-1",
                "eusc-de-east-1",
                " ap-southeast-7 ",
            ],
        ),
        ("ACCOUNT_ID", &["012345678901"]),
        ("MODE", &["FIPS", "NON_FIPS"]),
        (
            "CLUSTER_ID",
            &["cluster-abcdefgh234", "cluster-ABCDEFGHijklmn67"],
        ),
        ("BACKUP_ID", &["backup-abcdefgh234"]),
        ("SUBNET_1", &["subnet-0aaa1111", "subnet-0123456789abcdef0"]),
        ("INSTANCE_ID", &["i-0aaa1111", "i-0123456789abcdef0"]),
        (
            "CLIENT_IP",
            &[
                "192.0.2.7",
                "2001:db8::1",
                "[2001:db8::1]",
                "hsm-client.example.com",
                "localhost:55678",
                "127.0.0.1:55678",
            ],
        ),
        ("HSM_IP", &["10.0.1.12", "2001:db8::1"]),
        ("PRIVATE_IP", &["10.0.0.10"]),
        ("HSM_COUNT", &["1", "28"]),
        (
            "CA_SUBJECT",
            &["/CN=Example CA", "/O=Ex\u{e4}mple, Inc./CN=CA"],
        ),
        ("COMPONENT", &["pkcs11", "jce", "dyn", "openssl-provider"]),
        ("NEW_VERSION", &["5.18.1", "5.18.1-1.amzn2023"]),
        (
            "NEW_URL",
            &["https://example.com/a.rpm?b=c&d", "file:///srv/a.rpm"],
        ),
        ("NEW_CHECKSUM", &[&checksum]),
    ];
    for (name, values) in cases {
        let (_, variable) = find(name);
        for value in *values {
            let assignment = variable.assign(value, Flavour::Linux).unwrap();
            assert!(assignment.ends_with(&format!("{name}='{}'", value.trim())));
        }
    }
}

#[test]
fn heavy_a_malformed_value_gets_a_message_and_stays_out_of_the_commands() {
    let checksum_line = "ab".repeat(32) + "  new.rpm";
    for (name, value, advice) in [
        ("AWS_REGION", "eu-central-1a", "its Region, eu-central-1."),
        ("OTHER_REGION", "us-gov-west-1b", "Availability Zone"),
        ("AWS_REGION", "euc1-az1", "Region code"),
        ("AWS_REGION", "EU-WEST-1", "Region code"),
        ("ACCOUNT_ID", "0123-4567-8901", "no hyphens"),
        ("ACCOUNT_ID", "12345678901", "12 digits"),
        ("MODE", "fips", "uppercase"),
        ("CLUSTER_ID", "hsm-abcdefgh234", "an HSM's ID"),
        ("TEST_CLUSTER_ID", "cluster-abcdefgh23", "cluster ID"),
        ("STANDBY_ID", "cluster-abcdefgh230", "cluster ID"),
        ("COPY_ID", "cluster-abcdefgh234", "backup ID"),
        ("SUBNET_2", "subnet-0123456789abcdef", "subnet ID"),
        ("INSTANCE_ID", "i-0aaa111g", "instance ID"),
        ("CLIENT_IP", "10.0.0.256", "IP address"),
        ("CLIENT_IP", "ubuntu@10.0.0.1", "IP address"),
        ("HSM_IP", "10.0.1.12/32", "IP address"),
        ("PRIVATE_IP", "2001:db8::1", "IPv4"),
        ("HSM_COUNT", "three", "whole number"),
        ("CA_SUBJECT", "CN=Own CA", "slash"),
        ("COMPONENT", "PKCS #11", "pkcs11"),
        ("OLD_VERSION", "v5.15.0", "version number"),
        ("NEW_URL", "s3://bucket/new.rpm", "URL"),
        ("NEW_CHECKSUM", &checksum_line, "64"),
    ] {
        let (runbook, variable) = find(name);
        let message = variable.assign(value, Flavour::Linux).unwrap_err();
        assert!(message.contains(advice), "{value}: {message}");
        assert_eq!(
            unmarked_markdown(&runbook, &Values::from([(name.into(), value.into())])),
            unmarked_markdown(&runbook, &Values::new()),
        );
    }
}
