//! The `configure-dyn` and `configure-openssl-provider` tools, which edit the configuration files of
//! the OpenSSL engine and provider (`docs/reference/openssl-modules.md`).

use dojo_base::{
    arguments::{CommandSpec, Opt},
    completion::Completions,
};
use dojo_machine::{PartialCommand, ProgramContext, SimpleProgram};
use dojo_pkcs11::config::option as field;
use serde::{Deserialize, Serialize};

use super::{
    configure_completion,
    configure_help::{ENGINE_HELP, PROVIDER_HELP},
    configure_sdk5::{
        ADDRESSES, CLIENT_CERTIFICATE, CLIENT_KEY, CLUSTER_ID, Component, LOG_LEVEL, LOG_TYPE,
        RETRY_MODE, SERVER_CLIENT_CERTIFICATE, SERVER_CLIENT_KEY, option, switch,
    },
};
use crate::client::openssl::{ENGINE, PROVIDER};

pub(super) const VERSION: &str = "5.18.1";

/// The configure tool for the OpenSSL Dynamic Engine.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct ConfigureEngine;

/// The configure tool for the OpenSSL Provider.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct ConfigureProvider;

const TABLE: CommandSpec = CommandSpec {
    options: &[
        ADDRESSES,
        CLUSTER_ID,
        switch("disable-key-availability-check"),
        switch("enable-key-availability-check"),
        switch("disable-validate-key-at-init"),
        switch("enable-validate-key-at-init"),
        option("endpoint", "ENDPOINT"),
        option("region", "REGION"),
        option("hsm-ca-cert", "HSM CA CERTIFICATE FILE"),
        LOG_TYPE,
        option("log-file", "LOG FILE"),
        LOG_LEVEL,
        Opt {
            possible_values: &["never", "hourly", "daily"],
            ..option("log-rotation", "LOG ROTATION")
        },
        RETRY_MODE,
        CLIENT_CERTIFICATE,
        CLIENT_KEY,
        SERVER_CLIENT_CERTIFICATE,
        SERVER_CLIENT_KEY,
    ],
    version: VERSION,
    ..CommandSpec::PLAIN
};

pub(super) static ENGINE_TOOL: Component = Component {
    table: &CommandSpec {
        name: ENGINE.configure_tool,
        help: Some(ENGINE_HELP),
        ..TABLE
    },
    config_path: |_| ENGINE.config_path,
    log_path: |_| ENGINE.log_path,
    switches: SWITCHES,
    not_simulated: NOT_SIMULATED,
};

pub(super) static PROVIDER_TOOL: Component = Component {
    table: &CommandSpec {
        name: PROVIDER.configure_tool,
        help: Some(PROVIDER_HELP),
        ..TABLE
    },
    config_path: |_| PROVIDER.config_path,
    log_path: |_| PROVIDER.log_path,
    switches: SWITCHES,
    not_simulated: NOT_SIMULATED,
};

const SWITCHES: &[(&str, &str, bool)] = &[
    (
        "disable-key-availability-check",
        field::SKIP_AVAILABILITY_CHECK,
        true,
    ),
    (
        "enable-key-availability-check",
        field::SKIP_AVAILABILITY_CHECK,
        false,
    ),
];

const NOT_SIMULATED: &[&str] = &[
    "endpoint",
    "server-client-cert-file",
    "server-client-key-file",
    "default-retry-mode",
    "disable-validate-key-at-init",
    "enable-validate-key-at-init",
];

impl SimpleProgram for ConfigureEngine {
    fn argument_completions(&self, command: PartialCommand) -> Completions {
        configure_completion::complete(&ENGINE_TOOL, command)
    }

    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        ENGINE_TOOL.run(arguments, context)
    }
}

impl SimpleProgram for ConfigureProvider {
    fn argument_completions(&self, command: PartialCommand) -> Completions {
        configure_completion::complete(&PROVIDER_TOOL, command)
    }

    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        PROVIDER_TOOL.run(arguments, context)
    }
}
