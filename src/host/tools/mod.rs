//! The tools of the cluster as programs of a machine.

mod cloudhsm_cli;
mod cloudhsm_mgmt_util;
mod configure;
mod configure_cli;

use std::any::Any;

use dojo_base::saved::{self, Value};
use dojo_cluster::{
    cloudhsm_cli::{self as cli, Environment},
    cmu,
};
use dojo_machine::{Code, Installed};

pub use self::{cloudhsm_cli::Cli, cloudhsm_mgmt_util::CloudhsmMgmtUtil};
use super::World;

const CMU: Installed = Installed::file("cmu", cmu::PROGRAM);
const CONFIGURE: Installed = Installed::file("configure", "configure");
const CLI: Installed = Installed::file("cli", cli::PROGRAM);
const CONFIGURE_CLI: Installed = Installed::file("configure-cli", "configure-cli");

/// How a shell finds the tools.
pub const INSTALLED: &[Installed] = &[CMU, CONFIGURE, CLI, CONFIGURE_CLI];

/// The code of the tools.
pub static TOOL_CODE: &[Code] = &[
    Code::of::<CloudhsmMgmtUtil>(CMU.id),
    Code::of::<configure::Configure>(CONFIGURE.id),
    Code::of::<Cli>(CLI.id),
    Code::of::<configure_cli::ConfigureCli>(CONFIGURE_CLI.id),
];

/// The programs that run without a shell, as scripts start them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tool {
    /// `cloudhsm_mgmt_util`.
    Cmu,
    /// `configure`.
    Configure,
    /// `cloudhsm-cli`.
    Cli,
    /// `configure-cli`.
    ConfigureCli,
}

impl Tool {
    pub(super) const fn installed(self) -> &'static Installed {
        match self {
            Self::Cmu => &CMU,
            Self::Configure => &CONFIGURE,
            Self::Cli => &CLI,
            Self::ConfigureCli => &CONFIGURE_CLI,
        }
    }
}

const OWN_WORLD: &str = "only the world of a lab has the tools";

/// Returns the world of a tool as what it is.
fn lab_world(world: &dyn dojo_machine::World) -> &World {
    <dyn Any>::downcast_ref(world).expect(OWN_WORLD)
}

/// Returns the same, to be changed.
fn lab_world_mut(world: &mut dyn dojo_machine::World) -> &mut World {
    <dyn Any>::downcast_mut(world).expect(OWN_WORLD)
}

/// Returns the variables of CloudHSM CLI that a machine keeps for it. Damaged ones count as not set.
pub fn environment(derived: &Value) -> Environment {
    saved::read_tree(derived).unwrap_or_default()
}

/// Returns them as the machine keeps them.
pub fn derived(environment: &Environment) -> Value {
    if environment.is_empty() { Value::Null } else { saved::write_tree(environment) }
}
