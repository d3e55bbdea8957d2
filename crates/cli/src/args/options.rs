//! Tables that define the options and subcommands, plus the types for a parsed command line.
//!
//! [`FLAGS`] drives the parser, the help, the man page, and the shell completions.
//!
//! The options in [`WorldOptions`] can come before or after the subcommand. For a tool such as
//! `cmu`, the first argument that isn't one of those options is passed to the tool, along with
//! everything after it.

use std::{ffi::OsString, net::IpAddr, path::PathBuf};

use clap_complete::Shell;
use dojo_classroom::results::LessonVersion;
use dojo_cluster::{aws_cli, cloudhsm_cli, cmu, kmu};
use dojo_lab::course::{Exercise, drill::Level};
use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_store::settings::WorldOptions;
use dojo_world::Tool;

use crate::{args::lookup, failure::Failure};

/// A parsed command line.
#[derive(Debug)]
pub(crate) struct CommandLine {
    pub action: Action,
    /// The names of the options that were accepted but have no effect on the action.
    pub ignored: Vec<&'static str>,
}

/// What a command line asks for.
#[derive(Debug)]
pub(crate) enum Action {
    Help(Topic),
    Version {
        verbose: bool,
    },
    /// Print the available lessons and presets.
    List {
        json: bool,
    },
    /// Print the completion script for the given shell, or the man page if the shell is `None`.
    Generate(Option<Shell>),
    /// Run a simulated tool. Holds `(tool, simulator options, the tool's own arguments)`.
    Tool(Tool, WorldOptions, Vec<OsString>),
    Command(Subcommand, Box<CommandArgs>),
    Shell(ShellOptions),
}

/// The subject of a help page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Topic {
    /// The overview page, a one-screen summary of the commands and the most common options.
    Overview,
    Command(Subcommand),
    Tool(Tool),
    Shell,
    Options,
    Environment,
    ExitStatus,
    Files,
    /// The whole manual, with the same content as the man page.
    All,
}

/// The help topics other than commands, keyed by the `NAME` in `hsm-dojo help NAME`.
pub(crate) const TOPICS: [(&str, Topic); 6] = [
    ("shell", Topic::Shell),
    ("options", Topic::Options),
    ("environment", Topic::Environment),
    ("exit-status", Topic::ExitStatus),
    ("files", Topic::Files),
    ("all", Topic::All),
];

/// A simulated tool, along with its `hsm-dojo` subcommand and the real program's name.
#[derive(Clone, Copy)]
pub(crate) struct ToolEntry {
    pub tool: Tool,
    /// The name that follows `hsm-dojo`, such as `cmu`.
    pub subcommand: &'static str,
    /// The real program's name, such as `cloudhsm_mgmt_util`. Running `hsm-dojo` through a link
    /// with this name starts the tool.
    pub program: &'static str,
}

impl ToolEntry {
    const fn new(tool: Tool, subcommand: &'static str, program: &'static str) -> Self {
        Self {
            tool,
            subcommand,
            program,
        }
    }
}

/// The simulated tools, in the order they appear in the help.
pub(crate) const TOOLS: [ToolEntry; 7] = [
    ToolEntry::new(Tool::Cmu, "cmu", cmu::PROGRAM),
    ToolEntry::new(Tool::Configure, "configure", "configure"),
    ToolEntry::new(Tool::Cli, "cli", cloudhsm_cli::PROGRAM),
    ToolEntry::new(Tool::ConfigureCli, "configure-cli", "configure-cli"),
    ToolEntry::new(
        Tool::ConfigurePkcs11,
        "configure-pkcs11",
        "configure-pkcs11",
    ),
    ToolEntry::new(Tool::Kmu, "kmu", kmu::PROGRAM),
    ToolEntry::new(Tool::Aws, "aws", aws_cli::PROGRAM),
];

