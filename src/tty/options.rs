//! The options and subcommands of the program.
//!
//! [`FLAGS`] has every option. The parser refuses any other, and the help, the man page and the completions show these.
//!
//! [`WorldOptions`] may stand before or after the name of a subcommand.
//! What follows them at the name of a tool, such as `cmu`, belongs to that tool.

use std::{ffi::OsString, path::PathBuf};

use clap_complete::Shell;
use dojo_cluster::{aws_cli, cloudhsm_cli, cmu, kmu};

use super::{failure::Failure, lookup};
use crate::{
    course::{Exercise, drill::Level},
    host::{Flavour, Preset, Tool},
};

/// What the program is to do.
#[derive(Debug)]
pub(super) enum Task {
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
    Command(Subcommand, Request),
    /// Open the host shell.
    Shell(Options),
}

/// What a usage text is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Topic {
    /// The commands, in short.
    Overview,
    /// Everything.
    All,
    /// A subcommand on a state file.
    Command(Subcommand),
    /// A tool.
    Tool(Tool),
}

/// The tools of the real machine that this program stands in for: each with its subcommand and with its real name.
pub(super) const TOOLS: [(Tool, &str, &str); 6] = [
    (Tool::Cmu, "cmu", cmu::PROGRAM),
    (Tool::Configure, "configure", "configure"),
    (Tool::Cli, "cli", cloudhsm_cli::PROGRAM),
    (Tool::ConfigureCli, "configure-cli", "configure-cli"),
    (Tool::Kmu, "kmu", kmu::PROGRAM),
    (Tool::Aws, "aws", aws_cli::PROGRAM),
];

/// Returns the names of the links that `install` makes. One for `aws` hides the real program, so it is made on request.
pub(super) fn links(with_aws: bool) -> Vec<&'static str> {
    TOOLS.into_iter().filter(|(tool, ..)| with_aws || *tool != Tool::Aws).map(|(.., name)| name).collect()
}

/// What `--generate` prints: the man page, or the completions for a shell.
pub(super) const TEXTS: [(&str, Option<Shell>); 5] = [
    ("man", None),
    ("bash", Some(Shell::Bash)),
    ("zsh", Some(Shell::Zsh)),
    ("fish", Some(Shell::Fish)),
    ("powershell", Some(Shell::PowerShell)),
];

/// An option.
pub(super) struct Flag {
    /// What follows `--`.
    pub name: &'static str,
    /// What it means.
    pub what: &'static str,
    pub value: Value,
    takers: Takers,
}

