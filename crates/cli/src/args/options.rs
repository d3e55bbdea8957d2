//! The options and subcommands of the program.
//!
//! [`FLAGS`] has every option. The parser refuses any other, and the help, the man page and the completions show these.
//!
//! [`WorldOptions`] may stand before or after the name of a subcommand.
//! What follows them at the name of a tool, such as `cmu`, belongs to that tool.

use std::{ffi::OsString, path::PathBuf};

use clap_complete::Shell;
use dojo_cluster::{aws_cli, cloudhsm_cli, cmu, kmu};
use dojo_lab::{
    course::{Exercise, drill::Level},
    host::{Flavour, Preset, Tool},
};

use crate::{failure::Failure, world::lookup};

/// What the program is to do.
#[derive(Debug)]
pub(crate) enum Action {
    /// Print a usage text.
    Help(Topic),
    /// Print the version.
    Version,
    /// Print the lessons and presets, as JSON if true.
    List(bool),
    /// Print the completions for a shell, or else the man page.
    Generate(Option<Shell>),
    /// Run a tool of the real machine with these arguments.
    Tool(Tool, WorldOptions, Vec<OsString>),
    /// Run a subcommand on a state file.
    Command(Subcommand, CommandArgs),
    /// Open the host shell.
    Shell(ShellOptions),
}

/// What a help page is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Topic {
    /// The commands and the most common options, on one screen.
    Overview,
    /// A subcommand on a state file.
    Command(Subcommand),
    /// A tool.
    Tool(Tool),
    Shell,
    Options,
    Environment,
    ExitStatus,
    Files,
    /// Every other page, as in the man page.
    All,
}

/// The help topics that aren't commands, by the name that follows `hsm-dojo help`.
pub(crate) const TOPICS: [(&str, Topic); 6] = [
    ("shell", Topic::Shell),
    ("options", Topic::Options),
    ("environment", Topic::Environment),
    ("exit-status", Topic::ExitStatus),
    ("files", Topic::Files),
    ("all", Topic::All),
];

/// The tools of the real machine that this program stands in for: each with its subcommand and with its real name.
pub(crate) const TOOLS: [(Tool, &str, &str); 6] = [
    (Tool::Cmu, "cmu", cmu::PROGRAM),
    (Tool::Configure, "configure", "configure"),
    (Tool::Cli, "cli", cloudhsm_cli::PROGRAM),
    (Tool::ConfigureCli, "configure-cli", "configure-cli"),
    (Tool::Kmu, "kmu", kmu::PROGRAM),
    (Tool::Aws, "aws", aws_cli::PROGRAM),
];

/// Returns the one-line description of a tool's subcommand.
pub(crate) fn tool_summary(tool: Tool) -> &'static str {
    match tool {
        Tool::Cmu => "Run the CloudHSM Management Utility (CMU)",
        Tool::Configure => "Configure CMU",
        Tool::Cli => "Run CloudHSM CLI",
        Tool::ConfigureCli => "Configure CloudHSM CLI",
        Tool::Kmu => "Run key_mgmt_util (KMU)",
        Tool::Aws => "Run the AWS CLI against the simulated account",
    }
}

/// Returns the names of the links that `install` makes. One for `aws` hides the real program, so it is made on request.
pub(crate) fn link_names(with_aws: bool) -> Vec<&'static str> {
    TOOLS
        .into_iter()
        .filter(|(tool, ..)| with_aws || *tool != Tool::Aws)
        .map(|(.., name)| name)
        .collect()
}

/// What `--generate` prints: the man page, or the completions for a shell.
pub(crate) const TEXTS: [(&str, Option<Shell>); 5] = [
    ("man", None),
    ("bash", Some(Shell::Bash)),
    ("zsh", Some(Shell::Zsh)),
    ("fish", Some(Shell::Fish)),
    ("powershell", Some(Shell::PowerShell)),
];

/// An option.
pub(crate) struct Flag {
    /// What follows `--`.
    pub name: &'static str,
    /// The description, without a final period. Its first sentence has to work alone as a summary.
    pub what: &'static str,
    pub value: Value,
    takers: Takers,
}