pub(crate) fn tool_summary(tool: Tool) -> &'static str {
    match tool {
        Tool::Cmu => "Run the CloudHSM Management Utility (CMU)",
        Tool::Configure => "Configure CMU",
        Tool::Cli => "Run CloudHSM CLI",
        Tool::ConfigureCli => "Configure CloudHSM CLI",
        Tool::ConfigurePkcs11 => "Configure the PKCS #11 library",
        Tool::Kmu => "Run key_mgmt_util (KMU)",
        Tool::Aws => "Run the AWS CLI against the simulated account",
    }
}

/// Returns the names of the links that `install` must be able to create. `configure-pkcs11` is left
/// out because `install` skips that link instead of failing if the real program is in the way.
pub(crate) fn link_names() -> Vec<&'static str> {
    TOOLS
        .into_iter()
        .filter(|entry| entry.tool != Tool::ConfigurePkcs11)
        .map(|entry| entry.program)
        .collect()
}

/// Maps each `--generate` value to the shell to generate completions for. `None` means the man
/// page.
pub(crate) const GENERATE_FORMATS: [(&str, Option<Shell>); 5] = [
    ("man", None),
    ("bash", Some(Shell::Bash)),
    ("zsh", Some(Shell::Zsh)),
    ("fish", Some(Shell::Fish)),
    ("powershell", Some(Shell::PowerShell)),
];

/// The definition of a command-line option.
pub(crate) struct Flag {
    /// The long name, without the leading `--`.
    pub name: &'static str,
    /// The help text, without a final period. The first sentence also serves as the summary.
    pub description: &'static str,
    pub value: Value,
    /// Whether the option collects several values. If not, two different ones are an error.
    pub is_repeatable: bool,
    scope: Scope,
}

