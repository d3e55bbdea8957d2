//! Help pages on general topics, as opposed to individual commands.

use super::{
    SUMMARY, option_table,
    page::{Block, Page},
};
use crate::{
    args::options::{Flag, Subcommand},
    interactive::shell,
};

/// The ways to run `hsm-dojo` without a subcommand.
pub(super) const SHELL_SYNOPSES: [&str; 4] = [
    "hsm-dojo [--preset PRESET] [--state FILE] [OPTIONS]",
    "hsm-dojo --lesson ID [--connect] [--state FILE]",
    "hsm-dojo --drill[=LEVEL] [--state FILE]",
    "hsm-dojo --list [--json]",
];

pub(super) const SHELL_EXAMPLES: [&str; 3] = [
    "hsm-dojo --lesson activate-linux",
    "hsm-dojo --drill=medium",
    "hsm-dojo --preset three-hsms",
];

pub(super) fn shell() -> Page {
    let mut page = vec![Block::Heading("Usage"), Block::code(SHELL_SYNOPSES)];
    page.extend(shell_description());
    page.extend([Block::Heading("Examples"), Block::code(SHELL_EXAMPLES)]);
    page
}

pub(super) fn shell_description() -> Page {
    vec![
        Block::text(format!(
            "HSM Dojo is {SUMMARY}. If you run hsm-dojo without a command, it opens a shell on a \
             simulated CloudHSM client instance. The shell starts in the 'activation' preset \
             unless you choose another with --preset. Use --lesson to take a lesson, or \
             --drill to troubleshoot a broken cluster."
        )),
        Block::text(
            "Use made-up passwords only. Never enter a real password in HSM Dojo, and never reuse \
             a practice password on a real system.",
        ),
        Block::Heading("Simulator commands (available at any command prompt)"),
        Block::table(shell::COMMANDS.iter().copied()),
    ]
}

pub(super) fn options() -> Page {
    let is_general = |flag: &Flag| flag.applies_to(None) && !flag.applies_to_tools();
    let mut page = vec![
        Block::Heading("General options"),
        option_table(is_general),
        Block::text(
            "--json works with --list and with the 'audit', 'explain', 'fault', 'rehearse', \
             'review', 'status', 'users', and 'verify' commands.",
        ),
        Block::Heading("Simulation options"),
        option_table(Flag::applies_to_tools),
        Block::text(
            "The simulation options work with the shell and with every command except 'explain', \
             'lesson', and 'verify'. However, --real-time and --strict affect only the shell, the \
             simulated tools, 'install', 'run', and 'serve'. When you run a simulated tool, put \
             these options before the tool's own arguments. Any command that takes a state file as \
             an argument also accepts --state FILE instead.",
        ),
        Block::text(
            "Giving an option two different values is an error, unless its description says that \
             you can repeat it.",
        ),
    ];
    for (heading, command) in [
        ("Options for run", Subcommand::Run),
        ("Options for init", Subcommand::Init),
        ("Options for install", Subcommand::Install),
        ("Options for serve", Subcommand::Serve),
        ("Options for check", Subcommand::Check),
        ("Options for rehearse", Subcommand::Rehearse),
        ("Options for review", Subcommand::Review),
        ("Options for runbook", Subcommand::Runbook),
        ("Options for verify", Subcommand::Verify),
    ] {
        page.extend([
            Block::Heading(heading),
            option_table(|flag| flag.applies_to(Some(command)) && !flag.applies_to(None)),
        ]);
    }
    page
}

