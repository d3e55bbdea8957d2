//! The help pages for the subcommands and the simulated tools.

use dojo_world::Tool;

use super::{
    option_table,
    page::{Block, Page},
};
use crate::{
    args::options::{Flag, Subcommand, TOOLS, ToolEntry, link_names, tool_summary},
    commands::{api_fault, check, fault, init, lesson},
};

const EXPLAIN: &str = "Search the errors, answers, commands, terms, lessons, runbooks, and guides, \
    and print the best match. TEXT can be an error message, a question, or an entry's ID. If it \
    starts with a hyphen, put -- before it. Without TEXT, this reads up to 1 MB from standard \
    input. A partial match is labeled as similar. The exit status is 0 if anything matches, even \
    in part, and 1 if nothing does.";

pub(super) fn subcommand(command: Subcommand) -> Page {
    // Most subcommands accept options such as `--preset`, but these options only matter when
    // creating a world. Show them only in the help for the commands that usually do.
    let creates_world = matches!(
        command,
        Subcommand::Init | Subcommand::Install | Subcommand::Rehearse | Subcommand::Run
    );
    let is_shown = |flag: &Flag| {
        flag.affects(command) && (creates_world || !flag.applies_to_tools() || flag.name == "state")
    };
    command_page(
        command.synopsis(),
        description(command),
        option_table(is_shown),
        example(command),
    )
}

pub(super) fn tool(tool: Tool) -> Page {
    command_page(
        &tool_synopsis(tool_entry(tool).subcommand),
        tool_description(tool),
        option_table(Flag::applies_to_tools),
        tool_example(tool),
    )
}

fn command_page(synopsis: &str, description: Page, options: Block, example: &str) -> Page {
    let mut page = vec![Block::Heading("Usage"), Block::code([synopsis])];
    page.extend(description);
    page.extend([
        Block::Heading("Options"),
        options,
        Block::Heading("Example"),
        Block::code([example]),
    ]);
    page
}

fn init_description() -> Page {
    vec![
        Block::text(
            "Create a simulated environment and save it in the state file FILE. The simulated \
             tools, the shell, and other hsm-dojo commands can all use this file, even at the same \
             time.",
        ),
        Block::text(
            "If a later command uses this state file and also specifies --preset, --seed, or \
             --host (or the equivalent environment variables), those values must match the values \
             that the file was created with.",
        ),
        Block::text(
            "With --from, the environment is a copy of a real cluster, with made-up passwords and \
             key material. PATH is a file from check-cluster.sh, or a directory of output under any \
             file names. Only the JSON from 'aws cloudhsmv2 describe-clusters' is required, and \
             the command lists what else you can add. It never contacts AWS. The files determine \
             the environment, so you can't add --preset, --host, --subnets, --unconfigured, \
             --kmu-wording, or --trust-anchor.",
        ),
    ]
}

fn install_description() -> Page {
    vec![
        Block::text(format!(
            "Create links to hsm-dojo in DIR so that scripts can run the simulated tools by \
             their real names: {}. The options you specify are saved in DIR/hsm-dojo.json, so \
             the tools work without environment variables, even under 'env -i' or sudo.",
            link_names().join(", ")
        )),
        Block::text(
            "The 'aws' link passes a call to the next aws on your PATH only if you've set an \
             endpoint outside AWS for that service, with --endpoint-url, AWS_ENDPOINT_URL, or the \
             service's own variable. It simulates or rejects every other call.",
        ),
        Block::text(format!(
            "You also get links for configure-pkcs11 and the client daemon, cloudhsm_client, and \
             links that report that these programs aren't simulated: {}. If DIR already has its \
             own copy of any of these, that file is kept.",
            init::UNSIMULATED_PROGRAMS.join(", ")
        )),
        Block::text(
            "This command also creates a directory named 'etc' that takes the place of \
             /opt/cloudhsm/etc. If DIR is named 'bin', then 'etc' is created next to DIR. \
             Otherwise, 'etc' is created inside DIR. Your scripts can edit the configuration \
             files in 'etc'. The command never overwrites a file that it didn't create.",
        ),
        Block::text(
            "On Linux, a 'lib' directory next to 'etc' gets a copy of the PKCS #11 library, \
             libcloudhsm_pkcs11.so, if the library was installed with hsm-dojo.",
        ),
    ]
}