/// The kind of value that an option takes.
pub(crate) enum Value {
    None,
    Number,
    File,
    /// A file or a directory.
    Path,
    /// Free-form text. Holds the placeholder shown in the help, such as `ID`.
    Text(&'static str),
    /// One of a fixed set of values. Holds the placeholder shown in the help and a function that
    /// lists the allowed values.
    Choice(&'static str, fn() -> Vec<&'static str>),
    /// An optional value from a fixed set. Holds the placeholder shown in the help and a function
    /// that lists the allowed values, default first. A value must be written as `--name=value`.
    OptionalChoice(&'static str, fn() -> Vec<&'static str>),
}

/// The subcommands that accept an option.
enum Scope {
    /// The option applies to every command that uses a simulated environment, including the shell
    /// and the simulated tools.
    Simulation,
    /// The option is accepted wherever a [`Self::Simulation`] option is, but affects only the
    /// shell, the simulated tools, and the commands that provide tools or an endpoint.
    Execution,
    /// The option applies only to these subcommands. `None` means `hsm-dojo` without a subcommand.
    Only(&'static [Option<Subcommand>]),
}

const fn flag(name: &'static str, value: Value, scope: Scope, description: &'static str) -> Flag {
    Flag {
        name,
        description,
        value,
        is_repeatable: false,
        scope,
    }
}

const fn repeatable(
    name: &'static str,
    value: Value,
    scope: Scope,
    description: &'static str,
) -> Flag {
    Flag {
        is_repeatable: true,
        ..flag(name, value, scope, description)
    }
}

const TOP_LEVEL: Scope = Scope::Only(&[None]);
const ALL_EXCEPT_TOOLS: Scope = Scope::Only(&[
    None,
    Some(Subcommand::Run),
    Some(Subcommand::Init),
    Some(Subcommand::Install),
    Some(Subcommand::Serve),
    Some(Subcommand::Status),
    Some(Subcommand::Rehearse),
    Some(Subcommand::Audit),
    Some(Subcommand::Review),
    Some(Subcommand::Users),
    Some(Subcommand::Fault),
    Some(Subcommand::Check),
    Some(Subcommand::Certificate),
    Some(Subcommand::Verify),
    Some(Subcommand::Lesson),
    Some(Subcommand::Explain),
    Some(Subcommand::Runbook),
]);
const INIT: Scope = Scope::Only(&[Some(Subcommand::Init)]);
const REHEARSE: Scope = Scope::Only(&[Some(Subcommand::Rehearse)]);
const SERVE: Scope = Scope::Only(&[Some(Subcommand::Serve)]);
const CLUSTER_COMMANDS: Scope = Scope::Only(&[
    Some(Subcommand::Audit),
    Some(Subcommand::Check),
    Some(Subcommand::Fault),
    Some(Subcommand::Init),
    Some(Subcommand::Review),
    Some(Subcommand::Users),
]);
const JSON_COMMANDS: Scope = Scope::Only(&[
    None,
    Some(Subcommand::Status),
    Some(Subcommand::Rehearse),
    Some(Subcommand::Audit),
    Some(Subcommand::Review),
    Some(Subcommand::Users),
    Some(Subcommand::Fault),
    Some(Subcommand::Verify),
    Some(Subcommand::Explain),
]);

/// All command-line options, in the order they appear in the help.
pub(crate) const FLAGS: [Flag; 48] = [
    flag(
        "lesson",
        Value::Choice("ID", lookup::lesson_ids),
        TOP_LEVEL,
        "Start a lesson. Lessons begin on a simulated local computer instead of the client \
         instance",
    ),
    flag(
        "unaided",
        Value::None,
        TOP_LEVEL,
        "Take the lesson with only a ticket instead of instructions. Use this with --lesson",
    ),
    flag(
        "drill",
        Value::OptionalChoice("LEVEL", lookup::level_names),
        TOP_LEVEL,
        "Troubleshoot a broken cluster. For a users drill, LEVEL is the difficulty: easy \
         (default), medium, or hard for CMU, or cli-easy, cli-medium, or cli-hard for CloudHSM \
         CLI. The other topics are activation and quorum for CMU, and cli-activation and coverage \
         for CloudHSM CLI. You get a different drill each time. To repeat a specific drill, \
         pass its level and number to --lesson, as in --lesson drill-medium-4711",
    ),
    flag(
        "connect",
        Value::None,
        TOP_LEVEL,
        "Start a new lesson or drill already connected to the client instance",
    ),
    flag(
        "preset",
        Value::Choice("PRESET", lookup::preset_ids),
        Scope::Simulation,
        "Start from a preset (default: activation). For 'run', the default is active-cluster",
    ),
    flag(
        "sandbox",
        Value::Choice("PRESET", lookup::preset_ids),
        TOP_LEVEL,
        "Same as --preset",
    ),
    flag(
        "host",
        Value::Choice("HOST", lookup::flavour_ids),
        Scope::Simulation,
        "Set the operating system for a new environment. HOST is linux (default) or windows",
    ),
    flag(
        "seed",
        Value::Number,
        Scope::Simulation,
        "Make a new environment reproducible. Environments with the same seed get the same random \
         values. Setting a seed also stops the simulated clock from advancing between commands",
    ),
    flag(
        "state",
        Value::File,
        Scope::Simulation,
        "Keep the simulator's state in FILE between runs. HSM Dojo loads the state from this file \
         and saves it after every command",
    ),
    flag(
        "real-time",
        Value::None,
        Scope::Execution,
        "Wait for slow or unreachable HSMs in real time. By default, these delays are skipped",
    ),
    flag(
        "strict",
        Value::None,
        Scope::Execution,
        "Exit with status 69 at the first command that isn't simulated",
    ),
    flag(
        "force",
        Value::None,
        INIT,
        "Overwrite an existing state file",
    ),
    repeatable(
        "from",
        Value::Path,
        Scope::Only(&[Some(Subcommand::Init), Some(Subcommand::Review)]),
        "Read a real cluster from PATH, which is a file that check-cluster.sh saved or a directory \
         of saved output",
    ),
    repeatable(
        "subnets",
        Value::File,
        INIT,
        "Add your own subnets to the account. FILE is the JSON that 'aws ec2 describe-subnets' \
         prints for one Region",
    ),
    flag(
        "unconfigured",
        Value::None,
        INIT,
        "Start with a client that has no HSM IP address or certificate configured",
    ),
    flag(
        "kmu-wording",
        Value::Choice("FORM", lookup::kmu_wording_ids),
        INIT,
        "Choose the wording of key_mgmt_util's messages. FORM is page (default), which matches the \
         AWS user guide, or late, which scripts written since 2021 expect",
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
        CLUSTER_COMMANDS,
        "With 'init', set the new cluster's ID, or choose the cluster that --from copies. With \
         'audit', 'check', 'fault', 'review', or 'users', use this cluster instead of the most \
         recently active one",
    ),
    flag(
        "aws",
        Value::None,
        Scope::Only(&[Some(Subcommand::Install)]),
        "Never pass a call to the real AWS CLI, even if you've set an endpoint for its service",
    ),
    repeatable(
        "check",
        Value::Text("CONDITION"),
        Scope::Only(&[Some(Subcommand::Run)]),
        "After the command succeeds, check this condition (see 'hsm-dojo help check')",
    ),
    flag(
        "allow-unsimulated",
        Value::None,
        Scope::Only(&[Some(Subcommand::Check), Some(Subcommand::Run)]),
        "Succeed even if HSM Dojo skipped a call that it doesn't simulate. Without this option, \
         the exit status is 3",
    ),
    flag(
        "port",
        Value::Number,
        SERVE,
        "Listen on this TCP port (default: 4590). Use 0 to pick a free port",
    ),
    flag(
        "listen",
        Value::Text("ADDRESS"),
        SERVE,
        "Listen on this IP address (default: 127.0.0.1). Anyone who can connect can change the \
         simulated account",
    ),
    repeatable(
        "allow-host",
        Value::Text("NAME"),
        SERVE,
        "Also accept requests for this host name, such as a container's",
    ),
    flag(
        "any-subnet",
        Value::None,
        SERVE,
        "Accept subnet IDs that the account doesn't have, such as ones from another emulator",
    ),
    flag(
        "ec2-endpoint",
        Value::Text("URL"),
        SERVE,
        "Look up subnets in the EC2 emulator at URL, and create each cluster's security group there",
    ),
    repeatable(
        "set",
        Value::Text("NAME=VALUE"),
        REHEARSE,
        "Fill in one of the runbook's placeholders",
    ),
    repeatable(
        "assume",
        Value::Text("NAME=VALUE"),
        REHEARSE,
        "Change one of the assumptions in the report",
    ),
    repeatable(
        "file",
        Value::File,
        REHEARSE,
        "Copy one of your own files to the lab's home directory, under the same name. It's \
         never saved in a state file",
    ),
    flag(
        "cloudhsm-only",
        Value::None,
        REHEARSE,
        "Succeed even if the lab lacks programs that aren't CloudHSM's",
    ),
    repeatable(
        "accept",
        Value::Choice("CHECK", lookup::check_ids),
        REHEARSE,
        "Succeed even if the runbook causes a problem that this review check says must be fixed",
    ),
    flag("root", Value::None, REHEARSE, "Run a shell script as root"),
    flag(
        "dry-run",
        Value::None,
        REHEARSE,
        "Don't change the state file. This is the default",
    ),
    flag(
        "save",
        Value::None,
        REHEARSE,
        "With --state, save the runbook's changes in the state file",
    ),
    flag(
        "cleanup",
        Value::None,
        REHEARSE,
        "Also run the rollback, cleanup, and troubleshooting sections",
    ),
    flag(
        "list",
        Value::None,
        TOP_LEVEL,
        "List the available lessons and presets",
    ),
    flag(
        "json",
        Value::None,
        JSON_COMMANDS,
        "Print one JSON object per line",
    ),
    flag(
        "fail-on",
        Value::Choice("STATUS", lookup::failing_statuses),
        Scope::Only(&[Some(Subcommand::Review)]),
        "Exit with status 1 if a finding is at least this serious: 'must-fix' (the default) or \
         'warning'",
    ),
    flag(
        "csv",
        Value::None,
        Scope::Only(&[Some(Subcommand::Review), Some(Subcommand::Verify)]),
        "Print CSV. With 'review', there's one row for each key. With 'verify', there's one for \
         each attempt at a lesson or drill",
    ),
    flag(
        "markdown",
        Value::None,
        Scope::Only(&[Some(Subcommand::Review)]),
        "Print the whole report as Markdown, with its inventories and checksums",
    ),
    flag(
        "script",
        Value::None,
        Scope::Only(&[Some(Subcommand::Runbook)]),
        "Print check-cluster.sh, which saves what 'review --from' needs",
    ),
    flag(
        "gradebook",
        Value::None,
        Scope::Only(&[Some(Subcommand::Verify)]),
        "Print the course gradebook as CSV, with one row for each learner",
    ),
    repeatable(
        "exam",
        Value::Text("ID"),
        Scope::Only(&[Some(Subcommand::Verify)]),
        "Name an exercise that you assigned as an exam. In course grades, only that exam earns \
         points for its lesson",
    ),
    repeatable(
        "no-exam",
        Value::Text("ID"),
        Scope::Only(&[Some(Subcommand::Verify)]),
        "Name an exercise that some learners took as an exam, although you didn't assign one. In \
         course grades, the others keep their practice scores",
    ),
    flag(
        "generate",
        Value::Choice("FORMAT", generate_format_names),
        TOP_LEVEL,
        "Print the man page or a shell completion script. FORMAT is man, bash, zsh, fish, or \
         powershell",
    ),
    flag("help", Value::None, ALL_EXCEPT_TOOLS, "Show help"),
    flag("version", Value::None, TOP_LEVEL, "Show the version"),
    flag(
        "verbose",
        Value::None,
        TOP_LEVEL,
        "With --version, also show the version that result files record, which ends in a digest \
         of the simulator's code",
    ),
];

/// One of HSM Dojo's own subcommands, as opposed to a simulated tool. [`Self::summary`] describes
/// each one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Subcommand {
    Audit,
    Fault,
    Users,
    Init,
    Install,
    Run,
    Serve,
    Status,
    Check,
    Review,
    Rehearse,
    Certificate,
    Verify,
    Lesson,
    Explain,
    Runbook,
}

/// A [`Subcommand`]'s parsed arguments. If the subcommand doesn't accept an option, that option's
/// field keeps its default.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct CommandArgs {
    pub world_options: WorldOptions,
    pub operands: Vec<OsString>,
    pub json: bool,
    pub csv: bool,
    pub markdown: bool,
    /// Whether `runbook` prints the collection script.
    pub script: bool,
    pub gradebook: bool,
    /// The exercises that the instructor assigned as exams.
    pub exams: Vec<LessonVersion>,
    /// The exercises that the instructor says weren't assigned as exams.
    pub optional_exams: Vec<LessonVersion>,
    /// The least serious finding that makes `review` fail.
    pub fail_on: Option<ReviewStatus>,
    pub cluster_id: Option<String>,
    /// Whether the `aws` link from `install` keeps every call in the simulator.
    pub aws: bool,
    /// Whether `check` and `run` can succeed after a call that wasn't simulated.
    pub allow_unsimulated: bool,
    /// The values of `--check`.
    pub conditions: Vec<OsString>,
    pub init: InitOptions,
    pub serve: ServeOptions,
    pub rehearse: RehearseOptions,
}

