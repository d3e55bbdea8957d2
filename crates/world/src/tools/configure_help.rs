//! What the Client SDK 5 configure tools say about their own options.

use dojo_base::arguments::CommandSpec;

use super::{configure_cli, configure_pkcs11};

/// The end of each tool's published help. It's a macro because `concat!` takes only literals.
macro_rules! shared_options {
    () => {
        "  -a <HSM ENI IP>...
          The address of the HSM instance
      --cluster-id <CLUSTER ID>
          The id of the cluster containing the HSM instance(s)
      --disable-key-availability-check
          Disables key availability check during key use
      --enable-key-availability-check
          Enables key availability check during key use
      --disable-validate-key-at-init
          Disables parameter validation during initialization of crypto operations
      --enable-validate-key-at-init
          Enables parameter validation during initialization of crypto operations
      --endpoint <ENDPOINT>
          Specify the AWS CloudHSM API Endpoint
      --region <REGION>
          The region of the cluster
      --hsm-ca-cert <HSM CA CERTIFICATE FILE>
          The HSM CA certificate file
      --log-type <LOG TYPE>
          The log type [possible values: term, file]
      --log-file <LOG FILE>
          The log file
      --log-level <LOG LEVEL>
          The logging level [possible values: error, warn, info, debug, trace]
      --log-rotation <LOG ROTATION>
          The log rotation interval [possible values: never, hourly, daily]
      --default-retry-mode <RETRY MODE>
          The default method of retry to use for certain non-terminal failures [possible values: off, standard]
      --client-cert-hsm-tls-file <CLIENT CERTIFICATE HSM TLS FILE>
          The client certificate used for TLS client-hsm mutual authentication
      --client-key-hsm-tls-file <CLIENT KEY HSM TLS FILE>
          The client private key used for TLS client-hsm mutual authentication
  -h, --help
          Print help"
    };
}

/// The published help, plus the two documented subcommands, whose listing is inferred
/// (`docs/reference/cloudhsm-cli-keys.md` §8.1).
pub(super) const CLI_HELP: &str = concat!(
    "\
Usage: configure-cli[ .exe ] [OPTIONS]

Commands:
  add-cluster
  remove-cluster

Options:
",
    shared_options!()
);

/// The published help (`docs/reference/pkcs11.md` §2.1).
pub(super) const PKCS11_HELP: &str = concat!(
    "\
Usage: configure-pkcs11[ .exe ] [OPTIONS]

Options:
      --disable-certificate-storage
          Disables Certificate Storage
      --enable-certificate-storage
          Enables Certificate Storage
",
    shared_options!()
);

/// The help for `configure-dyn`, which is inferred from the other tools'.
pub(super) const ENGINE_HELP: &str = concat!(
    "Usage: configure-dyn[ .exe ] [OPTIONS]\n\nOptions:\n",
    shared_options!()
);

/// The help for `configure-openssl-provider`, which is inferred from the other tools'.
pub(super) const PROVIDER_HELP: &str = concat!(
    "Usage: configure-openssl-provider[ .exe ] [OPTIONS]\n\nOptions:\n",
    shared_options!()
);

/// Returns each tool's command table, with the names of the options that aren't simulated.
pub fn configure_tables() -> [(&'static CommandSpec, &'static [&'static str]); 2] {
    [&configure_cli::COMPONENT, &configure_pkcs11::COMPONENT]
        .map(|component| (component.table, component.not_simulated))
}