pub(super) fn description(command: Subcommand) -> Page {
    match command {
        Subcommand::Init => init_description(),
        Subcommand::Run => run_description(),
        Subcommand::Serve => serve_description(),
        Subcommand::Rehearse => rehearse_description(),
        Subcommand::Install => install_description(),
        Subcommand::Certificate => vec![Block::text(
            "Print the cluster's trust anchor in PEM format. The trust anchor is the CA \
             certificate that a client uses to verify the cluster. The client expects it in a file \
             named customerCA.crt.",
        )],
        Subcommand::Check => vec![
            Block::text(
                "Check whether the environment saved in the state file FILE meets one or more \
                 conditions. If any conditions are false, the command prints them and exits with \
                 status 1. If you previously ran commands in this environment that HSM Dojo \
                 couldn't simulate, they're listed on standard error, and the exit status is 3 \
                 even if every condition is true. To accept them, add --allow-unsimulated.",
            ),
            Block::text(
                "Pass each condition as a single argument, and quote any value that contains \
                 spaces or commas, as in 'key label=\"card data\"'. Use 'on WHERE' to choose which \
                 HSMs must meet a condition: 'all' (the default), 'any', or the IP address of one \
                 HSM. To negate a condition, start it with 'not'. The condition must then be false \
                 on every HSM, unless you specify an IP address. For example, 'not user bob' \
                 passes only if no HSM has a user named bob.",
            ),
            Block::text(
                "For each false condition, standard error says what was found instead. A condition \
                 also fails, even with 'not', if it refers to a user, Availability Zone, Region, \
                 security group, cluster, or backup that never existed. The exceptions are 'user' \
                 and 'no-other-users', which accept any username.",
            ),
            Block::Heading("Conditions"),
            Block::table(check::FORMS.iter().copied()),
        ],
        Subcommand::Review => vec![
            Block::text(
                "Check the cluster in the state file FILE against the AWS CloudHSM best practices for \
             production, such as using private subnets and keeping a second admin. Each finding \
             explains the risk and the fix. The exit status is 1 if anything must be fixed. \
             Warnings don't affect the exit status unless you specify --fail-on warning.",
            ),
            Block::text(
                "With --from, review a real cluster from the files that check-cluster.sh saved (see \
             'hsm-dojo help runbook'). This writes nothing and never contacts AWS. A check passes \
             only if your files decide it. If nothing fails but a check needs more data or a \
             person, the exit status is 3.",
            ),
        ],
        Subcommand::Runbook => vec![Block::text(
            "Print the runbook ID as Markdown, or list the runbooks. With --script, print \
             check-cluster.sh instead. Run that script on a client instance, and give the file \
             that it saves to 'hsm-dojo review --from'.",
        )],
        Subcommand::Explain => vec![Block::text(EXPLAIN)],
        Subcommand::Audit => vec![Block::text(
            "Print the audit records of every HSM in the state file FILE, in chronological order. \
             To print only one HSM's log, specify its IP address as ADDRESS. Records appear in the \
             format used by Amazon CloudWatch Logs unless you specify --json.",
        )],
        Subcommand::Status => vec![Block::text(
            "List the clusters, HSMs, backups, key stores, and faults in the state file FILE, in \
             every Region. This doesn't advance the simulated clock, so to wait for a change, poll \
             the AWS API instead.",
        )],
        Subcommand::Users => vec![Block::text(
            "List the users on every HSM in the state file FILE, along with their failed login \
             attempts, lockouts, and active sessions. To list the users on only one HSM, specify \
             its IP address as ADDRESS.",
        )],
        Subcommand::Fault => vec![
            Block::text(
                "List the HSMs in the state file FILE and any simulated faults they have. To \
                 inject a fault or make another change to an HSM, specify its IP address or its \
                 position in that list, starting at 1, as ADDRESS. Follow it with one of the \
                 changes below. Use 'add' to create a new HSM from a backup of the first HSM.",
            ),
            Block::text(
                "To give an HSM several faults, separate them with semicolons and quote the list. \
                 You can't combine 'login', 'logout', 'remove', or 'replace' with other changes. \
                 To limit a 'drops' or 'fails' fault to one command, such as createUser, specify \
                 COMMAND. To limit it further to operations on one user, also specify USER.",
            ),
            Block::Heading("Changes"),
            Block::table(fault::CHANGES.iter().chain(api_fault::CHANGES).copied()),
        ],
        Subcommand::Verify => verify_description(),
        Subcommand::Lesson => vec![
            Block::text(
                "Write and test custom lessons, or get the answers to a drill. Errors in a lesson \
                 are reported by file, line, and field.",
            ),
            Block::Heading("Subcommands"),
            Block::table(lesson::FORMS.iter().copied()),
        ],
    }
}

fn verify_description() -> Page {
    vec![
        Block::text(
            "Verify result files that learners saved with 'Save result' in the web app. For each \
         attempt at a lesson or drill, the command replays the learner's recorded input and \
         confirms that it produces the result stated in the file. If a file was edited, the \
         output shows which part was changed. Verification can't tell you who typed the \
         commands or whether they had help. For course results, the output also has each \
         learner's grade in each lesson and the most missed questions.",
        ),
        Block::text(
            "A lesson's score comes from the learner's first exam in any version of the lesson, or \
         else from their best practice result. If you assigned an exam, name it with --exam, as \
         in '--exam users-cloudhsm-cli-unaided'. A learner who didn't submit that exam gets 0% \
         for the lesson. To accept both Linux and Windows, name both versions.",
        ),
    ]
}