/// The options that are specific to `hsm-dojo rehearse`.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct RehearseOptions {
    /// The `NAME=VALUE` arguments of `--set`.
    pub values: Vec<String>,
    /// The `NAME=VALUE` arguments of `--assume`.
    pub assumptions: Vec<String>,
    /// The paths given to `--file`.
    pub files: Vec<PathBuf>,
    pub cleanup: bool,
    pub cloudhsm_only: bool,
    pub accepted: Vec<ReviewCheck>,
    pub root: bool,
    pub dry_run: bool,
    pub save: bool,
}

/// The options that are specific to `hsm-dojo serve`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ServeOptions {
    pub port: Option<u16>,
    pub listen: Option<IpAddr>,
    pub allowed_hosts: Vec<String>,
    pub any_subnet: bool,
    pub ec2_endpoint: Option<Box<hyper::Uri>>,
}

/// The options that are specific to `hsm-dojo init`.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct InitOptions {
    /// Whether to overwrite an existing state file.
    pub force: bool,
    /// The files and directories that describe a real cluster.
    pub from: Vec<PathBuf>,
    pub subnets: Vec<PathBuf>,
    pub unconfigured: bool,
    pub kmu_wording: Option<kmu::Wording>,
    pub trust_anchor: Option<PathBuf>,
    pub cluster_id: Option<String>,
}

