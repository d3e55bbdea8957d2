//! Where the OpenSSL engine and provider keep their files (`docs/reference/openssl-modules.md`).

use dojo_base::clock::Era;
use dojo_machine::{Flavour, Machine};

/// The names of one module's files.
pub(crate) struct ModuleFiles {
    /// The file name of the shared library, in `/opt/cloudhsm/lib`.
    pub library: &'static str,
    pub configure_tool: &'static str,
    pub config_path: &'static str,
    pub log_path: &'static str,
}

pub(crate) const ENGINE: ModuleFiles = ModuleFiles {
    library: "libcloudhsm_openssl_engine.so",
    configure_tool: "configure-dyn",
    config_path: "/opt/cloudhsm/etc/cloudhsm-dyn.cfg",
    log_path: "/opt/cloudhsm/run/cloudhsm-dyn.log",
};

pub(crate) const PROVIDER: ModuleFiles = ModuleFiles {
    library: "libcloudhsm_openssl_provider.so",
    configure_tool: "configure-openssl-provider",
    config_path: "/opt/cloudhsm/etc/cloudhsm-openssl-provider.cfg",
    log_path: "/opt/cloudhsm/run/cloudhsm-openssl-provider.log",
};

/// Returns `true` if the modules' packages exist for `machine`, which has to run Amazon Linux 2023.
pub(crate) fn is_simulated_on(machine: &Machine) -> bool {
    (machine.flavour, machine.era) == (Flavour::Linux, Era::Y2026)
}