fn rehearse_description() -> Page {
    vec![
        Block::text(
            "Run the commands in FILE on the emulated machines. It can be Markdown, plain text, or \
             a shell script. The lab starts where the commands seem to, and the report lists those \
             assumptions. Use --set to make up any passwords. With --preset, the lab starts from \
             that preset, and assumptions only add to it. With --state, the rehearsal assumes \
             nothing and starts from that state file, which changes only if you add --save. \
             HSM_DOJO_STATE is ignored.",
        ),
        Block::text(
            "A Bash script runs as Bash would run the file, with the ARGUMENTS after --. Each --set \
             also sets an environment variable. If the commands need your own files, add \
             each one with --file. To test a script in another language, use hsm-dojo run.",
        ),
        Block::text(
            "The exit status is 0 if every selected command succeeded, 1 if one failed, 2 if values \
             are missing or a file can't be read, and 3 if the result is inconclusive or nothing \
             ran.",
        ),
    ]
}

fn run_description() -> Page {
    vec![
        Block::text(
            "Run COMMAND in a temporary lab, check the result, and delete the lab. The lab starts \
             from the 'active-cluster' preset unless you choose another. With --state, it uses \
             that state file, or creates it, and saves its changes there.",
        ),
        Block::text(
            "The simulated tools, aws, and sudo come first on the command's PATH. AWS SDKs get a \
             local endpoint, and your AWS credentials, profiles, and configuration are replaced \
             with made-up ones. HSM_DOJO_STATE names the state file, and PKCS11_MODULE names the \
             PKCS #11 library if it was installed with hsm-dojo. The lab's sudo resets the \
             environment and runs its command as you.",
        ),
        Block::text(
            "CloudHSM is always simulated. To send other services to an emulator such as moto, set \
             AWS_ENDPOINT_URL or a service's own variable. The aws command then passes those calls \
             to the next aws on your PATH, but it goes on simulating ec2, kms, logs, and sts unless \
             you set their own variables.",
        ),
        Block::text(
            "Where Linux allows a private mount namespace, the command also finds the lab at \
             /opt/cloudhsm, and ~/.aws is hidden. Elsewhere, nothing runs if a real client is \
             installed at that path. The lab guards against mistakes, but it isn't a sandbox: the \
             command can still use your files and the network.",
        ),
        Block::text(
            "The run ends with a list of the calls that were rejected or caused a warning. These \
             don't affect the exit status. Signals are passed on to the command. On Linux, any \
             processes that it leaves running are stopped.",
        ),
        Block::text(
            "If the command fails, its exit status is returned. Otherwise, the status is 1 if a \
             condition is false. It's 3 if one of this run's calls wasn't simulated, or if a \
             process was stopped while it could still write to the run's output.",
        ),
    ]
}

fn serve_description() -> Page {
    vec![
        Block::text(
            "Serve the state file FILE over HTTP so that real AWS clients can call the \
             CloudHSM API, the KMS key store operations, and STS GetCallerIdentity. The \
             command prints its URL when it's ready, logs each request to standard error, and \
             runs until it gets a signal. The simulated tools can use FILE at the same time.",
        ),
        Block::text(
            "Requests aren't authenticated. Give your client made-up credentials and set \
             AWS_ENDPOINT_URL, because a service without an endpoint setting goes to the real \
             AWS.",
        ),
    ]
}

pub(super) fn example(command: Subcommand) -> &'static str {
    match command {
        Subcommand::Init => "hsm-dojo init state.json --preset new-client --trust-anchor ourCA.crt",
        Subcommand::Install => "hsm-dojo install bin --state state.json --strict",
        Subcommand::Run => "hsm-dojo run --preset empty-account --check 'hsms 2' -- ./provision.sh",
        Subcommand::Serve => "hsm-dojo serve state.json --port 4590",
        Subcommand::Certificate => "hsm-dojo certificate state.json > etc/customerCA.crt",
        Subcommand::Check => {
            "hsm-dojo check state.json all-simulated 'state ACTIVE' 'user admin on all'"
        }
        Subcommand::Rehearse => "hsm-dojo rehearse activate.md --set NewPassword=Made-up-1",
        Subcommand::Review => "hsm-dojo review --from cluster-*.txt --markdown > report.md",
        Subcommand::Runbook => "hsm-dojo runbook --script > check-cluster.sh",
        Subcommand::Explain => "hsm-dojo explain change password",
        Subcommand::Audit => "hsm-dojo audit state.json --json",
        Subcommand::Status => "hsm-dojo status state.json --json",
        Subcommand::Users => "hsm-dojo users state.json 10.0.1.12",
        Subcommand::Fault => "hsm-dojo fault state.json 10.0.1.12 unreachable",
        Subcommand::Verify => "hsm-dojo verify results/*.json --csv > class.csv",
        Subcommand::Lesson => "hsm-dojo lesson check runbook.toml",
    }
}

