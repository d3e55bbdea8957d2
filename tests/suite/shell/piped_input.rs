//! Tests that `aws` and `openssl` take input from pipes and process substitutions.

use dojo_world::Preset;

use super::helpers::last_output;
use crate::support::Terminal;

#[test]
fn aws_reads_a_parameter_from_a_process_substitution() {
    for (state, count) in [("ACTIVE", "1\n"), ("DELETED", "0\n")] {
        let line = format!(
            "aws cloudhsmv2 describe-clusters --query 'length(Clusters)' \
             --filters file://<(echo states={state})"
        );
        assert_eq!(
            last_output(&mut Terminal::sandbox(Preset::ActiveCluster), &[&line]),
            count
        );
    }
}

#[test]
fn prompts_for_piped_answers_stay_out_of_the_output() {
    let lines = [
        "yes '' | openssl req -new -newkey rsa:1024 -nodes -keyout k > csr",
        "head -1 csr",
    ];
    assert_eq!(
        last_output(&mut Terminal::sandbox(Preset::ActiveCluster), &lines),
        "-----BEGIN CERTIFICATE REQUEST-----\n"
    );
}
