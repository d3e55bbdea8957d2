//! The texts of `--help`, `--version` and `--list`, and the man page.

use dojo_base::saved;
use serde::Serialize;

use super::{
    fault,
    options::{FLAGS, Flag, Subcommand, TOOLS, Value},
    shell, wrap,
};
use crate::{course, course::Entry, host::Preset};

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

/// Returns the usage text.
pub(super) fn help() -> String {
    let sections = sections().into_iter().map(|(title, text)| format!("\n{title}:\n{text}"));
    format!("HSM Dojo, {SUMMARY}.\n{}", sections.collect::<String>())
}

/// Returns the man page: the usage text in the language of `man`.
pub(super) fn manual() -> String {
    let sections = sections().into_iter().map(|(title, text)| format!(".SH {}\n{}", title.to_uppercase(), roff(&text)));
    let name = format!("hsm\\-dojo \\- {}", escaped(SUMMARY));
    let version = escaped(env!("CARGO_PKG_VERSION"));
    let head = format!(".TH HSM\\-DOJO 1 \"\" \"HSM Dojo {version}\" \"\"\n.SH NAME\n{name}\n");
    head + &sections.collect::<String>()
}

/// Returns a section of the usage text in the language of `man`. A row of a list is indented by two blanks, and its
/// continuation by more.
fn roff(text: &str) -> String {
    let line = |line: &str| {
        let words = line.trim_start();
        match (line.len() - words.len(), words.split_once("  ")) {
            (0, _) if words.is_empty() => ".PP\n".to_owned(),
            (2, Some((term, what))) => format!(".TP\n\\fB{}\\fR\n{}\n", escaped(term), escaped(what.trim_start())),
            (2, None) => format!(".TP\n\\fB{}\\fR\n", escaped(words)),
            _ => escaped(words) + "\n",
        }
    };
    text.lines().map(line).collect()
}

/// Returns words without the characters that mean something to `man`.
fn escaped(words: &str) -> String {
    words.replace('\\', "\\e").replace('-', "\\-").replace('\'', "\\(aq")
}

/// Returns the parts of the usage text, each with its title.
fn sections() -> [(&'static str, String); 8] {
    let form = |form: &str, what: &str| format!("  {form}\n      {what}\n");
    let forms = FORMS.iter().map(|(line, what)| form(line, what));
    let commands = Subcommand::ALL.into_iter().map(|command| form(command.form(), command.what()));
    let tools = TOOLS.into_iter().map(|(_, word, program)| {
        form(&format!("hsm-dojo {word} ARGUMENTS"), &format!("be {program}, as a link of that name to hsm-dojo is"))
    });
    let flags: Vec<_> = FLAGS.iter().map(|flag| (flag_form(flag), flag.what)).collect();
    [
        ("Usage", forms.chain(commands).chain(tools).collect()),
        ("Options", columns(&flags) + OPTIONS),
        ("Commands to the simulator at a prompt", columns(shell::COMMANDS)),
        ("State files", STATE_FILES.to_owned()),
        ("Faults", FAULTS.to_owned() + &columns(fault::CHANGES)),
        ("Tools", TOOLS_ALONE.to_owned()),
        ("Environment", ENVIRONMENT.to_owned() + &columns(VARIABLES)),
        ("Exit status", EXIT_STATUS.to_owned() + &columns(STATUSES) + OUTPUT),
    ]
}

/// Returns how an option is written.
fn flag_form(flag: &Flag) -> String {
    let letter = flag.letter().map(|letter| format!("-{letter}, ")).unwrap_or_default();
    let value = match flag.value {
        Value::None => String::new(),
        Value::Number => " NUMBER".to_owned(),
        Value::File => " FILE".to_owned(),
        Value::Word(name, _) => format!(" {name}"),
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

const SUMMARY: &str = "a training simulator for hardware security module clusters";

/// How the program is called without a subcommand.
const FORMS: &[(&str, &str)] = &[
    (
        "hsm-dojo [--preset PRESET] [--host HOST] [--seed NUMBER] [--state FILE] [--strict]",
        "open a shell on the client instance, in the world of the preset 'activation' unless another one is named",
    ),
    ("hsm-dojo --lesson ID [--state FILE]", "take a lesson"),
    ("hsm-dojo --drill[=LEVEL] [--state FILE]", "repair a broken cluster"),
    ("hsm-dojo --list [--json]", "list lessons and presets"),
];

const OPTIONS: &str = "
--preset, --host, --seed, --state, --real-time and --strict go with every command; for 'cmu', 'configure', 'cli' and
'configure-cli', put them before the arguments of those. In place of FILE, 'audit', 'users', 'fault' and 'init' take
--state FILE.
";

const STATE_FILES: &str = "\
'hsm-dojo init' begins a world in a file. The tools, the shell and the other commands work on that one file, also at the
same time. A world that exists must fit --preset, --seed and --host, or their variables, if given.

'hsm-dojo install' makes links to hsm-dojo in DIR, named cloudhsm_mgmt_util, configure, cloudhsm-cli and
configure-cli, and beside them hsm-dojo.json, which has the settings. So they need no environment variables, as with
'env -i' or sudo.

'hsm-dojo audit' prints the audit logs in a state file, all of them in the order of time or that of the HSM at ADDRESS:
as the log service delivers them, or with --json as one object a line. 'hsm-dojo users' prints the users of each HSM.
";

const FAULTS: &str = "\
'hsm-dojo fault' lists the HSMs in a state file with their faults. 'add' adds one from a backup of the first;
the others change the one at ADDRESS. Several faults have ';' between them; login,
logout and remove are changes of their own:
";

const TOOLS_ALONE: &str = "\
As cloudhsm_mgmt_util, or 'hsm-dojo cmu', it is the management utility alone: for a terminal, a pipe, or a script
written for the real one. Its argument is a configuration. That is looked for on this machine, then among the files of
the lab, where it is /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg and 'configure' writes it. A new world takes the addresses
of a file on this machine; in a world that exists, an address without an HSM times out.

As cloudhsm-cli, or 'hsm-dojo cli', it is CloudHSM CLI: 'cloudhsm-cli interactive', or one command such as
'cloudhsm-cli user list', which may log in with CLOUDHSM_ROLE and CLOUDHSM_PIN. Its configuration, which 'configure-cli'
writes, is /opt/cloudhsm/etc/cloudhsm-cli.cfg. It is looked for in the same way.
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
    ("1", "a state file or the terminal cannot be used"),
    ("2", "wrong arguments or environment variables"),
    ("69", "not simulated: in strict mode, and for a link of any other name"),
    ("128+N", "ended by signal N; 141 when the reader of the output has gone"),
];

const OUTPUT: &str = "
What the tools print goes to standard output, and their errors to standard error. The simulator's own words go to
standard error, too, marked 'hsm-dojo:'. On a terminal the tools leave those words out, except an error that ends the
run.

Passwords that you type here do not belong to real systems, and real ones do not belong here.
";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn help_fits_a_usual_terminal() {
        assert!(help().lines().all(|line| line.chars().count() <= WIDTH));
    }
}