/// The options for `hsm-dojo` without a subcommand, which opens the emulated shell.
#[derive(Debug, Default)]
pub(crate) struct ShellOptions {
    /// The lesson or specific drill to start (`--lesson`).
    pub lesson: Option<Exercise>,
    /// The difficulty or topic of the drill to start (`--drill`). The seed determines which drill
    /// is chosen.
    pub drill: Option<Level>,
    /// Whether a new lesson or drill starts on the client instance (`--connect`).
    pub connect: bool,
    pub has_arguments: bool,
    pub world_options: WorldOptions,
}

impl Flag {
    /// Returns the first sentence of the description, for the overview and for shell completions.
    pub(crate) fn summary(&self) -> &'static str {
        self.description
            .split_once(". ")
            .map_or(self.description, |(first, _)| first)
    }

    /// Returns the one-letter form, such as `h` for `-h`.
    pub(crate) fn short(&self) -> Option<char> {
        match self.name {
            "help" => Some('h'),
            "version" => Some('V'),
            _ => None,
        }
    }

    /// Returns `true` if `command` accepts this option. Pass `None` for `hsm-dojo` on its own.
    pub(crate) fn applies_to(&self, command: Option<Subcommand>) -> bool {
        match self.scope {
            Scope::Simulation | Scope::Execution => !matches!(
                command,
                Some(
                    Subcommand::Verify
                        | Subcommand::Lesson
                        | Subcommand::Explain
                        | Subcommand::Runbook
                )
            ),
            Scope::Only(commands) => commands.contains(&command),
        }
    }

    /// Returns `true` if `command` accepts this option and acts on it.
    pub(crate) fn affects(&self, command: Subcommand) -> bool {
        match self.scope {
            Scope::Execution => matches!(
                command,
                Subcommand::Install | Subcommand::Run | Subcommand::Serve
            ),
            Scope::Simulation | Scope::Only(_) => self.applies_to(Some(command)),
        }
    }

    /// Returns `true` if this option can come before a simulated tool's own arguments.
    pub(crate) fn applies_to_tools(&self) -> bool {
        matches!(self.scope, Scope::Simulation | Scope::Execution)
    }
}

