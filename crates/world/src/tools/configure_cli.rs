//! The `configure-cli` tool, which edits CloudHSM CLI's configuration file
//! (`docs/reference/cloudhsm-cli.md` §2.3).

use dojo_base::{
    arguments::{CommandSpec, Opt},
    completion::Completions,
    versions::ClientSdk,
};
use dojo_machine::{Flavour, PartialCommand, ProgramContext, SimpleProgram};
use serde::{Deserialize, Serialize};

use super::{
    configure_completion,
    configure_help::CLI_HELP,
    configure_sdk5::{
        ADD_CLUSTER, ADDRESSES, CLIENT_CERTIFICATE, CLIENT_KEY, CLUSTER_ID, Component, LOG_LEVEL,
        LOG_TYPE, REMOVE_CLUSTER, RETRY_MODE, SERVER_CLIENT_CERTIFICATE, SERVER_CLIENT_KEY, option,
        switch,
    },
};
use crate::{ClientPaths, cli_release};

/// The Client SDK 5 tool that sets CloudHSM CLI's HSM addresses, certificates, and logging options.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct ConfigureCli;

/// The published usage text for all of the Client SDK 5.8 configure tools, with trailing spaces
/// removed (`docs/reference/cloudhsm-cli.md` §2.3).
const SYNTAX: &str = "\
configure-[ pkcs11 | dyn | jce | cli ][ .exe ]
                   -a <ENI IP address>
                   [--hsm-ca-cert <CustomerCA/certificate/file>]
                   [--cluster-id <Cluster ID>]
                   [--endpoint <Endpoint>]
                   [--region <Region>]
                   [--server-client-cert-file <Client/certificate/file>]
                   [--server-client-key-file <Private/key/file>]
                   [--log-level <Error | warn | info | debug | trace>]
                   [--log-rotation <Weekly | daily>]
                   [--log-file <Log/file/path>]
                   [-h | --help]
                   [-V | --version]
                   [--disable-key-availability-check]
                   [--enable-key-availability-check]
                   [--disable-validate-key-at-init]
                   [--enable-validate-key-at-init]";

/// The `configure-cli` options (`docs/reference/cloudhsm-cli.md` §2.3). Options in the published
/// usage text come first, then options added in later releases (section 16 of the same reference).
static TABLE: CommandSpec = CommandSpec {
    name: "configure-cli",
    options: &[
        ADDRESSES,
        option("hsm-ca-cert", "CustomerCA/certificate/file"),
        CLUSTER_ID,
        option("endpoint", "Endpoint"),
        option("region", "Region"),
        SERVER_CLIENT_CERTIFICATE,
        SERVER_CLIENT_KEY,
        LOG_LEVEL,
        Opt {
            possible_values: &["weekly", "daily", "hourly", "never"],
            ..option("log-rotation", "LOG_ROTATION")
        },
        option("log-file", "Log/file/path"),
        switch("disable-key-availability-check"),
        switch("enable-key-availability-check"),
        switch("disable-validate-key-at-init"),
        switch("enable-validate-key-at-init"),
        LOG_TYPE,
        RETRY_MODE,
        CLIENT_CERTIFICATE,
        CLIENT_KEY,
        switch("enable-ecdsa-with-weak-hash-function"),
    ],
    subcommands: &[ADD_CLUSTER, REMOVE_CLUSTER],
    version: "5.8.0",
    help: Some(CLI_HELP),
    ..CommandSpec::PLAIN
};

pub(super) static COMPONENT: Component = Component {
    table: &TABLE,
    config_path: Flavour::cli_config,
    log_path: Flavour::cli_log,
    switches: &[
        (
            "disable-key-availability-check",
            "disable_key_availability_check",
            true,
        ),
        (
            "enable-key-availability-check",
            "disable_key_availability_check",
            false,
        ),
        (
            "enable-ecdsa-with-weak-hash-function",
            "enable_ecdsa_with_weak_hash_function",
            true,
        ),
    ],
    not_simulated: &[
        "endpoint",
        "server-client-cert-file",
        "server-client-key-file",
        "disable-validate-key-at-init",
        "enable-validate-key-at-init",
        "default-retry-mode",
    ],
};

static COMPONENT_5_8: Component = Component {
    table: &CommandSpec {
        help: Some(SYNTAX),
        ..TABLE
    },
    ..COMPONENT
};

impl SimpleProgram for ConfigureCli {
    fn argument_completions(&self, command: PartialCommand) -> Completions {
        configure_completion::complete(&COMPONENT, command)
    }

    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        if super::try_print_version(TABLE.name, arguments, context) {
            return 0;
        }
        match cli_release(context.machine()) {
            ClientSdk::V5_8 => COMPONENT_5_8.run(arguments, context),
            _ => COMPONENT.run(arguments, context),
        }
    }
}
