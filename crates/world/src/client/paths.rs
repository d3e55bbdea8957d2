//! The locations of the CloudHSM client's files on each operating system.

use dojo_cluster::client::Server;
use dojo_machine::Flavour;

/// Extends [`Flavour`] with the standard locations of the CloudHSM client's files.
pub trait ClientPaths {
    /// Returns the path of CMU's configuration file (`docs/reference/cmu.md` §2.1).
    fn cmu_config(self) -> &'static str;

    /// Returns the path of the daemon's configuration file (`docs/reference/host.md` §3.2).
    fn daemon_config(self) -> &'static str;

    /// Returns the path of CloudHSM CLI's configuration file
    /// (`docs/reference/cloudhsm-cli.md` §2.1).
    fn cli_config(self) -> &'static str;

    /// Returns the default path of CloudHSM CLI's log file.
    fn cli_log(self) -> &'static str;

    /// Returns the path where the tools expect the issuing certificate, `customerCA.crt`.
    fn customer_ca(self) -> &'static str;

    /// Returns the account that owns the client's files: `root` or `Administrator`.
    fn owner(self) -> &'static str;

    /// Returns the directory that holds the default client certificate and key, with a trailing
    /// separator.
    fn etc(self) -> &'static str;
}

impl ClientPaths for Flavour {
    fn cmu_config(self) -> &'static str {
        match self {
            Self::Linux => "/opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg",
            Self::Windows => r"C:\ProgramData\Amazon\CloudHSM\data\cloudhsm_mgmt_util.cfg",
        }
    }

    fn daemon_config(self) -> &'static str {
        match self {
            Self::Linux => "/opt/cloudhsm/etc/cloudhsm_client.cfg",
            Self::Windows => r"C:\ProgramData\Amazon\CloudHSM\data\cloudhsm_client.cfg",
        }
    }

    fn cli_config(self) -> &'static str {
        match self {
            Self::Linux => "/opt/cloudhsm/etc/cloudhsm-cli.cfg",
            Self::Windows => r"C:\ProgramData\Amazon\CloudHSM\data\cloudhsm-cli.cfg",
        }
    }

    fn cli_log(self) -> &'static str {
        match self {
            Self::Linux => "/opt/cloudhsm/run/cloudhsm-cli.log",
            Self::Windows => r"C:\ProgramData\Amazon\CloudHSM\cloudhsm-cli.log",
        }
    }

    fn customer_ca(self) -> &'static str {
        match self {
            Self::Linux => Server::OWNER_CERT_PATH,
            Self::Windows => r"C:\ProgramData\Amazon\CloudHSM\customerCA.crt",
        }
    }

    fn owner(self) -> &'static str {
        match self {
            Self::Linux => "root",
            Self::Windows => "Administrator",
        }
    }

    fn etc(self) -> &'static str {
        match self {
            Self::Linux => "/opt/cloudhsm/etc/",
            Self::Windows => r"C:\ProgramData\Amazon\CloudHSM\data\",
        }
    }
}
