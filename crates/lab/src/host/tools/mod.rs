//! The tools of the cluster as programs of a machine.

mod aws;
mod cloudhsm_cli;
mod cloudhsm_mgmt_util;
mod configure;
mod configure_cli;
mod key_mgmt_util;

use std::any::Any;

use dojo_base::{
    diagnosis::{self, Expected},
    program::Waiting,
    saved::{self, Value},
    versions::ClientSdk,
};
use dojo_cluster::{
    aws_cli,
    cloudhsm_cli::{self as cli, Environment},
    cmu, kmu,
    secret::{self, Secret},
};
use dojo_machine::{Code, Installed, Interactive, ProgramContext, View};

pub use self::{
    cloudhsm_cli::Cli, cloudhsm_mgmt_util::CloudhsmMgmtUtil, key_mgmt_util::KeyMgmtUtil,
};
use super::{ClientPaths, World};

const CMU: Installed = Installed::file("cmu", cmu::PROGRAM);
const CONFIGURE: Installed = Installed::file("configure", "configure");
const CLI: Installed = Installed::file("cli", cli::PROGRAM);
const CONFIGURE_CLI: Installed = Installed::file("configure-cli", "configure-cli");
const KMU: Installed = Installed::file("kmu", kmu::PROGRAM);
const AWS: Installed = Installed::linux("aws", &[aws_cli::PROGRAM]);
const AWS_ON_WINDOWS: Installed = Installed::windows("windows-aws", &[aws_cli::PROGRAM]);

/// How a shell finds the tools.
pub const INSTALLED: &[Installed] = &[CMU, CONFIGURE, CLI, CONFIGURE_CLI, KMU, AWS, AWS_ON_WINDOWS];

/// The code of the tools.
pub static TOOL_CODE: &[Code] = &[
    Code::of::<CloudhsmMgmtUtil>(CMU.id),
    Code::of::<configure::Configure>(CONFIGURE.id),
    Code::of::<Cli>(CLI.id),
    Code::of::<configure_cli::ConfigureCli>(CONFIGURE_CLI.id),
];

/// The code of the tools that come last: KMU, and the AWS CLI with the service behind it.
pub static LATE_CODE: &[Code] = &[
    Code::of::<KeyMgmtUtil>(KMU.id),
    Code::of::<aws::Aws>(AWS.id),
    Code::of::<aws::Aws>(AWS_ON_WINDOWS.id),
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
    /// `key_mgmt_util`.
    Kmu,
    /// `aws`.
    Aws,
}

impl Tool {
    pub(super) const fn installed(self) -> &'static Installed {
        match self {
            Self::Cmu => &CMU,
            Self::Configure => &CONFIGURE,
            Self::Cli => &CLI,
            Self::ConfigureCli => &CONFIGURE_CLI,
            Self::Kmu => &KMU,
            Self::Aws => &AWS,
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

/// Returns true while a tool asks for a password, and does not show it.
fn hides_entry(tool: &dyn Interactive, view: View) -> bool {
    matches!(tool.waiting(view), Waiting::Line(prompt) | Waiting::Keyboard(prompt) if !prompt.echoes())
}

/// Returns a line for a tool with a stand-in for each password.
fn with_stand_ins(tool: &dyn Interactive, line: &str, view: View) -> String {
    let World { salt, cluster, .. } = lab_world(view.world);
    // People type a password alone where they expect a hidden prompt. With a digit it is no command.
    let (word, mut users) = (
        line.trim(),
        cluster.nodes().iter().flat_map(|node| node.hsm().users()),
    );
    let is_no_command = word.contains(|c: char| c.is_ascii_digit()) && !word.contains(['_', ' ']);
    let typed = Secret::new(salt, word);
    match hides_entry(tool, view) {
        false if is_no_command && users.any(|user| user.has_password(&typed)) => {
            secret::stand_in(salt, word)
        }
        true => secret::stand_in(salt, line),
        false => secret::with_stand_ins(salt, line, tool.passwords(line, view)),
    }
}

/// Explains what's wrong with the format of the client's `customerCA.crt`, if that's why the cluster doesn't accept it.
fn explain_trust_anchor(world: &World) -> Option<String> {
    let path = world.instance.flavour.customer_ca();
    let file = world
        .instance
        .bytes(path)
        .filter(|_| !world.has_right_certificate())?;
    diagnosis::explain(path, file, Expected::Certificate)
}

/// Answers `--version` for a program of the Client SDK 5 of 2026. Returns false for any other arguments or machine.
fn tells_version(program: &str, arguments: &[String], context: &mut ProgramContext) -> bool {
    if !matches!(arguments, [only] if only == "--version" || only == "-V") {
        return false;
    }
    match context.machine().era.versions().client_sdk {
        // The tool's table has this version.
        ClientSdk::V5_8 => return false,
        ClientSdk::V5_17 => context.line(&format!("{program} 5.17.2")),
    }
    true
}

/// Returns the variables of CloudHSM CLI that a machine keeps for it. Damaged ones count as not set.
pub fn environment(derived: &Value) -> Environment {
    saved::read_tree(derived).unwrap_or_default()
}

/// Returns them as the machine keeps them.
pub fn derived(environment: &Environment) -> Value {
    if environment.is_empty() {
        Value::Null
    } else {
        saved::write_tree(environment)
    }
}
