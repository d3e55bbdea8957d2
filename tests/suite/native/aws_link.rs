//! Tests which calls the `aws` link from `hsm-dojo install` passes to the next `aws`.

use super::{
    helpers::assert_status,
    stub_aws::{Computer, EMULATOR, REAL},
};
use crate::support::assert_contains;

fn installed(options: &str) -> Computer {
    let computer = Computer::new();
    computer.ok(&format!(
        "hsm-dojo init w --preset active-cluster; hsm-dojo install bin --state w {options}"
    ));
    computer
}

#[test]
fn a_call_without_its_own_endpoint_stays_in_the_simulator() {
    let computer = installed("");
    let clusters = computer.ok(&format!(
        "AWS_ENDPOINT_URL_S3={EMULATOR} aws cloudhsmv2 describe-clusters"
    ));
    assert_contains(&clusters, "ACTIVE");
    for script in [
        "aws cloudhsmv2 delete-cluster --cluster-id cluster-abcdefghijk",
        "aws s3 ls",
        "AWS_ENDPOINT_URL= aws s3 ls",
        "AWS_ENDPOINT_URL=https://s3.example.amazonaws.com aws s3 ls",
        "aws s3 ls --endpoint-url https://s3.example.amazonaws.com",
        "AWS_ENDPOINT_URL_S3=http://127.0.0.1:9 aws --profile s3 ssm get-parameter",
    ] {
        assert_ne!(computer.bash(script).status, Some(0), "{script}");
    }
    assert_eq!(computer.reached(), "");
}

#[test]
fn a_call_with_an_endpoint_goes_to_the_next_aws() {
    let computer = installed("");
    computer.ok(&format!(
        "AWS_ENDPOINT_URL={EMULATOR} aws s3 ls
        AWS_ENDPOINT_URL_CLOUDHSM_V2={EMULATOR} aws --region x cloudhsmv2 describe-clusters
        AWS_ENDPOINT_URL_CLOUDWATCH_LOGS={EMULATOR} aws logs tail
        aws ssm get-parameter --endpoint={EMULATOR}"
    ));
    let option = format!("{REAL} --endpoint-url {EMULATOR}");
    assert_eq!(
        computer.reached(),
        format!(
            "{option} s3 ls\n{option} --region x cloudhsmv2 describe-clusters\n{option} logs tail\n\
             {REAL} ssm get-parameter --endpoint={EMULATOR}\n"
        )
    );
}

#[test]
fn the_aws_option_keeps_every_call_in_the_simulator() {
    let computer = installed("--aws");
    let result = computer.bash(&format!("AWS_ENDPOINT_URL={EMULATOR} aws s3 ls"));
    assert_contains(&result.stderr, "doesn't simulate");
    assert_eq!(computer.reached(), "");
}

#[test]
fn a_wrapper_that_calls_the_link_again_does_not_loop() {
    let result = installed("").bash(&format!(
        r#"printf '#!/bin/sh\nexec aws "$@"\n' > path/aws
        AWS_ENDPOINT_URL={EMULATOR} aws s3 ls"#
    ));
    assert_contains(&result.stderr, "there's no other aws on the PATH");
}

#[test]
fn reinstalling_never_replaces_a_link_to_the_real_aws() {
    let computer = installed("");
    let link = computer.0.path("bin/aws");
    std::fs::remove_file(&link).unwrap();
    std::os::unix::fs::symlink("../path/aws", &link).unwrap();
    let result = computer.bash("hsm-dojo install bin --state w");
    assert_status(&result, 1);
    assert_contains(&result.stderr, "bin/aws: can't overwrite");
}
