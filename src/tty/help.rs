//! The texts of `--help`, `--version` and `--list`.

use dojo_base::saved;
use serde::Serialize;

use super::{
    check, fault, lesson,
    options::{FLAGS, Flag, Subcommand, TOOLS, Topic, Value},
    shell, wrap,
};
use crate::{
    course,
    course::Entry,
    host::{Preset, Tool},
};

/// Returns the version of the program.
pub(super) fn version() -> String {
    format!("hsm-dojo {}\n", env!("CARGO_PKG_VERSION"))
}

/// Returns the list of lessons and presets.
pub(super) fn list() -> String {
    let width = course::catalogue().iter().map(|lesson| lesson.id.len()).max().unwrap_or_default().max(12);
    let lesson = |lesson: &Entry| format!("  {:width$}  {} ({} min)\n", lesson.id, lesson.title, lesson.minutes);
    let lessons: String = course::catalogue().iter().map(lesson).collect();
    let preset = |preset: Preset| format!("  {:width$}  {}\n", preset.id(), preset.summary());
    let presets: String = Preset::ALL.into_iter().map(preset).collect();
    format!(
        "Lessons (--lesson ID):\n{lessons}\nPresets of the sandbox, with CloudHSM CLI and CMU (--sandbox PRESET):\n{presets}"
    )
}

/// A lesson or a preset as JSON.
#[derive(Serialize)]
struct Listed<'a> {
    kind: &'a str,
    id: &'a str,
    title: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    minutes: Option<u32>,
}

/// Returns the list of lessons and presets as JSON, one object on each line.
pub(super) fn list_as_json() -> String {
    let lesson = |entry: &Entry| {
        saved::write(&Listed { kind: "lesson", id: entry.id, title: entry.title, minutes: Some(entry.minutes) })
    };
    let preset = |preset: Preset| {
        saved::write(&Listed { kind: "preset", id: preset.id(), title: preset.summary(), minutes: None })
    };
    let lines = course::catalogue().iter().map(lesson).chain(Preset::ALL.into_iter().map(preset));
    lines.map(|line| line + "\n").collect()
}

/// Returns a usage text.
pub(super) fn help(topic: Topic) -> String {
    match topic {
        Topic::All => {
            let sections = sections().into_iter().map(|(title, text)| format!("\n{title}:\n{text}"));
            format!("HSM Dojo, {SUMMARY}.\n{}", sections.collect::<String>())
        }
        Topic::Overview => overview(),
        Topic::Command(command) => of_command(command),
        Topic::Tool(tool) => of_tool(tool),
    }
}

fn overview() -> String {
    let own = Subcommand::ALL.map(|command| (command.name(), command.what().to_owned()));
    let rows: Vec<_> = own.iter().map(|(word, what)| (word, what.as_str())).collect();
    let tools = TOOLS.map(|(_, word, _)| word).join(", ");
    let forms: String = FORMS.iter().map(|(form, _)| format!("  {form}\n")).collect();
    format!(
        "HSM Dojo, {SUMMARY}.\n\nUsage:\n{forms}\nCommands:\n{}\nThe programs of the real machine:\n  {tools}\n\n\
         'hsm-dojo help COMMAND' explains one command, and 'hsm-dojo --help' everything.\n",
        columns(&rows)
    )
}

fn of_command(command: Subcommand) -> String {
    // Every command takes the options of a new world, but they matter only to these two.
    let begins = matches!(command, Subcommand::Init | Subcommand::Install);
    let is_shown =
        |flag: &&Flag| flag.is_for(Some(command)) && (begins || !flag.is_for_tools() || flag.name == "state");
    let flags: Vec<_> = FLAGS.iter().filter(is_shown).map(|flag| (flag_form(flag), flag.what)).collect();
    let (about, example) = about(command);
    format!("Usage:\n  {}\n\n{about}\nOptions:\n{}\nExample:\n  {example}\n", command.form(), columns(&flags))
}

fn of_tool(tool: Tool) -> String {
    let (_, word, program) = TOOLS.into_iter().find(|(other, ..)| *other == tool).expect("every tool is in the table");
    let flags: Vec<_> =
        FLAGS.iter().filter(|flag| flag.is_for_tools()).map(|flag| (flag_form(flag), flag.what)).collect();
    format!(
        "Usage:\n  hsm-dojo {word} [OPTIONS] ARGUMENTS\n\nIt is {program}, as a link of that name to hsm-dojo is. ARGUMENTS are \
         those of the real program.\n\nOptions:\n{}",
        columns(&flags)
    )
}