/// The value of an option.
pub(crate) enum Value {
    None,
    Number,
    File,
    /// Any word, which the help calls by this name.
    Text(&'static str),
    /// One of these words, which the help calls by this name.
    Word(&'static str, fn() -> Vec<&'static str>),
    /// The same, or nothing for the first of them. The word follows `=`.
    OptionalWord(&'static str, fn() -> Vec<&'static str>),
}

/// The subcommands that take an option.
enum Takers {
    /// All that have a world, the tools too.
    Every,
    /// These; `None` is the program without a subcommand.
    Only(&'static [Option<Subcommand>]),
}

const fn flag(name: &'static str, value: Value, takers: Takers, what: &'static str) -> Flag {
    Flag {
        name,
        what,
        value,
        takers,
    }
}

const SHELL: Takers = Takers::Only(&[None]);
const NO_TOOL: Takers = Takers::Only(&[
    None,
    Some(Subcommand::Init),
    Some(Subcommand::Install),
    Some(Subcommand::Audit),
    Some(Subcommand::Users),
    Some(Subcommand::Fault),
    Some(Subcommand::Check),
    Some(Subcommand::Certificate),
    Some(Subcommand::Verify),
    Some(Subcommand::Lesson),
]);
const INIT: Takers = Takers::Only(&[Some(Subcommand::Init)]);
const LISTS: Takers = Takers::Only(&[
    None,
    Some(Subcommand::Audit),
    Some(Subcommand::Users),
    Some(Subcommand::Fault),
    Some(Subcommand::Verify),
]);

/// Every option.
pub(crate) const FLAGS: [Flag; 20] = [
    flag(
        "lesson",
        Value::Word("ID", lookup::lesson_ids),
        SHELL,
        "Start a lesson. Lessons begin on a simulated local computer instead of the client instance",
    ),
    flag(
        "drill",
        Value::OptionalWord("LEVEL", lookup::level_names),
        SHELL,
        "Troubleshoot a broken cluster. LEVEL is easy (default), medium, hard, coverage, or quorum. You get a \
         different drill each time. To repeat a specific drill, pass its level and number to --lesson, as in --lesson \
         drill-medium-4711",
    ),
    flag(
        "preset",
        Value::Word("PRESET", lookup::preset_ids),
        Takers::Every,
        "Start from a preset scenario (default: activation)",
    ),
    flag(
        "sandbox",
        Value::Word("PRESET", lookup::preset_ids),
        SHELL,
        "Same as --preset",
    ),
    flag(
        "host",
        Value::Word("HOST", lookup::flavour_ids),
        Takers::Every,
        "Set the operating system for a new environment. HOST is linux (default) or windows",
    ),
    flag(
        "seed",
        Value::Number,
        Takers::Every,
        "Make a new environment reproducible. Environments with the same seed get the same random values. Setting a \
         seed also stops the simulated clock from advancing between commands",
    ),
    flag(
        "state",
        Value::File,
        Takers::Every,
        "Keep the simulator's state in FILE between runs. HSM Dojo loads the state from this file and saves it after \
         every command",
    ),
    flag(
        "real-time",
        Value::None,
        Takers::Every,
        "Wait for slow or unreachable HSMs in real time. By default, these delays are skipped",
    ),
    flag(
        "strict",
        Value::None,
        Takers::Every,
        "Exit with status 69 at the first command that isn't simulated",
    ),
    flag(
        "force",
        Value::None,
        INIT,
        "Overwrite an existing state file",
    ),
    flag(
        "unconfigured",
        Value::None,
        INIT,
        "Start with a client that has no HSM IP address or certificate configured",
    ),
    flag(
        "trust-anchor",
        Value::File,
        INIT,
        "Create a cluster that trusts your own CA. FILE is the CA certificate",
    ),
    flag(
        "cluster-id",
        Value::Text("ID"),
        INIT,
        "Specify the new cluster's ID",
    ),
    flag(
        "aws",
        Value::None,
        Takers::Only(&[Some(Subcommand::Install)]),
        "Also create a link named 'aws'. This link overrides the real AWS CLI if it comes first in your PATH",
    ),
    flag(
        "list",
        Value::None,
        SHELL,
        "List the available lessons and presets",
    ),
    flag("json", Value::None, LISTS, "Print one JSON object per line"),
    flag(
        "csv",
        Value::None,
        Takers::Only(&[Some(Subcommand::Verify)]),
        "Print the results as CSV, with one row \
         for each attempt at a lesson or drill",
    ),
    flag(
        "generate",
        Value::Word("FORMAT", texts),
        SHELL,
        "Print the man page or a shell completion script. FORMAT is man, bash, zsh, fish, or powershell",
    ),
    flag("help", Value::None, NO_TOOL, "Show help"),
    flag("version", Value::None, SHELL, "Show the version"),
];

/// A subcommand that is no tool.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Subcommand {
    /// Print audit logs.
    Audit,
    /// List or change the conditions of HSMs.
    Fault,
    /// Print the users of the HSMs.
    Users,
    /// Begin a world.
    Init,
    /// Make links in a folder.
    Install,
    /// Test facts.
    Check,
    /// Print the trust anchor.
    Certificate,
    /// Replay results.
    Verify,
    /// Test a lesson of one's own.
    Lesson,
}

/// The options that say which world a command is for.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct WorldOptions {
    /// State file.
    pub state: Option<PathBuf>,
    /// Preset of a new world.
    pub preset: Option<Preset>,
    /// Seed of a new world.
    pub seed: Option<u64>,
    /// Flavour of the machines of a new world.
    pub flavour: Option<Flavour>,
    /// End at the first command that is not simulated.
    pub strict: bool,
    /// Waiting takes as long as in the lab.
    pub real_time: bool,
}

