//! The programs on the client instance that connect to a cluster.

use dojo_cluster::{cloudhsm_cli, cmu};
use dojo_lesson::ClientKind;
use dojo_machine::Flavour;

use super::{ClientPaths, install::PKCS11_LIBRARY};
use crate::host::World;

/// A client that has its own configuration file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Component {
    /// CloudHSM CLI.
    Cli,
    /// The PKCS #11 library.
    Pkcs11,
    /// CloudHSM Management Utility.
    Cmu,
    /// The Client SDK 3 daemon, which `key_mgmt_util` connects through.
    Daemon,
}

impl Component {
    /// Every component, in order.
    pub const ALL: &[Self] = &[Self::Cli, Self::Pkcs11, Self::Cmu, Self::Daemon];

    /// The components of Client SDK 5, which share a configuration format.
    pub const SDK_5: &[Self] = &[Self::Cli, Self::Pkcs11];

    /// Returns the component's name, as it appears in the middle of a sentence.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Cli => "CloudHSM CLI",
            Self::Pkcs11 => "the PKCS #11 library",
            Self::Cmu => "CMU",
            Self::Daemon => "the client daemon",
        }
    }

    /// Returns the program that edits the component's configuration file.
    pub(crate) const fn configure_tool(self) -> &'static str {
        match self {
            Self::Cli => "configure-cli",
            Self::Pkcs11 => "configure-pkcs11",
            Self::Cmu | Self::Daemon => "configure",
        }
    }

    pub(crate) fn config_path(self, flavour: Flavour) -> &'static str {
        match self {
            Self::Cli => flavour.cli_config(),
            Self::Pkcs11 => dojo_pkcs11::config::PATH,
            Self::Cmu => flavour.cmu_config(),
            Self::Daemon => flavour.daemon_config(),
        }
    }

    pub(crate) fn is_installed(self, world: &World) -> bool {
        let program = match self {
            // Real scripts and applications use HSM Dojo's own copies, which aren't on the instance.
            Self::Cli | Self::Pkcs11 if world.real_time.is_some() => return true,
            Self::Cli => cloudhsm_cli::PROGRAM,
            Self::Pkcs11 => PKCS11_LIBRARY,
            Self::Cmu => cmu::PROGRAM,
            Self::Daemon => "cloudhsm_client",
        };
        world.instance.files.has_program(program)
    }
}

impl From<Component> for ClientKind {
    fn from(component: Component) -> Self {
        match component {
            Component::Cli => Self::Cli,
            Component::Pkcs11 => Self::Pkcs11,
            Component::Cmu => Self::Cmu,
            Component::Daemon => Self::Daemon,
        }
    }
}
