//! Assertions and fixtures shared by the tests of the `hsm-dojo` command.

use std::process::Command;

use serde_json::{Value, json};

pub(crate) use crate::support::native::assert_status;
use crate::support::native::{NativeEnv, RunOutput, run};

/// The exit status when a command uses a feature that HSM Dojo doesn't simulate.
pub(super) const EXIT_NOT_SIMULATED: i32 = 69;

/// A valid CloudHSM CLI command that HSM Dojo doesn't simulate.
pub(super) const UNSIMULATED_COMMAND: &str = "quorum token-sign set-timeout --generated 5";

/// The start of the notice that [`UNSIMULATED_COMMAND`] produces.
pub(super) const UNSIMULATED_NOTICE: &str =
    "HSM Dojo doesn't simulate quorum token-sign set-timeout";

/// Runs `hsm-dojo` to completion with no input.
pub(super) fn run_dojo(native: &NativeEnv, args: &[&str]) -> RunOutput {
    run(native.dojo(args), "")
}

/// Returns a command that runs `program` through `env -i`, which clears its environment.
pub(super) fn command_without_env(native: &NativeEnv, program: &str, args: &[&str]) -> Command {
    let mut command = native.command("/usr/bin/env", &["-i", program]);
    command.args(args);
    command
}

/// Creates a three-HSM state file named `world` and installs the tools for it in `bin`.
pub(super) fn three_hsm_installation() -> NativeEnv {
    let native = NativeEnv::new();
    let run_quietly = |args: &[&str]| {
        let result = run_dojo(&native, args);
        assert_status(&result, 0);
        assert_eq!(result.stdout, "");
    };
    run_quietly(&["init", "world", "--preset", "three-hsms"]);
    run_quietly(&["install", "bin", "--state", "world"]);
    native
}

/// Returns the JSON for a CMU configuration file with one enabled server per entry in `hosts`.
pub(super) fn cmu_config_json(hosts: &[&str]) -> String {
    let servers: Vec<_> = hosts
        .iter()
        .map(|host| json!({"name": host, "hostname": host, "port": 2225, "enable": "yes"}))
        .collect();
    json!({"servers": servers}).to_string()
}

pub(super) fn parse_json_lines(text: &str) -> Vec<Value> {
    text.lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect()
}
