//! Where a native run of the AWS CLI gets its Region and profile.

use crate::pipe::Native;

const AWS: &str = "hsm-dojo aws --state w.json";

/// Prints 1 in the lab's Region and 0 in any other.
const COUNT: &str = "cloudhsmv2 describe-clusters --query 'length(Clusters)'";

/// Returns a world whose profile `dr` is in another Region, and whose profile `plain` has no Region.
fn with_profiles() -> Native {
    let native = Native::installed("--preset active-cluster");
    native.ok(&format!("{AWS} configure set region us-east-1 --profile dr"));
    native.ok(&format!("{AWS} configure set output text --profile plain"));
    native
}

#[track_caller]
fn assert_counts(native: &Native, cases: &[(&str, &str, u32)]) {
    for (variables, options, count) in cases {
        let printed = native.ok(&format!("{variables} {AWS} {COUNT} {options}"));
        assert_eq!(printed, format!("{count}\n"), "{variables} {options}");
    }
}

#[test]
fn the_region_comes_from_the_option_the_variables_the_profile_or_the_lab() {
    let native = with_profiles();
    native.ok("echo '{}' > input.json");
    assert_counts(
        &native,
        &[
            ("", "", 1),
            ("", "--profile plain", 1),
            ("", "--profile dr", 0),
            ("AWS_DEFAULT_REGION=us-west-2", "--profile dr", 1),
            ("AWS_DEFAULT_REGION=us-west-2 AWS_REGION=eu-west-1", "", 0),
            ("AWS_REGION=eu-west-1", "--cli-input-json file://input.json", 0),
            ("AWS_REGION=eu-west-1", "--profile dr --region us-west-2", 1),
        ],
    );
    native.ok(&format!("{AWS} configure set region us-east-1"));
    assert_counts(&native, &[("", "", 0), ("", "--profile plain", 1)]);
}