/// The arguments of a subcommand.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct CommandArgs {
    pub world_options: WorldOptions,
    /// The arguments that are not options.
    pub operands: Vec<OsString>,
    pub json: bool,
    pub csv: bool,
    /// `install` makes a link for `aws`.
    pub aws: bool,
    pub init: InitOptions,
}

/// The options that only `init` has.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct InitOptions {
    /// Replace a world that exists.
    pub force: bool,
    pub unconfigured: bool,
    pub trust_anchor: Option<PathBuf>,
    pub cluster_id: Option<String>,
}

/// How the host shell opens.
#[derive(Debug, Default)]
pub(crate) struct ShellOptions {
    /// Lesson or drill.
    pub lesson: Option<Exercise>,
    /// A drill of this level, with a number that follows from the seed.
    pub drill: Option<Level>,
    /// Which world.
    pub world_options: WorldOptions,
}

impl Flag {
    /// Returns the first sentence of the description, for the overview and for shell completions.
    pub fn summary(&self) -> &'static str {
        self.what
            .split_once(". ")
            .map_or(self.what, |(first, _)| first)
    }

    /// Returns the letter that stands for it.
    pub fn letter(&self) -> Option<char> {
        match self.name {
            "help" => Some('h'),
            "version" => Some('V'),
            _ => None,
        }
    }

    /// Returns true if this subcommand takes it; `None` is the program without a subcommand.
    pub fn is_for(&self, command: Option<Subcommand>) -> bool {
        match self.takers {
            Takers::Every => !matches!(command, Some(Subcommand::Verify | Subcommand::Lesson)),
            Takers::Only(commands) => commands.contains(&command),
        }
    }

    /// Returns true if it may stand before the arguments of a tool.
    pub fn is_for_tools(&self) -> bool {
        matches!(self.takers, Takers::Every)
    }
}

impl Subcommand {
    /// Every subcommand.
    pub const ALL: [Self; 9] = [
        Self::Init,
        Self::Install,
        Self::Certificate,
        Self::Check,
        Self::Audit,
        Self::Users,
        Self::Fault,
        Self::Verify,
        Self::Lesson,
    ];

    /// Finds a subcommand by its word.
    pub fn find(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|own| own.name() == word)
    }

    /// Returns the word that selects it.
    pub fn name(self) -> &'static str {
        match self {
            Self::Audit => "audit",
            Self::Fault => "fault",
            Self::Users => "users",
            Self::Init => "init",
            Self::Install => "install",
            Self::Check => "check",
            Self::Certificate => "certificate",
            Self::Verify => "verify",
            Self::Lesson => "lesson",
        }
    }

    /// Returns how it is called.
    pub fn synopsis(self) -> &'static str {
        match self {
            Self::Audit => "hsm-dojo audit FILE [ADDRESS] [--json]",
            Self::Fault => "hsm-dojo fault FILE [ADDRESS CHANGE | add] [--json]",
            Self::Users => "hsm-dojo users FILE [ADDRESS] [--json]",
            Self::Init => "hsm-dojo init FILE [OPTIONS]",
            Self::Check => "hsm-dojo check FILE CONDITION...",
            Self::Certificate => "hsm-dojo certificate FILE",
            Self::Verify => "hsm-dojo verify FILE... [--json | --csv]",
            Self::Lesson => "hsm-dojo lesson check FILE... | template | schema | answers DRILL...",
            Self::Install => "hsm-dojo install DIR --state FILE [OPTIONS]",
        }
    }

    /// Returns what it does.
    pub fn summary(self) -> &'static str {
        match self {
            Self::Audit => "Print the HSM audit logs",
            Self::Fault => "List, inject, or clear HSM faults",
            Self::Users => "List the users on each HSM",
            Self::Init => "Create a state file with a new simulated environment",
            Self::Install => "Install the simulated tools under their real names",
            Self::Check => "Check that a state file meets the specified conditions",
            Self::Certificate => "Print the CA certificate that the cluster trusts",
            Self::Verify => "Verify the result files that learners submit",
            Self::Lesson => "Test custom lessons, or print a lesson template or drill answers",
        }
    }

    /// Returns an error about the arguments, with the right form.
    pub fn usage_error(self, why: &str) -> Failure {
        Failure::Usage(format!("{why}.\nUsage: {}", self.synopsis()))
    }
}

/// Returns the name of every text of `--generate`.
fn texts() -> Vec<&'static str> {
    TEXTS.map(|(name, _)| name).to_vec()
}