impl Subcommand {
    /// All subcommands, in the order they appear in the help.
    pub(crate) const ALL: [Self; 16] = [
        Self::Explain,
        Self::Run,
        Self::Init,
        Self::Install,
        Self::Serve,
        Self::Certificate,
        Self::Status,
        Self::Check,
        Self::Review,
        Self::Runbook,
        Self::Rehearse,
        Self::Audit,
        Self::Users,
        Self::Fault,
        Self::Verify,
        Self::Lesson,
    ];

    pub(crate) fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|command| command.name() == name)
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Audit => "audit",
            Self::Fault => "fault",
            Self::Users => "users",
            Self::Init => "init",
            Self::Install => "install",
            Self::Run => "run",
            Self::Serve => "serve",
            Self::Status => "status",
            Self::Check => "check",
            Self::Review => "review",
            Self::Rehearse => "rehearse",
            Self::Certificate => "certificate",
            Self::Verify => "verify",
            Self::Explain => "explain",
            Self::Lesson => "lesson",
            Self::Runbook => "runbook",
        }
    }

    pub(crate) fn synopsis(self) -> &'static str {
        match self {
            Self::Audit => "hsm-dojo audit FILE [ADDRESS] [--json]",
            Self::Fault => "hsm-dojo fault FILE [ADDRESS CHANGE | api CHANGE | add] [--json]",
            Self::Users => "hsm-dojo users FILE [ADDRESS] [--json]",
            Self::Init => "hsm-dojo init FILE [--from PATH] [OPTIONS]",
            Self::Run => "hsm-dojo run [--check CONDITION]... [OPTIONS] -- COMMAND",
            Self::Serve => "hsm-dojo serve FILE [--port NUMBER] [OPTIONS]",
            Self::Status => "hsm-dojo status FILE [--json]",
            Self::Check => "hsm-dojo check FILE CONDITION...",
            Self::Rehearse => {
                "hsm-dojo rehearse FILE [--set NAME=VALUE]... [OPTIONS] [-- ARGUMENTS]"
            }
            Self::Review => "hsm-dojo review (FILE | --from PATH...) [OPTIONS]",
            Self::Runbook => "hsm-dojo runbook [ID | --script]",
            Self::Certificate => "hsm-dojo certificate FILE",
            Self::Explain => "hsm-dojo explain [TEXT] [--json]",
            Self::Verify => "hsm-dojo verify FILE... [--json | --csv | --gradebook] [--exam ID]...",
            Self::Lesson => {
                "hsm-dojo lesson check FILE... | template [TOOL] | schema | answers DRILL..."
            }
            Self::Install => "hsm-dojo install DIR --state FILE [OPTIONS]",
        }
    }

    /// Returns the one-line description for the overview and for shell completions.
    pub(crate) fn summary(self) -> &'static str {
        match self {
            Self::Audit => "Print the HSM audit logs",
            Self::Fault => "List, inject, or clear HSM and API faults",
            Self::Users => "List the users on each HSM",
            Self::Init => "Create a simulated environment, or copy a real cluster",
            Self::Install => "Install the simulated tools under their real names",
            Self::Run => "Run a script or test suite in a temporary lab",
            Self::Serve => "Serve the CloudHSM API to AWS SDKs and Terraform",
            Self::Status => "Summarize the clusters and other resources in a state file",
            Self::Check => "Check that a state file meets the specified conditions",
            Self::Rehearse => "Test a runbook and report what it does",
            Self::Review => "Check whether a real or simulated cluster is ready for production",
            Self::Runbook => "Print a runbook, or the script that checks a real cluster",
            Self::Certificate => "Print the CA certificate that the cluster trusts",
            Self::Explain => "Look up a CloudHSM error, command, or term",
            Self::Verify => "Verify the result files that learners submit",
            Self::Lesson => "Test custom lessons, or print a lesson template or drill answers",
        }
    }

    /// Builds a usage error from `reason`, appending a period and this subcommand's synopsis.
    pub(crate) fn usage_error(self, reason: &str) -> Failure {
        Failure::Usage(format!("{reason}.\nUsage: {}", self.synopsis()))
    }
}

pub(super) fn generate_format_names() -> Vec<&'static str> {
    GENERATE_FORMATS.map(|(name, _)| name).to_vec()
}
