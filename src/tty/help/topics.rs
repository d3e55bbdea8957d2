//! The help pages that aren't about a single command.

use super::{
    SUMMARY, option_table,
    page::{Block, Page},
};
use crate::tty::{
    options::{Flag, Subcommand},
    shell,
};

/// The ways to run `hsm-dojo` without a subcommand.
pub(super) const SHELL_FORMS: [&str; 4] = [
    "hsm-dojo [--preset PRESET] [--state FILE] [OPTIONS]",
    "hsm-dojo --lesson ID [--state FILE]",
    "hsm-dojo --drill[=LEVEL] [--state FILE]",
    "hsm-dojo --list [--json]",
];

pub(super) const SHELL_EXAMPLES: [&str; 3] =
    ["hsm-dojo --lesson activate-linux", "hsm-dojo --drill=medium", "hsm-dojo --preset three-hsms"];

pub(super) fn shell() -> Page {
    let mut page = vec![Block::Heading("Usage"), Block::code(SHELL_FORMS)];
    page.extend(shell_description());
    page.extend([Block::Heading("Examples"), Block::code(SHELL_EXAMPLES)]);
    page
}

pub(super) fn shell_description() -> Page {
    vec![
        Block::text(format!(
            "HSM Dojo is {SUMMARY}. Without a command, hsm-dojo opens a shell on the simulated client instance. It \
             uses the 'activation' preset unless you choose another. Use --lesson to take a lesson, or --drill to \
             troubleshoot a broken cluster."
        )),
        Block::text(
            "Use made-up passwords only. Never enter a real password in HSM Dojo, and never reuse a practice \
             password on a real system.",
        ),
        Block::Heading("Simulator commands (available at any command prompt)"),
        Block::table(shell::COMMANDS.iter().copied()),
    ]
}

pub(super) fn options() -> Page {
    let is_general = |flag: &Flag| flag.is_for(None) && !flag.is_for_tools();
    let mut page = vec![
        Block::Heading("General options"),
        option_table(is_general),
        Block::text("--json works with --list and with the 'audit', 'fault', 'users', and 'verify' commands."),
        Block::Heading("Simulation options"),
        option_table(Flag::is_for_tools),
        Block::text(
            "The simulation options work with the shell and with every command except 'verify' and 'lesson'. When you \
             run a simulated tool, put these options before the tool's own arguments. Any command that takes a state \
             file as an argument also accepts --state FILE instead.",
        ),
    ];
    for (heading, command) in [
        ("Options for init", Subcommand::Init),
        ("Options for install", Subcommand::Install),
        ("Options for verify", Subcommand::Verify),
    ] {
        page.extend([Block::Heading(heading), option_table(|flag| flag.is_for(Some(command)) && !flag.is_for(None))]);
    }
    page
}

pub(super) fn environment() -> Page {
    vec![
        Block::text(
            "Command-line options override environment variables, which override the settings in hsm-dojo.json. An \
             empty variable is treated as unset. Lessons and drills ignore HSM_DOJO_STATE and HSM_DOJO_PRESET.",
        ),
        Block::Heading("Simulator variables"),
        Block::table([
            ("HSM_DOJO_STATE", "Path to the state file"),
            ("HSM_DOJO_PRESET", "Preset for a new environment (default: activation)"),
            ("HSM_DOJO_SEED", "Same as --seed"),
            ("HSM_DOJO_STRICT", "Any value other than 0 has the same effect as --strict"),
            (
                "HSM_DOJO_SPEED",
                "Wait out simulated delays instead of skipping them. A value of 1 is the same as --real-time, and 10 \
                 is ten times as fast",
            ),
            ("VISUAL, EDITOR", "Editor for files in the simulated shell (default: vi)"),
        ]),
        Block::Heading("Tool variables"),
        Block::table([
            ("CLOUDHSM_ROLE, CLOUDHSM_PIN", "Credentials for a single CloudHSM CLI command"),
            ("AWS_REGION, AWS_DEFAULT_REGION", "Region for the simulated AWS CLI"),
            ("AWS_DEFAULT_OUTPUT", "Output format for the simulated AWS CLI"),
            ("AWS_PROFILE", "AWS CLI profile. Ignored unless the profile exists in the state file"),
        ]),
    ]
}

pub(super) fn exit_status() -> Page {
    vec![
        Block::text(
            "The simulated tools and shell use the same exit statuses as the real ones. HSM Dojo adds the following:",
        ),
        Block::table([
            (
                "1",
                "A state file or the terminal can't be used, input is over a size limit, a 'check' condition is \
                 false, a result fails verification, or a lesson has errors",
            ),
            ("2", "An argument or environment variable is invalid"),
            ("3", "'verify' found no problems, but this version of HSM Dojo can't replay one of the results"),
            (
                "69",
                "A command isn't simulated (in strict mode), or hsm-dojo was run through a link named after a tool \
                 that it doesn't simulate",
            ),
            ("128+N", "The process was terminated by signal N. Status 141 means that the output pipe was closed"),
        ]),
        Block::text(
            "The tools write their output to standard output and their errors to standard error. HSM Dojo's own \
             messages also go to standard error, prefixed with 'hsm-dojo:'.",
        ),
    ]
}

pub(super) fn files() -> Page {
    vec![
        Block::text(
            "FILE is the state file you specify. DIR is the directory you pass to 'hsm-dojo install'. That command \
             also creates the 'etc' directory.",
        ),
        Block::table([
            ("FILE", "The saved environment"),
            ("FILE.lock", "The lock that a process acquires before changing the state file"),
            ("DIR/hsm-dojo.json", "Settings for the installed tools"),
            ("etc/cloudhsm-cli.cfg", "CloudHSM CLI configuration, written by configure-cli"),
            ("etc/cloudhsm_mgmt_util.cfg", "CMU configuration, written by configure"),
            ("etc/customerCA.crt", "The CA certificate that the tools use to verify the cluster"),
        ]),
    ]
}
