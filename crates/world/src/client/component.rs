//! The programs on the client instance that connect to a cluster.

use dojo_cluster::{cloudhsm_cli, cmu};
use dojo_lesson::ClientKind;
use dojo_machine::{Flavour, Machine};
use serde::{Deserialize, Serialize};

use super::{
    ClientPaths,
    install::PKCS11_LIBRARY,
    openssl::{ENGINE, PROVIDER},
};
use crate::World;

/// A client that has its own configuration file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Component {
    /// CloudHSM CLI.
    Cli,
    /// The PKCS #11 library.
    Pkcs11,
    /// CloudHSM Management Utility.
    Cmu,
    /// The Client SDK 3 daemon, which `key_mgmt_util` connects through.
    Daemon,
    /// The OpenSSL Provider.
    OpensslProvider,
    /// The OpenSSL Dynamic Engine.
    OpensslEngine,
}

impl Component {
    /// Every component, in order.
    pub const ALL: &[Self] = &[
        Self::Cli,
        Self::Pkcs11,
        Self::Cmu,
        Self::Daemon,
        Self::OpensslProvider,
        Self::OpensslEngine,
    ];

    /// The components of Client SDK 5, which share a configuration format.
    pub(crate) const SDK_5: &[Self] = &[
        Self::Cli,
        Self::Pkcs11,
        Self::OpensslProvider,
        Self::OpensslEngine,
    ];

    pub(crate) fn is_sdk_5(self) -> bool {
        Self::SDK_5.contains(&self)
    }

    /// Returns the component's name, as it appears in the middle of a sentence.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Cli => "CloudHSM CLI",
            Self::Pkcs11 => "the PKCS #11 library",
            Self::Cmu => "CMU",
            Self::Daemon => "the client daemon",
            Self::OpensslProvider => "the OpenSSL provider",
            Self::OpensslEngine => "the OpenSSL engine",
        }
    }

    /// Returns the program that edits the component's configuration file.
    pub(crate) const fn configure_tool(self) -> &'static str {
        match self {
            Self::Cli => "configure-cli",
            Self::Pkcs11 => "configure-pkcs11",
            Self::Cmu | Self::Daemon => "configure",
            Self::OpensslProvider => PROVIDER.configure_tool,
            Self::OpensslEngine => ENGINE.configure_tool,
        }
    }

    /// Returns the path of the client's configuration file.
    pub fn config_path(self, flavour: Flavour) -> &'static str {
        match self {
            Self::Cli => flavour.cli_config(),
            Self::Pkcs11 => dojo_pkcs11::config::PATH,
            Self::Cmu => flavour.cmu_config(),
            Self::Daemon => flavour.daemon_config(),
            Self::OpensslProvider => PROVIDER.config_path,
            Self::OpensslEngine => ENGINE.config_path,
        }
    }

    pub(crate) fn is_installed(self, world: &World) -> bool {
        // Real scripts and applications use HSM Dojo's own copies, which aren't on the instance.
        (matches!(self, Self::Cli | Self::Pkcs11) && world.real_time.is_some())
            || self.is_installed_on(&world.instance)
    }

    pub(crate) fn is_installed_on(self, machine: &Machine) -> bool {
        machine.files.has_program(match self {
            Self::Cli => cloudhsm_cli::PROGRAM,
            Self::Pkcs11 => PKCS11_LIBRARY,
            Self::Cmu => cmu::PROGRAM,
            Self::Daemon => "cloudhsm_client",
            Self::OpensslProvider => PROVIDER.library,
            Self::OpensslEngine => ENGINE.library,
        })
    }
}

impl From<Component> for ClientKind {
    fn from(component: Component) -> Self {
        match component {
            Component::Cli => Self::Cli,
            Component::Pkcs11 => Self::Pkcs11,
            Component::Cmu => Self::Cmu,
            Component::Daemon => Self::Daemon,
            Component::OpensslProvider => Self::OpensslProvider,
            Component::OpensslEngine => Self::OpensslEngine,
        }
    }
}
