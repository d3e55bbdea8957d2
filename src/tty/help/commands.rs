//! The help pages for the subcommands and the simulated tools.

use super::{
    option_table,
    page::{Block, Page},
};
use crate::{
    host::Tool,
    tty::{
        check, fault, lesson,
        options::{Flag, Subcommand, TOOLS, links, tool_summary},
    },
};

pub(super) fn subcommand(command: Subcommand) -> Page {
    // Most commands accept the options for a new environment, but they only matter to these two.
    let creates = matches!(command, Subcommand::Init | Subcommand::Install);
    let is_shown =
        |flag: &Flag| flag.is_for(Some(command)) && (creates || !flag.is_for_tools() || flag.name == "state");
    command_page(command.form(), description(command), option_table(is_shown), example(command))
}

pub(super) fn tool(tool: Tool) -> Page {
    let (word, _) = names(tool);
    command_page(&tool_form(word), tool_description(tool), option_table(Flag::is_for_tools), tool_example(tool))
}

fn command_page(form: &str, description: Page, options: Block, example: &str) -> Page {
    let mut page = vec![Block::Heading("Usage"), Block::code([form])];
    page.extend(description);
    page.extend([Block::Heading("Options"), options, Block::Heading("Example"), Block::code([example])]);
    page
}

pub(super) fn description(command: Subcommand) -> Page {
    match command {
        Subcommand::Init => vec![
            Block::text(
                "Create a simulated environment and save it in the state file FILE. The simulated tools, the shell, \
                 and other hsm-dojo commands can all use this file, even at the same time.",
            ),
            Block::text(
                "If you later use the file with --preset, --seed, or --host (or the equivalent environment variables), \
                 the values must match the ones used to create the file.",
            ),
        ],
        Subcommand::Install => vec![
            Block::text(format!(
                "Create links to hsm-dojo in DIR so that scripts can run the simulated tools by their real names: {}. \
                 Your settings are saved next to the links in hsm-dojo.json, so the tools work without environment \
                 variables, even under 'env -i' or sudo.",
                links(false).join(", ")
            )),
            Block::text(
                "This command also creates a directory named 'etc' that takes the place of /opt/cloudhsm/etc. If DIR \
                 is named 'bin', the directory is created next to DIR. Otherwise, it's created inside DIR. Scripts can \
                 edit the configuration files there. Files that 'install' didn't create are never overwritten.",
            ),
        ],
        Subcommand::Certificate => vec![Block::text(
            "Print the cluster's trust anchor in PEM format. This is the CA certificate that a client needs as \
             customerCA.crt.",
        )],
        Subcommand::Check => vec![
            Block::text(
                "Check the environment in FILE against one or more conditions. If any are false, the command prints \
                 them and exits with status 1. Any earlier calls that HSM Dojo couldn't simulate are always listed on \
                 standard error.",
            ),
            Block::text(
                "Pass each condition as a single argument, and quote any value that contains spaces or commas: 'key \
                 label=\"card data\"'. WHERE is 'all' (the default), 'any', or an HSM's IP address. To negate a \
                 condition, start it with 'not'. A negated condition must be false on every HSM, unless you specify an \
                 IP address.",
            ),
            Block::Heading("Conditions"),
            Block::table(check::FORMS.iter().copied()),
        ],
        Subcommand::Audit => vec![Block::text(
            "Print the audit logs of all HSMs in FILE in chronological order. To print only one HSM's log, specify its \
             IP address as ADDRESS. Records appear in the format used by Amazon CloudWatch Logs unless you specify \
             --json.",
        )],
        Subcommand::Users => vec![Block::text(
            "List the users on every HSM in FILE, along with their failed login attempts, lockouts, and active \
             sessions. To list the users on only one HSM, specify its IP address as ADDRESS.",
        )],
        Subcommand::Fault => vec![
            Block::text(
                "List the HSMs in FILE and their faults. To change an HSM, specify its IP address as ADDRESS, followed \
                 by one of the changes below. Use 'add' to create a new HSM from a backup of the first HSM.",
            ),
            Block::text(
                "To set several faults at once, separate them with semicolons and quote the list. You can't combine \
                 'login', 'logout', or 'remove' with other changes. Specify COMMAND and USER to limit a fault to \
                 operations that match them.",
            ),
            Block::Heading("Changes"),
            Block::table(fault::CHANGES.iter().copied()),
        ],
        Subcommand::Verify => vec![Block::text(
            "Verify result files that learners saved with 'Save result' in the web app. The command replays each \
             attempt to confirm that the recorded input produces the reported result. If a file was edited, the \
             output shows where. Verification can't tell you who typed the commands or whether they had help.",
        )],
        Subcommand::Lesson => vec![
            Block::text(
                "Write and test custom lessons, or get the answers to a drill. Errors in a lesson are reported by \
                 file, line, and field.",
            ),
            Block::Heading("Subcommands"),
            Block::table(lesson::FORMS.iter().copied()),
        ],
    }
}