/// Returns what a subcommand does, and an example.
fn about(command: Subcommand) -> (String, &'static str) {
    match command {
        Subcommand::Init => (INIT.to_owned(), "hsm-dojo init world.json --preset new-client --trust-anchor ourCA.crt"),
        Subcommand::Install => (INSTALL.to_owned(), "hsm-dojo install bin --state world.json --strict"),
        Subcommand::Certificate => (CERTIFICATE.to_owned(), "hsm-dojo certificate world.json > etc/customerCA.crt"),
        Subcommand::Check => (
            CHECK.to_owned() + &columns(check::FORMS),
            "hsm-dojo check world.json all-simulated 'state ACTIVE' 'user admin on all'",
        ),
        Subcommand::Verify => (VERIFY.to_owned(), "hsm-dojo verify results/*.json --csv > class.csv"),
        Subcommand::Lesson => (LESSON.to_owned() + &columns(lesson::FORMS), "hsm-dojo lesson check runbook.toml"),
        Subcommand::Audit => (AUDIT.to_owned(), "hsm-dojo audit world.json --json"),
        Subcommand::Users => (USERS.to_owned(), "hsm-dojo users world.json 10.0.1.12"),
        Subcommand::Fault => {
            (FAULTS.to_owned() + &columns(fault::CHANGES), "hsm-dojo fault world.json 10.0.1.12 unreachable")
        }
    }
}

