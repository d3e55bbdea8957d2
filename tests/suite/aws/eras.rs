//! Checks that a command that fails only because of the scenario's year says so.

use dojo_base::clock::Era;
use dojo_cluster::service::table::{OPERATIONS, Shape, kebab_case};
use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::support::aws_shell::Shell;

/// Runs a command that the 2023 AWS CLI rejects, and returns whether the year got the blame.
fn is_explained(line: &str) -> bool {
    let mut shell = Shell::new(Preset::EmptyAccount2023, Flavour::Linux);
    let (output, status) = shell.run_with_status(line);
    assert_eq!(status, 252, "{line}\n{output}");
    let is_recorded = !shell.0.lab.world().unsupported.is_empty();
    assert_eq!(
        shell.0.notices.concat().contains("2023 version"),
        is_recorded,
        "{line}"
    );
    is_recorded
}

#[test]
fn every_newer_operation_and_option_gets_a_notice() {
    let mut count = 0;
    for operation in OPERATIONS {
        let command = format!(
            "aws {} {} --cli-input-json '{{}}'",
            operation.service.name(),
            operation.command()
        );
        for member in operation.members {
            if !operation.exists_in(Era::Y2023) || !member.exists_in(Era::Y2023) {
                let value = if member.shape == Shape::Boolean {
                    ""
                } else {
                    "x"
                };
                let line = format!("{command} --{} {value}", kebab_case(member.name));
                assert!(is_explained(&line), "{line}");
                count += 1;
            }
        }
    }
    assert!(count >= 10, "{count}");
    assert!(is_explained(
        r#"aws cloudhsmv2 describe-backups --cli-input-json '{"Shared":true}'"#
    ));
}

#[test]
fn a_command_that_also_fails_today_is_an_ordinary_error() {
    for command in [
        "describe-backups --shared --shard",
        "get-resource-polcy",
        "create-cluster --mode FIPS",
        "create-cluster --hsm-type hsm1.medium --mode FIPS --subnet-ids subnet-fd54af9b",
    ] {
        assert!(
            !is_explained(&format!("aws cloudhsmv2 {command}")),
            "{command}"
        );
    }
}