/// The value of an option.
pub(super) enum Value {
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
    Flag { name, what, value, takers }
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
pub(super) const FLAGS: [Flag; 20] = [
    flag("lesson", Value::Word("ID", lookup::lessons), SHELL, "take a lesson; it begins at your own computer"),
    flag(
        "drill",
        Value::OptionalWord("LEVEL", lookup::levels),
        SHELL,
        "repair a broken cluster: easy, medium, hard, coverage or quorum, another one each time; --lesson drill-LEVEL-NUMBER \
         plays one again",
    ),
    flag("preset", Value::Word("PRESET", lookup::presets), Takers::Every, "begin in the world of a preset"),
    flag("sandbox", Value::Word("PRESET", lookup::presets), SHELL, "the same"),
    flag(
        "host",
        Value::Word("HOST", lookup::flavours),
        Takers::Every,
        "machines of a new world: linux (usual) or windows",
    ),
    flag(
        "seed",
        Value::Number,
        Takers::Every,
        "the same number gives the same random values in a new world, and no time passes between commands",
    ),
    flag("state", Value::File, Takers::Every, "keep the world in FILE after every command, and continue from there"),
    flag(
        "real-time",
        Value::None,
        Takers::Every,
        "wait for slow and unreachable HSMs as long as in the lab (usual: waiting is skipped)",
    ),
    flag("strict", Value::None, Takers::Every, "end the run with status 69 at the first command that is not simulated"),
    flag("force", Value::None, INIT, "replace the world that the file of 'init' has already"),
    flag("unconfigured", Value::None, INIT, "begin with a client that has no address and no certificate"),
    flag("trust-anchor", Value::File, INIT, "begin with a cluster that trusts the certificate in FILE: your own CA"),
    flag("cluster-id", Value::Text("ID"), INIT, "begin with a cluster of this id"),
    flag(
        "aws",
        Value::None,
        Takers::Only(&[Some(Subcommand::Install)]),
        "let 'install' make a link for aws, too; it hides the real one",
    ),
    flag("list", Value::None, SHELL, "list lessons and presets"),
    flag("json", Value::None, LISTS, "print one JSON object a line"),
    flag(
        "csv",
        Value::None,
        Takers::Only(&[Some(Subcommand::Verify)]),
        "let 'verify' print a row for each attempt, as CSV",
    ),
    flag(
        "generate",
        Value::Word("TEXT", texts),
        SHELL,
        "print the man page (man), or the completions for a shell: bash, zsh, fish or powershell",
    ),
    flag("help", Value::None, NO_TOOL, "show the help; -h, and the help of a command, is short"),
    flag("version", Value::None, SHELL, "show the version"),
];

/// A subcommand that is no tool.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Subcommand {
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
pub(super) struct WorldOptions {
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
pub(super) struct Request {
    pub given: WorldOptions,
    /// The arguments that are not options.
    pub words: Vec<OsString>,
    pub json: bool,
    pub csv: bool,
    /// `install` makes a link for `aws`.
    pub aws: bool,
    pub init: InitOptions,
}

/// The options that only `init` has.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct InitOptions {
    /// Replace a world that exists.
    pub force: bool,
    pub unconfigured: bool,
    pub trust_anchor: Option<PathBuf>,
    pub cluster_id: Option<String>,
}

/// How the host shell opens.
#[derive(Debug, Default)]
pub(super) struct Options {
    /// Lesson or drill.
    pub lesson: Option<Exercise>,
    /// A drill of this level, with a number that follows from the seed.
    pub drill: Option<Level>,
    /// Which world.
    pub given: WorldOptions,
}

impl Flag {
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
    pub fn form(self) -> &'static str {
        match self {
            Self::Audit => "hsm-dojo audit FILE [ADDRESS] [--json]",
            Self::Fault => "hsm-dojo fault FILE [ADDRESS CHANGE | add] [--json]",
            Self::Users => "hsm-dojo users FILE [ADDRESS] [--json]",
            Self::Init => {
                "hsm-dojo init FILE [--preset PRESET] [--unconfigured] [--trust-anchor FILE] [--force] [OPTION]..."
            }
            Self::Check => "hsm-dojo check FILE FACT...",
            Self::Certificate => "hsm-dojo certificate FILE",
            Self::Verify => "hsm-dojo verify FILE... [--json | --csv]",
            Self::Lesson => "hsm-dojo lesson check FILE... | template | schema | answers DRILL...",
            Self::Install => "hsm-dojo install DIR --state FILE [--preset PRESET] [--aws] [--strict] [OPTION]...",
        }
    }

    /// Returns what it does.
    pub fn what(self) -> &'static str {
        match self {
            Self::Audit => "print the audit logs",
            Self::Fault => "list the HSMs with their faults, or change one",
            Self::Users => "print the users of each HSM",
            Self::Init => "begin a world in a file",
            Self::Install => "make links under the names of the real programs, and their client folder",
            Self::Check => "end with status 1 unless all facts hold",
            Self::Certificate => "print the certificate that the cluster trusts",
            Self::Verify => "replay results that learners have handed in",
            Self::Lesson => "test a lesson of your own; print a template, or the answers of a drill",
        }
    }

    /// Returns an error about the arguments, with the right form.
    pub fn usage(self, why: &str) -> Failure {
        Failure::Usage(format!("{why}; say: {}.", self.form()))
    }
}

/// Returns the name of every text of `--generate`.
fn texts() -> Vec<&'static str> {
    TEXTS.map(|(name, _)| name).to_vec()
}