pub(super) fn tool_synopsis(subcommand: &str) -> String {
    format!("hsm-dojo {subcommand} [OPTIONS] ARGUMENTS")
}

pub(super) fn tool_description(tool: Tool) -> Page {
    let program = tool_entry(tool).program;
    let introduction = format!(
        "{}. For ARGUMENTS, use the same arguments that you'd pass to the real tool, and put them \
         after any hsm-dojo options. You can also run this tool by its real name, {program}, if \
         you create a link with that name (see 'hsm-dojo help install').",
        tool_summary(tool)
    );
    let details: &[&str] = match tool {
        Tool::Cmu => &[
            "Use CMU interactively, through a pipe, or from a script. CMU takes the path to a \
             configuration file as its argument, usually /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg. \
             The 'configure' tool generates this file.",
            CONFIG_LOOKUP,
        ],
        Tool::Cli => &[
            "Run 'hsm-dojo cli interactive' to start an interactive session, or pass a single \
             command, as in 'hsm-dojo cli user list'. If a single command requires a login, set \
             the CLOUDHSM_ROLE and CLOUDHSM_PIN environment variables. The configuration file is \
             /opt/cloudhsm/etc/cloudhsm-cli.cfg. The 'configure-cli' tool generates this file.",
            CONFIG_LOOKUP,
        ],
        Tool::Configure => &["This tool generates the simulated CMU configuration file, \
            /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg."],
        Tool::ConfigureCli => &[
            "This tool generates the simulated CloudHSM CLI configuration file, \
             /opt/cloudhsm/etc/cloudhsm-cli.cfg.",
        ],
        Tool::ConfigurePkcs11 => &[
            "This tool generates the simulated PKCS #11 library's configuration file, \
             /opt/cloudhsm/etc/cloudhsm-pkcs11.cfg. Applications read the file when they start.",
        ],
        Tool::Kmu => &[
            "KMU is the key management tool that preceded CloudHSM CLI. It generates, imports, \
             exports, and wraps keys, and it signs and verifies files. To start with sample keys, \
             use the 'keys' preset.",
            "KMU's messages changed around 2021. If your script expects the newer ones, create the \
             state file with 'hsm-dojo init --kmu-wording late'.",
        ],
        Tool::Aws => &[
            "HSM Dojo simulates the cloudhsmv2 commands, plus the ec2, kms, logs, and sts \
             commands used in the AWS guides. To start without a cluster, use the 'empty-account' \
             preset. If you check the status of an operation that's still in progress, HSM Dojo \
             advances the simulated clock so that you don't have to wait.",
            "The simulated AWS CLI reads the AWS_REGION, AWS_DEFAULT_REGION, and \
             AWS_DEFAULT_OUTPUT environment variables. It also uses AWS_PROFILE if the specified \
             profile exists in the state file. It never reads your access keys or the files in \
             ~/.aws.",
        ],
    };
    [introduction.as_str()]
        .iter()
        .chain(details)
        .copied()
        .map(Block::text)
        .collect()
}

const CONFIG_LOOKUP: &str = "HSM Dojo looks for the configuration file first in the 'etc' \
    directory created by 'hsm-dojo install', then in your computer's real file system, and finally \
    in the simulated file system. If you start a new environment with a configuration file from \
    your computer, HSM Dojo creates the HSMs at the IP addresses listed in that file. An existing \
    environment keeps its HSMs, so if the file lists an IP address that has no HSM, the connection \
    to that address times out.";

pub(super) fn tool_example(tool: Tool) -> &'static str {
    match tool {
        Tool::Cmu => "hsm-dojo cmu --state state.json /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg",
        Tool::Configure => "hsm-dojo configure --state state.json --cmu 10.0.1.12",
        Tool::Cli => "hsm-dojo cli --state state.json user list",
        Tool::ConfigureCli => "hsm-dojo configure-cli --state state.json -a 10.0.1.12",
        Tool::ConfigurePkcs11 => "hsm-dojo configure-pkcs11 --state state.json -a 10.0.1.12",
        Tool::Kmu => "hsm-dojo kmu --preset keys",
        Tool::Aws => "hsm-dojo aws --preset active-cluster cloudhsmv2 describe-clusters",
    }
}

fn tool_entry(tool: Tool) -> ToolEntry {
    TOOLS
        .into_iter()
        .find(|entry| entry.tool == tool)
        .expect("every tool is in the table")
}