pub(super) fn example(command: Subcommand) -> &'static str {
    match command {
        Subcommand::Init => "hsm-dojo init state.json --preset new-client --trust-anchor ourCA.crt",
        Subcommand::Install => "hsm-dojo install bin --state state.json --strict",
        Subcommand::Certificate => "hsm-dojo certificate state.json > etc/customerCA.crt",
        Subcommand::Check => "hsm-dojo check state.json all-simulated 'state ACTIVE' 'user admin on all'",
        Subcommand::Audit => "hsm-dojo audit state.json --json",
        Subcommand::Users => "hsm-dojo users state.json 10.0.1.12",
        Subcommand::Fault => "hsm-dojo fault state.json 10.0.1.12 unreachable",
        Subcommand::Verify => "hsm-dojo verify results/*.json --csv > class.csv",
        Subcommand::Lesson => "hsm-dojo lesson check runbook.toml",
    }
}

pub(super) fn tool_form(word: &str) -> String {
    format!("hsm-dojo {word} [OPTIONS] ARGUMENTS")
}

pub(super) fn tool_description(tool: Tool) -> Page {
    let (_, program) = names(tool);
    let introduction = format!(
        "{}. ARGUMENTS are the real tool's arguments, and they must come after any hsm-dojo options. You can also run \
         this tool through a link named {program} (see 'hsm-dojo help install').",
        tool_summary(tool)
    );
    let details: &[&str] = match tool {
        Tool::Cmu => &[
            "Use CMU interactively, through a pipe, or from a script. CMU takes the path to a configuration file as \
             its argument, usually /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg. The 'configure' tool generates this file.",
            CONFIG_LOOKUP,
        ],
        Tool::Cli => &[
            "Use 'interactive' to start a session, or run a single command such as 'user list'. To log in for a single \
             command, set CLOUDHSM_ROLE and CLOUDHSM_PIN. The configuration file is \
             /opt/cloudhsm/etc/cloudhsm-cli.cfg. The 'configure-cli' tool generates this file.",
            CONFIG_LOOKUP,
        ],
        Tool::Configure => &["This tool generates the simulated CMU configuration file, \
            /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg."],
        Tool::ConfigureCli => &["This tool generates the simulated CloudHSM CLI configuration file, \
            /opt/cloudhsm/etc/cloudhsm-cli.cfg."],
        Tool::Kmu => &["KMU is the older tool for managing keys. To start with sample keys, use the 'keys' preset."],
        Tool::Aws => &[
            "HSM Dojo simulates the cloudhsmv2 commands, plus the ec2, kms, and sts commands used in the AWS guides. \
             To start without a cluster, use the 'empty-account' preset. If you check the status of an operation \
             that's still in progress, HSM Dojo advances the simulated clock.",
            "This tool reads AWS_REGION, AWS_DEFAULT_REGION, and AWS_DEFAULT_OUTPUT. It also reads AWS_PROFILE if that \
             profile exists in the state file. It never reads your access keys or the files in ~/.aws.",
        ],
    };
    [introduction.as_str()].iter().chain(details).copied().map(Block::text).collect()
}

const CONFIG_LOOKUP: &str = "HSM Dojo looks for the configuration file first in the 'etc' directory created by \
    'install', then on this computer, and finally in the simulated file system. If the file is on this computer, a new \
    environment creates its HSMs at the IP addresses listed in the file. In an existing environment, connecting to an \
    IP address that has no HSM times out.";

pub(super) fn tool_example(tool: Tool) -> &'static str {
    match tool {
        Tool::Cmu => "hsm-dojo cmu --state state.json /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg",
        Tool::Configure => "hsm-dojo configure --state state.json --cmu 10.0.1.12",
        Tool::Cli => "hsm-dojo cli --state state.json user list",
        Tool::ConfigureCli => "hsm-dojo configure-cli --state state.json -a 10.0.1.12",
        Tool::Kmu => "hsm-dojo kmu --preset keys",
        Tool::Aws => "hsm-dojo aws --preset active-cluster cloudhsmv2 describe-clusters",
    }
}

/// Returns a tool's subcommand and the name of the real program.
fn names(tool: Tool) -> (&'static str, &'static str) {
    let (_, word, program) = TOOLS.into_iter().find(|(other, ..)| *other == tool).expect("every tool is in the table");
    (word, program)
}
