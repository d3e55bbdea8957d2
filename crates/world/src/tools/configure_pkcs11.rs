//! The `configure-pkcs11` tool, which edits the PKCS #11 library's configuration file
//! (`docs/reference/pkcs11.md` §2.1).

use dojo_base::{
    arguments::{CommandSpec, Opt},
    completion::Completions,
};
use dojo_machine::{PartialCommand, ProgramContext, SimpleProgram};
use dojo_pkcs11::config::{self, option as field};
use serde::{Deserialize, Serialize};

use super::{
    configure_completion,
    configure_help::PKCS11_HELP,
    configure_sdk5::{
        ADD_CLUSTER, ADDRESSES, CLIENT_CERTIFICATE, CLIENT_KEY, CLUSTER_ID, Component, LOG_LEVEL,
        LOG_TYPE, REMOVE_CLUSTER, RETRY_MODE, SERVER_CLIENT_CERTIFICATE, SERVER_CLIENT_KEY, option,
        switch,
    },
};

/// The Client SDK 5 tool that sets the PKCS #11 library's HSM addresses and options.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct ConfigurePkcs11;

/// The options in the help text, followed by the ones that it omits.
static TABLE: CommandSpec = CommandSpec {
    name: "configure-pkcs11",
    options: &[
        switch("disable-certificate-storage"),
        switch("enable-certificate-storage"),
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
        switch("enable-ecdh-without-kdf"),
        switch("enable-ecdsa-with-weak-hash-function"),
        option("aes-key-wrap-mapping", "MAPPING"),
    ],
    subcommands: &[ADD_CLUSTER, REMOVE_CLUSTER],
    version: "5.18.1",
    help: Some(PKCS11_HELP),
    ..CommandSpec::PLAIN
};

pub(super) static COMPONENT: Component = Component {
    table: &TABLE,
    config_path: |_| config::PATH,
    log_path: |_| config::LOG_PATH,
    switches: &[
        (
            "disable-certificate-storage",
            field::CERTIFICATE_STORAGE,
            false,
        ),
        (
            "enable-certificate-storage",
            field::CERTIFICATE_STORAGE,
            true,
        ),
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
        (
            "disable-validate-key-at-init",
            field::SKIP_VALIDATION_AT_INIT,
            true,
        ),
        (
            "enable-validate-key-at-init",
            field::SKIP_VALIDATION_AT_INIT,
            false,
        ),
        ("enable-ecdh-without-kdf", field::ECDH_WITHOUT_KDF, true),
        (
            "enable-ecdsa-with-weak-hash-function",
            field::WEAK_HASHES,
            true,
        ),
    ],
    not_simulated: &[
        "endpoint",
        "server-client-cert-file",
        "server-client-key-file",
        "default-retry-mode",
        "aes-key-wrap-mapping",
    ],
};

impl SimpleProgram for ConfigurePkcs11 {
    fn argument_completions(&self, command: PartialCommand) -> Completions {
        configure_completion::complete(&COMPONENT, command)
    }

    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        COMPONENT.run(arguments, context)
    }
}
