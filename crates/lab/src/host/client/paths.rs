//! Where the client keeps its files on each system.

use dojo_cluster::client::Server;
use dojo_machine::Flavour;

/// The paths of the client on a system.
pub trait ClientPaths {
    /// Returns the path of CMU's configuration (`docs/reference/cmu.md` 2.1).
    fn cmu_config(self) -> &'static str;

    /// Returns the path of the configuration of the client daemon (`docs/reference/host.md` 3.2).
    fn client_config(self) -> &'static str;

    /// Returns the path of the configuration of CloudHSM CLI (`docs/reference/cloudhsm-cli.md` 2.1).
    fn cli_config(self) -> &'static str;

    /// Returns the path of the log of CloudHSM CLI.
    fn cli_log(self) -> &'static str;

    /// Returns the path of the issuing certificate.
    fn customer_ca(self) -> &'static str;

    /// Returns the owner of the client's files.
    fn owner(self) -> &'static str;

    /// Returns the folder, as a prefix, of the certificates and of the default client key.
    fn etc(self) -> &'static str;
}

impl ClientPaths for Flavour {
    fn cmu_config(self) -> &'static str {
        match self {
            Self::Linux => "/opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg",
            Self::Windows => r"C:\ProgramData\Amazon\CloudHSM\data\cloudhsm_mgmt_util.cfg",
        }
    }

    fn client_config(self) -> &'static str {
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
