//! Tests how `hsm-dojo aws` chooses its Region and profile.

use crate::support::native::NativeEnv;

const AWS: &str = "hsm-dojo aws --state w.json";

/// An AWS CLI command that counts clusters. It prints 1 in the lab's Region and 0 in any other.
const COUNT: &str = "cloudhsmv2 describe-clusters --query 'length(Clusters)'";

/// Sets up two AWS CLI profiles: `dr`, whose Region differs from the lab's, and `plain`, which has
/// no Region.
fn with_profiles() -> NativeEnv {
    let native = NativeEnv::installed("--preset active-cluster");
    native.bash_ok(&format!(
        "{AWS} configure set region us-east-1 --profile dr"
    ));
    native.bash_ok(&format!("{AWS} configure set output text --profile plain"));
    native
}

/// Runs [`COUNT`] for each case and checks the result. Each case is `(environment variables,
/// command-line options, expected cluster count)`.
#[track_caller]
fn assert_counts(native: &NativeEnv, cases: &[(&str, &str, u32)]) {
    for (variables, options, count) in cases {
        let printed = native.bash_ok(&format!("{variables} {AWS} {COUNT} {options}"));
        assert_eq!(printed, format!("{count}\n"), "{variables} {options}");
    }
}

#[test]
fn region_precedence_is_option_then_environment_then_profile_then_lab() {
    let native = with_profiles();
    native.bash_ok("echo '{}' > input.json");
    assert_counts(
        &native,
        &[
            ("", "", 1),
            ("", "--profile plain", 1),
            ("", "--profile dr", 0),
            ("AWS_DEFAULT_REGION=us-west-2", "--profile dr", 1),
            ("AWS_DEFAULT_REGION=us-west-2 AWS_REGION=eu-west-1", "", 0),
            (
                "AWS_REGION=eu-west-1",
                "--cli-input-json file://input.json",
                0,
            ),
            ("AWS_REGION=eu-west-1", "--profile dr --region us-west-2", 1),
        ],
    );
    native.bash_ok(&format!("{AWS} configure set region us-east-1"));
    assert_counts(&native, &[("", "", 0), ("", "--profile plain", 1)]);
}

#[test]
fn aws_profile_applies_only_if_the_state_file_has_that_profile() {
    let native = with_profiles();
    assert_counts(
        &native,
        &[
            ("AWS_PROFILE=dr", "", 0),
            ("AWS_PROFILE=dr", "--profile plain", 1),
            ("AWS_PROFILE=ci HSM_DOJO_STRICT=1", "", 1),
        ],
    );
    assert_eq!(
        native.bash_ok(&format!("AWS_PROFILE=dr {AWS} configure get region")),
        "us-east-1\n"
    );
    native.bash_ok("hsm-dojo check w.json all-simulated");
}

#[test]
fn empty_profile_is_ignored_but_empty_region_is_an_error() {
    let native = with_profiles();
    assert_counts(
        &native,
        &[
            ("", "--profile ''", 1),
            ("AWS_PROFILE=dr", "--profile ''", 0),
            ("", "--profile dr --profile ''", 1),
        ],
    );
    let run = native.bash(&format!("{AWS} {COUNT} --region ''"));
    assert_eq!(run.status, Some(255));
    assert!(
        run.stderr
            .contains("Invalid endpoint: https://cloudhsmv2..amazonaws.com"),
        "{}",
        run.stderr
    );
}

#[test]
fn unknown_profile_is_accepted_without_reading_the_users_files() {
    let native = NativeEnv::installed("--preset active-cluster");
    native.bash_ok("printf '[profile prod]\\nregion = eu-west-1\\n' > config");
    for (option, region, count) in [
        ("", "us-west-2", "1\n"),
        ("--region us-east-1", "us-east-1", "0\n"),
    ] {
        let run = native.bash(&format!(
            "HSM_DOJO_STRICT=1 AWS_CONFIG_FILE=config {AWS} {COUNT} --profile prod {option}"
        ));
        assert_eq!(
            (run.status, &*run.stdout),
            (Some(0), count),
            "{}",
            run.stderr
        );
        assert_eq!(
            run.stderr
                .matches(&format!("Using the Region {region}"))
                .count(),
            1
        );
    }
    native.bash_ok("hsm-dojo check w.json all-simulated");
}
