//! Adapters that run the HSM tools and the AWS CLI as programs on an emulated machine.
//!
//! The tools in `dojo-cluster` know nothing about machines. Each adapter takes the lab's [`World`]
//! from the program context, gives its tool access to the clusters, and forwards the tool's output.
//! The configure tools mostly edit files on the machine, so they're implemented here.

pub(crate) mod aws;
mod cloudhsm_cli;
mod cloudhsm_mgmt_util;
mod configure;
mod configure_cli;
mod configure_completion;
pub(super) mod configure_help;
mod configure_openssl;
mod configure_pkcs11;
mod configure_sdk5;
mod key_mgmt_util;
pub(super) mod openssl_module;
pub(crate) mod pkcs11_tool;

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
    cmu, kmu, secret,
};
use dojo_machine::{InstalledProgram, Interactive, ProgramCode, ProgramContext, View};

pub(crate) use self::{
    cloudhsm_cli::Cli, cloudhsm_mgmt_util::CloudhsmMgmtUtil, key_mgmt_util::KeyMgmtUtil,
};
use super::{ClientPaths, World};

const CMU: InstalledProgram = InstalledProgram::file("cmu", cmu::PROGRAM);
const CONFIGURE: InstalledProgram = InstalledProgram::file("configure", "configure");
const CLI: InstalledProgram = InstalledProgram::file("cli", cli::PROGRAM);
const CONFIGURE_CLI: InstalledProgram = InstalledProgram::file("configure-cli", "configure-cli");
const CONFIGURE_PKCS11: InstalledProgram =
    InstalledProgram::file("configure-pkcs11", "configure-pkcs11");
const CONFIGURE_ENGINE: InstalledProgram = InstalledProgram::file("configure-dyn", "configure-dyn");
const CONFIGURE_PROVIDER: InstalledProgram =
    InstalledProgram::file("configure-openssl-provider", "configure-openssl-provider");
const PKCS11_TOOL: InstalledProgram = InstalledProgram::file("pkcs11-tool", pkcs11_tool::PROGRAM);
const KMU: InstalledProgram = InstalledProgram::file("kmu", kmu::PROGRAM);
const AWS: InstalledProgram = InstalledProgram::linux("aws", &[aws_cli::PROGRAM]);
const AWS_ON_WINDOWS: InstalledProgram =
    InstalledProgram::windows("windows-aws", &[aws_cli::PROGRAM]);

/// Maps each tool's shell command name to its program ID.
pub(crate) const INSTALLED: &[InstalledProgram] = &[
    CMU,
    CONFIGURE,
    CLI,
    CONFIGURE_CLI,
    CONFIGURE_PKCS11,
    PKCS11_TOOL,
    KMU,
    AWS,
    AWS_ON_WINDOWS,
    CONFIGURE_ENGINE,
    CONFIGURE_PROVIDER,
];

/// The part of [`TOOL_CODE`] that a new lab needs to run CMU.
pub static CMU_CODE: &[ProgramCode] = &[
    ProgramCode::start_only::<CloudhsmMgmtUtil>(CMU.id),
    ProgramCode::start_only::<configure::Configure>(CONFIGURE.id),
];

/// The part of [`TOOL_CODE`] that a new lab needs to run CloudHSM CLI.
pub static CLI_CODE: &[ProgramCode] = &[
    ProgramCode::start_only::<Cli>(CLI.id),
    ProgramCode::start_only::<configure_cli::ConfigureCli>(CONFIGURE_CLI.id),
];

/// The code that runs and restores CMU, CloudHSM CLI, and their configure tools.
pub static TOOL_CODE: &[ProgramCode] = &[
    ProgramCode::of::<CloudhsmMgmtUtil>(CMU.id),
    ProgramCode::of::<configure::Configure>(CONFIGURE.id),
    ProgramCode::of::<Cli>(CLI.id),
    ProgramCode::of::<configure_cli::ConfigureCli>(CONFIGURE_CLI.id),
];