/// Returns the parts of the usage text, each with its title.
pub(super) fn sections() -> [(&'static str, String); 12] {
    let form = |form: &str, what: &str| format!("  {form}\n      {what}\n");
    let forms = FORMS.iter().map(|(line, what)| form(line, what));
    let commands = Subcommand::ALL.into_iter().map(|command| form(command.form(), command.what()));
    let tools = TOOLS.into_iter().map(|(_, word, program)| {
        form(&format!("hsm-dojo {word} ARGUMENTS"), &format!("be {program}, as a link of that name to hsm-dojo is"))
    });
    let flags: Vec<_> = FLAGS.iter().map(|flag| (flag_form(flag), flag.what)).collect();
    [
        ("Synopsis", forms.chain(commands).chain(tools).collect()),
        ("Options", columns(&flags) + OPTIONS),
        ("Commands to the simulator at a prompt", columns(shell::COMMANDS)),
        ("State files", [INIT, INSTALL, CERTIFICATE, AUDIT, USERS].join("\n")),
        ("Checks", about(Subcommand::Check).0),
        ("Faults", about(Subcommand::Fault).0),
        ("Teaching", [about(Subcommand::Verify).0, about(Subcommand::Lesson).0].join("\n")),
        ("Tools", TOOLS_ALONE.to_owned()),
        ("Environment", ENVIRONMENT.to_owned() + &columns(VARIABLES)),
        ("Exit status", EXIT_STATUS.to_owned() + &columns(STATUSES) + OUTPUT),
        ("Files", columns(FILES)),
        (EXAMPLES, Subcommand::ALL.map(|command| format!("  {}\n", about(command).1)).concat()),
    ]
}

/// Returns how an option is written.
fn flag_form(flag: &Flag) -> String {
    let letter = flag.letter().map(|letter| format!("-{letter}, ")).unwrap_or_default();
    let value = match flag.value {
        Value::None => String::new(),
        Value::Number => " NUMBER".to_owned(),
        Value::File => " FILE".to_owned(),
        Value::Word(name, _) | Value::Text(name) => format!(" {name}"),
        Value::OptionalWord(name, _) => format!("[={name}]"),
    };
    format!("{letter}--{}{value}", flag.name)
}

/// Returns the rows of a list in two columns.
fn columns(rows: &[(impl AsRef<str>, &str)]) -> String {
    let width = rows.iter().map(|(name, _)| name.as_ref().len()).max().unwrap_or_default();
    let lines = rows.iter().map(|(name, what)| format!("  {:width$}  {what}", name.as_ref()));
    lines.flat_map(|line| wrap::rows(&line, WIDTH)).map(|row| row + "\n").collect()
}

/// Columns of the usage text where no terminal says how many there are.
const WIDTH: usize = 120;

pub(super) const SUMMARY: &str = "a training simulator for hardware security module clusters";

/// Title of the section whose lines are commands.
pub(super) const EXAMPLES: &str = "Examples";

/// How the program is called without a subcommand.
const FORMS: &[(&str, &str)] = &[
    (
        "hsm-dojo [--preset PRESET] [--host HOST] [--seed NUMBER] [--state FILE] [--strict]",
        "open a shell on the client instance, in the world of the preset 'activation' unless another one is named",
    ),
    ("hsm-dojo --lesson ID [--state FILE]", "take a lesson"),
    ("hsm-dojo --drill[=LEVEL] [--state FILE]", "repair a broken cluster"),
    ("hsm-dojo --list [--json]", "list lessons and presets"),
    ("hsm-dojo help [COMMAND]", "show a short help"),
];

const OPTIONS: &str = "
--preset, --host, --seed, --state, --real-time and --strict go with every command that has a world; for 'cmu',
'configure', 'cli' and 'configure-cli', put them before the arguments of those. In place of a state file, a command
takes --state FILE.
";

const INIT: &str = "\
'hsm-dojo init' begins a world in a file. The tools, the shell and the other commands work on that one file, also at the
same time. A world that exists must fit --preset, --seed and --host, or their variables, if given.
";

const INSTALL: &str = "\
'hsm-dojo install' makes links to hsm-dojo in DIR, named cloudhsm_mgmt_util, configure, cloudhsm-cli and
configure-cli, and beside them hsm-dojo.json, which has the settings. So they need no environment variables, as with
'env -i' or sudo. It also makes the client folder etc: beside DIR if that is called bin, otherwise in it. The files
there stand for those in /opt/cloudhsm/etc, and scripts may edit them. No file is replaced that 'install' did not make.
";

const CERTIFICATE: &str = "\
'hsm-dojo certificate' prints the trust anchor of the cluster in PEM: what a client needs as customerCA.crt.
";

const AUDIT: &str = "\
'hsm-dojo audit' prints the audit logs in a state file, all of them in the order of time or that of the HSM at ADDRESS:
as the log service delivers them, or with --json as one object a line.
";

const USERS: &str = "\
'hsm-dojo users' prints the users of each HSM, or of the one at ADDRESS, with failed logins, locks and sessions.
";

const CHECK: &str = "\
'hsm-dojo check' prints the facts that do not hold, and then ends with status 1. Each fact is one argument. WHERE is all
(usual), any or an address. 'not' before a fact denies it, and then it must hold on no HSM. Put quotes around a value
that contains spaces or commas: 'key label=\"card data\"'. Calls that weren't simulated are always listed on stderr.
The facts are:
";

const VERIFY: &str = "\
'hsm-dojo verify' replays the attempts in files that 'Save my result' has made, and says whether each result follows
from its inputs. It names the place at which a file was edited. It cannot show who has typed, or with whose help.
";

const LESSON: &str = "\
'hsm-dojo lesson' is for those who write lessons and examine. An error names file, line and field:
";

const FILES: &[(&str, &str)] = &[
    ("FILE, FILE.lock", "a state file, and the lock that processes take before they change it"),
    ("DIR/hsm-dojo.json", "the settings of an installation"),
    ("etc/cloudhsm-cli.cfg", "the configuration of CloudHSM CLI, which configure-cli writes"),
    ("etc/cloudhsm_mgmt_util.cfg", "the configuration of CMU, which configure writes"),
    ("etc/customerCA.crt", "the certificate with which the tools verify the cluster"),
];

const FAULTS: &str = "\
'hsm-dojo fault' lists the HSMs in a state file with their faults. 'add' adds one from a backup of the first;
the others change the one at ADDRESS. Several faults have ';' between them; login,
logout and remove are changes of their own:
";

const TOOLS_ALONE: &str = "\
As cloudhsm_mgmt_util, or 'hsm-dojo cmu', it is the management utility alone: for a terminal, a pipe, or a script
written for the real one. Its argument is a configuration. That is looked for in the client folder of 'install', on
this machine, and among the files of the lab. The usual one is /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg, which
'configure' writes. A new world takes the addresses of a file on this machine; in a world that exists, an address
without an HSM times out.

As cloudhsm-cli, or 'hsm-dojo cli', it is CloudHSM CLI: 'cloudhsm-cli interactive', or one command such as
'cloudhsm-cli user list', which may log in with CLOUDHSM_ROLE and CLOUDHSM_PIN. Its configuration, which 'configure-cli'
writes, is /opt/cloudhsm/etc/cloudhsm-cli.cfg. It is looked for in the same way.

As aws, or 'hsm-dojo aws', it is the AWS CLI for the account of the lab: cloudhsmv2, and the calls of ec2, kms and sts
that the guides make. The preset empty-account has no cluster yet. A query that finds a change under way moves lab time
forward. It reads AWS_REGION, AWS_DEFAULT_REGION and AWS_DEFAULT_OUTPUT, and AWS_PROFILE if the state file has that
profile. It never reads access keys or the files in ~/.aws.
";

const ENVIRONMENT: &str = "\
An empty variable counts as not set. Options come before variables, and hsm-dojo.json after them. A lesson takes only
the last three:
";

const VARIABLES: &[(&str, &str)] = &[
    ("HSM_DOJO_STATE", "the state file"),
    ("HSM_DOJO_PRESET", "the preset that a new world starts from (usual: activation)"),
    ("HSM_DOJO_SEED", "as --seed"),
    ("HSM_DOJO_STRICT", "as --strict; 0 is no"),
    ("HSM_DOJO_SPEED", "a number: waiting takes time, and lab time goes so many times faster; 1 is --real-time"),
];

const EXIT_STATUS: &str = "\
That of the tools and of the shell is that of the real ones. Besides:
";

const STATUSES: &[(&str, &str)] = &[
    (
        "1",
        "a state file or the terminal cannot be used; a fact of 'check' does not hold; a result or a lesson is wrong",
    ),
    ("2", "wrong arguments or environment variables"),
    ("3", "'verify' has found nothing wrong, but a result cannot be replayed by this version"),
    ("69", "not simulated: in strict mode, and for a link of any other name"),
    ("128+N", "ended by signal N; 141 when the reader of the output has gone"),
];

const OUTPUT: &str = "
What the tools print goes to standard output, and their errors to standard error. The simulator's own words go to
standard error, too, marked 'hsm-dojo:'.

Passwords that you type here do not belong to real systems, and real ones do not belong here.
";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn help_fits_a_usual_terminal() {
        assert!(help(Topic::All).lines().all(|line| line.chars().count() <= WIDTH));
    }
}