pub(super) fn environment() -> Page {
    vec![
        Block::text(
            "Command-line options override environment variables, which override the settings in \
             hsm-dojo.json. An empty variable is treated as unset. Lessons and drills ignore \
             HSM_DOJO_STATE and HSM_DOJO_PRESET. The 'rehearse' and 'run' commands ignore \
             HSM_DOJO_STATE.",
        ),
        Block::Heading("Simulator variables"),
        Block::table([
            ("HSM_DOJO_STATE", "Path to the state file"),
            (
                "HSM_DOJO_PRESET",
                "Preset for a new environment (default: activation)",
            ),
            ("HSM_DOJO_SEED", "Same as --seed"),
            (
                "HSM_DOJO_STRICT",
                "Any value other than 0 has the same effect as --strict",
            ),
            (
                "HSM_DOJO_SPEED",
                "Wait for simulated delays instead of skipping them. The value sets the speed: 1 \
                 is the same as --real-time, and 10 is ten times as fast",
            ),
            (
                "XDG_STATE_HOME",
                "Where an unfinished lesson is saved when you leave it (default: ~/.local/state)",
            ),
            (
                "VISUAL, EDITOR",
                "The text editor that opens when you edit a file in the simulated shell (default: \
                 vi)",
            ),
        ]),
        Block::Heading("Variables that 'run' sets"),
        Block::table([
            (
                "HSM_DOJO_ENDPOINT",
                "URL of the lab's endpoint for AWS SDKs",
            ),
            (
                "HSM_DOJO_RUN_LOG",
                "Path to the file where the simulated tools record rejected calls",
            ),
            ("PKCS11_MODULE", "Path to the lab's PKCS #11 library"),
        ]),
        Block::Heading("Tool variables"),
        Block::table([
            (
                "CLOUDHSM_ROLE, CLOUDHSM_PIN",
                "Login credentials for running CloudHSM CLI commands non-interactively",
            ),
            (
                "AWS_REGION, AWS_DEFAULT_REGION",
                "Region for the simulated AWS CLI",
            ),
            (
                "AWS_DEFAULT_OUTPUT",
                "Output format for the simulated AWS CLI",
            ),
            (
                "AWS_PROFILE",
                "Profile for the simulated AWS CLI. This variable is ignored unless the profile \
                 exists in the state file",
            ),
        ]),
    ]
}

pub(super) fn exit_status() -> Page {
    vec![
        Block::text(
            "The simulated tools and shell use the same exit statuses as the real ones. HSM Dojo \
             also has these exit statuses of its own:",
        ),
        Block::table([
            (
                "1",
                "One of the following occurred: HSM Dojo couldn't use the state file or the \
                 terminal, the input exceeded a size limit, 'check' found a false condition, \
                 'review' found something that must be fixed (or a warning, with --fail-on \
                 warning), a result file failed verification, a rehearsed command failed, \
                 'explain' found no match, or a lesson file has errors",
            ),
            (
                "2",
                "An argument or environment variable is invalid, or a runbook needs values",
            ),
            (
                "3",
                "The 'verify' command found no problems, but it couldn't fully check one of the \
                 result files because this version of HSM Dojo can't replay it. For 'rehearse', \
                 the result is inconclusive. For 'check' and 'run', HSM Dojo skipped a call that \
                 it doesn't simulate. For 'review' and the 'production-ready' condition, a check \
                 couldn't be made on a copy of a real cluster",
            ),
            (
                "69",
                "You used --strict and ran a command that HSM Dojo doesn't simulate, or you ran \
                 hsm-dojo through a link named after a tool that it doesn't simulate",
            ),
            (
                "126, 127",
                "'run' couldn't start its command (126) or find it (127)",
            ),
            (
                "128+N",
                "The process was terminated by signal N. Status 141 means that the output pipe was \
                 closed",
            ),
        ]),
        Block::text(
            "The tools write their output to standard output and their errors to standard error. \
             HSM Dojo's own messages also go to standard error, prefixed with 'hsm-dojo:'.",
        ),
    ]
}

pub(super) fn files() -> Page {
    vec![
        Block::text(
            "In the following list, FILE is the state file you specify, DIR is the directory you \
             pass to 'hsm-dojo install', and 'etc' is the configuration directory that 'hsm-dojo \
             install' creates.",
        ),
        Block::table([
            ("FILE", "The saved environment"),
            (
                "FILE.lock",
                "The lock that a process acquires before changing the state file",
            ),
            ("DIR/hsm-dojo.json", "Settings for the installed tools"),
            (
                "etc/cloudhsm-cli.cfg",
                "The CloudHSM CLI configuration file, written by the 'configure-cli' tool",
            ),
            (
                "etc/cloudhsm_mgmt_util.cfg",
                "The CMU configuration file, written by the 'configure' tool",
            ),
            (
                "etc/customerCA.crt",
                "The CA certificate that the tools use to verify the cluster",
            ),
        ]),
    ]
}