/// The code for KMU, the PKCS #11 and OpenSSL tools, and the AWS CLI, including the simulated AWS services. The
/// web app loads this group last.
pub static DEFERRED_TOOL_CODE: &[ProgramCode] = &[
    ProgramCode::of::<KeyMgmtUtil>(KMU.id),
    ProgramCode::of::<configure_pkcs11::ConfigurePkcs11>(CONFIGURE_PKCS11.id),
    ProgramCode::of::<pkcs11_tool::Pkcs11Tool>(PKCS11_TOOL.id),
    ProgramCode::of::<configure_openssl::ConfigureEngine>(CONFIGURE_ENGINE.id),
    ProgramCode::of::<configure_openssl::ConfigureProvider>(CONFIGURE_PROVIDER.id),
    ProgramCode::of::<aws::Aws>(AWS.id),
    ProgramCode::of::<aws::Aws>(AWS_ON_WINDOWS.id),
];

/// A tool that a script can run directly, without an emulated shell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tool {
    /// CloudHSM Management Utility, `cloudhsm_mgmt_util`.
    Cmu,
    /// The Client SDK 3 configure tool, `configure`.
    Configure,
    /// CloudHSM CLI, `cloudhsm-cli`.
    Cli,
    /// The configure tool for CloudHSM CLI, `configure-cli`.
    ConfigureCli,
    /// Key Management Utility, `key_mgmt_util`.
    Kmu,
    /// The AWS CLI, `aws`.
    Aws,
    /// The configure tool for the PKCS #11 library, `configure-pkcs11`.
    ConfigurePkcs11,
}

impl Tool {
    pub(super) const fn installed(self) -> &'static InstalledProgram {
        match self {
            Self::Cmu => &CMU,
            Self::Configure => &CONFIGURE,
            Self::Cli => &CLI,
            Self::ConfigureCli => &CONFIGURE_CLI,
            Self::Kmu => &KMU,
            Self::Aws => &AWS,
            Self::ConfigurePkcs11 => &CONFIGURE_PKCS11,
        }
    }
}

const WRONG_WORLD: &str = "the HSM tools should only be installed in a lab's world";

fn lab_world(world: &dyn dojo_machine::World) -> &World {
    <dyn Any>::downcast_ref(world).expect(WRONG_WORLD)
}

fn lab_world_mut(world: &mut dyn dojo_machine::World) -> &mut World {
    <dyn Any>::downcast_mut(world).expect(WRONG_WORLD)
}

/// Returns `true` if a tool is at a password prompt that doesn't echo input.
fn is_at_hidden_prompt(tool: &dyn Interactive, view: View) -> bool {
    match tool.waiting(view) {
        Waiting::Line(prompt) | Waiting::Keyboard(prompt) => !prompt.echoes(),
        _ => false,
    }
}

/// Prepares a line for recording by replacing each password with a placeholder that contains its
/// digest.
fn redact_passwords(tool: &dyn Interactive, line: &str, view: View) -> String {
    let world = lab_world(view.world);
    if is_at_hidden_prompt(tool, view) {
        return secret::stand_in(&world.salt, line);
    }
    secret::with_stand_ins(&world.salt, line, tool.password_ranges(line, view))
}

/// Explains a format problem in the client's `customerCA.crt`. Returns `None` if the file is
/// missing, is the correct trust anchor, or has no recognizable format problem.
fn explain_trust_anchor(world: &World) -> Option<String> {
    let path = world.instance.flavour.customer_ca();
    let file = world.instance.read_file(path)?;
    if world.has_correct_certificate(world.cluster.current()) {
        return None;
    }
    diagnosis::explain(path, file, Expected::Certificate)
}

/// Handles a lone `--version` or `-V` argument for the 2026 release of Client SDK 5. Returns `true`
/// if it printed the version.
fn try_print_version(program: &str, arguments: &[String], context: &mut ProgramContext) -> bool {
    if !matches!(arguments, [only] if only == "--version" || only == "-V") {
        return false;
    }
    match super::cli_release(context.machine()) {
        // Let the argument parser print the 2023 version number, which is in the `CommandSpec`.
        ClientSdk::V5_8 => return false,
        release => context.print_line(&format!("{program} {}", release.number())),
    }
    true
}

/// Decodes CloudHSM CLI's environment variables from the opaque `derived` value that the machine
/// keeps for each process. Returns an empty environment if the value is invalid.
pub(crate) fn decode_environment(derived: &Value) -> Environment {
    saved::try_from_value(derived).unwrap_or_default()
}

/// Encodes CloudHSM CLI's environment variables as the opaque value that the machine keeps for each
/// process. This is the inverse of [`decode_environment`].
pub(crate) fn encode_environment(environment: &Environment) -> Value {
    if environment.is_empty() {
        Value::Null
    } else {
        saved::to_value(environment)
    }
}
